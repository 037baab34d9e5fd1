package main

import (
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
