package membership

import (
	"time"

	"simulate/sim/consumers/internal/core"
)

// Cadence adapts the cadence of a classic client to this protocol, and reports whether the session is steady.
func (s *Session) Cadence(c *core.Cadence) bool {
	c.Timers = [2]core.Timer{{Interval: s.Period()}, {Interval: c.Timers[core.CommitTimer].Interval}}
	c.Late = 0
	if s.rules.TimeoutsEarly { // a pause must not outlast a heartbeat in flight
		c.Session = min(c.Session, 2*s.interval)
	}
	return s.Phase == Active && s.c.State == core.Stable && !s.Changed && !s.full && !s.reports && !s.resubscribed() &&
		!s.NoOffset && s.failures == 0
}

// Hasten makes the next heartbeat due d earlier.
func (s *Session) Hasten(d time.Duration) { s.c.Earlier(d, &s.dueAt) }
