package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

var assumedSession = regexp.MustCompile(`assumes an? (\w+) session timeout`)

// A rebalance that waits for a stale member shows a lower bound of the session timeout. A member that expires soon after a
// rebalance shows an upper bound.
func TestAnalyzeAssumesNoSessionTimeoutThatTheLogRulesOut(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 109))
	for i := range testenv.Scale(2, 12) {
		session := []time.Duration{90 * time.Second, 2 * time.Minute, 3 * time.Minute, 5 * time.Minute}[draw.IntN(4)]
		events := eventAt("6m", "restart", `who = "app-2"`, "graceful = false", fmt.Sprintf(`down = "%ds"`, 4+draw.IntN(20)))
		if i%2 == 1 {
			session = time.Duration(8+draw.IntN(15)) * time.Second
			events = eventAt("6m", "scale", `who = "app"`, "to = 5") + eventAt("6m05s", "kill", `who = "app-2"`)
		}
		client := []string{"java", "librdkafka", "spring"}[draw.IntN(3)]
		saveLog(t, underLoad(20), fleetOf(client, 4, "0s", false)+fmt.Sprintf("\nconfig.session.timeout.ms = %d", session.Milliseconds()), events)

		if got := durationIn(t, assumedSession, screenOf(t, "analyze", "server.log")); (got - session).Abs() > 8*time.Second {
			t.Errorf("%s with a session timeout of %v: analyze assumes %v", client, session, got)
		}
	}
}

func TestAnalyzeAssumesTheSessionTimeoutOfTheLibrary(t *testing.T) {
	t.Chdir(t.TempDir())
	for client, want := range map[string]string{"sarama": "0.2", "kafkajs": "0.5", "librdkafka": "0.8"} {
		saveLog(t, underLoad(12), fleetOf(client, 4, "0s", false), eventAt("6m", "kill", `who = "app-2"`))
		editLog(t, func(log string) string { return withSharedClientID(log, defaultClientID(client)) })

		wantAll(t, screenOf(t, "analyze", "server.log"), "Impact "+want+" consumer-minutes")
	}
}

func TestReproduceSimulatesConnectWorkersThatItRecognises(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, c := range map[string]struct {
		duration string
		edit     func(string) string
	}{
		"by a reason": {"20m", strings.NewReplacer("scheduled.rebalance.max.delay.ms expired", "connect worker requested rejoin").Replace},
		"by a number": {"10m", strings.NewReplacer("app-", "connect-").Replace},
		"by its host": {"10m", strings.NewReplacer("app-", "connect-worker.example:808").Replace},
	} {
		saveLog(t, fmt.Sprintf("duration = %q\ntopic = [{ name = \"t\", partitions = 12 }]", c.duration), fleetOf("connect", 3, "0s", false),
			eventAt("8m", "drop", `who = "app-2"`, `for = "40s"`))
		editLog(t, c.edit)

		if got, scenario := reproduced(t); got.Verdict != "reproduced" || !strings.Contains(scenario, `client = "connect"`) {
			t.Errorf("%s: the verdict is %q, for\n%s", name, got.Verdict, scenario)
		}
	}
}

func TestAConsumerIsNoConnectWorkerForItsNameAlone(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(12), fleetOf("java", 3, "0s", false), eventAt("6m", "stall", `who = "app-2"`, `for = "330s"`))
	editLog(t, strings.NewReplacer("app-", "connect-api-").Replace)

	wantAll(t, screenOf(t, "analyze", "server.log"), "max.poll.records")
}

// The old member ID can end by a session timeout, by the rebalance timeout, or by the return of its static member.
func TestNewMemberIDsAfterFailedWritesAreNoIncidentOfTheirOwn(t *testing.T) {
	t.Chdir(t.TempDir())
	slowWrites := eventAt("5m", "slow-append", `append = "7s"`, `for = "70s"`)
	restarts := eventAt("5m05s", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "15s"`)
	for _, c := range []struct {
		client  string
		static  bool
		session int
		event   string
	}{
		{"kafkajs", false, 120, restarts},
		{"kafkajs", false, 240, restarts},
		{"aiokafka", true, 30, eventAt("5m05s", "scale", `who = "app"`, "to = 6")},
	} {
		saveLog(t, "duration = \"15m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 10 }]",
			fleetOf(c.client, 5, "0s", c.static)+fmt.Sprintf("\nconfig.session.timeout.ms = %d", 1000*c.session), slowWrites+c.event)

		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "had failed writes")
		wantNone(t, screen, "restart without LeaveGroup")
	}
}

// kafkajs doubles its back-off while the coordinator is away, so its members return seconds apart.
func TestMembersThatFindANewCoordinatorInTurnAreNotSlow(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale(1, 12) {
		saveLog(t, fmt.Sprintf("seed = %d\nduration = \"4m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 6 }]", 137000473+seed),
			fleetOf("kafkajs", 3, "0s", false),
			eventAt("73s", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "26s"`))

		screen := screenOf(t, "reproduce", "server.log", "-o", fmt.Sprintf("%d.toml", seed))
		wantAll(t, screen, "coordinator")
		wantNone(t, screen, "slow processing")
	}
}

