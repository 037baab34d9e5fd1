package advice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"simulate/internal/progress"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/lint"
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
		if g := &r.Summary.Groups[i]; troubled(g) {
			if err := v.advise(g); ctx.Err() != nil {
				v.found.Interrupted = true
				break
			} else if err != nil {
				return err
			}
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

	jittered, stressed []metrics.Summary // runs of the unchanged scenario, made when first needed
}

// attempt is a candidate that was simulated.
type attempt struct {
	Candidate
	option runner.Option
	run    *metrics.Summary // on the report's seed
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

// repeats returns how many jittered runs and how many with longer faults confirm a change.
func (v *verifier) repeats() (jittered, stressed int) {
	n := int(min(mostJittered, max(fewestJittered, workBudget/MostRunsStay/work(v.now))))
	return n, max(1, n/3)
}

func (v *verifier) advise(g *metrics.Group) (err error) {
	advice := runner.GroupAdvice{Group: g.Name, Startup: stuckAtStartup(g)}
	advice.Current = impactOf(g, advice.Startup)
	advice.Jittered, _ = v.repeats()
	tooLarge := work(v.now) > workBudget/4 && len(g.Stuck) == 0
	var attempts []attempt
	all := candidates(v.scenario, g)
	jittered, stressed := v.repeats()
	progress.From(v.ctx).BeginAtMost("comparing options", (1+min(len(all), MostRunsStay))*(1+jittered+stressed))
	for _, c := range all {
		if tooLarge || len(attempts) == MostRunsStay || v.tried == MostRuns {
			advice.Untried++
			continue
		}
		a := attempt{Candidate: c}
		if err = v.try(&a, &advice); errors.Is(err, errUnusable) || errors.Is(err, runner.ErrSpins) {
			err = nil
			continue
		} else if err != nil {
			err = fmt.Errorf("with %s: %w", a.option.Changes[0], err)
			break
		}
		attempts = append(attempts, a)
		if v.tried++; v.Progress != nil {
			v.Progress(v.tried)
		}
	}
	slices.SortStableFunc(attempts, func(a, b attempt) int { return cmp.Compare(a.option.Downtime, b.option.Downtime) })
	for _, a := range attempts {
		advice.Options = append(advice.Options, a.option)
	}
	if len(attempts)+advice.Untried > 0 {
		v.found.Groups = append(v.found.Groups, advice)
		for j := range g.Stuck {
			v.found.Stays = append(v.found.Stays, runner.StayAdvice{Group: g.Name, Stay: j, Trials: v.trials(g, &g.Stuck[j], attempts), Untried: advice.Untried})
		}
	}
	return err
}

// errUnusable marks a change that the client, the broker or lint refuses.
var errUnusable = errors.New("the change is not valid")

// load applies a candidate to the scenario and describes it.
func (v *verifier) load(a *attempt) (runner.Loaded, error) {
	o := &a.option
	o.Name, o.Kind = strings.ReplaceAll(a.Words, "%s", a.Values[0]), a.Kind
	o.Setting = strings.Contains(a.Key, ".config.") || strings.HasSuffix(a.Key, ".static") || strings.HasPrefix(a.Key, "broker.")
	var overrides []scenario.Override
	for _, key := range append([]string{a.Key}, a.Also...) {
		change := key + "=" + a.Values[0]
		override, err := scenario.ParseOverride(change)
		if err != nil {
			return runner.Loaded{}, errUnusable
		}
		o.Changes, overrides = append(o.Changes, change), append(overrides, override)
	}
	loaded, err := v.Load(overrides...)
	if err != nil {
		return loaded, errUnusable
	}
	if a.Caveat != "" {
		o.Notes = append(o.Notes, a.Caveat)
	}
	for _, f := range remedy.Introduced(remedy.Lint(v.scenario), remedy.Lint(loaded.Scenario)) {
		if f.Rule.Severity == lint.Error {
			return loaded, errUnusable
		}
		o.Notes = append(o.Notes, remedy.Warning(loaded.Scenario, f))
	}
	if remedy.IsGroupPath(a.Key) {
		o.Rollout = []string{remedy.GroupRollout}
		if limit, ok := strings.CutPrefix(o.Changes[len(o.Changes)-1], "broker."); ok {
			// An undecided option shows only its first note, which must include this precondition.
			note := "The brokers must first be restarted with " + limit + "."
			if len(o.Notes) == 0 {
				o.Notes = []string{note}
			} else {
				o.Notes[0] += " " + note
			}
		}
		return loaded, nil
	}
	for i := range v.scenario.Fleets {
		if f := &v.scenario.Fleets[i]; o.Setting && strings.HasPrefix(a.Key, "fleet."+f.Name+".") {
			o.Rollout = remedy.Rollout(f, &loaded.Scenario.Fleets[i])
			if len(a.Also) == 0 && len(remedy.Fleets(v.scenario, f.Plan.Group)) > 1 {
				o.Name += " for " + f.Name
			}
		}
	}
	return loaded, nil
}

// try simulates a candidate on the report's seed and, if that shows an effect, checks that the effect lasts.
func (v *verifier) try(a *attempt, group *runner.GroupAdvice) error {
	loaded, err := v.load(a)
	if err != nil {
		return err
	}
	impacts := func(runs []metrics.Summary) (all []runner.Impact) {
		for i := range runs {
			all = append(all, impactOf(runs[i].Group(group.Group), group.Startup))
		}
		return all
	}
	first, err := v.run(loaded.Scenario, 0, 1)
	if err != nil {
		return err
	}
	o := &a.option
	a.run, o.Impact = &first[0], impacts(first)[0]
	if o.Effect = effectOf(impacts(first), []runner.Impact{group.Current}); o.Effect == runner.NoGain {
		return nil
	}
	jittered, stressed := v.repeats()
	runs, err := v.paired(loaded.Scenario, v.scenario, &v.jittered, jittered)
	if err != nil {
		return err
	}
	o.Fatal = addedError(group.Group, slices.Concat(first, runs), append(impacts(v.jittered), group.Current))
	switch effect := effectOf(append(impacts(runs), o.Impact), append(impacts(v.jittered), group.Current)); {
	case effect == runner.Harmful, effect == runner.TradeOff && o.Effect == runner.Helps:
		o.Effect = effect
	case effect != o.Effect:
		o.Effect = runner.Unreliable
	case effect == runner.Helps && v.leavesSlowRevocation(loaded.Scenario, group.Group):
		o.Effect = runner.Undecided
		o.Notes = slices.Insert(o.Notes, 0, "Three batches still exceed max.poll.interval.ms, so another join or leave can evict members again.")
	case effect == runner.Helps && a.Kind == runner.EndsWait && a.Caveat != "":
		o.Effect = runner.Undecided
	case effect == runner.Helps:
		runs, err = v.paired(remedy.Stretch(loaded.Scenario), remedy.Stretch(v.scenario), &v.stressed, stressed)
		if err == nil && effectOf(impacts(runs), impacts(v.stressed)) == runner.Harmful {
			o.Effect = runner.NoMargin
		}
	}
	if o.Failures < group.Current.Failures && (o.Effect == runner.Helps || o.Effect == runner.Undecided) {
		// The table has no column for this gain, and an undecided option shows only its first note.
		note := fmt.Sprintf("Fatal errors fall from %d to %d.", group.Current.Failures, o.Failures)
		if len(o.Notes) == 0 {
			o.Notes = []string{note}
		} else {
			o.Notes[0] = note + " " + o.Notes[0]
		}
	}
	return err
}

// leavesSlowRevocation reports whether members were evicted for revoking too slowly, and a change leaves them as slow.
// Such a change gains only by avoiding this scenario's revocations, or by their timing.
func (v *verifier) leavesSlowRevocation(changed *scenario.Scenario, group string) bool {
	return slices.ContainsFunc(remedy.Fleets(changed, group), func(f *scenario.Fleet) bool {
		_, slow := remedy.SlowRevocation(changed, f)
		return slow && slices.ContainsFunc(v.now.Group(group).Evictions, func(e metrics.Eviction) bool {
			return remedy.RevokedTooLate(e) && remedy.Runs(f, e.Who)
		})
	})
}

// paired makes n jittered runs of a changed scenario, and of its baseline unless that has run already.
func (v *verifier) paired(changed, base *scenario.Scenario, baseline *[]metrics.Summary, n int) (runs []metrics.Summary, err error) {
	jittered := func(s scenario.Scenario) *scenario.Scenario {
		s.Jitter = new(v.scenario.JitterOrDefault())
		return &s
	}
	if *baseline == nil {
		if *baseline, err = v.run(jittered(*base), 1, n); err != nil {
			return nil, err
		}
	}
	return v.run(jittered(*changed), 1, n)
}

// run makes n replications in parallel, starting with the given one.
func (v *verifier) run(s *scenario.Scenario, first, n int) ([]metrics.Summary, error) {
	if err := v.ctx.Err(); err != nil {
		return nil, err
	}
	runs := make([]metrics.Summary, n)
	var running errgroup.Group
	running.SetLimit(runtime.GOMAXPROCS(0))
	for i := range runs {
		running.Go(func() (err error) {
			runs[i], _, err = runner.Summarize(v.ctx, runner.Loaded{Scenario: s}, first+i)
			return err
		})
	}
	if err := running.Wait(); err != nil {
		return nil, err
	}
	v.found.Runs += n
	return runs, nil
}
