package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestLintAndRunAgreeOnTheLoadAfterAScaleDown(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, left := range []int{1, 2, 3, 4, 6} { // each can process 50 records a second
		saveApp(t, loadedCluster("180/s"), fleetOf("java", 12, "0s", false)+"\nper-record = \"20ms\"",
			eventAt("2m", "scale", `who = "app"`, fmt.Sprint("to = ", left)))

		linted := strings.Contains(flatOutput("lint", "app.toml"), "load-above-capacity")
		ran := strings.Contains(flatOutput("run", "app.toml", "--no-verify"), "LAG GROWING")
		if want := left < 4; linted != want || ran != want {
			t.Errorf("%d consumers: overload in lint %v, in run %v, want %v", left, linted, ran, want)
		}
	}
}

func TestTuneLeadsWithTheOverloadAfterAScaleDown(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, loadedCluster("90/s"), fleetOf("kafka-python", 8, "0s", false)+"\nper-record = \"50ms\"",
		eventAt("1m", "drop", `who = "app-2"`, `for = "70s"`)+eventAt("4m", "scale", `who = "app"`, "to = 3"))

	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "OVERLOADED", "150%", "Network fault")
}

func TestACrashDoesNotHideThatTheGroupShrank(t *testing.T) {
	t.Chdir(t.TempDir())
	const head = "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 24 }]"
	crash := eventAt("13m", "kill", `who = "any(app)"`)
	draw := rand.New(rand.NewPCG(35, 14))
	for i := range testenv.Scale(2, 10) {
		size, left := 8+draw.IntN(5), 2+draw.IntN(3)
		fleet := fleetOf("librdkafka", size, "5s", false) + fmt.Sprintf("\npod = {}\nconfig.group.protocol = %q", []string{"classic", "consumer"}[i%2])

		for _, at := range []string{"6m", "18m"} {
			saveLog(t, head, fleet, eventAt(at, "scale", `who = "app"`, fmt.Sprint("to = ", left))+crash)
			wantAll(t, screenOf(t, "analyze", "server.log"), fmt.Sprintf("shrank by %d members and ends with %d", size-left, left))
		}

		saveLog(t, head, fleet, eventAt("6m", "rollout", `who = "app"`, `kind = "deployment"`)+crash)
		wantNone(t, screenOf(t, "analyze", "server.log"), "shrank")
	}
}

func TestOneScaleDownKeepsStatefulMembersStatic(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("streams", 6, "20s", true)+`
pod.kind = "statefulset"
config = { session.timeout.ms = 240000, restore-time = "40s" }`, eventAt("4m", "scale", `who = "app"`, "to = 4"))

	for _, command := range []string{"run", "tune"} {
		screen := screenOf(t, command, "app.toml", "-q")
		wantAll(t, screen, "admin API")
		wantNone(t, screen, "static=false", "Remove group.instance.id")
	}
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "admin API")
}

func TestTuneLeadsWithTheLagAfterALostNode(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"aiokafka", "java"} {
		saveApp(t, loadedCluster("90/s"), fleetOf(client, 4, "0s", false)+"\nper-record = \"40ms\"\nconfig.max.poll.records = 50",
			eventAt("2m", "kill", `who = "app-2"`))

		headline, _, _ := strings.Cut(screenOf(t, "tune", "app.toml", "-q"), "Current")
		wantAll(t, headline, "FIX THE CAUSE", "not catching up")
	}
}

func TestAssumedPausesDoNotRateAnAssignorUnderAnAutoscaler(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "seed = 3\nduration = \"1h\"\ntopic = [{ name = \"t\", partitions = 16, rate = \"30/s\" }]",
		fleetOf("kafka-python", 3, "10s", false)+`
per-record = "150ms"
pod.kind = "deployment"
autoscaler = { min = 2, max = 12, lag = 200, stabilization = "1m" }
config.max.poll.records = 100`, "")

	screen := flatOutput("reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "stabilization window")
	wantNone(t, screen, "cooperative")
}
