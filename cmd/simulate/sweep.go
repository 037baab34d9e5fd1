package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/internal/textfmt"
	"simulate/sim/scenario"
	"simulate/tuning"
)

// sweepFlags are the flags of sweep.
type sweepFlags struct {
	input
	sweepOutput
	params, metrics []string
	base            []string
	replications    string
	design, points  string
	untilCI         string
	parallel        string
	state, shard    string
}

// What a sweep does unless somebody says otherwise.
const (
	defaultReplications = 10
	mostUntilCI         = 1000 // replications, with --until-ci
)

func newSweep(t *terminal) *cobra.Command {
	var f sweepFlags
	c := &cobra.Command{
		Use:   "sweep FILE|NAME|-",
		Short: "Compare a scenario across many configurations",
		Long: `Run a scenario with every combination of the parameter values. Report the
downtime, healthy evictions and rebalances of each configuration, and any other
metric with its difference from the baseline. Runs are paired: every
configuration uses the same seeds.

Flags override the scenario's [sweep] table. A parameter is KEY=VALUES. KEY is
a --set key, or a Kafka setting that then applies to all fleets. VALUES is:

  6s,10s,45s       a list
  6s..60s/10       10 evenly spaced values
  6s..60s/10/log   10 values with a constant ratio

With --state, repeat an interrupted command to resume it. With --shard 2/8, run
the second of eight parts, then combine them with "simulate merge". The shard is
detected in Slurm array jobs, and in Kubernetes Indexed Jobs that set
JOB_COMPLETIONS.`,
		Example: `  simulate sweep rolling-restart --param session.timeout.ms=6s..60s/10
  simulate sweep orders.toml --param session.timeout.ms=10s,45s \
    --param fleet.orders.static=true,false --metric 'p95(stopped(orders))'
  simulate sweep orders.toml --until-ci 5% --state orders.runs.jsonl --plots .`,
		Args: exactly(1, "scenario"),
		RunE: func(c *cobra.Command, args []string) error { return f.sweep(t, args[0]) },
	}
	f.input.flags(c)
	c.Flags().StringArrayVar(&f.params, "param", nil, "Vary `KEY=VALUES` (repeatable)")
	c.Flags().StringArrayVar(&f.metrics, "metric", nil, "Measure `METRIC`, such as downtime(orders) (repeatable; default rebalances, evictions, stopped and unassigned)")
	c.Flags().StringVar(&f.replications, "replications", "", "Run each configuration `N` times (default the scenario's, or 10; up to 1000 with --until-ci)")
	c.Flags().StringVar(&f.untilCI, "until-ci", "", "Stop a configuration when its intervals are within `PERCENT` of its values, such as 5%")
	c.Flags().StringVar(&f.design, "design", tuning.GridDesign, "Choose configurations by `DESIGN`: grid, or lhs for a Latin hypercube")
	c.Flags().StringVar(&f.points, "points", "", "Sample `N` configurations with --design lhs")
	c.Flags().StringArrayVar(&f.base, "base", nil, "Use the configuration with `KEY=VALUE` as the baseline (repeatable; default the first)")
	c.Flags().StringVar(&f.parallel, "parallel", "", "Run `N` simulations at once (default one per CPU)")
	c.Flags().StringVar(&f.state, "state", "", "Save runs to `FILE`, and resume from it")
	c.Flags().StringVar(&f.shard, "shard", "", "Run only part `NUMBER/SHARDS`; none ignores the scheduler")
	f.sweepOutput.flags(c)
	return c
}

