package main

import (
	"fmt"
	"os"
	"testing"

	"simulate/internal/testenv"
)

func TestTheAdviceNamesTheLimitOfAnAutoscaler(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct{ rate, fleet, want string }{
		{"12/h", `autoscaler = { min = 0, max = 4, lag = 1000, cooldown = "1m" }`, "--set-b fleet.app.autoscaler.min=1"},
		{"50/s", `autoscaler = { min = 2, max = 4, lag = 100 }`, "raise the autoscaler's maximum"},
		{"50/s", "on-assign = \"10s\"\nautoscaler = { min = 2, max = 12, lag = 100, stabilization = \"30s\" }", "--set-b fleet.app.autoscaler.min=6"},
	} {
		t.Chdir(t.TempDir())
		head := fmt.Sprintf("duration = \"1h\"\ntopic = [{ name = \"t\", partitions = 12, rate = %q }]", c.rate)
		saveApp(t, head, "count = 2\npod = {}\nper-record = \"100ms\"\n"+c.fleet, "")
		wantAll(t, screenOf(t, "run", "app.toml"), c.want)
	}
}

func TestTuneAgreesWithRunOnWhatNoTimeoutFixes(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"12m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"40/s\" }]", "count = 6\nper-record = \"200ms\"", "")
	wantAll(t, screenOf(t, "tune", "app.toml"), "OVERLOADED", "It takes 12 consumers")
	saveApp(t, halfAnHour, "count = 6\non-assign = \"70s\"", eventAt("5m", "rolling-restart", `who = "app"`, `gap = "2m"`, `down = "10s"`))
	wantAll(t, screenOf(t, "tune", "app.toml"), "FIX THE CAUSE", "Slow callback")
}

func TestAdvisedSessionsAreOnesThatTheClientAccepts(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("kafka-python-2.0", 3, "0s", false) + "\nconfig.request.timeout.ms = 40000"
	saveApp(t, twelveMinutes, fleet, eventAt("5m", "pause", `who = "app-2"`, `for = "15s"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "session.timeout.ms=30s")
	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "session_timeout_ms=30000")
	wantNone(t, screen, "to 5m")
}

func TestAHandlerWithoutRecordsIsUntested(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("kafkajs", 3, "0s", false)+"\nprocessing = \"80s\"", "")
	wantAll(t, screenOf(t, "run", "app.toml"), "The processing time of app has no effect")
}

func TestDiffSaysWhichGroupNeverFormed(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 3", "")
	const refused, accepted = "session.timeout.ms=4s", "session.timeout.ms=45s"
	wantAll(t, flatOutput("diff", "app.toml", "--set", refused, "--set-b", accepted), "never formed in A")
	wantAll(t, flatOutput("diff", "app.toml", "--set-b", refused), "never formed in B")
}

func TestALogOfStaticRestartsDoesNotGiveTheSession(t *testing.T) {
	for _, gap := range testenv.Sample([]string{"20s", "50s", "80s"}) {
		t.Chdir(t.TempDir())
		saveLog(t, halfAnHour, fleetOf("java", 4, "0s", true), eventAt("5m", "rolling-restart", `who = "app"`, `down = "70s"`, `gap = "`+gap+`"`))
		screen := screenOf(t, "reproduce", "server.log", "-o", "found.toml")
		wantAll(t, screen, "REPRODUCED", "session.timeout.ms=45s")
		wantNone(t, screen, "Inferred: session")
	}
}

func TestBystandersOfACooperativeRebalanceHaveNoDowntime(t *testing.T) {
	for _, members := range []int{3, 5, 9} {
		t.Chdir(t.TempDir())
		events := eventAt("5m", "stall", `who = "app-2"`, `for = "7m"`) + eventAt("6m", "scale", `who = "app"`, fmt.Sprint("to = ", members+1))
		saveLog(t, halfAnHour, fleetOf("java", members, "0s", false)+"\nconfig.partition.assignment.strategy = \"cooperative-sticky\"", events)
		wantAll(t, screenOf(t, "analyze", "server.log"), "Impact 5.0 consumer-minutes")
	}
}

func TestStreamsKeysAreTakenOrNamed(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "streams.properties", "application.id=app\nprocessing.guarantee=exactly_once_v2\nacceptable.recovery.lag=9223372036854775807\n")
	screenOf(t, "init", "app.toml", "--from", "streams.properties")
	text, err := os.ReadFile("app.toml")
	if err != nil {
		t.Fatal(err)
	}
	wantAll(t, string(text), "processing.guarantee is not used", "= 9223372036854775807")
}

func TestSmallerBatchesMustCarryTheLoad(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	head := "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 4, rate = \"13/s\" }]"
	saveApp(t, head, "count = 2\nper-record = \"100ms\"\nprocessing = \"15s\"\nconfig.max.poll.interval.ms = 60000", "")
	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "max.poll.interval.ms=")
	wantNone(t, screen, "OVERLOADED", "max.poll.records=")
}

func TestNoAdviceRestsOnTheExactLengthOfADrop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, length := range []string{"54s", "55s", "56s"} {
		saveApp(t, twelveMinutes, fleetOf("librdkafka", 4, "0s", false), eventAt("2m", "drop", `who = "app-2"`, `for = "`+length+`"`))
		wantNone(t, screenOf(t, "tune", "app.toml"), "heartbeat.interval.ms=1000", "KIP-848 Yes")
	}
}

func TestOneMemberThatComesAndGoesMayBeAutoscaled(t *testing.T) {
	t.Chdir(t.TempDir())
	head := "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"20/s\" }]"
	saveLog(t, head, fleetOf("kafka-go", 4, "10s", false),
		eventAt("1m", "scale", `who = "app"`, "to = 5", `every = "3m"`)+eventAt("90s", "scale", `who = "app"`, "to = 4", `every = "3m"`))
	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "this is no deployment", "the autoscaler's events")
	wantNone(t, screen, "deployment or shutdown")
	wantNone(t, screen, "rollout history")
}
