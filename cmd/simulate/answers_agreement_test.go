package main

import (
	"fmt"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// An assignor cannot shorten a stall outside a rebalance, however it divides the partitions.
func TestFewerPartitionsForTheFaultyMemberAreNoGain(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for n := range 6 {
		head := fmt.Sprintf("duration = \"12m\"\ntopic = [{ name = \"t\", partitions = %d }]", 7+3*n)
		who := fmt.Sprintf("who = \"app-%d\"", 1+n%2)
		events := eventAt("1m", "restart", who, `down = "5s"`) + eventAt("3m", "stall", who, `for = "400s"`)
		saveLog(t, head, fmt.Sprintf("count = %d", 5+n), events)
		for _, args := range [][]string{
			{"run", "app.toml"}, {"tune", "app.toml"}, {"reproduce", "server.log", "-o", fmt.Sprintf("%d.toml", n)},
		} {
			wantNone(t, screenOf(t, args...), "CooperativeStickyAssignor", "KIP-848 Yes")
		}
		saveApp(t, head, "count = 5", events+eventAt("200s", "scale", `who = "app"`, "to = 6"))
		wantAll(t, screenOf(t, "run", "app.toml"), "CooperativeStickyAssignor")
	}
}

func TestEndingTheSkewOfRangeIsAGain(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "10m"
topic = [{ name = "a", partitions = 1 }, { name = "b", partitions = 1 }, { name = "c", partitions = 1 }]
fleet = [{ name = "app", topics = ["a", "b", "c"], count = 3 }]
event = [{ at = "3m", do = "stall", who = "app-1", for = "4m" }]`)
	wantAll(t, screenOf(t, "run", "app.toml"), "CooperativeStickyAssignor")
}

func TestTuneSeesTheLagThatLostConsumersCause(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, c := range []struct{ loss, title, detail string }{
		{eventAt("2m", "kill", `who = "app-4"`), "FIX THE CAUSE", "not catching up"},
		{eventAt("2m", "stop", `who = "app-1"`), "FIX THE CAUSE", "not catching up"},
		{eventAt("2m", "scale", `who = "app"`, "to = 2"), "OVERLOADED: The group needs 180%", "It takes 4 consumers"},
	} {
		saveApp(t, loadedCluster("20/s"), "client = \"librdkafka\"\ncount = 4\nper-record = \"180ms\"", c.loss)
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "LAG GROWING")
		wantAll(t, screenOf(t, "tune", "app.toml"), c.title, c.detail)
	}
}

func TestNoSettingShortensARestartOfAllConsumers(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("franz-go", 4, "8s", false), eventAt("3m", "restart", `who = "app"`, `down = "3m"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "replace fewer at once", "Too little gain for its rollout: static membership")
	wantAll(t, screenOf(t, "tune", "app.toml"), "no safe change helps enough with this cause")
}

func TestTuneSaysWhichEvictionsItPrevents(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("sarama", 4, "0s", false), eventAt("3m", "drop", `who = "app"`, `for = "5m"`))
	wantAll(t, screenOf(t, "tune", "app.toml"), "Result Fewer healthy evictions only in a 10s network drop")
}

// Part of a cure for a broker's crash does not pay for a longer wait in the scenario's own incident.
func TestAPartialCureMustNotHarmTheScenario(t *testing.T) {
	testenv.Long(t)
	seedsKeepTheLaws(t, 59000336)
}

