package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// javaLog writes the lines of a Java consumer, each given as a time of day and a message.
func javaLog(lines ...string) string {
	var b strings.Builder
	for line := range strings.SplitSeq(strings.Join(lines, "\n"), "\n") {
		at, message, _ := strings.Cut(line, " ")
		fmt.Fprintf(&b, "[2026-03-10 %s,000] INFO [Consumer clientId=consumer-app-1, groupId=app] %s (org.apache.kafka.clients.Consumer)\n", at, message)
	}
	return b.String()
}

// joinedAt returns the two lines with which a consumer completes a rebalance.
func joinedAt(at string, generation, member int) string {
	details := fmt.Sprintf("generation Generation{generationId=%d, memberId='consumer-app-1-0000000%d-07d4-4edc-9143-1193e6c3f339', "+
		"protocol='range'}", generation, member)
	return at + " Successfully joined group with " + details + "\n" + at + " Successfully synced group in " + details
}

func TestFailedConnectionsToTheOldCoordinatorAreNoOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	const lost = "14:10:00 Group coordinator b2:9092 (id: 2147483645 rack: null) is unavailable or invalid due to cause: error response NOT_COORDINATOR."
	const found = "14:10:01 Discovered group coordinator b3:9092 (id: 2147483644 rack: null)"
	const failed = "14:10:07 Connection to node 2 (b2:9092) could not be established. Node may not be available."
	for _, c := range []struct {
		lines []string
		want  string
	}{
		{[]string{lost, found, failed}, "within 1s. A planned broker restart needs no fix"},
		{[]string{lost, found, strings.Replace(lost, "10:00", "10:02", 1), strings.Replace(found, "10:01", "10:03", 1)}, "Fix 3"},
		{[]string{lost, failed}, "BROKERS UNREACHABLE"},
		{[]string{lost, found, strings.Replace(failed, "2 (b2", "2147483644 (b3", 1)}, "BROKERS UNREACHABLE"},
	} {
		save(t, "pod.log", javaLog(append([]string{joinedAt("14:00:00", 7, 1)}, c.lines...)...))
		wantAll(t, screenOf(t, "analyze", "pod.log"), c.want)
	}
}

func TestPodsThatWaitTogetherHaveOneBlocker(t *testing.T) {
	t.Chdir(t.TempDir())
	args := []string{"reproduce", "-o", "r.toml"}
	for pod := range 3 {
		name := fmt.Sprintf("pod%d.log", pod)
		save(t, name, javaLog(joinedAt("14:00:00", 7, pod), fmt.Sprintf("14:10:0%d (Re-)joining group", pod), joinedAt("14:13:00", 8, pod)))
		args = append(args, name)
		wantNone(t, screenOf(t, args...), "such events")
		wantNone(t, screenOf(t, "run", "r.toml", "--no-verify"), "also blocked")
	}
}

func TestAFailedConnectionOfSaramaIsEvidence(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "pod.log", `[sarama] 2026/03/10 14:00:03 consumer/broker/1 added subscription to t/0
[sarama] 2026/03/10 14:06:02 Failed to connect to broker b2:9092: dial tcp 10.0.9.2:9092: i/o timeout
[sarama] 2026/03/10 14:06:11 kafka: error while consuming t/0: kafka server: The provided member is not known in the current generation
[sarama] 2026/03/10 14:06:15 consumer/broker/1 added subscription to t/0
`)
	screen := screenOf(t, "analyze", "pod.log")
	wantAll(t, screen, "could not connect to a broker", "network loss")
	wantNone(t, screen, "no connection error")
}

// springRollout returns the log of each pod in a deployment that starts a new pod before it stops an old one.
func springRollout(size int) map[string]string {
	lines, generation, running := map[int][]string{}, 7, []int{}
	rebalance := func(at string) {
		generation++
		for _, pod := range running {
			lines[pod] = append(lines[pod], at+"1 (Re-)joining group", joinedAt(at+"2", generation, pod))
		}
	}
	for pod := range size {
		running = append(running, pod)
	}
	rebalance("14:00:0")
	for old := range size {
		minute := fmt.Sprintf("14:1%d:", old)
		running = append(running, size+old)
		rebalance(minute + "0")
		running = running[1:]
		lines[old] = append(lines[old], fmt.Sprintf("%s20 Member consumer-app-1-0000000%d-07d4-4edc-9143-1193e6c3f339 sending LeaveGroup request "+
			"to coordinator b2:9092 (id: 2147483645 rack: null) due to the consumer unsubscribed from all topics", minute, old))
		rebalance(minute + "2")
	}
	logs := map[string]string{}
	for pod, own := range lines {
		logs[fmt.Sprint("app-", pod)] = javaLog(own...)
	}
	return logs
}

