package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// Cooperative members keep consuming in a long rebalance, but cannot commit before their partitions move.
func TestAdviceStatesItsRedeliveries(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(12), autoscaled("java", 7), eventAt("2m", "stall", `who = "app-2"`, `for = "4m"`))
	changed := screenOf(t, "run", "app.toml", "--no-verify", "--set", "partition.assignment.strategy=cooperative-sticky")
	count := regexp.MustCompile(`([\d,]+) redelivered`).FindStringSubmatch(changed)
	if count == nil {
		t.Fatalf("nothing is redelivered in\n%s", changed)
	}
	wantAll(t, screenOf(t, "run", "app.toml"), "It redelivers "+strings.ReplaceAll(count[1], ",", "")+" more records")
	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "more records are redelivered", "KIP-848 Only to avoid the redeliveries")
}

func TestALongerTimeoutWithoutAGainIsNotAdvised(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 4\nstatic = true\nconfig.max.poll.interval.ms = 90000",
		eventAt("2m", "stall", `who = "app-4"`, `for = "2m"`))
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "trade-off", "It saves no downtime.")
	wantNone(t, screen, "Try A")

	saveApp(t, twelveMinutes, "count = 5\nclient = \"connect\"",
		eventAt("2m", "slow-assign", `who = "leader(app)"`, `for = "70s"`)+eventAt("130s", "scale", `who = "app"`, "to = 6"))
	screen = screenOf(t, "run", "app.toml")
	wantAll(t, screen, "Every rebalance then waits for the assignor")
	wantNone(t, screen, "Try A")
}

func TestAWaitForAServiceIsNotCalledSlowWork(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 3\nconfig.max.poll.interval.ms = 30000",
		eventAt("2m", "stall", `who = "app"`, `for = "50s"`, `cause = "dependency"`))
	for _, command := range testenv.Sample([]string{"run", "tune"}) {
		screen := screenOf(t, command, "app.toml", "-q")
		wantAll(t, screen, "covers only short outages of that service")
		wantNone(t, screen, "slow work")
	}
}

// Its temporary leave keeps the group in Reconciling, but no other member waits.
func TestAStalledStaticMemberOfAConsumerGroupBlocksNoOne(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 4\nstatic = true\nconfig.group.protocol = \"consumer\"", eventAt("5m", "stall", `who = "app-2"`, `for = "7m"`))
	screen := screenOf(t, "tune", "app.toml", "-q")
	wantAll(t, screen, "max.poll.interval.ms=900000")
	wantNone(t, screen, "No acceptable", "Remove group.instance.id")
}

// The old pods have stopped long before the join phase ends, so no assignor keeps their partitions consumed.
func TestCooperativeRebalancingDoesNotHelpNewInstanceIDs(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(20), fleetOf("java", 4, "15s", true)+"\nconfig.session.timeout.ms = 300000", rolloutOf("deployment"))
	screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
	if !regexp.MustCompile(`current 11\d\.\d `).MatchString(screen) {
		t.Errorf("want 12 partitions down for two sessions in\n%s", screen)
	}
	wantNone(t, screen, "cooperative")
}

func TestAnOptionKeepsItsLetter(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"12m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"40/s\" }]",
		fleetOf("spring", 4, "25s", false)+"\nper-record = \"50ms\"\npod.liveness = { initial-delay = \"40s\", poll-within = \"60s\" }",
		eventAt("5m", "stall", `who = "app-2"`, `for = "3m"`))
	brief := screenOf(t, "run", "app.toml")
	wantAll(t, brief, "--verbose shows 1 more option", ") liveness")
	wantAll(t, screenOf(t, "run", "app.toml", "--verbose"), regexp.MustCompile(`[A-H]\) [a-z]\S+`).FindAllString(brief, -1)...)
}

func TestReproduceStatesWhatNoFlagGave(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	given := []string{
		"reproduce", "server.log", "--client", "java", "--set", "partitions=12", "--set", "session.timeout.ms=3m",
		"--set", "max.poll.interval.ms=5m", "-o",
	}
	const fleet = "count = 4\nconfig.session.timeout.ms = 180000"
	saveLog(t, twelveMinutes, fleet, eventAt("5m", "restart", `who = "app-2"`, "graceful = false", `down = "5s"`))
	wantAll(t, screenOf(t, append(given, "a.toml")...), "Assumed No load.")

	saveLog(t, twelveMinutes, fleet+"\nstatic = true", eventAt("2m", "rolling-restart", `who = "app"`, `down = "90s"`, `gap = "10s"`))
	wantAll(t, screenOf(t, append(given, "b.toml")...), "does not show how long", "Restarts of 3s")
}

