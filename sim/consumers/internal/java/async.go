package java

import (
	"cmp"
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/membership"
	"simulate/sim/wire"
)

// async is the consumer under group.protocol=consumer. A network thread sends all requests, and the application thread
// runs the callbacks. It replaces the inside of poll(), commitSync(), unsubscribe() and close(); the application around
// them is the same as under the classic protocol.
//
// Kafka: AsyncKafkaConsumer.
type async struct {
	*java
	stage   asyncStage
	passAt  clock.Time // of the last pass of poll() that had work to do
	thrown  bool       // poll() has thrown the coordinator's refusal
	session membership.Session
}

// asyncStage is what a reconciliation, or close(), does next.
type asyncStage uint8

const (
	reconciled asyncStage = iota
	revokeNext            // once the commit has ended
	assignNext
	leaveNext
	exitNext
)

// The drift is the median of the recordings of kafka-clients 4.4.0.
var asyncRules = membership.Rules{Drift: 400 * time.Microsecond}

func newAsync(p *java) *async {
	a := &async{java: p, session: membership.New(&p.Client, &asyncRules, p.poll.wait.Until.Add(bootstrapCost))}
	a.session.ByRegex, a.session.Positioned = p.Plan.BrokerRegex, a.positioned
	p.async, p.Owner = a, &a.session
	return a
}

func startAsync(c core.Client) core.Process { return newAsync(newJava(c)) }

// asyncSpring is a Spring listener container on that consumer.
type asyncSpring struct {
	*async
	container *spring
}

func startAsyncSpring(c core.Client) core.Process {
	container := startSpring(c).(*spring)
	return &asyncSpring{newAsync(container.java), container}
}

func (s *asyncSpring) Stop(o core.CloseOptions)     { s.container.Stop(o) }
func (s *asyncSpring) FailRecords(until clock.Time) { s.container.FailRecords(until) }
func (s *asyncSpring) FlushCommits() bool           { return s.container.FlushCommits() }
func (s *asyncSpring) PollWait() core.Wait          { return s.container.PollWait() }

// Step runs both threads.
func (a *async) Step(now clock.Time) []core.Effect {
	a.Out = a.Out[:0]
	a.catchUp(now)
	a.Now = now
	for a.poll.wait.Kind != core.WaitExited {
		a.rejoinNeeded = a.Aware()
		if a.loopStepped() {
			break
		}
		switch next, deadline := a.session.Next(), a.PollDeadline(); {
		case a.Now >= deadline:
			a.pollTimedOut()
		case len(a.Inbox) > 0 || a.Now >= next:
			a.session.Run()
			a.networkRan()
		case a.Now >= a.poll.wait.Until:
			a.pollThreadWakes()
		default:
			a.due = min(a.poll.wait.Until, next, deadline)
			if a.loop != nil && a.Loaded() && a.loop.quietUntil() > a.Now {
				a.due = min(a.due, a.loop.quietUntil()) // coalesced commits are flushed then
			}
			a.StrideUntil = a.stride()
			return a.Out
		}
	}
	return a.Out
}

// PollDeadline returns when the network thread notices a poll timeout: it looks when a heartbeat is due.
func (a *async) PollDeadline() clock.Time {
	if !a.Heartbeating() || a.poll.wait.Kind == core.WaitRecords || a.closing() || a.Coordinator < 0 || a.StrideUntil != 0 {
		return clock.Never
	}
	next := a.session.HeartbeatAt()
	core.Cycles(&next, a.session.Period(), a.heartbeat.pollUntil)
	return next
}

func (a *async) pollTimedOut() {
	a.RecordPollTimeout(a.heartbeat.polledAt)
	a.session.Leave(core.LeaveByDefault, core.LeavesUnpolled)
	a.networkRan()
}

// networkRan does what needs no application thread, and wakes that thread if it waits for the network.
func (a *async) networkRan() {
	s := &a.session
	switch {
	case a.closing() || a.poll.unsubscribing:
	case s.Phase != membership.Active:
		a.stage = reconciled
		if s.Phase == membership.Fenced && len(a.Assigned) == 0 && a.poll.wait.Kind != core.WaitListener {
			s.Join(a.Now)
		}
	case !s.Changed || a.stage != reconciled:
	case s.Reverted():
		s.Begin()
		s.Acknowledge(true)
	case !a.Plan.Config.AutoCommit && !s.Revokes():
		a.beginReconciliation()
	}
	switch w := &a.poll.wait; {
	case a.Now >= w.Until:
	case w.Kind == core.WaitRecords:
		a.awaitRecords()
		a.waitInPoll(core.WaitRecords, a.nextPass())
	case w.Kind == core.WaitCommit || w.Kind == core.WaitClose:
		w.Until = a.Now
	}
}

