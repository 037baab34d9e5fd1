package quiet

import (
	"math"
	"time"

	"simulate/sim/consumers"
)

// Class pools what is known of consumers with the same settings and load.
type Class struct {
	Drifts [2]Drift
	Tails  [2]*Tail // of processing and per-record
	Rate   float64  // records per second, for one consumer

	Load      float64       // the busy share of a consumer that takes full batches
	Delay     time.Duration // how far it falls behind without a pause or a long sample
	Tolerance time.Duration // the longest standstill that no timeout notices
	Long      time.Duration // a longer sample of processing time is always simulated
	Cycle     time.Duration // the time in which it goes through its whole routine
	SlowPolls bool          // the time of its polls affects a rebalance
	Throttled bool          // it pauses so often that overlaps set the maximum lag

	observed time.Duration
	counts   Counts
}

// Counts is what a consumer has done.
type Counts struct {
	consumers.Routine
	Samples [2]int64
}

// Setting is what a class depends on besides the consumer itself.
type Setting struct {
	Rate      float64
	Paused    float64       // share of the time
	Commit    time.Duration // the usual time of a commit
	Request   time.Duration // the longest time of a request
	Tolerance time.Duration // of probes and autoscalers
}

// maxLoad leaves a margin for costs that the estimate of the load omits.
const maxLoad = 0.96

// throttledShare is the share of paused time above which pauses often overlap.
const throttledShare = 0.03

// NewClass estimates the steady state of a consumer. It returns nil if there is none, or if it is close to a timeout.
func NewClass(c *consumers.Cadence, s Setting) *Class {
	k, heartbeat := &c.Plan.Config, c.Timers[consumers.HeartbeatTimer].Interval
	class := &Class{Rate: s.Rate, Throttled: s.Rate > 0 && s.Paused > throttledShare, Tails: [2]*Tail{NewTail(c.Plan.Processing), NewTail(c.Plan.PerRecord)}}
	limit := min(s.Tolerance, c.Session-heartbeat-c.Late)
	for _, timeout := range [][2]time.Duration{{k.MaxPollInterval, c.Plan.PollTimeout}, {k.RequestTimeout, 0}, {k.IdleTimeout, heartbeat + c.Late}} {
		if timeout[0] > 0 {
			limit = min(limit, timeout[0]-timeout[1])
		}
	}
	limit = limit/10*9 - s.Request
	class.Long = min(heartbeat, limit/4)

	batch, wander := class.queue(c, s)
	if class.Load > maxLoad || batch+wander > heartbeat {
		return nil
	}
	class.Delay, class.SlowPolls = 2*batch+wander+c.Fetch, class.Tails[0].Mean+c.Sleep > 100*time.Millisecond
	class.Tolerance = limit - class.Delay
	var usual time.Duration
	for i, t := range class.Tails {
		if !t.IsConstant() {
			class.Tolerance -= min(class.Long, Worst(t.Distribution))
			usual += min(class.Long, t.Quantile(0.999))
		}
		class.Drifts[i] = Drift{Timer: c.Timers[i], rate: s.Rate, wait: min(c.Late, class.Tails[1].Mean), burst: len(c.Assigned)}
	}
	// The batch after a pause is longer, and keeps some clients from their heartbeats.
	class.Tolerance = time.Duration(float64(class.Tolerance) / (1 + class.Load))
	if class.Tolerance <= 0 {
		return nil
	}
	class.Cycle = max(heartbeat+c.Late, c.Timers[consumers.CommitTimer].Interval) + class.Delay + class.Recovery(wander/2+usual) + s.Request
	return class
}

// queue sets Load. It returns the usual time of a batch, and how much work random processing times can pile up.
func (class *Class) queue(c *consumers.Cadence, s Setting) (batch, wander time.Duration) {
	batch = class.Tails[0].Mean + c.Sleep
	if s.Rate == 0 {
		return batch, 0
	}
	rate, record := s.Rate/float64(c.Workers), class.Tails[1].Mean
	each := record.Seconds()
	_, variance := class.Tails[1].moments(class.Long)
	if c.Batch > 0 {
		_, v := class.Tails[0].moments(class.Long)
		each, variance = each+batch.Seconds()/float64(c.Batch), variance+v/float64(c.Batch)
	}
	if c.PerCommit > 0 {
		each += s.Commit.Seconds() / float64(c.PerCommit)
		batch += s.Commit
	}
	if class.Load = float64(rate*each) + s.Paused; class.Load > maxLoad {
		return 0, 0
	}
	if c.Batch == 1 {
		record += batch
	} else {
		batch = class.Recovery(batch)
	}
	// Kingman's bound: the backlog exceeds x with probability exp(-x/scale).
	scale := rate * variance / (2 * (1 - class.Load))
	return batch + record*time.Duration(len(c.Assigned)/c.Workers), seconds(10 * scale)
}

// Recovery returns the time from the start of a standstill until the consumer has caught up.
func (class *Class) Recovery(d time.Duration) time.Duration {
	return time.Duration(min(float64(d)/(1-class.Load), float64(Forever)))
}

// Records returns how many records arrive for a consumer in d.
func (class *Class) Records(d time.Duration) int64 { return int64(class.Rate * d.Seconds()) }

// Observe adds what a consumer did in a steady period of length d.
func (class *Class) Observe(d time.Duration, before, after Counts) {
	class.observed += d
	class.counts.Add(consumers.Routine{
		Heartbeats: after.Heartbeats - before.Heartbeats, Commits: after.Commits - before.Commits, Polls: after.Polls - before.Polls,
	})
	for i := range after.Samples {
		class.counts.Samples[i] += after.Samples[i] - before.Samples[i]
	}
}

// Measured reports whether the class was observed for long enough to know its rates.
func (class *Class) Measured() bool {
	const enough = 300
	for i, t := range class.Tails {
		n := class.counts.Samples[i]
		if !t.IsConstant() && n < enough && (n > 0 || class.Rate > 0) {
			return false
		}
	}
	return class.observed >= 6*class.Cycle
}

// SampleRate returns how many samples of a tail a consumer takes per second.
func (class *Class) SampleRate(tail int) float64 {
	return float64(class.counts.Samples[tail]) / class.observed.Seconds()
}

// Routine extrapolates what a consumer does in a skip of length d. What its timers are owed is simulated later.
func (class *Class) Routine(d time.Duration, timers *Phases) consumers.Routine {
	scale := func(n int64) int64 { return int64(math.Round(float64(n) * float64(d) / float64(class.observed))) }
	r := consumers.Routine{Commits: scale(class.counts.Commits), Polls: scale(class.counts.Polls)}
	period := class.Drifts[consumers.HeartbeatTimer].Period()
	r.Heartbeats = int64(max(0, d-timers[consumers.HeartbeatTimer].Owed+period/2) / period)
	if period = class.Drifts[consumers.CommitTimer].Period(); period > 0 && r.Commits > int64(d/period)*3/4 { // no cycle is left out
		r.Commits = int64(max(0, d-timers[consumers.CommitTimer].Owed+period/2) / period)
	}
	return r
}
