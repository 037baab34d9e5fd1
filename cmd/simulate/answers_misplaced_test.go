package main

import (
	"fmt"
	"strings"
	"testing"

	"simulate/internal/testenv"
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
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 4\nstatic = true\nconfig.session.timeout.ms = 240000",
		eventAt("5m", "restart", `who = "app-2"`, "graceful = false", `down = "6m"`))
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "out.toml"), "B) shorter session", "lost node), or B")
}

func TestPodsKilledInTheirCallbackNeedNoFullStop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("librdkafka", 4, "3s", false)+"\non-revoke = \"40s\"", rolloutOf("deployment"))
	screen := flatOutput("tune", "app.toml")
	wantAll(t, screen, "FIX THE CAUSE", "terminationGracePeriodSeconds")
	wantNone(t, screen, "Full stop", "--apply")
}

// halfAnHourAt is halfAnHour with so many records a second.
func halfAnHourAt(rate int) string {
	return fmt.Sprintf("duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"%d/s\" }]", rate)
}

const slowFullBatch = "count = 6\nper-record = \"250ms\"\nconfig.max.poll.records = 200\nconfig.max.poll.interval.ms = 30000"

func TestRunNamesAFullBatchBesideADailyCrash(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHourAt(2), slowFullBatch,
		eventAt("2m", "restart", `who = "app-2"`, "graceful = false", `down = "10s"`, "per-day = 1")+
			eventAt("6m", "drop", `who = "app-1"`, `for = "1m"`, "per-day = 1"))
	screen := flatOutput("run", "app.toml")
	wantAll(t, screen, "[full-batch-above-poll-interval]")
	wantNone(t, screen, "OK:")
}

func TestLintTakesTheOverrideThatItPrints(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHourAt(2), slowFullBatch, "")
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

func TestStallsThatBlockOnlyEachOthersEvictionsAreTolerated(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	var stalls strings.Builder
	for i := range 4 {
		stalls.WriteString(eventAt(fmt.Sprintf("%ds", 120+25*i), "stall", fmt.Sprintf(`who = "app-%d"`, i+1), `for = "80s"`))
	}
	saveApp(t, twelveMinutes, "count = 6\nclient = \"librdkafka\"\nconfig.max.poll.interval.ms = 60000", stalls.String())
	screen := flatOutput("tune", "app.toml")
	wantAll(t, screen, "max.poll.interval.ms=120000", "if the stall is slow work")
	wantNone(t, screen, "Full stop")
}

func TestBacklogOfAStallNeedsSmallerBatches(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHourAt(4), "count = 4\nclient = \"kafka-python-2.0\"\nper-record = \"900ms\"",
		eventAt("3m", "stall", `who = "app-2"`, `for = "10m"`))
	wantAll(t, flatOutput("run", "app.toml"), "A) max.poll.records=20", "Try A")
	wantAll(t, flatOutput("analyze", "server.log"), "shutdown or slow processing 00:08:00 ? 0-1")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "out.toml"), "If slow", "client=kafka-python-2.0")
}

func TestQuickReturnOfAStaticMemberNeedsNoShorterSession(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("java", 4, "10s", true)+"\npod = {}", eventAt("2m", "kill", `who = "app-2"`))
	screen := flatOutput("tune", "app.toml")
	wantAll(t, screen, "KEEP THE CURRENT SETTINGS")
	wantNone(t, screen, "a shorter session timeout may help")
}

func TestOneSlowMessageInKafkajsNeedsHeartbeats(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("kafkajs", 3, "1s", false), eventAt("3m", "pause", `who = "app-2"`, `for = "50s"`))
	save(t, "server.log", withSharedClientID(savedAfterStartup(t), "kafkajs"))
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "out.toml"), "heartbeat() in the handler")
}

func TestMembersThatCloseOnJoiningAreNoRoutine(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("java", 3, "1s", false), eventAt("3s", "stop", `who = "app"`))
	wantAll(t, flatOutput("analyze", "server.log"), "close right after they join", "probe fails during boot")
	wantNone(t, flatOutput("reproduce", "server.log", "-o", "out.toml"), "routine")
}

func TestReplicationsShowARareEviction(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "jitter = \"18s\"\n"+twelveMinutes, "count = 4", eventAt("2m", "pause", `who = "app-2"`, `for = "42200ms"`)+
		eventAt("5m", "restart", `who = "app-3"`, "graceful = false", `down = { min = "1s", max = "20s" }`))
	wantAll(t, flatOutput("run", "app.toml", "--replications", "40"), "; 1 healthy eviction;")
}
