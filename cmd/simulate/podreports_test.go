package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

func TestKillsOfContainersArePointedOut(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, "count = 3", eventAt("3m", "kill", `who = "app-2"`))
	verdict, _, _ := strings.Cut(screenOf(t, "analyze", "server.log"), " Cause ")
	for line, want := range map[string]string{
		"      Reason:       OOMKilled":                                                           "an OOM kill",
		`        "reason": "OOMKilled",`:                                                          "an OOM kill",
		"prod   app-7d9f8b6c5-x2k4p   0/1   OOMKilled   4 (20s ago)   2h":                         "an OOM kill",
		"40s  Normal  Killing  pod/app-1  Container app failed liveness probe, will be restarted": "a restart for a failed probe",
		"Message:  The node was low on resource: memory.":                                         "a pod that its node evicted",
		"app-2 exited with code 137":                                                              "a container that was killed",
		`    "OOMKilled": false,`:                                                                 "",
		"app-2 exited with code 143":                                                              "",
		"3m  Warning  Unhealthy  pod/app-1  Liveness probe failed: connection refused":            "",
		"2026-03-10 14:00:00,000 INFO forwarded the alert OOMKilled of another team":              "",
	} {
		save(t, "pods.txt", "Name: app\n"+line+"\n"+line+"\n")
		screen := screenOf(t, "analyze", "server.log", "pods.txt")
		if wantAll(t, screen, verdict); want == "" {
			wantNone(t, screen, "pods.txt: line")
		} else if wantAll(t, screen, "pods.txt: line 2 shows "+want); strings.Contains(screen, "line 3") {
			t.Errorf("one kind is reported twice:\n%s", screen)
		}
	}
}

func TestAListenerThatOutlastsTheShutdownExplainsTheEviction(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const member = "consumer-app-1-00000001-07d4-4edc-9143-1193e6c3f339"
	const listeners = "[org.springframework.kafka.config.internalKafkaListenerEndpointRegistry]"
	save(t, "server.log", coordinatorLine(0, "Stabilized group app generation 1 (__consumer_offsets-1) with 2 members")+
		coordinatorLine(21*time.Minute, "Member "+member+" in group app has failed, removing it from the group"))
	for _, c := range []struct {
		at       time.Duration
		line     string
		explains bool
	}{
		{1215 * time.Second, "Shutdown phase 2147483547 ends with 1 bean still running after timeout of 30000ms: " + listeners, true},
		{1215 * time.Second, "Failed to shut down 1 bean with phase value 2147483547 within timeout of 30000ms: " + listeners, true},
		{1215 * time.Second, "Shutdown phase 2147482623 ends with 1 bean still running after timeout of 30000ms: [taskScheduler]", false},
		{time.Minute, "Shutdown phase 2147483547 ends with 1 bean still running after timeout of 30000ms: " + listeners, false},
	} {
		save(t, "app.log", javaLog(joinedAt("14:00:00", 1, 1))+applicationLine(c.at, "INFO "+c.line))
		for _, screen := range []string{screenOf(t, "analyze", "server.log", "app.log"), reproduceOutput(t, "server.log", "app.log")} {
			if strings.Contains(screen, "return within the shutdown timeout") != c.explains {
				t.Errorf("%+v:\n%s", c, screen)
			}
		}
	}
}

func TestTimeoutsInStructuredLogsExplainAnEvictionOfKafkaJS(t *testing.T) {
	t.Chdir(t.TempDir())
	record := func(after time.Duration, fields string) string {
		return fmt.Sprintf("{\"timestamp\":%q,%s}\n", excerptStart.Add(after).Format(time.RFC3339), fields)
	}
	const library = `"level":"INFO","logger":"kafkajs","groupId":"app","memberId":"app-b474c7e8-9286-4175-8abc-b06ae8abb93f",`
	for fields, explains := range map[string]bool{
		`"level":"error","message":"Knex: Timeout acquiring a connection"`:                 true,
		`"level":50,"msg":"lookup failed","err":{"message":"connect ETIMEDOUT 10.0.0.1"}`:  true,
		`"level":"warn","message":"otel export failed: i/o timeout"`:                       false,
		`"level":"warn","message":"retrying","retryOn":"ETIMEDOUT"`:                        false,
		`"level":"info","message":"Knex: Timeout acquiring a connection"`:                  false,
		`"level":"error","message":"send failed","broker":"b1:9092","error":"i/o timeout"`: false,
	} {
		save(t, "app.log", record(0, library+`"message":"[ConsumerGroup] Consumer has joined the group"`)+
			record(570*time.Second, fields)+record(590*time.Second, fields)+
			record(600*time.Second, library+`"message":"[Runner] The coordinator is not aware of this member, re-joining the group"`))
		if screen := screenOf(t, "analyze", "app.log"); strings.Contains(screen, "Repair the service") != explains {
			t.Errorf("%s:\n%s", fields, screen)
		}
	}
}

func TestOneBurstInAClientLogMayBeADeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	for step, fits := range map[time.Duration]bool{12 * time.Second: true, 90 * time.Second: false} {
		var lines []string
		for n := range 8 {
			at := excerptStart.Add(time.Duration(n) * step).Format(time.TimeOnly)
			lines = append(lines, at+" (Re-)joining group", joinedAt(at, n+11, 1))
		}
		save(t, "app.log", javaLog(lines...))
		if screen := screenOf(t, "analyze", "app.log"); strings.Contains(screen, "fits a deployment") != fits {
			t.Errorf("every %s:\n%s", step, screen)
		}
	}
}

