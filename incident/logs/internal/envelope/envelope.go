package envelope

import (
	"bytes"
	"slices"

	"simulate/incident/logs/internal/ascii"
	"simulate/incident/logs/internal/timestamp"
)

// Record is what was logged at once, with what stood around it: a line without what shipping has put around it, and the
// lines that follow it without a stamp of their own.
type Record struct {
	Head   []byte // what was taken off before the text, for the stamps in it
	Text   []byte
	Start  int             // where the message may begin at the earliest; once it is found, where its literal does
	own    timestamp.Stamp // of a field of a record in JSON, with hasOwn
	hasOwn bool
	behind bool            // that one stands behind the text, with which it was logged
	Inner  bool            // the text has a stamp at its head
	Outer  bool            // the envelope has one
	Near   timestamp.Stamp // the one at the head of the text, or else that of the envelope, unless that is own
	Tag    []byte          // who wrote it, by what shipping says: a pod, a container, a host
	Fields []Field
	Part   partial
	Place  Place

	outermost timestamp.Stamp // the first value that own had
	More      [][]byte
	moreBytes int
	buffer    []byte // that holds tag and text once it is kept
	Indent    int    // blanks before that
	Padded    bool   // blanks after it
}

// partial says whether a text goes on in the next line, as runtimes of containers cut what is longer than 16 KiB.
type partial uint8

const (
	WholeText partial = iota
	GoesOn
	LastPart // also of a text that is whole: where every line says that it is not cut
)

// maxLayers is how many envelopes may be one in another.
const maxLayers = 6

// Unwrap takes off what shipping has put around a line, layer after layer. What r keeps is part of the line or new.
func (r *Record) Unwrap(line []byte, related func([]byte) bool) {
	*r = Record{Text: line, Head: r.Head[:0], Fields: r.Fields[:0], More: r.More[:0], buffer: r.buffer}
	r.noise()
	for range maxLayers {
		if !(r.cri() || r.tagged() || r.table(related) || r.labels() || r.logfmt(related) || r.object(related)) {
			break
		}
		r.noise()
	}
	r.Stamps()
}

// HeadSize is how far from its begin a line may have its stamp.
const HeadSize = 100

// Stamps looks whether the text and the envelope have stamps.
func (r *Record) Stamps() {
	s, ok := timestamp.LastStamp(r.Text[:min(len(r.Text), HeadSize)])
	r.Inner, r.Near = ok && s.At <= HeadSize/2, s
	r.Outer = r.hasOwn
	if !r.Outer {
		outer, ok := timestamp.LastStamp(r.Head)
		if r.Outer = ok; !r.Inner {
			r.Near = outer
		}
	}
}

// Stamp returns the stamp that is the nearest to a message that begins at the given byte of the text: the innermost one. One
// without a date takes it from the next one outside that has one.
func (r *Record) Stamp(at int) (timestamp.Stamp, bool) {
	if r.behind && r.own.Date == timestamp.FullDate {
		return r.own, true
	}
	s, ok := timestamp.LastStamp(r.Text[:ContextBefore(r.Text, at)])
	if ok && s.Date == timestamp.FullDate {
		return s, true
	}
	outer, has := r.own, r.hasOwn
	if !has {
		outer, has = timestamp.LastStamp(r.Head)
	}
	if !has && ok && s.At > 0 {
		outer, has = timestamp.LastStamp(r.Text[:s.At])
	}
	switch {
	case !ok:
		return outer, has
	case has && outer.Date == timestamp.FullDate:
		s.DateFrom(outer)
	}
	return s, true
}

// contexts begin messages that say who wrote them; what follows may hold names that look like stamps.
var contexts = [...][]byte{[]byte("[GroupCoordinator "), []byte("[GroupMetadataManager "), []byte("[Consumer "), []byte("[Worker ")}

// ContextBefore returns where the message begins whose literal stands at a byte of the text.
func ContextBefore(text []byte, at int) int {
	for _, c := range contexts {
		if i := bytes.Index(text[:at], c); i >= 0 {
			at = i
		}
	}
	return at
}

