// Package impact judges a change for every command: it compares the harm of paired runs with and without it.
package impact

import (
	"cmp"
	"math"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Impact is the harm that one run does to a group.
type Impact struct {
	Downtime                                      time.Duration // partition-time
	Stopped, LongestWait                          time.Duration
	Rebalances, HealthyEvictions, Stuck, Failures int

	fenced  int
	exited  int // members that a timeout removed after their process had exited
	peakLag int64
	stalled bool
}

// Of summarises a run of a group. Startup counts as downtime if the caller asks for it, and if it never ends.
func Of(run *metrics.Summary, group string, startup bool) Impact {
	g := run.Group(group)
	if g == nil {
		return Impact{}
	}
	i := Impact{
		Downtime: g.Downtime, Stopped: g.Stopped, Rebalances: len(g.Rebalances), HealthyEvictions: g.HealthyEvictions(),
		LongestWait: max(g.Longest[wire.PreparingRebalance], g.Longest[wire.CompletingRebalance],
			g.In(wire.Assigning).Longest, g.In(wire.Reconciling).Longest),
		Stuck: len(g.Stuck), Failures: len(g.FatalErrors()), fenced: len(g.Fenced), stalled: Stalled(g, run.To),
	}
	for j := range g.Evictions {
		if !g.Evictions[j].Alive {
			i.exited++
		}
	}
	if startup || !g.Assigned {
		i.Downtime += g.StartupDowntime
	}
	if g.Records != nil {
		i.peakLag = g.Records.MaxLag
	}
	return i
}

// KilledAsHealthy returns runs in which the members of exited processes count as healthy evictions. That is fair if a
// liveness probe killed them: they would have resumed.
func KilledAsHealthy(runs []Impact) []Impact {
	runs = slices.Clone(runs)
	for i := range runs {
		runs[i].HealthyEvictions += runs[i].exited
	}
	return runs
}

// Stalled reports whether a group makes no progress at the end of a run: it is still stuck, its own work keeps getting
// members evicted, or it receives the same records again and again and commits none. Its downtime can then be low.
func Stalled(g *metrics.Group, end clock.Time) bool {
	const repeats = 3
	recurs := func(times []clock.Time) bool { return len(times) >= repeats && times[len(times)-1] > end/3*2 }
	var evicted, redelivered []clock.Time
	for _, e := range harm.Timeouts(g) {
		if e.Healthy && (e.Busy.Kind == trace.ProcessingBegan || e.Busy.Kind == trace.CallbackBegan) {
			evicted = append(evicted, e.At)
		}
	}
	if r := g.Records; r != nil && r.Lag == r.MaxLag {
		for _, batch := range r.Redeliveries {
			redelivered = append(redelivered, batch.At)
		}
	}
	return recurs(evicted) || recurs(redelivered) || slices.ContainsFunc(g.Stuck, func(s metrics.Stuck) bool { return s.Open })
}

// StartupDowntime sums the outages that begin during a group's first rebalance and end before any scripted event.
// The two protocols start differently, so comparisons between them set this part aside.
func StartupDowntime(g *metrics.Group) (sum time.Duration) {
	for _, o := range g.Outages {
		if len(g.Rebalances) > 0 && o.Since < g.Rebalances[0].Until && (len(g.Events) == 0 || o.Until <= g.Events[0].At) {
			sum += o.Downtime
		}
	}
	return sum
}

// Measure is a quantity of which less is better.
type Measure struct {
	Value func(Impact) float64
	Noise float64 // a smaller change in the mean does not count
	Name  string  // of its metric, for the measures that a sweep stores
}

// Downtime returns that measure for a group. A second per partition is noise.
func Downtime(partitions int) Measure {
	return Measure{func(i Impact) float64 { return i.Downtime.Seconds() }, max(3, float64(partitions)), "downtime"}
}

func count(name string, value func(Impact) int) Measure {
	return Measure{func(i Impact) float64 { return float64(value(i)) }, 0.25, name}
}

// The other measures.
var (
	HealthyEvictions = count("healthy_evictions", func(i Impact) int { return i.HealthyEvictions })
	Failures         = count("failures", func(i Impact) int { return i.Failures })
	Stuck            = count("stuck", func(i Impact) int { return i.Stuck })
	Rebalances       = Measure{func(i Impact) float64 { return float64(i.Rebalances) }, 2, "rebalances"}

	fenced      = count("fenced", func(i Impact) int { return min(1, i.fenced) })
	longestWait = Measure{Value: func(i Impact) float64 { return i.LongestWait.Seconds() }, Noise: 10}
	stopped     = Measure{Value: func(i Impact) float64 { return i.Stopped.Seconds() }, Noise: 3}
	peakLag     = Measure{Value: func(i Impact) float64 { return float64(i.peakLag) }}
	crashes     = Measure{Value: func(i Impact) float64 { return map[bool]float64{true: 1}[i.exited > 0] }}
	Stalls      = Measure{Value: func(i Impact) float64 { return map[bool]float64{true: 1}[i.stalled] }, Noise: 0.5}
)

// Mean returns the mean of a measure over runs.
func (m Measure) Mean(runs []Impact) (mean float64) {
	for _, r := range runs {
		mean += m.Value(r)
	}
	return mean / float64(len(runs))
}

// LeastShare is the part of a measure by which it has to change.
const LeastShare = 0.1

// Material returns -1 or +1 if a mean falls or rises by at least LeastShare and its noise. Otherwise it returns 0.
func Material(before, after, noise float64) int {
	if math.Abs(after-before) < max(noise, LeastShare*before) {
		return 0
	}
	return cmp.Compare(after, before)
}

// Trend returns -1 or +1 if a measure falls or rises materially and consistently over paired runs, or else 0.
func Trend(before, after []Impact, m Measure) int {
	n, change := float64(len(after)), m.Mean(after)-m.Mean(before)
	var ups, downs int
	var squares float64
	for i := range after {
		d := m.Value(after[i]) - m.Value(before[i])
		squares += (d - change) * (d - change)
		if d >= m.Noise {
			ups++
		} else if d <= -m.Noise {
			downs++
		}
	}
	// Student's t for 95%, by its series in the degrees of freedom. A distribution package would bloat the playground.
	free := n - 1
	significant := n > 1 && math.Abs(change) > (1.96+2.4/free+3/(free*free))*math.Sqrt(squares/free/n)
	direction := Material(m.Mean(before), m.Mean(after), m.Noise)
	if significant || direction > 0 && downs == 0 || direction < 0 && ups == 0 && 2*downs > len(after) {
		return direction
	}
	return 0
}

// Shift is what a change does to the mean of a measure.
type Shift struct {
	Before, After float64
	Trend         int
}

// Judge compares paired runs of a group without and with a change.
func Judge(before, after []Impact, partitions int) answer.Effect {
	return Weigh(func(m Measure) Shift { return Shift{m.Mean(before), m.Mean(after), Trend(before, after, m)} }, partitions)
}

// Weigh is Judge for a caller that has only the statistics of the runs. A measure that it lacks has the zero Shift.
func Weigh(shift func(Measure) Shift, partitions int) answer.Effect {
	trend := func(m Measure) int { return shift(m).Trend }
	lag, rebalances, down, stalls := shift(peakLag), shift(Rebalances), shift(Downtime(partitions)), shift(Stalls)
	downtime, evictions, wait := down.Trend, trend(HealthyEvictions), trend(longestWait)
	failures, stuck, progress := trend(Failures), trend(Stuck), -stalls.Trend
	// An evicted static member's late requests are fenced too. If no consumer fails, that does not outweigh a large gain.
	if halvesDowntime := down.After < down.Before/2; failures == 0 && (trend(fenced) < 0 || !halvesDowntime) {
		failures = trend(fenced)
	}
	// Lag that doubles shows harm that downtime misses, such as batches that are never committed.
	lagDoubles := lag.After > 2*lag.Before+float64(10*partitions)
	if lagDoubles && downtime == 0 {
		downtime = +1
	}
	// A wait that is only cut into pieces drops below the stuck threshold, but consumers wait just as long.
	if trend(stopped) >= 0 && (wait >= 0 || rebalances.After > rebalances.Before) {
		stuck = 0
	}
	halvesRebalances := rebalances.After < rebalances.Before/2
	// A longer wait for a crashed member is the usual price of a timeout that no longer evicts healthy ones.
	paysForACrash := evictions < 0 && shift(HealthyEvictions).After == 0 && shift(crashes).Before > 0
	noMoreDowntime := down.After <= 1.01*down.Before
	switch {
	case failures > 0 || evictions > 0 || progress < 0:
		return answer.Harmful
	case progress > 0 && stalls.After <= 0.5: // a group that makes no progress has little downtime to compare
		return answer.Helps
	case downtime > 0 && (failures < 0 || paysForACrash || wait <= 0 && (evictions < 0 || halvesRebalances)):
		return answer.TradeOff
	case downtime > 0:
		return answer.Harmful
	case stalls.After > 0.5:
		return answer.NoGain
	case evictions < 0 && addsDowntime(down, partitions): // in most runs, if not in all
		return answer.TradeOff
	case min(downtime, evictions, failures) < 0, min(stuck, rebalances.Trend) < 0 && noMoreDowntime:
		return answer.Helps
	}
	return answer.NoGain
}

// addsDowntime reports whether the mean downtime rises. It asks for a smaller share than Material, because unrelated downtime,
// such as hours of short pauses, would hide the price of a longer timeout.
func addsDowntime(down Shift, partitions int) bool {
	const leastShare = 0.02
	return down.After-down.Before >= max(Downtime(partitions).Noise, leastShare*down.Before)
}
