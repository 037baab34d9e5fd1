package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const loadedTopic = "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"80/s\" }]"

// expect adds an expectation to the scenario of saveLog.
func expect(t *testing.T, that string) {
	t.Helper()
	scenario, err := os.ReadFile("app.toml")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "app.toml", fmt.Sprintf("%s\n[[expect]]\nthat = %q\n", scenario, that))
}

func TestEveryCommandCreditsCatchingUp(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "librdkafka", "sarama"} {
		saveLog(t, loadedTopic, fleetOf(client, 6, "0s", false)+"\nper-record = \"100ms\"", "")
		sweep := screenOf(t, "sweep", "app.toml", "-q", "--replications", "2", "--param", "fleet.app.per-record=100ms,20ms")
		wantAll(t, sweep, "per-record=20ms has less lag", "helps")
		wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.per-record=20ms"), "records behind instead of")
		// A change that leaves the overload gains nothing.
		sweep = screenOf(t, "sweep", "app.toml", "-q", "--replications", "2", "--param", "fleet.app.per-record=100ms,95ms")
		wantNone(t, sweep, "helps")
	}
}

func TestASweepIgnoresTheLagOfAGroupThatKeepsUp(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, loadedTopic, fleetOf("java", 6, "0s", false)+"\nper-record = \"1ms\"", "")
	for _, param := range []string{"topic.t.rate=200/s,1000/s", "auto.commit.interval.ms=5000,1000,15000"} {
		wantAll(t, screenOf(t, "sweep", "app.toml", "-q", "--replications", "2", "--param", param), "NO CLEAR EFFECT")
	}
	saveLog(t, strings.Replace(loadedTopic, " }", ", backlog = 500000 }", 1), fleetOf("java", 6, "0s", false)+"\nper-record = \"50ms\"", "")
	wantNone(t, screenOf(t, "sweep", "app.toml", "-q", "--replications", "2", "--param", "auto.offset.reset=earliest,latest"), "less lag")
}

func TestTuneAddsNoConsumersBeyondThePartitions(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, loadedTopic, fleetOf("java", 6, "0s", false)+"\nper-record = \"100ms\"", "")
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "OVERLOADED", "add both partitions and consumers")
}

func TestTheTimingOfCommitsIsNoDrawback(t *testing.T) {
	t.Chdir(t.TempDir())
	for seconds := range 5 {
		head := strings.Replace(loadedTopic, "20m", fmt.Sprintf("10m%ds", seconds), 1)
		saveLog(t, head, fleetOf("java", 3, "0s", false), eventAt("5m", "restart", `who = "app-1"`, `down = "7s"`, "graceful = false"))
		screen := flatOutput("diff", "app.toml", "--set-b", "fleet.app.static=true")
		wantAll(t, screen, "less downtime")
		wantNone(t, screen, "more lag")
	}
}

// A sweep has the measures that run uses, and a state file without them still opens.
func TestASweepWeighsTheLongerWait(t *testing.T) {
	t.Chdir(t.TempDir())
	events := eventAt("4m", "slow-revoke", `who = "app-1"`, `for = "150s"`) + eventAt("5m", "scale", `who = "app"`, "to = 4")
	saveLog(t, halfHour, fleetOf("java", 3, "0s", false)+"\nconfig.max.poll.interval.ms = 60000", events)
	sweep := []string{"sweep", "app.toml", "-q", "--replications", "2", "--param", "max.poll.interval.ms=1m,5m", "--state", "runs"}
	wantAll(t, screenOf(t, "run", "app.toml", "--verbose"), "HARMFUL")
	wantAll(t, screenOf(t, sweep...), "HARMFUL")

	runs, err := os.ReadFile("runs")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "runs", regexp.MustCompile(`("impact":\[[^,]+,[^,]+,[^,]+)[^\]]*`).ReplaceAllString(string(runs), "$1"))
	wantAll(t, screenOf(t, sweep...), "TRADE-OFF")
}

func TestAnOutageWithoutARebalanceIsNotTracedToOne(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, strings.Replace(loadedTopic, "80/s", "12/s", 1), fleetOf("kafka-go", 3, "0s", false), eventAt("4m", "partitions", `topic = "t"`, "count = 12"))
	expect(t, "downtime(app) < 2m")
	screen := flatOutput("check", "app.toml")
	wantAll(t, screen, "no rebalance was in progress", "WatchPartitionChanges")
	wantNone(t, screen, "rebalance 1")
	wantAll(t, flatOutput("run", "app.toml"), "The lag omits new partitions until they are assigned")
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "FIX THE CAUSE", "Set WatchPartitionChanges")
}

