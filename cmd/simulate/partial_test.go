package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

func repeatedLine(n int, text string) (log string) {
	for i := range n {
		log += lineAt(time.Date(2026, 3, 10, 14, 0, 30*i, 0, time.UTC), text)
	}
	return log
}

func TestConnectionErrorsAloneAreAnAnswer(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		java    = "WARN NetworkClient - [Consumer clientId=consumer-app-1, groupId=app] "
		expired = "FAIL [rdkafka#%s-1] [thrd:ssl://k:9092/0]: Receive failed: SSL routines::sslv3 alert certificate expired: SSL alert number 45"
	)
	for _, c := range []struct{ log, want string }{
		{repeatedLine(5, java+"Error connecting to node kafka-0:9092 (id: 0 rack: null)"), "BROKERS UNREACHABLE"},
		{repeatedLine(5, java+"Connection to node 2 (k/10.2.0.7:9092) failed authentication due to: SSL handshake failed"), "cannot authenticate"},
		{repeatedLine(5, fmt.Sprintf(expired, "consumer")), "cannot authenticate"},
		{strings.Repeat(repeatedLine(1, fmt.Sprintf(expired, "consumer")), 4), "INCONCLUSIVE"},
		{repeatedLine(1, fmt.Sprintf(expired, "consumer")), "INCONCLUSIVE"},
		{repeatedLine(5, fmt.Sprintf(expired, "producer")), "INCONCLUSIVE"},
		{repeatedLine(1, "ERROR KafkaMessageListenerContainer : Stopping container due to an Error") +
			"java.lang.OutOfMemoryError: Java heap space\n", "ran out of memory"},
	} {
		save(t, "app.log", c.log)
		wantAll(t, flatOutput("analyze", "app.log"), c.want)
	}
}

// No line gives the size of a consumer group, so a log that begins late shows that it was empty only by a metadata hash of 0.
func TestALateLogShowsNoEmptyConsumerGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	for size, want := range map[int]func(*testing.T, string, ...string){4: wantNone, 2: wantAll} {
		saveLog(t, twelvePartitions, fleetOf("java", size, "0s", false)+withKIP848, eventAt("5m", "drop", `who = ["app-1", "app-2"]`, `for = "3m"`))
		log, _ := os.ReadFile("server.log")
		var late string
		for line := range strings.Lines(string(log)) {
			if line >= "[2026-01-01 00:04" {
				late += line
			}
		}
		save(t, "server.log", late)
		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "lost 2 members")
		want(t, screen, "was empty")
	}
}

// Each new pod joins well before an old one expires, so the next pod looks like that member's return.
func TestASurgeWithoutLeavesIsADeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	for size := 3; size <= 5; size++ {
		var events string
		for i := range size {
			at := time.Duration(120+100*i) * time.Second
			events += eventAt((at + 32*time.Second).String(), "kill", fmt.Sprintf(`who = "app-%d"`, i+1))
		}
		others := fmt.Sprintf("\n[[fleet]]\nname = \"new\"\ngroup = \"app\"\ntopics = [\"t\"]\n"+
			"count = %d\nstart = { at = \"2m\", every = \"100s\" }\n", size)
		saveLog(t, "duration = \"15m\"\n[[topic]]\nname = \"t\"\npartitions = 12", fleetOf("java", size, "0s", false)+others, events)
		log, _ := os.ReadFile("server.log")
		save(t, "server.log", strings.ReplaceAll(string(log), "new-", "app-"))
		shareClientID(t, "consumer-app-1")
		wantAll(t, screenOf(t, "analyze", "server.log"), fmt.Sprintf("%d members expired one after another", size), "looks like a deployment")
	}
}

func TestNewPodsAloneAreNoFrequentRebalances(t *testing.T) {
	t.Chdir(t.TempDir())
	var log string
	for pod := range 3 {
		at := func(generation, second int) string {
			return fmt.Sprintf("14:%02d:%02d", generation/3, generation%3*20+second)
		}
		lines := []string{at(2*pod, 0) + " Discovered group coordinator k:9092 (id: 2147483646 rack: null)", at(2*pod, 0) + " (Re-)joining group"}
		for generation := 2 * pod; generation < 6; generation++ {
			if generation > 2*pod {
				lines = append(lines, at(generation, 2)+" Request joining group due to: group is already rebalancing",
					at(generation, 2)+" (Re-)joining group")
			}
			lines = append(lines, joinedAt(at(generation, 3), 20+generation, pod))
		}
		for line := range strings.Lines(javaLog(lines...)) {
			log += fmt.Sprintf("[pod/app-%d/app] %s", pod, line)
		}
	}
	save(t, "pods.log", log)
	screen := screenOf(t, "analyze", "pods.log")
	wantAll(t, screen, "3 consumers started once each")
	wantNone(t, screen, "FREQUENT", "timestamps go back")
}

func TestACoordinatorThatMovesBackNeedsNoFix(t *testing.T) {
	t.Chdir(t.TempDir())
	move := func(lost, found string, broker int) string {
		return lost + " Offset commit failed on partition t-0 at offset 7: This is not the correct coordinator.\n" +
			lost + " Group coordinator k:9092 (id: 2147483646 rack: null) is unavailable or invalid due to cause: error response NOT_COORDINATOR.\n" +
			fmt.Sprintf("%s Discovered group coordinator k:9092 (id: %d rack: null)", found, 2147483647-broker)
	}
	for found, want := range map[string]func(*testing.T, string, ...string){"14:01:01": wantAll, "14:03:00": wantNone} {
		save(t, "app.log", javaLog(move("14:01:00", found, 2), move("14:05:00", "14:05:01", 1)))
		want(t, screenOf(t, "analyze", "app.log"), "A planned broker restart needs no fix")
	}
}

func TestADiffNamesTheWorstHarm(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "20m"`, 400, "count = 3\nper-record = \"5ms\"", eventAt("5m", "pause", `who = "app-1"`, `for = "15s"`)+
		eventAt("8m", "partitions", `topic = "t"`, "count = 8"))
	for change, want := range map[string]string{
		"fleet.app.count=1":      "records behind instead of",
		"session.timeout.ms=10s": "evicts more healthy consumers",
		"event.2.count=24":       "of downtime per partition (A has",
		"max.poll.records=90000": "New in B:",
	} {
		wantAll(t, flatOutput("diff", "app.toml", "--set", "auto.offset.reset=earliest", "--set-b", change), want)
	}
	wantAll(t, screenOf(t, "run", "app.toml", "--set", "fleet.app.count=1"), "LAG GROWING", "200% of their capacity")
}
