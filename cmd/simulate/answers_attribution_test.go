package main

import (
	"fmt"
	"regexp"
	"testing"

	"simulate/internal/testenv"
)

// These clients join in the background, and take their partitions only in the next poll.
func TestPartitionsThatABusyMemberNeverTakesAreChargedToItsBatch(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ client, batch string }{{"kafka-python", "100s"}, {"kafka-python", "400s"}, {"librdkafka", "400s"}} {
		save(t, "app.toml", fmt.Sprintf(`duration = "30m"
topic = [{ name = "t", partitions = 6, rate = "30/s" }, { name = "reports", partitions = 4, rate = "2/s" }]
fleet = [
  { name = "api", group = "app", topics = ["t"], count = 3, boot = "jvm" },
  { name = "export", group = "app", topics = ["reports"], count = 2, client = %q, processing = %q },
]`, c.client, c.batch))

		screen := screenOf(t, "explain", "app.toml")

		wantAll(t, screen, "partition-min slow batch (export-", "startup 1 0 <0.1")
		wantNone(t, screen, "Start the consumers together")
	}
}

func TestASeparateGroupDoesNotCureABatchThatExpiresSessions(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "30m"
topic = [{ name = "t", partitions = 6, rate = "30/s" }, { name = "reports", partitions = 4, rate = "2/s" }]
event = [{ at = "15m", do = "rollout", who = "api", kind = "deployment" }]
fleet = [
  { name = "api", group = "app", topics = ["t"], count = 6, boot = "jvm", pod = {} },
  { name = "export", group = "app", topics = ["reports"], count = 2, client = "kafka-python", processing = "100s" },
]`)
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Fix Process records faster")
}

func TestAVolumeIsAdvisedOnlyForStateThatIsNotPersistent(t *testing.T) {
	t.Chdir(t.TempDir())
	for persistent, check := range map[string]func(*testing.T, string, ...string){"true": wantNone, "false": wantAll} {
		saveApp(t, underLoad(30), fleetOf("streams", 4, "0s", false)+"\nconfig.restore-time = \"90s\"\nconfig.persistent-state = "+persistent,
			eventAt("8m", "restart", `who = "app-2"`, "graceful = false", `down = "3m"`))

		screen := screenOf(t, "run", "app.toml", "--no-verify", "--verbose")

		check(t, screen, "on a persistent volume")
		wantAll(t, screen, "Set num.standby.replicas")
	}
}

// A later restart is refused less often, because fewer of the kubelet's retries fit into the old session.
func TestAChangeThatLeavesMostFatalErrorsDoesNotHelp(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), fleetOf("librdkafka", 4, "0s", true)+withKIP848+"\npod.kind = \"statefulset\"",
		eventAt("7m", "restart", `who = "app-2"`, "graceful = false", `down = "5s"`))

	screen := flatOutput("sweep", "app.toml", "--param", "event.1.down=5s,20s,50s", "--replications", "3", "-q")

	if !regexp.MustCompile(`baseline 20s [\d. ]+ no gain 50s [\d. ]+ helps`).MatchString(screen) {
		t.Error(screen)
	}
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "keeps its group.instance.id until its session expires")
}

func TestCheckNamesTheFaultDuringALagWithoutARebalance(t *testing.T) {
	t.Chdir(t.TempDir())
	const limit = "[[expect]]\nthat = \"max_lag(app) < 4000\"\n"
	laterStall := eventAt("22m", "stall", `who = "app-3"`, `for = "20s"`)
	for fault, event := range map[string]string{
		"coordinator failover": eventAt("8m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "5m"`),
		"stall (app-2)":        eventAt("8m", "stall", `who = "app-2"`, `for = "4m"`),
	} {
		saveApp(t, underLoad(30)+"\nbrokers = { count = 3, load = \"90s\" }", fleetOf("java", 4, "0s", false)+withKIP848, event+laterStall+limit)

		screen := flatOutput("check", "app.toml")

		wantAll(t, screen, "no rebalance was in progress", "during "+fault)
		wantNone(t, screen, "Check the load")
	}
}

func TestASeparateGroupComesFirstForABatchThatOnlyBlocksOthers(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "40m"
topic = [{ name = "t", partitions = 12, rate = "80/s" }, { name = "reports", partitions = 1 }]
event = [{ at = "15m", do = "rollout", who = "api", kind = "deployment" }]
fleet = [
  { name = "api", group = "app", client = "spring", topics = ["t"], count = 4, boot = "spring-boot", pod = {} },
  { name = "export", group = "app", topics = ["reports"], count = 1, poll-timeout = "10s", processing = "2m" },
]`)
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Fix Use a separate group")
}

// Both faults expire all five sessions, but the group stays empty after the stall.
func TestTheTimeWithoutMembersRanksLoggedFaults(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, stall := range []string{"70s", "3m"} {
		saveLog(t, "kafka = \"3\"\nbrokers.count = 3\n"+lightLoad(35), fleetOf("kafkajs", 5, "0s", false),
			eventAt("8m", "stall", `who = "app"`, fmt.Sprintf("for = %q", stall))+
				eventAt("22m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "2m"`))

		wantAll(t, screenOf(t, "analyze", "server.log"), "and was empty for", "2 coordinator move")
		wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "Also: coordinator move")
	}
}

func TestEveryCommandSeesAProbeLoopAlike(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "45m"
topic = [{ name = "media", partitions = 8, rate = "6/s", backlog = 12000 }]
expect = [{ that = "probe_restarts(thumbs) == 0" }]
[[fleet]]
name = "thumbs"
client = "spring"
topics = ["media"]
count = 3
start.every = "500ms"
per-record = "250ms"
boot = "spring-boot"
pod = { kind = "deployment", liveness = { initial-delay = "30s", poll-within = "60s" } }
autoscaler = { min = 3, max = 8, lag = 1000 }
config.auto.offset.reset = "earliest"`)
	log, _ := simulate("run", "app.toml", "--no-verify", "--format", "broker-log")
	save(t, "server.log", log)

	restarts := regexp.MustCompile(`got (\d+)`).FindStringSubmatch(flatOutput("check", "app.toml"))[1]

	wantAll(t, flatOutput("run", "app.toml", "--no-verify"), "restarted consumers of thumbs "+restarts+" times")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "like a deployment", "Fix Find why the process died")
}

func TestTheHeadlineTellsOneMembersDelayFromTheRebalance(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "20m"
topic = [{ name = "docs", partitions = 24, rate = "100/s" }]
event = [{ at = "10m", do = "scale", who = "app", to = 6 }]
[[fleet]]
name = "app"
client = "spring"
topics = ["docs"]
count = 4
start.every = "100ms"
per-record = "10ms"
on-revoke = "50s"
config.group.protocol = "consumer"`)

	screen := screenOf(t, "run", "app.toml", "--no-verify")

	if !regexp.MustCompile(`app waited \w+ for one member in a \w+ rebalance`).MatchString(screen) {
		t.Error(screen)
	}
}

func TestADeletedGroupIsNoCoordinatorOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "kafka = \"3\"\n"+underLoad(20), fleetOf("java", 2, "0s", false),
		eventAt("5m", "stop", `who = "app"`)+eventAt("8m", "delete-group", `group = "app"`))

	screen := screenOf(t, "run", "app.toml", "--no-verify")

	wantAll(t, screen, "Dead (deleted) 12m")
	wantNone(t, screen, "no coordinator")
}
