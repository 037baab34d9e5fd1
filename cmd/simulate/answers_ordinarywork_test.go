package main

import (
	"fmt"
	"regexp"
	"testing"

	"simulate/internal/testenv"
)

func TestDiscardedJoinsAreNotTheStartup(t *testing.T) {
	for _, processing := range testenv.Sample([]string{`"2s"`, `"8s"`, `{ p50 = "300ms", p99 = "8s" }`}) {
		for _, static := range []bool{false, true} {
			t.Run(fmt.Sprint(processing, static), func(t *testing.T) {
				t.Chdir(t.TempDir())
				saveLog(t, twelveMinutes, fleetOf("kafka-python", 6, "0s", static)+"\nprocessing = "+processing, "")
				screen := screenOf(t, "run", "app.toml")
				wantAll(t, screen, "ended between two polls", "also follows empty polls", "poll-timeout=")
				wantNone(t, screen, "together")
				wantAll(t, screenOf(t, "analyze", "server.log"), "discarded joins")
			})
		}
	}
}

func TestShortCallbacksCanBeWhatADeploymentCosts(t *testing.T) {
	restarts := eventAt("5m", "rolling-restart", `who = "app"`, `gap = "30s"`, `down = "10s"`)
	for _, client := range testenv.Sample([]string{"java", "librdkafka", "spring", "sarama", "kafka-python"}) {
		for _, callback := range []string{"on-revoke", "on-assign"} {
			t.Run(client+callback, func(t *testing.T) {
				t.Chdir(t.TempDir())
				saveApp(t, halfAnHour, fleetOf(client, 6, "0s", false)+"\n"+callback+` = "6s"`, restarts)
				screen := screenOf(t, "run", "app.toml")
				wantAll(t, screen, "passed in rebalance callbacks", ") limit callbacks to 1s")
				wantNone(t, screen, "readiness")
			})
		}
	}
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, fleetOf("streams-3.9", 6, "0s", false)+"\non-assign = \"3s\"", restarts)
	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "callbacks")
}

func TestALongerGracePeriodIsNotHarmfulToAPodThatWasKilled(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, fleetOf("java", 6, "10s", false)+"\non-revoke = \"45s\"", rolloutOf("deployment"))
	if screen := screenOf(t, "run", "app.toml"); !regexp.MustCompile(`grace period of 1m30s[ \d.]+trade-off`).MatchString(screen) {
		t.Error(screen)
	}
}

func TestRareSlowRecordsNeedATimeoutAndNoConsumers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "30m"
brokers.count = 3
topic = [{ name = "t", partitions = 12, rate = "1/s" }]
[[fleet]]
name = "app"
topics = ["t"]
start.every = "200ms"
count = 6
client = "kafkajs"
per-record = { p50 = "1s", p99 = "35s", cap = "60s" }`)
	saveLogOfApp(t)
	wantNone(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "evictions remain")
	for minutes := 25; minutes <= 40; minutes++ {
		wantAll(t, screenOf(t, "run", "app.toml", "--set", "handlerHeartbeat=3s", "--set", fmt.Sprintf("duration=%dm", minutes)), "OK: ")
	}
}
