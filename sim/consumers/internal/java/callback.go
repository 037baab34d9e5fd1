package java

import (
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// callback calls the listener. It reports whether the call has returned already; if not, the poll thread
// waits in it.
func (p *java) callback(kind core.CallbackKind, partitions []wire.TopicPartition) bool {
	p.poll.listener = core.ListenerCall{Kind: kind, Losing: kind == core.GivingUp && p.membershipIsLost(), Partitions: partitions}
	if !p.Profile.OnJava() { // kafka-python 2.0 has no callback for lost partitions, and none in close()
		if p.poll.listener.Losing = false; p.closing() {
			return p.callbackReturned()
		}
	}
	if kind != core.Taking && p.loop != nil && !p.Plan.Config.AutoCommit && p.Uncommitted() && p.canCommit() {
		p.RequestCommit() // frameworks commit in onPartitionsRevoked
	}
	if d := p.BeginCall(&p.poll.listener); d > 0 {
		p.wait(core.WaitListener, p.Now.Add(d))
		return false
	}
	return p.callbackReturned()
}

// callbackReturned does what follows the callback. What was revoked counts as held until it returns. It reports
// false when the callback has thrown: poll() then throws too, after all of that; close() only notes it.
func (p *java) callbackReturned() bool {
	call := p.poll.listener
	p.poll.listener = core.ListenerCall{}
	threw := p.ThrowsNow(call.Partitions)
	switch call.Kind { // what onPartitionsRevoked throws in the post-join hook waits for onPartitionsAssigned
	case core.Revoking:
		p.poll.thrown, threw = threw, false
	case core.Taking:
		threw, p.poll.thrown = threw || p.poll.thrown, false
	}
	since := p.poll.wait.Since
	p.settle(call, threw)
	p.EndCall(call, since)
	if threw && !p.closing() {
		p.poll.unsubscribing = false
		p.throws(wire.None, "KafkaException")
		return false
	}
	return true
}

// settle applies a callback to what is held, and to the join that it belongs to. One that has thrown does not end
// its join: the next poll() calls the post-join hook again.
func (p *java) settle(call core.ListenerCall, threw bool) {
	switch call.Kind {
	case core.GivingUp, core.Revoking:
		p.LetGo(call)
		if call.Kind == core.GivingUp {
			p.poll.hook.stage = hookDone
			return
		}
		p.requestRejoin(rejoinsAfterRevoking)
	case core.Taking:
		if !threw {
			p.join = core.JoinFuture{}
			p.needsPrepare = true
		}
	}
}

const rejoinsAfterRevoking = "need to revoke partitions and re-join"
