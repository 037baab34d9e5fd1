// Package kafkapython models the consumer of kafka-python.
package kafkapython

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
	"simulate/sim/trace"
)

// kafkaPython is the consumer of kafka-python: the application's thread, which calls poll() in a loop, and the event
// loop on a thread of its own. On the loop run, one at a time, the network, the heartbeat, the join, and what poll()
// asks of it with the rebalance listener; it goes on while the application is outside poll().
// kafka-python: kafka/coordinator/base.py, kafka/coordinator/consumer.py, kafka/net.
type kafkaPython struct {
	core.Client

	bootstrapped clock.Time // no lookup before it

	poll      pythonPoll
	loop      pythonLoop
	heartbeat pythonHeartbeat
	join      pythonJoin
	prepare   pythonPreparation
	commit    python.Commit
	closing   pythonClosing

	rejoinNeeded bool
	rejoining    bool // prepared: that is not repeated before the join has succeeded
	lookingUp    bool // a FindCoordinator is outstanding
}

func startKafkaPython(c core.Client) core.Process {
	p := &kafkaPython{Client: c, rejoinNeeded: true}
	p.Owner = p
	p.wait(core.WaitBoot, p.Now.Add(p.Env.Work.Draw(p.Plan.Boot)))
	return p
}

// pythonLoop is what occupies the event loop.
type pythonLoop struct {
	task  pythonTask
	until clock.Time
}

// pythonTask names it.
type pythonTask uint8

const (
	pythonIdle pythonTask = iota
	pythonBuildsJoin
	pythonBuildsSync
	pythonAssigns // the leader
	pythonListens // runs the rebalance listener
)

// occupy keeps the event loop busy. Whoever waits inside poll() waits for that then.
func (p *kafkaPython) occupy(task pythonTask, until clock.Time) {
	p.loop = pythonLoop{task, until}
	if !p.outside() {
		p.waitForLoop()
	}
}

// waitForLoop makes the application wait for what occupies the event loop.
func (p *kafkaPython) waitForLoop() {
	kinds := [...]core.WaitKind{pythonBuildsJoin: core.WaitRejoin, pythonBuildsSync: core.WaitRejoin, pythonAssigns: core.WaitAssign, pythonListens: core.WaitListener}
	p.wait(kinds[p.loop.task], p.loop.until)
}

// Step lets the loop and the application go on as far as they can at this instant.
func (p *kafkaPython) Step(now clock.Time) []core.Effect {
	p.Out = p.Out[:0]
	p.MakeUp(p, now)
	p.Now = now
	for p.poll.wait.Kind != core.WaitExited {
		switch {
		case p.outside() && p.Now >= p.poll.wait.Until:
			p.applicationWakes()
		case p.loop.task != pythonIdle && p.Now < p.loop.until:
			return p.Out
		case p.loop.task != pythonIdle:
			p.taskDone()
		case len(p.Inbox) > 0 || p.Now >= p.NextTimeout():
			p.PollNetwork()
			p.goOn()
		case p.Now >= p.heartbeatDue():
			p.heartbeatRound()
		case !p.outside() && p.Now >= p.poll.wait.Until:
			p.goOn()
		default:
			p.StrideUntil = p.strides()
			return p.Out
		}
	}
	return p.Out
}

// taskDone goes on after what occupied the event loop.
func (p *kafkaPython) taskDone() {
	task := p.loop.task
	p.loop = pythonLoop{}
	switch task {
	case pythonBuildsJoin:
		p.sendJoin()
	case pythonBuildsSync, pythonAssigns:
		p.sendSync()
	case pythonListens:
		if !p.listenerReturned() {
			return
		}
	}
	p.goOn()
}

// goOn lets the application go on that waits for the loop.
func (p *kafkaPython) goOn() {
	if p.loop.task == pythonIdle && !p.outside() && p.poll.wait.Kind != core.WaitExited {
		p.continuePoll()
	}
}

// Wake returns the instant of the next step that is due without any arrival, clock.Never when there is none.
func (p *kafkaPython) Wake() clock.Time {
	switch {
	case p.poll.wait.Kind == core.WaitExited:
		return clock.Never
	case p.StrideUntil != 0:
		return p.StrideUntil
	case p.loop.task == pythonIdle:
		return min(p.poll.wait.Until, p.NextTimeout(), p.heartbeatDue())
	case p.outside():
		return min(p.poll.wait.Until, p.loop.until)
	}
	return p.loop.until
}

// wait blocks the application's thread. Inside close() every wait for the network is one for that.
func (p *kafkaPython) wait(kind core.WaitKind, until clock.Time) {
	if p.closing.stage != core.NotClosing && core.ReadsNetwork(kind) {
		kind = core.WaitClose
	}
	since := p.Now
	if kind == p.poll.wait.Kind && core.ReadsNetwork(kind) {
		since = p.poll.wait.Since
	}
	p.poll.wait = core.Wait{Kind: kind, Since: since, Until: until}
}

// outside reports whether the application is outside poll() and close().
func (p *kafkaPython) outside() bool {
	switch p.poll.wait.Kind {
	case core.WaitBoot, core.WaitProcessing, core.WaitStall, core.WaitSubscription:
		return true
	}
	return false
}

// PollWait returns what the application's thread waits for.
func (p *kafkaPython) PollWait() core.Wait { return p.poll.wait }

// Aware reports whether the client knows that it has to rejoin, or is on its way.
func (p *kafkaPython) Aware() bool { return p.rejoinNeeded || p.join.Stage != core.NoJoin }

// Heartbeating reports whether heartbeats are sent, for which the event loop must be free.
func (p *kafkaPython) Heartbeating() bool {
	return p.heartbeat.enabled && p.State == core.Stable && p.loop.task == pythonIdle
}

// PollDeadline returns when max.poll.interval.ms makes the member leave: at the first heartbeat that is due after it.
func (p *kafkaPython) PollDeadline() clock.Time {
	if !p.Heartbeating() {
		return clock.Never
	}
	over := p.polledAt().Add(p.Plan.Config.MaxPollInterval)
	at := max(p.heartbeat.wakeAt, p.Now)
	if each := p.Plan.Config.HeartbeatInterval + python.WakeCost; at < over {
		at = at.Add((over.Sub(at) + each - 1) / each * each)
	}
	return at
}

func (p *kafkaPython) exit(reason trace.Reason) {
	p.wait(core.WaitExited, clock.Never)
	p.Exits(reason)
}
