package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// Members that polled in time until they all stalled once have shown that their ordinary batches are short.
func TestOneSharedStallIsNoBacklog(t *testing.T) {
	draw := rand.New(rand.NewPCG(35, 2))
	for range testenv.Scale(2, 12) {
		count, at, interval := 3+draw.IntN(4), 320+draw.IntN(200), []int{30, 60, 300}[draw.IntN(3)]
		t.Run(fmt.Sprint(count, at, interval), func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveLog(t, halfAnHour, fmt.Sprintf("count = %d\nconfig.max.poll.interval.ms = %d000", count, interval),
				eventAt(fmt.Sprint(at, "s"), "stall", `who = "app"`, fmt.Sprintf(`for = "%ds"`, interval+20)))
			screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
			wantAll(t, screen, "check what they share", "Find what blocks")
			wantNone(t, screen, "makes each batch take", "Try A")
		})
	}
}

func TestThePollIntervalTellsABacklogFromRecurringStalls(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 4\nconfig.max.poll.interval.ms = 30000",
		eventAt("6m", "stall", `who = "app"`, `for = "50s"`, `every = "7m"`, "times = 2"))
	wantNone(t, screenOf(t, "reproduce", "server.log", "--set", "max.poll.interval.ms=30s", "-o", "a.toml"), "makes each batch take")

	saveLog(t, "duration = \"7m\"\ntopic = [{ name = \"t\", partitions = 8, backlog = 100000 }]",
		"count = 4\nper-record = \"600ms\"\nconfig = { max.poll.interval.ms = 240000, auto.offset.reset = \"earliest\" }", "")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "b.toml"), "makes each batch take 5m")
}

// The log of app-3, whose call to another service blocks from 6m00s to 6m50s. The placeholder is its member ID.
const blockedConsumerLog = `[2026-01-01 00:00:00,001] INFO ConsumerConfig values:
	client.id = app-3
	group.id = app
	max.poll.interval.ms = 30000
	session.timeout.ms = 45000
 (org.apache.kafka.clients.consumer.ConsumerConfig)
[2026-01-01 00:06:30,014] WARN [Consumer clientId=app-3, groupId=app] consumer poll timeout has expired.
[2026-01-01 00:06:30,014] INFO [Consumer clientId=app-3, groupId=app] Member %s sending LeaveGroup request to ` +
	`coordinator kafka-1:9092 (id: 2147483646 rack: null) due to consumer poll timeout has expired.
[2026-01-01 00:06:50,010] ERROR Billing call failed (com.example.Listener)
java.net.SocketTimeoutException: Read timed out
[2026-01-01 00:06:50,028] INFO [Consumer clientId=app-3, groupId=app] (Re-)joining group
`

// saveBlockedConsumer saves that log as app.log, with the member ID from server.log.
func saveBlockedConsumer(t *testing.T, until string) {
	t.Helper()
	log, err := os.ReadFile("server.log")
	if err != nil {
		t.Fatal(err)
	}
	member := regexp.MustCompile(`app-3-[0-9a-f-]{36}`).Find(log)
	save(t, "app.log", strings.ReplaceAll(fmt.Sprintf(blockedConsumerLog, member), "00:06:50", until))
}

func TestOutlastingAServiceOutageIsATradeOff(t *testing.T) {
	for _, c := range []struct{ stall, until, effect string }{{"50s", "00:06:50", "helps"}, {"4m", "00:10:00", "trade-off"}} {
		t.Chdir(t.TempDir())
		saveLog(t, twelveMinutes, "count = 4\nconfig.max.poll.interval.ms = 30000",
			eventAt("6m", "stall", `who = "app"`, `for = "`+c.stall+`"`))
		saveBlockedConsumer(t, c.until)
		screen := screenOf(t, "reproduce", "server.log", "app.log", "-o", "r.toml")
		if !regexp.MustCompile(`max.poll.interval.ms=\w+ [\d. ]+` + c.effect).MatchString(screen) {
			t.Errorf("want the effect %q in\n%s", c.effect, screen)
		}
	}
}

func TestOneConsumersLogSpeaksForThoseThatStalledWithIt(t *testing.T) {
	saveLogs := func(othersStallAt string) {
		t.Chdir(t.TempDir())
		saveLog(t, twelveMinutes, "count = 4\nconfig.max.poll.interval.ms = 30000",
			eventAt("6m", "stall", `who = "app-3"`, `for = "50s"`)+
				eventAt(othersStallAt, "stall", `who = ["app-1", "app-2", "app-4"]`, `for = "50s"`))
		saveBlockedConsumer(t, "00:06:50")
	}
	saveLogs("6m")
	screen := screenOf(t, "analyze", "server.log", "app.log")
	wantAll(t, screen, "The log of app-3 has", "Read timed out", "Fix 1 Repair the service")
	wantAll(t, screen, "2.0 consumer-minutes") // four members for 30s each
	wantNone(t, screen, "default timeouts")
	screen = screenOf(t, "reproduce", "server.log", "app.log", "-o", "r.toml")
	wantAll(t, screen, "Fix Repair the service")
	wantNone(t, screen, "makes each batch take", "No setting helps")

	saveLogs("9m")
	screen = screenOf(t, "analyze", "server.log", "app.log")
	wantAll(t, screen, "default timeouts")
	wantNone(t, screen, "Repair the service")
}

func TestStaticMembersThatStalledTogetherShareTheLoggedTimeouts(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 4\nstatic = true\nconfig.max.poll.interval.ms = 30000",
		eventAt("6m", "stall", `who = "app"`, `for = "100s"`))
	log := keepLines(blockedConsumerLog, func(line string) bool { return !strings.Contains(line, "LeaveGroup") })
	save(t, "app.log", strings.NewReplacer("00:06:50", "00:07:40", "[Consumer ", "[Consumer instanceId=app-3, ").Replace(log))
	// Each of four members is away for its poll interval and then for its session timeout.
	wantAll(t, screenOf(t, "analyze", "server.log", "app.log"), "app-3 did not poll", "Its log has", "Read timed out", "5.0 consumer-minutes")
}

func TestALogIsNotCreditedToAClientWithALongerName(t *testing.T) {
	t.Chdir(t.TempDir())
	const interval = "config.max.poll.interval.ms = 30000\n"
	other := "[[fleet]]\nname = \"a-app\"\ngroup = \"app\"\ntopics = [\"t\"]\ncount = 3\nstart.at = \"1s\"\n" + interval
	saveLog(t, twelveMinutes, "count = 3\n"+interval+other, eventAt("6m", "stall", `who = ["app-3", "a-app-3"]`, `for = "50s"`))
	saveBlockedConsumer(t, "00:06:50")
	wantAll(t, screenOf(t, "analyze", "server.log", "app.log"), "a-app-3 did not poll", "The log of app-3 has")
}
