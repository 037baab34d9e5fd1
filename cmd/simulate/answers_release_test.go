package main

import (
	"testing"

	"simulate/internal/testenv"
)

// pollRelease returns a rollout that sets max.poll.interval.ms.
func pollRelease(at, interval string) string {
	return eventAt(at, "rollout", `who = "app"`, `kind = "deployment"`, "config.max.poll.interval.ms = "+interval)
}

// kafka-python gives no reason for its poll timeouts. The rollback's rebalances wait for the last long batches.
func TestALoopOfLeavesOutranksTheSlowRebalancesOfItsRollback(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, `duration = "28m"
topic = [{ name = "t", partitions = 12, rate = "40/s" }]`, fleetOf("kafka-python", 4, "3s", false)+`
per-record = "60ms"
config.enable.auto.commit = false`,
		eventAt("5m", "rolling-restart", `who = "app"`, "batch = 4", `down = "2m"`, "config.max.poll.interval.ms = 20000")+
			eventAt("16m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "10s"`, "config.max.poll.interval.ms = 300000"))

	wantAll(t, screenOf(t, "analyze", "server.log"), "FREQUENT REBALANCES", "as after a poll timeout of that length")
}

// The rollback changes the poll interval again, so no run with one interval fits the log.
func TestReproduceKeepsTheFixForPollTimeoutsThatItCannotFit(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, `duration = "28m"
topic = [{ name = "t", partitions = 8, rate = "40/s" }]`, fleetOf("kafka-python", 4, "20s", false)+`
per-record = "80ms"
pod = { kind = "deployment", readiness = "none" }`, pollRelease("5m", "20000")+pollRelease("16m", "300000"))

	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")

	wantAll(t, screen, "as after a poll timeout", "Fix If it was slow processing")
	wantNone(t, screen, "liveness probe")
}

func TestTheFirstFixUndoesAChangeThatTightenedTheLimit(t *testing.T) {
	for _, c := range []struct{ change, event, fix string }{
		{"max.poll.interval.ms = 20000", "stall", "Fix Set max.poll.interval.ms back to 5m"},
		{"session.timeout.ms = 10000", "pause", "Fix Set session.timeout.ms back to 45s"},
		{"session.timeout.ms = 10000\nconfig.max.poll.interval.ms = 20000", "pause", "back to 45s, and max.poll.interval.ms back to 5m"},
	} {
		t.Chdir(t.TempDir())
		saveApp(t, underLoad(15), fleetOf("java", 3, "0s", false),
			eventAt("2m", "rolling-restart", `who = "app"`, `down = "2s"`, `gap = "10s"`, "config."+c.change)+
				eventAt("8m", c.event, `who = "app-1"`, `for = "30s"`))

		screen := screenOf(t, "run", "app.toml")

		wantAll(t, screen, c.fix)
	}
}

// The batches take as long before the release, but evict no one then.
func TestAReleaseThatCausesALoopOfPollTimeouts(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, `duration = "28m"
topic = [{ name = "t", partitions = 12, rate = "90/s", backlog = 100000 }]`, fleetOf("java", 6, "8s", false)+`
per-record = "50ms"
pod.kind = "deployment"
config = { auto.offset.reset = "earliest", enable.auto.commit = false }`, pollRelease("4m", "20000")+pollRelease("15m", "300000"))

	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "The rollout at 4m00s had changed", "until the rollback at 15m00s",
		"max.poll.interval.ms back to 5m")
	wantAll(t, screenOf(t, "analyze", "server.log"), "POLL TIMEOUT: app lost a member that stopped polling")
}

// librdkafka accepts a heartbeat interval above its session timeout. Restoring only the timeout leaves the evictions.
func TestAReleaseThatSwapsHeartbeatIntervalAndSessionTimeout(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, `duration = "15m"
topic = [{ name = "t", partitions = 12, rate = "30/min" }]`, fleetOf("librdkafka", 4, "4s", false)+`
pod.kind = "deployment"
config = { session.timeout.ms = "30s", heartbeat.interval.ms = "10s" }`,
		eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`,
			`config = { session.timeout.ms = "10s", heartbeat.interval.ms = "30s" }`))
	const undo = "Set session.timeout.ms back to 30s, and heartbeat.interval.ms back to 10s"

	wantAll(t, screenOf(t, "run", "app.toml"), "It had also changed heartbeat.interval.ms from 10s to 30s", undo)
	wantAll(t, screenOf(t, "tune", "app.toml"), undo, "KIP-848 Not for this cause")
	wantAll(t, screenOf(t, "lint", "app.toml"), "can expire between two heartbeats")
	wantAll(t, screenOf(t, "analyze", "server.log"), "unless their heartbeat interval exceeds their session timeout")
}

// aiokafka's rebalance timeout is its session timeout, so its members miss rebalances before a session can expire.
func TestAReleaseThatOnlyRaisesTheHeartbeatInterval(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(11), fleetOf("aiokafka", 4, "4s", false)+"\npod.kind = \"deployment\"",
		eventAt("4m", "rollout", `who = "app"`, `kind = "deployment"`, `config.heartbeat.interval.ms = "15s"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "Fix Set heartbeat_interval_ms back to 3s")
	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "FIX THE CAUSE", "undo the event's change")
	wantNone(t, screen, "--apply")
}

func TestAConsumerThatExpiresTwiceIsNoDeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	hang := func(at, who string) string { return eventAt(at, "stall", `who = "`+who+`"`, `for = "1h"`) }
	saveLog(t, underLoad(22), fleetOf("sarama", 4, "3s", false)+"\npod.liveness.poll-within = \"60s\"",
		hang("300s", "app-2")+hang("450s", "app-4")+hang("600s", "app-1")+hang("750s", "app-2"))

	screen := screenOf(t, "analyze", "server.log")

	wantAll(t, screen, "EVICTION", "restart without LeaveGroup")
	wantNone(t, screen, "once each")
}

func TestTheOptionToTryUndoesAHarmfulRelease(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range testenv.Sample([]string{"java", "kafka-python", "spring"}) {
		release := eventAt("5m", "rolling-restart", `who = "app"`, "batch = 4", `down = "70s"`, "config.max.poll.interval.ms = 30000")
		saveApp(t, "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 8, rate = \"30/s\" }]",
			fleetOf(client, 4, "0s", false)+"\nper-record = \"100ms\"", release)

		if fix := triedFix(t); fix != "undo-change" {
			t.Errorf("%s: the option to try is %q", client, fix)
		}
	}
}

// Batches of 4s to 16s outlast the poll interval of a release, until its rollback.
func TestEveryCommandRestoresATooShortPollInterval(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, `duration = "30m"
topic = [{ name = "t", partitions = 12, rate = "40/s" }]`, fleetOf("java", 4, "15s", false)+`
per-record = "20ms"
processing = { min = "4s", max = "16s" }
pod.kind = "deployment"
config.enable.auto.commit = false`, pollRelease("8m", "10000")+pollRelease("18m", "300000"))

	tuned := screenOf(t, "tune", "app.toml")
	wantAll(t, tuned, "Try undo the event's change")
	wantNone(t, tuned, "Recommended", "max.poll.records=")
	reproduced := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, reproduced, "A) max.poll.interval.ms=")
	wantNone(t, reproduced, "No tested change helps")
}
