package picture

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/stable"
	"simulate/sim/clock"
	"simulate/timeline"
)

// maxEncoded is how many bytes the segments of all pictures of a page may take.
const maxEncoded = 3_000_000

// maxNotes is how many marks, timers and blocks all pictures of a page may have.
const maxNotes = 15_000

// encoded is a picture as timeline.js reads it.
type encoded struct {
	Picture
	Unit    float64 `json:"unit"` // of the segments, in seconds
	Styles  []Style `json:"styles"`
	Thinned bool    `json:"thinned,omitempty"` // some marks, timers or blocks far from the focus are left out
}

// Encode returns pictures as a JSON array. Segments lose resolution, down from a millisecond, until they fit.
func Encode(pictures []Picture) (json.RawMessage, error) {
	all := make([]encoded, len(pictures))
	for i, p := range pictures {
		p.Lanes, p.Unconsumed = slices.Clone(p.Lanes), slices.Clone(p.Unconsumed)
		for j := range p.Unconsumed {
			p.Unconsumed[j][1] = math.Round(p.Unconsumed[j][1]*1000) / 1000
		}
		all[i] = encoded{Picture: p, Styles: Styles}
		all[i].thin(maxNotes / len(pictures))
	}
	for unit := time.Millisecond; !fit(all, unit) && unit < 24*time.Hour; {
		unit *= 4
	}
	return json.Marshal(all)
}

// thin keeps about so many marks, timers and blocks: those nearest to the focus, and graceful leaves last.
func (p *encoded) thin(most int) {
	middle := (p.Focus[0] + p.Focus[1]) / 2
	ofSpan := func(s Span) float64 { return math.Abs(s.Until - middle) }
	ofMark := func(m Mark) float64 {
		if m.Kind == Left {
			return p.End + math.Abs(m.At-middle)
		}
		return math.Abs(m.At - middle)
	}
	var distances []float64
	for _, lane := range p.Lanes {
		for _, m := range lane.Marks {
			distances = append(distances, ofMark(m))
		}
		for _, t := range lane.Timers {
			distances = append(distances, ofSpan(t.Span))
		}
		for _, b := range lane.Blocks {
			distances = append(distances, ofSpan(b.Span))
		}
	}
	if p.Thinned = len(distances) > most; !p.Thinned {
		return
	}
	stable.Sort(distances, cmp.Compare)
	for i := range p.Lanes {
		lane, limit := &p.Lanes[i], distances[most]
		lane.Marks = slices.DeleteFunc(slices.Clone(lane.Marks), func(m Mark) bool { return ofMark(m) > limit })
		lane.Timers = slices.DeleteFunc(slices.Clone(lane.Timers), func(t Timer) bool { return ofSpan(t.Span) > limit })
		lane.Blocks = slices.DeleteFunc(slices.Clone(lane.Blocks), func(b Block) bool { return ofSpan(b.Span) > limit })
	}
}

// fit encodes all segments at a resolution, and reports whether they fit.
func fit(all []encoded, unit time.Duration) bool {
	size := 0
	for i := range all {
		p := &all[i]
		p.Unit, p.State.Encoded = unit.Seconds(), encodeSegments(p.State.Segments, unit)
		size += len(p.State.Encoded)
		for j := range p.Lanes {
			p.Lanes[j].Encoded = encodeSegments(p.Lanes[j].Segments, unit)
			if size += len(p.Lanes[j].Encoded); size > maxEncoded {
				return false
			}
		}
	}
	return size <= maxEncoded
}

// encodeSegments writes each segment as the letter of its state and its length in units. A dot and its count, or a
// colon and its epoch, follow if that differs from the last count in that state. Numbers are in base 36.
func encodeSegments(lane []timeline.Segment, unit time.Duration) string {
	var b strings.Builder
	var last [Silent + 1]timeline.Segment
	for _, s := range Coarse(lane, unit) {
		b.WriteString(StyleOf(s.State).Letter)
		b.WriteString(strconv.FormatInt(int64((s.Until-s.Since+clock.Time(unit)-1)/clock.Time(unit)), 36))
		if before := last[s.State]; before.Count != s.Count || before.Epoch != s.Epoch {
			separator := "."
			if s.Epoch {
				separator = ":"
			}
			b.WriteString(separator + strconv.FormatInt(int64(s.Count), 36))
		}
		last[s.State] = s
	}
	return b.String()
}

// Coarse is timeline.Coarse with the precedence of Styles.
func Coarse(lane []timeline.Segment, unit time.Duration) []timeline.Segment {
	last := len(Styles) - 1
	ranked := slices.Clone(lane)
	for i := range ranked {
		ranked[i].State = timeline.State(last - Rank(ranked[i].State))
	}
	ranked = timeline.Coarse(ranked, unit)
	for i := range ranked {
		ranked[i].State = Styles[last-int(ranked[i].State)].State
	}
	return ranked
}
