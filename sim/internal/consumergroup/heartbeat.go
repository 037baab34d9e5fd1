package consumergroup

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"simulate/sim/trace"
	"simulate/sim/wire"
)

// ClientHost is the address that every client has.
const ClientHost = "/127.0.0.1"

var unchanged = &wire.ConsumerGroupHeartbeatRequest{RebalanceTimeoutMs: -1}

func bodyOf(r *wire.Request) *wire.ConsumerGroupHeartbeatRequest {
	if body, ok := r.Body.(*wire.ConsumerGroupHeartbeatRequest); ok {
		return body
	}
	return unchanged
}

func blank[S ~string](s S) bool { return strings.TrimSpace(string(s)) == "" }

// Validate checks the parts of a ConsumerGroupHeartbeat that do not depend on the group.
//
// Kafka: GroupCoordinatorService.throwIfConsumerGroupHeartbeatRequestIsInvalid.
func Validate(cfg *Config, r *wire.Request) *Refusal {
	body, joins := bodyOf(r), r.Generation == wire.JoinEpoch
	var problem string
	switch {
	case blank(r.Member) && (r.Version >= 1 || r.Generation > 0 || r.Generation == wire.LeaveEpoch):
		problem = "MemberId can't be empty."
	case blank(r.Group):
		problem = "GroupId can't be empty."
	case r.Instance != "" && blank(r.Instance):
		problem = "InstanceId can't be empty."
	case body.Rack != "" && blank(body.Rack):
		problem = "RackId can't be empty."
	case joins && body.RebalanceTimeoutMs == -1:
		problem = "RebalanceTimeoutMs must be provided in first request."
	case joins && (body.Owned == nil || len(body.Owned) > 0):
		problem = "TopicPartitions must be empty when (re-)joining."
	case joins && body.Topics == nil && body.Regex == nil:
		problem = "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining."
	case r.Generation == wire.StaticLeaveEpoch && r.Instance == "":
		problem = "InstanceId can't be null."
	case r.Generation < wire.StaticLeaveEpoch:
		problem = "MemberEpoch is invalid."
	case body.Assignor != "" && !slices.Contains(strings.Split(cfg.Assignors, ","), body.Assignor):
		return Refuse(wire.UnsupportedAssignor, "ServerAssignor %s is not supported. Supported assignors: %s.",
			body.Assignor, strings.ReplaceAll(cfg.Assignors, ",", ", "))
	default:
		return nil
	}
	return &Refusal{wire.InvalidRequest, problem}
}

// update is one member's heartbeat or JoinGroup in progress. The group stays unchanged until the commit.
type update struct {
	g        *Group
	cfg      *Config
	old      *member // as stored; a blank one for a new member, a copy for a static replacement
	next     member
	replaced *member // the static member whose place it takes
	owned    []Partition

	resubscribed bool
	epoch        wire.Generation // the group epoch, including this update's bump
	sameTopics   bool
}

// Heartbeat handles a valid ConsumerGroupHeartbeat and fills in the response.
//
// Kafka: GroupMetadataManager.consumerGroupHeartbeat.
func (x *Machine) Heartbeat(g *Group, r *wire.Request, response *wire.Response) *Refusal {
	if r.Generation < 0 {
		return x.leave(g, r, response)
	}
	body := bodyOf(r)
	u := update{g: g, cfg: x.host.Config(g.ID), owned: x.host.Topics().identify(body.Owned)}
	if refusal := x.heartbeat(&u, r, body); refusal != nil {
		return x.abort(refusal)
	}
	interval := int32(u.cfg.HeartbeatInterval.Milliseconds())
	if x.keepalive == nil || x.keepalive.HeartbeatIntervalMs != interval {
		x.keepalive = &wire.ConsumerGroupHeartbeatResponse{HeartbeatIntervalMs: interval}
	}
	response.Member, response.Generation, response.Body = u.next.id, u.next.Epoch, x.keepalive
	full := body.RebalanceTimeoutMs != -1 && (body.Topics != nil || body.Regex != nil) && body.Owned != nil
	if full || u.old.Assignment != u.next.Assignment && !slices.Equal(u.old.Assigned, u.next.Assigned) {
		response.Body = &wire.ConsumerGroupHeartbeatResponse{
			HeartbeatIntervalMs: interval, Assignment: appendNamed([]wire.TopicPartition{}, x.host.Topics(), u.next.Assigned),
		}
	}
	if len(x.records) == 0 { // the member is still the stored one
		x.renewSessionOf(x.commit(g), u.old, u.cfg.SessionTimeout)
	} else {
		x.renewSession(x.commit(g), u.next.id, u.cfg.SessionTimeout)
	}
	return nil
}

