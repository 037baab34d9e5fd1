package main

import (
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// slowBootingStreams has a liveness probe that kills some pods during boot.
const slowBootingStreams = `client = "streams"
count = 3
per-record = "1ms"
boot.values = ["10s", "50s", "50s"]
config.restore-time = "1m"
pod = { kind = "statefulset", liveness = {} }`

var statefulRollout = eventAt("10m", "rollout", `who = "app"`, `kind = "statefulset"`)

func TestTheFirstScreenHasAFixForTheSecondFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	hang := eventAt("5m", "stall", `who = "app-1"`, `for = "8m"`) + eventAt("330s", "scale", `who = "app"`, "to = 4")
	for _, c := range []struct{ fleet, events, want string }{
		{fleetOf("kafka-python", 3, "1s", false), hang + eventAt("20m", "drop", `who = "app-3"`, `for = "70s"`), "check firewalls"},
		{fleetOf("java", 3, "1s", false), hang + eventAt("20m", "pause", `who = "app-3"`, `for = "70s"`), "Shorten the pauses"},
		{slowBootingStreams, statefulRollout, "add a startup probe"},
	} {
		saveApp(t, underLoad(30), c.fleet, c.events)

		wantAll(t, screenOf(t, "run", "app.toml"), c.want)
		wantAll(t, screenOf(t, "tune", "app.toml"), c.want)
	}
}

func TestAMereTriggerGetsNoFix(t *testing.T) {
	screen := screenOf(t, "run", "poisoned-subscription")

	wantAll(t, screen, "Also forced rebalance")
	wantNone(t, screen, "For the forced rebalance")
}

func TestAStatefulSetIsNotToldToReplaceFewerPods(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(25), slowBootingStreams+"\nconfig.leave-group-on-close = true", statefulRollout)

	wantNone(t, screenOf(t, "run", "app.toml", "--seed", "2", "--no-verify"), "replace fewer at once")
}

func TestTheWorstRunHasTheLongestDowntime(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, strings.Replace(underLoad(25), "200/s", "300/s", 1), slowBootingStreams, statefulRollout)

	screen := screenOf(t, "run", "app.toml", "--replications", "20", "--seed", "181")

	m := regexp.MustCompile(`Impact (\S+) partition-minutes.* downtime, partition-min (?:\S+ ){4}(\S+) rebalances`).FindStringSubmatch(screen)
	if m == nil || m[1] != m[2] {
		t.Errorf("want the table's maximum in the impact of\n%s", screen)
	}
}

func TestRunNamesAnOverloadBehindAnEmptiedGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"6m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"24/s\" }]",
		fleetOf("aiokafka", 3, "2s", false)+"\nper-record = \"166ms\"", "")

	wantAll(t, screenOf(t, "run", "app.toml"), "HEALTHY CONSUMER EVICTED", "the load is 133% of capacity")
}

func TestAnUndecidedOptionHasItsReason(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(25), fleetOf("librdkafka", 4, "3s", false)+"\nper-record = \"5ms\"\npod.kind = \"deployment\"",
		eventAt("5m", "kill", `who = "app-3"`, `every = "150s"`, "times = 6", `cause = "out-of-memory"`))

	screen := screenOf(t, "run", "app.toml")

	rows := regexp.MustCompile(`([A-Z]\) )[^)]* undecided`).FindAllStringSubmatch(screen, -1)
	if rows == nil {
		t.Fatalf("no option is undecided in\n%s", screen)
	}
	for _, row := range rows {
		if len(regexp.MustCompile(regexp.QuoteMeta(row[1])).FindAllString(screen, -1)) < 2 {
			t.Errorf("%s has no note in\n%s", row[0], screen)
		}
	}
}

