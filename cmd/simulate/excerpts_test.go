package main

import (
	"fmt"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// keepFrom removes the lines of the log before the first one that has a text.
func keepFrom(t *testing.T, text string) {
	t.Helper()
	editLog(t, func(log string) string { return log[strings.LastIndexByte(log[:strings.Index(log, text)], '\n')+1:] })
}

func TestALogThatBeginsInARebalanceAsksForEarlierLines(t *testing.T) {
	t.Chdir(t.TempDir())
	events := eventAt("10m", "stall", `who = "app-3"`, `for = "8m"`) + eventAt("11m", "scale", `who = "app"`, "to = 6")
	saveLog(t, halfHour, fleetOf("java", 5, "0s", false), events)
	wantNone(t, screenOf(t, "analyze", "server.log"), "begins during a rebalance")
	keepFrom(t, "has left group")
	wantAll(t, screenOf(t, "analyze", "server.log"), "Earlier lines: the log begins during a rebalance")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "add the earlier lines")
}

func TestAnAutoscalerIsRecognisedUnderTheConsumerProtocol(t *testing.T) {
	t.Chdir(t.TempDir())
	var swings, stalls, job, rollouts string
	for minute := 5; minute < 25; minute += 7 {
		at, later := fmt.Sprintf("%dm", minute), fmt.Sprintf("%dm", minute+3)
		swings += eventAt(at, "scale", `who = "app"`, "to = 8") + eventAt(later, "scale", `who = "app"`, "to = 3")
		job += eventAt(at, "stop", `who = "app"`) + eventAt(later, "start", `who = "app"`)
		rollouts += eventAt(at, "rollout", `who = "app"`, `kind = "deployment"`, `max-surge = "100%"`, "max-unavailable = 0", `min-ready = "70s"`)
		stalls += eventAt(at, "stall", `who = ["app-1", "app-2"]`, `for = "390s"`)
	}
	for _, client := range []string{"java", "librdkafka", "franz-go"} {
		saveLog(t, halfHour, fleetOf(client, 3, "0s", false)+withKIP848, swings)
		wantAll(t, screenOf(t, "analyze", "server.log"), "as under an autoscaler")
		keepFrom(t, "00:05:0")
		wantAll(t, screenOf(t, "analyze", "server.log"), "as under an autoscaler")
		for _, events := range []string{stalls, job, rollouts} {
			saveLog(t, halfHour, fleetOf(client, 3, "0s", false)+"\npod = {}"+withKIP848, events)
			wantNone(t, screenOf(t, "analyze", "server.log"), "as under an autoscaler")
		}
	}
}

func TestAssumedShutdownsOfOneConsumerAreNoDeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	stalls := eventAt("6m", "stall", `who = "app-2"`, `for = "6m"`, `every = "7m"`, "times = 3")
	saveLog(t, halfHour, fleetOf("librdkafka", 4, "0s", false), stalls)
	keepFrom(t, "has left group")
	screen := flatOutput("reproduce", "server.log", "--assume", "deployment", "-o", "r.toml")
	wantAll(t, screen, "this is no deployment", "find what keeps restarting")
	wantNone(t, screen, "needs no fix")
}

// After a quiet period, the log of an incident lacks the group's startup. That must not change what is rebuilt.
func TestAnIncidentIsReproducedWithoutTheStartup(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for fault, who := range map[string]string{"stall": "app-2", "slow-revoke": "app-3", "slow-assign": "app-1"} {
		for _, minute := range []int{5, 25} {
			events := eventAt(fmt.Sprintf("%dm", minute), fault, fmt.Sprintf("who = %q", who), `for = "50s"`) +
				eventAt(fmt.Sprintf("%dm10s", minute), "scale", `who = "app"`, "to = 5")
			saveLog(t, halfHour, fleetOf("java", 4, "0s", false), events)
			screen := flatOutput("reproduce", "server.log", "-o", t.TempDir()+"/r.toml")
			wantAll(t, screen, "REPRODUCED: slow", "cooperative-sticky")
			wantNone(t, screen, "NOT FULLY")
		}
	}
}

func TestAPlannedStopIsNoEndOfAnEarlierPollTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	events := eventAt("3m", "stall", `who = "app"`, `for = "6m"`) + eventAt("20m", "stop", `who = "app"`) + eventAt("3h", "start", `who = "app"`)
	saveLog(t, strings.Replace(halfHour, "30m", "190m", 1), fleetOf("java", 1, "0s", false), events)
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "REPRODUCED: slow processing")
}

func TestAnOutageAfterAPollTimeoutIsOneIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, minutes := range []int{12, 22, 60} {
		stall := eventAt("2m", "stall", `who = "app"`, fmt.Sprintf(`for = "%dm"`, minutes))
		saveLog(t, strings.Replace(halfHour, "30m", "70m", 1), fleetOf("java", 1, "0s", false), stall)
		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "POLL TIMEOUT", "and was empty for")
		wantNone(t, screen, "Normal startup")
	}
}

// Whether a replacement joins just before or just after the eviction must not split a deployment.
func TestADeploymentWithoutCloseIsOneIncidentAtAnyRestartTime(t *testing.T) {
	t.Chdir(t.TempDir())
	for down := 6; down <= 12; down++ {
		rolling := eventAt("20m", "rolling-restart", `who = "app"`, fmt.Sprintf(`down = "%ds"`, down), `gap = "20s"`, "graceful = false")
		saveLog(t, halfHour, fleetOf("sarama", 7, "0s", false), rolling)
		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "lost 7 members", "What would confirm it restart without LeaveGroup")
		wantNone(t, screen, "Other incidents")
	}
}

func TestKillsInTurnAreADeploymentIfEveryReplacementJoinsEarly(t *testing.T) {
	t.Chdir(t.TempDir())
	rolling := eventAt("20m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "40s"`, "graceful = false")
	saveLog(t, halfHour, fleetOf("kafka-go", 6, "0s", false), rolling)
	wantAll(t, screenOf(t, "analyze", "server.log"), "looks like a deployment")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "Try A Close the consumer")
	lint := flatOutput("lint", "app.toml")
	wantAll(t, lint, "leave the group on shutdown")
	wantNone(t, lint, "static membership")

	loop := eventAt("20m", "crash-loop", `who = "app-2"`, `up = "40s"`, `down = "5s"`)
	saveLog(t, halfHour, fleetOf("kafka-go", 4, "0s", false), loop)
	wantNone(t, screenOf(t, "analyze", "server.log"), "looks like a deployment")
}
