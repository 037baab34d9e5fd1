package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// After a long network drop, a librdkafka member fences itself and restarts. That does not make it several instances.
func TestRestartsOfOneStaticMemberAreNoDeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](3, 12) {
		r := rand.New(rand.NewPCG(seed, 41))
		events := eventAt("85s", "drop", `who = "app-1"`, fmt.Sprintf(`for = "%ds"`, 60+r.IntN(20))) +
			eventAt(fmt.Sprintf("%ds", 220+r.IntN(60)), "pause", `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, 55+r.IntN(20)))
		saveLog(t, twelveMinutes, fleetOf("librdkafka", 3, "0s", true)+"\npod.scheduling = \"2s\"", events)

		wantAll(t, screenOf(t, "analyze", "server.log"), "0-2 healthy evictions")
	}
}

// The default poll interval is five minutes, but a member that expires then has not left.
func TestNoLeaveIsClaimedOfAnExpiredMember(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, at := range []string{"230s", "240s", "260s"} {
		events := eventAt("1m", "restart", `who = "app-1"`, `down = "5s"`) + eventAt(at, "pause", `who = "app-2"`, `for = "1m"`)
		saveLog(t, twelveMinutes, fleetOf("librdkafka", 3, "1s", true), events)

		if screen := screenOf(t, "analyze", "server.log", "--verbose"); strings.Contains(screen, "left without a reason") {
			t.Errorf("pause at %s: the log has no leave, but the answer is\n%s", at, screen)
		}
	}
}
