package impact

import (
	"slices"

	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// fallsBehind reports whether a group's consumers are too slow: its lag rises to the peak over at least the last quarter of a
// run, and is over twice what its downtime explains. Any other rise may be a passing fault.
func fallsBehind(g *metrics.Group, end clock.Time) bool {
	r := g.Records
	if r == nil || r.Trend.Growth == 0 || r.Trend.Since > end-end/4 || r.MaxAt <= r.Trend.Since {
		return false
	}
	return float64(r.Lag) > 2*r.Trend.Arrival*g.Downtime.Seconds()/float64(max(1, g.Partitions))
}

// MayScaleUp reports whether a group ends below the maximum of an autoscaler that follows its lag.
func MayScaleUp(s *scenario.Scenario, g *metrics.Group) bool {
	return hasFleet(s, g, func(f *scenario.Fleet) bool {
		return f.Autoscaler != nil && f.Autoscaler.Lag > 0 && g.Members < min(g.Partitions, f.Autoscaler.Max*f.Plan.Consumers())
	})
}

// AwaitsCommit reports whether the records of one commit interval explain a group's final lag.
func AwaitsCommit(s *scenario.Scenario, g *metrics.Group) bool {
	const slack = 1.1
	return g.Records != nil && hasFleet(s, g, func(f *scenario.Fleet) bool {
		c := &f.Plan.Config
		return c.AutoCommit && float64(g.Records.Lag) <= slack*g.Records.Trend.Arrival*c.AutoCommitInterval.Seconds()
	})
}

func hasFleet(s *scenario.Scenario, g *metrics.Group, is func(*scenario.Fleet) bool) bool {
	return s != nil && slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return f.Plan.Group == g.Name && is(&f) })
}

// Overloads reports whether the consumers keep up only without a change.
func Overloads(shift Shifts) bool { return shift(Behind).Trend > 0 && shift(lastLag).Trend > 0 }
