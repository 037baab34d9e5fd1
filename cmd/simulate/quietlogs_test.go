package main

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// The logs in this file have only what a library writes at its usual level.

func clockAt(second int) time.Time { return time.Date(2026, 3, 10, 14, 0, second, 0, time.UTC) }

// loggerOf returns a function that writes messages with one timestamp, after a prefix.
func loggerOf(layout, prefix string) func(int, ...string) string {
	return func(second int, messages ...string) (log string) {
		for _, message := range messages {
			log += clockAt(second).Format(layout) + " " + prefix + message + "\n"
		}
		return log
	}
}

var (
	aiokafkaAt    = loggerOf("2006-01-02 15:04:05,000", "INFO aiokafka.consumer.group_coordinator ")
	kafkaPythonAt = loggerOf("2006-01-02 15:04:05,000", "INFO kafka.coordinator ")
	goLogAt       = loggerOf("2006/01/02 15:04:05", "")
)

func numberedMember(n int) string { return fmt.Sprintf("worker-%08d-07d4-4edc-9143-1193e6c3f339", n) }

func analyzePod(t *testing.T, log string) string {
	t.Helper()
	save(t, "pod.log", log)
	return flatOutput("analyze", "pod.log")
}

func TestPythonWarningsAreStuckOnlyAtThePaceOfHeartbeats(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		count, gap int
		slow       bool
	}{{4, 20, false}, {3, 15, false}, {7, 10, true}, {20, 3, true}, {20, 10, true}} {
		log := ""
		for i := range c.count {
			log += kafkaPythonAt(i*c.gap, "Heartbeat failed for group app because it is rebalancing")
		}
		if screen := analyzePod(t, log); strings.Contains(strings.ToLower(screen), "slow processing") != c.slow {
			t.Errorf("%d warnings, %ds apart: %s", c.count, c.gap, screen)
		}
	}
}

func TestLeaveOfAiokafka(t *testing.T) {
	t.Chdir(t.TempDir())
	const partitions = "{TopicPartition(topic='t', partition=0)}"
	join := func(second, generation int, held string) string {
		return aiokafkaAt(second, "Revoking previously assigned partitions "+held+" for group app", "(Re-)joining group app",
			fmt.Sprintf("Joined group 'app' (generation %d) with member_id %s", generation, numberedMember(generation)),
			"Setting newly assigned partitions "+partitions+" for group app")
	}
	start := func(second, generation int) string {
		return aiokafkaAt(second, "Discovered coordinator 1 for group app") + join(second, generation, "set()")
	}
	left := start(0, 5) + aiokafkaAt(400, "LeaveGroup request succeeded")
	wantNone(t, analyzePod(t, left), "max_poll_interval_ms")
	wantNone(t, analyzePod(t, left+start(420, 7)), "max_poll_interval_ms")
	wantNone(t, analyzePod(t, left+join(402, 7, partitions)), "max_poll_interval_ms") // a peer in a merged log
	wantAll(t, analyzePod(t, left+aiokafkaAt(900, "health check passed")), "INCONCLUSIVE", "max_poll_interval_ms")
	wantAll(t, analyzePod(t, left+join(420, 7, partitions)), "POLL TIMEOUT", "1 healthy eviction", "Fix 1 Lower max_poll_records")
	wantAll(t, flatOutput("reproduce", "pod.log", "-o", "r.toml"), "APPROXIMATED", "longer poll interval")
}

func TestDowntimeGrowsWithEachTimeoutOfLibrdkafka(t *testing.T) {
	t.Chdir(t.TempDir())
	for message, minutes := range map[string]int{
		"SESSTMOUT|rdkafka#consumer-1| [thrd:main]: Consumer group session timed out (in join-state steady) after 60000 ms without a " +
			"successful response from the group coordinator (broker 1, last error was Success): revoking assignment and rejoining group": 1,
		"MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 80ms " +
			"(adjust max.poll.interval.ms for long-running message processing): leaving group": 5,
	} {
		ofTwoPods := fmt.Sprintf("%%4|%d.000|%s\n%%4|%d.000|%[2]s\n", clockAt(0).Unix(), message, clockAt(7).Unix())
		wantNone(t, analyzePod(t, ofTwoPods), "timed out twice")
		for _, gap := range []int{400, 600, 3600} {
			log := ""
			for n := 1; n <= 5; n++ {
				log += fmt.Sprintf("%%4|%d.000|%s\n", clockAt(n*gap).Unix(), message)
				wantAll(t, analyzePod(t, log), fmt.Sprintf("Impact %d.0 consumer-minutes", n*minutes))
			}
		}
	}
}

