package main

import (
	"fmt"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// Kafka 3 logs when a member gets its ID, and not when it joins. Members that start together get theirs before the first rebalance.
func TestReproduceFindsTheInitialDelayOfMembersThatStartTogether(t *testing.T) {
	t.Chdir(t.TempDir())
	clients := []string{"java", "sarama", "librdkafka", "franz-go", "kafkajs", "aiokafka"}
	for i, client := range clients[:testenv.Scale(2, len(clients))] {
		delay := []int{3000, 5000, 1000}[i%3]
		save(t, "app.toml", fmt.Sprintf(`kafka = "3"
duration = "10m"
broker.group.initial.rebalance.delay.ms = %d
topic = [{ name = "t", partitions = 6 }]
fleet = [{ name = "app", topics = ["t"], count = 3, client = %q }]
event = [{ at = "5m", do = "kill", who = "app-3" }]`, delay, client))
		saveLogOfApp(t)

		answer, scenario := reproduced(t, "--client", client)

		if answer.Verdict != "reproduced" || !strings.Contains(scenario, fmt.Sprint("delay.ms = ", delay)) {
			t.Errorf("%s: %s, want a delay of %d in\n%s", client, answer.Verdict, delay, scenario)
		}
	}
}

// A process that is back within milliseconds must not be started before it is stopped.
func TestReproduceRestartsAMemberThatReturnsAtOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "sarama"} {
		saveLog(t, "kafka = \"3\"\n"+twelveMinutes, fleetOf(client, 4, "0s", false), eventAt("3m", "restart", `who = "app-2"`, `down = "0s"`))

		answer, scenario := reproduced(t, "--client", client)

		save(t, "incident.toml", scenario+"\n[[expect]]\nthat = \"members(app) == 4\"\n")
		if screen, err := simulate("check", "incident.toml"); err != nil || answer.Verdict != "reproduced" {
			t.Errorf("%s: %s\n%s", client, answer.Verdict, screen)
		}
	}
}
