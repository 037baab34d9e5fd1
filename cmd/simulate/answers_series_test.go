package main

import (
	"testing"

	"simulate/internal/testenv"
)

var (
	threePauses    = eventAt("4m", "pause", `who = "app-1"`, `for = "14s"`, `every = "5m"`, "times = 3")
	laterCrashLoop = eventAt("22m", "crash-loop", `who = "app-4"`, `up = "30s"`, `down = "20s"`, `until = "28m"`)
)

func TestTwoSeriesOfEvictionsAreToldApart(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("sarama", 5, "0s", false)

	saveLog(t, underLoad(35), fleet, threePauses+laterCrashLoop)
	wantAll(t, screenOf(t, "analyze", "server.log"), "app-1 was evicted", "app-4 was evicted 8 times in another period")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "app-1 was evicted 3 times in another period")

	saveLog(t, underLoad(35), fleet, threePauses+eventAt("6m", "pause", `who = "app-2"`, `for = "14s"`, `every = "5m"`, "times = 3"))
	wantNone(t, screenOf(t, "analyze", "server.log"), "another period")
}

func TestTuneDoesNotSettleOnStaticMembershipBesideACrashLoop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(35), fleetOf("sarama", 5, "0s", false), threePauses+laterCrashLoop)

	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "FIX THE CAUSE", "stop the repeated crashes of app-4, then tune again")
	wantNone(t, screen, "--apply")
}

func TestReproduceMentionsASlowRolloutBesideADuplicateID(t *testing.T) {
	t.Chdir(t.TempDir())
	const canary = "[[fleet]]\nname = \"canary\"\ngroup = \"app\"\ntopics = [\"t\"]\ncount = 1\nstatic = true\nstart.at = \"35m\"\n"
	duplicate := eventAt("25m", "start", `who = "canary-1"`, `config.group.instance.id = "app-1"`)
	saveLog(t, underLoad(35), fleetOf("java", 4, "70s", true), rolloutOf("statefulset")+canary+duplicate)

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "one group.instance.id", "Also Static members expired")
}

func TestANewAssignorWaitsForABetterOption(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(45), fleetOf("java-2.8", 5, "0s", false),
		eventAt("4m", "pause", `who = "app-1"`, `for = "14s"`, `every = "6m"`)+
			eventAt("25m", "stall", `who = "app-4"`, `for = "7m"`, `cause = "dependency"`))

	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "pause (app-1): 7 healthy evictions", ") session.timeout.ms=45s")
	wantNone(t, screen, "strategy=cooperative-sticky")
}

func TestReproduceListsALaterEvictionWithTheSameCandidates(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const config = "\nconfig = { group.protocol = \"consumer\", max.poll.interval.ms = 120000 }"
	saveLog(t, underLoad(35), fleetOf("librdkafka", 6, "0s", false)+config,
		eventAt("7m", "drop", `who = ["app-1", "app-2"]`, `for = "70s"`)+eventAt("20m", "stall", `who = "app-5"`, `for = "4m"`))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "Also: 1 similar event whose cause may differ")
}

func TestAllCommandsReportADeploymentThatStopsEveryConsumer(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, down := range []string{"15s", "40s", "90s"} {
		saveLog(t, underLoad(12), fleetOf("java", 4, "0s", false), eventAt("5m", "restart", `who = "app"`, `down = "`+down+`"`))

		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "DOWNTIME", "replace fewer")
		wantAll(t, screenOf(t, "analyze", "server.log"), "INCONCLUSIVE: app had no members for", "replace fewer")
		screen := screenOf(t, "reproduce", "server.log", "-o", down+".toml")
		wantAll(t, screen, "All members left, and nothing was consumed", "failed probes", "replace fewer")
		wantNone(t, screen, "needs no fix", "looks routine", "INCONSISTENT_GROUP_PROTOCOL")
	}
}

func TestAShortFullStopDoesNotDisplaceLaterEvictions(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(25), fleetOf("java", 4, "0s", false), eventAt("5m", "restart", `who = "app"`, `down = "20s"`)+
		eventAt("12m", "pause", `who = "app-2"`, `for = "70s"`))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "Cause app-2 was evicted")
}

func TestFrequentEvictionsDoNotHideAMemberThatLeftForGood(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(35), fleetOf("java-2.8", 5, "0s", false),
		eventAt("3m", "pause", `who = "app-2"`, `for = "15s"`, `every = "4m"`, "times = 4")+
			eventAt("20m", "stall", `who = "app-4"`, `for = "1h"`))

	wantAll(t, screenOf(t, "analyze", "server.log"), "app-2 was evicted", "Other incidents", "slow processing 00:25:00")
}

func TestLintComparesWholeSeriesForAnOverlap(t *testing.T) {
	t.Chdir(t.TempDir())
	stalls := eventAt("20m", "stall", `who = "app-3"`, `for = "150s"`, `every = "8m"`, "times = 2")
	for _, c := range []struct {
		other    string
		overlaps bool
	}{
		{eventAt("5m", "drop", `who = "app-2"`, `for = "70s"`), false},
		{eventAt("5m", "drop", `who = "app-2"`, `for = "70s"`, `every = "6m"`, "times = 2"), false},
		{eventAt("5m", "drop", `who = "app-2"`, `for = "70s"`, `every = "6m"`, `until = "15m"`), false},
		{eventAt("5m", "drop", `who = "app-2"`, `for = "70s"`, `every = "6m"`), true},
		{eventAt("29m", "scale", `who = "app"`, "to = 6"), true},
		{eventAt("35m", "scale", `who = "app"`, "to = 6"), false},
	} {
		saveApp(t, underLoad(40), fleetOf("java", 4, "0s", false)+"\nconfig.max.poll.interval.ms = 120000", stalls+c.other)
		want := "--set fleet.app.config.max.poll.interval.ms="
		if c.overlaps {
			want = "a rebalance can overlap it"
		}
		wantAll(t, flatOutput("lint", "app.toml"), want)
	}
}

func TestACrashBesideAnotherFaultIsNotTakenForAShutdown(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "spring", "librdkafka", "franz-go"} {
		saveApp(t, underLoad(25), fleetOf(client, 4, "0s", false), eventAt("4m", "pause", `who = "app-2"`, `for = "70s"`, `every = "3m"`, "times = 3")+
			eventAt("18m", "restart", `who = "app-1"`, "graceful = false", `down = "3m"`))

		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "For the crash, find why the process died; if it got SIGTERM, ")
	}
}
