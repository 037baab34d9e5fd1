package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

// Five minutes are both the default poll interval and the default scale-down window of Kubernetes.
func TestTheNewestMembersThatLeaveTogetherAreAScaleDown(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 98))
	for range testenv.Scale(2, 12) {
		size, added := 2+draw.IntN(4), 2+draw.IntN(6)
		fleet, scaleUp := fleetOf("librdkafka", size, "0s", false), eventAt("5m", "scale", `who = "app"`, fmt.Sprint("to = ", size+added))

		saveLog(t, underLoad(15), fleet, scaleUp+eventAt("10m5s", "scale", `who = "app"`, fmt.Sprint("to = ", size)))
		wantNone(t, screenOf(t, "analyze", "server.log"), "which is the default max.poll.interval.ms")

		saveLog(t, underLoad(15), fleet, scaleUp+eventAt("5m5s", "stall", `who = ["app-1", "app-2"]`, `for = "1h"`))
		wantAll(t, screenOf(t, "analyze", "server.log"), "slow processing")
		wantNone(t, screenOf(t, "analyze", "server.log"), "The newest members")
	}
}

func TestRepeatedRestartsAreListedBesidePollTimeouts(t *testing.T) {
	t.Chdir(t.TempDir())
	restarts := eventAt("6m", "restart", `who = "app-1"`, `down = "20s"`, `every = "3m"`, "times = 3")
	stalls := eventAt("18m", "stall", `who = "app-3"`, `for = "80s"`, `every = "90s"`, "times = 6")
	saveLog(t, underLoad(35), fleetOf("java", 4, "0s", false)+"\nconfig.max.poll.interval.ms = 60000", restarts+stalls)

	wantAll(t, screenOf(t, "analyze", "server.log"), "POLL TIMEOUT", "repeated restart")
	wantAll(t, screenOf(t, "analyze", "server.log", "--verbose"), "Restart: 3 members left")
}

// The member kept its session after the coordinator moved, so its expiry a minute later does not measure that timeout.
func TestATimeoutThatRestsOnAnAssumedFaultIsNotInferred(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	pauses := eventAt("5m", "pause", `who = "app-3"`, `for = "14s"`, `every = "4m"`, "times = 7")
	crash := eventAt("20m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "3m"`)
	saveLog(t, "brokers.count = 3\n"+underLoad(35), fleetOf("kafka-python-2.0", 4, "0s", false), pauses+crash)

	assumed, inferred, _ := strings.Cut(screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "Inferred:")

	wantAll(t, assumed, "session.timeout.ms=")
	wantNone(t, inferred, "session.timeout.ms=")
}

// The brokers refuse the canaries, so the group stays classic. A restart does not find a pod in CrashLoopBackOff.
func TestTheRollbackOfARefusedMigration(t *testing.T) {
	t.Chdir(t.TempDir())
	change := func(at, protocol string) string {
		return eventAt(at, "restart", `who = ["app-1", "app-2"]`, `down = "5s"`, `config.group.protocol = "`+protocol+`"`)
	}
	saveApp(t, "broker.group.consumer.migration.policy = \"disabled\"\n"+underLoad(20),
		fleetOf("java", 4, "8s", false)+"\npod.kind = \"statefulset\"", change("5m", "consumer")+change("15m", "classic"))

	linted := flatOutput("lint", "app.toml")
	wantAll(t, linted, "cannot join the running classic group")
	wantNone(t, linted, "cannot join the running consumer group")
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "(2 more warnings)")
}

// A cooperative Java consumer sends no heartbeats in a back-off that begins during a rebalance.
func TestTuneKeepsTheAssignorWhileABackOffOutlastsTheSession(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("spring", 4, "20s", false) + `
per-record = "8ms"
pod.kind = "deployment"
config = { max.poll.interval.ms = 60000, back-off = "90s", max-retries = 3 }`
	saveApp(t, underLoad(40), fleet, eventAt("5m", "fail-records", `who = "app"`, `for = "4m"`)+
		eventAt("20m", "crash-loop", `who = "app-2"`, `up = "70s"`, `down = "20s"`, `until = "32m"`))

	screen := flatOutput("tune", "app.toml")

	wantAll(t, screen, "FIX THE CAUSE", "back-off")
	wantNone(t, screen, "CooperativeStickyAssignor")
}

