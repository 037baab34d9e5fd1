package kafkapython

import (
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
	"simulate/sim/wire"
)

// pythonPreparation is what poll() does before a join: commit, then give up what must not be held any more.
type pythonPreparation struct {
	stage pythonPrepareStage
	lost  bool // the membership was forgotten before it began
}

// pythonPrepareStage is how far it has come.
type pythonPrepareStage uint8

const (
	pythonNotPreparing pythonPrepareStage = iota
	pythonPrepareCommits
	pythonPrepareListens
)

// prepared does that once for a rebalance, however often its joins fail. It reports false while it waits; when the
// time of poll() is over it commits no longer, but goes on. Heartbeats end only behind it.
// kafka-python: ConsumerCoordinator._on_join_prepare_async.
func (p *kafkaPython) prepared() bool {
	if p.rejoining {
		return true
	}
	if p.prepare.stage == pythonNotPreparing {
		p.prepare = pythonPreparation{stage: pythonPrepareCommits, lost: p.isLost() && len(p.Assigned) > 0}
		p.commit = python.Commit{}
	}
	if p.prepare.stage == pythonPrepareCommits {
		if !p.prepare.lost && !p.commitSync() {
			return false
		}
		p.prepare.stage = pythonPrepareListens
		if given := p.unwanted(); len(given) > 0 && !p.callback(core.GivingUp, given) {
			return false
		}
	}
	p.prepare = pythonPreparation{}
	p.Leading, p.rejoining, p.heartbeat.enabled = false, true, false
	return true
}

// isLost reports whether what is assigned counts as lost. kafka-python: Generation.is_lost.
func (p *kafkaPython) isLost() bool { return p.Generation == wire.NoGeneration || p.MemberID == "" }

// unwanted returns what a member gives up before it rejoins: everything when it is eager or has lost its membership,
// else the partitions of topics that it does not subscribe to any more.
func (p *kafkaPython) unwanted() []wire.TopicPartition {
	if !p.Cooperative || p.prepare.lost {
		return p.Assigned
	}
	return p.NoLongerSubscribed()
}

// callback calls the listener on the event loop. It reports whether the call has returned already, and poll() goes on.
func (p *kafkaPython) callback(kind core.CallbackKind, partitions []wire.TopicPartition) bool {
	losing := kind == core.GivingUp && (p.prepare.lost || p.closing.stage != core.NotClosing && p.isLost())
	p.poll.listener = core.ListenerCall{Kind: kind, Losing: losing, Partitions: partitions}
	if d := p.BeginCall(&p.poll.listener); d > 0 {
		p.occupy(pythonListens, p.Now.Add(d))
		return false
	}
	return p.callbackReturned()
}

// listenerReturned goes on when a call that took time is over. It reports whether poll() goes on.
func (p *kafkaPython) listenerReturned() bool {
	revoked := p.poll.listener.Kind == core.Revoking
	if !p.callbackReturned() {
		return false
	}
	return !revoked || p.takeAssignment()
}

// callbackReturned does what follows the callback. It reports false when the callback has raised: poll() then raises
// too, after all of that; close() only notes it.
func (p *kafkaPython) callbackReturned() bool {
	call := p.poll.listener
	p.poll.listener = core.ListenerCall{}
	threw := p.ThrowsNow(call.Partitions)
	switch call.Kind {
	case core.Revoking:
		p.poll.thrown, threw = threw, false
	case core.Taking:
		threw, p.poll.thrown = threw || p.poll.thrown, false
	}
	since := p.poll.wait.Since
	p.settle(call)
	p.EndCall(call, since)
	if !threw || p.closing.stage != core.NotClosing {
		return true
	}
	p.prepare = pythonPreparation{}
	p.throws(wire.None, "KafkaError")
	return false
}

// settle applies a callback to what is held.
func (p *kafkaPython) settle(call core.ListenerCall) {
	if call.Kind == core.Taking {
		return
	}
	p.LetGo(call)
	if call.Kind == core.Revoking {
		p.requestRejoin("need to revoke partitions and re-join")
	}
}
