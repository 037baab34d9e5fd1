package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// What tune promises has to hold at other loads than the scenario's.

const (
	steadyLoad  = "duration = \"8m\"\njitter = \"6s\"\nskip-quiet = true\ntopic = [{ name = \"t\", partitions = 12, rate = \"20/s\" }]"
	noEvictions = "[[expect]]\nthat = \"healthy_evictions(app) == 0\"\n"
)

func measuredDay(longestBatch string) string {
	const one, twice = `who = "any(app)"`, "per-day = 2"
	return eventAt("1m", "pause", one, `for = "3s"`, twice) + eventAt("2m", "stall", one, fmt.Sprintf("for = %q", longestBatch), twice) +
		eventAt("3m", "restart", one, "graceful = false", `down = "10s"`, twice) +
		eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`, twice) + noEvictions
}

func TestRecommendationIsFinalAndSurvivesABacklog(t *testing.T) {
	testenv.Long(t)
	for _, fleet := range []string{
		"config.session.timeout.ms = 10000", "config.session.timeout.ms = 20000", `client = "spring"`, `client = "librdkafka"`,
		"client = \"aiokafka\"\nconfig.session.timeout.ms = 45000\nconfig.max.poll.records = 500",
	} {
		t.Run(fleet, func(t *testing.T) {
			t.Chdir(t.TempDir())
			const pods = "count = 4\npod = {}\nboot = \"3s\"\nper-record = \"70ms\"\nconfig.auto.offset.reset = \"earliest\"\n"
			saveApp(t, steadyLoad, pods+fleet, measuredDay("8s"))
			wantAll(t, flatOutput("tune", "app.toml", "--apply"), "Safe range")
			wantAll(t, flatOutput("tune", "app.toml"), "KEEP THE CURRENT SETTINGS")
			tuned, err := os.ReadFile("app.toml")
			if err != nil {
				t.Fatal(err)
			}
			save(t, "app.toml", "replications = 10\n"+strings.Replace(string(tuned), `"20/s"`, `"20/s", backlog = 80000`, 1))
			wantAll(t, flatOutput("check", "app.toml"), "1 passed")
		})
	}
}

func TestSurvivedFaultsEvictNoIdleMember(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "spring", "librdkafka", "franz-go", "sarama", "kafka-go", "kafkajs", "kafka-python-2.0"} {
		fleet := fmt.Sprintf("count = 4\nclient = %q", client)
		saveApp(t, steadyLoad, fleet, eventAt("1m", "pause", `who = "app-1"`, `for = "2s"`))
		limits := regexp.MustCompile(`(pause|drop) survived (\S+)`).FindAllStringSubmatch(flatOutput("tune", "app.toml"), -1)
		if len(limits) != 2 {
			t.Fatalf("%s: got the limits %q", client, limits)
		}
		for _, limit := range limits {
			fault := eventAt("1m", limit[1], `who = "app-1"`, fmt.Sprintf("for = %q", limit[2]))
			saveApp(t, "replications = 40\n"+strings.Replace(steadyLoad, `, rate = "20/s"`, "", 1), fleet, fault+noEvictions)
			if out, err := simulate("check", "app.toml"); err != nil {
				t.Errorf("%s: %s: %v\n%s", client, limit[0], err, out)
			}
		}
	}
}

func TestTuneOnBatchesWithoutHeartbeats(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const cooperative = "config.partition.assignment.strategy = \"cooperative-sticky\"\n"
	for fleet, want := range map[string]string{
		cooperative: "session.timeout.ms 45s 45s",
		cooperative + "config.session.timeout.ms = 25000": "evicts a cooperative Java consumer",
		`client = "aiokafka"`:                             "If the handler never awaits",
	} {
		saveApp(t, steadyLoad, "count = 4\npod = {}\nper-record = \"5ms\"\n"+fleet, measuredDay("40s"))
		wantAll(t, flatOutput("tune", "app.toml"), want)
	}
}

func TestUsualSessionOfSaramaFitsItsJoin(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 3\nclient = \"sarama\"", eventAt("2m", "pause", `who = "app-1"`, `for = "12s"`))
	for command, want := range map[string]string{"run": "timeout.ms=30s", "lint": "timeout.ms=30s", "tune": "Timeout = 30 * time.Second"} {
		screen := flatOutput(command, "app.toml")
		wantAll(t, screen, want)
		wantNone(t, screen, "JoinGroup fails")
	}
}

func TestSessionDoesNotGrowForAnOutageBesideAWorseFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, "count = 4\nclient = \"librdkafka\"",
		eventAt("5m", "drop", `who = "app-1"`, `for = "80s"`)+eventAt("15m", "stall", `who = "app-3"`, `for = "6m"`))
	screen := flatOutput("tune", "app.toml")
	wantAll(t, screen, "Also: network fault")
	wantNone(t, screen, "session.timeout.ms=")
}
