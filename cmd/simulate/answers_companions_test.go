package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// A longer session timeout must not make every deployment or failover wait for a stale member.
func TestALongerSessionComesWithWhatAvoidsStaleMembers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, c := range []struct{ client, more, byRun, byTune string }{
		{"streams", "\npod.kind = \"statefulset\"\nconfig.restore-time = \"40s\"", "also make this client leave the group on close", "LEAVE_GROUP"},
		{"kafkajs", "", "also raise retry.retries to 10", "retries: 10"},
	} {
		saveApp(t, lightLoad(20), fleetOf(c.client, 4, "8s", false)+c.more, eventAt("8m", "pause", `who = "app-3"`, `for = "50s"`))

		wantAll(t, screenOf(t, "run", "app.toml"), c.byRun)
		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, c.byTune, "90000", "Outage in a crash")
		wantNone(t, screen, "A deployment then stops", "floor still fails")
	}
}

func TestTuneAsksForTheCauseBeforeASecondSearch(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(40), fleetOf("java-3.9", 6, "jvm", false), eventAt("6m", "restart", `who = "app-1"`, "graceful = false", `down = "2m"`)+
		eventAt("18m", "stall", `who = "app-5"`, `for = "8m"`)+eventAt("19m", "scale", `who = "app"`, "to = 8"))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "FIX THE CAUSE", "Fix the cause, then tune again", "CooperativeStickyAssignor")
	wantNone(t, screen, "RECOMMENDED")
}

// Events start all but the first member of a reproduced group. Jitter must not take them out of its first rebalance.
func TestTheTableOfReproduceHasTheLoggedRebalances(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	counts := regexp.MustCompile(`current \S+/(\d+) .*Rebalances: (\d+) logged`)
	for seed := range uint64(8) {
		draw := rand.New(rand.NewPCG(seed, 92))
		count := 5 + draw.IntN(3)
		save(t, "app.toml", fmt.Sprintf("%s\n[[fleet]]\nname = \"app\"\ntopics = [\"t\"]\ncount = %d\nstart.every = \"%dms\"\n%s",
			underLoad(12), count, 1000+draw.IntN(1500), eventAt("6m", "pause", `who = "app-2"`, `for = "70s"`)))
		saveLogOfApp(t)

		screen := flatOutput("reproduce", "server.log", "-o", t.TempDir()+"/incident.toml")

		if m := counts.FindStringSubmatch(screen); m == nil || m[1] != m[2] {
			t.Errorf("seed %d: want the logged count in the table of\n%s", seed, screen)
		}
	}
}

func TestReproduceRatesNoFixOnAGuessBesideAnAutoscaler(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "kafka = \"3\"\nduration = \"50m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"45/s\" }]",
		fleetOf("kafka-python", 3, "10s", false)+`
per-record = "100ms"
on-assign = "8s"
pod.kind = "deployment"
autoscaler = { min = 2, max = 10, lag = 200, stabilization = "1m" }
config.max.poll.records = 100`, "")

	screen := flatOutput("reproduce", "server.log", "-o", "incident.toml")

	wantAll(t, screen, "longer stabilization window", "No setting is rated")
	wantNone(t, screen, "lesser fault", "other fault", "Each cell", "--expect goal")
}

func TestAnOptionWithoutNotesStillNamesItsBrokerRestart(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(35), fleetOf("librdkafka", 6, "1s", false)+"\nconfig.group.protocol = \"consumer\"",
		eventAt("6m", "drop", `who = ["app-1", "app-4"]`, `for = "80s"`)+
			eventAt("19m", "slow-revoke", `who = "app-2"`, `for = "2m"`)+eventAt("20m", "scale", `who = "app"`, "to = 12"))

	wantAll(t, screenOf(t, "run", "app.toml"), "group session timeout 3m", "restarted with group.consumer.max.session.timeout.ms=180000")
}

func TestARollingRestartWithoutCloseIsNotNamedACrash(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	writes := eventAt("6m", "slow-append", `append = "8s"`, `for = "4m"`)
	for do, want := range map[string]string{"rolling-restart": "restart without close (app-", "restart": "crash (app-"} {
		saveApp(t, lightLoad(35), fleetOf("kafka-go", 4, "go", false), writes+eventAt("20m", do, `who = "app"`, "graceful = false", `down = "5s"`))

		wantAll(t, screenOf(t, "run", "app.toml"), want)
	}
}

func TestOnlyASlowCoordinatorLoadCallsForCompaction(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	crash := eventAt("6m", "broker-restart", `broker = "coordinator(app)"`, `down = "40s"`, "graceful = false")
	saveApp(t, lightLoad(15)+"\nbrokers = { count = 3, load = \"50s\" }", fleetOf("kafka-go", 4, "go", false), crash)
	wantAll(t, screenOf(t, "run", "app.toml"), "compacted")

	saveApp(t, lightLoad(15)+"\nbrokers.count = 3", fleetOf("kafka-go", 4, "go", false), crash)
	for command, want := range map[string]string{"run": "If one crashed", "tune": "because the client gives up its member ID"} {
		screen := screenOf(t, command, "app.toml")
		wantAll(t, screen, want)
		wantNone(t, screen, "compacted", "shorten the fault")
	}
}

