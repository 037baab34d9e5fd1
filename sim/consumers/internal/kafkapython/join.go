package kafkapython

import (
	"simulate/internal/kafka"
	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
	"simulate/sim/wire"
)

// pythonJoin is the join task of the event loop: JoinGroup, then SyncGroup. It ends by itself; poll() takes what came
// of it only if it waits at that moment.
// kafka-python: BaseCoordinator._join_task, join_group_async, _do_join_and_sync_async.
type pythonJoin struct {
	core.JoinFuture
	awaited bool       // the running poll() waited when it ended
	retryAt clock.Time // end of the back-off after a failed one
	asked   bool       // the process has asked for a member id before
}

// inGroup lets poll() join if it has to. It reports whether the member is in its group.
// kafka-python: BaseCoordinator.ensure_active_group_async.
func (p *kafkaPython) inGroup() bool {
	if !p.poll.joined {
		p.noticeChanges()
		if p.rejoinNeeded && !p.joins() {
			return false
		}
	}
	p.heartbeat.polledAt = p.Now
	p.autoCommit()
	return true
}

// joins drives the join as far as it goes without waiting. It reports whether it has succeeded.
func (p *kafkaPython) joins() bool {
	switch j := &p.join; {
	case j.Stage == core.JoinSucceeded && j.awaited:
		return p.complete()
	case j.Stage == core.JoinFailed && j.awaited:
		return p.retries()
	case p.Now < j.retryAt:
		p.wait(core.WaitBackoff, min(j.retryAt, p.poll.ends))
	case j.Stage == core.JoinSent:
		p.wait(core.WaitJoinResponse, p.poll.ends)
	case j.Stage == core.SyncSent:
		p.wait(core.WaitSyncResponse, p.poll.ends)
	case p.prepared():
		p.buildJoin()
	}
	return false
}

// buildJoin begins the join task. The first JoinGroup of a process waits for what a cold start does first.
func (p *kafkaPython) buildJoin() {
	if p.join.Stage == core.JoinSucceeded || p.join.Stage == core.JoinFailed {
		p.requestRejoin(kafka.JoinDiscarded)
	}
	if p.Subscription.Pattern != nil {
		p.RefreshNow()
	}
	p.join.JoinFuture, p.join.retryAt = core.JoinFuture{}, 0
	at := p.Work(python.JoinCost)
	if p.MemberID == "" && !p.join.asked {
		at = max(p.Now, p.Started.Add(p.Plan.JoinNotBefore))
		p.join.asked = true
	}
	p.occupy(pythonBuildsJoin, at)
}

func (p *kafkaPython) sendJoin() {
	if p.coordinatorUnknown() {
		p.joinEnds(core.JoinFuture{Stage: core.JoinFailed, Failure: core.FailureOf(wire.CoordinatorNotAvailable)})
		return
	}
	p.State = core.Preparing
	p.Subscription.Joined, p.Subscription.Sent = p.Subscription.Topics, true
	p.RecordJoin()
	c := &p.Plan.Config
	p.Send(core.CoordinatorConn, p.JoinRequest(), max(c.RequestTimeout, c.MaxPollInterval+core.JoinGrace))
	p.join.JoinFuture = core.JoinFuture{Stage: core.JoinSent}
	if !p.outside() {
		p.wait(core.WaitJoinResponse, p.poll.ends)
	}
}

// joinEnds ends the join task.
func (p *kafkaPython) joinEnds(f core.JoinFuture) {
	p.join.JoinFuture = f
	switch p.poll.wait.Kind {
	case core.WaitJoinResponse, core.WaitSyncResponse, core.WaitRejoin, core.WaitAssign:
		p.join.awaited = true
	default:
		p.join.awaited = false
	}
}

// joinFails ends the join task with an error. kafka-python: errors.RetriableError.
func (p *kafkaPython) joinFails(err wire.Err) {
	f := core.FailureOf(err)
	if f.Then == core.ThrowIt && core.MayPass(err) {
		f.Then = core.RejoinLater
	}
	p.joinEnds(core.JoinFuture{Stage: core.JoinFailed, Failure: f})
}

// retries decides what follows a failed join that poll() has waited for.
func (p *kafkaPython) retries() bool {
	f := p.join.Failure
	p.join.JoinFuture = core.JoinFuture{}
	if f.Err != wire.MemberIDRequired {
		p.requestRejoin("rebalance failed due to " + python.Error(f.Exception))
	}
	switch f.Then {
	case core.RejoinAtOnce:
		return p.coordinatorReady() && p.joins()
	case core.RejoinLater:
		p.join.retryAt = p.Now.Add(p.Plan.Config.RetryBackoff)
		p.wait(core.WaitBackoff, min(p.join.retryAt, p.poll.ends))
	default:
		p.throws(f.Err, python.Error(f.Exception))
	}
	return false
}

