package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"simulate/advice"
	"simulate/internal/progress"
	"simulate/internal/runner"
	"simulate/reports"
	"simulate/sim/scenario"
)

// runFlags are the flags of run.
type runFlags struct {
	input
	forms     formFlags
	trace     string
	anomalies []string

	offsetsLog string
	noVerify   bool

	replications  string
	shuffleTies   string
	noFastForward bool
}

func newRun(t *terminal) *cobra.Command {
	var f runFlags
	c := &cobra.Command{
		Use:   "run FILE|NAME|-",
		Short: "Run a scenario and report problems, causes and fixes",
		Long: `Run one scenario: a file, a built-in scenario (see "simulate scenarios list")
or standard input. The report has the verdict, its cause and a table of
simulated options. --verbose adds every rebalance and expectation. The exit
code is 1 if an expectation fails, whatever the verdict on the groups.

If the scenario sets replications = N, the report shows the first run and
evaluates the expectations in all N. Use --seed to show a single run, or
--replications for statistics over many.

` + thresholdsHelp,
		Example: `  simulate run slow-poll
  simulate run orders.toml --set session.timeout.ms=30s
  simulate run orders.toml -o orders.html`,
		Args: exactly(1, "scenario"),
		RunE: func(c *cobra.Command, args []string) error {
			return runScenario(t, args[0], &f)
		},
	}
	f.flags(c)
	anomalyFlag(c, &f.anomalies)
	f.forms.flags(c)
	c.Flags().StringVar(&f.trace, "trace", "", "Write every event to `FILE` as JSON Lines")
	c.Flags().StringVar(&f.offsetsLog, "offsets-log", "", "Write the __consumer_offsets records to `FILE`, from which another scenario can start")
	c.Flags().StringVar(&f.replications, "replications", "", "Summarize `N` runs with consecutive seeds")
	tiesFlag(c, &f.shuffleTies)
	c.Flags().BoolVar(&f.noFastForward, "no-fast-forward", false, "Simulate every heartbeat, poll and commit (same results, slower; implied by --trace and openmetrics)")
	c.Flags().BoolVar(&f.noVerify, "no-verify", false, "Skip the extra runs that compare options")
	return c
}

func runScenario(t *terminal, name string, f *runFlags) error {
	if err := f.check(); err != nil {
		return err
	}
	source := open(t, name)
	loaded, read, err := f.read(t, source)
	if err != nil {
		return err
	}
	ctx, stop := t.working(1)
	defer stop()
	if s := loaded.Scenario; s.SkipQuiet == nil && s.Duration >= time.Hour && f.needsEveryStep() == "" {
		progress.From(ctx).Begin("simulating (--skip-quiet may be faster)", 1)
	}
	if f.replications != "" {
		return f.replicate(ctx, t, loaded)
	}
	recording, err := startRecording(f.trace, loaded)
	if err != nil {
		return err
	}
	defer recording.discard()
	offsets, commits, err := startOffsets(f.offsetsLog, loaded.Scenario)
	if err != nil {
		return err
	}
	defer offsets.discard()
	out, err := startFolder(f.forms.out)
	if err != nil {
		return err
	}
	defer out.discard()
	saved, err := startRecord("--output", f.forms.output)
	if err != nil {
		return err
	}
	defer saved.discard()
	loaded.Commits = commits
	warn(t, loaded.Name, loaded.Warnings)
	report, err := f.run(ctx, loaded, recording)
	if err != nil {
		return t.broke(loaded.Name, err)
	}
	if err := cmp.Or(recording.keep(), offsets.keep()); err != nil {
		return err
	}
	broken := f.advise(ctx, t, &report, loaded, read)
	shown, options := report, t.textOptions()
	if f.forms.chosen().name == "text" {
		f.compare(ctx, &shown, loaded, source)
		options.Next = f.next(name, &shown)
	}
	if err := f.forms.chosen().write(t.stdout, shown, options); err != nil {
		return err
	}
	if err := cmp.Or(f.forms.save(t, &saved, report), f.forms.fill(&out, report, t.verbose)); err != nil {
		return err
	}
	if f.forms.out != "" {
		warn(t, f.forms.out, []string{"written"})
	}
	return cmp.Or(broken, ended(runner.Of(&report)))
}

