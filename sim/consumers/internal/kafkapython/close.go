package kafkapython

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// pythonClosing is the running close().
type pythonClosing struct {
	stage   core.CloseStage
	timeout time.Duration // for its last commit, and again for the answer to LeaveGroup
	leaves  wire.Ticket   // of LeaveGroup, 0 when there is none to wait for
	until   clock.Time    // when it waits for that no longer
	failed  bool          // it follows an exception from poll()
}

// beginClose is the application's call of close().
// kafka-python: KafkaConsumer.close, ConsumerCoordinator.close.
func (p *kafkaPython) beginClose() {
	c := &p.closing
	c.stage, c.timeout = core.CloseCommits, p.Plan.Config.RequestTimeout
	if t := p.Asked.Closing.Timeout; t != nil {
		c.timeout = *t
	}
	p.poll.ends, p.poll.sleepUntil, p.poll.fetching = p.Now.Add(c.timeout), 0, false
	p.commit, p.prepare = python.Commit{}, pythonPreparation{}
	p.wait(core.WaitClose, p.poll.ends)
	p.continuePoll()
}

// continueClose goes on with close() as far as it goes without waiting: the last commit, the listener, LeaveGroup.
func (p *kafkaPython) continueClose() {
	c := &p.closing
	if c.stage == core.CloseCommits {
		if p.poll.fatal == wire.None && !p.commitSync() {
			return
		}
		c.stage = core.CloseLeaves
		if len(p.Assigned) > 0 && !p.callback(core.GivingUp, p.Assigned) {
			return
		}
	}
	if c.stage == core.CloseLeaves {
		c.stage, c.until = core.CloseDrains, p.Now.Add(c.timeout)
		p.heartbeat.enabled = false
		if p.sendLeave(core.LeavesClosing) {
			c.leaves = p.Tickets
		}
	}
	switch {
	case c.leaves > 0 && p.Now < c.until:
		p.wait(core.WaitClose, c.until)
	case c.failed:
		p.exit(trace.Failed)
	default:
		p.exit(trace.Stopped)
	}
}

// leaveAnswered ends what waits for the answer to LeaveGroup: close(), or the heartbeat that gave the membership up.
func (p *kafkaPython) leaveAnswered(sent core.PendingRequest) {
	if sent.Ticket == p.closing.leaves {
		p.closing.leaves = 0
	}
	if h := &p.heartbeat; h.awaits == python.AwaitsLeave {
		h.awaits, h.wakeAt = python.AwaitsNothing, p.Now
		p.reset(wire.LeaveGroup, wire.None, "")
	}
}
