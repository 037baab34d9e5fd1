package metrics

import (
	"sort"
	"time"

	"simulate/sim/clock"
)

// LagTrend describes the lag from Since to the end of a period.
type LagTrend struct {
	Since   clock.Time
	Arrival float64 // records per second
	Growth  float64 // records per second; 0 unless the lag grows steadily
}

const (
	trendWindows = 4
	minTrend     = 30 * time.Second
	// commitNoise is how many seconds' worth of records the timing of commits alone can add to the lag.
	commitNoise = 5
)

// lagTrend looks for steady growth in the last half, quarter, eighth and sixteenth of a period. It compares the minimum
// lag of consecutive windows, because the lag also rises between the commits of a group that keeps up.
func (h *history) lagTrend(p period, r *Records) LagTrend {
	whole := p.to.Sub(p.from)
	for span := whole / 2; span >= max(minTrend, whole/16); span /= 2 {
		last := period{from: p.to.Add(-span), to: p.to, before: p.before}
		t := h.flatTrend(last)
		windows := h.lagWindows(last, trendWindows)
		first, final := windows[0].low, windows[trendWindows-1].low
		rise := final.N - first.N
		// A long batch looks like growth in a short span, but stays below the peaks of the batches before it.
		steady := float64(rise) > max(1, commitNoise*t.Arrival) && (span == whole/2 || r.MaxAt > last.from)
		for i := 1; i < trendWindows; i++ {
			steady = steady && windows[i].low.N-windows[i-1].low.N > rise/(2*trendWindows)
		}
		if steady {
			t.Growth = float64(rise) / final.At.Sub(first.At).Seconds()
			return t
		}
	}
	return h.flatTrend(p)
}

// flatTrend returns the trend of a period without its growth.
func (h *history) flatTrend(p period) LagTrend {
	t := LagTrend{Since: p.from}
	var arrived int64
	for topic := range h.holding.topics { // order does not matter: integers are added
		before, _ := h.logs.All(topic, p.from)
		after, _ := h.logs.All(topic, p.to)
		arrived += max(0, after-before)
	}
	if p.to > p.from {
		t.Arrival = float64(arrived) / p.to.Sub(p.from).Seconds()
	}
	return t
}

// lagWindow holds the minimum and maximum lag of a part of a period.
type lagWindow struct{ low, high Level }

// lagWindows divides a period into n windows of equal length.
func (h *history) lagWindows(p period, n int) []lagWindow {
	var windows []lagWindow
	step := p.to.Sub(p.from)/time.Duration(n) + 1
	h.eachLag(p, func(w *lagWalk, since, until clock.Time) {
		for since < until {
			i := int(since.Sub(p.from) / step)
			end := min(until, p.from.Add(time.Duration(i+1)*step))
			low, high := Level{since, w.lag(since)}, Level{end, w.lag(end)}
			if i == len(windows) {
				windows = append(windows, lagWindow{low, high})
			}
			if low.N < windows[i].low.N {
				windows[i].low = low
			}
			if high.N > windows[i].high.N {
				windows[i].high = high
			}
			since = end
		}
	})
	return windows
}

// LagExtremes returns a group's Curves.LagExtremes for the window [from, to) alone, and so in more detail.
func (f *Fold) LagExtremes(group string, from, to clock.Time) []Level {
	return f.group(group).lagExtremes(period{from: from, to: to, before: to})
}

// lagExtremes returns the minimum and maximum lag of each short window, in order of time. Samples at a fixed interval
// would alias the commit interval into a slower sawtooth.
func (h *history) lagExtremes(p period) []Level {
	if h.logs == nil {
		return nil
	}
	var list []Level
	for _, w := range h.lagWindows(p, lagSamples) {
		list = append(list, w.high, w.low) // a commit has both at one time, the peak first
	}
	sort.SliceStable(list, func(i, j int) bool { return list[i].At < list[j].At })
	return list
}
