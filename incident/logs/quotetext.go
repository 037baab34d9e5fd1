package logs

import (
	"bytes"
	"io"
	"regexp"
	"slices"
	"strings"

	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/export"
	"simulate/incident/logs/internal/messages"
)

// quoteExport finds records by splitting an export again.
func (r *Reader) quoteExport(source *Source, plain io.Reader, places []Place, quotes map[Place]string) {
	wanted := map[int32]Place{}
	for _, p := range places {
		wanted[p.Record] = p
	}
	// The first pass has already reported any error.
	_ = source.format.Split(plain, func(record export.Record) bool {
		if p, ok := wanted[record.Number]; ok {
			quotes[p] = r.firstMessage(source, record.Text)
			delete(wanted, record.Number)
		}
		return len(wanted) > 0
	})
}

// firstMessage returns the message of the record with which text starts.
func (r *Reader) firstMessage(source *Source, text []byte) string {
	f := r.feedOf(&stream{source: source}, nil)
	f.lines = &lines{buffer: text, end: len(text), failed: io.EOF}
	f.line, _ = f.lines.next()
	if !f.begin() {
		return f.shown(&f.current)
	}
	for range maxWrapped {
		var err error
		if f.line, err = f.lines.next(); err != nil || !f.belongs() {
			break
		}
	}
	h := &f.held
	f.join(h)
	// brod names the member on one line and the event on the next.
	if len(h.More) > 0 && bytes.HasSuffix(h.Text, []byte("):")) {
		h.Text = slices.Concat(h.Text, []byte(" "), bytes.TrimSpace(h.More[0]))
	}
	return f.shown(h)
}

var (
	nextField = regexp.MustCompile(`\t|["'], ?["'][\w@.-]+["']: ?`)
	lastField = regexp.MustCompile(` +(?:[\w.-]+=(?:"[^"]*"|(?:Bearer |Basic )?[^\s,(){}\[\]]*)|\{[\w.-]+=[^{}]*\}|\[[\w.-]+=[^\[\]]*\])$`)
)

// shown returns the text of a record for reports. Fields can hold secrets. Unwrap has removed those of structured
// records; this removes what looks like fields around a plain-text message.
func (f *feed) shown(r *envelope.Record) string {
	probe := envelope.Record{Text: r.Text[:min(len(r.Text), maxText)], Fields: r.Fields, More: r.More}
	at, understood := f.finder.Find(&probe, &f.scratch)
	text := probe.Text
	if at >= 0 {
		if bytes.ContainsAny(text[at:], "\t\"'") {
			if m := nextField.FindIndex(text[at:]); m != nil {
				text = text[:at+m[0]]
			}
		}
		if bytes.IndexByte(text[at:], '=') >= 0 {
			text = f.withoutLastFields(probe, text, at, understood)
		}
		if begin := envelope.ContextBefore(text, at); bytes.ContainsAny(text[:begin], "=\t{") {
			text = bytes.TrimPrefix(text[begin:], []byte("] ")) // the end of "[GroupId=name]"
		}
	}
	return strings.ToValidUTF8(string(text[:min(len(text), maxShown)]), "\uFFFD")
}

// withoutLastFields removes trailing key=value pairs that the event in f.scratch was not read from.
func (f *feed) withoutLastFields(probe envelope.Record, text []byte, at int, understood bool) []byte {
	event := messages.FieldsOf(&f.scratch)
	for {
		m := lastField.FindIndex(text[at:])
		if m == nil {
			return text
		}
		probe.Text = text[:at+m[0]]
		if _, ok := f.finder.Find(&probe, &f.scratch); understood && (!ok || messages.FieldsOf(&f.scratch) != event) {
			return text
		}
		text = text[:at+m[0]]
	}
}
