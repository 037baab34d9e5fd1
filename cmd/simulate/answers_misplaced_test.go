package main

import (
	"strings"
	"testing"
)

func TestSingleRestartsNeedNoGentlerRollout(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, fleetOf("java", 3, "20s", false),
		eventAt("2m", "restart", `who = "any(app)"`, `down = "5s"`, `every = "4m"`, "times = 6"))
	screen := flatOutput("analyze", "server.log")
	wantAll(t, screen, "FREQUENT", "failed probes")
	wantNone(t, screen, "readiness probe")
}

func TestLongerSessionIsNoFixForADeadStaticMember(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 4\nstatic = true\nconfig.session.timeout.ms = 240000",
		eventAt("5m", "restart", `who = "app-2"`, "graceful = false", `down = "6m"`))
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "out.toml"), "B) shorter session timeout", "lost node), or B")
}

func TestPodsKilledInTheirCallbackNeedNoFullStop(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("librdkafka", 4, "3s", false)+"\non-revoke = \"40s\"", rolloutOf("deployment"))
	screen := flatOutput("tune", "app.toml")
	wantAll(t, screen, "FIX THE CAUSE", "terminationGracePeriodSeconds")
	wantNone(t, screen, "Full stop", "--apply")
}

const fewRecords = "duration = \"12m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"2/s\" }]"

const slowFullBatch = "count = 6\nper-record = \"250ms\"\nconfig.max.poll.records = 200\nconfig.max.poll.interval.ms = 30000"

func TestRunNamesAFullBatchBesideADailyCrash(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, fewRecords, slowFullBatch,
		eventAt("2m", "restart", `who = "app-2"`, "graceful = false", `down = "10s"`, "per-day = 1")+
			eventAt("6m", "drop", `who = "app-1"`, `for = "1m"`, "per-day = 1"))
	screen := flatOutput("run", "app.toml")
	wantAll(t, screen, "[full-batch-above-poll-interval]")
	wantNone(t, screen, "OK:")
}

func TestLintTakesTheOverrideThatItPrints(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, fewRecords, slowFullBatch, "")
	_, rest, found := strings.Cut(flatOutput("lint", "app.toml"), "--set ")
	if !found {
		t.Fatal("lint printed no override")
	}
	wantAll(t, screenOf(t, "lint", "app.toml", "--strict", "--set", strings.Fields(rest)[0]), "0 warnings")

	save(t, "consumer.properties", "group.id=app\nsession.timeout.ms=45000\n")
	if _, err := simulate("lint", "consumer.properties", "--set", "session.timeout.ms=6000"); err == nil {
		t.Error("lint ignored an override of a configuration file")
	}
}
