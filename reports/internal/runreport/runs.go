package runreport

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
)

// RunsText writes several replications for people, at 80 columns.
func RunsText(w io.Writer, r runner.Runs, worst answer.Run, o textfmt.TextOptions) error {
	p := textfmt.Page{Color: o.Color, All: o.All}
	writeRunsVerdict(&p, &r, worst)
	p.List("Warnings", r.Warnings)
	for i := range r.Groups {
		writeSpreads(&p, &r, &r.Groups[i])
	}
	writeExpectations(&p, r.Expectations)
	s := &r.Scenario
	p.Blank()
	p.Para("", "", fmt.Sprintf("%s  seeds %d to %d  Kafka %s  %s",
		textfmt.Clean(s.Name), s.Seed, s.Seed+uint64(r.Planned-1), textfmt.Clean(s.Kafka), metrics.Duration(s.Duration)))
	writeAbout(&p, s, phrase.SkipQuiet)
	writeOptions(&p, r.Thresholds, r.ShuffleTies)
	if o.All {
		p.List("Not modelled", r.NotModelled)
	} else if r.Worst != nil {
		p.List("Not modelled", r.Worst.Limits)
	}
	_, err := w.Write(p.Bytes())
	return err
}

func writeRunsVerdict(p *textfmt.Page, r *runner.Runs, a answer.Run) {
	if r.Cut() {
		p.Para("", "  ", p.Bad("INTERRUPTED")+fmt.Sprintf(" after %d of %d runs: the results are partial", len(r.Runs), r.Planned))
	}
	if i := slices.IndexFunc(r.Runs, func(run runner.Replication) bool { return run.Outcome == runner.EventLimit }); i >= 0 {
		p.Para("", "  ", p.Bad("EVENT LIMIT")+fmt.Sprintf(": the run with seed %d stopped at %s, probably in a retry loop", r.Runs[i].Seed, phrase.Instant(r.Runs[i].At)))
	}
	if n := r.Failed(); n > 0 {
		p.Para("", "  ", p.Bad("FAILED")+fmt.Sprintf(": %d of %s", n, metrics.Plural(len(r.Expectations), "expectation")))
	}
	if r.Worst == nil {
		return
	}
	if all := summariesOf(r.Worst, a); len(all) > 0 {
		worst, by := &all[0], ""
		if fatalErrors(&r.Worst.Summary) > 0 {
			by = " by fatal errors"
		}
		worst.Summary += fmt.Sprintf(" (the worst of %s%s)", metrics.Plural(len(r.Runs), "run"), by)
		phrase.WriteHeadlines(p, worst.Finding)
		worst.writeBody(p)
		p.Labelled("Replay", fmt.Sprintf("Replace --replications with --seed %d.", r.Worst.Scenario.Seed))
	}
}

// writeSpreads writes one line a metric.
func writeSpreads(p *textfmt.Page, r *runner.Runs, g *runner.GroupSpread) {
	runs := len(r.Runs)
	unscripted := r.Worst != nil && r.Worst.Input != nil && len(r.Worst.Input.Events) == 0
	p.Blank()
	p.Para("", "", "Group "+textfmt.Short(g.Group)+" over "+metrics.Plural(runs, "run"))
	table := textfmt.Table{Head: []string{"", "mean", "min", "p50", "p95", "max"}, Align: "l", Indent: 2}
	for i := range g.Metrics {
		s := &g.Metrics[i]
		if s.Query.Name == "settled" && unscripted {
			continue // it would be the time of the last random fault
		}
		row := []string{cmp.Or(spreadLabels[s.Query], s.Query.Name)}
		if s.Runs < runs {
			row[0] += " (" + metrics.Plural(s.Runs, "run") + ")"
		}
		for _, v := range []metrics.Value{s.Mean, s.Min, s.P50, s.P95, s.Max} {
			switch {
			case s.Runs == 0:
				row = append(row, "-")
			case s.Type == metrics.PartitionSeconds:
				row = append(row, textfmt.PartitionMinutes(v.Duration))
			case s.Type == metrics.DurationType:
				row = append(row, textfmt.Duration(v.Duration))
			case v.Number >= 1000:
				row = append(row, fmt.Sprintf("%.0f", v.Number))
			default:
				row = append(row, phrase.Brief(v))
			}
		}
		if s.Query.Name == "downtime" || s.Query.Name == "healthy_evictions" {
			table.Rows = slices.Insert(table.Rows, 0, row)
		} else {
			table.Rows = append(table.Rows, row)
		}
	}
	p.Table(table)
}

var spreadLabels = map[metrics.Query]string{
	{Name: "downtime"}:                           "downtime, partition-min",
	{Name: "healthy_evictions"}:                  "healthy evictions",
	{Name: "completed"}:                          "completed rebalances",
	{Name: "leaves", Arg: "poll-timeout"}:        "poll timeouts",
	{Name: "stuck"}:                              "stuck rebalances",
	{Name: "time_in", Arg: "PreparingRebalance"}: "total join wait",
	{Name: "longest", Arg: "PreparingRebalance"}: "longest join wait",
	{Name: "stopped"}:                            "group downtime",
	{Name: "unassigned"}:                         "unassigned, partition-min",
	{Name: "settled"}:                            "time to settle",
	{Name: "lag"}:                                "final lag",
	{Name: "max_lag"}:                            "peak lag",
}
