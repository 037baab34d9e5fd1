package main

import (
	"fmt"
	"regexp"
	"testing"

	"simulate/internal/testenv"
)

const busyTopic = "duration = \"5m\"\nnetwork.latency = \"5ms\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"360/s\" }]"

func advisedCount(t *testing.T, screen string) string {
	t.Helper()
	count := regexp.MustCompile(`need at least (\d+) consumers to catch up, not 3\.`).FindStringSubmatch(screen)
	if count == nil {
		t.Fatal(screen)
	}
	return count[1]
}

func TestTheAdvisedConsumersKeepUp(t *testing.T) {
	for _, c := range testenv.Sample([]struct{ client, cost string }{
		{"java", "processing = \"100ms\"\nconfig.max.poll.records = 10"},
		{"librdkafka", `processing = "10ms"`},
		{"kafkajs", `processing = "10ms"`},
		{"kafka-go", "processing = \"10ms\"\nconfig.CommitInterval = \"1s\""},
		{"spring", `config.idle-between-polls = "5s"`},
		{"spring", `config.ack-mode = "record"`},
	}) {
		t.Run(c.client+c.cost, func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveApp(t, busyTopic, fleetOf(c.client, 3, "0s", false)+"\nper-record = \"10ms\"\n"+c.cost, "")
			count := advisedCount(t, screenOf(t, "run", "app.toml", "--no-verify"))
			wantAll(t, screenOf(t, "run", "app.toml", "--no-verify", "--set", "fleet.app.count="+count), "OK: ")
		})
	}
}

// The verdict follows the busiest consumer, however the fleet subscribes, and the advised count keeps up.
func TestOverloadFollowsTheBusiestConsumer(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, subscription := range []string{`topics = ["t"]`, `pattern = "t.*"`} {
		for _, partitions := range testenv.Scale([]int{7}, []int{4, 5, 6, 7, 10, 11}) {
			run := func(count string, percent int) string {
				owned := (partitions + 2) / 3
				save(t, "app.toml", fmt.Sprintf(`duration = "10m"
topic = [{ name = "t", partitions = %d, rate = "%d/s" }]
fleet = [{ name = "app", %s, count = %s, per-record = "10ms" }]`, partitions, percent*partitions/owned, subscription, count))
				return screenOf(t, "run", "app.toml", "--no-verify")
			}
			wantAll(t, run("3", 95), "OK: ")
			wantAll(t, run(advisedCount(t, run("3", 104)), 104), "OK: ")
		}
	}
}

func TestAGroupThatKeepsUpIsNotOverloaded(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, busyTopic, "count = 24\nper-record = \"40ms\"", eventAt("4m50s", "restart", `who = "app-1"`, `down = "20s"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "OK: ")

	// Spring cuts the idle time to 25s, so each consumer can take 20 records a second, and gets 15.
	saveApp(t, busyTopic, fleetOf("spring", 24, "0s", false)+`
per-record = "20ms"
config = { idle-between-polls = "60s", max.poll.interval.ms = 30000 }`, "")
	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "capacity")
}

// The mean of this log-normal distribution is 30.1ms.
func TestTheLoadIncludesRareSlowRecords(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, busyTopic, "count = 6\nper-record = { p50 = \"2ms\", p99 = \"450ms\" }", "")
	if screen := screenOf(t, "run", "app.toml", "--no-verify"); !regexp.MustCompile(`load is (17[89]|18[012])%`).MatchString(screen) {
		t.Error(screen)
	}
}

func TestCheckNamesAnIgnoredEnforcement(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("librdkafka", 3, "0s", false), eventAt("1m", "enforce-rebalance", `who = "app-1"`))
	wantAll(t, screenOf(t, "check", "app.toml"), "may ignore that event")
	saveApp(t, twelveMinutes, fleetOf("java", 3, "0s", false), eventAt("1m", "enforce-rebalance", `who = "app-1"`))
	wantNone(t, screenOf(t, "check", "app.toml"), "may ignore that event")
}

func TestACostThatRunsOmitIsStated(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, busyTopic, fleetOf("kafka-go", 3, "0s", false)+"\nper-record = \"1ms\"", "")
	wantAll(t, screenOf(t, "run", "app.toml"), "POSSIBLE OVERLOAD", "Set CommitInterval")
	wantAll(t, screenOf(t, "check", "app.toml"), "Set CommitInterval")
	wantAll(t, screenOf(t, "run", "app.toml", "--set", "fleet.app.config.CommitInterval=1s"), "OK: ")

	saveApp(t, busyTopic, "count = 3\nper-record = \"6.5ms\"\npauses = { every = \"3s\", for = \"1s\" }", "")
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "% of the time", "possible overload")
}

func TestTuneDefersATimeoutThatWorsensTheCause(t *testing.T) {
	testenv.Long(t)
	for _, client := range []string{"kafka-python-2.0", "java-2.0"} { // neither has static membership
		t.Chdir(t.TempDir())
		saveApp(t, halfAnHour, fleetOf(client, 6, "0s", false),
			eventAt("10m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "20s"`))
		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, "FIX THE CAUSE", "until then, do not apply")
		wantNone(t, screen, "--apply")
	}
}

func TestBriefPausesOfAGroupThatKeepsUpAreNoAlarm(t *testing.T) {
	t.Chdir(t.TempDir())
	for pauses, want := range map[string]string{
		`"cpu-throttling"`:                   "OK: ",
		`{ every = "3s", for = "300ms" }`:    "OK: ",
		`{ every = "20s", for = "2s" }`:      "% of the time",
		`{ every = "800ms", for = "400ms" }`: "% of the time",
	} {
		saveApp(t, lightLoad(5), "count = 3\npauses = "+pauses, "")
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), want, "pauses")
	}
}

func TestAnOverloadBesideALoopSaysThatLagKeepsGrowing(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := "client = \"spring\"\ncount = 3\nper-record = \"750ms\"\nconfig.max.poll.interval.ms = 60000"
	saveApp(t, lightLoad(20), fleet, "")
	wantAll(t, screenOf(t, "run", "app.toml"), "REBALANCE LOOP", "overload (lag grows until you add capacity)")
}
