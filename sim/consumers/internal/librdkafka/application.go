package librdkafka

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// rdAppThread is the application's thread: it polls in a loop, and every callback runs in it, inside poll().
type rdAppThread struct {
	wait     core.Wait
	polledAt clock.Time // when poll() returned last

	offered  core.ListenerCall // the callback that the main thread asks for
	listener core.ListenerCall // the one that runs

	work      rdWork
	fetchedAt clock.Time // when it got records last

	slowRecord time.Duration // the time that was already drawn for the next record, or 0
	perSample  int           // how many records one drawn time stands for; 0 before the first draw

	fatal  wire.Err // what the consumer cannot go on after
	failed bool     // the application ends because of an error
}

func (p *librdkafka) appWaits(kind core.WaitKind, until clock.Time) {
	since := p.Now
	if kind == p.app.wait.Kind && kind == core.WaitRecords {
		since = p.app.wait.Since
	}
	p.app.wait = core.Wait{Kind: kind, Since: since, Until: until}
}

// inPoll reports whether the application is inside poll() or close(), callbacks included: max.poll.interval.ms does not
// count then. librdkafka: rd_kafka_app_poll_blocking.
func (p *librdkafka) inPoll() bool {
	k := p.app.wait.Kind
	return k == core.WaitRecords || k == core.WaitListener || k == core.WaitClose
}

// appCanGoOn reports whether what the application's thread waits for is there.
func (p *librdkafka) appCanGoOn() bool {
	switch p.app.wait.Kind {
	case core.WaitRecords:
		return p.Now >= p.app.wait.Until || p.app.offered.Kind != core.NoCallback || p.app.fatal != wire.None || p.Asked.Stop
	case core.WaitClose:
		return p.app.offered.Kind != core.NoCallback || p.terminated()
	}
	return p.Now >= p.app.wait.Until
}

// appRuns goes on after whatever the application's thread waited for.
func (p *librdkafka) appRuns() {
	switch p.app.wait.Kind {
	case core.WaitBoot:
		p.makesConsumer()
	case core.WaitRecords:
		switch {
		case p.Asked.Stop:
			p.beginClose()
		case p.app.fatal != wire.None:
			p.throws(p.app.fatal, "KafkaException")
		case p.app.offered.Kind != core.NoCallback:
			p.callBack()
		default:
			p.pollReturns()
		}
	case core.WaitListener:
		p.callbackReturned()
	case core.WaitProcessing, core.WaitStall:
		if p.app.wait.Kind == core.WaitStall {
			p.RecordStallEnd(p.app.wait.Since)
		}
		p.workDone()
		p.betweenPolls()
	case core.WaitClose:
		if p.app.offered.Kind != core.NoCallback {
			p.callBack()
			return
		}
		reason := trace.Stopped
		if p.app.failed {
			reason = trace.Failed
		}
		p.exit(reason)
	}
}

// makesConsumer starts the main thread, and polls.
func (p *librdkafka) makesConsumer() {
	m := &p.main
	m.runs, m.committing, m.servedAt, m.since = true, p.Now, p.Now, p.Now
	p.Metadata.Refreshed = p.Now
	p.lookAtTopics()
	p.beginPoll()
	p.serve()
}

// beginPoll is the application's call of poll().
func (p *librdkafka) beginPoll() {
	p.appWaits(core.WaitRecords, p.Now.Add(p.Plan.PollTimeout))
	p.awaitRecords()
}

// awaitRecords lets poll() return as soon as there are records.
func (p *librdkafka) awaitRecords() {
	if w := &p.app.wait; w.Kind == core.WaitRecords {
		w.Until = min(w.Until, p.nextFetch())
	}
}

// pollReturns ends the running poll().
func (p *librdkafka) pollReturns() {
	p.app.polledAt = p.Now
	if d := p.Asked.Stall; d > 0 {
		p.stalls(d)
		return
	}
	p.obey()
	if w := p.nextWork(); w.records > 0 {
		if !p.worksOff(w) {
			p.beginPoll()
		}
		return
	}
	d := p.Takes(0)
	if d == 0 {
		p.beginPoll()
		return
	}
	p.appWaits(core.WaitProcessing, p.Now.Add(d))
	p.RecordProcessing(0, d)
}

