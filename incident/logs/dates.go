package logs

import (
	"errors"
	"io"
	"strings"

	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/export"
	"simulate/incident/logs/internal/timestamp"
)

// detectDateOrder reads timestamps until the order of day and month is certain, and reports whether it is.
// Read errors are left to the main pass.
func (s *stream) detectDateOrder(source io.Reader) (certain bool) {
	const enough = 100 // timestamps to see before concluding that the source has no ambiguous dates
	var detector timestamp.OrderDetector
	var record envelope.Record
	seen := 0
	more := func(text []byte) bool {
		record.Unwrap(text, unrelated)
		if stamp, ok := record.HeadStamp(); ok {
			detector.Add(stamp)
			seen++
		}
		_, certain := detector.Order()
		return !certain || seen < enough
	}
	if s.source.format != nil {
		_ = s.source.format.Split(source, func(r export.Record) bool { return more(r.Text) })
	} else {
		for l := newLines(source); ; {
			if line, err := l.next(); err != nil || !more(line) {
				break
			}
		}
	}
	s.calendar.Order, certain = detector.Order()
	s.orderGuessed, s.dateDoubt = !certain, detector.Doubt()
	return certain
}

// shareDateOrder gives files with ambiguous dates the order that the other files agree on.
func (r *Reader) shareDateOrder() {
	shared := timestamp.DetectOrder
	for _, s := range r.waiting {
		if o := s.calendar.Order; o != timestamp.DetectOrder && !s.orderGuessed {
			if shared != timestamp.DetectOrder && shared != o {
				return
			}
			shared = o
		}
	}
	for _, s := range r.waiting {
		if s.orderGuessed && shared != timestamp.DetectOrder {
			s.calendar.Order, s.dateDoubt = shared, ""
			s.looked, s.first, s.from, s.to = false, NoTime, NoTime, NoTime // survey it again
		}
	}
}

// DateOrder is the order of the numbers in a date such as 3/4/2026. The zero value detects it from the log.
type DateOrder = timestamp.Order

// ParseDateOrder accepts "dmy", "mdy", "ymd", and "" for detection.
func ParseDateOrder(text string) (DateOrder, error) {
	for o := timestamp.DetectOrder; o <= timestamp.YearFirst; o++ {
		if strings.EqualFold(text, o.String()) {
			return o, nil
		}
	}
	return 0, errors.New("unknown date order; use dmy, mdy or ymd")
}
