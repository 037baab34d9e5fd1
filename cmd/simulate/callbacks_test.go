package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const (
	cooperativeKeys = "\nconfig.partition.assignment.strategy = [\"cooperative-sticky\"]"
	shortPollKeys   = "\nconfig.max.poll.interval.ms = 60000"
)

// Smaller batches do not shorten a callback, so every command must name the callback that evicts members.
func TestEveryCommandNamesASlowCallback(t *testing.T) {
	t.Chdir(t.TempDir())
	const regular, assign, scripted = "on-revoke", "on-assign", ""
	cases := []struct{ client, keys, callback string }{
		{"sarama", "", regular}, {"spring", shortPollKeys + cooperativeKeys, assign}, {"franz-go", withKIP848, regular},
		{"sarama", "", scripted}, {"franz-go", "", scripted}, {"franz-go", withKIP848, assign},
		{"java", shortPollKeys, regular}, {"java", shortPollKeys, assign}, {"java", shortPollKeys + cooperativeKeys, regular},
		{"java", shortPollKeys + withKIP848, assign}, {"librdkafka", shortPollKeys, regular}, {"aiokafka", shortPollKeys, scripted},
	}
	for seed, c := range cases[:testenv.Scale(3, len(cases))] {
		r := rand.New(rand.NewPCG(uint64(seed), 60))
		size, length := 3+r.IntN(3), fmt.Sprintf(`"%ds"`, 75+r.IntN(25))
		fleet, events := fleetOf(c.client, size, "0s", false)+c.keys, eventAt("5m", "scale", `who = "app"`, fmt.Sprint("to = ", size+2))
		if c.callback == scripted {
			events += eventAt("4m", "slow-revoke", `who = "app-2"`, "for = "+length)
		} else {
			fleet += "\n" + c.callback + " = " + length
		}
		saveLog(t, strings.Replace(halfHour, "30m", "14m", 1), fleet, events)
		for _, args := range [][]string{{"lint", "app.toml"}, {"analyze", "server.log"}, {"reproduce", "server.log", "-o", t.TempDir() + "/r.toml"}} {
			if screen := flatOutput(args...); !strings.Contains(screen, "callback") {
				t.Errorf("%+v: %s names no callback: %s", c, args[0], screen)
			}
		}
	}
}

// franz-go takes a new member ID after each eviction. Those IDs are the same few consumers.
func TestEvictedConsumersWithNewIDsAreNoGrowingFleet(t *testing.T) {
	t.Chdir(t.TempDir())
	for size := 3; size < testenv.Scale(4, 7); size++ {
		fleet := fleetOf("franz-go", size, "0s", false) + withKIP848 + "\non-revoke = \"90s\""
		saveLog(t, strings.Replace(halfHour, "30m", "12m", 1), fleet, "")
		_, scenario := reproduced(t)
		wantAll(t, strings.Join(strings.Fields(scenario), " "), fmt.Sprintf("count = %d ", size), `client = "franz-go"`)
	}
}

// A stall that recurs on its own schedule has nothing to do with the assignments.
func TestRecurringStallsAreNoCallback(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](3, 12) {
		r := rand.New(rand.NewPCG(seed, 61))
		stall := eventAt(fmt.Sprintf("%ds", 120+r.IntN(120)), "stall", `who = "app-2"`,
			fmt.Sprintf(`for = "%ds"`, 70+r.IntN(60)), fmt.Sprintf(`every = "%dm"`, 4+r.IntN(3)))
		saveLog(t, halfHour, fleetOf("java", 3+r.IntN(4), "0s", false)+shortPollKeys, stall)
		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "POLL TIMEOUT", "Find what blocks")
		wantNone(t, screen, "callback")
	}
}

// Lint warns about the grace period exactly if a rollout of busy pods leaves stale members, and its value ends that.
func TestLintKnowsWhichPodsOutlastTheirGracePeriod(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](4, 20) {
		r := rand.New(rand.NewPCG(seed, 62))
		client := []string{"java", "librdkafka", "sarama", "franz-go", "spring"}[r.IntN(5)]
		grace, outlasts := 10+r.IntN(15), seed%2 == 0
		revoke := map[bool]int{true: grace + 2 + r.IntN(10), false: 1 + r.IntN(3)}[outlasts]
		fleet := fleetOf(client, 3+r.IntN(3), "5s", false) + fmt.Sprintf("\non-revoke = \"%ds\"\npod.grace = \"%ds\"", revoke, grace)
		saveLog(t, halfHour, fleet, eventAt("5m", "rollout", `who = "app"`, `kind = "statefulset"`))

		lint, run := flatOutput("lint", "app.toml"), screenOf(t, "run", "app.toml", "--no-verify")
		if warns, killed := strings.Contains(lint, "to shut down"), strings.Contains(run, "grace period"); warns != outlasts || killed != outlasts {
			t.Errorf("seed %d:\n%s\n%s", seed, lint, run)
		}
		if _, set, found := strings.Cut(lint, "--set fleet.app.pod.grace="); found {
			longer := "fleet.app.pod.grace=" + strings.Fields(set)[0]
			wantNone(t, screenOf(t, "run", "app.toml", "--no-verify", "--set", longer), "grace period")
		}
	}
}

func TestRunAndTuneNameTheGracePeriodOfASlowCallback(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("spring", 6, "15s", false) + "\non-revoke = \"12s\"\npod.grace = \"5s\""
	saveLog(t, halfHour, fleet, eventAt("10m", "rollout", `who = "app"`, `kind = "deployment"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "Raise terminationGracePeriodSeconds")
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "Raise terminationGracePeriodSeconds")
}

// Only a client that finishes its batch before it leaves needs a grace period for that batch.
func TestLintKnowsWhichBatchesOutlastTheGracePeriod(t *testing.T) {
	t.Chdir(t.TempDir())
	for client, waits := range map[string]bool{"java": true, "librdkafka": true, "franz-go": false, "kafka-go": false} {
		fleet := fleetOf(client, 4, "5s", false) + "\nprocessing = \"40s\"\npod.grace = \"10s\""
		saveLog(t, halfHour, fleet, eventAt("5m", "rollout", `who = "app"`, `kind = "statefulset"`))
		lint, run := flatOutput("lint", "app.toml"), screenOf(t, "run", "app.toml", "--no-verify")
		if strings.Contains(lint, "to shut down") != waits || strings.Contains(run, "grace period") != waits {
			t.Errorf("%s:\n%s\n%s", client, lint, run)
		}
	}
}

func TestLintKnowsThatACallbackFailsTheProbe(t *testing.T) {
	t.Chdir(t.TempDir())
	for length, fails := range map[string]bool{"70s": true, "15s": false} {
		saveLog(t, halfHour, fleetOf("java", 3, "0s", false)+"\npod.liveness.poll-within = \"20s\"\non-assign = \""+length+"\"", "")
		lint, run := flatOutput("lint", "app.toml"), screenOf(t, "run", "app.toml", "--no-verify")
		if strings.Contains(lint, "liveness probe") != fails || strings.Contains(run, "liveness probe") != fails {
			t.Errorf("%s:\n%s\n%s", length, lint, run)
		}
	}
}

func TestRunListsAPollTimeoutWithoutAnEviction(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, fleet := range []string{fleetOf("java", 3, "0s", true), fleetOf("librdkafka", 3, "0s", false) + withKIP848} {
		saveLog(t, halfHour, fleet, eventAt("6m", "stall", `who = "app-2"`, `for = "5m20s"`))
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "1 poll timeout without an eviction")
	}
}
