package sim_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"simulate/internal/testenv"
	"simulate/sim"
	"simulate/sim/clock"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

type exits []clock.Time

func (x *exits) Record(e trace.Event) {
	if e.Kind == trace.ProcessExited {
		*x = append(*x, e.At)
	}
}

// A consumer that is stopped at any point of a healthy rebalance exits when that rebalance ends, or sooner.
func TestAStopDuringARebalanceEndsTheProcess(t *testing.T) {
	const prompt = 15 * time.Second
	for _, profile := range consumers.Profiles() {
		r := rand.New(rand.NewPCG(1, 63))
		for range testenv.Scale(12, 60) {
			stop := time.Minute + time.Duration(1+r.IntN(4000))*time.Millisecond
			text := fmt.Sprintf(`duration = "3m"
topic = [{ name = "t", partitions = 12 }]
fleet = [{ name = "w", topics = ["t"], client = %q, count = 4, start.every = "700ms" }]
event = [{ at = "1m", do = "scale", who = "w", to = 5 }, { at = %q, do = "stop", who = "w-%d" }]`, profile.Name, stop, 1+r.IntN(5))
			s, _, err := scenario.Load("stop.toml", []byte(text))
			if err != nil {
				t.Fatal(err)
			}
			var exited exits
			if _, err := sim.RunWith(context.Background(), s, &exited, sim.Options{}); err != nil {
				t.Fatal(err)
			}
			if len(exited) != 1 || exited[0].Sub(0) > stop+prompt {
				t.Fatalf("processes exited at %v:\n%s", exited, text)
			}
		}
	}
}
