package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

// shareClientID gives all members in server.log one client ID, as a library's default does.
func shareClientID(t *testing.T, id string) {
	t.Helper()
	log, err := os.ReadFile("server.log")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "server.log", regexp.MustCompile(`app-\d+\b`).ReplaceAllString(string(log), id))
}

func lineAt(at time.Time, text string) string { return at.Format(stampLayout) + " " + text + "\n" }

// An error in a log without a group belongs to the group that lost such a member then, with and without --group.
func TestANamelessErrorJoinsItsGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](1, 5) {
		r := rand.New(rand.NewPCG(seed, 66))
		first := time.Duration(200+r.IntN(100)) * time.Second
		stall := func(at time.Duration) string { return eventAt(at.String(), "stall", `who = "app-1"`, `for = "6m"`) }
		for _, c := range []struct {
			client, id, events, loss, line, want string
			after                                time.Duration
		}{
			{
				"librdkafka", "shop", stall(first) + stall(first+9*time.Minute), "has left",
				"WARN rdkafka: [thrd:main]: Application maximum poll interval (300000ms) exceeded by 212ms: leaving group",
				"POLL TIMEOUT: app lost a member that stopped polling, twice", 0,
			},
			{
				"sarama", "sarama", eventAt(first.String(), "pause", `who = "app-1"`, `for = "40s"`), "has failed",
				"ERROR consume: kafka server: The provided member is not known in the current generation",
				"The process survived", 30 * time.Second,
			},
			{
				"librdkafka", "rdkafka", eventAt(first.String(), "stop", `who = "app-1"`), "has left",
				"ERROR JoinGroup failed: Broker: Inconsistent group protocol", "takes a full stop", 10 * time.Second,
			},
		} {
			saveLog(t, "duration = \"25m\"\n[[topic]]\nname = \"t\"\npartitions = 12", fleetOf(c.client, 2+r.IntN(3), "0s", false), c.events)
			shareClientID(t, c.id)
			var onTime, late string
			for _, at := range brokerTimes(t, c.loss) {
				onTime, late = onTime+lineAt(at.Add(c.after), c.line), late+lineAt(at.Add(4*time.Minute), c.line)
			}
			if echo, isLibrary := strings.CutSuffix(c.line, ": leaving group"); isLibrary {
				onTime = strings.Replace(onTime, "\n", "\n"+lineAt(brokerTimes(t, c.loss)[0].Add(300*time.Millisecond), echo), 1)
			}
			save(t, "app.log", onTime)
			for _, selection := range [][]string{nil, {"--group", "app"}} {
				screen := screenOf(t, append([]string{"analyze", "server.log", "app.log"}, selection...)...)
				wantAll(t, screen, c.want, "it names no group, and is matched")
				wantNone(t, screen, "(unnamed)", "Other groups")
			}
			save(t, "late.log", late)
			screen := screenOf(t, "analyze", "server.log", "late.log", "--group", "app")
			wantAll(t, screen, "without a match in the selected group")
			wantNone(t, screen, c.want)
		}
	}
}

func TestAnErrorOfAnotherLibraryIsNotMatched(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("java", 3, "0s", false), eventAt("5m", "pause", `who = "app-1"`, `for = "60s"`))
	shareClientID(t, "consumer-orders-1")
	at := brokerTimes(t, "has failed")[0]
	save(t, "app.log", lineAt(at.Add(5*time.Second), "ERROR kafka server: The provided member is not known in the current generation"))
	wantNone(t, screenOf(t, "analyze", "server.log", "app.log"), "is matched")
	save(t, "app.log", around(at.Add(-40*time.Second), "INFO", "panic: boom"))
	wantNone(t, screenOf(t, "analyze", "server.log", "app.log"), "CLIENT ERROR")
}

func TestPodsThatShareANameAreCountedTogether(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"25m\"\n[[topic]]\nname = \"t\"\npartitions = 12", fleetOf("librdkafka", 3, "0s", false),
		eventAt("2m", "stall", `who = "app-1"`, `for = "6m"`)+eventAt("11m", "stall", `who = "app-2"`, `for = "6m"`))
	shareClientID(t, "rdkafka")
	for i, at := range brokerTimes(t, "has left") {
		save(t, fmt.Sprint("pod", i, ".log"), lineAt(at, "WARN MAXPOLL [rdkafka#consumer-1] [thrd:main]: "+
			"Application maximum poll interval (300000ms) exceeded by 287ms: leaving group"))
	}
	wantAll(t, screenOf(t, "analyze", "server.log", "pod0.log", "pod1.log"), "stopped polling, twice", "max.poll.interval.ms (5m), twice")
}