func TestATryOptionDoesNotReplaceTheChangeForTheSafetyFloor(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"25m\"\ntopic = [{ name = \"t\", partitions = 6 }]", "client = \"connect\"\ncount = 3",
		eventAt("8m", "restart", `who = "app-3"`, "graceful = false", `down = "40s"`))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "rebalance delay of 1m", "the settings below are for the safety floor")
	wantNone(t, screen, "needless", "was not searched")
	saveLogOfApp(t)
	screen = flatOutput("reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "client=connect")
	wantNone(t, screen, "--client connect")
}

// A session timeout below the pause evicts no healthy member either, but only because the probe kills the pod first.
func TestTuneCuresAProbedPauseBesideAStall(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "35m"
topic = [{ name = "invoices", partitions = 24, rate = "100/s" }]
[[fleet]]
name = "billing"
topics = ["invoices"]
start.every = "300ms"
per-record = "15ms"
pod = { kind = "deployment", liveness.initial-delay = "30s" }
`+fleetOf("spring", 5, "spring-boot", false)+"\n"+eventAt("6m", "stall", `who = "billing-2"`, `for = "4m"`)+
		eventAt("6m30s", "scale", `who = "billing"`, "to = 6")+eventAt("22m", "pause", `who = "billing-4"`, `for = "70s"`))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "No more healthy evictions", "session.timeout.ms=90000", "failureThreshold")
	wantNone(t, screen, "No tested setting")
}

// A probe that kills busy pods leaves many expiries in the log. They must not displace the wait that analyze reports first.
func TestReproduceLeadsWithTheWaitThatAShutdownEnded(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const wait = "did not rejoin, and the wait ended when it shut down"
	compared := 0
	for _, count := range []int{3, 4, 5} {
		saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"10/s\", backlog = 15000 }]",
			fleetOf("spring", count, "spring-boot", false)+`
per-record = "150ms"
pod = { kind = "deployment", liveness = { initial-delay = "30s", poll-within = "20s" } }
config = { "auto.offset.reset" = "earliest" }`, "")
		saveLogOfApp(t)
		if cause, _, _ := strings.Cut(flatOutput("analyze", "server.log"), " Evidence "); !strings.Contains(cause, wait) {
			continue
		}
		compared++

		screen := flatOutput("reproduce", "server.log", "-o", t.TempDir()+"/incident.toml")

		wantAll(t, screen, wait, "If it was slow processing")
		wantNone(t, screen, "fix the network")
	}
	if compared == 0 {
		t.Error("analyze blames that wait in no log")
	}
}

func TestEvictionsWithUnlikeReturnsAreToldApart(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for second, unlike := range map[string]bool{"5m": true, "70s": false} {
		saveApp(t, underLoad(25), fleetOf("java", 4, "jvm", false),
			eventAt("6m", "pause", `who = "app-2"`, `for = "60s"`)+eventAt("9m", "pause", `who = "app-4"`, `for = "`+second+`"`))
		saveLogOfApp(t)

		for _, command := range [][]string{{"analyze"}, {"reproduce", "-o", t.TempDir() + "/incident.toml"}} {
			screen := flatOutput(append(command, "server.log")...)
			if strings.Contains(screen, "so its cause may differ") != unlike {
				t.Errorf("%s, pauses of 60s and %s: unlike is %t, but got\n%s", command[0], second, unlike, screen)
			}
		}
	}
}

// An eviction is the price of that option, but an operator in an outage has to hear of it.
func TestRunNamesAHiddenTradeOffWithFarLessDowntime(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(35)+"\nbrokers.count = 3", fleetOf("librdkafka", 5, "1s", false),
		eventAt("5m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "90s"`)+
			eventAt("14m", "stall", `who = "app-3"`, `for = "8m"`, `cause = "dependency"`)+eventAt("15m", "scale", `who = "app"`, "to = 6"))

	wantAll(t, screenOf(t, "run", "app.toml"), "such as max.poll.interval.ms=1m (downtime", "trade-off)")
}

func TestReproduceSaysToRestartARefusedConsumer(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), fleetOf("spring", 4, "spring-boot", true)+"\npod.kind = \"statefulset\"\nconfig.group.protocol = \"consumer\"",
		eventAt("7m", "restart", `who = "app-2"`, "graceful = false", `down = "2s"`))
	saveLogOfApp(t)

	const restart = "Restart the failed consumers"
	wantAll(t, screenOf(t, "analyze", "server.log"), restart)
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "First "+restart)
}

// A second search would not test a longer timeout either, so the report must not send the user there.
func TestTuneSaysWhyItWaitsOutNoLongDropBesideAnotherCause(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(30), fleetOf("kafka-python", 5, "2s", false),
		eventAt("4m", "crash-loop", `who = "app-2"`, `up = "50s"`, `until = "12m"`)+eventAt("20m", "drop", `who = "app-4"`, `for = "70s"`))

	screen := screenOf(t, "tune", "app.toml")

	wantAll(t, screen, "Crash loop", "No acceptable timeout", "would delay every failover")
	wantNone(t, screen, "No tested setting")
}

func TestRunSaysWhichLesserFaultEvictedHealthyMembers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, lightLoad(20)+"\nbrokers.count = 3", fleetOf("kafka-go", 4, "2s", false),
		eventAt("4m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "40s"`)+
			eventAt("10m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "45s"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "CONSUMER LOST", "coordinator failover (4 healthy evictions)")
}
