package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

// wantOneValue checks that lint, run and tune each advise a setting, and all with the same value.
func wantOneValue(t *testing.T, key string) {
	t.Helper()
	pattern := regexp.MustCompile(key + `=(\w+)`) // a dot also matches Python's underscore
	advised := map[string][]string{}
	for _, args := range [][]string{{"lint"}, {"run"}, {"tune", "-q"}} {
		screen := flatOutput(append(args, "app.toml")...)
		matches := pattern.FindAllStringSubmatch(screen, -1)
		if matches == nil {
			t.Errorf("%s advises no %s:\n%s", args[0], key, screen)
		}
		for _, m := range matches {
			value := m[1]
			if d, err := time.ParseDuration(value); err == nil {
				value = strconv.FormatInt(d.Milliseconds(), 10)
			}
			advised[value] = append(advised[value], args[0])
		}
	}
	if len(advised) > 1 {
		t.Errorf("%s: %v", key, advised)
	}
}

func TestCommandsAdviseOneBatchSize(t *testing.T) {
	testenv.Long(t)
	draw := rand.New(rand.NewPCG(35, 1))
	for range 6 {
		client, count := []string{"java", "spring", "kafka-python"}[draw.IntN(3)], 2+draw.IntN(3)
		perRecord, static := 700<<draw.IntN(4)+draw.IntN(300), client != "kafka-python" && draw.IntN(3) == 0
		t.Run(fmt.Sprint(client, count, perRecord, static), func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveApp(t, strings.NewReplacer("3/s", "6/min", "45m", "3h").Replace(backlogged), workingOff(client, count, static, perRecord), "")
			wantOneValue(t, "max.poll.records")
		})
	}
}

func TestCommandsAdviseOneSessionTimeout(t *testing.T) {
	testenv.Long(t)
	for _, c := range [][3]string{{"librdkafka", "drop", "25s"}, {"java", "pause", "35s"}, {"spring", "pause", "50s"}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveApp(t, halfAnHour, fleetOf(c[0], 4, "0s", false)+"\nconfig.session.timeout.ms = 15000",
				eventAt("3m", c[1], `who = "app-2"`, fmt.Sprintf("for = %q", c[2])))
			wantOneValue(t, "session.timeout.ms")
		})
	}
}

func TestEveryCommandSeesAPollTimeoutWithoutAnEviction(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const longer = "max.poll.interval.ms=3m"
	saveApp(t, halfAnHour, fleetOf("java", 4, "0s", true)+"\nconfig.max.poll.interval.ms = 60000",
		eventAt("5m", "stall", `who = "app-2"`, `for = "90s"`)+"[[expect]]\nthat = \"poll_overruns(app) == 0\"\n")
	wantAll(t, flatOutput("check", "app.toml"), "poll_overruns(app) == 0: got 1", "app-2 had exceeded max.poll.interval.ms")
	wantNone(t, screenOf(t, "run", "app.toml", "--set", longer), "FAILED")
	wantAll(t, flatOutput("diff", "app.toml", "--set-b", longer), "A exceeds max.poll.interval.ms once")
	wantAll(t, flatOutput("sweep", "app.toml", "-q", "--param", longer+",1m"), "poll timeouts without an eviction")
	wantOneValue(t, "max.poll.interval.ms")
}

func TestSweepAllowsTheNoiseThatRunAllows(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, strings.Replace(halfAnHour, "= 12", "= 48", 1), fleetOf("java", 4, "0s", false), eventAt("5m", "pause", `who = "app-2"`, `for = "5s"`))
	wantAll(t, flatOutput("sweep", "app.toml", "-q", "--param", "event.1.for=5s,7s"), "NO CLEAR EFFECT", "under 1s per partition")
	wantAll(t, flatOutput("sweep", "app.toml", "-q", "--param", "event.1.for=5s,15s"), "HARMFUL")

	saveApp(t, strings.Replace(halfAnHour, "= 12", "= 600", 1), fleetOf("java", 60, "0s", false), eventAt("5m", "pause", `who = "app-2"`, `for = "5s"`))
	wantAll(t, flatOutput("sweep", "app.toml", "-q", "--replications", "2", "--param", "event.1.for=5s,30s"), "HARMFUL")
}

