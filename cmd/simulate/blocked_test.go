package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

const (
	javaPollTimeout = "consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer than the " +
		"configured max.poll.interval.ms"
	waitedForService = "it probably waited for a database or a service"
)

// applicationLine returns a line of the application in the layout of javaLog.
func applicationLine(after time.Duration, text string) string {
	return "[" + excerptStart.Add(after).Format("2006-01-02 15:04:05,000") + "] " + text + "\n"
}

func coordinatorLine(after time.Duration, text string) string {
	return applicationLine(after, "INFO [GroupCoordinator 1]: "+text+" (kafka.coordinator.group.GroupCoordinator)")
}

// stalledLog returns the log of a consumer that last polls at 14:25 and times out at 14:30. before and after surround that line.
func stalledLog(before, after string) string {
	return javaLog(joinedAt("14:00:00", 1, 1)) + before + javaLog("14:30:00 "+javaPollTimeout) + after
}

// onThread adds the thread "loop" to the consumer's lines, and an assignment that shows it.
func onThread(log string) string {
	assigned := javaLog("13:59:59 Adding newly assigned partitions: t-0")
	return strings.ReplaceAll(assigned+log, "INFO [Consumer ", "INFO [loop] [Consumer ")
}

func TestTimeoutsOfAnotherServiceExplainAPollTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	rejoined := javaLog("14:33:00 (Re-)joining group", joinedAt("14:33:03", 3, 2))
	for seed := range testenv.Scale[uint64](1, 4) {
		step := time.Duration(20+rand.New(rand.NewPCG(seed, 72)).IntN(80)) * time.Second
		repeat := func(from time.Duration, text string) (lines string) {
			for at := from + step; at < 30*time.Minute; at += step {
				lines += applicationLine(at, text)
			}
			return lines
		}
		for text, quoted := range map[string]string{
			"ERROR HikariPool-1 - Connection is not available, request timed out after 30000ms":                                         "Connection is not available",
			"WARN call failed\n\njava.net.SocketTimeoutException: Read timed out\n\tat org.apache.kafka.common.Utils.run(Utils.java:1)": "Read timed out",
			"ERROR save failed\norg.postgresql.util.PSQLException: ERROR: canceling statement due to statement timeout":                 "canceling statement",
		} {
			save(t, "app.log", stalledLog(repeat(25*time.Minute, text), rejoined))
			screen := flatOutput("analyze", "app.log")
			wantAll(t, screen, "POLL TIMEOUT", waitedForService, quoted, "Fix 1 Repair the service")
			wantNone(t, screen, "Raise max.poll.interval.ms")

			save(t, "app.log", stalledLog(repeat(0, text), rejoined)) // they go on all the time
			wantNone(t, flatOutput("analyze", "app.log"), waitedForService)
		}
		for _, text := range []string{
			"INFO the request timed out, and the cache was used",
			"WARN using timeout=30s",
			"[INFO] ErrorRateMonitor - 0 of 212 calls timed out",
			"DEBUG batch stats: 0 errors, 0 timed out",
			"ERROR send failed\norg.apache.kafka.common.errors.TimeoutException: Expiring 1 record(s)",
		} {
			save(t, "app.log", stalledLog(repeat(25*time.Minute, text), rejoined))
			wantNone(t, flatOutput("analyze", "app.log"), waitedForService)
		}
	}
	const once = "ERROR java.net.SocketTimeoutException: Read timed out"
	save(t, "app.log", stalledLog(applicationLine(26*time.Minute, once), rejoined))
	wantNone(t, flatOutput("analyze", "app.log"), waitedForService)
	save(t, "app.log", stalledLog("", applicationLine(32*time.Minute, once)+rejoined))
	wantNone(t, flatOutput("analyze", "app.log"), waitedForService)
	for thread, blamed := range map[string]bool{"loop": true, "      loop": true, "http-nio-8080-exec-4": false} {
		own := applicationLine(33*time.Minute, "ERROR ["+thread+"] java.net.SocketTimeoutException: Read timed out")
		save(t, "app.log", onThread(stalledLog("", own+rejoined)))
		if screen := flatOutput("analyze", "app.log"); strings.Contains(screen, waitedForService) != blamed {
			t.Errorf("a timeout in thread %s: %s", thread, screen)
		}
	}
	save(t, "app.log", stalledLog("", applicationLine(33*time.Minute, once)+rejoined))
	wantAll(t, flatOutput("analyze", "app.log"), waitedForService)
	screen := reproduceOutput(t, "app.log")
	wantAll(t, screen, "Repair the service", "the call returns in time")
	wantNone(t, screen, "Try A", "shorter batches")
}

// librdkafka names neither its group nor its member, so only the time ties its log to the broker's.
func TestABrokerLogDoesNotHideTheTimeoutsOfAClient(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "server.log", coordinatorLine(0, "Stabilized group app generation 5 (__consumer_offsets-17) with 2 members")+
		coordinatorLine(30*time.Minute, "Preparing to rebalance group app in state PreparingRebalance with old generation 5 (__consumer_offsets-17) "+
			"(reason: Removing member rdkafka-10a3d6b2-aa05-411a-b271-5945795e8229 on LeaveGroup; client reason: not provided)")+
		coordinatorLine(30*time.Minute+2*time.Second, "Stabilized group app generation 6 (__consumer_offsets-17) with 1 members"))
	const timeout = "WARNING urllib3.connectionpool: Retrying after connection broken by 'ReadTimeoutError'"
	save(t, "app.log", applicationLine(27*time.Minute, timeout)+applicationLine(29*time.Minute, timeout)+
		rdkafkaLine(30*time.Minute, "MAXPOLL", "Application maximum poll interval (300000ms) exceeded by 212ms: leaving group"))
	wantAll(t, flatOutput("analyze", "app.log"), waitedForService)
	wantAll(t, flatOutput("analyze", "app.log", "server.log"), waitedForService)
}

