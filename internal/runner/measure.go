package runner

import (
	"context"
	"errors"
	"fmt"
	"time"

	"simulate/sim"
	"simulate/sim/clock"
	"simulate/sim/metrics"
)

// ErrSpins is the error of a run that spins.
var ErrSpins = errors.New("the run reached the event limit")

// Summarize runs replication r of a scenario, from 0, and returns only its metrics. Work is the size of the run in events,
// which budgets use instead of time. The errors are those of Measure.
func Summarize(ctx context.Context, l Loaded, r int) (summary metrics.Summary, work int64, err error) {
	return SummarizeFrom(ctx, l, r, 0)
}

// SummarizeFrom is Summarize without the beginning of the run.
func SummarizeFrom(ctx context.Context, l Loaded, r int, from time.Duration) (summary metrics.Summary, work int64, err error) {
	l = l.Replication(r)
	fold := l.fold()
	result, err := sim.RunWith(ctx, l.Scenario, fold, l.options())
	switch {
	case err != nil:
		return summary, 0, err
	case result.Outcome == sim.Interrupted:
		err = ctx.Err()
	case result.Outcome == sim.EventLimit:
		err = fmt.Errorf("seed %d: %w at %s", l.Scenario.Seed, ErrSpins, metrics.Duration(result.At.SinceStart()))
	}
	if from > 0 && err == nil {
		return fold.Window(clock.At(from), result.At), result.Events + result.Heartbeats, nil
	}
	return fold.Summary(result.At), result.Events + result.Heartbeats, err
}

// Measure runs replication number r of a scenario, from 0, and returns what these metrics come to at its end, in their
// order; nil where one has no value. The error is that of ctx, an invariant of the simulator that broke, or
// ErrSpins.
func Measure(ctx context.Context, l Loaded, r int, queries []metrics.Query) ([]*metrics.Value, error) {
	summary, _, err := Summarize(ctx, l, r)
	if err != nil {
		return nil, err
	}
	values := make([]*metrics.Value, len(queries))
	for i, q := range queries {
		if v, err := summary.Value(q); err == nil {
			values[i] = &v
		}
	}
	return values, nil
}
