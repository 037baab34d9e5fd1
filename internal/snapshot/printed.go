package snapshot

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"regexp"
	"strconv"

	"simulate/sim/assignors"
	"simulate/sim/coordinator"
	"simulate/sim/wire"
)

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
		ProtocolType, Protocol, Leader                 string
		Generation                                     int32
		CurrentStateTimestamp, CommitTimestamp, Offset int64
		TopicID                                        string
		Members                                        []printedMember

		Epoch, AssignmentEpoch, MemberEpoch, RebalanceTimeoutMs int32
		InstanceID, ClientID, ClientHost, ServerAssignor        string
		SubscribedTopicNames                                    []string
		ClassicMemberMetadata                                   *struct{ SessionTimeoutMs int32 }
		State                                                   int
		AssignedPartitions, PartitionsPendingRevocation         []printedPartitions
	} `json:"data"`
}

type printedMember struct {
	MemberID, GroupInstanceID, ClientID, ClientHost string
	RebalanceTimeout, SessionTimeout                int32
	Subscription, Assignment                        printedBytes
}

// printedBytes is a subscription or an assignment. The formatter prints it in base64, and DumpLogSegments decodes it.
type printedBytes struct {
	raw     []byte
	decoded struct {
		Topics             []string
		AssignedPartitions []printedPartitions
	}
}

func (p *printedBytes) UnmarshalJSON(text []byte) error {
	if bytes.HasPrefix(text, []byte("{")) {
		return json.Unmarshal(text, &p.decoded)
	}
	_ = json.Unmarshal(text, &p.raw) // DumpLogSegments prints a message in place of what it cannot decode
	return nil
}

type printedPartitions struct {
	Topic, TopicID string
	Partitions     []int32
}

func grants(topics []printedPartitions) (all []grant) {
	for _, t := range topics {
		for _, p := range t.Partitions {
			all = append(all, grant{cmp.Or(t.Topic, t.TopicID), p})
		}
	}
	return all
}

var recordStart = []byte(`{"key":{`)

// splitRecords is a bufio.SplitFunc for the console consumer's formatters, which put no line break between records. Each
// record counts as a line.
func splitRecords(data []byte, atEOF bool) (int, []byte, error) {
	end := len(data)
	if i := bytes.Index(data[min(1, end):], recordStart); i >= 0 {
		end, atEOF = i+1, true
	}
	if i := bytes.IndexByte(data[:end], '\n'); i >= 0 {
		end, atEOF = i+1, true
	}
	if !atEOF || end == 0 {
		return 0, nil, nil
	}
	return end, data[:end], nil
}

func (h *History) formatterRecord(text []byte) error {
	if !bytes.HasPrefix(text, recordStart) {
		return nil
	}
	var r struct {
		Key   printedKey   `json:"key"`
		Value printedValue `json:"value"`
	}
	if err := json.NewDecoder(bytes.NewReader(text)).Decode(&r); err != nil { // the consumer's summary may follow
		return err
	}
	if v := r.Value.Data; v != nil {
		h.at = cmp.Or(max(0, v.CurrentStateTimestamp, v.CommitTimestamp), h.at)
		h.latest = max(h.latest, h.at)
	}
	h.printed(0, &r.Key, &r.Value)
	return nil
}

// dump reads the output of DumpLogSegments --offsets-decoder.
type dump struct {
	*History
	partition int32
	whole     bool // it has the lines of batches, so nobody filtered it and a gap in the offsets is compaction
}

var (
	dumpFile   = regexp.MustCompile(`^Dumping .*__consumer_offsets-(\d{1,9})`)
	dumpRecord = regexp.MustCompile(`^\| offset: (\d{1,18}) \w+Time: (\d{1,18}) `)
)

