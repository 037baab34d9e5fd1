package runreport

import (
	"io"
	"strings"

	"simulate/diff"
	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/reports/internal/cifmt"
)

// DiffMarkdown writes the verdict, the key figures and which runs they are from.
func DiffMarkdown(w io.Writer, r diff.Result, c answer.Comparison) error {
	var m cifmt.Markdown
	if r.Same() {
		m.Verdict("IDENTICAL", "A and B have the same events and metrics")
	} else {
		m.Verdict("DIFFERENT", c.Headline)
		m.Table(textfmt.Table{Head: []string{"One run each", "A", "B"}, Align: "l", Rows: c.Figures})
	}
	for _, side := range []*diff.Side{&r.A, &r.B} {
		text := sideTitle(&r, side)
		if cut := side.Cut(); cut != "" {
			text += ". " + strings.ToUpper(cut) + " at " + phrase.Instant(side.Summary.To) + ": its metrics end there"
		}
		m.Paragraph(text)
	}
	if c.Rollout != "" {
		m.Paragraph(c.Rollout)
	}
	for _, warning := range c.Warnings {
		m.Paragraph(warning)
	}
	if c.RestsOn != "" {
		m.Paragraph(c.RestsOn)
	}
	_, err := io.WriteString(w, m.String())
	return err
}
