package diagnosis

import (
	"cmp"
	"math"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/kafka"
)

// estimateDowntime sets the harm of an incident, its downtime if the logs allow an estimate, and what that assumes.
func (d *diagnoser) estimateDowntime(in *finding.Incident, faults []incident.Fault, cost rebalanceCost) {
	session := d.assumedSession()
	sized := withSession(faults, session)
	ofFaults := incident.Harm(sized)
	staysDown := math.IsInf(ofFaults, 1)
	if in.Harm = cost.stopped; !staysDown {
		in.Harm = max(in.Harm, bounded(ofFaults))
	}
	var deserted time.Duration
	for _, gap := range d.emptiedBy(faults) {
		deserted += gap.harm()
	}
	if in.Title == noMembers && d.gap != nil {
		deserted += d.gap.harm()
	}
	handover := d.lateHandover(in)
	in.Harm = max(in.Harm+deserted, handover)
	onlyRebalances := in.Harm == cost.stopped
	in.Partitions = cmp.Or(d.PartitionsPerMember, d.partitionsPerMember(onlyRebalances))
	in.DelaysTasks = d.client.library == logs.Connect && in.Title != unassignedTasks &&
		slices.ContainsFunc(faults, func(f incident.Fault) bool { return removal(&f) })
	d.noteAssumptions(in, faults, session, onlyRebalances)

	unknown := d.From == logs.NoTime || cost.unknownSize || staysDown || handover > 0 || in.DelaysTasks ||
		d.lacksStartOrEnd(in, faults, ofFaults) || !in.Routine && d.hidesOutage(faults)
	if unknown {
		return
	}
	verdict, own := in.Findings[0].Verdict, ownHarm(sized)
	blockedOthers := ofFaults > max(own, 0) && cost.stopped-cost.waited > in.Harm/10
	// ownHarm knows only the default poll interval.
	othersConsume := (isCooperative(d.Group) || d.client.library == logs.Connect) && len(faults) > 0 && !d.logsPollInterval()
	if othersConsume && (blockedOthers || verdict == finding.Stuck) {
		in.Downtime = in.PartitionTime(min(in.Harm, max(cost.waited, bounded(own))+deserted))
		in.OthersConsumed = true
		return
	}
	aboutRebalances := verdict == finding.Stuck || verdict == finding.Frequent
	in.Downtime = in.PartitionTime(in.Harm)
	lostCoordinator := len(faults) > 1 && faults[0].Kinds[0] == incident.FaultCoordinator // some clients consume without one
	in.AllStopped = blockedOthers || lostCoordinator || onlyRebalances && aboutRebalances && !cost.othersConsume
}

// lateHandover returns for how long the partitions or tasks of one member had no owner, if that is the incident. A broker
// does not log how many there were.
func (d *diagnoser) lateHandover(in *finding.Incident) (wait time.Duration) {
	if in.Title == unassignedTasks {
		return tasksDelay
	}
	if in.Findings[0].Name == lateHandover {
		_, wait = d.lateSecondRound()
	}
	return wait
}

// lacksStartOrEnd reports whether the logs do not show when consumers stopped, or whether they resumed.
func (d *diagnoser) lacksStartOrEnd(in *finding.Incident, faults []incident.Fault, ofFaults float64) bool {
	verdict := in.Findings[0].Verdict
	switch {
	// A broker logs neither when it was killed, nor how long members waited for its failing writes.
	case verdict == finding.CoordinatorLost && !d.ClientView, verdict == finding.BrokerError:
		return true
	case verdict == finding.Unreachable && ofFaults <= 0:
		return true
	case len(faults) == 0:
		return verdict == finding.ClientError
	}
	undecided := verdict == finding.Inconclusive || verdict == finding.Frequent
	return d.mayStayDown(&in.Findings[0], &faults[0]) || undecided && mayBePollTimeout(&faults[0])
}

// noteAssumptions records the timeouts that an estimate needs, and what the logs leave open about the time before a removal.
func (d *diagnoser) noteAssumptions(in *finding.Incident, faults []incident.Fault, session time.Duration, onlyRebalances bool) {
	pollIntervalLogged := d.logsPollInterval()
	for i := range faults {
		f := &faults[i]
		timeoutLogged := f.Symptom == incident.SymptomNotRejoined && f.UsesConsumerProtocol() && !d.ClientView
		expiredAfterStall := f.Symptom == incident.SymptomExpired && slices.Equal(f.Kinds, kinds{incident.FaultSlow})
		needsInterval := (f.Symptom == incident.SymptomPollTimeout || expiredAfterStall) && !pollIntervalLogged
		needsTimeout := removal(f) && !timeoutLogged || needsInterval
		// A broker sees only the part of a stall that follows the poll timeout.
		lengthLogged := f.For > 0 && (!needsInterval || f.Library != logs.NoLibrary || f.For >= kafka.DefaultPollInterval)
		if lacksSession(f) && f.For == 0 {
			// A round value comes from an expiry that measured the timeout.
			in.Session, in.SessionIsBound = session, session < d.client.session && session%(5*time.Second) != 0
			in.SessionFromWait = in.SessionFromWait || session > d.client.session && f.Detail == incident.DetailStays
		} else if needsTimeout && !lengthLogged && f.Timeout == 0 {
			in.DefaultTimeouts = true
		}
		mayHaveHung := f.Symptom == incident.SymptomExpired && slices.Index(slices.Concat(f.Kinds, f.Also), incident.FaultSlow) > 0
		in.KeptPolling = in.KeptPolling || mayHaveHung
		inBatch := f.Kinds[0] == incident.FaultSlow && !f.Callback && f.Detail != incident.DetailWrites
		in.MaybeBusy = in.MaybeBusy || !onlyRebalances && inBatch
	}
}

func (d *diagnoser) logsPollInterval() bool {
	return slices.ContainsFunc(d.Clients, func(c incident.Client) bool { return c.PollInterval != "" })
}

// ownHarm is incident.Harm without the members that only waited. In a cooperative group, they keep consuming.
func ownHarm(faults []incident.Fault) float64 {
	alone := make([]incident.Fault, len(faults))
	for i := range faults {
		f, own := &faults[i], &alone[i]
		own.Symptom, own.Kinds, own.Peer, own.Client, own.Library = f.Symptom, f.Kinds, f.Peer, f.Client, f.Library
		own.Since, own.At, own.Until, own.For, own.Timeout = f.Since, f.At, f.Until, f.For, f.Timeout
	}
	return incident.Harm(alone)
}

// longestHarm keeps sums of absurd timestamps from overflowing.
const longestHarm = 30 * 24 * time.Hour

// bounded converts seconds to a duration of at most longestHarm.
func bounded(seconds float64) time.Duration {
	return time.Duration(min(seconds, longestHarm.Seconds()) * float64(time.Second))
}