func (d *dump) line(text []byte) error {
	found := dumpRecord.FindSubmatch(text[:min(len(text), 80)])
	if found == nil {
		if file := dumpFile.FindSubmatch(text); file != nil {
			d.partition = int32(digits(file[1]))
		}
		d.whole = d.whole || bytes.HasPrefix(text, []byte("baseOffset: "))
		return nil
	}
	offset := digits(found[1])
	if !d.whole {
		offset = 0
	}
	d.advance(d.partition, offset, digits(found[2]))
	_, record, ok := bytes.Cut(text, []byte(" key: "))
	if !ok || !bytes.HasPrefix(record, []byte(`{"type"`)) { // a transaction marker, or an unknown record type
		return nil
	}
	keyText, payload, _ := bytes.Cut(record, []byte(" payload: "))
	var key printedKey
	var value printedValue
	err := json.Unmarshal(keyText, &key)
	if err == nil && bytes.HasPrefix(payload, []byte("{")) {
		err = json.Unmarshal(payload, &value)
	}
	if err == nil {
		d.printed(d.partition, &key, &value)
	}
	return err
}

// digits converts what a pattern has matched as a number.
func digits(text []byte) int64 {
	n, _ := strconv.ParseInt(string(text), 10, 64)
	return n
}

const classicType = 2

func (h *History) printed(partition int32, key *printedKey, value *printedValue) {
	k, v := &key.Data, value.Data
	kind, _ := cmp.Or(key.Type, &key.Version).Int64() // 0 is a commit, which changes no membership
	switch {
	case kind < classicType:
		r := coordinator.OffsetCommitRecord{Group: k.Group, Tombstone: v == nil}
		r.TopicPartition = wire.TopicPartition{Topic: k.Topic, Partition: k.Partition}
		if v != nil {
			r.Offset = v.Offset
			id, _ := base64.RawURLEncoding.DecodeString(v.TopicID) // older records have none
			copy(r.TopicID[:], id)
		}
		h.commit(partition, &r)
	case kind == classicType && v == nil:
		h.classic(partition, &classicRecord{group: k.Group, tombstone: true})
	case kind == classicType:
		r := &classicRecord{
			group: k.Group, protocolType: v.ProtocolType, assignor: v.Protocol, leader: v.Leader, generation: v.Generation,
			stateMs: v.CurrentStateTimestamp,
		}
		for i := range v.Members {
			r.add(v.Members[i].decode())
		}
		h.classic(partition, r)
	case kind > assignmentRecord:
	case v == nil:
		h.consumer(partition, &consumerRecord{kind: int(kind), group: k.GroupID, member: k.MemberID, tombstone: true})
	default:
		h.consumer(partition, &consumerRecord{
			kind: int(kind), group: k.GroupID, member: k.MemberID, Epoch: cmp.Or(v.Epoch, v.AssignmentEpoch, v.MemberEpoch), State: v.State,
			Assigned: grants(v.AssignedPartitions), Revoking: grants(v.PartitionsPendingRevocation), Instance: v.InstanceID,
			ClientID: v.ClientID, ClientHost: v.ClientHost, Topics: v.SubscribedTopicNames, RebalanceTimeoutMs: v.RebalanceTimeoutMs,
			Assignor: v.ServerAssignor, Classic: (*classicSession)(v.ClassicMemberMetadata),
		})
	}
}

func (m *printedMember) decode() (*Member, []wire.TopicPartition) {
	// Only one of the two forms is set, and the other gives nothing.
	subscription, _ := assignors.DecodeSubscription(m.Subscription.raw)
	partitions, _, _ := assignors.DecodeAssignment(m.Assignment.raw)
	for _, p := range grants(m.Assignment.decoded.AssignedPartitions) {
		partitions = append(partitions, wire.TopicPartition(p))
	}
	return &Member{
		ID: m.MemberID, Instance: m.GroupInstanceID, ClientID: m.ClientID, Host: m.ClientHost, SessionTimeoutMs: m.SessionTimeout,
		RebalanceTimeoutMs: max(0, m.RebalanceTimeout), Topics: append(subscription.Topics, m.Subscription.decoded.Topics...),
	}, partitions
}
