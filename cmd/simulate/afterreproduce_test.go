package main

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// Reproduce lists the timeouts that it guesses, and tune has to be able to replace them.
func TestTuneAppliesItsAdviceToAnAssumedTimeout(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelvePartitions, "count = 3\nassumed = [\"client\", \"config.session.timeout.ms\"]\n[fleet.config]\n"+
		"session.timeout.ms = 10000  # assumed: fits the log", eventAt("2m", "pause", `who = "app-2"`, `for = "20s"`))
	screenOf(t, "tune", "app.toml", "--apply", "-q")
	text, err := os.ReadFile("app.toml")
	if err != nil {
		t.Fatal(err)
	}
	wantAll(t, string(text), `assumed = ["client"]`)
	wantNone(t, string(text), "10000", "fits the log")
}

func TestTuneKeepsTheCommentsOfItsUser(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, list := range []string{`["config.session.timeout.ms"]`, "[\n\"config.session.timeout.ms\", # ask the team\n]"} {
		saveApp(t, twelvePartitions, "count = 3\nassumed = "+list+"\n[fleet.config]\n"+
			"session.timeout.ms = 10000  # assumed from staging\nmax.poll.interval.ms = 300000  # assumed: the client's default",
			eventAt("2m", "pause", `who = "app-2"`, `for = "20s"`))
		before, _ := os.ReadFile("app.toml")
		_, err := simulate("tune", "app.toml", "--apply", "-q")
		after, _ := os.ReadFile("app.toml")
		if refused := strings.Contains(list, "#"); refused != (err != nil) || bytes.Count(after, []byte("#")) != bytes.Count(before, []byte("#")) {
			t.Errorf("%v:\n%s", err, after)
		}
	}
}

func TestTuneCanEditEveryReproducedScenario(t *testing.T) {
	testenv.Long(t)
	for seed := range uint64(16) {
		t.Chdir(t.TempDir())
		save(t, "app.toml", drawn.Plant(seed+1).Text())
		log, _ := simulate("run", "app.toml", "--no-verify", "--format", "broker-log")
		save(t, "server.log", log)
		reproduceOutput(t, "server.log")
		if _, err := simulate("tune", "incident.toml", "-q", "--apply"); err != nil && !strings.HasPrefix(err.Error(), "exit code 1:") {
			t.Errorf("seed %d: %v", seed+1, err)
		}
	}
}

func TestLaterCommandsKnowWhatReproduceGuessed(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, "count = 4\nconfig.session.timeout.ms = 120000", eventAt("4m", "kill", `who = "app-2"`))
	reproduceOutput(t, "server.log")
	wantAll(t, screenOf(t, "tune", "incident.toml", "-q"), "CONFIRM FIRST", "only if session.timeout.ms is now")
}

func TestAShortPauseDoesNotMakeAnotherMemberFlap(t *testing.T) {
	t.Chdir(t.TempDir())
	events := eventAt("2m", "pause", `who = "app-4"`, `for = "4s"`, `every = "2m"`, "times = 5")
	for _, minute := range []string{"2m", "6m", "10m"} {
		events += eventAt(minute, "scale", `who = "app"`, "to = 5") + eventAt(minute+"100s", "scale", `who = "app"`, "to = 4")
	}
	saveApp(t, "duration = \"15m\"\n"+twelvePartitionsOnly, "count = 4", events)
	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "Shorten the pauses")
}

func TestAFaultThatTheLogDoesNotDecideStaysAssumed(t *testing.T) {
	t.Chdir(t.TempDir())
	restarts := eventAt("5m", "restart", `who = "app-2"`, "graceful = false", `down = "3s"`, `every = "4m"`, "times = 2")
	saveLog(t, "duration = \"16m\"\n"+twelvePartitionsOnly, fleetOf("java", 4, "1s", true),
		restarts+eventAt("13m", "pause", `who = "app-2"`, `for = "60s"`))
	reproduceOutput(t, "server.log")
	wantAll(t, screenOf(t, "run", "incident.toml", "--no-verify"), "after an assumed", "Confirm the kind of fault first")
}

func TestNoCommandSoftensACrashLoopFirst(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelvePartitions, "count = 4",
		eventAt("2m", "restart", `who = "app-2"`, "graceful = false", `down = "20s"`, `every = "1m"`, "times = 6"))
	wantNone(t, screenOf(t, "run", "app.toml"), "graceful=true")
	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "FIX THE CAUSE")

	var deployments string
	for _, at := range []string{"2m", "8m", "14m"} {
		deployments += eventAt(at, "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "60s"`)
	}
	saveApp(t, "duration = \"22m\"\n"+twelvePartitionsOnly, "count = 4", deployments)
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "graceful=true")
	wantNone(t, screen, "CRASH LOOP")
}

func TestTuneNamesTheExpectationsThatItsChangeOutdates(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelvePartitions, "count = 3\nconfig.session.timeout.ms = 10000", eventAt("2m", "pause", `who = "app-2"`, `for = "20s"`)+
		"[[expect]]\nthat = \"evictions(app) == 1\"\n[[expect]]\nthat = \"members(app) == 3\"\n")
	var stdout, stderr bytes.Buffer
	root := newRoot(&terminal{stdin: strings.NewReader(""), stdout: &stdout, stderr: &stderr})
	root.SetArgs([]string{"tune", "app.toml", "--apply"})
	if err := root.Execute(); err != nil {
		t.Fatal(err)
	}
	wantAll(t, stderr.String(), "evictions(app) == 1: got 0")
	wantNone(t, stderr.String(), "members(app)")
}
