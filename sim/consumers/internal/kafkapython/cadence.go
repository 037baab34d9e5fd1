package kafkapython

import (
	"time"

	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Cadence implements core.Skipper.
func (p *kafkaPython) Cadence() (core.Cadence, bool) {
	c, ok := p.BaseCadence()
	return c, ok && !p.heartbeat.failed && p.poll.fatal == wire.None
}

// Hasten implements core.Skipper.
func (p *kafkaPython) Hasten(timer int, d time.Duration) bool {
	switch {
	case timer == core.CommitTimer:
		p.Earlier(d, &p.poll.autoCommitAt)
		if w := &p.poll.wait; w.Kind == core.WaitRecords {
			w.Until = min(w.Until, p.poll.autoCommitAt)
		}
	case p.Awaits(wire.Heartbeat):
		return false
	default:
		p.heartbeat.sentAt = p.heartbeat.sentAt.Add(-d)
		p.Earlier(d, &p.heartbeat.wakeAt)
	}
	return true
}
