package quiet

import (
	"slices"
	"sort"
	"time"

	"simulate/sim/clock"
)

// Overlaps finds the times at which many short pauses add up to a peak of a group's lag, as under CPU throttling.
type Overlaps struct {
	highest float64 // the estimated records of the highest overlap so far
}

// nearPeak is the share of the highest estimate below which an overlap cannot be the peak. The estimate is rough.
const nearPeak = 0.7

// backlog is the lag of one process from the start of a pause until it has caught up.
type backlog struct {
	scout                         *Scout
	began, from, until, recovered clock.Time
	behind                        time.Duration // when the pause ends
}

func (b *backlog) records(at clock.Time) float64 {
	behind := (b.behind - b.until.Sub(at)).Seconds()
	if at > b.until {
		behind = b.behind.Seconds() * float64(max(0, b.recovered-at)) / float64(max(1, b.recovered-b.until))
	}
	return float64(behind * b.scout.Class.Rate)
}

// Next returns the start of the next overlap that may be the highest, or limit. The scouts must be of one group.
func (o *Overlaps) Next(scouts []Scout, now, limit clock.Time) clock.Time {
	headroom := 0.0
	for i := range scouts {
		headroom = max(headroom, scouts[i].Spare.Seconds()*scouts[i].Class.Rate)
	}
	if len(scouts) == 0 || headroom > Short.Seconds()*scouts[0].Class.Rate*float64(len(scouts)) {
		return limit // a fault has set a peak that short pauses cannot reach
	}
	var upcoming, active []backlog
	for now < limit {
		now = min(limit, now.Add(10*time.Second))
		upcoming = appendBacklogs(upcoming[:0], scouts, now)
		for _, b := range upcoming {
			active = append(slices.DeleteFunc(active, func(a backlog) bool { return a.scout == b.scout || a.recovered <= b.from }), b)
			sum, began := 0.0, b.began
			for i := range active {
				sum, began = sum+active[i].records(b.until), min(began, active[i].began)
			}
			if sum >= max(headroom, nearPeak*o.highest) {
				o.highest = max(o.highest, sum)
				return began
			}
		}
	}
	return limit
}

// appendBacklogs adds the pauses that start before limit, in order of time.
func appendBacklogs(list []backlog, scouts []Scout, limit clock.Time) []backlog {
	for i := range scouts {
		s := &scouts[i]
		for kind, from, until := s.Sources.Take(limit); kind >= 0; kind, from, until = s.Sources.Take(limit) {
			behind := s.pause(from, until)
			list = append(list, backlog{s, s.began, from, until, s.recovered, behind})
		}
	}
	sort.SliceStable(list, func(i, j int) bool { return list[i].from < list[j].from })
	return list
}
