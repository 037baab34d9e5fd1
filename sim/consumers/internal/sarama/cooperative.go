package sarama

import (
	"slices"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// rejoinCooperative joins again within a session, which keeps its claims meanwhile and sends no heartbeats.
// sarama: consumerGroup.rejoinCooperative.
func (p *sarama) rejoinCooperative() {
	p.session.rejoin, p.session.rejoining = false, true
	p.consume.retries = saramaJoinRetries
	p.joinSync()
}

// reconcile gives up what the member holds and did not get again, waiting for the handlers, and takes what is new.
// sarama: consumerGroupSession.reconcileAssignment.
func (p *sarama) reconcile(given []wire.TopicPartition) {
	s := &p.session
	s.rejoining, s.reconciling = false, true
	s.added, s.revoked = core.Without(given, p.Assigned), core.Without(p.Assigned, given)
	p.consume.tries = saramaMetadataRetries
	if len(s.revoked) == 0 {
		p.adopt()
		return
	}
	s.revokeUntil = p.Now.Add(core.RebalanceTimeoutOf(&p.Plan.Config))
	p.beginRelease()
}

// revoke goes on when the claims that are given up have ended.
func (p *sarama) revoke() {
	p.RecordGivenUp(p.session.revoked, false)
	p.beginFlush()
}

// adopt takes what is new, after a look at its metadata.
func (p *sarama) adopt() {
	kept := core.Without(p.Assigned, p.session.revoked)
	if len(kept) == 0 {
		p.fetchEnds()
	}
	p.Hold(slices.Concat(kept, p.session.added))
	if len(p.session.added) == 0 {
		p.claimsManaged()
		return
	}
	p.at(saramaRefreshes, core.WaitCoordinator, clock.Never)
	p.inquire(saramaConsumeCaller, wire.Metadata)
}

// reconciled goes on with the session. A member that gave anything up joins again at once, so that somebody gets it.
func (p *sarama) reconciled() {
	s := &p.session
	again := len(s.revoked) > 0
	s.reconciling, s.revoked = false, nil
	if again && !s.over {
		p.RequestRejoin("need to revoke partitions and re-join")
		p.rejoinCooperative()
	}
}

// reconcileFails ends the session, and Consume() with an error.
func (p *sarama) reconcileFails(f core.Failure) {
	p.session.reconciling = false
	p.Hold(core.Without(p.Assigned, p.session.added)) // it has not got them yet
	p.consume.err = f
	p.cancel("rebalance failed due to " + f.Exception)
	p.beginRelease()
}
