package reproreport

import (
	"io"
	"regexp"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/textfmt"
	"simulate/reports/internal/cifmt"
	"simulate/reproduce"
)

// Markdown writes the verdict, the cause, the table of fixes and what they rest on.
func Markdown(w io.Writer, r reproduce.Reproduction, a answer.Incident) error {
	p := &page{room: rooms[0], r: &r, a: a, markdown: &cifmt.Markdown{}}
	word, text, _ := strings.Cut(headline(&r, &a), ": ")
	p.markdown.Verdict(word, text)
	p.findings()
	_, err := io.WriteString(w, p.markdown.String())
	return err
}

var continuation = regexp.MustCompile(`\\\n *`)

// Labelled writes the first text after the label. In Markdown, the others follow as a list.
func (p *page) Labelled(label string, texts ...string) {
	if p.markdown == nil {
		p.Page.Labelled(label, texts...)
		return
	}
	prefix := "\n"
	if label != "" {
		prefix += "**" + label + "**: "
	}
	// A properties line that is continued to fit a terminal stays one item.
	texts = strings.Split(continuation.ReplaceAllString(strings.Join(texts, "\n"), ""), "\n")
	for _, text := range texts {
		if text = strings.TrimSpace(text); text != "" {
			p.markdown.Line(prefix + cifmt.Inert(text))
			prefix = "- "
		}
	}
}

// table writes a table and the notes below it.
func (p *page) table(t textfmt.Table, notes []string) {
	if p.markdown != nil {
		p.markdown.Table(t)
		p.Labelled("", notes...)
		return
	}
	p.Table(t)
	for _, note := range notes {
		p.Para("", "  ", note)
	}
}
