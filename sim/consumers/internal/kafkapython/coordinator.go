package kafkapython

import (
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
	"simulate/sim/wire"
)

// Answered hands an answer to whoever sent the request. The loss of a connection says nothing about the coordinator
// unless the request was a heartbeat, a commit or an OffsetFetch. kafka-python: BaseCoordinator._failed_request.
func (p *kafkaPython) Answered(sent core.PendingRequest, r wire.Response) {
	switch sent.API {
	case wire.JoinGroup:
		p.joinAnswered(r)
	case wire.SyncGroup:
		p.syncAnswered(r)
	case wire.Heartbeat:
		p.heartbeatAnswered(sent, r.Err)
	case wire.OffsetCommit:
		p.commitAnswered(sent, core.CommitError(r))
	case wire.OffsetFetch:
		p.positionsAnswered(sent, r)
	case wire.FindCoordinator:
		p.coordinatorFound(r)
	case wire.LeaveGroup:
		p.leaveAnswered(sent)
	}
}

// coordinatorUnknown reports whether there is no coordinator to talk to. Asking counts: one whose connection could not
// be opened and must not be tried yet is forgotten. kafka-python: BaseCoordinator.coordinator.
func (p *kafkaPython) coordinatorUnknown() bool {
	if p.Coordinator >= 0 && p.Conns[core.CoordinatorConn].Unavailable(p.Now) {
		p.coordinatorDead("node disconnected")
	}
	return p.Coordinator < 0
}

// coordinatorDead forgets the coordinator; its connection stays.
func (p *kafkaPython) coordinatorDead(why string) {
	if p.ForgetCoordinator(why) {
		p.cutLull()
	}
}

// coordinatorReady reports whether the coordinator is known; if not it looks for it, for as long as poll() lasts.
// kafka-python: BaseCoordinator.ensure_coordinator_ready_async.
func (p *kafkaPython) coordinatorReady() bool {
	if !p.coordinatorUnknown() {
		p.poll.sleepUntil = 0
		return true
	}
	if sleeps := p.poll.sleepUntil; sleeps > 0 {
		if p.Now < sleeps {
			p.wait(core.WaitBackoff, sleeps)
			return false
		}
		p.poll.sleepUntil = 0
		if p.Now >= p.poll.ends {
			return false
		}
	}
	p.wait(core.WaitCoordinator, p.poll.ends)
	if p.Now < p.bootstrapped {
		p.poll.sleepUntil = p.bootstrapped
	} else if !p.findCoordinator() {
		p.poll.sleepUntil = p.Now.Add(p.Plan.Config.RetryBackoff)
	}
	if p.poll.sleepUntil > 0 {
		p.wait(core.WaitBackoff, p.poll.sleepUntil)
	}
	return false
}

// findCoordinator asks a broker who coordinates the group, unless that is under way. It reports false when there is no
// broker to ask, because the connection is in its back-off.
func (p *kafkaPython) findCoordinator() bool {
	if p.lookingUp {
		return true
	}
	if p.Conns[core.NodeConn].Unavailable(p.Now) {
		return false
	}
	p.lookingUp = true
	p.Send(core.NodeConn, p.FindRequest(), p.Plan.Config.RequestTimeout)
	return true
}

// coordinatorFound handles the answer. kafka-python: BaseCoordinator._handle_find_coordinator_response.
func (p *kafkaPython) coordinatorFound(r wire.Response) {
	p.lookingUp = false
	if r.Err != wire.None {
		if !core.MayPass(r.Err) {
			p.poll.fatal = r.Err
			p.cutLull()
		}
		p.heartbeatLookupFailed()
		if k := p.poll.wait.Kind; k == core.WaitCoordinator || k == core.WaitClose {
			p.poll.sleepUntil = p.Now.Add(p.Plan.Config.RetryBackoff)
		}
		return
	}
	found := r.Body.(*wire.FindCoordinatorResponse).Broker
	if c := &p.Conns[core.CoordinatorConn]; c.Broker != found {
		p.Disconnect(core.CoordinatorConn)
		c.Failed, c.Failures = false, 0 // the back-off is that of the connection to another broker
	}
	p.TakeCoordinator(found)
	p.Connect(core.CoordinatorConn)
	p.resetTimeouts()
	if h := &p.heartbeat; h.awaits == python.AwaitsLookup {
		h.awaits, h.wakeAt = python.AwaitsNothing, p.Now
	}
}

// reset forgets the generation, and keeps of the member id what is given: because of an error that was answered, or
// because the member has left. The next poll() starts over. kafka-python: BaseCoordinator.reset_generation.
func (p *kafkaPython) reset(where wire.API, err wire.Err, keeps wire.MemberID) {
	p.RecordReset(where.String(), err, keeps)
	p.requestRejoin(core.ReasonOfReset(where, err))
}

func (p *kafkaPython) requestRejoin(reason string) {
	p.rejoinNeeded = true
	p.Client.RequestRejoin(reason)
	p.looksAgain()
}

// sendLeave tells the coordinator that a dynamic member goes, but not why. It reports whether there is an answer to wait for.
// kafka-python: BaseCoordinator.maybe_leave_group_async.
func (p *kafkaPython) sendLeave(reason string) bool {
	if p.Who.Instance != "" || p.State == core.Unjoined || p.MemberID == "" || p.coordinatorUnknown() {
		return false
	}
	p.RecordLeave(reason)
	p.Send(core.CoordinatorConn, p.LeaveRequest(""), p.Plan.Config.RequestTimeout)
	return true
}

// positioned lets poll() fetch the committed offsets of what is newly assigned. It reports false while it waits.
// kafka-python: ConsumerCoordinator.fetch_committed_offsets_async.
func (p *kafkaPython) positioned() bool {
	positions := &p.Positions
	switch {
	case len(positions.Missing) == 0:
		return true
	case positions.Ticket == 0 && p.Now < positions.RetryAt:
		p.wait(core.WaitRecords, min(positions.RetryAt, p.poll.ends))
		return false
	case positions.Ticket == 0:
		positions.Ticket = p.Send(core.CoordinatorConn, p.PositionsRequest(), p.Plan.Config.RequestTimeout)
	}
	p.wait(core.WaitRecords, p.poll.ends)
	return false
}

// positionsAnswered handles an OffsetFetch response.
func (p *kafkaPython) positionsAnswered(sent core.PendingRequest, r wire.Response) {
	if p.Positions.Ticket != sent.Ticket {
		return
	}
	p.Positions.Ticket = 0
	switch r.Err {
	case wire.None:
		p.poll.fetchAt = p.Now
		if !p.TakeOffsets(r) {
			p.throws(wire.None, "NoOffsetForPartitionError")
		}
		return
	case wire.NetworkException, wire.NotCoordinator:
		p.coordinatorDead("OffsetFetch failed: " + r.Err.String())
	default:
		if !core.MayPass(r.Err) {
			p.poll.fatal = r.Err
		}
	}
	p.Positions.RetryAt = p.Now.Add(p.Plan.Config.RetryBackoff)
}
