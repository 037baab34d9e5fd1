package safety

import (
	"fmt"
	"testing"

	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// Callers compare the checks of two configurations by their index.
func TestABatchLimitDoesNotChangeTheNumberOfChecks(t *testing.T) {
	for _, client := range consumers.Profiles() {
		if !client.Has("max.poll.records") {
			continue
		}
		count := func(config string) int {
			s, _, err := scenario.Load("app.toml", fmt.Appendf(nil, `duration = "5m"
topic = [{ name = "t", partitions = 6, rate = "40/s" }]
fleet = [{ name = "app", topics = ["t"], count = 3, per-record = "20ms", client = %q, config = { %s } }]`, client.Name, config))
			if err != nil {
				t.Fatal(err)
			}
			return len(Checks(s, "app"))
		}
		if without, with := count(""), count("max.poll.records = 20"); with != without {
			t.Errorf("%s has %d checks with a limit and %d without", client.Name, with, without)
		}
	}
}