func TestMergedLogsOfPodsGiveTheAnswerOfSeparateOnes(t *testing.T) {
	for size := 3; size <= 5; size++ {
		t.Chdir(t.TempDir())
		logs := springRollout(size)
		var merged []string
		for _, pod := range slices.Sorted(maps.Keys(logs)) {
			save(t, "pods/"+pod+".log", logs[pod])
			for line := range strings.Lines(logs[pod]) {
				merged = append(merged, "[pod/"+pod+"/app] "+line)
			}
		}
		stamp := func(line string) string { return strings.Fields(line)[2] }
		slices.SortStableFunc(merged, func(a, b string) int { return strings.Compare(stamp(a), stamp(b)) })
		save(t, "all.log", strings.Join(merged, ""))
		apart, _, _ := strings.Cut(screenOf(t, "analyze", "pods"), "Evidence")
		wantAll(t, apart, fmt.Sprintf("This looks like a deployment: %d members stopped", size), "it needs no fix")
		wantAll(t, screenOf(t, "analyze", "all.log"), apart, "(app-0/app)")
	}
}

func TestUnsubscribingIsNoShutdownIfThePodReturnsOrTheGroupEnds(t *testing.T) {
	for name, change := range map[string]func(logs map[string]string){
		"a pod returns": func(logs map[string]string) {
			logs["app-0"] += javaLog("14:12:21 (Re-)joining group", joinedAt("14:12:22", 14, 9))
		},
		"the new pods never join": func(logs map[string]string) {
			maps.DeleteFunc(logs, func(pod, _ string) bool { return pod >= "app-3" })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			logs := springRollout(3)
			change(logs)
			for pod, text := range logs {
				save(t, "pods/"+pod+".log", text)
			}
			screen := screenOf(t, "analyze", "pods")
			wantNone(t, screen, "This looks like")
			if ended := strings.Contains(screen, "may have no members left"); ended != (len(logs) == 3) {
				t.Errorf("with %d pods: %s", len(logs), screen)
			}
		})
	}
}

func TestAResubscriptionIsNoRestart(t *testing.T) {
	t.Chdir(t.TempDir())
	for back, want := range map[string]string{"00": "unsubscribed and at once subscribed again, 8 times", "20": "Restart: 8 members left"} {
		lines := []string{joinedAt("14:00:00", 7, 0)}
		for i := range 8 {
			minute := fmt.Sprintf("14:1%d:", i)
			lines = append(lines, fmt.Sprintf("%s00 Member consumer-app-1-0000000%d-07d4-4edc-9143-1193e6c3f339 sending LeaveGroup request to "+
				"coordinator b2:9092 (id: 2147483645 rack: null) due to the consumer unsubscribed from all topics", minute, i),
				minute+back+" (Re-)joining group", joinedAt(minute+back[:1]+"1", 8+i, i+1))
		}
		save(t, "pod.log", javaLog(lines...))
		wantAll(t, screenOf(t, "analyze", "pod.log"), want)
	}
}

func TestALevelOrAThreadIsNoPod(t *testing.T) {
	t.Chdir(t.TempDir())
	const timeout = "consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer than max.poll.interval.ms"
	for _, layout := range []string{"2026-03-10 %[1]s,000 %[2]s [%[3]s]: ", "%[2]s | 2026-03-10 %[1]s,000 | ", "%[3]s | 2026-03-10 %[1]s,000 %[2]s "} {
		var log strings.Builder
		for line := range strings.SplitSeq(joinedAt("14:00:00", 7, 1)+"\n14:06:00 "+timeout+"\n"+joinedAt("14:07:00", 9, 2), "\n") {
			at, message, _ := strings.Cut(line, " ")
			level, thread := "INFO", "main"
			if message == timeout {
				level, thread = "WARN", "kafka-coordinator-heartbeat-thread"
			}
			fmt.Fprintf(&log, layout, at, level, thread)
			log.WriteString("[Consumer clientId=consumer-app-1, groupId=app] " + message + "\n")
		}
		save(t, "pod.log", log.String())
		var got struct{ Groups []struct{ Clients []any } }
		if decodeOutput(t, &got, "analyze", "pod.log"); len(got.Groups[0].Clients) != 1 {
			t.Errorf("%q: %d consumers, want 1", layout, len(got.Groups[0].Clients))
		}
	}
}

func TestAPodThatIsKilledAgainAndAgainIsInACrashLoop(t *testing.T) {
	t.Chdir(t.TempDir())
	log := javaLog(joinedAt("14:00:00", 7, 0))
	for i := 1; i <= 4; i++ {
		minute := 10 + 3*i
		log += javaLog(fmt.Sprintf("14:%d:00 Subscribed to topic(s): t", minute),
			fmt.Sprintf("14:%d:00 Discovered group coordinator b2:9092 (id: 2147483645 rack: null)", minute),
			fmt.Sprintf("14:%d:01 (Re-)joining group", minute), joinedAt(fmt.Sprintf("14:%d:31", minute), 7+i, i))
		save(t, "pod.log", log)
		if screen := screenOf(t, "reproduce", "pod.log", "-o", "r.toml"); strings.Contains(screen, "crash loop") != (i >= 3) {
			t.Errorf("after %d restarts: %s", i, screen)
		}
	}
}

