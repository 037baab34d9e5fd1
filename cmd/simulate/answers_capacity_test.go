package main

import (
	"regexp"
	"testing"

	"simulate/internal/testenv"
)

const busyTopic = "duration = \"5m\"\nnetwork.latency = \"5ms\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"360/s\" }]"

func TestTheAdvisedConsumersKeepUp(t *testing.T) {
	advised := regexp.MustCompile(`need at least (\d+) consumers to catch up, not 3\.`)
	for _, c := range testenv.Sample([]struct{ client, cost string }{
		{"java", "processing = \"100ms\"\nconfig.max.poll.records = 10"},
		{"librdkafka", `processing = "10ms"`},
		{"kafkajs", `processing = "10ms"`},
		{"kafka-go", "processing = \"10ms\"\nconfig.CommitInterval = \"1s\""},
		{"spring", `config.idle-between-polls = "5s"`},
		{"spring", `config.ack-mode = "record"`},
	}) {
		t.Run(c.client+c.cost, func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveApp(t, busyTopic, fleetOf(c.client, 3, "0s", false)+"\nper-record = \"10ms\"\n"+c.cost, "")
			screen := screenOf(t, "run", "app.toml", "--no-verify")
			count := advised.FindStringSubmatch(screen)
			if count == nil {
				t.Fatal(screen)
			}
			wantAll(t, screenOf(t, "run", "app.toml", "--no-verify", "--set", "fleet.app.count="+count[1]), "OK: ")
		})
	}
}

func TestACostThatRunsOmitIsStated(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, busyTopic, fleetOf("kafka-go", 3, "0s", false)+"\nper-record = \"1ms\"", "")
	wantAll(t, screenOf(t, "run", "app.toml"), "POSSIBLE OVERLOAD", "Set CommitInterval")
	wantAll(t, screenOf(t, "check", "app.toml"), "Set CommitInterval")
	wantAll(t, screenOf(t, "run", "app.toml", "--set", "fleet.app.config.CommitInterval=1s"), "OK: ")

	saveApp(t, busyTopic, "count = 3\nper-record = \"6.5ms\"\npauses = { every = \"3s\", for = \"1s\" }", "")
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "% of the time", "possible overload")
}

func TestTuneDefersATimeoutThatWorsensTheCause(t *testing.T) {
	testenv.Long(t)
	for _, client := range []string{"kafka-python-2.0", "java-2.0"} { // neither has static membership
		t.Chdir(t.TempDir())
		saveApp(t, halfAnHour, fleetOf(client, 6, "0s", false),
			eventAt("10m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "20s"`))
		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, "FIX THE CAUSE", "until then, do not apply")
		wantNone(t, screen, "--apply")
	}
}
