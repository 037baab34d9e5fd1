package logs

import (
	"bytes"

	"simulate/incident/logs/internal/envelope"
)

// cutOff reads the last record of a source where that ends in the middle of it, so early in its message that no template finds
// it: when what is left begins only one message that the library has, it is taken for that. It counts as cut, and the source
// says what it was taken for. One of which nobody can tell what it began to say counts as cut where a bracket or a quote is
// open. A line that stands before others is never read so: it says what it says.
func (f *feed) cutOff(r *envelope.Record, e *Event) bool {
	if !f.lines.torn && !f.openQuote() {
		return false
	}
	rest, as := f.finder.Completion(r)
	if as == "" {
		if !balanced(r.Text) || f.openQuote() {
			f.lines.cut++
			f.source.CutAt = r.Place.Line
		}
		return false
	}
	r.Text, r.Start = append(bytes.Clone(r.Text), rest...), 0
	if !f.event(r, e) || e.Group == "" || e.Client == "" || e.At == NoTime {
		return false
	}
	f.lines.cut++
	f.source.CutAt, f.source.CutAs = r.Place.Line, as
	return true
}

// openQuote reports whether the last line of the input has a quote that is not closed.
func (f *feed) openQuote() bool {
	quotes := bytes.Count(f.line, []byte{'"'}) - bytes.Count(f.line, []byte(`\"`))
	return quotes%2 == 1 && !f.source.Reversed
}
