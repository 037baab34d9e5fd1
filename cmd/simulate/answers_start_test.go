package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"simulate/internal/testenv"
)

// ordinaryLife returns short pauses, deployments and crashes with their rates. Both kinds of restart take so many seconds.
func ordinaryLife(planned, afterCrash int) string {
	return eventAt("2m", "pause", `who = "any(app)"`, `for = "3s"`, "per-day = 5") +
		eventAt("4m", "rolling-restart", `who = "app"`, fmt.Sprintf(`down = "%ds"`, planned), `gap = "20s"`, "per-day = 3") +
		eventAt("16m", "restart", `who = "any(app)"`, "graceful = false", fmt.Sprintf(`down = "%ds"`, afterCrash), "per-day = 3")
}

// tunedDowntime returns the seconds per partition a day with the settings that tune chooses for app.toml.
func tunedDowntime(t *testing.T) float64 {
	t.Helper()
	var report struct {
		Production struct {
			Best struct {
				Downtime float64 `json:"downtime_per_partition_day_ms"`
			}
		}
	}
	err := json.Unmarshal([]byte(screenOf(t, "tune", "app.toml", "--format", "json")), &report)
	if err != nil || report.Production.Best.Downtime == 0 {
		t.Fatalf("the report has no downtime: %v", err)
	}
	return report.Production.Best.Downtime / 1000
}

func TestTuneDoesAsWellFromAnyCurrentSettings(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	kinds := []struct {
		planned, afterCrash int
		callbacks           string
	}{{80, 60, ""}, {3, 110, ""}, {3, 110, `on-assign = "8s"`}, {85, 10, `on-assign = "8s"`}}
	for i, kind := range kinds {
		r := rand.New(rand.NewPCG(uint64(i), 35))
		fleet := fmt.Sprintf("count = 4\nclient = %q\n%s\n", []string{"java", "spring"}[r.IntN(2)], kind.callbacks)
		events := ordinaryLife(kind.planned+r.IntN(10), kind.afterCrash+r.IntN(20))
		saveApp(t, halfAnHour, fleet, events)
		fromDefaults := tunedDowntime(t)
		saveApp(t, halfAnHour, fleet+fmt.Sprintf("static = true\nconfig.session.timeout.ms = %d000", 200+r.IntN(100)), events)
		if fromStatic := tunedDowntime(t); max(fromStatic, fromDefaults) > 1.2*min(fromStatic, fromDefaults)+5 {
			t.Errorf("%+v: %.0fs a day from the defaults, but %.0fs from static members", kind, fromDefaults, fromStatic)
		}
	}
}

func TestRunTriesDynamicMembersWithASessionThatSuitsThem(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 4\nstatic = true\nconfig.session.timeout.ms = 300000", ordinaryLife(90, 90))
	wantAll(t, screenOf(t, "run", "app.toml"), "A) dynamic, 45s session", "Try A", "local state", "blocks rebalances for up to 5m")
	if testenv.All() {
		wantAll(t, screenOf(t, "tune", "app.toml"), "without static membership", "give that time as on-assign", "KIP-848 No")
	}
}

func TestARareLongBatchDoesNotKeepCostlyStaticMembers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	batch := eventAt("3m", "stall", `who = "any(app)"`, `for = "40s"`, "per-day = 2")
	for _, kind := range []string{"deployment", "statefulset"} {
		saveApp(t, twelveMinutes, fleetOf("java", 3, "60s", true), rolloutOf(kind)+"per-day = 3\n"+batch)
		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, "without static membership", "30s to shut down")
		wantNone(t, screen, "Restart static members")
	}
	wantNone(t, screenOf(t, "tune", "app.toml", "--set", "event.2.per-day=2000"), "without static membership")
}

func TestStreamsWithStateKeepsItsStaticMembers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const config = `config = { session.timeout.ms = 300000, num.standby.replicas = 1, restore-time = "30m" }`
	saveApp(t, halfAnHour, fleetOf("streams", 4, "5s", true)+"\n"+config, ordinaryLife(60, 10))
	wantNone(t, screenOf(t, "tune", "app.toml"), "without static membership")
}

