package harm

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Overrun is a poll timeout after which a static member rejoined before its session expired. No metric counts it, because
// the coordinator sees no eviction. The member still lost its partitions, and could not commit its batch.
// Under the consumer protocol, a dynamic librdkafka member does the same by leaving when its batch ends.
type Overrun struct {
	Group  string
	Member wire.MemberID
	At     clock.Time    // when it rejoined
	Limit  time.Duration // max.poll.interval.ms
	Static bool
}

// Overruns collects the overruns of a run. It is a trace.Sink.
type Overruns struct {
	Metrics *metrics.Fold // it has to record each event first
	List    []Overrun

	expired map[string]trace.Event // the poll timeout of each process whose member is still in the group
}

// IgnoresRoutine reports that routine events do not matter.
func (o *Overruns) IgnoresRoutine() bool { return true }

// Record adds an event.
func (o *Overruns) Record(e trace.Event) {
	switch e.Kind {
	case trace.PollTimeout:
		if o.expired == nil {
			o.expired = map[string]trace.Event{}
		}
		o.expired[e.Who] = e
	case trace.ProcessExited, trace.PartitionsAssigned:
		delete(o.expired, e.Who)
	case trace.MemberRemoved:
		who := o.Metrics.Who(e)
		timeout, expired := o.expired[who]
		replaced, leftLate := e.Reason == trace.StaticReplaced, e.Reason == trace.Left && e.At.Sub(timeout.At) > time.Second
		if expired && (replaced || leftLate) {
			o.List = append(o.List, Overrun{e.Group, e.Member, e.At, timeout.For, replaced})
		}
		delete(o.expired, who)
	}
}
