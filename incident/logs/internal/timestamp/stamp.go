package timestamp

import (
	"bytes"
	"strings"
	"time"

	"simulate/incident/logs/internal/ascii"
)

// Stamp is a time of day as a line has it, with what it says of the date and the zone.
type Stamp struct {
	At, End   int // the bytes that it takes
	Date      date
	Day       Instant       // midnight, when date says that there is one; without its year: of 1972, which has all days
	Clock     time.Duration // since midnight
	Precision time.Duration
	Zone      time.Duration // east of Greenwich
	Zoned     bool

	twelveHour bool
	order      Order // in which Day was read; DetectOrder if the format leaves no choice
	readings   numeric
}

// date is what a stamp says of the day.
type date uint8

const (
	NoDate date = iota
	noYear
	FullDate
)

// leapYear stands for the year that a date does not have.
const leapYear = 1972

// LastStamp finds the stamp that stands furthest to the right: the one nearest to the message that begins where b ends.
func LastStamp(b []byte) (Stamp, bool) {
	clock, ok := lastClock(b)
	from := 0
	if ok {
		from = clock.End
	}
	if s, found := epochIn(b[from:], ok); found {
		s.At, s.End = s.At+from, s.End+from
		return s, true
	}
	return clock, ok
}

// lastClock finds the last time of day with a date of any kind, or with none.
func lastClock(b []byte) (Stamp, bool) {
	for end := len(b); end > 0; {
		second := bytes.LastIndexByte(b[:end], ':') // the colon before the seconds
		if second < 4 {
			break
		}
		if s, ok := clockAt(b, second); ok {
			return s, true
		}
		end = second
	}
	return Stamp{}, false
}

// clockAt reads the time of day whose second colon stands at i, as HH:MM:SS or H:MM:SS, and what is around it.
func clockAt(b []byte, i int) (Stamp, bool) {
	if i+3 > len(b) || b[i-3] != ':' || !ascii.AllDigits(b[i-2:i]) || !ascii.AllDigits(b[i+1:i+3]) || i+3 < len(b) && ascii.IsDigit(b[i+3]) || !ascii.IsDigit(b[i-4]) {
		return Stamp{}, false
	}
	at := i - 4
	if at > 0 && ascii.IsDigit(b[at-1]) {
		at--
	}
	if at > 0 && (ascii.IsDigit(b[at-1]) || b[at-1] == ':' && !colonAfterYear(b, at-1) || b[at-1] == '.') {
		return Stamp{}, false
	}
	hour, minute, sec := valueOf(b[at:i-3]), valueOf(b[i-2:i]), valueOf(b[i+1:i+3])
	if hour > 23 || minute > 59 || sec > 60 {
		return Stamp{}, false
	}
	s := Stamp{At: at, End: i + 3, Precision: time.Second}
	nanos := s.fraction(b)
	hour, ok := s.halfDay(b, hour)
	if !ok {
		return Stamp{}, false
	}
	s.offset(b)
	s.Clock = time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute + time.Duration(sec)*time.Second + nanos
	s.dateBefore(b)
	return s, true
}

// colonAfterYear: as in 03/Nov/2022:09:01:00.
func colonAfterYear(b []byte, colon int) bool { return colon >= 4 && ascii.AllDigits(b[colon-4:colon]) }

// fraction reads what follows the seconds, of up to nine digits; more are passed over.
func (s *Stamp) fraction(b []byte) time.Duration {
	i := s.End
	if i+1 >= len(b) || b[i] != '.' && b[i] != ',' && b[i] != ':' || !ascii.IsDigit(b[i+1]) {
		return 0
	}
	nanos, unit := time.Duration(0), time.Second
	for i++; i < len(b) && ascii.IsDigit(b[i]); i++ {
		if unit > 1 {
			unit /= 10
			nanos += time.Duration(b[i]-'0') * unit
		}
	}
	s.End, s.Precision = i, unit
	return nanos
}

// halfDay reads AM or PM, after a blank or none; false when the hour does not go with it.
func (s *Stamp) halfDay(b []byte, hour int) (int, bool) {
	i := s.End
	for i < len(b) && i < s.End+3 && (b[i] == ' ' || b[i] == 0xC2 || b[i] == 0xA0 || b[i] == 0xE2 || b[i] == 0x80 || b[i] == 0xAF) {
		i++ // newer Java puts a narrow blank before it
	}
	if i+2 > len(b) || b[i+1]|0x20 != 'm' || i+2 < len(b) && ascii.IsLetter(b[i+2]) {
		return hour, true
	}
	half := b[i] | 0x20
	if half != 'a' && half != 'p' {
		return hour, true
	}
	if hour < 1 || hour > 12 {
		return 0, false
	}
	s.End, s.twelveHour = i+2, true
	hour %= 12
	if half == 'p' {
		hour += 12
	}
	return hour, true
}

// offset reads a zone: Z, UTC, GMT, +02:00, +0200, or +02 where it touches the time.
func (s *Stamp) offset(b []byte) {
	i := s.End
	touching := true
	if i < len(b) && b[i] == ' ' {
		touching = false
		i++
	}
	rest := b[i:]
	switch {
	case touching && len(rest) > 0 && rest[0] == 'Z' && !ascii.IsLetterAt(rest, 1):
		s.Zoned, s.End = true, i+1
	case (bytes.HasPrefix(rest, []byte("UTC")) || bytes.HasPrefix(rest, []byte("GMT"))) && !ascii.IsLetterAt(rest, 3):
		s.Zoned, s.End = true, i+3
		if len(rest) >= 6 && (rest[3] == '+' || rest[3] == '-') && ascii.AllDigits(rest[4:6]) {
			s.numericOffset(rest[3:], i+3, true)
		}
	case len(rest) >= 3 && (rest[0] == '+' || rest[0] == '-') && ascii.AllDigits(rest[1:3]):
		s.numericOffset(rest, i, touching)
	}
}

