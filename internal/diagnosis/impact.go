package diagnosis

import (
	"cmp"
	"math"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/sim/trace"
)

// measure estimates the impact of an episode's incidents. A rebalance counts for the incident with the nearest fault.
func (d *diagnoser) measure(all []finding.Incident, faults [][]incident.Fault) {
	stopped, headline := make([]time.Duration, len(all)), all[0].Findings[0]
	waits := make([]time.Duration, len(all)) // as stopped, but of one member
	unknownSize := make([]bool, len(all))
	countsAll := isFrequent(headline) && headline.Rank == 0
	othersConsume := countsAll && len(d.Stuck) == 0 && isCooperative(d.Group)
	anchors := slices.Clone(faults)
	if headline.Verdict == finding.CoordinatorLost && len(faults[0]) == 0 && d.unharmedByMoves() {
		anchors[0] = d.loads()
	}
	writes := slices.IndexFunc(all, isBrokerError)
	beforeFailedWrites := func(nearest int, at logs.Instant) bool {
		return nearest == 0 && len(anchors[0]) == 0 && writes == 0 && all[0].Starts[0].Sub(at) > aftermath
	}
	for i := range d.Rebalances {
		r := &d.Rebalances[i]
		nearest, gap := nearestFault(anchors, r.At)
		if waited := headline.Verdict == finding.Stuck || headline.Verdict == finding.Slow; countsAll || waited && headline.At == r.At {
			nearest, gap = 0, 0 // the headline is about this rebalance
		}
		if writes >= 0 && r.Reason == trace.AppendFailed {
			nearest, gap = writes, 0
		}
		unrelated := gap > r.For()+aftermath || r.Until != logs.NoTime && beforeFailedWrites(nearest, r.Until)
		if unrelated && !slices.ContainsFunc(all[nearest].Findings, isFrequent) {
			continue
		}
		all[nearest].Rebalances++
		stillOpen := i+1 == len(d.Rebalances) && EndsInJoinPhase(d.Group)
		all[nearest].Unfinished = stillOpen
		if headline.Verdict == finding.BrokerError && d.restartsAfterFailedWrite(i) {
			stopped[0] += r.Until.Sub(d.Rebalances[i-1].Until) * time.Duration(max(1, r.Members))
		}
		if !r.IsStartup() && !r.Lost && !r.Headless && r.At != logs.NoTime {
			members := d.running(r)
			if stillOpen && members <= 0 {
				members = d.sizeBefore(r.At)
				unknownSize[nearest] = members <= 0 && r.For() > d.stuckAfter
			}
			if othersConsume {
				members = 1
			}
			stopped[nearest] += r.For() * time.Duration(max(1, members))
			waits[nearest] += r.For()
		}
	}
	for i := range d.Epochs {
		nearest, gap := nearestFault(anchors, d.Epochs[i].At)
		if gap <= aftermath && !beforeFailedWrites(nearest, d.Epochs[i].At) {
			all[nearest].Rebalances++
		}
	}
	all[0].Rebalances += max(0, d.Count-len(d.Rebalances)) + d.EpochCount - len(d.Epochs)
	if countsAll {
		all[0].Rebalances += d.UnseenCount
	}
	pollIntervalLogged := slices.ContainsFunc(d.Clients, func(c incident.Client) bool { return c.PollInterval != "" })
	session := d.assumedSession()
	for i := len(all) - 1; i >= 0; i-- {
		in := &all[i]
		sized := withSession(faults[i], session)
		in.Harm, in.Further = stopped[i], furtherTimes(faults[i])
		seconds := incident.Harm(sized)
		if !math.IsInf(seconds, 1) {
			in.Harm = max(in.Harm, time.Duration(min(seconds, longestHarm.Seconds())*float64(time.Second)))
		}
		for _, gap := range d.emptiedBy(faults[i]) {
			in.Harm += gap.harm()
		}
		if in.Title == noMembers && d.gap != nil {
			in.Harm += d.gap.harm()
		}
		if in.Title == unassignedTasks {
			in.Harm = max(in.Harm, tasksDelay) // of one member: logs do not show how many tasks it ran
		}
		handover := in.Findings[0].Name == lateHandover // a broker does not log how many partitions moved
		if handover {
			_, wait := d.lateSecondRound()
			in.Harm = max(in.Harm, wait)
		}
		partitions := cmp.Or(d.PartitionsPerMember, d.partitionsPerMember(in.Harm == stopped[i]))
		// A broker logs neither when it was killed, nor how long members waited for its failing writes.
		verdict := in.Findings[0].Verdict
		failed := verdict == finding.ClientError && len(faults[i]) == 0 || math.IsInf(seconds, 1) // the consumer may be down still
		unmeasured := verdict == finding.CoordinatorLost && !d.ClientView || verdict == finding.BrokerError || failed ||
			verdict == finding.Unreachable && seconds <= 0 ||
			in.Title == unassignedTasks || handover || len(faults[i]) > 0 && d.mayStayDown(&in.Findings[0], &faults[i][0]) ||
			(verdict == finding.Inconclusive || verdict == finding.Frequent) && len(faults[i]) > 0 && mayBePollTimeout(&faults[i][0])
		if d.From != logs.NoTime && !unmeasured && !unknownSize[i] && (in.Routine || !d.hidesOutage(faults[i])) {
			in.Downtime, in.OnePartition = time.Duration(float64(in.Harm)*cmp.Or(partitions, 1)), partitions == 0
		}
		in.AllStopped = in.Harm == stopped[i] && !othersConsume && (verdict == finding.Stuck || verdict == finding.Frequent && in.Downtime > 0)
		if verdict == finding.Stuck && in.Downtime > 0 && len(faults[i]) > 0 && isCooperative(d.Group) {
			in.AllStopped = pollIntervalLogged // ownHarm knows only the default
			if own := max(waits[i].Seconds(), ownHarm(sized)); !in.AllStopped {
				in.Downtime = time.Duration(min(own, in.Harm.Seconds()) * cmp.Or(partitions, 1) * float64(time.Second))
			}
		}
		for j := range faults[i] {
			f := &faults[i][j]
			if f.Symptom <= incident.SymptomRemoved && f.Client != "" &&
				!slices.ContainsFunc(in.Members, func(m finding.Member) bool { return m.Client == f.Client }) {
				in.Members = append(in.Members, finding.Member{Client: f.Client, At: f.At})
			}
			d.countEviction(in, f)
			timeoutLogged := f.Symptom == incident.SymptomNotRejoined && f.UsesConsumerProtocol() && !d.ClientView
			needsTimeout := removal(f) && !timeoutLogged || f.Symptom == incident.SymptomPollTimeout && !pollIntervalLogged
			if lacksSession(f) && f.For == 0 {
				in.Session = session
				in.SessionFromWait = in.SessionFromWait || session > d.client.session && f.Detail == incident.DetailStays
			} else if needsTimeout && f.For == 0 && f.Timeout == 0 {
				in.DefaultTimeouts = true
			}
			mayHaveHung := f.UsesConsumerProtocol() && f.Symptom == incident.SymptomExpired && slices.Index(f.Kinds, incident.FaultSlow) > 0
			in.KeptPolling = in.KeptPolling || mayHaveHung
			inBatch := f.Kinds[0] == incident.FaultSlow && !f.Callback && f.Detail != incident.DetailWrites
			in.MaybeBusy = in.MaybeBusy || in.Harm > stopped[i] && inBatch
		}
		if i+1 < len(all) && !all[i+1].Routine {
			in.Harm = max(in.Harm, all[i+1].Harm) // the episode's own order stays
		}
	}
	if first := &all[0]; len(all) == 1 && first.Findings[0].Verdict == finding.PollTimeout {
		returned := d.pollTimeouts.count - count(faults[0], d.mayBeHung) // without logged joins, they are one fault
		first.HealthyEvictions = max(first.HealthyEvictions, returned)
		first.MaybeHealthy = max(first.MaybeHealthy, count(d.Faults, mayBePollTimeout))
	} else if len(faults[0]) == 0 && len(all) == 1 {
		first.HealthyEvictions, first.MaybeHealthy = d.pollTimeouts.count, d.evictions.count
		if isFrequent(headline) || first.Title == noMembers { // each leave without a reason may be a poll timeout
			first.MaybeHealthy += len(d.leaves) - len(d.stops)
		}
	} else if isFrequent(headline) && len(all) == 1 && first.MaybeHealthy > 0 { // the first leaves of a loop are a fault of their own
		first.MaybeHealthy = max(first.MaybeHealthy, count(d.Faults, mayBePollTimeout))
	} else if headline.Verdict == finding.Stuck {
		first.HealthyEvictions += d.joinTimeouts()
		if len(all) == 1 { // such leaves get no finding of their own beside slow processing
			first.MaybeHealthy = max(first.MaybeHealthy, count(d.Faults, mayBePollTimeout))
		}
	}
}

