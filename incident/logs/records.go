package logs

import (
	"bytes"
	"math"
	"strings"
	"time"

	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/export"
	"simulate/incident/logs/internal/messages"
	"simulate/incident/logs/internal/timestamp"
)

// Limits of what is kept of one record.
const (
	maxShown  = 640     // bytes of a line that was not understood
	maxParted = 16      // texts of which the end is yet to come
	maxText   = 4 << 10 // bytes of what a message says in its own words
)

// feed reads the events of one source in the order of its lines.
//
// Most lines take a short way: their head is as that of the line before, with the same day, and so is that of the line
// that follows, which therefore does not belong to them. All others are unwrapped, and kept until the next line shows
// that their record is complete.
type feed struct {
	source   *Source
	index    int32
	lines    *lines
	finder   *messages.Finder
	names    *messages.Names
	calendar *timestamp.Calendar
	unparsed *Unparsed
	head     head

	line    []byte // that is being looked at
	pending bool   // it is yet to be dealt with
	alike   bool   // it is known to have the head
	current envelope.Record
	held    envelope.Record
	single  envelope.Record // for lines that take the short way
	scratch Event
	holding bool
	parts   map[string][]byte // of lines that go on, by who writes them
	brokers map[string]int32  // by tag, the broker that last said who it is
	tag     string            // of the last one of them
	broker  int32
	pods    map[string]*string
	stamps  stampNotes
	polling pollThreads
	killed  lastState

	environments map[groupSide]string // the first of each

	exported  bool    // the lines come from an export.Sorter
	unwrapped int64   // the number of the line that current holds
	widths    []int   // of the lines of the held record
	places    []Place // of its further lines
	cause     Place   // of the last exception in its stack trace; zero if it has none
}

// next reads the next event into e. At the end it returns io.EOF, or what went wrong; errIdle when there is nothing for now.
func (f *feed) next(e *Event) error {
	for f.alike {
		line := f.lines.ready()
		if line == nil {
			break
		}
		f.source.Lines++
		at, start, quick := f.head.read(line, true)
		f.line, f.alike = line, quick && bytes.HasPrefix(f.lines.ahead(), f.head.prefix)
		if f.pending = !f.alike; f.alike && f.alone(at, start, e) {
			return nil
		}
	}
	for {
		if !f.pending {
			line, err := f.lines.next()
			if err == errIdle && !f.holding {
				return err
			}
			if err != nil {
				if !f.holding {
					return err
				}
				f.holding = false
				if f.finish(&f.held, e) || f.cutOff(&f.held, e) {
					return nil
				}
				continue
			}
			f.line, f.pending = line, true
			f.source.Lines++
		}
		if f.advance(e) {
			return nil
		}
	}
}

// last is the stamp of the last line, when it has one.
func (f *feed) last() Instant {
	var r envelope.Record
	r.Unwrap(f.line, f.related)
	if s, ok := r.Stamp(min(len(r.Text), envelope.HeadSize)); ok {
		at, _ := f.calendar.Instant(&s)
		return at
	}
	return NoTime
}

// advance deals with the line, or with the record before it; true when that gave an event.
func (f *feed) advance(e *Event) bool {
	at, start, quick := f.head.read(f.line, f.alike)
	if f.holding && quick {
		f.holding = false
		return f.finish(&f.held, e)
	}
	f.alike = quick && bytes.HasPrefix(f.lines.ahead(), f.head.prefix)
	if f.alike {
		f.pending = false
		return f.alone(at, start, e)
	}
	if f.holding && f.belongs() {
		f.pending = false
		return false
	}
	if f.holding {
		f.holding = false
		return f.finish(&f.held, e)
	}
	f.pending = false
	if f.begin() {
		f.holding = true
	}
	return false
}

