package main

import (
	"fmt"
	"testing"

	"simulate/internal/testenv"
)

func secondFleet(name, group, keys string) string {
	return fmt.Sprintf("\n[[fleet]]\nname = %q\ngroup = %q\nstart.every = \"300ms\"\n%s\n", name, group, keys)
}

// Every line of the tool's own broker log must be recognised, under every migration policy.
func TestARefusedRollbackIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	rollback := eventAt("5m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "30s"`, `config.group.protocol = "classic"`)
	for _, policy := range []string{"disabled", "upgrade", "downgrade", "bidirectional"} {
		saveLog(t, halfHour+fmt.Sprintf("\nbroker.group.consumer.migration.policy = %q", policy), fleetOf("java", 4, "0s", false)+withKIP848, rollback)
		screen := screenOf(t, "analyze", "server.log")
		wantNone(t, screen, "not recognised")
		if policy == "disabled" {
			wantAll(t, screen, "CANNOT JOIN", "migration.policy=bidirectional")
			wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "migration.policy=bidirectional")
		} else {
			wantNone(t, screen, "CANNOT JOIN")
		}
	}
}

func TestADropToOneBrokerIsNoLostCoordinator(t *testing.T) {
	t.Chdir(t.TempDir())
	for broker := 1; broker <= 3; broker++ {
		drop := eventAt("5m", "drop", `who = "app"`, `for = "90s"`, fmt.Sprint("broker = ", broker))
		saveLog(t, halfHour+threeBrokers, fleetOf("java", 3, "0s", false), drop)
		screen := screenOf(t, "run", "app.toml", "--no-verify")
		wantAll(t, screen, "could not reach one broker", "upper bound")
		wantNone(t, screen, "could not reach the coordinator")
	}
}

func TestAPatternThatRebalancesAnotherFleetIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	var creations string
	for i := range 8 {
		creations += eventAt(fmt.Sprintf("%dm", 5+2*i), "create-topic", fmt.Sprintf(`topic = "tmp.%d"`, i), "count = 2")
	}
	tap := secondFleet("tap", "app", "count = 2\npattern = \"tmp.*\"\nconfig.metadata.max.age.ms = 30000")
	saveLog(t, halfHour, fleetOf("java", 4, "0s", false)+tap, creations)
	wantAll(t, screenOf(t, "run", "app.toml"), "Only the pattern of tap", "Fix Use a separate group")
}

// The headline of a diff may contradict its totals only if it names the group that it is about.
func TestADiffNamesTheGroupOfAnObjection(t *testing.T) {
	t.Chdir(t.TempDir())
	mailer := secondFleet("mailer", "app", "count = 2\ntopics = [\"t\"]")
	saveLog(t, halfHour, fleetOf("java", 4, "0s", false)+mailer, eventAt("5m", "pause", `who = "mailer-1"`, `for = "70s"`))
	wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.mailer.group=mailer"), "evicts more healthy consumers in group app")
}

func TestTuneNamesTheFleetThatCannotKeepUp(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	canary := secondFleet("canary", "app", "count = 1\ntopics = [\"t\"]\nper-record = \"90ms\"")
	saveLog(t, "duration = \"15m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"100/s\" }]", "count = 5\nper-record = \"5ms\""+canary, "")
	screen := flatOutput("tune", "app.toml", "-q")
	wantAll(t, screen, "Each consumer of canary needs 150%")
	wantNone(t, screen, "Add consumers")
}
