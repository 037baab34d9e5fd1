package consumergroup

import "simulate/sim/wire"

// CheckCommit fences an OffsetCommit or TxnOffsetCommit. An older epoch is accepted for partitions that the member has
// owned since then (KIP-1251). Offsets for which stored is false are refused anyway and are not checked.
//
// Kafka: ConsumerGroup.validateOffsetCommit.
func (x *Machine) CheckCommit(g *Group, r *wire.Request, offsets []wire.OffsetToCommit, stored func(metadata string) bool) wire.Err {
	transactional := r.API == wire.TxnOffsetCommit
	if r.Generation < 0 && len(g.members) == 0 || transactional && r.Generation == wire.NoGeneration && r.Member == "" && r.Instance == "" {
		return wire.None
	}
	m := g.sender(r)
	switch {
	case m == nil:
		return wire.UnknownMemberID
	case !transactional && m.Classic == nil && r.Version < 9:
		return wire.UnsupportedVersion
	case r.Generation == m.Epoch:
		return wire.None
	}
	stale := r.Generation > m.Epoch
	for _, o := range offsets {
		id, exists := x.host.Topics().lookup(o.Topic)
		stale = stale || stored(o.Metadata) && (!exists || !m.ownedSince(Partition{Topic: id, Index: o.Partition}, r.Generation))
	}
	switch {
	case !stale:
		return wire.None
	case transactional && r.Version < 6:
		return wire.IllegalGeneration
	}
	return m.staleEpoch()
}

func (m *member) ownedSince(p Partition, epoch wire.Generation) bool {
	for _, list := range [...][]Grant{m.Assigned, m.Revoking} {
		if i, ok := find(list, p); ok {
			return list[i].Epoch <= epoch
		}
	}
	return false
}

func (m *member) staleEpoch() wire.Err {
	if m.Classic != nil {
		return wire.IllegalGeneration
	}
	return wire.StaleMemberEpoch
}

// CheckFetch fences an OffsetFetch that names a member or an epoch.
func (g *Group) CheckFetch(r *wire.Request) wire.Err {
	switch m := g.sender(r); {
	case m == nil:
		return wire.UnknownMemberID
	case m.Epoch != r.Generation:
		return m.staleEpoch()
	}
	return wire.None
}

// LastCommit returns where the host may keep a member's last commit response for reuse, or nil for an unknown member.
func (g *Group) LastCommit(r *wire.Request) **wire.OffsetCommitResponse {
	if m := g.sender(r); m != nil {
		return &m.lastCommit
	}
	return nil
}