// joinAnswered handles a JoinGroup response. kafka-python: BaseCoordinator._process_join_group_response.
func (p *kafkaPython) joinAnswered(r wire.Response) {
	switch r.Err {
	case wire.None:
		p.joined(r.Member, r.Generation, r.Body.(*wire.JoinGroupResponse))
		return
	case wire.MemberIDRequired:
		p.MemberID, p.Generation, p.State = r.Member, wire.NoGeneration, core.Unjoined
		p.requestRejoin("need to re-join with the given member-id: " + string(r.Member))
	case wire.UnknownMemberID:
		p.reset(wire.JoinGroup, r.Err, "")
	case wire.NotCoordinator, wire.CoordinatorNotAvailable:
		p.coordinatorDead("JoinGroup failed: " + r.Err.String())
	}
	p.joinFails(r.Err)
}

// joined takes the membership in a generation, and has SyncGroup built, whether or not the application polls.
func (p *kafkaPython) joined(id wire.MemberID, generation wire.Generation, answer *wire.JoinGroupResponse) {
	if p.State != core.Preparing {
		p.joinEnds(core.JoinFuture{Stage: core.JoinFailed, Failure: core.Failure{Exception: "UnjoinedGroupException", Then: core.RejoinLater}})
		return
	}
	p.MemberID, p.Generation, p.Protocol = id, generation, answer.Protocol
	p.Leading = answer.Leader == id
	p.join.JoinFuture = core.JoinFuture{Stage: core.JoinAnswered, Answer: answer}
	if !p.Leading {
		p.occupy(pythonBuildsSync, p.Work(python.FollowerCost))
		return
	}
	p.occupy(pythonAssigns, p.Work(python.LeadCost).Add(p.BeginBlockingAssign()))
}

// sendSync sends SyncGroup; an exception of the leader's assignor ends the join.
func (p *kafkaPython) sendSync() {
	p.EndBlockingAssign()
	var given []wire.Assignment
	if p.Leading {
		var err error
		if given, err = p.Assign(p.join.Answer); err != nil {
			p.joinEnds(core.JoinFuture{Stage: core.JoinFailed, Failure: core.Thrown(err)})
			return
		}
		p.asksForMetadata()
	}
	p.join.JoinFuture = core.JoinFuture{Stage: core.SyncSent}
	p.Send(core.CoordinatorConn, p.SyncRequest(given), p.Plan.Config.RequestTimeout)
	if !p.outside() {
		p.wait(core.WaitSyncResponse, p.poll.ends)
	}
}

// syncAnswered handles a SyncGroup response. kafka-python: BaseCoordinator._process_sync_group_response.
func (p *kafkaPython) syncAnswered(r wire.Response) {
	if r.Err == wire.None {
		p.synced(r.Body.(*wire.SyncGroupResponse))
		return
	}
	switch r.Err {
	case wire.IllegalGeneration:
		p.reset(wire.SyncGroup, r.Err, p.MemberID)
	case wire.UnknownMemberID:
		p.reset(wire.SyncGroup, r.Err, "")
	case wire.NotCoordinator, wire.CoordinatorNotAvailable:
		p.coordinatorDead("SyncGroup failed: " + r.Err.String())
	}
	p.joinFails(r.Err)
}

// synced ends the join task with an assignment.
func (p *kafkaPython) synced(answer *wire.SyncGroupResponse) {
	if answer.Protocol != "" && p.Protocol != "" && answer.Protocol != p.Protocol {
		p.joinFails(wire.InconsistentGroupProtocol)
		return
	}
	assigned, _, err := assignors.DecodeAssignment(answer.Assignment)
	if err != nil {
		p.joinEnds(core.JoinFuture{Stage: core.JoinFailed, Failure: core.Thrown(err)})
		return
	}
	p.joinEnds(core.JoinFuture{Stage: core.JoinSucceeded, Assignment: assigned, Generation: p.Generation})
	if p.State != core.Preparing { // unsubscribe() returns behind this answer: the poll() after it comes too late
		p.join.awaited = false
	}
}

// complete takes the assignment of a join that poll() has waited for. It reports false while the listener runs.
// kafka-python: ConsumerCoordinator._on_join_complete_async.
func (p *kafkaPython) complete() bool {
	given := p.join.Assignment
	p.rejoining, p.rejoinNeeded, p.RejoinReason, p.State = false, false, "", core.Stable
	p.poll.joined = true
	p.enableHeartbeat()
	for _, tp := range given {
		if !p.Subscription.Wants(tp.Topic) {
			p.join.JoinFuture = core.JoinFuture{}
			p.requestRejoin("received assignment does not match the current subscription")
			return true
		}
	}
	if revoked := core.Without(p.Assigned, given); len(revoked) > 0 && !p.callback(core.Revoking, revoked) {
		return false
	}
	return p.takeAssignment()
}

// takeAssignment is the rest of that.
func (p *kafkaPython) takeAssignment() bool {
	given := p.join.Assignment
	added := core.Without(given, p.Assigned)
	p.Memory.Assigned(p.Protocol, given, p.join.Generation)
	p.poll.autoCommitAt = p.Now.Add(p.Plan.Config.AutoCommitInterval)
	p.join.JoinFuture = core.JoinFuture{}
	p.Hold(given)
	return p.callback(core.Taking, added)
}
