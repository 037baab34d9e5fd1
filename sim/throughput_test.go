package sim

import (
	"fmt"
	"math"
	"testing"

	"simulate/sim/clock"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
)

// runLoaded runs one consumer of one partition for half an hour.
func runLoaded(t *testing.T, rate int, fleet string) *metrics.Group {
	t.Helper()
	s := loadText(t, fmt.Sprintf(`duration = "30m"
topic = [{ name = "t", partitions = 1, rate = "%d/s" }]
fleet = [{ name = "w", topics = "t", count = 1, %s }]`, rate, fleet))
	summary := runSkipping(t, *s, false, false).Summary(clock.At(s.Duration))
	return summary.Group("w")
}

func TestThroughputDependsOnlyOnTheMeanTime(t *testing.T) {
	for _, p := range consumers.Profiles() {
		if p.Name == "franz-go" { // its batches have no limit, so its lag mostly shows when the last one ended
			continue
		}
		fleets := []string{fmt.Sprintf("client = %q", p.Name)}
		if p.Has("max.poll.records") {
			fleets[0] += ", config.max.poll.records = 20"
		}
		if p.HasConsumerProtocol() {
			fleets = append(fleets, fleets[0]+`, config.group.protocol = "consumer"`)
		}
		for _, fleet := range fleets {
			const rate = 50 // about twice the capacity
			want := runLoaded(t, rate, fleet+`, per-record = "43ms"`).Records.Lag
			for _, sameMean := range []string{`{ p50 = "20ms", p99 = "350ms" }`, `{ min = "1ms", max = "85ms" }`} {
				if got := runLoaded(t, rate, fleet+", per-record = "+sameMean).Records.Lag; math.Abs(float64(got-want)) > 0.05*float64(want) {
					t.Errorf("%s: lag %d with %s, and %d with the mean", fleet, got, sameMean, want)
				}
			}
		}
	}
}

// Of 18,000 records, 0.25% take longer than the poll interval: 45, with a standard deviation of 7.
func TestEachRecordCanExceedThePollInterval(t *testing.T) {
	for _, client := range []string{`"librdkafka"`, `"java", config.max.poll.records = 1`} {
		g := runLoaded(t, 10, "client = "+client+`, per-record = { p50 = "165us", p99 = "1s", cap = "9s" }, `+
			"config.max.poll.interval.ms = 6000, config.session.timeout.ms = 6000")
		if n := g.HealthyEvictions(); n < 25 || n > 65 {
			t.Errorf("%s: %d evictions", client, n)
		}
	}
}

func TestAnIdleTopicAddsNoCapacity(t *testing.T) {
	for _, p := range consumers.Profiles() {
		for _, skip := range []bool{false, true} {
			s := loadText(t, fmt.Sprintf(`duration = "30m"
topic = [{ name = "t", partitions = 1, rate = "11/s" }, { name = "retry", partitions = 5 }]
fleet = [{ name = "w", topics = ["t", "retry"], count = 1, client = %q, per-record = "100ms" }]`, p.Name))
			summary := runSkipping(t, *s, skip, false).Summary(clock.At(s.Duration))
			if lag := summary.Group("w").Records.Lag; lag < 1700 {
				t.Errorf("%s, skip %t: lag %d, although one record a second is left over", p.Name, skip, lag)
			}
		}
	}
}
