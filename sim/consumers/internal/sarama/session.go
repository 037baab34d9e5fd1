package sarama

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// saramaSession is the session that runs: from SyncGroup until Consume() returns, or for a cooperative member over
// many generations. sarama: consumerGroupSession.
type saramaSession struct {
	over  bool                  // its context is cancelled
	added []wire.TopicPartition // what SyncGroup gave, and the member had not
	watch clock.Time            // the leader's next look at the number of partitions; clock.Never of others

	released clock.Time // when its claims were last told to end

	// Of a cooperative one.

	rejoin      bool                  // a rebalance was signalled
	rejoining   bool                  // it joins again, and heartbeats wait for that
	reconciling bool                  // it gives up and takes partitions after that
	revoked     []wire.TopicPartition // what it gives up then
	revokeUntil clock.Time            // until when their handlers have to return
}

// beginSession starts the goroutines of a session, and asks for the offsets of its claims.
// sarama: newConsumerGroupSession.
func (p *sarama) beginSession(given []wire.TopicPartition) {
	p.session = saramaSession{added: given, watch: clock.Never}
	p.Hold(given)
	p.heartBegins()
	p.offsetsBegin()
	p.consume.tries = saramaMetadataRetries
	p.manageClaims()
}

// manageClaims asks for the committed offsets of new claims, from a coordinator that it looks for once in a session.
// sarama: offsetManager.fetchInitialOffset.
func (p *sarama) manageClaims() {
	if len(p.session.added) == 0 {
		p.claimsManaged()
		return
	}
	if p.offsets.knows {
		p.fetchOffsets()
		return
	}
	p.at(saramaManages, core.WaitCoordinator, clock.Never)
	p.inquire(saramaConsumeCaller, wire.FindCoordinator)
}

func (p *sarama) fetchOffsets() {
	if !p.offsets.knows {
		p.offsetsFetched(wire.Response{Err: wire.NetworkException})
		return
	}
	p.at(saramaInitializes, core.WaitCommit, clock.Never)
	p.call(saramaConsumeCaller, core.CoordinatorConn, p.PositionsRequest())
}

// offsetsFetched handles an OffsetFetch response. What may pass is tried again, three times.
func (p *sarama) offsetsFetched(r wire.Response) {
	wait := p.Now
	switch r.Err {
	case wire.None:
		p.TakeOffsets(r)
		p.claimsManaged()
		return
	case wire.NetworkException:
		p.offsets.knows = false
	case wire.NotCoordinator, wire.CoordinatorNotAvailable:
		p.offsets.knows = false
		wait = p.Now.Add(p.Plan.Config.RetryBackoff)
	case wire.CoordinatorLoadInProgress, wire.UnstableOffsetCommit:
		wait = p.Now.Add(p.Plan.Config.RetryBackoff)
	default:
		p.consume.tries = 0
	}
	if p.consume.tries > 0 {
		p.consume.tries--
		p.at(saramaInitializes, core.WaitBackoff, wait)
		return
	}
	if p.session.reconciling {
		p.reconcileFails(saramaError(r.Err))
		return
	}
	p.consume.err = saramaError(r.Err)
	p.RequestRejoin("rebalance failed due to " + p.consume.err.Exception)
	p.beginQuieting()
}

func (p *sarama) claimsManaged() {
	p.RecordAssigned(p.session.added)
	if p.session.reconciling || !p.callsListener(saramaSetsUp, "Setup", core.Taking) {
		p.setUp()
	}
}

// setUp starts the claims when Setup() has returned without an error.
func (p *sarama) setUp() {
	if !p.session.reconciling && p.listenerReturned("Setup") {
		p.consume.err = core.Failure{Exception: "Setup"}
		p.RequestRejoin("rebalance failed due to Setup")
		p.beginRelease()
		return
	}
	if len(p.Assigned) > 0 {
		p.fetchBegins()
	}
	p.session.watch = clock.Never
	if p.Leading {
		p.session.watch = p.Now
	}
	p.at(saramaInSession, core.WaitRecords, clock.Never)
	if p.session.reconciling {
		p.reconciled()
	}
}

