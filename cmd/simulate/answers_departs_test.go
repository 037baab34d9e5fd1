package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

func TestEachCommandOffersALongerSessionForAnUnreachableWorker(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 108))
	for range testenv.Scale(1, 4) {
		drop := eventAt("8m", "drop", `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, 25+draw.IntN(25)))
		saveLog(t, "duration = \"25m\"\ntopic = [{ name = \"t\", partitions = 12 }]", fleetOf("connect", 3, "0s", false), drop)

		wantAll(t, screenOf(t, "run", "app.toml"), "--set-b fleet.app.config.session.timeout.ms=", ") rebalance delay of 1m")
		screen := screenOf(t, "reproduce", "server.log", "--client", "connect", "-o", "incident.toml")
		wantAll(t, screen, "a longer session.timeout.ms avoids the eviction")
		wantNone(t, screen, "No consumer timeout")
	}
}

func TestReproduceNamesItsStandInsAndALeaveAfterFailedWrites(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	events := eventAt("5m", "slow-append", `append = "8s"`, `for = "2m"`) + eventAt("5m20s", "restart", `who = "app-1"`, `down = "5s"`) +
		eventAt("16m", "stall", `who = "app-3"`, `for = "7m"`)
	saveLog(t, "brokers.count = 3\n"+underLoad(30), fleetOf("librdkafka", 4, "0s", false)+"\nper-record = \"5ms\"", events)

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "failed writes", "No consumer timeout prevents this fault",
		"Assumed crashes stand in", "app-3 left the group without giving a reason")
}

func TestReproduceSaysWhyItsTableHasFewerRebalancesThanTheLog(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("kafka-python", 6, "0s", false) + "\nper-record = \"80ms\"\nconfig.max.poll.interval.ms = 30000"
	saveLog(t, "duration = \"40m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 12, rate = \"60/s\" }]", fleet,
		eventAt("5m", "stop", `who = "app"`)+eventAt("9m", "start", `who = "app"`))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "The table's runs vary the timing")
}

func TestAnalyzeSaysIfARebalanceWasStuckInBothStates(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("spring", 6, "25s", true) + "\nper-record = \"5ms\"\nconfig.session.timeout.ms = 300000\npod.kind = \"deployment\""
	inBoth := 0
	for seed := range 5 {
		saveLog(t, fmt.Sprintf("seed = %d\n", seed+1)+underLoad(25), fleet, eventAt("8m", "rollout", `who = "app"`, `kind = "deployment"`))

		if screen := screenOf(t, "analyze", "server.log"); !strings.Contains(screen, "was stuck twice, for") {
			wantAll(t, screen, "was stuck 3 times in 2 rebalances", "; 2 rebalances")
			inBoth++
		}
	}
	if inBoth == 0 {
		t.Error("no rebalance was stuck in both states")
	}
}

// The stuck rebalance is cooperative, so the other members keep consuming.
func TestAnOptionThatOnlyShortensAWaitSaysSo(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", drawn.Plant(135000016).Text())

	wantAll(t, screenOf(t, "run", "app.toml"), "request.timeout.ms=20s", "shortens the wait in the rebalance, but saves no downtime")
}

func TestEpochBumpsAndRestartsByAProbeGetNoNoteAboutOtherFigures(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("librdkafka", 6, "8s", false) + `
per-record = "10ms"
pod = { kind = "deployment", liveness = { initial-delay = "20s", poll-within = "30s" } }
config.group.protocol = "consumer"`
	saveLog(t, underLoad(30), fleet, eventAt("5m", "stall", `who = "app-2"`, `for = "2m"`, `every = "4m"`, "times = 3"))

	wantNone(t, screenOf(t, "run", "app.toml", "--verbose"), "but saves no downtime")
	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "Epoch bumps: ")
	wantNone(t, screen, "The table's runs vary")
}

func TestReproducePrefersAStatefulSetForStaticMembersWithState(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("streams", 4, "20s", true) + "\nconfig = { \"session.timeout.ms\" = 180000, restore-time = \"40s\" }"
	saveLog(t, underLoad(40), fleet, rolloutOf("deployment"))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "With state, prefer the StatefulSet")
	screen := screenOf(t, "reproduce", "server.log", "--client", "streams", "--set", "restore-time=40s", "-o", "state.toml")
	wantAll(t, screen, "Fix Use a StatefulSet", "still restore their state")
	wantNone(t, screen, "Try A")
}

func TestTuneShowsTheRestoreAfterALostStreamsInstance(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	outage := func(row, fleet, event string) time.Duration {
		t.Helper()
		saveApp(t, lightLoad(120), fleet, event)
		screen := screenOf(t, "tune", "app.toml", "--verbose")
		wantNone(t, screen, "A static member that does not return")
		_, figures, _ := strings.Cut(screen, row+" ")
		current, _, _ := strings.Cut(figures, " ")
		d, err := time.ParseDuration(current)
		if err != nil {
			t.Fatalf("no %q in %s", row, screen)
		}
		return d
	}
	for _, restore := range []string{"2m", "20m"} {
		fleet := fleetOf("streams", 3, "0s", false) + fmt.Sprintf("\nconfig = { restore-time = %q, \"session.timeout.ms\" = 10000 }", restore)

		assumed := outage("Outage in a crash, no restart", fleet, eventAt("8m", "pause", `who = "app-2"`, `for = "25s"`))
		if scripted := outage("Outage in a crash", fleet, eventAt("8m", "kill", `who = "app-2"`)); (assumed - scripted).Abs() > 15*time.Second {
			t.Errorf("with a restore of %s, the outage is %v, but %v after a scripted kill", restore, assumed, scripted)
		}
	}
}
