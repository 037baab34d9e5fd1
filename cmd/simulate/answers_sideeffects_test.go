package main

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"simulate/internal/testenv"
)

func TestStaticMembershipIsNoFixForAHangThatARestartMeets(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"kafka-python", "java", "librdkafka"} {
		saveApp(t, lightLoad(25), fleetOf(client, 4, "3s", false),
			eventAt("5m", "stall", `who = "app-4"`, `for = "9m"`)+eventAt("6m", "restart", `who = "app-1"`, `down = "10s"`))
		wantAll(t, screenOf(t, "tune", "app.toml", "--verbose"), "Static membership gains only while the events overlap")
	}
}

func TestTuneAdvisesNoRolloutWhileOffsetsWritesAreSlow(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range testenv.Sample([]string{"sarama", "kafka-python-2.0"}) {
		saveApp(t, lightLoad(20), fleetOf(client, 4, "0s", false), eventAt("10m", "slow-append", `append = "8s"`, `for = "4m"`))
		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, "FIX THE CAUSE", "repair the brokers before you apply", "Result No more healthy evictions in a 10s network drop")
		wantNone(t, screen, "--apply")
	}
}

func TestDynamicMembershipAfterARefusalStatesItsCost(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(20), fleetOf("java", 4, "2s", true)+"\npod.kind = \"statefulset\"\nconfig.\"group.protocol\" = \"consumer\"",
		eventAt("10m", "kill", `who = "app-3"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "costly with local state")
	wantAll(t, screenOf(t, "tune", "app.toml"), "If consumers load state for them, keep the IDs", "keep restarting the consumer")
	wantAll(t, screenOf(t, "analyze", "server.log"), "UNRELEASED_INSTANCE_ID")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "Try A Remove group.instance.id.", "costly with local state")
}

func TestALongerSessionDelaysTheRestartsOfAClientThatDoesNotLeave(t *testing.T) {
	t.Chdir(t.TempDir())
	for client, check := range map[string]func(*testing.T, string, ...string){"streams": wantAll, "java": wantNone} {
		saveApp(t, underLoad(20), fleetOf(client, 4, "0s", false), eventAt("8m", "pause", `who = "app-2"`, `for = "55s"`))
		screen := screenOf(t, "run", "app.toml", "--verbose")
		wantAll(t, screen, "A crash then takes up to 1m30s to detect.")
		check(t, screen, "So does each restart")
	}
}

func TestAnalyzeGivesTheLargestSizeOfAnAutoscaledGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, lag := range []int{150, 200, 300} {
		const head = "duration = \"90m\"\ntopic = [{ name = \"t\", partitions = 16, rate = \"20/s\" }]"
		saveLog(t, head, fleetOf("kafka-python-2.0", 2, "5s", false)+fmt.Sprintf(`
per-record = "190ms"
config.max.poll.records = 100
pod.kind = "deployment"
autoscaler = { min = 2, max = 16, lag = %d, stabilization = "1m" }`, lag), "")
		var sizes []int
		for _, m := range regexp.MustCompile(`with (\d+) members`).FindAllStringSubmatch(screenOf(t, "run", "app.toml", "--format", "broker-log"), -1) {
			size, _ := strconv.Atoi(m[1])
			sizes = append(sizes, size)
		}
		wantAll(t, screenOf(t, "analyze", "server.log"), fmt.Sprintf(" and %d members, as under", slices.Max(sizes)), "or a higher minimum")
	}
}

// The join phase that the first restart began ends after the second process has exited, and restarts its session.
func TestASessionThatOutlastsItsTimeoutIsExplained(t *testing.T) {
	t.Chdir(t.TempDir())
	const renewed = "The coordinator had restarted that timer at"
	for gap, check := range map[string]func(*testing.T, string, ...string){"30s": wantAll, "2m": wantNone} {
		saveApp(t, underLoad(30), fleetOf("librdkafka", 6, "2s", false),
			eventAt("10m", "rolling-restart", `who = "app"`, "graceful = false", `down = "8s"`, fmt.Sprintf("gap = %q", gap)))
		screen := screenOf(t, "run", "app.toml", "--no-verify")
		wantAll(t, screen, "session.timeout.ms (45s) expired")
		check(t, screen, renewed)
	}
}

func TestReproduceSaysWhatItsTableAssumesOfRestarts(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(45), fleetOf("kafka-go", 5, "1s", false),
		eventAt("8m", "crash-loop", `who = "app-4"`, `up = "70s"`, `until = "18m"`)+eventAt("28m", "drop", `who = "app-1"`, `for = "70s"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "loop.toml"), "That consumer may have been paused or unreachable.")

	saveLog(t, underLoad(30), fleetOf("librdkafka", 6, "2s", false),
		eventAt("10m", "rolling-restart", `who = "app"`, "graceful = false", `down = "8s"`, `gap = "30s"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "deployment.toml"), "static membership, if IDs stay")
}

func TestAShorterSessionIsNoAdviceForStaticMembersThatReturnLate(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"streams", "java", "librdkafka"} {
		saveLog(t, underLoad(25), fleetOf(client, 4, "20s", true)+"\npod = { kind = \"statefulset\", scheduling = \"50s\" }",
			eventAt("10m", "rollout", `who = "app"`, `kind = "statefulset"`))
		screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
		wantAll(t, screen, "estart static members well within session.timeout.ms")
		wantNone(t, screen, "Try A session.timeout.ms=20000")
	}
}

// The rollout kills the hung pod, and the rebalance then waits for its session.
func TestALongerSessionForAPauseWaitsUntilAHangIsFixed(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(45), fleetOf("spring", 6, "15s", false)+"\npod.kind = \"deployment\"",
		eventAt("10m", "stall", `who = "app-2"`, `for = "8m"`)+eventAt("11m", "rollout", `who = "app"`, `kind = "deployment"`)+
			eventAt("35m", "pause", `who = "any(app)"`, `for = "55s"`))
	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "until then, do not apply the change below", "session.timeout.ms=90000", "compared with the recommendation")
	wantNone(t, screen, "--apply")
}

func TestTuneNamesAHarmThatIsNoDowntime(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(20)+"\nbrokers = { count = 3, load = \"80s\" }", fleetOf("java", 4, "0s", false),
		eventAt("10m", "broker-restart", `broker = "coordinator(app)"`, `down = "5m"`, "graceful = false"))
	wantAll(t, screenOf(t, "tune", "app.toml"), "FIX THE CAUSE", "In the scenario, app had no coordinator for 1m2")
}

func TestTheOutageOfAFailoverIncludesTheWholeLoad(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	outage := regexp.MustCompile(`Outage in a coordinator failover (\S+)`)
	for _, load := range []time.Duration{70 * time.Second, 3 * time.Minute} {
		saveApp(t, underLoad(20)+fmt.Sprintf("\nbrokers = { count = 3, load = %q }", load), fleetOf("sarama", 3, "0s", false),
			eventAt("5m", "broker-restart", `broker = "coordinator(app)"`, `down = "5m"`, "graceful = false"))
		text := outage.FindStringSubmatch(screenOf(t, "tune", "app.toml", "--verbose"))[1]
		if got, err := time.ParseDuration(text); err != nil || got < load {
			t.Errorf("with a load of %v, the outage is %s", load, text)
		}
	}
}

func TestAddedPartitionsCountInTheDowntimePerPartition(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(25), fleetOf("kafka-go", 4, "0s", false), eventAt("5m", "partitions", `topic = "t"`, "count = 24"))
	if screen := screenOf(t, "tune", "app.toml"); !regexp.MustCompile(`in an average run (9m5|10m0)`).MatchString(screen) {
		t.Errorf("half of the partitions wait 20m, so want about 10m in\n%s", screen)
	}
}

func TestRunShowsTheCureOfASecondFaultBeforeATradeOff(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"35m\"\ntopic = [{ name = \"t\", partitions = 30, rate = \"900/s\" }]",
		fleetOf("librdkafka", 5, "0s", false)+"\nconfig.group.protocol = \"consumer\"",
		eventAt("7m", "drop", `who = ["app-1", "app-2"]`, `for = "70s"`)+eventAt("17m", "slow-revoke", `who = "app-4"`, `for = "3m"`)+
			eventAt("18m", "scale", `who = "app"`, "to = 8"))
	wantAll(t, screenOf(t, "run", "app.toml"), "Fix the network fault", "A) limit callbacks to 1s", "--set-b event.2.for=1s")
}

func TestAPartialRunOfAnAutoscaledGroupAdvisesNoFixForALesserFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"45m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"250/s\" }]", fleetOf("kafka-python", 3, "4s", false)+`
per-record = "10ms"
on-assign = "8s"
pod.kind = "deployment"
autoscaler = { min = 2, max = 12, lag = 200, stabilization = "30s" }`, "")
	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "NOT FULLY REPRODUCED", "If it is an autoscaler", "Move slow work out of the rebalance callbacks")
	wantNone(t, screen, "Try A", "Find the fault")
}
