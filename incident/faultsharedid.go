package incident

import (
	"slices"

	"simulate/incident/logs"
)

// noteSharedClientIDs doubts the restarts that rest on a join with the evicted member's client ID. Processes often share
// one, and the lag of a silent member makes an autoscaler start another just then.
func (c *classifier) noteSharedClientIDs(all []Fault) {
	restsOnJoin := func(f *Fault) bool {
		return f.evicted() && f.Kinds[0] == FaultRestart && f.Successor != "" && (f.Until < f.At || len(f.Kinds) == 1)
	}
	hasOtherEvidence := func(f *Fault) bool {
		return f.Inferred || f.Detail != NoDetail || c.logOf[f.Member] != nil || c.static(f.Member)
	}
	for _, series := range inSeries(all, restsOnJoin) {
		explained := func(f *Fault) bool { return hasOtherEvidence(f) || c.spareJoins(f, all) < len(series) }
		if slices.ContainsFunc(series, explained) {
			continue
		}
		for _, f := range series {
			f.Evidence, f.Decisive, f.Also = f.evictedBy(), logs.Place{}, []FaultKind{FaultCrash}
			kinds := []FaultKind{FaultRestart, FaultPause, FaultNetwork}
			if f.Symptom == SymptomNotRejoined || f.behaviour().HandlerHeartbeats {
				kinds = []FaultKind{FaultSlow, FaultRestart, FaultPause}
			}
			f.conclude("Several consumers have that client ID, so the log does not show whether this one restarted or returned.", kinds...)
			f.Handler = kinds[0] != FaultSlow && c.unknownLibrary(f)
		}
	}
}

// spareJoins counts the later joins with the client ID of an evicted member that replaced no member. Each is the return of
// that member, or shows that the group was growing.
func (c *classifier) spareJoins(f *Fault, all []Fault) (n int) {
	from, joins := f.Until, slices.Clone(c.newcomers[f.Client])
	for i := range all {
		leave := &all[i]
		if leave.Symptom != SymptomLeft || leave.Client != f.Client {
			continue
		}
		if elapsed(f.At, leave.At).Abs() < graceAndSession { // a rollout starts several pods before it stops the old ones
			from = max(from, f.At)
		}
		// After a scale-down, the next join is no replacement.
		if join, logged := c.added[leave.Successor]; logged && elapsed(leave.At, leave.Until) > restartWithin {
			joins = append(joins, join)
		}
	}
	for _, i := range joins {
		if at := c.clues[i].at; at > from && elapsed(f.At, at) < goneForGood {
			n++
		}
	}
	return n
}

// survivorAmong returns the index of the join with which an evicted member returned, if new processes with its client ID
// joined first. It returns 0 if no join reason shows a return, or if that can be another member's.
func (c *classifier) survivorAmong(joins []int, f *Fault) int {
	n := slices.IndexFunc(joins, func(i int) bool { return !startedBy(c.reasons[c.clues[i].member]) })
	if n <= 0 {
		return 0
	}
	back := c.clues[joins[n]]
	anotherWasEvicted := slices.ContainsFunc(c.clues[:joins[n]], func(e clue) bool {
		return (e.kind == logs.MemberFailed || e.kind == logs.NotRejoined) && e.at >= f.Since && e.member != f.Member
	})
	if !survivedBy(c.reasons[back.member]) || anotherWasEvicted || back.at < f.At || elapsed(f.At, back.at) > goneForGood {
		return 0
	}
	return n
}
