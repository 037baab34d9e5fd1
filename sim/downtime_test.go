package sim_test

import (
	"testing"
	"time"

	"simulate/sim"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// Three members hold four partitions each. The session timeout is 45s and max.poll.interval.ms is 5m.
func TestDowntime(t *testing.T) {
	for _, c := range []struct {
		name, event string
		low, high   time.Duration // partition-seconds
		healthy     int
	}{
		{"short pause", `do = "pause", for = "20s"`, 80, 81, 0},
		{"short stall", `do = "stall", for = "20s"`, 80, 81, 0},
		{"short network drop", `do = "drop", for = "10s"`, 40, 41, 0},
		{"overlapping pauses", `do = "pause", for = "20s", every = "10s", times = 2`, 120, 121, 0},
		{"crash", `do = "kill"`, 4 * 42, 4*48 + 1, 0},
		{"pause beyond the session timeout", `do = "pause", for = "70s"`, 4 * 42, 4*48 + 2, 1},
		{"poll timeout", `do = "stall", for = "7m"`, 4 * 299, 4*304 + 2, 1},
		{"permanent hang", `do = "stall", for = "1h"`, 4 * 299, 4 * 304, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, _, err := scenario.Load("downtime.toml", []byte(`
duration = "12m"
topic = [{ name = "t", partitions = 12 }]
fleet = [{ name = "w", topics = "t", count = 3 }]
event = [{ at = "1m", who = "w-2", `+c.event+` }]`))
			if err != nil {
				t.Fatal(err)
			}
			fold := metrics.NewFold(s.MetricsOptions())
			result, err := sim.Run(t.Context(), s, fold)
			if err != nil {
				t.Fatal(err)
			}
			g := fold.Summary(result.At).Groups[0]
			if g.Downtime < c.low*time.Second || g.Downtime > c.high*time.Second || g.Downtime < g.Unassigned {
				t.Errorf("downtime is %v with %v unassigned, want %ds to %ds", g.Downtime, g.Unassigned, c.low, c.high)
			}
			if got := g.HealthyEvictions(); got != c.healthy {
				t.Errorf("%d healthy evictions, want %d", got, c.healthy)
			}
		})
	}
}
