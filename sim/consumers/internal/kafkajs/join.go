package kafkajs

import (
	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// rejoins begins a join because of an answer, with retries of its own.
func (p *kafkaJS) rejoins() {
	p.loop.joining = jsRetry{}
	p.joinAndSync()
}

// joinAndSync looks for the coordinator, joins and syncs. Until that has succeeded nothing is consumed.
// kafkajs: ConsumerGroup.joinAndSync.
func (p *kafkaJS) joinAndSync() {
	p.giveUp(false)
	p.await(jsRejoins, p.Now.Add(jsRejoinCost))
}

// joinFails tries again from the lookup on, or leaves the rest to the runner.
func (p *kafkaJS) joinFails(err wire.Err) {
	if p.loop.idOnly {
		p.MemberID, p.loop.idOnly = "", false
	}
	switch {
	case err == wire.UnknownMemberID:
		p.forgets(err, "JoinGroup")
	case !jsRebalancing(err) && err != wire.CoordinatorNotAvailable:
		p.throws(err)
		return
	}
	d, ok := p.again(&p.loop.joining)
	if !ok {
		p.crashes(err, jsNonRetriable, p.Plan.Config.RetryBackoff)
		return
	}
	p.RequestRejoin(core.FailedWith("joining", err))
	p.backsOff(jsLooksUp, d)
}

func (p *kafkaJS) lookedUp(r wire.Response) {
	if r.Err != wire.None {
		p.joinFails(r.Err)
		return
	}
	broker := r.Body.(*wire.FindCoordinatorResponse).Broker
	if c := &p.Conns[core.CoordinatorConn]; c.State != core.Disconnected && c.Broker != broker {
		p.Disconnect(core.CoordinatorConn)
	}
	p.TakeCoordinator(broker)
	p.Connect(core.CoordinatorConn)
	p.await(jsReaches, clock.Never)
}

func (p *kafkaJS) sendJoin() {
	p.first, p.State = true, core.Preparing
	p.RecordJoin()
	p.ask(core.CoordinatorConn, jsJoins, p.JoinRequest(), core.RebalanceTimeoutOf(&p.Plan.Config)+jsJoinGrace)
}

func (p *kafkaJS) joinAnswered(r wire.Response) {
	switch r.Err {
	case wire.None:
	case wire.MemberIDRequired:
		p.MemberID, p.loop.idOnly = r.Member, true
		p.RequestRejoin("need to re-join with the given member-id: " + string(r.Member))
		p.sendJoin()
		return
	default:
		p.joinFails(r.Err)
		return
	}
	p.loop.joined, p.loop.idOnly = p.TakeGeneration(r), false
	if !p.Leading {
		p.await(jsAssigns, p.Now.Add(jsFollowerCost))
		return
	}
	p.refreshMetadata()
	p.await(jsAssigns, p.Work(jsLeadCost).Add(p.SlowsAssign()))
}

func (p *kafkaJS) sendSync() {
	var given []wire.Assignment
	if p.Leading {
		var err error
		if given, err = p.Assign(p.loop.joined); err != nil {
			p.crashes(wire.UnknownServerError, jsNonRetriable, 0)
			return
		}
	}
	p.loop.joined = nil
	p.seen = p.seen[:0]
	for _, topic := range p.Subscription.Topics {
		p.seen = append(p.seen, p.Metadata.Topics[topic].Partitions)
	}
	p.ask(core.CoordinatorConn, jsSyncs, p.SyncRequest(given), 0)
}

// stale reports whether the metadata show other partitions than they did at the last SyncGroup.
func (p *kafkaJS) stale() bool {
	for i, topic := range p.Subscription.Topics {
		if p.Metadata.Topics[topic].Partitions != p.seen[i] {
			return true
		}
	}
	return false
}

// syncAnswered takes the assignment, without what the consumer does not subscribe to, and begins to consume.
func (p *kafkaJS) syncAnswered(r wire.Response) {
	if r.Err != wire.None {
		p.joinFails(r.Err)
		return
	}
	assigned, _, err := assignors.DecodeAssignment(r.Body.(*wire.SyncGroupResponse).Assignment)
	if err != nil {
		p.crashes(wire.UnknownServerError, jsNonRetriable, 0)
		return
	}
	wanted := p.Subscription.Wanted(assigned)
	p.State, p.running, p.suspended, p.RejoinReason = core.Stable, true, false, ""
	p.loop.outer = jsRetry{}
	p.Hold(nil) // whatever it held before, it begins where the group has committed
	p.Hold(wanted)
	p.RecordAssigned(wanted)
	p.fetch()
}

func (p *kafkaJS) sendLeave(reason string) {
	p.RecordLeave(reason)
	p.ask(core.CoordinatorConn, jsLeaves, p.LeaveRequest(reason), 0)
}

// leaves ends the consumer's membership when it is to stop. One that has never been in its group just ends.
// kafkajs: Runner.stop.
func (p *kafkaJS) leaves() {
	p.giveUp(false)
	if p.MemberID == "" || !p.running || p.Coordinator < 0 {
		p.stopped()
		return
	}
	p.sendLeave("")
}

func (p *kafkaJS) hasLeft() {
	p.MemberID, p.Generation, p.State = "", wire.NoGeneration, core.Unjoined
	p.Hold(nil)
	p.stopped()
}

// stopped ends the process, or runs the consumer with other topics.
func (p *kafkaJS) stopped() {
	p.running, p.suspended = false, false
	if p.Asked.Stop {
		p.await(jsStops, p.Now.Add(jsCloseCost))
		return
	}
	p.closing, p.RejoinReason = false, ""
	for to, ok := p.NextSubscription(); ok; to, ok = p.NextSubscription() {
		p.Metadata.Topics, p.Metadata.News = p.cluster, true
		p.ChangeSubscription(to)
	}
	if p.Subscription.None() {
		p.await(jsIdles, clock.Never)
		return
	}
	p.restarts()
}
