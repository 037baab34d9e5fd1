package kafkapython

import (
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// commitSync commits for as long as the running poll(), or close(), lasts. It reports whether that is over, with
// whatever result. kafka-python: ConsumerCoordinator._commit_offsets_sync_async.
func (p *kafkaPython) commitSync() bool {
	c := &p.commit
	if !p.Plan.Config.AutoCommit || !p.HasPositions() || c.State == core.CommitDone || p.Now >= p.poll.ends {
		return true
	}
	switch {
	case c.State == core.CommitSent:
		p.wait(core.WaitCommit, p.poll.ends)
		return false
	case p.Now < c.RetryAt:
		p.wait(core.WaitBackoff, min(c.RetryAt, p.poll.ends))
		return false
	case !p.coordinatorReady():
		return false
	case p.State != core.Stable:
		return true
	}
	c.AwaitedCommit = core.AwaitedCommit{State: core.CommitSent, Ticket: p.RequestCommit()}
	p.wait(core.WaitCommit, p.poll.ends)
	return false
}

// autoCommit commits in poll() once the interval has passed; nobody waits for the answer.
// kafka-python: ConsumerCoordinator._maybe_auto_commit_offsets_async.
func (p *kafkaPython) autoCommit() {
	if !p.Plan.Config.AutoCommit || p.Now < p.poll.autoCommitAt {
		return
	}
	p.poll.autoCommitAt = p.Now.Add(p.Plan.Config.AutoCommitInterval)
	p.commitAsync()
}

// commitAsync commits if there is anything to commit, and a membership to commit it under.
func (p *kafkaPython) commitAsync() {
	if p.HasPositions() && p.State == core.Stable && !p.coordinatorUnknown() {
		p.RequestCommit()
	}
}

// commitAnswered handles an OffsetCommit response, whatever has become of the membership that it was sent under.
// kafka-python: ConsumerCoordinator._handle_offset_commit_response.
func (p *kafkaPython) commitAnswered(sent core.PendingRequest, err wire.Err) {
	p.RecordAnswer(trace.CommitAnswered, sent.Member, err)
	awaited := p.commit.State == core.CommitSent && p.commit.Ticket == sent.Ticket
	fate := core.CommitDone
	switch err {
	case wire.CoordinatorLoadInProgress, wire.UnknownTopicOrPartition:
		fate = core.CommitRetriable
	case wire.NetworkException, wire.NotCoordinator, wire.CoordinatorNotAvailable, wire.RequestTimedOut:
		p.coordinatorDead("commit failed: " + err.String())
		fate = core.CommitRetriable
	case wire.RebalanceInProgress:
		p.requestRejoin("offset commit failed since group is already rebalancing")
	case wire.IllegalGeneration:
		p.reset(wire.OffsetCommit, err, p.MemberID)
	case wire.UnknownMemberID:
		p.reset(wire.OffsetCommit, err, "")
	case wire.FencedInstanceID:
		if !awaited {
			p.poll.fatal = err
			p.cutLull()
		}
	}
	if err != wire.None {
		p.CommitLost()
	}
	again := p.Now.Add(p.Plan.Config.RetryBackoff)
	switch {
	case awaited:
		p.commit.State, p.commit.RetryAt = fate, again
	case fate == core.CommitRetriable:
		p.poll.autoCommitAt = min(p.poll.autoCommitAt, again)
	}
}
