package incident_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/drawn"
	"simulate/internal/snapshot"
)

// look is a description of the group "orders" at a second.
func look(second int64, protocol, state string, epoch int32, members ...snapshot.Member) *snapshot.Snapshot {
	at := time.Date(2026, 3, 4, 9, 0, 0, 0, time.UTC).UnixMilli() + 1000*second
	return &snapshot.Snapshot{
		TakenMs: at, Groups: []snapshot.Group{{Name: "orders", Protocol: protocol, Members: members}},
		Changes: []snapshot.Change{
			{AtMs: at, Group: "orders", Kind: snapshot.Sampled, Protocol: protocol, State: state, Number: epoch, Members: len(members)},
		},
	}
}

// observed analyses the file that a series of descriptions is saved as.
func observed(t *testing.T, first *snapshot.Snapshot, later ...*snapshot.Snapshot) incident.Group {
	t.Helper()
	for _, next := range later {
		first.Observe(next)
	}
	var file bytes.Buffer
	if err := first.Write(&file); err != nil {
		t.Fatal(err)
	}
	return analyzeBoth(t, file.Bytes(), nil)[0]
}

func TestSamplesOfAClassicGroup(t *testing.T) {
	a, b, c := snapshot.Member{ID: "a"}, snapshot.Member{ID: "b"}, snapshot.Member{ID: "c"}
	g := observed(t, look(0, "classic", "Stable", 0, a, b),
		look(10, "classic", "PreparingRebalance", 0, a, b, c),
		&snapshot.Snapshot{}, // the coordinator did not answer
		look(50, "classic", "Stable", 0, a, c),
		look(60, "classic", "Stable", 0, a, b, c), // the rebalance fell between two samples
		look(100, "classic", "Stable", 0, a, b, c))
	if g.Completed != 2 || g.State != incident.Stable || g.TimeIn[incident.Stable] != time.Minute || len(g.Stuck) != 1 {
		t.Errorf("got %d rebalances, %v for %v, and stuck %+v", g.Completed, g.State, g.TimeIn[incident.Stable], g.Stuck)
	}
	if len(g.Faults) != 1 || g.Faults[0].Member != "b" || !slices.Contains(g.Faults[0].Kinds, incident.FaultSlow) || len(g.Evictions) > 0 {
		t.Errorf("got %+v, want an undecided removal of b", g.Faults)
	}
}

func TestSamplesOfAConsumerGroup(t *testing.T) {
	at := func(id string, epoch int32, revoking ...string) snapshot.Member {
		return snapshot.Member{ID: id, Epoch: epoch, Revoking: revoking}
	}
	g := observed(t, look(0, "consumer", "Stable", 4, at("a", 4)),
		look(10, "consumer", "Reconciling", 5, at("a", 4, "orders-1"), at("b", 5)),
		look(55, "consumer", "Stable", 5, at("a", 5), at("b", 5)))
	if len(g.Epochs) != 1 || g.TimeIn[incident.Reconciling] != 45*time.Second || g.State != incident.Stable || g.Members != 2 {
		t.Errorf("got the epochs %+v, and %v with %d members", g.Epochs, g.State, g.Members)
	}
	if len(g.Faults) != 1 || g.Faults[0].Member != "a" || g.Faults[0].Symptom != incident.SymptomLateJoin {
		t.Errorf("got %+v, want a slow revocation of a", g.Faults)
	}
}

func TestFollowingACluster(t *testing.T) {
	a, b := snapshot.Member{ID: "a"}, snapshot.Member{ID: "b"}
	cluster := look(0, "classic", "Stable", 0, a)
	cluster.Next = func(context.Context) (*snapshot.Snapshot, error) {
		return look(5, "classic", "PreparingRebalance", 0, a, b), nil
	}
	reader, err := logs.Open(nil, nil, logs.Options{Cluster: cluster, Follow: true})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	err = reader.Each(ctx, func(e *logs.Event) error {
		if e.Kind == logs.Preparing && e.Member == "b" {
			stop()
		}
		return nil
	})
	if !errors.Is(err, context.Canceled) || len(cluster.Changes) != 3 {
		t.Errorf("got %v and the changes %+v, want the rebalance that b began", err, cluster.Changes)
	}
}

func FuzzSnapshot(f *testing.F) {
	stored, err := os.ReadFile("../internal/snapshot/testdata/version1.jsonl")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(stored)
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := snapshot.Read("file", bytes.NewReader(text))
		if err != nil {
			return
		}
		for _, g := range analyzeBoth(t, nil, s) {
			if slices.ContainsFunc(g.Faults, func(f incident.Fault) bool { return len(f.Kinds) == 0 }) {
				t.Errorf("a fault has no candidate: %+v", g.Faults)
			}
		}
	})
}

func TestRecordsCompleteAPartialLogInAnotherZone(t *testing.T) {
	for seed := range uint64(8) {
		log, cluster := recordRun(t, "planted", drawn.Plant(seed).Text())
		want := completed(&analyzeBoth(t, log, nil)[0])
		lines := strings.SplitAfter(strings.ReplaceAll(string(log), "[2026-01-01 00:", "[2026-01-01 02:"), "\n")
		// The log keeps the last rebalance or epoch.
		from := 0
		for i, line := range lines {
			if strings.Contains(line, "Preparing to rebalance") || strings.Contains(line, "Bumped group epoch") {
				from = i
			}
		}
		got := completed(&analyzeBoth(t, []byte(strings.Join(lines[from:], "")), cluster)[0])
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("seed %d: got %v, want %v", seed, got, want)
		}
	}
}
