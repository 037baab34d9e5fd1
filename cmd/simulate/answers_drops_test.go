package main

import (
	"fmt"
	"regexp"
	"testing"

	"simulate/internal/testenv"
)

// saveRolloutAndDrop writes a scenario in which a drop comes long after a rollout.
func saveRolloutAndDrop(t *testing.T, client string, backlog int, drop string) {
	t.Helper()
	save(t, "app.toml", fmt.Sprintf(`duration = "30m"
topic = [{ name = "t", partitions = 12, rate = "10/s", backlog = %d }]
event = [{ at = "21m", do = "drop", %s }, { at = "4m", do = "rollout", who = "app", kind = "deployment" }]
expect = [{ that = "state(app) == Stable" }]
[[fleet]]
name = "app"
client = %q
count = 4
topics = ["t"]
per-record = "200ms"
pod.grace = "30s"
config.auto.offset.reset = "earliest"`, backlog, drop, client))
}

// These drops evict a member in some runs only, depending on when it sent its last heartbeat.
func TestABorderlineDropDoesNotDecideTheEffectOfFewerRecords(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	helps := regexp.MustCompile(`max\.poll\.records=100[ \d.]+helps`)
	for _, client := range []string{"kafka-python", "java", "spring"} {
		for _, drop := range []string{
			`direction = "in", for = "68s"`, `direction = "in", for = "70s"`, `direction = "in", for = "72s"`, `for = "40s"`, `for = "42s"`,
		} {
			saveRolloutAndDrop(t, client, 6000, `who = "any(app)", `+drop)
			if screen := screenOf(t, "run", "app.toml"); !helps.MatchString(screen) {
				t.Errorf("%s, %s:\n%s", client, drop, screen)
			}
		}
	}
}

func TestADropOfAReplacedPodIsNoAllClear(t *testing.T) {
	t.Chdir(t.TempDir())
	const missed = "the drop of app-2 stopped no partition"
	saveRolloutAndDrop(t, "java", 0, `who = "app-2", for = "30s"`)
	for _, command := range []string{"run", "check"} {
		wantAll(t, screenOf(t, command, "app.toml"), missed)
	}
	for _, who := range []string{"any(app)", "app"} {
		saveRolloutAndDrop(t, "java", 0, fmt.Sprintf(`who = %q, for = "30s"`, who))
		wantNone(t, screenOf(t, "check", "app.toml"), "stopped no partition")
	}
}

// The rollout races, so another library can fit the count of rebalances better than the true one.
func TestANetworkFaultIsTestedWithALibraryWhoseWaitsFit(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "40m"
brokers.count = 3
topic = [{ name = "events", partitions = 36, rate = "900/s" }]
event = [
  { at = "7m", do = "drop", who = ["ingest-1", "ingest-4", "ingest-7"], for = "20s", every = "11m", times = 2 },
  { at = "30m", do = "rollout", who = "ingest", kind = "deployment" },
]
[[fleet]]
name = "ingest"
client = "sarama"
topics = ["events"]
count = 9
start.every = "250ms"
per-record = "2ms"
boot = "go"
pod.kind = "deployment"`)
	saveLogOfApp(t)
	screen := screenOf(t, "reproduce", "server.log", "--assume", "network", "-o", "out.toml")
	wantAll(t, screen, "client=sarama", "Reasons and evictions match")
	wantNone(t, screen, "cooperative-sticky")
}