func TestAWriteThatTimesOutAfterAnExpiryIsABrokerError(t *testing.T) {
	t.Chdir(t.TempDir())
	const samePartition = "\n[[fleet]]\nname = \"other\"\ngroup = \"aqQ\"\ntopics = [\"t\"]\ncount = 2"
	saveLog(t, loadedCluster("200/s"), fleetOf("java", 5, "10s", false)+samePartition,
		writesTimeOut(240)+eventAt("3m", "rolling-restart", `who = "app"`, `gap = "20s"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "BROKER ERROR", "Fix the brokers")
	wantAll(t, screenOf(t, "analyze", "server.log", "--group", "aqQ"), "NO PROBLEM FOUND")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "Fix the brokers")
}

func TestTheLongestStopRanksByItsHarm(t *testing.T) {
	t.Chdir(t.TempDir())
	const fleet = "count = 6\nconfig.max.poll.interval.ms = 60000"
	stop := func(at, down string) string {
		return eventAt(at, "restart", `who = "app"`, fmt.Sprintf("down = %q", down))
	}
	stall := eventAt("1m", "stall", `who = "app-1"`, `for = "80s"`)

	saveLog(t, twelveMinutes, fleet, stop("1m", "50s")+stop("4m", "5m"))
	wantAll(t, screenOf(t, "analyze", "server.log"), "app had no members for 5m")
	saveLog(t, twelveMinutes, fleet, stall+stop("4m", "50s"))
	wantAll(t, screenOf(t, "analyze", "server.log"), "POLL TIMEOUT")
	saveLog(t, twelveMinutes, fleet, stop("1m", "5m")+eventAt("8m", "kill", `who = "app-1"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "EVICTION", "no members for 5m")
	hang := eventAt("50s", "stall", `who = "app-1"`, `for = "9m"`)
	saveLog(t, twelveMinutes, "count = 2", hang+eventAt("1m", "restart", `who = "app-2"`, `down = "9m"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "was empty for 4m")
	saveLog(t, twelveMinutes, fleet, stall+stop("4m", "5m"))
	wantAll(t, screenOf(t, "analyze", "server.log"), "ANOMALY: app had no members for 5m", "2 slow processing")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "All members left", "The table is for a lesser fault")
}

func TestAnEvictionAndTheSelfFencingAfterItAreOneIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("librdkafka", 3, "0s", true)+"\nconfig.partition.assignment.strategy = \"cooperative-sticky\"",
		eventAt("130s", "drop", `who = "app-2"`, `for = "61s"`))
	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "FENCED", "Downtime unknown; 0-1 healthy evictions")
	wantNone(t, screen, "no rebalance logged in this incident")
}

func TestReproduceKeepsToWhatALongLogSupports(t *testing.T) {
	testenv.Long(t)
	for name, c := range map[string]struct{ rate, fleet, events, want, wrong string }{
		"restarts": {
			"1/s", "count = 4", eventAt("3m", "restart", `who = "any(app)"`, `down = "40s"`, `every = "5m"`),
			"repeated restarts", "needs no fix",
		},
		"long batches": {
			"90/s", "count = 2\nper-record = \"50ms\"\nboot = \"20s\"\npod.kind = \"deployment\"",
			`autoscaler = { min = 2, max = 12, lag = 500, stabilization = "30s" }`, "autoscaler", "CooperativeStickyAssignor",
		},
		"session": {
			"10/s", "count = 4\nprocessing = \"50s\"\nboot = \"10s\"\npod.grace = \"10s\"",
			eventAt("10m", "rollout", `who = "app"`, `kind = "deployment"`), "slow processing", "session.timeout.ms=1s",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveLog(t, fmt.Sprintf("duration = \"45m\"\ntopic = [{ name = \"t\", partitions = 12, rate = %q }]", c.rate), c.fleet, c.events)
			screen := flatOutput("reproduce", "server.log", "-o", "r.toml")
			wantAll(t, screen, c.want)
			wantNone(t, screen, c.wrong)
		})
	}
}

func TestAStandstillIncludesTheShortRebalancesAfterAStuckOne(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, loadedCluster("100/s"), fleetOf("sarama", 4, "0s", false),
		writesTimeOut(240)+eventAt("150s", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "20s"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "app consumed nothing for 2m")
}

// With most other timings, this rollout costs over twice as much.
func TestALuckyRunDoesNotRuleOutALongerGracePeriod(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "20m"
brokers.count = 3
topic = [{ name = "t", partitions = 12, rate = "100/s" }]
fleet = [{ name = "app", topics = ["t"], count = 4, start.every = "200ms", on-revoke = "40s", boot = "10s", pod.grace = "30s" }]
event = [{ at = "10m", do = "rollout", who = "app", kind = "deployment" }]`)
	screen := screenOf(t, "run", "app.toml", "--verbose")
	wantAll(t, screen, "It saves downtime on average")
	wantNone(t, screen, "No gain: grace period")
	log, err := simulate("run", "app.toml", "--no-verify", "--format", "broker-log")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "server.log", log)
	wantAll(t, screenOf(t, "analyze", "server.log"), "Raise terminationGracePeriodSeconds")
}

func TestMembersThatDieTogetherNeedTheirCauseFirst(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 4", eventAt("3m", "restart", `who = "app"`, "graceful = false", `down = "30s"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "Fix 1 Find why the process died")
}

func TestNoSessionTimeoutWaitsForACrashLoopBackOff(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, minutes := range testenv.Sample([]int{30, 20, 25, 60}) {
		saveApp(t, fmt.Sprintf("duration = \"%dm\"\ntopic = [{ name = \"t\", partitions = 24 }]", minutes),
			fleetOf("kafka-python", 6, "5s", false)+"\npod = {}", eventAt("5m", "kill", `who = "app-3"`, `every = "4m"`))
		screen := screenOf(t, "run", "app.toml", "--verbose")
		wantAll(t, screen, "CRASH LOOP", "static membership")
		wantNone(t, screen, "static membership, ")
	}
}

func TestASlowCallbackUnderAFlappingAutoscalerHasBothFixes(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "g.toml", `duration = "30m"
brokers.count = 3
topic = [{ name = "t", partitions = 24, rate = "45/s" }]
[[fleet]]
name = "g"
topics = ["t"]
count = 3
start.every = "300ms"
per-record = "100ms"
on-assign = "15s"
boot = "20s"
pod.kind = "deployment"
autoscaler = { min = 2, max = 12, lag = 100, stabilization = "30s" }`)
	wantAll(t, screenOf(t, "run", "g.toml"), "Move slow work out of the rebalance callbacks", "Raise the autoscaler's minimum")
}

