package runreport

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"simulate/diff"
	"simulate/internal/phrase"
	"simulate/sim/clock"
	"simulate/sim/metrics"
)

// row is one line of an alignment: some that are the same in both runs, or one that is not.
type row struct {
	same       int // how many are the same in both
	inA, inB   bool
	story      bool   // what only one run has is told at length, not in columns
	write      func() // when it is a single one
	beginsWith string // the instant of the first of several
}

// inColumns reports whether the row is written below the head of the columns.
func (r row) inColumns() bool { return r.same <= 1 && (r.inA && r.inB || !r.story) }

type rows []row

func (all rows) same() bool {
	return !slices.ContainsFunc(all, func(r row) bool { return r.same == 0 })
}

// rowsOf puts what is the same in both runs and stands together into one row.
func rowsOf[T any](pairs []diff.Pair[T], same func(a, b *T) bool, at func(*T) clock.Time, write func(a, b *T)) rows {
	var all rows
	for _, p := range pairs {
		r := row{inA: p.A != nil, inB: p.B != nil, write: func() { write(p.A, p.B) }}
		if r.inA && r.inB && same(p.A, p.B) {
			r.same, r.beginsWith = 1, phrase.Instant(at(p.A))
			if n := len(all) - 1; n >= 0 && all[n].same > 0 {
				all[n].same++
				continue
			}
		}
		all = append(all, r)
	}
	return all
}

// section writes the rows that differ; those between are counted.
func (t *diffText) section(title, noun, head string, all rows) {
	if len(all) == 0 {
		return
	}
	t.Fact(title, rowCounts(all))
	if all.same() {
		return
	}
	if slices.ContainsFunc(all, row.inColumns) {
		t.Para("    ", "    ", head)
	}
	size := func(i int) int { return max(1, all[i].same) }
	t.Long(len(all), noun, size, func(i int) {
		if r := &all[i]; r.same > 1 {
			t.Para("    ", "    ", fmt.Sprintf("... %d identical, starting at %s ...", r.same, r.beginsWith))
			return
		}
		all[i].write()
	})
}

// rowCounts says how much both runs have and how much only one.
func rowCounts(all rows) string {
	var same, moved, onlyA, onlyB int
	for _, r := range all {
		switch {
		case r.same > 0:
			same += r.same
		case r.inA && r.inB:
			moved++
		case r.inA:
			onlyA++
		default:
			onlyB++
		}
	}
	var parts []string
	for _, c := range []struct {
		n    int
		what string
	}{{same, "identical"}, {moved, "changed"}, {onlyA, "only in A"}, {onlyB, "only in B"}} {
		if c.n > 0 {
			parts = append(parts, strconv.Itoa(c.n)+" "+c.what)
		}
	}
	return strings.Join(parts, ", ")
}

func (t *diffText) rebalanceRows() rows {
	same := func(a, b *metrics.Rebalance) bool {
		return a.At == b.At && a.Until == b.Until && phrase.RebalanceSentence(a) == phrase.RebalanceSentence(b)
	}
	return rowsOf(t.diff.Rebalances, same, func(r *metrics.Rebalance) clock.Time { return r.At }, func(a, b *metrics.Rebalance) {
		span := func(r *metrics.Rebalance) (string, string) {
			if r == nil {
				return "-", "-"
			}
			return phrase.Instant(r.At), metrics.Brief(r.For())
		}
		atA, tookA := span(a)
		atB, tookB := span(b)
		writeTimedRow(t.Page, t.span(atA, tookA)+t.span(atB, tookB), bothSentence(a, b))
	})
}

// bothSentence says why a rebalance began, whom it stopped and how it ended; what differs, of each run.
func bothSentence(a, b *metrics.Rebalance) string {
	switch {
	case b == nil:
		return phrase.RebalanceSentence(a)
	case a == nil:
		return phrase.RebalanceSentence(b)
	case phrase.RebalanceSentence(a) == phrase.RebalanceSentence(b):
		return phrase.RebalanceSentence(a)
	}
	text := phrase.RebalanceWords(a)
	if other := phrase.RebalanceWords(b); other != text {
		text += " (in B: " + other + ")"
	}
	for _, words := range []func(*metrics.Rebalance) string{phrase.StoppedWords, phrase.EndingWords} {
		inA, inB := words(a), words(b)
		if inA == inB {
			text += optional("; ", inA)
			continue
		}
		text += optional("; A: ", inA) + optional("; B: ", inB)
	}
	return text
}

func (t *diffText) stuckRows() rows {
	same := func(a, b *metrics.Stuck) bool {
		return slices.Equal(phrase.StuckLines(t.diff.Name, a), phrase.StuckLines(t.diff.Name, b))
	}
	all := rowsOf(t.diff.Stuck, same, func(s *metrics.Stuck) clock.Time { return s.Since }, func(a, b *metrics.Stuck) {
		switch {
		case b == nil:
			writeStory(t.Page, "only in A: ", t.diff.Name, a)
		case a == nil:
			writeStory(t.Page, "only in B: ", t.diff.Name, b)
		default:
			writeTimedRow(t.Page, t.span(phrase.Instant(a.Since), metrics.Brief(a.For()))+t.span(phrase.Instant(b.Since), metrics.Brief(b.For())),
				t.bothStays(a, b))
		}
	})
	for i := range all {
		all[i].story = true
	}
	return all
}

// bothStays says whom a stay waited for in both runs, and what ended it.
func (t *diffText) bothStays(a, b *metrics.Stuck) string {
	text := phrase.StuckState(a)
	if lines := phrase.StuckLines(t.diff.Name, a); len(a.Blocked) > 0 && len(a.Blocked[0].Chain) > 0 {
		waited, _, _ := strings.Cut(lines[1], ";")
		text += "; " + waited
	}
	endA, endB := stayEnd(a), stayEnd(b)
	if endA == endB {
		return text + "; " + endA
	}
	return text + "; A: " + endA + "; B: " + endB
}

func stayEnd(s *metrics.Stuck) string {
	if s.Open {
		return "unfinished at the end"
	}
	return "ended when " + phrase.FreedWords(s)
}

func (t *diffText) evictionRows() rows {
	same := func(a, b *metrics.Eviction) bool {
		return a.At == b.At && phrase.EvictionWords(a) == phrase.EvictionWords(b)
	}
	return rowsOf(t.diff.Evictions, same, func(e *metrics.Eviction) clock.Time { return e.At }, func(a, b *metrics.Eviction) {
		at := func(e *metrics.Eviction) string {
			if e == nil {
				return "-"
			}
			return phrase.Instant(e.At)
		}
		of := a
		if of == nil {
			of = b
		}
		writeTimedRow(t.Page, t.instant(at(a))+t.instant(at(b)), phrase.NameOf(of.Who, of.Member)+": "+phrase.CauseWords(of.Cause))
	})
}