func TestTuneSaysWhichEvictionsItsChangePrevents(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	head := "duration = \"25m\"\ntopic = [{ name = \"t\", partitions = 9, rate = \"15/s\" }]"
	for _, c := range []struct{ fleet, events, want, not string }{
		{
			fleetOf("kafkajs", 3, "1s", false) + "\nper-record = \"30ms\"\nconfig.eachBatch = true",
			eventAt("5m", "stall", `who = "any(app)"`, `for = "50s"`, `every = "6m"`, "times = 3"), "evictions in the scenario", "in a full batch",
		},
		{
			fleetOf("java", 4, "1s", false) + "\nconfig.group.protocol = \"consumer\"",
			eventAt("10m", "pause", `who = "app-2"`, `for = "70s"`), "The brokers refuse a session timeout", "No acceptable timeout",
		},
		{
			fleetOf("kafka-python", 3, "1s", false),
			eventAt("5m", "stall", `who = "app-1"`, `for = "8m"`) + eventAt("330s", "scale", `who = "app"`, "to = 4") +
				eventAt("20m", "drop", `who = "app-3"`, `for = "70s"`), "FIX THE CAUSE", "RECOMMENDED",
		},
	} {
		saveApp(t, head, c.fleet, c.events)

		screen := screenOf(t, "tune", "app.toml")

		wantAll(t, screen, c.want)
		wantNone(t, screen, c.not)
	}
}

func TestRunSaysWhenARepeatedFaultBegan(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for do, verb := range map[string]string{"stall": "stalled", "pause": "paused"} {
		saveApp(t, lightLoad(25), fleetOf("kafkajs", 3, "1s", false),
			eventAt("4m", do, `who = "app-1"`, `for = "40s"`)+eventAt("12m", do, `who = "app-1"`, `for = "2m"`)+
				eventAt("11m59s", "scale", `who = "app"`, "to = 4"))

		wantAll(t, screenOf(t, "run", "app.toml"), "In all, app-1 "+verb+" twice, first at 4m00s")
	}
}

func TestLintSetsNoLongerSessionBesideAScaleDownWithoutLeaving(t *testing.T) {
	t.Chdir(t.TempDir())
	for client, want := range map[string]string{"streams": "leave the group on shutdown first", "java": "--set fleet.app.config.session"} {
		saveApp(t, underLoad(10), fleetOf(client, 4, "1s", false)+"\nconfig.session.timeout.ms = 15000",
			eventAt("3m", "scale", `who = "app"`, "to = 3"))

		wantAll(t, flatOutput("lint", "app.toml"), want)
	}
}

func TestTuneSaysBesideItsSnippetThatAHostNameCanChange(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(25), fleetOf("aiokafka", 4, "0s", false)+"\nper-record = \"5ms\"",
		eventAt("4m", "pause", `who = "app-4"`, `for = "25s"`, `every = "3m"`, "times = 2")+
			eventAt("15m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "30s"`))

	wantAll(t, screenOf(t, "tune", "app.toml"), `not in a Deployment group_instance_id=os.environ["HOSTNAME"]`)
}

// The rebalance timeout of aiokafka follows its session timeout.
func TestLintSetsNoLongerSessionThatProlongsASlowCallback(t *testing.T) {
	t.Chdir(t.TempDir())
	events := eventAt("4m", "pause", `who = "app-1"`, `for = "20s"`) + eventAt("13m", "slow-revoke", `who = "app-3"`, `for = "70s"`)
	const set = "--set fleet.app.config.session"
	saveApp(t, underLoad(20), fleetOf("aiokafka", 4, "1s", false), events)
	screen := flatOutput("lint", "app.toml")
	wantAll(t, screen, "shorten the revoke callback first")
	wantNone(t, screen, set)

	saveApp(t, underLoad(20), fleetOf("sarama", 4, "1s", false), events)
	wantAll(t, flatOutput("lint", "app.toml"), set)
}

func TestTuneStartsWithTheFixForTheCauseWhenItsChangeIsForAnotherFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(35), fleetOf("streams", 3, "1s", false)+"\nconfig.restore-time = \"3m\"",
		eventAt("5m", "pause", `who = "app-1"`, `for = "70s"`)+eventAt("18m", "kill", `who = "app-3"`))

	wantAll(t, screenOf(t, "tune", "app.toml"), "then tune again; the settings below prevent evictions that it leaves", "Try num.standby.replicas=1",
		"session.timeout.ms=90000", "--set-b fleet.app.config.num.standby.replicas=1")
}
