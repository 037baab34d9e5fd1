package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// The logs in testdata/busy are of Kafka 4.4.0 and real consumers under load. b.log is the broker's.
func TestRecordingsWithABacklog(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct {
		name, truth, client string
		want, wrong         []string
		reproduced          string
	}{
		{"busydef_consumer", "batches of 20s", "c1", []string{"Long batches", "every 20s", "Lower max.poll.records"},
			[]string{"callback"},
			"Try A max.poll.records="},
		{"revoke_consumer", "45s in the revoke callback", "c2", []string{"Slow revoke callback"}, []string{"max.poll.records"}, ""},
		{"assign_consumer", "45s in the assign callback", "c3", []string{"45s in onPartitionsAssigned"}, []string{"max.poll.records"},
			"slow assign callback"},
		{"assign_classic", "45s in the assign callback", "c3", []string{"45s in onPartitionsAssigned"}, []string{"COORDINATOR"},
			"slow assign callback"},
		{"assignto_consumer", "the same, beyond the poll interval", "c3", []string{"POLL TIMEOUT", "Slow assign callback"},
			[]string{"max.poll.records", "revoke"}, "slow assign callback"},
		{"assignto_classic", "the same, beyond the poll interval", "c3", []string{"the first batch or a rebalance callback"}, nil, ""},
		{"batch_consumer", "batches of 30s in three members", "", []string{"7 times (04:08:38 to 04:10:24)", "2 other client IDs"},
			[]string{"callback", "default timeouts"}, "Try A max.poll.records="},
		{"stall_consumer", "one record took 50s", "c2", []string{"stall_consumer-2 did not poll"},
			[]string{"max.poll.records", "two batches"}, ""},
		{"solo_consumer", "batches of 15s, a poll interval of 20s", "c1", []string{"two batches in a row"}, nil, "two batches in a row"},
		{"small_consumer", "batches of 1s", "c1", nil, []string{"STUCK", "SLOW", "Fix"}, ""},
		{"assignor_consumer", "an unknown assignor", "c3", []string{"CANNOT JOIN", "group.remote.assignor"}, nil, ""},
		{"regex_consumer", "a lookahead", "c3", []string{"CANNOT JOIN", "RE2 syntax"}, nil, ""},
		{"config_consumer", "a session timeout", "c3", []string{"CANNOT JOIN", "Remove session.timeout.ms"}, nil, ""},

		// Spring and Java 3.9
		{"s-batch40", "batches of 38s in both members", "", []string{"Lower max.poll.records"},
			[]string{"CooperativeSticky"}, "Try A Limit a batch"},
		{"s-batch40coop", "the same, cooperative", "", []string{"Long batches", "every 38s"}, []string{"lost a member", "pause"},
			"It lets the rebalance finish"},
		{"j-coop40", "batches of 40s, cooperative", "c?", []string{"Long batches", "request.timeout.ms"},
			[]string{"lost its coordinator", "crash"},
			"Try A max.poll.records="},
		{"j-coop20", "batches of 20s, cooperative", "", []string{"Long batches"},
			[]string{"callback", "request.timeout.ms starts"}, "long batches"},
		{"j-cooprev", "80s in the revoke callback", "c?", []string{"Slow revoke callback"},
			[]string{"records", "pause"}, "Try A Limit callbacks"},
		{"s-rev", "the same, eager", "c?", []string{"Slow revoke callback"}, []string{"max.poll.records"}, ""},
		{"s-backoff", "back-offs of 70s", "c2", []string{"Fix 1 Keep each back-off"},
			[]string{"max.poll.records"}, "Keep each back-off"},
		{"j-statickill", "a static member was killed", "c?", []string{"logged no shutdown"}, nil, ""},
		{"j-staticroll", "a deployment of static members", "c?", []string{"NO PROBLEM"}, nil, ""},
		{"j-dup", "a shared instance ID, noticed in a commit", "c2", []string{"FENCED"}, []string{"cannot decide"}, "duplicate"},
		{"s-ok", "a cooperative scale-up", "", []string{"NO PROBLEM"}, nil, ""},
		{"s-storm", "batches of 38s, also during joins", "", []string{"Lower max.poll.records"}, []string{"network"}, "max.poll.records"},
		{"s-ok-scale", "scaling on a new cluster", "", []string{"NO PROBLEM"}, []string{"slow processing"}, "routine"},

		// confluent-kafka
		{"r-batchloop", "batches of 40s in both members", "", []string{"; 8 healthy evictions"},
			[]string{"deployment"}, "8 such events"},
		{"r-hb", "heartbeats every 15s, a session of 10s", "c?", []string{"Fix 1 Lower heartbeat.interval.ms"}, []string{"restarting"},
			"lower heartbeat.interval.ms"},
		{"r-block", "a blocked call, with a log callback", "", []string{"POLL TIMEOUT: g16"}, []string{"Other groups"}, ""},
		{"r-nlogger", "the same, consumer protocol", "", []string{"POLL TIMEOUT: g08"},
			[]string{"Other groups", "process pause"}, "slow processing"},
		{"r-nblock", "the same, without the callback", "", []string{"POLL TIMEOUT: g23"}, []string{"Other groups"}, ""},
		{"r-nstatickill", "a static member was killed", "c2", []string{"instance ID was in use"}, []string{"two consumers"}, ""},
	} {
		t.Run(c.name+": "+c.truth, func(t *testing.T) {
			dir := filepath.Join("testdata", "busy", c.name)
			screens := []string{screenOf(t, "analyze", dir)}
			if c.client != "" {
				files, _ := filepath.Glob(filepath.Join(dir, c.client+".log.gz"))
				screens = append(screens, screenOf(t, append([]string{"analyze"}, files...)...))
			}
			for _, screen := range screens {
				wantAll(t, screen, c.want...)
				wantNone(t, screen, c.wrong...)
			}
			if c.reproduced != "" {
				screen := reproductionOf(t, dir)
				wantAll(t, screen, c.reproduced)
				wantNone(t, screen, c.wrong...)
			}
		})
	}
}

