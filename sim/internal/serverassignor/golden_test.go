package serverassignor

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/hex"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"simulate/sim/wire"
)

// golden is one recorded call of a Kafka 4.4.0 assignor, or a sequence of them.
type golden struct {
	ID, Assignor, Error string
	Topics              map[string]struct {
		ID         string
		Partitions int
	}
	Members []struct {
		ID       wire.MemberID
		Instance wire.InstanceID
		Topics   []string
		Prev     map[string][]int32
	}
	Assignment, SortedAssignment map[wire.MemberID]struct{ Sorted map[string][]int32 }
	Steps                        []golden
}

// TestGoldens checks the calls in testdata and in the folders of ASSIGNORS_DIR, with every input in ascending order.
// The conformance recordings cover Kafka's hash order.
func TestGoldens(t *testing.T) {
	calls := 0
	for _, folder := range append(filepath.SplitList(os.Getenv("ASSIGNORS_DIR")), "testdata") {
		files, _ := filepath.Glob(filepath.Join(folder, "server-*.jsonl*"))
		for _, file := range files {
			for lines := json.NewDecoder(open(t, file)); lines.More(); {
				var g golden
				if err := lines.Decode(&g); err != nil {
					t.Fatalf("%s: %v", file, err)
				}
				if g.Steps == nil {
					g.Steps = []golden{g}
				}
				for _, step := range g.Steps {
					step.check(t, g.ID, strings.TrimPrefix(g.Assignor, "server-"))
					calls++
				}
			}
		}
	}
	if t.Logf("%d calls", calls); calls == 0 {
		t.Error("no goldens found")
	}
}

func open(t *testing.T, file string) io.Reader {
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if unzipped, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
		return unzipped
	}
	return bytes.NewReader(data)
}

func (g *golden) id(topic string) (id wire.UUID) {
	decoded, _ := hex.DecodeString(g.Topics[topic].ID)
	copy(id[:], decoded)
	return id
}

func ascending(list []Partition) []Partition {
	return slices.SortedFunc(slices.Values(list), func(a, b Partition) int {
		return cmp.Or(compareIDs(a.Topic, b.Topic), cmp.Compare(a.Index, b.Index))
	})
}

func (g *golden) partitions(byTopic map[string][]int32) (list []Partition) {
	for topic, indices := range byTopic {
		for _, index := range indices {
			list = append(list, Partition{g.id(topic), index})
		}
	}
	return ascending(list)
}

func (g *golden) check(t *testing.T, name, assignor string) {
	in := Input{Partitions: map[wire.UUID]int{}, Homogeneous: true}
	for name, topic := range g.Topics {
		if topic.Partitions >= 0 {
			in.Partitions[g.id(name)] = topic.Partitions
		}
	}
	for _, m := range g.Members {
		var topics []wire.UUID
		for _, topic := range m.Topics {
			if _, hasID := g.Topics[topic]; hasID {
				topics = append(topics, g.id(topic))
			}
		}
		slices.SortFunc(topics, compareIDs)
		in.Members = append(in.Members, Member{m.ID, m.Instance, topics, g.partitions(m.Prev)})
		in.Homogeneous = in.Homogeneous && slices.Equal(topics, in.Members[0].Topics)
	}
	slices.SortFunc(in.Members, func(a, b Member) int { return wire.CompareStrings(a.ID, b.ID) })
	targets, err := Assign(assignor, in)
	if (err != nil) != (g.Error != "") {
		t.Errorf("%s: got error %v, Kafka has %q", name, err, g.Error)
	}
	if g.SortedAssignment != nil {
		g.Assignment = g.SortedAssignment
	}
	for i, got := range targets {
		if want := g.partitions(g.Assignment[in.Members[i].ID].Sorted); !slices.Equal(ascending(got), want) {
			t.Errorf("%s: %s got %v, Kafka has %v", name, in.Members[i].ID, got, want)
			return
		}
	}
}
