package incident

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/kafka"
	"simulate/internal/rounded"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// leastLoop is how many poll timeouts in a row make a loop.
const leastLoop = 3

// overruns follows the poll timeouts of one consumer.
type overruns struct{ current, longest overrunSeries }

// overrunSeries is poll timeouts at a steady interval, with no room for a healthy period between them.
type overrunSeries struct {
	count       int
	first, last logs.Instant
}

// add notes a poll timeout. pollInterval is 0 if the log does not show it.
func (o *overruns) add(at logs.Instant, pollInterval time.Duration) {
	s := &o.current
	gap := elapsed(s.last, at)
	switch {
	case at == logs.NoTime, s.count > 0 && gap < max(time.Second, pollInterval/2): // another line about the same timeout
		return
	case s.count == 0, gap > 2*cmp.Or(pollInterval, kafka.DefaultPollInterval):
		*s = overrunSeries{first: at}
	case s.count > 1 && (gap > 2*s.period() || 2*gap < s.period()):
		*s = overrunSeries{count: 1, first: s.last}
	}
	s.count, s.last = s.count+1, at
	if s.count > o.longest.count {
		o.longest = *s
	}
}

func (s overrunSeries) period() time.Duration { return s.last.Sub(s.first) / time.Duration(s.count-1) }

func (s overrunSeries) sentence() string {
	return fmt.Sprintf("This is a loop: the timeout recurs about every %s. An evicted consumer cannot commit, so it may be "+
		"processing the same records each time", rounded.Duration(s.period()))
}

// pollInterval returns max.poll.interval.ms as the client logged it, or 0.
func (c *client) pollInterval() time.Duration { return loggedLimit(c.PollInterval) }

// loggedLimit reads the text of a poll timeout, such as "300000 ms". It returns 0 if that has no limit.
func loggedLimit(text string) time.Duration {
	d, _ := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	return d
}

// pollTimeout takes a poll timeout once, although both the library and the application may log it.
func (f *Fold) pollTimeout(g *group, e *logs.Event, reported bool) {
	v := g.clientView()
	if c := v.repeated(e, reported); c != nil {
		if end := c.endOfStall(e, reported); end != nil {
			f.fromClient(g, end)
		} else {
			g.touch(e)
		}
		return
	}
	f.fromClient(g, e)
	if c := v.clients[clientKey{e.Client, e.Place.Log()}]; c != nil {
		c.stalled = e.Library == logs.Librdkafka && (!reported || e.Reason == trace.Left)
	}
}

// repeated returns the client whose poll timeout the application logs again, after it got that error. It returns nil for a new one.
func (v *view) repeated(e *logs.Event, reported bool) *client {
	ownLeave := e.Reason == trace.Left
	for _, c := range v.order {
		same := c.exceeded == e.For && (c.Name != e.Client || reported) || e.For == 0 && c.standing.polledLate
		if c.source == e.Place.Log() && c.exceeded != 0 && !ownLeave && same {
			return c
		}
	}
	return nil
}

// nameOf returns the name of the client whose log has a member ID, or "". v may be nil.
func (v *view) nameOf(id wire.MemberID) string {
	for i := 0; v != nil && i < len(v.order); i++ {
		if v.order[i].Member == id {
			return v.order[i].Name
		}
	}
	return ""
}

// nextPoll is the reason of an event that ends a stall. Its For is the time between the two polls.
const nextPoll = "next poll"

// endOfStall returns that event for the first repetition of a poll timeout, or nil. librdkafka returns the error from the next poll.
func (c *client) endOfStall(e *logs.Event, reported bool) *logs.Event {
	late := elapsed(c.left, e.At)
	sameClock := e.Zoned || late < quarter // librdkafka's own timestamps are in UTC
	first := c.stalled
	if c.stalled = false; !first || !reported || late < prompt || !sameClock {
		return nil
	}
	end := *e
	end.Kind, end.Client, end.ClientReason, end.Text, end.For = logs.JoinSent, c.Name, nextPoll, "", c.pollInterval()+c.exceeded+late
	return &end
}
