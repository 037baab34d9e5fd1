package incident

import (
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/sim/trace"
)

// The rules in this file say what a log leaves open because of where it begins or ends.

// noteUnloggedLoad adds a coordinator failover to the candidates of members that expired at one instant, early in the log.
// A load restarts all sessions together, and some libraries give up their member ID while they have no coordinator.
func (c *classifier) noteUnloggedLoad(all []Fault) {
	const oneInstant = 20 * time.Millisecond
	abandonedID := func(f *Fault) bool {
		returnedFirst := f.Symptom == SymptomExpired && f.Successor != "" && f.Until < f.At
		early := f.Since == logs.NoTime && elapsed(c.clues[0].at, f.At) <= time.Minute
		return returnedFirst && early && len(f.Kinds) > 1 && f.Detail == NoDetail && !slices.Contains(f.Kinds, FaultCoordinator)
	}
	if len(c.clues) == 0 || len(c.clients) > 0 {
		return
	}
	for i := range all {
		f := &all[i]
		sameInstant := func(o Fault) bool {
			return o.Member != f.Member && abandonedID(&o) && elapsed(o.At, f.At).Abs() < oneInstant
		}
		if abandonedID(f) && slices.ContainsFunc(all, sameInstant) {
			f.Evidence = f.subject() + " and others took new member IDs and expired at one instant. They restarted together, or reconnected " +
				"as after a coordinator failover: check restart counts, and the log's previous minute."
			f.Also = append([]FaultKind{FaultCoordinator}, f.Also...)
		}
	}
}

// replacedBeforeLog explains an eviction in the join phase during which the log begins, if the member's replacement had
// joined by then. The next logged join belongs to that replacement's own eviction. Pairing it with this one would make
// every restart of a crash loop look like a return after a pause.
func (c *classifier) replacedBeforeLog(f *Fault, i int) bool {
	joins := c.newcomers[f.Client]
	if max(c.completed, c.preparing, c.loaded) >= 0 || len(joins) == 0 || joins[0] < i || c.logOf[f.Member] != nil {
		return false
	}
	phase := firstClue(c.clues[i:], ofKind(logs.Preparing, logs.Completing))
	next := c.awaitedBy(joins[0])
	if _, joinLogged := c.added[next]; phase == nil || phase.kind != logs.Completing || next == "" || joinLogged {
		return false
	}
	f.Successor, f.Until, f.Evidence = next, f.At, f.evictedBy()
	f.conclude("Another member with its client ID had joined before the log begins.", FaultRestart, FaultPause, FaultNetwork)
	return true
}

// noteOpenJoin qualifies the evictions in a join phase that has no end in the log. The coordinator ends the phase as soon
// as it removes the last missing member.
func (c *classifier) noteOpenJoin(all []Fault) {
	if c.filtered || c.preparing <= c.completed || c.preparing < c.loaded {
		return
	}
	omitsEnds := c.omitsEnds()
	for i := range all {
		switch f := &all[i]; {
		case !f.evicted():
		case omitsEnds:
			f.Evidence += ` Add the log's "Stabilized group" lines: without them, a longer wait for another member is not seen.`
		case f.blocked > LateJoin && f.At > c.clues[c.preparing].at:
			f.Evidence += " The rebalance did not end then. Unless the log is cut or filtered there, another member has not " +
				"rejoined: take thread dumps of the others first."
		}
	}
}

// noteHiddenEvictions adds the causes of an eviction to the candidates of a long wait, if a filter has removed all evictions
// from the log. The removal of a stale member ends a join phase just as a late rejoin does.
func (c *classifier) noteHiddenEvictions(all []Fault, hasAssignments bool) {
	has := func(is func(clue) bool) bool { return slices.ContainsFunc(c.clues, is) }
	newInstance := has(func(e clue) bool { return e.reason == trace.MemberJoined && e.name != "" && e.generation > 0 })
	onlyPhases := !has(func(e clue) bool { return !ofKind(logs.Preparing, logs.Completing, logs.EmptyGroup)(e) })
	filtered := c.filtered || onlyPhases && (!hasAssignments || newInstance)
	if !filtered || len(c.clients) > 0 || has(ofKind(logs.MemberFailed)) {
		return
	}
	stale := FaultRestart
	if newInstance {
		stale = FaultDeployment
	}
	for i := range all {
		if f := &all[i]; f.Symptom == SymptomLateJoin && f.Detail == NoDetail && len(f.Kinds) > 1 && !f.ordinaryWait() {
			f.Detail = faultdetail.Filtered
			if c.joinKeptSize(f) {
				f.Also = []FaultKind{FaultCrash, FaultNetwork}
				f.Evidence = "A rebalance waited " + roughly(elapsed(f.At, f.Until)) +
					" and lost a member: one joined, and the group did not grow."
				f.conclude("The log seems filtered, so it does not show that removal.", stale, FaultSlow, FaultPause)
			} else {
				f.Also = []FaultKind{stale, FaultNetwork}
				f.conclude("The log seems filtered, so it does not show whether an eviction ended the wait.",
					FaultSlow, FaultCrash, FaultPause)
			}
		}
	}
}

// joinKeptSize reports whether a new member began a wait, and the group was no larger after it.
func (c *classifier) joinKeptSize(wait *Fault) bool {
	var previous clue // the end of the last join phase
	joined := false
	for _, e := range c.clues {
		switch {
		case e.kind == logs.Completing && e.at >= wait.Until:
			return joined && e.generation == previous.generation+1 && e.members > 0 && e.members <= previous.members
		case e.kind == logs.Completing, e.kind == logs.EmptyGroup:
			previous = e
		case e.kind == logs.Preparing:
			joined = e.reason == trace.MemberJoined
		}
	}
	return false
}

// omitsEnds reports whether the log has several starts of rebalances and the end of none.
func (c *classifier) omitsEnds() bool {
	hasEnd := slices.ContainsFunc(c.clues, ofKind(logs.Completing)) || slices.ContainsFunc(c.clues, ofKind(logs.EmptyGroup))
	return !hasEnd && slices.ContainsFunc(c.clues[:c.preparing], ofKind(logs.Preparing))
}
