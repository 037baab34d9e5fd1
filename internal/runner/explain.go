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
	e, _, err := follow(ctx, l)
	return e, err
}

// follow is Explain, and returns the fold that the report comes from.
func follow(ctx context.Context, l Loaded) (Explanation, *metrics.Fold, error) {
	var events trace.Memory
	report, fold, err := RunUnjudged(ctx, l, &events)
	if err != nil {
		return Explanation{}, nil, err
	}
	report.Events, report.Chains = events.Events, explain.Explain(events.Events, fold)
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
