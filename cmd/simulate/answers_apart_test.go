package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// slowRevokers returns a fleet with a slow revoke callback. Its autoscaler changes direction every three minutes.
func slowRevokers(onRevoke int) string {
	var demand []string
	for step := range 8 {
		demand = append(demand, fmt.Sprintf(`{ at = "%dm", members = %d }`, 4+3*step, 8-step%2*4))
	}
	return fleetOf("librdkafka", 4, "5s", false) + fmt.Sprintf(`
on-revoke = "%ds"
pod.kind = "deployment"
autoscaler = { min = 4, max = 10, stabilization = "30s", demand = [%s] }`, onRevoke, strings.Join(demand, ", "))
}

func TestASlowCallbackIsToldApartFromItsTriggerAndFromACrash(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 107))
	for range testenv.Scale(1, 4) {
		saveLog(t, underLoad(45), slowRevokers(11+draw.IntN(4)), eventAt("32m", "kill", `who = "any(app)"`))

		wantAll(t, screenOf(t, "run", "app.toml", "--verbose"),
			"partition-minutes to the slow callback", "the autoscaler triggered most of them", ") autoscaler.stabilization=")
		wantAll(t, screenOf(t, "analyze", "server.log", "--verbose"), "other members did send LeaveGroup")
	}
}

func TestTheWaitForACrashIsNoExampleOfASlowCallback(t *testing.T) {
	t.Chdir(t.TempDir())
	example := regexp.MustCompile(`started at \S+ when [^.]+, and took (\d+)s`)
	for onRevoke := range testenv.Scale(1, 4) {
		events := eventAt("3m", "enforce-rebalance", `who = "app-1"`, `every = "4m"`, "times = 7") + eventAt("34m", "kill", `who = "app-2"`)
		fleet := fleetOf("java", 4, "5s", false) + fmt.Sprintf("\non-revoke = \"%ds\"\npod.kind = \"deployment\"", 11+onRevoke)
		saveApp(t, underLoad(45), fleet, events)

		screen := screenOf(t, "run", "app.toml", "--no-verify")
		if took := example.FindStringSubmatch(screen); took == nil || took[1] > "19" || len(took[1]) > 2 {
			t.Errorf("the example is %q in %s", took, screen)
		}
	}
}

func TestFailedCommitsKeepTheirOwnPlaceBesideADeployment(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	events := eventAt("6m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "30s"`) +
		eventAt("20m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "2m"`)
	saveLog(t, "brokers.count = 3\n"+underLoad(35), fleetOf("java", 6, "10s", false)+"\nconfig.group.protocol = \"consumer\"", events)

	wantAll(t, screenOf(t, "run", "app.toml"), "could not commit offsets for 2m00s")
	wantAll(t, screenOf(t, "run", "app.toml", "--verbose"), "in-sync replicas")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "first.toml"), "failed writes", "The run lacks the first cause")
	second := screenOf(t, "reproduce", "server.log", "--incident", "2", "-o", "second.toml")
	wantAll(t, second, "REPRODUCED: restart without LeaveGroup")
	wantNone(t, second, "failed writes")
}

func TestAnOptionThatEndsMostEvictionsIsShownBesideAHang(t *testing.T) {
	t.Chdir(t.TempDir())
	events := eventAt("5m", "pause", `who = "app-2"`, `for = "25s"`, `every = "4m"`, "times = 3") +
		eventAt("25m", "stall", `who = "app-5"`, `for = "7m"`)
	saveApp(t, underLoad(45), "count = 6\nper-record = \"4ms\"\nconfig.session.timeout.ms = 10000", events)

	wantAll(t, screenOf(t, "run", "app.toml"), ") session.timeout.ms=45s", "This is for the pause")
}

func TestTheOptionToTryIsTheStatefulSetThatTheFixNames(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("streams", 4, "15s", true) + "\nconfig = { \"session.timeout.ms\" = 180000, restore-time = \"30s\" }"
	saveApp(t, underLoad(35), fleet, rolloutOf("deployment"))

	wantAll(t, screenOf(t, "run", "app.toml"), "Fix Use a StatefulSet", "--set-b fleet.app.pod.kind=statefulset")
}

func TestTuneCallsASmallGainOptional(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("java", 8, "18s", false) + "\npauses = [\"g1\"]\nconfig.partition.assignment.strategy = [\"cooperative-sticky\"]"
	saveApp(t, underLoad(25), fleet, rolloutOf("deployment"))

	wantAll(t, screenOf(t, "tune", "app.toml"), "RECOMMENDED", "keeping the current settings is fine too")
}

// A static librdkafka member fences itself during slow writes, and the kubelet restarts it.
func TestAFaultKeepsItsLengthIfAConsumerFailsAndRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 109))
	for range testenv.Scale(2, 12) {
		seconds := 120 + draw.IntN(200)
		saveApp(t, "duration = \"25m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 20, rate = \"500/s\" }]",
			fleetOf("librdkafka", 5, "70s", true)+"\nper-record = \"3ms\"\npod.kind = \"statefulset\"",
			eventAt("8m", "slow-append", `append = "8s"`, fmt.Sprintf(`for = "%ds"`, seconds)))

		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "CONSUMER FAILED", fmt.Sprintf("for %dm%02ds from 8m00s", seconds/60, seconds%60))
	}
}

func TestAStatedDropOrPauseHasItsScriptedLength(t *testing.T) {
	t.Chdir(t.TempDir())
	stated, checked := regexp.MustCompile(`(?:could not reach the coordinator|was paused|offsets were slow) for (\w+) from`), 0
	for i := range testenv.Scale[uint64](30, 400) {
		text := drawn.Plant(135000299 + i).Text() // the first one has a consumer that fails after its drop
		save(t, "app.toml", text)

		for _, m := range stated.FindAllStringSubmatch(screenOf(t, "run", "app.toml", "--no-verify"), -1) {
			length, err := time.ParseDuration(m[1])
			if checked++; err != nil || !strings.Contains(text, fmt.Sprintf(`for = "%.0fs"`, length.Seconds())) {
				t.Errorf("%q, but the scenario is\n%s", m[0], text)
			}
		}
	}
	if checked == 0 {
		t.Error("no report states such a fault")
	}
}

func TestExplainAdvisesNoStandbysForARolloutThatReplacesThem(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(50), fleetOf("streams", 4, "20s", false)+"\nconfig.restore-time = \"40s\"", rolloutOf("deployment"))

	screen := screenOf(t, "explain", "app.toml")
	wantAll(t, screen, "Fix Keep the state directory on a persistent volume")
	wantNone(t, screen, "Set num.standby.replicas")
}
