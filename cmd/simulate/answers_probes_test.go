package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestAllCommandsCountARestartByAProbe(t *testing.T) {
	const threshold = "fleet.app.pod.liveness.failures"
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 11))
	for i := range testenv.Scale(2, 8) {
		fleet := fleetOf([]string{"java", "librdkafka"}[draw.IntN(2)], 3+draw.IntN(3), "0s", i%2 == 0)
		saveApp(t, twelveMinutes, fleet+"\npod = { kind = \"statefulset\", liveness = {} }",
			eventAt("5m", "pause", `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, 33+draw.IntN(6))))

		wantAll(t, flatOutput("lint", "app.toml"), threshold)
		wantAll(t, screenOf(t, "run", "app.toml"), "Try A", "--set-b "+threshold)
		wantAll(t, flatOutput("diff", "app.toml", "--set-b", threshold+"=7"), "Restarts by a probe 1 0")
		wantAll(t, screenOf(t, "sweep", "app.toml", "-q", "--param", threshold+"=3,7"), "fewer restarts by a probe", "helps")
		wantAll(t, screenOf(t, "sweep", "app.toml", "-q", "--param", threshold+"=7,3"), "more restarts by a probe", "HARMFUL")
	}
}

func TestAProbeThatEndsAHangIsNoHarm(t *testing.T) {
	const threshold = "fleet.app.pod.liveness.failures"
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("sarama", 3, "0s", false)+"\npod.liveness.poll-within = \"30s\"",
		eventAt("2m", "stall", `who = "app-2"`, `for = "1h"`))

	wantAll(t, screenOf(t, "sweep", "app.toml", "-q", "--param", threshold+"=3,100"), "HARMFUL")
	wantAll(t, screenOf(t, "sweep", "app.toml", "-q", "--param", threshold+"=100,3"), "helps")
}

func TestTuneTriesTheProbeBeforeStaticMembership(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("kafka-python", 4, "8s", false)+"\npod.liveness = { initial-delay = \"20s\", poll-within = \"30s\" }",
		eventAt("3m", "stall", `who = "app-2"`, `for = "100s"`, `every = "5m"`, "times = 2"))

	for _, command := range []string{"run", "tune"} {
		wantAll(t, screenOf(t, command, "app.toml", "-q"), "Next: simulate diff app.toml --set-b fleet.app.pod.liveness.failures=14")
	}
}

func TestTheOptionActsOnWhatFailsTheProbe(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, c := range []struct{ fleet, events, want string }{
		{"pod.liveness.poll-within = \"1m\"\nper-record = \"5ms\"", eventAt("3m", "stall", `who = "app-2"`, `for = "2h"`), "config.max.poll.interval.ms=1m"},
		{"pod.liveness.poll-within = \"15s\"\non-assign = \"50s\"", "", "on-assign=1s"},
	} {
		saveApp(t, loadedCluster("5/s"), fleetOf("java", 4, "8s", false)+"\n"+c.fleet, c.events)
		for _, command := range []string{"run", "tune"} {
			wantAll(t, screenOf(t, command, "app.toml", "-q"), "--set-b fleet.app."+c.want)
		}
	}
}

func TestTuneDoesNotDenyTheTimeoutThatItAdvises(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, loadedCluster("5/s"), fleetOf("librdkafka", 4, "8s", false)+`
per-record = "5ms"
pod = { kind = "deployment", liveness.poll-within = "1m" }`,
		eventAt("3m", "stall", `who = "app-2"`, `for = "2h"`))

	wantAll(t, screenOf(t, "tune", "app.toml", "-q"),
		"a shorter poll interval may help", "Stall, ended by a liveness probe (app-2)", "Try max.poll.interval.ms=1m")
}

func TestReproduceNamesTheProbeWhenMembersKeepLeaving(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("librdkafka", 4, "5s", false)+"\npod.liveness.poll-within = \"15s\"\non-assign = \"50s\"", "")

	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "liveness probe")
}

func TestStaticMembersThatReturnAtOnceAreNoRoutine(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 12))
	for range testenv.Scale(2, 10) {
		fleet := fleetOf([]string{"java", "spring", "librdkafka"}[draw.IntN(3)], 3+draw.IntN(6), "10s", true) +
			"\npod.liveness.poll-within = \"1m\""
		stall := eventAt("2m", "stall", `who = "app"`, `for = "100s"`)

		saveLog(t, twelveMinutes, fleet, stall)
		wantAll(t, flatOutput("analyze", "server.log"), "INCONCLUSIVE", "a probed dependency")

		saveLog(t, twelveMinutes, fleet, stall+eventAt("8m", "drop", `who = "app-3"`, `for = "70s"`))
		screen := flatOutput("analyze", "server.log")
		wantAll(t, screen, "network loss", "00:03:5")
		wantNone(t, screen, "Routine")

		saveLog(t, twelveMinutes, fleet, eventAt("2m", "rollout", `who = "app"`, `kind = "statefulset"`))
		wantAll(t, flatOutput("analyze", "server.log"), "NO PROBLEM")
	}
}

func TestOneStaticMemberThatKeepsRestartingIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("java", 6, "15s", true)+`
config.group.protocol = "consumer"
pod = { startup.failures = 30, liveness = { period = "5s", failures = 2 } }`,
		eventAt("2m", "pause", `who = "app-2"`, `for = "18s"`, `every = "4m"`, "times = 3"))

	for _, screen := range []string{flatOutput("analyze", "server.log"), flatOutput("reproduce", "server.log", "-o", "incident.toml")} {
		wantAll(t, screen, "app-2 shut down 3 times", "liveness probe")
	}
}

const withBacklog = `duration = "25m"
topic = [{ name = "t", partitions = 12, rate = "10/s", backlog = 20000 }]`

// killedInBatches returns a fleet whose full batches outlast its liveness probe.
func killedInBatches(count, pollWithin int) string {
	return fleetOf("java", count, "8s", false) + fmt.Sprintf(`
per-record = "400ms"
config.auto.offset.reset = "earliest"
pod.liveness = { initial-delay = "30s", poll-within = "%ds" }`, pollWithin)
}

func TestABusyMemberIsNoSignOfALongSession(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 13))
	for range 5 {
		fleet := killedInBatches(3+draw.IntN(4), 20+draw.IntN(40))
		saveLog(t, withBacklog, fleet, "")

		wantAll(t, screenOf(t, "analyze", "server.log"), "busy or hung", "relax the probe")
		screen := flatOutput("reproduce", "server.log", "-o", "incident.toml")
		wantAll(t, screen, "session.timeout.ms=45s", "relax the probe")
		wantNone(t, screen, "close the consumer")
	}
}

func TestALongSessionIsNoSignOfABusyMember(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, session := range []int{45, 60, 90, 120, 180} {
		saveLog(t, `duration = "25m"`+"\ntopic = [{ name = \"t\", partitions = 12 }]",
			fleetOf("java", 4, "8s", false)+fmt.Sprintf("\nconfig.session.timeout.ms = %d000", session),
			eventAt("2m", "restart", `who = "app-2"`, "graceful = false", `down = "10s"`, `every = "4m"`, "times = 5"))

		screen := flatOutput("analyze", "server.log")
		wantAll(t, screen, "Crash loop")
		wantNone(t, screen, "busy")
	}
}

func TestAProbeLoopComesBeforeAnOverload(t *testing.T) {
	t.Chdir(t.TempDir())
	for count := 1; count <= testenv.Scale(2, 3); count++ {
		saveApp(t, withBacklog, killedInBatches(count, 30), "")

		wantAll(t, screenOf(t, "run", "app.toml"), "REBALANCE LOOP", "overload", "--set-b fleet.app.config.max.poll.records=")
		wantAll(t, flatOutput("run", "app.toml", "--set", "fleet.app.config.max.poll.records=20"), "LAG GROWING")
	}
}

func TestAnEarlyProbeStatesItsRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("java", 3, "1m", false)+"\npod.liveness = {}", "\n[[expect]]\nthat = \"probe_restarts(app) == 21\"")

	screen := flatOutput("run", "app.toml")
	wantAll(t, screen, "PROBE TOO EARLY", "21 restarts by a probe")
	wantNone(t, screen, "FAILED")
}

func TestPodsThatAProbeKillsTogetherAreNotToldToClose(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale(2, 12) {
		saveLog(t, fmt.Sprintf("seed = %d\n", seed+15)+loadedCluster("5/s"),
			fleetOf("spring", 4, "20s", false)+"\npod.liveness = { initial-delay = \"45s\", poll-within = \"1m\" }",
			eventAt("3m", "stall", `who = "app"`, `for = "3m"`))

		screen := flatOutput("reproduce", "server.log", "-o", "incident.toml")
		wantAll(t, screen, "a probed dependency")
		wantNone(t, screen, "Try A")
	}
}

// While the probe keeps restarting pods, a longer grace period only makes each restart longer.
func TestLintPutsTheProbeBeforeTheGracePeriod(t *testing.T) {
	t.Chdir(t.TempDir())
	for within, probeFirst := range map[string]bool{"20s": true, "5m": false} {
		saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"15/s\", backlog = 20000 }]",
			fleetOf("kafka-python", 4, "5s", false)+"\nper-record = \"120ms\"\nconfig.auto.offset.reset = \"earliest\"\n"+
				`pod = { grace = "10s", liveness = { initial-delay = "15s", poll-within = "`+within+`" } }`, "")

		screen := flatOutput("lint", "app.toml")
		if strings.Contains(screen, "pod.grace=") == probeFirst || strings.Contains(screen, "keep the liveness probe from") != probeFirst {
			t.Errorf("poll-within %s: %s", within, screen)
		}
	}
}
