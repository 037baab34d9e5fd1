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
