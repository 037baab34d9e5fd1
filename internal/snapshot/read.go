package snapshot

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"

	"simulate/sim/coordinator"
	"simulate/sim/offsetslog"
	"simulate/sim/wire"
)

var (
	schemaLine    = regexp.MustCompile(`^\s*\{\s*"schema": ?"(simulate\.(?:snapshot|offsets)/\d+)"`)
	formatterLine = regexp.MustCompile(`(?m)^\{"key":\{"(type|version)":\d+,"data":\{"group"`)
	dumpMark      = regexp.MustCompile(`(?m)^\| offset: \d+ \w+Time: \d+ .* key: \{"type":"\d+"`)
	dumpLine      = regexp.MustCompile(`^\| offset: \d+ \w+Time: (\d+) .*? key: (\{"type".*?\}\})(?: payload: (.*))?`)
)

// Detect reports whether a file that begins with head is one that Read takes.
func Detect(head []byte) bool {
	return schemaLine.Match(head) || formatterLine.Match(head) || bytes.Contains(head, []byte("| offset: ")) && dumpMark.Match(head)
}

// HeadSize is how much of a file Detect needs.
const HeadSize = 16 << 10

// longestLine allows for the first line of a snapshot of a large cluster.
const longestLine = 256 << 20

// Read reads a snapshot, or makes one from records of __consumer_offsets: an offsets log, or the output of Kafka's
// formatters or of DumpLogSegments.
func Read(name string, source io.Reader) (*Snapshot, error) {
	buffer := bufio.NewReaderSize(source, HeadSize)
	head, _ := buffer.Peek(HeadSize) // a read error recurs below
	s, h := &Snapshot{Name: name}, NewHistory(func(string) bool { return true })
	read, schema := h.dumpLine, ""
	if found := schemaLine.FindSubmatch(head); found != nil {
		schema = string(found[1])
	}
	switch {
	case schema == Schema:
		read = func(text []byte) error { return s.line(text, h.line) }
	case schema == offsetslog.Schema:
		read = h.offsetsLine
	case schema != "":
		return nil, fmt.Errorf("the format %s is newer than this version of simulate; upgrade it", schema)
	case formatterLine.Match(head):
		read = h.formatterLine
	}
	lines := bufio.NewScanner(buffer)
	lines.Buffer(nil, longestLine)
	for h.line = 1; lines.Scan(); h.line++ {
		if text := bytes.TrimSpace(lines.Bytes()); len(text) > 0 {
			if err := read(text); err != nil {
				return nil, fmt.Errorf("line %d is truncated or damaged: %w", h.line, err)
			}
		}
	}
	h.Into(s)
	return s, lines.Err()
}

func (s *Snapshot) line(text []byte, number int64) error {
	if s.Schema == "" {
		return json.Unmarshal(text, s)
	}
	c := Change{Line: number}
	if err := json.Unmarshal(text, &c); err != nil {
		return err
	}
	needsMember := c.Kind == Joined || c.Kind == Removed || c.Kind == Replaced || c.Kind == Away || c.Kind == Reconciled
	if c.Group == "" || c.Kind == "" || needsMember && c.Member == nil {
		return errors.New("a change needs a group, a kind and its member")
	}
	s.Changes = append(s.Changes, c)
	return nil
}

func (h *History) offsetsLine(text []byte) error {
	var r struct {
		Partition   int32  `json:"partition"`
		Offset      int64  `json:"offset"`
		TimestampMs int64  `json:"timestamp_ms"`
		Key         []byte `json:"key"`
		Value       []byte `json:"value"`
	}
	err := json.Unmarshal(text, &r)
	if err == nil && r.Key != nil {
		h.Add(r.Partition, r.Offset, r.TimestampMs, r.Key, r.Value)
	}
	return err
}

// printedKey and printedValue are a record as Kafka's tools print it, with the fields of all record types.
type printedKey struct {
	Type    *json.Number `json:"type"`
	Version json.Number  `json:"version"` // the formatters of Kafka 3.9 and 4.0 give the type this name
	Data    struct {
		Group, GroupID, MemberID, Topic string
		Partition                       int32
	} `json:"data"`
}

