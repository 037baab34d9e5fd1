package verdict

import (
	"fmt"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// scalesToZero reports whether the group is meant to be without members at times.
func (g *group) scalesToZero() bool {
	return g.scheduled() || g.all(func(f *scenario.Fleet) bool { return f.Autoscaler != nil && f.Autoscaler.ScalesToZero() })
}

// scheduled reports whether the group is a job: events stop and start it, it is mostly not running, and no run is overdue.
func (g *group) scheduled() bool {
	otherEvent := slices.ContainsFunc(g.Events, func(e metrics.Happening) bool {
		return e.Verb != string(scenario.Stop) && e.Verb != string(scenario.Start)
	})
	// One event has a happening for each consumer.
	occasions := slices.CompactFunc(slices.Clone(g.Events), func(a, b metrics.Happening) bool { return a.Verb == b.Verb })
	if len(occasions) <= 2 || otherEvent || 2*g.timeWithoutMembers() <= g.report.At.SinceStart() {
		return false
	}
	var longestGap, gap time.Duration
	for i, t := range g.Transitions {
		if withoutMembers(t.To) {
			gap += g.endOfState(i, g.report.At).Sub(t.At)
		} else {
			longestGap, gap = max(longestGap, gap), 0
		}
	}
	overdue := gap > longestGap+time.Minute
	return !overdue
}

// endOfState returns when the state that a transition began ended, but no later than a limit.
func (g *group) endOfState(transition int, limit clock.Time) clock.Time {
	if transition+1 < len(g.Transitions) {
		return min(limit, g.Transitions[transition+1].At)
	}
	return limit
}

func withoutMembers(s wire.GroupState) bool { return s == wire.Empty || s == wire.NoGroup }

func (g *group) timeWithoutMembers() time.Duration {
	return g.TimeIn[wire.Empty] + g.TimeIn[wire.NoGroup]
}

// idle reports whether such a group was Empty for most of an outage.
func (g *group) idle(o *metrics.Outage) bool {
	if !g.scalesToZero() {
		return false
	}
	var empty time.Duration
	for i, t := range g.Transitions {
		if withoutMembers(t.To) {
			empty += max(0, g.endOfState(i, o.Until).Sub(max(t.At, o.Since)))
		}
	}
	return empty > o.For()/2
}

func (g *group) idleDowntime() (sum time.Duration) {
	for i := range g.Outages {
		if o := &g.Outages[i]; g.idle(o) {
			sum += o.Downtime
		}
	}
	return sum
}

// scaledToZero explains the downtime of a group that had no members by design.
func (g *group) scaledToZero() *answer.Finding {
	if g.idleDowntime() == 0 {
		return nil
	}
	empty, why := textfmt.Duration(g.TimeIn[wire.Empty]), "The autoscaler removes all pods while there is no lag."
	if g.scheduled() {
		empty, why = textfmt.Duration(g.timeWithoutMembers()), "The consumers run as a scheduled job, and stop between its runs."
	}
	return &answer.Finding{
		Title: "SCALED TO ZERO", Summary: g.name + " had no members for " + empty + " in all",
		Brief: "scaled to zero for " + empty + ", which counts as downtime",
		Cause: []string{why + " That time counts as downtime."},
	}
}

// surplus mentions members that cannot have a partition. The number is a minimum: an assignor can leave more idle.
func (g *group) surplus() string {
	if g.State != wire.Stable || g.Partitions == 0 || g.Members <= g.Partitions {
		return ""
	}
	return fmt.Sprintf("at least %d of %d consumers idle (only %s)", g.Members-g.Partitions, g.Members, metrics.Plural(g.Partitions, "partition"))
}