func TestKafkajsFleetsWithDifferentTopicsNeedSeparateGroups(t *testing.T) {
	t.Chdir(t.TempDir())
	head := "duration = \"10m\"\ntopic = [{ name = \"t\", partitions = 4 }, { name = \"u\", partitions = 4 }]"
	for client, unread := range map[string]bool{"kafkajs": true, "java": false, "kafka-go": false} {
		other := secondFleet("other", "app", fmt.Sprintf("client = %q\ntopics = [\"u\"]", client))
		saveLog(t, head, fleetOf(client, 2, "0s", false)+other, "")
		if screen := screenOf(t, "run", "app.toml"); unread {
			wantAll(t, screen, "subscribe to different topics", "Fix Use a separate group")
			wantNone(t, screen, "started one after another", "Start the consumers")
		} else {
			wantAll(t, screen, "OK:")
		}
	}
}

func TestALateSecondRoundIsASlowRebalance(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "franz-go"} {
		for revoke, slow := range map[string]bool{"1s": false, "20s": false, "50s": true, "4m": true} {
			fleet := fmt.Sprintf("%s\non-revoke = %q\n%s", fleetOf(client, 2, "0s", false), revoke, cooperativeKeys)
			saveLog(t, halfHour, fleet, eventAt("3m", "scale", `who = "app"`, "to = 3"))
			if screen := screenOf(t, "analyze", "server.log"); slow {
				wantAll(t, screen, "SLOW REBALANCE", "to hand over partitions", "slow revoke callback", "Downtime unknown")
				wantAll(t, flatOutput("reproduce", "server.log", "-o", t.TempDir()+"/r.toml"), "Limit callbacks")
			} else {
				wantAll(t, screen, "NO PROBLEM FOUND")
			}
		}
	}
}

func TestSmallerBatchesAreNoFixForOneSlowRecord(t *testing.T) {
	t.Chdir(t.TempDir())
	head := "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 4, rate = \"1/min\" }]"
	saveLog(t, head, fleetOf("aiokafka", 2, "0s", false)+"\nper-record = \"60s\"", "")
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "Fix Move blocking calls off the event loop")
	wantNone(t, screen, "Lower max_poll_records")
}

func TestAJoinThatTimesOutIsNoNetworkFault(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("sarama", 3, "0s", false) + "\npoll-again = \"0s\"\nconfig.session.timeout.ms = 120000"
	saveLog(t, halfHour, fleet, eventAt("3m", "restart", `who = "app-2"`, `down = "5s"`, "graceful = false"))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "NETWORK_EXCEPTION", "outlasted Net.ReadTimeout (30s)")
}

func TestAStaticCrashLoopKeepsItsRepairAndNamesItsGuess(t *testing.T) {
	t.Chdir(t.TempDir())
	loop := eventAt("8m", "crash-loop", `who = "app-3"`, `up = "12s"`, `down = "70s"`, `until = "24m"`)
	saveLog(t, halfHour, fleetOf("java", 5, "8s", true)+"\nconfig.session.timeout.ms = 120000", loop)
	screen := flatOutput("reproduce", "server.log", "--assume", "restart", "-o", "r.toml")
	wantAll(t, screen, "find why the process died", "restarts of 3s")
}

func TestKillsInADeploymentComeBeforeALesserWait(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("spring", 6, "15s", false) + "\non-revoke = \"12s\"\npod = { kind = \"deployment\", grace = \"5s\" }"
	saveLog(t, halfHour+threeBrokers, fleet, eventAt("10m", "rollout", `who = "app"`, `kind = "deployment"`))
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "A) close")
}

func TestADiffSaysWhetherTheGroupCatchesUp(t *testing.T) {
	t.Chdir(t.TempDir())
	head := "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"220/s\" }]"
	saveLog(t, head, fleetOf("librdkafka", 4, "0s", false)+"\nper-record = \"20ms\"", "")
	wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.count=5"), "keeps falling behind too")
	wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.count=6"), "records behind instead of")
	expect(t, "lag(app) < 1500")
	screen := flatOutput("check", "app.toml")
	wantAll(t, screen, "it exceeded the limit", "overload")
	wantNone(t, screen, "rebalance 1")
}

func TestARejectedRolloutIsNoPollTimeoutAtAnyTime(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, at := range []string{"2m", "4m40s", "5m", "10m"} {
		rollout := eventAt(at, "rollout", `who = "app"`, `kind = "deployment"`, `config.partition.assignment.strategy = "cooperative-sticky"`)
		saveLog(t, halfHour, fleetOf("librdkafka", 4, "3s", false)+"\npod = {}", rollout)
		wantAll(t, screenOf(t, "analyze", "server.log"), "new consumers rejected")
	}
}

