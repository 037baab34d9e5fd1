package core

import (
	"slices"

	"simulate/sim/assignors"
	"simulate/sim/wire"
)

// FindRequest returns the FindCoordinator for the group.
func (p *Client) FindRequest() wire.Request {
	return wire.Request{API: wire.FindCoordinator, Version: p.Machine.Versions.Find}
}

// JoinRequest returns the JoinGroup that the client sends now.
func (p *Client) JoinRequest() wire.Request {
	c := &p.Plan.Config
	body := &wire.JoinGroupRequest{
		SessionTimeoutMs: ms(c.SessionTimeout), RebalanceTimeoutMs: ms(p.Plan.RebalanceTimeout()),
		ProtocolType: "consumer", Protocols: p.protocols(),
	}
	if p.Machine.Versions.Join >= 8 { // it can say why (KIP-800)
		body.Reason = p.RejoinReason
	}
	return wire.Request{
		API: wire.JoinGroup, Version: p.Machine.Versions.Join, ClientID: p.Who.Name, Group: p.Plan.Group,
		Member: p.MemberID, Instance: p.Instance(), Body: body,
	}
}

// SyncRequest returns the SyncGroup with the assignments, if this member leads.
func (p *Client) SyncRequest(given []wire.Assignment) wire.Request {
	return wire.Request{
		API: wire.SyncGroup, Version: p.Machine.Versions.Sync, Member: p.MemberID, Instance: p.Instance(),
		Generation: p.Generation,
		Body:       &wire.SyncGroupRequest{ProtocolType: "consumer", Protocol: p.Protocol, Assignments: given},
	}
}

// HeartbeatRequest returns the Heartbeat of the membership.
func (p *Client) HeartbeatRequest() wire.Request {
	return wire.Request{
		API: wire.Heartbeat, Version: p.Machine.Versions.Heartbeat, Member: p.MemberID, Instance: p.Instance(),
		Generation: p.Generation,
	}
}

// CommitRequest returns the OffsetCommit of all positions.
func (p *Client) CommitRequest() wire.Request { return p.CommitOf(p.CommitBody()) }

// CommitOf returns the OffsetCommit of the given offsets.
func (p *Client) CommitOf(body *wire.OffsetCommitRequest) wire.Request {
	return wire.Request{
		API: wire.OffsetCommit, Version: p.Machine.Versions.Commit, Member: p.MemberID, Instance: p.Instance(),
		Generation: p.Generation, Body: body,
	}
}

// RequestCommit sends an OffsetCommit of all positions.
func (p *Client) RequestCommit() wire.Ticket {
	return p.Send(CoordinatorConn, p.CommitRequest(), p.Plan.Config.RequestTimeout)
}

// PositionsRequest returns the OffsetFetch of what is newly assigned.
func (p *Client) PositionsRequest() wire.Request {
	return wire.Request{
		API: wire.OffsetFetch, Version: p.Machine.Versions.Fetch, Member: p.MemberID, Generation: p.Generation,
		Body: p.offsetFetchBody(),
	}
}

// LeaveRequest returns the LeaveGroup of the member, with why it leaves if the version can tell that (KIP-800).
func (p *Client) LeaveRequest(reason string) wire.Request {
	leaving := wire.LeavingMember{Member: p.MemberID}
	if p.Machine.Versions.Leave >= 5 {
		leaving.Reason, leaving.HasReason = reason, reason != ""
	}
	return wire.Request{
		API: wire.LeaveGroup, Version: p.Machine.Versions.Leave,
		Body: &wire.LeaveGroupRequest{Members: []wire.LeavingMember{leaving}},
	}
}

// FirstJoin returns the JoinGroup with which a process that is started from plan asks for a member id.
func FirstJoin(who Identity, plan *Plan) wire.Request {
	p := &Client{Who: who, Plan: plan, Profile: ProfileOf(plan.Client), Generation: wire.NoGeneration, Memory: newMemory()}
	p.Machine = &p.Profile.machine
	p.subscribe(Subscription{plan.Topics, plan.Pattern})
	return p.JoinRequest()
}

