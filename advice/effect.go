package advice

import (
	"cmp"
	"slices"

	"simulate/internal/runner"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/wire"
	"simulate/tuning"
)

// impactOf summarises a run of a group. Startup counts as downtime where it is the problem, and where it never ends.
func impactOf(g *metrics.Group, startup bool) runner.Impact {
	if g == nil {
		return runner.Impact{}
	}
	i := runner.Impact{
		Downtime: g.Downtime, Stopped: g.Stopped, Rebalances: len(g.Rebalances), HealthyEvictions: g.HealthyEvictions(),
		LongestWait: max(g.Longest[wire.PreparingRebalance], g.Longest[wire.CompletingRebalance], g.In(wire.Assigning).Longest, g.In(wire.Reconciling).Longest),
		Stuck:       len(g.Stuck), Failures: len(g.FatalErrors()),
	}
	if startup || !g.Assigned {
		i.Downtime += g.StartupDowntime
	}
	return i
}

// addedError names the most frequent fatal error of the runs with a change, if they have more than those without it.
func addedError(group string, then []metrics.Summary, now []runner.Impact) (name string) {
	added, count := 0, map[string]int{}
	for i := range then {
		added -= now[i].Failures
		for _, f := range cmp.Or(then[i].Group(group), &metrics.Group{}).FatalErrors() {
			added++
			if count[f.Name()]++; count[f.Name()] > count[name] {
				name = f.Name()
			}
		}
	}
	if added <= 0 {
		return ""
	}
	return name
}

// stuckAtStartup reports whether the group's first join phase was stuck.
func stuckAtStartup(g *metrics.Group) bool {
	return len(g.Stuck) > 0 && !slices.ContainsFunc(g.Transitions, func(t metrics.Transition) bool {
		return (t.To == wire.CompletingRebalance || t.To.Converging()) && t.At <= g.Stuck[0].Since
	})
}

func totalDowntime(runs []runner.Impact) (seconds float64) {
	for _, r := range runs {
		seconds += r.Downtime.Seconds()
	}
	return seconds
}

// effectOf compares paired runs with and without a change.
func effectOf(then, now []runner.Impact) runner.Effect {
	// trend is -1 or +1 if a value changes consistently by at least 10% and by at least floor.
	trend := func(floor float64, value func(runner.Impact) float64) int {
		after, before := make([]float64, len(then)), make([]float64, len(then))
		var sum float64
		var ups, downs int
		for i := range then {
			after[i], before[i] = value(then[i]), value(now[i])
			sum += before[i]
			if d := after[i] - before[i]; d >= floor {
				ups++
			} else if d <= -floor {
				downs++
			}
		}
		d, material := tuning.Differ(scenario.Aggregation{}, after, before), max(floor, sum/float64(len(then))/10)
		switch {
		case d.Value >= material && (downs == 0 || d.Interval.Low > 0):
			return +1
		case d.Value <= -material && (ups == 0 && 2*downs > len(then) || d.Interval.High < 0):
			return -1
		}
		return 0
	}
	downtime := trend(3, func(i runner.Impact) float64 { return i.Downtime.Seconds() })
	evictions := trend(0.25, func(i runner.Impact) float64 { return float64(i.HealthyEvictions) })
	failures := trend(0.25, func(i runner.Impact) float64 { return float64(i.Failures) })
	stuck := trend(0.25, func(i runner.Impact) float64 { return float64(i.Stuck) })
	wait := trend(10, func(i runner.Impact) float64 { return i.LongestWait.Seconds() })
	rebalances := trend(2, func(i runner.Impact) float64 { return float64(i.Rebalances) })
	stopped := trend(3, func(i runner.Impact) float64 { return i.Stopped.Seconds() })
	// A wait that is only cut into pieces drops below the stuck threshold, but consumers wait just as long.
	if stopped >= 0 && (wait >= 0 || trend(0.25, func(i runner.Impact) float64 { return float64(i.Rebalances) }) > 0) {
		stuck = 0
	}
	switch {
	case failures > 0 || evictions > 0:
		return runner.Harmful
	case downtime > 0 && evictions < 0 && wait <= 0:
		return runner.TradeOff
	case downtime > 0:
		return runner.Harmful
	case min(downtime, evictions, failures) < 0, min(stuck, rebalances) < 0 && totalDowntime(then) <= totalDowntime(now)*1.01:
		return runner.Helps
	}
	return runner.NoGain
}
