package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

// The log does not show the end of the last stall. Whatever is assumed for it, the stalls must stay separate.
func TestEachLoggedPollTimeoutIsSimulated(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, batch := range testenv.Scale([]time.Duration{400 * time.Second}, []time.Duration{330 * time.Second, 400 * time.Second, 9 * time.Minute}) {
		var lines []string
		clock := func(d time.Duration) string { return excerptStart.Add(d).Format(time.TimeOnly) }
		for n := range 3 {
			at := time.Duration(n) * (batch + 3*time.Second)
			lines = append(lines, clock(at)+" (Re-)joining group", joinedAt(clock(at+2*time.Second), 2*n+1, n+1),
				clock(at+302*time.Second)+" "+javaPollTimeout)
		}
		save(t, "app.log", javaLog(lines...))
		screen := reproduceOutput(t, "app.log")
		_, row, _ := strings.Cut(screen, " current ")
		if evictions := strings.Fields(row)[1]; evictions != "3" {
			t.Errorf("%s: %s evictions in\n%s", batch, evictions, screen)
		}
	}
}

func TestALoggedBlockOfTheEventLoopKeepsItsLength(t *testing.T) {
	t.Chdir(t.TempDir())
	const library = " aiokafka.consumer.group_coordinator "
	for _, seconds := range []int{25, 70} {
		save(t, "app.log", "2026-03-10 14:00:02,000 INFO"+library+"Joined group 'app' (generation 5) with member_id aiokafka-0.11.0-1\n"+
			fmt.Sprintf("2026-03-10 14:03:19,800 WARNING asyncio Executing <Task pending name='Task-1'> took %d.000 seconds\n", seconds)+
			"2026-03-10 14:03:19,900 WARNING"+library+"Heartbeat failed: local member_id was not recognized; resetting and re-joining group\n")
		reproduceOutput(t, "app.log")
		text, _ := os.ReadFile("incident.toml")
		wantAll(t, string(text), fmt.Sprintf("for = %q", time.Duration(seconds)*time.Second))
	}
}

func TestARestartLoopThatEndsWithALeaveIsNoDeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 2", eventAt("2m", "restart", `who = "app-2"`, `down = "40s"`, `every = "3m"`, "times = 3")+
		eventAt("11m", "stop", `who = "app-2"`))
	wantNone(t, screenOf(t, "analyze", "server.log"), "in a deployment", "All 2 members")
}

// The list in force at the fault counts, wherever in it the key stands.
func TestListedSettingsSizeAPause(t *testing.T) {
	t.Chdir(t.TempDir())
	const member = "consumer-app-1-00000001-07d4-4edc-9143-1193e6c3f339"
	save(t, "server.log", coordinatorLine(0, "Stabilized group app generation 1 (__consumer_offsets-1) with 2 members")+
		coordinatorLine(10*time.Minute, "Member "+member+" in group app has failed, removing it from the group"))
	list := func(after time.Duration, group string, session int) string {
		return applicationLine(after, "INFO ConsumerConfig values: ") + "\tgroup.id = " + group + "\n" +
			strings.Repeat("\tsasl.other = null\n", 80) + fmt.Sprintf("\tsession.timeout.ms = %d\n", session)
	}
	paused := javaLog(joinedAt("14:00:00", 1, 1), "14:10:03 Group coordinator b2:9092 (id: 2147483645 rack: null) is unavailable or "+
		"invalid due to cause: session timed out without receiving a heartbeat response.", joinedAt("14:10:04", 3, 2))
	for log, want := range map[string]string{
		list(-time.Second, "app", 6000) + paused + list(time.Hour, "app", 90000):                                  "is 6s, so the pause lasted about 9s",
		strings.Replace(list(-time.Second, "app", 6000), "\tgroup", "\tclient.id = monitor\n\tgroup", 1) + paused: "With the default 45s",
		list(-time.Second, "other", 6000) + paused:                                                                "With the default 45s",
		list(-time.Second, "app", 6000) + list(-time.Second, "app", 9000) + paused:                                "With the default 45s",
	} {
		save(t, "app.log", log)
		wantAll(t, screenOf(t, "analyze", "server.log", "app.log"), want)
	}
}