func TestAPollThreadThatDiedIsNoSlowBatch(t *testing.T) {
	t.Chdir(t.TempDir())
	died := func(at time.Duration) string {
		return applicationLine(at, "INFO exporting") + "Exception in thread \"loop\" java.lang.OutOfMemoryError: Java heap space\n" +
			"\tat com.example.Export.run(Export.java:61)\n"
	}
	save(t, "app.log", onThread(stalledLog(died(25*time.Minute), "")))
	screen := flatOutput("analyze", "app.log")
	wantAll(t, screen, "CLIENT ERROR", "Out of memory", "A thread died")
	wantNone(t, screen, "max.poll.records")

	for name, log := range map[string]string{
		"the consumer rejoined":   stalledLog(died(25*time.Minute), javaLog("14:33:00 (Re-)joining group", joinedAt("14:33:03", 3, 2))),
		"another thread died":     stalledLog(strings.Replace(died(25*time.Minute), "loop", "metrics", 1), ""),
		"main died":               stalledLog(strings.Replace(died(25*time.Minute), "loop", "main", 1), ""),
		"a longer name died":      stalledLog(strings.Replace(died(25*time.Minute), "loop", "audit-loop", 1), ""),
		"the error was earlier":   stalledLog(died(10*time.Minute)+applicationLine(11*time.Minute, "INFO exporting"), ""),
		"the error followed that": stalledLog("", strings.SplitN(died(0), "\n", 2)[1]),
	} {
		save(t, "app.log", onThread(log))
		if screen := flatOutput("analyze", "app.log"); !strings.HasPrefix(screen, "POLL TIMEOUT") {
			t.Errorf("%s: %s", name, screen)
		}
	}
}

// The log of Compose has the broker's lines, which name the group, and the consumer's, which do not.
func TestATracebackInTheLogOfSeveralContainersExplainsALeave(t *testing.T) {
	t.Chdir(t.TempDir())
	line := func(after time.Duration, text string) string {
		return "kafka-1  | " + coordinatorLine(after, text)
	}
	const member = "rdkafka-10a3d6b2-aa05-411a-b271-5945795e8229"
	save(t, "compose.log", line(0, "Stabilized group app generation 5 (__consumer_offsets-17) with 1 members")+
		line(10*time.Minute, "Preparing to rebalance group app in state PreparingRebalance with old generation 5 (__consumer_offsets-17) "+
			"(reason: Removing member "+member+" on LeaveGroup; client reason: not provided)")+
		line(10*time.Minute, "Group app with generation 6 is now empty (__consumer_offsets-17)")+
		"worker-1 | Traceback (most recent call last):\nworker-1 |   File \"/app/main.py\", line 51, in <module>\n"+
		"worker-1 | KeyError: 'user_id'\nworker-1 | "+applicationLine(10*time.Minute+2*time.Second, "INFO starting"))
	wantAll(t, flatOutput("analyze", "compose.log"), "CLIENT ERROR", "KeyError: 'user_id'")

	// An expiry follows a crash too late for the time to tie it to a container.
	for container, blamed := range map[string]bool{"app-1": true, "migrate-1": false} {
		save(t, "compose.log", line(0, "Stabilized group app generation 5 (__consumer_offsets-17) with 2 members")+
			container+" | "+applicationLine(10*time.Minute, "INFO working")+container+" | panic: assignment to entry in nil map\n"+
			line(10*time.Minute+45*time.Second, "Member "+member+" in group app has failed, removing it from the group"))
		if screen := flatOutput("analyze", "compose.log"); strings.Contains(screen, "CLIENT ERROR") != blamed {
			t.Errorf("a panic in %s: %s", container, screen)
		}
	}
}

func TestTheFirstRestartOfALogCountsWithTheOthers(t *testing.T) {
	t.Chdir(t.TempDir())
	start := func(minute, member, wait int) string {
		at := func(second int) string { return fmt.Sprintf("14:%02d:%02d", minute, second) }
		return javaLog(at(0)+" Subscribed to topic(s): t", at(0)+" Discovered group coordinator b1:9092 (id: 2147483646 rack: null)",
			at(1)+" (Re-)joining group", joinedAt(at(1+wait), member+1, member))
	}
	save(t, "app.log", start(2, 1, 19)+start(5, 2, 19)+start(8, 3, 19))
	screen := flatOutput("analyze", "app.log")
	wantAll(t, screen, "lost a member 3 times")
	wantNone(t, screen, "Other incidents")
	save(t, "app.log", start(2, 0, 19)+start(5, 1, 19)+start(8, 2, 19)) // generation 1 waits for the initial delay
	wantAll(t, flatOutput("analyze", "app.log"), "lost a member twice")
	save(t, "app.log", start(2, 1, 3)+start(5, 2, 19)+start(8, 3, 19))
	wantAll(t, flatOutput("analyze", "app.log"), "lost a member twice")
}
