// Package impact judges a change for every command: it compares the harm of paired runs with and without it.
package impact

import (
	"cmp"
	"math"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/remedy"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Impact is the harm that one run does to a group.
type Impact struct {
	Downtime                                      time.Duration // partition-time
	Stopped, LongestWait                          time.Duration
	Rebalances, HealthyEvictions, Stuck, Failures int

	Skipped, Unread, Redelivered int64 // records; see metrics.Skipped

	fenced  int
	exited  int // members that a timeout removed after their process had exited
	peakLag int64
	lastLag int64
	allowed time.Duration // the sum of the silences after which healthy members were evicted
	stalled bool
	behind  bool // its consumers are too slow

	interrupted int // healthy evictions by a pause or a network drop
	overruns    int
	probed      int // restarts by a liveness or startup probe
	partitions  int
	rebalancing time.Duration

	background time.Duration // the downtime, if the change in question cannot affect the group
}

// Of summarises a run of a group. Startup counts as downtime if the caller asks for it, and if it never ends.
// The scenario may be nil.
func Of(s *scenario.Scenario, run *metrics.Summary, group string, startup bool) Impact {
	g := run.Group(group)
	if g == nil {
		return Impact{}
	}
	i := Impact{
		Downtime: g.Downtime, Stopped: g.Stopped, Rebalances: len(g.Rebalances), HealthyEvictions: g.HealthyEvictions(),
		LongestWait: max(g.Longest[wire.PreparingRebalance], g.Longest[wire.CompletingRebalance],
			g.In(wire.Assigning).Longest, g.In(wire.Reconciling).Longest),
		Stuck: len(g.Stuck), Failures: len(g.FatalErrors()), fenced: len(g.Fenced), stalled: Stalled(g, run.To),
		behind: isBehind(s, g, run.To), partitions: g.Partitions, overruns: len(g.Overruns), probed: g.ProbeRestarts,
	}
	for j := range g.Evictions {
		if !g.Evictions[j].Alive {
			i.exited++
		}
	}
	for _, e := range harm.Timeouts(g) {
		if e.Healthy && (e.PollLimit > 0 || e.Cause == trace.SessionExpired) {
			i.allowed += cmp.Or(e.PollLimit, e.At.Sub(e.Heard))
		}
		if e.Healthy && harm.ByInterruption(e) {
			i.interrupted++
		}
	}
	callbacks := callbackTime(s, group)
	for j := range g.Rebalances {
		if r := &g.Rebalances[j]; j > 0 || startup || r.From == wire.Stable {
			i.rebalancing += r.For() + callbacks
		}
	}
	if startup || !g.Assigned {
		i.Downtime += g.StartupDowntime
	}
	if r := g.Records; r != nil {
		i.Skipped, i.Unread, i.Redelivered = r.Skipped.NewPartitions+r.Skipped.LostOffsets, r.Skipped.Unread, int64(r.Redelivered)
		i.peakLag, i.lastLag = r.MaxLag+i.Skipped+i.Unread, r.Lag // skipping records is no way to lower the lag
	}
	return i
}

// callbackTime returns for how long the slowest fleet's callbacks stop its partitions in a rebalance.
func callbackTime(s *scenario.Scenario, group string) (longest time.Duration) {
	if s == nil {
		return 0
	}
	for _, f := range remedy.Fleets(s, group) {
		longest = max(longest, remedy.CallbackTime(f))
	}
	return longest
}

// WithBacklog counts a backlog that a new group skips as lost records, and as lag.
func (i Impact) WithBacklog(skipped int64) Impact {
	i.Skipped, i.peakLag, i.lastLag = i.Skipped+skipped, i.peakLag+skipped, i.lastLag+skipped
	return i
}

// AtRate returns the impact with its lag in seconds' worth of records, for comparing runs whose load may differ. Without
// arrivals, the lag stays in records.
func (i Impact) AtRate(perSecond float64) Impact {
	if perSecond > 0 {
		i.peakLag, i.lastLag = int64(float64(i.peakLag)/perSecond), int64(float64(i.lastLag)/perSecond)
	}
	return i
}

// AsBackground returns the impact on a group that a change cannot affect. It adds to the totals of a report, but its other
// troubles must not decide the effect.
func (i Impact) AsBackground() Impact {
	return Impact{Downtime: i.Downtime, HealthyEvictions: i.HealthyEvictions, Rebalances: i.Rebalances, background: i.Downtime}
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

// KillsInstead reports whether most of the members that a change spares a healthy eviction are evicted after a probe's kill.
func KillsInstead(before, after []Impact) bool {
	spared := HealthyEvictions.Mean(before) - HealthyEvictions.Mean(after)
	kept := HealthyEvictions.Mean(KilledAsHealthy(before)) - HealthyEvictions.Mean(KilledAsHealthy(after))
	return Probed.Mean(after) > 0 && spared > 0 && 2*kept < spared
}

// WithoutOverruns returns runs in which poll timeouts count only if they evict a member.
func WithoutOverruns(runs []Impact) []Impact {
	runs = slices.Clone(runs)
	for i := range runs {
		runs[i].overruns = 0
	}
	return runs
}

// WithoutInterruptions returns runs in which evictions by a pause or a network drop do not count.
func WithoutInterruptions(runs []Impact) []Impact {
	runs = slices.Clone(runs)
	for i := range runs {
		runs[i].HealthyEvictions -= runs[i].interrupted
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
	keepsEvicting := recurs(evicted) && !overdue(evicted, end)
	return keepsEvicting || recurs(redelivered) || Loops(g) || slices.ContainsFunc(g.Stuck, func(s metrics.Stuck) bool { return s.Open })
}

// Loops reports whether a classic group ends a run in rebalances that keep restarting while they wait for the assignment.
func Loops(g *metrics.Group) bool {
	const longWait, repeats = 10 * time.Second, 2
	restarts := 0
	for i, t := range g.Transitions {
		switch {
		case t.To != wire.PreparingRebalance && t.To != wire.CompletingRebalance:
			restarts = 0
		case i > 0 && g.Transitions[i-1].To == wire.CompletingRebalance && t.At.Sub(g.Transitions[i-1].At) >= longWait:
			restarts++
		}
	}
	return restarts >= repeats
}

// overdue reports whether a series has ended: it has been quiet for ten minutes, and for twice as long as ever before.
func overdue(times []clock.Time, end clock.Time) bool {
	var longest time.Duration
	for i := 1; i < len(times); i++ {
		longest = max(longest, times[i].Sub(times[i-1]))
	}
	return end.Sub(times[len(times)-1]) > max(2*longest, 10*time.Minute)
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
	Name  string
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
	Overruns         = count("overruns", func(i Impact) int { return i.overruns })
	Stuck            = count("stuck", func(i Impact) int { return i.Stuck })
	Rebalances       = Measure{func(i Impact) float64 { return float64(i.Rebalances) }, 2, "rebalances"}

	Stalls = Measure{func(i Impact) float64 { return map[bool]float64{true: 1}[i.stalled] }, 0.5, "stalls"}

	// Loss is 1 for a run that skips records, or never reads a new partition.
	Loss = Measure{func(i Impact) float64 { return float64(min(1, i.Skipped+i.Unread)) }, 0.5, "loss"}

	// Lost counts those records.
	Lost = Measure{func(i Impact) float64 { return float64(i.Skipped + i.Unread) }, 1, "lost"}

	// Probed is 1 for a run in which a probe restarts a pod. The number of restarts varies with any change of timing.
	Probed = Measure{func(i Impact) float64 { return float64(min(1, i.probed)) }, 0.5, "probed"}

	// Behind is 1 for a run whose consumers do not keep up.
	Behind = Measure{func(i Impact) float64 { return map[bool]float64{true: 1}[i.behind] }, 0.5, "behind"}

	// Partitions and PerPartition let a sweep compare the downtime of groups that differ in size.
	Partitions   = count("partitions", func(i Impact) int { return i.partitions })
	PerPartition = Measure{func(i Impact) float64 { return (i.Downtime - i.background).Seconds() / float64(max(1, i.partitions)) }, 1, "per_partition"}

	// Groups lets a sweep, which sums up its groups, count those that a change can affect.
	Groups = count("groups", func(i Impact) int { return min(1, i.partitions) })

	// Rebalancing is the most downtime per partition that rebalances can have caused.
	Rebalancing = Measure{func(i Impact) float64 { return i.rebalancing.Seconds() }, 1, "rebalancing"}

	// Background is the part of downtime that no change can affect.
	Background = Measure{func(i Impact) float64 { return i.background.Seconds() }, 0, "background"}

	Fenced      = count("fenced", func(i Impact) int { return min(1, i.fenced) })
	crashes     = count("crashes", func(i Impact) int { return min(1, i.exited) })
	longestWait = Measure{func(i Impact) float64 { return i.LongestWait.Seconds() }, 10, "longest_wait"}
	stopped     = Measure{func(i Impact) float64 { return i.Stopped.Seconds() }, 3, "stopped"}
	PeakLag     = Measure{func(i Impact) float64 { return float64(i.peakLag) }, 0, "peak_lag"}
	redelivered = Measure{func(i Impact) float64 { return float64(i.Redelivered) }, 500, "redelivered"} // one default batch
	lastLag     = Measure{func(i Impact) float64 { return float64(i.lastLag) }, 0, "last_lag"}
	allowed     = Measure{func(i Impact) float64 { return i.allowed.Seconds() }, 0, "allowed"}
)

// Secondary lists what the judge weighs besides downtime, healthy evictions and rebalances. Sweeps store the values in this
// order, so add new measures at the end.
var Secondary = []Measure{
	Failures, Stuck, Stalls, Fenced, crashes, longestWait, stopped, PeakLag, lastLag, allowed, Background, Loss, Behind, Partitions, PerPartition,
	Lost, Overruns, Groups, Probed,
}

func (m Measure) sample(runs []Impact) []float64 {
	values := make([]float64, len(runs))
	for i, r := range runs {
		values[i] = m.Value(r)
	}
	return values
}

// Mean returns the mean of a measure over runs.
func (m Measure) Mean(runs []Impact) float64 { return mean(m.sample(runs)) }

// MeanPerPartition returns the mean downtime in seconds per partition. A window of a run does not count the partitions itself.
func MeanPerPartition(runs []Impact, partitions int) float64 {
	return Downtime(0).Mean(runs) / float64(max(1, partitions))
}

func mean(values []float64) (sum float64) {
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values))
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
	return m.Shift(m.sample(before), m.sample(after)).Trend
}

// Shift compares the values of a measure in paired runs.
func (m Measure) Shift(before, after []float64) Shift {
	s := Shift{Before: mean(before), After: mean(after)}
	n, change := float64(len(after)), s.After-s.Before
	var ups, downs int
	var squares float64
	for i := range after {
		d := after[i] - before[i]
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
	direction := Material(s.Before, s.After, m.Noise)
	if significant || direction > 0 && downs == 0 || direction < 0 && ups == 0 && 2*downs > len(after) {
		s.Trend = direction
	}
	return s
}

// Shift is what a change does to the mean of a measure.
type Shift struct {
	Before, After float64
	Trend         int
}

// Shifts gives the shift of each measure. A measure that is unknown has the zero Shift.
type Shifts func(Measure) Shift

// Between compares paired runs of a group without and with a change.
func Between(before, after []Impact) Shifts {
	return func(m Measure) Shift { return m.Shift(m.sample(before), m.sample(after)) }
}

// Judge returns the effect of a change from paired runs.
func Judge(before, after []Impact, partitions int) answer.Effect {
	return Weigh(Between(before, after), partitions)
}

// LagTrend returns +1 if a change overloads the consumers or doubles the peak lag, and -1 if the run ends twice as far behind
// without the change as it ever is with it. Both show what downtime misses, such as batches that are never committed.
func LagTrend(shift Shifts, partitions int) int {
	doubles := func(from, to float64) bool { return to > 2*from+float64(10*partitions) }
	switch peak, last := shift(PeakLag), shift(lastLag); {
	case Overloads(shift), doubles(peak.Before, peak.After):
		return +1
	case last.Trend < 0 && doubles(peak.After, last.Before):
		return -1
	}
	return 0
}

// LossTrend returns +1 if a change begins to lose records or loses twice as many, and -1 for the reverse.
func LossTrend(shift Shifts) int {
	if lost := shift(Lost); max(lost.Before, lost.After) > 2*min(lost.Before, lost.After) {
		return cmp.Or(shift(Loss).Trend, lost.Trend)
	}
	return shift(Loss).Trend
}

// AddedRedeliveries returns how many more records a change delivers twice. It returns 0 unless their number clearly doubles.
// Every consumer has to tolerate some, so Judge leaves them out.
func AddedRedeliveries(before, after []Impact) int64 {
	s := Between(before, after)(redelivered)
	if s.Trend <= 0 || s.After <= 2*s.Before {
		return 0
	}
	return int64(math.Round(s.After - s.Before))
}

// EvictsSooner reports whether healthy members are still evicted, but by a shorter timeout. That is a trade-off at best. A command
// that knows which timeout it shortens does not need this.
func EvictsSooner(shift Shifts) bool {
	count, sum := shift(HealthyEvictions), shift(allowed)
	stillEvicts := count.Before > 0 && sum.After > 0 && count.Trend >= 0
	return stillEvicts && Material(sum.Before/count.Before, sum.After/count.After, 1) < 0
}

// Weigh is Judge for a caller that has only the statistics of the runs.
func Weigh(shift Shifts, partitions int) answer.Effect {
	trend := func(m Measure) int { return shift(m).Trend }
	lag, rebalances, down, stalls := LagTrend(shift, partitions), shift(Rebalances), shift(Downtime(partitions)), shift(Stalls)
	downtime, evictions, wait := down.Trend, cmp.Or(trend(HealthyEvictions), trend(Overruns)), trend(longestWait)
	failures, stuck, progress := trend(Failures), trend(Stuck), -stalls.Trend
	if errors := shift(Failures); failures < 0 && errors.After > errors.Before/2 { // consumers still fail, only with fewer retries
		failures = 0
	}
	// An evicted static member's late requests are fenced too. If no consumer fails, that does not outweigh a large gain.
	if savesAQuarter := down.After < down.Before*3/4; failures == 0 && (trend(Fenced) < 0 || !savesAQuarter) {
		failures = trend(Fenced)
	}
	if lag > 0 && downtime == 0 {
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
	// Far more downtime without the restarts means that they ended a hang.
	sparesPods := trend(Probed) < 0 && down.After < 1.5*down.Before+Downtime(partitions).Noise
	// Rebalances then wait for the members that they used to evict.
	endsEvictionLoop := evictions < 0 && shift(HealthyEvictions).After == 0 && halvesRebalances && down.After < 1.5*down.Before
	switch {
	case failures > 0 || evictions > 0 || progress < 0 || trend(Loss) > 0 || Overloads(shift):
		return answer.Harmful
	case trend(Loss) < 0 && down.Trend <= 0:
		return answer.Helps
	case progress > 0 && stalls.After <= 0.5: // a group that makes no progress has little downtime to compare
		return answer.Helps
	case trend(Probed) < 0 && lag < 0: // the downtime is that of the members that can now join
		return answer.Helps
	case downtime > 0 && (failures < 0 || lag < 0 || paysForACrash || sparesPods || wait <= 0 && (evictions < 0 || halvesRebalances)),
		downtime > 0 && endsEvictionLoop:
		return answer.TradeOff
	case downtime > 0:
		return answer.Harmful
	case stalls.After > 0.5:
		return answer.NoGain
	case lag > 0: // records wait longer, so the downtime that it saves is not consumption
		return answer.TradeOff
	case (evictions < 0 || sparesPods) && addsDowntime(down, partitions): // in most runs, if not in all
		return answer.TradeOff
	case min(downtime, evictions, failures, lag) < 0, min(stuck, rebalances.Trend) < 0 && noMoreDowntime, sparesPods:
		return answer.Helps
	case trend(Probed) > 0:
		return answer.Harmful
	}
	return answer.NoGain
}

// addsDowntime reports whether the mean downtime rises. It asks for a smaller share than Material, because unrelated downtime,
// such as hours of short pauses, would hide the price of a longer timeout.
func addsDowntime(down Shift, partitions int) bool {
	const leastShare = 0.02
	return down.After-down.Before >= max(Downtime(partitions).Noise, leastShare*down.Before)
}
