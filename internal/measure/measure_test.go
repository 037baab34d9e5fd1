package measure

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"simulate/internal/brokerlog"
	"simulate/internal/gclog"
	"simulate/internal/snapshot"
	"simulate/sim"
	"simulate/sim/offsetslog"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

const fleet = `duration = "40m"
topic = [{ name = "in", partitions = 12, rate = "20/s" }]
event = [
  { at = "2m", do = "rolling-restart", who = "app", down = "14s", gap = "30s" },
  { at = "12m", do = "restart", who = "app-2", graceful = false, down = "80s" },
  { at = "20m", do = "rolling-restart", who = "app", down = "14s", gap = "30s" },
  { at = "32m", do = "restart", who = "app-4", graceful = false, down = "80s" },
]
[[fleet]]
name = "app"
topics = ["in"]
count = 4
boot = "3s"
per-record = "1ms"
`

// run returns a run's records as a snapshot, and the path of its broker log.
func run(t *testing.T, text string) (*snapshot.Snapshot, string) {
	t.Helper()
	s, _, err := scenario.Load("test.toml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	var records, log bytes.Buffer
	var all trace.Memory
	if _, err := sim.RunWith(t.Context(), s, &all, sim.Options{Commits: offsetslog.NewWriter(&records, offsetslog.Header{}).Write}); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "server.log")
	if err := brokerlog.Write(&log, all.Events, 0); err != nil || os.WriteFile(path, log.Bytes(), 0o600) != nil {
		t.Fatal("the log cannot be written: ", err)
	}
	cluster, err := snapshot.Read("records", &records)
	if err != nil {
		t.Fatal(err)
	}
	return cluster, path
}

func TestARunIsRecovered(t *testing.T) {
	for keys, want := range map[string]string{
		`config = { session.timeout.ms = 20000, max.poll.interval.ms = 170000, partition.assignment.strategy = "roundrobin" }`: "config.partition.assignment.strategy=roundrobin config.session.timeout.ms=20000 config.max.poll.interval.ms=170000",
		"static = true\nconfig = { session.timeout.ms = 10000 }":                                                               "static=true",
		"static = true\nconfig = { session.timeout.ms = 30000 }":                                                               "config.session.timeout.ms=30000",
		`config = { group.protocol = "consumer" }`:                                                                             "config.group.protocol=consumer",
	} {
		cluster, log := run(t, fleet+keys)
		config, w, err := (&Sources{Snapshot: cluster}).Measure(t.Context(), Request{})
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, s := range config.ScenarioSettings() {
			got += fmt.Sprintf(" %s=%v", s.Key, s.Value)
		}
		if !strings.Contains(got, want) || !strings.HasSuffix(got, "topics=[in] partitions.in=12 count=4") {
			t.Errorf("%s: got%s", keys, got)
		}
		if rate := w.Rates["in"].Is; rate < 19 || rate > 21 {
			t.Errorf("%s: got %.1f records a second, want 20", keys, rate)
		}
		if w.DeploysPerDay.Is != 2 || w.CrashesPerDay.Is != 2 || !w.CrashesPerDay.Assumed {
			t.Errorf("%s: got the deployments %+v and the crashes %+v, want 2 of each", keys, w.DeploysPerDay, w.CrashesPerDay)
		}
		near := func(v *Value[time.Duration], want time.Duration) bool {
			return v != nil && (v.Is-want).Abs() <= 8*time.Second
		}
		if w.Rolling == nil || !near(&w.Rolling.Absence, 17*time.Second) || w.Rolling.Batch != 1 || !near(w.CrashAbsence, 83*time.Second) {
			t.Errorf("%s: got the deployment %+v, and %+v after a crash", keys, w.Rolling, w.CrashAbsence)
		}
		if _, w, err = (&Sources{Logs: []string{log}}).Measure(t.Context(), Request{}); err != nil {
			t.Fatal(err)
		}
		if w.DeploysPerDay.Is != 2 || w.CrashesPerDay.Is != 2 {
			t.Errorf("%s: the log gives the deployments %+v and the crashes %+v, want 2 of each", keys, w.DeploysPerDay, w.CrashesPerDay)
		}
	}
}

func TestAShortHistoryGivesABound(t *testing.T) {
	for _, c := range []struct {
		seen, doubtful int
		period         time.Duration
		is             float64
		comment        string
	}{
		{0, 0, time.Hour, 1, "assumed: none seen in 60m, so at most 72 a day"},
		{0, 0, 30 * day, 0.1, "assumed: none seen in 30 days, so at most 0.1 a day"},
		{0, 3, 30 * day, 0.2, "assumed: none seen in 30 days, so at most 0.2 a day; removals of unknown cause: 3"},
		{5, 0, time.Hour, 5, "assumed: 5 in 60m, which is too short for a daily rate"},
		{1, 0, 4 * day, 0.25, "assumed: 1 in 4 days, which is too few for a rate"},
		{14, 0, 7 * day, 2, "measured: 14 in 7 days"},
	} {
		if got := perDay(c.seen, c.doubtful, c.period); got.Is != c.is || got.Comment() != c.comment {
			t.Errorf("got %v # %s, want %v # %s", got.Is, got.Comment(), c.is, c.comment)
		}
	}
}

func TestPausesAreScaledToTheFleet(t *testing.T) {
	var w Workload
	w.addPauses(gclog.Pauses{Count: 900, Period: 3 * day, Longest: []time.Duration{8e9, 6e9, 4e9, 1e9}}, 5)
	if w.LongestPause.Is != 8*time.Second || w.LongestPause.Assumed || w.PausesPerDay.Is != 5 {
		t.Errorf("got %+v and %+v, want 8s five times a day", w.LongestPause, w.PausesPerDay)
	}
}

func TestProcesses(t *testing.T) {
	for members, want := range map[string]int{
		"h1/consumer-g-1 h1/consumer-g-2 h2/consumer-g-1 h2/consumer-g-2":                        2,
		"h1/consumer-g-1 h1/consumer-g-1 h1/consumer-g-1":                                        3,
		"h1/a-StreamThread-1-consumer h1/a-StreamThread-2-consumer h1/b-StreamThread-1-consumer": 2,
		"h1/app-1 h1/app-2 h1/app-3":                                                             3,
		"h1/rdkafka h1/rdkafka h2/rdkafka h2/rdkafka":                                            4,
	} {
		var all []snapshot.Member
		for m := range strings.FieldsSeq(members) {
			host, id, _ := strings.Cut(m, "/")
			all = append(all, snapshot.Member{Host: host, ClientID: id})
		}
		if got := countProcesses(all); got != want {
			t.Errorf("%s: got %d processes, want %d", members, got, want)
		}
	}
}
