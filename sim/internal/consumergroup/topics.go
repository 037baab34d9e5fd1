package consumergroup

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"hash/fnv"
	"maps"
	"slices"

	"simulate/sim/internal/serverassignor"
	"simulate/sim/wire"
)

// Partition identifies a partition by topic ID.
type Partition = serverassignor.Partition

func comparePartitions(a, b Partition) int {
	if a.Topic != b.Topic {
		return bytes.Compare(a.Topic[:], b.Topic[:])
	}
	return cmp.Compare(a.Index, b.Index)
}

// Topic is a topic in the cluster's metadata. It has no partitions once it is deleted.
type Topic struct {
	Name       string
	ID         wire.UUID
	Partitions int
}

// Topics is an immutable version of the cluster's metadata. It remembers the names of deleted topics, because members
// still own their partitions for a while. The zero value is an empty cluster.
type Topics struct {
	version    int64
	created    int64 // the last version that created a topic
	ids        map[string]wire.UUID
	names      map[wire.UUID]string
	partitions map[wire.UUID]int // existing topics only
}

// With returns the next version. A change without an ID applies to the latest topic of its name.
func (t *Topics) With(changes ...Topic) *Topics {
	next := &Topics{t.version + 1, t.created, map[string]wire.UUID{}, map[wire.UUID]string{}, map[wire.UUID]int{}}
	maps.Copy(next.ids, t.ids)
	maps.Copy(next.names, t.names)
	maps.Copy(next.partitions, t.partitions)
	for _, c := range changes {
		old := next.ids[c.Name]
		id := cmp.Or(c.ID, old)
		if id != old {
			next.created = next.version
		}
		delete(next.partitions, old)
		next.ids[c.Name], next.names[id] = id, c.Name
		if c.Partitions > 0 {
			next.partitions[id] = c.Partitions
		}
	}
	return next
}

// Name returns the name of a topic, or its ID if the cluster never had it.
func (t *Topics) Name(id wire.UUID) string {
	if name, ok := t.names[id]; ok {
		return name
	}
	return id.String()
}

func (t *Topics) lookup(name string) (id wire.UUID, exists bool) {
	id = t.ids[name]
	return id, t.partitions[id] > 0
}

// appendNamed translates partitions to topic names. The appended part is sorted.
func appendNamed[P interface{ Partition | Grant }](to []wire.TopicPartition, t *Topics, list []P) []wire.TopicPartition {
	start := len(to)
	to = slices.Grow(to, len(list))
	for i := range list {
		p, ok := any(&list[i]).(*Partition)
		if !ok {
			p = &any(&list[i]).(*Grant).Partition
		}
		to = append(to, wire.TopicPartition{Topic: t.Name(p.Topic), Partition: p.Index})
	}
	slices.SortFunc(to[start:], func(a, b wire.TopicPartition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return to
}

// identify translates partitions to topic IDs. A nil list stays nil.
func (t *Topics) identify(list []wire.TopicPartition) []Partition {
	if list == nil {
		return nil
	}
	out := make([]Partition, len(list))
	for i, tp := range list {
		out[i] = Partition{Topic: t.ids[tp.Topic], Index: tp.Partition}
	}
	return out
}

// existing returns a non-nil copy of list without the partitions of deleted topics.
func (t *Topics) existing(list []Partition) []Partition {
	return slices.DeleteFunc(append([]Partition{}, list...), func(p Partition) bool { return t.partitions[p.Topic] == 0 })
}

// hash changes whenever a subscribed topic is created, deleted or resized. It is 0 if none exists.
func (t *Topics) hash(s *subscriptions) int64 {
	var data []byte
	for _, name := range slices.Sorted(maps.Keys(s.topics)) {
		if id, ok := t.lookup(name); ok {
			data = binary.BigEndian.AppendUint32(append(data, id[:]...), uint32(t.partitions[id]))
		}
	}
	if data == nil {
		return 0
	}
	h := fnv.New64a()
	_, _ = h.Write(data)
	return int64(h.Sum64())
}

// TopicsChanged makes the group's next heartbeat refresh its metadata if a subscribed topic changed.
func (g *Group) TopicsChanged(before, after *Topics) {
	if before.hash(&g.subscriptions) != after.hash(&g.subscriptions) {
		g.refreshedAt = neverRefreshed
	}
}

// subscriptions counts who subscribes to what.
type subscriptions struct {
	topics  map[string]subscribers
	regexes map[string]int // members by regex
}

type subscribers struct{ members, regexes int }

// copyOf overwrites s with a copy of other, and returns s.
func (s *subscriptions) copyOf(other *subscriptions) *subscriptions {
	if s.topics == nil {
		*s = subscriptions{map[string]subscribers{}, map[string]int{}}
	}
	clear(s.topics)
	clear(s.regexes)
	maps.Copy(s.topics, other.topics)
	maps.Copy(s.regexes, other.regexes)
	return s
}

func (s *subscriptions) addMember(m *Metadata, n int) {
	s.add(m.Topics, subscribers{members: n})
	if m.Regex != "" {
		count(s.regexes, m.Regex, n)
	}
}

func (s *subscriptions) addResolution(r *Resolution, n int) {
	if r != nil {
		s.add(r.Topics, subscribers{regexes: n})
	}
}

func (s *subscriptions) add(topics []string, delta subscribers) {
	for _, name := range topics {
		old := s.topics[name]
		if sum := (subscribers{old.members + delta.members, old.regexes + delta.regexes}); sum == (subscribers{}) {
			delete(s.topics, name)
		} else {
			s.topics[name] = sum
		}
	}
}

// homogeneous reports whether all members have the same topic names, or all have the same regex and no names.
func (s *subscriptions) homogeneous(members int) bool {
	want := subscribers{members: members}
	for _, n := range s.regexes {
		if n != members {
			return false
		}
		want = subscribers{regexes: 1}
	}
	for _, got := range s.topics {
		if got.members != want.members || want.regexes == 1 && got.regexes != 1 {
			return false
		}
	}
	return true
}

// count adds n to a counter, and drops the key at zero.
func count[K comparable](counters map[K]int, key K, n int) {
	if counters[key] += n; counters[key] == 0 {
		delete(counters, key)
	}
}
