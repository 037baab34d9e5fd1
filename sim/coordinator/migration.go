package coordinator

import (
	"simulate/sim/clock"
	"simulate/sim/internal/consumergroup"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// This file is the classic side of an online migration. In the trace a converted group continues, with its members.

func (g *group) forUpgrade() consumergroup.ClassicGroup {
	c := consumergroup.ClassicGroup{
		ID: g.id, State: g.state, Generation: g.generation, ProtocolType: g.protocolType, Protocol: g.protocol, Interrupt: g.interrupt,
	}
	for id, m := range g.members.all() {
		c.Members = append(c.Members, consumergroup.ClassicMember{ID: id, Assignment: m.assignment, Metadata: consumergroup.Metadata{
			Instance: m.instance, ClientID: m.clientID, ClientHost: m.host, RebalanceTimeoutMs: int32(m.rebalanceTimeout.Milliseconds()),
			Classic: &consumergroup.ClassicMetadata{SessionTimeoutMs: int32(m.sessionTimeout.Milliseconds()), Protocols: m.protocols},
		}})
	}
	return c
}

// interrupt tells the members that wait for a JoinGroup or SyncGroup response to rejoin.
func (g *group) interrupt() {
	for id, m := range g.members.all() {
		g.refuseJoin(m, wire.RebalanceInProgress, id)
		if m.sync != nil {
			g.shard.refuse(m.sync, wire.RebalanceInProgress, "")
			m.sync = nil
		}
	}
}

func (h consumerHost) Install(c *consumergroup.Group) {
	s, g := h.s, h.s.consumerEntry(c)
	old, converted := s.groups.get(c.ID)
	if !converted {
		s.groups.put(c.ID, g)
		g.record(trace.Event{Kind: trace.GroupCreated, To: wire.Empty})
		return
	}
	for id := range old.pendingJoin.all() {
		g.record(trace.Event{Kind: trace.PendingRemoved, Member: id, Reason: trace.Upgraded})
	}
	if old.leader != "" {
		g.record(trace.Event{Kind: trace.LeaderElected, Other: old.leader})
	}
	s.appendGroupTombstones(old)
	g.state, g.since = old.state, old.since
	s.replaceGroup(old, g)
}

func (s *Shard) replaceGroup(old, g *group) {
	old.gone = true
	s.groups.remove(g.id)
	s.groups.put(g.id, g)
}

// Downgrade makes the targets the assignments of a classic generation.
//
// Kafka: ClassicGroup.fromConsumerGroup.
func (h consumerHost) Downgrade(d *consumergroup.Downgrade, records []*consumergroup.Record) {
	s := h.s
	old, _ := s.groups.get(d.Group.ID)
	g := s.emptyGroup(old.id)
	g.state, g.generation = wire.Stable, d.Group.Epoch()
	for _, m := range d.Members {
		declared := m.Metadata
		g.insert(&member{
			id: m.ID, instance: declared.Instance, clientID: declared.ClientID, host: declared.ClientHost,
			terms:        terms{millis(declared.RebalanceTimeoutMs), millis(declared.Classic.SessionTimeoutMs), declared.Classic.Protocols},
			protocolType: consumerProtocol, session: clock.Never,
		})
	}
	var agreed bool
	if g.protocol, agreed = g.vote(); !agreed {
		return
	}
	if g.computeSubscribed(); s.failure != "" {
		return
	}
	for _, m := range d.Members {
		stored, _ := g.members.get(m.ID)
		stored.assignment = s.topics.EncodeAssignment(m.Target, stored.metadata(g.protocol))
	}
	s.appendConsumer(records)
	s.append(g.metadata(nil))
	s.replaceGroup(old, g)
	for _, m := range g.members.all() {
		g.touch(m)
	}
	why := trace.Event{Reason: trace.Downgraded, Member: d.Cause.Member, Instance: d.Cause.Instance, Operation: d.Cause.Reason.String(), From: old.state}
	if d.Cause.Reason != trace.NoReason {
		g.prepare(why)
	} else if old.state != wire.Stable {
		why.Kind, why.To, why.Generation = trace.GroupBecame, wire.Stable, g.generation
		g.record(why)
	}
	g.record(trace.Event{
		Kind: trace.GroupConverted, Protocol: wire.ClassicProtocol, From: old.state, Generation: g.generation, Members: int32(len(d.Members)),
	})
}

// joinEmptyConsumerGroup replaces an empty consumer group with a classic one, whatever the migration policy. If the
// JoinGroup carries a member ID, Kafka drops the group from memory and writes nothing.
func (s *Shard) joinEmptyConsumerGroup(old *group, r joinRequest) {
	converted := trace.Event{Kind: trace.GroupConverted, Protocol: wire.ClassicProtocol, From: wire.Empty}
	if r.Member != "" {
		old.record(converted)
		s.groups.remove(old.id)
		old.vanish(trace.Downgraded, wire.None)
		s.refuseJoin(r, wire.UnknownMemberID)
		return
	}
	g := s.emptyGroup(old.id)
	s.replaceGroup(old, g)
	g.record(converted)
	s.joinExisting(g, r)
	s.appendGroupTombstones(old)
	s.append(g.emptyMetadata())
	s.event.after = groupAnnounced{g, r.request}
}

// reannounce records the members of a group that is back because its conversion was rolled back.
func (g *group) reannounce() {
	if g.consumer != nil {
		g.shard.consumers.Announce(g.consumer)
	}
	for id, m := range g.members.all() {
		g.record(trace.Event{Kind: trace.MemberAdded, Member: id, Instance: m.instance, To: g.state, Reason: trace.Loaded})
	}
	if g.leader != "" {
		g.record(trace.Event{Kind: trace.LeaderElected, Member: g.leader})
	}
}