// sessionEnds ends a session that is over, and lets a cooperative one take part in a rebalance. It reports whether
// anything was to be done.
func (p *sarama) sessionEnds() bool {
	s := &p.session
	switch {
	case s.over:
		p.beginRelease()
	case p.interrupted():
		if !p.Asked.Stop {
			p.RequestRejoin("the application cancelled Consume()")
		}
		p.beginRelease()
	case s.rejoin:
		p.rejoinCooperative()
	case p.Now >= s.watch:
		p.lookForPartitions()
	default:
		return false
	}
	return true
}

// interrupted reports whether the application wants Consume() to return: it closes the consumer, or cancels the
// context to consume something else.
func (p *sarama) interrupted() bool {
	return p.Asked.Stop || p.Asked.Enforce || len(p.Asked.Subscribes) > 0
}

// lookForPartitions lets the leader compare the numbers of partitions with those that it assigned.
// sarama: consumerGroup.loopCheckPartitionNumbers.
func (p *sarama) lookForPartitions() {
	p.Refresh()
	if p.PartitionsChanged() {
		p.session.watch = clock.Never
		p.triggerRebalance("partitions were added to a subscribed topic")
		return
	}
	p.session.watch = p.Now.Add(p.Plan.Config.MetadataMaxAge)
}

// triggerRebalance ends the session of an eager member, and makes a cooperative one join again.
// sarama: consumerGroupSession.triggerRebalance.
func (p *sarama) triggerRebalance(reason string) {
	if p.Cooperative {
		if !p.session.rejoin {
			p.session.rejoin = true
			p.RequestRejoin(reason)
		}
		return
	}
	p.cancel(reason)
}

// cancel ends the session.
func (p *sarama) cancel(reason string) {
	if !p.session.over {
		p.session.over = true
		p.RequestRejoin(reason)
	}
}

// beginRelease waits until the claims have ended: the handlers have returned, and so has the Fetch in flight.
// sarama: consumerGroupSession.release.
func (p *sarama) beginRelease() {
	p.session.over = p.session.over || !p.session.reconciling
	p.session.watch = clock.Never
	p.session.released = p.Now
	p.at(saramaReleases, core.WaitRejoin, clock.Never)
}

// release goes on when that is so. It reports whether it did.
func (p *sarama) release() bool {
	if p.session.reconciling && p.Now >= p.session.revokeUntil {
		p.reconcileFails(core.Failure{Exception: "ErrRebalanceTimedOut"})
		return true
	}
	if p.Now < p.claimsEnd() {
		return false
	}
	if !p.session.reconciling {
		p.fetch.claims, p.fetch.yields = false, clock.Never
	}
	if p.handlersBusy() {
		return false
	}
	if p.session.reconciling {
		p.revoke()
		return true
	}
	p.fetchEnds()
	if !p.callsListener(saramaCleansUp, "Cleanup", core.GivingUp) {
		p.cleanedUp()
	}
	return true
}

// cleanedUp goes on when Cleanup() has returned: with the last commit.
func (p *sarama) cleanedUp() {
	if p.listenerReturned("Cleanup") {
		p.consume.err = core.Failure{Exception: "Cleanup"}
	}
	if len(p.Assigned) > 0 {
		p.RecordGivenUp(p.Assigned, false)
	}
	p.beginFlush()
}

// beginQuieting ends the heartbeats, and waits until the one in flight is answered.
func (p *sarama) beginQuieting() {
	p.Hold(nil)
	p.offsetsEnd()
	p.heart.dying = true
	p.at(saramaQuiets, core.WaitRejoin, clock.Never)
}

func (p *sarama) quiet() bool {
	if p.heart.running {
		return false
	}
	p.consumeReturns()
	return true
}
