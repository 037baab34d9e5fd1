package incident

import (
	"cmp"
	"slices"

	"simulate/incident/logs"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// ofBroker returns the broker's clues with what its log only implies.
func (c *clues) ofBroker(allStatic bool) []clue {
	all := withUnloggedJoins(c.broker.list())
	for i := range all {
		// An eviction does not name the instance, and the member may have joined before the log. Its ID begins with the instance ID.
		if symptom, _ := all[i].removal(); allStatic && (all[i].kind == logs.MemberFailed || symptom == SymptomNotRejoined) {
			all[i].name = cmp.Or(all[i].name, ClientOf(all[i].member))
		}
		// Kafka 3 logs a leave after the end of the join phase that it causes. One that starts a rebalance ended none.
		endsPhase := i > 0 && (all[i-1].kind == logs.EmptyGroup || all[i-1].kind == logs.Completing)
		startsPhase := i+1 < len(all) && all[i+1].kind == logs.Preparing && all[i+1].reason == trace.Left
		if all[i].kind == logs.MemberLeft && endsPhase && !startsPhase && elapsed(all[i-1].at, all[i].at) < simultaneous {
			all[i-1], all[i] = all[i], all[i-1]
		}
	}
	return all
}

// withUnloggedJoins turns each issued member ID into a join, or drops it if another line says what became of it. Kafka 3
// logs the join only at DEBUG, unless it starts a rebalance. It does log an ID that expires unused.
func withUnloggedJoins(all []clue) (joined []clue) {
	settled, completes := map[wire.MemberID]bool{}, false
	for _, c := range slices.Backward(all) {
		switch {
		case c.kind == logs.MemberIDIssued && (settled[c.member] || !completes):
			continue
		case c.kind == logs.MemberIDIssued:
			c.kind, c.reason = logs.MemberAdded, trace.PendingJoined
		case c.joins(), c.kind == logs.PendingExpired:
			settled[c.member] = true
		case c.kind == logs.Completing:
			completes = true
		}
		joined = append(joined, c)
	}
	slices.Reverse(joined)
	return joined
}