type printedValue struct {
	Data *struct {
		ProtocolType, Protocol, Leader         string
		Generation                             wire.Generation
		CurrentStateTimestamp, CommitTimestamp int64
		Members                                []struct {
			MemberID                         wire.MemberID
			GroupInstanceID                  wire.InstanceID
			ClientID, ClientHost             string
			RebalanceTimeout, SessionTimeout int32
			Subscription, Assignment         []byte
		}

		Epoch, AssignmentEpoch, MemberEpoch, RebalanceTimeoutMs int32
		InstanceID, ClientID, ClientHost, ServerAssignor        string
		SubscribedTopicNames                                    []string
		ClassicMemberMetadata                                   *struct{ SessionTimeoutMs int32 }
		State                                                   int
		AssignedPartitions, PartitionsPendingRevocation         []printedPartitions
	} `json:"data"`
}

type printedPartitions struct {
	TopicID    string
	Partitions []int32
}

func grants(topics []printedPartitions) (all []grant) {
	for _, t := range topics {
		for _, p := range t.Partitions {
			all = append(all, grant{t.TopicID, p})
		}
	}
	return all
}

// formatterLine reads the output of the console consumer's formatters, which put no line break between records.
func (h *History) formatterLine(text []byte) error {
	records := json.NewDecoder(bytes.NewReader(text))
	for bytes.HasPrefix(bytes.TrimSpace(text[records.InputOffset():]), []byte(`{"key"`)) {
		var r struct {
			Key   printedKey   `json:"key"`
			Value printedValue `json:"value"`
		}
		if err := records.Decode(&r); err != nil {
			return err
		}
		if v := r.Value.Data; v != nil {
			h.at = max(v.CurrentStateTimestamp, v.CommitTimestamp)
		}
		h.printed(&r.Key, &r.Value)
	}
	return nil
}

func (h *History) dumpLine(text []byte) error {
	found := dumpLine.FindSubmatch(text)
	if found == nil {
		return nil // a batch, a transaction marker or a heading
	}
	var key printedKey
	var value printedValue
	err := json.Unmarshal(found[2], &key)
	if err == nil && bytes.HasPrefix(found[3], []byte("{")) {
		err = json.Unmarshal(found[3], &value)
	}
	if err == nil {
		h.at, err = strconv.ParseInt(string(found[1]), 10, 64)
		h.printed(&key, &value)
	}
	return err
}

func (h *History) printed(key *printedKey, value *printedValue) {
	k, v := &key.Data, value.Data
	kind, _ := cmp.Or(key.Type, &key.Version).Int64() // 0 is a commit, which changes no membership
	switch {
	case kind <= 1:
		if g := h.group(k.Group, 0); v != nil && k.Group != "" {
			r := coordinator.OffsetCommitRecord{}
			r.TopicPartition = wire.TopicPartition{Topic: k.Topic, Partition: k.Partition}
			g.commit(&r, h.at)
		}
	case kind == 2 && v == nil:
		h.classic(0, &coordinator.GroupMetadataRecord{Group: k.Group, Tombstone: true})
	case kind == 2:
		r := coordinator.GroupMetadataRecord{
			Group: k.Group, ProtocolType: v.ProtocolType, Generation: v.Generation, Protocol: v.Protocol, Leader: wire.MemberID(v.Leader),
			StateTimestampMs: v.CurrentStateTimestamp,
		}
		for _, m := range v.Members {
			r.Members = append(r.Members, coordinator.MemberRecord{
				Member: m.MemberID, Instance: m.GroupInstanceID, ClientID: m.ClientID, ClientHost: m.ClientHost,
				RebalanceTimeoutMs: m.RebalanceTimeout, SessionTimeoutMs: m.SessionTimeout, Subscription: m.Subscription, Assignment: m.Assignment,
			})
		}
		h.classic(0, &r)
	case kind > assignmentRecord:
	case v == nil:
		h.consumer(0, &consumerRecord{kind: int(kind), group: k.GroupID, member: k.MemberID, tombstone: true})
	default:
		h.consumer(0, &consumerRecord{
			kind: int(kind), group: k.GroupID, member: k.MemberID, Epoch: cmp.Or(v.Epoch, v.AssignmentEpoch, v.MemberEpoch), State: v.State,
			Assigned: grants(v.AssignedPartitions), Revoking: grants(v.PartitionsPendingRevocation), Instance: v.InstanceID,
			ClientID: v.ClientID, ClientHost: v.ClientHost, Topics: v.SubscribedTopicNames, RebalanceTimeoutMs: v.RebalanceTimeoutMs,
			Assignor: v.ServerAssignor, Classic: (*classicSession)(v.ClassicMemberMetadata),
		})
	}
}
