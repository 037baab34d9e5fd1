package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
)

// worstStuck returns the rebalance that is still stuck, or else the longest.
func (d *diagnoser) worstStuck() *incident.Stuck {
	var worst *incident.Stuck
	for i := range d.Stuck {
		s := &d.Stuck[i]
		if s.For() > 0 && (worst == nil || s.For() > worst.For() || s.Open && !s.Evident) {
			worst = s
		}
	}
	return worst
}

// dominantStuck is stuck, unless the wait matters less than a problem that repeats.
func (d *diagnoser) dominantStuck() findings {
	repeats := d.evictions.count > 1 || d.pollTimeouts.count >= loopCount || d.mostMembersTimeOut()
	if s := d.worstStuck(); s != nil && (s.Evident && repeats || !s.Open && d.swingsCostMost()) {
		return nil
	}
	return d.stuck()
}

// timesStuck counts the stuck states. It names the number of rebalances if some were stuck in both of theirs.
func (d *diagnoser) timesStuck() string {
	stuck := count(d.Rebalances, func(r *incident.Rebalance) bool {
		return slices.ContainsFunc(d.Stuck, func(s incident.Stuck) bool { return r.At <= s.Since && s.Since < r.Until })
	})
	twiceInOne := stuck > 0 && stuck < d.StuckCount && d.StuckCount == len(d.Stuck) && d.Count == len(d.Rebalances)
	if !twiceInOne || d.Consumer || d.ClientView || omitsEnds(d.Group) || OmitsStarts(d.Group) {
		return metrics.Times(d.StuckCount)
	}
	return metrics.Times(d.StuckCount) + " in " + metrics.Plural(stuck, "rebalance")
}

func (d *diagnoser) stuck() findings {
	s := d.worstStuck()
	if s == nil || d.logged(incident.MemberIDExpired) {
		return nil
	}
	verdict, summary := finding.Stuck, fmt.Sprintf("waited %s in %s", rounded.Duration(s.For()), s.State)
	switch {
	case s.Open:
		summary = fmt.Sprintf("is still in %s after %s, when the log ends", s.State, rounded.Duration(s.For()))
	case s.Evident:
		verdict = finding.Slow
	case d.StuckCount > 1:
		summary = fmt.Sprintf("was stuck %s, for up to %s in %s", d.timesStuck(), rounded.Duration(s.For()), s.State)
	}
	f := d.blocker(s)
	if f != nil && d.outlastedRemovals(s) {
		f = &incident.Fault{
			Symptom: incident.SymptomLateJoin, At: s.Since, Lines: f.Lines, Kinds: kinds{incident.FaultSlow, incident.FaultPause},
			Evidence: "The rebalance went on after the last eviction, so another member has not rejoined. The log does not name it.",
		}
	}
	saysWhy := f != nil && (f.Kinds[0] == incident.FaultRestart || f.Detail == incident.DetailRenamed ||
		f.Detail == faultdetail.Hung || f.Detail == faultdetail.Absent)
	if f != nil && !d.ClientView && f.Symptom <= incident.SymptomNotRejoined && !saysWhy && !s.Open {
		waited := *f
		waited.Evidence += " The rebalance had to wait for that member."
		f = &waited
	}
	e := d.explain(f, d.cause(s.Cause), true)
	if f != nil && f.Symptom == incident.SymptomLateJoin && e.Rank == 0 {
		e.Unlisted = f
	}
	if f == nil && s.Open && d.pollTimeouts.count >= loopCount { // the log ends in one more round of that loop
		if loop := d.pollTimeout(); loop != nil {
			e = loop[0].Explanation
		}
	}
	leader := first(d.Faults, func(f *incident.Fault) bool { return f.Detail == faultdetail.Assigning && f.At > s.Since })
	if s.State == incident.CompletingRebalance && leader != nil && leader.At.Sub(s.Until) < time.Minute {
		e = d.explain(leader, nil, true)
	} else if s.State == incident.CompletingRebalance && (f == nil || len(f.Kinds) > 1) {
		e = d.fromCause(d.cause(incident.NeverSynced), true)
		if !s.Open && mayOmitAssignments(d.Group) {
			verdict, summary = finding.Inconclusive, `has no "Assignment received" line, so the log may be filtered`
			e.Cause = "No assignment is logged in the " + rounded.Duration(s.For()) + " after a join phase."
		}
	}
	if d.ClientView && f != nil && slices.Contains(f.Kinds, incident.FaultCoordinator) { // the group's state is unknown then
		verdict, summary = finding.CoordinatorLost, "had a consumer that could not rejoin for "+rounded.Duration(s.For())
	}
	return foundAt(s.Since, verdict, summary, e)
}