func TestAStreamsRolloutWithRealClientIDsIsADeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	member := regexp.MustCompile(`app-\d+-([0-9a-f]{8})`)
	analyzed := func(events string) string {
		saveLog(t, halfHour, fleetOf("streams-3.9", 3, "10s", false)+"\npod = {}", events)
		editLog(t, func(log string) string {
			return member.ReplaceAllString(log, "app-$1-1111-4222-8333-444444444444-StreamThread-1-consumer-$1")
		})
		return screenOf(t, "analyze", "server.log")
	}
	crashes := eventAt("5m", "kill", `who = "app-1"`) + eventAt("7m", "kill", `who = "app-2"`) + eventAt("11m", "kill", `who = "app-3"`)
	wantNone(t, analyzed(crashes), "looks like a deployment")
	wantAll(t, analyzed(eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`)), "looks like a deployment", "Fix: Close Streams")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "A) leave the group on close")
}

func TestLintAddsTheFailingAttemptToTheBackOff(t *testing.T) {
	t.Chdir(t.TempDir())
	for backOff, warns := range map[string]bool{"280s": false, "295s": true} {
		fleet := fleetOf("spring", 2, "0s", false) + fmt.Sprintf("\nper-record = \"10s\"\nconfig = { back-off = %q, max.poll.records = 1 }", backOff)
		saveLog(t, strings.Replace(loadedTopic, "80/s", "6/min", 1), fleet, eventAt("2m", "fail-records", `who = "app"`, `for = "10m"`))
		lint, run := flatOutput("lint", "app.toml"), flatOutput("run", "app.toml", "--no-verify")
		if evicts := !strings.Contains(run, "; 0 healthy evictions"); evicts != warns || strings.Contains(lint, "error handler sleeps") != warns {
			t.Errorf("back-off %s: want an eviction and a warning: %t\n%s\n%s", backOff, warns, lint, run)
		}
	}
}

func TestANegligibleGainDoesNotOutrankTheFixForTheCause(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("kafkajs", 3, "0s", false) + "\nper-record = \"100ms\"\nconfig.eachBatch = true"
	saveLog(t, strings.NewReplacer("80/s", "24/s", "20m", "30m").Replace(loadedTopic), fleet, eventAt("5m", "drop", `who = "app"`, `for = "3m"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "Call it after each record", "config.handlerHeartbeat=")
}

func TestLagIsNotTracedToALaterFault(t *testing.T) {
	t.Chdir(t.TempDir())
	crash := eventAt("5m", "restart", `who = "app-2"`, `down = "20s"`, "graceful = false")
	saveLog(t, loadedTopic, fleetOf("java", 3, "0s", false)+"\nper-record = \"45ms\"", crash)
	expect(t, "lag(app) < 2000")
	screen := flatOutput("check", "app.toml")
	wantAll(t, screen, "overload")
	wantNone(t, screen, "restart of app-2", "group.instance.id")
}

func TestFixesFitWhatTheScenarioHasAlready(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	probed := fleetOf("librdkafka", 8, "0s", false) + "\non-assign = \"2s\"\non-revoke = \"1s\"\npod.readiness = \"10s\""
	saveLog(t, halfHour, probed, eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`, "max-surge = 1", "max-unavailable = 0"))
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "Fix Set partition.assignment.strategy")
	wantNone(t, screen, "add a readiness probe")

	// kafka-go's rebalance timeout of 30s ends the wait before a session of 45s would.
	crash := eventAt("5m", "restart", `who = "app-3"`, `down = "10s"`, "graceful = false")
	saveLog(t, halfHour, fleetOf("kafka-go", 4, "0s", false)+"\nconfig.session.timeout.ms = 180000", crash)
	wantAll(t, screenOf(t, "run", "app.toml"), "session.timeout.ms=20s")

	saveLog(t, halfHour, fleetOf("java", 4, "0s", false), crash+"every = \"90s\"\ntimes = 7")
	wantAll(t, screenOf(t, "run", "app.toml"), "CRASH LOOP", "Fix Find why the process died")
}

func TestLintPredictsAnEvictionOnlyIfTheSessionExpires(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, fleet := range []string{fleetOf("librdkafka", 3, "0s", false) + withKIP848, fleetOf("java", 3, "0s", true)} {
		for _, stall := range []string{"70s", "90s", "120s"} {
			saveLog(t, halfHour, fleet+"\nconfig.max.poll.interval.ms = 60000", eventAt("5m", "stall", `who = "app-2"`, fmt.Sprintf("for = %q", stall)))
			lint, run := flatOutput("lint", "app.toml"), flatOutput("run", "app.toml", "--no-verify")
			if strings.Contains(lint, "is evicted") == strings.Contains(run, "; 0 healthy evictions") {
				t.Errorf("a stall of %s: lint and run disagree:\n%s\n%s", stall, lint, run)
			}
		}
	}
}

func TestEvictingAHealthyConsumerSoonerIsATradeOffInEveryCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	for key, fault := range map[string]string{"max.poll.interval.ms": "stall", "session.timeout.ms": "pause"} {
		fleet := fleetOf("java", 4, "0s", false) + "\nconfig." + key + " = 120000"
		saveLog(t, halfHour, fleet, eventAt("5m", fault, `who = "app-2"`, `for = "3m"`))
		sweep := screenOf(t, "sweep", "app.toml", "-q", "--replications", "2", "--param", key+"=2m,1m")
		wantAll(t, sweep, "TRADE-OFF", "earlier evictions of healthy consumers")
		wantNone(t, sweep, "helps")
		wantAll(t, flatOutput("diff", "app.toml", "--set-b", key+"=1m"), "but evicts a healthy consumer sooner")
	}
}
