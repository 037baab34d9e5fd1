package metrics

import (
	"slices"
	"time"

	"simulate/sim/clock"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// process is one consumer program as far as its partitions go. It outlives restarts.
type process struct {
	name       string
	group      *history
	instance   wire.InstanceID
	client     string // its library, "" for what is built on the Java consumer
	held       []wire.TopicPartition
	pauses     []halt // why it does not run
	stalls     []halt
	drops      []halt // network drops, which outlast a restart
	assigning  bool   // a slow assignor keeps it from consuming
	halted     bool   // its partitions are missing from the group's consumed set
	life       int    // how often it has started
	calling    bool   // it is inside a callback since called
	called     clock.Time
	topics     string   // what it subscribes to, as topicsOf writes it
	subscribed []string // to what, when it is not what its fleet begins with; else nil
	running    bool
	member     wire.MemberID // that it goes by while it runs; "" before it was added
	started    clock.Time    // its incarnation that runs, or ran last
	failed     bool          // that one threw an exception
	acts       []act         // what the scenario did to it
	gap        int           // index of the open gap in its group, -1 when there is none
	timedOut   bool          // max.poll.interval.ms ran out since its last JoinGroup
	limit      time.Duration // that max.poll.interval.ms

	busy Busy // the latest period in which it did not poll

	refusal *refusal // the error that keeps it out of its group, if any

	named wire.MemberID // the last ID that Fold.names got from it
	seat  int           // the index at which its seat was last found

	tier *tier // in its group's balance; nil if it is in none
	rank int   // its index there

	pollExpired clock.Time // its last poll timeout while that member is still in the group, or 0
}

// act is an event of the scenario that acts on a process.
type act struct {
	Happening
	until clock.Time // its end, at the latest
}

// actSince returns the last event that acted on the process at that instant or after it.
func (p *process) actSince(t clock.Time) Happening {
	for _, a := range slices.Backward(p.acts) {
		if a.At >= t || a.until > t {
			return a.Happening
		}
	}
	return Happening{}
}

// actEnded notes the end of the event of that verb that began last.
func (p *process) actEnded(verb string, at clock.Time) {
	for i := range slices.Backward(p.acts) {
		if p.acts[i].Verb == verb {
			p.acts[i].until = min(p.acts[i].until, at)
			return
		}
	}
}

// halt is a time in which a process does not run.
type halt struct{ since, until clock.Time }

func (p *process) counts() bool {
	return len(p.held) > 0 && len(p.pauses) == 0 && len(p.stalls) == 0 && !p.assigning
}

// change applies what f does to the process and keeps the group's account of its partitions.
func (p *process) change(at clock.Time, f func()) {
	h := &p.group.holding
	if p.counts() {
		h.running--
	}
	f()
	if p.counts() {
		h.running++
	}
	p.syncConsumed()
	p.group.held(at)
}

func (p *process) assigned(e *trace.Event) {
	p.change(e.At, func() {
		for _, tp := range e.Partitions {
			if by := p.group.heldBy.At(tp); !slices.Contains(*by, p) {
				*by, p.held = append(*by, p), append(p.held, tp)
				p.group.holding.take(tp)
				if !p.halted {
					p.group.consumed.take(tp)
				}
			}
		}
	})
	p.closeGap(e.At, false)
	p.resolveRefusal(e.At)
}

func (p *process) released(at clock.Time, partitions []wire.TopicPartition) {
	before := len(p.held)
	p.change(at, func() {
		for _, tp := range partitions {
			by := p.group.heldBy.At(tp)
			if i := slices.Index(*by, p); i >= 0 {
				*by = slices.Delete(*by, i, i+1)
				p.group.holding.release(tp)
				if !p.halted {
					p.group.consumed.release(tp)
				}
			}
		}
		p.held = slices.DeleteFunc(p.held, func(tp wire.TopicPartition) bool { return !slices.Contains(*p.group.heldBy.At(tp), p) })
	})
	unsubscribed := p.subscribed != nil && len(p.subscribed) == 0 // nobody stopped it
	if before > 0 && len(p.held) == 0 && !unsubscribed {
		if p.calling { // since then it does not consume
			at = p.called
		}
		p.gap = p.group.openGap(p.name, at)
	}
}

// fail keeps the first failure of an incarnation: its exit says the same again.
func (p *process) fail(f Failure) {
	if !p.failed {
		p.group.failures = append(p.group.failures, f)
	}
	p.failed = true
	p.resolveRefusal(f.At)
}

func (p *process) exited(at clock.Time) {
	p.released(at, p.held)
	p.closeGap(at, true)
	p.pauses, p.stalls, p.timedOut, p.calling = nil, nil, false, false
	p.busy, p.assigning = Busy{}, false
	if p.refusal != nil {
		p.refusal.exited, p.refusal = at, nil
	}
}

func (p *process) closeGap(at clock.Time, gone bool) {
	if p.gap < 0 {
		return
	}
	g := &p.group.gaps[p.gap]
	g.until, g.gone = at, gone
	p.gap = -1
}

func (p *process) halt(halts *[]halt, since, until clock.Time) {
	p.change(since, func() { *halts = append(*halts, halt{since, until}) })
}

// resume ends the halt that began at since, and with it those that were to end by now.
func (p *process) resume(halts *[]halt, at, since clock.Time) {
	p.change(at, func() {
		ended := false
		*halts = slices.DeleteFunc(*halts, func(h halt) bool {
			mine := !ended && h.since == since
			ended = ended || mine
			return mine || h.until <= at
		})
	})
}
