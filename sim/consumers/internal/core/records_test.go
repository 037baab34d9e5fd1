package core

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"simulate/sim/clock"
	"simulate/sim/random"
	"simulate/sim/records"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// newReader returns a client that holds the first two of three partitions of orders, of which partition 0 ends
// at 5 and partition 1 at 4, with one more record in each every second. It knows no positions.
func newReader() (*Client, *trace.Memory) {
	logs, sink := records.NewLogs(), &trace.Memory{}
	logs.Create("orders", 3, records.Rate{Records: 3, Per: time.Second}, 13)
	c := &Client{
		Plan: &Plan{Config: Defaults()}, Now: clock.At(0),
		Env: Env{Sink: sink, Records: logs.NewGroup(), Work: random.Seed(1).Stream("c", "work")},
	}
	c.Hold(ordersPartitions(0, 1))
	return c, sink
}

func ordersPartitions(numbers ...int32) (list []wire.TopicPartition) {
	for _, n := range numbers {
		list = append(list, wire.TopicPartition{Topic: "orders", Partition: n})
	}
	return list
}

// fetched is the answer to an OffsetFetch that says so much of each partition, -1 for nothing.
func fetched(offsets ...int64) wire.Response {
	body := &wire.OffsetFetchResponse{}
	for i, o := range offsets {
		body.Offsets = append(body.Offsets, wire.FetchedOffset{TopicPartition: ordersPartitions(int32(i))[0], Offset: o})
	}
	return wire.Response{Body: body}
}

func offsetsOf(body *wire.OffsetCommitRequest) (list []int64) {
	for _, o := range body.Offsets {
		list = append(list, o.Offset)
	}
	return list
}

// A member reads on behind what is committed; where nothing is, auto.offset.reset says from where.
func TestPositionsBegin(t *testing.T) {
	for _, test := range []struct {
		reset string
		want  []int64
		ok    bool
	}{{"latest", []int64{2, 4}, true}, {"earliest", []int64{2, 0}, true}, {"none", []int64{2}, false}} {
		c, sink := newReader()
		c.Plan.Config.AutoOffsetReset = test.reset
		if n := c.Fetchable(0); n != 0 || c.NextRecord() != clock.Never {
			t.Errorf("%d records are there, the next at %v, without a position", n, c.NextRecord())
		}
		ok := c.TakeOffsets(fetched(2, -1))
		if ok != test.ok || !slices.Equal(offsetsOf(c.HandledBody(false)), test.want) || c.HasPositions() == false {
			t.Errorf("%s: %v, positions %v", test.reset, ok, c.Positions)
		}
		if e := sink.Events[0]; e.Kind != trace.PositionsSet || !slices.Equal(e.Offsets, test.want) {
			t.Errorf("%s: recorded %+v", test.reset, e)
		}
	}
}

// A fetch returns what has arrived, partitions in turn, and else waits for the next arrival. What is committed is what
// was handled.
func TestFetchTakesInTurn(t *testing.T) {
	c, _ := newReader()
	c.TakeOffsets(fetched(2, 3))
	step := func(n int, want string) {
		t.Helper()
		c.Take(n)
		if got := fmt.Sprint(c.Positions.Load.At); got != want {
			t.Errorf("after %d: %v, want %v", n, got, want)
		}
	}
	if n, few := c.Fetchable(0), c.Fetchable(2); n != 4 || few != 2 || c.NextRecord() != 0 {
		t.Errorf("%d records are there, of which a fetch returns %d, the next at %v", n, few, c.NextRecord())
	}
	step(2, "[{4 2 2 false} {3 3 3 false}]")
	c.Handle(1)
	step(2, "[{5 3 2 false} {4 3 3 false}]")
	if !c.Uncommitted() || !slices.Equal(offsetsOf(c.HandledBody(true)), []int64{3}) || c.Uncommitted() {
		t.Errorf("of %v not just what was handled is to be committed", c.Positions.Load.At)
	}
	c.CommitLost()
	if !slices.Equal(offsetsOf(c.HandledBody(true)), []int64{3, 3}) {
		t.Errorf("what a failed commit said is not said again: %v", c.Positions.Load.At)
	}
	c.Handle(2)
	if got := offsetsOf(c.CommitBody()); !slices.Equal(got, []int64{5, 3}) {
		t.Errorf("commits %v", got)
	}
	if at := c.NextRecord(); at <= 0 || at > clock.At(time.Second) {
		t.Errorf("the next record arrives at %v", at)
	}
	c.Now = clock.At(time.Minute)
	if n := c.Fetchable(0); n != 120 {
		t.Errorf("%d records are there after a minute", n)
	}
}

// Partitions that stay assigned keep their positions; what another member has had is handed out again.
func TestRedelivery(t *testing.T) {
	c, sink := newReader()
	c.TakeOffsets(fetched(0, 0))
	c.Take(7)
	c.HandleAll()
	c.Hold(ordersPartitions(1, 2))
	if got := fmt.Sprint(c.Positions.Load.At, c.Positions.Missing); got != "[{2 2 0 false} {-1 -1 -1 false}] [orders-2]" {
		t.Errorf("after a rebalance: %v", got)
	}
	c.Hold(nil)
	c.Hold(ordersPartitions(0, 1))
	c.TakeOffsets(fetched(3, 1))
	c.Take(4)
	last := sink.Events[len(sink.Events)-1]
	if last.Kind != trace.RecordsRedelivered || last.Members != 3 {
		t.Errorf("recorded %+v", last)
	}
}

// The application is about a batch for processing and for each of its records.
func TestTakes(t *testing.T) {
	c, _ := newReader()
	c.Plan.Processing, c.Plan.PerRecord = random.Constant(time.Second), random.Constant(time.Millisecond)
	if d := c.Takes(500); d != 1500*time.Millisecond {
		t.Errorf("500 records take %v", d)
	}
	c.Plan.PerRecord = random.Uniform(time.Millisecond, 3*time.Millisecond)
	if d := c.Takes(500); d < 1900*time.Millisecond || d > 2100*time.Millisecond {
		t.Errorf("500 records of 1 to 3 ms take %v", d)
	}
}
