package main

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"simulate/internal/testenv"
)

// A full stop leaves a backlog, whose batches exceed the poll interval. Neither kind of leave has a reason in the log.
func TestShutdownsDoNotShortenThePollIntervalThatLaterLeavesShow(t *testing.T) {
	testenv.Long(t)
	draw := rand.New(rand.NewPCG(35, 102))
	for range 4 {
		members, stop := 2+draw.IntN(3), 70+draw.IntN(200)
		t.Run(fmt.Sprint(members, stop), func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveLog(t, "duration = \"55m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"3/s\" }]",
				fleetOf("kafka-python", members, "0s", false)+"\nper-record = \"800ms\"",
				eventAt(fmt.Sprint(stop, "s"), "scale", `who = "app"`, "to = 0")+
					eventAt(fmt.Sprint(stop+840, "s"), "scale", `who = "app"`, fmt.Sprint("to = ", members)))
			screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
			wantAll(t, screen, "five minutes after a rebalance", "max.poll.interval.ms=5m")
			wantNone(t, screen, "Incident 1 of")

			screen = screenOf(t, "reproduce", "server.log", "-o", "r.toml", "--set", "max.poll.interval.ms=5m")
			wantAll(t, screen, ") max.poll.interval.ms=", "(assumes slow-processing)")
		})
	}
}

func TestAGivenSettingRulesOutTheLibrariesThatLackIt(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	crash := eventAt("2m", "kill", `who = "app-1"`)
	saveLog(t, underLoad(5), fleetOf("kafkajs", 3, "0s", false), crash)
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml", "--set", "retries=5"), "client=kafkajs")

	saveLog(t, underLoad(5), fleetOf("kafka-go", 3, "0s", false), crash)
	_, err := simulate("reproduce", "server.log", "-o", "go.toml", "--set", "max.poll.records=5")
	wantAll(t, fmt.Sprint(err), "kafka-go has no such setting", "name yours with --client")
}

// The join and the member's return each need a second round, for which librdkafka gives no reason.
func TestSecondRoundsAroundAPollTimeoutAreNoMetadataChange(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"340s\"\nkafka = \"3\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"2/s\" }]",
		fleetOf("librdkafka", 3, "0s", false)+`
per-record = "61ms"
config.max.poll.interval.ms = 90000
config.partition.assignment.strategy = "cooperative-sticky"`,
		eventAt("123s", "stall", `who = "app-3"`, `for = "91s"`)+eventAt("131s", "scale", `who = "app"`, "to = 4"))
	report := screenOf(t, "analyze", "server.log", "--format", "json")
	wantAll(t, report, "left without giving a reason while a rebalance was waiting")
	wantNone(t, report, `cooperative rebalance)."`) // a finding; the list of all causes keeps the candidate
}

func TestTheLeavesOfAnAutoscalerAreNoFurtherIncidents(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"45m\"\ntopic = [{ name = \"t\", partitions = 30, rate = \"300/s\" }]",
		fleetOf("librdkafka", 4, "2s", false)+`
per-record = "15ms"
on-assign = "6s"
pod = { kind = "deployment" }
autoscaler = { min = 2, max = 20, lag = 500, stabilization = "60s" }`, "")
	screen := flatOutput("analyze", "server.log")
	wantAll(t, screen, "as under an autoscaler", "Scale less often")
	wantNone(t, screen, "Other incidents")
}

func TestShutdownsAloneDoNotReproduceSlowProcessing(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(10), fleetOf("kafka-python", 3, "0s", false),
		eventAt("4m", "scale", `who = "app"`, "to = 0")+eventAt("4m20s", "scale", `who = "app"`, "to = 3"))
	screen := flatOutput("reproduce", "server.log", "-o", "r.toml", "--client", "kafka-python",
		"--set", "max.poll.interval.ms=5m", "--assume", "slow-processing")
	wantAll(t, screen, "NOT REPRODUCED: slow processing (assumed)")
}
