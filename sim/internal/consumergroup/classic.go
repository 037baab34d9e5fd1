package consumergroup

import (
	"encoding/binary"
	"slices"

	"simulate/sim/assignors"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// A classic member of a consumer group rejoins on its own: there is no barrier and no leader, and its generation is
// its member epoch.

// embeddedProtocol is the protocol type of classic consumers.
const embeddedProtocol = "consumer"

// Reply finishes a JoinGroup or SyncGroup once the preceding writes are committed.
type Reply func() wire.Response

// Join handles a JoinGroup. With MEMBER_ID_REQUIRED, the refusal's message is the new member ID.
//
// Kafka: GroupMetadataManager.classicGroupJoinToConsumerGroup.
func (x *Machine) Join(g *Group, r *wire.Request, body *wire.JoinGroupRequest) (Reply, *Refusal) {
	u := update{g: g, cfg: x.host.Config(g.ID)}
	if refusal := x.admitClassic(&u, r, body); refusal != nil {
		return nil, x.abort(refusal)
	}
	owner := g.static[r.Instance]
	downgrade := owner != nil && owner.Classic == nil && g.classicMembers == len(g.members)-1 && x.mayDowngrade(g, len(g.members))
	subscription, err := assignors.DecodeSubscription(body.Protocols[0].Metadata)
	if err != nil {
		return nil, x.abort(&Refusal{Code: wire.InconsistentGroupProtocol})
	}
	topics := x.host.Topics()
	u.owned = topics.existing(topics.identify(subscription.Owned))
	declared := wire.ConsumerGroupHeartbeatRequest{
		Rack: subscription.Rack, RebalanceTimeoutMs: body.RebalanceTimeoutMs, Topics: append([]string{}, subscription.Topics...), Regex: new(""),
	}
	if r.Version == 0 {
		declared.RebalanceTimeoutMs = body.SessionTimeoutMs
	}
	refusal := x.updateMetadata(&u, u.old.merge(r, &declared, &ClassicMetadata{body.SessionTimeoutMs, body.Protocols}))
	if refusal == nil && !downgrade {
		refusal = x.advance(&u)
	}
	switch {
	case refusal != nil:
		return nil, x.abort(refusal)
	case !downgrade:
		x.commit(g)
	case g.targetEpoch.Epoch < u.epoch:
		x.downgrade(g, []*member{owner}, &u.next, Cause{trace.StaticReplaced, u.next.id, r.Instance})
	default:
		x.reconcile(&u, g.targetEpoch.Epoch, u.storedTarget())
		x.downgrade(g, []*member{owner}, &u.next, Cause{})
	}
	m, timeout := u.next, millis(declared.RebalanceTimeoutMs)
	return func() wire.Response {
		x.disarm(Timer{JoinTimer, g.ID, m.id})
		if !downgrade {
			x.renewSession(g, m.id, millis(m.Classic.SessionTimeoutMs))
			x.schedule(Timer{SyncTimer, g.ID, m.id}, deadline{timeout: timeout}, timeout)
		}
		return wire.Response{
			Member: m.id, Generation: m.Epoch, Body: &wire.JoinGroupResponse{ProtocolType: embeddedProtocol, Protocol: m.Classic.Protocols[0].Name},
		}
	}, nil
}

func (x *Machine) admitClassic(u *update, r *wire.Request, body *wire.JoinGroupRequest) (refusal *Refusal) {
	g, id := u.g, r.Member
	if !u.cfg.allows(trace.Upgrade) && !u.cfg.allows(trace.Downgrade) {
		x.emit(g, trace.Event{Kind: trace.MigrationRefused, Operation: trace.ClassicJoin, Text: "the group migration is disabled"})
		return &Refusal{Code: wire.InconsistentGroupProtocol}
	}
	if refusal = u.checkCapacity(r); refusal != nil {
		return refusal
	}
	shared := func(p wire.Protocol) bool { return g.classicProtocols[p.Name] == g.classicMembers }
	switch {
	case body.ProtocolType != embeddedProtocol || !slices.ContainsFunc(body.Protocols, shared):
		return &Refusal{Code: wire.InconsistentGroupProtocol}
	case id == "":
		id = x.host.NewMemberID(r)
		if r.Version >= 4 && r.Instance == "" {
			x.emit(g, trace.Event{Kind: trace.JoinReceived, Member: id, Protocol: wire.ClassicProtocol})
			return &Refusal{wire.MemberIDRequired, string(id)}
		}
	case r.Instance != "":
		u.old, refusal = x.authenticate(g, id, r.Instance)
		return refusal
	}
	return x.admit(u, id, r.Instance, wire.ClassicProtocol)
}

func (x *Machine) classicMember(g *Group, r *wire.Request) (*member, wire.Err) {
	m, refusal := x.authenticate(g, r.Member, r.Instance)
	switch {
	case refusal != nil:
		return nil, x.abort(refusal).Code
	case m.Classic == nil:
		return nil, wire.UnknownMemberID
	case m.Epoch != r.Generation:
		return nil, wire.IllegalGeneration
	}
	return m, wire.None
}

func (x *Machine) requireRejoin(g *Group, m *member) wire.Err {
	if _, armed := x.deadlines[Timer{JoinTimer, g.ID, m.id}]; !armed {
		x.arm(g, m, JoinTimer)
	}
	return wire.RebalanceInProgress
}

// Sync handles a SyncGroup.
func (x *Machine) Sync(g *Group, r *wire.Request, body *wire.SyncGroupRequest) (Reply, wire.Err) {
	stored, code := x.classicMember(g, r)
	if code != wire.None {
		return nil, code
	}
	m, protocol := *stored, stored.Classic.Protocols[0]
	if body.ProtocolType != "" && body.ProtocolType != embeddedProtocol || body.Protocol != "" && body.Protocol != protocol.Name {
		return nil, wire.InconsistentGroupProtocol
	}
	if m.Epoch < g.targetEpoch.Epoch && m.State != wire.UnrevokedPartitions {
		return nil, x.requireRejoin(g, stored)
	}
	response := &wire.SyncGroupResponse{ProtocolType: body.ProtocolType, Protocol: body.Protocol}
	return func() wire.Response {
		x.disarm(Timer{SyncTimer, g.ID, m.id})
		x.renewSession(g, m.id, millis(m.Classic.SessionTimeoutMs))
		response.Assignment = x.host.Topics().EncodeAssignment(hashMapOrder(partitionsOf(m.Assigned)), protocol.Metadata)
		return wire.Response{Body: response}
	}, wire.None
}

// EncodeAssignment returns a classic assignment in the protocol version of the member's subscription.
func (t *Topics) EncodeAssignment(list []Partition, subscription []byte) []byte {
	var named []wire.TopicPartition
	for _, p := range t.existing(list) {
		named = append(named, wire.TopicPartition{Topic: t.names[p.Topic], Partition: p.Index})
	}
	version := uint16(assignors.SubscriptionVersion)
	if len(subscription) >= 2 {
		version = min(version, binary.BigEndian.Uint16(subscription))
	}
	return assignors.EncodeAssignment(named, nil, int16(version))
}

// ClassicHeartbeat handles a Heartbeat. It asks the member to rejoin whenever a JoinGroup would advance it.
func (x *Machine) ClassicHeartbeat(g *Group, r *wire.Request) wire.Err {
	m, code := x.classicMember(g, r)
	if code != wire.None {
		return code
	}
	x.renewSession(g, m.id, millis(m.Classic.SessionTimeoutMs))
	if m.Epoch < g.targetEpoch.Epoch || m.State == wire.UnrevokedPartitions || m.State == wire.UnreleasedPartitions && !g.blocked(m) {
		return x.requireRejoin(g, m)
	}
	return wire.None
}

// blocked reports whether a partition of the member's target still has another owner.
func (g *Group) blocked(m *member) bool {
	return slices.ContainsFunc(g.target(m.id).Partitions, func(p Partition) bool { return g.owners[p] > 0 && !has(m.Assigned, p) })
}

// Leave handles a LeaveGroup and returns the result of each entry. An administrator may remove members of either
// protocol, and needs only the instance ID of a static one.
func (x *Machine) Leave(g *Group, body *wire.LeaveGroupRequest) []wire.Err {
	results := make([]wire.Err, len(body.Members))
	var leaving []*member
	for i, l := range body.Members {
		id := l.Member
		if owner := g.static[l.Instance]; id == "" && owner != nil {
			id = owner.id
		}
		m, refusal := x.authenticate(g, id, l.Instance)
		if refusal != nil {
			results[i] = refusal.Code
			continue
		}
		x.emit(g, trace.Event{
			Kind: trace.LeaveReceived, Member: l.Member, Instance: l.Instance, Protocol: wire.ClassicProtocol, Text: l.Reason, HasText: l.HasReason,
		})
		if !slices.Contains(leaving, m) {
			leaving = append(leaving, m)
			x.emitRemoved(g, m, trace.Event{Reason: trace.Left, Text: l.Reason, HasText: l.HasReason})
		}
	}
	if x.flush(); len(leaving) > 0 {
		x.remove(g, trace.Left, leaving...)
	}
	return results
}