func TestEachRolloutOfRenamedMembersHasThatCause(t *testing.T) {
	t.Chdir(t.TempDir())
	const pods = "\npod.kind = \"deployment\"\nconfig.session.timeout.ms = 300000"
	for rollouts := range testenv.Scale(2, 4) {
		rollout := eventAt("10m", "rollout", `who = "app"`, `kind = "deployment"`, `every = "12m"`, fmt.Sprint("times = ", rollouts+1))
		saveLog(t, underLoad(65), fleetOf("librdkafka", 6, "5s", true)+pods, rollout)

		screen := screenOf(t, "analyze", "server.log")

		wantAll(t, screen, "Use a StatefulSet")
		wantNone(t, screen, "Speed up the assignor")
	}
}

func TestTheStatedCauseComesBeforeStandbyReplicas(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(30), fleetOf("streams", 3, "15s", false)+"\nconfig = { restore-time = \"90s\", persistent-state = false }",
		eventAt("10m", "kill", `who = "app-2"`, `every = "4m"`, "times = 3", `cause = "out-of-memory"`)+"[fleet.pod]\nkind = \"statefulset\"")

	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Fix Find what fills the memory")
}

// With the higher minimum, the scenario has no rebalance at all. Its next deployment would start the scaling again.
func TestAHigherMinimumIsNoCureForSlowCallbacks(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"25m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"150/s\" }]", fleetOf("kafka-python", 4, "6s", false)+`
per-record = "20ms"
on-assign = "12s"
pod.kind = "deployment"
config.max.poll.records = 100
autoscaler = { min = 2, max = 16, lag = 200, stabilization = "30s" }`, "")

	if fix := triedFix(t); fix != "shorten-callback" {
		t.Errorf("the option to try is %q", fix)
	}
	wantAll(t, screenOf(t, "run", "app.toml"), "enough lag to start the scaling again")
}

// A log does not show whether a Streams process closed or was killed, and a killed one cannot leave its group.
func TestDynamicMembershipIsNoCureForACrashLoop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("streams", 4, "25s", true) + `
config = { num.stream.threads = 2, session.timeout.ms = 120000, restore-time = "60s", persistent-state = false }
pod.kind = "statefulset"`
	saveLog(t, underLoad(50), fleet, eventAt("10m", "kill", `who = "app-3"`, `every = "4m"`, "times = 7"))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "dynamic, unless killed", "(not if killed)")
	assumed := screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--assume", "restart")
	wantAll(t, assumed, "not after an OOM kill")
	wantNone(t, assumed, "Try A")
}

// The pauses start the rebalance that the stall blocks, so their fix can beat every fix for the stall.
func TestRunShowsAnOptionThatBeatsTheOneToTry(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(45), fleetOf("java-2.8", 6, "0s", false)+"\nper-record = \"8ms\"",
		eventAt("4m", "pause", `who = "app-2"`, `for = "14s"`, `every = "4m"`, `until = "40m"`)+
			eventAt("19m", "stall", `who = "app-5"`, `for = "8m"`, `cause = "dependency"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "STUCK REBALANCE", "session.timeout.ms=45s", "for the pause")
}

func TestReproduceWarnsOfALongSessionWithoutStaticMembership(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(40), fleetOf("streams", 3, "25s", true)+`
config = { session.timeout.ms = 300000, num.stream.threads = 2, restore-time = "20s" }`, rolloutOf("deployment"))

	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"),
		"Remove group.instance.id", "Lower the session timeout to 45s too")
}

func TestLintRelaxesNoProbeForAnotherServicesOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	const relaxes = "--set fleet.app.pod.liveness.failures="
	fleet := fleetOf("java", 4, "0s", false) + "\npod = { kind = \"deployment\", liveness.poll-within = \"30s\" }"
	stall := eventAt("5m", "stall", `who = "app"`, `for = "4m"`)

	saveApp(t, underLoad(20), fleet, stall)
	wantAll(t, flatOutput("lint", "app.toml"), relaxes)

	saveApp(t, underLoad(20), fleet, stall+`cause = "dependency"`)
	screen := flatOutput("lint", "app.toml")
	wantAll(t, screen, "liveness-probe-too-strict", "repair the service")
	wantNone(t, screen, relaxes)

	saveApp(t, underLoad(20), fleet, eventAt("5m", "stall", `who = "app"`, `for = "100s"`, `cause = "dependency"`))
	wantAll(t, flatOutput("lint", "app.toml"), "relax the probe, because", relaxes)
}

func TestCooperativeRebalancingIsNotCreditedToOneFault(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 24 }]",
		fleetOf("sarama", 6, "2s", false)+"\non-assign = \"1s\"\npod.kind = \"deployment\"",
		eventAt("4m", "pause", `who = "app-3"`, `for = "14s"`, `every = "4m"`, "times = 6")+eventAt("17m30s", "kill", `who = "app-5"`))

	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "cooperative-sticky", "This softens each rebalance")
	wantNone(t, screen, "This is for the crash")
}

// After a broker crash, kafkajs abandons its member ID, and the group waits for that session.
func TestALongerSessionOfKafkajsComesWithItsRetries(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const longer = "--set fleet.app.config.session.timeout.ms="
	const head = `duration = "30m"
brokers.count = 3
topic = [{ name = "t", partitions = 12, rate = "6/s" }]`
	fleet := fleetOf("kafkajs", 4, "0s", false) + "\nper-record = \"15ms\""
	stalls := eventAt("4m", "stall", `who = "app-2"`, `for = "50s"`, `every = "4m"`, "times = 4")

	saveApp(t, head, fleet, stalls)
	wantAll(t, flatOutput("lint", "app.toml"), longer)
	wantNone(t, flatOutput("run", "app.toml"), "retries=10")

	saveApp(t, head, fleet, stalls+eventAt("21m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "60s"`))
	wantNone(t, flatOutput("lint", "app.toml"), longer)
	screen := flatOutput("run", "app.toml")
	wantAll(t, screen, "1m30s, retries=10", "--set-b fleet.app.config.retries=10")
	wantNone(t, screen, "HARMFUL")
}

