package kafkapython

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Where topics hold no records and the application does nothing between two polls, poll() returns in vain all the time.
// Such polls make no steps of their own: a lull waits over them, and reckons afterwards when they would have returned.

// lulls reports whether polls are left out.
func (p *kafkaPython) lulls() bool {
	longest, bounded := p.Plan.Processing.Longest()
	idle := bounded && longest == 0 && !p.Loaded() && p.Asked.Stall == 0 && !p.Asked.Stop
	return idle && !p.rejoinNeeded && p.Coordinator >= 0 && p.poll.fatal == wire.None
}

// pollTakes returns how long a poll() takes that returns in vain.
func (p *kafkaPython) pollTakes() time.Duration { return p.Plan.PollTimeout + core.PollCost }

// returnsAfter returns when the poll() returns that runs at an instant, in a lull or not.
func (p *kafkaPython) returnsAfter(t clock.Time) clock.Time {
	over := t.Sub(p.poll.ends)
	if !p.poll.lull || over <= 0 {
		return p.poll.ends
	}
	return p.poll.ends.Add((over + p.pollTakes() - 1) / p.pollTakes() * p.pollTakes())
}

// polledAt returns when poll() has looked after the group last. In a lull each one does that as it begins.
func (p *kafkaPython) polledAt() clock.Time {
	return max(p.heartbeat.polledAt, p.returnsAfter(p.Now).Add(-p.pollTakes()))
}

// endLull makes the poll() that runs the current one. It is over if the process was frozen meanwhile.
func (p *kafkaPython) endLull() {
	p.heartbeat.polledAt, p.poll.ends = p.polledAt(), p.returnsAfter(p.Now)
	if p.Now > p.poll.wait.Until {
		p.poll.ends = p.Now
	}
	p.poll.lull = false
}

// cutLull lets a lull end with the poll() that runs, because the application has something to do behind it.
func (p *kafkaPython) cutLull() {
	if p.poll.lull {
		p.poll.wait.Until = min(p.poll.wait.Until, p.returnsAfter(p.Now))
	}
}
