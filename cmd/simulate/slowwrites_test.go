package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func loadedCluster(rate string) string {
	return fmt.Sprintf("duration = \"10m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 12, rate = %q }]", rate)
}

func writesTimeOut(seconds int) string {
	return eventAt("2m", "slow-append", `append = "8s"`, fmt.Sprintf("for = \"%ds\"", seconds))
}

// Its claims end with the Fetch in flight, although failing commits keep the connection busy.
func TestSaramaClosesWhileItsCommitsTimeOut(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale(2, 8) {
		events := writesTimeOut(360) + eventAt(fmt.Sprintf("%ds", 150+7*seed), "stop", `who = "app-2"`)
		saveLog(t, loadedCluster(fmt.Sprintf("%d/s", 20+40*seed)), fleetOf("sarama", 2+seed, "0s", false), events)

		screen := screenOf(t, "run", "app.toml", "--no-verify", "--verbose")

		if !strings.Contains(screen, "Left app-2 at 3m") && !strings.Contains(screen, "Left app-2 at 4m") {
			t.Errorf("seed %d: app-2 does not leave before the writes recover:\n%s", seed, screen)
		}
	}
}

// Every client gives up its last commit after some time, so no shutdown may last as long as the brokers' fault.
func TestAShutdownDoesNotWaitForTheWritesToRecover(t *testing.T) {
	t.Chdir(t.TempDir())
	faults := []string{
		writesTimeOut(420),
		eventAt("2m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "7m"`),
		eventAt("2m", "fail-append", `error = "NOT_LEADER_OR_FOLLOWER"`, `for = "7m"`),
	}
	const oneLeft = "[[expect]]\nthat = \"members(app) <= 1\"\nat = \"8m\"\n"
	for _, client := range []string{"java", "librdkafka", "franz-go", "sarama", "kafkajs", "kafka-python", "kafka-go", "aiokafka"} {
		for i, fault := range faults[:testenv.Scale(1, len(faults))] {
			events := fault + eventAt("3m", "stop", `who = "app-2"`) + oneLeft
			saveApp(t, "kafka = \"3\"\n"+loadedCluster("20/s"), fleetOf(client, 2, "0s", false), events)

			if screen, err := simulate("check", "app.toml"); err != nil {
				t.Errorf("%s, fault %d: %s", client, i, screen)
			}
		}
	}
}

func TestReproduceRepeatsWritesThatTimeOut(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for seed := range uint64(8) {
		r := rand.New(rand.NewPCG(seed, 40))
		size := 2 + r.IntN(5)
		events := writesTimeOut(90+r.IntN(60)) + eventAt(fmt.Sprintf("%ds", 122+r.IntN(18)), "scale", `who = "app"`, fmt.Sprint("to = ", size+1))
		saveLog(t, loadedCluster("20/s"), fleetOf([]string{"aiokafka", "sarama"}[seed%2], size, "0s", false), events)

		if a := answerTo(t, "server.log"); a.incidents != 1 || !a.startsWithFixes("repair-offsets-topic") {
			t.Errorf("seed %d: want one incident of the brokers, got %+v", seed, a)
		}
		if answer, scenario := reproduced(t); answer.Verdict != "reproduced" || !strings.Contains(scenario, "slow-append") {
			t.Errorf("seed %d: the verdict is %s for\n%s", seed, answer.Verdict, scenario)
		}
	}
}

func TestLeavesDuringFailedWritesAreNoRoutineDeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	head := "seed = 40000133\nduration = \"283s\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 6, rate = \"3/s\" }]"
	fleet := fleetOf("kafkajs", 6, "0s", false) + "\nper-record = \"67ms\"\nconfig.session.timeout.ms = 10000\nconfig.heartbeat.interval.ms = 2000"
	saveLog(t, head, fleet, eventAt("102s", "slow-append", `append = "7s"`, `for = "76s"`)+eventAt("110s", "scale", `who = "app"`, "to = 7"))

	if a := answerTo(t, "server.log"); a.incidents != 1 || strings.Contains(a.screen, "Deployment or shutdown") {
		t.Errorf("want only the failed writes, got %s", a.screen)
	}
}

// Under the classic protocol, it is the subscription by name that keeps retrying its commit.
func TestADeletedTopicExplainsItsEvictions(t *testing.T) {
	t.Chdir(t.TempDir())
	const fix = "emove a topic from every subscription before you delete it"
	head := "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"20/s\" }]"
	saveLog(t, head, fleetOf("java", 4, "0s", false), eventAt("5m", "delete-topic", `topic = "t"`))

	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "STUCK REBALANCE", "could not commit its offsets", fix)
	wantAll(t, screenOf(t, "analyze", "server.log"), "What would confirm it deleted topic", fix)
}

func TestRunSaysThatDowntimeOmitsTheCommitBeforeARejoin(t *testing.T) {
	t.Chdir(t.TempDir())
	events := eventAt("2m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "3m"`) + eventAt("150s", "scale", `who = "app"`, "to = 4")
	for assignor, stops := range map[string]bool{"range": true, "cooperative-sticky": false} {
		saveLog(t, loadedCluster("20/s"), fleetOf("java", 3, "0s", false)+fmt.Sprintf("\nconfig.partition.assignment.strategy = %q", assignor), events)

		if screen := screenOf(t, "run", "app.toml", "--no-verify"); strings.Contains(screen, "the downtime is understated") != stops {
			t.Errorf("%s: %s", assignor, screen)
		}
	}
}

func TestRetriedJoinsPointToSlowWrites(t *testing.T) {
	t.Chdir(t.TempDir())
	const fleet, retried = "count = 5\nconfig.group.protocol = \"consumer\"\nconfig.max.poll.interval.ms = 60000", "repeated its join"
	const head = "seed = 57000216\nduration = \"6m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 10 }]"
	join := eventAt("124s", "scale", `who = "app"`, "to = 6")
	saveLog(t, head, fleet, eventAt("2m", "slow-append", `append = "7s"`, `for = "63s"`)+join)
	wantAll(t, screenOf(t, "analyze", "server.log"), retried, "slow offset commits commit-latency-max", "slow revoke callback")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "rule out slow offset commits", "commits were fast")

	saveLog(t, head, fleet, eventAt("2m", "slow-revoke", `who = "app"`, `for = "90s"`)+join)
	wantNone(t, screenOf(t, "analyze", "server.log"), retried)
}