// Streams stays a member when it closes, so a scenario needs no kill to express a missing LeaveGroup.
func TestAKilledStreamsInstanceNeedsStandbysNotClose(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, down := range []string{"70s", "2m", "5m"} {
		saveApp(t, underLoad(30), fleetOf("streams", 4, "10s", false)+"\nconfig = { restore-time = \"3m\", persistent-state = false }",
			eventAt("6m", "restart", `who = "app-3"`, "graceful = false", `down = "`+down+`"`))

		screen := flatOutput("run", "app.toml")
		wantAll(t, screen, "Tasks had to restore their state", "Fix Set num.standby.replicas")
		wantNone(t, screen, "CloseOptions")
	}
}

func TestTuneEndsAHangThatMakesJoinsTimeOut(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(40), fleetOf("java", 5, "0s", false)+"\nper-record = \"8ms\"\nconfig.max.poll.interval.ms = \"20m\"",
		eventAt("9m", "stall", `who = "app-1"`, `for = "2h"`)+eventAt("12m", "scale", `who = "app"`, "to = 6"))

	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "did not poll from 9m on", "joins timed out meanwhile")
	wantAll(t, flatOutput("tune", "app.toml"), "Try max.poll.interval.ms=")
}

func TestTheFirstScreenNamesTheOptionThatSkipsNoRecord(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(25), fleetOf("librdkafka", 6, "0s", false)+"\nconfig.group.protocol = \"consumer\"",
		eventAt("7m", "partitions", `topic = "t"`, "count = 24")+eventAt("15m", "drop", `who = ["app-2", "app-5"]`, `for = "100s"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "skipped", "auto.offset.reset=earliest")
}

func TestAFaultIsNoLongerThanTheRun(t *testing.T) {
	t.Chdir(t.TempDir())
	for verb, says := range map[string]string{"stall": "stopped polling", "pause": "was paused", "drop": "could not reach the coordinator"} {
		saveApp(t, underLoad(20), fleetOf("java", 4, "0s", false), eventAt("6m", verb, `who = "app-2"`, `for = "2h"`))

		screen := flatOutput("run", "app.toml", "--no-verify")
		wantAll(t, screen, says+" from 6m00s to the end of the run")
		wantNone(t, screen, "2h")
	}
}

// saveSlowRevokers saves a group whose revoke callback outlasts the grace period, and which a job joins for 40s at a time.
func saveSlowRevokers(t *testing.T) {
	t.Helper()
	saveApp(t, "duration = \"60m\"\ntopic = [{ name = \"t\", partitions = 16 }]",
		fleetOf("librdkafka", 4, "5s", false)+"\non-revoke = \"45s\"", rolloutOf("deployment")+`
[[fleet]]
name = "job"
group = "app"
client = "librdkafka"
topics = ["t"]
count = 1
start.at = "25m"
`+eventAt("25m40s", "stop", `who = "job"`, `every = "10m"`, "times = 3")+eventAt("35m", "start", `who = "job"`, `every = "10m"`, "times = 2"))
}

func TestAStuckHeadlineCountsEveryStandstill(t *testing.T) {
	t.Chdir(t.TempDir())
	saveSlowRevokers(t)

	screen := screenOf(t, "run", "app.toml", "--no-verify")
	match := regexp.MustCompile(`consumed nothing for (\S+) in all \(stuck (\d+) times`).FindStringSubmatch(screen)
	if match == nil {
		t.Fatal(screen)
	}
	total, _ := time.ParseDuration(match[1])
	times, _ := strconv.Atoi(match[2])
	if total < time.Duration(times)*45*time.Second {
		t.Errorf("each wait stops the group for one callback: %s", screen)
	}
}

func TestTheLongestSafeSessionEvictsNoHealthyMember(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveSlowRevokers(t)
	with := func(session string) string {
		return flatOutput("run", "app.toml", "--no-verify", "--set", "session.timeout.ms="+session)
	}

	screen := screenOf(t, "tune", "app.toml")
	match := regexp.MustCompile(`session.timeout.ms \S+ \S+ to (\S+)`).FindStringSubmatch(screen)
	if match == nil {
		t.Fatal(screen)
	}
	wantAll(t, with(match[1]), " 0 healthy evictions")
	wantNone(t, with("5m"), " 0 healthy evictions")
}

// With a longer session, the probe kills the stalled pods before they expire, so they no longer count as healthy.
func TestAProbesKillIsNoCureForAnEviction(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 18, rate = \"90/s\" }]", fleetOf("java", 6, "jvm-half-cpu", false)+`
per-record = "10ms"
pod = { kind = "deployment", grace = "10s", liveness = { initial-delay = "20s", poll-within = "20s" } }`,
		eventAt("8m", "stall", `who = "app"`, `for = "80s"`, `every = "100s"`, "times = 3", `cause = "dependency"`))

	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "failureThreshold")
	wantNone(t, screen, "session.timeout.ms=")
}

func TestAnOptionThatNeedsAStatefulSetSaysSo(t *testing.T) {
	t.Chdir(t.TempDir())
	for kind, title := range map[string]string{"deployment": ") a StatefulSet with volumes", "statefulset": ") persistent state"} {
		saveApp(t, "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 12 }]", fleetOf("streams", 3, "10s", true)+`
config = { session.timeout.ms = "4m", restore-time = "2m", persistent-state = false }`, rolloutOf(kind))
		wantAll(t, flatOutput("run", "app.toml", "--verbose"), title)
	}
}

func TestTheBatchesOfConnectTasksHaveALimit(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "10m"
topic = [{ name = "s3", partitions = 6 }, { name = "logs", partitions = 12, rate = "12/s" }]
fleet = [
  { name = "worker", client = "connect", count = 3, topics = ["s3"], start.every = "500ms" },
  { name = "sink", tasks-of = "s3", topics = ["logs"], per-record = "1ms" },
]`)
	wantAll(t, flatOutput("tune", "app.toml", "--verbose"), "Longest batch survived 4m50s")
}

func TestRunAndTuneKeepStatefulMembersThatRestartSlowly(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"45m\"\ntopic = [{ name = \"t\", partitions = 16 }]",
		fleetOf("streams", 4, "70s", true)+"\nconfig = { num.stream.threads = 2, restore-time = \"90s\" }", rolloutOf("statefulset"))

	for _, command := range []string{"run", "tune"} {
		screen := screenOf(t, command, "app.toml")
		wantAll(t, screen, "session.timeout.ms=")
		wantNone(t, screen, "Remove group.instance.id")
	}
}

func TestLintPrintsNoLongerGraceForASlowCallbackUnderAnAutoscaler(t *testing.T) {
	t.Chdir(t.TempDir())
	const longer = "--set fleet.app.pod.grace="
	fleet := fleetOf("franz-go", 4, "3s", false) + `
per-record = "15ms"
on-revoke = "20s"
pod = { kind = "deployment", grace = "10s" }`

	saveApp(t, underLoad(10), fleet, eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`))
	wantAll(t, flatOutput("lint", "app.toml"), longer)

	saveLog(t, underLoad(10), fleet+"\nautoscaler = { min = 3, max = 12, lag = 300, stabilization = \"30s\" }", "")
	screen := flatOutput("lint", "app.toml")
	wantAll(t, screen, "Fix: move slow work out of the rebalance callbacks")
	wantNone(t, screen, longer)
	wantAll(t, flatOutput("analyze", "server.log"), "autoscaler")
}