// noBreakSpace stands for a space in text copied from a web page.
const noBreakSpace = "\u00a0"

// noise takes off colours, NUL, padding, the frames of boxes, and the marks of quotations where they stand at both ends.
func (r *Record) noise() {
	b := r.Text
	if bytes.IndexByte(b, 0) >= 0 {
		b = bytes.ReplaceAll(b, []byte{0}, nil)
	}
	if bytes.IndexByte(b, noBreakSpace[0]) >= 0 {
		b = bytes.ReplaceAll(b, []byte(noBreakSpace), []byte(" "))
	}
	if bytes.IndexByte(b, 0x1b) >= 0 || bytes.Contains(b, []byte("^[[")) {
		b = withoutColours(b)
	}
	b = trimFrame(b)
	for {
		shorter := withoutMark(b)
		if len(shorter) == len(b) {
			break
		}
		b = trimFrame(shorter)
	}
	r.Text = b
}

// withoutMark takes off one mark of a quotation, of a comment, of a list; one of a style where it stands at the end too.
func withoutMark(b []byte) []byte {
	text := bytes.TrimLeft(b, " \t")
	for _, mark := range []string{">", "# ", "// ", "* "} {
		if bytes.HasPrefix(text, []byte(mark)) {
			return text[len(mark):]
		}
	}
	for _, mark := range []string{"**", "`"} {
		if bytes.HasPrefix(text, []byte(mark)) {
			return bytes.TrimSuffix(text[len(mark):], []byte(mark))
		}
	}
	return b
}

// trimFrame takes off blanks at the end, and the frame of a box. Blanks before a line stay: they say that it continues one.
func trimFrame(b []byte) []byte {
	const bar = "│"
	b = bytes.TrimRight(b, " \t\r")
	if framed := bytes.TrimLeft(b, " "); bytes.HasPrefix(framed, []byte(bar)) {
		b = bytes.TrimPrefix(framed[len(bar):], []byte(" "))
	}
	return bytes.TrimRight(bytes.TrimSuffix(b, []byte(bar)), " \t\r")
}

// withoutColours takes off sequences such as ESC[32m, also where ESC was printed as ^[.
func withoutColours(b []byte) []byte {
	out := make([]byte, 0, len(b))
	for len(b) > 0 {
		n := 0
		switch {
		case bytes.HasPrefix(b, []byte("\x1b[")):
			n = 2
		case bytes.HasPrefix(b, []byte("^[[")):
			n = 3
		}
		if n > 0 {
			for n < len(b) && (ascii.IsDigit(b[n]) || b[n] == ';' || b[n] == '?') {
				n++
			}
			b = b[min(n+1, len(b)):]
			continue
		}
		if b[0] != 0x1b {
			out = append(out, b[0])
		}
		b = b[1:]
	}
	return out
}

// take takes n bytes off the text, as part of the head.
func (r *Record) take(n int) {
	r.Head = append(append(r.Head, ' '), r.Text[:n]...)
	r.Text = r.Text[n:]
}

// cri takes off what containerd and CRI-O put before every line: 2021-05-04T16:41:31.006683114Z stdout F.
func (r *Record) cri() bool {
	const shortest = len("2021-05-04T16:41:31Z stdout F")
	i := bytes.Index(r.Text[:min(len(r.Text), 48)], []byte(" std"))
	if len(r.Text) < shortest || !ascii.IsDigit(r.Text[0]) || i < 0 {
		return false
	}
	rest := r.Text[i+1:]
	if !bytes.HasPrefix(rest, []byte("stdout ")) && !bytes.HasPrefix(rest, []byte("stderr ")) || len(rest) < 8 {
		return false
	}
	switch rest[7] {
	case 'F':
		r.Part = LastPart
	case 'P':
		r.Part = GoesOn
	default:
		return false
	}
	r.take(min(i+1+9, len(r.Text)))
	return true
}

