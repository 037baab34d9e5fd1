package kafkago

import (
	"time"

	"simulate/sim/consumers/internal/core"
)

// Cadence implements core.Skipper.
func (p *kafkaGo) Cadence() (core.Cadence, bool) {
	c, ok := p.BaseCadence()
	c.Timers[core.HeartbeatTimer].Ticker, c.Timers[core.CommitTimer].Ticker = true, true
	c.Timers[core.CommitTimer].Interval = p.Plan.Config.CommitInterval
	c.Fetch, c.Batch, c.Sleep = goLump, 1, 0
	if p.Plan.Config.CommitInterval == 0 {
		each := p.Plan.Processing.Quantile(0.9) + p.Plan.PerRecord.Quantile(0.9)
		c.PerCommit = int(min(goQueueCapacity, max(1, goLump/max(1, each))))
	}
	return c, ok
}

// Hasten implements core.Skipper.
func (p *kafkaGo) Hasten(timer int, d time.Duration) bool {
	if timer == core.CommitTimer {
		p.Earlier(d, &p.commits.next)
	} else {
		p.Earlier(d, &p.beats.next)
	}
	return true
}
