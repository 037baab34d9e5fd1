package phrase

import (
	"slices"
	"strings"
	"time"

	"simulate/internal/harm"
	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// StuckCause summarizes a stuck rebalance in rounded times: the link that blocked it longest, what that did, and what
// ended the wait. The link is zero and the activity empty if the trace does not say.
func StuckCause(s *metrics.Stuck) (blocker trace.Link, activity, ending string) {
	ending = "The group waited until " + FreedWords(s) + " at " + At(s.Until) + "."
	if s.Open {
		ending = "The group is still waiting; " + deadlineWords(s) + "."
	}
	if s.State.Converging() {
		ending = strings.Replace(ending, "The group", "The rebalance", 1)
	}
	blocker = harm.Blocker(s)
	expired := s.Freed.Reason == trace.SessionExpired && s.Freed.Member == blocker.Member && s.Freed.Limit > 0
	if renewed := s.Until.Add(-s.Freed.Limit); expired && trace.IsDead(blocker.Because) && renewed.Sub(blocker.Since) > time.Second {
		ending += " The coordinator had restarted that timer at " + At(renewed) + "." // as a join phase or a failover does
	}
	i := slices.IndexFunc(s.Blocked, func(b metrics.Blocked) bool { return slices.Contains(b.Chain, blocker) })
	if i < 0 {
		return blocker, "", ending
	}
	turn := &s.Blocked[i]
	rounded := blocker
	rounded.Since, rounded.Until = toSecond(blocker.Since), toSecond(blocker.Until)
	t := teller{stay: s, blocked: turn}
	if activity = t.doing(&rounded); activity == "" {
		activity = "the group " + t.waiting(turn.Chain)
	} else if blocker.Because == trace.CauseRejoining && blocker.On == trace.OwesJoin { // the trace does not say what delays it
		activity = NameOf(blocker.Who, blocker.Member) + " was late to rejoin"
	}
	if busy(&blocker) && !s.State.Converging() {
		activity += " but kept heartbeating"
	}
	if !strings.HasPrefix(activity, NameOf(blocker.Who, blocker.Member)) { // names keep their case
		activity = textfmt.Capital(activity)
	}
	if handover := t.handover(&blocker); handover != "" {
		activity += ". It" + strings.TrimPrefix(handover, t.name(&blocker))
	}
	if others := OtherBlockers(s, &blocker); len(others) > 0 && s.Freed.Member != blocker.Member {
		ending = textfmt.Listed(others) + " also blocked the rebalance. " + ending
	}
	return blocker, activity + ".", ending
}

// OtherBlockers names the other consumers that a stuck rebalance waited for, the last one first.
func OtherBlockers(s *metrics.Stuck, blocker *trace.Link) (names []string) {
	seen := map[string]bool{"": true, blocker.Who: true}
	until := s.Until
	for _, turn := range slices.Backward(TurnsOf(s)) {
		// A member that joins meanwhile owes a JoinGroup for one round trip.
		passing := until.Sub(turn.At) < time.Second/10 && until < s.Until
		until = turn.At
		for _, l := range turn.Chain {
			if !seen[l.Who] && !passing {
				seen[l.Who], names = true, append(names, textfmt.Short(l.Who))
			}
		}
	}
	return names
}

func toSecond(t clock.Time) clock.Time {
	if t == clock.Never {
		return t
	}
	return clock.At(t.SinceStart().Round(time.Second))
}

// StuckBrief says in one clause how long a group was stuck, and what it waited for longest.
func StuckBrief(s *metrics.Stuck) string {
	text, blocker := textfmt.Duration(s.For())+" in "+StuckState(s), harm.Blocker(s)
	if s.State == wire.Dead { // the group is not deleted, as that state would suggest
		return textfmt.Duration(s.For()) + " without a coordinator"
	}
	i := slices.IndexFunc(s.Blocked, func(b metrics.Blocked) bool { return slices.Contains(b.Chain, blocker) })
	if i < 0 {
		return text
	}
	t := teller{stay: s, blocked: &s.Blocked[i]}
	waited, _, _ := strings.Cut(t.waiting([]trace.Link{blocker}), "; ")
	if text += ", waiting"; len(OtherBlockers(s, &blocker)) > 0 && s.Freed.Member != blocker.Member {
		text += " longest"
	}
	return text + strings.TrimPrefix(waited, "waited")
}
