package librdkafka

import (
	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// serveJoin advances the membership's state machine as far as time alone does.
// librdkafka: rd_kafka_cgrp_join_state_serve.
func (p *librdkafka) serveJoin() {
	switch {
	case p.Now >= p.joinDue():
		p.sendJoin()
	case p.Now >= p.assignDue():
		p.sendAssignment()
	case p.Now >= p.heartbeatDue():
		p.main.heartbeatAt = p.Now.Add(p.Plan.Config.HeartbeatInterval)
		p.sendHeartbeat()
	}
}

// joinDue returns when the next JoinGroup is due: none while one is outstanding, or before the application has polled
// after max.poll.interval.ms. The first one of a process waits for what a cold process does first.
func (p *librdkafka) joinDue() clock.Time {
	m := &p.main
	switch {
	case m.join != rdJoinInit || !p.active() || m.awaited != 0 || m.terminating:
		return clock.Never
	case len(existing(&p.Client)) == 0 || m.pollExceeded && !p.inPoll():
		return clock.Never
	case !m.joined:
		return p.Started.Add(p.Plan.JoinNotBefore)
	}
	return m.joinAfter
}

// active reports whether the membership's state machine goes on: with a coordinator, and before a fatal error.
func (p *librdkafka) active() bool {
	return p.main.coordinator == rdCoordinatorUp && p.app.fatal == wire.None
}

// assignDue returns when a leader has the metadata for its assignor, and has run it.
func (p *librdkafka) assignDue() clock.Time {
	if p.main.join != rdWaitMetadata || !p.active() {
		return clock.Never
	}
	return p.main.assignAt
}

// sendJoin sends a JoinGroup. librdkafka: rd_kafka_cgrp_join.
func (p *librdkafka) sendJoin() {
	m := &p.main
	m.pollExceeded = false
	m.joined, m.joinedAt, m.joinAfter = true, p.Now, p.Now.Add(rdJoinInterval)
	p.RecordJoin()
	m.awaited = p.Send(core.CoordinatorConn, p.JoinRequest(), p.Plan.Config.MaxPollInterval+rdJoinSlack)
	p.becomes(rdWaitJoin)
}

// joinAnswered handles a JoinGroup response. One that nobody waits for any more is dropped.
// librdkafka: rd_kafka_cgrp_handle_JoinGroup.
func (p *librdkafka) joinAnswered(sent core.PendingRequest, r wire.Response) {
	m := &p.main
	if m.awaited == sent.Ticket {
		m.awaited = 0
	}
	if m.join != rdWaitJoin {
		return
	}
	if r.Err != wire.None {
		p.joinRefused(r)
		return
	}
	m.answer = r.Body.(*wire.JoinGroupResponse)
	p.MemberID, p.Generation, p.Protocol = r.Member, r.Generation, m.answer.Protocol
	if p.Leading = m.answer.Leader == r.Member; !p.Leading {
		p.sendSync(nil)
		return
	}
	m.assignAt = p.Now.Add(rdMetadataCost + p.SlowsAssign())
	p.becomes(rdWaitMetadata)
}

// joinRefused handles an error answer to JoinGroup, or the loss of it: the next one comes after the interval of
// JoinGroups and, if a broker has refused it, as much again. Metadata that a new connection has brought end that
// once (recorded).
func (p *librdkafka) joinRefused(r wire.Response) {
	m := &p.main
	if r.Err != wire.NetworkException {
		m.joinAfter = m.joinedAt.Add(2 * rdJoinInterval)
	}
	if m.reconnected {
		m.joinAfter, m.reconnected = 0, false
	}
	lost := false
	switch r.Err {
	case wire.MemberIDRequired:
		lost = p.Protocol != ""
		p.MemberID, m.joinAfter = r.Member, 0
	case wire.UnknownMemberID, wire.IllegalGeneration:
		lost = r.Err == wire.IllegalGeneration
		p.forget(wire.JoinGroup, r.Err)
	case wire.NotCoordinator, wire.CoordinatorNotAvailable, wire.NetworkException:
		p.queryForCoordinator()
	case wire.FencedInstanceID:
		p.fails(r.Err)
	case wire.InconsistentGroupProtocol, wire.InvalidSessionTimeout, wire.InvalidGroupID, wire.GroupMaxSizeReached,
		wire.UnsupportedVersion:
		p.Record(trace.Event{Kind: trace.PollThrew, Member: p.MemberID, Err: r.Err, Text: "JoinGroup failed"})
	}
	if p.Cooperative && lost {
		p.revokeAll(true, rdRefusal(wire.JoinGroup, r.Err))
		return
	}
	if r.Err == wire.MemberIDRequired { // which is no reason of its own
		p.joinsAnew()
		return
	}
	p.rejoin(rdRefusal(wire.JoinGroup, r.Err))
}

// rdRefusal is why a member joins again that was answered with an error.
func rdRefusal(api wire.API, err wire.Err) string {
	if err == wire.UnknownMemberID || err == wire.IllegalGeneration || err == wire.MemberIDRequired {
		return core.Encountered(api, err)
	}
	return "rebalance failed due to " + core.ExceptionName(err)
}

// sendAssignment runs the assignor over fresh metadata and sends everybody's assignment. Without a result the leader
// joins again.
// librdkafka: rd_kafka_cgrp_assignor_run.
func (p *librdkafka) sendAssignment() {
	p.RefreshNow()
	given, err := p.Assign(p.main.answer)
	if err != nil {
		p.rejoin("the assignor failed: " + err.Error())
		return
	}
	p.sendSync(given)
}

func (p *librdkafka) sendSync(given []wire.Assignment) {
	p.main.awaited = p.Send(core.CoordinatorConn, p.SyncRequest(given), p.Plan.Config.SessionTimeout+rdJoinSlack)
	p.becomes(rdWaitSync)
}

// syncAnswered handles a SyncGroup response. librdkafka: rd_kafka_cgrp_handle_SyncGroup_memberstate.
func (p *librdkafka) syncAnswered(sent core.PendingRequest, r wire.Response) {
	m := &p.main
	if m.awaited == sent.Ticket {
		m.awaited = 0
	}
	if m.join != rdWaitSync {
		return
	}
	switch r.Err {
	case wire.None:
		if given, _, err := assignors.DecodeAssignment(r.Body.(*wire.SyncGroupResponse).Assignment); err == nil {
			p.synced(given)
			return
		}
	case wire.NotCoordinator, wire.CoordinatorNotAvailable, wire.NetworkException:
		p.queryForCoordinator()
	case wire.FencedInstanceID:
		p.fails(r.Err)
	case wire.IllegalGeneration, wire.UnknownMemberID:
		p.forget(wire.SyncGroup, r.Err)
		if p.Cooperative {
			p.revokeAll(true, rdRefusal(wire.SyncGroup, r.Err))
			return
		}
	}
	p.rejoin(rdRefusal(wire.SyncGroup, r.Err))
}

// synced hands the assignment to the application. A cooperative one first has to give up what it does not get again;
// then it joins once more, so that somebody else gets that.
// librdkafka: rd_kafka_cgrp_handle_assignment, rd_kafka_cgrp_handle_assignment_cooperative.
func (p *librdkafka) synced(given []wire.TopicPartition) {
	m := &p.main
	m.sessionUntil, m.given = p.Now.Add(p.Plan.Config.SessionTimeout), true
	p.Memory.Given, p.Memory.Generation = given, p.Generation
	m.lost = false
	added := core.Without(given, p.Assigned)
	if revoked := core.Without(p.Assigned, given); len(revoked) > 0 {
		m.added, m.incurred = added, true
		p.offer(core.ListenerCall{Kind: core.Revoking, Partitions: revoked})
		return
	}
	p.offer(core.ListenerCall{Kind: core.Taking, Partitions: added})
}

// forget gives up what an error has made worthless: UNKNOWN_MEMBER_ID the member id, both the generation.
func (p *librdkafka) forget(where wire.API, err wire.Err) {
	e := trace.Event{Kind: trace.MembershipReset, Other: p.MemberID, Generation: p.Generation, Err: err, Text: where.String()}
	p.Generation = wire.NoGeneration
	if err == wire.UnknownMemberID {
		p.MemberID = ""
	}
	e.Member = p.MemberID
	p.Record(e)
}

// forgetMember gives up the member id alone, because the membership has ended by itself.
func (p *librdkafka) forgetMember(where string) {
	p.Record(trace.Event{Kind: trace.MembershipReset, Other: p.MemberID, Generation: p.Generation, Text: where})
	p.MemberID = ""
}

// rejoin makes JoinGroup due; a member that has nothing to join for leaves.
// librdkafka: rd_kafka_cgrp_rejoin.
func (p *librdkafka) rejoin(reason string) {
	p.needsJoin(reason)
	p.joinsAnew()
}

// needsJoin notes why the member joins again, if it does.
func (p *librdkafka) needsJoin(reason string) {
	if !p.main.terminating && !p.Subscription.None() {
		p.RequestRejoin(reason)
	}
}

// joinsAnew goes back to where JoinGroup is sent, or for a member that goes LeaveGroup.
func (p *librdkafka) joinsAnew() {
	p.leaveIfDue()
	p.becomes(rdJoinInit)
}

// leaveIfDue sends LeaveGroup if that was put off until everything is given up.
// librdkafka: rd_kafka_cgrp_leave_maybe.
func (p *librdkafka) leaveIfDue() {
	m := &p.main
	if !m.leaves {
		return
	}
	m.leaves = false
	why := core.LeavesUnsubscribed
	if m.terminating {
		why = core.LeavesClosing
	}
	p.sendLeave(why)
	p.forgetMember("LeaveGroup")
}

// sendLeave tells the coordinator that the member goes, if it can be reached; it is never sent again.
// librdkafka: rd_kafka_cgrp_leave.
func (p *librdkafka) sendLeave(why string) {
	if !p.reachable() || p.MemberID == "" {
		return
	}
	p.RecordLeave(why)
	p.main.leaving = p.Send(core.CoordinatorConn, p.LeaveRequest(why), rdLeaveTimeout)
}

// existing returns the topics of the subscription that the metadata have shown. Before there are any it believes in all.
func existing(p *core.Client) []string {
	if p.Metadata.Topics == nil || !p.Misses(p.Metadata.Topics) {
		return p.Subscription.Topics
	}
	var topics []string
	for _, name := range p.Subscription.Topics {
		if p.Metadata.Topics[name].Partitions > 0 {
			topics = append(topics, name)
		}
	}
	return topics
}

// terminated reports whether everything is given up and the coordinator has been told, as far as that goes.
// librdkafka: rd_kafka_cgrp_try_terminate.
func (p *librdkafka) terminated() bool {
	m := &p.main
	idle := m.join != rdWaitAssignCall && m.join != rdWaitUnassignCall && m.join != rdWaitUnassigned && m.join != rdWaitPartlyUnassigned
	return m.terminating && idle && m.leaving == 0 && len(m.commits) == 0
}

// beats reports whether the membership is in a state in which heartbeats are sent: none of a member that goes, or while a
// JoinGroup is outstanding that it does not wait for any more.
func (p *librdkafka) beats() bool {
	if p.main.terminating || p.Subscription.None() || p.main.awaited != 0 {
		return false
	}
	return p.main.join == rdSteady || p.main.join == rdWaitAssignCall || p.main.join == rdWaitUnassignCall
}

// heartbeatDue returns when the next heartbeat is due. The timer goes on in the states without.
func (p *librdkafka) heartbeatDue() clock.Time {
	if !p.beats() || !p.active() {
		return clock.Never
	}
	return p.main.heartbeatAt
}
