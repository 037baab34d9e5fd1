// Package quiet holds the statistics behind skip-quiet: how timers drift, which pauses and batches are harmless, and how
// often the others occur. Package sim decides when to skip.
//
// Products are converted to float64 before they are added, so that no architecture fuses the two operations.
package quiet

import (
	"sort"
	"time"

	"simulate/sim/random"
)

// Tail tabulates a distribution down to probabilities that no run reaches.
type Tail struct {
	random.Distribution
	Mean time.Duration
	rows []row
}

// row says that a share of the samples may exceed a value.
type row struct {
	share float64
	value time.Duration
}

// negligible is the probability of a sample that does not occur.
const negligible = 1e-13

// NewTail tabulates d.
func NewTail(d random.Distribution) *Tail {
	t := &Tail{Distribution: d, Mean: d.Quantile(0.5)}
	if d.IsConstant() {
		return t
	}
	for share := 0.98; share > negligible; share = max(share-0.02, float64(share*0.75)) {
		t.rows = append(t.rows, row{share, d.Quantile(1 - share)})
	}
	mean, _ := t.moments(Worst(d))
	t.Mean = seconds(mean)
	return t
}

// Worst returns a value that samples of d do not exceed in practice.
func Worst(d random.Distribution) time.Duration { return d.Quantile(1 - negligible) }

// moments returns the mean and variance, in seconds, of the samples when they are capped at limit. The mean errs upwards.
func (t *Tail) moments(limit time.Duration) (mean, variance float64) {
	above, squares := 1.0, 0.0
	for _, r := range t.rows {
		v := min(r.value, limit).Seconds()
		mean += float64((above - r.share) * v)
		squares += float64((above - r.share) * v * v)
		above = r.share
	}
	return mean, max(0, squares-float64(mean*mean))
}

// Above returns a share of the longest samples that includes all those above limit.
func (t *Tail) Above(limit time.Duration) float64 {
	switch i := sort.Search(len(t.rows), func(i int) bool { return t.rows[i].value > limit }); i {
	case len(t.rows):
		return 0
	case 0:
		return 1
	default:
		return t.rows[i-1].share
	}
}

// Draw samples from the given share of the longest samples.
func (t *Tail) Draw(s *random.Stream, share float64) time.Duration {
	return t.Quantile(1 - max(negligible, float64(share*s.Unit())))
}

// extremes is about how many of the longest samples of a run are simulated for their effect on the maximum lag.
const extremes = 10

// Ordinary returns the value that only the extremes among n samples exceed.
func Ordinary(d random.Distribution, n float64) time.Duration {
	if n <= extremes {
		return 0
	}
	return d.Quantile(1 - max(negligible, extremes/n))
}

// Forever is longer than any run, and short enough for sums.
const Forever = time.Duration(1 << 60)

func seconds(s float64) time.Duration { return time.Duration(min(s*1e9, float64(Forever))) }

// Lasting returns the time in which n things arrive at a rate per second.
func Lasting(n, rate float64) time.Duration {
	if rate == 0 {
		return Forever
	}
	return seconds(n / rate)
}