func (a *async) positioned() {
	a.poll.fetchAt = a.Now
	if a.commitsFirstPositions() {
		a.RequestCommit()
	}
}

// Aware reports whether the member has to reconcile or join.
func (a *async) Aware() bool { return a.session.Changed || a.stage != reconciled || !a.Heartbeating() }

func (a *async) Heartbeating() bool             { return a.session.Phase == membership.Active }
func (a *async) Committing() (clock.Time, bool) { return a.session.Committing() }

// EnforceRebalance does nothing: the consumer only logs that the protocol does not support it.
func (a *async) EnforceRebalance(bool) {}

// TopicsChanged waits for a metadata refresh only if the client matches a pattern itself.
func (a *async) TopicsChanged(now clock.Time, topics map[string]assignors.Topic) {
	if a.Subscription.Pattern != nil && !a.session.ByRegex {
		a.java.TopicsChanged(now, topics)
	} else {
		a.Metadata.Learn(topics, now)
	}
}

var refusals = map[wire.Err]string{
	wire.UnreleasedInstanceID:     "UnreleasedInstanceIdException",
	wire.UnsupportedAssignor:      "UnsupportedAssignorException",
	wire.GroupIDNotFound:          "GroupIdNotFoundException",
	wire.InvalidRegularExpression: "InvalidRegularExpression",
	wire.UnknownServerError:       "UnknownServerException",
}

func refusalException(err wire.Err) string { return cmp.Or(refusals[err], core.ExceptionName(err)) }

func (a *async) atRest() bool {
	return a.stage == reconciled && a.session.Quiet() && !a.Asked.Any() && !a.closing() && a.poll.throwsAt == clock.Never
}

func (a *async) stride() clock.Time {
	if !a.Loaded() || !a.atRest() || !a.fetching() || len(a.Outstanding) > 0 || a.loop == nil && !a.Plan.Config.AutoCommit {
		return 0
	}
	commits := a.poll.autoCommitAt
	if a.loop != nil {
		commits = a.loop.quietUntil()
	}
	if until := min(a.session.Next(), commits); a.MayStride(a.poll.wait.Kind, until, a.Plan.Config.MaxPollRecords) {
		return until
	}
	return 0
}

// Calm reports whether only heartbeats, polls and commits are to come.
func (a *async) Calm() (core.Calm, bool) {
	c, wait := &a.Plan.Config, a.poll.wait.Kind
	processing, bounded := a.Plan.Processing.Longest()
	poll := a.Plan.PollTimeout + core.PollCost + processing
	if wait != core.WaitRecords && wait != core.WaitProcessing || a.Loaded() || !a.atRest() || !a.OnlyRoutineInFlight() || a.CutUntil > a.Now ||
		!bounded || processing > c.HeartbeatInterval || poll >= c.MaxPollInterval || c.Spring.IdleBetweenPolls > 0 ||
		a.session.Period() >= min(c.SessionTimeout, c.IdleTimeout) || a.poll.wait.Until >= a.heartbeat.pollUntil {
		return core.Calm{}, false
	}
	calm := core.Calm{Cycle: max(poll, a.session.Period()), Heartbeat: a.session.HeartbeatAt()}
	if c.AutoCommit {
		calm.Cycle, calm.Commits = max(calm.Cycle, c.AutoCommitInterval+poll), c.AutoCommitInterval
	}
	return calm, true
}

// FastForward skips the routine. The two threads do not affect each other meanwhile.
func (a *async) FastForward(to clock.Time) (core.Forwarded, bool) {
	if a.poll.wait.Kind != core.WaitRecords || len(a.Outstanding) > 0 || len(a.Inbox) > 0 || a.Wake() >= to {
		return core.Forwarded{}, false
	}
	if a.Plan.Processing.IsConstant() && a.Plan.Processing.A == 0 {
		a.skipIdlePolls(to)
	}
	for a.Forwarding = true; a.poll.wait.Until < to; a.pollThreadWakes() {
		a.Now = a.poll.wait.Until
	}
	a.Forwarding = false
	done := a.session.FastForward(to)
	a.due = min(a.poll.wait.Until, a.session.Next())
	return done, true
}

// skipIdlePolls moves to the start of the last poll() before the given time.
func (a *async) skipIdlePolls(to clock.Time) {
	polls, began := core.Cycles(&a.poll.ends, a.Plan.PollTimeout+core.PollCost, to)
	if polls == 0 {
		return
	}
	a.Done.Polls += polls
	if c := &a.Plan.Config; c.AutoCommit {
		if commits, _ := core.Cycles(&a.poll.autoCommitAt, c.AutoCommitInterval, began); a.HasPositions() {
			a.Done.Commits += commits
		}
	}
	a.Now, a.batch.polledAt = began, began
	a.fetchesReturned()
	a.polled(began)
	a.waitInPoll(core.WaitRecords, a.nextPass())
}
