package franz

import (
	"time"

	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Cadence implements core.Skipper.
func (p *franz) Cadence() (core.Cadence, bool) {
	c, ok := p.BaseCadence()
	c.Timers[core.CommitTimer].Ticker, c.Fetch = true, franzPollCycle
	return c, ok
}

// Hasten implements core.Skipper.
func (p *franz) Hasten(timer int, d time.Duration) bool {
	switch {
	case timer == core.CommitTimer:
		p.Earlier(d, &p.commits.at)
	case p.Awaits(wire.Heartbeat):
		return false
	default:
		p.Earlier(d, &p.session.beatAt)
	}
	return true
}

// Cadence implements core.Skipper.
func (p *consumer) Cadence() (core.Cadence, bool) {
	c, ok := p.franz.Cadence()
	ok = p.session.Cadence(&c) && ok
	return c, ok
}

// Hasten implements core.Skipper.
func (p *consumer) Hasten(timer int, d time.Duration) bool {
	if timer == core.CommitTimer {
		p.Earlier(d, &p.commits.at)
	} else {
		p.session.Hasten(d)
	}
	return true
}
