package java

import (
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// canCommit reports whether there is anything to commit, and a membership to commit it under. Without
// positions a commit is empty and succeeds without a request; outside a stable membership it fails at once.
// Kafka: ConsumerCoordinator.sendOffsetCommitRequest.
func (p *java) canCommit() bool {
	return p.HasPositions() && p.State == core.Stable && p.Coordinator >= 0
}

// autoCommit commits in poll() once the interval has passed; nobody waits for the answer.
// Kafka: ConsumerCoordinator.maybeAutoCommitOffsetsAsync.
func (p *java) autoCommit() {
	if !p.Plan.Config.AutoCommit || p.Now < p.poll.autoCommitAt {
		return
	}
	p.poll.autoCommitAt = p.Now.Add(p.Plan.Config.AutoCommitInterval)
	if p.canCommit() {
		p.RequestCommit()
	}
}

// sendCommit sends a commit whose fate is waited for.
func (p *java) sendCommit() {
	p.poll.commit = core.AwaitedCommit{State: core.CommitSent, Ticket: p.RequestCommit()}
}

// commitAnswered handles an OffsetCommit response. Kafka: OffsetCommitResponseHandler.
func (p *java) commitAnswered(sent core.PendingRequest, err wire.Err) {
	p.RecordAnswer(trace.CommitAnswered, sent.Member, err)
	fate := core.CommitDone
	switch err {
	case wire.NetworkException, wire.CoordinatorLoadInProgress, wire.UnknownTopicOrPartition:
		fate = core.CommitRetriable
	case wire.NotCoordinator, wire.CoordinatorNotAvailable, wire.RequestTimedOut:
		p.coordinatorErred(err)
		fate = core.CommitRetriable
	case wire.RebalanceInProgress:
		p.requestRejoin("offset commit failed since group is already rebalancing")
	case wire.UnknownMemberID, wire.IllegalGeneration:
		if p.Unchanged(sent) || p.State != core.Preparing {
			p.resetOnError(wire.OffsetCommit, err)
		}
	case wire.FencedInstanceID:
		if p.Unchanged(sent) {
			p.poll.fatal = err
		}
	}
	if p.poll.commit.State == core.CommitSent && p.poll.commit.Ticket == sent.Ticket {
		p.poll.commit.State, p.sync.err = fate, err
	} else if fate == core.CommitRetriable {
		p.poll.autoCommitAt = p.Now.Add(p.Plan.Config.RetryBackoff)
	}
}
