package main

import (
	"os"
	"testing"

	"simulate/internal/testenv"
)

// restartAs returns the events that start app-4 again after five seconds, with an instance ID.
func restartAs(minute, id string) string {
	return eventAt(minute+"m", "stop", `who = "app-4"`) +
		eventAt(minute+"m5s", "start", `who = "app-4"`, `config.group.instance.id = "`+id+`"`)
}

func TestTheRollbackOfADuplicateIDCountsForThatFault(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), fleetOf("franz-go", 4, "0s", true), restartAs("5", "app-1")+restartAs("15", "app-4"))

	screen := screenOf(t, "run", "app.toml")

	wantAll(t, screen, "CONSUMER ERRORS", "Cause app-4 joined with the group.instance.id of app-1", "Try A: use unique instance IDs")
	wantNone(t, screen, "Restart static members")
}

// The restart takes five seconds, so a faster one would not help.
func TestARestartWithAnotherInstanceIDIsNotCalledSlow(t *testing.T) {
	for _, client := range []string{"java", "librdkafka", "franz-go"} {
		t.Chdir(t.TempDir())
		saveApp(t, underLoad(10), fleetOf(client, 4, "0s", true), restartAs("5", "other"))

		screen := screenOf(t, "run", "app.toml", "--no-verify")

		wantAll(t, screen, "It returned with another group.instance.id", "from a name that survives a restart")
		wantNone(t, screen, "Restart static members")
	}
}

func TestAnEmptyGroupOutranksAMoveThatKeptItsMembers(t *testing.T) {
	for _, stall := range []string{"12m", "50m"} { // in the move's episode, and in a later one
		t.Chdir(t.TempDir())
		saveLog(t, `duration = "1h"
brokers.count = 3
topic = [{ name = "t", partitions = 12, rate = "3/s" }]`, fleetOf("kafka-python", 4, "0s", false),
			eventAt("4m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "2m"`)+
				eventAt(stall, "stall", `who = "app"`, `for = "6m"`))

		screen := screenOf(t, "analyze", "server.log")

		wantAll(t, screen, ": app had no members for")
		wantNone(t, screen, "COORDINATOR LOST")
	}
}

// The safety floor needs 30s and the pause 45s. The last step alone prevents few evictions.
func TestTuneJudgesTheWholeIncreaseOfASessionTimeout(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "25m"
topic = [{ name = "t", partitions = 12, rate = "40/s" }]`, fleetOf("aiokafka", 6, "8s", false)+"\nper-record = \"20ms\"",
		eventAt("3m", "pause", `who = "app-1"`, `for = "25s"`, `every = "3m"`, "times = 4")+
			eventAt("17m", "restart", `who = ["app-4", "app-5"]`, "graceful = false", `down = "3m"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "session.timeout.ms=45s", "trade-off")
	wantAll(t, screenOf(t, "tune", "app.toml"), "RECOMMENDED", "session_timeout_ms=45000")
}

func TestReproduceLooksForTheCauseOfACrashLoopInStreams(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(25), fleetOf("streams", 4, "15s", false),
		eventAt("5m", "restart", `who = "app-2"`, "graceful = false", `down = "1s"`, `every = "4m"`, "times = 4"))

	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--client", "streams")

	wantAll(t, screen, "crash loop", "Fix Find why the process died")
	wantNone(t, screen, "Try A")
}

