package aiokafka

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// aioCoordination is the coroutine that keeps the member in its group. It does one thing at a time, and waits for each.
// aiokafka: GroupCoordinator.__coordination_routine.
type aioCoordination struct {
	stage        aioStage
	wait         core.Wait
	runs         bool // something that it may wait for has happened
	closing      bool
	prepared     bool // the commit and the listener before a join: not again before that has succeeded
	assigned     bool // it has had an assignment before
	idle         bool // it waits for the application to fetch again
	resubscribed bool // while it joined, whose result does not count then
	asked        bool // the process has asked for a member id before
	sleepUntil   clock.Time
	autoCommitAt clock.Time
	commit       python.Commit
	listener     core.ListenerCall
	answer       *wire.JoinGroupResponse
}

// aioStage is what the coordination is about.
type aioStage uint8

const (
	aioLooks   aioStage = iota // for what is to do next
	aioRests                   // there is nothing to do
	aioCommits                 // awaits a periodic commit
	aioErrs                    // an exception waits for the application to fetch it
	aioCloses                  // the last commit
	aioLeaves                  // awaits the answer to LeaveGroup

	// From here on it rejoins.

	aioPrepares // commits, and gives up what is assigned
	aioListens  // awaits the listener
	aioBuilds   // builds JoinGroup
	aioJoins    // awaits its answer
	aioAssigns  // builds SyncGroup, as leader with the assignment
	aioSyncs    // awaits its answer
)

// waits makes the coordination wait. It reports false, as advance does then.
func (p *aiokafka) waits(kind core.WaitKind, until clock.Time) bool {
	w := &p.coordination.wait
	since := p.Now
	if w.Kind == kind {
		since = w.Since
	}
	*w = core.Wait{Kind: kind, Since: since, Until: until}
	return false
}

// coordinate lets the coordination go on until it waits.
func (p *aiokafka) coordinate() {
	p.coordination.runs = false
	for p.application.wait.Kind != core.WaitExited && p.advance() {
	}
}

// advance does what follows. It reports false when the coordination has to wait.
func (p *aiokafka) advance() bool {
	c := &p.coordination
	switch c.stage {
	case aioLooks, aioRests:
		return p.looks()
	case aioErrs:
		if p.application.exception != "" && !c.closing {
			return p.waits(core.WaitRecords, clock.Never)
		}
		c.stage = aioLooks
		return true
	case aioCloses:
		return p.closes()
	case aioPrepares:
		return p.prepares()
	case aioListens:
		return p.Now >= c.wait.Until && p.listened()
	case aioBuilds:
		return p.Now >= c.wait.Until && p.sendJoin()
	case aioAssigns:
		return p.Now >= c.wait.Until && p.sendSync()
	}
	return false // an answer moves it on
}

// looks finds out what is to do next, and does it or waits for it.
func (p *aiokafka) looks() bool {
	c := &p.coordination
	c.stage = aioLooks
	switch {
	case p.Now < c.sleepUntil:
		return p.waits(core.WaitBackoff, c.sleepUntil)
	case c.closing:
		c.stage, c.commit = aioCloses, python.Commit{}
		return true
	case p.Subscription.None():
		return p.waits(core.WaitSubscription, clock.Never)
	case !p.coordinatorKnown():
		return p.waits(core.WaitCoordinator, p.lookup.retryAt)
	}
	c.idle, c.resubscribed = false, false
	if p.noticeChanges(); p.rejoinNeeded {
		c.stage, c.commit = aioPrepares, python.Commit{}
		return true
	}
	p.FetchPositions()
	if p.autoCommits() {
		c.stage = aioCommits
		return p.waits(core.WaitRecords, clock.Never)
	}
	c.stage = aioRests
	until := min(max(p.NextMetadata(), p.Now.Add(core.PollCost)), p.NextPositions())
	if p.Plan.Config.AutoCommit {
		until = min(until, c.autoCommitAt)
	}
	return p.waits(core.WaitRecords, until)
}

