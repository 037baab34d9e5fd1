package incident

import (
	"slices"

	"simulate/incident/logs"
	"simulate/internal/clientlib"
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
	from, joins := max(f.At, f.Until), slices.Clone(c.newcomers[f.Client])
	if c.hasSharedID(f) {
		leaves := slices.DeleteFunc(slices.Clone(all), func(o Fault) bool { return o.Symptom != SymptomLeft || o.Client != f.Client })
		leavesNear := func(of *Fault) bool {
			return slices.ContainsFunc(leaves, func(o Fault) bool { return o.Member != of.Member && elapsed(of.At, o.At).Abs() < graceAndSession })
		}
		if !leavesNear(f) { // a rollout also starts several pods before it stops the old ones
			from = f.Until
		}
		for i := range leaves {
			leave := &leaves[i]
			scaledDown := elapsed(leave.At, leave.Until) > restartWithin || leave.Member == f.Successor && !leavesNear(leave)
			if join, logged := c.added[leave.Successor]; logged && scaledDown {
				joins = append(joins, join)
			}
		}
	}
	for _, i := range joins {
		if at := c.clues[i].at; at > from && elapsed(f.At, at) < goneForGood {
			n++
		}
	}
	return n
}

// hasSharedID reports whether a member has its library's default client ID, or that of an older member that stayed.
func (c *classifier) hasSharedID(f *Fault) bool {
	library := clientlib.Of(logs.NoLibrary, f.Client)
	isDefault := library.Name != "" && !library.StaysOnClose // Streams adds a UUID
	return isDefault || slices.ContainsFunc(c.newcomers[f.Client], func(i int) bool {
		return c.clues[i].at < f.Since && !c.removed[c.clues[i].member]
	})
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
