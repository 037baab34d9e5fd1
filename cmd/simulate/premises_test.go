package main

import (
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// Static membership hides the evictions of a member that still commits nothing.
func TestReproduceShowsAFixWithoutProgress(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"1h\"\ntopic = [{ name = \"t\", partitions = 8, rate = \"3/s\", backlog = 20000 }]",
		fleetOf("kafka-python", 4, "0s", false)+"\nper-record = \"800ms\"\nconfig.auto.offset.reset = \"earliest\"", "")
	page := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	if !regexp.MustCompile(`static membership, \w+ session no progress`).MatchString(page) {
		t.Error(page)
	}
	if page = screenOf(t, "analyze", "server.log"); !strings.Contains(page, "0-36 healthy evictions") {
		t.Error(page)
	}
}

// A library that waits for the rebalance timeout has no poll timeout that could explain another member's leave.
func TestAHangDoesNotMakeARestartASecondHang(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, tenHours, fleetOf("sarama", 4, "0s", false),
		eventAt("70m", "stall", `who = "app-2"`, `for = "8m"`)+eventAt("71m", "restart", `who = "app-4"`, `down = "5s"`))
	if page := screenOf(t, "reproduce", "server.log", "-o", "incident.toml"); !regexp.MustCompile(`current [\d.]+/1/`).MatchString(page) {
		t.Error(page)
	}
}

func TestAnswersSayWhatTheyRestOn(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const reproduce = "reproduce server.log -o incident.toml"
	librdkafka := fleetOf("librdkafka", 4, "0s", false)
	hang := eventAt("20m", "stall", `who = "app-2"`, `for = "7m"`) + eventAt("20m30s", "scale", `who = "app"`, "to = 8")
	callback := eventAt("19m50s", "slow-revoke", `who = "app-4"`, `for = "100s"`) +
		eventAt("20m", "rolling-restart", `who = "app"`, `down = "8s"`, `gap = "60s"`)
	streams := fleetOf("streams", 3, "0s", true) + "\nconfig.session.timeout.ms = 300000"
	slowHeartbeat := librdkafka + "\nconfig.heartbeat.interval.ms = 6500"
	crash := eventAt("20m", "restart", `who = "app-2"`, "graceful = false", `down = "8m"`)
	for _, c := range []struct{ fleet, events, command, want, not string }{
		{librdkafka + withKIP848, hang, "analyze server.log", "The new owners waited 5m", "NO PROBLEM"},
		{librdkafka + withKIP848, hang, reproduce, "A blocked call looks the same", "Try A"},
		{librdkafka, callback, reproduce, "or a revoke callback", "a poll timeout in the client log"},
		{librdkafka, callback, "run app.toml", "app-4 was inside a rebalance callback", "also blocked"},
		{slowHeartbeat, crash, reproduce, "app-2 was evicted", "Also:"},
		{streams, crash, "run app.toml --verbose", "With a shutdown that leaves the group", "With a graceful shutdown"},
		{streams, crash, "tune app.toml", "a shorter session timeout may help", "no safe change helps"},
	} {
		saveLog(t, "duration = \"40m\"\ntopic = [{ name = \"t\", partitions = 24 }]", c.fleet, c.events)
		if page := screenOf(t, strings.Fields(c.command)...); !strings.Contains(page, c.want) || strings.Contains(page, c.not) {
			t.Errorf("%s: want %q without %q: %s", c.command, c.want, c.not, page)
		}
	}
}

// The load, the unverified client and the expectation fill the screen, which then omits most notes.
func TestARowThatSavesMoreSaysWhyItIsNotAdvised(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 18, rate = \"100/s\" }]",
		fleetOf("java-3.9", 5, "0s", true)+"\nper-record = \"5ms\""+
			"\nconfig.session.timeout.ms = 300000\nconfig.max.poll.interval.ms = 600000",
		eventAt("10m", "restart", `who = "app-2"`, "graceful = false", `down = "8m"`)+eventAt("11m", "scale", `who = "app"`, "to = 6")+
			"[[expect]]\nthat = \"state(app) == Stable\"\n")
	if page := screenOf(t, "run", "app.toml"); !regexp.MustCompile(`A\) The scenario has no pause.*Try B`).MatchString(page) {
		t.Error(page)
	}
}

func TestLintJudgesEachGroupByItsOwnFaults(t *testing.T) {
	t.Chdir(t.TempDir())
	const short = "\nconfig.session.timeout.ms = 10000"
	other := "[[fleet]]\nname = \"other\"\ntopics = [\"t\"]\ncount = 2\n"
	for _, group := range []string{"app", "other"} {
		for _, fault := range []string{
			eventAt("1h", "slow-assign", `who = "`+group+`-1"`, `for = "3m"`),
			eventAt("1h", "slow-append", `group = "`+group+`"`, `append = "1s"`, `for = "3m"`),
		} {
			saveLog(t, tenHours, fleetOf("java", 3, "0s", false)+short, other+fault)
			page := screenOf(t, "lint", "app.toml")
			if sets := strings.Contains(page, "--set fleet.app.config.session.timeout.ms"); sets != (group == "other") {
				t.Errorf("%s\n%s", fault, page)
			}
		}
	}
}

// The scenario of a deployment can replace a process under another name. Closing the consumer has to cover that exit too.
func TestClosingCoversEveryExitOfADeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	const timeouts = "\nconfig = { session.timeout.ms = 60000, heartbeat.interval.ms = 6000, rebalance.timeout.ms = 120000 }"
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 30 }]", fleetOf("sarama", 6, "3s", false)+timeouts,
		eventAt("10m", "rolling-restart", `who = "app"`, "graceful = false", `down = "8s"`, `gap = "35s"`))
	page := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	if !regexp.MustCompile(`A\) close the consumer on exit \d\.\d `).MatchString(page) {
		t.Error(page)
	}
}

func TestTuneNamesALongSessionThatItCannotSize(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("java", 6, "0s", false)+"\npod.kind = \"deployment\"\nconfig.session.timeout.ms = 180000",
		eventAt("10m", "restart", `who = "app-2"`, "graceful = false", `down = "40s"`))

	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "FIX THE CAUSE", "Try close the consumer on exit", "Set in consumer.properties",
		"A shorter session timeout would shorten each crash")

	// These members become static, and their restart ends the outage before any usual session timeout.
	saveLog(t, halfHour, fleetOf("java", 4, "0s", false)+"\nconfig.session.timeout.ms = 180000",
		eventAt("5m", "restart", `who = "app-2"`, "graceful = false", `down = "20s"`))
	if screen := screenOf(t, "tune", "app.toml", "-q"); !strings.Contains(screen, "group.instance.id") || strings.Contains(screen, "shorten each crash") {
		t.Error(screen)
	}
}
