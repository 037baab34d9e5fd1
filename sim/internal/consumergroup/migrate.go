package consumergroup

import (
	"slices"

	"simulate/sim/assignors"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// ClassicGroup is a classic group that a heartbeat asks to upgrade.
type ClassicGroup struct {
	ID                     string
	State                  wire.GroupState
	Generation             wire.Generation
	ProtocolType, Protocol string
	Members                []ClassicMember
	// Interrupt answers the group's pending JoinGroup and SyncGroup requests.
	Interrupt func()
}

// ClassicMember is a member that moves between the two group types.
type ClassicMember struct {
	ID         wire.MemberID
	Metadata   Metadata
	Assignment []byte      // in an upgrade
	Target     []Partition // in a downgrade
}

// Downgrade describes the classic group that replaces a consumer group.
type Downgrade struct {
	Group   *Group
	Members []ClassicMember
	Cause   Cause // why it must rebalance; zero if the targets are still valid
}

// Upgrade converts a classic group to a draft, which the caller passes to Heartbeat. Its members keep their partitions.
//
// Kafka: GroupMetadataManager.convertToConsumerGroup.
func (x *Machine) Upgrade(c ClassicGroup) (*Group, *Refusal) {
	g, cfg, now := Draft(c.ID), x.host.Config(c.ID), x.host.Now()
	converted := trace.Event{Kind: trace.GroupConverted, Protocol: wire.ConsumerProtocol, From: c.State, Members: int32(len(c.Members)), Generation: c.Generation}
	switch {
	case c.State == wire.Empty:
		x.emit(g, converted)
		return g, nil
	case !cfg.allows(trace.Upgrade):
		return nil, x.refuseUpgrade(g, "online upgrade is disabled")
	case c.ProtocolType != embeddedProtocol:
		return nil, x.refuseUpgrade(g, "the group does not use the consumer embedded protocol")
	case len(c.Members) > cfg.MaxSize:
		return nil, x.refuseUpgrade(g, "the group size exceeds the consumer group maximum size")
	}
	c.Interrupt()
	for i := range c.Members {
		if refusal := x.convertMember(g, &c, &c.Members[i]); refusal != nil {
			return nil, refusal
		}
	}
	g.Apply(&Record{Type: EpochRecord, Value: &Epoch{c.Generation, x.host.Topics().hash(&g.subscriptions)}}, now)
	g.Apply(&Record{Type: TargetEpochRecord, Value: &TargetEpoch{Epoch: c.Generation}}, now)
	x.records = append(x.records, g.allRecords()...)
	x.emit(g, converted)
	for _, m := range g.orderedMembers() {
		x.renewSession(g, m.id, millis(m.Classic.SessionTimeoutMs))
		x.emitAssignment(g, m, trace.Upgraded)
	}
	return g, nil
}

func (x *Machine) convertMember(g *Group, c *ClassicGroup, m *ClassicMember) *Refusal {
	topics := x.host.Topics()
	var owned []Partition
	if len(m.Assignment) > 0 {
		named, userData, err := assignors.DecodeAssignment(m.Assignment)
		if err != nil {
			return x.refuseUpgrade(g, trace.MalformedProtocol)
		}
		if len(userData) > 0 {
			refusal := x.refuseUpgrade(g, trace.CustomAssignor)
			refusal.Message += " Please refer to the documentation or switch to a default assignor before re-attempting the upgrade."
			return refusal
		}
		owned = hashMapOrder(topics.existing(topics.identify(named)))
	}
	// Kafka 4.4.0 fails with an internal error in the next three cases, such as during the first join phase.
	if c.Protocol == "" {
		return Refuse(wire.UnknownServerError, "No value present")
	}
	protocols := m.Metadata.Classic.Protocols
	i := slices.IndexFunc(protocols, func(p wire.Protocol) bool { return p.Name == c.Protocol })
	if i < 0 {
		return Refuse(wire.UnknownServerError, "Member does not support protocol %s", c.Protocol)
	}
	subscription, err := assignors.DecodeSubscription(protocols[i].Metadata)
	if err != nil {
		return x.refuseUpgrade(g, trace.MalformedProtocol)
	}
	for _, p := range owned {
		if g.owners[p] > 0 {
			return Refuse(wire.UnknownServerError, "Cannot set the epoch of %v-%d to %d because the partition is still owned at epoch %[3]d",
				p.Topic, p.Index, c.Generation)
		}
	}
	m.Metadata.Topics, m.Metadata.Rack = sortedSet(subscription.Topics), subscription.Rack
	g.targets[m.ID] = &Target{owned}
	g.Apply(&Record{MemberRecord, g.ID, string(m.ID), &m.Metadata}, x.host.Now())
	g.setAssignment(g.members[m.ID], &Assignment{Epoch: c.Generation, PreviousEpoch: c.Generation, Assigned: grantAll(owned, c.Generation)})
	return nil
}

func (x *Machine) refuseUpgrade(g *Group, because string) *Refusal {
	x.emit(g, trace.Event{Kind: trace.MigrationRefused, Operation: trace.Upgrade, Text: because})
	return x.abort(Refuse(wire.GroupIDNotFound, "Cannot upgrade classic group %s to consumer group because %s.", g.ID, because))
}

func (x *Machine) mayDowngrade(g *Group, size int) bool {
	refused := trace.Event{Kind: trace.MigrationRefused, Operation: trace.Downgrade}
	switch {
	case !x.host.Config(g.ID).allows(trace.Downgrade):
		refused.Text = "the online downgrade is disabled"
	case size > x.host.ClassicMaxSize():
		refused.Text = "its group size is greater than classic group max size"
	default:
		return true
	}
	x.emit(g, refused)
	return false
}

// downgrade hands the remaining members to the host. A joining member replaces the single leaving one. The consumer
// group stays untouched, so it is intact if the append fails.
//
// Kafka: GroupMetadataManager.convertToClassicGroup.
func (x *Machine) downgrade(g *Group, leaving []*member, joining *member, cause Cause) {
	d := &Downgrade{Group: g, Cause: cause}
	for _, m := range g.orderedMembers() {
		if !slices.Contains(leaving, m) {
			d.Members = append(d.Members, ClassicMember{ID: m.id, Metadata: *m.Metadata, Target: g.target(m.id).Partitions})
		}
	}
	tombstones := g.Tombstones()
	if joining != nil {
		replaced := leaving[0].id
		d.Members = append(d.Members, ClassicMember{ID: joining.id, Metadata: *joining.Metadata, Target: g.target(replaced).Partitions})
		for _, r := range tombstones {
			if r.Type != RegexRecord && r.Key == string(replaced) {
				r.Key = string(joining.id)
			}
		}
	}
	x.flush()
	x.host.Downgrade(d, append(x.records, tombstones...))
	x.records, x.cause = x.records[:0], Cause{}
}
