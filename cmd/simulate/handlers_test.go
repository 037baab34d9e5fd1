package main

import (
	"os"
	"strconv"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestAKafkajsStallIsTimeWithoutHeartbeats(t *testing.T) {
	t.Chdir(t.TempDir())
	stall := eventAt("5m", "stall", `who = "app-2"`, `for = "50s"`, "per-day = 1")
	saveLog(t, lightLoad(20), fleetOf("kafkajs", 3, "0s", false)+"\nconfig.fromBeginning = true", stall)
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "await heartbeat() during it")
	wantAll(t, screenOf(t, "show", "app.toml"), `auto.offset.reset = "earliest"`)
	testenv.Long(t)
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "A stall counts as time without heartbeat()")
}

func TestDailySlowWorkIsNotCutShort(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("librdkafka", 3, "0s", false), eventAt("5m", "stall", `who = "app-2"`, `for = "7m"`, "per-day = 1"))
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "max.poll.interval.ms=15m")
	wantNone(t, screen, "max.poll.interval.ms=1m ")
}

func TestTuneStatesTheBatchLimitOfEachClient(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, c := range []struct{ client, batch, want, not string }{
		{"aiokafka", "3s", "Longest batch, if it awaits 4m", " any "},
		{"sarama", "80s", "rebalance.timeout.ms 2m 2m or more", "evicts its member"},
		{"sarama", "3m", "RECOMMENDED, 1 warning: no more healthy evictions in a 3m batch during a rebalance", "2m or more"},
		{"franz-go", "3m", "Longest batch survived any", "evicts its member"},
	} {
		fleet := fleetOf(c.client, 3, "0s", false) + "\nconfig.session.timeout.ms = 45000\nconfig.rebalance.timeout.ms = 120000"
		saveLog(t, twelvePartitions, fleet, eventAt("5m", "stall", `who = "app-2"`, `for = "`+c.batch+`"`, "per-day = 1"))
		screen := flatOutput("tune", "app.toml", "-q")
		wantAll(t, screen, c.want)
		wantNone(t, screen, c.not)
	}
}

func TestTheEndsOfTheSafeRangeSurviveACrash(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "librdkafka"} {
		crash := eventAt("5m", "restart", `who = "app-2"`, "graceful = false", `down = "10s"`)
		saveLog(t, twelvePartitions, fleetOf(client, 4, "0s", false), crash)
		var got struct {
			Production struct {
				Ranges []struct {
					Lowest  int `json:"lowest_ms"`
					Highest int `json:"highest_ms"`
				} `json:"safe_ranges"`
			}
		}
		decodeOutput(t, &got, "tune", "app.toml", "-q")
		for _, ms := range []int{got.Production.Ranges[0].Lowest, got.Production.Ranges[0].Highest} {
			session := "fleet.app.config.session.timeout.ms=" + strconv.Itoa(ms)
			wantAll(t, screenOf(t, "run", "app.toml", "--no-verify", "--set", session), "; 0 healthy evictions")
		}
	}
}

// The rule: after tune's change, a scale-up during the longest batch evicts nobody, and lint has no objection.
func TestTheTunedRebalanceTimeoutOutlastsTheBatch(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const rule = "poll-interval-below-rejoin"
	batch := eventAt("5m", "stall", `who = "app-2"`, `for = "90s"`, "per-day = 1")
	for client, config := range map[string]string{
		"sarama": "session.timeout.ms = 30000", "kafkajs": "session.timeout.ms = 180000", "franz-go": "BlockRebalanceOnPoll = true",
	} {
		saveLog(t, twelvePartitions, fleetOf(client, 3, "0s", false)+"\nconfig."+config, batch)
		wantAll(t, flatOutput("lint", "app.toml"), rule)
		screenOf(t, "tune", "app.toml", "-q", "--apply")
		wantNone(t, flatOutput("lint", "app.toml"), rule)
		tuned, err := os.ReadFile("app.toml")
		if err != nil {
			t.Fatal(err)
		}
		save(t, "app.toml", string(tuned)+"\n"+eventAt("5m2s", "scale", `who = "app"`, "to = 4"))
		expect(t, "healthy_evictions(app) == 0")
		screenOf(t, "check", "app.toml")
	}
}

func TestTuneNamesTheRisksOfASurvivedBatch(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for batch, want := range map[string]string{"280s": "with less than 20% to spare", "7m": "drops a new member after 5m"} {
		saveLog(t, twelvePartitions, fleetOf("java", 3, "0s", false), eventAt("5m", "stall", `who = "app-2"`, `for = "`+batch+`"`, "per-day = 1"))
		wantAll(t, flatOutput("tune", "app.toml", "-q"), want)
	}
}

func TestACooperativeSessionBelowAFullBatchIsNotShortened(t *testing.T) {
	t.Chdir(t.TempDir())
	for assignor, unsafe := range map[string]bool{"cooperative-sticky": true, "range": false} {
		fleet := fleetOf("java", 3, "0s", false) + "\nper-record = \"400ms\"\nconfig.partition.assignment.strategy = \"" + assignor + `"`
		saveLog(t, strings.Replace(loadedTopic, "80/s", "1/s", 1), fleet, eventAt("5m", "kill", `who = "app-2"`))
		if page := flatOutput("run", "app.toml", "--verbose"); strings.Contains(page, "would outlast the session timeout") != unsafe {
			t.Errorf("%s:\n%s", assignor, page)
		}
	}
}
