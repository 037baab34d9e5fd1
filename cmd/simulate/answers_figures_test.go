package main

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestAGroupThatCommitsNothingHasCompleteFigures(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"40m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"3/s\", backlog = 50000 }]",
		"count = 4\nper-record = \"800ms\"\nconfig.auto.offset.reset = \"earliest\"", "")

	run, tune := screenOf(t, "run", "app.toml"), screenOf(t, "tune", "app.toml", "-q")

	wantAll(t, run, "without progress", "no such group") // the broker deletes an empty group without offsets
	wantAll(t, tune, "partition-minutes without progress")
	wantNone(t, tune, "less downtime")
}

func TestASavingFromRoundEventTimesIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"200/s\" }]",
		"client = \"sarama\"\ncount = 6\nper-record = \"2ms\"",
		eventAt("3m", "pause", `who = "app-3"`, `for = "16s"`, `every = "4m"`, "times = 4"))

	wantAll(t, screenOf(t, "run", "app.toml"), "Try A", "Whether it also saves downtime depends on the timing")
}

func TestASlowCallbackIsNoBatch(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	events := eventAt("3m", "slow-revoke", `who = "app-3"`, `for = "2m"`) + eventAt("4m", "scale", `who = "app"`, "to = 5")
	for _, client := range []string{"sarama", "aiokafka", "java"} {
		saveLog(t, twelveMinutes, fleetOf(client, 4, "0s", false), events)

		wantNone(t, screenOf(t, "tune", "app.toml", "-q", "--verbose"), "A batch of over", "the longest batch", "Shorten the batch")
	}
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "revoke callback")
}

func TestOldInstanceIDsAddNoDowntime(t *testing.T) {
	t.Chdir(t.TempDir())
	downtime := func(args ...string) (minutes float64) {
		_, impact, _ := strings.Cut(flatOutput(args...), "Impact ")
		if _, err := fmt.Sscan(impact, &minutes); err != nil {
			t.Fatal(args, err)
		}
		return minutes
	}
	for size := 3; size <= testenv.Scale(5, 12); size++ {
		saveLog(t, fmt.Sprintf("duration = \"20m\"\ntopic = [{ name = \"t\", partitions = %d }]", size),
			fleetOf("java", size, "10s", true)+"\nconfig.session.timeout.ms = 120000\npod = {}",
			eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`))

		if got, want := downtime("analyze", "server.log"), downtime("run", "app.toml", "--no-verify"); math.Abs(got-want) > want/10 {
			t.Errorf("%d members: analyze estimates %v partition-minutes, and the run has %v", size, got, want)
		}
	}
}

func TestTheGainInACrashIsNoAdviceForADeployment(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"25m\"\ntopic = [{ name = \"t\", partitions = 16 }]", fleetOf("kafka-python", 4, "0s", false),
		eventAt("4m", "kill", `who = "app-1"`)+eventAt("12m", "stall", `who = "app-3"`, `for = "7m"`))

	screen := flatOutput("reproduce", "server.log", "--incident", "2", "-o", "incident.toml")

	wantAll(t, screen, "If deployment", "check for failed probes")
	wantNone(t, screen, "If so, B")
}
