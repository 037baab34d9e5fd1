package java

import (
	"cmp"
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// pollLoop is a framework's code between two calls of poll(). It replaces the plain application.
type pollLoop interface {
	// received starts on the n records that poll() returned.
	received(n int)
	// work does the next thing. It reports false when that is to call poll().
	work() bool
	// stepped runs whenever one of the two threads is about to act.
	stepped()
	// quietUntil returns until when the loop only processes records; the zero time if it does more now.
	quietUntil() clock.Time
	// skipped accounts for a stretch of identical polls that a stride left out.
	skipped(d time.Duration)
}

// groupProtocol is a framework's own assignment protocol. It replaces the consumer's assignors.
type groupProtocol interface {
	// subscribe returns the user data of the next JoinGroup.
	subscribe() []byte
	// assign runs on the leader. It returns each member's partitions and user data.
	assign(members []assignors.Member) ([][]wire.TopicPartition, [][]byte)
	// assigned takes the member's user data. It returns those of the added partitions that can be worked on now.
	assigned(userData []byte, added []wire.TopicPartition) []wire.TopicPartition
}

// batch is what a pollLoop has polled and not yet processed.
type batch struct {
	records     int
	polledAt    clock.Time // when poll() was called
	since       clock.Time // when it returned; 0 inside poll()
	rounds      int64      // Streams' numIterations
	beforePause int        // records that had been fetched when the process was paused; 0: no limit
}

// bufferedPerPartition is buffered.records.per.partition, above which Streams stops fetching.
const bufferedPerPartition = 1000

// Freeze limits a framework's next batch to what the fetch in flight returns. A consumer that is evicted during the
// pause therefore finds that out before it processes what has arrived since.
func (p *java) Freeze() {
	p.Client.Freeze()
	if p.loop != nil {
		p.batch.beforePause = max(1, p.fetched())
	}
}

// runLoop is betweenPolls under a framework.
func (p *java) runLoop() {
	if core.InsidePoll(p.poll.wait.Kind) {
		p.fetchesReturned()
		n := p.fetched()
		if n > 0 {
			p.poll.fetchAt = p.Now
			n, p.batch.beforePause = min(n, cmp.Or(p.batch.beforePause, n)), 0
		}
		p.batch.since = p.Now
		if n > 0 || p.Asked.Stall == 0 {
			p.loop.received(n)
		}
	}
	if d := p.Asked.Stall; d > 0 {
		p.Asked.Stall = 0
		p.wait(core.WaitStall, p.Now.Add(d))
		p.RecordStall(d)
		return
	}
	if !p.loop.work() && p.obey() {
		p.callPoll()
	}
}

// process hands n records of the batch to the application. They were fetched already, so a network drop does not
// hold them back.
func (p *java) process(n int) {
	if n == 0 {
		return
	}
	cut := p.CutUntil
	p.CutUntil = 0
	p.Take(n)
	p.HandleAll()
	p.CutUntil = cut
	p.batch.records -= n
}

// syncCommit is a call of commitSync() between two polls.
type syncCommit struct {
	active       bool
	since, until clock.Time
	err          wire.Err // of the last call
}

// commitSync blocks the poll thread until the processed offsets are committed, or default.api.timeout.ms expires.
// Kafka: ConsumerCoordinator.commitOffsetsSync.
func (p *java) commitSync() {
	p.sync = syncCommit{active: true, since: p.Now, until: p.Now.Add(p.Plan.Config.DefaultAPITimeout), err: wire.RequestTimedOut}
	p.poll.commit, p.poll.lookups = core.AwaitedCommit{}, lookups{}
	if p.async != nil {
		p.async.session.CommitUntil(p.sync.until)
		p.async.awaitCommit()
		return
	}
	p.continueCommit()
}

func (p *java) continueCommit() {
	refused := p.State != core.Stable && p.poll.commit.State != core.CommitSent
	if refused || p.retryCommit(core.WaitCommit, p.sync.until) {
		p.sync.active, p.poll.commit = false, core.AwaitedCommit{}
		p.wait(core.WaitProcessing, p.Now)
	}
}

// assignments runs the assignor of the group's leader.
func (p *java) assignments() ([]wire.Assignment, error) {
	if p.protocol == nil {
		return p.Assign(p.join.Answer)
	}
	members, err := p.JoinedMembers(p.join.Answer)
	if err != nil || p.join.Answer.SkipAssignment {
		return nil, err
	}
	partitions, userData := p.protocol.assign(members)
	all := make([]wire.Assignment, len(members))
	for i, m := range members {
		all[i] = wire.Assignment{Member: m.ID, Bytes: assignors.EncodeAssignment(partitions[i], userData[i], assignors.SubscriptionVersion)}
	}
	return all, nil
}

// loopStepped lets the framework look at the time. It reports whether the JVM has exited.
func (p *java) loopStepped() bool {
	if p.loop == nil {
		return false
	}
	if p.loop.stepped(); p.Now < p.exitAt {
		return false
	}
	p.exit(trace.Killed)
	return true
}
