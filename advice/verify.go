package advice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"simulate/internal/harm"
	"simulate/internal/impact"
	"simulate/internal/progress"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/stable"
	"simulate/internal/trial"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// How many changes are tried, for one group and for one report.
const (
	MostRunsStay = 8
	MostRuns     = 24
)

// Bounds on the jittered runs of one change. The budget counts simulated work, not time, to keep reports reproducible.
const (
	workBudget     = 3_000_000
	fewestJittered = 2
	mostJittered   = 9
)

// Options says how Verify goes about its work.
type Options struct {
	// Load reads the scenario of the report again, with everything that was changed for the report and with more
	// changes on top.
	Load func(...scenario.Override) (runner.Loaded, error)

	Progress func(runs int) // if set, it is called after each change with the number of changes tried
}

// Verify adds advice for every troubled group to a finished report of the scenario. A report of a run that did not finish
// gets none. When ctx is cancelled, what was found so far stays. The error is an invariant of the simulator that
// broke in one of the runs; the report has no advice then.
func Verify(ctx context.Context, r *runner.Report, s *scenario.Scenario, o Options) error {
	if r.Outcome != runner.Finished {
		return nil
	}
	v := verifier{Options: o, ctx: ctx, scenario: s, now: &r.Summary, found: &runner.Advice{}}
	for i := range r.Summary.Groups {
		g := &r.Summary.Groups[i]
		if err := v.advise(g, r.Faults.Of(g)); ctx.Err() != nil {
			v.found.Interrupted = true
			break
		} else if err != nil {
			return err
		}
	}
	r.Advice = v.found
	return nil
}

type verifier struct {
	Options
	ctx      context.Context
	scenario *scenario.Scenario
	now      *metrics.Summary
	found    *runner.Advice
	tried    int
	events   int64 // of one run with fast-forward; 0 until counted
}

// work estimates the size of a run from its results, so that it does not depend on fast-forward.
func work(run *metrics.Summary) int64 {
	total := int64(1)
	for i := range run.Groups {
		g := &run.Groups[i]
		total += int64(100 * len(g.Rebalances) * len(g.Joins))
		if r := g.Routine; r != nil {
			simulated := 1 - float64(run.Skipped)/float64(max(1, run.To.Sub(run.From)))
			total += int64(simulated * float64(4*(r.Heartbeats+r.Commits)+r.Polls))
		}
	}
	return total
}

// affordable returns how many changes fit the budget. The estimate includes routine events that fast-forward may skip,
// so a scenario that looks large runs once more to count those that remain.
func (v *verifier) affordable() (changes int, err error) {
	switch estimate := work(v.now); {
	case estimate <= workBudget/4:
		return MostRunsStay, nil
	case estimate > workBudget*4: // even skipped events take some time
		return 0, nil
	case v.events == 0:
		_, v.events, err = runner.Summarize(v.ctx, runner.Loaded{Scenario: v.scenario}, 0)
	}
	return int(min(MostRunsStay, workBudget/max(1, v.events))), err
}

func (v *verifier) advise(g *metrics.Group, faults []*harm.Fault) (err error) {
	var subjects []remedy.Subject
	for _, f := range faults {
		x := remedy.Subject{Scenario: v.scenario, Group: g, Fault: f}
		if f.Troubles() || x.SkipsNewRecords() || len(f.Overruns) > 0 || slices.ContainsFunc(faults, f.FlapsInto) {
			subjects = append(subjects, x)
		}
	}
	proposals := remedy.Propose(subjects...)
	if len(proposals) == 0 {
		return nil
	}
	// If the budget is short, something to try is worth more than the result without the fault.
	stable.Sort(proposals, func(a, b remedy.Proposal) int { return cmp.Compare(removes(a), removes(b)) })
	bench, most := v.bench(g), MostRunsStay
	if len(g.Stuck) == 0 {
		if most, err = v.affordable(); err != nil {
			return err
		}
	}
	advice := runner.GroupAdvice{Group: g.Name, Startup: bench.Startup}
	advice.Current = impact.Of(v.scenario, v.now, g.Name, bench.Startup)
	progress.From(v.ctx).BeginAtMost("comparing options", (1+min(len(proposals), most))*(1+2*bench.Widened))
	var results []trial.Result
	for _, p := range proposals {
		if len(results) == most || v.tried == MostRuns {
			advice.Untried++
			continue
		}
		var r trial.Result
		if r, err = bench.Try(v.ctx, &p, p.Changes(v.scenario, g.Name)); errors.Is(err, trial.ErrUnusable) || errors.Is(err, runner.ErrSpins) {
			err = nil
			continue
		} else if err != nil {
			err = fmt.Errorf("with %s: %w", r.Changes[0], err)
			break
		}
		results = append(results, r)
		if v.tried++; v.Progress != nil {
			v.Progress(v.tried)
		}
	}
	if err == nil && len(results) > 0 {
		advice.Usual, err = bench.Understated(v.ctx, advice.Current)
	}
	v.found.Runs += bench.Runs
	advice.Jittered = bench.Jittered
	stable.Sort(results, func(a, b trial.Result) int { return cmp.Compare(a.Downtime, b.Downtime) })
	for _, r := range results {
		advice.Options = append(advice.Options, r.Option)
	}
	if len(results)+advice.Untried > 0 {
		v.found.Groups = append(v.found.Groups, advice)
		for j := range g.Stuck {
			v.found.Stays = append(v.found.Stays, runner.StayAdvice{Group: g.Name, Stay: j, Trials: v.trials(g, &g.Stuck[j], results), Untried: advice.Untried})
		}
	}
	return err
}

func removes(p remedy.Proposal) int {
	if p.Removal {
		return 1
	}
	return 0
}

func (v *verifier) bench(g *metrics.Group) *trial.Bench {
	jittered := int(min(mostJittered, max(fewestJittered, workBudget/MostRunsStay/work(v.now))))
	return &trial.Bench{
		Scenario: v.scenario, Group: g, Shown: v.now, Startup: harm.StuckAtStartup(g), Jittered: jittered, Stressed: max(1, jittered/3),
		Widened: min(mostJittered, 3*jittered),
		Load: func(changes ...scenario.Override) (*scenario.Scenario, error) {
			l, err := v.Load(changes...)
			return l.Scenario, err
		},
	}
}
