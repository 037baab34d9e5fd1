package impact

import (
	"slices"

	"simulate/internal/remedy"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// fallsBehind reports whether a group's lag rises to its peak over at least the last quarter of a run, and is
// over twice what its downtime explains. Any other rise may be a passing fault.
func fallsBehind(g *metrics.Group, end clock.Time) bool {
	r := g.Records
	if r.Trend.Growth == 0 || r.Trend.Since > end-end/4 || r.MaxAt <= r.Trend.Since {
		return false
	}
	return float64(r.Lag) > 2*r.Trend.Arrival*g.Downtime.Seconds()/float64(max(1, g.Partitions))
}

// isBehind reports whether a group's consumers are too slow for its load. The scenario may be nil.
func isBehind(s *scenario.Scenario, g *metrics.Group, end clock.Time) bool {
	if g.Records == nil || MayScaleUp(s, g) {
		return false
	}
	// Fully busy consumers never work off the lag of a rebalance, and a slight overload can hide between two commits.
	const full = 1 - 1e-6
	exceedsCapacity := func(f *scenario.Fleet) bool {
		return f.Autoscaler == nil && g.Members == f.Count*f.Plan.Consumers() && remedy.SteadyLoad(s, f, g.Members) > full
	}
	return hasFleet(s, g, exceedsCapacity) || fallsBehind(g, end) && !AwaitsCommit(s, g)
}

// MayScaleUp reports whether a group ends below the maximum of an autoscaler that follows its lag and can carry its load.
func MayScaleUp(s *scenario.Scenario, g *metrics.Group) bool {
	return hasFleet(s, g, func(f *scenario.Fleet) bool {
		return remedy.CanCarryLoad(s, f) && g.Members < min(g.Partitions, f.Autoscaler.Max*f.Plan.Consumers())
	})
}

// AwaitsCommit reports whether the records of one commit interval explain a group's final lag. With spare capacity, so do
// those that arrive during one slow record.
func AwaitsCommit(s *scenario.Scenario, g *metrics.Group) bool {
	const slack = 1.1
	return g.Records != nil && hasFleet(s, g, func(f *scenario.Fleet) bool {
		c, load := &f.Plan.Config, remedy.SteadyLoad(s, f, g.Members)
		explains := func(seconds float64) bool { return float64(g.Records.Lag) <= g.Records.Trend.Arrival*seconds }
		return c.AutoCommit && explains(slack*c.AutoCommitInterval.Seconds()) ||
			load > 0 && load < 1 && explains(f.Plan.PerRecord.Quantile(remedy.Usual).Seconds())
	})
}

// LagGrows reports whether a group's lag rises at the end of a run. Consumers with spare capacity may only be in the middle of
// a long batch, which they commit at its end. The scenario may be nil.
func LagGrows(s *scenario.Scenario, g *metrics.Group, end clock.Time) bool {
	r := g.Records
	if r == nil || r.Trend.Growth <= 0 {
		return false
	}
	uneven := slices.ContainsFunc(g.Anomalies, func(a metrics.Anomaly) bool { return a.Kind == metrics.Imbalance })
	recovering := 4*r.Lag < 3*r.MaxLag && g.State == wire.Stable && !uneven && !Stalled(g, end)
	return !recovering || !hasFleet(s, g, func(f *scenario.Fleet) bool {
		load, batch := remedy.SteadyLoad(s, f, g.Members), remedy.FullBatch(s, f)
		hasSpare := load > 0 && max(load, remedy.BusiestLoad(s, f, g.Members)) < 1
		return hasSpare && batch < f.Plan.Config.MaxPollInterval && end.Sub(r.MaxAt) < 2*batch
	})
}

func hasFleet(s *scenario.Scenario, g *metrics.Group, is func(*scenario.Fleet) bool) bool {
	return s != nil && slices.ContainsFunc(remedy.Fleets(s, g.Name), is)
}

// Overloads reports whether the consumers keep up only without a change. A baseline with more lag did not keep up either.
func Overloads(shift Shifts) bool { return shift(Behind).Trend > 0 && shift(lastLag).Trend >= 0 }

// Relieves reports whether a change removes a quarter of the final lag of a group that makes progress, but is too slow.
func Relieves(shift Shifts) bool {
	lag := shift(lastLag)
	return shift(Behind).Before > 0.5 && shift(Stalls).Before < 0.5 && lag.Trend < 0 && lag.After <= 0.75*lag.Before
}