func (f *sweepFlags) sweep(t *terminal, name string) error {
	o, parallel, err := f.options()
	if err != nil {
		return err
	}
	study, err := f.study(t, name)
	if err != nil {
		return err
	}
	if o.Replications, err = f.number(study.Base.Scenario, o.UntilCI); err != nil {
		return err
	}
	sweep, err := study.New(o)
	if err != nil {
		return err
	}
	if err := f.prepare(); err != nil {
		return err
	}
	store, err := f.open(t, sweep)
	if err != nil {
		return err
	}
	defer store.Close()
	done, planned := sweep.Progress()
	ctx, stop := t.working(planned - done)
	defer stop()
	warn(t, study.Base.Name, study.Base.Warnings)
	if err := sweep.Run(ctx, parallel, store.Add); err != nil {
		return f.ended(t, sweep, err)
	}
	if o.Shard.Of > 0 {
		return nil
	}
	if err := f.write(t, sweep.Report()); err != nil {
		return err
	}
	if firstValueIsBaseline := f.params != nil && f.base == nil && f.design == tuning.GridDesign; !firstValueIsBaseline {
		return nil
	}
	if own := ownSettings(study, &sweep.Plan); own != nil {
		var note textfmt.Page
		note.Para("note: ", "  ", "the baseline is the first value, but the scenario has "+textfmt.Listed(own)+
			". To compare with your current settings, list them first.")
		t.notify(strings.TrimSuffix(note.String(), "\n"))
	}
	return nil
}

// ownSettings returns the scenario's own values of the parameters in which the baseline of a sweep differs from it.
func ownSettings(s *tuning.Study, p *tuning.Plan) (own []string) {
	baseline, err := s.Cell(p.Points[p.Base])
	if err != nil { // the sweep has loaded it before
		return nil
	}
	for _, param := range s.Params {
		values := s.Base.Scenario.Settings(param.Paths)
		differs := !slices.Equal(values, baseline.Loaded.Scenario.Settings(param.Paths))
		if values = slices.Compact(values); differs && len(values) == 1 && values[0] != "" {
			own = append(own, textfmt.Short(param.Key)+"="+textfmt.Short(values[0]))
		}
	}
	return own
}

// ended tells how far a sweep came that did not come to its end.
func (f *sweepFlags) ended(t *terminal, s *tuning.Sweep, err error) error {
	if !errors.Is(err, context.Canceled) {
		return t.stopped(s.Plan.Scenario, err)
	}
	if f.state != "" {
		done, planned := s.Progress()
		fmt.Fprintf(t.stderr, "interrupted: %d of %d runs are in %s; repeat the command to resume\n", done, planned, f.state)
	}
	if s.Shard.Of == 0 {
		if err := f.write(t, s.Report()); err != nil {
			return err
		}
	}
	return ended(check.Interrupted)
}

// stopped says why a study came to an end that nobody wanted.
func (t *terminal) stopped(scenario string, err error) error {
	var broken *tuning.BrokenError
	switch {
	case errors.As(err, &broken) && errors.Is(err, check.ErrSpins):
		fmt.Fprintf(t.stderr, "%s: %v\n", scenario, err)
		return ended(check.Broken)
	case errors.As(err, &broken):
		return t.broke(scenario, err)
	}
	return err
}

