package tunereport

import (
	"io"
	"strings"

	"simulate/reports/internal/cifmt"
	"simulate/tuning"
)

// SweepMarkdown writes a sweep as Markdown, for a page or a comment: a table for each metric with a row for each point.
func SweepMarkdown(w io.Writer, s tuning.SweepResult) error {
	m := cifmt.Markdown{}
	m.Line("## simulate sweep: " + cifmt.Inert(s.Scenario))
	v, findings := sweepVerdict(&s)
	m.Line("")
	m.Line("**" + v.Word + "**: " + cifmt.Inert(v.Text))
	for _, text := range findings {
		m.Line("")
		m.Line(cifmt.Inert(text))
	}
	if s.Question != "" {
		m.Line("")
		m.Line(cifmt.Inert(s.Question))
	}
	m.Line("")
	m.Line(cifmt.Inert(sweepPlan(&s) + ", " + sweepSeeds(&s) + ", Kafka " + s.Kafka + ", " + sweepLength(&s) + "."))
	for i := range s.Metrics {
		markdownSweptMetric(&m, &s, i)
	}
	m.Line("")
	for _, note := range sweepNotes(&s) {
		m.Line("- " + cifmt.Inert(note))
	}
	_, err := io.WriteString(w, m.String())
	return err
}

func markdownSweptMetric(m *cifmt.Markdown, s *tuning.SweepResult, metric int) {
	c := sweepScaleOf(s, metric)
	m.Line("")
	m.Line("### " + cifmt.Inert(sweepHeading(s, metric, &c)))
	m.Line("")
	rows := sweepRows(s, metric, &c)
	heads := make([]string, len(s.Params))
	for i, key := range s.Params {
		heads[i] = cifmt.Code(key)
	}
	markdownRow(m, append(heads, rows[0]...))
	m.Line(strings.Repeat("|---", len(s.Params)) + strings.Repeat("|---:", len(rows[0])) + "|")
	for i, row := range rows[1:] {
		var values []string
		for _, v := range s.Cells[i].Values {
			values = append(values, cifmt.Inert(v))
		}
		markdownRow(m, append(values, row...))
	}
}

// markdownRow writes a row of a table.
func markdownRow(m *cifmt.Markdown, cells []string) { m.Line("| " + strings.Join(cells, " | ") + " |") }
