package main

import (
	"strings"
	"testing"
)

func TestSharedInstanceIDsGetUniqueOnesIfPodNamesAreStable(t *testing.T) {
	t.Chdir(t.TempDir())
	for kind, offered := range map[string]bool{"statefulset": true, "deployment": false} {
		for _, protocol := range []string{"", withKIP848} {
			saveApp(t, underLoad(20), fleetOf("java", 4, "6s", true)+"\ninstance-ids = \"shared\"\npod.kind = \""+kind+"\""+protocol, "")
			screen := flatOutput("run", "app.toml")
			if strings.Contains(screen, "--set-b fleet.app.instance-ids=stable") != offered {
				t.Errorf("%s%s: %s", kind, protocol, screen)
			}
		}
	}
}

// A session timeout above the restart time is the usual advice for static members, so its cost has to be shown.
func TestAStaticRestartIsTestedWithBothSessionTimeouts(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, fleetOf("java", 4, "0s", true),
		eventAt("5m", "restart", `who = "app-2"`, "graceful = false", `down = "70s"`, `every = "7m"`, "times = 3"))

	wantAll(t, flatOutput("run", "app.toml"), ") session.timeout.ms=20s", ") session.timeout.ms=2m")
	assumed := screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--assume", "restart", "--verbose")
	wantAll(t, assumed, ") longer session", ") shorter session", "costly with local state")
}
