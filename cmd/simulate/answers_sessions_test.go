package main

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"simulate/internal/testenv"
)

var (
	sessionOption = regexp.MustCompile(`[A-C]\) session\.timeout\.ms=(\w+) `)
	safeSession   = regexp.MustCompile(`session\.timeout\.ms (?:\w+ ){1,2}(\w+) to 5m `)
)

func durationIn(t *testing.T, pattern *regexp.Regexp, screen string) time.Duration {
	t.Helper()
	match := pattern.FindStringSubmatch(screen)
	if match == nil {
		t.Fatalf("want %s in\n%s", pattern, screen)
	}
	d, err := time.ParseDuration(match[1])
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// How short a session timeout can be depends on whether the client replaces a connection that loses packets.
func TestRunAndTuneShortenTheSessionAlike(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	events := eventAt("4m", "kill", `who = "app-3"`) + eventAt("9m", "pause", `who = "app-1"`, `for = "5s"`)
	for _, client := range []string{"librdkafka", "java", "spring", "kafka-python", "aiokafka", "sarama", "franz-go"} {
		for _, floor := range []string{"10s", "16s"} {
			saveApp(t, fmt.Sprintf("%s\ntune.floor.drop = %q", twelveMinutes, floor),
				fmt.Sprintf("client = %q\ncount = 4\nconfig.session.timeout.ms = 60000", client), events)
			advised := durationIn(t, sessionOption, screenOf(t, "run", "app.toml"))
			if safe := durationIn(t, safeSession, screenOf(t, "tune", "app.toml")); advised != safe {
				t.Errorf("%s with a floor of %s: run advises %v, and the safe range starts at %v", client, floor, advised, safe)
			}
		}
	}
}

// The session timeout against lost packets holds if they are lost for longer, whatever the phase of the heartbeats.
func TestTheSessionForADropOutlastsALongerOne(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range testenv.Sample([]string{"librdkafka", "kafkajs", "java", "kafka-python", "aiokafka", "sarama", "franz-go"}) {
		for _, length := range []time.Duration{15 * time.Second, 20 * time.Second, 25 * time.Second, 30 * time.Second} {
			saveApp(t, twelveMinutes, fmt.Sprintf("client = %q\ncount = 4\nconfig.session.timeout.ms = 10000", client),
				eventAt("1m", "drop", `who = "app-3"`, fmt.Sprintf("for = %q", length), `every = "100700ms"`, "times = 6"))
			advised := durationIn(t, sessionOption, screenOf(t, "run", "app.toml"))
			screen := screenOf(t, "run", "app.toml", "--no-verify", "--set", fmt.Sprint("event.1.for=", length*5/4),
				"--set", fmt.Sprint("fleet.app.config.session.timeout.ms=", advised))
			wantAll(t, screen, "; 0 healthy evictions")
		}
	}
}

// kafkajs needs a longer session timeout for the safety floor, but the group would then wait that long for the stalled member.
func TestTuneHoldsBackASessionTimeoutThatProlongsTheCause(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, stall := range testenv.Sample([]string{"92s", "2m", "3m"}) {
		saveApp(t, twelveMinutes, "client = \"kafkajs\"\ncount = 5",
			eventAt("107s", "stall", `who = "app-4"`, fmt.Sprintf("for = %q", stall))+eventAt("115s", "scale", `who = "app"`, "to = 6"))
		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, "do not apply the change below")
		wantNone(t, screen, "--apply")
	}
}