// alone deals with a line that is a record with a head that is known.
func (f *feed) alone(at Instant, start int, e *Event) bool {
	f.source.Records++
	f.stamps.passed(at, f.source)
	f.stamps.zoned = false
	r := &f.single
	r.Text, r.Start = f.line, start
	r.Place = Place{Source: f.index, Line: f.lines.number}
	if !f.find(r, e) && !f.timesOut(f.head.tag, r, e) {
		return false
	}
	f.calendar.Last = at
	e.At, e.Zoned = f.calendar.Zone(at, 0, false)
	e.Precision = time.Millisecond
	f.complete(f.head.tag, e)
	return true
}

// find reads what a record says, and counts it when nobody understands that.
func (f *feed) find(r *envelope.Record, e *Event) bool {
	at, ok := f.finder.Find(r, e)
	r.Start = at
	if !ok && at >= 0 {
		f.source.Unparsed++
		if f.unparsed.Count++; len(f.unparsed.Lines) < maxUnparsed {
			f.unparsed.Lines = append(f.unparsed.Lines, Line{r.Place, f.shown(r)})
		}
	}
	if e.Place = r.Place; ok {
		f.polling.note(r, e)
	}
	return ok
}

// unwrap makes the line the current record, once.
func (f *feed) unwrap() {
	if f.unwrapped == f.lines.number {
		return
	}
	f.unwrapped = f.lines.number
	place := Place{Source: f.index, Line: f.lines.number}
	if f.exported {
		record := export.ParseLine(f.line)
		f.line, place.Line, place.Record = record.Text, record.Line, record.Number
	}
	f.source.noteKill(f.line, place.Line)
	f.killed.note(f.line, place)
	f.current.Unwrap(f.line, f.related)
	f.current.Place = place
}

// belongs adds the line to the record that is held when it is a part of that: when it has no stamp, or one less than that
// has, and tells nothing of a group by itself. Of java.util.logging and Kibana the stamp stands in a line before.
func (f *feed) belongs() bool {
	f.unwrap()
	c, h := &f.current, &f.held
	if c.Part == envelope.GoesOn || len(f.parts) > 0 {
		return false
	}
	if level := c.Level(); level > 0 && level >= h.Level() {
		return false
	}
	text := c.Text
	related := f.related(text)
	switch headed := h.Inner && !c.Inner && (h.OnlyStamp() || envelope.LevelOfJUL(text) && !f.related(h.Text)); {
	case headed:
		h.Text = append(append(h.Text, ' '), text...)
	case related && !f.continues(text), messages.MayBeFatal(text, h.Text):
		return false
	default:
		if len(text) > 0 && text[0] > ' ' && exceptionLine.Match(text) {
			f.cause = c.Place
		}
		if h.Add(text); len(f.widths) == len(h.More) && !c.Outer {
			f.widths = append(f.widths, widthOf(f.line))
		}
		if len(f.places) < len(h.More) {
			f.places = append(f.places, c.Place)
		}
	}
	return true
}

// begin makes the line the record that is held, unless it goes on.
func (f *feed) begin() bool {
	f.unwrap()
	c := &f.current
	if !f.exported {
		f.head.learn(f.line, c, f.names)
	}
	if !f.assemble(c) {
		return false
	}
	c.Keep()
	f.cause, f.places = Place{}, f.places[:0]
	f.widths = append(f.widths[:0], widthOf(f.line))
	c.Indent = len(f.line) - len(bytes.TrimLeft(f.line, " "))
	c.Padded = bytes.HasSuffix(f.line, []byte(" "))
	f.current, f.held = f.held, f.current
	return true
}

// assemble joins the parts of a text that a container's runtime has cut; false when it goes on still.
func (f *feed) assemble(c *envelope.Record) bool {
	if c.Part == envelope.WholeText || c.Part == envelope.LastPart && len(f.parts) == 0 {
		return true
	}
	key := string(c.Tag)
	if stream, _ := envelope.FirstOf(c.Fields, []string{"stream"}); stream == "stderr" || bytes.Contains(c.Head, []byte(" stderr ")) {
		key += " stderr"
	}
	text := append(f.parts[key], c.Text...)
	if len(text) > maxLine {
		text = text[:maxLine]
	}
	if c.Part == envelope.GoesOn && (f.parts[key] != nil || len(f.parts) < maxParted) {
		f.parts[key] = text
		return false
	}
	delete(f.parts, key)
	c.Text = text
	c.Stamps()
	return true
}

