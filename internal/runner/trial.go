package runner

import (
	"context"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"

	"simulate/internal/progress"
	"simulate/sim"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// Sample is what is kept of one of several runs of a scenario.
type Sample struct {
	seed     uint64
	Outcome  Outcome
	at       clock.Time
	Measured []measured // by expectation
	Err      error      // an invariant of the simulator that broke

	harm []float64 // rebalances, evictions and downtime of each group
}

// NewSample measures what a run came to.
func NewSample(s *scenario.Scenario, outcome Outcome, at clock.Time, fold *metrics.Fold) *Sample {
	t := &Sample{seed: uint64(s.Seed), Outcome: outcome, at: at}
	for i := range s.Expectations {
		value, err := measure(&s.Expectations[i], s.Duration, fold, at)
		t.Measured = append(t.Measured, measured{t.seed, value, err})
	}
	if s.Replications > 1 {
		for _, g := range fold.Summary(at).Groups {
			t.harm = append(t.harm, float64(len(g.Rebalances)), float64(len(g.Evictions)), (g.StartupDowntime + g.Downtime).Seconds())
		}
	}
	return t
}

// needsJitter reports whether several runs without jitter all gave the same result.
func needsJitter(s *scenario.Scenario, runs []*Sample) bool {
	differs := func(t *Sample) bool { return !slices.EqualFunc(t.harm, runs[0].harm, Alike) }
	return len(runs) > 1 && (s.Jitter == nil || *s.Jitter == 0) && !slices.ContainsFunc(runs, differs)
}

// Try runs a scenario for the sake of what it expects, and of nothing else.
func (l Loaded) Try(ctx context.Context) *Sample {
	fold := l.fold()
	result, err := sim.RunWith(ctx, l.Scenario, fold, l.options())
	if err != nil {
		return &Sample{Err: err}
	}
	return NewSample(l.Scenario, outcomes[result.Outcome], result.At, fold)
}

// Replication returns the scenario as its run number r, from 0, has it.
func (l Loaded) Replication(r int) Loaded {
	if r > 0 {
		l.Commits = nil
	}
	return l.withSeed(l.Scenario.Seed + random.Seed(r))
}

// withSeed returns the scenario with another seed.
func (l Loaded) withSeed(seed random.Seed) Loaded {
	s := *l.Scenario
	s.Seed = seed
	l.Scenario = &s
	return l
}

// Shuffled returns the scenario with another order of equal instants.
func (l Loaded) Shuffled(seed uint64) Loaded {
	l.ShuffleTies, l.Commits = seed, nil
	return l
}

// parallel calls do with each number below n, as many at once as Go runs threads, and leaves out those to which it does
// not come before ctx ends.
func parallel(ctx context.Context, n int, do func(i int)) {
	var running errgroup.Group
	running.SetLimit(runtime.GOMAXPROCS(0))
	for i := range n {
		running.Go(func() error {
			if ctx.Err() == nil {
				do(i)
			}
			return nil
		})
	}
	running.Wait()
}

// RunAll is Run of the first of the replications for which a scenario stands; its expectations are judged in all of
// them.
func RunAll(ctx context.Context, l Loaded, sinks ...trace.Sink) (Report, error) {
	if l.Scenario.Replications == 1 {
		return Run(ctx, l, sinks...)
	}
	progress.From(ctx).Extend(l.Scenario.Replications - 1)
	r, fold, err := RunUnjudged(ctx, l, sinks...)
	if err != nil {
		return r, err
	}
	trials := make([]*Sample, l.Scenario.Replications)
	trials[0] = NewSample(l.Scenario, r.Outcome, r.At, fold)
	parallel(ctx, len(trials)-1, func(i int) { trials[i+1] = l.Replication(i + 1).Try(ctx) })
	return r, JudgeReplicated(l.Scenario, &r, trials)
}

// JudgeReplicated adds to the report of the first trial what all of them come to. Those that did not take place are nil.
// The error is that of the first one that broke.
func JudgeReplicated(s *scenario.Scenario, r *Report, trials []*Sample) error {
	var ended []*Sample
	for _, t := range trials {
		switch {
		case t == nil || t.Err == nil && t.Outcome == Interrupted:
			continue
		case t.Err != nil:
			return t.Err
		case t.Outcome == EventLimit && r.Replicated.Spins == nil:
			r.Replicated.Spins = &Replication{Seed: t.seed, Outcome: t.Outcome, At: t.at}
		}
		ended = append(ended, t)
	}
	if len(trials) > 1 {
		r.Replicated.Planned, r.Replicated.Ended = len(trials), len(ended)
	}
	if needsJitter(s, ended) {
		r.Warnings = append(r.Warnings, IdenticalRuns)
	}
	if len(ended) == 0 {
		ended = trials[:1] // as far as it came
	}
	r.Expectations = judge(s, ended)
	return nil
}
