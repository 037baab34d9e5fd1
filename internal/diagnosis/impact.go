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

// measure estimates the impact of an episode's incidents.
func (d *diagnoser) measure(all []finding.Incident, faults [][]incident.Fault) {
	costs := d.attributeRebalances(all, faults)
	for i := len(all) - 1; i >= 0; i-- {
		in := &all[i]
		in.Further = furtherTimes(faults[i])
		d.estimateDowntime(in, faults[i], costs[i])
		for j := range faults[i] {
			f := &faults[i][j]
			if f.Symptom <= incident.SymptomRemoved && f.Client != "" &&
				!slices.ContainsFunc(in.Members, func(m finding.Member) bool { return m.Client == f.Client }) {
				in.Members = append(in.Members, finding.Member{Client: f.Client, At: f.At})
			}
			d.countEviction(in, f)
		}
		if i+1 < len(all) && !all[i+1].Routine {
			in.Harm = max(in.Harm, all[i+1].Harm) // the episode's own order stays
		}
	}
	d.countUnlistedEvictions(all, faults)
}

// rebalanceCost is the time that the rebalances of an incident took.
type rebalanceCost struct {
	stopped       time.Duration // consumer-time
	waited        time.Duration // by one member
	unknownSize   bool          // a long rebalance is unfinished, and no line counts its members
	othersConsume bool          // stopped counts one member, because the group is cooperative
}

// attributeRebalances counts each rebalance for the incident with the nearest fault, and returns the cost for each incident.
func (d *diagnoser) attributeRebalances(all []finding.Incident, faults [][]incident.Fault) []rebalanceCost {
	costs, headline := make([]rebalanceCost, len(all)), all[0].Findings[0]
	countsAll := isFrequent(headline) && headline.Rank == 0
	costs[0].othersConsume = countsAll && len(d.Stuck) == 0 && isCooperative(d.Group)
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
			costs[0].stopped += r.Until.Sub(d.Rebalances[i-1].Until) * time.Duration(max(1, r.Members))
		}
		if !r.IsStartup() && !r.Lost && !r.Headless && r.At != logs.NoTime {
			members := d.running(r)
			if stillOpen && members <= 0 {
				members = d.sizeBefore(r.At)
				costs[nearest].unknownSize = members <= 0 && r.For() > d.stuckAfter
			}
			if costs[0].othersConsume {
				members = 1
			}
			costs[nearest].stopped += r.For() * time.Duration(max(1, members))
			costs[nearest].waited += r.For()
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
	return costs
}

// countUnlistedEvictions adds to the first incident the evictions that no fault of its own stands for.
func (d *diagnoser) countUnlistedEvictions(all []finding.Incident, faults [][]incident.Fault) {
	first, headline := &all[0], all[0].Findings[0]
	switch alone := len(all) == 1; {
	case alone && headline.Verdict == finding.PollTimeout:
		returned := d.pollTimeouts.count - count(faults[0], d.mayBeHung) // without logged joins, they are one fault
		first.HealthyEvictions = max(first.HealthyEvictions, returned)
	case alone && len(faults[0]) == 0:
		first.HealthyEvictions, first.MaybeHealthy = d.pollTimeouts.count, d.evictions.count
		if isFrequent(headline) || first.Title == noMembers { // each leave without a reason may be a poll timeout
			first.MaybeHealthy += len(d.leaves) - len(d.stops)
		}
	case headline.Verdict == finding.Stuck:
		first.HealthyEvictions += d.joinTimeouts()
	}
	if first.Routine {
		return
	}
	var whole finding.Incident
	for i := range d.Faults {
		d.countEviction(&whole, &d.Faults[i])
	}
	unlisted := whole.HealthyEvictions + whole.MaybeHealthy
	for i := range all {
		unlisted -= all[i].HealthyEvictions + all[i].MaybeHealthy
	}
	first.MaybeHealthy += max(0, unlisted)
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
	formed := func(o *incident.Rebalance) logs.Instant {
		if o.Prepared == logs.NoTime {
			return o.Until
		}
		return o.Prepared
	}
	lastEviction := formed(r)
	for i := range d.Faults {
		if f := &d.Faults[i]; f.Detail == incident.DetailRenamed && f.At.Sub(max(lastEviction, r.Until)) <= longestSession {
			lastEviction = max(lastEviction, f.At)
		}
	}
	if lastEviction == formed(r) {
		return r.Members
	}
	clean := first(d.Rebalances, func(o *incident.Rebalance) bool { return formed(o) >= lastEviction && o.Members > 0 })
	return min(r.Members, cmp.Or(clean, r).Members)
}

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
	case mayBePollTimeout(f), f.Detail == faultdetail.Filtered, d.mayBeHung(f), d.mayTimeOutAgain(f):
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

// mayTimeOutAgain reports whether a member left without a reason, and its ID returns from a poll timeout in this log.
func (d *diagnoser) mayTimeOutAgain(f *incident.Fault) bool {
	return f.Symptom == incident.SymptomLeft && f.Member != "" && slices.Contains(f.Kinds, incident.FaultSlow) &&
		slices.ContainsFunc(d.Faults, func(o incident.Fault) bool { return o.Successor == f.Member && o.Member == f.Member })
}

// mayBePollTimeout reports whether a member left without a reason, so that it may have been stalled for minutes before.
func mayBePollTimeout(f *incident.Fault) bool {
	slow := f.Kinds[0] == incident.FaultSlow || slices.Contains(f.Kinds, incident.FaultSlow) && f.Successor != ""
	return f.Symptom == incident.SymptomLeft && slow && f.Detail == incident.NoDetail
}