// sarama logs its group but no member ID.
func TestAPanicCountsInALogThatNamesItsGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("sarama", 3, "0s", false), eventAt("5m", "restart", `who = "app-1"`, `down = "5s"`, "graceful = false"))
	start := brokerTimes(t, "")[0]
	for group, want := range map[string]bool{"app": true, "other": false} {
		found := "INFO client/coordinator coordinator for consumergroup " + group + " is #2 (kafka-2:9092)"
		save(t, "app.log", lineAt(start, found)+around(start.Add(5*time.Minute), "INFO", "panic: boom"))
		screen := screenOf(t, "analyze", "server.log", "app.log", "--group", "app")
		if strings.Contains(screen, "CLIENT ERROR: app lost 1 member") != want {
			t.Errorf("a panic in the group %s: %s", group, screen)
		}
		wantAll(t, screenOf(t, "analyze", "app.log"), "CLIENT ERROR: "+group+" lost 1 member")
	}
}

// A line of a stack trace has no timestamp. It must not hide the lines around it.
func TestATracebackHidesNoPollTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	for count := 2; count <= 4; count++ {
		var stalls, log string
		for i := range count {
			stalls += eventAt(fmt.Sprint(2+8*i, "m"), "stall", `who = "app-1"`, `for = "6m"`)
		}
		saveLog(t, "duration = \"40m\"\n[[topic]]\nname = \"t\"\npartitions = 12", fleetOf("kafka-python-2.0", 2, "0s", false), stalls)
		for _, at := range brokerTimes(t, "has left") {
			log += lineAt(at, "WARNING kafka.coordinator: Heartbeat poll expired, leaving group") +
				lineAt(at, "INFO kafka.coordinator: Leaving consumer group (app).") +
				lineAt(at.Add(time.Minute), "ERROR app: commit") + pythonError +
				"kafka.errors.CommitFailedError: CommitFailedError: Commit cannot be completed since the group has already\n" +
				lineAt(at.Add(time.Minute), "INFO kafka.coordinator: (Re-)joining group app")
		}
		save(t, "app.log", log)
		screen := screenOf(t, "reproduce", "server.log", "app.log", "-o", fmt.Sprint(count, ".toml"))
		wantAll(t, screen, fmt.Sprintf("In all, the logs have %d such events", count))
		wantNone(t, screen, "deployment")
	}
}

// A new consumer starts the rebalance that a busy one misses. They share a client ID, so the new one resembles a restart.
func TestABusyFranzConsumerIsReproduced(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("franz-go", 3, "0s", false)+"\nconfig.BlockRebalanceOnPoll = true",
		eventAt("4m50s", "stall", `who = "app-2"`, `for = "100s"`)+eventAt("5m", "scale", `who = "app"`, "to = 4"))
	shareClientID(t, "kgo")
	log, _ := os.ReadFile("server.log")
	save(t, "server.log", strings.ReplaceAll(string(log), "after revoking what", "cooperative rejoin after revoking what"))
	screen := screenOf(t, "reproduce", "server.log", "--assume", "slow-processing", "-o", "r.toml")
	written, _ := os.ReadFile("r.toml")
	wantAll(t, screen+string(written), "BlockRebalanceOnPoll = true  # assumed", "Reasons and evictions match")
	wantNone(t, screen, "cooperative-sticky")

	removed := brokerTimes(t, "haven't joined")[0]
	save(t, "app.log", lineAt(removed.Add(time.Second), `INFO heartbeat errored again while waiting for user revoke to finish; group: app, `+
		`err: UNKNOWN_MEMBER_ID: The coordinator is not aware of this member.`))
	wantAll(t, screenOf(t, "analyze", "server.log", "app.log"), "Cause Slow processing.", "still waiting for AllowRebalance")
}

// A scale-up during a network fault looks like a restart if all members share a client ID. Each candidate needs its own run.
func TestANewcomerIsNotTakenForTheEvictedMember(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("java", 4, "0s", false),
		eventAt("5m", "drop", `who = "app-2"`, `for = "2m"`)+eventAt("5m30s", "scale", `who = "app"`, "to = 5"))
	shareClientID(t, "consumer-app-1")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "If restart", "If pause", "The logs cannot decide")
}

func TestTheNextCommandDoesNotAssumeThatAllIsWell(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"30m\"\n[[topic]]\nname = \"t\"\npartitions = 12", fleetOf("librdkafka", 4, "0s", false),
		eventAt("7m", "stall", `who = "app-2"`, `for = "7m"`)+eventAt("21m", "stall", `who = "app-4"`, `for = "7m"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "If deployment", "--assume slow-processing")
}
