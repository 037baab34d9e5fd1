package java

import (
	"time"

	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Stall keeps the application from polling for d, beginning when the running poll() returns or what it
// returned last is processed; it adds to a stall that has begun. With atOnce it begins now even inside
// poll().
func (p *java) Stall(d time.Duration, atOnce bool) {
	p.Asked.Stall += d
	if p.poll.wait.Kind == core.WaitStall {
		p.poll.wait.Until = p.poll.wait.Until.Add(p.Asked.Stall)
		p.Asked.Stall = 0
		return
	}
	p.returnFromPoll(atOnce)
}

// Commit makes the application call commitAsync() before it calls poll() again: at once when it sits in
// poll(), which returns then. A member that is not in its group at that moment commits nothing.
func (p *java) Commit() {
	p.Asked.Commit = true
	p.returnFromPoll(true)
}

// Subscribe makes the application subscribe to something else, or with the zero Subscription to nothing, before
// it calls poll() again; with atOnce poll() returns now. Without a subscription the application does not poll.
// From topics to a pattern, or back, the way is over the zero Subscription; else subscribe() throws.
func (p *java) Subscribe(to core.Subscription, atOnce bool) {
	p.Asked.Subscribes = append(p.Asked.Subscribes, to)
	if p.poll.wait.Kind == core.WaitSubscription {
		p.poll.wait.Until = p.Now
		return
	}
	p.returnFromPoll(atOnce)
}

// EnforceRebalance makes the application call enforceRebalance() before it calls poll() again; with atOnce
// poll() returns now.
func (p *java) EnforceRebalance(atOnce bool) {
	p.Asked.Enforce = true
	p.returnFromPoll(atOnce)
}

// Stop asks the application to end: it wakes poll() up and calls close(). An application that is between
// two polls, or in a callback, notices when it calls poll() again.
func (p *java) Stop(o core.CloseOptions) {
	p.Asked.Stop, p.Asked.Closing = true, o
	switch k := p.poll.wait.Kind; {
	case k == core.WaitBackoff || k == core.WaitSubscription || core.ReadsNetwork(k) && !p.closing():
		p.poll.wait.Until = p.Now
	}
}

// returnFromPoll ends the running poll(), if it is to be at once.
func (p *java) returnFromPoll(atOnce bool) {
	if atOnce && core.ReadsNetwork(p.poll.wait.Kind) && !p.closing() {
		p.poll.ends = p.Now
		p.poll.wait.Until = p.Now
	}
}

// obey carries out what the application was asked to do before it polls again. It reports false when the poll
// thread has to wait for that.
func (p *java) obey() bool {
	asked := &p.Asked
	if asked.Commit {
		asked.Commit = false
		if p.canCommit() {
			p.RequestCommit()
		}
	}
	if asked.Enforce {
		asked.Enforce = false
		p.requestRejoin("rebalance enforced by user")
	}
	for to, ok := p.NextSubscription(); ok; to, ok = p.NextSubscription() {
		if p.Subscription.Excludes(to) {
			p.throws(wire.None, "IllegalStateException")
			return false
		}
		p.ChangeSubscription(to)
		p.asksForNewTopics()
		if p.Subscription.None() {
			p.poll.hook = preJoinHook{}
			if !p.unsubscribed() {
				return false
			}
		}
	}
	return true
}

// unsubscribed gives up what is assigned and leaves the group, without a commit. It reports false while the
// callback runs.
// Kafka: KafkaConsumer.unsubscribe, ConsumerCoordinator.onLeavePrepare.
func (p *java) unsubscribed() bool {
	if p.async != nil {
		return p.async.unsubscribe()
	}
	p.poll.unsubscribing = true
	if p.poll.hook.stage != hookDone && !p.giveUp(p.Assigned) {
		return false
	}
	p.poll.unsubscribing, p.poll.hook = false, preJoinHook{}
	p.sendLeave(core.LeaveByDefault, core.LeavesUnsubscribed)
	p.reset("LeaveGroup", wire.None, core.LeavingReason)
	p.Subscription.Sent = false
	return true
}