func TestTuneNamesAFaultBesideAnOverload(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, loadedCluster("100/s"), "count = 3\nper-record = \"40ms\"", eventAt("4m", "drop", `who = "app-2"`, `for = "70s"`))
	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "OVERLOADED", "Fix the network fault")
	wantNone(t, screen, "session.timeout.ms=90000")
}

func TestAnAutoscalerBehindASlowCallbackIsNamed(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"30m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 24, rate = \"45/s\" }]",
		fleetOf("java", 3, "20s", false), `per-record = "100ms"
on-assign = "15s"
pod.kind = "deployment"
autoscaler = { min = 2, max = 12, lag = 100, stabilization = "30s" }`)
	wantAll(t, screenOf(t, "tune", "app.toml"), "FIX THE CAUSE", "Raise the autoscaler's minimum")
	wantNone(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "cooperative-sticky")
}

func TestATimedOutWriteBelongsToOneGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	const other = "\ngroup = \"a-b\"\n[[fleet]]\nname = \"a\"\ntopics = [\"t\"]\ncount = 2"
	saveLog(t, loadedCluster("200/s")+"\nbroker.offsets.topic.num.partitions = 1", fleetOf("java", 5, "10s", false)+other,
		writesTimeOut(240)+eventAt("3m", "rolling-restart", `who = "app"`, `gap = "20s"`))
	wantAll(t, screenOf(t, "analyze", "server.log", "--group", "a-b"), "BROKER ERROR")
	wantAll(t, screenOf(t, "analyze", "server.log", "--group", "a"), "NO PROBLEM FOUND")
}

func TestAnotherGroupDoesNotMakeChanceAGain(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"12m\"\ntopic = [{ name = \"t\", partitions = 7 }, { name = \"u\", partitions = 2 }]",
		"count = 5\n[[fleet]]\nname = \"other\"\ntopics = [\"t\", \"u\"]\ncount = 2",
		eventAt("1m", "restart", `who = "app-1"`, `down = "5s"`)+eventAt("3m", "stall", `who = "app-1"`, `for = "400s"`))
	wantNone(t, screenOf(t, "run", "app.toml"), "CooperativeStickyAssignor")
}

func TestTheMemberWhoseLeaveEndsAWaitBlockedIt(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range testenv.Scale([]string{"librdkafka"}, []string{"librdkafka", "kafka-python", "java-2.0", "java"}) {
		for _, other := range []string{
			eventAt("8m30s", "restart", `who = "app-3"`, "graceful = false", `down = "20s"`),
			eventAt("8m53s", "drop", `who = "app-3"`, `for = "70s"`),
		} {
			saveLog(t, halfAnHour, fleetOf(client, 3, "0s", false), eventAt("8m", "stall", `who = "app-2"`, `for = "9m"`)+other)
			cause, _, _ := strings.Cut(screenOf(t, "analyze", "server.log"), "Evidence")
			wantAll(t, cause, "app-2")
			wantNone(t, cause, "app-3")
		}
	}
}

func TestEveryEvictionOfASlowHandlerCounts(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const handler = `per-record = { p50 = "300ms", p99 = "25s", cap = "70s" }`
	saveWideLog(t, "40m", "2/s", fleetOf("kafkajs", 6, "0s", false)+"\n"+handler)
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "HEALTHY CONSUMER EVICTED: g had 38 evictions")
	wantAll(t, screenOf(t, "analyze", "server.log"), "0-36 healthy evictions", " 0-2 ") // two expired together
	screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "The logs cannot decide")
	wantNone(t, screen, "session.timeout.ms=20s")
}

