package runreport

import (
	"fmt"
	"io"
	"strings"

	"simulate/diff"
	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// Diff writes what two runs have in common and in what they differ, for people, at 80 columns.
func Diff(w io.Writer, r diff.Result, c answer.Comparison, o textfmt.TextOptions) error {
	p := textfmt.Page{Color: o.Color, All: o.All}
	if o.Next != "" && !o.All {
		writeComparison(&p, &r, c)
		p.Blank()
		p.Line("Add --verbose for details.")
		p.WriteString(o.Next)
	} else {
		writeDiff(&p, &r, c)
	}
	_, err := w.Write(p.Bytes())
	return err
}

// writeComparison writes the verdict, the key figures and which runs they are from.
func writeComparison(p *textfmt.Page, r *diff.Result, c answer.Comparison) {
	if r.Same() {
		p.Para("", "", p.Good("IDENTICAL")+": A and B have the same events and metrics")
	} else {
		p.Para("", "  ", "DIFFERENT: "+c.Headline)
		p.Blank()
		p.Table(textfmt.Table{Head: []string{"One run each", "A", "B"}, Align: "l", Rows: c.Figures})
	}
	p.Blank()
	if c.Rollout != "" {
		p.Para("", "", c.Rollout)
	}
	for _, warning := range c.Warnings {
		p.Para("", "", warning)
	}
	if c.Rollout != "" || c.Warnings != nil {
		p.Blank()
	}
	writeSide(p, "A", &r.A)
	writeSide(p, "B", &r.B)
	if a, b := r.A.Header.StuckAfter, r.B.Header.StuckAfter; a != b {
		p.Para("   ", "   ", "Stuck threshold: "+metrics.Duration(a)+" in A, "+metrics.Duration(b)+" in B")
	}
	if c.RestsOn != "" {
		p.Para("", "", c.RestsOn)
	}
}

func writeDiff(p *textfmt.Page, r *diff.Result, c answer.Comparison) {
	if writeComparison(p, r, c); r.Same() {
		return
	}
	p.Blank()
	writeParting(p, r)
	for i := range r.Groups {
		d := diffText{Page: p, diff: &r.Groups[i]}
		d.write()
	}
}

// writeSide says which run a side is.
func writeSide(p *textfmt.Page, letter string, s *diff.Side) {
	name, first, rest := textfmt.Clean(s.Name), letter+"  ", textfmt.Indent(3)
	if s.Header.Scenario != s.Name {
		name += ": " + textfmt.Clean(s.Header.Scenario)
	}
	p.Para(first, rest, fmt.Sprintf("%s  seed %d  Kafka %s  %s  trace %s",
		name, s.Header.Seed, textfmt.Clean(s.Header.Kafka), metrics.Duration(s.Header.Duration), s.Digest))
	if len(s.Changes) > 0 {
		p.Para(rest, rest, "with "+textfmt.Clean(strings.Join(s.Changes, ", ")))
	}
	if s.Summary.Skipped > 0 { // a trace records the skips, not the setting
		p.Para(rest, rest, phrase.Skipped(&s.Summary, ""))
	}
	if cut := s.Cut(); cut != "" {
		p.Para(rest, rest, p.Bad(strings.ToUpper(textfmt.Clean(cut)))+" at "+phrase.Instant(s.Summary.To)+": its metrics end there")
	}
}

func writeParting(p *textfmt.Page, r *diff.Result) {
	part := r.Parting
	switch {
	case r.SameEvents():
		p.Para("", "", "A and B have the same events; only their metrics differ.")
		return
	case part == nil:
		p.Para("", "", "A and B differ only in settings, random values (such as member IDs) or the order of "+
			"simultaneous events.")
		return
	}
	after := "at their first event"
	if part.Alike > 0 {
		after = "after " + metrics.Plural(part.Alike, "matching event")
	}
	p.Para("", "", "A and B diverge "+after+":")
	p.Para("  A  ", textfmt.Indent(17), happeningLine(part.A))
	p.Para("  B  ", textfmt.Indent(17), happeningLine(part.B))
	if sameWords(part) {
		p.Para("  ", "  ", "Trace fields that differ: "+textfmt.ListedTo(8, part.DifferIn)+".")
	}
}

// happeningLine is when and what, in two columns.
func happeningLine(e *trace.Event) string {
	when := "-"
	if e != nil {
		when = phrase.Instant(e.At)
	}
	return fmt.Sprintf("%-11s %s", when, phrase.EventWords(e))
}

func sameWords(part *diff.Parting) bool { return happeningLine(part.A) == happeningLine(part.B) }

// diffText writes one group of two runs.
type diffText struct {
	*textfmt.Page
	diff *diff.Group
	timeColumns
}

func (t *diffText) write() {
	t.Blank()
	name := "Group " + textfmt.Short(t.diff.Name)
	switch {
	case !t.diff.InB:
		name += " (only in A)"
	case !t.diff.InA:
		name += " (only in B)"
	}
	rebalances, stuck, evictions := t.rebalanceRows(), t.stuckRows(), t.evictionRows()
	if len(t.diff.Numbers) == 0 && rebalances.same() && stuck.same() && evictions.same() {
		t.Para("", "", name+" is the same in both")
		return
	}
	t.Para("", "", name)
	t.numbers()
	fitPairs(t.diff.Rebalances, func(r *metrics.Rebalance) { t.fit(r.At, r.For()) })
	fitPairs(t.diff.Stuck, func(s *metrics.Stuck) { t.fit(s.Since, s.For()) })
	fitPairs(t.diff.Evictions, func(e *metrics.Eviction) { t.fit(e.At, 0) })
	spans := t.span("at in A", "took") + t.span("at in B", "took")
	t.section("Rebalances", "rebalance", spans+"trigger", rebalances)
	t.section("Stuck", "wait", spans+"state and cause", stuck)
	t.section("Evicted", "eviction", t.instant("at in A")+t.instant("at in B")+"member and cause", evictions)
}
