package consumergroup

import (
	"bytes"
	"slices"

	"simulate/sim/wire"
)

// RecordType is the number at the start of a record's key in the offsets topic.
type RecordType int16

// The record types of a consumer group, with the type of their Value.
const (
	EpochRecord       RecordType = 3  // *Epoch
	LegacyRecord      RecordType = 4  // *Legacy
	MemberRecord      RecordType = 5  // *Metadata
	TargetEpochRecord RecordType = 6  // *TargetEpoch
	TargetRecord      RecordType = 7  // *Target
	AssignmentRecord  RecordType = 8  // *Assignment
	RegexRecord       RecordType = 16 // *Resolution
)

var recordTypes = map[RecordType]struct {
	name  string
	keyed bool
	value func() Value
}{
	EpochRecord:       {"consumer-metadata", false, func() Value { return new(Epoch) }},
	LegacyRecord:      {"consumer-partition-metadata", false, func() Value { return new(Legacy) }},
	MemberRecord:      {"consumer-member-metadata", true, func() Value { return new(Metadata) }},
	TargetEpochRecord: {"consumer-target-assignment-metadata", false, func() Value { return new(TargetEpoch) }},
	TargetRecord:      {"consumer-target-assignment-member", true, func() Value { return new(Target) }},
	AssignmentRecord:  {"consumer-current-member-assignment", true, func() Value { return new(Assignment) }},
	RegexRecord:       {"consumer-regular-expression", true, func() Value { return new(Resolution) }},
}

// Known reports whether the type belongs to consumer groups.
func (t RecordType) Known() bool { return recordTypes[t].value != nil }

func (t RecordType) String() string { return recordTypes[t].name }

// Record is one record of a consumer group. Records and their values are immutable.
type Record struct {
	Type  RecordType
	Group string
	Key   string // the member ID or the regex, where the type has one
	Value Value  // nil for a tombstone
}

// Epoch is the group epoch.
type Epoch struct {
	Epoch        wire.Generation `json:"epoch"`
	MetadataHash int64           `json:"metadata_hash"`
}

// Legacy is the topic metadata that Kafka 4.0 stored. Later brokers only delete it.
type Legacy struct{ raw []byte }

// Metadata is what a member declared about itself.
type Metadata struct {
	Instance           wire.InstanceID  `json:"instance,omitempty"`
	Rack               string           `json:"rack,omitempty"`
	ClientID           string           `json:"client_id"`
	ClientHost         string           `json:"client_host"`
	Topics             []string         `json:"topics,omitempty"` // sorted
	Regex              string           `json:"regex,omitempty"`
	RebalanceTimeoutMs int32            `json:"rebalance_timeout_ms"`
	Assignor           string           `json:"assignor,omitempty"`
	Classic            *ClassicMetadata `json:"classic,omitempty"` // nil if it uses the consumer protocol
}

// ClassicMetadata is what a classic member sent in its JoinGroup.
type ClassicMetadata struct {
	SessionTimeoutMs int32           `json:"session_timeout_ms"`
	Protocols        []wire.Protocol `json:"-"`
}

func (m *Metadata) equal(o *Metadata) bool {
	return m.Instance == o.Instance && m.Rack == o.Rack && m.ClientID == o.ClientID && m.ClientHost == o.ClientHost &&
		slices.Equal(m.Topics, o.Topics) && m.Regex == o.Regex && m.RebalanceTimeoutMs == o.RebalanceTimeoutMs &&
		m.Assignor == o.Assignor && m.Classic.equal(o.Classic)
}

func (c *ClassicMetadata) equal(o *ClassicMetadata) bool {
	if c == nil || o == nil {
		return c == o
	}
	return c.SessionTimeoutMs == o.SessionTimeoutMs && slices.EqualFunc(c.Protocols, o.Protocols, func(a, b wire.Protocol) bool {
		return a.Name == b.Name && bytes.Equal(a.Metadata, b.Metadata)
	})
}

func (m *Metadata) protocol() string {
	if m.Classic != nil {
		return wire.ClassicProtocol
	}
	return wire.ConsumerProtocol
}

// TargetEpoch is the group epoch for which the target assignment was computed.
type TargetEpoch struct {
	Epoch       wire.Generation `json:"epoch"`
	TimestampMs int64           `json:"timestamp_ms"` // 0 when unknown
}

// Target is what a member should eventually own.
type Target struct {
	Partitions []Partition `json:"partitions,omitempty"` // in hashMapOrder
}

// Assignment is what a member owns now. Both lists are sorted.
type Assignment struct {
	Epoch         wire.Generation  `json:"epoch"`
	PreviousEpoch wire.Generation  `json:"previous_epoch"`
	State         wire.MemberState `json:"state"`
	Assigned      []Grant          `json:"assigned,omitempty"`
	Revoking      []Grant          `json:"revoking,omitempty"`
}

// Grant is a partition with the epoch at which its owner received it (KIP-1251).
type Grant struct {
	Partition
	Epoch wire.Generation `json:"epoch"`
}

func sortGrants(list []Grant) []Grant {
	slices.SortFunc(list, func(a, b Grant) int { return comparePartitions(a.Partition, b.Partition) })
	return list
}

func find(list []Grant, p Partition) (int, bool) {
	return slices.BinarySearchFunc(list, p, func(g Grant, p Partition) int { return comparePartitions(g.Partition, p) })
}

func has(list []Grant, p Partition) bool {
	_, ok := find(list, p)
	return ok
}

func partitionsOf(list []Grant) []Partition {
	out := make([]Partition, len(list))
	for i, g := range list {
		out[i] = g.Partition
	}
	return out
}

func grantAll(list []Partition, epoch wire.Generation) []Grant {
	out := make([]Grant, len(list))
	for i, p := range list {
		out[i] = Grant{p, epoch}
	}
	return sortGrants(out)
}

// Resolution lists the topics that a regex matched.
type Resolution struct {
	Topics      []string `json:"topics,omitempty"` // sorted
	Version     int64    `json:"metadata_version"`
	TimestampMs int64    `json:"timestamp_ms"`
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
