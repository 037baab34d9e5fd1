package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"simulate/internal/testenv"
)

func saveLoaded(t *testing.T, head string, rate int, fleet, events string) {
	t.Helper()
	saveApp(t, fmt.Sprintf("%s\n[[topic]]\nname = \"t\"\npartitions = 6\nrate = \"%d/s\"", head, rate), fleet, events)
}

func skippedRecords(t *testing.T, args ...string) (exact, maybe int) {
	t.Helper()
	text, err := simulate(append([]string{"run", "app.toml", "--no-verify", "--format", "json"}, args...)...)
	var report struct {
		Groups []struct {
			Records struct {
				Skipped      int
				MaybeSkipped int `json:"maybe_skipped"`
			}
		}
	}
	if err != nil || json.Unmarshal([]byte(text), &report) != nil {
		t.Fatal(err, text)
	}
	return report.Groups[0].Records.Skipped, report.Groups[0].Records.MaybeSkipped
}

// Half of the records go to the new partitions, until the metadata refresh at 10m finds them.
func TestRecordsOfNewPartitionsAreCounted(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for seed := range uint64(8) {
		r := rand.New(rand.NewPCG(seed, 67))
		rate, at := 20+r.IntN(200), 330+r.IntN(150)
		saveLoaded(t, `duration = "15m"`, rate, fleetOf("java", 1+r.IntN(4), "0s", false),
			eventAt(fmt.Sprint(at, "s"), "partitions", `topic = "t"`, "count = 12"))
		if got, _ := skippedRecords(t); got < rate/2*(600-at) || got > (rate+1)/2*(615-at) {
			t.Errorf("%d records/s from %ds: %d skipped", rate, at, got)
		}
		if exact, maybe := skippedRecords(t, "--set", "auto.offset.reset=earliest"); exact+maybe > 0 {
			t.Errorf("earliest skips %d and %d records", exact, maybe)
		}
		wantAll(t, screenOf(t, "run", "app.toml"), "RECORDS SKIPPED: app skipped", "--set-b fleet.app.config.auto.offset.reset=earliest")
		for _, sooner := range []string{"metadata.max.age.ms=30s", "group.protocol=consumer"} {
			wantAll(t, screenOf(t, "run", "app.toml", "--set", sooner), "RECORDS SKIPPED", "--set-b fleet.app.config.auto.offset.reset=earliest")
		}
		early := screenOf(t, "run", "app.toml", "--set", "duration=9m30s")
		wantAll(t, early, "are never consumed", "auto.offset.reset=earliest")
		wantNone(t, early, "HARMFUL")
		screen := flatOutput("diff", "app.toml", "--set-b", "auto.offset.reset=earliest")
		wantAll(t, screen, "but A skips", "Skipped records")
		wantNone(t, screen, "twice the peak lag")
	}
}

func TestAGroupThatCommitsSkipsNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "spring", "librdkafka", "sarama", "franz-go", "kafkajs", "kafka-python"} {
		saveLoaded(t, `duration = "10m"`, 60, fmt.Sprintf("client = %q\ncount = 3\nper-record = \"1ms\"", client),
			eventAt("2m2s", "kill", `who = "app-1"`)+eventAt("5m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "20s"`))
		if exact, _ := skippedRecords(t); exact > 0 {
			t.Errorf("%s skips %d records", client, exact)
		}
		wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "records skipped", "SKIPPED")
	}
}

func TestRejoinsBeforeAFirstCommitSkipRecords(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "10m"`, 1, "client = \"kafkajs\"\ncount = 3\nper-record = \"40s\"", "")
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "records skipped: members rejoined before a first commit")
	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify", "--set", "auto.offset.reset=earliest"), "skipped")
}

// One long stop is no scheduled job, however many consumers it stops.
func TestExpiredOffsetsAreNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "170h10m"`, 1, "count = 2", eventAt("5m", "stop", `who = "app"`)+eventAt("170h5m", "start", `who = "app"`))
	if got, _ := skippedRecords(t); got < 170*3600 || got > 170*3600+20 {
		t.Errorf("%d records skipped in 170h at 1/s", got)
	}
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "offsets expired", "RECORDS SKIPPED: app skipped 612,", "offsets.retention.minutes")
	wantNone(t, screen, "readiness probe", "scheduled job")
	wantNone(t, screenOf(t, "run", "app.toml", "--set", "event.2.at=160h", "--set", "duration=160h5m"), "expired", "skipped", "scheduled job")
}

func TestTuneNamesDeletedOffsets(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "10m"`, 10, "count = 2",
		eventAt("2m", "stop", `who = "app"`)+eventAt("3m", "delete-group", `group = "app"`)+eventAt("4m", "start", `who = "app"`))
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "FIX THE CAUSE", "Replay the skipped records")
}

func TestBlockedCommitsAreStated(t *testing.T) {
	t.Chdir(t.TempDir())
	for fleet, want := range map[string]string{
		`client = "spring"`:                 "Spring waits for each commit",
		"config.enable.auto.commit = false": "That is not simulated",
	} {
		saveLoaded(t, "duration = \"15m\"\nbrokers = { count = 3, load = \"2m\" }", 50, "count = 2\n"+fleet,
			eventAt("5m", "broker-restart", `broker = "coordinator(app)"`, `down = "60s"`))
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), want)
	}
}
