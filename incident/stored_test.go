package incident_test

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/brokerlog"
	"simulate/internal/drawn"
	"simulate/internal/snapshot"
	"simulate/internal/testenv"
	"simulate/scenarios"
	"simulate/sim"
	"simulate/sim/coordinator"
	"simulate/sim/offsetslog"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

var groupSetting = regexp.MustCompile(`consumer\.(session\.timeout|heartbeat\.interval)\.ms"? *= *(\d+)`)

// recordRun returns the broker's log of a scenario, and the snapshot that its offsets topic gives.
func recordRun(t *testing.T, name, text string) ([]byte, *snapshot.Snapshot) {
	t.Helper()
	s, _, err := scenario.Load(name, []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	history := snapshot.NewHistory(func(string) bool { return true })
	var all trace.Memory
	_, err = sim.RunWith(t.Context(), s, &all, sim.Options{Commits: func(e offsetslog.Entry) {
		key, value := coordinator.Encode(e.Record)
		history.Add(e.Partition, e.Offset, max(1, e.TimestampMs), key, value)
	}})
	var log bytes.Buffer
	if err != nil || brokerlog.WriteDebug(&log, all.Events, 0) != nil {
		t.Fatal(err)
	}
	cluster := &snapshot.Snapshot{Name: "cluster"}
	history.Into(cluster)
	shift := func(times ...*int64) {
		for _, ms := range times {
			if *ms > 0 {
				*ms += brokerlog.Epoch.UnixMilli()
			}
		}
	}
	shift(&cluster.TakenMs)
	for i := range cluster.Changes {
		c := &cluster.Changes[i]
		shift(&c.AtMs, &c.LastCommitMs, &c.LastSeenMs, &c.OthersCommitMs, &c.RevokingSinceMs, &c.StoredMs, &c.WaitingSinceMs)
	}
	for i := range cluster.Groups {
		g := &cluster.Groups[i]
		g.Config = map[string]string{snapshot.SessionKey: "45000", snapshot.HeartbeatKey: "5000"}
		for _, found := range groupSetting.FindAllStringSubmatch(text, -1) {
			g.Config["consumer."+found[1]+".ms"] = found[2]
		}
		shift(&g.HistoryFromMs)
	}
	return log.Bytes(), cluster
}

func analyzeBoth(t *testing.T, log []byte, cluster *snapshot.Snapshot) []incident.Group {
	t.Helper()
	return analysisOf(t, log, cluster).Groups
}

func analysisOf(t *testing.T, log []byte, cluster *snapshot.Snapshot) *incident.Analysis {
	t.Helper()
	var paths []string
	if log != nil {
		paths = []string{"server.log"}
	}
	reader, err := logs.Open(paths, nil, logs.Options{Cluster: cluster, FS: fstest.MapFS{"server.log": {Data: log}}})
	if err != nil {
		t.Fatal(err)
	}
	a, err := incident.Analyze(t.Context(), reader, incident.Options{MaxKept: 100_000})
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// A cluster that is read long after the log's last line leaves no gap, unless its history starts later.
func TestGapBetweenLogAndCluster(t *testing.T) {
	log, cluster := recordRun(t, "planted", drawn.Plant(1).Text())
	cluster.TakenMs += (24 * time.Hour).Milliseconds()
	hasGap := func() bool {
		return strings.Contains(strings.Join(analysisOf(t, log, cluster).Warnings, "\n"), "a gap of")
	}
	if hasGap() {
		t.Error("a complete history has a gap")
	}
	cluster.Changes, cluster.Groups[0].HistoryFromMs = nil, cluster.TakenMs-1000
	if !hasGap() {
		t.Error("a compacted history has no gap")
	}
}

// completed lists the generations that got an assignment, and the epochs.
func completed(g *incident.Group) (all []string) {
	for i := range g.Rebalances {
		if r := &g.Rebalances[i]; r.Assigned != logs.NoTime && r.Generation > 0 && (r.Rare == nil || r.Rare.Unstored == "") {
			all = append(all, fmt.Sprintf("generation %d of %d", r.Generation, r.Members))
		}
	}
	for i := range g.Epochs {
		all = append(all, fmt.Sprint("epoch ", g.Epochs[i].Epoch))
	}
	return all
}

// inferences counts the removals in records by how they compare with the log.
type inferences struct{ right, wrong, undecided, withoutCommits int }

func (n *inferences) compare(t *testing.T, name string, logged, recorded *incident.Group) {
	t.Helper()
	for _, f := range recorded.Faults {
		evicted := slices.ContainsFunc(logged.Evictions, func(e incident.Eviction) bool { return sameRemoval(e.Member, e.At, f) })
		left := slices.ContainsFunc(logged.Leaves, func(l incident.Leave) bool { return sameRemoval(l.Member, l.At, f) })
		hedged := strings.Contains(f.Evidence, "probably")
		if len(f.Kinds) == 1 && len(f.Also) == 0 && !hedged && ruledOut(logged, f) {
			t.Errorf("%s: the log rules out %s, but the records state: %s", name, f.Kinds[0], f.Evidence)
		}
		switch {
		case evicted == left || f.Symptom == incident.SymptomLateJoin || f.Symptom == incident.SymptomReplaced:
		case strings.Contains(f.Evidence, "No commit shows") && strings.Contains(f.Evidence, "does not say which"):
			n.withoutCommits++
		case strings.Contains(f.Evidence, "does not say which"):
			n.undecided++
		case f.Symptom == incident.SymptomPollTimeout && hedged && slowIn(logged, f.Member),
			evicted == (f.Symptom != incident.SymptomLeft && f.Symptom != incident.SymptomPollTimeout):
			n.right++
		case hedged:
			n.wrong++
			t.Logf("%s: wrong inference: %s", name, f.Evidence)
		default:
			t.Errorf("%s: the log has evicted=%v, but the records state: %s", name, evicted, f.Evidence)
		}
	}
}

func sameRemoval(member wire.MemberID, at logs.Instant, f incident.Fault) bool {
	return member == f.Member && (!f.UsesConsumerProtocol() || at.Sub(f.At).Abs() < time.Second)
}

// ruledOut reports whether the log has the same fault, without its first candidate.
func ruledOut(g *incident.Group, f incident.Fault) bool {
	return slices.ContainsFunc(g.Faults, func(l incident.Fault) bool {
		return l.Member == f.Member && l.At.Sub(f.At).Abs() < time.Second && !slices.Contains(slices.Concat(l.Kinds, l.Also), f.Kinds[0])
	})
}

func slowIn(g *incident.Group, member wire.MemberID) bool {
	return slices.ContainsFunc(g.Faults, func(f incident.Fault) bool {
		return f.Member == member && slices.Contains(slices.Concat(f.Kinds, f.Also), incident.FaultSlow)
	})
}

// The simulator writes both a broker's log and the offsets topic, so each checks the other.
func TestRecordsAgreeWithTheLog(t *testing.T) {
	texts := map[string]string{}
	for seed := range uint64(testenv.Scale(30, 300)) {
		texts[fmt.Sprint("planted ", seed)] = drawn.Plant(seed).Text()
	}
	for _, name := range scenarios.Names()[:testenv.Scale(0, len(scenarios.Names()))] {
		text, _ := scenarios.Read(name)
		s, _, err := scenario.Load(name, text)
		if large := func(f scenario.Fleet) bool { return f.Count > 30 }; err == nil && s.Duration <= time.Hour && !slices.ContainsFunc(s.Fleets, large) {
			texts[name] = string(text)
		}
	}
	var n inferences
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		text := texts[name]
		log, cluster := recordRun(t, name, text)
		recorded, both := analyzeBoth(t, nil, cluster), analyzeBoth(t, log, cluster)
		for i, logged := range analyzeBoth(t, log, nil) {
			want := completed(&logged)
			if got := &both[i]; !slices.Equal(completed(got), want) || got.Count != logged.Count || len(got.Faults) != len(logged.Faults) {
				t.Errorf("%s: with records, the log has %d rebalances and %d faults instead of %d and %d",
					name, got.Count, len(got.Faults), logged.Count, len(logged.Faults))
			}
			j := slices.IndexFunc(recorded, func(g incident.Group) bool { return g.Name == logged.Name })
			if j < 0 && len(want) > 0 {
				t.Errorf("%s: the records lack group %s", name, logged.Name)
			} else if j >= 0 {
				if got := completed(&recorded[j]); !slices.Equal(got, want) {
					t.Errorf("%s: the records have\n%v\nand the log has\n%v", name, got, want)
				}
				n.compare(t, name, &logged, &recorded[j])
			}
		}
	}
	t.Logf("%d scenarios; removals: %+v", len(texts), n)
	if n.right < 2*n.undecided || 50*n.wrong > n.right {
		t.Errorf("removals: %+v", n)
	}
}

func TestKilledMemberThatReturnsMayHaveCrashed(t *testing.T) {
	_, cluster := recordRun(t, "killed.toml", `duration = "4m"
topic = [{ name = "t", partitions = 6, rate = "30/s" }]
fleet = [{ name = "app", topics = ["t"], count = 3 }]
event = [{ at = "1m", do = "restart", who = "app-2", graceful = false, down = "70s" }]`)
	faults := analyzeBoth(t, nil, cluster)[0].Faults
	if !slices.ContainsFunc(faults, func(f incident.Fault) bool {
		return f.Successor != "" && slices.Contains(slices.Concat(f.Kinds, f.Also), incident.FaultCrash)
	}) {
		t.Errorf("no crash among the candidates of %+v", faults)
	}
}
