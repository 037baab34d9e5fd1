package timestamp

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs/internal/ascii"
)

// Order is the order of the numbers in a date such as 3/4/2026 or 26/03/04.
type Order uint8

// The date orders.
const (
	DetectOrder Order = iota
	DayFirst
	MonthFirst
	YearFirst
	numOrders
)

// String returns "dmy", "mdy" or "ymd", and "" for DetectOrder.
func (o Order) String() string { return [numOrders]string{"", "dmy", "mdy", "ymd"}[o] }

// numeric holds a date's readings as days since 1970, by order. Zero marks an impossible reading.
type numeric [numOrders]uint16

const dayLength = Instant(24 * time.Hour)

// numericDate reads three numbers that do not start with a four-digit year. The tokens run from right to left.
func (s *Stamp) numericDate(t []token) bool {
	if len(t) < 3 || t[2].sep != t[1].sep || strings.IndexByte("/-.", t[1].sep) < 0 {
		return false
	}
	a, b, c := t[2].text, t[1].text, t[0].text
	if len(a) > 2 || len(b) > 2 || !ascii.AllDigits(a) || !ascii.AllDigits(b) || !ascii.AllDigits(c) {
		return false
	}
	s.readings[DayFirst] = daysOf(c, b, a)
	if t[1].sep != '.' || s.readings[DayFirst] == 0 {
		s.readings[MonthFirst] = daysOf(c, a, b)
		if len(b) == 2 && len(c) == 2 {
			s.readings[YearFirst] = daysOf(a, b, c)
		}
	}
	preferred := [...]Order{YearFirst, DayFirst, MonthFirst}
	if s.twelveHour {
		slices.Reverse(preferred[:])
	}
	for _, o := range preferred {
		if days := s.readings[o]; days != 0 {
			s.At, s.Date, s.Day, s.order = t[2].at, FullDate, Instant(days)*dayLength, o
			return true
		}
	}
	return false
}

func daysOf(year, month, day []byte) uint16 {
	const firstKafka = 11 // a smaller two-digit number is no year
	y := valueOf(year)
	if len(year) == 2 && y >= firstKafka {
		y += 2000
	}
	t := time.Date(y, time.Month(valueOf(month)), valueOf(day), 0, 0, 0, 0, time.UTC)
	if y < 1990 || y > 2100 || int(t.Month()) != valueOf(month) || t.Day() != valueOf(day) {
		return 0
	}
	return uint16(Instant(t.UnixNano()) / dayLength)
}

// Reorder reads the date in the given order, if that gives a valid date.
func (s *Stamp) Reorder(o Order) {
	if s.readings[o] != 0 {
		s.Day += (Instant(s.readings[o]) - Instant(s.readings[s.order])) * dayLength
		s.order = o
	}
}

// OrderDetector finds the date order of one source from its timestamps.
type OrderDetector struct {
	first, last Stamp
	impossible  [numOrders]bool
	distance    [numOrders]int // days between consecutive dates, summed
}

// Add takes the next timestamp.
func (d *OrderDetector) Add(s Stamp) {
	if s.order == DetectOrder {
		return
	}
	if d.first.order == DetectOrder {
		d.first, d.last = s, s
	}
	for o, days := range s.readings {
		step := int(days) - int(d.last.readings[o])
		d.distance[o] += max(step, -step)
		d.impossible[o] = d.impossible[o] || days == 0
	}
	d.last = s
}

// Order returns the order that keeps the dates closest together, or DetectOrder if there were no such dates.
// It is certain if every other order is impossible, or puts weeks between dates that are days apart.
func (d *OrderDetector) Order() (best Order, certain bool) {
	if best = d.first.order; best == DetectOrder {
		return best, true
	}
	for o := DayFirst; o < numOrders; o++ {
		if !d.impossible[o] && (d.impossible[best] || d.distance[o] < d.distance[best]) {
			best = o
		}
	}
	for o := DayFirst; o < numOrders; o++ {
		if o != best && !d.impossible[o] && d.distance[o] <= 7*d.distance[best] {
			return best, false
		}
	}
	return best, !d.impossible[best]
}

// Doubt describes the guess that Order made. It is empty if the order is certain or makes no difference.
func (d *OrderDetector) Doubt() string {
	best, certain := d.Order()
	format := func(days uint16) string {
		return time.Unix(0, int64(Instant(days)*dayLength)).UTC().Format("2 January 2006")
	}
	if certain {
		return ""
	}
	if d.impossible[best] {
		return "dates use more than one order of day and month; durations may be wrong"
	}
	for o, days := range d.first.readings {
		if taken := d.first.readings[best]; !d.impossible[o] && days != taken {
			return fmt.Sprintf("ambiguous date read as %s; for %s, use --date-order %v", format(taken), format(days), Order(o))
		}
	}
	return ""
}
