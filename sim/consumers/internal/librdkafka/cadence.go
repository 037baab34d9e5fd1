package librdkafka

import (
	"time"

	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Cadence implements core.Skipper.
func (p *librdkafka) Cadence() (core.Cadence, bool) {
	c, ok := p.BaseCadence()
	commit := &c.Timers[core.CommitTimer]
	commit.Ticker, commit.Restarts = true, true
	beat := &c.Timers[core.HeartbeatTimer]
	beat.Creep = rdPollCheckInterval - beat.Interval%rdPollCheckInterval
	c.Late, c.Fetch, c.Batch, c.Sleep = rdMainSleep, rdFetchPace, 1, 0
	return c, ok && !p.main.pollExceeded && p.app.fatal == wire.None && p.app.slowRecord == 0
}

// Hasten implements core.Skipper.
func (p *librdkafka) Hasten(timer int, d time.Duration) bool {
	m := &p.main
	if timer == core.CommitTimer {
		interval := p.Plan.Config.AutoCommitInterval
		m.committing = max(p.Now.Add(1), core.FirstTick(m.committing, interval, p.Now.Add(1)).Add(-d)).Add(-interval)
		return true
	}
	p.Earlier(d, &m.heartbeatAt)
	if m.ticksFrom > 0 { // heartbeats leave on these ticks
		m.ticksFrom = core.FirstTick(m.ticksFrom, rdPollCheckInterval, p.Now).Add(-rdPollCheckInterval - d%rdPollCheckInterval)
	}
	return true
}

// Cadence implements core.Skipper.
func (p *consumer) Cadence() (core.Cadence, bool) {
	c, ok := p.librdkafka.Cadence()
	ok = p.session.Cadence(&c) && ok
	return c, ok && !p.timedOut
}

// Hasten implements core.Skipper.
func (p *consumer) Hasten(timer int, d time.Duration) bool {
	if timer == core.CommitTimer {
		p.Earlier(d, &p.commitAt)
	} else {
		p.session.Hasten(d)
	}
	return true
}
