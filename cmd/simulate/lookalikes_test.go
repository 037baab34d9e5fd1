package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// screenOf returns a command's output on one line.
func screenOf(t *testing.T, args ...string) string {
	t.Helper()
	text, err := simulate(args...)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(text), " ")
}

func TestAScaleDownAfterADeploymentIsNoFailedDeployment(t *testing.T) {
	deployment := eventAt("2m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "15s"`)
	for _, client := range []string{"java", "sarama"} {
		log := brokerLog(t, fleetOf(client, 8, "2s", false), "", deployment+eventAt("14m", "scale", `who = "app"`, "to = 3"))
		if a := answerTo(t, log); strings.Contains(a.screen, "shrank") || a.Verdict == "frequent-rebalances" ||
			client == "sarama" && !strings.Contains(a.screen, "as in a scale-down") {
			t.Errorf("%s: %s", client, a.screen)
		}
	}
}

func TestOneCycleOfAnAutoscalerIsRoutine(t *testing.T) {
	const cycle = `{ at = "%dm", members = 8 }, { at = "%dm", members = 3 }`
	for demand, want := range map[string]string{
		fmt.Sprintf(cycle, 4, 10):                                    "OK:",
		fmt.Sprintf(cycle+", "+cycle+", "+cycle, 2, 4, 7, 9, 12, 14): "FREQUENT REBALANCES:",
	} {
		keys := fleetOf("java", 3, "2s", false) + "\npod.kind = \"deployment\"\n" +
			`autoscaler = { min = 3, max = 9, stabilization = "30s", demand = [{ at = "0s", members = 3 }, ` + demand + "] }"
		log := brokerLog(t, keys, "", eventAt("6m", "rollout", `who = "app"`, `kind = "deployment"`))
		if got := screenOf(t, "run", strings.TrimSuffix(log, ".log"), "--no-verify"); !strings.HasPrefix(got, want) {
			t.Errorf("%s: want %s, got %s", demand, want, got)
		}
	}
}

// The members stall one after another and leave without a reason, as in a deployment.
func TestStallsInTurnAreNoDeployment(t *testing.T) {
	events := ""
	for i := range 5 {
		events += eventAt(fmt.Sprintf("%ds", 360+45*i), "stall", fmt.Sprintf(`who = "app-%d"`, i+1), `for = "150s"`)
	}
	log := brokerLog(t, fleetOf("kafka-python", 5, "2s", false), "max.poll.interval.ms = 120000", events)
	if a := answerTo(t, log); strings.Contains(a.screen, "Routine") {
		t.Errorf("analyze: %s", a.screen)
	}
	// A session timeout above the poll interval raises both, and the poll interval alone does as much.
	got := screenOf(t, "run", strings.TrimSuffix(log, ".log"))
	if _, next, _ := strings.Cut(got, "Next:"); !strings.Contains(got, "session, poll timeout") || strings.Contains(next, "session") {
		t.Errorf("run: %s", got)
	}
}

// A liveness probe restarts each stalled pod, which then leaves gracefully.
func TestRestartsByAProbe(t *testing.T) {
	keys := fleetOf("spring", 4, "25s", false) + "\npod = { kind = \"deployment\", liveness = { initial-delay = \"40s\", poll-within = \"20s\" } }"
	stall := func(at, who string) string { return eventAt(at, "stall", fmt.Sprintf("who = %q", who), `for = "70s"`) }
	join := eventAt("595s", "scale", `who = "app"`, "to = 5")
	log := brokerLog(t, keys, "", stall("2m", "app-1")+stall("4m", "app-1")+stall("6m", "app-1")+stall("610s", "app-2")+join)
	if a := answerTo(t, log); !strings.Contains(a.screen, "app-2 did not rejoin, and the wait ended when it shut down") {
		t.Errorf("analyze: %s", a.screen)
	}
	if got := screenOf(t, "run", strings.TrimSuffix(log, ".log")); !strings.Contains(got, "Find what blocks the application's poll loop") {
		t.Errorf("run: %s", got)
	}
	got := screenOf(t, "reproduce", log, "--budget", "24", "-o", filepath.Join(t.TempDir(), "incident.toml"))
	if !strings.Contains(got, "failed probes") || strings.Contains(got, "static=true") {
		t.Errorf("reproduce: %s", got)
	}
}

// The broker does not log the JoinGroup that it rejects for its assignor.
func TestAGroupThatDrainsInADeployment(t *testing.T) {
	const cooperative = `config.partition.assignment.strategy = "cooperative-sticky"`
	for change, want := range map[string]bool{cooperative: true, "": false} {
		deployment := eventAt("5m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "40s"`, change)
		a := answerTo(t, brokerLog(t, fleetOf("librdkafka", 4, "2s", false), `partition.assignment.strategy = "range"`, deployment))
		if strings.Contains(a.screen, "INCONSISTENT_GROUP_PROTOCOL") != want {
			t.Errorf("with %q: %s", change, a.screen)
		}
	}
}

func TestRepeatedCrashesAreALoop(t *testing.T) {
	for times, want := range map[int]bool{2: false, 3: true} {
		crashes := eventAt("2m", "restart", `who = "app-2"`, "graceful = false", `down = "10s"`, `every = "3m"`, fmt.Sprint("times = ", times))
		log := brokerLog(t, fleetOf("java", 4, "2s", false), "", crashes)
		if got := screenOf(t, "run", strings.TrimSuffix(log, ".log"), "--no-verify"); strings.HasPrefix(got, "CRASH LOOP") != want {
			t.Errorf("%d crashes: %s", times, got)
		}
	}
}

func TestRepeatedEvictionsAreDatedFromTheFirst(t *testing.T) {
	pauses := eventAt("2m", "pause", `who = "app-2"`, `for = "60s"`, `every = "4m"`, "times = 3")
	a := answerTo(t, brokerLog(t, fleetOf("java", 4, "2s", false), "", pauses))
	if !regexp.MustCompile(`3 times \(00:02:\d\d to 00:10:\d\d\)`).MatchString(a.screen) {
		t.Error(a.screen)
	}
}

// Only a long session timeout lets a restart explain these waits. Its fix must not be advised for the likelier hang.
func TestNoFixIsAdvisedForTheLessLikelyCause(t *testing.T) {
	events := ""
	for i := range 4 {
		events += eventAt(fmt.Sprintf("%dm", 3+2*i), "stall", fmt.Sprintf(`who = "app-%d"`, i+1), `for = "4m"`)
	}
	log := brokerLog(t, fleetOf("java", 4, "15s", false)+"\npod.liveness.poll-within = \"60s\"", "", events)
	got := screenOf(t, "reproduce", log, "-o", filepath.Join(t.TempDir(), "incident.toml"))
	if !strings.Contains(got, "slow processing") || strings.Contains(got, "Close the consumer on exit") {
		t.Error(got)
	}
}

func TestAStaticMemberThatReturnsEveryMinuteHasProbablyCrashed(t *testing.T) {
	crashes := eventAt("2m", "restart", `who = "app-2"`, "graceful = false", `down = "10s"`, `every = "70s"`, "times = 6")
	a := answerTo(t, brokerLog(t, fleetOf("java", 4, "2s", true), "", crashes))
	if len(a.Candidates) != 3 || a.Candidates[0].Cause != "crash" {
		t.Error(a.screen)
	}
}

func TestAGroupWithoutMembersIsNoAllClear(t *testing.T) {
	for down, want := range map[string]string{"5m": "inconclusive", "10s": "inconclusive", "5s": "no-problem-found"} {
		stop := eventAt("5m", "restart", `who = "app"`, fmt.Sprintf("down = %q", down))
		a := answerTo(t, brokerLog(t, fleetOf("java", 4, "2s", false), "", stop))
		if a.Verdict != want || down == "5m" && !strings.Contains(a.Summary, "had no members for 5m") {
			t.Errorf("down for %s: %s", down, a.screen)
		}
	}
}

func TestOneConsumerThatKeepsRestartingIsNamed(t *testing.T) {
	loop := eventAt("2m", "restart", `who = "app-3"`, `down = "10s"`, `every = "50s"`, "times = 8")
	log := brokerLog(t, fleetOf("sarama", 4, "2s", false), "", loop)
	if a := answerTo(t, log); !strings.Contains(a.screen, "Only app-3 left") {
		t.Errorf("analyze: %s", a.screen)
	}
	got := screenOf(t, "reproduce", log, "--budget", "24", "-o", filepath.Join(t.TempDir(), "incident.toml"))
	if !strings.Contains(got, "what keeps restarting") {
		t.Errorf("reproduce: %s", got)
	}
}

// The fix for the first cause stays on the screen, however much room a lesser fault takes.
func TestReproduceLeadsWithTheFixForAnAutoscaler(t *testing.T) {
	var demand []string
	for minute := 2; minute < 14; minute += 2 {
		demand = append(demand, fmt.Sprintf(`{ at = "%dm", members = 10 }, { at = "%dm", members = 3 }`, minute, minute+1))
	}
	for _, client := range testenv.Sample([]string{"franz-go", "java"}) {
		keys := fleetOf(client, 4, "15s", false) + "\non-revoke = \"8s\"\npod.kind = \"deployment\"\n" +
			`autoscaler = { min = 3, max = 12, stabilization = "0s", demand = [` + strings.Join(demand, ", ") + "] }"
		log := brokerLog(t, keys, `partition.assignment.strategy = "range"`, "")
		got := screenOf(t, "reproduce", log, "-o", log+".reproduced.toml")
		if !strings.Contains(got, "Fix If it is an autoscaler, scale less often") {
			t.Errorf("%s: %s", client, got)
		}
	}
}

// The members leave without a reason, so the log does not show how long each batch took. It does show the stop.
func TestAPollLoopAfterAnOutageIsNotCheap(t *testing.T) {
	events := eventAt("1m", "stop", `who = "app"`) + eventAt("3m", "start", `who = "app"`) +
		eventAt("5m", "stall", `who = "app"`, `for = "75s"`, `every = "2m"`, "times = 6")
	a := answerTo(t, brokerLog(t, fleetOf("kafka-python", 4, "2s", false), "max.poll.interval.ms = 60000", events))
	if !strings.Contains(a.screen, "Downtime unknown") || !strings.Contains(a.screen, "had no members for 2m") {
		t.Error(a.screen)
	}
}

// A log that was simulated with the same seed has the member IDs that its reproduction would draw.
func TestAPinnedMemberIDIsNotDrawnAgain(t *testing.T) {
	memberIDs := func(keys string) (string, string) {
		log, err := os.ReadFile(brokerLog(t, fleetOf("java", 2, "2s", false)+keys, `group.protocol = "consumer"`, ""))
		ids := regexp.MustCompile(`Member (\S+) joins`).FindAllSubmatch(log, -1)
		if err != nil || len(ids) != 2 {
			t.Fatalf("%d joins (%v) in %s", len(ids), err, log)
		}
		return string(ids[0][1]), string(ids[1][1])
	}
	drawn, _ := memberIDs("")
	if first, second := memberIDs(fmt.Sprintf("\nmember-ids.app-2 = [%q]", drawn)); first == drawn || second != drawn {
		t.Errorf("app-2 has pinned %s, but the members are %s and %s", drawn, first, second)
	}
}

// The group's size swings in a loop of poll timeouts too, and these clients give no reason when they leave.
func TestALoopOfPollTimeoutsIsNoAutoscaler(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range testenv.Sample([]string{"kafka-python-2.0", "kafka-python"}) {
		const longBatches = "\nper-record = \"800ms\"\nconfig.auto.offset.reset = \"earliest\""
		saveLog(t, "duration = \"1h\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"2/s\", backlog = 40000 }]",
			fleetOf(client, 1, "0s", false)+longBatches, lateFleet(fleetOf(client, 3, "0s", false)+longBatches, "5s"))
		page := screenOf(t, "reproduce", "server.log", "--budget", "24", "-o", t.TempDir()+"/incident.toml")
		if strings.Contains(page, "autoscaler") || !strings.Contains(page, "slow processing or deployment in app") {
			t.Errorf("%s: %s", client, page)
		}
	}
}

// The default stabilization window of an autoscaler is as long as the default poll interval.
func TestAnAutoscalerWithTheTimingOfPollTimeoutsStaysACandidate(t *testing.T) {
	t.Chdir(t.TempDir())
	var events string
	for minute := 5; minute < 60; minute += 15 {
		events += eventAt(fmt.Sprintf("%dm", minute), "scale", `who = "app"`, "to = 6") +
			eventAt(fmt.Sprintf("%dm4s", minute+5), "scale", `who = "app"`, "to = 3")
	}
	saveLog(t, "duration = \"70m\"\ntopic = [{ name = \"t\", partitions = 24 }]", fleetOf("librdkafka", 3, "0s", false), events)
	if page := screenOf(t, "analyze", "server.log"); !strings.Contains(page, "as under an autoscaler") {
		t.Error(page)
	}
}

// A static member that retries its join is refused by its own ID. That ends its process, and the restarts are refused too.
func TestRefusalsAfterASlowWriteAreNoCrash(t *testing.T) {
	for _, seed := range []uint64{38000041, 38000102} {
		if c := checkAnswers(t, seed, nil); c.breaches != nil || c.analysis[0].Verdict != "broker-error" {
			t.Errorf("seed %d (%s): %s, %v", seed, c.describe(), c.analysis[0].Verdict, c.breaches)
		}
	}
}

func TestAScaleUpWithSlowHeartbeatsIsAScaleUp(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("sarama", 4, "1s", false)+"\nconfig.session.timeout.ms = 20000\nconfig.heartbeat.interval.ms = 6000",
		eventAt("15m", "scale", `who = "app"`, "to = 8")+eventAt("27m", "scale", `who = "app"`, "to = 12"))
	if page := screenOf(t, "reproduce", "server.log", "-o", "incident.toml"); !strings.Contains(page, "Cause This looks like a scale-up") {
		t.Error(page)
	}
}

func TestAStandstillComesBeforeAnEvictionWithinIt(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"30/s\" }]",
		fleetOf("kafka-go", 4, "0s", false)+"\nper-record = \"5ms\"\nconfig.CommitInterval = \"1s\"",
		eventAt("12m", "slow-append", `append = "8s"`, `for = "6m"`)+eventAt("13m", "restart", `who = "app-2"`, `down = "8s"`))
	want := regexp.MustCompile(`^FREQUENT REBALANCES: app had \d+ rebalances and consumed nothing for [56]m.* 1 healthy eviction;`)
	if page := screenOf(t, "run", "app.toml", "--no-verify"); !want.MatchString(page) {
		t.Error(page)
	}
}

