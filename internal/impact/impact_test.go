package impact

import (
	"slices"
	"testing"
	"time"

	"simulate/internal/answer"
)

func TestJudge(t *testing.T) {
	const hour, minute = time.Hour, time.Minute
	stuck := Impact{Downtime: hour, LongestWait: minute, Stuck: 2, Rebalances: 4}
	evicting := Impact{Downtime: hour, Rebalances: 12, HealthyEvictions: 1, peakLag: 400}
	for name, c := range map[string]struct {
		before, after Impact
		want          answer.Effect
	}{
		"one wait below the threshold": {stuck, Impact{Downtime: hour, LongestWait: minute, Stuck: 1, Rebalances: 4}, answer.NoGain},
		"wait cut into pieces":         {stuck, Impact{Downtime: hour, LongestWait: minute / 3, Rebalances: 8}, answer.NoGain},
		"shorter wait":                 {stuck, Impact{Downtime: hour, LongestWait: minute / 3, Rebalances: 4}, answer.Helps},
		"no eviction, more downtime":   {evicting, Impact{Downtime: 2 * hour, Rebalances: 12}, answer.TradeOff},
		"no eviction, longer wait":     {evicting, Impact{Downtime: 2 * hour, LongestWait: hour, Rebalances: 12}, answer.Harmful},
		"a loop ends, longer wait":     {evicting, Impact{Downtime: 70 * minute, LongestWait: minute, Rebalances: 3}, answer.TradeOff},
		"a loop ends, far longer wait": {evicting, Impact{Downtime: 2 * hour, LongestWait: hour, Rebalances: 3}, answer.Harmful},
		"longer wait beside a crash": {
			Impact{Downtime: hour, HealthyEvictions: 1, exited: 1}, Impact{Downtime: 2 * hour, LongestWait: hour, exited: 1}, answer.TradeOff,
		},
		"few rebalances, more downtime": {evicting, Impact{Downtime: 2 * hour, Rebalances: 2, HealthyEvictions: 1}, answer.TradeOff},
		"less downtime, more evictions": {evicting, Impact{Rebalances: 12, HealthyEvictions: 2}, answer.Harmful},
		"less downtime, more lag":       {evicting, Impact{Rebalances: 12, peakLag: 2000, HealthyEvictions: 1}, answer.TradeOff},
		"five times the lag":            {evicting, Impact{Downtime: hour, Rebalances: 12, peakLag: 2000, HealthyEvictions: 1}, answer.Harmful},
		"never recovers":                {evicting, Impact{stalled: true}, answer.Harmful},
		"still loops":                   {Impact{Downtime: hour, stalled: true}, Impact{stalled: true}, answer.NoGain},
		"recovers":                      {Impact{stalled: true}, Impact{Downtime: minute}, answer.Helps},
	} {
		for _, runs := range []int{1, 5} {
			if got := Judge(slices.Repeat([]Impact{c.before}, runs), slices.Repeat([]Impact{c.after}, runs), 12); got != c.want {
				t.Errorf("%s, %d runs: %s, want %s", name, runs, got, c.want)
			}
		}
	}
}

func TestTrendIgnoresNoise(t *testing.T) {
	runs := func(seconds ...time.Duration) (all []Impact) {
		for _, s := range seconds {
			all = append(all, Impact{Downtime: s * time.Second})
		}
		return all
	}
	before := runs(100, 100, 100, 100, 100)
	for want, after := range map[int][]Impact{0: runs(20, 160, 30, 150, 40), -1: runs(50, 60, 104, 40, 50), 1: runs(120, 100, 130, 125, 100)} {
		if got := Trend(before, after, Downtime(0)); got != want {
			t.Errorf("%v: %d, want %d", after, got, want)
		}
	}
}
