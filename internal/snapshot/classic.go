package snapshot

import (
	"cmp"
	"maps"
	"slices"

	"simulate/internal/stable"
	"simulate/sim/assignors"
	"simulate/sim/coordinator"
	"simulate/sim/wire"
)

// classicRecord is the record of a classic group, which lists all members. The coordinator writes it when the leader's
// assignment arrives, when the group becomes empty, and when a static member is replaced.
type classicRecord struct {
	group, protocolType, assignor, leader string
	tombstone                             bool
	generation                            int32
	stateMs                               int64 // the end of the join phase
	members                               map[string]*Member
	assigned                              map[string][]wire.TopicPartition
}

func classicRecordOf(r *coordinator.GroupMetadataRecord) *classicRecord {
	c := &classicRecord{
		group: r.Group, protocolType: r.ProtocolType, assignor: r.Protocol, leader: string(r.Leader), tombstone: r.Tombstone,
		generation: int32(r.Generation), stateMs: r.StateTimestampMs,
	}
	for i := range r.Members {
		m := &r.Members[i]
		// Other protocol types, such as Connect's, have other formats and give nothing here.
		subscription, _ := assignors.DecodeSubscription(m.Subscription)
		partitions, _, _ := assignors.DecodeAssignment(m.Assignment)
		c.add(&Member{
			ID: string(m.Member), Instance: string(m.Instance), ClientID: m.ClientID, Host: m.ClientHost,
			SessionTimeoutMs: m.SessionTimeoutMs, RebalanceTimeoutMs: max(0, m.RebalanceTimeoutMs), Topics: subscription.Topics,
		}, partitions)
	}
	return c
}

func (r *classicRecord) add(m *Member, partitions []wire.TopicPartition) {
	if r.members == nil {
		r.members, r.assigned = map[string]*Member{}, map[string][]wire.TopicPartition{}
	}
	if r.protocolType != "consumer" {
		m.Topics, partitions = nil, nil
	}
	r.members[m.ID], r.assigned[m.ID] = m, partitions
}

func (h *History) classic(partition int32, r *classicRecord) {
	g := h.group(r.group, partition)
	if g == nil {
		return
	}
	if r.tombstone {
		h.add(g, Change{Kind: Deleted})
		g.number = 0
		return
	}
	converted := g.Protocol == wire.ConsumerProtocol
	g.Protocol, g.ProtocolType, g.Assignor = wire.ClassicProtocol, r.protocolType, cmp.Or(r.assignor, g.Assignor)
	if converted {
		h.retract(g, func(c *Change) bool { return c.Kind == Deleted || c.Kind == Removed && r.members[c.Member.ID] != nil })
		h.add(g, Change{Kind: Converted})
	}
	at, isNew := h.at, r.generation != g.number && r.generation > 0 && !converted
	if isNew && r.stateMs > 0 {
		at = min(at, r.stateMs)
	}
	if r.generation == 0 && !g.known { // the group is created here
		g.HistoryCut = ""
	}
	if !converted && (g.known || r.generation <= 1) {
		h.compare(g, r.members, at, isNew)
	}
	if isNew {
		g.noteWait(h.add(g, Change{
			AtMs: at, Kind: Generation, Number: r.generation, Members: len(r.members), Leader: r.leader, Assignor: r.assignor, StoredMs: h.at,
		}), r.members)
	}
	before := g.members
	g.members, g.known, g.number = make(map[string]*memberHistory, len(r.members)), true, r.generation
	clear(g.owners)
	for _, id := range slices.Sorted(maps.Keys(r.members)) {
		m := cmp.Or(before[id], &memberHistory{lastSeen: at})
		if m.Member, m.owned, g.members[id] = r.members[id], nil, m; isNew && m.Instance == "" { // a static member stays without rejoining
			m.lastSeen = at
		}
		g.own(m, r.assigned[id])
		for _, p := range m.owned {
			g.progressOf(p)
		}
	}
}

// compare adds the differences between the members of a classic group and those of its next record.
func (h *History) compare(g *groupHistory, now map[string]*Member, at int64, newGeneration bool) {
	successors := map[string]*Member{}
	ids := slices.Sorted(maps.Keys(now))
	for _, id := range ids {
		if m := now[id]; g.members[id] == nil && m.Instance != "" {
			successors[m.Instance] = m
		}
	}
	replacing, others := map[*Member]bool{}, g.latestCommit(func(id string) bool { return now[id] != nil })
	for _, id := range slices.Sorted(maps.Keys(g.members)) {
		if now[id] != nil {
			continue
		}
		c := g.remove(g.members[id], others)
		if next := successors[c.Member.Instance]; next != nil {
			c.Kind, c.Member, c.Previous, replacing[next] = Replaced, next, id, true
		}
		if c.AtMs = at; newGeneration || c.Kind == Replaced {
			h.add(g, c)
		}
	}
	for _, id := range ids {
		if m := now[id]; g.members[id] == nil && !replacing[m] && newGeneration {
			h.add(g, Change{AtMs: at, Kind: Joined, Member: m})
		}
	}
}

// heartbeatMs is the default heartbeat interval, within which members learn of a rebalance.
const heartbeatMs = 3000

// wait is a gap in a surviving member's commits before a generation. It counts as the start of the rebalance only if the
// commits resume promptly; otherwise the topic may have had no traffic.
type wait struct {
	generation *Change
	since, by  int64
}

// noteWait finds when the members that stayed stopped committing. The earliest may be a slow member that the others
// waited for, so the median counts.
func (g *groupHistory) noteWait(generation *Change, now map[string]*Member) {
	var waits []wait
	for id, m := range g.members {
		usual, silent := 2*m.interval()+heartbeatMs, generation.AtMs-m.lastCommit
		if now[id] != nil && m.interval() > 0 && m.lastCommit > m.lastSeen && silent <= int64(m.RebalanceTimeoutMs)+usual {
			since := generation.AtMs
			if silent > m.interval()+heartbeatMs {
				since = m.lastCommit
			}
			waits = append(waits, wait{generation, since, generation.StoredMs + usual})
		}
	}
	stable.Sort(waits, func(a, b wait) int { return cmp.Or(cmp.Compare(a.since, b.since), cmp.Compare(a.by, b.by)) })
	if g.waited = nil; len(waits) > 0 && waits[len(waits)/2].since < generation.AtMs {
		g.waited = &waits[len(waits)/2]
	}
}
