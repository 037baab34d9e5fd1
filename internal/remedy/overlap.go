package remedy

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"simulate/sim/random"
	"simulate/sim/scenario"
)

// freezes caches longestFreeze, which a search needs for every candidate.
var freezes sync.Map

// longestFreeze returns a percentile of the time for which random pauses stop a member. A pause can begin before the
// previous one ends, so in the far tail even a capped length is exceeded.
func longestFreeze(p scenario.Pauses, heartbeat time.Duration, percentile float64) time.Duration {
	if percentile <= Usual {
		return p.For.Quantile(percentile)
	}
	key := fmt.Sprint(p, heartbeat, percentile)
	if known, ok := freezes.Load(key); ok {
		return known.(time.Duration)
	}
	const beyond = 10 // samples above the percentile
	stream, lengths := random.Seed(1).Stream("remedy", "overlap"), make([]time.Duration, int(beyond/(1-percentile)))
	var start, end time.Duration // since the current freeze began
	for i := range lengths {
		end = max(end, start+stream.Draw(p.For))
		// Timers assume the worst heartbeat phase. A rare freeze seldom meets that too, so it is sampled here.
		lengths[i] = end - stream.Between(0, heartbeat)
		if start += stream.Draw(p.Every); start >= end {
			start, end = 0, 0
		}
	}
	slices.Sort(lengths)
	longest := max(lengths[len(lengths)-1-beyond], p.For.Quantile(Usual))
	freezes.Store(key, longest)
	return longest
}
