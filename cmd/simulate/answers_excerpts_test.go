package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func savedLines(t *testing.T) []string {
	t.Helper()
	log, err := os.ReadFile("server.log")
	if err != nil {
		t.Fatal(err)
	}
	return slices.Collect(strings.Lines(string(log)))
}

func TestCrashLoopIsNamedWhereverTheLogBegins(t *testing.T) {
	t.Chdir(t.TempDir())
	for i, client := range []string{"java", "kafkajs", "librdkafka", "franz-go"}[:testenv.Scale(2, 4)] {
		r := rand.New(rand.NewPCG(uint64(i), 77))
		saveLog(t, halfAnHour, fleetOf(client, 3+r.IntN(4), "1s", false), eventAt("2m", "restart", `who = "app-2"`, "graceful = false",
			fmt.Sprintf(`down = "%ds"`, 2+r.IntN(8)), fmt.Sprintf(`every = "%ds"`, 70+r.IntN(60)), "times = 10"))
		lines := savedLines(t)
		for cut := range len(lines) / 2 {
			save(t, "rest.log", strings.Join(lines[cut:], ""))
			if screen := flatOutput("analyze", "rest.log"); !strings.Contains(screen, "keeps restarting without LeaveGroup") {
				t.Fatalf("%s, from line %d: %s", client, cut+1, screen)
			}
		}
	}
}

func TestCutDeploymentIsNoSignOfFailedProbes(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("java", 6, "2s", false), eventAt("2m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "15s"`))
	lines := savedLines(t)
	cut := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "Stabilized group app generation 2") })
	save(t, "rest.log", strings.Join(lines[cut:], ""))
	screen := flatOutput("analyze", "rest.log")
	wantAll(t, screen, "INCONCLUSIVE", "looks like a deployment")
	wantNone(t, screen, "Not every member stopped")
}

func TestOneNewTopicAfterAGradualStartIsNoProblem(t *testing.T) {
	t.Chdir(t.TempDir())
	log, err := simulate("run", "regex-new-topic", "--no-verify", "--format", "broker-log")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "server.log", log)
	wantAll(t, flatOutput("analyze", "server.log"), "NO PROBLEM FOUND", "A subscription changed too")
}

func TestMembersThatTheLogDoesNotNameKeepAGroupAlive(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, fleet := range []string{`client = "java"`, `client = "sarama"`, `config.group.protocol = "consumer"`} {
		saveLog(t, halfAnHour, "count = 4\n"+fleet, eventAt("2m", "restart", `who = "app-4"`, `down = "2m"`, `every = "3m"`, "times = 8"))
		screen := flatOutput("analyze", "server.log", "--since", "2026-01-01 00:01")
		wantAll(t, screen, "FREQUENT REBALANCES")
		wantNone(t, screen, "All members left")
	}
}

func TestWindowThatMayCutAnIncidentGetsAWarning(t *testing.T) {
	t.Chdir(t.TempDir())
	const warning = "may have begun before --since"
	saveLog(t, halfAnHour, "count = 4", eventAt("20m", "kill", `who = "app-2"`))
	wantAll(t, flatOutput("analyze", "server.log", "--since", "2026-01-01 00:20"), warning)
	wantNone(t, flatOutput("analyze", "server.log", "--since", "2026-01-01 00:10"), warning)
	wantNone(t, flatOutput("analyze", "server.log"), warning)
}

// probedBatches is a fleet whose liveness probe fails in each full batch.
const probedBatches = `count = 6
client = "spring"
boot = "20s"
per-record = "200ms"
pod.liveness = { initial-delay = "40s", poll-within = "30s" }
`

func TestWholeGroupInAProbeLoop(t *testing.T) {
	t.Chdir(t.TempDir())
	stall := eventAt("7m", "stall", `who = "app"`, `for = "3m"`)
	saveLog(t, halfAnHourAt(20), probedBatches, stall)
	wantAll(t, flatOutput("lint", "app.toml"), "a full batch takes 1m40s", "a stall takes 3m")
	wantAll(t, flatOutput("analyze", "server.log"), "lost all its members")
	for _, since := range []string{"00:05", "00:10", "00:12", "00:15"} {
		wantAll(t, flatOutput("analyze", "server.log", "--since", "2026-01-01 "+since), "keep restarting without LeaveGroup")
	}
	const static = probedBatches + "static = true\nconfig.session.timeout.ms = 300000"
	saveLog(t, halfAnHourAt(20), static, stall)
	wantAll(t, flatOutput("analyze", "server.log"), "confirm it crash loop")
	saveLog(t, halfAnHourAt(20), static, eventAt("18m", "stall", `who = "app"`, `for = "3m"`)) // the log ends before a session expires
	wantAll(t, flatOutput("analyze", "server.log"), "6 static members that are replaced again and again")
}
