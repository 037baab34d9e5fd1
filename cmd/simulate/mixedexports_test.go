package main

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestTwoClustersAreNoRebalanceStorm(t *testing.T) {
	t.Chdir(t.TempDir())
	var log strings.Builder
	for n := range 4 {
		for i, cluster := range []struct {
			namespace  string
			generation int
		}{{"prod", 410}, {"staging", 27}} {
			at := time.Duration(2*n+i) * 5 * time.Minute
			generation := cluster.generation + n
			lines := coordinatorLine(at, fmt.Sprintf("Preparing to rebalance group app in state PreparingRebalance with old generation %d "+
				"(__consumer_offsets-1) (reason: Adding new member m-%d with group instance id None)", generation, generation)) +
				coordinatorLine(at+time.Second, fmt.Sprintf("Stabilized group app generation %d (__consumer_offsets-1) with 3 members", generation+1))
			for line := range strings.Lines(lines) {
				fmt.Fprintf(&log, "{\"labels\":{\"namespace\":%q},\"line\":%q}\n", cluster.namespace, strings.TrimSpace(line))
			}
		}
	}
	save(t, "loki.jsonl", log.String())
	wantAll(t, screenOf(t, "analyze", "loki.jsonl"), `from both "prod" and "staging"`, "rebalanced 8 times")
}

// kafkajs logs one warning for each rebalance, and its joins only at INFO.
func TestSeparateNoticesOfKafkaJSAreNoLateJoin(t *testing.T) {
	t.Chdir(t.TempDir())
	var log string
	for _, at := range []time.Duration{0, 15 * time.Second, 40 * time.Second} {
		log += fmt.Sprintf(`{"level":"WARN","timestamp":%q,"logger":"kafkajs","message":"[Runner] The group is rebalancing, re-joining",`+
			`"groupId":"app","memberId":"app-b474c7e8-9286-4175-8abc-b06ae8abb93f"}`+"\n", excerptStart.Add(at).Format(time.RFC3339))
	}
	save(t, "app.log", log)
	wantNone(t, reproduceOutput(t, "app.log")+screenOf(t, "analyze", "app.log"), "without rejoining")
}
