package kafkapython

import (
	"time"

	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
	"simulate/sim/wire"
)

// Stall keeps the application from polling for d, from when the running poll() returns or, with atOnce, from now on;
// it adds to a stall that has begun.
func (p *kafkaPython) Stall(d time.Duration, atOnce bool) {
	if p.poll.wait.Kind == core.WaitStall {
		p.poll.wait.Until = p.poll.wait.Until.Add(d)
		return
	}
	p.Asked.Stall += d
	p.returnFromPoll(atOnce)
}

// Commit makes the application call commit_async() before it polls again.
func (p *kafkaPython) Commit() {
	p.Asked.Commit = true
	p.returnFromPoll(true)
}

// Subscribe makes the application subscribe to something else, or with the zero Subscription to nothing, before it
// polls again; with atOnce poll() returns now. From topics to a pattern, or back, the way is over the zero
// Subscription; else subscribe() raises.
func (p *kafkaPython) Subscribe(to core.Subscription, atOnce bool) {
	p.Asked.Subscribes = append(p.Asked.Subscribes, to)
	if p.poll.wait.Kind == core.WaitSubscription {
		p.poll.wait.Until = p.Now
		return
	}
	p.returnFromPoll(atOnce)
}

// EnforceRebalance does nothing: kafka-python has no enforceRebalance().
func (p *kafkaPython) EnforceRebalance(bool) {}

// Stop asks the application to end. It calls close() when the running poll() has returned and what that returned is
// handled.
func (p *kafkaPython) Stop(o core.CloseOptions) {
	p.Asked.Stop, p.Asked.Closing = true, o
	if p.poll.wait.Kind == core.WaitSubscription {
		p.poll.wait.Until = p.Now
	}
	p.cutLull()
}

// returnFromPoll ends the running poll(), if it is to be at once.
func (p *kafkaPython) returnFromPoll(atOnce bool) {
	if atOnce && core.ReadsNetwork(p.poll.wait.Kind) && p.closing.stage == core.NotClosing {
		p.heartbeat.polledAt, p.poll.lull = p.polledAt(), false
		p.poll.ends, p.poll.wait.Until = p.Now, p.Now
	}
	p.cutLull()
}

// obey carries out what the application was asked to do before it polls again. It reports false when subscribe()
// raises.
func (p *kafkaPython) obey() bool {
	asked := &p.Asked
	if asked.Commit {
		asked.Commit = false
		p.commitAsync()
	}
	for to, ok := p.NextSubscription(); ok; to, ok = p.NextSubscription() {
		if p.Subscription.Excludes(to) {
			p.throws(wire.None, python.Error("IllegalStateException"))
			return false
		}
		p.ChangeSubscription(to)
		p.asksForMetadata()
		if p.Subscription.None() {
			p.unsubscribed()
		}
	}
	return true
}

// unsubscribed commits, gives up what is assigned without a call of the listener, and leaves the group.
// kafka-python: KafkaConsumer.unsubscribe.
func (p *kafkaPython) unsubscribed() {
	p.commitAsync()
	if len(p.Assigned) > 0 {
		p.settle(core.ListenerCall{Kind: core.GivingUp, Losing: p.isLost(), Partitions: p.Assigned})
	}
	p.prepare = pythonPreparation{}
	p.sendLeave(core.LeavesUnsubscribed)
	p.reset(wire.LeaveGroup, wire.None, "")
	p.Subscription.Sent = false
}
