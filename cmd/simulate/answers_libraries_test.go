package main

import (
	"testing"

	"simulate/internal/testenv"
)

func TestDynamicMembershipAloneIsNoFixForStreams(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, ids := range []string{`pod.kind = "deployment"`, `instance-ids = "random"`} {
		saveApp(t, twelveMinutes, fleetOf("streams", 4, "5s", true)+"\n"+ids, "")
		screen := flatOutput("lint", "app.toml")

		wantAll(t, screen, "dynamic membership that leaves the group on close")
		wantNone(t, screen, "static=false")
		wantAll(t, flatOutput("lint", "app.toml", "--set", "fleet.app.client=java"), "static=false")
	}
}

func TestTuneNamesNoPollIntervalThatTheLibraryLacks(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"sarama", "kafka-go", "franz-go"} {
		saveApp(t, twelveMinutes, fleetOf(client, 4, "0s", false), eventAt("3m", "stall", `who = "app-3"`, `for = "2h"`))
		screen := screenOf(t, "tune", "app.toml", "-q", "--verbose")

		wantAll(t, screen, "Stall (app-3)")
		wantNone(t, screen, "shorter poll interval")
	}
}

func TestAGuessedLibraryIsNamedBesideItsNetworkColumn(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("kafka-python-2.0", 4, "0s", false),
		eventAt("4m", "drop", `who = "app-2"`, `for = "15s"`, `every = "4m"`, "times = 2"))

	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "If network", "hold only for kafka-go")
}
