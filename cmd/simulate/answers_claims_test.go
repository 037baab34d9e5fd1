package main

import (
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestTuneHintsAtAShorterSessionOnlyIfItSavesDowntime(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for restore, check := range map[string]func(*testing.T, string, ...string){"3m": wantNone, "5s": wantAll} {
		saveApp(t, underLoad(30), fleetOf("streams", 6, "5s", false)+"\nconfig.restore-time = \""+restore+`"`,
			eventAt("12m", "restart", `who = ["app-2", "app-5"]`, "graceful = false", `down = "2m30s"`))
		check(t, screenOf(t, "tune", "app.toml"), "a shorter session timeout may help")
	}
}

func TestTuneOffersKafkaGoNoLongerSessionForANetworkFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(40), fleetOf("kafka-go", 5, "100ms", false),
		eventAt("8m", "rolling-restart", `who = "app"`, "graceful = false", `down = "6s"`, `gap = "20s"`)+
			eventAt("31m", "drop", `who = ["app-1", "app-4"]`, `for = "70s"`))
	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "FIX THE CAUSE", "another fault evicts healthy consumers", "whatever the session timeout", "network fault (app-")
	wantNone(t, screen, "would delay every failover")
}

func TestTheHeadlineCountsNoCrashAsAHealthyEviction(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(30), fleetOf("java", 5, "0s", false),
		eventAt("5m", "kill", `who = "app-2"`)+eventAt("12m", "stall", `who = "app-4"`, `for = "8m"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "HEALTHY CONSUMER EVICTED: app had 1 healthy eviction Cause")
}

func TestAStallIsLocatedInTheLibrarysOwnTerms(t *testing.T) {
	t.Chdir(t.TempDir())
	for client, place := range map[string]string{"kafkajs": "eachMessage", "sarama": "ConsumeClaim", "java": "the application's poll loop"} {
		saveApp(t, underLoad(20), fleetOf(client, 4, "0s", false), eventAt("5m", "stall", `who = "app-4"`, `for = "8m"`))
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Find what blocks "+place)
	}
}

func TestLintPrintsWarningsBeforeNotes(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), fleetOf("java", 4, "0s", true)+"\npod.kind = \"deployment\"", "")
	beforeNote, _, found := strings.Cut(screenOf(t, "lint", "app.toml"), "note: no-expectation")
	if !found {
		t.Fatal("no note in", beforeNote)
	}
	wantAll(t, beforeNote, "warning: static-id-changes")
}
