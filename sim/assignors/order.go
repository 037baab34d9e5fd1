package assignors

import (
	"cmp"
	"maps"
	"slices"

	"simulate/sim/wire"
)

func compareJava[S ~string](a, b S) int { return wire.CompareStrings(a, b) }

func compareByTopic(a, b wire.TopicPartition) int {
	if a.Topic == b.Topic {
		return cmp.Compare(a.Partition, b.Partition)
	}
	return compareJava(a.Topic, b.Topic)
}

// compareByNumber orders partitions by number, then topic.
func compareByNumber(a, b wire.TopicPartition) int {
	return cmp.Or(cmp.Compare(a.Partition, b.Partition), compareJava(a.Topic, b.Topic))
}

// memberOrder returns the indices of the members in the order of range and roundrobin: static members by
// group.instance.id, then the dynamic ones by member id.
// Kafka: AbstractPartitionAssignor.MemberInfo.compareTo.
func memberOrder(members []Member) []int {
	order := make([]int, len(members))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(i, j int) int {
		a, b := &members[i], &members[j]
		switch {
		case a.Instance != "" && b.Instance != "":
			return cmp.Or(compareJava(a.Instance, b.Instance), i-j)
		case a.Instance != "":
			return -1
		case b.Instance != "":
			return 1
		}
		return cmp.Or(compareJava(a.ID, b.ID), i-j)
	})
	return order
}

// subscribed is a topic that has partitions and subscribers.
type subscribed struct {
	name string
	Topic
	members []int // indices of its subscribers
}

// subscribedTopics lists the topics by name, each with its subscribers in the given order of members. What
// the leader has no metadata of is left out.
func subscribedTopics(in Input, order []int) []subscribed {
	subscribers := map[string][]int{}
	for _, m := range order {
		for _, topic := range in.Members[m].Topics {
			subscribers[topic] = append(subscribers[topic], m)
		}
	}
	var topics []subscribed
	for _, name := range slices.SortedFunc(maps.Keys(subscribers), compareJava[string]) {
		if t := in.Topics[name]; t.Partitions > 0 {
			topics = append(topics, subscribed{name: name, Topic: t, members: subscribers[name]})
		}
	}
	return topics
}