// restartsAfterFailedWrite reports whether a rebalance refills a group that its members left just before, while writes failed.
// It looks like a startup, but the group has consumed nothing since the previous one.
func (d *diagnoser) restartsAfterFailedWrite(i int) bool {
	r, writes := &d.Rebalances[i], d.cause(incident.StoreErrors)
	if i == 0 || !r.IsStartup() || writes == nil || writes.Since == logs.NoTime || r.At < writes.Since {
		return false
	}
	emptied := d.Rebalances[i-1].Until
	return emptied != logs.NoTime && r.Until > r.At && r.At.Sub(emptied) < aftermath
}

// furtherTimes counts the times at which faults happened, after the first. Faults within a second of each other are one event.
func furtherTimes(faults []incident.Fault) (n int) {
	times := make([]logs.Instant, len(faults))
	for i := range faults {
		times[i] = faults[i].At
	}
	slices.Sort(times)
	for i := 1; i < len(times); i++ {
		if times[i-1] != logs.NoTime && times[i].Sub(times[i-1]) > time.Second {
			n++
		}
	}
	return n
}

// running returns the members of a rebalance without the stale ones that a deployment with new instance IDs leaves behind.
// The generation after the last of those evictions counts only running members.
func (d *diagnoser) running(r *incident.Rebalance) int {
	const longestSession = 10 * time.Minute
	lastEviction := r.Until
	for i := range d.Faults {
		if f := &d.Faults[i]; f.Detail == incident.DetailRenamed && f.At.Sub(lastEviction) <= longestSession {
			lastEviction = max(lastEviction, f.At)
		}
	}
	if lastEviction == r.Until {
		return r.Members
	}
	clean := first(d.Rebalances, func(o *incident.Rebalance) bool { return o.Until >= lastEviction && o.Members > 0 })
	return min(r.Members, cmp.Or(clean, r).Members)
}

