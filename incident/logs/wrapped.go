package logs

import (
	"bytes"
	"regexp"
	"strings"
	"unicode/utf8"

	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/timestamp"
	"simulate/sim/trace"
)

// wrapping describes how a terminal, a mail client or a ticket system broke the lines of a source.
type wrapping struct {
	width int  // 0: the source does not look wrapped
	hard  bool // lines break at the last column, not at a space
}

const (
	minWrap    = 40 // columns
	maxWrap    = 320
	maxWrapped = 24 // continuation lines of one record
)

func widthOf(line []byte) int {
	if line = bytes.TrimRight(line, " \r\n"); len(line) > 2*maxWrap {
		return len(line) // too long for the exact width to matter
	}
	return utf8.RuneCount(line)
}

// overflows reports whether the first word of next did not fit on a line of the given width.
func (w wrapping) overflows(width int, next []byte) bool {
	if w.hard {
		return width >= w.width-1
	}
	word, _, _ := bytes.Cut(bytes.TrimSpace(next), []byte(" "))
	return w.width > 0 && width+1+len(word) >= w.width
}

// detectWrapping checks whether most lines without a timestamp follow a full line.
func detectWrapping(head []byte) (w wrapping) {
	for line := range bytes.Lines(head) {
		if bytes.Contains(bytes.TrimSpace(line), []byte(" ")) {
			if w.width = max(w.width, widthOf(line)); w.width > maxWrap {
				return wrapping{}
			}
		}
	}
	var unstamped, overflowing, full, previous int
	for line := range bytes.Lines(head) {
		if _, ok := timestamp.LastStamp(line); !ok && previous > 0 && widthOf(line) > 0 && line[0] != '\t' {
			unstamped++
			if w.overflows(previous, line) {
				overflowing++
			}
			if previous >= w.width-1 {
				full++
			}
		}
		previous = widthOf(line)
	}
	if w.width < minWrap || overflowing < 2 || overflowing*2 <= unstamped {
		return wrapping{}
	}
	w.hard = full*10 >= overflowing*8
	return w
}

// continues reports whether a line that looks like a message of its own is the rest of the held record.
func (f *feed) continues(line []byte) bool {
	h := &f.held
	if !h.Inner || f.current.Level() > 0 || len(h.Fields) > 0 || len(h.More) >= maxWrapped || line[0] == '\t' {
		return false
	}
	if f.source.wrapping.overflows(f.width(len(h.More)), line) {
		return !exceptionLine.Match(line)
	}
	return len(h.More) == 0 && endsInContext.Match(h.Text)
}

var (
	endsInContext = regexp.MustCompile(`\[(?:GroupCoordinator|Consumer|Worker)\b[^\]]*\]?:?$`)
	exceptionLine = regexp.MustCompile(`^ *(?:Caused by: )?[\w.$]+(?:Exception|Error):`)
)

// width returns the width of the held record's nth line, or 0 if that is not a line of the source.
func (f *feed) width(n int) int {
	if len(f.widths) != len(f.held.More)+1 {
		return 0
	}
	return f.widths[n]
}

// join restores a wrapped record. It tries breaks at spaces and breaks within words, and keeps the text that
// parses best. A line that adds nothing is joined only if the line before it was full or visibly unfinished.
func (f *feed) join(r *envelope.Record) {
	if len(r.More) == 0 || bytes.HasPrefix(r.More[0], []byte("\t")) {
		return
	}
	w := f.source.wrapping
	best, used, most := r.Text, 0, f.detail(r, r.Text, 0)
	for _, hard := range []bool{w.hard, !w.hard} {
		text, wrapped := bytes.Clone(r.Text), hard == w.hard
		for n, line := range r.More[:min(len(r.More), maxWrapped)] {
			if bytes.HasPrefix(line, []byte("\t")) {
				break
			}
			unfinished := !balanced(text) || bytes.HasSuffix(text, []byte(","))
			wrapped = wrapped && (unfinished || w.overflows(f.width(n), line) && !exceptionLine.Match(line))
			if line = r.Unindented(line); f.brokeAtSpace(text, n, hard) {
				text, line = append(text, ' '), bytes.TrimLeft(line, " ")
			}
			text = append(text, line...)
			if detail := f.detail(r, text, n+1); detail > most || wrapped && detail > 0 && detail >= most-freeText {
				best, used, most = text, n+1, max(most, detail)
			}
		}
	}
	r.Text, r.More = best, r.More[used:]
}

// brokeAtSpace reports whether a space was lost after text, which ends with the held record's nth line.
func (f *feed) brokeAtSpace(text []byte, n int, hard bool) bool {
	w := f.source.wrapping
	switch {
	case hard && w.hard:
		return f.width(n) < w.width
	case hard:
		return n == 0 && f.held.Padded || f.width(n) != f.width(0)
	}
	last := text[bytes.LastIndexByte(text, ' ')+1:]
	hyphenated := len(last) > 1 && last[len(last)-1] == '-' && last[len(last)-2] != '-'
	tooLong := w.width > 0 && f.width(n) == w.width && len(last) >= w.width
	return !hyphenated && !tooLong
}

// freeText is what a reading loses when its reason is not one of the known ones.
const freeText = 1

// detail scores how much of a text is understood, given that it includes the record's first joined continuation
// lines. It is 0 if the text is no known message.
func (f *feed) detail(r *envelope.Record, text []byte, joined int) int {
	const perField = 2 * freeText
	e := &f.scratch
	if _, ok := f.finder.Find(&envelope.Record{Text: text, Fields: r.Fields, More: r.More[joined:]}, e); !ok {
		return 0
	}
	isName := func(s string) bool { return s != "" && !strings.Contains(s, " ") }
	score := perField
	for _, known := range []bool{
		isName(e.Group), isName(e.Client), isName(string(e.Member)), isName(string(e.Other)), !strings.Contains(string(e.Instance), " "),
		e.Broker != Unknown, e.Partition != Unknown, e.Generation != Unknown, e.Members != Unknown, e.Static != Unknown,
		e.Reason != trace.NoReason && e.Reason != trace.OtherReason, e.For != 0, e.Details != nil, len(e.Partitions) > 0, balanced(text),
	} {
		if known {
			score += perField
		}
	}
	if strings.Contains(e.Text, " ") && bytes.Contains(text, []byte(e.Text)) {
		score -= freeText
	}
	return score
}
