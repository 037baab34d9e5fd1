package java

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
)

// Calm reports whether the process does nothing but poll, commit and send heartbeats as long as nothing happens to it.
func (p *java) Calm() (core.Calm, bool) {
	wait := p.poll.wait.Kind
	if wait != core.WaitRecords && wait != core.WaitProcessing || !p.isAtRest() || !p.OnlyRoutineInFlight() {
		return core.Calm{}, false
	}
	c := &p.Plan.Config
	processing, bounded := p.Plan.Processing.Longest()
	poll := p.Plan.PollTimeout + core.PollCost + processing
	silence := c.HeartbeatInterval + selectorCost + heartbeatTick // outside poll() a heartbeat waits for a tick
	if !bounded || processing > c.HeartbeatInterval || poll >= c.MaxPollInterval || silence >= min(c.SessionTimeout, c.IdleTimeout) {
		return core.Calm{}, false // a batch, a poll, a session or an idle connection may be an event
	}
	calm := core.Calm{Cycle: max(poll, silence), Heartbeat: p.heartbeat.sendAt.Add(heartbeatTick)}
	if c.AutoCommit {
		calm.Cycle = max(calm.Cycle, c.AutoCommitInterval+poll)
		calm.Commits = c.AutoCommitInterval
	}
	return calm, true
}

// isAtRest reports whether the member of a stable group has nothing under way, and knows of nothing that is to come.
func (p *java) isAtRest() bool {
	return !p.Loaded() && p.State == core.Stable && !p.rejoinNeeded && p.join.Stage == core.NoJoin && !p.Asked.Any() && !p.closing() &&
		p.Coordinator >= 0 && p.Heartbeating() && p.heartbeat.failures == 0 && p.CutUntil <= p.Now &&
		p.Conns[core.NodeConn].State == core.Ready && p.Conns[core.CoordinatorConn].State == core.Ready &&
		len(p.Positions.Missing) == 0 && p.Metadata.Newer == nil && !p.Metadata.News && !p.MissesIn(p.Metadata.Topics) &&
		p.poll.fatal == 0 && !p.poll.noOffset && p.poll.throwsAt == clock.Never && !p.poll.unsubscribing &&
		!p.Subscription.None()
}

// FastForward does the routine up to an instant, at which it is not yet, as if each request were answered at once: what
// an answer brings is forgotten with the next one. It needs a process that waits for records, with nothing in flight.
func (p *java) FastForward(to clock.Time) (core.Forwarded, bool) {
	if p.poll.wait.Kind != core.WaitRecords || len(p.Outstanding) > 0 || len(p.Inbox) > 0 || p.Wake() >= to {
		return core.Forwarded{}, false
	}
	conn, before := &p.Conns[core.CoordinatorConn], p.Done
	used := conn.UsedAt
	if p.Plan.Processing.IsConstant() && p.Plan.Processing.A == 0 && p.HasPositions() {
		p.computeRoutine(to)
	} else {
		p.doRoutine(to)
	}
	p.due = p.nextStep()
	done := core.Forwarded{Heartbeats: p.Done.Heartbeats - before.Heartbeats, Session: p.Plan.Config.SessionTimeout}
	if conn.UsedAt != used {
		done.LastRequest = conn.UsedAt
	}
	return done, true
}

// doRoutine does it step by step.
func (p *java) doRoutine(to clock.Time) {
	p.Forwarding = true
	for p.nextStep() < to {
		p.Now = max(p.Now, p.nextStep())
		if core.ReadsNetwork(p.poll.wait.Kind) || !p.heartbeatTicks() {
			p.pollThreadWakes()
		}
	}
	p.Forwarding = false
}

// computeRoutine is doRoutine of an application that polls all the time: heartbeats, commits and polls then have nothing
// to do with one another.
func (p *java) computeRoutine(to clock.Time) {
	c, h := &p.Plan.Config, &p.heartbeat
	beats, sent := core.Cycles(&h.sendAt, c.HeartbeatInterval+selectorCost, to)
	if beats > 0 {
		h.sessionUntil = sent.Add(c.SessionTimeout)
	}
	var commits int64
	var committed clock.Time
	if c.AutoCommit {
		commits, committed = core.Cycles(&p.poll.autoCommitAt, c.AutoCommitInterval, to)
	}
	polls, returned := core.Cycles(&p.poll.ends, p.Plan.PollTimeout+core.PollCost, to)
	p.Done.Add(core.Routine{Heartbeats: beats, Commits: commits, Polls: polls})
	conn := &p.Conns[core.CoordinatorConn]
	conn.UsedAt = max(conn.UsedAt, sent, committed)
	if polls > 0 {
		p.Now = returned
		p.fetchesReturned()
	}
	p.Now = max(sent, committed, returned)
	p.polled(p.Now)
	p.waitInPoll(core.WaitRecords, p.nextDue())
}
