package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// A longer timeout is too costly while dynamic members restart without close(). Static members do not wait for it.
func TestTuneRetriesARejectedCureWithItsOtherChanges(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"60/s\" }]",
		fleetOf("aiokafka", 4, "0s", false)+"\nper-record = \"10ms\"",
		eventAt("4m", "pause", `who = "app-2"`, `for = "25s"`, `every = "5m"`, "times = 2")+
			eventAt("18m", "rolling-restart", `who = "app"`, "graceful = false", `down = "15s"`, `gap = "30s"`))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "no more healthy evictions in the scenario", "group_instance_id", "restart without close")
	wantNone(t, screen, "was rejected")
	wantAll(t, flatOutput("lint", "app.toml"), "leave the group on shutdown first")
	wantNone(t, screenOf(t, "run", "app.toml"), "for the crash")
}

// Dynamic membership comes earlier in the catalogue and halves the downtime, but a StatefulSet with volumes removes it.
func TestStaticStreamsInADeploymentNeedsItsState(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(45), fleetOf("streams", 4, "15s", true)+`
per-record = "3ms"
config = { "session.timeout.ms" = 180000, restore-time = "40s" }`, rolloutOf("deployment"))

	wantAll(t, screenOf(t, "tune", "app.toml"), "Try a StatefulSet with volumes")
	for _, seed := range []string{"1", "2", "3", "4"} {
		wantAll(t, screenOf(t, "run", "app.toml", "--seed", seed), "--set-b fleet.app.pod.kind=statefulset")
	}
	wantAll(t, flatOutput("analyze", "server.log"), "Kafka Streams must also leave on close")
}

func TestLongWaitsDoNotHideTheAutoscalerThatStartsThem(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"45m\"\ntopic = [{ name = \"t\", partitions = 10, rate = \"40/s\" }]", fleetOf("kafka-python", 3, "10s", false)+`
per-record = "100ms"
pod.kind = "deployment"
autoscaler = { min = 2, max = 10, lag = 200, stabilization = "1m" }`, "")

	for _, args := range [][]string{{"analyze", "server.log"}, {"reproduce", "server.log", "-o", "incident.toml"}} {
		wantAll(t, flatOutput(args...), "A rebalance waited", "scale less often or raise its minimum")
	}
}

// The backlog sizes the batches of aiokafka, which has no limit by default.
func TestAllCommandsLimitAnUnlimitedBatch(t *testing.T) {
	t.Chdir(t.TempDir())
	for backlog, evicts := range map[int]bool{60: false, 6000: true} {
		saveApp(t, fmt.Sprintf("duration = \"10m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"20/s\", backlog = %d }]", backlog),
			fleetOf("aiokafka", 3, "0s", false)+"\nper-record = \"50ms\"\nconfig.auto.offset.reset = \"earliest\"", "")

		for _, command := range testenv.Scale([]string{"run", "lint"}, []string{"run", "lint", "tune"}) {
			screen := flatOutput(command, "app.toml")
			if advised := strings.Contains(screen, "records=50"); advised != evicts || strings.Contains(screen, "Remains") {
				t.Errorf("%s with a backlog of %d:\n%s", command, backlog, screen)
			}
		}
	}
}

func TestAlternativesReadAsSuch(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(15), fleetOf("streams", 4, "jvm", false)+"\nconfig.restore-time = \"60s\"", rolloutOf("statefulset"))

	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Or make this client leave the group")
}

// Reading a new partition from its start makes one long batch, unless the client has a limit.
func TestTheFixForSkippedRecordsDoesNoHarm(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), fleetOf("aiokafka", 4, "0s", false)+"\nper-record = \"5ms\"",
		eventAt("6m", "partitions", `topic = "t"`, "count = 24"))

	screen := screenOf(t, "run", "app.toml")

	wantAll(t, screen, "earliest, max.poll.records=")
	wantNone(t, screen, "HARMFUL")
	wantAll(t, screenOf(t, "tune", "app.toml"), "In the scenario, app skipped")
}

func TestReproduceDoesNotPraiseAShorterSessionForSlowStaticRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(20), fleetOf("streams", 4, "70s", true)+"\nconfig.restore-time = \"60s\"", rolloutOf("statefulset"))

	screen := flatOutput("reproduce", "server.log", "-o", "incident.toml")

	wantAll(t, screen, "restart static members well within")
	if regexp.MustCompile(`(session.timeout.ms=\d+s|shorter session( timeout|, \w+))[ \d./<]+helps`).MatchString(screen) {
		t.Error(screen)
	}
}