func TestAddedPartitionsInAMixedGroup(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "28m"
topic = [{ name = "t", partitions = 12, rate = "150/s" }]
fleet = [
  { name = "old", group = "app", topics = ["t"], count = 3, start.every = "300ms", boot = "15s" },
  { name = "new", group = "app", topics = ["t"], count = 3, start = { at = "15s", every = "300ms" }, client = "franz-go" },
]
`+eventAt("4m", "restart", `who = "old-2"`, "graceful = false", `down = "1s"`, `every = "2m"`, "times = 5")+
		eventAt("21m", "partitions", `topic = "t"`, "count = 24"))
	saveLogOfApp(t)

	wantAll(t, screenOf(t, "tune", "app.toml"), "Refresh metadata more often", "KIP-848 Not for this cause", "a lower metadata.max.age.ms")

	screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	written, err := os.ReadFile("incident.toml")
	if err != nil {
		t.Fatal(err)
	}
	wantAll(t, string(written), `"java"`, "metadata.max.age.ms = 500 ")
	wantNone(t, string(written), "WatchPartitionChanges") // only kafka-go has it
}

func TestTuneDoesNotApplyAMinorChangeBesideAClientError(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "20m"
topic = [{ name = "t", partitions = 12, rate = "100/s" }]`, fleetOf("librdkafka", 6, "5s", false)+"\nper-record = \"25ms\"",
		eventAt("5m", "rolling-restart", `who = "app"`, `down = "10s"`, `gap = "1m"`,
			`config.partition.assignment.strategy = "cooperative-sticky"`))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "FIX THE CAUSE", "The gain is small")
	wantNone(t, screen, "--apply")
}

// Java exits when it is fenced, so the owner of the ID is in CrashLoopBackOff when the duplicate stops.
func TestTheRollbackOfADuplicateIDWhileItsOwnerIsDown(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", underLoad(22)+`
fleet = [
  { name = "blue", group = "app", topics = ["t"], count = 3, static = true, boot = "8s", pod.kind = "statefulset" },
  { name = "green", group = "app", topics = ["t"], count = 1, start.at = "7m", boot = "8s", pod.kind = "statefulset" },
]
`+eventAt("6m", "start", `who = "green-1"`, `config.group.instance.id = "blue-1"`)+eventAt("14m", "stop", `who = "green-1"`))

	screen := screenOf(t, "run", "app.toml")

	wantAll(t, screen, "Give each process its own group.instance.id")
	wantNone(t, screen, "deployment or restart")
}

func TestTuneDoesNotAskForATestOfThePollIntervalThatItMeasured(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(24), fleetOf("spring", 4, "20s", false)+`
per-record = "2ms"
pod.liveness = { initial-delay = "40s", poll-within = "90s" }`, eventAt("5m", "stall", `who = "app-2"`, `for = "1h"`))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "Try max.poll.interval.ms=1m")
	wantNone(t, screen, "To test one")
}

func TestAnalyzeDoubtsThatAStoppedDuplicateWasHealthy(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(20), fleetOf("franz-go", 4, "0s", true), restartAs("5", "app-1")+eventAt("12m", "stop", `who = "app-4"`))

	screen := screenOf(t, "analyze", "server.log", "--verbose")

	wantAll(t, screen, "Two processes had its instance ID, so one of them may have been stopped")
	wantNone(t, screen, "shows that the process survived")
}

func TestAFaultAfterAStuckRebalanceIsNotItsCause(t *testing.T) {
	for _, later := range []string{"10m", "18m"} {
		t.Chdir(t.TempDir())
		save(t, "app.toml", `duration = "20m"
brokers.count = 3
topic = [{ name = "metrics", partitions = 24, rate = "1000/s" }]
[[fleet]]
name = "ingest"
client = "sarama"
topics = ["metrics"]
count = 8
start.every = "200ms"
per-record = "1ms"
pod.kind = "deployment"
`+eventAt("6m", "slow-append", `append = "7s"`, `for = "4m"`, `group = "ingest"`)+
			eventAt(later, "broker-restart", `broker = "coordinator(ingest)"`, `down = "90s"`))

		screen := screenOf(t, "run", "app.toml", "--no-verify")

		wantAll(t, screen, "STUCK REBALANCE", "Cause Writes to __consumer_offsets were slow")
		wantNone(t, screen, "coordinator failover: rebalance stuck")
	}
}

func TestARestartEndsTheRetriesOfAListener(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(22), fleetOf("spring", 4, "20s", false)+"\nconfig.back-off = \"20s\"",
		eventAt("5m", "fail-records", `who = "app-3"`, `for = "12m"`)+eventAt("7m", "restart", `who = "app-3"`, `down = "2s"`))

	screen := screenOf(t, "run", "app.toml", "--no-verify")

	wantAll(t, screen, "spent 2m")
	wantNone(t, screen, "spent 12m")
}
