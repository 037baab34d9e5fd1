package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/testenv"
)

var (
	predictedWait = regexp.MustCompile(`block the rebalance for up to (\w+)`)
	longestWait   = regexp.MustCompile(`Stuck (?:Once:|\d+ times, up to) ([\w.]+) in`)
)

func TestNoStaleMemberBlocksLongerThanLintSays(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 131))
	for i := range testenv.Scale(18, 200) {
		pause, down := 5+draw.IntN(60), fmt.Sprintf(`down = "%ds"`, 2+draw.IntN(8))
		event := []string{
			eventAt("3m", "rolling-restart", `who = "app"`, "graceful = false", down, fmt.Sprintf(`gap = "%ds"`, pause)),
			eventAt("3m", "restart", `who = "app-2"`, "graceful = false", down, fmt.Sprintf(`every = "%ds"`, 20+pause), "times = 4"),
			eventAt("3m", "crash-loop", `who = "app-2"`, down, fmt.Sprintf(`up = "%ds"`, 10+pause)),
		}[i%3]
		client := []string{"java", "librdkafka", "franz-go", "sarama"}[draw.IntN(4)]
		saveApp(t, twelveMinutes+"\nstuck-after = \"4s\"", fleetOf(client, 6, "8s", false)+"\nconfig.session.timeout.ms = 45000", event)

		predicted := durationIn(t, predictedWait, screenOf(t, "lint", "app.toml"))
		if longest := durationIn(t, longestWait, screenOf(t, "run", "app.toml", "--no-verify")); longest > predicted+time.Second {
			t.Errorf("%s: lint says up to %v, but the group waits %v in\n%s", client, predicted, longest, event)
		}
	}
}

// A later restart or failover gives each client ID one more member. That must not change who replaced whom before.
func TestAnExpiredMemberIsFollowedByTheNextOfItsClientID(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 137))
	for range testenv.Scale(20, 300) {
		kills := func(at string) string {
			return eventAt(at, "rolling-restart", `who = "app"`, "graceful = false",
				fmt.Sprintf("down = \"%ds\"\ngap = \"%ds\"", 2+draw.IntN(8), 8+draw.IntN(40)))
		}
		failover := eventAt("16m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "2m"`)
		client := []string{"kafka-go", "java", "librdkafka", "sarama", "kafkajs"}[draw.IntN(5)]
		events := kills("3m") + []string{failover, kills("16m")}[draw.IntN(2)]
		saveLog(t, strings.Replace(twelveMinutes, "12m", "26m", 1), fleetOf(client, 6, "1s", false), events)

		g := groupIn(t, "server.log")
		for _, f := range g.Faults {
			own := slices.IndexFunc(g.Fleet, func(m incident.Member) bool { return m.ID == f.Member })
			next := slices.IndexFunc(g.Fleet[own+1:], func(m incident.Member) bool { return incident.ClientOf(m.ID) == f.Client })
			if f.Symptom == incident.SymptomExpired && next >= 0 && f.Successor != g.Fleet[own+1+next].ID {
				t.Errorf("%s: %s is followed by %q, want %s, in\n%s", client, f.Member, f.Successor, g.Fleet[own+1+next].ID, events)
				break
			}
		}
	}
}

// groupIn returns the history of the only group in a log.
func groupIn(t *testing.T, path string) *incident.Group {
	t.Helper()
	reader, err := logs.Open([]string{path}, nil, logs.Options{})
	if err != nil {
		t.Fatal(err)
	}
	a, err := incident.Analyze(t.Context(), reader, incident.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return &a.Groups[0]
}

func TestShortRandomPausesDoNotCountAsAScriptedOne(t *testing.T) {
	t.Chdir(t.TempDir())
	for times := 3; times <= 5; times++ {
		saveApp(t, twelveMinutes, fleetOf("java", 4, "0s", false)+"\npauses = \"g1\"\nconfig.session.timeout.ms = 10000",
			eventAt("2m", "pause", `who = "app-2"`, `for = "18s"`, `every = "2m"`, fmt.Sprintf("times = %d", times)))

		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), fmt.Sprintf("app-2 paused %d times", times))
	}
}

// A session timeout that covers only a lesser pause is no advice for a member that was away for minutes.
func TestReproduceOffersNoSessionTimeoutThatTheAbsenceOutlasts(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for first, offered := range map[string]bool{"4m": false, "80s": true} {
		saveLog(t, strings.Replace(twelveMinutes, "12m", "26m", 1), fleetOf("java", 4, "0s", true),
			eventAt("4m", "restart", `who = "app-2"`, "graceful = false", fmt.Sprintf("down = %q", first))+
				eventAt("18m", "pause", `who = "app-4"`, `for = "60s"`))

		screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
		if wantAll(t, screen, "Cause app-2 was evicted", "longer session"); strings.Contains(screen, "swap), or A") != offered {
			t.Errorf("after an absence of %s, want a longer session offered for a pause: %t, in\n%s", first, offered, screen)
		}
	}
}

// A log shows no heartbeats, so the load of the group can be the last sign of a member for hours.
func TestAnExpiryLongAfterAFailoverIsNotItsEffect(t *testing.T) {
	t.Chdir(t.TempDir())
	failover := eventAt("2m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "1m"`)
	for _, scaleUp := range []string{"", eventAt("9m01s", "scale", `who = "app"`, "to = 5")} {
		saveLog(t, twelveMinutes, fleetOf("java", 4, "0s", false), failover+eventAt("9m", "kill", `who = "app-2"`)+scaleUp)

		for _, c := range groupIn(t, "server.log").Causes {
			if c.Kind == incident.CoordinatorMoved && (c.Rebalances > 0 || len(c.Lines) > 1) {
				t.Errorf("with %q, the failover explains %d rebalances and %d lines, want only its own line", scaleUp, c.Rebalances, len(c.Lines))
			}
		}
	}
}

func TestACallbackEndsWithItsProcess(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("java", 6, "jvm", false)+"\non-revoke = \"50s\"", rolloutOf("deployment"))

	screen := screenOf(t, "run", "app.toml", "--no-verify")
	wantAll(t, screen, "in its revoke callback from", "killed when its grace period expired")
	wantNone(t, screen, "callback for 50s")
}
