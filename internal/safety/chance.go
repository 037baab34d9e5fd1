package safety

import (
	"slices"

	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/sim/scenario"
)

// GainsByPlacement reports whether another assignor or protocol saves far more downtime than rebalances cost without it. A
// faulty member then only happens to get fewer partitions.
func GainsByPlacement(before, after *scenario.Scenario, group string, was, will []impact.Impact, partitions int) bool {
	// The protocols also differ in how soon they notice new partitions or a new coordinator.
	changesCluster := slices.ContainsFunc(before.Events, func(e scenario.Event) bool { return len(e.Who) == 0 })
	reassigns := false
	current, changed := remedy.Fleets(before, group), remedy.Fleets(after, group)
	for i := range min(len(current), len(changed)) {
		from, to := current[i], changed[i]
		a, b := &from.Plan.Config, &to.Plan.Config
		migrates := a.ConsumerProtocol != b.ConsumerProtocol
		// With several topics, range always gives the spare partitions to the same members.
		skewed := len(from.Plan.Topics) != 1 && slices.Index(a.Assignors, "range") == 0
		if skewed || from.Static != to.Static || migrates && changesCluster {
			return false
		}
		reassigns = reassigns || migrates || !slices.Equal(a.Assignors, b.Assignors)
	}
	saved := impact.MeanPerPartition(was, partitions) - impact.MeanPerPartition(will, partitions)
	return reassigns && !Shortens(before, after) && saved > 2*impact.Rebalancing.Mean(was)
}

// RedeliversItsGain reports whether nearly all records that arrive in the downtime which a change saves are delivered twice.
func RedeliversItsGain(s *scenario.Scenario, group string, was, will []impact.Impact, partitions int) bool {
	const nearlyAll = 0.8
	downtime := impact.Between(was, will)(impact.Downtime(partitions))
	perSecond, _ := remedy.Traffic(s, group)
	saved := (downtime.Before - downtime.After) * perSecond / float64(max(1, partitions))
	again := float64(impact.AddedRedeliveries(was, will))
	return downtime.Trend < 0 && saved > 0 && again >= nearlyAll*saved && impact.Trend(was, will, impact.PeakLag) >= 0
}
