// Package timestamp finds timestamps in log lines and completes missing dates and time zones.
package timestamp

import (
	"math"
	"time"
)

// Instant is what a stamp says: nanoseconds since 1970-01-01 00:00. Where the stamp names no zone, that is on the clock of
// whoever wrote it, unless Options give a zone.
type Instant int64

// NoTime is the instant of a record without a stamp.
const NoTime Instant = math.MinInt64

// Sub returns the time from an earlier instant to t. Both have a stamp.
func (t Instant) Sub(earlier Instant) time.Duration { return time.Duration(t - earlier) }

// Add returns the instant a while later.
func (t Instant) Add(d time.Duration) Instant { return t + Instant(d) }