func (s *Stamp) numericOffset(rest []byte, i int, touching bool) {
	minutes, size := 0, 3
	switch {
	case len(rest) >= 6 && rest[3] == ':' && ascii.AllDigits(rest[4:6]):
		minutes, size = valueOf(rest[4:6]), 6
	case len(rest) >= 5 && ascii.AllDigits(rest[3:5]):
		minutes, size = valueOf(rest[3:5]), 5
	case !touching:
		return
	}
	hours := valueOf(rest[1:3])
	if hours > 14 || minutes > 59 || size < len(rest) && ascii.IsDigit(rest[size]) {
		return
	}
	s.Zone = time.Duration(hours)*time.Hour + time.Duration(minutes)*time.Minute
	if rest[0] == '-' {
		s.Zone = -s.Zone
	}
	s.Zoned, s.End = true, i+size
}

// epochIn finds seconds since 1970, as librdkafka has them ("%7|1610634034.520|FAC|"); at the head of a line also alone,
// with or without a fraction, or as milliseconds. With strict it must be librdkafka's.
func epochIn(b []byte, strict bool) (Stamp, bool) {
	for end := len(b); ; {
		bar := bytes.LastIndexByte(b[:end], '|')
		if bar < 0 {
			break
		}
		if at := bytes.LastIndexByte(b[:bar], '|') + 1; at > 0 {
			if s, ok := Epoch(b[at:bar]); ok {
				s.At, s.End = at, bar
				return s, true
			}
		}
		end = bar
	}
	if strict {
		return Stamp{}, false
	}
	at := 0
	for at < len(b) && (b[at] == ' ' || b[at] == '[' || b[at] == '\t' || b[at] == '(') {
		at++
	}
	end := at
	for end < len(b) && (ascii.IsDigit(b[end]) || b[end] == '.' && ascii.IsDigitAt(b, end+1)) {
		end++
	}
	s, ok := Epoch(b[at:end])
	s.At, s.End = at, end
	return s, ok && (end == len(b) || !ascii.IsLetter(b[end]))
}

// Epoch reads a number of seconds since 1970, or of milliseconds, microseconds or nanoseconds by its size; of this century
// only, so that other numbers are none.
func Epoch(b []byte) (Stamp, bool) {
	whole, fraction, _ := bytes.Cut(b, []byte("."))
	if !ascii.AllDigits(whole) || len(fraction) > 0 && !ascii.AllDigits(fraction) {
		return Stamp{}, false
	}
	var unit time.Duration
	switch len(whole) {
	case 10:
		unit = time.Second
	case 13:
		unit = time.Millisecond
	case 16:
		unit = time.Microsecond
	case 19:
		unit = time.Nanosecond
	default:
		return Stamp{}, false
	}
	const first, last = 946_684_800 * time.Second, 4_102_444_800 * time.Second
	if n := time.Duration(valueOf(whole)); n < first/unit || n >= last/unit {
		return Stamp{}, false
	}
	s := Stamp{Date: FullDate, Zoned: true, Clock: time.Duration(valueOf(whole)) * unit, Precision: unit}
	for _, d := range fraction {
		if unit /= 10; unit == 0 {
			break
		}
		s.Clock += time.Duration(d-'0') * unit
		s.Precision = unit
	}
	return s, true
}

// valueOf is what digits say; of up to 19, which may be too many for an int and are then none that anybody means.
func valueOf(b []byte) int {
	n := 0
	for _, c := range b {
		n = n*10 + int(c-'0')
	}
	return n
}

// ClockInFront reads a stamp at the very begin.
func ClockInFront(b []byte) (Stamp, bool) {
	for i := 4; i < len(b) && i < 40; i++ {
		if b[i] != ':' || i < 5 {
			continue
		}
		if s, ok := clockAt(b, i); ok {
			return s, s.At == 0
		}
	}
	return Stamp{}, false
}

const ClockSize = len("09:12:56,387")

// ReadClock reads HH:MM:SS and milliseconds after a comma or a full stop.
func ReadClock(b []byte) (time.Duration, bool) {
	_ = b[ClockSize-1]
	h, m, s := pair(b[0], b[1]), pair(b[3], b[4]), pair(b[6], b[7])
	tens, ones := pair(b[9], b[10]), uint(b[11]-'0')
	if h > 23 || m > 59 || s > 60 || tens > 99 || ones > 9 || b[2] != ':' || b[5] != ':' || b[8] != ',' && b[8] != '.' {
		return 0, false
	}
	return time.Duration(h*3_600_000+m*60_000+s*1000+tens*10+ones) * time.Millisecond, true
}

// pair is what two digits say; more than 99 when they are none.
func pair(a, b byte) uint {
	x, y := uint(a-'0'), uint(b-'0')
	if x > 9 || y > 9 {
		return 100
	}
	return x*10 + y
}

// Whole reads a text that is a timestamp and nothing else.
func Whole(text string) (Stamp, bool) {
	const longest = 48
	if text = strings.TrimSpace(text); len(text) > longest {
		return Stamp{}, false
	}
	s, ok := LastStamp([]byte(text))
	return s, ok && s.At == 0 && s.End == len(text)
}
