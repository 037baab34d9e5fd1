package aiokafka

import (
	"time"

	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Cadence implements core.Skipper.
func (p *aiokafka) Cadence() (core.Cadence, bool) {
	c, ok := p.BaseCadence()
	return c, ok && p.heartbeat.runs
}

// Hasten implements core.Skipper.
func (p *aiokafka) Hasten(timer int, d time.Duration) bool {
	switch {
	case timer == core.CommitTimer:
		p.Earlier(d, &p.coordination.autoCommitAt)
		if c := &p.coordination; c.stage == aioRests {
			c.wait.Until = min(c.wait.Until, c.autoCommitAt)
		}
	case p.Awaits(wire.Heartbeat):
		return false
	default:
		p.Earlier(d, &p.heartbeat.wakeAt)
	}
	return true
}
