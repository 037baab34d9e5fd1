package java

import (
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// joinFails ends the attempt to join. The poll thread decides what follows.
func (p *java) joinFails(f core.Failure) {
	p.join = core.JoinFuture{Stage: core.JoinFailed, Failure: f}
}

// retryJoin decides what follows a failed join. It reports whether the next attempt follows at once; it may
// also end the application.
// Kafka: AbstractCoordinator.joinGroupIfNeeded.
func (p *java) retryJoin() bool {
	f := p.join.Failure
	p.join = core.JoinFuture{}
	if f.Err != wire.MemberIDRequired {
		p.requestRejoin("rebalance failed due to " + f.Exception)
	}
	switch f.Then {
	case core.RejoinAtOnce:
		return true
	case core.RejoinLater:
		// The step returns, and poll() waits for the network: for retry.backoff.ms when nothing is in flight, not at
		// all when the connection to a wrong coordinator was just closed.
		wait := p.Plan.Config.RetryBackoff
		if f.Err == wire.NotCoordinator || f.Err == wire.CoordinatorNotAvailable {
			wait = selectorCost
		}
		p.waitInPoll(core.WaitCoordinator, p.Now.Add(wait))
	default:
		p.throws(f.Err, f.Exception)
	}
	return false
}

// throws lets an exception leave poll(), or subscribe(). It ends the application, unless that polls again after an exception
// that may pass.
func (p *java) throws(err wire.Err, exception string) {
	if p.IsEndedBy(err, exception) { // as the recorded applications do, it calls close()
		p.poll.closing.failed = true
		p.beginClose()
		return
	}
	p.poll.fatal = wire.None
	p.wait(core.WaitProcessing, p.Now.Add(p.Plan.PollAgain))
}

const noOffsetException = "NoOffsetForPartitionException"
