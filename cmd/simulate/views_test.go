package main

import (
	"os"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestThePageOfAnalyzeSaysWhatItsTextSays(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, "count = 3\nconfig.group.protocol = \"consumer\"", eventAt("4m", "kill", `who = "app-1"`))
	screenOf(t, "analyze", "server.log", "-o", "page.html")
	screenOf(t, "analyze", "server.log", "-o", "text.html", "--format", "text")
	page, _ := os.ReadFile("page.html")
	text, _ := os.ReadFile("text.html")
	_, impact, _ := strings.Cut(string(text), "Impact   ")
	impact, _, _ = strings.Cut(impact, "\n")
	wantAll(t, string(page), "<strong>Impact.</strong> "+impact+".", "epochs: the log does not say when members reached each")
	wantNone(t, string(page), "No rebalance was logged", `"took">4m`) // the time between two epochs is no duration of either
	wantNone(t, string(text), "<html")
}

func TestASweepSaysThatNoConfigurationRecovers(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, `duration = "15m"`+"\n"+`topic = [{ name = "t", partitions = 6, rate = "6/s", backlog = 9000 }]`,
		"count = 3\nper-record = \"200ms\"\n"+
			`config = { max.poll.interval.ms = 60000, auto.offset.reset = "earliest", enable.auto.commit = false }`, "")
	sweep := func(values string) string {
		return screenOf(t, "sweep", "app.toml", "-q", "--replications", "2", "--param", "max.poll.records="+values)
	}
	wantAll(t, sweep("500,400"), "No configuration ends the trouble")
	wantNone(t, sweep("500,100"), "No configuration ends")
}

func TestAStaticMemberThatRetriesItsJoinPointsToSlowWrites(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, "count = 5\nstatic = true\nconfig.max.poll.interval.ms = 60000\npod.scheduling = \"2s\"",
		eventAt("72s", "slow-append", `append = "7s"`, `for = "65s"`)+eventAt("80s", "scale", `who = "app"`, "to = 6"))
	wantAll(t, screenOf(t, "analyze", "server.log"), "slow offset commits")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml", "--budget", "20"), "writes to __consumer_offsets time out")
}

func TestSingleLinesOfClients(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const pollTimeout = "%4|1610634034.520|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (30000ms) " +
		"exceeded by 55ms (adjust max.poll.interval.ms for long-running message processing): leaving group"
	for _, c := range []struct{ log, want, not string }{
		{pollTimeout, "0.5 consumer-minutes", "default timeouts"},
		{
			`{"level":"ERROR","timestamp":"2026-01-04T13:01:28.691Z","logger":"kafkajs",` +
				`"message":"[Consumer] Crash: KafkaJSNumberOfRetriesExceeded: Connection timeout","groupId":"app"}`,
			"ran out of retries on a connection", "Fix or catch",
		},
		{
			"2026-02-27 09:17:23.881 [INFO] heartbeat errored again while waiting for user revoke to finish; group: app, " +
				"err: UNKNOWN_MEMBER_ID: The coordinator is not aware of this member.",
			"Slow revoke callback.", "Possible cause",
		},
		{
			`{"level":"ERROR","timestamp":"2026-01-04T13:01:28.691Z","logger":"kafkajs",` +
				`"message":"[Consumer] Crash: KafkaJSNumberOfRetriesExceeded: Connection terminated due to connection timeout","groupId":"app"}`,
			"Fix or catch", "brokers",
		},
		{
			"2026-02-27 09:17:20.881 [INFO] heartbeat errored; group: app, err: UNKNOWN_MEMBER_ID: The coordinator is not aware.\n" +
				"2026-02-27 09:17:23.881 [INFO] heartbeat errored again while waiting for user revoke to finish; group: app, " +
				"err: UNKNOWN_MEMBER_ID: The coordinator is not aware of this member.",
			"Possible cause", "still running",
		},
		{
			"stream-thread [app-StreamThread-1] Detected that the thread is being fenced.\n" +
				"org.apache.kafka.streams.errors.TaskMigratedException: Producer got fenced trying to commit a transaction",
			"transaction.timeout.ms", "was removed",
		},
	} {
		save(t, "app.log", c.log+"\n")
		screen := screenOf(t, "analyze", "app.log")
		wantAll(t, screen, c.want)
		wantNone(t, screen, c.not)
	}
	save(t, "app.log", "%4|1623843447.348|SESSTMOUT|rdkafka#consumer-1| [thrd:main]: Consumer group session timed out (in join-state "+
		"steady) after 30002 ms without a successful response from the group coordinator (broker 1, last error was Success): "+
		"revoking assignment and rejoining group\n")
	wantAll(t, screenOf(t, "reproduce", "app.log", "-o", "r.toml"), "session.timeout.ms=30s")
}
