package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"simulate/check"
	"simulate/reports"
	"simulate/sim/scenario"
	"simulate/tuning"
)

// tuneFlags are the flags of tune.
type tuneFlags struct {
	input
	minimise             string
	limits, params       []string
	replications, budget string
	points, parallel     string
	format               string
	plots                string
	apply                bool
	out                  string // the scenario to write
	report               string // or the report; both come from --output

	// For an application's configuration instead of a scenario.
	fleet             initFlags
	fleetFlags        *pflag.FlagSet
	fromConfiguration bool
}

// What a search does unless somebody says otherwise.
const (
	tunedReplications = 30
	tunedPoints       = 200
)

func newTune(t *terminal) *cobra.Command {
	var f tuneFlags
	c := &cobra.Command{
		Use:   "tune FILE|NAME|-",
		Short: "Recommend timeouts and group settings for production",
		Long: `Tune recommends settings for a scenario, or for an application's configuration
file with the flags of init. It first stops evictions of healthy members. It
then lowers the expected downtime a day, if a change is worth its rollout, does
not depend on a guess, and passes the safety floor: a network drop, and a
restart and a crash of the coordinator's broker. It prints lines to paste, what
the settings survive, and whether to migrate to the consumer protocol (KIP-848).
--verbose adds the migration steps and the runs behind the result. The HTML page
plots downtime and healthy evictions against each timeout.

Use --minimise, --subject-to and --param, or [tune] in the scenario, to set your
own goal. Flags override the file. Jitter and --skip-quiet are on by default.

Exit code 0: a change is recommended, or the current settings should stay.
Exit code 1: the search is inconclusive, or the constraints are infeasible.`,
		Example: `  simulate tune application.yml --longest-pause 3s --crashes-per-day 2
  simulate tune orders.toml -o orders.html
  simulate tune orders.toml --subject-to 'max(detection(orders)) < 30s'
  simulate tune orders.toml --param session.timeout.ms=10s..60s/6
  simulate tune orders.toml --apply`,
		Args: exactly(1, "scenario"),
		RunE: func(c *cobra.Command, args []string) error { return f.tune(t, c, args[0]) },
	}
	f.add(c)
	f.addCluster(t, c)
	return c
}

func (f *tuneFlags) add(c *cobra.Command) {
	f.input.flags(c)
	flags := c.Flags()
	flags.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(strings.Replace(name, "minimize", "minimise", 1))
	})
	flags.StringVar(&f.minimise, "minimise", "", "Minimise the mean of `METRIC` (default downtime)")
	flags.StringArrayVar(&f.limits, "subject-to", nil, "Require `EXPECTATION`, such as\n'max(detection(orders)) < 30s' (repeatable)")
	flags.StringArrayVar(&f.params, "param", nil, "Search `KEY=VALUES`, such as\nsession.timeout.ms=6s..60s/10 (repeatable)")
	flags.StringVar(&f.replications, "replications", "", "Run each shortlisted configuration `N` times\n(default: the scenario's, or 30)")
	flags.StringVar(&f.budget, "budget", "", "Stop after `N` runs of the scenario, validation\nincluded")
	flags.StringVar(&f.points, "points", "", "Sample `N` configurations if --param gives more\n(default 200)")
	flags.StringVar(&f.parallel, "parallel", "", "Run `N` simulations at once (default: one per CPU)")
	flags.StringVar(&f.format, "format", "text", "Write the report in `FORMAT`: text, json or html")
	flags.StringVar(&f.plots, "plots", "", "Write the plots to `DIR` as PNG and SVG")
	flags.BoolVar(&f.apply, "apply", false, "Write the recommendation into the scenario file")
	flags.StringVarP(&f.out, "output", "o", "", "Write the tuned scenario (.toml), or the report\n(.html, .json, .txt), to `FILE`")
	f.describeFleet(c)
}

// tuneFormats are the forms of the report of a search.
var tuneFormats = map[string]func(io.Writer, reports.Tune, reports.TextOptions) error{
	"text": reports.TuneText,
	"json": plain(reports.TuneJSON),
	"html": plain(reports.TuneHTML),
}

// reportFormat returns the format that a file's extension stands for, or "".
func reportFormat(file string) string {
	return map[string]string{".html": "html", ".json": "json", ".txt": "text"}[strings.ToLower(filepath.Ext(file))]
}

