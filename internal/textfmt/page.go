package textfmt

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"
)

const Width = 80

// Page is text with lines of at most 80 columns where words allow.
type Page struct {
	bytes.Buffer
	Color bool
	All   bool // write long lists in full
}

func (p *Page) Blank() { p.WriteByte('\n') }

// Para writes text after a first indent and breaks it between words; the lines that follow begin with
// the other one. A word that is longer than a line is cut.
func (p *Page) Para(first, rest, text string) {
	line := first
	bare := true // nothing but the indent so far
	for _, word := range pieces(text, Width-Columns(rest)) {
		switch {
		case bare:
			line += word
		case Columns(line)+Columns(word)+1 > Width:
			p.Line(line)
			line = rest + strings.TrimLeft(word, " ")
		default:
			line += " " + word
		}
		bare = false
	}
	p.Line(line)
}

// Pair writes a left and a right text in one line, the right one in its own column, or in two lines.
func (p *Page) Pair(first, rest, left, right string) {
	const column = 52
	if gap := column - Columns(first+left); gap > 0 && column+Columns(right) <= Width {
		p.Line(first + left + strings.Repeat(" ", gap) + right)
		return
	}
	p.Para(first, rest, left)
	p.Para(rest, rest, right)
}

func (p *Page) Line(s string) {
	p.WriteString(strings.TrimRight(s, " "))
	p.WriteByte('\n')
}

// pieces splits a text at its blanks and cuts words that are wider than most.
func pieces(text string, most int) []string {
	var list []string
	for word := range strings.SplitSeq(text, " ") {
		for Columns(word) > most {
			cut := len(string([]rune(word)[:most]))
			if dot := strings.LastIndexByte(word[:cut], '.'); dot >= cut/2 { // a setting reads better in its parts
				cut = dot + 1
			}
			list = append(list, word[:cut])
			word = word[cut:]
		}
		list = append(list, word)
	}
	return list
}

func Indent(n int) string { return strings.Repeat(" ", n) }

// Escape sequences of ANSI terminals.
const (
	Red   = "\x1b[31m"
	Green = "\x1b[32m"
	Amber = "\x1b[33m"
	Bold  = "\x1b[1m"
	Plain = "\x1b[0m"
)

func (p *Page) Bad(s string) string  { return p.painted(Red, s) }
func (p *Page) Good(s string) string { return p.painted(Green, s) }

// Warn and Strong mark a warning, and text to copy.
func (p *Page) Warn(s string) string   { return p.painted(Amber, s) }
func (p *Page) Strong(s string) string { return p.painted(Bold, s) }

func (p *Page) painted(color, s string) string {
	if !p.Color {
		return s
	}
	return color + s + Plain
}

// Columns counts the columns of a text, escape sequences aside.
func Columns(s string) int {
	for _, sequence := range []string{Red, Green, Amber, Bold, Plain} {
		s = strings.ReplaceAll(s, sequence, "")
	}
	return utf8.RuneCountInString(s)
}

// TextOptions says how Text writes.
type TextOptions struct {
	Color bool // colour for verdicts; the words say the same
	All   bool // every line of long lists, not only the first and the last ones

	// Next is the closing text of a one-screen summary, such as the next command. If it is set and All is not, the
	// report of a run or a comparison is only that summary.
	Next string
}

// Squeeze removes as many blank lines as a text must lose to fit a height, or all of them. Those nearest to its ends go first,
// because the ones in the middle separate its tables.
func Squeeze(text []byte, height int) []byte {
	blank := []byte("\n\n")
	for bytes.Count(text, blank[:1]) > height && bytes.Contains(text, blank) {
		at := bytes.LastIndex(text, blank)
		if first := bytes.Index(text, blank); first < len(text)-at {
			at = first
		}
		text = slices.Concat(text[:at], text[at+1:])
	}
	return text
}
