package assignors

import (
	"errors"
	"fmt"
	"slices"
	"unique"

	"github.com/twmb/franz-go/pkg/kmsg"

	"simulate/sim/wire"
)

// SubscriptionVersion is the version of the consumer protocol that new clients write (KIP-881).
//
//	v0  topics and user data
//	v1  KIP-429  the partitions that the member owns
//	v2  KIP-792  and the generation in which it got them
//	v3  KIP-881  client.rack
const SubscriptionVersion int16 = 3

// EncodeSubscription returns the metadata of a JoinGroup's protocol entry, in the given version of the
// consumer protocol, 0 to 3. Topics and owned partitions are sorted on the way.
// Kafka: ConsumerProtocol.serializeSubscription.
func EncodeSubscription(s Subscription, version int16) []byte {
	m := kmsg.NewConsumerMemberMetadata()
	m.Version = version
	m.Topics = inOrder(s.Topics, compareJava[string])
	m.UserData = s.UserData
	m.Generation = int32(s.Generation)
	if s.Rack != "" {
		m.Rack = &s.Rack
	}
	for _, tp := range inOrder(s.Owned, compareByTopic) {
		last := len(m.OwnedPartitions) - 1
		if last < 0 || m.OwnedPartitions[last].Topic != tp.Topic {
			m.OwnedPartitions = append(m.OwnedPartitions, kmsg.ConsumerMemberMetadataOwnedPartition{Topic: tp.Topic})
			last++
		}
		owned := &m.OwnedPartitions[last]
		owned.Partitions = append(owned.Partitions, tp.Partition)
	}
	return m.AppendTo(make([]byte, 0, 48+4*len(s.Owned)+len(s.UserData)))
}

// inOrder returns list if it is sorted, and a sorted copy if not.
func inOrder[T any](list []T, compare func(a, b T) int) []T {
	if !slices.IsSortedFunc(list, compare) {
		list = slices.Clone(list)
		slices.SortFunc(list, compare)
	}
	return list
}

// DecodeSubscription reads what EncodeSubscription wrote, in any version; of a newer one than it knows it
// reads what it knows. A negative generation is wire.NoGeneration. The result shares no memory with b.
// Kafka: ConsumerProtocol.deserializeSubscription.
func DecodeSubscription(b []byte) (Subscription, error) {
	var m kmsg.ConsumerMemberMetadata
	if !hasVersion(b) || m.ReadFrom(b) != nil {
		return Subscription{}, fmt.Errorf("subscription: %w", errSchema)
	}
	s := Subscription{Topics: m.Topics, UserData: slices.Clone(m.UserData), Generation: max(wire.NoGeneration, wire.Generation(m.Generation))}
	for _, t := range m.OwnedPartitions {
		s.Owned = appendPartitions(s.Owned, t.Topic, t.Partitions)
	}
	if m.Rack != nil {
		s.Rack = *m.Rack
	}
	return s, nil
}

// EncodeAssignment returns the bytes that SyncGroup carries to a member: topics in the order in which
// they first appear, partitions as they come.
// Kafka: ConsumerProtocol.serializeAssignment.
func EncodeAssignment(partitions []wire.TopicPartition, userData []byte, version int16) []byte {
	m := kmsg.NewConsumerMemberAssignment()
	m.Version = version
	m.UserData = userData
	index := map[string]int{}
	for _, tp := range partitions {
		i, ok := index[tp.Topic]
		if !ok {
			i = len(m.Topics)
			index[tp.Topic] = i
			m.Topics = append(m.Topics, kmsg.ConsumerMemberAssignmentTopic{Topic: tp.Topic})
		}
		m.Topics[i].Partitions = append(m.Topics[i].Partitions, tp.Partition)
	}
	return m.AppendTo(make([]byte, 0, 32+4*len(partitions)+len(userData)))
}

// DecodeAssignment reads what EncodeAssignment wrote, in any version.
// Kafka: ConsumerProtocol.deserializeAssignment.
func DecodeAssignment(b []byte) (partitions []wire.TopicPartition, userData []byte, err error) {
	var m kmsg.ConsumerMemberAssignment
	if !hasVersion(b) || m.UnsafeReadFrom(b) != nil { // unique.Make copies the names
		return nil, nil, fmt.Errorf("assignment: %w", errSchema)
	}
	for _, t := range m.Topics {
		// Every commit compares topic names, which is faster when they share memory.
		partitions = appendPartitions(partitions, unique.Make(t.Topic).Value(), t.Partitions)
	}
	return partitions, slices.Clone(m.UserData), nil
}

var errSchema = errors.New("the bytes are not of the consumer protocol; Kafka throws SchemaException")

// hasVersion reports whether b starts with a version that is not negative.
func hasVersion(b []byte) bool { return len(b) >= 2 && b[0]&0x80 == 0 }

func appendPartitions(list []wire.TopicPartition, topic string, partitions []int32) []wire.TopicPartition {
	list = slices.Grow(list, len(partitions))
	for _, p := range partitions {
		list = append(list, wire.TopicPartition{Topic: topic, Partition: p})
	}
	return list
}
