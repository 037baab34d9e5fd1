package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// saveSinkLog saves the broker log of Connect workers and of the tasks of one sink connector.
func saveSinkLog(t *testing.T, workers, tasks int, events string) {
	t.Helper()
	head := fmt.Sprintf("duration = \"70m\"\ntopic = [{ name = \"t\", partitions = %d }, { name = \"orders\", partitions = 12 }]", tasks)
	sink := "[[fleet]]\nname = \"sink\"\ntasks-of = \"t\"\ntopics = [\"orders\"]\n"
	saveLog(t, head, fleetOf("connect", workers, "0s", false), sink+events)
}

func TestOurBrokerLogRevealsTheFramework(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, kafka := range []string{"3", "4"} {
		for client, want := range map[string]string{
			"streams": "app-2-StreamThread-1-consumer-", "connect": "connect-app-2:8083-", "java": " app-2-",
		} {
			saveLog(t, fmt.Sprintf("kafka = %q\n", kafka)+twelveMinutes, fleetOf(client, 3, "0s", false), eventAt("3m", "kill", `who = "app-2"`))
			log, err := os.ReadFile("server.log")
			if err != nil {
				t.Fatal(err)
			}
			hasProcessName := regexp.MustCompile(`[ (\[']app-\d-[0-9a-f]{8}-`).Match(log)
			if !strings.Contains(string(log), want) || hasProcessName != (client == "java") {
				t.Errorf("Kafka %s, %s: want only IDs like %q in\n%s", kafka, client, want, log)
			}
			if _, scenario := reproduced(t); client != "java" && !strings.Contains(scenario, fmt.Sprintf("client = %q", client)) {
				t.Errorf("Kafka %s: reproduce does not simulate %s:\n%s", kafka, client, scenario)
			}
		}
	}
}

func TestARestartOfConnectWorkersIsNoProblemOfTheirSinkTasks(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 98))
	for range testenv.Scale(3, 30) {
		workers, tasks := 2+draw.IntN(4), 4+draw.IntN(9)
		times := fmt.Sprintf("down = \"%ds\"\ngap = \"%ds\"", 10+draw.IntN(50), 30+draw.IntN(200))
		saveSinkLog(t, workers, tasks, eventAt("8m", "rolling-restart", `who = "app"`, times))

		if screen := screenOf(t, "analyze", "server.log", "--group", "sink"); !strings.HasPrefix(screen, "NO PROBLEM FOUND") {
			t.Errorf("%d workers, %d tasks, %s: %s", workers, tasks, times, screen)
		}
	}
}

func TestSinkTasksThatKeepStoppingPointToTheirWorkers(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 99))
	for range testenv.Scale(3, 30) {
		workers, down := 2+draw.IntN(4), 10+draw.IntN(50)
		times := fmt.Sprintf("down = \"%ds\"\nevery = \"%ds\"\ntimes = 8", down, down+60+draw.IntN(350))
		saveSinkLog(t, workers, workers+1+draw.IntN(7), eventAt("8m", "restart", `who = "app-2"`, times))

		screen := screenOf(t, "analyze", "server.log", "--group", "sink")
		wantAll(t, screen, "FREQUENT REBALANCES", "the workers' group rebalances at the same times")
		wantNone(t, screen, "autoscal", "readiness")
	}
}

func TestRunAndTuneAgreeOnAGainThatIsOnlyRedelivered(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"35m\"\ntopic = [{ name = \"t\", partitions = 16, rate = \"500/s\" }]",
		fleetOf("streams", 4, "12s", false)+"\nper-record = \"4ms\"\nconfig = { num.stream.threads = 2, restore-time = \"40s\" }",
		eventAt("5m", "crash-loop", `who = "app-2"`, `up = "70s"`, `down = "15s"`, `until = "20m"`, `cause = "out-of-memory"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "static membership", "no gain", "are delivered again")
	wantNone(t, screenOf(t, "tune", "app.toml"), "group.instance.id")
}

// Tasks wait for scheduled.rebalance.max.delay.ms only after an eviction, so preventing that comes first.
func TestALongerSessionComesBeforeTheDelayOfConnect(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, do := range []string{"drop", "pause"} {
		saveApp(t, twelveMinutes, fleetOf("connect", 4, "0s", false), eventAt("3m", do, `who = "app-3"`, `for = "25s"`))

		wantNone(t, screenOf(t, "run", "app.toml"), "Fix Lower scheduled.rebalance.max.delay.ms")
		wantAll(t, screenOf(t, "tune", "app.toml"), "RECOMMENDED", "session.timeout.ms=45000")
	}
}

// With slow boots and quick restores, a longer session saves little. Both commands have to name the better option.
func TestRunAndTuneAgreeOnDynamicMembersWithState(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"35m\"\ntopic = [{ name = \"t\", partitions = 16, rate = \"400/s\" }]",
		fleetOf("streams", 4, "75s", true)+"\nper-record = \"2ms\"\nconfig = { num.stream.threads = 2, restore-time = \"40s\" }",
		rolloutOf("statefulset"))

	wantAll(t, screenOf(t, "run", "app.toml"), "A) dynamic, leave on close", "Try A")
	wantAll(t, screenOf(t, "tune", "app.toml"), `try "dynamic, leave on close" first`)
}

// The kubelet kills a process as a whole, but one of its threads may have closed before.
func TestAThreadThatClosedInTimeWasNotKilled(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "20m"
topic = [{ name = "trades", partitions = 16, rate = "400/s" }]
event = [{ at = "10m", do = "rollout", who = "positions", kind = "statefulset" }]
[[fleet]]
name = "positions"
client = "streams"
topics = ["trades"]
count = 4
static = true
start.every = "1s"
boot = "75s"
per-record = "2ms"
pod.kind = "statefulset"
config = { restore-time = "40s", num.stream.threads = 2 }`)

	wantAll(t, screenOf(t, "explain", "app.toml"), "grace period: kill of positions-3")
	screen := screenOf(t, "run", "app.toml", "--no-verify")
	wantAll(t, screen, "positions-3.2 exited at 11m19s")
	wantNone(t, screen, "It was killed")
}

// Without a volume, leaving on shutdown only restores the state more often.
func TestEveryFixOfLintPutsTheVolumeBeforeLeaving(t *testing.T) {
	t.Chdir(t.TempDir())
	for restore, needsVolume := range map[string]bool{"3m": true, "0s": false} {
		saveApp(t, underLoad(30), fleetOf("streams", 3, "5s", false)+"\nconfig.restore-time = \""+restore+"\"",
			rolloutOf("deployment")+eventAt("20m", "pause", `who = "app-2"`, `for = "70s"`))

		fixes := slices.DeleteFunc(strings.Split(flatOutput("lint", "app.toml"), "Fix: ")[1:], func(fix string) bool {
			return !strings.Contains(fix, "leave the group on shutdown")
		})
		if len(fixes) != 2 {
			t.Fatalf("restore-time %s: want a fix for the pause and one for the rollout, got %q", restore, fixes)
		}
		for _, fix := range fixes {
			if strings.HasPrefix(fix, "keep the state directory") != needsVolume {
				t.Errorf("restore-time %s: %s", restore, fix)
			}
		}
	}
}

func TestTuneSaysThatLeavingOnCloseNeedsAVolume(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("streams", 4, "0s", false)+"\nconfig.restore-time = \"90s\"",
		eventAt("5m", "pause", `who = "app-2"`, `for = "70s"`))

	wantAll(t, screenOf(t, "tune", "app.toml"), "LEAVE_GROUP", "Tasks with state need a persistent volume first")
}