// tagged takes off the name of who wrote a line: of docker-compose ("kafka-1  | "), kubectl ("[pod/kafka-0/kafka] "), grep
// ("server.log:12:", "12:"), syslog ("Nov  3 09:01:00 host kafka[123]: ").
func (r *Record) tagged() bool {
	b := r.Text
	if bytes.HasPrefix(b, []byte("[pod/")) {
		if end := bytes.Index(b, []byte("] ")); end > 0 {
			r.Tag = b[1:end]
			r.take(end + 2)
			return true
		}
	}
	name := 0
	for name < len(b) && name < 128 && isNamed(b[name]) {
		name++
	}
	if name == 0 || name == len(b) {
		return false
	}
	switch {
	case b[name] == ' ':
		return r.composed(name) || r.syslog() || r.stern(name)
	case b[name] == ':':
		return r.syslog() || r.grepped(name)
	}
	return false
}

// guessTag takes a word for the writer's name, unless it is a level or a thread. Some layouts put those in its place.
func (r *Record) guessTag(word []byte) {
	is := func(name string) bool { return len(word) == len(name) && bytes.EqualFold(word, []byte(name)) }
	if !slices.ContainsFunc(notWriters, is) && !bytes.Contains(word, []byte("hread")) {
		r.Tag = word
	}
}

var notWriters = []string{"trace", "debug", "info", "warn", "warning", "error", "fatal", "main"}

func isNamed(c byte) bool {
	return ascii.IsLetter(c) || ascii.IsDigit(c) || c == '.' || c == '-' || c == '_' || c == '/'
}

func (r *Record) composed(name int) bool {
	i := name
	for i < len(r.Text) && r.Text[i] == ' ' {
		i++
	}
	if i == len(r.Text) || r.Text[i] != '|' || i+1 < len(r.Text) && r.Text[i+1] != ' ' || ascii.AllDigits(r.Text[:name]) {
		return false
	}
	r.guessTag(r.Text[:name])
	r.take(min(i+2, len(r.Text)))
	return true
}

// syslog: a stamp without a year, or one of RFC 3339, then a host, and a program with or without a number.
func (r *Record) syslog() bool {
	b := r.Text[:min(len(r.Text), 200)]
	s, ok := timestamp.ClockInFront(b)
	if !ok || s.Date == timestamp.NoDate || s.End >= len(b) || b[s.End] != ' ' {
		return false
	}
	colon := bytes.Index(b[s.End:], []byte(": "))
	words := bytes.Fields(b[s.End:max(s.End, s.End+colon)])
	hasProgram := len(words) == 2 && words[1][0] != '[' && bytes.HasSuffix(words[1], []byte("]")) // "[name]" alone is a thread
	if len(words) == 0 || len(words) > 2 || words[0][0] == '[' || s.Date == timestamp.FullDate && !hasProgram {
		return false
	}
	r.guessTag(words[0])
	r.take(s.End + colon + 2)
	return true
}

// stern puts pod and container before a line that has a stamp.
func (r *Record) stern(name int) bool {
	b := r.Text
	container := bytes.IndexByte(b[name+1:], ' ')
	if container < 1 || bytes.IndexByte(b[:name], '-') < 0 || bytes.IndexFunc(b[:name+1+container], func(c rune) bool { return c >= 'A' && c <= 'Z' || c == ':' }) >= 0 {
		return false
	}
	rest := b[name+1+container+1:]
	if s, ok := timestamp.ClockInFront(bytes.TrimPrefix(rest, []byte("["))); !ok || s.Date != timestamp.FullDate {
		return false
	}
	r.Tag = b[:name]
	r.take(name + 1 + container + 1)
	return true
}

// grepped: a file's name, a line's number, or both, before a line of a log.
func (r *Record) grepped(name int) bool {
	b := r.Text
	sep := b[name]
	switch {
	case ascii.AllDigits(b[:name]) && len(b[:name]) > 2: // the number of a line; of two digits it may be an hour
	case bytes.Contains(b[:name], []byte(".log")) || bytes.Contains(b[:name], []byte(".out")):
	default:
		return false
	}
	n := name + 1
	if i := n; ascii.IsDigitAt(b, i) {
		for ascii.IsDigitAt(b, i) {
			i++
		}
		if i < len(b) && b[i] == sep {
			n = i + 1
		}
	}
	r.take(n)
	return true
}
