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
type Overrun struct {
	Group  string
	Member wire.MemberID
	At     clock.Time    // when it rejoined
	Limit  time.Duration // max.poll.interval.ms
}

// Overruns collects the overruns of a run. It is a trace.Sink.
type Overruns struct {
	Metrics *metrics.Fold // it has to record each event first
	List    []Overrun

	expired map[string]time.Duration // the limit of each process whose member is still in the group after a poll timeout
}

// IgnoresRoutine reports that routine events do not matter.
func (o *Overruns) IgnoresRoutine() bool { return true }

// Record adds an event.
func (o *Overruns) Record(e trace.Event) {
	switch e.Kind {
	case trace.PollTimeout:
		if o.expired == nil {
			o.expired = map[string]time.Duration{}
		}
		o.expired[e.Who] = e.For
	case trace.ProcessExited, trace.PartitionsAssigned:
		delete(o.expired, e.Who)
	case trace.MemberRemoved:
		who := o.Metrics.Who(e)
		if limit, expired := o.expired[who]; expired && e.Reason == trace.StaticReplaced {
			o.List = append(o.List, Overrun{e.Group, e.Member, e.At, limit})
		}
		delete(o.expired, who)
	}
}