// protocols lists the assignors with the subscription in the form that each writes.
func (p *Client) protocols() []wire.Protocol {
	if name := p.Machine.Protocol; name != "" {
		subscription, version := p.subscriptionOf(name)
		subscription.UserData = p.UserData
		return []wire.Protocol{{Name: name, Metadata: assignors.EncodeSubscription(subscription, version)}}
	}
	list := make([]wire.Protocol, len(p.Plan.Config.Assignors))
	for i, name := range p.Plan.Config.Assignors {
		subscription, version := p.subscriptionOf(name)
		list[i] = wire.Protocol{Name: name, Metadata: assignors.EncodeSubscription(subscription, version)}
	}
	return list
}

// subscriptionOf returns what an assignor writes, and in which version of the consumer protocol. In Java the bytes
// name the current generation, so that a member that has learned a new one never looks unchanged.
func (p *Client) subscriptionOf(assignor string) (assignors.Subscription, int16) {
	if p.Machine.SubscriptionOf != nil {
		return p.Machine.SubscriptionOf(p, assignor)
	}
	return assignors.Subscription{
		Topics: p.Subscription.Topics, UserData: p.Memory.UserData(assignor),
		Owned: p.Assigned, Generation: p.Generation, Rack: p.Plan.Config.Rack,
	}, p.Machine.Versions.Protocol
}

// Assign runs the assignor that the group voted for over the members' subscriptions, unless it is to be skipped. The
// error is the exception that the Java assignor throws.
func (p *Client) Assign(answer *wire.JoinGroupResponse) ([]wire.Assignment, error) {
	joined := answer.Members
	assignor, ok := p.Profile.Assignor(p.Protocol)
	if !ok {
		return nil, assignors.Exception("IllegalStateException")
	}
	members, err := p.JoinedMembers(answer)
	if err != nil || answer.SkipAssignment {
		return nil, err
	}
	in := assignors.Input{Members: members, MaxGeneration: p.Memory.Highest[p.Protocol]}
	in.Topics = p.Metadata.Topics
	given, err := assignor.Assign(in)
	if _, remembers := p.Memory.Highest[p.Protocol]; remembers {
		p.Memory.Highest[p.Protocol] = given.MaxGeneration
	}
	if err != nil {
		return nil, err
	}
	list := make([]wire.Assignment, len(joined))
	for i, m := range joined {
		list[i] = wire.Assignment{Member: m.Member, Bytes: assignors.EncodeAssignment(given.Assigned[i], nil, p.Machine.Versions.Protocol)}
	}
	return list, nil
}

// CommitBody lists the positions. Without records they do not move, and it is the same value until the assignment
// changes.
func (p *Client) CommitBody() *wire.OffsetCommitRequest {
	if p.Loaded() {
		return p.HandledBody(false)
	}
	if p.Positions.commit == nil {
		body := &wire.OffsetCommitRequest{RetentionTimeMs: -1}
		known := Without(p.Assigned, p.Positions.Missing)
		body.Offsets = slices.Grow(body.Offsets, len(known))
		for _, tp := range known {
			body.Offsets = append(body.Offsets, wire.OffsetToCommit{TopicPartition: tp, LeaderEpoch: -1})
		}
		p.Positions.commit = body
	}
	return p.Positions.commit
}

// JoinedMembers decodes the subscriptions for the leader, which watches their topics from now on.
func (p *Client) JoinedMembers(answer *wire.JoinGroupResponse) ([]assignors.Member, error) {
	members := make([]assignors.Member, len(answer.Members))
	for i, m := range answer.Members {
		s, err := assignors.DecodeSubscription(m.Metadata)
		if err != nil {
			return nil, assignors.Exception("SchemaException")
		}
		members[i] = assignors.Member{ID: m.Member, Instance: m.Instance, Subscription: s}
	}
	p.watch(members)
	if AnyIllegal(p.Metadata.Watched) {
		return nil, InvalidTopic
	}
	return members, nil
}
