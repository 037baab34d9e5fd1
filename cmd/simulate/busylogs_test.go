package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// The logs in testdata/busy are of Kafka 4.4.0 and real consumers with a backlog. b.log is the broker's.
func TestRecordingsWithABacklog(t *testing.T) {
	for _, c := range []struct {
		name, truth, client string
		want, wrong         []string
		reproduced          string
	}{
		{"busydef_consumer", "batches of 20s", "c1", []string{"Long batches", "every 20s", "Lower max.poll.records"}, []string{"callback"},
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
		{"stall_consumer", "one record took 50s", "c2", []string{"stall_consumer-2 did not poll"}, []string{"max.poll.records", "two batches"}, ""},
		{"solo_consumer", "batches of 15s, a poll interval of 20s", "c1", []string{"two batches in a row"}, nil, "two batches in a row"},
		{"small_consumer", "batches of 1s", "c1", nil, []string{"STUCK", "SLOW", "Fix"}, ""},
		{"assignor_consumer", "an unknown assignor", "c3", []string{"CANNOT JOIN", "group.remote.assignor"}, nil, ""},
		{"regex_consumer", "a lookahead", "c3", []string{"CANNOT JOIN", "RE2 syntax"}, nil, ""},
		{"config_consumer", "a session timeout", "c3", []string{"CANNOT JOIN", "Remove session.timeout.ms"}, nil, ""},
	} {
		t.Run(c.name+": "+c.truth, func(t *testing.T) {
			dir := filepath.Join("testdata", "busy", c.name)
			screens := []string{screenOf(t, "analyze", dir)}
			if c.client != "" {
				screens = append(screens, screenOf(t, "analyze", filepath.Join(dir, c.client+".log.gz")))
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
