package main

import (
	"testing"

	"simulate/internal/testenv"
)

func TestASmallGainInALargeGroupIsStillAGain(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"6m\"\ntopic = [{ name = \"t\", partitions = 400 }]", "count = 100\nconfig.group.protocol = \"consumer\"",
		eventAt("3m", "kill", `who = "app-7"`))
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "Too little gain")
	wantNone(t, screen, "No gain: group session")
}

func TestTheCrashOfASpareMemberIsNotTheCostOfACrash(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"6m\"\ntopic = [{ name = \"t\", partitions = 2 }]", "count = 9", eventAt("3m", "kill", `who = "app-9"`))
	screen := screenOf(t, "tune", "app.toml", "-q")
	wantAll(t, screen, "Outage in a crash 4")
}

func TestNoSessionTimeoutIsAdvisedForAJavaBatchOfMinutes(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 6", `[[fleet]]
name = "bulk"
group = "app"
topics = ["t"]
start.at = "1s"
processing = "4m"
config.max.poll.interval.ms = 900000`)
	run := screenOf(t, "run", "app.toml", "--no-verify")
	wantAll(t, run, "returned during a join")
	wantNone(t, run+flatOutput("lint", "app.toml"), "Raise session.timeout.ms", "session.timeout.ms=")
}

func TestStatefulStreamsKeepsItsTasksInARestart(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"20m\"\n"+twelvePartitionsOnly, "count = 3\nclient = \"streams\"\nconfig.restore-time = \"1m\"",
		eventAt("3m", "rolling-restart", `who = "app"`, `down = "10s"`, `gap = "2m"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "--set-b fleet.app.static=true")
}

func TestTuneAnswersMeasurementsThatNoTimeoutFixes(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "consumer.properties", "group.id=app\n")
	tune := func(flags ...string) string {
		return screenOf(t, append([]string{"tune", "consumer.properties", "-q", "--members", "4", "--longest-pause", "1s"}, flags...)...)
	}
	fullBatch := tune("--per-record", "900ms", "--longest-batch", "450s", "--rate", "2/s")
	wantAll(t, fullBatch, "max.poll.records=")
	wantNone(t, fullBatch, "max.poll.interval.ms=")
	wantAll(t, tune("--per-record", "500ms", "--longest-batch", "310s", "--rate", "2/s"), "max.poll.interval.ms=") // 500 records take less
	wantAll(t, tune("--per-record", "500ms", "--longest-batch", "310s", "--rate", "1/s", "--client", "librdkafka"), "max.poll.interval.ms=")
	wantAll(t, tune("--crashes-per-day", "300"), "FIX THE CAUSE", "Find why the process died")
	wantNone(t, tune("--crashes-per-day", "4"), "FIX THE CAUSE")
}

// With a longer session the probe kills the paused pod first, which only looks like one eviction less.
func TestAProbeKillIsNoCureForAPause(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 4\npod.liveness = { period = \"10s\", failures = 3 }\npod.grace = \"60s\"",
		eventAt("1m", "pause", `who = "any(app)"`, `for = "4m"`, "per-day = 5")+
			eventAt("7m", "restart", `who = "any(app)"`, "graceful = false", `down = "10s"`, "per-day = 1"))
	wantNone(t, screenOf(t, "tune", "app.toml", "-q"), "session.timeout.ms=", "RECOMMENDED")
}

// These clients stall only in a handler. However few records there are, tune has to test the longest batch.
func TestTheRateDoesNotHideTheLongestBatch(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range testenv.Scale([]string{"kafkajs"}, []string{"kafkajs", "sarama"}) {
		for _, rate := range testenv.Scale([]string{"1/h"}, []string{"1/h", "1/min", "1/s"}) {
			saveApp(t, "duration = \"6m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \""+rate+"\" }]",
				"count = 3\nclient = \""+client+"\"", eventAt("1m", "stall", `who = "app-2"`, `for = "100s"`, "per-day = 1"))
			screen := screenOf(t, "tune", "app.toml", "-q")
			wantAll(t, screen, "healthy evictions in a 1m40s batch")
			if wantNone(t, screen, "survived any"); rate == "1/h" {
				wantAll(t, screenOf(t, "run", "app.toml"), "begins with its next record")
			}
		}
	}
}

func TestTuneWarnsOfABatchThatOutlastsTheGracePeriod(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "spring"} {
		saveApp(t, twelveMinutes, "count = 3\nclient = \""+client+"\"\npod.grace = \"30s\"",
			eventAt("1m", "stall", `who = "app-2"`, `for = "2m"`, "per-day = 1"))
		wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "has 30s to shut down")
	}
}

func TestRatesMayBeFractional(t *testing.T) {
	for flag, want := range map[string]string{
		"200": "200/s", "30 / minute": "30/min", "0.05/s": "180/h", "2.5/min": "150/h", "1234.5/s": "1235/s", "0/s": "", "0.1/h": "", "1e3": "",
	} {
		if got := scenarioRate(flag); got != want {
			t.Errorf("%s: got %q, want %q", flag, got, want)
		}
	}
}

func TestNoShorterSessionIsSafeForASlowStaticRestart(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"8m\"\ntopic = [{ name = \"t\", partitions = 1 }]", "count = 3\nstatic = true",
		eventAt("2m", "restart", `who = "app-3"`, `down = "55s"`))
	wantNone(t, screenOf(t, "tune", "app.toml", "-q"), "a shorter session timeout may help", "20s to", "Outage in a crash 0s")
}
