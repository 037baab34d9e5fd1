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

const stampLayout = "2006-01-02 15:04:05,000"

// brokerTimes returns the times of the lines of server.log that contain a text.
func brokerTimes(t *testing.T, text string) (all []time.Time) {
	t.Helper()
	log, err := os.ReadFile("server.log")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(log)) {
		if at, err := time.Parse(stampLayout, line[1:1+len(stampLayout)]); err == nil && strings.Contains(line, text) {
			all = append(all, at)
		}
	}
	if all == nil {
		t.Fatalf("no %q in\n%s", text, log)
	}
	return all
}

// around returns an application's log in which a runtime's report stands between two lines.
func around(at time.Time, level, report string) string {
	return fmt.Sprintf("%s %s app: handling a record\n%s\n%s INFO app: starting\n",
		at.Add(-time.Second).Format(stampLayout), level, report, at.Add(4*time.Second).Format(stampLayout))
}

const pythonError = "Traceback (most recent call last):\n  File \"w.py\", line 9, in <module>\n    main()\n"

func TestAFatalErrorExplainsTheExitAtItsTime(t *testing.T) {
	t.Chdir(t.TempDir())
	reports := []struct{ level, text, cause, quote string }{
		{"INFO", "FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory", "Out of memory.", "heap limit"},
		{"INFO", "panic: assignment to entry in nil map\n\ngoroutine 7 [running]:", "Unhandled error.", "nil map"},
		{"INFO", "Unhandled exception. System.FormatException: bad date", "Unhandled error.", "bad date"},
		{"INFO", pythonError + "KeyError: 'id'", "Unhandled error.", "app.log:5 KeyError"},
		{"INFO", "thread 'main' panicked at src/main.rs:9:5:\ncalled `Option::unwrap()` on a `None` value", "Unhandled error.", "main.rs"},

		{"INFO", "thread 'main' panicked at src/main.rs:9:5:\ncommit error: UnknownMemberId (Broker: Unknown member)", "", ""},
		{"INFO", "thread 'tokio-runtime-worker' panicked at src/job.rs:9:5:", "", ""}, // only its task ends
		{"ERROR", pythonError + "KeyError: 'id'", "", ""},                             // it was caught
		{`level=error`, pythonError + "KeyError: 'id'", "", ""},
		{"INFO received SIGTERM", pythonError + "KeyError: 'id'", "", ""},
		{"INFO", pythonError + "KeyboardInterrupt", "", ""},
		{"INFO", pythonError + "RuntimeError: Consumer closed", "", ""},
		{"INFO", "panic: send on closed channel", "", ""},
		{"INFO", "Terminating due to java.lang.OutOfMemoryError: Java heap space", "", ""}, // it may be a broker's
	}
	for seed := range testenv.Scale[uint64](2, 8) {
		r := rand.New(rand.NewPCG(seed, 65))
		client, closes := []string{"librdkafka", "sarama", "franz-go"}[r.IntN(3)], seed%2 == 1
		crash := time.Duration(300+r.IntN(60)) * time.Second
		saveLog(t, twelvePartitions, fmt.Sprintf("client = %q\ncount = %d", client, 2+r.IntN(4)),
			eventAt(crash.String(), "restart", `who = "app-1"`, `down = "5s"`, fmt.Sprint("graceful = ", closes)))
		at, without := brokerTimes(t, "")[0].Add(crash), screenOf(t, "analyze", "server.log")
		for _, c := range reports {
			save(t, "app.log", around(at, c.level, c.text))
			screen := screenOf(t, "analyze", "server.log", "app.log")
			if c.cause == "" {
				wantAll(t, screen, without[:strings.Index(without, "Next:")][:60])
				continue
			}
			wantAll(t, screen, "CLIENT ERROR: app lost 1 member to an error in the application", c.cause, c.quote)
			wantNone(t, screen, "SIGTERM", "Possible cause", "eployment")

			save(t, "app.log", around(at.Add(-4*time.Minute), c.level, c.text))
			wantNone(t, screenOf(t, "analyze", "server.log", "app.log"), "CLIENT ERROR")
		}
		save(t, "app.log", around(at, "INFO", reports[1].text))
		screen := screenOf(t, "reproduce", "server.log", "app.log", "-o", "r.toml")
		wantAll(t, screen, "Cause Unhandled error.", "Fix Fix or catch this error", "Next: simulate analyze")
		wantNone(t, screen, "routine", "Try ", "No consumer timeout")
	}
}

func TestARefusedContainerIsNoPoisonRecord(t *testing.T) {
	t.Chdir(t.TempDir())
	const container = "[2026-03-10 10:20:00,000] ERROR KafkaMessageListenerContainer : "
	save(t, "app.log", javaLog(joinedAt("10:19:00", 4, 1))+
		container+"Authentication/Authorization Exception and no authExceptionRetryInterval set\n"+
		container+"Fatal consumer exception; stopping container\n"+
		javaLog("10:20:00 Member consumer-app-1-00000001-07d4-4edc-9143-1193e6c3f339 sending LeaveGroup request to coordinator "+
			"k:9092 (id: 2147483646 rack: null) due to the consumer unsubscribed from all topics"))
	screen := screenOf(t, "analyze", "app.log")
	wantAll(t, screen, "CLIENT ERROR", "The brokers refused the consumer's credentials", "ACLs")
	wantNone(t, screen, "Fix or catch")

	save(t, "app.log", javaLog("10:18:54 (Re-)joining group", joinedAt("10:19:00", 4, 1))+
		container+"Authentication/Authorization Exception and no authExceptionRetryInterval set\n\n"+
		"org.apache.kafka.common.errors.GroupAuthorizationException: Not authorized to access group: app\n")
	wantAll(t, screenOf(t, "analyze", "app.log"), "Spring stopped the listener container", "Restart the failed consumers", "Downtime unknown")
}

