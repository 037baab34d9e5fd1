package main

import (
	"testing"

	"simulate/internal/testenv"
)

// saveHangInRollout saves a group whose old pods are killed while a rebalance waits for a hung member.
func saveHangInRollout(t *testing.T, client string) {
	t.Helper()
	saveApp(t, underLoad(30), fleetOf(client, 6, "jvm", false)+"\nper-record = \"10ms\"\npod.kind = \"deployment\"",
		eventAt("5m", "stall", `who = "app-6"`, `for = "20m"`)+eventAt("6m", "rollout", `who = "app"`, `kind = "deployment"`))
}

func TestTheHeadlineOfTuneAdmitsAWorthwhileMigration(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveHangInRollout(t, "java")
	wantAll(t, screenOf(t, "tune", "app.toml"), "apart from KIP-848, no safe change", "KIP-848 Yes")

	saveHangInRollout(t, "java-3.9")
	wantNone(t, screenOf(t, "tune", "app.toml"), "apart from KIP-848", "KIP-848 Yes")
}

func TestTuneOffersKIP848InPlaceOfAFullStop(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const flapping = `
on-revoke = "6s"
on-assign = "4s"
per-record = "8ms"
pod.kind = "deployment"
autoscaler = { min = 4, max = 10, stabilization = "30s", demand = [
  { at = "0s", members = 4 }, { at = "5m", members = 8 }, { at = "8m", members = 4 }, { at = "11m", members = 9 },
  { at = "14m", members = 4 }, { at = "17m", members = 8 }, { at = "20m", members = 4 }, { at = "23m", members = 10 },
  { at = "26m", members = 4 }, { at = "29m", members = 8 }, { at = "32m", members = 4 },
] }`
	const head = "duration = \"45m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"200/s\" }]"
	saveApp(t, head, fleetOf("librdkafka", 4, "go", false)+flapping, "")
	wantAll(t, screenOf(t, "tune", "app.toml"), "Rollout Full stop", "KIP-848 Only to avoid the full stop")

	saveApp(t, head, fleetOf("java", 4, "go", false)+flapping, "")
	wantNone(t, screenOf(t, "tune", "app.toml"), "full stop")
}

// The log shows only that the old pods stopped at some time in the wait. With a late guess, they would consume until then.
func TestReproduceCreditsNoAssignorWithTheWorkOfKilledPods(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveHangInRollout(t, "java")
	saveLogOfApp(t)

	screen := flatOutput("reproduce", "server.log", "-o", "incident.toml")

	wantAll(t, screen, "shorter session", "undecided", "what blocks the poll loop")
	wantNone(t, screen, "cooperative", "helps")
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "app-6 stopped polling from 5m00s. app-6 exited at")
}

func TestAnalyzeAsksForTheLogThatDecidesItsCandidates(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(20), fleetOf("java", 4, "0s", false)+withKIP848, eventAt("5m", "stall", `who = "app"`, `for = "6m30s"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "a poll timeout in the client log", "Collect The consumers' logs")
}
