package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
	"simulate/sim/scenario"
)

// A rebalance waits for a busy member until it is killed, and then for its session. That wait is no session timeout.
func TestNoTimeoutIsInferredFromTheWaitForABusyMember(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 103))
	for range testenv.Scale(6, 40) {
		client := []string{"java", "spring", "librdkafka", "franz-go", "sarama", "kafka-python"}[draw.IntN(6)]
		work := []string{`on-assign = "30s"`, `on-revoke = "40s"`}[draw.IntN(2)]
		fleet := fmt.Sprintf("%s\n%s\npod.grace = \"%ds\"\nconfig.session.timeout.ms = %d",
			fleetOf(client, 4, "5s", false), work, 15+5*draw.IntN(2), 10000*(1+draw.IntN(2)))
		saveLog(t, underLoad(20), fleet, eventAt("10m", "rollout", `who = "app"`, `kind = "deployment"`))

		c := &answerCase{t: t, seed: 1, file: "app.toml"}
		c.reproduce("server.log", "--budget", "40")
		if c.inferredTimeoutsHold(); c.breaches != nil {
			t.Errorf("%v in\n%s", c.breaches, fleet)
		}
	}
}

// Law 5: a timeout that reproduce presents as inferred from the log is that of the scenario, within a quarter.
func (c *answerCase) inferredTimeoutsHold() {
	text, err := os.ReadFile(c.file)
	if err != nil {
		c.t.Fatal(err)
	}
	s, _, err := scenario.Load(c.file, text)
	if err != nil {
		c.t.Fatal(err)
	}
	plan := &s.Fleets[0].Plan
	actual := map[string]time.Duration{
		"session.timeout.ms": plan.Config.SessionTimeout, "max.poll.interval.ms": plan.Config.MaxPollInterval,
		"rebalance.timeout.ms": plan.RebalanceTimeout(),
	}
	for _, setting := range c.repro.Settings {
		want, isTimeout := actual[strings.TrimPrefix(setting.Key, "consumer.")]
		if !isTimeout || setting.Origin == "assumed" {
			continue
		}
		if want == 0 { // the library has no poll interval, so an assumed one takes its rebalance timeout for that
			want = plan.RebalanceTimeout()
		}
		if ms, err := strconv.ParseInt(setting.Value, 10, 64); err != nil || (time.Duration(ms)*time.Millisecond-want).Abs() > want/4 {
			c.broke("5 reproduce infers a wrong timeout", "%s is %v, not %s (%s)", setting.Key, want, setting.Value, setting.Why)
		}
	}
}
