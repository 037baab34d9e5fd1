package java

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// stride returns the instant until which polls alone need no steps of their own; the zero Time when they do.
func (p *java) stride() clock.Time {
	if !p.Loaded() || !p.justConsumes() {
		return 0
	}
	h, c := &p.heartbeat, &p.Conns[core.CoordinatorConn]
	commits := p.poll.autoCommitAt
	if p.loop != nil {
		commits = p.loop.quietUntil()
	}
	until := min(h.sendAt, h.sessionUntil, h.pollUntil, commits, c.UsedAt.Add(p.Plan.Config.IdleTimeout))
	if !p.MayStride(p.poll.wait.Kind, until, p.Plan.Config.MaxPollRecords) {
		return 0
	}
	return until
}

// justConsumes reports whether nothing is under way but polls that return records.
func (p *java) justConsumes() bool {
	return p.State == core.Stable && !p.rejoinNeeded && p.join.Stage == core.NoJoin && !p.closing() && p.Coordinator >= 0 &&
		p.Heartbeating() && (p.Plan.Config.AutoCommit || p.loop != nil) && p.fetching() && len(p.Positions.Missing) == 0 &&
		len(p.Outstanding) == 0 && len(p.Inbox) == 0 && p.Metadata.Newer == nil &&
		p.poll.fatal == wire.None && !p.poll.noOffset
}

// catchUp makes the polls before an instant that were left out. What has reached the sockets meanwhile comes after them.
// They are no news, but for records that a member which is out of the group by now has had meanwhile.
func (p *java) catchUp(to clock.Time) {
	if p.StrideUntil == 0 {
		return
	}
	inbox := p.Inbox
	p.Inbox = nil
	plain := to <= p.StrideUntil && p.pollsPlainly()
	p.StrideUntil, p.Stepped = 0, to
	var before lull
	search := cycleSearch{next: p.Done.Polls + firstSnapshot}
	period := p.arrivalPeriod()
	for p.poll.wait.Until < to {
		p.Now = p.poll.wait.Until
		if plain {
			p.plainPollWakes()
		} else {
			p.pollThreadWakes()
		}
		if period > 0 && p.loop == nil && p.skipCycles(&search, period, to) {
			period = 0
		}
		if now := (lull{p.Now, p.poll.fetchAt, p.Done.Polls, p.Done.Commits, p.batch.rounds}); period > 0 && p.lulled() {
			switch passed := now.at.Sub(before.at); {
			case before.at > 0 && passed < period:
				continue
			case before.at > 0 && passed == period && now.fetchAt.Sub(before.fetchAt) == period:
				p.skip(before, period, 1, to.Sub(p.Now)/period)
				period = 0
			}
			before = now
		}
	}
	p.Inbox, p.Stepped = inbox, 0
}

// pollsPlainly reports whether the polls of a stride involve no framework, and nothing has interrupted them.
func (p *java) pollsPlainly() bool {
	return p.loop == nil && p.async == nil && p.worker == nil && !p.Asked.Any() && p.justConsumes() && !p.Metadata.News &&
		p.poll.throwsAt == clock.Never && p.Conns[core.CoordinatorConn].State == core.Ready && !p.Subscription.None()
}

// plainPollWakes is pollThreadWakes without the network and membership steps, which have nothing to do in a stride.
func (p *java) plainPollWakes() {
	if p.poll.wait.Kind == core.WaitRecords {
		if !p.pollReturns() {
			p.continuePoll()
			return
		}
		if p.fetchesReturned(); p.handles(p.takeRecords()) {
			return
		}
	}
	p.enterPoll()
	p.polled(p.Now)
	p.poll.records = p.NextRecord().Add(core.PollCost)
	p.wait(core.WaitRecords, min(p.nextHeartbeat(), p.poll.autoCommitAt, p.poll.records, p.poll.ends))
}

