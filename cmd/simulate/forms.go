package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"simulate/internal/runner"
	"simulate/reports"
)

// runForm is a form of the report of a run.
type runForm struct {
	name    string
	file    string       // in the folder of --out
	usual   bool         // --out has it unless --formats says otherwise
	shows   runner.Shows // of the course of the run
	advises bool         // it has a place for advice
	write   func(io.Writer, reports.Report, reports.TextOptions) error
}

var runForms = []runForm{
	{"text", "report.txt", true, 0, true, reports.Text},
	{"json", "report.json", true, 0, true, plain(reports.JSON)},
	{"html", "page.html", true, runner.Lanes | runner.Causes, true, plain(reports.HTML)},
	{"broker-log", "broker.log", false, runner.Stories, false, plain(reports.BrokerLog)},
	{"timeline", "timeline.txt", true, runner.Lanes, false, plain(reports.TimelineText)},
	{"mermaid", "states.mmd", true, runner.Lanes, false, plain(reports.MermaidStates)},
	{"perfetto", "perfetto.json", false, runner.Lanes, false, plain(reports.Perfetto)},
	{"openmetrics", "metrics.openmetrics", false, runner.Lanes | runner.Clients, false, plain(reports.OpenMetrics)},
}

// plotsForm is a form of --formats alone: several pictures, as PNG and SVG.
const plotsForm = "plots"

// formFlags are the flags that choose in which forms a run is reported.
type formFlags struct {
	format    string
	rebalance string
	group     string
	out       string
	output    string
	formats   []string
	given     func(flag string) bool
}

func (f *formFlags) flags(c *cobra.Command) {
	f.given = c.Flags().Changed
	c.Flags().StringVar(&f.format, "format", "text", "Print the report in `FORMAT`: "+either(runFormNames()))
	c.Flags().StringVar(&f.rebalance, "rebalance", "", "Draw rebalance `N` as a sequence diagram (with --format mermaid)")
	c.Flags().StringVar(&f.group, "group", "", "Select the group `NAME` for --rebalance")
	c.Flags().StringVarP(&f.output, "output", "o", "", "Also write the report to `FILE`, in the format of its extension: .html, .json or .txt")
	c.Flags().StringVar(&f.out, "out", "", "Also write the report to `DIR` in several formats; DIR must be new, empty or from an earlier run")
	c.Flags().StringSliceVar(&f.formats, "formats", usualForms(), "Choose the comma-separated `FORMATS` for --out: any --format, or plots")
}

func runFormNames() []string {
	var names []string
	for _, f := range runForms {
		names = append(names, f.name)
	}
	return names
}

func usualForms() []string {
	var names []string
	for _, f := range runForms {
		if f.usual {
			names = append(names, f.name)
		}
	}
	return append(names, plotsForm)
}

