package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// Each offset commit logs a line while writes fail. However many there are, they are one incident with a start and a length.
func TestFailedWritesHaveOneCountAndATime(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 9))
	for range testenv.Scale(4, 20) {
		saveLog(t, twelveMinutes, fleetOf("java", 3, "0s", false), "")
		log, _ := os.ReadFile("server.log")
		_, coordinator, _ := strings.Cut(string(log), " INFO ")
		coordinator, _, _ = strings.Cut(coordinator, "] ")
		_, partition, _ := strings.Cut(coordinator, "partition=")
		start := time.Date(2026, 1, 1, 0, 2+draw.IntN(40), 0, 0, time.UTC)
		seconds, perSecond := 10+draw.IntN(45), []int{1, 10, 500}[draw.IntN(3)]
		count := seconds*perSecond + 1
		for i := range count {
			log = fmt.Appendf(log, "[%s] ERROR %s] Failed to write records to __consumer_offsets-%s due to an unexpected error: no replicas.\n",
				start.Add(time.Duration(i)*time.Second/time.Duration(perSecond)).Format("2006-01-02 15:04:05,000"), coordinator, partition)
		}
		save(t, "server.log", string(log))

		wantAll(t, screenOf(t, "analyze", "server.log"),
			"had failed writes to __consumer_offsets ("+start.Format(time.TimeOnly)+")", fmt.Sprintf("failed %d times in %ds", count, seconds))
		wantNone(t, screenOf(t, "analyze", "server.log", "--format", "html"), ". .<") // this impact has no assumptions
	}
}

// Consumers that wait for one service leave at one moment, and some libraries give no reason.
func TestLeavesAtOneMomentAreNoRollingDeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 10))
	for range testenv.Scale(3, 12) {
		size, late := 5+draw.IntN(5), 5+draw.IntN(20)
		events := eventAt(fmt.Sprintf("%ds", 120+late), "stall", `who = "app-1"`, `for = "64s"`)
		for member := 2; member <= size; member++ {
			events += eventAt("2m", "stall", fmt.Sprintf(`who = "app-%d"`, member), `for = "64s"`)
		}
		saveLog(t, twelveMinutes, fleetOf("java-2.8", size, "0s", false)+"\nconfig.max.poll.interval.ms = 60000", events)

		for _, screen := range []string{flatOutput("analyze", "server.log"), flatOutput("reproduce", "server.log", "-o", "incident.toml")} {
			wantAll(t, screen, "slow processing")
			wantNone(t, screen, "one after another", "needs no fix")
		}
	}
}

// librdkafka gives up its member ID when its requests wait behind a slow commit. The broker logs that like a restart.
func TestSlowCommitsAreACandidateWhenMostMembersRejoinAhead(t *testing.T) {
	t.Chdir(t.TempDir())
	for size := range testenv.Scale(1, 4) {
		events := eventAt("116s", "slow-append", `append = "7s"`, `for = "80s"`) + eventAt("123s", "scale", `who = "app"`, fmt.Sprint("to = ", 6+size))
		saveLog(t, loadedCluster("5/s"), fleetOf("librdkafka", 5+size, "0s", false)+"\nper-record = \"55ms\"", events)

		wantAll(t, flatOutput("analyze", "server.log"), "slow offset commits")
		wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "slow offset commits")
	}
}

func TestARevocationBehindFailedWritesIsNoSlowProcessing(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("spring", 3, "0s", false) + "\nper-record = \"44ms\"\nconfig = { group.protocol = \"consumer\", max.poll.interval.ms = 60000 }"
	saveLog(t, loadedCluster("2/s"), fleet,
		eventAt("83s", "slow-append", `append = "7s"`, `for = "76s"`)+eventAt("90s", "scale", `who = "app"`, "to = 4"))

	for _, screen := range []string{flatOutput("analyze", "server.log"), flatOutput("reproduce", "server.log", "-o", "incident.toml")} {
		wantAll(t, screen, "Fix the brokers")
		wantNone(t, screen, "slow processing", "Process records faster")
	}
}

