package harm

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"simulate/internal/answer"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// StuckAtStartup reports whether the group's first join phase was stuck.
func StuckAtStartup(g *metrics.Group) bool {
	return len(g.Stuck) > 0 && !slices.ContainsFunc(g.Transitions, func(t metrics.Transition) bool {
		return (t.To == wire.CompletingRebalance || t.To.Converging()) && t.At <= g.Stuck[0].Since
	})
}

// linkFaults has the fault behind each reason for which a member can block a rebalance.
var linkFaults = map[string]answer.Fault{
	trace.CauseProcessing: answer.SlowBatch, trace.CauseStalled: answer.Stall, trace.CauseListener: answer.SlowCallback,
	trace.CauseAssigning: answer.SlowAssignor, trace.CauseFrozen: answer.Pause, trace.CauseUnreachable: answer.Network,
	trace.CauseDead: answer.Crash, trace.CauseDeadParked: answer.Crash, trace.CauseStaticGhost: answer.Deployment,
	trace.CauseUnsubscribed: answer.ForcedRebalance, trace.CausePendingID: answer.UnusedID,
	trace.CauseUnaware: answer.ShortTimeout, trace.CauseDelay: answer.Startup, trace.CauseAppend: answer.OffsetsWrites,
	trace.CauseLoading: answer.Coordinator, trace.CauseDeadBroker: answer.Coordinator,
}

// mimics has the fault that a member seems to have while a broker fault lasts. Retried commits delay its heartbeats.
var mimics = map[answer.Fault]answer.Fault{answer.Coordinator: answer.Network, answer.OffsetsWrites: answer.ShortTimeout}

// Blocker returns the link that blocked a stuck rebalance longest. It is zero if the trace does not say.
func Blocker(s *metrics.Stuck) (longest trace.Link) {
	type identity struct {
		member  wire.MemberID
		because string
	}
	held, most, since := map[identity]time.Duration{}, time.Duration(-1), s.Since // the first turn is recorded late
	within := func(l trace.Link) time.Duration { return overlap(l.Since, l.Until, s.Since, s.Until) }
	links := map[identity]trace.Link{} // of several batches of a member, the one that took most of the wait
	for i, turn := range s.Blocked {
		until := s.Until
		if i+1 < len(s.Blocked) {
			until = s.Blocked[i+1].At
		}
		for _, l := range turn.Chain {
			id := identity{l.Member, l.Because}
			if known, seen := links[id]; !seen || l.Because != trace.CauseProcessing || within(l) >= within(known) {
				links[id] = l
			}
			held[id] += max(0, until.Sub(max(since, l.Since)))
			if held[id] > most || held[id] == most && l.Member == s.Freed.Member {
				longest, most = links[id], held[id]
			}
		}
		since = until
	}
	return longest
}

// onlyAbsence reports whether a consumer group is in Reconciling only because static members have left temporarily. Without a
// new epoch no partition moves, so no other member waits. A classic group stays Stable meanwhile.
func (l *ledger) onlyAbsence(at clock.Time) bool {
	all := l.summary.Rebalances
	i := sort.Search(len(all), func(i int) bool { return all[i].At > at }) - 1
	if i < 0 || all[i].Reason != trace.StaticLeft || l.summary.Consumer == nil {
		return false
	}
	return !slices.ContainsFunc(l.summary.Consumer.EpochBumps, func(b metrics.EpochBump) bool { return all[i].At <= b.At && b.At <= at })
}

// blocker returns the occurrence that a stuck rebalance waited for.
func (l *ledger) blocker(s *metrics.Stuck) *Occurrence {
	link := Blocker(s)
	kind, ownFault := linkFaults[link.Because]
	if kind == answer.Startup && l.formed > 0 && s.Since > l.formed { // the group formed again after another fault
		ownFault = false
	}
	var best *Occurrence
	var most time.Duration
	for _, b := range l.spans {
		matches := b.of.Who == link.Who && (b.of.Kind == kind || !ownFault)
		if trace.IsDead(link.Because) || link.Because == trace.CausePendingID {
			matches = b.member == link.Member
		}
		if shared := overlap(b.since, b.until, s.Since, s.Until); matches && shared > most {
			best, most = b.of, shared
		}
	}
	if best != nil {
		return best
	}
	// A member that is reconnecting, committing or behind on its heartbeats suffers from an earlier fault.
	begun := slices.DeleteFunc(slices.Clone(l.shared), func(o *Occurrence) bool { return o.At > s.Until }) // the run is over
	earlier := cmp.Or(latest(begun, s.Since.Add(-aftermath)), l.triggerAt(s.Until-1))
	if kind == answer.Startup && ownFault {
		earlier = l.startup
	}
	if earlier != nil && (earlier.Kind == kind || !ownFault || mimics[earlier.Kind] == kind) {
		return earlier
	}
	return &Occurrence{Kind: cmp.Or(kind, answer.Unknown), Who: link.Who, At: link.Since, Until: link.Until}
}
