package java

import "simulate/sim/consumers/internal/core"

// membershipStep does what poll() does for the group: a member that has nothing to do in its group still
// looks for the coordinator first. It reports false when the poll thread waits for something else than
// records.
func (p *java) membershipStep() bool {
	if p.worker != nil && !p.worker.tick() || !p.ensureCoordinator() {
		return false
	}
	p.noticeChanges()
	return p.joinStep()
}

// joinStep advances the join as far as it goes without blocking. It reports whether the member is in its
// group.
// Kafka: AbstractCoordinator.joinGroupIfNeeded.
func (p *java) joinStep() bool {
	for p.rejoinNeeded || p.join.Stage != core.NoJoin {
		if p.Subscription.Pattern != nil && !p.Machine.MatchesLate {
			p.RefreshNow()
		}
		if !p.prepared() || !p.advanceJoin() {
			return false
		}
		p.noticeChanges() // that came while the join was under way
	}
	return true
}

// advanceJoin does what follows the stage of the join. It reports false when the poll thread has to wait.
func (p *java) advanceJoin() bool {
	switch p.join.Stage {
	case core.NoJoin:
		p.buildJoin()
	case core.JoinSent:
		p.waitInPoll(core.WaitJoinResponse, p.nextHeartbeat())
	case core.SyncSent:
		p.waitInPoll(core.WaitSyncResponse, p.nextHeartbeat())
	case core.JoinSucceeded:
		return p.completeJoin()
	case core.JoinFailed:
		return p.retryJoin()
	}
	return false
}

// built goes on when the poll thread has done what took it a moment: it begins the pre-join hook, or sends the
// request that it was building.
func (p *java) built() {
	if p.poll.hook.stage == hookNoticed {
		p.resumePoll()
		return
	}
	if p.join.Stage == core.NoJoin {
		if p.sendJoin(); p.join.Stage == core.JoinFailed {
			p.continuePoll()
			return
		}
		until := p.nextHeartbeat()
		if p.needsPrepare { // again: the membership was lost in the hook
			until = min(until, p.nextFetched(p.Now))
		}
		p.waitInPoll(core.WaitJoinResponse, until)
		return
	}
	if p.sendSync(); p.join.Stage == core.JoinFailed {
		p.continuePoll()
		return
	}
	p.waitInPoll(core.WaitSyncResponse, p.nextHeartbeat())
}
