package lint_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"simulate/lint"
	"simulate/sim/scenario"
)

// Whatever the fixed time of a poll, an advised batch fits the poll interval and keeps up with the load.
func TestAdvisedBatchesKeepUp(t *testing.T) {
	draw, advised := rand.New(rand.NewPCG(35, 2)), 0
	for range 300 {
		fixed, each, count := float64(draw.IntN(60)), float64(1+draw.IntN(20))/10, 1+draw.IntN(4)
		capacity := func(records float64) float64 { return 60 * float64(count) * records / (fixed + records*each) }
		rate := 1 + int(0.9*draw.Float64()*capacity(500))
		text := fmt.Appendf(nil, `duration = "1h"
topic = [{ name = "t", partitions = 12, rate = "%d/min" }]
fleet = [{ name = "a", topics = ["t"], count = %d, processing = "%vs", per-record = "%vs", config.partition.assignment.strategy = %q }]`,
			rate, count, fixed, each, []string{"range", "cooperative-sticky"}[draw.IntN(2)])
		s, _, err := scenario.Load("a.toml", text)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range lint.Check(s, text) {
			var n float64
			if _, err := fmt.Sscanf(f.Set, "fleet.a.config.max.poll.records=%g", &n); err != nil {
				continue
			}
			if advised++; capacity(n) <= float64(rate) || fixed+n*each >= 300 {
				t.Errorf("%s for\n%s", f.Set, text)
			}
		}
	}
	if advised < 100 {
		t.Errorf("only %d findings advise a size", advised)
	}
}
