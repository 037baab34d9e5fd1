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
	v, findings := sweepVerdict(&s, true)
	m.Line("")
	m.Verdict(v.Word, v.Text)
	for _, text := range findings {
		m.Paragraph(text)
	}
	if s.Question != "" {
		m.Paragraph(s.Question)
	}
	m.Paragraph(sweepPlan(&s) + ", " + sweepSeeds(&s) + ", Kafka " + s.Kafka + ", " + sweepLength(&s) + ".")
	if rows := impactRows(&s); rows != nil {
		markdownSweptTable(&m, &s, impactHeading, rows)
	}
	for i := range s.Metrics {
		c := sweepScaleOf(&s, i)
		markdownSweptTable(&m, &s, sweepHeading(&s, i, &c), sweepRows(&s, i, &c))
	}
	m.Line("")
	for _, note := range sweepNotes(&s) {
		m.Line("- " + cifmt.Inert(note))
	}
	_, err := io.WriteString(w, m.String())
	return err
}

func markdownSweptTable(m *cifmt.Markdown, s *tuning.SweepResult, heading string, rows [][]string) {
	m.Line("")
	m.Line("### " + cifmt.Inert(heading))
	m.Line("")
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
func markdownRow(m *cifmt.Markdown, cells []string) {
	m.Line("| " + strings.ReplaceAll(strings.Join(cells, " | "), "\n", " ") + " |")
}
