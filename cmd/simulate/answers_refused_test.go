package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// Other members can join later. The refused consumer is back only if its own instance ID is.
func TestLogsShowWhetherARefusedConsumerIsStillDown(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 139))
	for i := range testenv.Scale(2, 30) {
		client, staysDown := []string{"java", "spring", "librdkafka"}[draw.IntN(3)], i%2 == 0
		events := eventAt("3m", "restart", `who = "app-2"`, "graceful = false", fmt.Sprintf(`down = "%ds"`, 1+draw.IntN(20))) + []string{
			eventAt("8m", "drop", `who = "app-4"`, `for = "80s"`),
			eventAt("8m", "restart", `who = "app-3"`, `down = "5s"`),
		}[draw.IntN(2)]
		if !staysDown {
			events += eventAt("250s", "kill", `who = "app-2"`) + eventAt(fmt.Sprintf("%ds", 260+draw.IntN(200)), "start", `who = "app-2"`)
		}
		saveLog(t, twelveMinutes, fleetOf(client, 5, "1s", true)+withKIP848, events)

		for _, args := range [][]string{{"analyze", "server.log"}, {"reproduce", "server.log", "-o", "incident.toml"}} {
			screen := screenOf(t, args...)
			if strings.Contains(screen, "did not rejoin in this log") != staysDown {
				t.Errorf("%s, stays down: %t, but %s says\n%s\nfor\n%s", client, staysDown, args[0], screen, events)
			}
		}
	}
}

// Members of the consumer protocol join in the order of their boots, and only their instance IDs name them.
func TestReproduceGivesNoStaticMemberTheNameOfAnother(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("java", 6, "spring-boot", true)+withKIP848, eventAt("5m", "kill", `who = "app-2"`))

	_, scenario := reproduced(t)
	if !strings.Contains(scenario, `who = "app-2"`) && !strings.Contains(scenario, "# app-2 in the logs") {
		t.Errorf("no event names app-2 in\n%s", scenario)
	}
}

func TestReproduceFixesSlowStaticRestartsBesideAnUndecidedFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, lesser := range []string{"drop", "pause"} {
		saveLog(t, strings.Replace(twelveMinutes, "12m", "24m", 1), fleetOf("librdkafka", 6, "70s", true)+withKIP848+"\npod = {}",
			eventAt("4m", lesser, `who = "app-1"`, `for = "90s"`)+eventAt("10m", "rollout", `who = "app"`, `kind = "statefulset"`))

		wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "Fix Restart static members", "Try A Remove group.instance.id")
	}
}

func TestNoTimeoutOrProtocolIsOfferedForASharedInstanceID(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), fleetOf("java", 3, "10s", true)+"\ninstance-ids = \"shared\"\npod.kind = \"deployment\"", "")

	screen := flatOutput("tune", "app.toml")
	wantAll(t, screen, "KIP-848 Not for this cause")
	wantNone(t, screen, "Shorten the session timeout", "no restart")

	// Pod names are no stable IDs in a Deployment.
	wantAll(t, flatOutput("lint", "app.toml"), "--set fleet.app.static=false")
	wantAll(t, screenOf(t, "lint", "app.toml", "--set", "fleet.app.static=false"), "0 errors, 0 warnings")
}
