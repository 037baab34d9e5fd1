package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestProcessesThatCrashTogetherCannotClose(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range testenv.Sample([]string{"sarama", "java", "librdkafka"}) {
		fleet := fmt.Sprintf("client = %q\ncount = 6", client)
		crash := func(who string) string {
			return eventAt("4m", "restart", "who = "+who, "graceful = false", `down = "3m"`)
		}
		saveApp(t, twelveMinutes, fleet, crash(`["app-2", "app-5"]`))
		for _, command := range []string{"run", "tune"} {
			screen := screenOf(t, command, "app.toml")
			wantAll(t, screen, "Find why the process died")
			wantNone(t, screen, "SIGTERM", "close the consumer on exit", "do not apply")
		}
		saveApp(t, twelveMinutes, fleet, crash(`"app-2"`))
		wantAll(t, screenOf(t, "run", "app.toml"), "SIGTERM", "close the consumer on exit")
	}
}

func TestTheConsumersOfOneProcessAreNoLostNode(t *testing.T) {
	t.Chdir(t.TempDir())
	for client, threads := range map[string]string{"spring": "concurrency", "streams": "num.stream.threads"} {
		saveApp(t, twelveMinutes, fmt.Sprintf("client = %q\ncount = 4\nconfig.%s = 2", client, threads),
			eventAt("4m", "restart", `who = "app-2"`, "graceful = false", `down = "3m"`))
		wantAll(t, screenOf(t, "run", "app.toml", "--verbose"), "close the consumer on exit")
	}
}

// The advice without runs has to agree with what the runs measure.
func TestNoSessionTimeoutKeepsAKafkaGoMemberThatCannotReconnect(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, fault := range []string{
		eventAt("4m", "broker-restart", `broker = "coordinator(app)"`, `down = "2m"`, "graceful = false"),
		eventAt("4m", "drop", `who = "app-2"`, `for = "40s"`),
	} {
		saveApp(t, underLoad(12)+"\nbrokers.count = 3", "client = \"kafka-go\"\ncount = 5", fault)
		screen := screenOf(t, "run", "app.toml", "--no-verify")
		wantAll(t, screen, "gives up its member ID")
		wantNone(t, screen, "Raise SessionTimeout")
		longer := screenOf(t, "run", "app.toml", "--no-verify", "--set", "session.timeout.ms=2m", "--set", "rebalance.timeout.ms=2m")
		wantNone(t, longer, "; 0 healthy evictions")
	}
}

func TestTuneSaysThatAGracefulBrokerRestartRarelyEvictsKafkaGo(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"12m\"\ntopic = [{ name = \"t\", partitions = 15, rate = \"150/s\" }]\nbrokers.count = 3",
		"client = \"kafka-go\"\ncount = 5\nper-record = \"3ms\"\nboot = \"go\"", "")
	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "in a crash of the coordinator's broker (safety floor), or in a restart of the coordinator's broker (rarely)")
}

func TestALongerSessionIsNoAdviceBesideExitsWithoutLeaveGroup(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(30), "client = \"franz-go\"\ncount = 6\nboot = \"go\"\nconfig.\"group.protocol\" = \"consumer\"",
		eventAt("5m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "30s"`)+
			eventAt("20m", "drop", `who = "app-1"`, `for = "70s"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "If so, fix the network fault.")
}

func TestALongerSessionIsNoAdviceForARestartBesideAHang(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(30), "client = \"librdkafka\"\ncount = 6\nconfig = { group.protocol = \"consumer\", max.poll.interval.ms = 120000 }",
		eventAt("5m", "stall", `who = "app-2"`, `for = "4m"`)+
			eventAt("18m", "restart", `who = ["app-4", "app-5"]`, "graceful = false", `down = "3m"`))
	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	longer := regexp.MustCompile(`([A-E])\) longer session`).FindStringSubmatch(screen)
	advice := regexp.MustCompile(`restart count\. If so, [^.]*`).FindString(screen)
	if longer == nil || advice == "" || strings.Contains(advice, "or "+longer[1]) {
		t.Errorf("the advice for a restart is %q in\n%s", advice, screen)
	}
}

func TestAConsumerThatClosesMayOutlastItsGracePeriod(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(15), "client = \"java-3.9\"\ncount = 4\nboot = \"jvm\"\non-revoke = \"50s\"\npod.kind = \"deployment\"",
		eventAt("6m", "rollout", `who = "app"`, `kind = "deployment"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "revoke callback")
}

// kafka-python sends no heartbeats in its revoke callback. Its members expire in each rebalance, and rejoin within milliseconds.
func TestAMemberThatRejoinsAtOnceWasNotKilled(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	var demand []string
	for peak := range 4 {
		demand = append(demand, fmt.Sprintf(`{ at = "%dm", members = 7 }, { at = "%dm", members = 4 }`, 6*peak+5, 6*peak+8))
	}
	saveLog(t, "duration = \"40m\"\ntopic = [{ name = \"t\", partitions = 16, rate = \"50/s\" }]", fmt.Sprintf(`client = "kafka-python"
count = 4
per-record = "20ms"
on-revoke = "45s"
pod.kind = "deployment"
autoscaler = { min = 4, max = 8, stabilization = "0s", demand = [%s] }`, strings.Join(demand, ", ")), "")
	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "slow revoke callback")
	wantNone(t, screen, "before it stopped", "exit code 137")
	wantNone(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "HARMFUL", "No tested change helps")
}
