package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// renamedRollout saves the log of a Deployment whose pods have their names as instance IDs.
func renamedRollout(t *testing.T, client string, members int, boot string) {
	t.Helper()
	saveLog(t, "duration = \"15m\"\ntopic = [{ name = \"t\", partitions = 24 }]",
		fleetOf(client, members, boot, true)+"\npod = {}\nconfig.session.timeout.ms = 120000",
		eventAt("3m", "rollout", `who = "app"`, `kind = "deployment"`))
}

// longestSync returns the longest time in CompletingRebalance of a scenario's run, in seconds.
func longestSync(t *testing.T, file string) float64 {
	t.Helper()
	type report struct {
		Groups []struct {
			Longest map[string]float64 `json:"longest_ms"`
		} `json:"groups"`
	}
	return decoded[report](t, "run", file, "--no-verify").Groups[0].Longest["CompletingRebalance"] / 1000
}

func TestAReproductionHasTheLogsSyncPhaseAndNoIdleMembers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	longWaits := 0
	for seed := range uint64(8) {
		r := rand.New(rand.NewPCG(seed, 41))
		members := 4 + r.IntN(4)
		renamedRollout(t, []string{"librdkafka", "sarama"}[seed%2], members, fmt.Sprintf("%ds", 5+r.IntN(26)))

		answer, scenario := reproduced(t)

		partitions, _ := strconv.Atoi(regexp.MustCompile(`partitions = (\d+)`).FindStringSubmatch(scenario)[1])
		if partitions < members {
			t.Errorf("seed %d: %d partitions for %d members", seed, partitions, members)
		}
		save(t, "incident.toml", scenario)
		if logged := longestSync(t, "app.toml"); logged > 30 && answer.Verdict == "reproduced" {
			longWaits++
			if simulated := longestSync(t, "incident.toml"); simulated < logged/2 {
				t.Errorf("seed %d: reproduced with a sync phase of %.0fs instead of %.0fs", seed, simulated, logged)
			}
		}
	}
	if longWaits == 0 {
		t.Error("no log with a long sync phase was reproduced")
	}
}

func TestReproduceTakesThePartitionCount(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("java", 3, "0s", false), eventAt("2m", "kill", `who = "app-2"`))

	if _, scenario := reproduced(t, "--set", "partitions=7"); !strings.Contains(scenario, "partitions = 7\n") {
		t.Error(scenario)
	}
	for _, bad := range []string{"0", "many", "10001"} {
		_, err := simulate("reproduce", "server.log", "--set", "partitions="+bad)
		if err == nil || !strings.Contains(err.Error(), "--set partitions="+bad+": give a count from 1 to 10000") {
			t.Errorf("partitions=%s: got the error %v", bad, err)
		}
	}
}