func TestRunPutsAFlappingAutoscalerBeforeItsBatches(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveWideLog(t, "30m", "200/s", fleetOf("kafka-python", 4, "20s", false)+`
per-record = "25ms"
pod.kind = "deployment"
autoscaler = { min = 2, max = 12, lag = 500, stabilization = "30s" }`)
	wantAll(t, screenOf(t, "run", "app.toml"), "Fix Raise the autoscaler's minimum", "--set-b fleet.g.autoscaler.min=")
}

// A change for the safety floor saves no downtime, so it does not compete with the option of run.
func TestTuneNamesTheOptionOfRunBesideAChangeForTheFloor(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("connect", 4, "0s", false), eventAt("10m", "kill", `who = "app-3"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "A) rebalance delay of 1m", "Try A")
	wantAll(t, screenOf(t, "tune", "app.toml"), `try "rebalance delay of 1m" first`, "session.timeout.ms=45000")
}

func TestPollTimeoutsOfMostMembersOutrankTheWaitForOne(t *testing.T) {
	t.Chdir(t.TempDir())
	for size := 3; size <= 7; size++ {
		last := fmt.Sprintf("who = \"app-%d\"", size)
		events := eventAt("2m20s", "stall", last, `for = "6m"`)
		for member := 1; member < size; member++ {
			events += eventAt("2m", "stall", fmt.Sprintf("who = \"app-%d\"", member), `for = "5m10s"`)
		}
		saveLog(t, twelveMinutes, fleetOf("java", size, "0s", false), events)
		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, fmt.Sprintf("POLL TIMEOUT: app lost %d members", size))
		wantNone(t, screen, "CooperativeStickyAssignor")
	}
}

func TestPollTimeoutsOfAFewMembersKeepTheCooperativeFix(t *testing.T) {
	t.Chdir(t.TempDir())
	stalls := eventAt("2m", "stall", `who = "app-1"`, `for = "20m"`) + eventAt("3m", "stall", `who = "app-2"`, `for = "20m"`)
	saveLog(t, twelveMinutes, fleetOf("java", 5, "0s", false), stalls)
	wantAll(t, screenOf(t, "analyze", "server.log"), "STUCK REBALANCE", "CooperativeStickyAssignor")
}

func TestRunNamesTheBrokerFailureBeforeASlowLoad(t *testing.T) {
	t.Chdir(t.TempDir())
	crash := eventAt("3m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "4m"`)
	saveApp(t, twelveMinutes+"\nbrokers.load = \"50s\"", fleetOf("sarama", 3, "0s", false), crash)
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "lost its coordinator (broker-restart at 3m00s). The new coordinator was loading")
}

func TestReproduceAccountsForEachCandidateInItsHeadline(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", drawn.Plant(165000120).Text())
	saveLogOfApp(t)
	wantAll(t, reproduceOutput(t, "server.log", "--client", "aiokafka"),
		"REPRODUCED: restart without LeaveGroup, slow processing or", "no run matched the log: slow-processing")
}

func TestCommandsAgreeOnWhetherTheVolumeComesFirst(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for restore, check := range map[string]func(*testing.T, string, ...string){"20s": wantNone, "70s": wantAll} {
		fleet := fleetOf("streams", 4, "15s", false) +
			fmt.Sprintf("\npod = {}\nconfig = { restore-time = %q, session.timeout.ms = 120000 }", restore)
		saveLog(t, lightLoad(20), fleet, eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`))
		check(t, screenOf(t, "run", "app.toml"), "Fix Keep the state directory", "--set-b event.1.kind=statefulset")
		check(t, screenOf(t, "tune", "app.toml"), `try "a StatefulSet with volumes" first`)
		check(t, flatOutput("lint", "app.toml"), "persistent volume (a StatefulSet in Kubernetes) first")
	}
	// A log does not show the restore time. The long name leaves room for only one note.
	wantAll(t, flatOutput("reproduce", "server.log", "-o", strings.Repeat("n", 70)+".toml"), "need a persistent volume first")
}

func TestRunAndTuneSayThatMembersStalledTogether(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("java", 4, "0s", false), eventAt("2m", "stall", `who = "app"`, `for = "6m"`))
	for _, command := range []string{"run", "tune"} {
		wantAll(t, screenOf(t, command, "app.toml"), "stalled together, so check what they share")
	}
}
