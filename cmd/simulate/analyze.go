package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/incident"
	"simulate/incident/logs"
	"simulate/reports"
	"simulate/sim/scenario"
)

// analyzeFlags are the flags of analyze.
type analyzeFlags struct {
	logInput
	format       string
	out          string
	stuckAfter   string
	anomalies    []string
	showUnparsed bool
}

func newAnalyze(t *terminal) *cobra.Command {
	var f analyzeFlags
	c := &cobra.Command{
		Use:   "analyze [LOG...]",
		Short: "Diagnose rebalance problems from broker and client logs",
		Long: `Analyze reads broker and client logs and reports the worst incident: what went
wrong, the likely cause and the fixes. Other incidents and groups follow in
brief; --verbose shows them all. A few client lines are enough to start. If the
logs cannot decide between causes, it lists them and says which log line or
metric would decide.

LOG is a file (plain or compressed), a directory, a pattern such as
'server.log*', or - for standard input. It reads Kafka 0.10 to 4.x, Redpanda,
and the Java, librdkafka, Go, Python, Node.js, Ruby and Erlang clients.
See docs/diagnose.md for a guide and docs/logs.md for the formats.

The exit code is 0 whatever the verdict.

` + thresholdsHelp,
		Example: `  simulate analyze /var/log/kafka/server.log*
  kubectl logs kafka-0 | simulate analyze --group orders
  simulate analyze server.log app.log --since 30m --format html > page.html
  simulate analyze server.log --follow`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			paths, err := f.paths(t, c, args)
			if err != nil {
				return err
			}
			for format := range analysisFormats {
				if !c.Flags().Changed("format") && hasExtension(f.out, format) {
					f.format = format
				}
			}
			return analyze(t, paths, &f)
		},
	}
	f.logInput.flags(c)
	c.Flags().BoolVar(&f.follow, "follow", false, "Keep reading as the logs grow; print the report on Ctrl-C")
	c.Flags().StringVar(&f.format, "format", "text", "Write the report in this `FORMAT`: text, html or json")
	c.Flags().StringVarP(&f.out, "output", "o", "", "Write the report to `FILE`; .html and .json set the format")
	c.Flags().StringVar(&f.stuckAfter, "stuck-after", "30s", "Report a join or sync phase longer than `DURATION` as stuck")
	c.Flags().BoolVar(&f.showUnparsed, "show-unparsed", false, "List coordinator lines that were not recognised")
	anomalyFlag(c, &f.anomalies)
	return c
}

// analysisFormats are the forms of the report.
var analysisFormats = map[string]func(io.Writer, reports.Analysis, reports.TextOptions) error{
	"text": reports.AnalysisText,
	"json": plain(reports.AnalysisJSON),
	"html": plain(reports.AnalysisHTML),
}

func analyze(t *terminal, paths []string, f *analyzeFlags) error {
	o, err := f.options()
	if err != nil {
		return err
	}
	ctx, stop := t.working(0)
	defer stop()
	reader, stdin, err := f.open(ctx, t, paths)
	if ctx.Err() != nil {
		return ended(check.Interrupted)
	}
	if err != nil {
		return err
	}
	out, err := startRecord("--output", f.out)
	if err != nil {
		return err
	}
	defer out.discard()
	a, err := f.report(ctx, t, reader, stdin, o)
	if err == nil && !a.Cut && f.realign(a.Analysis, reader.Sources) {
		if reader, stdin, err = f.open(ctx, t, paths); err == nil {
			a, err = f.report(ctx, t, reader, stdin, o)
		}
	}
	if err != nil {
		return err
	}
	if err := f.write(t, &out, a); err != nil {
		return err
	}
	if f.format == "text" && f.out == "" && !a.Cut {
		if _, err := io.WriteString(t.stdout, f.next(paths, a.Analysis, o, t.verbose)); err != nil {
			return err
		}
	}
	if a.Cut {
		return ended(check.Interrupted)
	}
	return nil
}

// options reads the flags that say what counts.
func (f *analyzeFlags) options() (incident.Options, error) {
	thresholds, wrong := thresholdsOf(f.anomalies)
	o := incident.Options{Thresholds: thresholds, Groups: f.groups}
	if analysisFormats[f.format] == nil {
		wrong = errors.Join(wrong, fmt.Errorf("--format %s: unknown format; use text, json or html", scenario.Brief(f.format)))
	}
	var err error
	if o.StuckAfter, err = scenario.ParseDuration(f.stuckAfter); err != nil {
		wrong = errors.Join(wrong, fmt.Errorf("--stuck-after: %w", err))
	} else if o.StuckAfter <= 0 {
		wrong = errors.Join(wrong, fmt.Errorf("--stuck-after %s: use a positive duration, such as 30s", f.stuckAfter))
	}
	return o, wrong
}

// read takes in all records. With --follow, what each changes is printed as it comes.
func (f *analyzeFlags) read(ctx context.Context, t *terminal, r *logs.Reader, fold *incident.Fold) error {
	location := f.location()
	changes := t.stdout
	if f.format != "text" && f.out == "" {
		changes = t.stderr // what is for programs or a browser stays whole
	}
	return r.Each(ctx, func(e *logs.Event) error {
		fold.Add(e)
		if !f.follow {
			return nil
		}
		return reports.FollowEvent(changes, e, location)
	})
}

// location is that of --tz, which is in order; nil without it.
func (f *analyzeFlags) location() *time.Location {
	if f.zone == "" {
		return nil
	}
	location, _ := time.LoadLocation(f.zone)
	return location
}

// report reads the logs, and returns their analysis with the lines that it names.
func (f *analyzeFlags) report(ctx context.Context, t *terminal, r *logs.Reader, stdin *heard, o incident.Options) (reports.Analysis, error) {
	fold := incident.NewFold(o)
	if err := f.read(ctx, t, r, fold); err != nil && ctx.Err() == nil {
		return reports.Analysis{}, err
	}
	fold.Read(r)
	a := reports.Analysis{Analysis: fold.Analysis(), Sources: r.Sources, Location: f.location(), StuckAfter: o.StuckAfter, Thresholds: o.Thresholds}
	f.warnOfCut(a.Analysis, r.Sources, o)
	if f.showUnparsed {
		a.Unparsed = r.Unparsed.Lines
	}
	if !f.follow { // a file may be another one by now
		a.Quotes = r.Quote(a.Places(f.format != "text"), bytes.NewReader(stdin.kept))
	}
	a.Cut = ctx.Err() != nil
	return a, nil
}

// write writes the report to where it belongs.
func (f *analyzeFlags) write(t *terminal, out *output, a reports.Analysis) error {
	write := analysisFormats[f.format]
	if f.out == "" {
		return write(t.stdout, a, t.textOptions())
	}
	if err := write(out.buffer, a, reports.TextOptions{All: t.verbose}); err != nil {
		return out.wrong(err)
	}
	return out.keep()
}
