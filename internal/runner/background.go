package runner

import (
	"fmt"

	"simulate/sim/trace"
)

// batchSize is large enough to repay waking a goroutine, and small enough for the CPU cache.
const batchSize = 256

// batchesInFlight lets the simulation run ahead during a rebalance, whose events come in bursts.
const batchesInFlight = 8

// background passes events to a sink on another goroutine, in order. Metrics and the digest are a quarter of a run's work.
// The sink must not be read before close returns.
type background struct {
	sink  trace.Sink
	batch []trace.Event
	full  chan []trace.Event // nil until the first batch is full, so a short run starts no goroutine
	free  chan []trace.Event
	done  chan struct{}
	err   error
}

// Record queues e.
func (b *background) Record(e trace.Event) {
	if b.batch = append(b.batch, e); len(b.batch) == batchSize {
		b.send()
	}
}

// IgnoresRoutine reports what the sink does.
func (b *background) IgnoresRoutine() bool { return trace.IgnoresRoutine(b.sink) }

func (b *background) send() {
	if b.full == nil {
		b.full, b.free = make(chan []trace.Event, batchesInFlight), make(chan []trace.Event, batchesInFlight+2)
		b.done = make(chan struct{})
		go func() {
			defer close(b.done)
			for batch := range b.full {
				b.deliver(batch)
				b.free <- batch[:0]
			}
		}()
	}
	b.full <- b.batch
	select {
	case b.batch = <-b.free:
	default:
		b.batch = make([]trace.Event, 0, batchSize)
	}
}

// deliver turns a panic of the sink into an error, as sim.Run does.
func (b *background) deliver(batch []trace.Event) {
	i := 0
	defer func() {
		if bug := recover(); bug != nil {
			b.err = fmt.Errorf("at %v: %v", batch[i].At, bug)
		}
	}()
	for ; i < len(batch) && b.err == nil; i++ {
		b.sink.Record(batch[i])
	}
}

// close returns when the sink has all events.
func (b *background) close() error {
	if b.full != nil {
		close(b.full)
		<-b.done
	}
	b.deliver(b.batch)
	return b.err
}