func TestEndingTheEvictionsDoesNotEndAListenersOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(30), fleetOf("spring", 3, "0s", false)+"\nconfig = { back-off = \"3m\", max.poll.interval.ms = \"2m\" }",
		eventAt("5m", "fail-records", `who = "app"`, `for = "8m"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "most of the lag remains")
	wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.config.back-off=10s"), "less downtime", "Peak lag (records)")
}

func TestALoopOfPollTimeoutsDoesNotLookCheaperThanDeployments(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"2/s\", backlog = 4000 }]",
		fleetOf("kafka-python", 3, "0s", false)+"\nper-record = \"800ms\"\nconfig.auto.offset.reset = \"earliest\"", "")

	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "current no progress", "lower max.poll.records")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml", "--assume", "slow-processing"), "current no progress")
}

func TestEachCommandNamesTheJoinsThatALongerSessionFails(t *testing.T) {
	t.Chdir(t.TempDir())
	for client, fails := range map[string]bool{"sarama": true, "kafka-python-2.0": false} {
		saveApp(t, twelveMinutes, fleetOf(client, 3, "0s", false), eventAt("3m", "pause", `who = "app-1"`, `for = "25s"`))
		for _, command := range []string{"lint", "run"} {
			screen := flatOutput(command, "app.toml", "--verbose")
			if wantAll(t, screen, "45s"); strings.Contains(screen, "Joins that wait for a crashed member then fail") != fails {
				t.Errorf("%s, %s: %s", client, command, screen)
			}
		}
	}
}

func TestTuneComparesNoDeploymentWithAGroupThatNeverForms(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("java", 6, "20s", false)+`
pod = { kind = "deployment", liveness = { period = "5s", failures = 3 } }
config.partition.assignment.strategy = "cooperative-sticky"`, eventAt("5m", "pause", `who = "app-2"`, `for = "35s"`))

	screen := screenOf(t, "tune", "app.toml", "-q")

	wantAll(t, screen, "no group", "failureThreshold")
	wantNone(t, screen, "instead of 0s")
}

func TestFromRefusesAScenario(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 3\nconfig.session.timeout.ms = 10000", eventAt("3m", "kill", `who = "app-1"`))
	for _, command := range [][]string{{"init"}, {"reproduce", "server.log"}} {
		text, err := simulate(append(command, "--from", "app.toml")...)
		if text != "" || err == nil || !strings.Contains(err.Error(), "--from app.toml: the file is a scenario") {
			t.Errorf("%s: got the error %v and %q", command[0], err, text)
		}
	}
}

func TestSweepSaysIfItsBaselineIsNotTheScenario(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 2", "")
	for flags, noted := range map[string]bool{
		"--param session.timeout.ms=10s,45s":                               true,
		"--param session.timeout.ms=45000,10s":                             false,
		"--param session.timeout.ms=10s,45s --base session.timeout.ms=10s": false,
	} {
		notes := warningsOf(t, strings.Fields("sweep app.toml --replications 1 "+flags)...)
		if strings.Contains(notes, "session.timeout.ms=45s. To compare") != noted {
			t.Errorf("%s: %q", flags, notes)
		}
	}
}

// The finding about frequent rebalances has to agree with the incident that caused them.
func TestFrequentRebalancesGetNoCauseOfTheirOwn(t *testing.T) {
	t.Chdir(t.TempDir())
	wantNot := func(wrong string) {
		t.Helper()
		_, frequent, found := strings.Cut(screenOf(t, "analyze", "server.log", "--format", "json"), `"verdict": "frequent-rebalances"`)
		if finding, _, _ := strings.Cut(frequent, `"fixes"`); !found || strings.Contains(finding, wrong) {
			t.Errorf("the finding is %q", finding)
		}
	}
	save(t, "app.toml", drawn.Plant(84000073).Text()) // a stall and a pause in a cooperative group that gives no reasons
	saveLogOfApp(t)
	wantNot("Possible metadata change")

	saveLog(t, "duration = \"301s\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 8 }]",
		fleetOf("java-3.9", 4, "0s", false)+"\nconfig.max.poll.interval.ms = 60000",
		eventAt("106s", "slow-append", `append = "7s"`, `for = "64s"`)+eventAt("114s", "scale", `who = "app"`, "to = 5"))
	wantNot("Slow rejoin:")
}

func TestAScenarioIsKnownByItsFleets(t *testing.T) {
	for text, want := range map[string]bool{
		`fleet = [{ name = "app" }]`: true, "[[ fleet ]]\ncount = 1": true, "[[fleet]]\ncount =": true,
		"# [[fleet]]\ngroup_id = \"app\"": false, `fleet = "trucks"`: false, "[fleet]\ngroup_id = \"app\"": false,
	} {
		if isScenario([]byte(text)) != want {
			t.Errorf("isScenario(%q) is not %t", text, want)
		}
	}
}
