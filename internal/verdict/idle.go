package verdict

import (
	"fmt"
	"time"

	"simulate/internal/answer"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// scalesToZero reports whether the group is meant to be without members at times.
func (g *group) scalesToZero() bool {
	return g.scheduled() || g.all(func(f *scenario.Fleet) bool { return f.Autoscaler != nil && f.Autoscaler.ScalesToZero() })
}

// scheduled reports whether the group is a job: it is stopped and started again and again, and is mostly not running.
func (g *group) scheduled() bool {
	count := map[scenario.Verb]int{}
	for _, e := range g.Events {
		count[scenario.Verb(e.Verb)]++
	}
	idle := g.TimeIn[wire.Empty] + g.TimeIn[wire.NoGroup]
	return count[scenario.Stop] > 1 && count[scenario.Start] > 0 && len(count) == 2 && 2*idle > g.report.At.SinceStart()
}

// idle reports whether such a group was Empty for most of an outage.
func (g *group) idle(o *metrics.Outage) bool {
	if !g.scalesToZero() {
		return false
	}
	var empty time.Duration
	for i, t := range g.Transitions {
		until := o.Until
		if i+1 < len(g.Transitions) {
			until = min(until, g.Transitions[i+1].At)
		}
		if t.To == wire.Empty || t.To == wire.NoGroup {
			empty += max(0, until.Sub(max(t.At, o.Since)))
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
		empty, why = textfmt.Duration(g.TimeIn[wire.Empty]+g.TimeIn[wire.NoGroup]), "The consumers run as a scheduled job, and stop between its runs."
	}
	return &answer.Finding{
		Title: "SCALED TO ZERO", Summary: g.name + " had no members for " + empty,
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