func TestComparisonsNameMoreSkippedRecords(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "20m"`+"\n"+`topic = [{ name = "t", partitions = 6, rate = "30/s" }]`,
		"count = 3\nconfig.metadata.max.age.ms = 30000", eventAt("6m", "partitions", `topic = "t"`, "count = 12"))
	wantAll(t, flatOutput("diff", "app.toml", "--set-b", "metadata.max.age.ms=5m"), "than A, and skips 3,")
	sweep := flatOutput("sweep", "app.toml", "-q", "--param", "metadata.max.age.ms=30s,5m")
	wantAll(t, sweep, "more skipped records")
	wantNone(t, sweep, "lag")
}

func TestAGroupThatCatchesUpAfterAFullRestart(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, `duration = "20m"`+"\n"+`topic = [{ name = "t", partitions = 6, rate = "3/s" }]`,
		workingOff("kafka-python", 3, false, 800)+"\nconfig.max.poll.interval.ms = 900000", eventAt("3m", "restart", `who = "app"`, `down = "9m"`))
	screen := flatOutput("explain", "app.toml")
	wantAll(t, screen, "No consumer of the group ran for 8m", "records behind at the end")
	wantNone(t, screen, "lag growing")
	if m := regexp.MustCompile(`restart of (\S+) \S+ (\S+) started`).FindStringSubmatch(screen); m == nil || m[1] != m[2] {
		t.Errorf("want a start after that member's own restart:\n%s", screen)
	}
	wantAll(t, flatOutput("run", "app.toml", "--no-verify", "--set", "max.poll.interval.ms=5m"), "lag growing")
}

func TestAFullStopIsNotAdvisedBesideAFarBetterOption(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, strings.Replace(halfAnHour, "= 12", "= 32", 1), fleetOf("librdkafka", 8, "0s", false)+`
on-revoke = "5s"
on-assign = "8s"
pod = {}`, eventAt("5m", "rollout", `who = "app"`, `kind = "statefulset"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "Fix Move slow work", "Try B: limit callbacks")
}

func TestLintSizesTheBatchesOfACooperativeConsumer(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, backlogged, workingOff("streams", 4, false, 300), eventAt("5m", "rolling-restart", `who = "app"`, `down = "10s"`, `gap = "1m"`))
	wantAll(t, flatOutput("lint", "app.toml"), "a deployment with a backlog", "max.poll.records=50")
	wantNone(t, flatOutput("run", "app.toml", "--no-verify"), " 0 healthy evictions")
	wantAll(t, flatOutput("run", "app.toml", "--no-verify", "--set", "max.poll.records=50"), " 0 healthy evictions")
}

func TestTuneStatesWhatItsAnswerLeavesOut(t *testing.T) {
	testenv.Long(t)
	const head = "duration = \"40m\"\ntopic = [{ name = \"t\", partitions = 18, rate = \"30/s\" }]"
	for _, c := range []struct{ name, fleet, events, want string }{
		{
			"a crash loop beside the cause", fleetOf("sarama", 6, "3s", false) + "\npod.kind = \"deployment\"",
			eventAt("8m", "kill", `who = "app-2"`, `every = "3m"`, "times = 4") +
				eventAt("25m", "drop", `who = "app-5"`, `for = "25s"`, `every = "5m"`, "times = 2"),
			"stop the repeated crashes of app-2 before",
		},
		{
			"dynamic membership", fleetOf("java", 4, "5s", true) + "\npod = {}",
			eventAt("10m", "rollout", `who = "app"`, `kind = "statefulset"`), "to weigh dynamic membership",
		},
		{
			"an assumed batch that evicts no member", fleetOf("java", 4, "0s", true) + "\nconfig.max.poll.interval.ms = 60000",
			eventAt("3m", "stall", `who = "app-2"`, `for = "70s"`, `assumed = ["for"]`, "per-day = 1"), "members exceed max.poll.interval.ms if",
		},
		{
			"the autoscaler's minimum", "count = 2\nper-record = \"100ms\"\npod = {}\nautoscaler = { min = 1, max = 10, lag = 200, stabilization = \"1m\" }",
			"", "the steady load (5 replicas)",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveApp(t, head, c.fleet, c.events)
			wantAll(t, flatOutput("tune", "app.toml", "-q"), c.want)
		})
	}
}
