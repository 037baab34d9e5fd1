// Package tasks holds the task assignors of Kafka Streams and Kafka Connect. One partition stands for one task.
// The user data are JSON, not the frameworks' wire formats.
package tasks

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"simulate/sim/assignors"
	"simulate/sim/wire"
)

type task = wire.TopicPartition

// Compare orders tasks by topic and partition.
func Compare(a, b wire.TopicPartition) int {
	return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}

type set map[task]bool

func (s set) sorted() []task { return slices.SortedFunc(maps.Keys(s), Compare) }

// configured returns the tasks of all topics that the members subscribe to, in order.
func configured(members []assignors.Member, topics map[string]assignors.Topic) []task {
	var names []string
	for _, m := range members {
		names = append(names, m.Topics...)
	}
	slices.Sort(names)
	var all []task
	for _, name := range slices.Compact(names) {
		for p := range topics[name].Partitions {
			all = append(all, task{Topic: name, Partition: int32(p)})
		}
	}
	return all
}

type userData interface {
	StreamsSubscription | StreamsAssignment | ConnectAssignment
}

// Encode returns the user data of a subscription or an assignment.
func Encode[T userData](v T) []byte {
	b, _ := json.Marshal(v) // these types always encode
	return b
}

// Decode reads user data. It returns fallback for those of another client, such as a raw-join.
func Decode[T userData](b []byte, fallback T) T {
	var v T
	if json.Unmarshal(b, &v) != nil {
		return fallback
	}
	return v
}
