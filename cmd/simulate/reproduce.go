package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/clientconfig"
	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis"
	"simulate/internal/textfmt"
	"simulate/reports"
	"simulate/reproduce"
	"simulate/sim/scenario"
)

// reproduceFlags are the flags of reproduce.
type reproduceFlags struct {
	logInput
	assume string
	from   string
	client string
	sets   []string
	budget string
	format string
	out    string
	expect string
	number string

	command  []string // as it was typed
	warnings []string // about the input
}

func newReproduce(t *terminal) *cobra.Command {
	var f reproduceFlags
	c := &cobra.Command{
		Use:   "reproduce [LOG...]",
		Short: "Build a scenario that reproduces an incident from logs",
		Long: `Reproduce reads broker and client logs, takes the worst incident of the worst
group, and writes a scenario with its faults. It then tests fixes on the
scenario and ranks them. If the logs allow several faults, it tests each fix
under each of them.

LOG is anything that "simulate analyze" accepts. A few client lines are enough
for an approximation. Settings come from --set, --from, a "ConsumerConfig
values:" block in the logs, or the timing of events, in that order.

The scenario goes to standard output and the report to standard error. With
--output, the scenario goes to the file and the report to standard output.`,
		Example: `  simulate reproduce server.log app-*.log -o incident.toml
  simulate reproduce server.log --group orders --assume pause -o incident.toml
  simulate reproduce app.log --from application.yml -o incident.toml
  simulate reproduce server.log --incident 2 --expect goal -o regression.toml`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			paths, err := f.paths(t, c, args)
			if err != nil {
				return err
			}
			f.command = typedAgain(c, paths)
			return f.reproduce(t, paths)
		},
	}
	f.logInput.flags(c)
	flags := c.Flags()
	flags.StringVar(&f.assume, "assume", "", "Choose the `FAULT` if the logs cannot decide: crash, restart, pause, network, slow-processing, deployment, coordinator-move or duplicate-instance")
	flags.StringVar(&f.from, "from", "", "Read consumer settings from `FILE`, as \"simulate init\" does")
	flags.StringVar(&f.client, "client", "", "Use the client library `NAME` (see \"simulate clients\")")
	flags.StringArrayVar(&f.sets, "set", nil, "Use a known setting `KEY=VALUE`, such as session.timeout.ms=30000 or partitions=24 (repeatable)")
	flags.StringVar(&f.budget, "budget", "", fmt.Sprintf("Use at most `N` runs to fit the log (default %d)", reproduce.DefaultBudget))
	flags.StringVar(&f.number, "incident", "", "Rebuild incident `N` of \"simulate analyze\", or all (default: the worst)")
	flags.StringVar(&f.expect, "expect", "incident", "Make the scenario expect `WHAT`: the incident, or the goal, which fails until the fix is applied")
	flags.StringVar(&f.format, "format", "text", "Write the report in `FORMAT`: text, json, markdown or html")
	flags.StringVarP(&f.out, "output", "o", "", "Write the scenario to `FILE`")
	return c
}

// reproductionFormats are the forms of the report.
var reproductionFormats = map[string]func(io.Writer, reports.Reproduction) error{
	"text":     reports.ReproductionText,
	"json":     reports.ReproductionJSON,
	"markdown": reports.ReproductionMarkdown,
}

func (f *reproduceFlags) reproduce(t *terminal, paths []string) error {
	o, err := f.options()
	if err != nil {
		return err
	}
	out, err := startOutput("--output", f.out) // before the search, so that its result has somewhere to go
	if err != nil {
		return err
	}
	out.discard()
	ctx, stop := t.working(0)
	defer stop()
	log, err := f.read(ctx, t, paths, &o)
	if err != nil {
		return err
	}
	result, err := reproduce.From(ctx, log, o)
	if err == nil && o.ExpectGoal && result.Report.Goal == nil {
		f.warnings = append(f.warnings, "no tested fix helps, so there is no goal; the scenario expects the incident")
	}
	switch {
	case errors.Is(err, context.Canceled):
		return ended(check.Interrupted)
	case err != nil:
		return fmt.Errorf("%w%s", err, strings.TrimSuffix("\n"+f.warned(t), "\n"))
	}
	result.Report.Next = f.next(&result.Report)
	write := f.write
	if f.format == "html" {
		write = f.writePage
	}
	if err := write(t, result); err != nil {
		return err
	}
	fmt.Fprint(t.stderr, f.warned(t)) // after the report, whose first line is the verdict
	if result.Report.Ended == reports.SearchInterrupted {
		return ended(check.Interrupted)
	}
	return nil
}

