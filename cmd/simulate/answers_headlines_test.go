package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestTuneDoesNotDenyTheOptionThatItOffers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "25m"
topic = [{ name = "t", partitions = 16, rate = "80/s" }]`, fleetOf("streams", 4, "jvm-half-cpu", true)+`
config.restore-time = "40s"
pod = { kind = "statefulset", scheduling = { min = "70s", max = "100s" } }`, eventAt("6m", "rollout", `who = "app"`, `kind = "statefulset"`))

	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, `a restart outlasts the session timeout; try "dynamic, leave on close" first`, "Try dynamic, leave on close")
}

// Only some of the jittered runs evict a member. The harm is the outage.
func TestTuneLeadsWithNoEvictionThatRunLacks(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "20m"
brokers = { count = 3, append = "acks-all" }
topic = [{ name = "t", partitions = 20, rate = "200/s" }]`, fleetOf("kafka-go", 4, "0s", false)+"\nper-record = \"2ms\"",
		eventAt("6m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "3m"`)+eventAt("7m", "scale", `who = "app"`, "to = 5"))

	wantAll(t, screenOf(t, "run", "app.toml"), "; 0 healthy evictions")
	wantAll(t, screenOf(t, "tune", "app.toml"), "FIX THE CAUSE", "some runs also evict healthy consumers")
}

func TestAnalyzeNamesTheSettingThatKeepsTheRecordsOfNewPartitions(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "kafka-python"} {
		saveLog(t, twelveMinutes, fleetOf(client, 4, "0s", false), eventAt("4m", "partitions", `topic = "t"`, "count = 16"))

		wantAll(t, screenOf(t, "analyze", "server.log"), "Fix 1 Set auto.offset.reset=earliest")
	}
}

// A planned change adds almost nothing to an outage in which no assignment can be stored, whichever groups that affects.
func TestFailedWritesOutweighAChangeDuringThem(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 149))
	for i := range testenv.Scale(6, 80) {
		client := []string{"kafka-go", "streams", "java", "sarama", "librdkafka", "kafkajs"}[draw.IntN(6)*(i%2)]
		scope, at := []string{`group = "app"`, ""}[i/2%2], fmt.Sprintf("%ds", 250+draw.IntN(80))
		events := []string{
			eventAt("4m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "4m"`, scope),
			eventAt("4m", "slow-append", `append = "7s"`, `for = "4m"`, scope),
		}[draw.IntN(2)] + []string{
			eventAt(at, "rollout", `who = "app"`, `kind = "statefulset"`),
			eventAt(at, "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "15s"`),
		}[draw.IntN(2)]
		saveApp(t, lightLoad(12), fleetOf(client, 4, "1s", false)+"\npod = {}", events)

		if cause, _, _ := strings.Cut(screenOf(t, "run", "app.toml", "--no-verify"), " Impact "); !strings.Contains(cause, "__consumer_offsets") {
			t.Errorf("%s: %s\nfor\n%s", client, cause, events)
		}
	}
}

func TestAnalyzeShowsEachCoordinatorMoveBesideAnotherIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	move := func(at string, graceful bool) string {
		return eventAt(at, "broker-restart", `broker = "coordinator(app)"`, fmt.Sprintf("graceful = %t", graceful), `down = "1m"`)
	}
	for _, protocol := range []string{"", withKIP848} {
		for moves, want := range map[string]string{
			move("2m", false):                   "2 coordinator move 00:02:",
			move("1m", true) + move("5m", true): "Routine Coordinator move (",
		} {
			saveLog(t, twelveMinutes, fleetOf("java", 4, "0s", false)+protocol, moves+eventAt("9m", "kill", `who = "app-2"`))

			screen := screenOf(t, "analyze", "server.log")
			wantAll(t, screen, "EVICTION", want)
			wantNone(t, screen, "Coordinator move (00:")
		}
	}
}

func TestRunSaysThatDowntimeOmitsTheWaitForCommits(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(12), fleetOf("spring", 3, "0s", false), eventAt("4m", "slow-append", `append = "8s"`, `for = "4m"`))

	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "COMMITS FAILING", "stops processing, which the downtime omits")
}
