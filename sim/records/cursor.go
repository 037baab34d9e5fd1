package records

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/wire"
)

// Cursor answers a group's questions about one partition. It caches the latest arrival, because a consumer asks several
// times in every poll.
type Cursor struct {
	logs     *Logs
	position *position

	version    int        // of the logs; the rest is stale if it differs
	from, next clock.Time // the period in which the partition ends at end
	end        int64
	period     time.Duration // between arrivals; 0 unless it is constant

	tp wire.TopicPartition
}

// Cursor returns a cursor for a partition.
func (g *Group) Cursor(tp wire.TopicPartition) Cursor {
	return Cursor{logs: g.logs, position: g.at(tp), tp: tp}
}

// At returns what Logs.End and Logs.Next return for a time.
func (c *Cursor) At(at clock.Time) (end int64, next clock.Time) {
	if at >= c.next || at < c.from || c.version != c.logs.version {
		c.move(at)
	}
	return c.end, c.next
}

func (c *Cursor) move(at clock.Time) {
	l := c.logs
	if c.version == l.version && c.period > 0 && at >= c.from {
		n := at.Sub(c.next) / c.period
		c.from, c.end = c.next.Add(n*c.period), c.end+int64(n)+1
		c.next = c.from.Add(c.period)
		return
	}
	c.version, c.from, c.end, c.next = l.version, at, l.End(c.tp, at), l.Next(c.tp, at)
	if c.period = 0; at < l.changed {
		c.from = clock.Never // a topic changes later, so nothing follows for other times
	} else if period, whole := l.Period(c.tp.Topic); whole && c.next != clock.Never {
		c.period = period
	}
}

// Period is Logs.Period for the partition's topic.
func (c *Cursor) Period() (time.Duration, bool) {
	if c.version == c.logs.version && c.period > 0 {
		return c.period, true
	}
	return c.logs.Period(c.tp.Topic)
}

// Hand is Group.Hand.
func (c *Cursor) Hand(from, to int64) (again int64) { return c.position.hand(from, to) }

// Handed is Group.Handed.
func (c *Cursor) Handed() int64 { return c.position.handed }
