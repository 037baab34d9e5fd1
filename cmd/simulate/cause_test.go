package main

import (
	"os"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

// Each command leads with the fix for a stated cause, and offers none that supposes another.
func TestAStatedCauseDecidesTheFix(t *testing.T) {
	t.Chdir(t.TempDir())
	crash := []string{`who = "app-2"`, "graceful = false", `down = "5s"`}
	loop := append([]string{`every = "1m"`, "times = 5"}, crash...)
	stall := []string{`who = "app-2"`, `for = "6m"`}
	for _, c := range []struct {
		verb       string
		keys       []string
		cause, fix string
	}{
		{"restart", crash, "out-of-memory", "what fills the memory"},
		{"restart", loop, "application-error", "or catch this error"},
		{"restart", crash, "slow-shutdown", "within the shutdown timeout"},
		{"stall", stall, "dependency", "the service that times out"},
	} {
		saveApp(t, twelveMinutes, "count = 3", eventAt("2m", c.verb, c.keys...))
		trace := flatOutput("run", "app.toml", "--no-verify", "--format", "broker-log")
		saveApp(t, twelveMinutes, "count = 3", eventAt("2m", c.verb, append([]string{`cause = "` + c.cause + `"`}, c.keys...)...))
		if flatOutput("run", "app.toml", "--no-verify", "--format", "broker-log") != trace {
			t.Errorf("%s changes the simulation", c.cause)
		}
		for _, command := range testenv.Scale([]string{"run", "lint"}, []string{"run", "lint", "tune"}) {
			screen := flatOutput(command, "app.toml")
			wantAll(t, screen, c.fix)
			wantNone(t, strings.ToLower(screen), "close the consumer", "find why the process died", "raise max.poll.interval.ms")
		}
	}
}

func TestAWrongCauseIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	for event, want := range map[string]string{
		eventAt("2m", "kill", `who = "app-2"`, `cause = "oom"`):                    "write one of out-of-memory",
		eventAt("2m", "move-coordinator", `group = "app"`, `cause = "dependency"`): "affects no consumer",
	} {
		saveApp(t, twelvePartitions, "count = 3", event)
		if _, err := simulate("run", "app.toml"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

func TestReproduceKeepsTheCauseForLaterCommands(t *testing.T) {
	t.Chdir(t.TempDir())
	var timeouts string
	for minute := range time.Duration(3) {
		timeouts += applicationLine((26+minute)*time.Minute, "ERROR lookup failed: Read timed out")
	}
	save(t, "app.log", stalledLog(timeouts, ""))
	reproduceOutput(t, "app.log")
	text, _ := os.ReadFile("incident.toml")
	wantAll(t, string(text), `cause = "dependency"`)
	wantAll(t, screenOf(t, "run", "incident.toml", "--no-verify"), "Repair the service")
}