// reproductionOf returns the first screen of reproduce on one line, without the lines that name the test's directory.
func reproductionOf(t *testing.T, logs string) string {
	t.Helper()
	text, _ := simulate("reproduce", logs, "-o", filepath.Join(t.TempDir(), "incident.toml")) // a partial match is an error
	screen, _, _ := strings.Cut(strings.Join(strings.Fields(text), " "), " Scenario ")
	return screen
}

func TestARunWarnsIfOnlyOneBatchFitsThePollInterval(t *testing.T) {
	for _, protocol := range []string{"classic", "consumer"} {
		for perRecord := 10; perRecord <= 50; perRecord += 8 {
			file := filepath.Join(t.TempDir(), "backlog.toml")
			text := fmt.Sprintf(`duration = "2m"
topic = [{ name = "t", partitions = 3, backlog = 24000 }]
[[fleet]]
name = "g"
topics = ["t"]
count = 1
per-record = "%dms"
config = { group.protocol = %q, max.poll.interval.ms = 20000, auto.offset.reset = "earliest" }`, perRecord, protocol)
			save(t, file, text)
			check := wantNone
			if protocol == "consumer" && perRecord >= 20 && perRecord < 40 {
				check = wantAll
			}
			check(t, screenOf(t, "run", file), "two batches in a row")
		}
	}
}

// The measured downtime comes from the gaps between processed records.
func TestEstimatedDowntimeIsCloseToTheMeasuredOne(t *testing.T) {
	for name, measured := range map[string]float64{"s-rev": 11.6, "s-kill": 7.3, "j-hangdown": 14.9} {
		_, impact, _ := strings.Cut(screenOf(t, "analyze", filepath.Join("testdata", "busy", name)), "Impact ")
		var estimate float64
		if _, err := fmt.Sscan(impact, &estimate); err != nil || math.Abs(estimate-measured) > measured/5 {
			t.Errorf("%s: want about %v partition-minutes, got %s", name, measured, impact)
		}
	}
}

func TestEveryCommandEndsALoopOfLongBatches(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, perRecord := range []string{"80ms", "70ms", "75ms"} {
		save(t, "app.toml", `duration = "6m"
topic = [{ name = "t", partitions = 12, backlog = 90000 }]
event = [{ at = "92s", do = "scale", who = "app", to = 3 }]
[[fleet]]
name = "app"
topics = ["t"]
count = 2
config = { auto.offset.reset = "earliest", partition.assignment.strategy = "cooperative-sticky" }
per-record = "`+perRecord+`"`)
		for _, command := range []string{"run", "tune", "lint"} {
			wantAll(t, screenOf(t, command, "app.toml", "-q"), "max.poll.records=200")
		}
		wantAll(t, screenOf(t, "run", "app.toml"), "--set-b fleet.app.config.max.poll.records=200")
		eager := screenOf(t, "run", "app.toml", "--set", "partition.assignment.strategy=range")
		wantNone(t, eager, "--set-b fleet.app.config.partition.assignment.strategy")
	}
}

// A filter can hide the cause of a fault, but it must not turn it into another one, or into none.
func TestFilteredRecordingsInventNoCause(t *testing.T) {
	wrong := map[string][]string{
		"assign_classic/c3":   {"revoke callback", "Long batches", "NO PROBLEM"},
		"revoke_consumer/c2":  {"assign callback", "Long batches"},
		"busydef_consumer/c1": {"Slow assign callback", "Slow revoke callback"},
		"solo_consumer/c1":    {"Slow assign callback", "Slow revoke callback", "NO PROBLEM"},
		"j-coop20/c1":         {"Slow assign callback", "Slow revoke callback"},
	}
	file := filepath.Join(t.TempDir(), "filtered.log")
	for name, causes := range wrong {
		packed, err := os.ReadFile(filepath.Join("testdata", "busy", name+".log.gz"))
		if err != nil {
			t.Fatal(err)
		}
		text, err := gzip.NewReader(bytes.NewReader(packed))
		if err != nil {
			t.Fatal(err)
		}
		log, err := io.ReadAll(text)
		if err != nil {
			t.Fatal(err)
		}
		for _, dropped := range []string{"ListenerInvoker", "MembershipManager", "transitioned", "ACKNOWLEDGING", "Adding newly", "Request joining"} {
			save(t, file, regexp.MustCompile(".*"+dropped+".*\n").ReplaceAllString(string(log), ""))
			t.Run(name+" without "+dropped, func(t *testing.T) { wantNone(t, screenOf(t, "analyze", file), causes...) })
		}
	}
}