// The tasks' own group shows only evictions, which are the smaller part of their outage.
func TestTheTasksOfALostWorkerWaitForTheRebalanceDelay(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, event := range testenv.Sample([]string{
		eventAt("10m", "restart", `who = "app-3"`, "graceful = false", `down = "40s"`), eventAt("10m", "kill", `who = "app-2"`),
	}) {
		saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 15 }, { name = \"orders\", partitions = 30 }]",
			fleetOf("connect", 3, "0s", false), "[[fleet]]\nname = \"sink\"\ntasks-of = \"t\"\ntopics = [\"orders\"]\n"+event)
		for _, command := range [][]string{{"analyze", "server.log"}, {"reproduce", "server.log", "-o", t.TempDir() + "/incident.toml"}} {
			page := screenOf(t, command...)
			if !strings.Contains(page, "Fix Lower scheduled.rebalance.max.delay.ms") || strings.Contains(page, ") longer session") {
				t.Errorf("%s%s", event, page)
			}
		}
	}
}

func TestARestartDuringFailingWritesIsNoSlowRestart(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range testenv.Sample([]string{"librdkafka", "java", "streams", "franz-go"}) {
		saveLog(t, halfHour, fleetOf(client, 3, "2s", true),
			eventAt("14m30s", "slow-append", `append = "8s"`, `for = "4m"`)+eventAt("15m", "restart", `who = "app-2"`, `down = "5s"`))
		if page := screenOf(t, "run", "app.toml", "--no-verify"); !strings.Contains(page, "Fix Fix the brokers") {
			t.Errorf("%s: %s", client, page)
		}
	}
	// These writes are healthy again before the process has booted.
	saveLog(t, halfHour, fleetOf("java", 3, "3m", true)+"\nconfig.session.timeout.ms = \"4m\"",
		eventAt("15m", "restart", `who = "app-2"`, `down = "5s"`)+eventAt("15m20s", "slow-append", `append = "8s"`, `for = "2m"`))
	if page := screenOf(t, "run", "app.toml", "--no-verify"); !strings.Contains(page, "Cause app-2 shut down") {
		t.Error(page)
	}
}

