package main

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"simulate/internal/testenv"
)

func TestAllCommandsCountARestartByAProbe(t *testing.T) {
	const threshold = "fleet.app.pod.liveness.failures"
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 11))
	for i := range testenv.Scale(2, 8) {
		fleet := fleetOf([]string{"java", "librdkafka"}[draw.IntN(2)], 3+draw.IntN(3), "0s", i%2 == 0)
		saveApp(t, twelveMinutes, fleet+"\npod = { kind = \"statefulset\", liveness = {} }",
			eventAt("5m", "pause", `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, 33+draw.IntN(6))))

		wantAll(t, flatOutput("lint", "app.toml"), threshold)
		wantAll(t, screenOf(t, "run", "app.toml"), "Try A", "--set-b "+threshold)
		wantAll(t, flatOutput("diff", "app.toml", "--set-b", threshold+"=7"), "Restarts by a probe 1 0")
		wantAll(t, screenOf(t, "sweep", "app.toml", "-q", "--param", threshold+"=3,7"), "fewer restarts by a probe", "helps")
		wantAll(t, screenOf(t, "sweep", "app.toml", "-q", "--param", threshold+"=7,3"), "more restarts by a probe", "HARMFUL")
	}
}

func TestAProbeThatEndsAHangIsNoHarm(t *testing.T) {
	const threshold = "fleet.app.pod.liveness.failures"
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("sarama", 3, "0s", false)+"\npod.liveness.poll-within = \"30s\"",
		eventAt("2m", "stall", `who = "app-2"`, `for = "1h"`))

	wantAll(t, screenOf(t, "sweep", "app.toml", "-q", "--param", threshold+"=3,100"), "HARMFUL")
	wantAll(t, screenOf(t, "sweep", "app.toml", "-q", "--param", threshold+"=100,3"), "helps")
}

func TestTuneTriesTheProbeBeforeStaticMembership(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, fleetOf("kafka-python", 4, "8s", false)+"\npod.liveness = { initial-delay = \"20s\", poll-within = \"30s\" }",
		eventAt("3m", "stall", `who = "app-2"`, `for = "100s"`, `every = "5m"`, "times = 2"))

	for _, command := range []string{"run", "tune"} {
		wantAll(t, screenOf(t, command, "app.toml", "-q"), "Next: simulate diff app.toml --set-b fleet.app.pod.liveness.failures=14")
	}
}