func TestATimeoutOfLibrdkafkaJoinsTheGroupThatLostAMember(t *testing.T) {
	t.Chdir(t.TempDir())
	const left, expired = "LeaveGroup", "heartbeat expiration"
	lost := func(group, clientID, at, how string) string {
		return "[2026-11-03 " + at + ",210] INFO [GroupCoordinator 1]: Preparing to rebalance group " + group + " in state PreparingRebalance " +
			"with old generation 7 (__consumer_offsets-3) (reason: removing member " + clientID + "-00000001-07d4-4edc-9143-1193e6c3f339 on " +
			how + ") (kafka.coordinator.group.GroupCoordinator)\n"
	}
	save(t, "app.log", "%4|1793700300.200|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 213ms "+
		"(adjust max.poll.interval.ms for long-running message processing): leaving group\n"+ // at 10:05:00
		"2026-11-03 10:15:00,000 ERROR KafkaError{code=_MAX_POLL_EXCEEDED,val=-147,"+
		"str=\"Application maximum poll interval (300000ms) exceeded by 213ms\"}\n")
	own := lost("app", "rdkafka", "10:05:00", left)
	for log, matches := range map[string]bool{
		own: true,
		own + lost("other", "rdkafka", "10:05:01", expired):                                            true,
		own + lost("other", "consumer-1", "10:05:00", left):                                            true,
		own + lost("other", "rdkafka", "10:05:00", left):                                               false,
		own + lost("other", "rdkafka", "10:05:00", left) + lost("app", "rdkafka", "11:05:00", expired): false,
		lost("app", "rdkafka-dlq", "10:05:00", left):                                                   false,
		lost("app", "rdkafka", "10:05:02", left):                                                       false,
		lost("app", "rdkafka", "10:05:00", expired):                                                    false,
	} {
		save(t, "server.log", log)
		for _, flags := range [][]string{nil, {"--group", "app"}} {
			page := flatOutput(append([]string{"analyze", "server.log", "app.log"}, flags...)...)
			if strings.Contains(page, "POLL TIMEOUT: app") != matches || matches && strings.Contains(page, "(unnamed)") {
				t.Errorf("%v:\n%s\n%s", flags, log, page)
			}
		}
		wantNone(t, flatOutput("analyze", "server.log", "app.log", "--group", "other"), "POLL TIMEOUT")
	}
}

func TestAClusterWithoutTheConsumerProtocolIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "pod.log", javaLog("14:00:00 ConsumerGroupHeartbeatRequest failed due to unsupported version response on broker side: "+
		"The cluster does not support the new CONSUMER group protocol."))
	wantAll(t, screenOf(t, "analyze", "pod.log"), "CANNOT JOIN", "group.protocol=classic")
}

func TestConsumersThatOneProcessKeepsCreatingAreNoScaleUp(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, restarts := range []bool{false, true} {
		var log strings.Builder
		for n := 1; n <= 8; n++ {
			lines := javaLog(fmt.Sprintf("14:%02d:00 Subscribed to topic(s): t", 2*n),
				fmt.Sprintf("14:%02d:00 Discovered group coordinator b2:9092 (id: 2147483645 rack: null)", 2*n),
				fmt.Sprintf("14:%02d:00 (Re-)joining group", 2*n), joinedAt(fmt.Sprintf("14:%02d:01", 2*n), 2*n, n),
				fmt.Sprintf("14:%02d:30 Member consumer-app-1-0000000%d-07d4-4edc-9143-1193e6c3f339 sending LeaveGroup request to coordinator "+
					"b2:9092 (id: 2147483645 rack: null) due to the consumer is being closed", 2*n+1, n))
			if !restarts {
				lines = strings.ReplaceAll(lines, "consumer-app-1", fmt.Sprint("consumer-app-", n))
			}
			log.WriteString(lines)
		}
		save(t, "pod.log", log.String())
		for _, args := range [][]string{{"analyze"}, {"reproduce", "-o", fmt.Sprint(restarts, ".toml")}} {
			if page := flatOutput(append(args, "pod.log")...); strings.Contains(page, "and resume the consumer") == restarts {
				t.Errorf("%s, restarts %v:\n%s", args[0], restarts, page)
			}
		}
	}
}

func TestAFailedConnectionOfAnUnnamedClientFitsABrokerRestart(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.log", "%3|1793700302.400|FAIL|rdkafka#consumer-1| [thrd:GroupCoordinator]: b1:9092/1: Connect to ipv4#10.0.0.1:9092 failed: "+
		"Connection refused (after 1ms in state CONNECT)\n") // at 10:05:02
	for at, expected := range map[string]bool{"10:05:00": true, "10:02:00": false} {
		line := "[2026-11-03 " + at + ",000] INFO [GroupCoordinator 2]: %s (kafka.coordinator.group.GroupCoordinator)\n"
		save(t, "server.log", fmt.Sprintf(line+line, "Elected as the group coordinator for partition 3 in epoch 5",
			"Loading group metadata for app with generation 7"))
		if page := flatOutput("analyze", "server.log", "app.log"); strings.Contains(page, "BROKERS UNREACHABLE") == expected {
			t.Errorf("move at %s:\n%s", at, page)
		}
	}
}
