package metrics

import (
	"sort"
	"time"

	"simulate/sim/clock"
	"simulate/sim/trace"
)

// initialDelay is the default group.initial.rebalance.delay.ms. A classic group's first join phase continues until that
// long passes without a new member. A consumer group has no such phase and reconciles after each of those joins instead.
const initialDelay = 3 * time.Second

// interval is the time [since, until).
type interval struct{ since, until clock.Time }

// startup is what decides where a consumer group's startup ends.
type startup struct {
	stuckAfter time.Duration
	assigned   clock.Time // when a process first got a partition; Never until then
	callback   interval   // the assign callback for that
	disturbed  clock.Time // the first fault from the first assignment on; Never if there was none
	lingering  clock.Time // the latest end of an earlier fault
}

// noteStartup follows the first assignment of a process.
func (h *history) noteStartup(e *trace.Event) {
	if s := &h.startup; len(e.Partitions) > 0 && e.At <= s.assigned {
		if s.assigned = e.At; e.Kind == trace.CallbackBegan {
			s.callback = interval{e.At, e.At.Add(e.For)}
		}
	}
}

// disturb notes a fault. Starting consumers is none, and nor is a random pause that is too short to notice.
func (h *history) disturb(e *trace.Event) {
	switch s := &h.startup; {
	case s.disturbed != clock.Never, e.Passes(), e.Text == "start", e.Text == "scale":
	case h.firstJoined() <= e.At:
		s.disturbed = e.At
	case e.Until <= e.At && len(e.Partitions) == 0: // such as slow-revoke, which acts at an unknown later time
		s.lingering = clock.Never
	default:
		s.lingering = max(s.lingering, e.Until)
	}
}

// started returns when the group's startup ended, or Never. For a classic group, that is the end of the first join
// phase. A consumer group has started when the members that such a phase would gather consume all partitions. Anything
// else ends its startup early, so that it counts: a fault, a later join, a removal or a stuck rebalance.
func (h *history) started() clock.Time {
	i := h.firstJoinedStay()
	if i < 0 {
		return clock.Never
	}
	first := h.stays[i].entered.At
	if !h.stays[i].entered.ConsumerGroup || h.startup.lingering > first {
		return first
	}
	last, late := h.initialJoins(first)
	end := min(h.reconciled(i, last), late, h.startup.disturbed)
	if len(h.blocks) > 0 {
		end = min(end, max(first, h.blocks[0].stay.entered.At))
	}
	if len(h.evictions) > 0 && h.evictions[0].At < end || len(h.leaves) > 0 && h.leaves[0].At < end ||
		len(h.failures) > 0 && h.failures[0].At < end {
		return first // the trouble began at an unknown time before
	}
	return end
}

// initialJoins returns the last join that a classic first join phase would include, and the next one or Never.
func (h *history) initialJoins(first clock.Time) (last, late clock.Time) {
	last, closes := first, first.Add(initialDelay)
	for i, j := range h.joins {
		switch {
		case j.at >= closes:
			return last, j.at
		case i > 0 && j.at >= first:
			last, closes = j.at, first.Add((j.at.Sub(first)/initialDelay+2)*initialDelay)
		}
	}
	return last, clock.Never
}

// reconciled returns when the group, from stay i on, had finished the handovers for the joins up to last. The new owners
// take up their partitions after the group is Stable.
func (h *history) reconciled(i int, last clock.Time) clock.Time {
	for i < len(h.stays) && (h.stays[i].state.Converging() || h.until(i) <= last) {
		i++
	}
	if i == len(h.stays) {
		return clock.Never
	}
	stable := max(h.stays[i].entered.At, last)
	next := sort.Search(len(h.down), func(i int) bool { return h.down[i].at > stable })
	for _, down := range h.down[next-1:] {
		if down.at.Sub(stable) > h.startup.stuckAfter {
			break
		}
		if down.unassigned == 0 {
			return max(stable, down.at)
		}
	}
	return stable
}

// counted returns the times in which unconsumed partitions are downtime. A classic group's first assign callbacks come
// after its startup, so a consumer group's first one counts too.
func (h *history) counted() []interval {
	after := interval{h.started(), clock.Never}
	if c := h.startup.callback; h.firstJoined() <= c.since && c.since < min(c.until, after.since) {
		if c.until < after.since {
			return []interval{c, after}
		}
		after.since = c.since
	}
	return []interval{after}
}

// during returns the part of a period that lies in an interval. It may be empty.
func (p period) during(i interval) period {
	return period{from: max(p.from, i.since), to: min(p.to, i.until), before: min(p.before, i.until)}
}
