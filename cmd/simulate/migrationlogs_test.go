package main

import (
	"os"
	"regexp"
	"testing"
	"time"

	"simulate/internal/testenv"
)

func TestTheReasonOfARefusedUpgradeDecidesItsFix(t *testing.T) {
	t.Chdir(t.TempDir())
	const policy = "group.consumer.migration.policy"
	for reason, fix := range map[string]string{
		" because online upgrade is disabled.":                             policy,
		" because an unsupported custom assignor is in use.":               "built-in assignor",
		": userData from a custom assignor would be lost.":                 "built-in assignor",
		" because the group size exceeds the consumer group maximum size.": "group.consumer.max.size",
		" because the group does not use the consumer embedded protocol.":  "Stop all members",
		" because the embedded consumer protocol is malformed.":            "Stop all members",
	} {
		refusal := "Cannot upgrade classic group app to consumer group" + reason
		save(t, "server.log", applicationLine(time.Second, "INFO [GroupCoordinator id=1 topic=__consumer_offsets partition=0] "+refusal))
		save(t, "app.log", javaLog("14:00:01 ConsumerGroupHeartbeatRequest failed due to unexpected error GROUP_ID_NOT_FOUND: "+refusal))
		for _, files := range [][]string{{"server.log"}, {"app.log"}, {"server.log", "app.log"}} {
			screen := flatOutput(append([]string{"analyze"}, files...)...)
			if wantAll(t, screen, "rejected a consumer", fix); fix != policy {
				wantNone(t, screen, policy)
			}
		}
	}
}

// Kafka 4.0 does not log the epoch bump that follows a leave or an eviction.
func TestUnloggedEpochBumpsAreReproduced(t *testing.T) {
	t.Chdir(t.TempDir())
	afterDeparture := regexp.MustCompile(`((?:left the consumer group|fenced from the group).*\n).*Bumped group epoch.*\n`)
	faults := []string{
		eventAt("3m", "kill", `who = ["app-2", "app-3"]`),
		eventAt("3m", "pause", `who = "app-2"`, `for = "70s"`, `every = "3m"`, "times = 2"),
		eventAt("3m", "rolling-restart", `who = "app"`, `down = "20s"`, `gap = "15s"`),
	}
	for _, fault := range testenv.Scale(faults[:1], faults) {
		saveLog(t, twelvePartitions, "count = 4\nconfig.group.protocol = \"consumer\"", fault)
		whole, _ := os.ReadFile("server.log")
		want := reproduceOutput(t, "server.log")
		old := afterDeparture.ReplaceAllString(string(whole), "$1")
		if len(old) == len(whole) {
			t.Fatalf("no departure in\n%s", whole)
		}
		save(t, "server.log", old)
		if got := reproduceOutput(t, "server.log"); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}
