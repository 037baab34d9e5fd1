package quiet

import (
	"math"
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers"
	"simulate/sim/random"
)

// Drift measures how late a timer fires. A rebalance aligns the heartbeats of a group, and they drift apart afterwards.
// Their spread decides how long the next rebalance takes, so a skip has to reproduce it.
//
// Cycles are measured in blocks, within which delays that do not accumulate cancel out.
type Drift struct {
	consumers.Timer
	blocks, sum, squares float64 // of the delay per block, in nanoseconds

	// A timer that drifts into the processing of a record waits for it. With few records, that is too rare to measure.

	rate  float64       // records per second
	wait  time.Duration // for one record
	burst int           // records that arrive in a row
}

// block returns the number of cycles in a block.
func (d *Drift) block() int { return int(min(max(40*time.Second/d.Interval, 2), 40)) }

// Known reports whether the timer can be extrapolated.
func (d *Drift) Known() bool { return d.Ticker || d.blocks > 0 }

// Period returns the mean length of a cycle.
func (d *Drift) Period() time.Duration {
	if d.blocks == 0 {
		return d.Interval
	}
	return max(time.Millisecond, d.Interval+time.Duration(d.sum/d.blocks/float64(d.block())))
}

// noise samples the random part of the drift over a span of time.
func (d *Drift) noise(s *random.Stream, span time.Duration) time.Duration {
	cycles := span / d.Period()
	met := min(d.rate*(cycles*(d.Period()-d.Interval)).Abs().Seconds(), float64(d.burst)/2)
	variance := met * float64(d.wait) * float64(d.wait)
	if d.blocks > 1 {
		perBlock := (d.squares - d.sum*d.sum/d.blocks) / (d.blocks - 1)
		variance = max(variance, perBlock*float64(cycles)/float64(d.block()))
	}
	normal := 2 * (float64(s.Unit()) + float64(s.Unit()) + float64(s.Unit()) - 1.5) // nearly
	return time.Duration(normal * math.Sqrt(variance))
}

// Phase follows one timer of one consumer.
type Phase struct {
	Drift *Drift // shared with similar consumers; nil until the consumer is steady
	Fired clock.Time

	cycles int // of the current block
	delay  time.Duration

	period time.Duration // during a skip
	next   clock.Time    // during a skip: when the timer would fire
	poll   Poll          // during a skip

	Owed    time.Duration // by how much the timer has to be hastened after a skip
	OwedAt  clock.Time    // when the skip was
	shifted bool          // the current cycle was hastened
}

// Fire notes that the timer fired. The cycle counts as a sample if it began after steady and no pause delayed it.
func (p *Phase) Fire(now, steady, thawed clock.Time) {
	if d := p.Drift; d != nil && d.Interval > 0 && !d.Ticker && !p.shifted && p.Fired >= steady && thawed < p.Fired.Add(d.Interval) {
		p.delay += now.Sub(p.Fired) - d.Interval
		if p.cycles++; p.cycles == d.block() {
			x := float64(p.delay)
			d.blocks, d.sum, d.squares = d.blocks+1, d.sum+x, d.squares+float64(x*x)
			p.cycles, p.delay = 0, 0
		}
	}
	p.Fired, p.shifted = now, false
}

// Poll returns when a consumer polls next, from t on. It is nil unless the polls repeat with the timer's interval: then a
// timer with Creep stops drifting at the first poll that it meets.
type Poll func(t clock.Time) clock.Time

// advance runs the timer up to a time within a skip.
func (p *Phase) advance(to clock.Time) {
	if p.next >= to {
		return
	}
	cycles := to.Sub(p.next)/p.period + 1
	if p.poll != nil {
		p.next = min(p.next.Add(cycles*p.Drift.Creep), p.poll(p.next))
	}
	p.next = p.next.Add(cycles * p.period)
}

// Begin starts a skip. A timer that has not fired since the last rebalance is not in use.
func (p *Phase) Begin(rebalanced clock.Time, poll Poll) {
	if p.period = 0; p.InUse(rebalanced) {
		if p.period, p.poll = p.Drift.Period(), poll; poll != nil {
			p.period = p.Drift.Interval
		}
		p.next = p.Fired.Add(p.period)
	}
}

// InUse reports whether the timer has fired since the given time.
func (p *Phase) InUse(since clock.Time) bool { return p.Drift.Interval > 0 && p.Fired > since }

// End finishes a skip of length d, and computes what the consumer's timer is owed.
func (p *Phase) End(s *random.Stream, now clock.Time, d time.Duration) {
	if p.period > 0 {
		p.advance(now.Add(d))
		ahead := p.Fired.Add(d).Sub(p.next)
		if p.poll == nil {
			ahead += p.Drift.noise(s, d)
		}
		p.Owed, p.OwedAt = (ahead%p.period+p.period)%p.period, now
	}
}

// Payable reports whether the timer can be hastened now. If that would move it into the past, it fires once more first.
// Timers are never delayed, because that could expire a session.
func (p *Phase) Payable(now clock.Time) bool {
	return p.Owed > 0 && (p.Fired > p.OwedAt || p.Fired.Add(p.period-p.Owed) > now)
}

// Paid notes that the timer was hastened.
func (p *Phase) Paid() { p.Fired, p.Owed, p.shifted = p.Fired.Add(-p.Owed), 0, true }

// Phases are the timers of a consumer.
type Phases [2]Phase

// Pause applies a skipped pause.
func (all *Phases) Pause(from, until clock.Time) {
	for i := range all {
		p := &all[i]
		if p.period == 0 {
			continue
		}
		p.advance(from)
		if p.next < until && (!p.Drift.Ticker || p.Drift.Restarts) {
			p.next = until
		}
	}
}