func (x *Machine) heartbeat(u *update, r *wire.Request, body *wire.ConsumerGroupHeartbeatRequest) *Refusal {
	refusal := u.checkCapacity(r)
	switch {
	case refusal != nil:
	case r.Generation != wire.JoinEpoch:
		if u.old = u.g.sender(r); u.old == nil || r.Instance != "" {
			u.old, refusal = x.authenticate(u.g, r.Member, r.Instance)
		}
		if refusal == nil {
			refusal = u.checkEpoch(r.Generation)
		}
	case r.Member == "":
		refusal = x.admit(u, x.host.NewMemberID(r), r.Instance, wire.ConsumerProtocol)
	default:
		refusal = x.admit(u, r.Member, r.Instance, wire.ConsumerProtocol)
	}
	if refusal == nil {
		refusal = x.updateMetadata(u, u.old.merge(r, body, nil))
	}
	if refusal == nil {
		refusal = x.advance(u)
	}
	return refusal
}

func (u *update) checkCapacity(r *wire.Request) *Refusal {
	if len(u.g.members) >= u.cfg.MaxSize && u.g.members[r.Member] == nil && u.g.static[r.Instance] == nil {
		return Refuse(wire.GroupMaxSizeReached, "The consumer group has reached its maximum capacity of %d members.", u.cfg.MaxSize)
	}
	return nil
}

// checkEpoch accepts the previous epoch from a member that lost a response, provided that it owns nothing it should not.
func (u *update) checkEpoch(epoch wire.Generation) *Refusal {
	m, relation := u.old, "smaller"
	switch {
	case epoch == m.Epoch:
		return nil
	case epoch > m.Epoch:
		relation = "greater"
	case epoch == m.PreviousEpoch && u.owned != nil && !slices.ContainsFunc(u.owned, func(p Partition) bool { return !has(m.Assigned, p) }):
		return nil
	}
	return Refuse(wire.FencedMemberEpoch, "The consumer group member has a %s member epoch (%d) than the one known by the group "+
		"coordinator (%d). The member must abandon all its partitions and rejoin.", relation, epoch, m.Epoch)
}

// authenticate finds the existing member that a request speaks for.
func (x *Machine) authenticate(g *Group, id wire.MemberID, instance wire.InstanceID) (*member, *Refusal) {
	if instance == "" {
		if m := g.members[id]; m != nil {
			return m, nil
		}
		return nil, Refuse(wire.UnknownMemberID, "Member %s is not a member of group %s.", id, g.ID)
	}
	m := g.static[instance]
	if m == nil {
		return nil, Refuse(wire.UnknownMemberID, "Instance id %s is unknown.", instance)
	}
	if m.id != id {
		x.emit(g, trace.Event{Kind: trace.Fenced, Member: id, Instance: instance, Other: m.id, To: g.State()})
		return nil, Refuse(wire.FencedInstanceID, "Static member %s with instance id %s was fenced by member %s.", id, instance, m.id)
	}
	return m, nil
}

// admit finds or creates the member for a join. A static member inherits its predecessor's assignment and target.
func (x *Machine) admit(u *update, id wire.MemberID, instance wire.InstanceID, protocol string) *Refusal {
	g, owner := u.g, u.g.static[instance]
	joined := trace.Event{Kind: trace.JoinReceived, Member: id, Instance: instance, Protocol: protocol}
	switch {
	case owner == nil:
		u.old = cmp.Or(g.members[id], newMember(id))
	case protocol == wire.ConsumerProtocol && owner.Classic == nil && owner.Epoch != wire.StaticLeaveEpoch:
		x.emit(g, trace.Event{Kind: trace.InstanceUnreleased, Member: id, Instance: instance, Other: owner.id})
		return Refuse(wire.UnreleasedInstanceID,
			"Static member %s with instance id %s cannot join the group because the instance id is owned by %s member.", id, instance, owner.id)
	default:
		inherited := *owner.Assignment
		inherited.Epoch, inherited.PreviousEpoch = 0, 0
		u.old, u.replaced, joined.Other = &member{id: id, Metadata: owner.Metadata, Assignment: &inherited}, owner, owner.id
		x.writeRemoval(g, owner)
		x.write(g, MemberRecord, string(id), owner.Metadata)
		x.write(g, TargetRecord, string(id), g.target(owner.id))
		x.write(g, AssignmentRecord, string(id), &inherited)
	}
	x.emit(g, joined)
	return nil
}