// outlastedRemovals reports whether a join phase is still open well after the last member was removed from it.
func (d *diagnoser) outlastedRemovals(s *incident.Stuck) bool {
	removed := d.faultsThat(func(f *incident.Fault) bool { return removal(f) && f.At > s.Since })
	return s.Open && s.State == incident.PreparingRebalance && !d.ClientView && len(removed) > 0 &&
		s.Until.Sub(removed[len(removed)-1].At) > d.noticeableJoin()
}

// blocker returns the fault that a rebalance waited for: that of its last missing member, or else the most serious one meanwhile.
func (d *diagnoser) blocker(s *incident.Stuck) *incident.Fault {
	var found *incident.Fault
	endedByRunning := !d.ClientView && slices.ContainsFunc(d.Faults, func(f incident.Fault) bool {
		leftLast := timedOut(&f) && !s.Open && s.State == incident.PreparingRebalance && f.At.Sub(s.Until).Abs() < incident.BrokerLag
		return leftLast || f.Symptom == incident.SymptomLateJoin && f.At == s.Since
	})
	for i := range d.Faults {
		f := &d.Faults[i]
		during := f.At > s.Since.Add(time.Second) || f.At >= s.Since && f.Symptom >= incident.SymptomLateJoin
		// A client that was removed during the wait may notice only afterwards, and a static member outlasts the wait.
		showsLater := d.ClientView || f.Detail == incident.DetailRenamed
		noticedLater := showsLater && f.Symptom <= incident.SymptomRemoved && f.Since != logs.NoTime && f.Since <= s.Since
		goneEarly := removal(f) && s.Until.Sub(f.At) > s.For()/2 || f.Symptom == incident.SymptomUnusedID && s.Until.Sub(f.At) > d.stuckAfter
		switch {
		case AbsentAt(f, s.Since):
			return f
		case f.Symptom >= incident.SymptomLeft && f.Kinds[0] != incident.FaultSlow:
		case endedByRunning && goneEarly: // the wait went on for another member
		case len(s.Missing) > 0 && f.Member == s.Missing[len(s.Missing)-1] && f.At >= s.Since && f.Symptom < incident.SymptomLateJoin:
			return f
		case !during || f.At > s.Until.Add(time.Second) && !noticedLater:
		case found == nil, found.Peer && !f.Peer, f.Symptom < found.Symptom && !f.Peer && f.At <= s.Until.Add(time.Second):
			found = f
		}
	}
	return cmp.Or(found, d.closedLast(s))
}

// AbsentAt reports whether the static member of a fault was missing join phases at a time.
func AbsentAt(f *incident.Fault, t logs.Instant) bool {
	end := f.At
	if f.Symptom == incident.SymptomLateJoin {
		end = f.Until
	}
	return f.Detail == faultdetail.Absent && f.At.Add(-f.For) <= t && t <= end
}

// closedLast returns the late rejoin of a member whose shutdown ended a wait, or nil.
func (d *diagnoser) closedLast(s *incident.Stuck) *incident.Fault {
	stop := first(d.stops, func(f *incident.Fault) bool {
		return f.Symptom == incident.SymptomLeft && f.At.Sub(s.Until).Abs() < incident.BrokerLag
	})
	if stop == nil || s.Open || d.ClientView {
		return nil
	}
	late := *stop
	late.Symptom, late.At, late.Until = incident.SymptomLateJoin, s.Since, s.Until
	late.Kinds, late.Also = kinds{incident.FaultSlow, incident.FaultPause}, nil
	late.Evidence = stop.Client + " did not rejoin, and the wait ended when it shut down. Check whether a liveness probe restarted it."
	return &late
}

// slowJoin finds a join phase that is shorter than the stuck threshold, but longer than heartbeats explain.
func (d *diagnoser) slowJoin() findings {
	var longest time.Duration
	var worst incident.Stuck
	for i := range d.Rebalances {
		r := &d.Rebalances[i]
		took, ok := r.Join()
		if !ok && !r.Headless && !r.Lost && r.Assigned != logs.NoTime { // some clients log only the assignment
			took = r.For()
		}
		ordinary := slices.ContainsFunc(d.Faults, func(f incident.Fault) bool { return f.At == r.At && ordinaryWait(&f) })
		if !r.IsStartup() && !ordinary && took > longest {
			longest, worst.Since, worst.Until = took, r.At, r.At.Add(took)
		}
	}
	if longest < d.noticeableJoin() || d.logged(incident.MemberIDExpired) || d.reconcilingClients() {
		return nil
	}
	c := d.cause(incident.SlowRejoin)
	if restart := d.cause(incident.Restarts); restart != nil && restart.NoLeave {
		c = restart
	}
	if c == nil {
		c = &incident.Cause{Kind: incident.SlowRejoin, Possible: true, Text: "the logs do not say which member was late"}
	}
	return foundAt(worst.Since, finding.Slow, "waited "+rounded.Duration(longest)+" for its members to join", d.explain(d.blocker(&worst), c, true))
}
