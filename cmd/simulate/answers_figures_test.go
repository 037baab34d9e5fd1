package main

import (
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
