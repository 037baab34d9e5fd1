package tunereport

import (
	"bytes"
	"slices"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/textfmt"
	"simulate/tuning"
)

// A summary aims at the first height. It gives up more than detail only to stay within the second.
const (
	usualLines = 25
	mostLines  = 28
)

// summary is the part of a report that fits one screen.
type summary struct {
	*tuneView
	tables []*textfmt.Table
	dense  bool // blank lines give way to text
}

// tuneSummary leaves out more and more until the text fits. The verdict and the lines to paste always stay.
func tuneSummary(t *tuning.Tune, headline answer.Finding, o textfmt.TextOptions) []byte {
	s := newSummary(t, headline)
	text := s.render(o)
	for _, step := range []struct {
		above   int
		shorten func()
	}{
		{usualLines, func() { s.dropRows("Outage in a coordinator failover", true) }},
		{usualLines, func() { s.dropRows("Outage in a deployment", true) }},
		{mostLines, func() {
			if t.Production.IsDaily() && t.Production.Better != nil { // the timeouts come second then
				s.keepTexts("Untested", 0)
				s.dropRows("Longest network drop", true)
			}
		}},
		{mostLines, func() { s.keepTexts("Effect", 0) }},
		{mostLines, func() { s.firstSentences("Measure", "") }},
		{mostLines, func() { s.dense = true }},
		{mostLines, func() { s.keepTexts("Untested", 0) }},
		{mostLines, func() { s.keepTexts("Warning", 2) }},
		{mostLines, func() {
			s.dropRows("Outage in a crash", true) // a longer one is the main cost of a change, so it goes last
			s.dropRows("Outage in a deployment", false)
			s.dropRows("Outage in a coordinator failover", false)
		}},
		{mostLines, func() {
			if t.Present != nil {
				s.dropRows("Longest batch", true)
			}
		}},
		{mostLines, func() { s.keepTexts("Warning", 1); s.keepTexts("Remains", 1) }},
		{mostLines, func() { s.firstSentences("Warning", seeVerbose); s.firstSentences("Rollout", seeVerbose) }},
		{mostLines, func() { s.keepTexts("KIP-848", 0) }},
		{mostLines, func() { s.keepTexts("Simpler", 0) }},
		{mostLines, func() { s.dropRows("rebalances", false); s.dropRows("Longest network drop", false) }},
		{mostLines, func() { s.tables = s.tables[:min(1, len(s.tables))] }},
		{mostLines, func() { s.dropRows("Outage in a", false) }},
	} {
		if bytes.Count(text, []byte("\n")) > step.above {
			step.shorten()
			text = s.render(o)
		}
	}
	if s.Brief && !s.dense { // the limits of the ranges take only the room that is left
		s.Advice = append(s.Advice, labels(labelled{"Range", rangeLimits(t)})...)
		if longer := s.render(o); bytes.Count(longer, []byte("\n")) <= mostLines {
			return longer
		}
	}
	return text
}

func newSummary(t *tuning.Tune, headline answer.Finding) *summary {
	s := &summary{tuneView: newTuneView(t, headline)}
	if s.Results != nil && !s.Brief {
		s.tables = append(s.tables, s.Results)
	}
	if s.Survival != nil {
		s.tables = append(s.tables, survivalTable(t, true))
	}
	if s.Protocols != nil {
		s.Advice = append(s.Advice, s.Protocols.Answer...)
	}
	for _, label := range []string{"Cost", "Safe", "Margin", "Untested"} {
		s.keepTexts(label, 0)
	}
	// A scenario without pauses is the usual reason to keep a long session timeout.
	if s.Brief {
		s.Advice = append(s.Advice, labels(labelled{"Untested", []string{t.Production.UndecidedSession}})...)
	}
	s.edit("Measure", func(texts []string) []string { return texts[:1] })
	return s
}

func (s *summary) render(o textfmt.TextOptions) []byte {
	p := &textfmt.Page{Color: o.Color}
	writeOpening(p, s.tuneView)
	for _, table := range s.tables {
		p.Blank()
		p.Table(*table)
	}
	writeLabelled(p, s.Advice)
	writeNext(p, o.Next)
	if s.dense {
		return textfmt.Squeeze(p.Bytes(), mostLines)
	}
	return p.Bytes()
}

// edit changes the texts of a label, and removes the label if none is left.
func (s *summary) edit(label string, change func([]string) []string) {
	for _, list := range []*[]labelled{&s.Beside, &s.Advice} {
		for i, l := range *list {
			if l.Label == label {
				(*list)[i].Texts = change(l.Texts)
			}
		}
		*list = labels(*list...)
	}
}

func (s *summary) keepTexts(label string, n int) {
	s.edit(label, func(texts []string) []string {
		if len(texts) > n && n > 0 {
			texts[n-1] = strings.TrimSuffix(texts[n-1], seeVerbose) + seeVerbose
		}
		return texts[:min(n, len(texts))]
	})
}

const seeVerbose = " See --verbose for more."

func (s *summary) firstSentences(label, hint string) {
	s.edit(label, func(texts []string) []string {
		if first, _, more := strings.Cut(texts[0], ". "); more {
			return []string{first + "." + hint}
		}
		return texts
	})
}

// dropRows removes the rows whose label has a prefix. With onlyUnchanged, it keeps those in which the settings differ.
func (s *summary) dropRows(prefix string, onlyUnchanged bool) {
	for _, table := range s.tables {
		table.Rows = slices.DeleteFunc(table.Rows, func(row []string) bool {
			return strings.HasPrefix(row[0], prefix) && (!onlyUnchanged || row[1] == row[len(row)-1])
		})
	}
}

// writeNext ends a summary.
func writeNext(p *textfmt.Page, next string) {
	p.Blank()
	p.WriteString(next)
}