func TestAMemberThatNeverReturnsMayHaveBeenShutDown(t *testing.T) {
	seedsKeepTheLaws(t, testenv.Sample([]uint64{38000021, 39200145, 39200239})...)
}

// A join within a rebalance logs no reason, so it cannot show that the member had kept polling.
func TestAStaticMemberWithoutAJoinReasonMayHaveStalled(t *testing.T) {
	testenv.Long(t)
	seedsKeepTheLaws(t, 39100156)
}

func TestNoHypothesisNeedsATinyTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale(2, 8) {
		head := fmt.Sprintf("seed = %d\nduration = \"30m\"\ntopic = [{ name = \"t\", partitions = 16, rate = \"200/s\" }]", seed+5)
		saveLog(t, head, fleetOf("librdkafka", 8, "6s", false)+"\nper-record = \"4ms\"",
			rolloutOf("deployment")+"config.partition.assignment.strategy = \"cooperative-sticky\"\n")
		page := screenOf(t, "reproduce", "server.log", "-o", t.TempDir()+"/incident.toml")
		if regexp.MustCompile(`(session.timeout|poll.interval).ms=[1-5]s`).MatchString(page) {
			t.Errorf("seed %d: %s", seed+5, page)
		}
	}
}

func TestARejoinLoopHasTheCausesThatItsReasonAllows(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("java", 3, "0s", false), eventAt("5m", "enforce-rebalance", `who = "app-1"`, `every = "2m"`))
	if a := answerTo(t, "server.log"); !a.startsWithFixes("stop-forcing") {
		t.Errorf("want the fix for requested rebalances, got %s", a.screen)
	}

	saveLog(t, halfHour, fleetOf("kafka-go", 4, "0s", false), eventAt("5m", "reset", `who = "app"`, `every = "2m"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "lost connections")
}

// Members need a few seconds to find a new coordinator. A rebalance that waits for that shows no fault of a consumer.
func TestAShortWaitAfterAFailoverIsNoFaultOfAConsumer(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, at := range []string{"5m10s", "5m11s", "5m12s", "5m13s"} {
		failover := eventAt(at, "broker-restart", `broker = "coordinator(app)"`, `down = "60s"`, "graceful = false")
		saveLog(t, twelveMinutes, fleetOf("franz-go", 6, "3s", false), rolloutOf("deployment")+failover)

		screen := screenOf(t, "reproduce", "server.log", "-o", at+".toml")

		if !strings.Contains(screen, "coordinator") || strings.Contains(screen, "slow processing") {
			t.Errorf("failover at %s: want the coordinator and no slow consumer in\n%s", at, screen)
		}
	}
}

// If a failover in a deployment leaves the group waiting for a member that has shut down, analyze gives the fix that run does.
func TestAStuckGroupAfterAFailoverInADeploymentGetsItsFix(t *testing.T) {
	t.Chdir(t.TempDir())
	stuck := 0
	for _, client := range []string{"franz-go", "java", "librdkafka"} {
		for ms := 304_000; ms < 316_000; ms += testenv.Scale(1000, 250) {
			failover := eventAt(fmt.Sprintf("%dms", ms), "broker-restart", `broker = "coordinator(app)"`, `down = "60s"`, "graceful = false")
			saveLog(t, twelveMinutes, fleetOf(client, 6, "3s", false), rolloutOf("deployment")+failover)

			screen := screenOf(t, "analyze", "server.log")

			if strings.HasPrefix(screen, "STUCK") {
				stuck++
				if !strings.Contains(screen, "Restart brokers while the group is stable") {
					t.Errorf("%s, failover at %d ms: %s", client, ms, screen)
				}
			}
		}
	}
	if stuck == 0 {
		t.Error("no group was stuck")
	}
}
