package java

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// closing is the running close().
type closing struct {
	stage  core.CloseStage
	until  clock.Time // when it gives up what it waits for
	failed bool       // it follows an exception from poll()
}

func (p *java) closing() bool { return p.poll.closing.stage != core.NotClosing }

// beginClose is the application's call of close().
func (p *java) beginClose() {
	p.poll.closing.stage = core.CloseCommits
	timeout := closeTimeout
	if t := p.Asked.Closing.Timeout; t != nil {
		timeout = *t
	}
	p.poll.closing.until = p.Now.Add(min(timeout, p.Plan.Config.RequestTimeout))
	if p.async != nil {
		p.async.close()
		return
	}
	p.poll.commit, p.poll.hook, p.poll.lookups = core.AwaitedCommit{}, preJoinHook{}, lookups{}
	p.continueClose()
}

func (p *java) continueClose() {
	c := &p.poll.closing
	if c.stage == core.CloseCommits && p.commitOnClose() {
		c.stage = core.CloseLeaves
		p.heartbeat.enabled = false
	}
	if c.stage == core.CloseLeaves && p.leaveOnClose() {
		c.stage = core.CloseDrains
	}
	if c.stage != core.CloseDrains {
		return
	}
	switch {
	case p.PendingOn(core.CoordinatorConn) >= 0 && p.Now < c.until:
		p.wait(core.WaitClose, c.until)
	case c.failed:
		p.exit(trace.Failed)
	default:
		p.exit(trace.Stopped)
	}
}

// commitOnClose makes the last commit, retrying within the time of close(). It reports whether that is
// over. An unknown coordinator is looked for as long.
// Kafka: ConsumerCoordinator.commitOffsetsSync.
func (p *java) commitOnClose() bool {
	commits := p.Plan.Config.AutoCommit || p.loop != nil && (p.Uncommitted() || p.poll.commit.State != core.CommitNone)
	idle := !commits || !p.HasPositions() || p.State != core.Stable || p.poll.fatal != wire.None
	return idle || p.retryCommit(core.WaitClose, p.poll.closing.until)
}

// retryCommit advances a synchronous commit. It reports whether that has ended or timed out.
func (p *java) retryCommit(wait core.WaitKind, until clock.Time) bool {
	commit, lookups := &p.poll.commit, &p.poll.lookups
	if commit.State == core.CommitDone || p.Now >= until {
		return true
	}
	if commit.State == core.CommitRetriable {
		commit.State = core.CommitNone
		p.sleepBeforeLookup()
	}
	if p.Now >= lookups.sleepUntil {
		switch {
		case p.coordinatorUnknown():
			p.lookUp()
		case commit.State == core.CommitNone:
			p.sendCommit()
		}
	}
	if p.Now < lookups.sleepUntil {
		until = min(until, lookups.sleepUntil)
	}
	p.wait(wait, min(until, p.nextHeartbeat()))
	return false
}

// leaveOnClose gives up what is assigned and leaves the group; Kafka Streams leaves only with LEAVE_GROUP. It reports false while the
// callback runs.
// Kafka: ConsumerCoordinator.onLeavePrepare, AbstractCoordinator.maybeLeaveGroup.
func (p *java) leaveOnClose() bool {
	if !p.Plan.Config.LeaveOnClose && (p.protocol == nil || !p.Profile.CloseOptions) {
		return true
	}
	if p.poll.hook.stage != hookDone && !p.giveUp(p.Assigned) {
		return false
	}
	if p.worker != nil && !p.worker.servicesStopped() {
		return false
	}
	if p.Plan.Config.LeaveOnClose || p.Asked.Closing.Operation == core.LeaveGroup {
		p.sendLeave(p.Asked.Closing.Operation, core.LeavesClosing)
	}
	p.State, p.Generation, p.MemberID = core.Unjoined, wire.NoGeneration, ""
	return true
}
