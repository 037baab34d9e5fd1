package diagnosis

import (
	"fmt"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
)

// joinedAfter reports whether any member joined after a time.
func (d *diagnoser) joinedAfter(t logs.Instant) bool {
	return slices.ContainsFunc(d.Fleet, func(m incident.Member) bool { return m.Joined > t })
}

// lastJoinBefore returns when a member last joined before a time, or logs.NoTime.
func (d *diagnoser) lastJoinBefore(t logs.Instant) logs.Instant {
	last := logs.NoTime
	for i := range d.Fleet {
		if at := d.Fleet[i].Joined; at < t {
			last = max(last, at)
		}
	}
	return last
}

// notReplaced finds a deployment that stopped every member, after which at most half as many are left. A broker logs
// nothing about a consumer that fails before it joins.
func (d *diagnoser) notReplaced() findings {
	if d.ClientView {
		return d.allLoggedStopped()
	}
	if len(d.leaves) == 0 || d.Members <= 0 || d.State != incident.Stable || d.swings != "" {
		return nil
	}
	series := d.stopSeries()
	stops := series[len(series)-1] // a scale-down may follow a deployment
	before := d.sizeBefore(stops[0].At)
	if len(stops) < before || !graceful(&stops[0]) || 2*d.Members > before || d.restartLoop {
		return nil
	}
	e := finding.Explanation{
		Name: incident.Restarts.String(), Title: "members not replaced", Lines: stops[0].Lines,
		Cause: fmt.Sprintf("All %d members stopped, as in a deployment, but the group now has only %d.", before, d.Members),
	}
	d.offerFailingConsumers(&e)
	e.Candidates = append(e.Candidates, finding.Candidate{Cause: "fewer replicas", Check: "the deployment's status"})
	summary := fmt.Sprintf("shrank from %d members to %d in a deployment", before, d.Members)
	return foundAt(stops[0].At, finding.Inconclusive, summary, e)
}

// noteHalved adds to a finding about another fault that shutdowns left the group at half its size or less.
func (d *diagnoser) noteHalved(f *finding.Finding) {
	otherFault := f.Verdict.Problem() && f.Rank > 0 && !mayBeGraceful(&d.faults[f.Rank-1][0])
	sizeSettled := !d.ClientView && d.Members > 0 && d.swings == "" && !d.restartLoop && !EndsInJoinPhase(d.Group)
	if !otherFault || !sizeSettled {
		return
	}
	for _, stops := range d.stopSeries() {
		// A replacement can join before the member that it replaces has left.
		from, to := stops[0].At.Add(-2*aftermath), stops[len(stops)-1].At
		replaces := func(m *incident.Member) bool { return m.Joined >= from && m.Joined.Sub(to) < betweenChanges }
		lost := len(stops) - count(d.Fleet, replaces)
		if before := d.sizeBefore(stops[0].At); before > 0 { // a static member returns without a logged join
			lost = min(lost, before-d.Members)
		}
		if lost >= max(2, d.Members) {
			f.Cause += fmt.Sprintf(" The group also shrank by %d members and ends with %d, so check its lag.", lost, d.Members)
			return
		}
	}
}

// unexplainedLosses returns the leaves that may be poll timeouts, and around which no member joined. A hung consumer leaves
// in that way.
func (d *diagnoser) unexplainedLosses() []incident.Fault {
	lost := d.faultsThat(func(f *incident.Fault) bool {
		replaces := func(m incident.Member) bool {
			return m.Joined != logs.NoTime && m.Joined.Sub(f.At).Abs() < betweenChanges
		}
		return mayBeGraceful(f) && !graceful(f) && f.At != logs.NoTime && !slices.ContainsFunc(d.Fleet, replaces)
	})
	if len(lost) == 0 || d.ClientView {
		return nil
	}
	return lost
}

// allLoggedStopped finds the logs of several processes, each of which left the group for good.
func (d *diagnoser) allLoggedStopped() findings {
	left, processes := map[string]logs.Instant{}, map[logs.Place]bool{}
	for _, l := range d.Leaves {
		if l.PollTimeout {
			return nil
		}
		left[string(l.Member)], processes[l.Line.Log()] = l.At, true
	}
	stays := func(c incident.Client) bool {
		at, leaves := left[string(c.Member)]
		if len(c.Joins) == 0 { // a member of a consumer group does not rejoin when others leave
			return c.Member != "" && !leaves
		}
		return !leaves || joinTime(c.Joins[len(c.Joins)-1]) > at
	}
	otherNews := slices.ContainsFunc(d.Clients, func(c incident.Client) bool { return stays(c) || c.CommitsRefused > 0 })
	if len(processes) < 2 || len(d.Leaves) < d.LeaveCount || otherNews {
		return nil
	}
	last := d.Leaves[len(d.Leaves)-1]
	e := finding.Explanation{
		Name: incident.Restarts.String(), Title: "members not replaced", Lines: []logs.Place{last.Line},
		Cause: fmt.Sprintf("All %d processes in these logs left the group, and none joined afterwards.", len(processes)),
	}
	d.offerFailingConsumers(&e)
	harmless := finding.Candidate{Cause: "planned stop, or logs are missing", Check: "the deployment's status; the group's lag"}
	e.Candidates = append(e.Candidates, harmless)
	return foundAt(last.At, finding.Inconclusive, "may have no members left", e)
}

// drained finds a group whose members left one by one without a replacement, and to which several joined soon after it was
// empty. They had been running, and a broker does not log that it rejects a JoinGroup.
func (d *diagnoser) drained() findings {
	const leastSpread = 10 * time.Second   // leaves that are closer together are a full stop
	const longestBackOff = 5 * time.Minute // of CrashLoopBackOff
	emptied := first(d.Rebalances, func(r *incident.Rebalance) bool { return r.Ended == metrics.Emptied })
	if emptied == nil || d.ClientView {
		return nil
	}
	lastJoin := d.lastJoinBefore(emptied.Until)
	left := slices.DeleteFunc(slices.Clone(d.leaves), func(f incident.Fault) bool { return f.At < lastJoin || f.At > emptied.Until })
	if len(left) < 3 {
		return nil
	}
	spread := emptied.Until.Sub(left[0].At)
	// A rejected process waits for its next restart, and that back-off has grown for as long as the group drained.
	soon := min(spread, longestBackOff)
	joined := count(d.Fleet, func(m *incident.Member) bool { return m.Joined >= emptied.Until && m.Joined.Sub(emptied.Until) < soon })
	if spread < leastSpread || joined < 2 {
		return nil
	}
	e := finding.Explanation{
		Name: incident.Restarts.String(), Title: "members not replaced", Lines: left[0].Lines,
		Cause: fmt.Sprintf("%d members left over %s, and none joined. After the group was empty, %d joined.",
			len(left), rounded.Duration(spread), joined),
	}
	common := d.client.fixes(answer.CommonAssignor)
	common[0].Change += "; librdkafka and kafka-python need a full stop to change to cooperative-sticky"
	offer(&e, "new consumers rejected", "their logs: INCONSISTENT_GROUP_PROTOCOL", common)
	if !graceful(&left[0]) { // a stall of all members also makes them leave one by one
		offer(&e, incident.FaultSlow.Title(), incident.FaultSlow.Check(), d.client.fixes(answer.RemoveStall))
	}
	e.Candidates = append(e.Candidates, finding.Candidate{Cause: "full stop and start", Check: "the deployment's strategy is Recreate"})
	return foundAt(left[0].At, finding.Inconclusive, "got no new member until the last old one had left", e)
}
