package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const backlogged = "duration = \"45m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"3/s\", backlog = 20000 }]"

func workingOff(client string, count int, static bool, perRecordMs int) string {
	return fleetOf(client, count, "0s", static) + fmt.Sprintf("\nper-record = \"%dms\"\nconfig.auto.offset.reset = \"earliest\"", perRecordMs)
}

func wantAll(t *testing.T, screen string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(screen, part) {
			t.Errorf("want %q in\n%s", part, screen)
		}
	}
}

// A batch that outlasts the poll interval by less than a session evicts no static member, but is never committed.
func TestPollTimeoutsOfStaticMembersAreFound(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for seed := range uint64(3) {
		r := rand.New(rand.NewPCG(seed, 37))
		client := []string{"java", "java-3.9", "spring"}[seed]
		saveLog(t, backlogged, workingOff(client, 3+r.IntN(4), true, 610+r.IntN(60)), "")

		wantAll(t, screenOf(t, "run", "app.toml"), "POLL TIMEOUT: static members of app exceeded", "Fix Lower max.poll.records")
		wantAll(t, screenOf(t, "analyze", "server.log"), "What would confirm it slow processing", "as a poll timeout would")
	}
	wantAll(t, screenOf(t, "tune", "app.toml", "-q", "--set", "duration=12m"), "RECOMMENDED", "Longest batch survived 4m50s")
}

func TestStaticMembersThatExpireAfterThePollIntervalSuggestSlowProcessing(t *testing.T) {
	t.Chdir(t.TempDir())
	for i := range 3 {
		saveLog(t, backlogged, workingOff("java-2.8", 2+i, true, 700+100*i), "")

		wantAll(t, screenOf(t, "analyze", "server.log"), "slow processing a poll timeout in the client log; batch duration Fix:")
	}
}

func TestSlowReturnsOfStaticMembersAreNoDuplicateID(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, backlogged, workingOff("java", 4, true, 140)+"\nconfig.max.poll.interval.ms = 60000", "")

	screen := screenOf(t, "analyze", "server.log")

	if before, _, ok := strings.Cut(screen, "slow processing"); !ok || strings.Contains(before, "duplicate") {
		t.Errorf("want slow processing before a duplicate ID in\n%s", screen)
	}
}

// With its own client ID, a library whose handler stops the heartbeats does not show in the broker's log.
func TestMembersThatExpireInTheirFirstBatchSuggestASlowHandler(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](2, 10) {
		r := rand.New(rand.NewPCG(seed, 38))
		fleet := workingOff("kafkajs", 1+r.IntN(5), false, 60+r.IntN(60)) + "\nconfig.eachBatch = true"
		if seed%2 == 1 {
			fleet = workingOff("aiokafka", 1+r.IntN(5), false, 60+r.IntN(200)) + "\nconfig.max.poll.records = 500"
		}
		saveLog(t, backlogged, fleet, "")

		wantAll(t, screenOf(t, "analyze", "server.log"), "What would confirm it slow handler", "restart without LeaveGroup")
	}
}

func TestOtherSilencesSuggestNoSlowHandlerFirst(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](3, 18) {
		r := rand.New(rand.NewPCG(seed, 39))
		length, every := fmt.Sprintf("for = \"%ds\"", 60+r.IntN(40)), fmt.Sprintf("every = \"%ds\"", 150+r.IntN(200))
		events := []string{
			eventAt("3m", "drop", `who = "app"`, length, every), eventAt("3m", "pause", `who = "app-1"`, length, every),
			killsInTurn(2+r.IntN(60), 5+r.IntN(45)),
		}[seed%3]
		saveLog(t, halfHour, fleetOf([]string{"sarama", "librdkafka", "kafkajs"}[r.IntN(3)], 2+r.IntN(5), "0s", false), events)

		if screen := screenOf(t, "analyze", "server.log"); strings.Contains(screen, "first batch") {
			t.Errorf("seed %d: a batch is blamed for\n%s\n%s", seed, events, screen)
		}
	}
}

func TestKafkajsIsToldToSendHeartbeatsFromItsHandler(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, backlogged, workingOff("kafkajs", 4, false, 120)+"\nconfig.eachBatch = true", "")

	screen := screenOf(t, "run", "app.toml")

	wantAll(t, screen, "heartbeat() in the handler", "--set-b fleet.app.config.handlerHeartbeat=3s")
	if strings.Contains(screen, "max.poll.records") {
		t.Errorf("kafkajs has no max.poll.records:\n%s", screen)
	}
}

func TestALoopOfPollTimeoutsIsOneIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "2h"
topic = [{ name = "payments", partitions = 12, rate = "5/s", backlog = 30000 }]
[[fleet]]
name = "ledger"
client = "spring"
topics = ["payments"]
count = 3
start.every = "2s"
boot = "spring-boot"
per-record = { min = "550ms", max = "850ms" }
pod = {}
config = { concurrency = 2, "auto.offset.reset" = "earliest" }`)
	log, err := simulate("run", "app.toml", "--no-verify", "--format", "broker-log")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "server.log", log)

	if a := answerTo(t, "server.log"); a.incidents != 1 || !a.startsWithFixes("fewer-records") {
		t.Errorf("want one incident and fewer records, got %+v", a)
	}
}

func TestLintWithholdsATimeoutThatHarmsAnotherStall(t *testing.T) {
	t.Chdir(t.TempDir())
	stalls := eventAt("2m", "stall", `who = "app-1"`, `for = "8m"`) + eventAt("15m", "stall", `who = "app-2"`, `for = "8m"`)
	for restart, offered := range map[string]bool{"": true, eventAt("16m", "restart", `who = "app-3"`, `down = "5s"`): false} {
		saveLog(t, halfHour, fleetOf("java", 4, "0s", false), stalls+restart)

		if out, _ := simulate("lint", "app.toml"); strings.Contains(out, "--set") != offered {
			t.Errorf("want a --set: %t, got\n%s", offered, out)
		}
	}
}

func TestLookAlikesOfSlowBatchesKeepTheirCause(t *testing.T) {
	t.Chdir(t.TempDir())
	for down := 268; down < 330; down += 3 {
		saveLog(t, halfHour, fleetOf("java-2.8", 3, "0s", true), eventAt(fmt.Sprintf("%ds", down), "restart", `who = "app-1"`, `down = "90s"`))
		if screen := screenOf(t, "analyze", "server.log"); strings.Contains(screen, "poll timeout would") {
			t.Errorf("one restart at %ds is no poll timeout:\n%s", down, screen)
		}
	}

	saveLog(t, backlogged, workingOff("kafkajs", 2, false, 40000)+"\nconfig.eachBatch = true", "")
	if screen := screenOf(t, "run", "app.toml"); strings.Contains(screen, "heartbeat() in the handler") {
		t.Errorf("a call after each record comes too late:\n%s", screen)
	}
}

// The loop follows an outage, whose evictions no fix for the batches prevents.
func TestALoopOfSlowHandlersIsTestedAsALoop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	head := "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 4, rate = \"40/s\" }]"
	fleet := fleetOf("kafkajs", 4, "0s", false) + "\nper-record = \"45ms\"\nconfig.eachBatch = true"
	saveLog(t, head, fleet, eventAt("8m", "drop", `who = "app"`, `for = "2m"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "--set-b fleet.app.config.handlerHeartbeat=3s")
	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--assume", "slow-processing")
	if m := regexp.MustCompile(`current \S+ (\d\d) `).FindStringSubmatch(screen); m == nil {
		t.Errorf("want dozens of healthy evictions without a fix in\n%s", screen)
	}
}

func TestAStallIsNotLostAmongTheScalingAroundIt(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	head := "duration = \"40m\"\ntopic = [{ name = \"t\", partitions = 18, rate = \"180/s\" }]"
	fleet := fleetOf("librdkafka", 4, "2s", false) + `
per-record = "10ms"
pod.kind = "deployment"
autoscaler = { min = 4, max = 10, lag = 1000 }
config.max.poll.interval.ms = 600000`
	saveLog(t, head, fleet, eventAt("10m", "stall", `who = "app-3"`, `for = "8m"`))

	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Also 6 joins timed out meanwhile")
	if _, scenario := reproduced(t); !strings.Contains(scenario, "# Fault: slow processing") {
		t.Errorf("want slow processing in\n%s", scenario)
	}
}

// Under KIP-848, librdkafka leaves only when the long batch ends, so no metric counts its poll timeout.
func TestTuneSurvivesNoBatchBeyondThePollInterval(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("librdkafka", 3, "0s", false)+"\nconfig.group.protocol = \"consumer\"", "")
	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "Longest batch survived 4m50s")
}
