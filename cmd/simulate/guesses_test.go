package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// initFrom writes app.toml from one configuration file.
func initFrom(t *testing.T, name, settings string, flags ...string) string {
	t.Helper()
	t.Chdir(t.TempDir())
	save(t, name, settings)
	screenOf(t, append([]string{"init", "app.toml", "--from", name, "--link"}, flags...)...)
	text, err := os.ReadFile("app.toml")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestTheFaultsThatInitAssumesAreNoMistakeOfTheUser(t *testing.T) {
	for _, client := range testenv.Scale([]string{"spring"}, []string{"java", "spring", "librdkafka", "franz-go"}) {
		initFrom(t, "consumer.properties", "group.id=app\nsession.timeout.ms=45000\n", "--client", client)
		run := screenOf(t, "run", "app.toml")
		wantAll(t, run, "OK: no healthy consumer was evicted; after an assumed", "Measure this fault", "Next: simulate tune app.toml")
		wantNone(t, run, "SIGTERM", "Try A")
		wantAll(t, screenOf(t, "explain", "app.toml"), "after an assumed")
		wantNone(t, flatOutput("lint", "app.toml"), "restart-leaves-ghost")
	}
}

func TestAGuessIsAnAlarmIfItsOutageIsUnusual(t *testing.T) {
	t.Chdir(t.TempDir())
	crash := eventAt("2m", "restart", `who = "app-1"`, "graceful = false", `down = "10s"`, "per-day = 1", `assumed = ["per-day"]`)
	for session, ordinary := range map[string]bool{"10000": true, "45000": true, "80000": false, "300000": false} {
		saveLog(t, twelvePartitions, fleetOf("java", 3, "0s", false)+"\nconfig.session.timeout.ms = "+session, crash)
		if screen := screenOf(t, "run", "app.toml", "--no-verify"); strings.HasPrefix(screen, "OK") != ordinary {
			t.Errorf("session timeout %s: %s", session, screen)
		}
	}
}

func TestAMeasuredFaultComesBeforeAGuess(t *testing.T) {
	t.Chdir(t.TempDir())
	for assumed, want := range map[string]string{`["per-day"]`: "app-2 was paused", `[]`: "app-1 exited"} {
		crash := eventAt("2m", "restart", `who = "app-1"`, "graceful = false", `down = "10s"`, "per-day = 1", "assumed = "+assumed)
		saveLog(t, twelvePartitions, fleetOf("java", 3, "0s", false), crash+eventAt("9m", "pause", `who = "app-2"`, `for = "15s"`))
		screen := screenOf(t, "run", "app.toml", "--no-verify")
		wantAll(t, screen, want)
		wantNone(t, screen, "SIGTERM")
	}
}

func TestAShorterSessionIsUndecidedWhileThePauseIsAGuess(t *testing.T) {
	t.Chdir(t.TempDir())
	for assumed, want := range map[string]string{`["for"]`: "Its safety depends on the longest pause", `[]`: "Try B: --set fleet.app.config.session"} {
		events := eventAt("2m", "restart", `who = "app-1"`, "graceful = false", `down = "10s"`, "per-day = 20") +
			eventAt("9m", "pause", `who = "app-2"`, `for = "8s"`, "per-day = 1", "assumed = "+assumed)
		saveLog(t, twelvePartitions, fleetOf("franz-go", 3, "0s", false), events)
		wantAll(t, screenOf(t, "run", "app.toml", "--verbose"), want)
	}
}

func TestPropertiesOfLibrdkafkaAreNotReadAsJava(t *testing.T) {
	for _, c := range []struct{ name, keys, client string }{
		{"app.conf", "queued.min.messages=1", "librdkafka"},
		{"app.properties", "enable.auto.offset.store=false", "librdkafka"},
		{"librdkafka.conf", "", "librdkafka"},
		{"app.properties", "", "java"},
		{"dashboardkafka.properties", "sasl.username=u", "java"},
		{"app.properties", "enable.partition.eof=false\nfetch.max.wait.ms=5", "java"},
	} {
		text := initFrom(t, c.name, "group.id=app\nsession.timeout.ms=6000\n"+c.keys)
		wantAll(t, text, fmt.Sprintf("= %q", c.client))
	}
}

func TestTuneWritesALineOfAConfFileWithAnEqualsSign(t *testing.T) {
	testenv.Long(t)
	initFrom(t, "librdkafka.conf", "group.id=app\nsession.timeout.ms=6000\n")
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "Set in librdkafka.conf: session.timeout.ms=")
}

const deploymentOfFour = `apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  replicas: 4
  template:
    spec:
      containers: [{name: app, image: app}]
`

func TestInitRecordsNoUnfinishedRebalance(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app/consumer.properties", "group.id=app\ngroup.instance.id=${HOSTNAME}\nsession.timeout.ms=300000\n")
	save(t, "app/k8s.yaml", deploymentOfFour)
	wantAll(t, warningsOf(t, "lint", "app"), "k8s.yaml is not read")
	text := screenOf(t, "init", "-", "--from", "app", "--from", "app/k8s.yaml")
	wantAll(t, text, "keeps rebalancing or evicting")
	wantNone(t, text, "state(app)", "members(app)")
	text = initFrom(t, "app.properties", "group.id=app\nsession.timeout.ms=10000", "--client", "kafkajs", "--rate", "6/min", "--per-record", "15s")
	wantAll(t, text, "keeps rebalancing or evicting")
	wantNone(t, text, "members(app)")
}

