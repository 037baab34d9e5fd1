package java

import (
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// buildJoin lets the poll thread build a JoinGroup. The first one of a process waits for what a cold JVM does
// first. Joining again with the id that was just handed out takes no time later, and then a share of that.
func (p *java) buildJoin() {
	at := p.Work(joinCost)
	if p.poll.idGiven {
		at, p.poll.idGiven = p.Now.Add(p.poll.warm.coldness/coldShare), false
		p.poll.warm.coldness = 0
	}
	if p.MemberID == "" && !p.poll.warm.joined {
		at = max(p.Now, p.Started.Add(p.Plan.JoinNotBefore))
		p.poll.warm.joined, p.poll.warm.coldness = true, at.Sub(p.Now)
	}
	p.wait(core.WaitRejoin, at)
}

// sendJoin sends a JoinGroup. The client waits for it longer than for other requests.
// Kafka: AbstractCoordinator.sendJoinGroupRequest.
func (p *java) sendJoin() {
	p.State = core.Preparing
	if p.Machine.BeatsIfStable {
		p.heartbeat.enabled = false
	}
	if p.coordinatorUnknown() {
		p.joinFails(core.FailureOf(wire.CoordinatorNotAvailable))
		return
	}
	p.Subscription.Joined, p.Subscription.Sent = p.Subscription.Topics, true
	p.RecordJoin()
	if p.protocol != nil {
		p.UserData = p.protocol.subscribe()
	}
	c := &p.Plan.Config
	timeout := max(c.RequestTimeout, c.MaxPollInterval+core.JoinGrace)
	if p.Machine.BlockingJoin {
		timeout = c.RequestTimeout
	}
	p.Send(core.CoordinatorConn, p.JoinRequest(), timeout)
	p.join = core.JoinFuture{Stage: core.JoinSent}
}

// joinWasAnswered handles a JoinGroup response. Kafka: JoinGroupResponseHandler.
func (p *java) joinWasAnswered(sent core.PendingRequest, r wire.Response) {
	switch r.Err {
	case wire.None:
		p.joined(r)
		return
	case wire.MemberIDRequired:
		p.MemberID, p.Generation, p.poll.idGiven = r.Member, wire.NoGeneration, true
		p.requestRejoin("need to re-join with the given member-id: " + string(r.Member))
	case wire.UnknownMemberID:
		if p.Unchanged(sent) {
			p.resetOnError(wire.JoinGroup, r.Err)
		}
	case wire.NotCoordinator, wire.CoordinatorNotAvailable:
		p.coordinatorErred(r.Err)
	case wire.NetworkException, wire.CoordinatorLoadInProgress, wire.RebalanceInProgress, wire.FencedInstanceID,
		wire.InconsistentGroupProtocol, wire.InvalidSessionTimeout, wire.InvalidGroupID,
		wire.GroupMaxSizeReached, wire.UnsupportedVersion:
	default:
		p.joinFails(core.Unexpected(r.Err))
		return
	}
	p.joinFails(core.FailureOf(r.Err))
}

// joined takes the membership in a generation, unless it was given up while the JoinGroup was outstanding.
func (p *java) joined(r wire.Response) {
	if p.State != core.Preparing {
		p.joinFails(core.Failure{Exception: "UnjoinedGroupException", Then: core.RejoinLater})
		return
	}
	answer := p.TakeGeneration(r)
	if !p.Machine.BeatsIfStable {
		p.enableHeartbeat()
	}
	p.join = core.JoinFuture{Stage: core.JoinAnswered, Answer: answer}
}
