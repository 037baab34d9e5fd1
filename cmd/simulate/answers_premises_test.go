package main

import (
	"fmt"
	"os"
	"regexp"
	"testing"

	"simulate/internal/testenv"
)

const lightTraffic = "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 18, rate = \"30/s\" }]"

// A restart ends a scripted stall, although the service that it stands for would still be down.
func TestARestartDoesNotRepairAnotherService(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const omits, cannot = "a restarted process would wait for it too", "cannot repair another service"
	fleet := fleetOf("spring", 4, "5s", false)
	probe := "\npod = { kind = \"deployment\", liveness = { poll-within = \"60s\" } }"
	outage := eventAt("10m", "stall", `who = "app"`, `for = "4m"`, `cause = "dependency"`)
	saveApp(t, lightTraffic, fleet+probe, outage)
	wantAll(t, screenOf(t, "run", "app.toml"), omits, cannot)
	saveApp(t, lightTraffic, fleet, outage)
	wantNone(t, screenOf(t, "run", "app.toml"), omits, cannot)
	saveApp(t, lightTraffic, fleet+probe, eventAt("10m", "stall", `who = "app"`, `for = "4m"`))
	wantNone(t, screenOf(t, "run", "app.toml"), omits, cannot)
}

func TestACauseWithoutDowntimeIsNotChargedWithThatOfAnother(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("spring", 6, "5s", true) + "\nper-record = \"15ms\"\nconfig = { \"session.timeout.ms\" = \"4m\", back-off = \"6m\" }"
	saveApp(t, lightTraffic, fleet,
		eventAt("3m", "scale", `who = "app"`, "to = 4")+eventAt("12m", "fail-records", `who = "app-2"`, `for = "2m"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "POLL TIMEOUT", "(0 from this cause, plus")
}

// Cooperative rebalancing lets the other members consume, so it needs members that do not time out.
func TestNoCooperativeAdviceIfAllMembersKeepTimingOut(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "seed = 99000156\nduration = \"368s\"\ntopic = [{ name = \"t\", partitions = 15, rate = \"40/s\" }]",
		fleetOf("java", 5, "0s", false)+"\nper-record = \"218ms\"\nconfig.max.poll.interval.ms = 60000", "")
	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "STUCK REBALANCE", "Lower max.poll.records")
	wantNone(t, screen, "CooperativeStickyAssignor")
}

// The coordinator does not log the new ID of a static member, only the failed write of that ID's timer.
func TestSlowWritesAreFoundBesideAStaticRollout(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	errorLines, withErrors := regexp.MustCompile(`.* ERROR .*\n`), 0
	for size := 3; size <= 9; size++ {
		fleet := fleetOf("java", size, "15s", true) + "\nconfig.\"session.timeout.ms\" = \"30s\"\n" +
			`pod = { kind = "statefulset", scheduling = { min = "20s", max = "35s" } }`
		saveLog(t, lightTraffic, fleet, eventAt("5m", "rollout", `who = "app"`, `kind = "statefulset"`)+
			eventAt("16m", "slow-append", `append = "7s"`, `for = "3m"`)+
			eventAt("16m30s", "scale", `who = "app"`, fmt.Sprint("to = ", size+1)))
		log, err := os.ReadFile("server.log")
		if err != nil {
			t.Fatal(err)
		}
		if errorLines.Match(log) { // that depends on when the new member joins
			withErrors++
			wantAll(t, screenOf(t, "analyze", "server.log"), "BROKER ERROR")
		}

		// Without those lines, the members that the rollout lost prove nothing about the later wait.
		save(t, "info.log", errorLines.ReplaceAllString(string(log), ""))
		wantAll(t, screenOf(t, "analyze", "info.log"), "slow offset commits")
	}
	if withErrors == 0 {
		t.Error("no log has a failed write")
	}
}

// In one of the first jittered runs, the probe delays the new pod until the stall is over.
func TestOneRunWithoutTheIncidentDoesNotDecideAnEffect(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "35m"
topic = [{ name = "ship", partitions = 12, rate = "90/s" }]
event = [
  { at = "6m", do = "stall", who = "shipping-2", for = "9m" },
  { at = "7m", do = "scale", who = "shipping", to = 5 },
  { at = "22m", do = "rollout", who = "shipping", kind = "deployment" },
]
[[fleet]]
name = "shipping"
client = "spring"
topics = ["ship"]
count = 4
start.every = "500ms"
per-record = "10ms"
boot = { min = "20s", max = "42s" }
pod = { kind = "deployment", readiness = "none", liveness = { initial-delay = "10s" } }`)
	wantAll(t, screenOf(t, "run", "app.toml"), "Try B", "partition.assignment.strategy=cooperative-sticky")
}

func TestAShorterSessionIsNoCureForACrashLoop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "50m"
topic = [{ name = "trades", partitions = 12, rate = "300/s" }]
event = [
  { at = "5m", do = "kill", who = "risk-2", every = "150s", times = 5 },
  { at = "32m", do = "pause", who = "risk-4", for = "70s" },
]
[[fleet]]
name = "risk"
client = "streams"
static = true
topics = ["trades"]
count = 4
start.every = "500ms"
per-record = "2ms"
boot = "12s"
config.restore-time = "2m"
pod.kind = "statefulset"`)
	saveLogOfApp(t)
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "out.toml"), "crash loop", "If so, find why the process died")
}

func TestDynamicMembershipStatesWhatStreamsNeeds(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const need = "Streams must also leave"
	saveLog(t, lightTraffic, fleetOf("streams", 4, "5s", true)+"\nconfig.\"session.timeout.ms\" = \"3m\"", rolloutOf("deployment"))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "out.toml"), "dynamic membership", need)
	wantNone(t, screenOf(t, "reproduce", "server.log", "-o", "java.toml", "--client", "java"), need)
}

func TestAFasterRefreshSaysWhatEndsTheSkipping(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, lightTraffic, fleetOf("java", 4, "0s", false), eventAt("10m30s", "partitions", `topic = "t"`, "count = 24"))
	wantAll(t, screenOf(t, "run", "app.toml", "--verbose"), "It still skips records, unless you also start new partitions at the earliest")
}

func TestUnlimitedBatchesGetALimitToTry(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, backlog := range []int{2400, 8000} {
		head := fmt.Sprintf("duration = \"15m\"\ntopic = [{ name = \"t\", partitions = 8, rate = \"30/s\", backlog = %d }]", backlog)
		saveApp(t, head, fleetOf("aiokafka", 4, "0s", false)+"\nper-record = \"40ms\"\nconfig.auto.offset.reset = \"earliest\"", "")
		wantAll(t, screenOf(t, "run", "app.toml"), "Try ", "--set-b fleet.app.config.max.poll.records=")
	}
}

func TestALongerGracePeriodNamesTheTimeoutOfSpring(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"12m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"20/s\", backlog = 15000 }]",
		fleetOf("spring", 6, "15s", false)+"\nper-record = \"150ms\"\nconfig.auto.offset.reset = \"earliest\"\npod.kind = \"deployment\"",
		eventAt("4m", "rollout", `who = "app"`, `kind = "deployment"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "out.toml"), "terminationGracePeriodSeconds", "shutdownTimeout")
}

