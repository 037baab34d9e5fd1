package main

import (
	"fmt"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// The logs do not show whether tasks have state, and that decides the effect.
func TestALongerSessionForStaticStreamsIsHarmfulOnlyWithoutState(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "20m"
topic = [{ name = "t", partitions = 12, rate = "300/s" }]
event = [{ at = "6m", do = "rollout", who = "fraud", kind = "statefulset" }]
[[fleet]]
name = "fraud"
topics = ["t"]
start.every = "400ms"
per-record = "2ms"
config.restore-time = "40s"
pod.kind = "statefulset"
`+fleetOf("streams", 4, "70s", true))
	saveLogOfApp(t)

	screen := screenOf(t, "reproduce", "server.log", "-o", "stateless.toml")

	wantAll(t, screen, "CAN HARM", "B can help if tasks have state")
	wantNone(t, screen, "HARMFUL")

	screen = screenOf(t, "reproduce", "server.log", "-o", "stateful.toml", "--set", "restore-time=40s", "--verbose")

	wantAll(t, screen, "session.timeout.ms=2m")
	wantNone(t, screen, "CAN HARM", "can help if tasks have state")
}

// The backlog after a pause blocks aiokafka's event loop too, which uses up the margin of the timeout that run proposes.
func TestTuneSaysWhyItsSessionIsLongerThanThatOfRun(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	load := "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"20/s\" }]"
	pauses := eventAt("3m", "pause", `who = "any(app)"`, `for = "18s"`, `every = "200s"`, "times = 4")
	saveApp(t, load, fleetOf("aiokafka", 4, "0s", false)+"\nper-record = \"20ms\"", pauses)

	wantAll(t, screenOf(t, "run", "app.toml"), "session.timeout.ms=30s")
	wantAll(t, screenOf(t, "tune", "app.toml"), "session_timeout_ms=45000", "A session timeout of 30s also ends the evictions")

	// That margin can concern the safety floor, and not the pauses.
	saveApp(t, load, fleetOf("sarama", 4, "0s", false), eventAt("3m", "pause", `who = "app-3"`, `for = "14s"`, `every = "4m"`, "times = 4"))
	wantAll(t, screenOf(t, "tune", "app.toml"), "25s also ends the evictions, but leaves no margin in a 10s network drop")

	saveApp(t, load, fleetOf("java", 4, "0s", false)+"\nconfig.session.timeout.ms = \"10s\"", pauses)

	wantNone(t, screenOf(t, "tune", "app.toml"), "also ends the evictions")
}

func TestAnalyzeAsksForTheEvidenceOfItsWorstIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(25), fleetOf("spring", 5, "20s", false),
		eventAt("5m", "stall", `who = "app-2"`, `for = "4m"`)+eventAt("320s", "scale", `who = "app"`, "to = 6")+
			eventAt("16m", "restart", `who = "app-4"`, "graceful = false", `down = "2m"`))

	wantAll(t, screenOf(t, "analyze", "server.log"), "STUCK REBALANCE", "Collect The consumers' logs, to see which one rejoined late")
}

func TestTheHeadlineSaysWhenItAddsUpSeveralStops(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(24), fleetOf("librdkafka", 6, "4s", false),
		eventAt("12m", "rolling-restart", `who = "app"`, "graceful = false", `down = "8s"`, `gap = "30s"`))

	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "consumed nothing for", "in all (stuck")

	saveApp(t, underLoad(12), fleetOf("java", 4, "0s", false),
		eventAt("5m", "stall", `who = "app-2"`, `for = "4m"`)+eventAt("320s", "scale", `who = "app"`, "to = 5"))

	screen := screenOf(t, "run", "app.toml", "--no-verify")

	wantAll(t, screen, "consumed nothing for")
	wantNone(t, screen, "in all")
}

func TestReproduceSaysWhichWayABrokerLimitHasToMove(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(15), fleetOf("java", 4, "0s", false)+"\nconfig.group.protocol = \"consumer\"",
		eventAt("5m", "pause", `who = "app-2"`, `for = "55s"`))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "needs a higher group.consumer.max.session.timeout.ms")
}

// A longer session timeout shortens these outages, so it is rejected for another reason.
func TestTuneDoesNotClaimThatATimeoutProlongsFailingWrites(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "25m"
brokers.count = 3
topic = [{ name = "t", partitions = 12, rate = "60/s" }]`, fleetOf("aiokafka", 4, "0s", false)+"\nper-record = \"5ms\"",
		eventAt("5m", "slow-append", `append = "7s"`, `for = "3m"`)+eventAt("320s", "scale", `who = "app"`, "to = 5"))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "A longer timeout avoids many of them, but does not repair the brokers' writes")
	wantNone(t, screen, "prolongs")
}

