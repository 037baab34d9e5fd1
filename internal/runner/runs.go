package runner

import (
	"simulate/sim/clock"
	"simulate/sim/metrics"
)

// Runs is what is known of several replications of one scenario.
type Runs struct {
	Scenario     Scenario // its seed is the first one
	ShuffleTies  uint64   // as in Report
	Thresholds   metrics.Thresholds
	Planned      int
	Runs         []Replication // those that were finished or spin, by seed
	Groups       []GroupSpread
	Expectations []Expectation
	Warnings     []string
	NotModelled  []string
	Worst        *Report // the finished run with the most fatal errors, then downtime; nil if the runs were interrupted
}

// Replication is one of several replications.
type Replication struct {
	Seed    uint64
	Outcome Outcome
	At      clock.Time // the last instant that was simulated
	Digest  string     // of the trace
}

// GroupSpread is what the metrics of one group came to.
type GroupSpread struct {
	Group   string
	Metrics []Spread
}

// Spread says how one metric of a group is spread over the runs. Where no run has a value, Runs is 0 and the values mean
// nothing.
type Spread struct {
	Query                    metrics.Query
	Type                     metrics.Type
	Runs                     int // that have a value
	Mean, Min, P50, P95, Max metrics.Value
}

// Failed counts the expectations that do not hold.
func (r *Runs) Failed() int { return CountFailed(r.Expectations) }

// Cut reports whether the user did not wait for all runs.
func (r *Runs) Cut() bool { return len(r.Runs) < r.Planned }

// IdenticalRuns is the warning for replications that add no information.
const IdenticalRuns = "All replications gave identical results. Round event times can line up with heartbeats; add --jitter 6s to vary the timing."

// Alike reports whether two values of a metric differ by no more than rounding would hide.
func Alike(a, b float64) bool { return max(a-b, b-a) <= max(a, b)/200 }
