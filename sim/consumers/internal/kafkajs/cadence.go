package kafkajs

import (
	"time"

	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Cadence implements core.Skipper.
func (p *kafkaJS) Cadence() (core.Cadence, bool) {
	c, ok := p.BaseCadence()
	c.Timers[core.CommitTimer], c.Late, c.PerCommit, c.Sleep = core.Timer{}, p.Plan.Config.FetchMaxWait, c.Batch, 0
	if !p.Plan.Config.EachBatch {
		c.Batch = 1
	}
	return c, ok && !p.closing
}

// Hasten implements core.Skipper.
func (p *kafkaJS) Hasten(_ int, d time.Duration) bool {
	if p.Awaits(wire.Heartbeat) {
		return false
	}
	p.Earlier(d, &p.beatAt)
	if w := &p.loop.wait; p.loop.stage == jsFetches && w.Until < p.NextRecord() { // a heartbeat follows an empty fetch
		p.Earlier(d%(p.Plan.Config.FetchMaxWait+time.Millisecond), &w.Until)
	}
	return true
}
