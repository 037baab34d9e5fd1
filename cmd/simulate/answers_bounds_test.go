package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"testing"
	"time"

	"simulate/internal/testenv"
)

var (
	predictedWait = regexp.MustCompile(`block the rebalance for up to (\w+)`)
	longestWait   = regexp.MustCompile(`Stuck (?:Once:|\d+ times, up to) ([\w.]+) in`)
)

func TestNoStaleMemberBlocksLongerThanLintSays(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 131))
	for i := range testenv.Scale(18, 200) {
		pause, down := 5+draw.IntN(60), fmt.Sprintf(`down = "%ds"`, 2+draw.IntN(8))
		event := []string{
			eventAt("3m", "rolling-restart", `who = "app"`, "graceful = false", down, fmt.Sprintf(`gap = "%ds"`, pause)),
			eventAt("3m", "restart", `who = "app-2"`, "graceful = false", down, fmt.Sprintf(`every = "%ds"`, 20+pause), "times = 4"),
			eventAt("3m", "crash-loop", `who = "app-2"`, down, fmt.Sprintf(`up = "%ds"`, 10+pause)),
		}[i%3]
		client := []string{"java", "librdkafka", "franz-go", "sarama"}[draw.IntN(4)]
		saveApp(t, twelveMinutes+"\nstuck-after = \"4s\"", fleetOf(client, 6, "8s", false)+"\nconfig.session.timeout.ms = 45000", event)

		predicted := durationIn(t, predictedWait, screenOf(t, "lint", "app.toml"))
		if longest := durationIn(t, longestWait, screenOf(t, "run", "app.toml", "--no-verify")); longest > predicted+time.Second {
			t.Errorf("%s: lint says up to %v, but the group waits %v in\n%s", client, predicted, longest, event)
		}
	}
}
