package tuning

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"simulate/internal/safety"
	"simulate/internal/testenv"
)

// tuneFlapping tunes a group whose autoscaler never settles, so that its downtime varies widely with the seed.
func tuneFlapping(t *testing.T, seed, rate, lag, stabilization int) Tune {
	t.Helper()
	r, _, err := searchOfText(t, fmt.Sprintf(`duration = "10m"
seed = %d
topic = [{ name = "t", partitions = 12, rate = "%d/s" }]
[[fleet]]
name = "app"
topics = ["t"]
start.every = "300ms"
client = "kafka-go"
count = 4
per-record = "100ms"
pod = {}
autoscaler = { min = 2, max = 12, lag = %d, stabilization = "%ds" }`, seed, rate, lag, stabilization), 30).Run(t.Context())
	if err != nil || changesOf(&r) != "heartbeat.interval.ms=1s" {
		t.Fatalf("the changes are %q: %v", changesOf(&r), err)
	}
	return r
}

// The first ten runs of this seed save 0.8s, and the thirty that decide save 1.1s.
func TestTheReportedGainIsTheOneThatDecided(t *testing.T) {
	testenv.Long(t)
	daily := tuneFlapping(t, 10, 28, 100, 90).Production.Daily
	if saved := daily.Current - daily.Chosen; saved < safety.ForRestart {
		t.Errorf("the change saves %v, but had to save %v", saved, safety.ForRestart)
	}
}

func TestAChangeStatesItsAddedRebalances(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct {
		lag, stabilization int
		rise               bool
	}{{10, 0, true}, {50, 90, false}} {
		r := tuneFlapping(t, 1, 40, c.lag, c.stabilization)
		counts := fmt.Sprintf("from %.0f to %.0f", r.Present.Rebalances.Mean, r.Best.Rebalances.Mean)
		warns := slices.ContainsFunc(r.Warnings, func(w string) bool { return strings.Contains(w, "rebalances rise "+counts) })
		if warns != c.rise {
			t.Errorf("rebalances go %s, and the warnings are %q", counts, r.Warnings)
		}
	}
}
