package main

import (
	"strings"
	"testing"
)

func TestAPassSaysWhatTheRunDidNotTest(t *testing.T) {
	t.Chdir(t.TempDir())
	const loaded = "duration = \"12m\"\ntopic = [{ name = \"t\", partitions = 12, backlog = 1000 }]"
	const expectation = "[[expect]]\nthat = \"healthy_evictions(app) == 0\"\n"
	configure := eventAt("1m", "configure", `who = "app"`, "config.max.poll.interval.ms = 60000")
	for _, c := range []struct{ head, fleet, events, note string }{
		{twelveMinutes, "", eventAt("2m", "slow-revoke", `who = "app-2"`, `for = "7m"`), "had no effect"},
		{twelveMinutes, "", eventAt("9m", "stall", `who = "app-2"`, `for = "7m"`), "Raise duration"},
		{twelveMinutes, "", eventAt("11m55s", "kill", `who = "app-2"`), "Raise duration"},
		{twelveMinutes, `per-record = "2s"`, "", "no topic has a rate"},
		{loaded, "", "", "skips the backlog"},
		{twelveMinutes, "", configure, "no event starts it again"},

		{twelveMinutes, "", eventAt("2m", "kill", `who = "app-2"`), ""},
		{loaded, `config.auto.offset.reset = "earliest"`, "", ""},
		{twelveMinutes, "", configure + eventAt("2m", "restart", `who = "app-2"`, `down = "1s"`), ""},
	} {
		saveApp(t, c.head, "count = 3\n"+c.fleet, c.events+expectation)
		checked := screenOf(t, "check", "app.toml")
		if c.note == "" {
			wantAll(t, checked, "1 expectation 1 passed")
			continue
		}
		if wantAll(t, checked, c.note); c.head != loaded { // diff names a skipped backlog only if the runs differ in it
			wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.config.session.timeout.ms=30s"), c.note)
		}
	}
}

func TestAMeasuredRateDoesNotMakeAFaultWorse(t *testing.T) {
	t.Chdir(t.TempDir())
	crash := func(keys ...string) string {
		return eventAt("2m", "restart", append([]string{`who = "app-2"`, "graceful = false", `down = "10s"`}, keys...)...)
	}
	stall := func(length string) string { return eventAt("2m", "stall", `who = "app-2"`, length, "per-day = 1") }
	for event, ordinary := range map[string]bool{
		crash("per-day = 1", `assumed = ["per-day"]`): true, crash("per-day = 0.05"): true, stall(`for = "15s"`): true,
		crash(): false, crash("per-day = 300"): false, stall(`for = "6m"`): false,
	} {
		saveApp(t, twelveMinutes, "count = 3", event)
		if screen := screenOf(t, "run", "app.toml", "--no-verify"); strings.HasPrefix(screen, "OK") != ordinary {
			t.Errorf("%s\n%s", event, screen)
		}
	}
}
