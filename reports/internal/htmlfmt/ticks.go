package htmlfmt

import "time"

// tickSteps are how far apart the marks of an axis may be.
var tickSteps = []time.Duration{
	time.Millisecond, 10 * time.Millisecond, 100 * time.Millisecond, time.Second, 2 * time.Second, 5 * time.Second,
	10 * time.Second, 15 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute,
	15 * time.Minute, 30 * time.Minute, time.Hour, 2 * time.Hour, 3 * time.Hour, 6 * time.Hour, 12 * time.Hour,
}

// TickStep returns how far apart marks are on an axis over a span that has room for so many.
func TickStep(span time.Duration, most int) time.Duration {
	for _, s := range tickSteps {
		if span/s <= time.Duration(most) {
			return s
		}
	}
	const day = 24 * time.Hour
	return day * (span/(day*time.Duration(most)) + 1)
}

// MostTicks is how many marks an axis has room for.
const MostTicks = 9
