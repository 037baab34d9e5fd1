package incident

import (
	"testing"
	"time"

	"simulate/incident/logs"
)

func TestALateLogLineExplainsAnEvictionOnlyAtTheRejoin(t *testing.T) {
	const slight, long = 459 * time.Millisecond, 40 * time.Second
	evicted := logs.Instant(0).Add(time.Hour)
	later, muchLater := evicted.Add(time.Minute), evicted.Add(10*time.Minute)
	for _, c := range []struct {
		name             string
		library          logs.Library
		logged, rejoined logs.Instant
		excess           time.Duration
		want             bool
	}{
		{"logged before the eviction", logs.Librdkafka, evicted.Add(-time.Minute), later, slight, true},
		{"delayed by a log callback", logs.Librdkafka, later, later, slight, true},
		{"logged after a pause", logs.Librdkafka, later, later, long, false},
		{"a second stall, long before the rejoin", logs.Librdkafka, later, muchLater, slight, false},
		{"a second stall without a rejoin", logs.Librdkafka, later, logs.NoTime, slight, false},
		{"Java has no log callback", logs.Java, later, later, slight, false},
	} {
		timeout := clue{kind: logs.PollTimeout, library: c.library, at: c.logged, took: c.excess}
		if got := timeout.precedes(&Fault{At: evicted, Until: c.rejoined}); got != c.want {
			t.Errorf("%s: got %v", c.name, got)
		}
	}
}
