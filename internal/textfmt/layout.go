package textfmt

import (
	"slices"
	"strings"
)

// labelWidth is the column in which the text of a labelled paragraph starts.
const labelWidth = 9

// Labelled writes a label and, beside it, each text as a wrapped paragraph. It skips empty texts.
func (p *Page) Labelled(label string, texts ...string) {
	first := label + Indent(max(1, labelWidth-Columns(label)))
	for _, text := range texts {
		if text != "" {
			p.Para(first, Indent(labelWidth), text)
			first = Indent(labelWidth)
		}
	}
}

// Command writes a shell command after a prefix. It breaks lines with a backslash and only between parts, so that the
// command can be pasted. The caller quotes the parts (see ShellWord).
func (p *Page) Command(prefix string, parts ...string) {
	line := prefix
	for i, part := range parts {
		room := Width
		if i < len(parts)-1 {
			room -= len(` \`)
		}
		switch {
		case i == 0:
			line += part
		case Columns(line)+1+Columns(part) > room:
			p.Line(line + ` \`)
			line = "  " + part
		default:
			line += " " + part
		}
	}
	p.Line(line)
}

// Table is a table of text cells. A cell may contain line breaks.
type Table struct {
	Head   []string
	Rows   [][]string
	Align  string // one letter a column, 'l' or 'r'; further columns are right-aligned
	Indent int
}

const (
	columnGap = 2
	minColumn = 12 // columns are not wrapped to less than this
)

// Table writes a table. If it is wider than the page, its widest columns are wrapped.
func (p *Page) Table(t Table) {
	widths := t.widths()
	t.writeRow(p, t.Head, widths)
	for _, row := range t.Rows {
		t.writeRow(p, row, widths)
	}
}

func (t *Table) widths() []int {
	var widths, words []int
	for _, row := range append([][]string{t.Head}, t.Rows...) {
		for i, cell := range row {
			if i == len(widths) {
				widths, words = append(widths, 0), append(words, minColumn)
			}
			for word := range strings.FieldsSeq(cell) {
				words[i] = max(words[i], Columns(word))
			}
			for line := range strings.SplitSeq(cell, "\n") {
				widths[i] = max(widths[i], Columns(line))
			}
		}
	}
	for i := range widths {
		if i >= len(t.Align) || t.Align[i] != 'l' { // a figure and its interval count as one word
			words[i] = widths[i]
		}
	}
	t.shrink(widths, words) // a word is cut only if wrapping is not enough
	t.shrink(widths, slices.Repeat([]int{minColumn}, len(widths)))
	return widths
}

// shrink narrows the widest columns until the table fits or all are at their minimum.
func (t *Table) shrink(widths, minimum []int) {
	for {
		total, widest := t.Indent-columnGap, -1
		for i, w := range widths {
			total += w + columnGap
			if w > minimum[i] && (widest < 0 || w > widths[widest]) {
				widest = i
			}
		}
		if total <= Width || widest < 0 {
			return
		}
		widths[widest]--
	}
}

func (t *Table) writeRow(p *Page, row []string, widths []int) {
	cells, height := make([][]string, len(row)), 0
	for i, cell := range row {
		cells[i] = wrap(cell, widths[i])
		height = max(height, len(cells[i]))
	}
	for n := range height {
		parts := make([]string, len(row))
		for i, lines := range cells {
			if n < len(lines) {
				parts[i] = lines[n]
			}
			pad := Indent(max(0, widths[i]-Columns(parts[i])))
			if i < len(t.Align) && t.Align[i] == 'l' {
				parts[i] += pad
			} else {
				parts[i] = pad + parts[i]
			}
		}
		p.Line(Indent(t.Indent) + strings.Join(parts, Indent(columnGap)))
	}
}

// wrap breaks a cell into lines of at most width columns.
func wrap(cell string, width int) []string {
	const hang = "   " // below the letter of an option
	lettered := strings.Index(cell, ") ") == 1
	var lines []string
	for text := range strings.SplitSeq(cell, "\n") {
		for i, word := range pieces(text, width) {
			if last := len(lines) - 1; i > 0 && Columns(lines[last])+1+Columns(word) <= width {
				lines[last] += " " + word
			} else if i > 0 && lettered && len(hang)+Columns(word) <= width {
				lines = append(lines, hang+word)
			} else {
				lines = append(lines, word)
			}
		}
	}
	return lines
}
