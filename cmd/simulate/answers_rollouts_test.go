package main

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"simulate/internal/testenv"
)

// The new pods are rejected until the last old one has left, and then wait for their next restart.
func TestAOneStepAssignorChangeIsTheCauseOfItsOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 101))
	for i := range testenv.Scale(3, 18) {
		client := []string{"kafka-python", "librdkafka", "java"}[i%3]
		fleet := fleetOf(client, 4+draw.IntN(3), fmt.Sprintf("%ds", 2+draw.IntN(10)), false) +
			"\npod.kind = \"statefulset\"\nconfig.partition.assignment.strategy = \"range\""
		saveLog(t, underLoad(25), fleet, eventAt("5m", "rolling-restart", `who = "app"`, `down = "8s"`,
			fmt.Sprintf(`gap = "%ds"`, 20+draw.IntN(30)), `config.partition.assignment.strategy = "cooperative-sticky"`))

		screen := screenOf(t, "run", "app.toml")
		wantAll(t, screen, "Cause app-1 got INCONSISTENT_GROUP_PROTOCOL")
		wantNone(t, screen, "deployment or restart (", ") cooperative-sticky")
		screen = flatOutput("analyze", "server.log")
		wantAll(t, screen, "new consumers rejected")
		if client == "java" { // only Java logs why it leaves, which rules a poll timeout out
			wantNone(t, screen, "slow processing")
		} else {
			wantAll(t, screen, "slow processing")
		}
		wantAll(t, flatOutput("reproduce", "server.log", "-o", fmt.Sprintf("incident%d.toml", i)), "INCONSISTENT_GROUP_PROTOCOL")
	}
}

// Poll timeouts without a logged reason empty a group in the same way as a rollout whose new pods are rejected.
func TestAStallOfAllMembersStaysACandidateForADrainedGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	var stalls string
	for i := range 4 {
		stalls += eventAt(fmt.Sprintf("%ds", 120+20*i), "stall", fmt.Sprintf(`who = "app-%d"`, i+1), fmt.Sprintf(`for = "%ds"`, 380-20*i))
	}
	saveLog(t, underLoad(15), fleetOf("librdkafka", 4, "go", false), stalls)

	wantAll(t, flatOutput("analyze", "server.log"), "slow processing")
}

func TestAnalyzeFindsJavaMembersThatDoNotPollDuringAJoin(t *testing.T) {
	t.Chdir(t.TempDir())
	const head = "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12 }]"
	draw := rand.New(rand.NewPCG(35, 102))
	for i := range testenv.Scale(3, 18) {
		session := []int{20, 45, 55}[i%3]
		fleet := fleetOf("java", 1+draw.IntN(6), "jvm", false) + fmt.Sprintf("\nconfig.session.timeout.ms = %d000", session)
		saveLog(t, head, fleet+fmt.Sprintf("\nprocessing = \"%ds\"", session+20+draw.IntN(80)), "")
		wantAll(t, flatOutput("analyze", "server.log"), "no poll() during the join", fmt.Sprintf("expired %ds later", session))

		// Members that are cut off together expire at different times, after an assignment.
		var drops string
		for _, at := range []string{"5m", "10m", "15m", "20m"} {
			drops += eventAt(at, "drop", `who = "app"`, `for = "90s"`)
		}
		saveLog(t, head, fleet, drops)
		wantNone(t, flatOutput("analyze", "server.log"), "no poll() during the join")
	}
}

// A broker logs the same for a long session timeout as for busy members that are killed during the wait.
func TestALongWaitInARolloutNeedNotBeTheSessionTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	const busy = "If your timeout is shorter, the old members were busy"
	const head = "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"1/s\", backlog = 90000 }]"
	const fleet = "\nper-record = \"182ms\"\nconfig.auto.offset.reset = \"earliest\"\n" +
		"config.partition.assignment.strategy = \"cooperative-sticky\""
	saveLog(t, head, fleetOf("java-3.9", 4, "jvm", false)+fleet+"\npod = {}", eventAt("407s", "rollout", `who = "app"`, `kind = "deployment"`))
	wantAll(t, flatOutput("analyze", "server.log"), busy)

	saveLog(t, underLoad(20), fleetOf("java", 4, "jvm", false), eventAt("5m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`))
	screen := flatOutput("analyze", "server.log")
	wantAll(t, screen, "a 45s session timeout")
	wantNone(t, screen, busy)
}
