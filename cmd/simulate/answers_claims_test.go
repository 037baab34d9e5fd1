package main

import (
	"regexp"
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
	saveApp(t, lightLoad(40), fleetOf("kafka-go", 5, "100ms", false),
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
	testenv.Long(t)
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

// With short callbacks, this autoscaler would flap three times as often.
func TestAFixThatAddsRebalancesYieldsToAnEqualOneForTheAutoscaler(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"50m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"350/s\" }]", fleetOf("java", 4, "jvm", false)+`
per-record = "10ms"
on-revoke = "20s"
pod.kind = "deployment"
autoscaler = { min = 3, max = 12, lag = 500, stabilization = "30s" }`,
		eventAt("30m", "restart", `who = "app-2"`, "graceful = false", `down = "3m"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "--set-b fleet.app.autoscaler.stabilization=5m", "Move slow work out of the rebalance callbacks")
}

func TestTuneLeadsWithACauseThatEvictsOnlyInSomeRuns(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(30), fleetOf("kafkajs", 6, "3s", false)+"\nconfig = { sessionTimeout = 60000, retries = 10 }",
		eventAt("10m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "40s"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "; 0 healthy evictions")
	wantAll(t, screenOf(t, "tune", "app.toml"), `FIX THE CAUSE: try "close the consumer on exit" first; some runs also evict`)
}

func TestLintPutsRepeatedCrashesBeforeALongerSession(t *testing.T) {
	t.Chdir(t.TempDir())
	for repeats, check := range map[string]func(*testing.T, string, ...string){"every = \"3m\"\ntimes = 6": wantAll, "": wantNone} {
		saveApp(t, underLoad(50), fleetOf("java", 5, "5s", false)+"\npod.kind = \"deployment\"",
			eventAt("5m", "kill", `who = "app-1"`, repeats)+eventAt("33m", "pause", `who = "app-4"`, `for = "70s"`))
		check(t, screenOf(t, "lint", "app.toml"), "stop the crash loop first")
	}
}

// kafka-go leaves after each failed write, so the rebalances of that outage look like startups.
func TestAnOutageFromFailedWritesOutranksAShorterOne(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for length, headline := range map[string]string{"3m": "BROKER ERROR:", "5m": "BROKER ERROR:", "50s": "EVICTION:"} {
		saveLog(t, lightLoad(40)+"\nbrokers.count = 3", fleetOf("kafka-go", 4, "go", false),
			eventAt("6m", "rolling-restart", `who = "app"`, "graceful = false", `down = "4s"`, `gap = "20s"`)+
				eventAt("24m", "slow-append", `append = "8s"`, `for = "`+length+`"`)+eventAt("24m30s", "scale", `who = "app"`, "to = 5"))
		wantAll(t, screenOf(t, "analyze", "server.log"), headline, "offsets")
	}
}

func TestASecondFaultThatBlocksARebalanceKeepsItsShare(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(35), fleetOf("librdkafka", 5, "2s", false),
		eventAt("5m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "60s"`)+
			eventAt("21m", "slow-revoke", `who = "app-1"`, `for = "150s"`)+eventAt("22m", "scale", `who = "app"`, "to = 6"))
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "(stuck 6 times, 5 from this cause)")
	if !regexp.MustCompile(`slow callback \((app-1\): rebalance stuck|[\d.]+ partition-minutes)`).MatchString(screen) {
		t.Errorf("the callback has no figure in\n%s", screen)
	}
	wantNone(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "the other eviction")
}

func TestALesserFailoverKeepsItsCaveatAboutCommits(t *testing.T) {
	t.Chdir(t.TempDir())
	for client, check := range map[string]func(*testing.T, string, ...string){"streams": wantAll, "spring": wantAll, "java": wantNone} {
		saveApp(t, underLoad(30)+"\nbrokers = { count = 3, load = \"70s\" }", fleetOf(client, 4, "0s", false),
			eventAt("5m", "broker-restart", `broker = "coordinator(app)"`, `down = "5m"`, "graceful = false")+
				eventAt("20m", "pause", `who = "app-2"`, `for = "55s"`))
		screen := screenOf(t, "run", "app.toml", "--no-verify")
		wantAll(t, screen, "Also coordinator failover: no coordinator for 1m")
		check(t, screen, "the downtime omits waits for a synchronous commit")
	}
}

func TestAnOOMKillDoesNotExplainADeploymentWithoutClose(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(45), fleetOf("kafka-go", 5, "go", false)+"\npod.kind = \"deployment\"",
		eventAt("5m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "40s"`)+
			eventAt("22m", "kill", `who = "app-2"`, `every = "3m"`, "times = 5", `cause = "out-of-memory"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "caused 5 of the 10 exits", "Find what fills the memory", "call Reader.Close on SIGTERM")
}

func TestALongerSessionThatDodgesAHangDoesNotHideIt(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(45), fleetOf("java-2.8", 6, "0s", false)+"\nconfig.max.poll.interval.ms = 600000",
		eventAt("4m", "pause", `who = "app-2"`, `for = "25s"`, `every = "9m"`, "times = 4")+eventAt("20m", "stall", `who = "app-5"`, `for = "2h"`))
	wantAll(t, screenOf(t, "tune", "app.toml"), "FIX THE CAUSE", "Cause Stall (app-5)", "session.timeout.ms=45000")
}

func TestAScaleUpAfterACoordinatorMoveHasItsOwnTime(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"franz-go", "java"} {
		saveLog(t, underLoad(45)+"\nbrokers.count = 3", fleetOf(client, 6, "0s", false),
			eventAt("19m", "broker-restart", `broker = "coordinator(app)"`, `down = "90s"`)+eventAt("33m", "scale", `who = "app"`, "to = 8"))
		wantAll(t, strings.ToLower(screenOf(t, "analyze", "server.log")), "scale-up (00:33:00)", "coordinator move (00:19:00)")
	}
}

func TestStaticMembershipIsNoAdviceForAPodInAScriptedCrashLoop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(25), fleetOf("sarama", 5, "go", false)+"\npod.kind = \"statefulset\"",
		eventAt("6m", "crash-loop", `who = "app-3"`, `up = "40s"`, `until = "21m"`))
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "back-off soon outlasts the session timeout")
	wantNone(t, screen, "static=true")
	wantNone(t, screenOf(t, "tune", "app.toml"), "InstanceId")
}