// either lists choices: "text, json or csv".
func either(words []string) string {
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

// form returns the form of that name, which has to be one of the choices of a flag.
func form(flag, name string, choices []string) (runForm, error) {
	if !slices.Contains(choices, name) {
		return runForm{}, fmt.Errorf("%s %s: unknown format; use %s", flag, strings.TrimSpace(name), either(choices))
	}
	for _, f := range runForms {
		if f.name == name {
			return f, nil
		}
	}
	return runForm{name: plotsForm, shows: runner.Lanes}, nil
}

// check reports flags that make no sense, alone or together.
func (f *formFlags) check() error {
	_, err := form("--format", f.format, runFormNames())
	if err := cmp.Or(err, f.checkFolder()); err != nil {
		return err
	}
	switch n, err := strconv.Atoi(f.rebalance); {
	case f.output != "" && f.saved().write == nil:
		return fmt.Errorf("--output %s: unknown extension; use .html, .json or .txt, or redirect the output of --format", f.output)
	case f.rebalance == "" && f.group != "":
		return fmt.Errorf("--group %s: requires --rebalance", f.group)
	case f.rebalance == "":
		return nil
	case err != nil || n < 1:
		return fmt.Errorf("--rebalance %s: expected a whole number from 1", f.rebalance)
	case f.format != "mermaid":
		return fmt.Errorf("--rebalance %s: requires --format mermaid; see also \"simulate explain\"", f.rebalance)
	}
	return nil
}

// checkFolder reports what makes no sense about --out and --formats, and leaves each form of these once.
func (f *formFlags) checkFolder() error {
	switch {
	case f.out == "" && f.given("out"):
		return errors.New("--out has no value; name a folder that is new, empty or from an earlier run")
	case f.out == "" && f.given("formats"):
		return errors.New("--formats requires --out DIR; use --format to print one format")
	case len(f.formats) == 0:
		return fmt.Errorf("--formats has no value; use %s, separated by commas", either(append(runFormNames(), plotsForm)))
	}
	var formats []string
	for _, name := range f.formats {
		one, err := form("--formats", strings.TrimSpace(name), append(runFormNames(), plotsForm))
		if err != nil {
			return err
		}
		if !slices.Contains(formats, one.name) {
			formats = append(formats, one.name)
		}
	}
	f.formats = formats
	return nil
}

// chosen returns the form of --format, with what --rebalance makes of it. check has found nothing wrong.
func (f *formFlags) chosen() runForm {
	chosen, _ := form("--format", f.format, runFormNames())
	if f.rebalance != "" {
		chosen.shows, chosen.write = runner.Lanes|runner.Stories, plain(f.drawRebalance)
	}
	return chosen
}

// drawRebalance draws the rebalance that the flags choose.
func (f *formFlags) drawRebalance(w io.Writer, r reports.Report) error {
	n, _ := strconv.Atoi(f.rebalance)
	var names []string
	for i := range r.Summary.Groups {
		if g := &r.Summary.Groups[i]; f.group == "" && len(g.Rebalances) > 0 || f.group == g.Name {
			names = append(names, g.Name)
		}
	}
	switch {
	case len(names) > 1:
		return fmt.Errorf("--rebalance %d: several groups rebalanced, %s; choose one with --group", n, strings.Join(names, ", "))
	case len(names) == 0 && f.group != "":
		return fmt.Errorf("--group %s: there is no such group", f.group)
	case len(names) == 0:
		return fmt.Errorf("--rebalance %d: no group rebalanced", n)
	}
	if most := len(r.Summary.Group(names[0]).Rebalances); n > most {
		return fmt.Errorf("--rebalance %d: %s has %d", n, names[0], most)
	}
	return reports.MermaidRebalance(w, r, names[0], n)
}

// saved returns the form of --output. It is zero if the extension is unknown.
func (f *formFlags) saved() runForm {
	name := map[string]string{".html": "html", ".htm": "html", ".json": "json", ".txt": "text"}[strings.ToLower(filepath.Ext(f.output))]
	saved, _ := form("--output", name, runFormNames())
	return saved
}

// save writes the file of --output.
func (f *formFlags) save(t *terminal, to *output, r reports.Report) error {
	if f.output == "" {
		return nil
	}
	if err := f.saved().write(to.buffer, r, reports.TextOptions{All: t.verbose}); err != nil {
		return to.wrong(err)
	}
	if err := to.keep(); err != nil {
		return err
	}
	warn(t, f.output, []string{"written"})
	return nil
}

// all returns the forms of --format, --output and --out.
func (f *formFlags) all() []runForm {
	return append([]runForm{f.chosen(), f.saved()}, f.inFolder()...)
}

// inFolder returns the forms of --out.
func (f *formFlags) inFolder() (all []runForm) {
	if f.out == "" {
		return nil
	}
	for _, name := range f.formats {
		one, _ := form("--formats", name, append(runFormNames(), plotsForm))
		all = append(all, one)
	}
	return all
}

// shows returns what the forms show of the course of the run.
func (f *formFlags) shows() runner.Shows {
	var all runner.Shows
	for _, one := range f.all() {
		all |= one.shows
	}
	return all
}

// advises reports whether a form has a place for advice.
func (f *formFlags) advises() bool {
	return slices.ContainsFunc(f.all(), func(f runForm) bool { return f.advises })
}

// fill writes the forms of --out.
func (f *formFlags) fill(to *folder, r reports.Report, verbose bool) error {
	if f.out == "" {
		return nil
	}
	for _, one := range f.inFolder() {
		if one.name == plotsForm {
			if err := drawPlots(to, r); err != nil {
				return err
			}
			continue
		}
		err := to.write(one.file, func(w io.Writer) error { return one.write(w, r, reports.TextOptions{All: verbose}) })
		if err != nil {
			return err
		}
	}
	return to.keep()
}

func drawPlots(to *folder, r reports.Report) error {
	for _, p := range reports.RunPlots(r) {
		for _, kind := range []string{"png", "svg"} {
			if err := to.write(p.Name+"."+kind, func(w io.Writer) error { return p.Write(w, kind) }); err != nil {
				return err
			}
		}
	}
	return nil
}