func TestHandledErrorsAreNoProblem(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, "count = 2", "")
	save(t, "app.log", strings.ReplaceAll(javaLog("00:00:07 Adding newly assigned partitions: t-0"), "2026-03-10", "2026-01-01")+
		"2026-01-01 00:03:00,000 ERROR 1 --- [ntainer#0-0-C-1] o.s.kafka.listener.DefaultErrorHandler : Backoff "+
		"FixedBackOff{interval=0, currentAttempts=10, maxAttempts=9} exhausted for t-0@1441\n"+
		"2026-01-01 00:03:01,000 INFO next\n")
	wantAll(t, screenOf(t, "analyze", "server.log", "app.log"), "NO PROBLEM FOUND")
}

func TestAFailedSinkTaskIsNoShutdown(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, "count = 1", eventAt("5m", "stop", `who = "app"`))
	log, _ := os.ReadFile("server.log")
	save(t, "server.log", strings.ReplaceAll(string(log), "app-1", "connector-consumer-sink-1"))
	left := brokerTimes(t, "is now empty")[0]
	for task, want := range map[string]string{
		"sink-1":  "and has none left",
		"sink-11": "NO PROBLEM FOUND",
	} {
		save(t, "connect.log", fmt.Sprintf("[%s] ERROR WorkerSinkTask{id=%s} Task threw an uncaught and unrecoverable exception.\n"+
			"a.b.ConnectException: Exiting\n\tat a.b.C.d(C.java:1)\nCaused by: java.sql.SQLException: too long\n", left.Format(stampLayout), task))
		screen := screenOf(t, "analyze", "server.log", "connect.log")
		if wantAll(t, screen, want); task == "sink-1" {
			wantAll(t, screen, "connect.log:4 SQLException: too long", "Downtime unknown", "restart the failed tasks")
		}
	}
}

func TestAFatalErrorInAJavaLogIsOneIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "b.log", javaLog(joinedAt("13:00:00", 7, 2), "14:10:45 (Re-)joining group", joinedAt("14:10:46", 8, 2)))
	for report, want := range map[string]string{
		"Terminating due to java.lang.OutOfMemoryError: Metaspace":                                "Out of memory.",
		"2026-03-10T14:10:01.000000000Z Terminating due to java.lang.OutOfMemoryError: Metaspace": "Out of memory.",
		`Exception in thread "export" java.lang.OutOfMemoryError: Java heap space`:                "",
		`Exception in thread "main" a.b.RecordDeserializationException: t-4 at offset 7`:          "Unreadable record.",
		`Exception in thread "main" a.b.TimeoutException: no answer`:                              "Check the service",
		`Exception in thread "metrics" java.lang.IllegalStateException: full`:                     "",
		`Exception in thread "main" org.apache.kafka.common.errors.WakeupException`:               "",
	} {
		save(t, "a.log", javaLog(joinedAt("13:00:00", 7, 1), "14:10:00 Committed")+report+"\n")
		screen := screenOf(t, "analyze", "a.log", "b.log")
		if wantNone(t, screen, "Repeats"); want == "" {
			wantNone(t, screen, "CLIENT ERROR")
		} else {
			wantAll(t, screen, "app lost 1 member to an error", want)
		}
	}
}

// A process that hangs on a dependency expires first, and fails when the call times out.
func TestATimeoutThatMayFollowTheEvictionIsNoCause(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, "client = \"sarama\"\ncount = 3",
		eventAt("5m", "restart", `who = "app-1"`, `down = "90s"`, "graceful = false"))
	at := brokerTimes(t, "")[0].Add(5 * time.Minute)
	for report, decides := range map[string]bool{
		"panic: dial tcp 10.0.0.1:5432: i/o timeout": false,
		pythonError + "RuntimeError: lease lost":     false,
		"panic: assignment to entry in nil map":      true,
	} {
		save(t, "app.log", fmt.Sprintf("%s INFO a\n%s\n%s INFO b\n", at.Format(stampLayout), report, at.Add(90*time.Second).Format(stampLayout)))
		if screen := screenOf(t, "analyze", "server.log", "app.log"); strings.Contains(screen, "CLIENT ERROR") != decides {
			t.Errorf("%s: %s", report, screen)
		}
	}
}

func TestAClientLogInAnotherZoneGivesTheSameAnswer(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, "count = 1", eventAt("5m", "restart", `who = "app"`, `down = "5s"`, "graceful = false"))
	log, _ := os.ReadFile("server.log")
	members := regexp.MustCompile(`received from leader (\S+) for group app for generation (\d+)`).FindAllStringSubmatch(string(log), -1)
	answer := func(zone time.Duration) string {
		var b strings.Builder
		for i, at := range brokerTimes(t, "Stabilized") {
			line := func(after time.Duration, text string) {
				fmt.Fprintf(&b, "[%s] INFO [Consumer clientId=consumer-app-1, groupId=app] %s\n", at.Add(zone+after).Format(stampLayout), text)
			}
			line(-time.Second, "(Re-)joining group")
			line(time.Millisecond, fmt.Sprintf("Successfully joined group with generation Generation{generationId=%s, memberId='%s', "+
				"protocol='range'}", members[i][2], members[i][1]))
		}
		save(t, "app.log", b.String())
		return screenOf(t, "analyze", "server.log", "app.log")
	}
	headline, rest, _ := strings.Cut(answer(0), " Cause ")
	for _, zone := range []time.Duration{time.Hour, -8 * time.Hour, 5*time.Hour + 30*time.Minute} {
		wantAll(t, answer(zone), headline, rest, fmt.Sprintf("were moved by %+gh", -zone.Hours()))
	}
}