func TestNoLongerSessionTimeoutIsSafeInACrashLoop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"sarama", "java", "librdkafka"} {
		saveApp(t, underLoad(20), fleetOf(client, 4, "0s", false)+"\nconfig.session.timeout.ms = 30000",
			eventAt("4m", "crash-loop", `who = "app-2"`, `up = "70s"`, `down = "40s"`, `until = "14m"`))

		ranges := decoded[struct {
			Production struct {
				Ranges []struct {
					Key     string
					Highest float64 `json:"highest_ms"`
				} `json:"safe_ranges"`
			}
		}](t, "tune", "app.toml").Production.Ranges
		if len(ranges) == 0 || ranges[0].Highest != 30000 {
			t.Errorf("%s: the safe ranges are %+v, want one that ends at 30s", client, ranges)
		}
	}
}

func TestReproduceSaysThatItsTableTakesAnUnexplainedLeaveForAShutdown(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("librdkafka", 5, "0s", false) + "\nconfig.max.poll.interval.ms = 120000"
	saveLog(t, underLoad(25), fleet, eventAt("4m", "kill", `who = "app-5"`)+eventAt("13m", "stall", `who = "app-2"`, `for = "200s"`))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "app-2 left the group", "The table assumes a shutdown")
}

func TestRunSaysWhyAStallEndsTheSessionOfKafkajs(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(10), fleetOf("kafkajs", 3, "0s", false), eventAt("4m", "stall", `who = "app-2"`, `for = "50s"`))

	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "sends no heartbeats during a handler")
}

// A new coordinator starts every session again, so an expiry after its load shows the timeout.
func TestAnalyzeTakesTheSessionTimeoutFromAFailover(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "brokers.count = 3\n"+underLoad(10), fleetOf("kafkajs", 4, "0s", false),
		eventAt("4m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "43s"`))

	wantAll(t, screenOf(t, "analyze", "server.log"), "assumes a 30s session timeout")
}

func TestStaticMembershipStatesTheJoinsThatItsSessionTimeoutFails(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(25), fleetOf("sarama", 5, "0s", false)+"\nconfig.session.timeout.ms = 30000",
		eventAt("5m", "crash-loop", `who = "app-4"`, `up = "80s"`, `down = "20s"`, `until = "17m"`, `cause = "out-of-memory"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "static membership, 45s session", "then fail after 30s (Net.ReadTimeout)")
}

func TestLintLeadsWithNoSessionTimeoutThatAFaultOutlasts(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(15), fleetOf("java", 4, "0s", false)+"\nconfig.session.timeout.ms = 20000",
		eventAt("6m", "drop", `who = "app-1"`, `for = "60s"`))

	screen := flatOutput("lint", "app.toml")
	wantAll(t, screen, "Fix: lower request.timeout.ms.")
	wantNone(t, screen, "raise the session timeout")
}

// The log ends before the member returns, so no column may count a stuck rebalance at its return.
func TestAnInventedReturnAddsNoStuckRebalance(t *testing.T) {
	t.Chdir(t.TempDir())
	currentRow := regexp.MustCompile(`If pause If network Effect current \S+ ([\d.]+)/\S+ ([\d.]+)/`)
	for seed := range testenv.Scale(1, 10) {
		saveLog(t, fmt.Sprintf("seed = %d\n", seed+1)+underLoad(10), fleetOf("librdkafka", 4, "0s", false),
			eventAt(fmt.Sprintf("%dms", 300_000+700*seed), "kill", `who = "app-2"`))

		screen := screenOf(t, "reproduce", "server.log", "-o", fmt.Sprintf("%d.toml", seed))
		var pause, network float64
		if row := currentRow.FindStringSubmatch(screen); row == nil {
			t.Fatalf("no columns for a pause and network loss in\n%s", screen)
		} else if _, err := fmt.Sscan(row[1]+" "+row[2], &pause, &network); err != nil || network > 2*pause {
			t.Errorf("seed %d: network loss costs %v, and a pause %v (%v)", seed+1, network, pause, err)
		}
	}
}

func TestDiffSaysThatDowntimeOmitsTheRetriesOfKafkajs(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "brokers.count = 3\n"+lightLoad(10), fleetOf("kafkajs", 4, "0s", false),
		eventAt("4m", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "43s"`))

	wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.config.retries=10"), "Downtime omits that wait")
	wantNone(t, flatOutput("diff", "app.toml", "--set-b", "session.timeout.ms=45s"), "Downtime omits that wait")
}

