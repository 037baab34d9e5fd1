package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// An absence that should fail over must not hide the timeout that covers a shorter one.
func TestALongAbsenceHidesNoTimeoutForAShorterPause(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 151))
	for range testenv.Scale(1, 10) {
		events := eventAt("4m", "pause", `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, 55+draw.IntN(50))) +
			eventAt("14m", "pause", `who = "app-4"`, fmt.Sprintf(`for = "%ds"`, 300+draw.IntN(120)))
		saveApp(t, strings.Replace(twelveMinutes, "12m", "26m", 1), fleetOf("java", 4, "0s", draw.IntN(2) == 0), events)

		wantAll(t, screenOf(t, "run", "app.toml"), "A) session.timeout.ms=")
	}
}

func TestTuneSaysWhenTheCauseRulesOutACureForTheFloor(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("kafkajs", 4, "2s", false),
		eventAt("5m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "30s"`))

	wantAll(t, screenOf(t, "tune", "app.toml"), "(safety floor). The settings that would do so are unsafe in another test. Fix the cause")
	wantAll(t, screenOf(t, "tune", "app.toml", "--set", "event.1.graceful=true"), "(coordinator failover) FAILS passes")
}

func TestRunSaysThatDowntimeOmitsTheWaitForCommitsInAStuckRebalance(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(12), fleetOf("franz-go", 4, "0s", false),
		eventAt("4m", "slow-append", `append = "8s"`, `for = "4m"`)+eventAt("5m", "scale", `who = "app"`, "to = 5"))

	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "STUCK REBALANCE", "stops processing, which the downtime omits")
}

func TestTuneSaysThatItDoesNotWaitForAServiceThatIsDown(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(16), fleetOf("spring", 3, "0s", false), eventAt("4m", "stall", `who = "app"`, `for = "6m30s"`, `cause = "dependency"`))

	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "A longer timeout avoids them, but only waits for the service that is down")
	wantNone(t, screen, "prolongs the scenario's outages")
}

func TestReproduceInventsNoStallForAStaticRestartBesideAnotherFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, strings.Replace(twelveMinutes, "12m", "24m", 1), fleetOf("streams", 4, "3s", true),
		eventAt("6m", "restart", `who = "app-1"`, "graceful = false", `down = "5s"`)+
			eventAt("14m", "restart", `who = "app-3"`, "graceful = false", `down = "5m"`))

	if _, scenario := reproduced(t); strings.Contains(scenario, `"stall"`) || !strings.Contains(scenario, `"pause"`) {
		t.Errorf("want a pause and no stall in\n%s", scenario)
	}
}

func TestReproduceOffersNoLongerSessionThatGainsNothingForRestarts(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "25m"
topic = [{ name = "emails", partitions = 6, rate = "12/s" }]
event = [{ at = "5m", do = "stop", who = "mailer" }, { at = "9m", do = "start", who = "mailer" }]
[[fleet]]
name = "mailer"
client = "kafkajs"
topics = ["emails"]
count = 3
start.every = "400ms"
per-record = "120ms"
config.eachBatch = true`)
	saveLogOfApp(t)

	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "find why the process died. slow-processing", "a handler needs --client")
}

func TestTuneSaysWhyItSkipsTheRetriesOfKafkajs(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, strings.Replace(twelveMinutes, "12 }", `12, rate = "40/s" }`, 1), fleetOf("kafkajs", 4, "0s", false)+"\nper-record = \"30ms\"",
		eventAt("4m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "3m"`))

	wantAll(t, screenOf(t, "tune", "app.toml"), "prevents it; shut brokers down gracefully", "retry.retries was not raised")
	wantAll(t, screenOf(t, "tune", "app.toml", "--set", "event.1.down=30s"), "retries: 10")
}

// The run imitates a wait for a heartbeat with a brief stall. That member is not slow.
func TestABriefWaitDoesNotRuleOutCooperativeRebalancingForAHang(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for seed := range 4 {
		saveLog(t, fmt.Sprintf("seed = %d\n%s", seed+1, underLoad(30)), fleetOf("java-3.9", 6, "10s", false)+"\nper-record = \"8ms\"\npod = {}",
			eventAt("5m", "stall", `who = "app-3"`, `for = "8m"`)+eventAt("6m", "scale", `who = "app"`, "to = 7")+
				eventAt("22m", "drop", `who = "app-1"`, `for = "55s"`))

		wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "A) cooperative-sticky", "Try A")
	}
}

func TestReproduceSaysThatLibrdkafkaNeedsAFullStopForAnotherAssignor(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, strings.Replace(twelveMinutes, "12m", "24m", 1), fleetOf("librdkafka", 5, "6s", false)+"\npod = {}",
		eventAt("4m", "kill", `who = "app-3"`, `every = "150s"`, "times = 5"))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--client", "librdkafka"), "needs a full stop of the group")
}

func TestAnalyzeSaysThatACoordinatorCrashedIfMembersWereLost(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("kafka-go", 5, "0s", false),
		eventAt("4m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "90s"`))

	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "EVICTION", "logged no unload, so it crashed")
	wantNone(t, screen, "DNS and firewalls")
}

func TestTuneDoesNotDenyAShorterSessionForACrashLoopThatItCannotSize(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("librdkafka", 6, "3s", false)+"\npod = {}",
		eventAt("2m", "crash-loop", `who = "app-3"`, `up = "50s"`, `until = "10m"`, `cause = "out-of-memory"`))

	wantAll(t, screenOf(t, "tune", "app.toml"),
		"FIX THE CAUSE: stop the crash loop; a shorter session timeout may help too, but measure your pauses first")
}

func TestTuneCallsALongSessionForADropCostlyAndNotImpossible(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("java", 5, "0s", false), eventAt("5m", "drop", `who = "app-4"`, `for = "70s"`))

	wantAll(t, screenOf(t, "tune", "app.toml"), "only a session timeout that delays every failover prevents it")
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify", "--set", "session.timeout.ms=2m"), "; 0 healthy evictions")
}

func TestTuneDoesNotPresentStaticMembershipAsTheCureOfAStall(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(14), fleetOf("spring", 4, "spring-boot", false)+"\npod.liveness = { poll-within = \"30s\", initial-delay = \"30s\" }",
		eventAt("5m", "stall", `who = "app"`, `for = "3m"`))

	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "FIX THE CAUSE", "the change below does not remove it", "group.instance.id")
	wantNone(t, screen, "--apply")
}

// kafkajs keeps its partitions while it retries a commit, so the downtime falls although nothing is consumed.
func TestTunePromisesNoGainFromRetryingFailedWrites(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, strings.Replace(twelveMinutes, "12 }", `12, rate = "10/s" }`, 1), fleetOf("kafkajs", 3, "2s", false)+"\nper-record = \"20ms\"",
		eventAt("5m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "2m"`))

	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "retries: 10", "s unknown Safety floor")
	wantNone(t, screen, "less downtime")
}

func TestRunDoesNotGoOnWithATimeoutThatItDoesNotAdvise(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("java", 4, "0s", false), eventAt("4m", "drop", `who = "app-3"`, `for = "100s"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "trade-off", "Next: simulate run app.toml -o")

	saveApp(t, twelveMinutes, fleetOf("franz-go", 4, "0s", false)+"\nconfig.group.protocol = \"consumer\"\npod.scheduling = \"2s\"",
		eventAt("82s", "restart", `who = "app-4"`, "graceful = false", `down = "8s"`)+eventAt("191s", "pause", `who = "app-1"`, `for = "72s"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "A) close the consumer on exit", "--set-b event.1.graceful=true")
}