// merge overwrites the fields that a request carries. It returns m itself if none changes.
func (m *Metadata) merge(r *wire.Request, body *wire.ConsumerGroupHeartbeatRequest, classic *ClassicMetadata) *Metadata {
	if body == unchanged && m.Classic == nil && m.ClientID == r.ClientID {
		return m
	}
	next := *m
	next.Instance, next.Rack, next.Assignor = cmp.Or(r.Instance, m.Instance), cmp.Or(body.Rack, m.Rack), cmp.Or(body.Assignor, m.Assignor)
	next.ClientID, next.ClientHost, next.Classic = r.ClientID, ClientHost, classic
	if body.RebalanceTimeoutMs != -1 {
		next.RebalanceTimeoutMs = body.RebalanceTimeoutMs
	}
	if body.Topics != nil {
		next.Topics = sortedSet(body.Topics)
	}
	if body.Regex != nil {
		next.Regex = *body.Regex
	}
	if next.equal(m) {
		return m
	}
	return new(next) // only a change allocates
}

// updateMetadata stores what the member declared, and bumps the group epoch if the assignor's input changed.
func (x *Machine) updateMetadata(u *update, metadata *Metadata) *Refusal {
	g, old := u.g, u.old
	u.next, u.epoch, u.sameTopics = *old, g.epoch.Epoch, g.sameTopics
	u.next.Metadata = metadata
	renamed := false
	if metadata != old.Metadata {
		x.write(g, MemberRecord, string(old.id), metadata)
		renamed = !slices.Equal(old.Topics, metadata.Topics)
	}
	if refusal := x.updateRegex(u); refusal != nil {
		return refusal
	}
	x.emitArrival(u)
	u.resubscribed = renamed || old.Regex != metadata.Regex
	var reason trace.Reason
	switch {
	// A new regex bumps the epoch only when its resolution arrives.
	case renamed, u.resubscribed && (metadata.Regex == "" || g.regexes[metadata.Regex] > 0 && g.resolved[metadata.Regex].Resolution != nil):
		reason = trace.SubscriptionUpdated
		if old.Metadata == noMetadata {
			reason = trace.MemberJoined
		}
	case metadata.Classic == nil && metadata.Assignor != "" && u.assignor() != g.assignor(u.cfg):
		reason = trace.AssignorChanged
	case g.refreshedAt <= u.epoch:
		return nil
	}
	x.refreshMetadata(u, reason)
	return nil
}

// refreshMetadata bumps the epoch for the given reason, or without one if a subscribed topic changed.
func (x *Machine) refreshMetadata(u *update, reason trace.Reason) {
	g, size := u.g, len(u.g.members)
	s := x.scratch.copyOf(&g.subscriptions)
	s.addMember(u.old.Metadata, -1)
	s.addMember(u.next.Metadata, 1)
	if s.regexes[u.old.Regex] == 0 {
		s.addResolution(g.resolved[u.old.Regex].Resolution, -1)
	}
	if u.old.Metadata == noMetadata {
		size++
	}
	u.sameTopics = s.homogeneous(size)
	if hash := x.host.Topics().hash(s); reason != trace.NoReason {
		u.epoch = x.bump(g, hash, Cause{reason, u.next.id, u.next.Instance})
	} else if hash != g.epoch.MetadataHash {
		u.epoch = x.bump(g, hash, Cause{Reason: trace.MetadataChanged})
	}
	g.refreshedAt = u.epoch
	if g.legacy != nil {
		x.write(g, LegacyRecord, "", nil)
	}
}

func (x *Machine) bump(g *Group, hash int64, cause Cause) wire.Generation {
	epoch := g.epoch.Epoch + 1
	x.write(g, EpochRecord, "", &Epoch{epoch, hash})
	x.emit(g, trace.Event{
		Kind: trace.EpochBumped, Generation: epoch, Reason: cause.Reason, Member: cause.Member, Instance: cause.Instance, Text: strconv.FormatInt(hash, 10),
	})
	x.cause = cause
	return epoch
}

func (x *Machine) emitArrival(u *update) {
	switch old := u.replaced; {
	case old != nil:
		x.emit(u.g, trace.Event{Kind: trace.MemberRemoved, Member: old.id, Instance: old.Instance, Reason: trace.StaticReplaced, Since: old.heardAt})
		x.emitAdded(u.g, &u.next, trace.StaticReplaced, old.id)
		x.cause = Cause{trace.StaticReplaced, u.next.id, u.next.Instance}
	case u.old.Metadata != noMetadata:
	case u.next.Instance != "":
		x.emitAdded(u.g, &u.next, trace.NewStatic, "")
	default:
		x.emitAdded(u.g, &u.next, trace.NewDynamic, "")
	}
}

func (x *Machine) emitAdded(g *Group, m *member, reason trace.Reason, replaces wire.MemberID) {
	x.emit(g, trace.Event{
		Kind: trace.MemberAdded, Member: m.id, Instance: m.Instance, Other: replaces, To: g.State(), Reason: reason, Protocol: m.protocol(),
	})
}