// read reads what the logs say of the groups that are wanted.
func (f *reproduceFlags) read(ctx context.Context, t *terminal, paths []string, o *reproduce.Options) (*reproduce.Log, error) {
	reader, stdin, err := f.open(ctx, t, paths)
	if err != nil {
		return nil, err
	}
	log, err := reproduce.Read(ctx, reader)
	switch {
	case ctx.Err() != nil:
		return nil, ended(check.Interrupted)
	case err != nil:
		return nil, err
	case f.realign(log.Analysis, reader.Sources):
		return f.read(ctx, t, paths, o)
	case len(log.Analysis.Groups) == 0:
		if err := f.passedOver(reader.Sources); err != nil {
			return nil, err
		}
	}
	f.warnOfCut(log.Analysis, reader.Sources, incident.Options{})
	warnings := log.Analysis.Warnings
	for _, s := range reader.Sources {
		if s.Warning != "" {
			warnings = append(warnings, scenario.Brief(s.Name)+": "+s.Warning)
		}
	}
	if f.command != nil || slices.Equal(paths, []string{logs.Stdin}) && len(stdin.kept) < mostHeard {
		o.Reread = func() (incident.Source, error) {
			reader, _, err := f.open(ctx, &terminal{stdin: bytes.NewReader(stdin.kept)}, paths)
			return reader, err
		}
	}
	group := log.OnlyGroup()
	if group == nil && len(log.Analysis.Groups) > 0 {
		ranked := diagnosis.Rank(log.Analysis, incident.Options{})
		group, warnings = ranked[0].Group, append(warnings, otherProblems(ranked[1:])...)
	}
	if group != nil {
		if config := recordedConfig(f.cluster.snapshot, reader.Sources, group.Name); config != nil {
			o.Configs = append(o.Configs, config)
		}
		config, err := f.loggedConfig(reader.Sources, stdin.kept, group.Name)
		if err != nil {
			warnings = append(warnings, "the logged consumer settings are not used: "+err.Error())
		} else if config != nil {
			o.Configs = append(o.Configs, config)
		}
		if config, err = f.givenConfig(t, group); err != nil {
			return nil, err
		} else if config != nil {
			o.Configs = append(o.Configs, config)
		}
	}
	for _, config := range o.Configs {
		warnings = append(warnings, config.Warnings()...)
	}
	f.warnings = warnings
	return log, nil
}

// otherProblems warns of the groups that have a problem but are not rebuilt. Their rank rests on assumed timeouts.
func otherProblems(others []diagnosis.Ranked) []string {
	var names []string
	for i := range others {
		if others[i].Worst.Findings[0].Verdict.Problem() {
			names = append(names, textfmt.Short(others[i].Group.Name))
		}
	}
	if names == nil {
		return nil
	}
	return []string{"the logs also show a problem in " + textfmt.Listed(names) + "; choose with --group"}
}

// passedOver says which flag left nothing of the logs; nil when none did.
func (f *reproduceFlags) passedOver(sources []*logs.Source) error {
	unwanted, others := logs.PassedOver(sources)
	for i, name := range others {
		others[i] = scenario.Brief(name)
	}
	switch {
	case len(others) > 0:
		return fmt.Errorf("--group %s: the logs have no such group%s; they have %s", scenario.Brief(strings.Join(f.groups, ", ")),
			sinceWhen(f.since), strings.Join(others, ", "))
	case unwanted > 0:
		return fmt.Errorf("--since %s: all group events in the logs are earlier", f.since)
	case len(f.groups) > 0:
		return fmt.Errorf("--group %s: the logs have no such group", scenario.Brief(strings.Join(f.groups, ", ")))
	}
	return nil
}