func TestAScaleUpAfterABrokerRollHasItsOwnTime(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	var events string
	for broker := 1; broker <= 3; broker++ {
		events += eventAt(fmt.Sprintf("%dm", 2+3*broker), "broker-restart", fmt.Sprintf("broker = %d", broker), `down = "40s"`)
	}
	saveLog(t, "brokers.count = 3\n"+underLoad(25), fleetOf("kafka-go", 4, "0s", false), events+eventAt("20m", "scale", `who = "app"`, "to = 6"))

	wantAll(t, screenOf(t, "analyze", "server.log"), "NO PROBLEM FOUND", "cale-up (00:20:00)")
}

func TestAHarmlessFailoverSaysThatAnUnexplainedLeaveMayBeWorse(t *testing.T) {
	t.Chdir(t.TempDir())
	crash := eventAt("5m", "broker-restart", `broker = "coordinator(app)"`, `down = "90s"`, "graceful = false")
	saveLog(t, "brokers.count = 3\n"+underLoad(25), fleetOf("kafka-python", 5, "0s", false)+"\nconfig.max.poll.interval.ms = 180000",
		crash+eventAt("14m", "stall", `who = "app-4"`, `for = "6m"`))

	wantAll(t, screenOf(t, "analyze", "server.log"), "kept its members, but another incident may be worse")
}

// The group waits for a slow callback whatever the session timeout is, so that callback is no reason to keep evicting.
func TestTuneCuresPausesBesideASlowCallback(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "spring", "librdkafka"} {
		saveApp(t, underLoad(20), fleetOf(client, 4, "0s", false)+"\nconfig.session.timeout.ms = 20000",
			eventAt("4m", "pause", `who = "app-1"`, `for = "30s"`, `every = "4m"`, "times = 2")+
				eventAt("13m", "slow-revoke", `who = "app-3"`, `for = "100s"`)+eventAt("14m", "scale", `who = "app"`, "to = 5"))

		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, "Slow callback", "session.timeout.ms=60000")
		wantNone(t, screen, "was rejected")
	}
}

func TestTuneAsksForNoBrokerLimitToWaitOutAnOutage(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const atLimit = "\nconfig.group.protocol = \"consumer\"\nconfig.consumer.session.timeout.ms = 60000"
	for _, c := range []struct {
		do, length string
		asks       bool
	}{{"drop", "80s", false}, {"drop", "4m", false}, {"pause", "4m", false}, {"pause", "70s", true}} {
		saveApp(t, underLoad(20), fleetOf("librdkafka", 4, "0s", false)+atLimit, eventAt("8m", c.do, `who = "app-2"`, `for = "`+c.length+`"`))

		if screen := screenOf(t, "tune", "app.toml", "--verbose"); strings.Contains(screen, "Raise their limit") != c.asks {
			t.Errorf("%s of %s: %s", c.do, c.length, screen)
		}
	}
}

// Downtime does not show failed commits, so no other symptom may hide them.
func TestRunAlwaysSaysThatCommitsFailed(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range testenv.Sample([]string{"franz-go", "java", "librdkafka", "sarama", "kafkajs"}) {
		for _, other := range []string{"", eventAt("6m30s", "scale", `who = "app"`, "to = 5")} {
			saveApp(t, underLoad(15), fleetOf(client, 4, "0s", false), eventAt("6m", "slow-append", `append = "8s"`, `for = "4m"`)+other)

			wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "could not commit offsets for 4m00s")
		}
	}
}

// The broker logs the return of a static member after its poll timeout like a restart, whatever the poll interval is.
func TestReproduceTestsSlowProcessingIfStaticMembersKeepReturning(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, interval := range []int{60, 120, 200} {
		saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"5/s\", backlog = 20000 }]",
			fleetOf("java", 4, "0s", true)+fmt.Sprintf("\nper-record = \"%dms\"\nconfig = { max.poll.interval.ms = %d, "+
				"auto.offset.reset = \"earliest\", enable.auto.commit = false }", 2*(interval+25), 1000*interval), "")

		screen := screenOf(t, "reproduce", "server.log", "-o", t.TempDir()+"/out.toml")
		headline, _, _ := strings.Cut(screen, "Cause")
		wantAll(t, headline, "slow processing")
		wantNone(t, screen, "No consumer setting", "(not tested)")
	}
}

// A group that is stuck in its join phase writes little, so the last failed write can come long before the last eviction.
func TestAWaitDuringFailedWritesIsNoHang(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, gap := range testenv.Sample([]string{"30s", "33s", "36s"}) {
		saveLog(t, "brokers.count = 3\n"+underLoad(20), fleetOf("java-3.9", 6, "0s", false)+"\nper-record = \"5ms\"\n"+
			`config = { partition.assignment.strategy = ["cooperative-sticky"], session.timeout.ms = 30000 }`,
			eventAt("8m", "slow-append", `append = "7s"`, `for = "4m"`)+
				eventAt("9m", "rolling-restart", `who = "app"`, `down = "10s"`, `gap = "`+gap+`"`))

		for _, screen := range []string{screenOf(t, "analyze", "server.log"), screenOf(t, "reproduce", "server.log", "-o", gap+".toml")} {
			wantAll(t, screen, "Fix the brokers")
			wantNone(t, screen, "hang or restart", "thread dump")
		}
	}
}

