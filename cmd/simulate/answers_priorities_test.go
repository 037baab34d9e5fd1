package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func oomLoop(who, times int) string {
	return eventAt("5m", "kill", fmt.Sprintf("who = \"app-%d\"\nevery = \"2m\"\ntimes = %d", who, times), `cause = "out-of-memory"`)
}

// A longer session timeout would end the evictions, but it multiplies the downtime of every crash.
func TestACrashLoopComesBeforeALongerSession(t *testing.T) {
	t.Chdir(t.TempDir())
	const longerSession = "--set-b fleet.app.config.session.timeout.ms"
	for seed := range uint64(testenv.Scale(1, 6)) {
		r := rand.New(rand.NewPCG(seed, 4))
		fleet := fleetOf([]string{"java", "librdkafka", "spring"}[seed%3], 6+r.IntN(4), "20s", false) + "\npod = {}\nconfig.session.timeout.ms = 10000"
		head, loop := "duration = \"35m\"\ntopic = [{ name = \"t\", partitions = 32 }]", oomLoop(1+r.IntN(3), 4+r.IntN(3))
		pause := func(keys ...string) string {
			return eventAt("22m", "pause", append(keys, `who = "app-5"`, `for = "25s"`)...)
		}

		saveApp(t, head, fleet, loop+pause())
		screen := screenOf(t, "run", "app.toml")
		wantAll(t, screen, "CRASH LOOP", "pause (app-5)", "Shorten the pauses")
		wantNone(t, screen, longerSession)

		saveApp(t, head, fleet, loop+pause(`every = "2m"`, "times = 5"))
		screen = screenOf(t, "run", "app.toml")
		wantAll(t, screen, "HEALTHY CONSUMER EVICTED", "For the crash, find what fills the memory")
		wantAll(t, flatOutput("run", "app.toml", "--verbose"), "but fix the crash first")
		wantNone(t, screen, longerSession)
	}
}

func TestAFullScreenKeepsTheFixForACostlierFault(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("librdkafka", 12, "0s", false) + "\nper-record = \"12ms\"\nconfig.group.protocol = \"consumer\""
	saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 48, rate = \"48/s\" }]", fleet,
		eventAt("5m", "stall", `who = "app-2"`, `for = "8m"`)+
			eventAt("22m", "drop", `who = ["app-3", "app-6", "app-9", "app-12"]`, `for = "90s"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "Fix the network fault", "For the stall, find what blocks")
}

func TestOneGapBetweenPollsIsNoProofOfLongBatches(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("java", 4, "0s", false) + "\nconfig.max.poll.interval.ms = 60000"
	saveLog(t, twelveMinutes, fleet, eventAt("2m", "stall", `who = "app-2"`, `for = "90s"`))
	screen := reproduceOutput(t, "server.log")
	wantAll(t, screen, " depends ", "Option A", "take a thread dump")
	wantNone(t, screen, "Try A")

	saveLog(t, twelveMinutes, fleet, eventAt("2m", "stall", `who = "app-2"`, `for = "90s"`, `every = "3m"`, "times = 3"))
	wantAll(t, reproduceOutput(t, "server.log"), "Try A")
}

func TestAnalyzeSaysWhenTheSessionTimeoutIsOnlyABound(t *testing.T) {
	t.Chdir(t.TempDir())
	kill := eventAt("30s", "kill", `who = "app-2"`)
	saveLog(t, twelveMinutes, fleetOf("java", 4, "0s", false)+"\nconfig.session.timeout.ms = 10000", kill)
	wantAll(t, screenOf(t, "analyze", "server.log"), "session timeout (an upper bound)")
	saveLog(t, twelveMinutes, fleetOf("java", 4, "0s", false), kill)
	wantNone(t, screenOf(t, "analyze", "server.log"), "upper bound")
}

func TestALostStaticMemberComesBeforeAStall(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12 }]",
		fleetOf("java", 4, "0s", true)+"\nconfig.session.timeout.ms = 240000\nconfig.partition.assignment.strategy = [\"cooperative-sticky\"]",
		eventAt("3m", "restart", `who = ["app-1", "app-2"]`, "graceful = false", `down = "9m"`)+
			eventAt("18m", "stall", `who = "app-3"`, `for = "7m"`))
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "session.timeout.ms=45s", "It also evicts the stalled consumer")
	wantNone(t, screen, "HARMFUL")
	screen = flatOutput("tune", "app.toml", "--budget", "400")
	wantAll(t, screen, "FIX THE CAUSE")
	wantNone(t, screen, "--apply")
}

func TestAFullScreenKeepsTheSecondIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("franz-go", 9, "10s", false) + "\npod = {}\nconfig.group.protocol = \"consumer\""
	saveLog(t, "duration = \"35m\"\ntopic = [{ name = \"t\", partitions = 18 }]", fleet,
		oomLoop(1, 4)+eventAt("22m", "drop", `who = ["app-3", "app-4", "app-5", "app-6", "app-7", "app-8"]`, `for = "3m"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "check what they share", "Other incidents")
}

func TestLintRaisesASeparateRebalanceTimeoutWithTheSession(t *testing.T) {
	t.Chdir(t.TempDir())
	for client, separate := range map[string]bool{"kafkajs": true, "sarama": true, "java": false, "librdkafka": false} {
		saveApp(t, twelveMinutes, fleetOf(client, 4, "0s", false), eventAt("5m", "pause", `who = "app-2"`, `for = "50s"`))
		byLint := strings.Contains(flatOutput("lint", "app.toml"), "Raise rebalance.timeout.ms with it")
		byRun := strings.Contains(flatOutput("run", "app.toml"), ") session, rebalance timeout")
		if byLint != separate || byRun != separate {
			t.Errorf("%s: lint raises the rebalance timeout: %t, run: %t, want %t", client, byLint, byRun, separate)
		}
	}
}

func TestACooperativeAssignorIsNoCureForAnUnexplainedWait(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("spring", 5, "0s", false),
		eventAt("3m", "stall", `who = "app-2"`, `for = "4m"`)+eventAt("4m", "scale", `who = "app"`, "to = 6"))
	wantAll(t, reproduceOutput(t, "server.log"), "First rule out slow offset commits", "does not shorten the wait", "rolling restart")
}
