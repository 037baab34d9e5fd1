package core

import (
	"time"

	"simulate/sim/clock"
)

// RetryBackoff returns the back-off after so many failed attempts in a row. Config: retry.backoff.ms.
func (p *Client) RetryBackoff(attempts int) time.Duration {
	if p.Machine.ConstantRetry {
		return p.Plan.Config.RetryBackoff
	}
	return p.jittered(p.Plan.Config.RetryBackoff, p.Plan.Config.RetryBackoffMax, attempts)
}

// jittered is Kafka's ExponentialBackoff: base doubled per attempt, +-20 %, at most max; a base that is
// not below max is the constant max.
func (p *Client) jittered(base, longest time.Duration, attempts int) time.Duration {
	if base >= longest {
		return longest
	}
	d := base
	for ; attempts > 0 && d < longest; attempts-- {
		d *= 2
	}
	d = min(d, longest)
	return min(p.Spread(d).Truncate(time.Millisecond), longest)
}

// Spread draws a time that is d, +-20 %.
func (p *Client) Spread(d time.Duration) time.Duration { return p.Env.Backoff.Between(d-d/5, d+d/5) }

// FirstTick returns the first tick, not before t, of a timer that began at an instant.
func FirstTick(began clock.Time, every time.Duration, t clock.Time) clock.Time {
	if t <= began {
		return began.Add(every)
	}
	n := (t.Sub(began) + every - 1) / every
	return began.Add(n * every)
}
