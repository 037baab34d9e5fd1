package safety

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"simulate/internal/impact"
	"simulate/internal/runner"
	"simulate/sim"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// Result is what one run of a fault did to its group.
type Result struct {
	impact.Impact
	Outage  time.Duration // the time in which at least one partition was not consumed
	Evicted int           // members that the coordinator removed, healthy or not
	Fatal   string        // the name of the first fatal error
}

// Harm counts the healthy evictions, overruns and fatal errors.
func (x Result) Harm() int {
	return x.HealthyEvictions + int(impact.Overruns.Value(x.Impact)) + x.Failures
}

// Impacts returns the impact of each run.
func Impacts(runs []Result) (all []impact.Impact) {
	for _, x := range runs {
		all = append(all, x.Impact)
	}
	return all
}

// Runner runs faults and remembers their results. After an error it runs nothing more, and its results mean nothing.
type Runner struct {
	Parallel int // runs at once; 0 means 1

	// Charge, if set, is called before new runs of a fault. Its error stops the runner.
	Charge func(f Fault, runs int) error

	Err error // that of the context, or a run that broke

	results map[Fault][]Result
	texts   map[string]*scenario.Scenario             // the first scenario with each text
	same    map[*scenario.Scenario]*scenario.Scenario // that one, for every scenario
}

// key returns the same value for faults that have the same runs. It formats each scenario once.
func (r *Runner) key(f Fault) Fault {
	if r.results == nil {
		r.results, r.texts, r.same = map[Fault][]Result{}, map[string]*scenario.Scenario{}, map[*scenario.Scenario]*scenario.Scenario{}
	}
	if r.same[f.Scenario] == nil {
		text := f.Scenario.TOML()
		r.texts[text] = cmp.Or(r.texts[text], f.Scenario)
		r.same[f.Scenario] = r.texts[text]
	}
	f.Name, f.Scenario = "", r.same[f.Scenario]
	return f
}

// Sample returns the first n runs of a fault. Run i has the same seed for every fault.
func (r *Runner) Sample(ctx context.Context, f Fault, n int) []Result {
	key := r.key(f)
	known := len(r.results[key])
	if known >= n {
		return r.results[key][:n]
	}
	results := append(slices.Clone(r.results[key]), make([]Result, n-known)...)
	if r.Err == nil && r.Charge != nil {
		r.Err = r.Charge(f, n-known)
	}
	if r.Err != nil {
		return results
	}
	errs := make([]error, n)
	var running errgroup.Group
	running.SetLimit(max(1, r.Parallel))
	for i := known; i < n; i++ {
		running.Go(func() error {
			results[i], errs[i] = run(ctx, f, i)
			return nil
		})
	}
	_ = running.Wait()
	if err := cmp.Or(errs...); err != nil { // the first by seed, not by time
		r.Err = fmt.Errorf("%s: %w", f.Name, err)
	} else {
		r.results[key] = results
	}
	return results
}

// Harms reports whether one of n runs evicts a healthy member or has a fatal error.
func (r *Runner) Harms(ctx context.Context, f Fault, n int) bool {
	harms := func(x Result) bool { return x.Harm() > 0 }
	if r.some(ctx, f, n, harms) {
		return true
	}
	// A client that stops consuming in a failover is close to an eviction, which then depends on rare timing.
	const rareTiming = 4
	failover := f.From > 0 && f.Scenario.MovesCoordinators()
	return failover && r.some(ctx, f, n, func(x Result) bool { return x.Outage > 0 }) && r.some(ctx, f, rareTiming*n, harms)
}

// Harm sums the healthy evictions and fatal errors of n runs.
func (r *Runner) Harm(ctx context.Context, f Fault, n int) (sum int) {
	for _, x := range r.Sample(ctx, f, n) {
		sum += x.Harm()
	}
	return sum
}

// Worse reports whether a fault does more harm after a change than before it. Where it does harm anyway, the
// increase has to be material.
func (r *Runner) Worse(ctx context.Context, before, after Fault, n int) bool {
	if !r.Harms(ctx, after, n) {
		return false
	}
	return !r.Harms(ctx, before, n) || impact.Material(float64(r.Harm(ctx, before, n)), float64(r.Harm(ctx, after, n)), 0) > 0
}

// some reports whether one of n runs matches. It runs growing batches, because most faults that match do so at once.
func (r *Runner) some(ctx context.Context, f Fault, n int, matches func(Result) bool) bool {
	for batch := 1; ; batch = min(n, 3*batch) {
		if found := slices.ContainsFunc(r.Sample(ctx, f, batch), matches); found || batch >= n {
			return found
		}
	}
}

func run(ctx context.Context, f Fault, replication int) (Result, error) {
	s := *f.Scenario
	s.Seed += random.Seed(f.First + replication)
	fold := metrics.NewFold(s.MetricsOptions())
	end, err := sim.Run(ctx, &s, fold)
	switch {
	case err != nil:
		return Result{}, err
	case end.Outcome == sim.Interrupted:
		return Result{}, ctx.Err()
	case end.Outcome == sim.EventLimit:
		return Result{}, fmt.Errorf("seed %d: %w", s.Seed, runner.ErrSpins)
	}
	var summary metrics.Summary
	if f.From > 0 {
		summary = fold.Window(clock.At(f.From), end.At)
	} else {
		summary = fold.Summary(end.At)
	}
	g := summary.Group(f.Group)
	if g == nil {
		return Result{}, nil
	}
	result := Result{Impact: impact.Of(&s, &summary, f.Group, f.Startup), Evicted: len(g.Evictions)}
	if fatal := g.FatalErrors(); len(fatal) > 0 {
		result.Fatal = fatal[0].Name()
	}
	for _, o := range fold.Outages(f.Group, end.At) {
		result.Outage += max(0, o.Until.Sub(max(o.Since, clock.At(f.From))))
	}
	return result, nil
}
