package main

import (
	"testing"

	"simulate/internal/testenv"
)

func TestTuneShortensBatchesInsteadOfWaitingOutADependency(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "30m"
topic = [{ name = "t", partitions = 12, rate = "4/s" }]`, fleetOf("spring", 4, "0s", false)+"\nper-record = \"800ms\"",
		eventAt("5m", "stall", `who = "app"`, `for = "10m"`, `cause = "dependency"`))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "properties.max.poll.records=20", "repair the service")
	wantNone(t, screen, "properties.max.poll.interval.ms")
}

// The session timeout for the pause covers this run's batches, but not those of a larger backlog.
func TestTuneLimitsBatchesThatAnotherFaultsTimeoutWouldCover(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "30m"
topic = [{ name = "t", partitions = 12, rate = "40/s" }]`, fleetOf("aiokafka", 4, "0s", false)+"\nper-record = \"20ms\"",
		eventAt("6m", "stall", `who = "app-1"`, `for = "4m"`)+eventAt("390s", "scale", `who = "app"`, "to = 6")+
			eventAt("20m", "pause", `who = "app-3"`, `for = "40s"`))

	wantAll(t, screenOf(t, "tune", "app.toml"), "Cause Slow batch", "max_poll_records=200,", "session_timeout_ms=90000,")
}

func TestRunSaysWhoseCrashAGracefulShutdownReplaces(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20)+"\nbrokers = { count = 3, load = \"20s\" }", fleetOf("sarama", 5, "0s", false),
		eventAt("6m", "broker-restart", `broker = "coordinator(app)"`, `down = "90s"`, "graceful = false")+
			eventAt("14m", "kill", `who = "app-4"`))

	wantAll(t, flatOutput("run", "app.toml", "--verbose"), "shutdown instead of the broker's crash: ")
}

func TestTuneDoesNotAskToCompareASettingThatRunFindsUseless(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(30), fleetOf("streams", 4, "15s", false)+"\nconfig.restore-time = \"40s\"",
		eventAt("5m", "crash-loop", `who = "app-2"`, `up = "90s"`, `down = "20s"`, `until = "18m"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "No gain: num.standby.replicas=1")
	wantNone(t, screenOf(t, "tune", "app.toml"), "can matter more")
}

func TestTunePostponesALongerTimeoutUntilTheCrashLoopHasEnded(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(25), fleetOf("sarama", 5, "0s", false),
		eventAt("6m", "crash-loop", `who = "app-3"`, `up = "70s"`, `down = "20s"`, `until = "16m"`))

	wantAll(t, screenOf(t, "tune", "app.toml"), "Remains No acceptable timeout", "(safety floor)", "end the crash loop and tune again")
}

// One run of an autoscaler that follows the lag says little about the next.
func TestRunRepeatsCooperativeRebalancingUnderALagAutoscaler(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "25m"
brokers.count = 3
topic = [{ name = "t", partitions = 16, rate = "100/s" }]`, fleetOf("librdkafka", 2, "5s", false)+`
per-record = "45ms"
on-revoke = "6s"
pod.kind = "deployment"
autoscaler = { min = 2, max = 12, lag = 200, stabilization = "30s" }`, "")

	for _, seed := range []string{"5", "6"} { // it gains much with the first, and little with the second
		screen := flatOutput("run", "app.toml", "--verbose", "--seed", seed)

		wantAll(t, screen, ") cooperative-sticky")
		wantNone(t, screen, "No gain: cooperative-sticky")
	}
}
