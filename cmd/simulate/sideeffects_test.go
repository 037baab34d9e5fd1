package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

// Advice has to hold in the ordinary events that its scenario lacks, and a loop outranks an outage that is over.

func anHourAt(rate string) string {
	return fmt.Sprintf("duration = \"1h\"\ntopic = [{ name = \"t\", partitions = 12, rate = %q }]", rate)
}

func fullStopOf(length string) string {
	return eventAt("5m", "restart", `who = "app"`, fmt.Sprintf("down = %q", length))
}

const costlyPolls = "count = 4\nper-record = \"2s\"\nconfig.max.poll.interval.ms = \"1m\"\n"

func TestSmallerBatchesKeepSpareCapacity(t *testing.T) {
	t.Chdir(t.TempDir())
	for processing, want := range map[string]string{
		"3s": "records=5", "8s": "records=10", "14s": "lag grows while one process is down",
	} {
		saveApp(t, anHourAt("1/s"), costlyPolls+fmt.Sprintf("processing = %q", processing), fullStopOf("5m"))
		wantAll(t, flatOutput("run", "app.toml"), want)
	}
}

func TestALoopLeadsHoweverLongTheOutageBeforeIt(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, c := range []struct{ rate, fleet, want string }{
		{"1/s", costlyPolls + `processing = "8s"`, "REBALANCE LOOP"},
		{"10/s", "count = 4\nclient = \"kafkajs\"\nconfig.eachBatch = true\nper-record = \"200ms\"", "evictions, and that goes on"},
		{"20/s", "count = 4\nper-record = \"150ms\"\npod.liveness.poll-within = \"15s\"", "REBALANCE LOOP"},
	} {
		for _, down := range []string{"5m", "10m", "15m"} {
			saveApp(t, anHourAt(c.rate), c.fleet, fullStopOf(down))
			screen := flatOutput("run", "app.toml")
			wantAll(t, screen, c.want)
			wantNone(t, screen, "readiness probe")
		}
	}
}

func TestLogsOfALoopAfterAStopPointToTheBacklog(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, anHourAt("4/s"), "count = 4\nper-record = \"800ms\"",
		eventAt("30m", "stop", `who = "app"`)+eventAt("40m", "start", `who = "app"`))
	wantAll(t, flatOutput("analyze", "server.log"), "without members, so a backlog", "Fix 1 Lower max.poll.records")
	screen := flatOutput("reproduce", "server.log", "-o", "incident.toml")
	if !regexp.MustCompile(`shorter batches, if busy \S+ 0 `).MatchString(screen) {
		t.Errorf("shorter batches leave evictions:\n%s", screen)
	}
}

func TestAnOutageBehindALoopKeepsItsFigure(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, anHourAt("1/s"), costlyPolls+`processing = "8s"`, fullStopOf("10m"))
	wantAll(t, flatOutput("run", "app.toml"), "Also deployment or restart (1")
}

func TestEndingThePollTimeoutsOfStaticMembersIsAGain(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, steadyLoad, "count = 4\nstatic = true\nconfig.max.poll.interval.ms = 10000",
		eventAt("2m", "stall", `who = "app-1"`, `for = "30s"`, "per-day = 2"))
	screen := flatOutput("run", "app.toml")
	wantAll(t, screen, "It ends the poll timeouts")
	wantNone(t, screen, "No gain: max.poll")
}

func TestTuneWarnsOfALongSessionThatNoEventTests(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, steadyLoad, "count = 4\nstatic = true\nconfig.session.timeout.ms = \"30m\"",
		eventAt("2m", "restart", `who = "app-1"`, "graceful = false", `down = "10s"`, "per-day = 1"))
	wantAll(t, flatOutput("tune", "app.toml"), "1 warning", "stops its partitions for 30m")
}

func TestAdviceForAStatefulScaleDownCountsRollouts(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const fleet = "count = 4\nclient = \"streams\"\nconfig.restore-time = \"3m\"\nboot = \"20s\"\nper-record = \"10ms\"\npod.kind = "
	scaleDown := eventAt("5m", "scale", `who = "app"`, "to = 3")
	saveApp(t, anHourAt("12/s"), fleet+`"deployment"`, scaleDown)
	for _, command := range []string{"run", "tune"} {
		wantAll(t, flatOutput(command, "app.toml", "--verbose"), "to a default rollout")
		wantNone(t, flatOutput(command, "app.toml"), "persistent volume", "LEAVE_GROUP")
	}
	saveApp(t, anHourAt("12/s"), fleet+`"statefulset"`, scaleDown)
	wantAll(t, flatOutput("run", "app.toml"), "--set-b fleet.app.config.num.standby.replicas=1")
}

