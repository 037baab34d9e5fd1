package sarama

import (
	"slices"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// joinSync joins the group, after looking for an unknown coordinator. sarama: consumerGroup.joinSync.
func (p *sarama) joinSync() {
	if p.Coordinator < 0 {
		p.at(saramaFinds, core.WaitCoordinator, clock.Never)
		p.inquire(saramaConsumeCaller, wire.FindCoordinator)
		return
	}
	if p.MemberID == "" && !p.consume.warm {
		p.consume.warm = true
		if at := p.Started.Add(p.Plan.JoinNotBefore); at > p.Now {
			p.at(saramaCold, core.WaitRejoin, at)
			return
		}
	}
	p.sendJoin()
}

func (p *sarama) foundToJoin(ok bool) {
	if ok {
		p.joinSync()
		return
	}
	p.retryJoin(saramaOutOfBrokers)
}

func (p *sarama) sendJoin() {
	p.State = core.Preparing
	p.Subscription.Joined, p.Subscription.Sent = p.Subscription.Topics, true
	p.at(saramaJoins, core.WaitJoinResponse, clock.Never)
	p.call(saramaConsumeCaller, core.CoordinatorConn, p.JoinRequest())
}

// joinWasAnswered handles a JoinGroup response.
func (p *sarama) joinWasAnswered(r wire.Response) {
	switch r.Err {
	case wire.None:
		p.joined(r)
	case wire.MemberIDRequired:
		p.MemberID = r.Member
		p.sendJoin()
	default:
		p.joinErred(wire.JoinGroup, r.Err)
	}
}

// joinErred handles an error of JoinGroup or SyncGroup.
func (p *sarama) joinErred(api wire.API, err wire.Err) {
	switch err {
	case wire.UnknownMemberID, wire.IllegalGeneration:
		p.forget(api, err)
		if p.session.rejoining && len(p.Assigned) > 0 {
			p.joinFails(saramaError(err)) // what it holds is lost
			return
		}
		p.joinSync()
	case wire.NotCoordinator, wire.CoordinatorNotAvailable:
		p.ForgetCoordinator("error response " + err.String())
		p.retryJoin(saramaError(err))
	case wire.RebalanceInProgress, wire.CoordinatorLoadInProgress:
		p.retryJoin(saramaError(err))
	default:
		p.joinFails(saramaError(err))
	}
}

// forget gives up a member id that the coordinator does not know any more.
func (p *sarama) forget(api wire.API, err wire.Err) {
	p.noteMembership()
	p.RecordReset(api.String(), err, "")
	p.RequestRejoin(core.Encountered(api, err))
}

// retryJoin waits before it looks for the coordinator and joins again. sarama: consumerGroup.retryJoinSync.
func (p *sarama) retryJoin(f core.Failure) {
	if p.consume.retries <= 0 {
		p.joinFails(f)
		return
	}
	p.waitToJoin(f)
}

func (p *sarama) waitToJoin(f core.Failure) {
	p.at(saramaRetries, core.WaitBackoff, p.Now.Add(p.Plan.Config.JoinRetryBackoff))
	p.RequestRejoin("rebalance failed due to " + f.Exception)
}

// rejoin goes on after that wait, unless Consume() is to return at once.
func (p *sarama) rejoin() {
	if p.interrupted() {
		p.joinFails(core.Failure{})
		return
	}
	p.at(saramaFindsAgain, core.WaitCoordinator, clock.Never)
	p.inquire(saramaConsumeCaller, wire.FindCoordinator)
}

func (p *sarama) foundToRejoin(ok bool) {
	left := p.consume.retries
	p.consume.retries--
	switch {
	case ok:
		p.joinSync()
	case left <= 0:
		p.joinFails(saramaOutOfBrokers)
	default:
		p.waitToJoin(saramaOutOfBrokers)
	}
}

// joinFails ends the attempt to join: Consume() returns, after a cooperative member has given up what it held.
func (p *sarama) joinFails(f core.Failure) {
	p.consume.err = f
	if f != (core.Failure{}) {
		p.RequestRejoin("rebalance failed due to " + f.Exception)
	}
	if p.session.rejoining {
		p.session.rejoining = false
		p.beginRelease()
		return
	}
	p.consumeReturns()
}

// joined takes the membership in a generation. The leader asks for the metadata of all topics of the group.
// sarama: consumerGroup.balance.
func (p *sarama) joined(r wire.Response) {
	p.consume.answer = p.TakeGeneration(r)
	if !p.Leading {
		p.sendSync()
		return
	}
	p.at(saramaBalances, core.WaitCoordinator, clock.Never)
	p.inquire(saramaConsumeCaller, wire.Metadata)
}

func (p *sarama) balanced(ok bool) {
	if !ok {
		p.joinFails(saramaOutOfBrokers)
		return
	}
	p.at(saramaAssigns, core.WaitAssign, p.Work(saramaBalanceCost).Add(p.SlowsAssign()))
}

func (p *sarama) sendSync() {
	var given []wire.Assignment
	if p.Leading {
		var err error
		if given, err = p.Assign(p.consume.answer); err != nil {
			p.joinFails(core.Thrown(err))
			return
		}
	}
	p.at(saramaSyncs, core.WaitSyncResponse, clock.Never)
	p.call(saramaConsumeCaller, core.CoordinatorConn, p.SyncRequest(given))
}

// syncWasAnswered handles a SyncGroup response.
func (p *sarama) syncWasAnswered(r wire.Response) {
	if r.Err != wire.None {
		p.joinErred(wire.SyncGroup, r.Err)
		return
	}
	given, _, err := assignors.DecodeAssignment(r.Body.(*wire.SyncGroupResponse).Assignment)
	if err != nil {
		p.joinFails(core.Thrown(err))
		return
	}
	p.State, p.RejoinReason = core.Stable, ""
	p.Memory.Assigned(p.Protocol, given, p.Generation)
	if p.session.rejoining {
		p.reconcile(given)
		return
	}
	p.beginSession(given)
}

// found takes the coordinator that a broker has named. sarama: client.RefreshCoordinator.
func (p *sarama) found(broker int32) {
	if p.Coordinator == broker {
		return
	}
	p.TakeCoordinator(broker)
	if c := &p.Conns[core.CoordinatorConn]; c.State != core.Disconnected && c.Broker != broker {
		p.Disconnect(core.CoordinatorConn)
	}
}

// missCoordinator forgets a coordinator that the metadata do not list any more; its connection stays. One that cannot be
// reached is asked again and again. sarama: client.updateBroker.
func (p *sarama) missCoordinator(body any) {
	if m, ok := body.(*wire.MetadataResponse); ok && !slices.Contains(m.Brokers, p.Coordinator) {
		p.ForgetCoordinator("broker is not in the metadata")
	}
}
