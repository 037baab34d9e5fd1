package sim

import (
	"fmt"
	"testing"
	"time"

	"simulate/sim/random"
	"simulate/sim/trace"
)

// A choice among one value is constant, but keeps a stride from skipping any polls.
// These rates leave no lull in each period. The shortcut for lulls changes the trace at some rates, and released digests
// depend on that.
func TestSkippedPollCyclesKeepTheTrace(t *testing.T) {
	for _, rate := range []string{"6400/s", "10000/s"} {
		for _, each := range []time.Duration{30 * time.Microsecond, 100 * time.Microsecond, 350 * time.Microsecond} {
			s := skipCase{name: "busy", rate: rate, fleet: fmt.Sprintf(`per-record = "%dus"`, each.Microseconds()),
				events: `{ at = "14s", do = "stall", who = "w-1", for = "2s" }, { at = "19s", do = "stop", who = "w-2" }`}.load(t, "")
			s.Duration, s.Jitter = 30*time.Second, nil
			got, want := trace.NewDigest(), trace.NewDigest()
			runSkipping(t, *s, false, false, got)
			s.Fleets[0].Plan.PerRecord = random.Choice(each)
			if runSkipping(t, *s, false, false, want); got.Sum() != want.Sum() {
				t.Errorf("%s at %v a record: the traces differ", rate, each)
			}
		}
	}
}
