package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// screenOf returns a command's output on one line.
func screenOf(t *testing.T, args ...string) string {
	t.Helper()
	text, err := simulate(args...)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(text), " ")
}

func TestAScaleDownAfterADeploymentIsNoFailedDeployment(t *testing.T) {
	deployment := eventAt("2m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "15s"`)
	for _, client := range []string{"java", "sarama"} {
		log := brokerLog(t, fleetOf(client, 8, "2s", false), "", deployment+eventAt("14m", "scale", `who = "app"`, "to = 3"))
		if a := answerTo(t, log); strings.Contains(a.screen, "shrank") || a.Verdict == "frequent-rebalances" {
			t.Errorf("%s: %s", client, a.screen)
		}
	}
}

func TestOneCycleOfAnAutoscalerIsRoutine(t *testing.T) {
	const cycle = `{ at = "%dm", members = 8 }, { at = "%dm", members = 3 }`
	for demand, want := range map[string]string{
		fmt.Sprintf(cycle, 4, 10):                                    "OK:",
		fmt.Sprintf(cycle+", "+cycle+", "+cycle, 2, 4, 7, 9, 12, 14): "FREQUENT REBALANCES:",
	} {
		keys := fleetOf("java", 3, "2s", false) + "\npod.kind = \"deployment\"\n" +
			`autoscaler = { min = 3, max = 9, stabilization = "30s", demand = [{ at = "0s", members = 3 }, ` + demand + "] }"
		log := brokerLog(t, keys, "", eventAt("6m", "rollout", `who = "app"`, `kind = "deployment"`))
		if got := screenOf(t, "run", strings.TrimSuffix(log, ".log"), "--no-verify"); !strings.HasPrefix(got, want) {
			t.Errorf("%s: want %s, got %s", demand, want, got)
		}
	}
}

// The members stall one after another and leave without a reason, as in a deployment.
func TestStallsInTurnAreNoDeployment(t *testing.T) {
	events := ""
	for i := range 5 {
		events += eventAt(fmt.Sprintf("%ds", 360+45*i), "stall", fmt.Sprintf(`who = "app-%d"`, i+1), `for = "150s"`)
	}
	log := brokerLog(t, fleetOf("kafka-python", 5, "2s", false), "max.poll.interval.ms = 120000", events)
	if a := answerTo(t, log); strings.Contains(a.screen, "Routine") {
		t.Errorf("analyze: %s", a.screen)
	}
	// A session timeout above the poll interval raises both, and the poll interval alone does as much.
	got := screenOf(t, "run", strings.TrimSuffix(log, ".log"))
	if _, next, _ := strings.Cut(got, "Next:"); !strings.Contains(got, "session, poll timeout") || strings.Contains(next, "session") {
		t.Errorf("run: %s", got)
	}
}

// A liveness probe restarts each stalled pod, which then leaves gracefully.
func TestRestartsByAProbe(t *testing.T) {
	keys := fleetOf("spring", 4, "25s", false) + "\npod = { kind = \"deployment\", liveness = { initial-delay = \"40s\", poll-within = \"20s\" } }"
	stall := func(at, who string) string { return eventAt(at, "stall", fmt.Sprintf("who = %q", who), `for = "70s"`) }
	join := eventAt("595s", "scale", `who = "app"`, "to = 5")
	log := brokerLog(t, keys, "", stall("2m", "app-1")+stall("4m", "app-1")+stall("6m", "app-1")+stall("610s", "app-2")+join)
	if a := answerTo(t, log); !strings.Contains(a.screen, "app-2 did not rejoin, and the wait ended when it shut down") {
		t.Errorf("analyze: %s", a.screen)
	}
	got := screenOf(t, "reproduce", log, "--budget", "24", "-o", filepath.Join(t.TempDir(), "incident.toml"))
	if !strings.Contains(got, "failed probes") || strings.Contains(got, "static=true") {
		t.Errorf("reproduce: %s", got)
	}
}
