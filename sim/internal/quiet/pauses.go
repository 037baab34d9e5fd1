package quiet

import (
	"sort"
	"time"

	"simulate/sim/clock"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// Short is the length below which skipped pauses are summed instead of listed. It matches trace.Event.Passes.
const Short = time.Second

// Source is one kind of pauses of one process. It holds copies of the exact run's streams, so both have the same pauses.
type Source struct {
	*scenario.Pauses
	Next          clock.Time
	Gaps, Lengths random.Stream
	Ordinary      time.Duration // pauses up to this length are too common to set the maximum lag
}

// Sources are all kinds of pauses of a process.
type Sources []Source

// Take returns the next pause that starts before a limit, or the kind -1.
func (all Sources) Take(limit clock.Time) (kind int, from, until clock.Time) {
	kind, from = -1, limit
	for i := range all {
		if all[i].Next < from {
			kind, from = i, all[i].Next
		}
	}
	if kind < 0 {
		return kind, 0, 0
	}
	s := &all[kind]
	s.Next = from.Add(s.Gaps.Draw(s.Every))
	return kind, from, from.Add(s.Lengths.Draw(s.For))
}

// Scout looks ahead through the pauses of a process. Pauses that start before it has caught up count as one episode.
type Scout struct {
	Sources   Sources
	Class     *Class        // of its busiest consumer
	Tolerance time.Duration // a longer standstill may expire a timeout
	Spare     time.Duration // a longer standstill may set a new maximum lag

	began, recovered clock.Time // of the current episode
}

type episode struct{ from, until clock.Time }

// pause adds a pause to the current episode or starts a new one. It returns how far the process is behind afterwards.
func (s *Scout) pause(from, until clock.Time) (behind time.Duration) {
	if from >= s.recovered {
		s.began, s.recovered = from, from
	}
	behind = until.Sub(from) + time.Duration(float64(s.recovered.Sub(from))*(1-s.Class.Load))
	s.recovered = from.Add(s.Class.Recovery(behind))
	return behind
}

// advance returns the start of the first episode that has to be simulated, or limit. It collects the harmless long ones.
func (s *Scout) advance(limit clock.Time, long *[]episode) clock.Time {
	for {
		kind, from, until := s.Sources.Take(limit)
		if kind < 0 {
			return limit
		}
		d, behind := until.Sub(from), s.pause(from, until)
		if behind > s.Tolerance || behind > s.Spare && d > s.Sources[kind].Ordinary {
			return s.began
		}
		if behind >= Short {
			*long = append(*long, episode{s.began, s.recovered})
		}
	}
}

// Reach returns until when time can be skipped, at most limit. That is at least landing before the first pause that has
// to be simulated, and not within a long episode.
func Reach(scouts []Scout, now, limit clock.Time, landing time.Duration) clock.Time {
	var long []episode
	end := limit.Add(landing)
	// All scouts advance together, so that none reads far beyond the first pause that counts.
	for span, seen := time.Minute, now; seen < end; span += span / 4 {
		seen = min(end, seen.Add(span))
		for i := range scouts {
			if at := scouts[i].advance(seen, &long); at < seen {
				seen, end = at, at
			}
		}
	}
	to := end.Add(-landing)
	sort.Slice(long, func(i, j int) bool { return long[i].from > long[j].from })
	for _, e := range long {
		if e.from < to && to < e.until {
			to = e.from
		}
	}
	return to
}
