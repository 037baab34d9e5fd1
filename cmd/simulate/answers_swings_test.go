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
