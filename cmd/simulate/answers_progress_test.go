package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"testing"

	"simulate/internal/testenv"
)

// Evicted consumers work on, so the downtime stays low while their group is empty.
func TestAGroupThatCommitsNothingAccountsForTheWholeRun(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 11))
	figures := regexp.MustCompile(`([\d.]+) partition-minutes of downtime \(plus ([\d.]+) without progress\)`)
	for range testenv.Scale(3, 12) {
		members, minutes := 2+draw.IntN(3), 20+draw.IntN(20)
		fleet := []string{
			fleetOf("kafkajs", members, "0s", false) + "\nper-record = \"150ms\"\nconfig.eachBatch = true",
			fleetOf("kafka-python", members, "0s", false) + "\nper-record = \"900ms\"",
		}[draw.IntN(2)]
		head := fmt.Sprintf("duration = \"%dm\"\ntopic = [{ name = \"t\", partitions = %d, rate = \"6/s\", backlog = 20000 }]", minutes, 2*members)
		saveApp(t, head, fleet+"\nconfig.auto.offset.reset = \"earliest\"", "")

		screen := screenOf(t, "run", "app.toml", "--no-verify")

		found := figures.FindStringSubmatch(screen)
		if found == nil {
			t.Fatalf("no time without progress in %s", screen)
		}
		down, _ := strconv.ParseFloat(found[1], 64)
		futile, _ := strconv.ParseFloat(found[2], 64)
		if whole := float64(2 * members * minutes); down+futile > whole || down+futile < 0.75*whole { // the last batch may be unfinished
			t.Errorf("want about %.0f partition-minutes in %s", whole, screen)
		}
	}
}

func TestThreadsThatKeepCrashingTogetherAreACrashLoop(t *testing.T) {
	t.Chdir(t.TempDir())
	for who, loop := range map[string]bool{`["app-1", "app-2"]`: true, `"app"`: false} {
		saveApp(t, halfAnHour, "count = 6",
			eventAt("2m", "rolling-restart", "who = "+who, "graceful = false", "batch = 2", `down = "30s"`, `every = "5m"`, "times = 4"))
		if screen := screenOf(t, "run", "app.toml", "--no-verify"); loop {
			wantAll(t, screen, "CRASH LOOP", "Find why the process died")
		} else {
			wantNone(t, screen, "CRASH LOOP")
		}
	}
}

func TestRunSaysWhenConsumersStallTogether(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 4", eventAt("2m", "stall", `who = "app"`, `for = "6m"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "stalled together, so check what they share")

	saveApp(t, halfAnHour, "count = 4", eventAt("2m", "stall", `who = ["app-1", "app-2"]`, `for = "6m"`)+
		eventAt("12m", "stall", `who = "app-3"`, `for = "6m"`))
	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "together")
}

func TestAnAllClearMarksAnAssumedFault(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 3", eventAt("2m", "pause", `who = "app-1"`, `for = "8s"`, `assumed = ["do"]`))

	wantAll(t, screenOf(t, "run", "app.toml"), "OK:", "Pause (assumed):")
}

// As in run, a longer poll interval for a scripted stall is a trade-off. It also does nothing for another group.
func TestTuneDoesNotApplyAPollIntervalThatProlongsAStall(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 3\n[[fleet]]\nname = \"other\"\ntopics = [\"t\"]\ncount = 2",
		eventAt("6m", "stall", `who = "app-2"`, `for = "7m"`))

	screen := screenOf(t, "tune", "app.toml", "-q")

	wantAll(t, screen, "FIX THE CAUSE", ": for app, ", "max.poll.interval.ms=900000")
	wantNone(t, screen, "--apply")
}

// The group recovers between these stalls, and a broker logs each of them like a restart.
func TestRepeatedStallsOfOneConsumerAreNoLoopAndNoDeployment(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"40m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"60/s\" }]",
		fleetOf("librdkafka", 4, "0s", false)+"\nper-record = \"10ms\"\nconfig.max.poll.interval.ms = 60000",
		eventAt("10m", "stall", `who = "app-2"`, `for = "100s"`, `every = "8m"`, "times = 3"))

	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "REBALANCE LOOP", "did not shrink")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "repeated restarts or slow processing", "Only app-2 left")
}

func TestAnAssumedPauseStillStandsForASlowHandler(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("kafkajs", 3, "0s", false), eventAt("3m", "stall", `who = "app-2"`, `for = "50s"`))

	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml", "--assume", "pause"), "or the handler")
}
