package main

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

// A second fault, or a second log, must not cost an answer what it already had.

func TestLoopOfOneMemberStaysItsOwnEvent(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 6\nclient = \"kafka-python\"\nboot = \"4s\"\npod = {}",
		eventAt("5m", "crash-loop", `who = "app-2"`, `up = "70s"`, `until = "18m"`)+eventAt("25m", "drop", `who = "app-5"`, `for = "80s"`))
	scenario := flatOutput("reproduce", "server.log")
	wantAll(t, scenario, "times = 12")
	wantNone(t, scenario, "any(app)")
}

func TestDailyEvictionLeadsARareCrash(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, steadyLoad, "count = 4\nclient = \"kafkajs\"", eventAt("1m", "stall", `who = "app-1"`, `for = "40s"`, "per-day = 1")+
		eventAt("4m", "restart", `who = "app-2"`, "graceful = false", `down = "5s"`, "per-day = 0.1"))
	for seed := range 5 {
		wantAll(t, flatOutput("run", "app.toml", "--no-verify", "--seed", strconv.Itoa(seed+1)), "HEALTHY CONSUMER EVICTED")
	}
}

// duringRun returns the time after excerptStart that a run's broker log prints for a time of the run.
func duringRun(at time.Duration) time.Duration {
	return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Add(at).Sub(excerptStart)
}

func TestExpiryAfterAPollTimeoutKeepsItsBlockedCall(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, fleet := range []string{`config.group.protocol = "consumer"`, "static = false"} {
		saveLog(t, halfAnHour, "count = 3\nclient = \"librdkafka\"\n"+fleet, eventAt("5m", "stall", `who = "app-2"`, `for = "8m"`))
		const timeout = "ERROR Read timed out."
		save(t, "app.log", applicationLine(duringRun(7*time.Minute), timeout)+applicationLine(duringRun(9*time.Minute), timeout)+
			rdkafkaLine(duringRun(10*time.Minute), "MAXPOLL", "Application maximum poll interval (300000ms) exceeded by 9ms: leaving group"))
		wantAll(t, flatOutput("analyze", "server.log", "app.log"), waitedForService)
	}
}

func TestLogOfOneMemberDoesNotSplitASharedOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 4\nconfig.group.protocol = \"consumer\"", eventAt("5m", "drop", `who = ["app-1", "app-2"]`, `for = "100s"`))
	evicted := regexp.MustCompile(`Member (\S+) fenced`).FindStringSubmatch(strings.Join(savedLines(t), ""))[1]
	line := func(second int, text string) string {
		return applicationLine(duringRun(time.Duration(second)*time.Second), "INFO [Consumer clientId=c, groupId=app] "+text)
	}
	const lost = "Group coordinator b1:9092 (id: 2147483646 rack: null) is unavailable or invalid due to cause: null."
	log := line(330, lost) + line(402, "ConsumerGroupHeartbeatRequest failed for member "+evicted+" because it is unknown.")
	for i := range 10 {
		log += line(900+6*i, lost)
	}
	save(t, "app.log", log)
	wantAll(t, flatOutput("analyze", "server.log", "app.log"), "lost 2 members", "could not reach the coordinator", "lost its coordinator")
}

func TestLesserEvictionDoesNotLeadACrashLoop(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 4\npod = {}\nconfig.group.protocol = \"consumer\"",
		eventAt("2m", "crash-loop", `who = "app-2"`, `up = "70s"`, `until = "15m"`)+eventAt("22m", "drop", `who = "app-3"`, `for = "70s"`))
	screen := flatOutput("tune", "app.toml")
	wantAll(t, screen, "FIX THE CAUSE")
	wantNone(t, screen, "max.session.timeout.ms")
}

func TestLoopOfAllMembersPointsToWhatTheyShare(t *testing.T) {
	t.Chdir(t.TempDir())
	waves := eventAt("5m", "restart", `who = "app"`, "graceful = false", `down = "20s"`, `every = "8m"`, "times = 3")
	saveLog(t, halfAnHour, "count = 4", waves)
	wantAll(t, flatOutput("analyze", "server.log"), "Crash loop", "check what they share")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "check what they share")
}

func TestIdleMembersOfAnOverloadedGroupNeedPartitions(t *testing.T) {
	t.Chdir(t.TempDir())
	for perRecord, want := range map[string]string{"100ms": "fleet.app.count=12", "700ms": "add partitions"} {
		saveApp(t, steadyLoad, "count = 16\nper-record = "+strconv.Quote(perRecord), "")
		wantAll(t, flatOutput("lint", "app.toml"), want)
	}
}
