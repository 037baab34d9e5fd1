package java

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/membership"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// poll() makes one pass when it is called and another every retry.backoff.ms while it waits for records. Each step of a
// reconciliation takes a pass: the start with its commit, onPartitionsRevoked, and onPartitionsAssigned. An application
// that always finds records therefore needs three calls of poll() to revoke a partition.

// resume continues the application thread inside the consumer. It reports false if the thread is elsewhere.
func (a *async) resume() bool {
	switch a.poll.wait.Kind {
	case core.WaitListener:
		if a.returned(a.poll.wait.Since) {
			a.afterCallback()
		}
	case core.WaitClose:
		a.continueClose()
	case core.WaitCommit:
		a.awaitCommit()
	case core.WaitRecords:
		if a.Asked.Stop || !a.pollReturns() {
			a.continuePoll()
			break
		}
		a.polled(max(a.heartbeat.polledAt, a.Now.Add(-a.Plan.Config.RetryBackoff)))
		a.betweenPolls()
	default:
		return false
	}
	return true
}

func (a *async) afterCallback() {
	switch {
	case a.closing():
		a.continueClose()
	case a.poll.unsubscribing:
		if a.unsubscribe() && a.obey() {
			a.callPoll()
		}
	default:
		a.passAt = a.Now
		a.endPass()
	}
}

// hasWork reports whether a pass would do more than reset the poll timer.
func (a *async) hasWork() bool {
	if a.session.Phase == membership.Refused {
		return !a.thrown || len(a.Assigned) > 0
	}
	_, committed := a.session.Committed()
	return a.session.NoOffset || a.Aware() && (committed || !a.Heartbeating())
}

func (a *async) nextWork() clock.Time {
	if !a.hasWork() {
		return clock.Never
	}
	at := core.FirstTick(a.batch.polledAt, a.Plan.Config.RetryBackoff, max(a.Now, a.passAt+1))
	if at.Add(core.PollCost) >= a.poll.ends {
		return clock.Never // poll() returns instead
	}
	return at
}

// nextPass returns when a waiting poll() next has something to do.
func (a *async) nextPass() clock.Time {
	at := min(a.nextWork(), a.NextMetadata())
	if a.Plan.Config.AutoCommit {
		at = min(at, a.poll.autoCommitAt)
	}
	return at
}

func (a *async) pass() {
	a.Refresh()
	if a.Now == a.batch.polledAt && a.hasWork() || a.Now == a.nextWork() {
		if a.passAt = a.Now; !a.work() {
			return
		}
	}
	a.autoCommit()
	a.endPass()
}

func (a *async) endPass() {
	a.awaitRecords()
	a.waitInPoll(core.WaitRecords, a.nextPass())
}

// work does one step. It reports false if the thread has left the pass, for a callback or with an exception.
func (a *async) work() bool {
	switch s := &a.session; {
	case s.Phase == membership.Refused && !a.thrown:
		a.thrown = true // the consumer stays unusable, even if the application polls again
		a.throws(s.Err, refusalException(s.Err))
		return false
	case s.Phase != membership.Active && len(a.Assigned) > 0:
		return a.call(s.Released())
	case s.Phase != membership.Active:
		s.Join(a.Now)
	case s.NoOffset:
		s.NoOffset = false
		a.throws(wire.None, noOffsetException)
		return false
	case a.stage == revokeNext:
		return a.call(s.Revoked())
	case a.stage == assignNext:
		return a.call(s.Added())
	default:
		a.beginReconciliation()
	}
	return true
}

func (a *async) beginReconciliation() {
	if a.stage = assignNext; a.session.Revokes() {
		a.stage = revokeNext
	}
	a.session.Begin()
	// With a broker-side regex it commits by topic ID, and treats UNKNOWN_TOPIC_ID as retriable (recorded).
	a.session.RetriesDeleted = a.session.ByRegex && a.Subscription.Pattern != nil
	if a.Plan.Config.AutoCommit || a.stage == revokeNext && a.Uncommitted() {
		a.session.CommitUntil(a.Now.Add(a.Plan.Config.MaxPollInterval))
		a.poll.autoCommitAt = a.Now.Add(a.Plan.Config.AutoCommitInterval)
	}
}

// call runs a callback. It reports whether that has already returned, without an exception.
func (a *async) call(call core.ListenerCall) bool {
	a.poll.listener = call
	if d := a.session.Call(&a.poll.listener); d > 0 {
		a.wait(core.WaitListener, a.Now.Add(d))
		return false
	}
	return a.returned(a.Now)
}

func (a *async) returned(since clock.Time) bool {
	s, call := &a.session, a.poll.listener
	threw := a.ThrowsNow(call.Partitions) && !a.closing() && !a.poll.unsubscribing
	if threw && call.Kind != core.GivingUp { // the reconciliation stays at this step
		a.EndCall(call, since)
		a.throws(wire.None, "KafkaException")
		return false
	}
	s.Return(call, since)
	switch {
	case a.closing() || a.poll.unsubscribing || s.Phase == membership.Refused:
	case s.Phase != membership.Active:
		if len(a.Assigned) == 0 {
			a.polled(a.Now)
			s.Join(a.Now)
		}
	case call.Kind == core.Revoking:
		a.stage = assignNext
	default:
		a.stage = reconciled
		s.Acknowledge(true)
	}
	if threw {
		a.throws(wire.None, "KafkaException")
	}
	return !threw
}

// awaitCommit blocks in a framework's commitSync().
func (a *async) awaitCommit() {
	if err, done := a.session.Committed(); done {
		a.sync.active, a.sync.err = false, err
		a.wait(core.WaitProcessing, a.Now)
	} else {
		a.wait(core.WaitCommit, clock.Never)
	}
}

// unsubscribe revokes everything and leaves, without a commit. It reports whether it is done.
func (a *async) unsubscribe() bool {
	a.poll.unsubscribing, a.stage = true, reconciled
	if len(a.Assigned) > 0 && !a.call(a.session.Released()) {
		return false
	}
	if a.poll.unsubscribing = false; a.Heartbeating() {
		a.session.Leave(core.LeaveByDefault, core.LeavesUnsubscribed)
	}
	return true
}

func (a *async) close() {
	a.stage = revokeNext
	if a.Plan.Config.AutoCommit || a.Uncommitted() {
		a.session.CommitUntil(a.poll.closing.until)
	}
	a.continueClose()
}

// continueClose waits for the commit, revokes everything, leaves, and waits for the response.
func (a *async) continueClose() {
	s, inTime := &a.session, a.Now < a.poll.closing.until
	if _, committed := s.Committed(); a.stage == revokeNext && (committed || !inTime) {
		if a.stage = leaveNext; !a.call(s.Released()) {
			return
		}
	}
	if a.stage == leaveNext {
		operation := a.Asked.Closing.Operation
		if operation == core.LeaveByDefault && !a.Plan.Config.LeaveOnClose {
			operation = core.RemainInGroup
		}
		if a.stage = exitNext; a.Heartbeating() {
			s.Leave(operation, core.LeavesClosing)
		}
	}
	switch {
	case inTime && (a.stage != exitNext || s.Leaving()):
		a.wait(core.WaitClose, a.poll.closing.until)
	case a.poll.closing.failed:
		a.exit(trace.Failed)
	default:
		a.exit(trace.Stopped)
	}
}