func TestTuneNamesADailyHangThatItCannotShorten(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 3", eventAt("2m", "stall", `who = "app-2"`, `for = "1h"`, "per-day = 1"))
	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "FIX THE CAUSE", "Stall (app-2)", "would end each hang sooner")
	wantNone(t, screen, "give the stall a rate")
}

func TestAThinMarginElsewhereDoesNotKeepALongSession(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	batch := func(length string) string {
		return eventAt("3m", "stall", `who = "any(app)"`, fmt.Sprintf("for = %q", length), "per-day = 2")
	}
	saveApp(t, halfAnHour, "count = 4\nconfig.max.poll.interval.ms = 60000", ordinaryLife(60, 60)+batch("45s"))
	wantAll(t, screenOf(t, "tune", "app.toml"), "session.timeout.ms=20000")

	const loaded = "duration = \"22m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"1/s\" }]"
	saveApp(t, loaded, "count = 3\nper-record = \"200ms\"\nconfig.session.timeout.ms = 120000", ordinaryLife(60, 60))
	wantAll(t, screenOf(t, "tune", "app.toml"), "session.timeout.ms=20000", "max.poll.records=")

	const slowHeartbeats = "config = { session.timeout.ms = 120000, heartbeat.interval.ms = 40000, rebalance.timeout.ms = 600000 }"
	saveApp(t, halfAnHour, "count = 3\nclient = \"kafkajs\"\n"+slowHeartbeats, ordinaryLife(5, 10)+batch("100s"))
	wantAll(t, screenOf(t, "tune", "app.toml"), "sessionTimeout: 180000")
}

func TestTheMigrationAnswerFollowsTheUsersQuestion(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 4\non-assign = \"1s\"",
		eventAt("4m", "rolling-restart", `who = "app"`, `down = "20s"`, `gap = "20s"`, "per-day = 3"))
	fewest := []string{"tune", "app.toml", "--minimise", "rebalances(app)"}
	wantAll(t, screenOf(t, fewest...), "KIP-848 Not for your goal", "it raises rebalances(app)")
	wantAll(t, screenOf(t, append(fewest, "--subject-to", "max(rebalances(app)) <= 2")...), "it fails a constraint")
	wantAll(t, screenOf(t, "tune", "app.toml", "--param", "group.protocol=classic,consumer", "--set", "fleet.app.on-assign=8s"),
		"group.protocol not set consumer", "KIP-848 Yes: it is part of the recommendation")
}

func TestLeavingRangeWarnsOfCoPartitionedTopics(t *testing.T) {
	t.Chdir(t.TempDir())
	const head = "duration = \"12m\"\ntopic = [{ name = \"t\", partitions = 12 }, { name = \"u\", partitions = 12 }]"
	saveApp(t, head, "count = 4", eventAt("2m", "stall", `who = "app-2"`, `for = "4m"`)+eventAt("3m", "scale", `who = "app"`, "to = 5"))
	wantNone(t, screenOf(t, "run", "app.toml"), "co-partitioned")
	wantAll(t, screenOf(t, "run", "app.toml", "--set", `fleet.app.topics=["t", "u"]`), "co-partitioned")
}

func TestALateDetectionIsNotTracedToAnEarlierRebalance(t *testing.T) {
	t.Chdir(t.TempDir())
	const expect = "[[expect]]\nthat = \"detection(app) < 10s\"\n"
	saveApp(t, twelveMinutes, "count = 3", eventAt("5m", "kill", `who = "app-2"`)+expect)
	wantAll(t, flatOutput("check", "app.toml"), "was dead but still a member", "--rebalance 2")

	saveApp(t, twelveMinutes, "count = 3\nstatic = true", eventAt("5m", "restart", `who = "app-2"`, "graceful = false", `down = "20s"`)+expect)
	screen := flatOutput("check", "app.toml")
	wantAll(t, screen, "was dead but still a member")
	wantNone(t, screen, "rebalance 1")
}
