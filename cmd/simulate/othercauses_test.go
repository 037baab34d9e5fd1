package main

import (
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestAnOptionAlsoChangesTheRolloutThatOverridesIt(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("java", 4, "10s", false) + "\nper-record = \"400ms\"\nconfig = { max.poll.records = 20, max.poll.interval.ms = 60000 }"
	saveLog(t, strings.Replace(loadedTopic, "80/s", "8/s", 1), fleet,
		eventAt("3m", "rolling-restart", `who = "app"`, "batch = 4", `down = "2m"`, "config.max.poll.records = 500"))
	wantAll(t, screenOf(t, "run", "app.toml"), "had changed max.poll.records from 20 to 500", "undo the event's change.", "event.1.config.max.poll.records=20")
	wantAll(t, screenOf(t, "run", "app.toml", "--format", "json"), `"fleet.app.config.max.poll.records=50", "event.1.config.max.poll.records=50"`)
	testenv.Long(t)
	screen := flatOutput("tune", "app.toml", "-q")
	wantAll(t, screen, "an event overrides max.poll.records")
	wantNone(t, screen, "Safe range")
}

func TestTuneLeadsWithACauseThatNoTimeoutFixes(t *testing.T) {
	t.Chdir(t.TempDir())
	four := fleetOf("java", 4, "0s", false)
	for _, c := range []struct{ fleet, events, fix string }{
		{fleetOf("java", 1, "20s", false), eventAt("3m", "restart", `who = "app"`, "graceful = false", `down = "3m"`), "Run a second consumer"},
		{four, eventAt("3m", "delete-topic", `topic = "t"`), "before you delete it"},
		{four + "\nprocessing = \"20s\"\npod.grace = \"5s\"", eventAt("3m", "rollout", `who = "app"`, `kind = "deployment"`), "terminationGracePeriodSeconds"},
	} {
		saveLog(t, loadedTopic, c.fleet, c.events)
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), c.fix)
		if testenv.Scale(false, true) {
			screen := flatOutput("tune", "app.toml", "-q")
			wantAll(t, screen, "FIX THE CAUSE", c.fix)
			wantNone(t, screen, "A longer timeout would", "shorter session timeout may help")
		}
	}
}

func TestAnAssignorGetsNoCreditForACallbackThatDidNotRun(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	missed := 0
	for _, who := range []string{"app-1", "app-2", "app-3", "app-4"} {
		saveLog(t, twelvePartitions, fleetOf("kafka-python", 4, "0s", false)+"\nconfig.max.poll.interval.ms = 60000",
			eventAt("4m", "slow-revoke", `who = "`+who+`"`, `for = "90s"`)+eventAt("5m", "scale", `who = "app"`, "to = 5"))
		if screen := screenOf(t, "run", "app.toml", "--verbose"); strings.Contains(screen, "nothing was revoked") {
			missed++
			if !regexp.MustCompile(`cooperative-sticky [\d.< ]+ undecided`).MatchString(screen) {
				t.Errorf("want cooperative-sticky undecided in\n%s", screen)
			}
		}
	}
	if missed == 0 {
		t.Error("the callback ran for every member")
	}
}

func TestDiffNamesEvictionsThatAddNoDowntime(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("java", 4, "0s", true), eventAt("5m", "rolling-restart", `who = "app"`, `down = "15s"`, `gap = "1m"`))
	screen := flatOutput("diff", "app.toml", "--set-b", "session.timeout.ms=15s")
	wantAll(t, screen, "but more evictions and rebalances", "Evictions of stopped members 0 4")
}

func TestTuneDoesNotMeetTheFloorAtTheCostOfTheScriptedFailover(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions+"\nbrokers.count = 3", fleetOf("kafkajs", 3, "0s", false),
		eventAt("76s", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "53s"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "session.timeout.ms=1m", "HARMFUL")
	screen := flatOutput("tune", "app.toml", "-q")
	wantAll(t, screen, "less downtime per partition", "retries: 10", "Safety floor (coordinator failover) FAILS passes")
}

func TestNamingALibraryKeepsTheScaleDownAsACandidate(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("aiokafka", 5, "0s", true), eventAt("2m", "scale", `who = "app"`, "to = 4"))
	wantAll(t, flatOutput("reproduce", "server.log", "--client", "aiokafka", "-o", "incident.toml"), "scale-down")
}

func TestRestartsAtOneTimeShareACause(t *testing.T) {
	t.Chdir(t.TempDir())
	const shared = "check what they share"
	saveLog(t, twelveMinutes, "count = 4", eventAt("5m", "restart", `who = "app"`, "graceful = false", `down = "15s"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), shared)
	saveLog(t, twelveMinutes, "count = 4", eventAt("5m", "restart", `who = "app-1"`, "graceful = false", `down = "15s"`))
	wantNone(t, screenOf(t, "analyze", "server.log"), shared)
}
