package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"simulate/internal/rounded"
	"simulate/internal/testenv"
)

var groupLoaded = regexp.MustCompile(`(?m)^(\[[^]]+\] INFO \[GroupCoordinator id=\d+) topic=\S+ partition=(\d+)\] Loaded \w+ group .*\n`)

// withLoadTime adds Kafka's line about the length of a load. The partition "$2" is that of the group.
func withLoadTime(partition string, load time.Duration) func(string) string {
	line := fmt.Sprintf("$1] Finished loading of metadata from __consumer_offsets-%s with epoch 1 in %dms where 0ms was spent in the "+
		"scheduler. (org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime)\n", partition, load.Milliseconds())
	return func(log string) string { return groupLoaded.ReplaceAllString(log, "${0}"+line) }
}

func saveFailover(t *testing.T, minute int, fleet string, brokers int, graceful bool, load time.Duration) {
	t.Helper()
	head := fmt.Sprintf("duration = \"%dm\"\ntopic = [{ name = \"t\", partitions = 12 }]\nbrokers = { count = %d, load = %q }",
		minute+9, brokers, load)
	saveLog(t, head, fleet,
		eventAt(fmt.Sprint(minute, "m"), "broker-restart", `broker = "coordinator(app)"`, fmt.Sprint("graceful = ", graceful), `down = "10s"`))
}

func wantReproducedOutage(t *testing.T, least time.Duration) {
	t.Helper()
	_, states, _ := strings.Cut(flatOutput("run", "incident.toml", "--no-verify"), " States ")
	_, outage, _ := strings.Cut(states, "no coordinator ")
	outage, _, _ = strings.Cut(outage, ",")
	if d, err := time.ParseDuration(outage); err != nil || d < least {
		t.Errorf("the reproduced group has no coordinator for %q, want at least %v", outage, least)
	}
}

func TestCommandsAgreeOnASlowLoad(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range uint64(testenv.Scale(3, 36)) {
		r := rand.New(rand.NewPCG(seed, 3))
		client := []string{"java", "librdkafka", "sarama", "franz-go", "kafkajs", "spring"}[seed%6]
		fleet := fleetOf(client, 3+r.IntN(3), "0s", false)
		if seed%6 < 2 && r.IntN(2) == 0 {
			fleet += "\nconfig.group.protocol = \"consumer\""
		}
		load, brokers, graceful := time.Duration(15+r.IntN(44))*time.Second, 1+2*min(1, r.IntN(4)), r.IntN(2) == 0
		if r.IntN(2) == 0 {
			load += time.Duration(1+r.IntN(3)) * time.Minute
		}
		minute := []int{3, 20}[r.IntN(2)] // after a quiet period, the move is an incident of its own
		t.Run(fmt.Sprint(seed, client, minute, brokers, graceful, load), func(t *testing.T) {
			saveFailover(t, minute, fleet, brokers, graceful, load)
			if graceful && brokers > 1 { // the unload shows when the outage began
				wantAll(t, flatOutput("analyze", "server.log"), "compacted")
				wantAll(t, reproduceOutput(t, "server.log"), "No broker in these logs had the group for", "compacted")
				wantReproducedOutage(t, load-time.Second)
			}
			editLog(t, withLoadTime("$2", load))
			took, fix := "took "+rounded.Duration(load)+" to load", "__consumer_offsets compacted"
			wantAll(t, flatOutput("analyze", "server.log"), took, fix)
			screen := reproduceOutput(t, "server.log")
			wantAll(t, screen, "slow load of __consumer_offsets", fix)
			wantNone(t, screen, "NOT REPRODUCED")
			wantAll(t, flatOutput("run", "app.toml", "--no-verify"), fix)
			wantReproducedOutage(t, load)
		})
	}
}

func TestOtherLoadsAreNoFault(t *testing.T) {
	t.Chdir(t.TempDir())
	for partition, load := range map[string]time.Duration{"$2": 3 * time.Second, "49": time.Minute} {
		saveFailover(t, 3, fleetOf("java", 3, "0s", false), 3, false, 3*time.Second)
		without := flatOutput("analyze", "server.log")
		editLog(t, withLoadTime(partition, load))
		if with := flatOutput("analyze", "server.log"); with != without {
			t.Errorf("a load of partition %s in %v changes the answer:\n%s\n%s", partition, load, without, with)
		}
	}
	wantAll(t, reproduceOutput(t, "server.log"), "The real outage may have been longer")
}

func TestTheNewCoordinatorsLogShowsASlowLoad(t *testing.T) {
	t.Chdir(t.TempDir())
	saveFailover(t, 3, fleetOf("java", 3, "0s", false), 3, true, time.Minute)
	editLog(t, func(log string) string { return withLoadTime("$2", time.Minute)(groupLoaded.FindString(log)) })
	wantAll(t, screenOf(t, "analyze", "server.log"), "COORDINATOR LOST: app had no coordinator for at least 1m00s", "compacted")

	editLog(t, strings.NewReplacer("with 3 members", "with 0 members").Replace)
	wantNone(t, flatOutput("analyze", "server.log"), "COORDINATOR LOST")
}
