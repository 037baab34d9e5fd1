package logs

import (
	"bytes"
	"time"

	"simulate/incident/logs/internal/ascii"
	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/messages"
	"simulate/incident/logs/internal/timestamp"
)

// head is how the lines of a source begin at present: with a day, the time to milliseconds, and a level, as Kafka's own
// layout and most others have it.
type head struct {
	prefix []byte  // up to the time: "[2024-05-01 ", with a name of docker-compose before it perhaps
	day    Instant // at midnight
	tag    string
}

// read reads the stamp of a line that has the head, and says where the text begins behind the level. Of a line that is
// known to have it, that is not looked at again.
func (h *head) read(line []byte, known bool) (at Instant, start int, ok bool) {
	n := len(h.prefix)
	if n == 0 || len(line) < n+timestamp.ClockSize+8 || !known && !bytes.HasPrefix(line, h.prefix) {
		return 0, 0, false
	}
	clock, ok := timestamp.ReadClock(line[n : n+timestamp.ClockSize])
	if !ok {
		return 0, 0, false
	}
	i := n + timestamp.ClockSize
	if line[i] == ']' {
		i++
	}
	if line[i] != ' ' {
		return 0, 0, false
	}
	for i++; i < n+timestamp.ClockSize+4 && line[i] == ' '; i++ {
	}
	level := i
	for i < len(line)-1 && line[i]-'A' < 26 {
		i++
	}
	return h.day.Add(clock), i + 1, i-level >= 4 && i-level <= 7 && line[i] == ' ' && plainEnd(line)
}

// plainEnd: there is no noise at the end of a line.
func plainEnd(line []byte) bool {
	switch last := line[len(line)-1]; {
	case last == ')' || last == '.' || last == ']':
		return true
	case last == 'm':
		return bytes.IndexByte(line[max(0, len(line)-5):], 0x1b) < 0
	default:
		return ascii.IsLetter(last) || ascii.IsDigit(last)
	}
}

// learn takes over the head of a line that was unwrapped, when it is one that read understands.
func (h *head) learn(line []byte, r *envelope.Record, n *messages.Names) {
	if !r.Inner || r.Outer || len(r.Fields) > 0 {
		return
	}
	s, ok := timestamp.LastStamp(r.Text[:min(len(r.Text), envelope.HeadSize)])
	if !ok || s.Date != timestamp.FullDate || s.Zoned || s.Precision != time.Millisecond || s.End-s.At != len("2024-05-01 09:12:56,387") {
		return
	}
	at := bytes.Index(line, r.Text[s.At:s.End])
	if at < 0 || bytes.IndexByte(line[:at], '"') >= 0 || r.Part != envelope.WholeText {
		return
	}
	h.prefix = append(h.prefix[:0], line[:at+len("2024-05-01 ")]...)
	h.day, h.tag = s.Day, n.Text(r.Tag)
}
