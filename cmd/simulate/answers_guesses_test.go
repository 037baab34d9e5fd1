package main

import (
	"testing"

	"simulate/internal/testenv"
)

func TestAGuessedSessionDoesNotSizeTheBatch(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `kafka = "3"
duration = "50m"
topic = [{ name = "emails", partitions = 12, rate = "3/s", backlog = 20000 }]
[[fleet]]
name = "mailer"
client = "java-3.9"
count = 4
topics = ["emails"]
per-record = "700ms"
start.every = "400ms"
config = { auto.offset.reset = "earliest", enable.auto.commit = false }`)
	saveLogOfApp(t)

	wantAll(t, screenOf(t, "run", "app.toml"), "max.poll.records=20")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "max.poll.records=20", "session.timeout.ms=45s")
}

func TestTuneStatesTheCrashCostOfTheFleetThatItChanges(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", underLoad(30)+`
event = [{ at = "10m", do = "pause", who = "old-1", for = "15s" }]
fleet = [
  { name = "new", group = "app", topics = ["t"], count = 4 },
  { name = "old", group = "app", topics = ["t"], count = 2, client = "java-2.8" },
]`)
	wantAll(t, screenOf(t, "tune", "app.toml"), "A crash in a changed fleet takes", "to detect instead of 10s")
}

func TestTuneNamesStaticMembershipBesideALongerPollInterval(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"50m\"\ntopic = [{ name = \"t\", partitions = 15, rate = \"30/s\" }]",
		fleetOf("kafka-python", 5, "0s", false)+"\nper-record = \"20ms\"", eventAt("10m", "stall", `who = "app"`, `for = "6m"`)+
			eventAt("35m", "rolling-restart", `who = "app"`, "graceful = false", `down = "10s"`, `gap = "60s"`))
	wantAll(t, screenOf(t, "tune", "app.toml"), "with static membership; the longer poll interval helps only if the stall is slow work")
}

func TestTuneRejectsNoTimeoutThatWorksOnceTheCauseIsGone(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	duplicate := eventAt("14m55s", "stop", `who = "app-4"`) + eventAt("15m", "start", `who = "app-4"`, `config.group.instance.id = "app-1"`)
	saveApp(t, underLoad(35), fleetOf("java", 4, "jvm", true)+"\npod.kind = \"statefulset\"",
		eventAt("6m", "pause", `who = "app-3"`, `for = "65s"`)+duplicate)

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "Fix the cause, then tune again")
	wantNone(t, screen, "would delay every failover")
}

// saveProbedWarmUp saves a group whose slow assign callback fails the liveness probe, and that also loses a node.
func saveProbedWarmUp(t *testing.T) {
	t.Helper()
	save(t, "app.toml", `duration = "40m"
topic = [{ name = "search", partitions = 24, rate = "200/s" }]
event = [{ at = "20m", do = "restart", who = "indexer-5", graceful = false, down = "5m" }]
[[fleet]]
name = "indexer"
topics = ["search"]
count = 6
per-record = "8ms"
on-assign = { min = "20s", max = "70s" }
boot = "10s"
start.every = "500ms"
config.group.protocol = "consumer"
pod = { kind = "deployment", liveness = { initial-delay = "20s", poll-within = "30s" } }`)
}

func TestOneEvictionDoesNotHideRepeatedRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	saveProbedWarmUp(t)
	saveLogOfApp(t)
	wantAll(t, screenOf(t, "analyze", "server.log"), "lost 1 member", "2 repeated restart")
}

func TestNoSurvivedBatchExceedsTheProbe(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveProbedWarmUp(t)
	wantAll(t, screenOf(t, "tune", "app.toml"), "Longest batch survived 50s (probe)", "three in a row 50s (probe)")
}

func TestAssumeAnswersOnlyTheOpenQuestion(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(40), fleetOf("kafka-go", 6, "go", false), eventAt("7m", "drop", `who = ["app-2", "app-5"]`, `for = "70s"`)+
		eventAt("20m", "rolling-restart", `who = "app"`, "graceful = false", `down = "4s"`, `gap = "40s"`))
	for _, fault := range []string{"network", "pause"} {
		screen := flatOutput("reproduce", "server.log", "-o", fault+".toml", "--assume", fault)
		wantAll(t, screen, "REPRODUCED: restart without LeaveGroup in app", "on SIGTERM")
	}
}

func TestReproduceSaysThatEvictionsAfterAMoveAreTheGuessedLibrarys(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "kafka = \"3\"\nbrokers = { count = 3, load = \"50s\" }\n"+underLoad(50), fleetOf("kafka-python-2.0", 5, "0s", false),
		eventAt("6m", "stall", `who = "app-2"`, `for = "12m"`)+
			eventAt("32m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "3m"`))
	const caveat = "depend on the assumed library"
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), caveat)
	wantNone(t, flatOutput("reproduce", "server.log", "-o", "incident.toml", "--client", "kafka-python-2.0"), caveat)
}

func TestRunSaysThatABlockedCommitStopsStreams(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), fleetOf("streams", 6, "jvm", false),
		eventAt("8m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "150s"`)+eventAt("8m20s", "scale", `who = "app"`, "to = 7"))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Streams threads process nothing while a commit blocks")
}