// check reports flags that make no sense, alone or together.
func (f *runFlags) check() error {
	if err := f.forms.check(); err != nil {
		return err
	}
	if f.replications == "" {
		return nil
	}
	single := ""
	switch {
	case f.trace != "":
		single = "--trace"
	case f.offsetsLog != "":
		single = "--offsets-log"
	case f.forms.out != "":
		single = "--out"
	case f.forms.output != "":
		single = "--output"
	case runsFormats[f.forms.format] == nil:
		single = "--format " + f.forms.format
	default:
		return nil
	}
	return fmt.Errorf("%s needs a single run; remove --replications and choose the run with --seed", single)
}

// read reads the scenario as all flags have it, and returns how to read it again.
func (f *runFlags) read(t *terminal, source runner.Source) (runner.Loaded, reader, error) {
	thresholds, err := thresholdsOf(f.anomalies)
	if err != nil {
		return runner.Loaded{}, nil, err
	}
	ties, err := f.tie()
	if err != nil {
		return runner.Loaded{}, nil, err
	}
	plain, err := f.readerOf(t, source)
	if err != nil {
		return runner.Loaded{}, nil, err
	}
	loaded, err := plain()
	if err != nil {
		return runner.Loaded{}, nil, err
	}
	if flag := f.needsEveryStep(); flag != "" && loaded.Scenario.SkipsQuiet() {
		loaded.Scenario.SkipQuiet = new(false)
		warn(t, loaded.Name, []string{"skip-quiet is off, because " + flag + " needs every heartbeat and commit"})
	}
	loaded.Thresholds, loaded.ShuffleTies = thresholds, ties
	loaded.NoFastForward = f.noFastForward
	again := func(more ...scenario.Override) (runner.Loaded, error) {
		l, err := plain(more...)
		l.ShuffleTies = ties
		if err == nil {
			l.Scenario.SkipQuiet = loaded.Scenario.SkipQuiet
		}
		return l, err
	}
	return loaded, again, nil
}

// needsEveryStep names the option that rules out skip-quiet, if there is one.
func (f *runFlags) needsEveryStep() string {
	switch {
	case f.noFastForward:
		return "--no-fast-forward"
	case f.offsetsLog != "":
		return "--offsets-log"
	case f.forms.shows()&runner.Clients != 0:
		return "OpenMetrics output"
	}
	return ""
}

// run runs the scenario and gathers of its course what the forms need. With --seed it runs alone.
func (f *runFlags) run(ctx context.Context, l runner.Loaded, r *recording) (reports.Report, error) {
	run := runner.RunAll
	if f.seed != "" {
		run = runner.Run
	}
	shows := f.forms.shows()
	if shows == 0 {
		return run(ctx, l, r.sinks()...)
	}
	course := runner.NewCourse(l, shows)
	report, err := run(ctx, l, append(r.sinks(), course)...)
	if err == nil {
		course.Tell(&report)
	}
	return report, err
}

// advise adds advice to the report, unless there is to be none.
func (f *runFlags) advise(ctx context.Context, t *terminal, r *reports.Report, l runner.Loaded, read reader) error {
	if f.noVerify || !f.forms.advises() {
		return nil
	}
	if err := advice.Verify(ctx, r, l.Scenario, advice.Options{Load: read}); err != nil {
		return t.broke(l.Name, err)
	}
	return nil
}

// plain is for formats that have no options.
func plain[R any](write func(io.Writer, R) error) func(io.Writer, R, reports.TextOptions) error {
	return func(w io.Writer, r R, _ reports.TextOptions) error { return write(w, r) }
}