// A killed process and one that closes without LeaveGroup leave the same broker log.
func TestAdviceToLeaveOnExitSaysThatAKilledProcessCannot(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	clientID := regexp.MustCompile(`(app-\d)-([0-9a-f]{8})`)
	for client, suffix := range map[string]string{"java": "", "streams": "-StreamThread-1-consumer"} {
		for _, event := range []string{
			eventAt("10m", "restart", `who = "app-2"`, `down = "10s"`, "graceful = false"),
			eventAt("10m", "rolling-restart", `who = "app"`, `down = "10s"`, `gap = "1m"`, "graceful = false"),
		} {
			saveLog(t, lightTraffic, fleetOf(client, 4, "0s", false), event)
			log, err := os.ReadFile("server.log")
			if err != nil {
				t.Fatal(err)
			}
			save(t, "named.log", clientID.ReplaceAllString(string(log), "${1}"+suffix+"-${2}"))
			wantAll(t, screenOf(t, "analyze", "named.log"), "help after an OOM kill")
			if client == "streams" {
				wantAll(t, screenOf(t, "reproduce", "named.log", "-o", t.TempDir()+"/out.toml"), "help after an OOM kill")
			}
		}
	}
}

// Kafka 3 logs no slow write. The members commit before they rejoin or close, so the log shows only their loss.
func TestSlowWritesDuringADeploymentAreACandidate(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "java-2.8"} {
		for _, size := range testenv.Sample([]int{5, 3, 8}) {
			saveLog(t, "kafka = \"3\"\n"+lightTraffic, fleetOf(client, size, "0s", false)+"\nper-record = \"10ms\"",
				eventAt("8m", "slow-append", `append = "7s"`, `for = "3m"`)+
					eventAt("8m30s", "rolling-restart", `who = "app"`, `down = "8s"`, `gap = "30s"`))
			wantAll(t, screenOf(t, "analyze", "server.log"), "slow offset commits")
			wantAll(t, screenOf(t, "reproduce", "server.log", "-o", t.TempDir()+"/out.toml"), "slow offset commits")
		}
	}
}

