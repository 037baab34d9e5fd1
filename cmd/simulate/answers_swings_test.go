package main

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"simulate/internal/testenv"
)

const flappingLoad = "duration = \"60m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"70/s\" }]"

// flapping returns a fleet whose assign callback builds the lag that its autoscaler follows.
func flapping(onAssign int) string {
	return fleetOf("librdkafka", 4, "15s", false) + fmt.Sprintf(`
per-record = "40ms"
on-assign = "%ds"
pod.kind = "deployment"
autoscaler = { min = 2, max = 16, lag = 100, stabilization = "30s" }`, onAssign)
}

func TestOneLostMemberDoesNotHideAnAutoscaler(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 99))
	for range testenv.Scale(1, 8) {
		kill := eventAt(fmt.Sprintf("%dm", 10+draw.IntN(40)), "kill", `who = "app-1"`)
		saveLog(t, flappingLoad, flapping(12+draw.IntN(9)), kill)

		wantAll(t, screenOf(t, "analyze", "server.log"), "autoscal")
	}
}

func TestARunOfAFlappingGroupLeadsWithItsDowntime(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", flappingLoad+"\n[[fleet]]\nname = \"scorer\"\ntopics = [\"t\"]\nstart.every = \"500ms\"\n"+flapping(20))
	saveLogOfApp(t)

	wantAll(t, screenOf(t, "run", "app.toml"), "DOWNTIME: scorer lost", "could not leave the group", "Other seeds average")
	wantAll(t, screenOf(t, "analyze", "server.log"), "FREQUENT REBALANCES", "as under an autoscaler", "2 restart without")
	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "as under an autoscaler")
	wantNone(t, screen, "group.instance.id")
}

// Slow revoke callbacks delay the leaves, so that the next scale-up joins the same rebalance.
func TestAnAutoscalerShowsAlthoughEachGenerationHasTheSameSize(t *testing.T) {
	t.Chdir(t.TempDir())
	const head = "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 32, rate = \"400/s\" }]"
	fleet := fleetOf("librdkafka", 5, "4s", false) + "\nper-record = \"10ms\"\non-revoke = \"20s\"\npod.kind = \"deployment\"\n"

	saveLog(t, head, fleet+`autoscaler = { min = 3, max = 16, lag = 500, stabilization = "10s" }`, "")
	wantAll(t, screenOf(t, "analyze", "server.log"), "FREQUENT REBALANCES", "while 3 stayed, as under an autoscaler")

	saveLog(t, head, fleet, eventAt("2m", "rollout", `who = "app"`, `kind = "deployment"`, `every = "3m"`))
	wantNone(t, screenOf(t, "analyze", "server.log"), "as under an autoscaler")
}

func TestOneConsumerThatKeepsLeavingIsNoAutoscaler(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 101))
	for range testenv.Scale(2, 12) {
		client, count := []string{"kafka-python", "librdkafka", "java-2.8"}[draw.IntN(3)], 5+draw.IntN(3)
		planned := eventAt("4m", "scale", `who = "app"`, fmt.Sprintf("to = %d", count-1-draw.IntN(3)))
		stalls := eventAt("10m", "stall", `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, 70+draw.IntN(30)), `every = "3m"`)
		saveLog(t, underLoad(40), fleetOf(client, count, "0s", false)+"\nconfig.max.poll.interval.ms = 60000", planned+stalls)

		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "poll timeout")
		wantNone(t, screen, "as under an autoscaler")
	}
}
