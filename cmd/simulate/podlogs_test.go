package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

const sessionExpired = "Consumer group session timed out (in join-state steady) after 45012 ms without a successful response from " +
	"the group coordinator (broker 1, last error was Success): revoking assignment and rejoining group"

var excerptStart = time.Date(2026, 3, 10, 14, 0, 0, 0, time.UTC)

// reproduceOutput returns the report of reproduce on one line.
func reproduceOutput(t *testing.T, logs ...string) string {
	t.Helper()
	if err := os.RemoveAll("incident.toml"); err != nil {
		t.Fatal(err)
	}
	return flatOutput(append([]string{"reproduce", "-o", "incident.toml"}, logs...)...)
}

func rdkafkaLine(after time.Duration, facility, text string) string {
	return fmt.Sprintf("%%4|%d.000|%s|rdkafka#consumer-1| [thrd:main]: %s\n", excerptStart.Add(after).Unix(), facility, text)
}

// The application gets librdkafka's error from its next poll. No prefix of kubectl changes the answer.
func TestTheNextPollEndsAStall(t *testing.T) {
	t.Chdir(t.TempDir())
	const exceeded = "Application maximum poll interval (300000ms) exceeded by 212ms"
	for seed := range testenv.Scale[uint64](1, 4) {
		late := time.Duration(10+rand.New(rand.NewPCG(seed, 71)).IntN(50)) * time.Second
		for _, prefix := range []string{"%s ", "[pod/app-1/app] %s ", "%s stderr F "} {
			var log string
			for _, at := range []time.Duration{0, 30 * time.Minute} {
				stamp := func(after time.Duration) string {
					return fmt.Sprintf(prefix, excerptStart.Add(at+after).Format("2006-01-02T15:04:05.000000000Z"))
				}
				log += stamp(0) + rdkafkaLine(at, "MAXPOLL", exceeded+" (adjust max.poll.interval.ms): leaving group") +
					stamp(late) + `ERROR KafkaError{code=_MAX_POLL_EXCEEDED,val=-147,str="` + exceeded + "\"}\n"
			}
			save(t, "app.log", log)
			stall := (5*time.Minute + late).String()
			wantAll(t, flatOutput("analyze", "app.log"), "Poll timeout: rdkafka#consumer-1 did", "2 healthy evictions", "up to "+stall)
		}
	}
	// The application's local time can be hours ahead of librdkafka's.
	save(t, "app.log", rdkafkaLine(0, "MAXPOLL", exceeded+": leaving group")+lineAt(excerptStart.Add(time.Hour), "ERROR "+exceeded))
	wantAll(t, flatOutput("analyze", "app.log"), "The length of the stall is unknown")
	timeout := func(at time.Duration) string { return rdkafkaLine(at, "MAXPOLL", exceeded+": leaving group") }
	save(t, "app.log", timeout(0)+lineAt(excerptStart.Add(20*time.Second), "ERROR "+exceeded)+timeout(330*time.Second))
	wantAll(t, flatOutput("analyze", "app.log"), "One stall lasted 5m20s")
	wantAll(t, reproduceOutput(t, "app.log"), "2 such events")
}

func TestNoticesOfSeparateRebalancesAreNoStall(t *testing.T) {
	t.Chdir(t.TempDir())
	const notice = "WARNING kafka.coordinator Heartbeat failed for group app because it is rebalancing"
	for gap, want := range map[time.Duration]func(*testing.T, string, ...string){3 * time.Second: wantAll, 10 * time.Minute: wantNone} {
		var log string
		for i := range 20 {
			log += lineAt(excerptStart.Add(time.Duration(i)*gap), notice)
		}
		save(t, "app.log", log)
		want(t, reproduceOutput(t, "app.log"), "knew of the rebalance")
	}
}

// Only the broker's other lines show how long the last rebalance has been waiting.
func TestReproduceSeesWhereALogEnds(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"7m\"\n"+twelvePartitionsOnly, fleetOf("java", 3, "0s", false),
		eventAt("3m", "stall", `who = "app-1"`, `for = "20m"`)+eventAt("4m", "scale", `who = "app"`, "to = 4"))
	log, _ := os.ReadFile("server.log")
	save(t, "server.log", string(log)+"[2026-01-01 00:07:00,000] INFO [LocalLog partition=t-3] Rolled new log segment at offset 7 in 2 ms.\n")
	wantAll(t, flatOutput("analyze", "server.log"), "is still in PreparingRebalance after 3m")
	wantAll(t, reproduceOutput(t, "server.log"), "NOT FULLY REPRODUCED", "is still in PreparingRebalance after 3m", "thread dumps")
}

