package main

import (
	"fmt"
	"regexp"
	"testing"

	"simulate/internal/testenv"
)

func TestAHarmlessFailoverDoesNotDisplaceRestarts(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	restarts := eventAt("5m", "pause", `who = "any(app)"`, `for = "20s"`, `every = "6m"`, "times = 3")
	const pods = `count = 6
boot = "4s"
pod = { kind = "deployment", liveness = { initial-delay = "30s", period = "5s", failures = 2 } }`
	for _, at := range []string{"2m", "8m", "20m", "26m"} {
		for _, graceful := range []bool{false, true} {
			failover := eventAt(at, "broker-restart", `broker = "coordinator(app)"`, `down = "90s"`, fmt.Sprint("graceful = ", graceful))
			saveLog(t, underLoad(30)+"\nbrokers.count = 3", pods, restarts+failover)
			screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
			wantAll(t, screen, "probe")
			wantNone(t, screen, "coordinator move in", "restarting brokers")
		}
	}
}

// saveCrashAndHang saves a static group of the consumer protocol. Its crash has a cure among the settings, and its hang has none.
func saveCrashAndHang(t *testing.T, client string) {
	t.Helper()
	saveLog(t, underLoad(30), fmt.Sprintf(`client = %q
count = 4
static = true
boot = "2s"
pod.kind = "statefulset"
config."group.protocol" = "consumer"`, client),
		eventAt("5m", "kill", `who = "app-1"`)+eventAt("15m", "stall", `who = "app-3"`, `for = "8m"`, `cause = "dependency"`))
}

func TestTuneEndsFatalErrorsBesideAFaultWithoutCure(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"librdkafka", "java", "spring"} {
		saveCrashAndHang(t, client)
		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, "FIX THE CAUSE", "No more fatal errors", "Remove group.instance.id", "prevents healthy evictions")
		wantNone(t, screen, "prevents fatal errors")
	}
}

func TestDynamicMembershipIsNoFixForAPauseOrANetworkLoss(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveCrashAndHang(t, "librdkafka")
	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "If so, shorten the pauses", "If so, fix the network fault")
	wantNone(t, screen, "(evictions remain)")
}

func TestClosingInACrashLoopHelpsOnlyUnlessKilled(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(25), "client = \"librdkafka\"\ncount = 4\nboot = \"3s\"\npod.kind = \"deployment\"",
		eventAt("3m", "kill", `who = "app-2"`, `every = "3m"`, "times = 6"))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "close on exit, unless killed")
}

func TestATimeoutKeepsItsMarginBesideAFaultWithoutCure(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for stall, poll := range map[string]string{"3m": "300000", "170s": "300000", "110s": "180000"} {
		saveApp(t, underLoad(25), "count = 4\nconfig.\"group.protocol\" = \"consumer\"\nconfig.max.poll.interval.ms = 90000",
			eventAt("5m", "stall", `who = "app-2"`, fmt.Sprintf("for = %q", stall))+eventAt("18m", "drop", `who = "app-3"`, `for = "70s"`))
		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, "max.poll.interval.ms="+poll)
		wantNone(t, screen, "poll-interval-below-processing")
	}
}

func TestAnEvictionDuringFailedWritesIsNoSecondCrash(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, at := range []string{"14m", "18m"} {
		saveLog(t, underLoad(25)+"\nbrokers.count = 3", "client = \"kafka-go\"\ncount = 4",
			eventAt("6m", "slow-append", `append = "7s"`, `for = "2m"`)+eventAt(at, "restart", `who = "app-2"`, "graceful = false", `down = "5s"`))
		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "BROKER ERROR", "0-1 healthy evictions", "restart without LeaveGroup")
		wantNone(t, screen, "and 1 more")
	}
}

// A pod that is killed in its revoke callback leaves the same log as one that is killed in a long batch.
func TestAKillAfterALongWaitMayBeInACallback(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	adviceNamesCallback := regexp.MustCompile(`in a thread dump\. If so, [^.]*callback`)
	for _, earlier := range []string{eventAt("2m", "pause", `who = "app-2"`, `for = "20s"`, `every = "5m"`, "times = 3"), ""} {
		saveLog(t, underLoad(30), `count = 4
boot = "12s"
on-revoke = "40s"
pod = { kind = "deployment", liveness = { period = "5s", failures = 2, initial-delay = "30s" } }`,
			earlier+eventAt("18m", "rollout", `who = "app"`, `kind = "deployment"`))
		if screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml"); !adviceNamesCallback.MatchString(screen) {
			t.Errorf("want %s in\n%s", adviceNamesCallback, screen)
		}
	}
	saveLog(t, underLoad(20), "client = \"java-3.9\"\ncount = 4\nboot = \"12s\"\non-revoke = \"40s\"\npod.kind = \"deployment\"",
		eventAt("6m", "rollout", `who = "app"`, `kind = "deployment"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--assume", "slow-processing"), "or a revoke callback")
}

func TestTuneOffersStableIDsAndDynamicMembersAsAlternatives(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), "count = 4\nstatic = true\npod.kind = \"deployment\"\nconfig.session.timeout.ms = 120000",
		eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`))
	wantAll(t, screenOf(t, "tune", "app.toml"), "survives a restart. Or apply the change below instead.", "Remove group.instance.id")
}

// A leave without a reason is either harmless or a hang that costs far more than the coordinator's move.
func TestReproduceCallsNoFaultLesserThatMayCostMost(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	crash := eventAt("5m", "broker-restart", `broker = "coordinator(app)"`, `down = "90s"`, "graceful = false")
	for _, client := range []string{"kafka-python", "librdkafka"} {
		saveLog(t, "brokers.count = 3\n"+underLoad(30), fleetOf(client, 4, "2s", false), crash+eventAt("14m", "stall", `who = "app-2"`, `for = "8m"`))

		screen := flatOutput("reproduce", "server.log", "-o", client+".toml")

		wantAll(t, screen, "coordinator move in app, but another fault may be worse")
		wantNone(t, screen, "lesser")
	}
}
