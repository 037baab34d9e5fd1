package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const beganWithDeployment = "after a deployment, so check what it changed"

// pausesFrom returns pauses that evict app-2 every two minutes.
func pausesFrom(at string) string {
	return eventAt(at, "pause", `who = "app-2"`, `for = "60s"`, `every = "2m"`, `until = "30m"`)
}

func TestALogLinksAFaultToTheDeploymentWithWhichItBegan(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 98))
	for range testenv.Scale(2, 12) {
		minute, fleet := 8+draw.IntN(4), fleetOf("java", 3+draw.IntN(4), "2s", false)
		after := func(minutes int) string { return fmt.Sprintf("%dm", minute+minutes) }
		deployment := eventAt(after(0), "rolling-restart", `who = "app"`, `down = "3s"`, `gap = "5s"`)

		saveLog(t, underLoad(32), fleet, deployment+pausesFrom(after(2)))
		wantAll(t, screenOf(t, "analyze", "server.log"), beganWithDeployment)

		for _, unrelated := range []string{
			deployment + pausesFrom(after(-5)),
			deployment + pausesFrom(after(9)),
			pausesFrom(after(2)) + eventAt(after(0), "restart", `who = "app-1"`, `down = "3s"`),
		} {
			saveLog(t, underLoad(32), fleet, unrelated)
			wantNone(t, screenOf(t, "analyze", "server.log"), beganWithDeployment)
		}
	}
}

// In such a loop, the rebalance timeout removes some members just before their poll timeout would.
func TestALoopOfPollTimeoutsIsNoSlowCallback(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet := fleetOf("java", 4, "10s", false) + `
processing = { min = "20s", max = "25s" }
config.enable.auto.commit = false
pod.kind = "deployment"`
	saveLog(t, underLoad(30), fleet, pollRelease("10m", "15000")+pollRelease("22m", "300000"))

	screen := flatOutput("reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "REPRODUCED: slow processing in app", beganWithDeployment)
	wantNone(t, screen, "callback")
}

// A stop of over 15 minutes ends one episode of a log, and the timeouts begin in the next.
func TestAnalyzeLinksPollTimeoutsToAStopOfAnyLength(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, minutes := range []int{14, 20, 90} {
		head := fmt.Sprintf("duration = \"%dm\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"4/s\" }]", minutes+40)
		saveLog(t, head, fleetOf("java", 6, "0s", false)+"\nper-record = \"700ms\"\nconfig.enable.auto.commit = false",
			eventAt("10m", "stop", `who = "app"`)+eventAt(fmt.Sprintf("%dm", 10+minutes), "start", `who = "app"`))

		if screen := screenOf(t, "analyze", "server.log"); strings.Count(screen, "a backlog may have filled the batches") != 1 {
			t.Errorf("a stop of %d minutes: %s", minutes, screen)
		}
	}
}

// A broker logs the poll timeout of a hung consumer like a shutdown.
func TestAnalyzeListsAnUnreplacedLeaveBesideAWorseIncident(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const leave = "shutdown or slow processing"
	fleet := fleetOf("java", 6, "10s", false) + "\npod.kind = \"deployment\"\nconfig.group.protocol = \"consumer\""
	kills := eventAt("5m", "kill", `who = "app-2"`, `every = "150s"`, "times = 4")

	saveLog(t, underLoad(40), fleet, kills+eventAt("20m", "stall", `who = "app-5"`, `for = "2h"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "EVICTION", "Other incidents", leave)
	wantNone(t, flatOutput("reproduce", "server.log", "--incident", "2", "-o", "leave.toml"), ", or A", ", or B")

	// The return of an evicted member is no replacement.
	saveLog(t, underLoad(28), fleet, eventAt("5m", "stall", `who = "app-2"`, `for = "2h"`)+eventAt("18m", "drop", `who = "app-4"`, `for = "100s"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "EVICTION", leave)

	saveLog(t, underLoad(40), fleet, kills+eventAt("25m", "restart", `who = "app-5"`, `down = "5s"`))
	wantNone(t, screenOf(t, "analyze", "server.log"), leave)
}

func TestFailedWritesDoNotCountTheEpochsOfTheStartup(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(20), fleetOf("franz-go", 6, "0s", false)+"\nconfig.group.protocol = \"consumer\"",
		eventAt("12m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "90s"`))

	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "BROKER ERROR")
	wantNone(t, screen, "epoch bump")
}