func (f *tuneFlags) tune(t *terminal, c *cobra.Command, name string) error {
	if reportFormat(f.out) != "" {
		f.report, f.out = f.out, ""
	}
	source, err := f.source(t, c, name)
	if err != nil {
		return err
	}
	search, points, err := f.options(source)
	if err != nil {
		return err
	}
	if err := f.prepare(t, source, search, points); err != nil {
		return err
	}
	folder := sweepOutput{plots: f.plots, file: f.report}
	if err := folder.prepare(); err != nil {
		return err
	}
	base := &search.Study.Base
	warn(t, base.Name, base.Warnings)
	ctx, stop := t.working(0)
	defer stop()
	report, settings, err := search.Run(ctx)
	if err != nil {
		return t.stopped(base.Name, err)
	}
	edits := linkedEdits(base.Scenario, settings)
	if report.Outcome == tuning.Recommended && edits == "" && source.File && !f.fromConfiguration && !f.apply && f.out == "" {
		report.Command = f.applyCommand(source.Name)
	}
	if edits != "" && report.Met && !f.fromConfiguration && !f.apply && f.out == "" { // before the report, which ends with the next command
		t.notify(edits + outdatedExpectations(source, settings))
	}
	options := t.textOptions()
	options.Next = f.next(c, source, &report, edits != "")
	if err := errors.Join(f.save(t, report), tuneFormats[f.format](t.stdout, report, options)); err != nil {
		return err
	}
	switch {
	case !report.Met || report.Cut:
	case f.out != "" && base.Scenario.Origins != nil: // links are relative, and the copy's values would hide them
		linked, err := source.Load()
		if err != nil {
			return err
		}
		source.Text = []byte(linked.Scenario.TOML())
		warn(t, f.out, []string{"this copy holds the linked values, and does not follow their files"})
	case edits != "" && f.apply:
		return errors.New("--apply: nothing was written, because the settings come from config-from.\n" + edits)
	}
	return f.finish(t, source, report, settings)
}

// linkedEdits says where to make the changes that belong in linked files; "" if there are none. Writing them into the
// scenario would make CI check settings that are not deployed.
func linkedEdits(s *scenario.Scenario, settings tuning.Settings) string {
	text := ""
	for _, c := range settings {
		o, linked := s.LinkedAt(c.Key)
		linked = linked && (o.Line > 0 || !strings.Contains(c.Key, ".config.consumer.")) // a group's configuration is not in a client's file
		_, name, _ := strings.Cut(c.Key, ".config.")
		if name == "leave-group-on-close" && o.Line == 0 {
			o.File, name = "the code that closes Kafka Streams", "CloseOptions with LEAVE_GROUP"
		}
		if strings.HasSuffix(c.Key, ".static") {
			name = "group.instance.id"
		}
		if name = cmp.Or(name, c.Key); linked && o.Line > 0 {
			text += "\n  " + o.String() + ": change " + name
		} else if linked {
			text += "\n  " + o.File + ": add " + name
		}
	}
	if text == "" {
		return ""
	}
	return "Edit the linked configuration:" + text
}

// applyCommand repeats the search with --apply.
func (f *tuneFlags) applyCommand(name string) []string {
	words := []string{"simulate", "tune", name}
	add := func(flag string, values ...string) {
		for _, v := range values {
			if v != "" {
				words = append(words, flag, v)
			}
		}
	}
	add("--set", f.sets...)
	add("--seed", f.seed)
	add("--jitter", f.jitter)
	if f.skipQuiet != "" {
		words = append(words, "--skip-quiet="+string(f.skipQuiet))
	}
	add("--minimise", f.minimise)
	add("--subject-to", f.limits...)
	add("--param", f.params...)
	add("--replications", f.replications)
	add("--budget", f.budget)
	add("--points", f.points)
	return append(words, "--apply")
}

// save writes the report and the plots, if they are wanted.
func (f *tuneFlags) save(t *terminal, r reports.Tune) error {
	if f.report != "" {
		write := func(w io.Writer) error {
			return tuneFormats[reportFormat(f.report)](w, r, reports.TextOptions{All: true})
		}
		if err := saveReport(t, f.report, write); err != nil {
			return err
		}
	}
	if f.plots == "" {
		return nil
	}
	plots := reports.TunePlots(r)
	if len(plots) == 0 {
		warn(t, "--plots", []string{"no plot written: a trade-off needs at least two configurations"})
	}
	return writePlots(f.plots, plots)
}

