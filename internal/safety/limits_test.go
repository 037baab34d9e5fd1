package safety

import (
	"fmt"
	"testing"
	"time"

	"simulate/sim/scenario"
)

// A dynamic member keeps its partitions until its session expires, whatever Kubernetes does to its pod.
func TestACrashCostsASessionUnderAnyProbe(t *testing.T) {
	for _, probe := range []string{"liveness", "startup"} {
		for delay := 0; delay <= 60; delay += 20 {
			s, _, err := scenario.Load("app.toml", fmt.Appendf(nil, `duration = "10m"
topic = [{ name = "t", partitions = 12 }]
[[fleet]]
name = "app"
topics = ["t"]
count = 4
boot = { min = "35s", max = "70s" }
pod.%s = { initial-delay = "%ds", period = "10s", failures = 3 }`, probe, delay))
			if err != nil {
				t.Fatal(err)
			}
			if got := new(Runner).crashOutage(t.Context(), s, "app"); got < 42*time.Second || got > 50*time.Second {
				t.Errorf("%s probe after %ds: the outage is %v, want about the session timeout of 45s", probe, delay, got)
			}
		}
	}
}

func TestACrashCostsASessionAlthoughBatchesEvictMembers(t *testing.T) {
	for _, session := range []time.Duration{20 * time.Second, 30 * time.Second, 45 * time.Second} {
		s, _, err := scenario.Load("app.toml", fmt.Appendf(nil, `duration = "20m"
topic = [{ name = "t", partitions = 6, rate = "3/s" }]
[[fleet]]
name = "app"
topics = ["t"]
client = "kafkajs"
count = 3
processing = { p50 = "4s", p99 = "70s", cap = "55s" }
config = { eachBatch = true, session.timeout.ms = %d }`, session.Milliseconds()))
		if err != nil {
			t.Fatal(err)
		}
		if got := new(Runner).crashOutage(t.Context(), s, "app"); (got - session).Abs() > 10*time.Second {
			t.Errorf("the outage is %v, want about the session timeout of %v", got, session)
		}
	}
}