func TestAPauseDoesNotHideThatStreamsStaysOnClose(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(45), fleetOf("streams", 4, "0s", false)+"\nconfig.restore-time = \"40s\"",
		eventAt("6m", "pause", `who = "app-2"`, `for = "70s"`)+eventAt("20m", "rolling-restart", `who = "app"`, `down = "20s"`, `gap = "60s"`))

	warnings := flatOutput("lint", "app.toml")

	wantAll(t, warnings, "leave the group on shutdown first")
	wantNone(t, warnings, "--set fleet.app.config.session.timeout.ms")
	wantAll(t, flatOutput("reproduce", "server.log", "--client", "streams", "-o", "incident.toml"),
		"Fix Make this client leave the group", "StatefulSet", "The columns differ in another fault")
	wantAll(t, screenOf(t, "tune", "app.toml"), "o more healthy evictions in the scenario")
}

func TestTheStatedCauseOfAWorkerHoldsForItsTasks(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"15m\"\ntopic = [{ name = \"t\", partitions = 6 }, { name = \"orders\", partitions = 12 }]",
		"client = \"connect\"\ncount = 3\n[[fleet]]\nname = \"sink\"\ntasks-of = \"t\"\ntopics = [\"orders\"]",
		eventAt("7m", "restart", `who = "app-3"`, "graceful = false", `down = "40s"`, `cause = "out-of-memory"`))

	screen := screenOf(t, "run", "app.toml", "--no-verify")

	wantAll(t, screen, "of sink timed out")
	wantNone(t, screen, "SIGTERM", "Find why the process died")
}

func TestARestartByTheProbeAddsToItsPause(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(15), fleetOf("java", 5, "45s", true)+`
pod = { kind = "statefulset", startup = { period = "10s", failures = 12 }, liveness = { period = "5s", failures = 3 } }
config.session.timeout.ms = 90000`, eventAt("6m", "pause", `who = "app-2"`, `for = "35s"`))

	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), ", on top of the pause")
}

func TestACrashWithoutARestartIncludesTheRestore(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), fleetOf("streams", 4, "10s", true)+"\nconfig = { session.timeout.ms = 180000, restore-time = \"40s\" }",
		rolloutOf("deployment"))

	screen := screenOf(t, "tune", "app.toml", "--verbose")

	if !regexp.MustCompile(`Outage in a crash, no restart 3m[34]\ds`).MatchString(screen) {
		t.Errorf("want the session timeout and the restore in\n%s", screen)
	}
}

func TestAFullScreenStillCountsTheEvictedMembers(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "40m"
topic = [{ name = "metrics", partitions = 18, rate = "900/s" }]
[[fleet]]
name = "ingest"
client = "sarama"
topics = ["metrics"]
count = 6
start.every = "200ms"
per-record = "2ms"
boot = "go"
pod.kind = "deployment"
pauses = [{ name = "noisy-neighbour", every = { mean = "30m" }, for = { min = "11s", max = "16s" } }]`)
	saveLogOfApp(t)

	wantAll(t, flatOutput("analyze", "server.log"), "lost a member 9 times", "Members ingest-5 and 4 others")
}

// The rebalance timeout of aiokafka is its session timeout by default, and far below its poll interval.
func TestACallbackCountsAgainstTheShorterOfTwoTimeouts(t *testing.T) {
	t.Chdir(t.TempDir())
	for length, evicts := range map[string]bool{"25s": true, "2s": false} {
		saveLog(t, underLoad(12), fleetOf("aiokafka", 4, "0s", false),
			eventAt("5m", "slow-revoke", `who = "app-2"`, fmt.Sprintf("for = %q", length))+eventAt("6m", "scale", `who = "app"`, "to = 5"))

		if warnings := flatOutput("lint", "app.toml"); strings.Contains(warnings, "rebalance.timeout.ms is 10s") != evicts {
			t.Errorf("a callback of %s:\n%s", length, warnings)
		}
		if evicts {
			wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml", "--verbose"), ") rebalance timeout 45s")
		}
	}
}