// Sarama gives no reason for its leaves, and poll timeouts can imitate them.
func TestTheScenarioOfAnAutoscalerHasNoInventedEvictions(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	var demand []string
	for i, members := range []int{8, 3, 9, 3, 7, 3, 9, 3, 8, 3, 8, 3} {
		demand = append(demand, fmt.Sprintf(`{ at = "%dm", members = %d }`, 3+2*i, members))
	}
	saveLog(t, underLoad(30), fleetOf("sarama", 3, "3s", false)+`
on-revoke = "6s"
on-assign = "4s"
pod.kind = "deployment"
autoscaler = { min = 3, max = 9, stabilization = "30s", demand = [`+strings.Join(demand, ", ")+"] }", "")

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "as under an autoscaler", "(assumes deployment)")
	wantAll(t, screenOf(t, "run", "incident.toml", "--no-verify"), "; 0 healthy evictions")
}

// This screen is full, so it only names the other faults.
func TestSkippedRecordsShowBesideAWorseFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "two-faults-kafkajs.toml", `duration = "28m"
topic = [{ name = "mail", partitions = 6, rate = "30/s" }]
fleet = [{ name = "mailer", client = "kafkajs", topics = ["mail"], count = 4, start.every = "200ms", per-record = "30ms", boot = "3s" }]
`+eventAt("3m", "partitions", `topic = "mail"`, "count = 12")+
		eventAt("15m", "stall", `who = "mailer"`, `for = "70s"`, `every = "3m"`, "times = 3"))

	wantAll(t, screenOf(t, "run", "two-faults-kafkajs.toml"), "stopped polling", "topic change (skipped ")
}

// A longer poll interval ends the evictions, but the failing records wait all the same.
func TestTunePutsAFailingListenerFirst(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(30), fleetOf("spring", 4, "15s", false)+`
config = { max.poll.interval.ms = "2m", back-off = "5s", back-off-multiplier = 3, back-off-max = "3m", max-retries = 10 }`,
		eventAt("4m", "fail-records", `who = "app-3"`, `for = "20m"`))

	wantAll(t, screenOf(t, "tune", "app.toml"), "FIX THE CAUSE", "Cause Listener error", "max.poll.interval.ms=300000")
}

func TestTuneDoesNotDenyALongPause(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(12), fleetOf("java", 4, "0s", false), eventAt("4m", "pause", `who = "app-1"`, `for = "3m"`))

	screen := screenOf(t, "tune", "app.toml", "--verbose")

	wantAll(t, screen, "it has no short pause")
	wantNone(t, screen, "it has no pause")
}

// The hypothesis of network loss needs a short session timeout. That of a restart has the proposed value already.
func TestALongerSessionThatChangesNothingForARestartCanHarm(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, `duration = "22m"
topic = [{ name = "t", partitions = 6, rate = "30/s" }]`, fleetOf("kafkajs", 5, "4s", false)+`
per-record = "30ms"
pod.kind = "deployment"`, eventAt("2m", "partitions", `topic = "t"`, "count = 12")+
		eventAt("12m", "kill", `who = "app-3"`, `every = "70s"`, "times = 4"))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "A) longer session, 45s not tested", "CAN HARM")
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Set fromBeginning: true")
}

// Only the other fleet has a poll timeout.
func TestTuneSuggestsNoPollIntervalForAHungMemberThatLacksOne(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", underLoad(20)+`
fleet = [
  { name = "old", group = "app", topics = ["t"], count = 3, per-record = "4ms", config.partition.assignment.strategy = "cooperative-sticky" },
  { name = "new", group = "app", topics = ["t"], count = 3, per-record = "4ms", client = "franz-go" },
]
`+eventAt("8m", "stall", `who = "new-2"`, `for = "1h"`))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "Stall (new-2)")
	wantNone(t, screen, "A shorter poll interval")
}

// librdkafka refuses heartbeat.interval.ms under the consumer protocol.
func TestTuneSetsNoHeartbeatIntervalBeforeAMigration(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	switchTo := func(at, protocol string) string {
		return eventAt(at, "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "25s"`, `config.group.protocol = "`+protocol+`"`)
	}
	saveApp(t, underLoad(24), fleetOf("librdkafka", 6, "3s", false)+"\nconfig.partition.assignment.strategy = \"cooperative-sticky\"",
		switchTo("4m", "consumer")+switchTo("14m", "classic"))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "moves the group to the consumer protocol")
	wantNone(t, screen, "heartbeat.interval.ms=")
}
