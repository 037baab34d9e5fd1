// Package envelope separates a log message from what loggers, shippers and exports put around it.
package envelope

import (
	"bytes"

	"simulate/incident/logs/internal/timestamp"
)

// Limits of what is kept of one record.
const (
	maxMore      = 128      // lines that follow its first one; a Java consumer lists its settings in about 100
	maxMoreBytes = 64 << 10 // of these
)

// Field is a key of a record in JSON and its value as text; nested keys are joined by dots.
type Field struct{ Key, Value string }

// Unindented takes off what a line that follows is indented by: as the first one is, or by more than a blank.
func (r *Record) Unindented(line []byte) []byte {
	line = bytes.TrimPrefix(line, bytes.Repeat([]byte{' '}, r.Indent))
	if bytes.HasPrefix(line, []byte("  ")) {
		line = bytes.TrimLeft(line, " ")
	}
	return line
}

// Level says how near to a text its stamp is.
func (r *Record) Level() int {
	switch {
	case r.Inner:
		return 2
	case r.Outer:
		return 1
	}
	return 0
}

// OnlyStamp: it is the line that Kibana puts before a record.
func (r *Record) OnlyStamp() bool {
	s, ok := timestamp.LastStamp(r.Text)
	return ok && len(bytes.TrimSpace(r.Text[:s.At]))+len(bytes.TrimSpace(r.Text[s.End:])) <= 2
}

// Keep copies what is part of a line that is about to go.
func (r *Record) Keep() {
	r.buffer = append(append(r.buffer[:0], r.Tag...), r.Text...)
	r.Tag, r.Text = r.buffer[:len(r.Tag):len(r.Tag)], r.buffer[len(r.Tag):]
}

// Add appends a line that follows.
func (r *Record) Add(line []byte) {
	if len(line) > 0 && len(r.More) < maxMore && r.moreBytes+len(line) <= maxMoreBytes {
		r.More = append(r.More, bytes.Clone(line))
		r.moreBytes += len(line)
	}
}

// LevelOfJUL: java.util.logging writes a line with the stamp, and then one with the level and the message.
func LevelOfJUL(text []byte) bool {
	level, _, ok := bytes.Cut(text, []byte(": "))
	if !ok {
		return false
	}
	switch string(level) {
	case "SEVERE", "WARNING", "INFO", "CONFIG", "FINE", "FINER", "FINEST":
		return true
	}
	return false
}

// Stamped returns when a record was written on the clock of its writer; NoTime when it has no stamp with a day.
func (r *Record) Stamped(order timestamp.Order) timestamp.Instant {
	s := r.Near
	if !r.Inner && r.hasOwn {
		s = r.own
	}
	if s.Date != timestamp.FullDate {
		return timestamp.NoTime
	}
	s.Reorder(order)
	return s.Day.Add(s.Clock - s.Zone)
}

// Outside returns the stamp that is the next one outside of that of a record.
func (r *Record) Outside(s *timestamp.Stamp) (timestamp.Stamp, bool) {
	if r.Inner {
		if r.hasOwn {
			return r.own, true
		}
		if outer, ok := timestamp.LastStamp(r.Text[:min(s.At, len(r.Text))]); ok {
			return outer, true
		}
	}
	return timestamp.LastStamp(r.Head)
}

// Place is where a record begins.
type Place struct {
	Source int32 // index in Reader.Sources
	Record int32 // position in a JSON document or CSV file, from 1; 0 in other sources
	Line   int64 // from 1; of a source that is read backwards, too

	// The pod, container or host that a shipper names for a client's line, or nil. Lines of one source share the pointer.
	Pod *string

	toFirst int32 // from Source to the first file of a rotated log
}

// Continue makes a place part of the log that begins in another source.
func Continue(p *Place, first int32) { p.toFirst = first - p.Source }

// Log returns a value that is equal for all lines of one process's log, even if a source merges several or the log
// was rotated.
func (p Place) Log() Place { return Place{Source: p.Source + p.toFirst, Pod: p.Pod} }

// HeadStamp returns the record's timestamp without looking for its message.
func (r *Record) HeadStamp() (timestamp.Stamp, bool) {
	if r.Inner {
		return r.Stamp(min(len(r.Text), HeadSize))
	}
	return r.Stamp(0)
}
