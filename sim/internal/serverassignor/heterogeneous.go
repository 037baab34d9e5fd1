package serverassignor

import (
	"cmp"
	"encoding/binary"
	"slices"

	"simulate/sim/wire"
)

// maxPasses bounds the balancing, as in Kafka.
const maxPasses = 16

// heterogeneous keeps the previous targets, gives free partitions to the least loaded subscribers, and then balances
// topic by topic.
//
// Kafka: UniformHeterogeneousAssignmentBuilder.
func heterogeneous(in Input) [][]Partition {
	order := make([]int, len(in.Members))
	for i := range order {
		order[i] = i
	}
	topics := subscribedTopics(in, order)
	slices.SortFunc(topics, func(a, b *topic) int {
		return cmp.Or(
			cmp.Compare(int64(len(b.owners))*int64(len(a.subscribers)), int64(len(a.owners))*int64(len(b.subscribers))),
			cmp.Compare(len(a.subscribers), len(b.subscribers)),
			compareIDs(a.id, b.id))
	})
	byID := map[wire.UUID]*topic{}
	for _, t := range topics {
		byID[t.id] = t
	}
	a := make(assignment, len(in.Members))
	for i, m := range in.Members {
		for _, p := range m.Previous {
			if t := byID[p.Topic]; slices.Contains(m.Topics, p.Topic) && uint(p.Index) < uint(len(t.owners)) {
				a.give(t, int(p.Index), i)
			}
		}
	}
	for _, t := range topics {
		r := a.rank(t)
		for p, owner := range t.owners {
			if owner < 0 {
				a.give(t, p, r.receiver())
			}
		}
	}
	shared := slices.DeleteFunc(topics, func(t *topic) bool { return len(t.subscribers) < 2 })
	lastMoved := -1
	for step := 0; step < maxPasses*len(shared) && step%len(shared) != lastMoved; step++ {
		if i := step % len(shared); a.balance(shared[i]) || lastMoved < 0 {
			lastMoved = i
		}
	}
	return a
}

// compareIDs is Uuid.compareTo, which treats both halves as signed.
func compareIDs(a, b wire.UUID) int {
	half := func(bytes []byte) int64 { return int64(binary.BigEndian.Uint64(bytes)) }
	return cmp.Or(cmp.Compare(half(a[:8]), half(b[:8])), cmp.Compare(half(a[8:]), half(b[8:])))
}

// assignment holds the target of each member.
type assignment [][]Partition

func (a assignment) give(t *topic, index, member int) {
	p := Partition{t.id, int32(index)}
	if old := t.owners[index]; old >= 0 {
		i := slices.Index(a[old], p)
		a[old] = slices.Delete(a[old], i, i+1)
	}
	t.owners[index], a[member] = member, append(a[member], p)
}

// balance moves partitions of t from the most to the least loaded subscribers. It reports whether any moved.
func (a assignment) balance(t *topic) (moved bool) {
	r := a.rank(t)
	if r.load(len(r.members)-1)-r.load(0) <= 1 {
		return false
	}
	held := map[int][]int{}
	for p, owner := range t.owners {
		held[owner] = append(held[owner], p)
	}
	for {
		from, ok := r.donor(held)
		if !ok {
			return moved
		}
		to := r.receiver()
		if r.high.level-r.low.level <= 1 {
			return moved
		}
		last := len(held[from]) - 1
		a.give(t, held[from][last], to)
		held[from], moved = held[from][:last], true
	}
}

// ranking lists a topic's subscribers by their load at the start. A band at each end is served round-robin, and
// widens whenever its level reaches further members.
type ranking struct {
	targets   assignment
	members   []int
	low, high band
}

type band struct{ start, end, next, level int }

func (a assignment) rank(t *topic) *ranking {
	r := &ranking{targets: a, members: slices.Clone(t.subscribers)}
	slices.SortStableFunc(r.members, func(i, j int) int { return cmp.Compare(len(a[i]), len(a[j])) })
	n := len(r.members)
	r.low, r.high = band{level: r.load(0) - 1}, band{start: n, end: n, next: n - 1}
	return r
}

func (r *ranking) load(rank int) int { return len(r.targets[r.members[rank]]) }

func (r *ranking) receiver() int {
	b := &r.low
	if b.next >= b.end {
		b.level++
		for b.end < len(r.members) && r.load(b.end) == b.level {
			b.end++
		}
		b.next = 0
	}
	b.next++
	return r.members[b.next-1]
}

// donor returns the next most loaded member that holds a partition of the topic. The others drop out of the band.
func (r *ranking) donor(held map[int][]int) (int, bool) {
	for b := &r.high; ; b.end-- {
		if b.next < b.start {
			b.level--
			if b.end <= b.start && b.start > 0 {
				b.level = r.load(b.start - 1)
			}
			for b.start > 0 && r.load(b.start-1) == b.level {
				b.start--
			}
			b.next = b.end - 1
		}
		if b.next < 0 {
			return 0, false
		}
		member := r.members[b.next]
		b.next--
		if len(held[member]) > 0 {
			return member, true
		}
		r.members[b.next+1], r.members[b.end-1] = r.members[b.end-1], member
	}
}
