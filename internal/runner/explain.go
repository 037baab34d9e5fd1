package runner

import (
	"context"

	"simulate/diff"
	"simulate/explain"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// Explain is Run that also follows each rebalance back to its first cause. It judges no expectations; the report has
// the events of the run.
func Explain(ctx context.Context, l Loaded) (Explanation, error) {
	var events trace.Memory
	e, _, err := follow(ctx, l, &events)
	e.Events = events.Events
	return e, err
}

// ExplainCauses is Explain without the events, which take most of its memory.
func ExplainCauses(ctx context.Context, l Loaded) (Explanation, error) {
	e, _, err := follow(ctx, l)
	return e, err
}

// follow is ExplainCauses, and returns the fold that the report comes from.
func follow(ctx context.Context, l Loaded, sinks ...trace.Sink) (Explanation, *metrics.Fold, error) {
	fold := l.fold()
	causes := explain.NewFold(fold)
	report, _, err := runInto(ctx, l, fold, causes, sinks)
	if err != nil {
		return Explanation{}, nil, err
	}
	report.Chains = causes.Groups(report.Summary)
	return Explanation{Report: report}, fold, nil
}

// Explanation is why the groups of a run rebalanced: the Chains of its report, and what other runs tell of them.
type Explanation struct {
	Report
	Ablations [][]explain.Ablation // by group, as Chains, and by event; nil when nobody asked
	WhyNot    *diff.Result         // beside the run with a change; nil when nobody asked
}

// MostRebalances returns how often the group rebalanced that did so most.
func (e *Explanation) MostRebalances() int {
	most := 0
	for _, g := range e.Chains {
		most = max(most, len(g.Chains))
	}
	return most
}
