package main

import (
	"fmt"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// An eviction during a rebalance has no line in such a log, but the next generation lacks the member.
func TestAFilteredLogGivesNoAllClearIfItLosesAMember(t *testing.T) {
	t.Chdir(t.TempDir())
	hidden := 0
	for second := range testenv.Scale(4, 24) {
		drop := eventAt(fmt.Sprintf("%ds", 306-second), "drop", `who = "app-1"`, `for = "75s"`)
		saveLog(t, twelveMinutes, "client = \"sarama\"\ncount = 5\nboot = \"2s\"\npod.kind = \"statefulset\"",
			eventAt("303s", "rollout", `who = "app"`, `kind = "statefulset"`)+drop)
		log := keepPhases(t)
		screen := screenOf(t, "analyze", "server.log")
		if !strings.Contains(log, "heartbeat expiration") {
			hidden++
			wantAll(t, screen, "lacks the evictions during rebalances")
		}
		wantNone(t, screen, "NO PROBLEM")
		wantNone(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "looks routine", "needs no fix")
	}
	if hidden == 0 {
		t.Error("every eviction starts a rebalance of its own")
	}
}

func TestAFilteredLogClearsChangesThatItShowsInFull(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, kafka := range []string{"3", "4"} {
		saveLog(t, fmt.Sprintf("kafka = %q\n%s", kafka, twelveMinutes), "count = 4",
			eventAt("4m", "rolling-restart", `who = "app"`, `down = "10s"`, `gap = "20s"`))
		keepPhases(t)
		wantAll(t, screenOf(t, "analyze", "server.log"), "NO PROBLEM")
		wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "(looks routine)")
	}
}

// keepPhases cuts server.log down to the starts and ends of its join phases, and returns them.
func keepPhases(t *testing.T) (kept string) {
	t.Helper()
	editLog(t, func(log string) string {
		kept = keepLines(log, onlyPhases)
		return kept
	})
	return kept
}
