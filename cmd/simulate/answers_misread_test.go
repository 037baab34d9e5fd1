package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// Stateless tasks move in a second round, without any warm-up.
func TestAHandoverOfStreamsTasksIsPartOfAScaleUp(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 105))
	for range testenv.Scale(2, 12) {
		client, count := []string{"streams", "streams-3.9"}[draw.IntN(2)], 2+draw.IntN(4)
		saveLog(t, twelveMinutes, fleetOf(client, count, "0s", false),
			eventAt(fmt.Sprintf("%dm", 2+draw.IntN(7)), "scale", `who = "app"`, fmt.Sprintf("to = %d", count+1)))

		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "NO PROBLEM FOUND")
		wantNone(t, screen+screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "warm-up", "Requested rebalance")
	}
}

func TestHandoversThatNeverEndAreRequestedRebalances(t *testing.T) {
	t.Chdir(t.TempDir())
	var log strings.Builder
	for i := range 12 {
		stamp := fmt.Sprintf("[2026-01-01 10:%02d:%02d", i/6, i%6*10)
		fmt.Fprintf(&log, "%s,000] INFO [GroupCoordinator 1]: Preparing to rebalance group app in state PreparingRebalance with old "+
			"generation %d (__consumer_offsets-1) (reason: Updating metadata for member app-1-a during Stable; client reason: "+
			"triggered followup rebalance scheduled for 0)\n", stamp, 5+i)
		fmt.Fprintf(&log, "%s,500] INFO [GroupCoordinator 1]: Stabilized group app generation %d (__consumer_offsets-1) with 3 members\n",
			stamp, 6+i)
	}
	save(t, "server.log", log.String())

	wantAll(t, screenOf(t, "analyze", "server.log"), "FREQUENT REBALANCES", "Requested rebalance")
}

func TestALeaveBeforeFiveMinutesIsNoDefaultPollTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 106))
	for range testenv.Scale(3, 20) {
		stops := 60 + draw.IntN(200)
		restart := eventAt(fmt.Sprintf("%ds", stops), "restart", `who = "app-1"`, fmt.Sprintf(`down = "%ds"`, 290+draw.IntN(30)-stops))
		saveLog(t, twelveMinutes, fleetOf("java-2.0", 4, "0s", false), restart)

		wantNone(t, screenOf(t, "analyze", "server.log", "--verbose"), "5-minute interval", "POLL TIMEOUT")
	}
}

func TestAnalyzeTakesNoReportOrTraceForALog(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 3", eventAt("3m", "stall", `who = "app-1"`, `for = "6m"`))
	if err := os.Mkdir("logs", 0o700); err != nil {
		t.Fatal(err)
	}
	screenOf(t, "run", "app.toml", "--no-verify", "--trace", "logs/trace.jsonl")
	screenOf(t, "analyze", "server.log", "-o", "logs/analysis.json")

	for file, want := range map[string]string{"logs/trace.jsonl": "--format broker-log", "logs/analysis.json": "is a report"} {
		if _, err := simulate("analyze", file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v", file, err)
		}
	}
	wantAll(t, screenOf(t, "analyze", "server.log", "logs"), "app lost 1 member", "skipped: the file is", "and 1 more")
}
