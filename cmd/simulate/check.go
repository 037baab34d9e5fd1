package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/reports"
	"simulate/scenarios"
)

// checkFlags are the flags of check.
type checkFlags struct {
	anomalies []string
	only      string
	format    string
	junit     string
	summary   string
	update    bool

	shuffleTies string
	strict      bool
	skipQuiet   optionalBool
	jitter      string
}

func newCheck(t *terminal) *cobra.Command {
	var f checkFlags
	c := &cobra.Command{
		Use:   "check PATH...",
		Short: "Run scenarios and check their expectations",
		Long: `Run scenarios in parallel and check their expectations. PATH is a file, a
directory of *.toml files, a glob such as 'ops/**/*.toml', or the name of a
built-in scenario. An invalid file does not stop the others.

Each failure shows the measured value, its cause and the settings involved.
The last line is "N passed, N failed". With GITHUB_ACTIONS=true, failures are
also written to standard error as annotations.

A scenario with replications = N runs N times. Each scenario also runs once per
--shuffle-ties seed, with simultaneous events reordered. An expectation that
depends on that order gets a warning.

` + thresholdsHelp,
		Example: `  simulate check ops/scenarios
  simulate check 'ops/**/*.toml' --run orders
  simulate check ops --junit report.xml
  simulate check ops --github-summary "$GITHUB_STEP_SUMMARY"
  simulate check ops --update`,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return wrongUse(c, "specify at least one path")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			return runChecks(t, args, &f)
		},
	}
	f.flags(c)
	return c
}

func (f *checkFlags) flags(c *cobra.Command) {
	c.Flags().StringVar(&f.only, "run", "", "Run only scenarios whose names match `REGEX`")
	c.Flags().StringVar(&f.format, "format", "text", "Print results in `FORMAT`: text, json or tap")
	c.Flags().StringVar(&f.junit, "junit", "", "Write JUnit XML to `FILE`")
	c.Flags().StringVar(&f.summary, "github-summary", "", "Append a Markdown summary to `FILE`")
	c.Flags().BoolVar(&f.update, "update", false, "Write measured values into expectations that have snapshot = true")
	c.Flags().StringVar(&f.shuffleTies, "shuffle-ties", "1,2,3", "Reorder simultaneous events using each of `SEEDS`, or none")
	c.Flags().BoolVar(&f.strict, "strict", false, "Fail expectations that depend on the order of simultaneous events")
	c.Flags().StringVar(&f.jitter, "jitter", "", jitterHelp)
	skipQuietFlag(c, &f.skipQuiet)
	anomalyFlag(c, &f.anomalies)
}

// checkFormats are the forms of output, by the name that --format takes.
var checkFormats = map[string]func(io.Writer, reports.Checked) error{
	"json": reports.CheckJSON,
	"tap":  reports.CheckTAP,
}

// writer returns what writes the form that --format names.
func (f *checkFlags) writer(t *terminal) (func(io.Writer, reports.Checked) error, error) {
	if f.format == "text" {
		o := reports.CheckTextOptions{TextOptions: t.textOptions(), Quiet: t.quiet}
		return func(w io.Writer, c reports.Checked) error { return reports.CheckText(w, c, o) }, nil
	}
	if write := checkFormats[f.format]; write != nil {
		return write, nil
	}
	return nil, fmt.Errorf("--format %s: unknown format; use text, json or tap", f.format)
}

func runChecks(t *terminal, paths []string, f *checkFlags) error {
	write, err := f.writer(t)
	if err != nil {
		return err
	}
	sources, err := f.sources(t, paths)
	if err != nil {
		return err
	}
	junit, err := startRecord("--junit", f.junit)
	if err != nil {
		return err
	}
	defer junit.discard()
	summary, err := startAppending("--github-summary", f.summary)
	if err != nil {
		return err
	}
	defer summary.close()
	results := t.checkAll(sources)
	if f.update {
		if results, err = f.updated(t, results); err != nil {
			return err
		}
	}
	var tally check.Tally
	for _, r := range results {
		tally.Add(r)
	}
	if err := write(t.stdout, tally.Checked); err != nil {
		return err
	}
	err = cmp.Or(f.writeJUnit(&junit, tally.Checked), summary.add(func(w io.Writer) error { return reports.CheckSummary(w, tally.Checked) }))
	if err == nil && os.Getenv("GITHUB_ACTIONS") == "true" {
		err = reports.CheckAnnotations(t.stderr, tally.Checked)
	}
	return cmp.Or(err, ended(tally.Worst))
}

