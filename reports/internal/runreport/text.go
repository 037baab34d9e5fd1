package runreport

import (
	"fmt"
	"io"
	"slices"
	"strconv"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/reports/internal/cifmt"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Text writes the report for people, at 80 columns.
func Text(w io.Writer, r runner.Report, a answer.Run, o textfmt.TextOptions) error {
	if o.Next != "" && !o.All {
		_, err := w.Write(cifmt.Unheeded(screen(&r, a, o).Bytes()))
		return err
	}
	p := textfmt.Page{Color: o.Color, All: o.All}
	writeSummaries(&p, &r, a, fullDetail)
	writeHeader(&p, &r)
	for i := range r.Summary.Groups {
		t := groupText{Page: &p, group: &r.Summary.Groups[i]}
		t.stuckAfter = metrics.Duration(r.Scenario.StuckAfter)
		t.write()
	}
	writeExpectations(&p, r.Expectations)
	p.List("Warnings", phrase.AllWarnings(&r))
	if o.All || r.Input == nil {
		p.List("Not modelled", r.NotModelled)
	} else {
		p.List("Not modelled", r.Limits)
		p.Blank()
		p.Line("Use --verbose for full lists and all limits of the model.")
	}
	_, err := w.Write(cifmt.Unheeded(p.Bytes()))
	return err
}

func writeHeader(p *textfmt.Page, r *runner.Report) {
	s := &r.Scenario
	p.Para("", "", fmt.Sprintf("%s  seed %d  Kafka %s  %s  trace %s",
		textfmt.Clean(s.Name), s.Seed, textfmt.Clean(s.Kafka), metrics.Duration(s.Duration), r.Digest))
	writeNotes(p, r)
}

// writeNotes tells what a reader has to know of the run before its numbers.
func writeNotes(p *textfmt.Page, r *runner.Report) {
	s := &r.Scenario
	writeAbout(p, s, phrase.Skipped(&r.Summary, r.NotSkipped))
	writeOptions(p, r.Thresholds, r.ShuffleTies)
	writeReplicated(p, r)
}

// writeAbout tells what the scenario says of itself, and how much of its coordinator is proved.
func writeAbout(p *textfmt.Page, s *runner.Scenario, skipNote string) {
	if s.Description != "" {
		p.Para("", "", textfmt.Clean(s.Description))
	}
	if s.ClientModel != "" {
		p.Para("", "", s.ClientModel)
	}
	if s.SkipQuiet {
		p.Para("", "", skipNote)
	}
	if n := len(s.Differences); n > 0 {
		p.Para("", "", fmt.Sprintf("The Kafka %s coordinator is not validated against recordings. It is modelled as Kafka 4 with %d "+
			"differences (listed by --format json).", textfmt.Clean(s.Kafka), n))
	}
}

// writeOptions tells what flags changed of how the scenario is run and judged.
func writeOptions(p *textfmt.Page, t metrics.Thresholds, ties uint64) {
	if text := phrase.ThresholdsWords(t); text != "" {
		p.Para("", "", text)
	}
	if ties != 0 {
		p.Para("", "", fmt.Sprintf("Simultaneous events are ordered by --shuffle-ties %d.", ties))
	}
}

// writeReplicated tells that the expectations are about more than the run that is shown.
func writeReplicated(p *textfmt.Page, r *runner.Report) {
	n, first := r.Replicated.Planned, r.Scenario.Seed
	if n == 0 {
		return
	}
	p.Para("", "", fmt.Sprintf("This is the first of %d runs (seeds %d to %d). Expectations are evaluated in all of them. "+
		"Use --seed for another run, or --replications for an overview.", n, first, first+uint64(n-1)))
}

func writeExpectations(p *textfmt.Page, all []runner.Expectation) {
	if len(all) == 0 {
		return
	}
	p.Blank()
	p.Para("", "", "Expectations: "+expectationCounts(all))
	for _, e := range all {
		if e.Pass && !p.All {
			continue
		}
		verdict := p.Good("ok") + "    "
		if !e.Pass {
			verdict = p.Bad("FAIL") + "  "
		}
		p.Pair("  "+verdict, "        ", textfmt.Clean(e.That), phrase.GotWords(&e))
	}
}

func expectationCounts(all []runner.Expectation) string {
	failed := runner.CountFailed(all)
	if failed == 0 {
		return fmt.Sprintf("%d passed", len(all))
	}
	return fmt.Sprintf("%d passed, %d failed", len(all)-failed, failed)
}

// groupText writes what a report says about one group.
type groupText struct {
	*textfmt.Page
	group      *metrics.Group
	stuckAfter string
}

func (t *groupText) write() {
	t.Blank()
	t.Para("", "", t.verdict())
	if t.neverExisted() {
		t.Facts(failuresOf(t.group))
		return
	}
	t.rebalances()
	t.times()
	t.Facts(factsOf(t.group))
	t.stuck()
	t.Facts(anomaliesOf(t.group, t.All))
}

func (t *groupText) neverExisted() bool {
	return t.group.State == wire.NoGroup && len(t.group.Transitions) == 0
}

// verdict says how the group is at the end.
func (t *groupText) verdict() string {
	g := t.group
	name := "Group " + textfmt.Short(g.Name)
	switch {
	case t.neverExisted():
		return name + " was never created: " + neverWords(g)
	case g.State == wire.NoGroup:
		return name + " no longer exists"
	case g.State == wire.Dead:
		return name + " has no coordinator; it was in " + phrase.Version(g.Consumer != nil && g.Consumer.Current, g.Generation)
	case g.State == wire.PreparingRebalance || g.State == wire.CompletingRebalance || g.State.Converging():
		name += " is still in " + g.State.String()
	default:
		name += " ends " + g.State.String()
	}
	converted := g.Consumer != nil && g.Consumer.Current
	text := name + " in " + phrase.Version(converted, g.Generation) + ", " + metrics.Plural(g.Members, "member")
	if g.Leader.Member == "" || converted {
		return text
	}
	return text + ", led by " + textfmt.Short(g.Leader.String())
}

func (t *groupText) rebalances() {
	list := t.group.Rebalances
	if len(list) == 0 {
		t.Para("  ", "    ", "No rebalance")
		return
	}
	t.Para("  ", "    ", metrics.Plural(len(list), "rebalance")+", "+strconv.Itoa(t.group.Completed)+" completed"+phrase.FollowUpWords(list))
	rows := t.alikeRebalances()
	var c timeColumns
	for _, row := range rows {
		c.fit(row[0].At, row[0].For())
	}
	writeTimedRow(t.Page, c.span("at", "took"), "trigger and impact")
	size := func(i int) int { return len(rows[i]) }
	t.Long(len(rows), "rebalance", size, func(i int) {
		r := &rows[i][0]
		writeTimedRow(t.Page, c.span(phrase.Instant(r.At), metrics.Brief(r.For())), phrase.RebalanceSentence(r))
		if more := rows[i][1:]; len(more) > 0 {
			writeTimedRow(t.Page, c.span("", ""), moreWords(more))
		}
	})
}

func (t *groupText) times() {
	t.Para("  ", "    ", fmt.Sprintf("%-21s %14s  %8s  %14s", "Time in state", "total", "share", "longest"))
	for _, row := range timesOf(t.group) {
		t.Para("    ", "    ", fmt.Sprintf("%-19s %14s  %8s  %14s", row.State, row.Total, row.Share, row.Longest))
	}
}

// timesOf has a row for each state in which the group was.
func timesOf(g *metrics.Group) []textfmt.TimeRow {
	var rows []textfmt.TimeRow
	for _, s := range statesOf(g) {
		in := g.In(s)
		if !in.Visited {
			continue
		}
		share := strconv.FormatFloat(100*in.Share, 'f', 1, 64) + "%"
		rows = append(rows, textfmt.TimeRow{State: stateName(g, s), Total: textfmt.Duration(in.Total), Share: share, Longest: textfmt.Duration(in.Longest)})
	}
	return rows
}

func stateName(g *metrics.Group, s wire.GroupState) string {
	unloaded := func(t metrics.Transition) bool { return t.To == wire.Dead && t.Reason == trace.Unloaded }
	switch {
	case s == wire.NoGroup:
		return "no such group"
	case s == wire.Dead && !slices.ContainsFunc(g.Transitions, unloaded):
		return "Dead (deleted)"
	case s == wire.Dead: // what Kafka shows of a group that nobody coordinates
		return "no coordinator"
	}
	return s.String()
}

// anomaliesOf has a line for those of one kind and one process; of more than a few lines of a kind the first, unless all
// are wanted.
func anomaliesOf(g *metrics.Group, all bool) textfmt.Facts {
	var f textfmt.Facts
	name := "Anomalies"
	add := func(text string) {
		f.Add(name, text)
		name = ""
	}
	rows := groupBy(g.Anomalies, func(a *metrics.Anomaly) (string, bool) { return a.Kind.String() + " " + a.Who, a.Who != "" })
	for len(rows) > 0 {
		kind := rows[0][0].Kind
		n := slices.IndexFunc(rows, func(row []metrics.Anomaly) bool { return row[0].Kind != kind })
		if n < 0 {
			n = len(rows)
		}
		shown := n
		if n > textfmt.Few+1 && !all {
			shown = textfmt.Few
		}
		for _, row := range rows[:shown] {
			add(phrase.AnomaliesWords(row))
		}
		if shown < n {
			add("... " + metrics.Plural(n-shown, "more line") + " of " + kind.String() + " omitted ...")
		}
		rows = rows[n:]
	}
	return f
}
