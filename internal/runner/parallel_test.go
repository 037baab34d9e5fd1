package runner_test

import (
	"fmt"
	"testing"

	"simulate/internal/runner"
	"simulate/sim/consumers"
)

// Replications run in parallel and share their scenario. Under "make race", this finds a client model that writes to it
// or to a package variable.
func TestEveryClientRunsInParallel(t *testing.T) {
	const text = `duration = "3m"
replications = 4
brokers.count = 3
topic = [{ name = "t", partitions = 6, rate = "5/s" }]
fleet = [{ name = "app", client = %q, topics = ["t"], count = 3, config = { %s } }]
event = [{ at = "30s", do = "restart", who = "app-2", down = "5s" }, { at = "1m", do = "pause", who = "app-1", for = "50s" }]
expect = [{ that = "rebalances(app) >= 2" }]`
	for _, profile := range consumers.Profiles() {
		configs := []string{""}
		if profile.HasConsumerProtocol() {
			configs = append(configs, `group.protocol = "consumer"`)
		}
		for _, config := range configs {
			loaded, err := runner.Source{Name: "app.toml", Text: fmt.Appendf(nil, text, profile.Name, config)}.Load()
			if err != nil {
				t.Errorf("%s: %v", profile.Name, err)
				continue
			}
			report, err := runner.RunAll(t.Context(), loaded)
			if err != nil || report.Replicated.Ended != 4 {
				t.Errorf("%s %s: %d of 4 runs ended, error %v", profile.Name, config, report.Replicated.Ended, err)
			}
		}
	}
}
