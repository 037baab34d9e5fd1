package runner

import (
	"context"
	"time"

	"simulate/sim"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// Describe runs a scenario up to an instant and returns its groups as they are then. It reports false when
// the run ended before, because ctx was cancelled or the run spins. The error is an invariant of the
// simulator that broke.
func Describe(ctx context.Context, l Loaded, at time.Duration) (groups []Description, reached bool, err error) {
	fold := metrics.NewFold(l.Scenario.MetricsOptions())
	described, result, err := sim.Describe(ctx, l.Scenario, clock.At(at), fold)
	snapshots := map[string]metrics.Snapshot{}
	for _, s := range fold.Snapshot(clock.At(at)) {
		snapshots[s.Name] = s
	}
	for _, d := range described {
		groups = append(groups, Description{
			DescribedGroup: d.DescribedGroup, Coordinator: d.Coordinator, Assigned: d.Assigned, Offsets: d.Offsets,
			Snapshot: snapshots[d.Group], Ends: d.Ends, Consumer: d.Consumer,
		})
	}
	return groups, result.Outcome == sim.Finished, err
}

// Description is what an administrator is shown of a group at an instant. A group that does not exist has
// state Dead; State is NoGroup while its coordinator cannot be reached or still loads.
type Description struct {
	wire.DescribedGroup
	Coordinator int32                   // the broker
	Assigned    [][]wire.TopicPartition // by member, in the order of Members
	Offsets     []wire.FetchedOffset    // that are committed, by topic and partition
	Snapshot    metrics.Snapshot
	Consumer    *wire.DescribedConsumerGroup // nil for a classic group

	Ends map[wire.TopicPartition]int64 // where the logs of all these partitions end; 0 where it says nothing
}