// sources finds what is to be checked.
func (f *checkFlags) sources(t *terminal, paths []string) ([]check.Source, error) {
	thresholds, err := thresholdsOf(f.anomalies)
	if err != nil {
		return nil, err
	}
	ties, err := parseTies(f.shuffleTies)
	if err != nil {
		return nil, err
	}
	if f.jitter == "0" {
		f.jitter = "0s"
	}
	if f.jitter != "" && f.update {
		return nil, fmt.Errorf("--jitter %s: --update would write values that the file alone does not produce; set jitter in the file instead", f.jitter)
	}
	if f.skipQuiet != "" && f.update {
		return nil, fmt.Errorf("--skip-quiet=%s: --update would write values that the file alone does not produce; set skip-quiet in the file instead", f.skipQuiet)
	}
	only, err := regexp.Compile(f.only)
	if err != nil {
		return nil, fmt.Errorf("--run %s: invalid regular expression: %w", f.only, err)
	}
	all := check.Find(paths, scenarios.Read)
	for _, s := range all {
		t.names.add(s.Name)
		if err := cmp.Or(t.guard.input(s.Name), t.guard.references(s)); err != nil {
			return nil, err
		}
	}
	some := slices.DeleteFunc(slices.Clone(all), func(s check.Source) bool {
		return s.Err == nil && !only.MatchString(s.Name) // a path that names nothing has no scenarios to choose from
	})
	if len(some) == 0 {
		return nil, fmt.Errorf("--run %s: none of the %d scenario names matches", f.only, len(all))
	}
	for i := range some {
		s := &some[i]
		s.Thresholds, s.ShuffleTies, s.Strict = thresholds, ties, f.strict
		s.Jitter, s.SkipQuiet = f.jitter, string(f.skipQuiet)
	}
	return some, nil
}

// checkAll runs the sources. Mistakes and warnings go to standard error as they come, in the order of the sources, and
// how far it is to a terminal.
func (t *terminal) checkAll(sources []check.Source) []check.Result {
	ctx, stop := t.working(len(sources))
	defer stop()
	var results []check.Result
	check.All(ctx, sources, func(r check.Result) {
		results = append(results, r)
		warn(t, r.Source.Name, r.Report.Warnings)
		if r.Err != nil {
			fmt.Fprintln(t.stderr, r.Err)
		}
	})
	return results
}

// updated writes what was measured into the snapshots that differ, shows what changed and returns the results of the
// files as they are now. When one cannot be rewritten, all stay as they are.
func (f *checkFlags) updated(t *terminal, results []check.Result) ([]check.Result, error) {
	sources := make([]check.Source, len(results))
	updates := make([]reports.Update, len(results))
	for i, r := range results {
		var err error
		sources[i], updates[i].Lines, err = r.Update()
		if err != nil {
			return nil, err
		}
		updates[i].File = sources[i].Name
		if len(updates[i].Lines) == 0 {
			continue
		}
		if err := notReadOnly("--update", updates[i].File); err != nil {
			return nil, err
		}
	}
	w := t.stdout
	if f.format != "text" {
		w = t.stderr
	}
	for i, u := range updates {
		if len(u.Lines) == 0 {
			continue
		}
		if err := unchanged("--update", u.File, results[i].Source.Text); err != nil {
			return nil, fmt.Errorf("%w\nMeasured before the change:%s", err, measuredLines(u))
		}
	}
	for i, u := range updates {
		if len(u.Lines) == 0 {
			continue
		}
		if err := replaceFile("--update", u.File, sources[i].Text); err != nil {
			return nil, err
		}
	}
	for i, u := range updates { // only now, so that no edit is saved between the comparison and the last write
		if len(u.Lines) > 0 {
			results[i] = check.One(context.Background(), sources[i])
		}
	}
	return results, reports.Updates(w, updates)
}

// measuredLines lists the lines that an update would have written.
func measuredLines(u reports.Update) (text string) {
	for _, l := range u.Lines {
		text += fmt.Sprintf("\n  %s:%d: %s", u.File, l.Line, escapedName(strings.TrimSpace(l.After)))
	}
	return text
}

func (f *checkFlags) writeJUnit(o *output, c reports.Checked) error {
	if f.junit == "" {
		return nil
	}
	if err := reports.CheckJUnit(o.buffer, c); err != nil {
		return o.wrong(err)
	}
	return o.keep()
}
