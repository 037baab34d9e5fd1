package runner

import (
	"strings"
	"testing"

	"simulate/sim/clock"
	"simulate/sim/trace"
)

type sinkFunc func(trace.Event)

func (f sinkFunc) Record(e trace.Event) { f(e) }

func TestBackgroundKeepsAllEventsInOrder(t *testing.T) {
	for _, n := range []int{0, 1, batchSize, batchSize + 1, 40*batchSize - 1} {
		var got clock.Time
		b := &background{sink: sinkFunc(func(e trace.Event) {
			if e.At != got {
				t.Errorf("event %d arrives as number %d", e.At, got)
			}
			got++
		})}
		for i := range n {
			b.Record(trace.Event{At: clock.Time(i)})
		}
		if err := b.close(); err != nil || int(got) != n {
			t.Errorf("%d of %d events arrived, error %v", got, n, err)
		}
	}
}

func TestBackgroundReportsAPanic(t *testing.T) {
	const n = 40*batchSize + 5
	for _, bad := range []clock.Time{3, n - 1} {
		b := &background{sink: sinkFunc(func(e trace.Event) {
			if e.At == bad {
				panic("broken invariant")
			}
		})}
		for i := range n {
			b.Record(trace.Event{At: clock.Time(i)})
		}
		if err := b.close(); err == nil || !strings.Contains(err.Error(), "broken invariant") {
			t.Errorf("event %d: got %v, want the panic", bad, err)
		}
	}
}
