package coordinator

import (
	"slices"

	"simulate/sim/wire"
)

// pendingSync is the set of member IDs that have not synced in this generation. Kafka uses a HashSet. Its order matters
// only when the sync timer fires, so it is not computed in every rebalance.
type pendingSync struct {
	ids     []wire.MemberID // in the order of insertion; "" once removed
	left    int
	largest int // Java's table never shrinks
}

// add requires a member that is not in the set.
func (p *pendingSync) add(m *member) {
	m.syncIndex = len(p.ids)
	p.ids = append(p.ids, m.id)
	p.left++
	p.largest = max(p.largest, p.left)
}

// remove looks for an ID at index hint first.
func (p *pendingSync) remove(id wire.MemberID, hint int) {
	if p.left == 0 || id == "" {
		return
	}
	if hint >= len(p.ids) || p.ids[hint] != id {
		if hint = slices.Index(p.ids, id); hint < 0 {
			return
		}
	}
	p.ids[hint] = ""
	p.left--
}

func (p *pendingSync) clear() { p.ids, p.left = p.ids[:0], 0 }

// keys lists the IDs in Java's order.
func (p *pendingSync) keys() []wire.MemberID {
	set := newJavaMap[wire.MemberID, struct{}]()
	for p.largest*4 > len(set.buckets)*3 {
		set.grow()
	}
	for _, id := range p.ids {
		if id != "" {
			set.put(id, struct{}{})
		}
	}
	return set.keys()
}