func TestScalingAfterCrashesIsNoReasonForAFullStop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(30), autoscaled("librdkafka", 5), eventAt("2m", "kill", `who = "app-3"`, `every = "7m"`, "times = 4"))
	screen := screenOf(t, "run", "app.toml", "--verbose")
	wantAll(t, screen, "It needs a full stop, which pays off only if such faults go on.")
	wantNone(t, screen, "Full stop: stop every consumer")
}

func TestOOMKillsNeedTheirCauseFound(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, fleetOf("sarama", 4, "5s", false)+"\npod.kind = \"deployment\"",
		eventAt("5m", "kill", `who = "app-2"`, `every = "3m"`, "times = 4", `cause = "out-of-memory"`))
	screen := screenOf(t, "tune", "app.toml", "-q")
	wantAll(t, screen, "FIX THE CAUSE", "Safety floor (network drop) FAILS")
	wantNone(t, screen, "a shorter session timeout may help")
	shareClientID(t, "sarama")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "ind why the process died")
}

func TestAGuessedLibraryThatDecidesIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 5\nclient = \"kafka-python-2.0\"", eventAt("5m", "drop", `who = ["app-2", "app-4"]`, `for = "25s"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "hold only for kafka-go")
}

func TestTuneLeadsToTheOptionOfRunIfThatGainsMore(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const flapping = `count = 2
client = "librdkafka"
per-record = "100ms"
boot = "10s"
on-assign = "8s"
pod.kind = "deployment"
autoscaler = { min = 2, max = 10, lag = 100, stabilization = "30s" }`
	for _, c := range []struct{ load, fleet, events, set string }{
		{"", "count = 3", eventAt("2m", "slow-revoke", `who = "app-2"`, `for = "3m"`) + eventAt("3m", "scale", `who = "app"`, "to = 6"), "for=1s"},
		{`rate = "30/s"`, flapping, "", "autoscaler.min=4"},
	} {
		save(t, "app.toml", "duration = '20m'\n[[topic]]\nname = 't'\npartitions = 12\n"+c.load+
			"\n[[fleet]]\nname = 'app'\ntopics = ['t']\n"+c.fleet+"\n"+c.events)
		_, next, _ := strings.Cut(screenOf(t, "run", "app.toml"), "Next:")
		wantAll(t, next, c.set)
		wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "FIX THE CAUSE", "of downtime per partition instead of", "Next:"+next)
		wantAll(t, screenOf(t, "tune", "app.toml", "-q", "--format", "json"), `"try_first"`, c.set)
	}
}

func TestTuneDoesNotEndorseALongSessionThatNoPauseNeeds(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 3\nstatic = true\nconfig.session.timeout.ms = 300000",
		eventAt("2m", "restart", `who = "app-2"`, "graceful = false", `down = "8m"`, "per-day = 1"))
	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "MEASURE FIRST", "would shorten each crash")
}

// No other member waits for such a stall under either protocol, so a daily one is slow work for both commands.
func TestRunAndTuneAgreeOnADailyStallOfAStaticMember(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, protocol := range []string{"classic", "consumer"} {
		saveApp(t, halfAnHour, "count = 4\nstatic = true\nconfig.group.protocol = \""+protocol+"\"",
			eventAt("5m", "stall", `who = "app-2"`, `for = "7m"`, "per-day = 2"))
		screen := screenOf(t, "run", "app.toml")
		wantAll(t, screen, "Fix Raise max.poll.interval.ms", "max.poll.interval.ms=15m")
		wantNone(t, screen, "max.poll.interval.ms=1m ")
		wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "max.poll.interval.ms=900000")
	}
}

func TestTuneShowsTheSmallerBatchThatRunAdvises(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"25m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"4/s\", backlog = 12000 }]", `count = 4
per-record = "300ms"
config = { group.protocol = "consumer", max.poll.interval.ms = 120000, max.poll.records = 50, auto.offset.reset = "earliest" }`, "")
	_, next, _ := strings.Cut(screenOf(t, "run", "app.toml"), "Next:")
	wantAll(t, next, "max.poll.records=")
	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "Try max.poll.records=", "Next:"+next)
}

func TestRunNamesTheRestartsThatAnalyzeReports(t *testing.T) {
	t.Chdir(t.TempDir())
	for times := 1; times <= 4; times++ {
		saveLog(t, halfAnHour, fleetOf("java", 4, "2s", false),
			eventAt("5m", "restart", `who = "app-2"`, `down = "30s"`, `every = "6m"`, fmt.Sprint("times = ", times)))
		const fix = "what keeps restarting the consumer"
		inRun, inLog := screenOf(t, "run", "app.toml"), screenOf(t, "analyze", "server.log")
		if want := times > 1; strings.Contains(inRun, fix) != want || strings.Contains(inLog, fix) != want {
			t.Errorf("%d restarts:\n%s\n%s", times, inRun, inLog)
		}
	}
}