// sinceWhen names the flag that may have left out what is looked for.
func sinceWhen(since string) string {
	if since == "" {
		return ""
	}
	return " since " + since
}

// options reads the flags that are not about the logs.
func (f *reproduceFlags) options() (reproduce.Options, error) {
	o := reproduce.Options{Client: f.client, File: f.out, Assume: incident.FaultKind(f.assume), ExpectGoal: f.expect == "goal"}
	wrong := []error{wholeNumber("--budget", f.budget, 1, scenario.MostBudget, &o.Budget)}
	if reproductionFormats[f.format] == nil && f.format != "html" {
		wrong = append(wrong, fmt.Errorf("--format %s: unknown format; use text, json, markdown or html", scenario.Brief(f.format)))
	}
	if f.number == "all" {
		o.Incident = reproduce.WholeLog
	} else {
		wrong = append(wrong, wholeNumber("--incident", f.number, 1, math.MaxInt32, &o.Incident))
	}
	if f.expect != "incident" && f.expect != "goal" {
		wrong = append(wrong, fmt.Errorf("--expect %s: use incident or goal", scenario.Brief(f.expect)))
	}
	if f.out != "" && filepath.Ext(f.out) != ".toml" {
		wrong = append(wrong, fmt.Errorf("--output %s: the file name must end in .toml, because it gets the scenario. "+
			"To save the report, redirect standard output", scenario.Brief(f.out)))
	}
	for _, s := range f.sets {
		key, value, ok := strings.Cut(s, "=")
		if !ok || key == "" || value == "" {
			wrong = append(wrong, fmt.Errorf("--set %s: write KEY=VALUE, such as session.timeout.ms=30000", scenario.Brief(s)))
			continue
		}
		o.Set = append(o.Set, reproduce.Set{Key: strings.TrimSpace(key), Value: strings.TrimSpace(value)})
	}
	return o, errors.Join(wrong...)
}

// write writes the scenario and the report to where each belongs.
func (f *reproduceFlags) write(t *terminal, r *reproduce.Result) error {
	var report bytes.Buffer
	render := reproductionFormats[f.format]
	if f.format == "text" && t.verbose {
		render = reports.ReproductionVerbose
	}
	if err := render(&report, r.Report); err != nil {
		return err
	}
	reported := t.stdout
	var err error
	if f.out != "" {
		err = t.writeScenario(f.out, r.Text)
	} else {
		reported = t.stderr
		_, err = t.stdout.Write(r.Text)
	}
	if err == nil {
		_, err = reported.Write(report.Bytes())
	}
	return err
}

func (f *reproduceFlags) warned(t *terminal) string {
	var p textfmt.Page
	for _, w := range f.warnings {
		if !t.quiet {
			p.Para("warning: ", "  ", w)
		}
	}
	return p.String()
}

// givenConfig reads --from; nil without it.
func (f *reproduceFlags) givenConfig(t *terminal, g *incident.Group) (*clientconfig.Config, error) {
	from := initFlags{}
	if f.from != "" {
		from.from = []string{f.from}
	}
	from.options.Client, from.options.Group = f.client, g.Name
	return from.read(t)
}

// loggedConfig reads the sources again for the settings that a consumer of the group logged; nil if there are none.
func (f *reproduceFlags) loggedConfig(sources []*logs.Source, stdin []byte, group string) (*clientconfig.Config, error) {
	scan := func(name string, r io.Reader) (*clientconfig.Config, error) {
		text, err := logs.Decode(name, r)
		if err != nil {
			return nil, nil // the first reading has reported it
		}
		return clientconfig.ReadLog(name, text, group, f.client)
	}
	for _, s := range sources {
		if info, err := os.Stat(s.Name); err != nil || !info.Mode().IsRegular() {
			continue // a pipe cannot be read twice
		}
		file, err := os.Open(s.Name)
		if err != nil {
			continue
		}
		config, err := scan(s.Name, file)
		if err = errors.Join(err, file.Close()); config != nil || err != nil {
			return config, err
		}
	}
	return scan("stdin", bytes.NewReader(stdin))
}
