package main

import (
	"testing"

	"simulate/internal/testenv"
)

const twelveMinutes = `duration = "12m"
brokers.count = 3
topic = [{ name = "t", partitions = 12 }]`

func TestAnEvictionNamesTheFailoverThatDelayedIt(t *testing.T) {
	t.Chdir(t.TempDir())
	const fleet, again = "count = 6\nconfig.session.timeout.ms = 300000", "That timer began again at 5m00s"
	kill := eventAt("2m", "kill", `who = "app-3"`)
	saveApp(t, twelveMinutes, fleet, kill+eventAt("5m", "broker-restart", `broker = "coordinator(app)"`, `down = "20m"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), again)
	saveApp(t, twelveMinutes, fleet, kill)
	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), again)
}

func TestStaticMembershipIsNoFixForAScaleDown(t *testing.T) {
	t.Chdir(t.TempDir())
	const static = "a stable, unique group.instance.id"
	saveApp(t, twelveMinutes, fleetOf("streams", 6, "1s", false), eventAt("5m", "scale", `who = "app"`, "to = 4"))
	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), static)
	saveApp(t, twelveMinutes, fleetOf("streams", 6, "1s", false), eventAt("5m", "rolling-restart", `who = "app"`, `down = "5s"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Or set "+static)
}

func TestACooperativeHandlerSurvivesOnlyTheRebalanceTimeout(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "client = \"sarama\"\ncount = 6\nconfig.partition.assignment.strategy = \"cooperative-sticky\"",
		eventAt("3m", "pause", `who = "app-2"`, `for = "3s"`))
	wantNone(t, screenOf(t, "tune", "app.toml", "-q"), "Longest batch survived any")
}

func TestTuneCountsTheEvictionsThatItEnds(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "20m"`, 12, "count = 4\nper-record = \"200ms\"\nconfig.max.poll.interval.ms = 60000",
		eventAt("3m", "drop", `who = "app"`, `for = "4m"`))
	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "Fewer healthy evictions (4 instead of 26)")
}

func TestLintWeighsOneFaultAgainstAnother(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 6\npod.liveness = { initial-delay = \"30s\", poll-within = \"20s\" }",
		eventAt("3m", "slow-revoke", `who = "app-2"`, `for = "70s"`))
	wantAll(t, flatOutput("lint", "app.toml"), "a rebalance callback takes 1m10s, but the liveness probe")
	saveApp(t, twelveMinutes, "count = 6",
		eventAt("1m", "crash-loop", `who = "app-1"`, `up = "20s"`, `down = "10s"`, `until = "5m"`)+eventAt("9m", "pause", `who = "app-2"`, `for = "50s"`))
	wantAll(t, flatOutput("lint", "app.toml"), "Fix: stop the crash loop first")
}

func TestALaterPollTimeoutDoesNotSplitASharedOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 4\nconfig.max.poll.interval.ms = 60000",
		eventAt("2m", "drop", `who = "app"`, `for = "75s"`)+eventAt("8m", "stall", `who = "app-2"`, `for = "3m"`))
	a := answerTo(t, "server.log")
	if a.incidents != 2 {
		t.Errorf("want the outage and the poll timeout, got %s", a.screen)
	}
	wantNone(t, a.screen, "stopped polling, and was empty")
}

func TestKillsInLongBatchesDoNotProveALongSession(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"14/s\" }]",
		"count = 4\nper-record = \"200ms\"\nboot = \"10s\"\npod.liveness.poll-within = \"30s\"", eventAt("5m", "stall", `who = "app"`, `for = "3m"`))
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "Inferred: client=java. ", "shorter session")
}

// The hypothesis of slow processing needs librdkafka here, whose scenario has batches where the others have a callback.
func TestAColumnWithoutTheCallbackSaysSo(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, `duration = "35m"`+"\n"+`topic = [{ name = "t", partitions = 24, rate = "200/s" }]`,
		"count = 6\nper-record = \"2ms\"\nconfig.group.protocol = \"consumer\"",
		eventAt("5m", "pause", `who = "app-3"`, `for = "70s"`)+eventAt("14m", "slow-revoke", `who = "app-1"`, `for = "6m"`)+
			eventAt("15m", "scale", `who = "app"`, "to = 8"))
	screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "If slow batches", "limit callbacks", "The columns differ in another fault", "and A (for another fault)")
}

func TestTuneDoesNotBlameTheBrokersForTheEvictionsOfAStall(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "25m"`+"\n"+`topic = [{ name = "t", partitions = 15, rate = "20/s" }]`,
		fleetOf("kafkajs", 5, "0s", false)+"\nper-record = \"20ms\"",
		eventAt("5m", "stall", `who = "app-1"`, `for = "50s"`, `every = "4m"`, "times = 3")+
			eventAt("19m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "90s"`))
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "FIX THE CAUSE", "repair the brokers before you apply", "Also: stall", "retries: 10")

	// No setting keeps the members of kafka-go.
	saveApp(t, `duration = "25m"`+"\n"+`topic = [{ name = "t", partitions = 15, rate = "20/s" }]`,
		fleetOf("kafka-go", 5, "0s", false)+"\nper-record = \"20ms\"",
		eventAt("5m", "pause", `who = "app-1"`, `for = "50s"`, `every = "4m"`, "times = 3")+
			eventAt("19m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "3m"`)+eventAt("19m30s", "scale", `who = "app"`, "to = 6"))
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "FIX THE CAUSE", "repair the brokers first", "another fault evicts healthy consumers",
		"No acceptable timeout prevents")
}

func TestDynamicMembershipRemovesADuplicateID(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, fleetOf("java", 4, "0s", true)+"\npod = {}", eventAt("12m", "stop", `who = "app-4"`)+
		eventAt("12m10s", "start", `who = "app-4"`, `config = { "group.instance.id" = "app-1" }`))
	screen := flatOutput("tune", "app.toml", "-q")
	wantAll(t, screen, "FIX THE CAUSE, 1 warning: make the IDs unique. As an alternative", "Remove group.instance.id")
	wantNone(t, screen, "does not remove it")
}

// A longer session timeout also ends the evictions of the pause, but leaves most of the deployment's downtime.
func TestEvictionsOfALesserFaultDoNotRankTheFixesForADeployment(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, `duration = "35m"`+"\n"+`topic = [{ name = "t", partitions = 12, rate = "200/s" }]`,
		fleetOf("java", 6, "50s", true)+"\nper-record = \"1ms\"\nconfig.session.timeout.ms = 30000",
		rolloutOf("statefulset")+eventAt("24m", "pause", `who = ["app-1", "app-2"]`, `for = "50s"`))
	wantAll(t, flatOutput("run", "app.toml"), "--set-b fleet.app.static=false")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml", "--assume", "deployment"), "A) dynamic membership", "Try A Remove group.instance.id")
}
