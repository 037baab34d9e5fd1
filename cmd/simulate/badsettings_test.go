package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestRareHeartbeatsNeedNoLongerSession(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](1, 4) {
		session := 30 + 5*int(seed)
		fleet := fleetOf("java", 6, "0s", false) + fmt.Sprintf(`
config.enable.auto.commit = false
config.session.timeout.ms = "%ds"
config.heartbeat.interval.ms = "%ds"`, session, session-2)
		saveLog(t, halfHour, fleet, eventAt("3m", "pause", `who = "any(app)"`, `for = "6s"`, `every = "37s"`))
		screen := screenOf(t, "run", "app.toml")
		wantAll(t, screen, "Lower heartbeat.interval.ms to a third", "A) heartbeat.interval.ms=3s", "Try A")
		wantNone(t, screen, "Raise session.timeout.ms")
	}
}

// The shorter poll interval that run tests must be able to end the stall.
func TestAnUnlimitedPollIntervalIsLoweredBelowTheStall(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](1, 4) {
		fleet := fleetOf("java", 4, "0s", false) + []string{withKIP848, ""}[seed%2] + "\nconfig.max.poll.interval.ms = 86400000"
		stall := eventAt("2m", "stall", `who = "app-2"`, fmt.Sprintf(`for = "%dm"`, 15+3*seed))
		saveLog(t, halfHour, fleet, stall+eventAt("3m", "scale", `who = "app"`, "to = 6"))
		wantAll(t, screenOf(t, "run", "app.toml"), ") max.poll.interval.ms=5m", "trade-off")
	}
}

func TestTuneWarnsOfAGrowingLag(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "15m"
topic = [{ name = "t", partitions = 3, rate = "90/s" }, { name = "u", partitions = 3, rate = "90/s" }]
fleet = [{ name = "app", topics = ["t", "u"], count = 6, start.every = "100ms", per-record = "20ms" }]`)
	wantAll(t, screenOf(t, "run", "app.toml"), "LAG GROWING")
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "not catching up. Use an assignor that balances")
}

// If one record outlasts stuck-after, no batch size ends the waits.
func TestTuneSaysThatRebalancesWaitForItsBatches(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, strings.Replace(backlogged, "3/s", "2/min", 1), workingOff("java", 3, false, 40000), "")
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "max.poll.records=1 ", "A rebalance still waits for each full batch")
}

// Lint reports the surge of a rollout exactly if the run refuses a pod.
func TestLintCountsTheExtraPodsOfARollout(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](4, 16) {
		r := rand.New(rand.NewPCG(seed, 66))
		size, surge := 4+r.IntN(4), 1+r.IntN(3)
		fits := seed%2 == 0
		limit := size + map[bool]int{true: surge + 1, false: r.IntN(surge)}[fits]
		rollout := eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`, fmt.Sprint("max-surge = ", surge), "max-unavailable = 0")
		saveLog(t, halfHour+fmt.Sprint("\nbroker.group.max.size = ", limit), fleetOf("java", size, "5s", false)+"\npod = {}", rollout)
		lint, run := flatOutput("lint", "app.toml"), flatOutput("run", "app.toml", "--no-verify")
		if strings.Contains(lint, "group-max-size") == fits || strings.Contains(run, "GROUP_MAX_SIZE_REACHED") == fits {
			t.Errorf("seed %d:\n%s\n%s", seed, lint, run)
		}
	}
}

func TestAWaitOfMinutesPointsToTheSessionTimeout(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for session, blocks := range map[string]bool{"4m": true, "45s": false} {
		fleet := fleetOf("java", 5, "0s", false) + "\nconfig.session.timeout.ms = \"" + session + "\""
		saveLog(t, halfHour, fleet, eventAt("5m", "kill", `who = "app-2"`)+eventAt("5m10s", "stop", `who = "app-3"`))
		if screen := screenOf(t, "analyze", "server.log"); strings.Contains(screen, "or more, lower it") != blocks {
			t.Errorf("%s: %s", session, screen)
		}
		if blocks {
			wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "or more, lower it")
		}
	}
}

func TestALogShowsAnInitialDelayOfZero(t *testing.T) {
	t.Chdir(t.TempDir())
	for delay, named := range map[int]bool{0: true, 3000: false} {
		head := halfHour + fmt.Sprint("\nbroker.group.initial.rebalance.delay.ms = ", delay)
		saveLog(t, head, "count = 8\nboot = { min = \"1s\", max = \"25s\" }", "")
		if screen := screenOf(t, "analyze", "server.log"); strings.Contains(screen, "did not wait for more members") != named {
			t.Errorf("%d: %s", delay, screen)
		}
	}
}
