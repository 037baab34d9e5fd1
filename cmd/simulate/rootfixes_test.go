package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func wantNone(t *testing.T, screen string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(screen, part) {
			t.Errorf("do not want %q in\n%s", part, screen)
		}
	}
}

// triedFix returns the ID of the option that run advises for app.toml, or "".
func triedFix(t *testing.T) string {
	t.Helper()
	for _, g := range decoded[runAnswer](t, "run", "app.toml", "--format", "json").Advice.Groups {
		if g.Try != nil {
			return g.Options[*g.Try].ID
		}
	}
	return ""
}

func lagScaled(client string, rate, most, minutes int) (head, fleet string) {
	return fmt.Sprintf("duration = \"%dm\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"%d/s\" }]", minutes, rate),
		fleetOf(client, 4, "5s", false) + "\nper-record = \"40ms\"\npod.kind = \"deployment\"\n" +
			fmt.Sprintf("autoscaler = { min = 1, max = %d, lag = 500, stabilization = \"30s\" }", most)
}

// An autoscaler that follows the lag swings if its minimum cannot carry the load. The answer must not depend on the phase
// in which the run ends.
func TestSwingingAutoscalerIsNoOverload(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](2, 6) {
		r := rand.New(rand.NewPCG(seed, 35))
		head, fleet := lagScaled([]string{"librdkafka", "franz-go"}[seed%2], 60+r.IntN(40), 12, 20+r.IntN(10))
		saveLog(t, head, fleet, "")
		wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "No timeout can fix that")
		if id := triedFix(t); id != "raise-min-replicas" {
			t.Errorf("run advises %q for\n%s\n%s", id, head, fleet)
		}
	}
	head, fleet := lagScaled("librdkafka", 150, 4, 20)
	saveLog(t, head, fleet, "")
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "LAG GROWING", "need at least 8 consumers to catch up, not 4")
}

func TestStreamsDeploymentKeepsItsState(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("streams", 4, "10s", false)+"\nconfig.restore-time = \"3m\"", rolloutOf("deployment"))
	if id := triedFix(t); id != "persist-state" {
		t.Errorf("run advises %q", id)
	}
	wantAll(t, screenOf(t, "reproduce", "server.log", "--client", "streams", "--set", "restore-time=3m", "-o", "incident.toml"),
		"Keep the state directory on a persistent volume")
}

// Under KIP-848, a crashed static member keeps its instance ID. A quick restart is refused, so it is no fix.
func TestStaticCrashUnderTheConsumerProtocol(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("librdkafka", 4, "4s", true) + "\nconfig.group.protocol = \"consumer\"\n"
	const pod, who = `pod.kind = "statefulset"`, `who = "app-3"`
	for _, c := range []struct{ pod, event, headline string }{
		{pod, eventAt("5m", "kill", who, `every = "90s"`, `until = "25m"`), "CRASH LOOP"},
		{pod, eventAt("5m", "kill", who), "CONSUMER FAILED"},
		{"", eventAt("5m", "restart", who, "graceful = false", `down = "2m"`), "CONSUMER LOST"},
	} {
		saveLog(t, halfHour, fleet+c.pod, c.event)
		screen := screenOf(t, "run", "app.toml", "--no-verify", "--verbose")
		wantAll(t, screen, c.headline, "Find why the process died")
		wantNone(t, screen+screenOf(t, "analyze", "server.log", "--verbose"), "Restart static members well within")
		wantNone(t, screen, "keep restarting")
	}
}

func TestStallEndsWhenItsProcessExits(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("java", 4, "0s", false), eventAt("5m", "stall", `who = "app-2"`, `for = "12m"`)+
		eventAt("6m", "stop", `who = "app-1"`)+eventAt("8m", "kill", `who = "app-2"`))
	screen := screenOf(t, "explain", "app.toml")
	wantAll(t, screen, "app-2 did not poll from 5m", "until it exited it")
	wantNone(t, screen, "(12m)")
}