// ownHarm is incident.Harm without the members that only waited. In a cooperative group, they keep consuming.
func ownHarm(faults []incident.Fault) float64 {
	alone := make([]incident.Fault, len(faults))
	for i := range faults {
		f, own := &faults[i], &alone[i]
		own.Symptom, own.Kinds, own.Peer = f.Symptom, f.Kinds, f.Peer
		own.Since, own.At, own.Until, own.For, own.Timeout = f.Since, f.At, f.Until, f.For, f.Timeout
	}
	return incident.Harm(alone)
}

// longestHarm keeps sums of absurd timestamps from overflowing.
const longestHarm = 30 * 24 * time.Hour

// aftermath is how long after a fault, or the member's return, a rebalance still counts as its result.
const aftermath = 30 * time.Second

func isFrequent(f finding.Finding) bool { return f.Verdict == finding.Frequent }

func isBrokerError(in finding.Incident) bool { return in.Findings[0].Verdict == finding.BrokerError }

// nearestFault returns the incident with the fault nearest to a time, and the distance. A first incident without a
// fault takes all that is near no other.
func nearestFault(faults [][]incident.Fault, at logs.Instant) (int, time.Duration) {
	nearest, least := 0, time.Duration(math.MaxInt64)
	for i := range faults {
		for j := range faults[i] {
			f := &faults[i][j]
			gap := at.Sub(f.At).Abs()
			if f.Until != logs.NoTime { // a replacement can also join before the eviction
				gap = min(gap, at.Sub(f.Until).Abs())
			}
			if AbsentAt(f, at) {
				gap = 0
			}
			if gap < least {
				nearest, least = i, gap
			}
		}
	}
	if len(faults[0]) == 0 && least > aftermath {
		return 0, 0
	}
	return nearest, least
}

// countEviction counts a fault that removed a member.
func (d *diagnoser) countEviction(in *finding.Incident, f *incident.Fault) {
	logged := d.lostMembers() > 0 || Awaited(f) // a client whose own timer fires may not have been removed
	stopped := func(k incident.FaultKind) bool { return exited(k) || k == incident.FaultDeployment }
	switch {
	case mayBePollTimeout(f), f.Detail == faultdetail.Filtered, d.mayBeHung(f):
		in.MaybeHealthy++
	case f.Symptom < incident.SymptomPollTimeout || f.Symptom > incident.SymptomRemoved:
	case !slices.ContainsFunc(f.Kinds, stopped) && !slices.Contains(f.Also, incident.FaultRestart) && logged:
		in.HealthyEvictions++
	case slices.ContainsFunc(f.Kinds, func(k incident.FaultKind) bool { return !stopped(k) }):
		in.MaybeHealthy++
	}
}

// mayBeHung reports whether the logs show a poll timeout, and no sign that the consumer ever recovered from one.
func (d *diagnoser) mayBeHung(f *incident.Fault) bool {
	recovered := func(o incident.Fault) bool {
		return o.Symptom == incident.SymptomPollTimeout && o.Successor == f.Member
	}
	return f.Symptom == incident.SymptomPollTimeout && f.Successor == "" && !d.ClientView &&
		(f.Member == "" || !slices.ContainsFunc(d.Faults, recovered)) &&
		!slices.ContainsFunc(d.Clients, func(c incident.Client) bool { return c.PollTimeouts > 1 })
}

// mayBePollTimeout reports whether a member left without a reason, so that it may have been stalled for minutes before.
func mayBePollTimeout(f *incident.Fault) bool {
	slow := f.Kinds[0] == incident.FaultSlow || slices.Contains(f.Kinds, incident.FaultSlow) && f.Successor != ""
	return f.Symptom == incident.SymptomLeft && slow && f.Detail == incident.NoDetail
}