// Only the rebalance timeout removes a hung sarama member, and a cooperative one can rejoin while it hangs.
func TestCooperativeRebalancingIsNoAdviceForAHungSaramaHandler(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, size := range []int{4, 5, 7} {
		saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 20, rate = \"100/s\" }]",
			fleetOf("sarama", size, "1s", false)+"\nper-record = \"15ms\"",
			eventAt("5m", "stall", `who = "app-2"`, `for = "6m"`)+eventAt("6m", "scale", `who = "app"`, fmt.Sprintf("to = %d", size+1)))

		wantNone(t, screenOf(t, "run", "app.toml"), "Two rolling restarts", "strategy=cooperative-sticky")
		wantNone(t, screenOf(t, "tune", "app.toml"), "NewBalanceStrategyCooperativeSticky")
	}
}

// A closing member can send a heartbeat after a rebalance has begun to wait for it.
func TestAnalyzeAssumesTheUsualSessionTimeoutForSlowStaticRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale(4, 24) {
		pods := "\npod = { kind = \"statefulset\", scheduling = { min = \"55s\", max = \"75s\" } }"
		saveLog(t, fmt.Sprintf("seed = %d\n%s", seed+1, twelveMinutes), fleetOf("java", 5, "jvm", true)+pods,
			eventAt("3m", "rollout", `who = "app"`, `kind = "statefulset"`))

		wantAll(t, screenOf(t, "analyze", "server.log"), "assumes a 45s session timeout")
	}
}

// A member in a slow callback sends heartbeats until it is killed, so the wait for it is longer than its session.
func TestAnalyzeAssumesNoLongerSessionTimeoutForMembersThatWereBusy(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 157))
	for range testenv.Scale(3, 30) {
		fleet := fleetOf("java", 3+draw.IntN(8), "jvm", false) + fmt.Sprintf("\non-revoke = \"%ds\"", 35+draw.IntN(55))
		saveLog(t, twelveMinutes, fleet, rolloutOf("deployment"))

		wantAll(t, screenOf(t, "analyze", "server.log"), "assumes a 45s session timeout")
	}
}

func TestAnalyzeTakesTheRebalanceTimeoutFromTheFencing(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, minutes := range []int{1, 2, 8} {
		fleet := fmt.Sprintf("count = 4\nconfig.group.protocol = \"consumer\"\nconfig.max.poll.interval.ms = %d", minutes*60_000)
		saveLog(t, underLoad(30), fleet, eventAt("12m", "slow-revoke", `who = "app-1"`, fmt.Sprintf(`for = "%dm"`, minutes+1))+
			eventAt("13m", "scale", `who = "app"`, "to = 6"))

		screen := flatOutput("analyze", "server.log")

		wantAll(t, screen, fmt.Sprintf("Impact %d.0 consumer-minutes", minutes))
		wantNone(t, screen, "default timeouts")
	}
}

func TestTuneBlamesNoSessionTimeoutForASlowCallback(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const fleet = "count = 4\nconfig.group.protocol = \"consumer\"\nconfig.max.poll.interval.ms = 120000"
	drop := eventAt("22m", "drop", `who = ["app-2", "app-3"]`, `for = "80s"`)
	saveApp(t, underLoad(35), fleet, eventAt("7m", "slow-revoke", `who = "app-1"`, `for = "3m"`)+eventAt("8m", "scale", `who = "app"`, "to = 6")+drop)
	wantAll(t, flatOutput("tune", "app.toml"), "FIX THE CAUSE", "another fault also evicts healthy consumers", "Cause Slow callback")

	saveApp(t, underLoad(35), fleet, drop)
	wantNone(t, flatOutput("tune", "app.toml"), "another fault")
}

func TestReproduceDoesNotPresentTheLongestWaitAsTypical(t *testing.T) {
	t.Chdir(t.TempDir())
	var events string
	for i, stall := range []string{"20s", "70s", "22s", "25s"} {
		at := fmt.Sprintf("%dm", 4*(i+1))
		events += eventAt(at, "stall", `who = "app-1"`, fmt.Sprintf("for = %q", stall)) + eventAt(at+"1s", "scale", `who = "app"`, fmt.Sprintf("to = %d", 4+i))
	}
	saveLog(t, underLoad(20), "count = 3", events)

	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "waited 1m09s", "Most late rejoins took at most 24s")
}
