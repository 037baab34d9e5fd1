package snapshot

import (
	"cmp"
	"slices"

	"simulate/internal/stable"
	"simulate/sim/wire"
)

// Observe brings a snapshot up to a later description of its groups, and returns the changes that it adds. A group that
// the description lacks is left as it was.
func (s *Snapshot) Observe(next *Snapshot) []Change {
	if s.sampled == nil {
		s.sampled = map[string]Change{}
		for _, c := range s.Changes {
			if c.Kind == Sampled {
				s.sampled[c.Group] = c
			}
		}
	}
	var added []Change
	for _, sample := range next.Changes {
		now := next.Group(sample.Group)
		if sample.Kind != Sampled || now == nil {
			continue
		}
		last, seen := s.sampled[now.Name]
		s.sampled[now.Name] = sample
		g := s.Group(now.Name)
		if g == nil {
			i, _ := slices.BinarySearchFunc(s.Groups, now.Name, func(g Group, name string) int { return cmp.Compare(g.Name, name) })
			s.Groups = slices.Insert(s.Groups, i, Group{Name: now.Name, Protocol: now.Protocol, ProtocolType: now.ProtocolType})
			g = &s.Groups[i]
		}
		changes := g.observe(now, sample.Number, last.Number)
		if len(changes) > 0 || !seen || sample.State != last.State {
			changes = append(changes, sample)
		}
		for _, c := range changes {
			c.AtMs, c.Group, c.Protocol, c.Observed = next.TakenMs, now.Name, now.Protocol, true
			added = append(added, c)
		}
		g.HistoryFromMs = cmp.Or(g.HistoryFromMs, s.TakenMs)
	}
	s.TakenMs = max(s.TakenMs, next.TakenMs)
	if len(s.Changes)+len(added) > 2*mostChanges {
		s.Note("too many changes were sampled, so the later ones are not kept")
	} else {
		s.Changes = append(s.Changes, added...)
	}
	return added
}

// observe returns the differences to a later description, and takes its members. They keep their timeouts.
func (g *Group) observe(now *Group, epoch, lastEpoch int32) (changes []Change) {
	if now.Protocol != g.Protocol && len(g.Members) > 0 {
		changes = append(changes, Change{Kind: Converted})
	}
	before, instances := map[string]*Member{}, map[string]string{}
	for i := range g.Members {
		before[g.Members[i].ID], instances[g.Members[i].Instance] = &g.Members[i], g.Members[i].ID
	}
	var reconciled []Change
	members := slices.Clone(now.Members)
	for i := range members {
		m := &members[i]
		old := before[m.ID]
		switch previous := instances[m.Instance]; {
		case old != nil:
			m.SessionTimeoutMs, m.RebalanceTimeoutMs, m.Classic = old.SessionTimeoutMs, old.RebalanceTimeoutMs, old.Classic
			if len(m.Topics) == 0 { // a rebalancing group shows none
				m.Topics = old.Topics
			}
		case m.Instance != "" && previous != "":
			changes = append(changes, Change{Kind: Replaced, Member: m, Previous: previous})
			delete(before, previous)
		default:
			changes = append(changes, Change{Kind: Joined, Member: m})
		}
		delete(before, m.ID)
		if now.Protocol == wire.ConsumerProtocol && (old == nil || old.Epoch != m.Epoch || len(old.Revoking) != len(m.Revoking)) {
			reconciled = append(reconciled, m.reconciled())
		}
	}
	for _, m := range g.Members {
		if before[m.ID] != nil {
			changes = append(changes, Change{Kind: Removed, Member: &m})
		}
	}
	if epoch > lastEpoch {
		changes = append(changes, Change{Kind: Epoch, Number: epoch})
	}
	g.Protocol, g.Assignor, g.Members = now.Protocol, cmp.Or(now.Assignor, g.Assignor), members
	return append(changes, reconciled...)
}

// reconciled returns the state of a described member of a consumer group.
func (m *Member) reconciled() Change {
	c := Change{Kind: Reconciled, Member: &Member{ID: m.ID}, Number: m.Epoch, State: wire.MemberStable.String()}
	if m.Epoch == awayEpoch {
		return Change{Kind: Away, Member: m}
	} else if len(m.Revoking) > 0 {
		c.State = wire.UnrevokedPartitions.String()
	}
	return c
}

// FirstMembers returns the members that each group had before its first change, in the order of their IDs.
func (s *Snapshot) FirstMembers() map[string][]Member {
	type key struct{ group, member string }
	members := map[key]Member{}
	for i := range s.Groups {
		for _, m := range s.Groups[i].Members {
			members[key{s.Groups[i].Name, m.ID}] = m
		}
	}
	for i := len(s.Changes) - 1; i >= 0; i-- {
		c := &s.Changes[i]
		if c.Kind == Joined || c.Kind == Replaced {
			delete(members, key{c.Group, c.Member.ID})
		}
		if c.Kind == Removed || c.Kind == Replaced {
			m := *c.Member
			m.ID = cmp.Or(c.Previous, m.ID)
			members[key{c.Group, m.ID}] = m
		}
	}
	first := map[string][]Member{}
	for k, m := range members {
		first[k.group] = append(first[k.group], m)
	}
	for _, list := range first {
		stable.Sort(list, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	}
	return first
}
