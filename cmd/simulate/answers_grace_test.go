package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// The other pods do leave, so the application closes its consumers and the deployment is no crash.
func TestPodsThatOutlastTheGracePeriodAreNoCrash(t *testing.T) {
	t.Chdir(t.TempDir())
	blamesTheKill := regexp.MustCompile(`aise terminationGracePeriodSeconds|busy before it stopped\. Perhaps a deployment killed it`)
	draw, partly := rand.New(rand.NewPCG(35, 104)), 0
	for range testenv.Scale(8, 40) {
		client := []string{"java", "spring", "franz-go"}[draw.IntN(3)]
		fleet := fleetOf(client, 4+draw.IntN(3), "5s", false) + fmt.Sprintf("\non-assign = \"30s\"\npod.grace = \"%ds\"", 15+5*draw.IntN(2))
		saveLog(t, underLoad(20), fleet, eventAt("10m", "rollout", `who = "app"`, `kind = "deployment"`))
		saved, err := os.ReadFile("server.log")
		if err != nil {
			t.Fatal(err)
		}
		log := string(saved)
		// After a rebalance timeout, the screens name slow processing instead.
		if !strings.Contains(log, "has failed") || !strings.Contains(log, "has left group") || strings.Contains(log, "haven't joined") {
			continue
		}
		partly++
		for _, screen := range []string{
			flatOutput("analyze", "server.log"), flatOutput("reproduce", "server.log", "-o", "incident.toml", "--budget", "40"),
		} {
			if !blamesTheKill.MatchString(screen) || strings.Contains(screen, "Close the consumer on exit") {
				t.Error(screen)
			}
		}
	}
	if partly == 0 {
		t.Error("no deployment lost only some of its pods")
	}
}

func TestACrashLongBeforeADeploymentIsNoPartOfIt(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, fleetOf("java", 4, "5s", false)+"\npod = {}",
		eventAt("2m", "kill", `who = "app-2"`)+eventAt("20m", "rollout", `who = "app"`, `kind = "deployment"`))
	screen := flatOutput("analyze", "server.log")
	wantAll(t, screen, "why the process died")
	wantNone(t, screen, "terminationGracePeriodSeconds")
}

func TestAPodThatHangsInADeploymentKeepsThatCandidate(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(25), fleetOf("kafkajs", 4, "10s", false)+"\npod = {}",
		eventAt("10m", "rollout", `who = "app"`, `kind = "deployment"`)+eventAt("9m55s", "stall", `who = "app-1"`, `for = "200s"`))
	wantAll(t, flatOutput("analyze", "server.log"), "Probably a deployment ended it", "slow processing, then a kill")
}

// A drained node can take a broker and a consumer at once.
func TestARestartDuringACoordinatorMoveIsNoLostMemberID(t *testing.T) {
	t.Chdir(t.TempDir())
	move := eventAt("10m", "broker-restart", `broker = "coordinator(app)"`, `down = "40s"`, "graceful = true")
	for client, likeliest := range map[string]string{
		"java": "restart", "spring": "restart", "streams": "restart", "librdkafka": "coordinator", "kafka-python": "coordinator",
	} {
		for _, at := range []string{"9m50s", "9m58s"} {
			saveLog(t, halfAnHour, fleetOf(client, 4, "10s", false),
				move+eventAt(at, "restart", `who = "app-1"`, "graceful = false", `down = "5s"`))
			screen := flatOutput("analyze", "server.log")
			wantAll(t, screen, "confirm it "+likeliest, "restart without LeaveGroup")
			wantNone(t, screen, "It had lost its member ID while")
		}
	}
}

func TestASlowHandlerStaysACandidateDuringACoordinatorMove(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, fleetOf("kafkajs", 4, "0s", false), eventAt("9m55s", "stall", `who = "app-1"`, `for = "200s"`)+
		eventAt("10m", "broker-restart", `broker = "coordinator(app)"`, `down = "40s"`, "graceful = true"))
	wantAll(t, flatOutput("analyze", "server.log"), "only this member did not reach it", "pause or slow handler")
}