// stalls lets the application hang in a record, if there is one.
func (p *librdkafka) stalls(d time.Duration) {
	p.Asked.Stall = 0
	if p.fetches() && p.Fetchable(1) > 0 {
		p.app.work = rdWork{records: 1}
		p.workDone()
	}
	p.appWaits(core.WaitStall, p.Now.Add(d))
	p.RecordStall(d)
}

// betweenPolls stalls if the application was told to, does what it was asked, and polls again.
func (p *librdkafka) betweenPolls() {
	if d := p.Asked.Stall; d > 0 {
		p.stalls(d)
		return
	}
	p.obey()
	p.beginPoll()
	p.serve()
}

// obey carries out what the application was asked to do before it polls again.
func (p *librdkafka) obey() {
	asked := &p.Asked
	if asked.Commit {
		asked.Commit = false
		if p.HasPositions() {
			p.commitNow()
		}
	}
	for to, ok := p.NextSubscription(); ok; to, ok = p.NextSubscription() {
		p.resubscribe(to)
	}
}

// callBack runs the rebalance callback that the main thread asks for.
func (p *librdkafka) callBack() {
	call := p.app.offered
	p.app.offered = core.ListenerCall{}
	call.Losing = call.Kind != core.Taking && p.main.lost
	d := p.BeginCall(&call)
	if call.Kind == core.Taking {
		p.Hold(append(p.Assigned[:len(p.Assigned):len(p.Assigned)], call.Partitions...))
	}
	p.app.listener = call
	if d > 0 {
		p.appWaits(core.WaitListener, p.Now.Add(d))
		return
	}
	p.callbackReturned()
}

// callbackReturned does what follows a callback: the binding calls assign() or unassign(), even if it has thrown. The
// exception leaves poll() then.
func (p *librdkafka) callbackReturned() {
	call, since := p.app.listener, p.app.wait.Since
	p.app.listener = core.ListenerCall{}
	threw := p.ThrowsNow(call.Partitions)
	if call.Kind == core.Taking {
		p.assignCalled()
	} else {
		p.RecordGivenUp(call.Partitions, call.Losing)
		p.unassignCalled(call)
	}
	p.EndCall(call, since)
	switch {
	case p.main.terminating:
		p.appWaits(core.WaitClose, clock.Never)
	case threw:
		p.throws(wire.None, "KafkaException")
	default:
		p.beginPoll()
	}
	p.serve()
}

// throws lets an exception leave poll(). It ends the application, unless that polls again after one that may pass.
func (p *librdkafka) throws(err wire.Err, exception string) {
	p.app.polledAt = p.Now
	if p.IsEndedBy(err, exception) {
		p.app.failed = true
		p.beginClose()
		return
	}
	p.appWaits(core.WaitProcessing, p.Now.Add(p.Plan.PollAgain))
}

// beginClose is the application's call of close(): everything is given up, then a dynamic member leaves. The callbacks run
// inside it. librdkafka: rd_kafka_cgrp_terminate0, rd_kafka_cgrp_unsubscribe.
func (p *librdkafka) beginClose() {
	m := &p.main
	p.appWaits(core.WaitClose, clock.Never)
	if m.join == rdWaitAssignCall { // assign() is treated as unassign()
		p.app.offered = core.ListenerCall{}
	}
	m.terminating, m.ticksFrom, m.added, m.rejoins, m.incurred = true, 0, nil, false, false
	m.leaves = p.MemberID != "" && p.Who.Instance == "" && p.Plan.Config.LeaveOnClose
	switch {
	case m.join == rdWaitUnassignCall || m.join == rdWaitUnassigned || m.join == rdWaitPartlyUnassigned:
	case len(p.Assigned) > 0:
		p.offer(core.ListenerCall{Kind: core.GivingUp, Partitions: p.Assigned})
	default:
		p.unassigned()
	}
	p.serve()
}
