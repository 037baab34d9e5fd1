package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const anHour = "duration = \"1h\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 24 }]"

// autoscaledFleet returns a Java fleet that doubles for three minutes at each of some times, in minutes.
func autoscaledFleet(protocol string, size int, peaks ...int) string {
	demand := []string{fmt.Sprintf(`{ at = "0s", members = %d }`, size)}
	for _, at := range peaks {
		demand = append(demand, fmt.Sprintf(`{ at = "%dm", members = %d }, { at = "%dm", members = %d }`, at, 2*size, at+3, size))
	}
	return fleetOf("java", size, "2s", false) + fmt.Sprintf(`
pod.kind = "deployment"
config."group.protocol" = %q
autoscaler = { min = %d, max = 12, stabilization = "30s", demand = [%s] }`, protocol, size, strings.Join(demand, ", "))
}

func TestOneOtherFaultDoesNotHideAnAutoscaler(t *testing.T) {
	t.Chdir(t.TempDir())
	faults := [][]string{
		{"pause", `who = "app-1"`, `for = "70s"`},
		{"restart", `who = "app-2"`, "graceful = false", `down = "70s"`},
		{"stall", `who = "app-1"`, `for = "6m"`},
		{"fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "90s"`},
	}
	for seed := range testenv.Scale[uint64](1, 4) {
		r := rand.New(rand.NewPCG(seed, 86))
		for _, protocol := range []string{"classic", "consumer"} {
			for _, fault := range faults {
				at := fmt.Sprintf("%ds", 600+r.IntN(1500))
				fleet := autoscaledFleet(protocol, 3+r.IntN(3), 5, 11, 17, 23, 29, 35, 41)
				saveLog(t, anHour, fleet, eventAt(at, fault[0], fault[1:]...))
				if screen := screenOf(t, "analyze", "server.log"); !strings.Contains(screen, "autoscaling") {
					t.Errorf("%s, %s at %s: %s", protocol, fault[0], at, screen)
				}
			}
		}
	}
}

// An autoscaler that only reacts to lost members is no cause.
func TestScalingAfterEachLossIsNoIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	peaks, pauses := []int{6, 16, 26, 36}, ""
	for _, at := range peaks {
		pauses += eventAt(fmt.Sprintf("%dm", at-1), "pause", `who = "app-1"`, `for = "70s"`)
	}
	for _, protocol := range []string{"classic", "consumer"} {
		saveLog(t, anHour, autoscaledFleet(protocol, 4, peaks...), pauses)
		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "EVICTION")
		wantNone(t, screen, "grew and shrank", "autoscaling or")
	}
}

func TestReproduceNamesAnAutoscalerBesideFailedWrites(t *testing.T) {
	t.Chdir(t.TempDir())
	writes := eventAt("22m50s", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "90s"`)
	saveLog(t, anHour, autoscaledFleet("classic", 4, 5, 11, 17, 23, 29), writes)
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "out.toml"), "Fix the brokers", "longer stabilization window")
}

// Such a cycle has the timing of the default max.poll.interval.ms, and sarama gives no reason for a leave.
func TestAFiveMinuteCycleIsNoPollTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	var demand []string
	for i := range 17 {
		demand = append(demand, fmt.Sprintf(`{ at = "%ds", members = %d }`, 150*i, 3+i%2*6))
	}
	saveLog(t, anHour, fleetOf("sarama", 3, "1s", false)+"\npod.kind = \"deployment\"\n"+
		`autoscaler = { min = 2, max = 16, stabilization = "30s", demand = [`+strings.Join(demand, ", ")+"] }", "")
	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "autoscaling")
	wantNone(t, screen, "probably loses members")
}
