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
	testenv.Long(t)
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

// figureAfter returns the number that follows a label in the output of a command.
func figureAfter(t *testing.T, label string, args ...string) (figure float64) {
	t.Helper()
	_, rest, _ := strings.Cut(flatOutput(args...), label+" ")
	if _, err := fmt.Sscan(rest, &figure); err != nil {
		t.Fatal(args, err)
	}
	return figure
}

func TestOldInstanceIDsAddNoDowntime(t *testing.T) {
	t.Chdir(t.TempDir())
	compare := func(size int, fleet string, laterEvents ...string) {
		head := fmt.Sprintf("duration = \"20m\"\ntopic = [{ name = \"t\", partitions = %d }]", size)
		rollout := eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`)
		saveApp(t, head, fleet, rollout)
		want := figureAfter(t, "Impact", "run", "app.toml", "--no-verify")

		for _, later := range laterEvents {
			saveLog(t, head, fleet, rollout+later)
			if got := figureAfter(t, "Impact", "analyze", "server.log"); math.Abs(got-want) > want/10 {
				t.Errorf("%q, then %q: analyze estimates %v consumer-minutes, and the run has %v", fleet, later, got, want)
			}
		}
	}
	for size := 3; size <= testenv.Scale(5, 12); size++ {
		fleet := fleetOf("java", size, "10s", true) + "\nconfig.session.timeout.ms = 120000\npod = {}"
		compare(size, fleet, "", eventAt("11m", "scale", `who = "app"`, "to = 2"))
	}
	for size := 4; size <= 8; size++ { // the last evictions end a rebalance that counted those members
		compare(size, fleetOf("librdkafka", size, "8s", true)+"\nconfig.session.timeout.ms = 180000\npod = {}", "")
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

func TestTuneWithdrawsAFixThatRunRejects(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"45m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"90/s\" }]", fleetOf("librdkafka", 5, "8s", false)+`
per-record = "50ms"
on-revoke = "3s"
on-assign = "5s"
pod.kind = "deployment"
autoscaler = { min = 2, max = 16, lag = 100, stabilization = "30s" }`, "")

	for _, command := range []string{"run", "tune"} {
		screen := screenOf(t, command, "app.toml", "-q")
		wantAll(t, screen, "a longer stabilization window")
		wantNone(t, screen, "Raise the autoscaler's minimum", "Whether it also saves downtime")
	}
}

func TestWaitingOutAStallIsNotRecommended(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, protocol := range []string{"classic", "consumer"} {
		saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"40/s\" }]",
			fleetOf("spring", 4, "0s", false)+fmt.Sprintf("\nper-record = \"15ms\"\nconfig.group.protocol = %q", protocol),
			eventAt("9m", "stall", `who = "app"`, `for = "7m"`))

		screen := screenOf(t, "tune", "app.toml", "-q")
		wantAll(t, screen, "FIX THE CAUSE")
		wantNone(t, screen, "--apply")
	}
}

func TestAnOutageDoesNotSizeTheSessionForBriefFaults(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, verb := range []string{"pause", "drop"} {
		for _, outage := range []string{`for = "150s"`, `for = "6m"`} {
			saveApp(t, twelveMinutes, fleetOf("java", 6, "0s", false)+"\nconfig.session.timeout.ms = 10000",
				eventAt("1m", verb, `who = "app-5"`, outage)+eventAt("2m", verb, `who = "app-1"`, `for = "14s"`, `every = "2m"`, "times = 5"))

			wantAll(t, screenOf(t, "run", "app.toml"), ") session.timeout.ms=45s")
		}
	}
}

func TestTheHeadlineOfTuneIsAboutItsCause(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("librdkafka", 4, "0s", false)+"\nconfig.group.protocol = \"consumer\"",
		eventAt("2m", "stall", `who = "app-2"`, `for = "4m"`)+eventAt("160s", "scale", `who = "app"`, "to = 6")+
			eventAt("9m", "pause", `who = "app-4"`, `for = "1m"`))

	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "FIX THE CAUSE", "another fault evicts", "Stall (app-2)")
}
