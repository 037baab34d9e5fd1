package sarama

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// saramaOffsetManager commits what the handlers have marked: every second from a goroutine of its own, and once more when
// claims end. sarama: offsetManager.
type saramaOffsetManager struct {
	running bool
	marked  bool       // without records: the application has asked for a commit
	manual  bool       // a handler has called Commit(), and the request is not sent yet
	knows   bool       // the coordinator, which it looks for itself
	calls   bool       // its goroutine waits for an answer
	wakes   clock.Time // the next tick, clock.Never while it does not run
	failed  clock.Time // when the coordinator last failed to store a commit
	left    int        // tries of the last commit
}

func (p *sarama) offsetsBegin() {
	p.offsets = saramaOffsetManager{wakes: clock.Never}
	if p.Plan.Config.AutoCommit {
		p.offsets.running, p.offsets.wakes = true, p.Now.Add(p.Plan.Config.AutoCommitInterval)
	}
}

func (p *sarama) offsetsEnd() { p.offsets = saramaOffsetManager{wakes: clock.Never} }

// dirty reports whether something is marked that is not committed.
func (p *sarama) dirty() bool { return p.offsets.marked || p.Uncommitted() }

// offsetsDue returns when the goroutine has something to do: a tick with nothing to commit is no event.
func (p *sarama) offsetsDue() clock.Time {
	if !p.offsets.running || !p.dirty() {
		return clock.Never
	}
	return p.offsets.wakes
}

// offsetsWake commits if the tick has come, or if the application asks for it. It reports whether anything was done.
func (p *sarama) offsetsWake() bool {
	o := &p.offsets
	asked := p.Asked.Commit
	p.Asked.Commit = false
	if asked && p.consume.stage == saramaInSession && len(p.Assigned) > 0 && !p.Loaded() {
		o.marked = true
	}
	ticks := o.running && p.Now >= o.wakes
	for o.running && p.Now >= o.wakes {
		o.wakes = o.wakes.Add(p.Plan.Config.AutoCommitInterval)
	}
	if o.calls || !ticks && !asked && !o.manual || p.session.rejoining || !p.dirty() {
		return false
	}
	o.calls, o.manual = true, false
	p.commit(saramaOffsetsCaller)
	return true
}

// commit sends what is marked, after looking for the coordinator if need be. sarama: offsetManager.flushToBroker.
func (p *sarama) commit(caller saramaCaller) {
	if !p.offsets.knows {
		p.inquire(caller, wire.FindCoordinator)
		return
	}
	r := wire.Request{
		API: wire.OffsetCommit, Version: p.Machine.Versions.Commit, Member: p.MemberID, Instance: p.Instance(),
		Generation: p.Generation,
	}
	if p.Loaded() {
		r.Body = p.HandledBody(true)
	} else {
		r.Body = p.CommitBody()
	}
	p.call(caller, core.CoordinatorConn, r)
}

// offsetsInformed goes on when the coordinator was looked for.
func (p *sarama) offsetsInformed(caller saramaCaller, ok bool) {
	if ok {
		p.offsets.knows = true
		p.commit(caller)
		return
	}
	p.commitEnds(caller)
}

// commitAnswered handles an OffsetCommit response. After most errors the coordinator is looked for anew.
// sarama: offsetManager.handleResponse.
func (p *sarama) commitAnswered(caller saramaCaller, sent core.PendingRequest, err wire.Err) {
	o := &p.offsets
	p.RecordAnswer(trace.CommitAnswered, sent.Member, err)
	if err != wire.None {
		p.CommitLost()
	}
	// Kafka 3 answers a slow write with REQUEST_TIMED_OUT, by when the next commit is due.
	took := p.Plan.Config.RequestTimeout - sent.Deadline.Sub(p.Now)
	if err == wire.CoordinatorNotAvailable || err == wire.RequestTimedOut && took >= p.Plan.Config.AutoCommitInterval {
		o.failed = p.Now
	}
	switch err {
	case wire.None:
		o.marked = false
	case wire.CoordinatorLoadInProgress:
	case wire.FencedInstanceID:
		p.cancel("group instance id has been fenced")
	default:
		o.knows = false
		if err == wire.NetworkException {
			p.Disconnect(sent.Conn)
		}
	}
	p.commitEnds(caller)
}

func (p *sarama) commitEnds(caller saramaCaller) {
	if caller == saramaConsumeCaller {
		p.flush()
		return
	}
	p.offsets.calls = false
	if p.consume.stage == saramaFlushes {
		p.flush()
	}
}

// beginFlush commits once more what is marked, when the goroutine has ended that does so: four times at most.
// sarama: offsetManager.Close, removePartitions.
func (p *sarama) beginFlush() {
	p.at(saramaFlushes, core.WaitCommit, clock.Never)
	p.offsets.left = saramaCommitRetries + 1
	p.offsets.running = p.session.reconciling && p.offsets.running
	if !p.offsets.calls {
		p.flush()
	}
}

func (p *sarama) flush() {
	o := &p.offsets
	switch {
	case o.left > 0 && p.Plan.Config.AutoCommit && p.dirty():
		o.left--
		p.commit(saramaConsumeCaller)
	case o.manual && p.dirty(): // a handler returns only after its Commit()
		o.manual = false
		p.commit(saramaConsumeCaller)
	case p.session.reconciling:
		p.adopt()
	default:
		p.beginQuieting()
	}
}
