package main

import (
	"strconv"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestAProbeThatLetsPodsBootHelpsAGroupThatFallsBehind(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 18, rate = \"450/s\" }]", `client = "spring"
count = 6
per-record = "10ms"
boot = { min = "35s", max = "75s" }
pod = { kind = "deployment", liveness.initial-delay = "20s" }`, eventAt("15m", "restart", `who = ["app-2", "app-5"]`, `down = "10s"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "PROBE TOO EARLY", "Try A")
}

func TestReproduceMentionsEvictionsBesideFailedWrites(t *testing.T) {
	t.Chdir(t.TempDir())
	const head = "duration = \"25m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 20 }]"
	writes := eventAt("18m", "slow-append", `append = "8s"`, `for = "90s"`) + eventAt("18m15s", "scale", `who = "app"`, "to = 6")

	saveLog(t, head, fleetOf("sarama", 5, "0s", false), writes)
	wantNone(t, screenOf(t, "reproduce", "server.log", "-o", "writes.toml"), "another cause")

	saveLog(t, head, fleetOf("sarama", 5, "0s", false), writes+eventAt("5m", "pause", `who = "app-2"`, `for = "14s"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "both.toml"), "failed writes", "app-2 was evicted", "another cause")
}

func TestLintBlamesRareHeartbeatsForAShortPause(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), fleetOf("java", 4, "0s", false)+"\nconfig = { session.timeout.ms = 30000, heartbeat.interval.ms = 25000 }",
		eventAt("5m", "pause", `who = "app-2"`, `for = "8s"`))

	screen := flatOutput("lint", "app.toml")
	wantAll(t, screen, "session-shorter-than-outage", "lower the heartbeat interval to 3s")
	wantNone(t, flatOutput("lint", "app.toml", "--set", "heartbeat.interval.ms=3s"), "session-shorter-than-outage")
}

// The test follows the printed steps, and no consumer may fail in them.
func TestOnlyTheClientsThatCannotMixAssignorsStop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const cooperative = `config.partition.assignment.strategy = "cooperative-sticky"`
	const script = "[[fleet]]\nname = \"script\"\ngroup = \"app\"\nclient = \"kafka-python\"\ntopics = [\"t\"]\ncount = 2\n"
	blocked := eventAt("8m", "stall", `who = "script-1"`, `for = "8m"`) + eventAt("9m", "scale", `who = "app"`, "to = 5")

	saveApp(t, underLoad(25), fleetOf("java", 4, "0s", false), script+blocked)
	screen := screenOf(t, "run", "app.toml", "--verbose")
	wantAll(t, screen, "Stop all kafka-python consumers")
	wantNone(t, screen, "Full stop")
	wantAll(t, flatOutput("diff", "app.toml", "--set-b", "partition.assignment.strategy=cooperative-sticky"), "Stop all kafka-python")

	saveApp(t, underLoad(15), fleetOf("java", 4, "0s", false), script+
		eventAt("3m", "restart", `who = "script"`, `down = "20s"`, cooperative)+
		eventAt("6m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "20s"`, cooperative))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "OK")
}

func TestTuneDoesNotJudgeAProtocolByAGroupWithFailedConsumers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const canary = "[[fleet]]\nname = \"go\"\ngroup = \"app\"\nclient = \"franz-go\"\ntopics = [\"t\"]\ncount = 2\nstart.at = \"3m\"\n"
	saveApp(t, "duration = \"8m\"\ntopic = [{ name = \"t\", partitions = 12 }]", fleetOf("librdkafka", 4, "0s", false), canary)

	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "until they have a common assignor", "KIP-848 Undecided: it ends the fatal errors")
	wantNone(t, screen, "No tested setting")
}

func TestTuneSeeksNoShorterSessionForAJobWithItsOwnTopic(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const job = "[[fleet]]\nname = \"job\"\ngroup = \"app\"\nclient = \"kafka-python\"\ntopics = [\"audit\"]\ncount = 1\n"
	saveApp(t, "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 16 }, { name = \"audit\", partitions = 2 }]",
		fleetOf("kafka-go", 4, "0s", false),
		job+eventAt("4m", "kill", `who = "job-1"`, `every = "5m"`)+eventAt("8m", "start", `who = "job-1"`, `every = "5m"`))

	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "Use a separate group")
	wantNone(t, screen, "may help too", "may gain more")
}

func TestAWaitForSlowCommitsNamesNoRequestInFlight(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(10), fleetOf("sarama", 5, "0s", false),
		eventAt("5m", "slow-append", `append = "7s"`, `for = "2m"`)+eventAt("5m20s", "restart", `who = "app-1"`, `down = "5s"`))

	screen := screenOf(t, "run", "app.toml", "--no-verify")
	wantAll(t, screen, "was late to rejoin", "also blocked the rebalance", "waiting longest for JoinGroup")
	wantNone(t, screen, "in flight")
}