func describedPod(finished time.Duration, restarts int) string {
	return fmt.Sprintf("Name: app-2\nContainers:\n  app:\n    Last State:     Terminated\n      Reason:       OOMKilled\n"+
		"      Finished:     %s\n    Ready:          True\n    Restart Count:  %d\n", excerptStart.Add(finished).Format(time.RFC1123Z), restarts)
}

func TestAnOOMKillExplainsTheEvictionsOfItsRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	member := func(n int) string { return fmt.Sprintf("consumer-app-1-0000000%d-07d4-4edc-9143-1193e6c3f339", n) }
	var log string
	for n := range 4 {
		at := time.Duration(n) * 3 * time.Minute
		log += coordinatorLine(at, fmt.Sprintf("Preparing to rebalance group app in state PreparingRebalance with old generation %d "+
			"(__consumer_offsets-1) (reason: Adding new member %s with group instance id None)", 2*n+5, member(n))) +
			coordinatorLine(at+time.Second, fmt.Sprintf("Stabilized group app generation %d (__consumer_offsets-1) with 3 members", 2*n+6))
		if n < 3 {
			log += coordinatorLine(at+170*time.Second, "Member "+member(n)+" in group app has failed, removing it from the group")
		}
	}
	save(t, "server.log", log)
	const lastKill = 6*time.Minute + 125*time.Second
	for _, c := range []struct{ status, want string }{
		{describedPod(lastKill, 3), "lost 3 members to an error"},
		{describedPod(lastKill, 1), "out of memory"},
		{describedPod(lastKill-9*24*time.Hour, 3), "an OOM kill at 2026-03-01"},
		{describedPod(lastKill+44*time.Second, 3), "an OOM kill at"}, // a second before the expiry
		{strings.Replace(describedPod(lastKill, 3), "app-2", "grafana-0", 1), "an OOM kill at"},
		{strings.Replace(describedPod(lastKill, 3), "Containers:", "Init Containers:", 1), "an OOM kill."},
		{strings.Replace(describedPod(lastKill, 3), "  app:\n", "  app:\n    Restart Count: 0\n  fluent-bit:\n", 1), "an OOM kill."},
	} {
		save(t, "pod.txt", c.status)
		screen := screenOf(t, "analyze", "server.log", "pod.txt")
		wantAll(t, screen, c.want)
		if wantNone(t, screen, "gap of", "line 1 shows"); !strings.HasPrefix(c.want, "lost") {
			wantNone(t, screen, "lost 3 members to an error")
		}
	}
}

func TestFatalRecordsExplainAnEviction(t *testing.T) {
	t.Chdir(t.TempDir())
	const member = "app-b474c7e8-9286-4175-8abc-b06ae8abb93f"
	save(t, "server.log", coordinatorLine(0, "Stabilized group app generation 1 (__consumer_offsets-1) with 2 members")+
		coordinatorLine(10*time.Minute, "Member "+member+" in group app has failed, removing it from the group"))
	record := func(after time.Duration, fields string) string {
		return fmt.Sprintf("{\"time\":%d,\"hostname\":\"app-2\",%s}\n", excerptStart.Add(after).UnixMilli(), fields)
	}
	start := record(0, `"level":30,"logger":"kafkajs","groupId":"app","memberId":"`+member+`","msg":"[ConsumerGroup] Consumer has joined the group"`) +
		record(565*time.Second, `"level":30,"msg":"processed 100 records"`)
	const died = 570 * time.Second
	for last, want := range map[string]string{
		"FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory\n":  "Out of memory.",
		record(died, `"level":60,"msg":"cannot write","err":{"message":"connection refused"}`): "Check the service",
		record(died, `"level":"critical","event":"bad record, exiting"`):                       "bad record, exiting",
		record(died, `"level":"fatal","msg":"stopping","error":"context canceled"`):            "Possible cause",
		record(died, `"level":"critical","event":"disk is 95% full"`):                          "Possible cause",
		applicationLine(died, `INFO Received {"level":"FATAL","message":"pump 3 stopped"}`):    "Possible cause",
		record(died, `"level":"error","msg":"bad record"`):                                     "Possible cause",
	} {
		save(t, "app.log", start+last)
		wantAll(t, screenOf(t, "analyze", "server.log", "app.log"), want)
	}
}

func TestAConnectionErrorOfKafkaJSBelongsToItsConsumer(t *testing.T) {
	t.Chdir(t.TempDir())
	record := func(after time.Duration, fields string) string {
		return fmt.Sprintf("{\"timestamp\":%q,\"level\":\"ERROR\",%s}\n", excerptStart.Add(after).Format(time.RFC3339), fields)
	}
	const member = `"logger":"kafkajs","groupId":"app","memberId":"app-b474c7e8-9286-4175-8abc-b06ae8abb93f",`
	save(t, "app.log", record(0, member+`"message":"[ConsumerGroup] Consumer has joined the group"`)+
		record(565*time.Second, `"logger":"kafkajs","clientId":"app","message":"[Connection] Connection error: connect ETIMEDOUT 10.0.0.3:9092"`)+
		record(570*time.Second, `"message":"redis: connect ETIMEDOUT"`)+record(590*time.Second, `"message":"redis: connect ETIMEDOUT"`)+
		record(600*time.Second, member+`"message":"[Runner] The coordinator is not aware of this member, re-joining the group"`))
	screen := screenOf(t, "analyze", "app.log")
	wantAll(t, screen, "could not connect", "network loss")
	wantNone(t, screen, "no connection error", "Repair the service")
}