func TestSessionsThatExpireTogetherPointAwayFromPauses(t *testing.T) {
	t.Chdir(t.TempDir())
	for gap, want := range map[time.Duration]func(*testing.T, string, ...string){time.Second: wantAll, time.Minute: wantNone} {
		save(t, "a.log", rdkafkaLine(0, "SESSTMOUT", sessionExpired))
		save(t, "b.log", rdkafkaLine(gap, "SESSTMOUT", sessionExpired))
		want(t, flatOutput("analyze", "a.log", "b.log"), "timed out at the same time")
		wantAll(t, reproduceOutput(t, "a.log", "b.log"), "Inferred: session.timeout.ms=45s")
	}
}

func TestOnlyALongGCPauseExplainsAnEviction(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		expired = "14:09:00 Group coordinator k:9092 (id: 2147483646 rack: null) is unavailable or invalid due to cause: " +
			"session timed out without receiving a heartbeat response. isDisconnected: false. Rediscovery will be attempted."
		overran = "14:09:00 consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer"

		stillCutOff = "14:12:00 Attempt to heartbeat with Generation{generationId=7, memberId='consumer-app-1-00000001-07d4-4edc-9143-" +
			"1193e6c3f339', protocol='range'} and group instance id Optional.empty failed due to UNKNOWN_MEMBER_ID, resetting generation"
	)
	for _, c := range []struct {
		pause, then string
		want        func(*testing.T, string, ...string)
	}{
		{"Full (G1 Compaction Pause) 7980M->7712M(8192M) 58211.402ms", expired, wantAll},
		{"Young (Normal) (G1 Evacuation Pause) 980M->712M(8192M) 211.402ms", expired, wantNone},
		{"Full (System.gc())", expired, wantNone},
		{"Full (G1 Compaction Pause) 7980M->7712M(8192M) 12211.402ms", overran, wantNone},
		{"Full (G1 Compaction Pause) 7980M->7712M(8192M) 95211.402ms", overran, wantAll},
		{"Full (G1 Compaction Pause) 7980M->7712M(8192M) 11211.402ms", expired + "\n" + stillCutOff, wantNone},
	} {
		gc := "[2026-03-10T14:09:00.000+0000][info][gc] GC(12) Pause " + c.pause + "\n"
		save(t, "app.log", javaLog(joinedAt("14:00:00", 7, 1))+gc+javaLog(c.then, joinedAt("14:12:04", 9, 2)))
		screen := flatOutput("analyze", "app.log")
		c.want(t, screen, "was suspended")
		wantNone(t, screen, "not understood")
	}
}

func TestANewPodAfterAQuietTimeIsNoStartup(t *testing.T) {
	t.Chdir(t.TempDir())
	const notice = " Request joining group due to: group is already rebalancing"
	old := javaLog(joinedAt("14:00:00", 10, 1), "14:20:02"+notice, "14:20:02 (Re-)joining group", joinedAt("14:20:03", 11, 1),
		"14:20:12 Member consumer-app-1-00000001-07d4-4edc-9143-1193e6c3f339 sending LeaveGroup request to coordinator k:9092 "+
			"(id: 2147483646 rack: null) due to the consumer is being closed")
	save(t, "old.log", old)
	save(t, "new.log", javaLog("14:20:00 Discovered group coordinator k:9092 (id: 2147483646 rack: null)", "14:20:00 (Re-)joining group",
		joinedAt("14:20:03", 11, 2), "14:20:14"+notice, "14:20:14 (Re-)joining group", joinedAt("14:20:15", 12, 2)))
	wantNone(t, flatOutput("analyze", "old.log", "new.log"), "scale-down")
	wantAll(t, strings.ToLower(flatOutput("analyze", "old.log", "new.log")), "deployment")
}