// options reads the flags that do not need the scenario, and reports all that are wrong.
func (f *tuneFlags) options(source check.Source) (s *tuning.Search, points int, err error) {
	s, points = &tuning.Search{Parallel: runtime.GOMAXPROCS(0), CompareProtocols: true}, tunedPoints
	s.ProfileTimeouts = f.plots != "" || f.format == "html" || reportFormat(f.report) == "html"
	wrong := []error{
		wholeNumber("--replications", f.replications, 2, scenario.MostReplications, &s.Replications),
		wholeNumber("--budget", f.budget, 1, scenario.MostBudget, &s.Budget),
		wholeNumber("--points", f.points, 1, tuning.MostPoints, &points),
		wholeNumber("--parallel", f.parallel, 1, 10_000, &s.Parallel),
	}
	if tuneFormats[f.format] == nil {
		wrong = append(wrong, fmt.Errorf("--format %s: unknown format; use text, json or html", scenario.Brief(f.format)))
	}
	switch {
	case f.apply && f.out != "":
		wrong = append(wrong, errors.New("--apply and --output cannot be combined; choose one"))
	case f.apply && !source.File && source.Err == nil:
		wrong = append(wrong, fmt.Errorf("--apply: %s is not a file; use --output FILE instead", source.Name))
	case f.apply:
		wrong = append(wrong, notReadOnly("--apply", source.Name))
	case f.out != "" && filepath.Ext(f.out) != ".toml":
		wrong = append(wrong, fmt.Errorf("--output %s: the file name must end in .toml, or in .html, .json or .txt for the report", f.out))
	}
	return s, points, errors.Join(wrong...)
}

// prepare reads the scenario with what flags change in its [tune].
func (f *tuneFlags) prepare(t *terminal, source check.Source, s *tuning.Search, points int) error {
	var flags []scenario.Override
	if f.minimise != "" {
		flags = append(flags, scenario.OverrideText("--minimise", "tune.minimise", f.minimise))
	}
	if f.limits != nil {
		flags = append(flags, scenario.OverrideTexts("--subject-to", "tune.subject-to", f.limits))
	}
	if f.params != nil {
		flags = append(flags, scenario.OverrideTexts("--param", "tune.params", f.params))
	}
	read, err := f.readerOf(t, source, flags...)
	if err != nil {
		return err
	}
	base, err := read()
	if err != nil {
		return err
	}
	s.Study = tuning.Study{Base: base, Load: read}
	s.Goal = cmp.Or(base.Scenario.Tune, &scenario.Tune{})
	if s.Study.Params, err = tuning.ParseParams(base, s.Goal.Params); err != nil {
		return err
	}
	s.Points, s.Sampled, err = tuning.SearchPoints(s.Study.Params, points, base.Scenario.Seed)
	if err != nil {
		return err
	}
	if s.Budget == 0 {
		s.Budget = s.Goal.Budget
	}
	if s.Replications == 0 {
		s.Replications = tunedReplicationsOf(base.Scenario)
	}
	return seedsFor(base.Scenario, s.Replications)
}

func tunedReplicationsOf(s *scenario.Scenario) int {
	switch {
	case s.Tune != nil && s.Tune.Replications > 0:
		return s.Tune.Replications
	case s.Replications > 1:
		return s.Replications
	}
	return tunedReplications
}

// finish writes the scenario that is recommended, if that is wanted, and returns how the search ended.
func (f *tuneFlags) finish(t *terminal, source check.Source, r reports.Tune, settings tuning.Settings) error {
	switch {
	case r.Cut:
		return ended(check.Interrupted)
	case !r.Met:
		return ended(check.Failed)
	case !f.apply && f.out == "":
		return nil
	}
	text, err := applied(source, settings)
	if err != nil {
		return err
	}
	outdated := outdatedExpectations(source, settings)
	if f.apply {
		if err = unchanged("--apply", source.Name, source.Text); err == nil {
			err = replaceFile("--apply", source.Name, text)
		}
	} else if text, err = movedTo(f.out, source, text); err == nil {
		err = t.writeScenario(f.out, text)
	}
	if err == nil {
		t.notify(cmp.Or(f.out, source.Name) + " has the recommended settings" + outdated)
	}
	return err
}