// noticeChanges lets a leader rejoin whose topics have other partitions than its assignment knew, and whoever
// subscribes by pattern when other topics match.
func (p *aiokafka) noticeChanges() {
	if p.Refresh(); p.rejoinNeeded {
		return
	}
	if reason := p.TakeNews(); reason != "" {
		p.requestRejoin(reason)
	}
}

// again lets the coordination begin anew after retry.backoff.ms.
func (p *aiokafka) again() {
	c := &p.coordination
	c.stage, c.sleepUntil, c.runs = aioLooks, p.Now.Add(p.Plan.Config.RetryBackoff), true
}

// fetchedAgain lets a coordination go on that has waited for the application to fetch; it looks for that every
// retry.backoff.ms.
func (p *aiokafka) fetchedAgain() {
	c := &p.coordination
	each := p.Plan.Config.RetryBackoff
	c.sleepUntil = c.wait.Since.Add((p.Now.Sub(c.wait.Since)/each + 1) * each)
	c.idle, c.runs = false, true
}

// pushError lets the application have an exception, and waits until it has.
// aiokafka: GroupCoordinator._push_error_to_user.
func (p *aiokafka) pushError(err wire.Err) {
	p.pushException(err, python.Error(core.ExceptionName(err)))
}

func (p *aiokafka) pushException(err wire.Err, exception string) {
	p.application.raises, p.application.exception = err, exception
	p.coordination.stage, p.coordination.runs = aioErrs, true
	p.returns(true)
}

// prepares commits and calls the listener once for a rebalance, then ends the heartbeats and joins, unless the
// application is idle. aiokafka: GroupCoordinator.ensure_active_group, _on_join_prepare.
func (p *aiokafka) prepares() bool {
	c := &p.coordination
	if !c.prepared {
		if !p.commitsAll() {
			return false
		}
		if c.prepared = true; len(p.Assigned) > 0 && !p.callback(core.GivingUp, p.Assigned) {
			return false
		}
	}
	p.heartbeat.runs, p.Leading = false, false
	if c.assigned && p.idles() {
		c.stage, c.idle = aioLooks, true
		p.waits(core.WaitRecords, clock.Never)
		return c.closing
	}
	if p.Subscription.Pattern != nil {
		p.RefreshNow()
	}
	p.buildJoin()
	return false
}

// callback calls the listener, which awaits something: the loop goes on. It reports whether the call has returned
// already.
func (p *aiokafka) callback(kind core.CallbackKind, partitions []wire.TopicPartition) bool {
	c := &p.coordination
	c.listener = core.ListenerCall{Kind: kind, Partitions: partitions}
	if d := p.BeginCall(&c.listener); d > 0 {
		c.stage = aioListens
		p.waits(core.WaitListener, p.Now.Add(d))
		return false
	}
	p.settle(c.listener)
	return true
}

// listened goes on when the listener has returned.
func (p *aiokafka) listened() bool {
	c := &p.coordination
	since := c.wait.Since
	p.settle(c.listener)
	p.EndCall(c.listener, since)
	if c.stage = aioPrepares; c.listener.Kind == core.Taking {
		p.inGroup()
	}
	return true
}

// settle applies a callback to what is held.
func (p *aiokafka) settle(call core.ListenerCall) {
	p.ThrowsNow(call.Partitions) // which is only logged
	if call.Kind == core.Taking {
		return
	}
	p.LetGo(call)
}

// closes makes the last commit, gives up what is assigned without a call of the listener, and leaves the group.
// aiokafka: GroupCoordinator.close.
func (p *aiokafka) closes() bool {
	if !p.commitsAll() {
		return false
	}
	p.heartbeat = aioHeartbeat{}
	if len(p.Assigned) > 0 {
		p.settle(core.ListenerCall{Kind: core.GivingUp, Partitions: p.Assigned})
	}
	p.coordination.stage = aioLeaves
	if p.sendLeave(core.LeavesClosing) {
		p.heartbeat.ticket = p.Tickets
		return p.waits(core.WaitClose, clock.Never)
	}
	p.exit()
	return false
}

func (p *aiokafka) exit() {
	p.await(core.WaitExited, clock.Never)
	if p.application.failed {
		p.Exits(trace.Failed)
		return
	}
	p.Exits(trace.Stopped)
}