func TestRefusalsBeyondASessionPointToADuplicate(t *testing.T) {
	t.Chdir(t.TempDir())
	for refusals, first := range map[int]string{1: "restart after a crash", 6: "duplicate group.instance.id"} {
		var log string
		for i := range refusals {
			log += fmt.Sprintf("[2026-03-10 14:0%d:00,000] INFO [GroupCoordinator id=1] [GroupId app] Static member m%d with instance id "+
				"app-0 cannot join the group because the instance id is owned by member owner.\n", i, i)
		}
		save(t, "server.log", log)
		wantAll(t, flatOutput("analyze", "server.log"), "What would confirm it "+first)
	}
}

func TestALoadingCoordinatorIsNotBackYet(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		moved = "14:10:00 Group coordinator k:9092 (id: 2147483646 rack: null) is unavailable or invalid due to cause: error response NOT_COORDINATOR.\n" +
			"14:10:01 Discovered group coordinator k:9092 (id: 2147483645 rack: null)"
		loading = "14:11:00 Offset commit failed on partition t-0 at offset 7: The coordinator is loading and hence can't process requests."
	)
	save(t, "app.log", javaLog(joinedAt("14:09:00", 7, 1), moved))
	wantAll(t, flatOutput("analyze", "app.log"), "NO PROBLEM FOUND")
	save(t, "app.log", javaLog(joinedAt("14:09:00", 7, 1), moved, loading))
	wantAll(t, flatOutput("analyze", "app.log"), "COORDINATOR LOST")
	save(t, "app.log", javaLog(joinedAt("14:09:00", 7, 1), moved, strings.Replace(loading, "14:11", "15:11", 1)))
	wantAll(t, flatOutput("analyze", "app.log"), "Routine Coordinator move (14:10:00)")
}

// A log of errors has no member ID, only the instance ID.
func TestAFencedConsumerDecidesAReplacement(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "server.log", "[2026-03-10 14:00:00,000] INFO [GroupCoordinator 1]: Static member with groupInstanceId=app-0 and unknown member id "+
		"joins group app in Stable state. Replacing previously mapped member app-0-8652dbd0-e488-46c8-9ad3-ba328332f05a with this groupInstanceId.\n")
	for id, want := range map[string]func(*testing.T, string, ...string){"app-0": wantAll, "app-1": wantNone} {
		save(t, "app.log", fmt.Sprintf("[2026-03-10 14:00:02,000] ERROR [Consumer instanceId=%s, clientId=c, groupId=app] "+
			"Caught fenced group.instance.id Optional[%[1]s] error in heartbeat thread\n", id))
		want(t, reproduceOutput(t, "app.log", "server.log"), "The previous process was still running")
	}
}

func TestABlockedEventLoopNeedsALongerSession(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "server.log", "[2026-03-10 14:00:10,000] INFO [GroupCoordinator 1]: Member aiokafka-0.10.0-7bd9e8a1-ff29-4d0e-8f2e-84fcb06dbee0 "+
		"in group app has failed, removing it from the group\n")
	var log string
	for _, line := range []string{
		"13:59:00,000 INFO aiokafka Joined group 'app' (generation 6) with member_id aiokafka-0.10.0-7bd9e8a1-ff29-4d0e-8f2e-84fcb06dbee0",
		"14:00:25,000 WARNING asyncio Executing <Task pending name='Task-1' coro=<consume() running at main.py:41>> took 25.004 seconds",
		"14:00:25,030 ERROR aiokafka.consumer.group_coordinator Heartbeat session expired - marking coordinator dead",
		"14:00:25,040 WARNING aiokafka.consumer.group_coordinator Marking the coordinator dead (node 1)for group app.",
	} {
		log += "app-1  | 2026-03-10 " + line + "\n"
	}
	save(t, "app.log", log)
	screen := flatOutput("analyze", "app.log", "server.log")
	wantAll(t, screen, "blocked its event loop for 25s", "Raise session_timeout_ms")
	wantNone(t, screen, "max_poll_interval_ms")
	save(t, "app.log", lineAt(excerptStart, "WARNING asyncio Executing <Task name='Task-1'> took 35.000 seconds")+rdkafkaLine(0, "SESSTMOUT", sessionExpired))
	wantNone(t, flatOutput("analyze", "app.log"), "event loop")
	_, excerpt, _ := strings.Cut(log, "\n")
	save(t, "app.log", excerpt)
	wantNone(t, flatOutput("analyze", "app.log", "server.log"), "unnamed")
}

