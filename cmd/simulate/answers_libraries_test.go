package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestDynamicMembershipAloneIsNoFixForStreams(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, ids := range []string{`pod.kind = "deployment"`, `instance-ids = "random"`} {
		saveApp(t, twelveMinutes, fleetOf("streams", 4, "5s", true)+"\n"+ids, "")
		screen := flatOutput("lint", "app.toml")

		wantAll(t, screen, "dynamic membership that leaves the group on close")
		wantNone(t, screen, "static=false")
		wantAll(t, flatOutput("lint", "app.toml", "--set", "fleet.app.client=java"), "static=false")
	}
}

func TestTuneNamesNoPollIntervalThatTheLibraryLacks(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"sarama", "kafka-go", "franz-go"} {
		saveApp(t, twelveMinutes, fleetOf(client, 4, "0s", false), eventAt("3m", "stall", `who = "app-3"`, `for = "2h"`))
		screen := screenOf(t, "tune", "app.toml", "-q", "--verbose")

		wantAll(t, screen, "Stall (app-3)")
		wantNone(t, screen, "shorter poll interval")
	}
}

func TestAGuessedLibraryIsNamedBesideItsNetworkColumn(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("kafka-python-2.0", 4, "0s", false),
		eventAt("4m", "drop", `who = "app-2"`, `for = "15s"`, `every = "4m"`, "times = 2"))

	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "If network", "hold only for kafka-go")
}

func TestTheFixForARefusedRestartEndsTheError(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "librdkafka"} {
		saveApp(t, twelveMinutes, fleetOf(client, 4, "4s", true)+"\npod.kind = \"statefulset\"\nconfig.group.protocol = \"consumer\"",
			eventAt("7m", "kill", `who = "app-2"`))

		wantAll(t, screenOf(t, "run", "app.toml"), "UNRELEASED_INSTANCE_ID", "fleet.app.static=false")
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "is not refused after a crash")
	}
}

func TestStreamsThreadsAreNotSaidToBeKilled(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("streams", 4, "20s", false)+"\npod = {}", eventAt("5m", "rollout", `who = "app"`, `kind = "statefulset"`))
	log, err := os.ReadFile("server.log")
	if err != nil {
		t.Fatal(err)
	}
	log = regexp.MustCompile(`app-(\d)-`).ReplaceAll(log, []byte("app-p$1-StreamThread-1-consumer-"))
	if err := os.WriteFile("server.log", log, 0o600); err != nil {
		t.Fatal(err)
	}

	screen := flatOutput("analyze", "server.log")
	wantAll(t, screen, "Streams does not leave on close")
	wantNone(t, screen, "before they closed")
}

func TestLintCountsTheAssignCallbackInARejoin(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"aiokafka", "sarama", "franz-go", "kafkajs", "kafka-go"} {
		for _, assign := range []string{"1s", "50s"} {
			fleet := fleetOf(client, 3, "0s", false) + fmt.Sprintf("\non-assign = %q\nconfig.rebalance.timeout.ms = 30000", assign)
			saveApp(t, twelveMinutes, fleet, eventAt("2m", "scale", `who = "app"`, "to = 4")+eventAt("132s", "scale", `who = "app"`, "to = 5"))

			warns := strings.Contains(flatOutput("lint", "app.toml"), "with on-assign")
			if evicts := !strings.Contains(flatOutput("run", "app.toml", "--no-verify"), " 0 healthy evictions"); warns != evicts {
				t.Errorf("%s, %s: lint warns %v, the run evicts %v", client, assign, warns, evicts)
			}
		}
	}
}

func TestAVolumeIsOnlyTheFirstStepForStreams(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, loadedCluster("5/s"), fleetOf("streams-3.9", 4, "15s", false)+"\npod.kind = \"deployment\"\nconfig.restore-time = \"20s\"",
		eventAt("3m", "rollout", `who = "app"`, `kind = "deployment"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "a StatefulSet with volumes", "test static membership next")
	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), `try "a StatefulSet with volumes" first`, "test static membership next")
}

func TestTheNextCommandDoesNotWaitOutAnOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"aiokafka", "sarama"} {
		saveApp(t, twelveMinutes, fleetOf(client, 6, "0s", false), eventAt("3m", "drop", `who = "app-2"`, `for = "90s"`))

		screen := screenOf(t, "run", "app.toml")
		wantAll(t, screen, "Fix the network fault")
		wantNone(t, screen, "--set-b")
	}
}

func TestProbingRebalancesHaveOneFix(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"55m\"\ntopic = [{ name = \"t\", partitions = 12 }]",
		fleetOf("streams", 3, "0s", false)+"\nconfig.restore-time = \"3m\"", eventAt("6m", "scale", `who = "app"`, "to = 5"))

	wantAll(t, flatOutput("analyze", "server.log"), "Wait for the warm-up replicas")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "Wait for the warm-up replicas")
}

// The catalogue has no words for a fix that a client lacks, which must leave no gap in a sentence.
func TestEveryFixOfLintIsAWholeSentence(t *testing.T) {
	t.Chdir(t.TempDir())
	gap := regexp.MustCompile(`Fix: ([,;]|--set)|, or ([,;]|--set)`)
	events := eventAt("7m", "stall", `who = "app"`, `for = "6m"`) + eventAt("15m", "rollout", `who = "app"`, `kind = "deployment"`)
	for _, client := range []string{
		"java", "spring", "streams", "librdkafka", "franz-go", "sarama", "kafkajs", "kafka-python", "kafka-go", "aiokafka",
	} {
		for _, work := range []string{`per-record = "40ms"`, `per-record = "800ms"`, `on-revoke = "6m"`} {
			fleet := fleetOf(client, 5, "0s", false) + "\npod.kind = \"deployment\"\n" + work
			if client == "kafkajs" {
				fleet += "\nconfig.eachBatch = true"
			}
			saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 10, rate = \"2/s\" }]", fleet, events)

			if screen := flatOutput("lint", "app.toml"); gap.MatchString(screen) || !strings.Contains(screen, " in 1 file") {
				t.Errorf("%s, %s: %s", client, work, screen)
			}
		}
	}
}
