package runreport

import (
	"cmp"
	"fmt"
	"io"

	"simulate/internal/runner"
	"simulate/reports/internal/phrase"
	"simulate/reports/internal/textfmt"
	"simulate/sim/metrics"
)

// RunsText writes several replications for people, at 80 columns.
func RunsText(w io.Writer, r runner.Runs, o textfmt.TextOptions) error {
	p := textfmt.Page{Color: o.Color, All: o.All}
	writeRunsHeader(&p, &r)
	for i := range r.Groups {
		writeSpreads(&p, &r.Groups[i], len(r.Runs))
	}
	writeExpectations(&p, r.Expectations)
	p.List("Warnings", r.Warnings)
	p.List("Not modelled", r.NotModelled)
	_, err := w.Write(p.Bytes())
	return err
}

func writeRunsHeader(p *textfmt.Page, r *runner.Runs) {
	s := &r.Scenario
	p.Para("", "", fmt.Sprintf("%s  seeds %d to %d  Kafka %s  %s",
		textfmt.Clean(s.Name), s.Seed, s.Seed+uint64(r.Planned-1), textfmt.Clean(s.Kafka), metrics.Duration(s.Duration)))
	writeAbout(p, s)
	writeOptions(p, r.Thresholds, r.ShuffleTies)
	if r.Cut() {
		p.Para("", "", p.Bad("INTERRUPTED")+fmt.Sprintf(" after %d of %d runs: what follows is about these.", len(r.Runs), r.Planned))
	}
	for _, run := range r.Runs {
		if run.Outcome == runner.EventLimit {
			p.Para("", "", p.Bad("EVENT LIMIT")+fmt.Sprintf(" reached at %s with seed %d: something spins.", phrase.Instant(run.At), run.Seed))
			break
		}
	}
}

// writeSpreads writes one line a metric.
func writeSpreads(p *textfmt.Page, g *runner.GroupSpread, runs int) {
	p.Blank()
	p.Para("", "", "Group "+textfmt.Short(g.Group)+" over "+metrics.Plural(runs, "run"))
	p.Line(fmt.Sprintf("  %-23s%11s%11s%11s%11s%11s", "", "mean", "min", "p50", "p95", "max"))
	for i := range g.Metrics {
		s := &g.Metrics[i]
		label := spreadLabel(s.Query)
		if s.Runs == 0 {
			p.Line("  " + label + ": no run has a value")
			continue
		}
		if s.Runs < runs {
			label += ", " + metrics.Plural(s.Runs, "run")
		}
		line := fmt.Sprintf("  %-23s", label)
		for _, v := range []metrics.Value{s.Mean, s.Min, s.P50, s.P95, s.Max} {
			line += fmt.Sprintf(" %10s", phrase.Brief(v))
		}
		p.Line(line)
	}
}

// spreadLabels are shorter than the metrics that they stand for.
var spreadLabels = map[metrics.Query]string{
	{Name: "leaves", Arg: "poll-timeout"}:        "left by poll timeout",
	{Name: "stuck"}:                              "stuck stays",
	{Name: "time_in", Arg: "PreparingRebalance"}: "in PreparingRebalance",
	{Name: "longest", Arg: "PreparingRebalance"}: "longest of it",
}

func spreadLabel(q metrics.Query) string { return cmp.Or(spreadLabels[q], q.Name) }
