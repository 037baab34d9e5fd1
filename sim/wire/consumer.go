package wire

import (
	"encoding/base64"
	"encoding/binary"
)

// The additional states of a consumer group (KIP-848). NumGroupStates counts the classic states only.
const (
	Assigning   GroupState = NumGroupStates + iota // the group epoch has no target assignment yet
	Reconciling                                    // some member has not reached its target
)

// GroupStates lists the states of both group types.
func GroupStates() []GroupState {
	return []GroupState{NoGroup, Empty, PreparingRebalance, CompletingRebalance, Stable, Dead, Assigning, Reconciling}
}

// Converging reports whether the state is Assigning or Reconciling.
func (s GroupState) Converging() bool { return s == Assigning || s == Reconciling }

// The requests of the consumer protocol. NumAPIs counts the classic requests only.
const (
	ConsumerGroupHeartbeat API = NumAPIs + iota
	ConsumerGroupDescribe      // its body is a *DescribeGroupsRequest
)

// The values of group.protocol, which are also the names of the group types.
const (
	ClassicProtocol  = "classic"
	ConsumerProtocol = "consumer"
)

// The member epochs with a special meaning. An epoch travels in the Generation field of a request or response.
const (
	JoinEpoch        Generation = 0
	LeaveEpoch       Generation = -1
	StaticLeaveEpoch Generation = -2 // a static member leaves and intends to return
)

// MemberState is how far a member of a consumer group has reconciled.
type MemberState int8

// The member states, with Kafka's values.
const (
	MemberStable         MemberState = iota
	UnrevokedPartitions              // it must revoke partitions before it advances
	UnreleasedPartitions             // it waits for partitions that other members still own
)

func (s MemberState) String() string {
	return [...]string{"STABLE", "UNREVOKED_PARTITIONS", "UNRELEASED_PARTITIONS"}[s]
}

// UUID is Kafka's Uuid, as used for topic IDs and for member IDs in consumer groups.
type UUID [16]byte

func (u UUID) String() string { return base64.RawURLEncoding.EncodeToString(u[:]) }

// MarshalText returns the 22 characters that Kafka prints.
func (u UUID) MarshalText() ([]byte, error) { return []byte(u.String()), nil }

// Hash is Uuid.hashCode.
func (u UUID) Hash() int32 {
	x := binary.BigEndian.Uint64(u[:8]) ^ binary.BigEndian.Uint64(u[8:])
	return int32(x>>32) ^ int32(x)
}

// ConsumerGroupHeartbeatRequest is the body of a ConsumerGroupHeartbeat. A nil or "" field means "unchanged", so an
// empty list differs from a nil one. A heartbeat that changes nothing needs no body. Topics go by name, not by ID.
type ConsumerGroupHeartbeatRequest struct {
	Rack               string
	RebalanceTimeoutMs int32 // -1: unchanged
	Topics             []string
	Regex              *string
	Assignor           string
	Owned              []TopicPartition
}

// ConsumerGroupHeartbeatResponse is the body of a ConsumerGroupHeartbeat response. Receivers must not modify it.
type ConsumerGroupHeartbeatResponse struct {
	Message             string // of the error
	HeartbeatIntervalMs int32
	Assignment          []TopicPartition // sorted; nil: unchanged
}

// ConsumerGroupDescribeResponse is the body of a ConsumerGroupDescribe response.
type ConsumerGroupDescribeResponse struct {
	Groups []DescribedConsumerGroup
}

// DescribedConsumerGroup is what an administrator sees of a consumer group.
type DescribedConsumerGroup struct {
	Group                  string
	Err                    Err
	Message                string // of the error
	State                  GroupState
	Epoch, AssignmentEpoch Generation
	Assignor               string
	Members                []DescribedConsumer
}

// DescribedConsumer is one member of a DescribedConsumerGroup.
type DescribedConsumer struct {
	Member               MemberID
	Instance             InstanceID
	Epoch                Generation
	ClientID, ClientHost string
	Classic              bool // it uses the classic protocol
	Topics               []string
	Regex                string
	Assignment           []TopicPartition // includes the partitions that it has yet to revoke
	Target               []TopicPartition
}
