package librdkafka

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/membership"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// consumer is librdkafka under group.protocol=consumer. Its application processes records as under the classic
// protocol, and callbacks still run inside poll().
//
// At max.poll.interval.ms it does not leave. It stops heartbeating, so a timer of the coordinator removes it, and it
// sends the leave at the next poll.
type consumer struct {
	*librdkafka
	session  membership.Session
	commitAt clock.Time
	timedOut bool
	thrown   bool       // poll() has reported the coordinator's refusal
	closeBy  clock.Time // when close() stops waiting; 0 before it
}

// As recorded with librdkafka 2.16.0.
var consumerRules = membership.Rules{Drift: 800 * time.Microsecond, TimeoutsEarly: true, RetriesOnTick: true, LookupInterval: rdQueryInterval}

func startConsumer(c core.Client) core.Process {
	p := &consumer{librdkafka: startLibrdkafka(c).(*librdkafka), commitAt: clock.Never}
	p.session = membership.New(&p.Client, &consumerRules, p.app.wait.Until)
	p.Owner, p.commitWith = &p.session, p.session.Commit
	p.main.join, p.main.since = rdSteady, p.app.wait.Until // fetching never stops for a rebalance
	if p.Plan.Config.AutoCommit && p.Loaded() {
		p.commitAt = p.main.since.Add(p.Plan.Config.AutoCommitInterval)
	}
	return p
}

// Step runs the main thread and the application.
func (p *consumer) Step(now clock.Time) []core.Effect {
	p.Out = p.Out[:0]
	p.MakeUp(p, now)
	p.Now = now
	p.Refresh()
	for p.app.wait.Kind != core.WaitExited {
		p.advance()
		p.cutWork()
		switch {
		case p.Now >= p.pollCheck():
			p.RecordPollTimeout(p.app.polledAt)
			p.session.Suspend(membership.Fenced)
			p.timedOut = true
		case p.session.Due():
			p.session.Run()
			p.awaitRecords()
		case p.Now >= p.commitAt:
			p.commitAt = p.Now.Add(p.Plan.Config.AutoCommitInterval)
			p.commitStored()
		case p.appReady():
			p.ReadOn()
		default:
			p.StrideUntil = p.stride()
			return p.Out
		}
	}
	return p.Out
}

func (p *consumer) Wake() clock.Time {
	switch {
	case p.app.wait.Kind == core.WaitExited:
		return clock.Never
	case p.StrideUntil != 0:
		return p.StrideUntil
	}
	return min(p.app.wait.Until, p.session.Next(), p.commitAt, p.pollCheck())
}

func (p *consumer) stride() clock.Time {
	c, until := &p.Plan.Config, min(p.session.Next(), p.commitAt)
	if c.AutoCommit && c.HeartbeatInterval < c.MaxPollInterval && until < p.pollCheck() && !p.Aware() && p.session.Quiet() &&
		len(p.Outstanding) == 0 && p.MayStride(p.app.wait.Kind, until, 1) {
		return until
	}
	return 0
}

// pollCheck returns when the main thread finds max.poll.interval.ms exceeded.
func (p *consumer) pollCheck() clock.Time {
	if p.inPoll() || !p.Heartbeating() {
		return clock.Never
	}
	return core.FirstTick(p.main.since, rdPollCheckInterval, p.app.polledAt.Add(p.Plan.Config.MaxPollInterval))
}

func (p *consumer) commitStored() {
	if p.Plan.Config.AutoCommit && p.toCommit() {
		p.session.Commit()
	}
}

// advance takes the next step of the membership, unless the application has a callback to serve.
func (p *consumer) advance() {
	s, wait := &p.session, p.app.wait.Kind
	leaving := p.closeBy != 0 || p.Subscription.None()
	switch {
	case p.app.offered.Kind != core.NoCallback || wait == core.WaitListener || wait == core.WaitBoot:
	case (leaving || !p.Heartbeating()) && len(p.Assigned) > 0:
		p.app.offered = s.Released()
	case p.timedOut && !p.inPoll():
	case p.timedOut:
		s.Leave(core.LeaveByDefault, core.LeavesUnpolled)
		p.timedOut = false
		p.advance()
	case p.closeBy != 0 && p.Heartbeating():
		s.Leave(core.LeaveByDefault, core.LeavesClosing)
	case leaving && p.Heartbeating():
		s.Leave(core.LeaveByDefault, core.LeavesUnsubscribed)
	case leaving || s.Phase == membership.Refused:
	case !p.Heartbeating():
		s.Join(p.Now)
	case s.Changed:
		s.Begin()
		if p.app.offered = s.Revoked(); len(p.app.offered.Partitions) > 0 {
			break
		}
		if p.app.offered = s.Added(); len(p.app.offered.Partitions) == 0 {
			p.app.offered = core.ListenerCall{}
			s.Acknowledge(false)
		}
	}
}

