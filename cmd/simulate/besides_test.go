package main

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"simulate/internal/testenv"
)

const threeBrokers = "\nbrokers.count = 3"

func coordinatorRestartAt(at string) string {
	return eventAt(at, "broker-restart", `broker = "coordinator(app)"`, `down = "30s"`)
}

func rollingRestartAt(at string) string {
	return eventAt(at, "rolling-restart", `who = "app"`, `down = "8s"`, `gap = "15s"`)
}

// A harmless event must not turn "these logs cannot tell" into an all-clear.
func TestABrokerRestartDoesNotClearAConsumerGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](2, 8) {
		r := rand.New(rand.NewPCG(seed, 64))
		change := []string{eventAt("5m", "scale", `who = "app"`, "to = 9"), rollingRestartAt("5m")}[seed%2]
		fleet := fleetOf([]string{"java", "librdkafka", "franz-go"}[r.IntN(3)], 3+r.IntN(4), "0s", false) + withKIP848
		saveLog(t, halfHour+threeBrokers, fleet, change+coordinatorRestartAt(fmt.Sprintf("%dm", 9+r.IntN(3))))
		wantAll(t, screenOf(t, "analyze", "server.log"), "INCONCLUSIVE")
	}
}

func TestARolloutDoesNotHideAddedPartitions(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](2, 8) {
		r := rand.New(rand.NewPCG(seed, 65))
		fleet := fleetOf([]string{"java", "kafka-python"}[seed%2], 4+r.IntN(3), "0s", false)
		saveLog(t, halfHour, fleet, rollingRestartAt("5m")+eventAt(fmt.Sprintf("%ds", 450+r.IntN(60)), "partitions", `topic = "t"`, "count = 36"))
		wantAll(t, screenOf(t, "analyze", "server.log"), "looks like a deployment", "If partitions were added")
		wantAll(t, flatOutput("reproduce", "server.log", "-o", t.TempDir()+"/r.toml"), "If partitions were added")

		saveLog(t, halfHour, fleet, rollingRestartAt("5m"))
		wantNone(t, screenOf(t, "analyze", "server.log"), "partitions were added")
	}
}

// Startup, a restart and one rejoin at a new coordinator are three joins, but no flapping.
func TestABrokerRestartDuringARolloutIsRoutine(t *testing.T) {
	t.Chdir(t.TempDir())
	for second := 325; second < testenv.Scale(335, 365); second += 4 {
		saveLog(t, halfHour+threeBrokers, fleetOf("kafka-go", 6, "0s", false), rollingRestartAt("5m")+coordinatorRestartAt(fmt.Sprintf("%ds", second)))
		wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "flapping", "compacted")
	}
}

func TestARolledBackAssignorChangeIsACandidate(t *testing.T) {
	t.Chdir(t.TempDir())
	restart := func(at, assignor string) string {
		return eventAt(at, "rolling-restart", `who = ["app-1", "app-2", "app-3"]`, `down = "8s"`, `gap = "15s"`,
			fmt.Sprintf("config.partition.assignment.strategy = %q", assignor))
	}
	saveLog(t, halfHour, fleetOf("librdkafka", 6, "0s", false), restart("5m", "cooperative-sticky")+restart("9m", "range"))
	wantAll(t, screenOf(t, "analyze", "server.log"), "INCONSISTENT_GROUP_PROTOCOL")
}

// Members that take turns to restart change the group's size as often as an autoscaler does, but they are not the newest.
func TestSmallStepsOfAnAutoscalerAreNoRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](2, 8) {
		r := rand.New(rand.NewPCG(seed, 67))
		var steps, restarts string
		for i := range 10 {
			up, down := 120+160*i, 120+160*i+40+r.IntN(15)
			steps += eventAt(fmt.Sprintf("%ds", up), "scale", `who = "app"`, fmt.Sprint("to = ", 6+i%3/2)) +
				eventAt(fmt.Sprintf("%ds", down), "scale", `who = "app"`, "to = 5")
			restarts += eventAt(fmt.Sprintf("%ds", up), "restart", fmt.Sprintf(`who = ["app-%d", "app-%d"]`, 1+i%3, 4+i%2), "graceful = true", `down = "45s"`)
		}
		fleet := fleetOf([]string{"librdkafka", "java"}[seed%2], 5, "0s", false)
		saveLog(t, halfHour, fleet, steps)
		wantAll(t, screenOf(t, "analyze", "server.log"), "as under an autoscaler")
		saveLog(t, halfHour, fleet, restarts)
		wantNone(t, screenOf(t, "analyze", "server.log"), "as under an autoscaler")
	}
}

func TestAShortWaitIsNoRivalOfACrashLoop(t *testing.T) {
	t.Chdir(t.TempDir())
	wait := eventAt("119s", "stall", `who = "app-1"`, `for = "9s"`) + eventAt("2m", "scale", `who = "app"`, "to = 6")
	crashes := eventAt("8m", "kill", `who = "app-3"`, `every = "4m"`, "times = 5")
	saveLog(t, halfHour, fleetOf("java", 5, "20s", false)+"\npod = {}", wait+crashes)
	screen := flatOutput("reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "crash loop", "shorter session")
	wantNone(t, screen, "If slow", "network loss")
}

// A longer session does not save kafkajs members in a coordinator crash, so no command may promise that.
func TestNoLongerSessionIsPromisedForACoordinatorCrash(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	crash := eventAt("10m", "broker-restart", `broker = "coordinator(app)"`, `down = "90s"`, "graceful = false")
	saveLog(t, halfHour+threeBrokers, fleetOf("kafkajs", 6, "0s", false)+"\nconfig.session.timeout.ms = 10000", crash)
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "No gain: session.timeout.ms=45s")
	wantNone(t, screen, "config.session.timeout.ms", "Raise sessionTimeout", "retries") // those would wait for the broker
	wantNone(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "Try A")
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "Fewer healthy evictions only in", "prevents some of them, but adds downtime")
}
