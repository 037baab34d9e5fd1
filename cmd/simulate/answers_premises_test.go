package main

import "testing"

const lightTraffic = "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 18, rate = \"30/s\" }]"

// A restart ends a scripted stall, although the service that it stands for would still be down.
func TestARestartDoesNotRepairAnotherService(t *testing.T) {
	t.Chdir(t.TempDir())
	const omits, favours = "a restarted process would wait for it too", "cannot repair another service"
	fleet := fleetOf("spring", 4, "5s", false)
	probe := "\npod = { kind = \"deployment\", liveness = { poll-within = \"60s\" } }"
	outage := eventAt("10m", "stall", `who = "app"`, `for = "4m"`, `cause = "dependency"`)
	saveApp(t, lightTraffic, fleet+probe, outage)
	wantAll(t, screenOf(t, "run", "app.toml"), omits, favours)
	saveApp(t, lightTraffic, fleet, outage)
	wantNone(t, screenOf(t, "run", "app.toml"), omits, favours)
	saveApp(t, lightTraffic, fleet+probe, eventAt("10m", "stall", `who = "app"`, `for = "4m"`))
	wantNone(t, screenOf(t, "run", "app.toml"), omits, favours)
}

func TestACauseWithoutDowntimeIsNotChargedWithThatOfAnother(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("spring", 6, "5s", true) + "\nper-record = \"15ms\"\nconfig = { \"session.timeout.ms\" = \"4m\", back-off = \"6m\" }"
	saveApp(t, lightTraffic, fleet,
		eventAt("3m", "scale", `who = "app"`, "to = 4")+eventAt("12m", "fail-records", `who = "app-2"`, `for = "2m"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "POLL TIMEOUT", "(0 from this cause, plus")
}

// Cooperative rebalancing lets the other members consume, so it needs members that do not time out.
func TestNoCooperativeAdviceIfAllMembersKeepTimingOut(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "seed = 99000156\nduration = \"368s\"\ntopic = [{ name = \"t\", partitions = 15, rate = \"40/s\" }]",
		fleetOf("java", 5, "0s", false)+"\nper-record = \"218ms\"\nconfig.max.poll.interval.ms = 60000", "")
	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "STUCK REBALANCE", "Lower max.poll.records")
	wantNone(t, screen, "CooperativeStickyAssignor")
}