func (p *consumer) hasError() bool {
	return p.session.NoOffset || p.session.Phase == membership.Refused && !p.thrown
}

func (p *consumer) appReady() bool {
	switch offered := p.app.offered.Kind != core.NoCallback; {
	case p.Now >= p.app.wait.Until:
		return true
	case p.app.wait.Kind == core.WaitClose:
		return offered || !p.session.Leaving()
	default:
		return p.app.wait.Kind == core.WaitRecords && (offered || p.Asked.Stop || p.hasError())
	}
}

// ReadOn runs the application until it waits again.
func (p *consumer) ReadOn() {
	for to, ok := p.NextSubscription(); ok; to, ok = p.NextSubscription() {
		p.ChangeSubscription(to)
	}
	switch wait := p.app.wait; {
	case wait.Kind == core.WaitListener:
		p.returned(wait.Since)
	case !p.inPoll():
		if wait.Kind == core.WaitStall {
			p.RecordStallEnd(wait.Since)
		}
		if p.workDone(); p.Asked.Stall > 0 {
			p.stalls(p.Asked.Stall)
			break
		}
		p.obey()
		p.beginPoll()
	case p.app.offered.Kind != core.NoCallback:
		p.app.listener, p.app.offered = p.app.offered, core.ListenerCall{}
		p.appWaits(core.WaitListener, p.Now.Add(p.session.Call(&p.app.listener)))
	case wait.Kind == core.WaitClose && p.app.failed:
		p.exit(trace.Failed)
	case wait.Kind == core.WaitClose:
		p.exit(trace.Stopped)
	case p.Asked.Stop:
		p.close()
	case p.hasError():
		p.thrown, p.session.NoOffset = p.session.Phase == membership.Refused, false
		p.raise(p.session.Err)
	default:
		p.pollReturns()
	}
}

func (p *consumer) returned(since clock.Time) {
	s, call := &p.session, p.app.listener
	if call.Kind != core.Taking {
		p.commitStored()
	}
	s.Return(call, since)
	if call.Kind == core.Taking {
		s.Acknowledge(true)
	} else if call.Kind == core.Revoking && p.Heartbeating() {
		p.app.offered = s.Added()
	}
	switch threw := p.ThrowsNow(call.Partitions); {
	case p.closeBy != 0:
		p.close()
	case threw:
		p.raise(wire.None)
	default:
		p.beginPoll()
	}
}

func (p *consumer) raise(err wire.Err) {
	p.app.polledAt = p.Now
	if p.app.failed = p.IsEndedBy(err, "KafkaException"); p.app.failed {
		p.close()
	} else {
		p.appWaits(core.WaitProcessing, p.Now.Add(p.Plan.PollAgain))
	}
}

func (p *consumer) close() {
	p.closeBy = p.Now.Add(rdLeaveTimeout)
	p.appWaits(core.WaitClose, p.closeBy)
}

func (p *consumer) Aware() bool {
	return p.session.Changed || p.app.offered.Kind != core.NoCallback || p.app.wait.Kind == core.WaitListener || !p.Heartbeating()
}

func (p *consumer) PollWait() core.Wait            { return p.app.wait }
func (p *consumer) Heartbeating() bool             { return p.session.Phase == membership.Active }
func (p *consumer) PollDeadline() clock.Time       { return clock.Never }
func (p *consumer) Committing() (clock.Time, bool) { return 0, false }
func (p *consumer) EnforceRebalance(bool)          {}

// LoseFetch reports no effect: fetches do not share the connection on which the coordinator is looked up.
func (p *consumer) LoseFetch(clock.Time) (wire.Ticket, clock.Time, bool) { return 0, 0, false }

// TopicsChanged needs no metadata refresh, because the broker resolves the subscription.
func (p *consumer) TopicsChanged(now clock.Time, topics map[string]assignors.Topic) {
	p.Metadata.Learn(topics, now)
}
