package runreport

import (
	"fmt"
	"io"
	"slices"
	"strconv"

	"simulate/internal/runner"
	"simulate/reports/internal/phrase"
	"simulate/reports/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// Text writes the report for people, at 80 columns.
func Text(w io.Writer, r runner.Report, o textfmt.TextOptions) error {
	p := textfmt.Page{Color: o.Color, All: o.All}
	writeHeader(&p, &r)
	for i := range r.Summary.Groups {
		t := groupText{Page: &p, group: &r.Summary.Groups[i], advice: r.Advice}
		t.stuckAfter = metrics.Duration(r.Scenario.StuckAfter)
		t.write()
	}
	writeExpectations(&p, r.Expectations)
	p.List("Warnings", phrase.AllWarnings(&r))
	p.List("Not modelled", r.NotModelled)
	_, err := w.Write(p.Bytes())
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
	writeAbout(p, s)
	writeOptions(p, r.Thresholds, r.ShuffleTies)
	when := " at " + phrase.Instant(r.At) + " of " + metrics.Duration(s.Duration) + ": "
	switch r.Outcome {
	case runner.Interrupted:
		p.Para("", "", p.Bad("INTERRUPTED")+when+"what follows is true up to that instant.")
	case runner.EventLimit:
		p.Para("", "", p.Bad("EVENT LIMIT")+" reached"+when+
			"something spins. What follows is true up to that instant.")
	}
	if r.Advice != nil && r.Advice.Interrupted {
		p.Para("", "", p.Bad("INTERRUPTED")+" in the search for advice: the run is whole, the advice on stuck stays is not.")
	}
	writeReplicated(p, r)
}

// writeAbout tells what the scenario says of itself, and how much of its coordinator is proved.
func writeAbout(p *textfmt.Page, s *runner.Scenario) {
	if s.Description != "" {
		p.Para("", "", textfmt.Clean(s.Description))
	}
	if n := len(s.Differences); n > 0 {
		p.Para("", "", fmt.Sprintf("No recording proves the coordinator of Kafka %s: it is that of Kafka 4 but for %d differences from a written "+
			"specification (listed by --format json).", textfmt.Clean(s.Kafka), n))
	}
}

// writeOptions tells what flags changed of how the scenario is run and judged.
func writeOptions(p *textfmt.Page, t metrics.Thresholds, ties uint64) {
	if text := phrase.ThresholdsWords(t); text != "" {
		p.Para("", "", text)
	}
	if ties != 0 {
		p.Para("", "", fmt.Sprintf("What happens in one instant to different actors comes in the order of --shuffle-ties %d.", ties))
	}
}

// writeReplicated tells that the expectations are about more than the run that is shown.
func writeReplicated(p *textfmt.Page, r *runner.Report) {
	n, first := r.Replicated.Planned, r.Scenario.Seed
	if n == 0 {
		return
	}
	p.Para("", "", fmt.Sprintf("The first of %d runs, seeds %d to %d, is shown; the expectations are judged in all of them. "+
		"--seed shows another one, --replications an overview.", n, first, first+uint64(n-1)))
	if r.Replicated.Cut() && r.Replicated.Ended > 0 {
		p.Para("", "", p.Bad("INTERRUPTED")+fmt.Sprintf(" after %d of %d runs: the expectations are judged in these.", r.Replicated.Ended, n))
	}
	if spins := r.Replicated.Spins; spins != nil {
		p.Para("", "", p.Bad("EVENT LIMIT")+fmt.Sprintf(" reached at %s with seed %d: something spins.", phrase.Instant(spins.At), spins.Seed))
	}
}

func writeExpectations(p *textfmt.Page, all []runner.Expectation) {
	if len(all) == 0 {
		return
	}
	p.Blank()
	p.Para("", "", fmt.Sprintf("Expectations: %d of %d hold", len(all)-runner.CountFailed(all), len(all)))
	for _, e := range all {
		verdict := p.Good("ok") + "    "
		if !e.Pass {
			verdict = p.Bad("FAIL") + "  "
		}
		p.Pair("  "+verdict, "        ", textfmt.Clean(e.That), phrase.GotWords(&e))
	}
}

// groupText writes what a report says about one group.
type groupText struct {
	*textfmt.Page
	group      *metrics.Group
	stuckAfter string
	advice     *runner.Advice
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
		return name + " never came to exist: " + neverWords(g)
	case g.State == wire.NoGroup:
		return name + " does not exist any more"
	case g.State == wire.Dead:
		return name + " has no coordinator; its generation was " + phrase.Generation(g.Generation)
	case g.State == wire.PreparingRebalance || g.State == wire.CompletingRebalance:
		name += " is still in " + g.State.String()
	default:
		name += " is " + g.State.String()
	}
	text := name + " in generation " + phrase.Generation(g.Generation) + ", " + metrics.Plural(g.Members, "member")
	if g.Leader.Member == "" {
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
	t.Para("    ", "    ", fmt.Sprintf("%-11s %-9s %s", "at", "took", "why, and whom it stopped"))
	rows := t.alikeRebalances()
	size := func(i int) int { return len(rows[i]) }
	t.Long(len(rows), "rebalance", size, func(i int) {
		t.rebalance(&rows[i][0])
		if more := rows[i][1:]; len(more) > 0 {
			t.Para(textfmt.Indent(26), textfmt.Indent(26), moreWords(more))
		}
	})
}

func (t *groupText) rebalance(r *metrics.Rebalance) {
	t.Para(fmt.Sprintf("    %-11s %-9s ", phrase.Instant(r.At), metrics.Brief(r.For())), textfmt.Indent(26), phrase.RebalanceSentence(r))
}

func (t *groupText) times() {
	t.Para("  ", "    ", fmt.Sprintf("%-21s %14s  %8s  %14s", "Time in state", "total", "share", "longest stay"))
	for _, row := range timesOf(t.group) {
		t.Para("    ", "    ", fmt.Sprintf("%-19s %14s  %8s  %14s", row.State, row.Total, row.Share, row.Longest))
	}
}

// timesOf has a row for each state in which the group was.
func timesOf(g *metrics.Group) []textfmt.TimeRow {
	var rows []textfmt.TimeRow
	for s := wire.NoGroup; s < wire.NumGroupStates; s++ {
		if !g.Visited[s] {
			continue
		}
		name := s.String()
		switch s {
		case wire.NoGroup:
			name = "no such group"
		case wire.Dead: // what Kafka shows of a group that nobody coordinates
			name = "no coordinator"
		}
		share := strconv.FormatFloat(100*g.Share[s], 'f', 1, 64) + " %"
		rows = append(rows, textfmt.TimeRow{State: name, Total: metrics.Brief(g.TimeIn[s]), Share: share, Longest: metrics.Brief(g.Longest[s])})
	}
	return rows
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
	rows := alikeAnomalies(g.Anomalies)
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
			add("... " + metrics.Plural(n-shown, "more line") + " of " + kind.String() + " left out ...")
		}
		rows = rows[n:]
	}
	return f
}

// alikeAnomalies puts those of one kind and one process together, in the order of the first of each.
func alikeAnomalies(list []metrics.Anomaly) [][]metrics.Anomaly {
	type about struct {
		kind metrics.AnomalyKind
		who  string
	}
	var rows [][]metrics.Anomaly
	place := map[about]int{}
	for _, a := range list {
		key := about{a.Kind, a.Who}
		i, ok := place[key]
		if !ok || a.Who == "" {
			i = len(rows)
			rows = append(rows, nil)
			place[key] = i
		}
		rows[i] = append(rows[i], a)
	}
	return rows
}