// related reports whether a text tells of a group.
func (f *feed) related(text []byte) bool {
	r := envelope.Record{Text: text, Fields: f.current.Fields}
	at, ok := f.finder.Find(&r, &f.scratch)
	return ok || at >= 0
}

// finish reads the event of a record that is complete.
func (f *feed) finish(r *envelope.Record, e *Event) bool {
	f.source.Records++
	f.join(r)
	before := f.stamps.before
	if before != NoTime {
		f.stamps.last, _ = f.calendar.Zone(before, 0, f.stamps.zoned)
	}
	f.stamps.passed(r.Stamped(f.calendar.Order), f.source)
	f.stamps.zoned = r.Near.Zoned
	said := f.event(r, e)
	f.stamps.after(r)
	if !said {
		f.checkEventHubs(r)
		return f.fatal(r, e) || f.callTimeout(r, e) || f.containerKill(e)
	}
	if fatal := e.Kind == FatalError || e.Text == ConsumerCrashed; fatal && f.cause.Line > 0 {
		e.Place.Line, e.Place.Record = f.cause.Line, f.cause.Record
	}
	// In a log of several pods, the record before can be another one's.
	if e.Kind == SessionLost && len(f.pods) < 2 && before != NoTime && f.stamps.before > before {
		e.Quiet = int32(min(f.stamps.before.Sub(before)/time.Millisecond, math.MaxInt32))
	}
	return true
}

// event reads what a record says, and when.
func (f *feed) event(r *envelope.Record, e *Event) bool {
	if !f.find(r, e) {
		return false
	}
	if s, ok := r.Stamp(r.Start); ok {
		e.At, e.Zoned = f.calendar.Instant(&s)
		e.Precision = s.Precision
		f.stamps.said(r, &s, f.source)
	}
	f.complete(f.names.Text(r.Tag), e)
	f.noteEnvironment(r, e)
	return true
}

func balanced(text []byte) bool {
	return bytes.Count(text, []byte("(")) <= bytes.Count(text, []byte(")"))
}

// complete adds what the envelope says to what the message says.
func (f *feed) complete(tag string, e *Event) {
	if e.Client == "" && e.Library != Broker {
		e.Client = tag
	}
	if tag != "" && e.Library != Broker { // pods often share a client ID
		e.Place.Pod = f.pod(tag)
	}
	if e.Library == Broker && (e.Broker != f.broker || tag != f.tag) {
		f.known(tag, e)
	}
	if e.Count == Unknown && len(e.Partitions) > 0 {
		e.Count = int32(len(e.Partitions))
	}
	if len(e.Text) > maxText {
		e.Text = strings.ToValidUTF8(e.Text[:maxText], "")
	}
	if len(e.ClientReason) > maxText {
		e.ClientReason = strings.ToValidUTF8(e.ClientReason[:maxText], "")
	}
}

// pod returns the one pointer for a tag, or nil if the source has too many.
func (f *feed) pod(tag string) *string {
	const maxPods = 4096
	if f.pods == nil {
		f.pods = map[string]*string{}
	}
	if f.pods[tag] == nil && len(f.pods) < maxPods {
		f.pods[tag] = new(tag)
	}
	return f.pods[tag]
}

// known gives a broker that does not say who it is the number that it said before, by who wrote the line.
func (f *feed) known(tag string, e *Event) {
	const maxBrokers = 1000
	if e.Broker == Unknown {
		if n, ok := f.brokers[tag]; ok {
			e.Broker = n
		}
		return
	}
	if len(f.brokers) < maxBrokers {
		f.brokers[tag] = e.Broker
	}
	f.tag, f.broker = tag, e.Broker
}