// options reads the flags that do not need the scenario, and reports all that are wrong.
func (f *sweepFlags) options() (o tuning.Options, parallel int, err error) {
	o = tuning.Options{Design: f.design, Base: f.base, Program: version()}
	var wrong []error
	note := func(err error) { wrong = append(wrong, err) }
	note(f.sweepOutput.check())
	switch {
	case f.design != tuning.GridDesign && f.design != tuning.HypercubeDesign:
		note(fmt.Errorf("--design %s: unknown design; use grid or lhs", f.design))
	case f.design == tuning.GridDesign && f.points != "":
		note(fmt.Errorf("--points %s: a grid uses all combinations; remove --points, or add --design lhs", f.points))
	case f.design == tuning.HypercubeDesign && f.points == "":
		note(errors.New("--design lhs: the number of configurations is missing; add --points, such as --points 50"))
	}
	parallel = runtime.GOMAXPROCS(0)
	note(wholeNumber("--points", f.points, 1, tuning.MostPoints, &o.Points))
	note(wholeNumber("--replications", f.replications, 1, scenario.MostReplications, new(int)))
	note(wholeNumber("--parallel", f.parallel, 1, 10_000, &parallel))
	if f.untilCI != "" {
		number, isPercentage := strings.CutSuffix(f.untilCI, "%")
		percentage, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
		if o.UntilCI = percentage / 100; err != nil || !isPercentage || !(o.UntilCI > 0 && o.UntilCI < 1) {
			note(fmt.Errorf("--until-ci %s: expected a percentage between 0%% and 100%%, such as 5%%", f.untilCI))
		}
	}
	o.Shard, err = f.part()
	note(err)
	if o.Shard.Of > 0 && f.out+f.plots != "" {
		note(errors.New("--out, --plots: a shard has no report; pass these flags to simulate merge"))
	}
	if o.Shard.Of > 0 && f.file != "" {
		note(errors.New("--output: a shard has no report; pass this flag to simulate merge"))
	}
	return o, parallel, errors.Join(wrong...)
}

// wholeNumber reads a flag into n, if it is given.
func wholeNumber(flag, text string, least, most int, n *int) error {
	if text == "" {
		return nil
	}
	i, err := strconv.Atoi(text)
	if err != nil || i < least || i > most {
		return fmt.Errorf("%s %s: expected a whole number from %d to %d", flag, text, least, most)
	}
	*n = i
	return nil
}

// study reads the scenario with what flags change in its [sweep].
func (f *sweepFlags) study(t *terminal, name string) (*tuning.Study, error) {
	var flags []scenario.Override
	if f.params != nil {
		flags = append(flags, scenario.OverrideTexts("--param", "sweep.params", f.params))
	}
	if f.metrics != nil {
		flags = append(flags, scenario.OverrideTexts("--metric", "sweep.metrics", f.metrics))
	}
	read, err := f.reader(t, name, flags...)
	if err != nil {
		return nil, err
	}
	base, err := read()
	if err != nil {
		return nil, err
	}
	sweep := base.Scenario.Sweep
	if sweep == nil || len(sweep.Params) == 0 {
		return nil, fmt.Errorf("%s: no parameters to vary; add --param, such as --param session.timeout.ms=6s..60s/10, or params in [sweep] of the file", base.Name)
	}
	s := &tuning.Study{Base: base, Load: read, Metrics: tuning.Metrics(base.Scenario)}
	if s.Params, err = tuning.ParseParams(base, sweep.Params); err != nil {
		return nil, err
	}
	return s, f.contradicted(s.Params)
}

// contradicted refuses values of --set that no point would have.
func (f *sweepFlags) contradicted(params []tuning.Param) error {
	for _, set := range f.sets {
		key, _, _ := strings.Cut(set, "=")
		for _, p := range params {
			if slices.Contains(p.Paths, strings.TrimSpace(key)) {
				return fmt.Errorf("--set %s: conflicts with the sweep parameter %s; remove one of them", scenario.Brief(set), p.Key)
			}
		}
	}
	return nil
}

// number returns how many replications each point has, at most.
func (f *sweepFlags) number(s *scenario.Scenario, untilCI float64) (int, error) {
	n := defaultReplications
	switch {
	case f.replications != "":
		n, _ = strconv.Atoi(f.replications)
	case s.Sweep.Replications > 0:
		n = s.Sweep.Replications
	case untilCI > 0:
		n = mostUntilCI
	case s.Replications > 1:
		n = s.Replications
	}
	return n, seedsFor(s, n)
}

// seedsFor refuses more replications than there are seeds.
func seedsFor(s *scenario.Scenario, n int) error {
	if uint64(s.Seed)+uint64(n-1) > math.MaxInt64 {
		return fmt.Errorf("seed %d is too large for %d replications; the maximum seed is %d", s.Seed, n, int64(math.MaxInt64))
	}
	return nil
}
