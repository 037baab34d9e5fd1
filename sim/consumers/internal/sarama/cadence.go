package sarama

import (
	"time"

	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Cadence implements core.Skipper.
func (p *sarama) Cadence() (core.Cadence, bool) {
	c, ok := p.BaseCadence()
	c.Timers[core.HeartbeatTimer].Ticker, c.Timers[core.CommitTimer].Ticker = true, true
	c.Fetch, c.Sleep, c.Batch, c.Workers = saramaHandlersChunk, saramaFetchTrip, p.chunk(), max(1, len(p.Assigned))
	return c, ok && p.Heartbeating()
}

// Hasten implements core.Skipper.
func (p *sarama) Hasten(timer int, d time.Duration) bool {
	switch {
	case timer == core.CommitTimer:
		p.Earlier(d, &p.offsets.wakes)
	case p.Awaits(wire.Heartbeat):
		return false
	default:
		p.Earlier(d, &p.heart.tick, &p.heart.wakes)
	}
	return true
}