func TestLaterCommandsKeepWhatReproduceAssumed(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("java", 3, "0s", false), eventAt("5m", "drop", `who = "app-1"`, `for = "70s"`))
	screenOf(t, "reproduce", "server.log", "-o", "open.toml")
	for _, command := range []string{"run", "explain"} {
		wantAll(t, screenOf(t, command, "open.toml"), "after an assumed", "Confirm the kind of fault")
	}
	screenOf(t, "reproduce", "server.log", "-o", "known.toml", "--assume", "network")
	wantNone(t, screenOf(t, "run", "known.toml", "--no-verify"), "after an assumed", "Confirm the kind of fault")

	wait := eventAt("5m", "stall", `who = "app-2"`, `for = "3m"`) + eventAt("5m10s", "scale", `who = "app"`, "to = 4")
	saveLog(t, twelvePartitions, fleetOf("kafka-python", 3, "0s", false), wait)
	save(t, "app.properties", "group.id=app\nmax.poll.interval.ms=300000\n")
	screenOf(t, "reproduce", "server.log", "-o", "wait.toml", "--from", "app.properties", "--assume", "slow-processing")
	wantAll(t, screenOf(t, "run", "wait.toml", "--no-verify"), "only assumes which member", "Assumed, not measured: client")
}

func TestAnEndlessBacklogIsNotReportedAsLag(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"10m\"\ntopic = [{ name = \"t\", partitions = 6, backlog = 1000000000 }]", fleetOf("java", 3, "0s", false)+`
per-record = "200ms"
config = { max.poll.interval.ms = 60000, auto.offset.reset = "earliest" }`, "")
	screen := screenOf(t, "run", "app.toml", "--no-verify")
	wantAll(t, screen, "records delivered again, which downtime")
	wantNone(t, screen, "peak lag")
}

func TestAGainThatIsTooRareIsNotCalledNone(t *testing.T) {
	t.Chdir(t.TempDir())
	events := eventAt("2m", "restart", `who = "app-1"`, "graceful = false", `down = "10s"`, "per-day = 0.01") +
		eventAt("9m", "pause", `who = "app-2"`, `for = "1s"`, "per-day = 1")
	saveLog(t, twelvePartitions, fleetOf("java", 3, "0s", false), events)
	wantAll(t, screenOf(t, "run", "app.toml", "--verbose"), "Too little gain for its rollout:")
}

func TestSettingsThatDecideAShutdownOrARebalanceAreRead(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app/main.go", `package main

import "github.com/twmb/franz-go/pkg/kgo"

func main() { kgo.NewClient(kgo.ConsumerGroup("app"), kgo.ConsumeTopics("t"), kgo.BlockRebalanceOnPoll()) }
`)
	wantAll(t, screenOf(t, "init", "-", "--from", "app"), "BlockRebalanceOnPoll = true")
	for sleep, warns := range map[int]bool{10: false, 30: true} {
		hook := fmt.Sprintf("image: app, lifecycle: {preStop: {sleep: {seconds: %d}}}", sleep)
		save(t, "app/k8s.yaml", strings.Replace(deploymentOfFour, "image: app", hook, 1))
		if said := warningsOf(t, "lint", "app"); strings.Contains(said, "uses up the grace period") != warns {
			t.Errorf("sleep %ds: %s", sleep, said)
		}
	}
}

func TestAnAssumedCrashExposesALongSession(t *testing.T) {
	initFrom(t, "consumer.properties", "group.id=app\nsession.timeout.ms=300000\n", "--longest-pause", "15s")
	wantAll(t, screenOf(t, "explain", "app.toml"), "STUCK REBALANCE: after an assumed crash", "Fix Lower session.timeout.ms")
}

func TestARatedStallNeedsALongerIntervalOnlyIfItBlocksNoRebalance(t *testing.T) {
	t.Chdir(t.TempDir())
	stall := eventAt("2m", "stall", `who = "app-1"`, `for = "7m"`, "per-day = 1")
	for events, fix := range map[string]string{
		stall: "Fix Raise max.poll.interval.ms",
		stall + eventAt("2m10s", "scale", `who = "app"`, "to = 4"): "Fix Find what blocks",
	} {
		saveLog(t, twelvePartitions, fleetOf("java", 3, "0s", false), events)
		wantAll(t, screenOf(t, "explain", "app.toml"), fix)
	}
}

func TestReproduceTakesJavaFromPropertiesThatShowIt(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("java-2.8", 3, "0s", false), eventAt("5m", "pause", `who = "app-1"`, `for = "70s"`))
	for keys, java := range map[string]bool{
		"": false,
		"key.deserializer=org.apache.kafka.common.serialization.StringDeserializer":      true,
		"partition.assignment.strategy=org.apache.kafka.clients.consumer.StickyAssignor": true,
	} {
		save(t, "app.properties", "group.id=app\n"+keys)
		text := screenOf(t, "reproduce", "server.log", "--from", "app.properties", "--assume", "pause", "--budget", "20")
		if strings.Contains(text, `client = "java" # given`) != java {
			t.Errorf("%q: %s", keys, text)
		}
	}
}
