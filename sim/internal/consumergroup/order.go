package consumergroup

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"

	"simulate/sim/wire"
)

// The iteration order of Kafka's hash tables decides which member gets which partition. This file reproduces it.

// bucket is the position of a hash code in a java.util.HashMap that grew to n keys.
func bucket(hash int32, n int) uint32 {
	size := uint32(16) << bits.Len(uint(max(n-1, 0)/12)) // the load factor is 0.75
	return (uint32(hash) ^ uint32(hash)>>16) & (size - 1)
}

// sortByBucket puts keys, given in insertion order, into the order of a HashMap with room for n.
func sortByBucket[K any](keys []K, n int, hash func(K) int32) []K {
	slices.SortStableFunc(keys, func(a, b K) int { return cmp.Compare(bucket(hash(a), n), bucket(hash(b), n)) })
	return keys
}

// hashMapOrder returns the partitions in the order of a HashMap of HashSets.
func hashMapOrder(list []Partition) []Partition {
	if !slices.ContainsFunc(list, func(p Partition) bool { return p.Topic != list[0].Topic }) {
		return hashSetOrder(slices.Clone(list))
	}
	var topics []wire.UUID
	byTopic := map[wire.UUID][]Partition{}
	for _, p := range list {
		if byTopic[p.Topic] == nil {
			topics = append(topics, p.Topic)
		}
		byTopic[p.Topic] = append(byTopic[p.Topic], p)
	}
	out := make([]Partition, 0, len(list))
	for _, id := range sortByBucket(topics, len(topics), wire.UUID.Hash) {
		out = append(out, hashSetOrder(byTopic[id])...)
	}
	return out
}

// hashSetOrder sorts the partitions of one topic. A set copied from a list has room for one more element.
func hashSetOrder(list []Partition) []Partition {
	return sortByBucket(list, len(list)+1, func(p Partition) int32 { return p.Index })
}

// timelineOrder tracks the shape of a TimelineHashMap: its slots ascend, and the newest key of a slot comes first.
type timelineOrder struct {
	doublings int
	inserts   int
}

// position is the place of a key in a timelineOrder.
type position struct {
	hash   int32
	insert int
}

// put accounts for a write to a table of n keys. Even an overwrite may double the table.
func (o *timelineOrder) put(n int) {
	if 3*(n+1) > 8<<o.doublings {
		o.doublings++
	}
}

func (o *timelineOrder) insert(key string) position {
	o.inserts++
	return position{wire.StringHash(key), o.inserts}
}

func (o *timelineOrder) compare(a, b position) int {
	slot := func(p position) uint64 {
		return uint64(p.hash) * 0x9e3779b97f4a7c15 >> (63 - o.doublings)
	}
	return cmp.Or(cmp.Compare(slot(a), slot(b)), cmp.Compare(b.insert, a.insert))
}

// orderedMembers lists the members in Kafka's order.
func (g *Group) orderedMembers() []*member {
	list := slices.AppendSeq(make([]*member, 0, len(g.members)+1), maps.Values(g.members))
	slices.SortFunc(list, func(a, b *member) int { return g.memberOrder.compare(a.position, b.position) })
	return list
}

// orderedRegexes lists the resolved regexes in Kafka's order.
func (g *Group) orderedRegexes() []string {
	return slices.SortedFunc(maps.Keys(g.resolved), func(a, b string) int {
		return g.regexOrder.compare(g.resolved[a].position, g.resolved[b].position)
	})
}
