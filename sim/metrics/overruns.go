package metrics

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Overrun is a poll timeout after which a static member rejoined before its session expired. The coordinator sees no
// eviction, but the member lost its partitions and could not commit its batch.
// Under the consumer protocol, a dynamic librdkafka member does the same by leaving when its batch ends.
type Overrun struct {
	At     clock.Time // when it rejoined
	Member wire.MemberID
	Who    string
	Limit  time.Duration // max.poll.interval.ms
	Static bool
}

// noteOverrun records a removal that follows a poll timeout, unless it counts as an eviction.
func (f *Fold) noteOverrun(h *history, c *change) {
	p, e := f.processes[c.who], &c.event
	if p == nil || p.pollExpired == 0 {
		return
	}
	replaced := e.Reason == trace.StaticReplaced
	leftLate := e.Reason == trace.Left && !c.pollTimeout && e.At.Sub(p.pollExpired) > time.Second
	if replaced || leftLate {
		h.overruns = append(h.overruns, Overrun{e.At, e.Member, c.who, p.limit, replaced})
	}
	p.pollExpired = 0
}

func (h *history) overrunsIn(p period) []Overrun {
	return within(h.overruns, p, func(o Overrun) clock.Time { return o.At })
}

func (h *history) momentsOfOverruns(q asked) []Moment {
	return numbered(h.overrunsIn(q.period), func(o *Overrun) Moment {
		return Moment{Kind: PollOverran, At: o.At, Who: o.Who, Member: o.Member}
	})
}
