package cifmt

import (
	"fmt"
	"strings"

	"simulate/internal/textfmt"
)

type Markdown struct{ strings.Builder }

func (m *Markdown) Line(s string) { m.WriteString(s + "\n") }

// Verdict writes the first line of a report. The word is our own.
func (m *Markdown) Verdict(word, text string) { m.Line("**" + word + "**: " + Inert(text)) }

// Paragraph writes plain text after a blank line.
func (m *Markdown) Paragraph(text string) { m.Line("\n" + Inert(text)) }

// Table writes a table of plain text after a blank line.
func (m *Markdown) Table(t textfmt.Table) {
	row := func(cells []string) {
		for _, cell := range cells {
			m.WriteString("| " + Inert(strings.ReplaceAll(cell, "\n", " ")) + " ")
		}
		m.Line("|")
	}
	m.Line("")
	row(t.Head)
	for i := range t.Head {
		if i < len(t.Align) && t.Align[i] == 'l' {
			m.WriteString("|---")
		} else {
			m.WriteString("|---:")
		}
	}
	m.Line("|")
	for _, cells := range t.Rows {
		row(cells)
	}
}

// Code sets a text in the type of code. It is no code span of Markdown, which a backquote would end.
func Code(s string) string { return "<code>" + references(s, "") + "</code>" }

// Inert writes a text so that nobody finds anything in it: no tag, link or emphasis, and no mention, which GitHub looks
// for after all that.
func Inert(s string) string { return references(s, "&#8203;") }

// references writes what may mean something in Markdown or HTML as character references, and something that has no width
// after what begins a mention.
func references(s, after string) string {
	var b strings.Builder
	before := ' '
	for _, r := range textfmt.Clean(s) {
		link := r == '.' && (before == 'w' || before == 'W') // "www."
		before = r
		if !link && (r > '~' || strings.ContainsRune(harmless, r)) {
			b.WriteRune(r)
			continue
		}
		fmt.Fprintf(&b, "&#%d;", r)
		if r == '@' || r == '#' {
			b.WriteString(after)
		}
	}
	return b.String()
}

const harmless = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 -.,;()=/'\""
