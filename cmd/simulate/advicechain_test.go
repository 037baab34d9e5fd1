package main

import (
	"fmt"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestLintOffersStaticMembershipOnlyForQuickRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "librdkafka", "franz-go"} {
		for down, offered := range map[string]bool{"1s": true, "30s": false} {
			restart := eventAt("5m", "rolling-restart", `who = "app"`, fmt.Sprintf("down = %q", down), `gap = "20s"`)
			saveLog(t, twelvePartitions, fleetOf(client, 4, "1s", false), restart)
			if screen := flatOutput("lint", "app.toml"); strings.Contains(screen, "--set fleet.app.static=true") != offered {
				t.Errorf("%s, down for %s: %s", client, down, screen)
			}
			if !offered {
				wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.static=true"), "more downtime than A")
			}
		}
	}
	saveLog(t, twelvePartitions, fleetOf("franz-go", 4, "1s", false)+"\non-revoke = \"5s\"\non-assign = \"5s\"",
		eventAt("5m", "rolling-restart", `who = "app"`, `down = "17s"`, `gap = "1m"`))
	wantNone(t, flatOutput("lint", "app.toml"), "keep dynamic membership")
	saveLog(t, twelvePartitions, fleetOf("streams", 4, "1s", false)+"\nconfig.leave-group-on-close = true", rolloutOf("statefulset"))
	wantNone(t, flatOutput("lint", "app.toml"), "static=true")
}

func TestLintTakesNoDefaultThatShowWritesForAChoice(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "spring", "librdkafka", "kafka-python", "sarama"} {
		saveLog(t, twelvePartitions, fleetOf(client, 3, "1s", false), "")
		shown, err := simulate("show", "app.toml")
		if err != nil {
			t.Fatal(err)
		}
		save(t, "shown.toml", shown)
		wantAll(t, flatOutput("lint", "shown.toml"), "0 errors, 0 warnings, 1 note")
	}
}

func TestAnAutoscalerBelowTheLoadGetsTheSmallestSufficientMinimum(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"60/s\" }]", fleetOf("kafka-python", 2, "10s", false)+`
per-record = "80ms"
on-revoke = "8s"
pod.kind = "deployment"
autoscaler = { min = 2, max = 12, lag = 500, stabilization = "30s" }`, "")
	wantAll(t, screenOf(t, "run", "app.toml"), "--set-b fleet.app.autoscaler.min=6")
}

func TestCapacityCountsConsumersThatAFaultKeepsOut(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, fault := range []string{"", eventAt("15m", "drop", `who = "app-1"`, `for = "10m"`), eventAt("10m", "stall", `who = "app-1"`, `for = "20m"`)} {
		saveLog(t, loadedTopic, fleetOf("java", 3, "0s", false)+"\nper-record = \"75ms\"", fault)
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "can process only 40/s")
	}
	for _, end := range []string{"stop", "kill"} {
		events := eventAt("2m", end, `who = ["app-4", "app-5"]`) + eventAt("5m", "pause", `who = "app-1"`, `for = "1m"`)
		saveLog(t, loadedTopic, fleetOf("java", 5, "0s", false)+"\nper-record = \"75ms\"", events)
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "can process only 40/s")
	}
}

func TestAHeadlineTellsAStaleMemberFromItsReplacement(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("librdkafka", 3, "3s", false)+"\nconfig.group.protocol = \"consumer\"",
		eventAt("5m", "restart", `who = "app-2"`, "graceful = false"))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "blocked by the previous app-2")
}

func TestFewHeartbeatsAreNamedEvenIfTheSessionIsTight(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("librdkafka", 3, "0s", false)+"\nconfig = { session.timeout.ms = 6000, heartbeat.interval.ms = 5000 }",
		eventAt("2m", "pause", `who = "app-1"`, `for = "3s"`, `every = "61s"`, "times = 5"))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "heartbeat.interval.ms", "Raise session.timeout.ms")
}
