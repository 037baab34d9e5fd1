package incident

import (
	"slices"
	"time"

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
	leaves := slices.DeleteFunc(slices.Clone(all), func(f Fault) bool { return f.Symptom != SymptomLeft })
	for _, series := range inSeries(all, restsOnJoin) {
		explained := func(f *Fault) bool {
			// One join does not replace several members with that client ID that missed the same rebalance.
			missedItToo := func(o Fault) bool {
				return o.Symptom == SymptomNotRejoined && o.At == f.At && o.Client == f.Client && !restsOnJoin(&o)
			}
			onlyJoin := c.spareJoins(f, leaves, len(series) > 1) < len(series) && !slices.ContainsFunc(all, missedItToo)
			return hasOtherEvidence(f) || onlyJoin
		}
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

// spareJoins counts the joins with the client ID of an evicted member, besides that of its successor, that can be its
// return or a scale-up. withOthers says that other members were evicted at about that time.
func (c *classifier) spareJoins(f *Fault, leaves []Fault, withOthers bool) (spare int) {
	shared := c.hasSharedID(f)
	for _, i := range c.newcomers[f.Client] {
		join := c.clues[i]
		startedLater := f.Until > f.At && startedBy(c.reasons[join.member])
		if join.at <= f.Until || elapsed(f.At, join.at) >= goneForGood || startedLater {
			continue
		}
		mayBeReturn := join.at > f.At && !withOthers
		if mayBeReturn || shared && leavesNear(leaves, join.at, graceAndSession) == 0 { // a rollout adds pods too, but stops others
			spare++
		}
	}
	// If the autoscaler has removed its pod by then, the return looks like a slow restart of that pod.
	for _, leave := range leaves {
		slowRestart := leave.Member == f.Successor && elapsed(leave.At, leave.Until) > restartWithin && elapsed(f.At, leave.Until) < goneForGood
		if shared && slowRestart && leavesNear(leaves, leave.At, rolloutStep) == 1 && !startedBy(c.reasons[leave.Successor]) {
			spare++
		}
	}
	return spare
}

func leavesNear(leaves []Fault, at logs.Instant, within time.Duration) (n int) {
	for i := range leaves {
		if elapsed(at, leaves[i].At).Abs() < within {
			n++
		}
	}
	return n
}

// hasSharedID reports whether a member has its library's default client ID, or that of an older member that stayed.
func (c *classifier) hasSharedID(f *Fault) bool {
	return clientlib.IsSharedID(f.Client) || slices.ContainsFunc(c.newcomers[f.Client], func(i int) bool {
		return c.clues[i].at < f.Since && !c.removed[c.clues[i].member]
	})
}

// startsBeforeReturn counts the new processes with an evicted member's client ID that joined before it returned. It
// returns 0 if no join reason shows a return, or if that can be another member's.
func (c *classifier) startsBeforeReturn(joins []int, f *Fault) int {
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
