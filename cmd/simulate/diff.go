package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/diff"
	"simulate/reports"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// diffFlags are the flags of diff: what changes both runs, and what changes only B.
type diffFlags struct {
	both, b input
	format  string
}

func newDiff(t *terminal) *cobra.Command {
	f := diffFlags{b: input{suffix: "-b"}}
	c := &cobra.Command{
		Use:   "diff A [B]",
		Short: "Compare two runs",
		Long: `Compare the metrics, rebalances and evictions of two runs, and show where they
diverge. A and B are scenario files, built-in scenarios, "-" for standard input,
or traces from "simulate run --trace". Without B, compare A with itself as
changed by --set-b and --seed-b.

The exit code is 0 if the runs are identical and 1 if they differ.`,
		Example: `  simulate diff yesterday.jsonl today.jsonl
  simulate diff gc-pause-long \
    --set-b fleet.order-processor.config.session.timeout.ms=80s
  simulate diff before.toml after.toml --format html > comparison.html`,
		Args: f.arguments,
		RunE: func(c *cobra.Command, args []string) error {
			return runDiff(t, args, &f)
		},
	}
	f.both.flags(c)
	c.Flags().StringVar(&f.b.seed, "seed-b", "", "Use random seed `N` in run B only")
	c.Flags().StringArrayVar(&f.b.sets, "set-b", nil, "Override `KEY=VALUE` in run B only (repeatable)")
	c.Flags().StringVar(&f.format, "format", "text", "Print the result in `FORMAT`: text, json, markdown or html")
	return c
}

// arguments refuses what cannot be compared.
func (f *diffFlags) arguments(c *cobra.Command, args []string) error {
	switch {
	case len(args) == 0:
		return wrongUse(c, "specify two runs: scenarios or traces")
	case len(args) > 2:
		return wrongUse(c, fmt.Sprintf("specify two runs, not %d", len(args)))
	case len(args) == 1 && len(f.b.sets) == 0 && f.b.seed == "":
		return wrongUse(c, "specify a second run, or change the first with --set-b or --seed-b")
	case len(args) == 2 && args[0] == "-" && args[1] == "-":
		return wrongUse(c, "only one run can come from standard input; use a file for the other")
	}
	return nil
}

func runDiff(t *terminal, args []string, f *diffFlags) error {
	var runs [2]*compared
	write, err := diffFormatOf(f.format, &runs)
	if err != nil {
		return err
	}
	if runs, err = f.load(t, args); err != nil {
		return err
	}
	ctx, stop := t.working(2)
	defer stop()
	warnOnce(t, runs[0].loaded, runs[1].loaded)
	for _, r := range runs {
		if err := r.simulate(ctx); err != nil {
			return t.broke(r.loaded.Name, err)
		}
		if ctx.Err() != nil {
			fmt.Fprintf(t.stderr, "interrupted: %s reached %s of %s; nothing was compared\n",
				r.loaded.Name, metrics.Duration(r.side.Summary.To.SinceStart()), metrics.Duration(r.side.Header.Duration))
			return ended(check.Interrupted)
		}
	}
	result := diff.Compare(runs[0].side, runs[1].side)
	options := t.textOptions()
	if len(args) == 1 && len(f.b.sets) > 0 && f.b.seed == "" { // one option against the current settings
		changed := f.both
		changed.sets = slices.Concat(f.both.sets, f.b.sets)
		options.Next = changed.nextPage(args[0])
	}
	if err := write(t.stdout, result, options); err != nil {
		return err
	}
	return ended(check.Differ(&result))
}

// compared is one of the two runs: a scenario to simulate, or a trace that is read already.
type compared struct {
	loaded   check.Loaded
	changes  []string
	side     diff.Side
	recorded bool
}

// load reads both; what is wrong with either is told together.
func (f *diffFlags) load(t *terminal, args []string) ([2]*compared, error) {
	a := open(t, args[0])
	b := a
	if len(args) == 2 {
		b = open(t, args[1])
	}
	if err := f.refuse(a, b); err != nil {
		return [2]*compared{}, err
	}
	runs, errs := [2]*compared{{}, {}}, [2]error{}
	for i, s := range []check.Source{a, b} {
		changes := []*input{&f.both, &f.b}[:i+1]
		errs[i] = runs[i].load(s, changes...)
	}
	if errs[0] != nil && errs[1] != nil && errs[0].Error() == errs[1].Error() {
		return runs, errs[0]
	}
	return runs, errors.Join(errs[:]...)
}

// refuse refuses to change what has happened.
func (f *diffFlags) refuse(a, b check.Source) error {
	switch {
	case b.IsTrace() && (len(f.b.sets) > 0 || f.b.seed != ""):
		return fmt.Errorf("%s: --set-b and --seed-b cannot change a recorded trace; use its scenario instead", b.Name)
	case a.IsTrace() && b.IsTrace() && (len(f.both.sets) > 0 || f.both.seed != ""):
		return fmt.Errorf("%s and %s: --set and --seed cannot change recorded traces; use their scenarios instead", a.Name, b.Name)
	}
	return nil
}

// load reads a trace, or a scenario with what flags change of it.
func (r *compared) load(s check.Source, changes ...*input) error {
	if s.IsTrace() {
		side, err := s.ReadTrace()
		r.side, r.recorded = side, true
		return err
	}
	var overrides []scenario.Override
	for _, in := range changes {
		more, err := in.overrides()
		if err != nil {
			return err
		}
		overrides = append(overrides, more...)
		r.changes = append(r.changes, in.sets...)
	}
	loaded, err := s.Load(overrides...)
	if err != nil {
		return err
	}
	r.loaded = loaded
	for _, in := range changes {
		if err := in.reseed(loaded.Scenario); err != nil {
			return err
		}
	}
	return nil
}

// warnOnce tells the warnings of both; those that are the same of one source, once.
func warnOnce(t *terminal, a, b check.Loaded) {
	warn(t, a.Name, a.Warnings)
	warn(t, b.Name, slices.DeleteFunc(slices.Clone(b.Warnings), func(w scenario.Warning) bool {
		return a.Name == b.Name && slices.Contains(a.Warnings, w)
	}))
}

// simulate runs a scenario.
func (r *compared) simulate(ctx context.Context) (err error) {
	if !r.recorded {
		r.side, err = check.Side(ctx, r.loaded)
		r.side.Changes = r.changes
	}
	return err
}

// diffFormatOf returns the renderer of a format, which reads the runs only when it is called.
func diffFormatOf(name string, runs *[2]*compared) (func(io.Writer, diff.Result, reports.TextOptions) error, error) {
	switch name {
	case "text":
		return reports.Diff, nil
	case "json":
		return plain(reports.DiffJSON), nil
	case "markdown":
		return plain(reports.DiffMarkdown), nil
	case "html":
		return func(w io.Writer, r diff.Result, _ reports.TextOptions) error {
			return reports.DiffHTML(w, r, runs[0].loaded.Scenario, runs[1].loaded.Scenario)
		}, nil
	}
	return nil, fmt.Errorf("--format %s: unknown format; use text, json, markdown or html", strings.TrimSpace(name))
}