func TestReproduceLeadsWithARestartLoopAsAnalyzeDoes(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(35), fleetOf("java-2.8", 5, "0s", false),
		eventAt("5m", "restart", `who = "app-5"`, `down = "20s"`, `every = "3m"`, "times = 9")+
			eventAt("21m30s", "pause", `who = "app-3"`, `for = "25s"`))

	wantAll(t, screenOf(t, "analyze", "server.log"), "FREQUENT REBALANCES", "Only app-5 left")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "Cause Only app-5 left", "what keeps restarting", "pause")
}

func TestLateRequestsOfAnEvictedMemberDoNotCondemnStaticMembership(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const config = "\nconfig = { num.stream.threads = 2, restore-time = \"40s\", num.standby.replicas = 1 }"
	saveApp(t, underLoad(35), fleetOf("streams", 4, "jvm", false)+config,
		eventAt("8m", "crash-loop", `who = "app-2"`, `up = "70s"`, `down = "20s"`, `until = "14m"`)+
			eventAt("28m", "drop", `who = "app-4"`, `for = "70s"`))

	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "static membership", "Try A")
	wantNone(t, screen, "refuses requests")
}

// The coordinator refuses the last missing member, and the join phase then lasts until a timer ends it.
func TestAnAutoscalerThatExceedsTheGroupSizeIsTheOnlyFault(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "broker = { \"group.max.size\" = 8 }\n"+underLoad(20), fleetOf("java", 6, "10s", false)+`
pod.kind = "deployment"
autoscaler = { min = 6, max = 12, demand = [{ at = "0s", members = 6 }, { at = "10m", members = 12 }] }`, "")

	var screens string
	for seed := range 8 { // the order of the joins decides whether the rebalance waits
		screens += screenOf(t, "run", "app.toml", "--no-verify", "--seed", strconv.Itoa(seed))
	}
	wantAll(t, screens, "GROUP_MAX_SIZE_REACHED", "only for a timer")
	wantNone(t, screens, "short timeout", "to let more members join")
	wantAll(t, flatOutput("lint", "app.toml"), "group-max-size", "reaches 12 members")
	wantNone(t, flatOutput("lint", "app.toml", "--set", "fleet.app.autoscaler.max=8"), "group-max-size")
}

func TestAPlannedStopDoesNotMakeAPollLoopARestartLoop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"45m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"12/s\" }]", fleetOf("kafka-python", 6, "0s", false)+`
per-record = "250ms"
config = { max.poll.interval.ms = 90000, enable.auto.commit = false }`, eventAt("8m", "stop", `who = "app"`)+eventAt("12m", "start", `who = "app"`))

	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "REPRODUCED: slow processing", "batch duration. If so, A (if busy, not blocked)", "A) shorter batches")
	// Only the check for a deployment may mention restarts.
	wantNone(t, strings.Replace(screen, "rollout history. If so, find what keeps restarting", "", 1), "keeps restarting", "did not match")
}

func TestAnalyzeListsAnEvictionLongAfterFailedWrites(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "brokers.count = 3\n"+underLoad(35), fleetOf("kafka-go", 5, "go", false)+"\npod.kind = \"deployment\"",
		eventAt("10m", "slow-append", `append = "7s"`, `for = "3m"`)+eventAt("10m30s", "rollout", `who = "app"`, `kind = "deployment"`)+
			eventAt("25m", "pause", `who = "any(app)"`, `for = "40s"`))

	wantAll(t, screenOf(t, "analyze", "server.log"), "BROKER ERROR", "Other incidents", "00:25:")
}

func TestRestartsOfStaticMembersDoNotShrinkAGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(30), fleetOf("spring", 4, "10s", true),
		eventAt("5m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "20s"`)+eventAt("20m", "kill", `who = "app-1"`))

	wantNone(t, screenOf(t, "analyze", "server.log"), "also shrank")
}

func TestLintAdvisesNoRollingRestartsForAnotherLibrary(t *testing.T) {
	t.Chdir(t.TempDir())
	const canary = "[[fleet]]\nname = \"canary\"\ngroup = \"app\"\nclient = \"kafkajs\"\ntopics = [\"t\"]\nstart.at = \"10m20s\"\n"
	saveApp(t, underLoad(20), fleetOf("java", 4, "0s", false),
		canary+eventAt("10m", "stop", `who = "app"`)+eventAt("11m", "start", `who = "app"`))

	screen := flatOutput("lint", "app.toml")
	wantAll(t, screen, "give each application its own group")
	wantNone(t, screen, "two rolling restarts")
}