// However the logs of several pods are merged, the answer is that of their separate files.
func TestMergedLogsGiveTheSameImpact(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		timedOut = "14:09:00 consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer"
		refused  = "2026-03-10 14:10:00,000 ERROR app: org.apache.kafka.clients.consumer.CommitFailedException: Offset commit cannot be completed " +
			"since the consumer is not part of an active group for auto partition assignment; it is likely that the consumer was kicked out.\n"
	)
	var sarama string
	for _, at := range []string{"14:00:06", "14:05:11", "14:05:52"} {
		for _, line := range []string{"consumer/broker/0 closed dead subscription to t/0",
			"client/coordinator coordinator for consumergroup app is #0 (k:9092)", "consumer/broker/0 added subscription to t/0"} {
			sarama += "[sarama] 2026/03/10 " + at + " " + line + "\n"
		}
	}
	joined := javaLog(joinedAt("14:00:00", 7, 1))
	for want, pods := range map[string][2]string{
		`"healthy_evictions": 1`: {joined + javaLog(timedOut) + refused + javaLog(joinedAt("14:10:02", 9, 3)), javaLog(joinedAt("14:00:00", 7, 2))},
		`"rebalances": 3`:        {sarama, sarama},
	} {
		var merged string
		for i, log := range pods {
			save(t, fmt.Sprintf("%d.log", i), log)
			for line := range strings.Lines(log) {
				merged += fmt.Sprintf("[pod/app-%d/app] %s", i, line)
			}
		}
		save(t, "all.log", merged)
		for _, files := range [][]string{{"0.log", "1.log"}, {"all.log"}} {
			wantAll(t, flatOutput(append([]string{"analyze", "--format", "json"}, files...)...), want)
			wantNone(t, flatOutput(append([]string{"analyze", "--verbose"}, files...)...), "app (java): 0 joins")
		}
	}
}

func TestAWorkingPeerRulesTheBrokersOut(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		lost = "14:04:00 Group coordinator k:9092 (id: 2147483646 rack: null) is unavailable or invalid due to cause: coordinator unavailable. " +
			"isDisconnected: true. Rediscovery will be attempted."
		failed  = "14:04:40 Connection to node 1 (k:9092) could not be established. Node may not be available."
		evicted = "14:05:00 Request joining group due to: encountered UNKNOWN_MEMBER_ID from HEARTBEAT response"
	)
	save(t, "a.log", javaLog(joinedAt("14:00:00", 7, 1), lost, failed, evicted, "14:05:00 (Re-)joining group", joinedAt("14:05:02", 9, 3)))
	for peer, want := range map[string]string{
		joinedAt("14:04:20", 8, 2): "the coordinator was working",
		strings.Replace(lost, ":00", ":01", 1) + "\n" + joinedAt("14:04:20", 8, 2): "BROKERS UNREACHABLE",
		joinedAt("14:05:02", 9, 2): "BROKERS UNREACHABLE",
	} {
		save(t, "b.log", javaLog(joinedAt("14:00:00", 7, 2), peer))
		wantAll(t, flatOutput("analyze", "a.log", "b.log"), want)
	}
	// A pod that starts after an outage knows nothing of it.
	save(t, "b.log", javaLog("14:04:45 (Re-)joining group", joinedAt("14:04:46", 8, 2)))
	wantAll(t, flatOutput("analyze", "a.log", "b.log"), "BROKERS UNREACHABLE")
}

// A scenario with a value that the library refuses does not load, and the search then falls back on Java.
func TestReproduceKeepsTheLibraryForATopicChange(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("franz-go", 3, "0s", false), eventAt("6m", "partitions", `topic = "t"`, "count = 18"))
	shareClientID(t, "kgo")
	screenOf(t, "reproduce", "server.log", "--incident", "all", "-o", "incident.toml")
	text, _ := os.ReadFile("incident.toml")
	wantAll(t, string(text), `"franz-go"`, `"partitions"`)
}