// lull is an instant at which a member has handled everything and calls poll(). Where records arrive in even periods and
// take the same time, all that follows on one is determined: if there is another one exactly a period later, every
// period goes like the one between.
type lull struct {
	at, fetchAt     clock.Time
	polls           int64 // so far
	commits, rounds int64
}

func (p *java) lulled() bool {
	return p.poll.wait.Kind == core.WaitRecords && p.heartbeat.polledAt == p.Now && p.NextRecord() > p.Now
}

// arrivalPeriod returns the time in which each partition that the member reads gets one record, 0 if there is none or
// what the application does with them is drawn.
func (p *java) arrivalPeriod() time.Duration {
	if !p.Plan.Processing.IsConstant() || !p.Plan.PerRecord.IsConstant() {
		return 0
	}
	var common time.Duration
	for i := range p.Positions.Load.Logs {
		period, ok := p.Positions.Load.Logs[i].Period()
		if !ok || common > 0 && period != common {
			return 0
		}
		common = period
	}
	return common
}

// skip lets n periods pass that go like the one since an instant. In each, so many records arrive per partition.
func (p *java) skip(since lull, period time.Duration, records int64, n time.Duration) {
	by := n * period
	p.Done.Polls += int64(n) * (p.Done.Polls - since.polls)
	p.Done.Commits += int64(n) * (p.Done.Commits - since.commits)
	p.batch.rounds += int64(n) * (p.batch.rounds - since.rounds)
	for _, at := range []*clock.Time{
		&p.Now, &p.poll.wait.Since, &p.poll.ends, &p.poll.records, &p.poll.fetchAt,
		&p.heartbeat.polledAt, &p.heartbeat.pollUntil, &p.heartbeat.tickFrom, &p.batch.polledAt,
	} {
		if *at >= since.at {
			*at = at.Add(by)
		}
	}
	for i := range p.Positions.Load.At {
		at := &p.Positions.Load.At[i]
		p.Positions.Load.Logs[i].Hand(at.Taken, at.Taken+int64(n)*records)
		at.Taken += int64(n) * records
	}
	p.HandleAll()
	if p.loop != nil {
		p.loop.skipped(by)
	}
	p.waitInPoll(core.WaitRecords, p.nextDue())
}

// cycleSearch looks for a cycle of polls in a consumer that is too busy for a lull in every period. It compares each poll
// with a snapshot, which it renews at growing intervals (Brent's algorithm).
type cycleSearch struct {
	lull
	taken          []int64
	turn           int
	records        clock.Time
	next, interval int64 // in polls
}

const firstSnapshot = 8

// skipCycles skips the repetitions of a cycle that has just ended, and reports whether there was one.
func (p *java) skipCycles(s *cycleSearch, period time.Duration, to clock.Time) bool {
	if p.poll.wait.Kind != core.WaitRecords || p.batch.polledAt != p.Now {
		return false
	}
	load, passed := &p.Positions.Load, p.Now.Sub(s.at)
	repeats := s.taken != nil && passed > 2*period && passed%period == 0 && load.Turn == s.turn &&
		p.poll.fetchAt.Sub(s.fetchAt) == passed && p.poll.records.Sub(s.records) == passed
	for i := 0; repeats && i < len(s.taken); i++ {
		repeats = load.At[i].Taken-s.taken[i] == int64(passed/period)
	}
	if repeats && to.Sub(p.Now) > 2*passed {
		p.skip(s.lull, passed, int64(passed/period), to.Sub(p.Now)/passed-1) // the last cycle renews what skip leaves
		return true
	}
	if p.Done.Polls >= s.next {
		s.lull = lull{p.Now, p.poll.fetchAt, p.Done.Polls, p.Done.Commits, p.batch.rounds}
		s.taken, s.turn, s.records = s.taken[:0], load.Turn, p.poll.records
		for _, at := range load.At {
			s.taken = append(s.taken, at.Taken)
		}
		s.interval = max(firstSnapshot, 2*s.interval)
		s.next = p.Done.Polls + s.interval
	}
	return false
}
