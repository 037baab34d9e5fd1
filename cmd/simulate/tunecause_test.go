package main

import (
	"testing"

	"simulate/internal/testenv"
)

// Streams does not leave on close, so dynamic membership alone leaves the same stale members as random instance IDs.
func TestEveryCommandPairsDynamicStreamsWithLeavingOnClose(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("streams", 3, "10s", true) + "\ninstance-ids = \"random\"\nconfig.session.timeout.ms = 120000"
	saveApp(t, twelvePartitions, fleet, rolloutOf("deployment"))
	linted := flatOutput("lint", "app.toml")
	wantAll(t, linted, "dynamic membership that leaves the group on close")
	wantNone(t, linted, "--set fleet.app.static=false")
	testenv.Long(t)
	tuned := screenOf(t, "tune", "app.toml", "-q")
	wantAll(t, tuned, "RECOMMENDED", "Remove group.instance.id", "LEAVE_GROUP")
	wantNone(t, tuned, "was not searched")
}

func TestTunePutsTheCauseBeforeWhatItCannotGain(t *testing.T) {
	testenv.Long(t)
	for name, c := range map[string]struct{ fleet, events, never string }{
		"a deployment without close": {
			fleet:  "count = 4",
			events: eventAt("2m", "rolling-restart", `who = "app"`, "graceful = false", `down = "2m"`, `gap = "60s"`),
			never:  "RECOMMENDED",
		},
		"added partitions after a crash": {
			fleet: "count = 3",
			events: eventAt("2m", "restart", `who = "app-1"`, "graceful = false", `down = "10s"`) +
				eventAt("6m", "partitions", `topic = "t"`, "count = 24"),
			never: "group.instance.id=",
		},
		"a pause that no timeout shortens": {
			fleet:  fleetOf("spring", 4, "20s", false),
			events: rolloutOf("deployment") + eventAt("2m", "pause", `who = "app-2"`, `for = "35s"`),
			never:  "RECOMMENDED",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveApp(t, twelvePartitions, c.fleet, c.events)
			screen := screenOf(t, "tune", "app.toml", "-q")
			wantAll(t, screen, "FIX THE CAUSE")
			wantNone(t, screen, c.never)
		})
	}
}

func TestTuneDoesNotAdviseATimeoutThatItRejects(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "15m"`, 100, "client = \"franz-go\"\ncount = 3\nper-record = \"5ms\"\nconfig.BlockRebalanceOnPoll = true",
		eventAt("4m", "stall", `who = "app-2"`, `for = "90s"`)+eventAt("4m10s", "scale", `who = "app"`, "to = 5"))
	screen := screenOf(t, "tune", "app.toml", "-q")
	wantAll(t, screen, "only at a cost in downtime", "Shorten the batch.")
	wantNone(t, screen, "raise RebalanceTimeout")
}

// Kafka has no property for CloseOptions, so tune advises the call.
func TestLeavingOnCloseIsCodeInALinkedApplication(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "repo/src/main/resources/streams.properties", "application.id=app\nnum.stream.threads=1\n")
	wantAll(t, screenOf(t, "init", "--from", "repo"), `"streams"`)

	testenv.Long(t)
	screenOf(t, "init", "app.toml", "--from", "repo", "--link", "-q", "--deploys-per-day", "10")
	screen := screenOf(t, "tune", "app.toml", "-q")
	wantAll(t, screen, "CloseOptions.groupMembershipOperation(LEAVE_GROUP)", "also set leave-group-on-close in the scenario")
	wantNone(t, screen, "leave-group-on-close=")
}

func TestAHealthyRunShowsWhatLintWarnsOf(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "5m"`, 1, "count = 3\nper-record = \"800ms\"", "")
	wantAll(t, screenOf(t, "run", "app.toml"), "OK", "but a backlog would evict", "[full-batch-above-poll-interval]")
	wantNone(t, screenOf(t, "run", "app.toml", "--set", "max.poll.records=100"), "Lint")
}