func TestAConnectRolloutWaitsForTheRebalanceDelay(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 3\nclient = \"connect\"\nboot = \"30s\"\npod.readiness = \"10s\"",
		eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`, "max-surge = 1", "max-unavailable = 0"))
	for _, command := range []string{"run", "explain"} {
		screen := flatOutput(command, "app.toml")
		wantAll(t, screen, "unassigned for up to", "Lower scheduled.rebalance.max.delay.ms")
		wantNone(t, screen, "readiness probe")
	}
}

func TestTuneKnowsWhenSmallerBatchesSatisfyTheProbe(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"1h\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"3/s\", backlog = 6000 }]",
		"count = 4\nper-record = \"800ms\"\nconfig.auto.offset.reset = \"earliest\"\npod.liveness.poll-within = \"60s\"", "")
	screen := flatOutput("tune", "app.toml")
	wantAll(t, screen, "RECOMMENDED", "max.poll.records=")
	wantNone(t, screen, "terminationGracePeriodSeconds")
}

func TestCommandsNameAMinimumBelowTheLoad(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, strings.Replace(anHourAt("20/s"), "1h", "20m", 1), "count = 2\nclient = \"spring\"\nconfig.concurrency = 3\nper-record = \"300ms\"\nboot = \"30s\"\n"+
		"pod = {}\nautoscaler = { min = 1, max = 12, lag = 100 }", "")
	for _, command := range []string{"run", "tune"} {
		wantAll(t, flatOutput(command, "app.toml"), "Raise the autoscaler's minimum")
	}
}

func TestLintAdvisesNoStaticMembersUnderAnAutoscaler(t *testing.T) {
	t.Chdir(t.TempDir())
	rollout := eventAt("5m", "rollout", `who = "app"`, `kind = "statefulset"`)
	for _, client := range []string{"java", "streams"} {
		fleet := fmt.Sprintf("count = 4\nclient = %q\npod = {}\n", client)
		saveApp(t, anHourAt("100/s"), fleet, rollout)
		wantAll(t, flatOutput("lint", "app.toml"), "static=true")
		saveApp(t, anHourAt("100/s"), fleet+"autoscaler = { min = 3, max = 8, lag = 3000 }", rollout)
		wantNone(t, flatOutput("lint", "app.toml"), "static")
	}
}

func TestLintNamesBothProblemsOfAProbe(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 3\nboot = \"25s\"\npod.liveness.poll-within = \"60s\"",
		eventAt("5m", "stall", `who = "app-1"`, `for = "150s"`))
	wantAll(t, flatOutput("lint", "app.toml"), "the boot takes 25s", "a stall takes 2m30s")
}

func TestAGainFromSlowWritesIsNotCreditedToACrash(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 6\nclient = \"kafka-python\"\nboot = \"3s\"",
		eventAt("10m", "restart", `who = ["app-1", "app-2"]`, "graceful = false", `down = "6m"`)+
			eventAt("15m", "slow-append", `append = "8s"`, `for = "4m"`))
	screen := flatOutput("run", "app.toml")
	wantAll(t, screen, "consumed nothing for 2m", "cooperative-sticky")
	wantNone(t, screen, "This is for the crash")
}

func TestTuneRaisesNoBrokerLimitForALesserOutage(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 4\nconfig.group.protocol = \"consumer\"",
		eventAt("5m", "stall", `who = "app-1"`, `for = "4m"`)+eventAt("20m", "drop", `who = "app-2"`, `for = "70s"`))
	screen := flatOutput("tune", "app.toml")
	wantAll(t, screen, "Also: network fault")
	wantNone(t, screen, "To outlast the pause", "let the brokers allow")
}

func TestALateTimerIsNotTheGroupsSessionTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 3\nclient = \"librdkafka\"\nconfig.group.protocol = \"consumer\"",
		eventAt("15m", "pause", `who = "app-1"`, `for = "70s"`))
	resumed := duringRun(16*time.Minute + 10*time.Second)
	silent := excerptStart.Add(resumed).Sub(brokerTimes(t, "fenced from")[0]) + 45*time.Second
	save(t, "app.log", rdkafkaLine(resumed, "SESSTMOUT", fmt.Sprintf("Consumer group session timed out (in join-state steady) after %d ms "+
		"without a successful response from the group coordinator (broker 1, last error was Success): revoking assignment",
		silent.Milliseconds())))
	wantAll(t, flatOutput("reproduce", "server.log", "app.log", "-o", "incident.toml"), "timer fired", "consumer.session.timeout.ms=45s")
}

func TestTuneDoesNotRuleOutASessionThatItCouldNotTest(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 5\nclient = \"librdkafka\"\npod.kind = \"deployment\"",
		eventAt("5m", "kill", `who = "app-3"`, `every = "4m"`, "times = 5", `cause = "out-of-memory"`))
	wantAll(t, flatOutput("tune", "app.toml"), "FIX THE CAUSE: stop the crash loop; a shorter session timeout may help too")
}