// With the first seed, one rebalance of the startup takes 4s.
func TestABriefWaitDoesNotHideRepeatedRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, seed := range testenv.Sample([]int{1, 2, 3, 4, 5, 6}) {
		save(t, "app.toml", fmt.Sprintf(`seed = %d
duration = "40m"
topic = [{ name = "search", partitions = 24, rate = "240/s" }]
event = [{ at = "6m", do = "pause", who = "any(search)", for = "25s", every = "8m", times = 4 }]
[[fleet]]
name = "search"
client = "spring"
topics = ["search"]
count = 6
start.every = "1s"
per-record = "8ms"
boot = "spring-boot-half-cpu"
pod = { kind = "deployment", liveness = { period = "5s", failures = 2, initial-delay = "40s" } }`, seed))
		saveLogOfApp(t)
		wantAll(t, screenOf(t, "reproduce", "server.log", "-o", t.TempDir()+"/out.toml"), "repeated restarts", "liveness probe")
	}
}

// Cooperative members consume during the long rebalance, but the rollout kills them before they can commit.
func TestRecordsThatAreDeliveredAgainAreNoGain(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, size := range testenv.Sample([]int{8, 7, 10}) {
		saveApp(t, "duration = \"35m\"\ntopic = [{ name = \"t\", partitions = 32, rate = \"400/s\" }]",
			fleetOf("java-3.9", size, "5s", false)+"\nper-record = \"5ms\"\npod.kind = \"statefulset\"\nconfig.max.poll.interval.ms = 600000",
			eventAt("9m", "stall", `who = "app-2"`, `for = "20m"`)+eventAt("10m", "rollout", `who = "app"`, `kind = "statefulset"`))
		screen := screenOf(t, "run", "app.toml")
		if !regexp.MustCompile(`cooperative-sticky [\d. ]+ no gain`).MatchString(screen) {
			t.Errorf("want no gain for cooperative-sticky in\n%s", screen)
		}
		wantAll(t, screen, "Nearly all records that it consumes sooner are delivered again")
		wantNone(t, screen, "CooperativeStickyAssignor")
	}
}

// The consumers close already. Their last commits wait for the brokers, so some never send LeaveGroup.
func TestFailedWritesDuringADeploymentNeedNoConsumerFix(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "25m"
brokers.count = 3
topic = [{ name = "ledger", partitions = 24, rate = "200/s" }]
event = [
  { at = "7m", do = "slow-append", append = "7s", for = "4m" },
  { at = "7m30s", do = "rolling-restart", who = "ledger", down = "8s", gap = "25s" },
]
fleet = [{ name = "ledger", client = "java-3.9", topics = ["ledger"], count = 6, start.every = "400ms", per-record = "5ms" }]`)
	saveLogOfApp(t)
	screen := screenOf(t, "reproduce", "server.log", "-o", "out.toml")
	wantAll(t, screen, "Fix the brokers")
	wantNone(t, screen, "Try A", "rule out slow offset commits")
}

func TestReproduceStatesTheCallbackThatItAssumes(t *testing.T) {
	t.Chdir(t.TempDir())
	events := eventAt("4m", "scale", `who = "app"`, "to = 6") + eventAt("10m", "scale", `who = "app"`, "to = 9")
	const fleet = "count = 3\nconfig.partition.assignment.strategy = \"cooperative-sticky\""

	saveLog(t, underLoad(20), fleet+"\non-revoke = \"20s\"", events)
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "slow.toml"), "on-revoke=2")
	wantNone(t, flatOutput("reproduce", "server.log"), "instant")

	saveLog(t, underLoad(20), fleet, events)
	wantNone(t, flatOutput("reproduce", "server.log", "-o", "quick.toml"), "on-revoke")
}

func TestAFixForADeploymentIsNotChargedWithAnotherEviction(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "35m"
topic = [{ name = "stock", partitions = 16, rate = "160/s" }]
event = [
  { at = "7m", do = "rollout", who = "stock", kind = "statefulset" },
  { at = "24m", do = "restart", who = "stock-2", graceful = false, down = "4m" },
]
[[fleet]]
name = "stock"
topics = ["stock"]
start.every = "500ms"
per-record = "5ms"
pod.kind = "statefulset"
config.session.timeout.ms = 30000
`+fleetOf("java", 4, "55s", true))
	saveLogOfApp(t)

	screen := flatOutput("reproduce", "server.log", "-o", "incident.toml")

	wantAll(t, screen, "dynamic membership", "If deployment")
	wantNone(t, screen, "evictions remain")
}
