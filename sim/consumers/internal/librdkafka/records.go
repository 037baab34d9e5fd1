package librdkafka

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// rdWork is what the application is about: records that it gets by one poll() each. They count as taken when it is done
// with them, so that it can stop between any two for a callback that the main thread asks for. The zero value is none.
type rdWork struct {
	records int
	each    time.Duration
}

// nextFetch returns when poll() finds records: clock.Never when none are on their way. What the threads of brokers fetch is
// looked at no more often than every rdFetchPace.
func (p *librdkafka) nextFetch() clock.Time {
	if !p.fetches() {
		return clock.Never
	}
	if p.app.slowRecord > 0 { // it was fetched with the records before it
		return max(p.NextRecord(), p.Now)
	}
	return max(p.NextRecord(), p.app.fetchedAt.Add(rdFetchPace))
}

func (p *librdkafka) fetches() bool {
	return p.Loaded() && p.HasPositions() && p.main.join == rdSteady && p.Conns[core.NodeConn].State == core.Ready
}

// nextWork returns the records that the application handles next: those that are there, as long as they take it no
// longer than rdWorkSlice.
func (p *librdkafka) nextWork() rdWork {
	if !p.fetches() {
		return rdWork{}
	}
	n := p.Fetchable(0)
	if n == 0 {
		return rdWork{}
	}
	if !p.Plan.PerRecord.IsConstant() || !p.Plan.Processing.IsConstant() {
		return p.sampledWork(n)
	}
	each := p.Takes(1)
	if each > 0 {
		n = min(n, max(1, int(rdWorkSlice/each)))
	}
	return rdWork{n, each}
}

// sampledWork draws the times of the next records. How many records a sample stands for must not depend on its value, or
// short ones would count more often. A slow record gets a step of its own, because it can exceed the poll interval.
func (p *librdkafka) sampledWork(available int) rdWork {
	const slow, practicallyAll = rdWorkSlice / 2, 1 - 1e-9
	if p.app.perSample == 0 {
		longest := p.Plan.PerRecord.Quantile(practicallyAll) + p.Plan.Processing.Quantile(practicallyAll)
		p.app.perSample = int(max(1, slow/max(longest, time.Microsecond))) // one, unless no record is ever slow
	}
	n, total := 0, time.Duration(0)
	for p.app.slowRecord == 0 && n < available && total <= slow {
		if each, records := p.Takes(1), min(p.app.perSample, available-n); each > slow {
			p.app.slowRecord = each
		} else {
			n, total = n+records, total+time.Duration(records)*each
		}
	}
	if n == 0 {
		n, total, p.app.slowRecord = 1, p.app.slowRecord, 0
	}
	return rdWork{n, total / time.Duration(n)}
}

// worksOff lets the application handle records. It reports whether that takes time in which a callback has to wait; what is
// shorter only delays the next look for records.
func (p *librdkafka) worksOff(w rdWork) bool {
	p.app.work, p.app.fetchedAt = w, p.Now
	d := time.Duration(w.records) * w.each
	if d <= rdShortWork {
		p.workDone()
		return false
	}
	p.appWaits(core.WaitProcessing, p.Now.Add(d))
	p.app.polledAt = p.Now.Add(d - w.each) // the last of its polls; none before it can be late
	if w.records == 1 {
		p.RecordProcessing(1, d)
	}
	return true
}

// strides returns the instant until which what the application does with records needs no steps of its own; 0 when it
// does. The main thread looks at what is due whenever the application polls.
func (p *librdkafka) strides() clock.Time {
	c := &p.Plan.Config
	longest, ok := p.Plan.PerRecord.Longest()
	batch, bounded := p.Plan.Processing.Longest()
	if !c.AutoCommit || !ok || !bounded || longest+batch >= c.MaxPollInterval || !p.fetches() || p.main.rejoins || len(p.Outstanding) > 0 {
		return 0
	}
	until := min(p.mainWakes(), p.sessionDue(), p.heartbeatDue(), core.FirstTick(p.main.committing, c.AutoCommitInterval, p.main.servedAt.Add(1)))
	if p.app.wait.Until >= until || !p.MayStride(p.app.wait.Kind, until, 1) {
		return 0
	}
	return until
}

func (p *librdkafka) ReadsAt() clock.Time { return p.app.wait.Until }
func (p *librdkafka) ReadOn()             { p.appRuns() }

// cutWork ends what the application is about with the record that it has begun, because something else is to be done.
func (p *librdkafka) cutWork() {
	w, wait := &p.app.work, &p.app.wait
	if w.records < 2 || wait.Kind != core.WaitProcessing || p.app.offered.Kind == core.NoCallback && !p.Asked.Any() {
		return
	}
	begun := int(p.Now.Sub(wait.Since)/w.each) + 1
	if begun >= w.records {
		return
	}
	w.records = begun
	wait.Until = wait.Since.Add(time.Duration(begun) * w.each)
	p.app.polledAt = wait.Until.Add(-w.each)
}

// workDone counts the records as taken and handled: the offset of a record is stored when poll() returns it.
// librdkafka: enable.auto.offset.store.
func (p *librdkafka) workDone() {
	n := min(p.app.work.records, p.Fetchable(0))
	p.app.work = rdWork{}
	if n == 0 || !p.HasPositions() {
		return
	}
	p.Take(n)
	p.HandleAll()
	if !p.Plan.Config.AutoCommit && p.main.join == rdSteady {
		p.commitNow()
	}
}

// toCommit reports whether anything was handled that no commit has said. An idle topic costs no commits (recorded).
func (p *librdkafka) toCommit() bool { return p.Loaded() && p.HasPositions() && p.Uncommitted() }

// LoseFetch makes the Fetch that is in flight a request like any other, because its answer will be lost: whatever else
// the connection carries, such as the answer to a query for the coordinator, arrives behind it. It returns the ticket and
// when the broker answers: when it has a record, or has waited for one; ok is false when none is in flight.
func (p *librdkafka) LoseFetch(now clock.Time) (ticket wire.Ticket, answered clock.Time, ok bool) {
	if !p.HasPositions() || p.Conns[core.NodeConn].State != core.Ready || p.main.join != rdSteady {
		return 0, 0, false
	}
	p.Now = now
	answered = core.FirstTick(p.main.since, core.FetchCycle, now.Add(1))
	if p.Loaded() {
		answered = min(answered, p.NextRecord())
	}
	return p.AwaitLostFetch(core.NodeConn, now), max(answered, now), true
}
