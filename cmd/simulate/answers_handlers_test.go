package main

import (
	"fmt"
	"testing"

	"simulate/internal/testenv"
)

func TestAFailingListenerRanksByItsBackOffs(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ failing, pauses, lead string }{
		{"3m", "times = 2", "LISTENER FAILING"},
		{"40s", "times = 4", "DOWNTIME"},
	} {
		saveApp(t, underLoad(30), fleetOf("spring", 4, "0s", false)+"\nconfig.back-off = \"10s\"",
			eventAt("2m", "pause", `who = "app-2"`, `for = "38s"`, `every = "5m"`, c.pauses)+
				eventAt("24m", "fail-records", `who = "app-4"`, fmt.Sprintf("for = %q", c.failing)))
		wantAll(t, flatOutput("run", "app.toml", "--no-verify"), c.lead+": ", "dead-letter topic", "Shorten the pauses")
	}
}

// With eachBatch, a member handles one batch for each of its partitions before it rejoins.
func TestLintRaisesTheRebalanceTimeoutForAllBatchesOfAMember(t *testing.T) {
	t.Chdir(t.TempDir())
	for partitions, advice := range map[int]string{3: "session.timeout.ms=1m30s", 6: "raise both the session timeout and"} {
		saveApp(t, fmt.Sprintf("duration = \"20m\"\ntopic = [{ name = \"t\", partitions = %d, rate = \"20/s\", backlog = 60000 }]", partitions),
			fleetOf("kafkajs", 3, "0s", false)+`
per-record = "45ms"
config = { eachBatch = true, auto.offset.reset = "earliest" }`, "")
		wantAll(t, flatOutput("lint", "app.toml"), advice)
	}
}

func TestFailedWritesAreNotChargedWithTheStartup(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(30), fleetOf("java", 4, "0s", false),
		eventAt("5m", "restart", `who = "app-3"`, "graceful = false", `down = "7m"`)+
			eventAt("22m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "90s"`))
	wantAll(t, flatOutput("analyze", "server.log"), "BROKER ERROR", "no rebalance logged in this incident", "consumer-min")
}

func TestTuneNamesTheFloorFaultBehindItsOtherChanges(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"5/s\", backlog = 6000 }]",
		fleetOf("kafkajs", 3, "0s", false)+`
per-record = "150ms"
config = { eachBatch = true, auto.offset.reset = "earliest" }`, "")
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "in a full batch", "nor in a crash of the coordinator's broker (safety floor)")
}

func TestAStuckTopicChangeIsNotRoutine(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(35), fleetOf("java-3.9", 4, "2s", false)+"\non-revoke = \"40s\"",
		rolloutOf("deployment")+eventAt("19m", "partitions", `topic = "t"`, "count = 24"))
	screen := flatOutput("analyze", "server.log")
	wantAll(t, screen, "stuck rebalance after a")
	wantNone(t, screen, "Routine Topic change")
}

// An error handler skips a record when its retries run out, so a shorter back-off alone can lose records.
func TestAShorterBackOffRetriesForAsLong(t *testing.T) {
	t.Chdir(t.TempDir())
	for config, retries := range map[string]int{
		`back-off = "6m", max-retries = 3`:                                                108, // 18m
		`back-off = "10s", back-off-multiplier = 3, back-off-max = "6m", max-retries = 6`: 112, // 10s+30s+90s+270s+12m
	} {
		saveApp(t, underLoad(30), fleetOf("spring", 2, "0s", false)+"\nconfig = { "+config+" }",
			eventAt("2m", "fail-records", `who = "app"`, `for = "8m"`))
		wantAll(t, flatOutput("run", "app.toml", "--verbose"), fmt.Sprintf("config.max-retries=%d ", retries))
	}
}

func TestAShorterBackOffKeepsTheRetriesOfAnotherFleet(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(30), fleetOf("spring", 2, "0s", false)+`
config = { back-off = "6m", max-retries = 3 }
[[fleet]]
name = "patient"
group = "app"
client = "spring"
topics = ["t"]
config = { back-off = "10s", max-retries = 1000 }`, eventAt("2m", "fail-records", `who = "app-1"`, `for = "8m"`))
	screen := flatOutput("run", "app.toml", "--verbose")
	wantAll(t, screen, "fleet.app.config.max-retries=108")
	wantNone(t, screen, "fleet.patient.config.max-retries")
}
