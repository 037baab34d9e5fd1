// Package serverassignor implements the broker's uniform and range assignors (KIP-848).
//
// Kafka's uniform assignor breaks ties by the iteration order of its hash maps. Here members, topics and previous
// targets are visited in the order given, so the caller decides the ties.
package serverassignor

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"simulate/sim/wire"
)

// The names of the assignors.
const (
	Uniform = "uniform"
	Range   = "range"
)

// Partition identifies a partition by topic ID, so a recreated topic has new partitions.
type Partition struct {
	Topic wire.UUID `json:"topic_id"`
	Index int32     `json:"partition"`
}

// Member is what an assignor knows of one member.
type Member struct {
	ID       wire.MemberID
	Instance wire.InstanceID
	Topics   []wire.UUID
	Previous []Partition // its previous target, not what it owns
}

// Input is a group to assign.
type Input struct {
	Members     []Member
	Partitions  map[wire.UUID]int // the partition count of each topic
	Homogeneous bool              // all members have the same subscription
}

// Assign returns the target of each member, in the order of in.Members. A target may share memory with Previous.
func Assign(assignor string, in Input) ([][]Partition, error) {
	for _, m := range in.Members {
		for _, topic := range m.Topics {
			if _, ok := in.Partitions[topic]; !ok {
				return nil, fmt.Errorf("subscribed topic %v does not exist", topic)
			}
		}
	}
	switch {
	case len(in.Members) == 0:
		return nil, nil
	case assignor == Range:
		return ranges(in), nil
	case in.Homogeneous:
		return homogeneous(in)
	}
	return heterogeneous(in), nil
}

// ranges splits each topic into consecutive ranges. Static members come first, so that a restart moves nothing.
func ranges(in Input) [][]Partition {
	order := make([]int, len(in.Members))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(i, j int) int {
		a, b := &in.Members[i], &in.Members[j]
		if a.Instance != "" && b.Instance != "" {
			return wire.CompareStrings(a.Instance, b.Instance)
		}
		return cmp.Or(cmp.Compare(len(b.Instance), len(a.Instance)), wire.CompareStrings(a.ID, b.ID))
	})
	targets := make([][]Partition, len(in.Members))
	for _, t := range subscribedTopics(in, order) {
		n, next := len(t.subscribers), 0
		for rank, member := range t.subscribers {
			for end := next + (len(t.owners)+n-1-rank)/n; next < end; next++ {
				targets[member] = append(targets[member], Partition{t.id, int32(next)})
			}
		}
	}
	return targets
}

// topic is a subscribed topic. Members are indices into Input.Members.
type topic struct {
	id          wire.UUID
	subscribers []int
	owners      []int // by partition; -1 when unassigned
}

func subscribedTopics(in Input, order []int) []*topic {
	var topics []*topic
	byID := map[wire.UUID]*topic{}
	for _, member := range order {
		ids := in.Members[member].Topics
		if in.Homogeneous {
			ids = in.Members[order[0]].Topics
		}
		for _, id := range ids {
			t := byID[id]
			if t == nil {
				t = &topic{id: id, owners: slices.Repeat([]int{-1}, in.Partitions[id])}
				byID[id], topics = t, append(topics, t)
			}
			t.subscribers = append(t.subscribers, member)
		}
	}
	return topics
}

// homogeneous trims every previous target to its quota and fills the short ones from what is left.
//
// Kafka: UniformHomogeneousAssignmentBuilder.
func homogeneous(in Input) ([][]Partition, error) {
	taken, total := map[wire.UUID][]bool{}, 0
	for _, id := range in.Members[0].Topics {
		taken[id] = make([]bool, in.Partitions[id])
		total += in.Partitions[id]
	}
	unsubscribed := func(p Partition) bool { return taken[p.Topic] == nil }
	n := len(in.Members)
	targets, quotas, extras := make([][]Partition, n), make([]int, n), total%n
	moving := total
	for i, m := range in.Members {
		kept := m.Previous
		if slices.ContainsFunc(kept, unsubscribed) {
			kept = slices.DeleteFunc(slices.Clone(kept), unsubscribed)
		}
		for _, p := range kept {
			if flags := taken[p.Topic]; uint(p.Index) < uint(len(flags)) {
				flags[p.Index] = true
			}
		}
		quotas[i] = total / n
		if extras > 0 && (len(kept) > quotas[i] || n-i <= extras) {
			quotas[i]++
			extras--
		}
		targets[i], moving = kept, moving-min(len(kept), quotas[i])
	}
	free := make([]Partition, 0, moving)
	for _, id := range in.Members[0].Topics {
		for index, assigned := range taken[id] {
			if !assigned {
				free = append(free, Partition{id, int32(index)})
			}
		}
	}
	for i, kept := range targets {
		cut := min(len(kept), quotas[i])
		targets[i], free = kept[:cut:cut], append(free, kept[cut:]...)
	}
	for i := range targets {
		missing := min(quotas[i]-len(targets[i]), len(free))
		targets[i], free = append(targets[i], free[:missing]...), free[missing:]
	}
	if len(free) > 0 {
		return nil, errors.New("partitions were left unassigned")
	}
	return targets, nil
}