func TestErrorsOfSarama(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		found    = "client/coordinator coordinator for app is #1 (b1:9092)"
		assigned = "consumer/broker/1 added subscription to t/0"
		revoked  = "consumer/broker/1 closed dead subscription to t/0"
		unknown  = "kafka: error while consuming t/0: kafka server: The provided member is not known in the current generation"
		down     = "kafka: error while consuming t/0: kafka: client has run out of available brokers to talk to: EOF"
	)
	around := func(trouble string) string {
		return goLogAt(0, found, assigned) + trouble + goLogAt(90, found, assigned)
	}
	wantAll(t, analyzePod(t, around(goLogAt(89, unknown, revoked, found, unknown, found, unknown))), "lost 1 member")
	wantAll(t, analyzePod(t, around(goLogAt(60, down)+goLogAt(65, down, revoked))), "BROKERS UNREACHABLE", "again 30s later")
	wantNone(t, analyzePod(t, around(goLogAt(60, down))), "BROKERS UNREACHABLE")
}

func TestRestartsOfKafkaPythonNeedALeave(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, gap := range []int{300, 1200} {
		for _, leaves := range []bool{false, true} {
			log := ""
			for i := range 8 {
				log += kafkaPythonAt(i*gap, "Updating subscribed topics to: ['t']", "Discovered coordinator 1 for group app",
					"(Re-)joining group app",
					fmt.Sprintf("Successfully joined group app <Generation %d (member_id: %s, protocol: range)>", 2*i+1, numberedMember(i)),
					"Setting newly assigned partitions {TopicPartition(topic='t', partition=0)} for group app")
				if leaves {
					log += kafkaPythonAt((i+1)*gap-5, "Leaving consumer group (app).")
				}
			}
			if screen := analyzePod(t, log); strings.Contains(screen, "Cause The log of worker ends without LeaveGroup") == leaves {
				t.Errorf("every %ds, leaves: %t: %s", gap, leaves, screen)
			}
		}
	}
}

func TestCanceledHeartbeatInJSONChangesNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	record := func(second int, message, fields string) string {
		return fmt.Sprintf(`{"time":%q,"level":"INFO","msg":%q,"group":"app"%s}`+"\n", clockAt(second).Format(time.RFC3339), message, fields)
	}
	log := record(0, "joining group", "") + record(3, "joined", `,"generation":1`) + record(3, "synced", `,"assigned":"t[0]"`)
	with, without := analyzePod(t, log+record(60, "heartbeat errored", `,"err":"context canceled"`)), analyzePod(t, log)
	if with != without {
		t.Errorf("got %s\nwant %s", with, without)
	}
}

func TestStartWithinTheSecondOfItsRebalance(t *testing.T) {
	t.Chdir(t.TempDir())
	const start = "entering loop for consumer group, app"
	join := func(second, generation, member int) string {
		return goLogAt(second, fmt.Sprintf("joined group app as member %s in generation %d", numberedMember(member), generation),
			"sync group finished for group, app")
	}
	save(t, "a.log", goLogAt(0, start)+join(3, 1, 1)+join(20, 2, 1)+join(200, 3, 1))
	save(t, "b.log", goLogAt(20, start)+join(20, 2, 2))
	wantNone(t, flatOutput("analyze", "a.log", "b.log"), "STUCK", "SLOW")
}

func TestFinishedBurstInAPodsLogIsNoAlarm(t *testing.T) {
	t.Chdir(t.TempDir())
	for count, want := range map[int]string{7: "INCONCLUSIVE", 60: "FREQUENT REBALANCES"} {
		var lines []string
		for i := range count {
			at := clockAt(6 * i).Format(time.TimeOnly)
			lines = append(lines, at+" (Re-)joining group", joinedAt(at, 2+i, 1))
		}
		wantAll(t, analyzePod(t, javaLog(lines...)), "FREQUENT REBALANCES")
		wantAll(t, analyzePod(t, javaLog(append(lines, "14:40:00 Node 1 disconnected.")...)), want)
	}
}

func TestOnlyBriefConnectionFailuresMayBeARestart(t *testing.T) {
	t.Chdir(t.TempDir())
	const failure = "WARN NetworkClient - [Consumer clientId=c, groupId=app] Error connecting to node kafka-0:9092 (id: 0 rack: null)"
	wantAll(t, analyzePod(t, repeatedLine(2, failure)), "needs no fix")
	wantNone(t, analyzePod(t, repeatedLine(20, failure)), "needs no fix")
}
