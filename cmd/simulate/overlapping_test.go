package main

import (
	"fmt"
	"testing"
)

// When faults overlap, each statement is still about the fault, member and time that the trace shows.
func TestStatementsAboutOverlappingFaults(t *testing.T) {
	const (
		shortPoll = "\nconfig.max.poll.interval.ms = 60000"
		probed    = "\npod.liveness = {}"
		thrice    = "every = \"160s\"\ntimes = 3"
	)
	on := func(at, do, who, length string, keys ...string) string {
		return eventAt(at, do, append(keys, fmt.Sprintf("who = %q\nfor = %q", who, length))...)
	}
	for _, c := range []struct{ name, rate, fleet, events, want, wrong string }{
		{
			"a stall within a stall prolongs it", "", fleetOf("java", 3, "0s", false),
			on("2m", "stall", "app-2", "2m") + on("3m", "stall", "app-2", "2m"), "app-2 stopped polling for 4m", "Also startup",
		},
		{
			"a drop stops heartbeats, and a stall does not", "", fleetOf("java", 3, "0s", false),
			on("154s", "stall", "app-1", "55s") + on("161s", "drop", "app-1", "40s"), "network fault (app-1)", "from 2m34s. The coordinator evicted",
		},
		{
			"a scale-up stops no pod of a rollout", "5/s", fleetOf("java", 2, "8s", true) + "\npod = {}",
			eventAt("173s", "rollout", `who = "app"`, `kind = "statefulset"`) + eventAt("180s", "scale", `who = "app"`, "to = 4"),
			"deployment or restart (app-2 and 1", "scaling (app-1",
		},
		{
			"a pause ends with its process, also after an eviction", "", fleetOf("streams", 3, "8s", false) + probed,
			on("149s", "pause", "app-1", "130s"), "until its liveness probe ended the process", "paused for 2m10s",
		},
		{
			"a batch ends with its process", "20/s", fleetOf("aiokafka", 3, "8s", true) + shortPoll + probed + "\nper-record = \"130ms\"",
			on("104s", "pause", "app-2", "55s", thrice), "records that needs", "was killed 2m48",
		},
		{
			"a stalled librdkafka consumer heartbeats", "", fleetOf("librdkafka", 2, "0s", false) + shortPoll,
			on("133s", "drop", "app-2", "40s", `direction = "in"`) + on("153s", "stall", "app-1", "130s"), "app-1 did not poll", "sent no heartbeats",
		},
		{
			"an unused member ID is no static member", "", fleetOf("java", 2, "0s", false) + "\nconfig.max.poll.interval.ms = 35000",
			eventAt("2m", "abandon-member-id", `who = "app-1"`) + eventAt("121s", "scale", `who = "app"`, "to = 3"),
			"ended the wait for an unused member ID", "static member",
		},
		{
			"a Java consumer that leaves a join sends no heartbeats", "30/s",
			fleetOf("java", 2, "0s", false) + "\nper-record = \"100ms\"\nconfig.partition.assignment.strategy = \"cooperative-sticky\"",
			eventAt("3m", "scale", `who = "app"`, "to = 3") + eventAt("4m", "scale", `who = "app"`, "to = 4"), "it sent no heartbeats", "answered NONE",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			head := "duration = \"12m\"\n[[topic]]\nname = \"t\"\npartitions = 6"
			if c.rate != "" {
				head += fmt.Sprintf("\nrate = %q", c.rate)
			}
			saveApp(t, head, c.fleet, c.events)
			screen := screenOf(t, "explain", "app.toml")
			wantAll(t, screen, c.want)
			wantNone(t, screen, c.wrong)
		})
	}
}
