// Package kafkajs models the consumer of KafkaJS.
package kafkajs

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// kafkaJS is a consumer of kafkajs 2.2.4 with one worker: an event loop that fetches, handles what it got, and sends a
// heartbeat in between if one is due. Each await is one wait of the loop.
//
// It has no callbacks: SlowRevoke and ThrowInCallback never find one. Nothing makes it rebalance, so EnforceRebalance
// does nothing. It cannot subscribe to anything else while it runs: Subscribe stops it, which leaves the group, and runs it
// again.
type kafkaJS struct {
	core.Client

	loop   jsLoop
	batch  jsBatch
	beatAt clock.Time // no heartbeat before it

	running   bool // it has joined once: Runner.start is over
	suspended bool // it rejoins, and consumes nothing of what it still holds
	closing   bool // it is to stop
	first     bool // its first JoinGroup was sent

	cluster   map[string]assignors.Topic // what the next refresh of the metadata shows
	refreshAt clock.Time
	seen      []int // the partitions of what it subscribes to, at its last SyncGroup
}

func startKafkaJS(c core.Client) core.Process {
	p := &kafkaJS{Client: c, cluster: c.Env.Topics}
	p.Owner = p
	p.beatAt = p.Now.Add(p.Plan.Config.HeartbeatInterval)
	p.refreshMetadata()
	p.await(jsBoots, p.Now.Add(p.Env.Work.Draw(p.Plan.Boot)))
	return p
}

// Step lets the loop go on as far as it can at this instant.
func (p *kafkaJS) Step(now clock.Time) []core.Effect {
	p.Now, p.Out = now, p.Out[:0]
	if p.loop.stage == jsExited {
		return p.Out
	}
	p.PollNetwork()
	if p.Asked.Commit {
		p.Asked.Commit = false
		p.commitForUser()
	}
	if p.closing || p.Asked.Stall > 0 {
		p.cutShort()
	}
	for p.goes() {
	}
	return p.Out
}

// Wake returns the instant of the next step that is due without any arrival, clock.Never when there is none.
func (p *kafkaJS) Wake() clock.Time {
	if p.loop.stage == jsExited {
		return clock.Never
	}
	return min(p.loop.wait.Until, p.NextTimeout())
}

// PollWait returns what the loop waits for.
func (p *kafkaJS) PollWait() core.Wait { return p.loop.wait }

// Aware reports whether the consumer knows that it has to rejoin, or is on its way.
func (p *kafkaJS) Aware() bool { return p.suspended || !p.running || p.batch.thrown }

// Heartbeating reports whether the loop comes by its heartbeats: a handler keeps it from them that does not call
// heartbeat().
func (p *kafkaJS) Heartbeating() bool {
	switch p.loop.wait.Kind {
	case core.WaitRecords, core.WaitCommit:
		return p.running && !p.suspended
	case core.WaitProcessing:
		return p.running && !p.suspended && p.Plan.Config.HandlerHeartbeat > 0
	}
	return false
}

// Stop stops and disconnects the consumer, when the message that it handles is done.
func (p *kafkaJS) Stop(core.CloseOptions) { p.Asked.Stop, p.closing = true, true }

// Stall makes the next call of the handler take d longer. Where topics hold no records it is as if one came at once.
func (p *kafkaJS) Stall(d time.Duration, _ bool) { p.Asked.Stall += d }

// Commit commits what is handled. Nothing waits for the answer.
func (p *kafkaJS) Commit() { p.Asked.Commit = true }

// Subscribe stops the consumer and runs it again with other topics; with the zero Subscription, not at all.
func (p *kafkaJS) Subscribe(to core.Subscription, _ bool) {
	p.Asked.Subscribes = append(p.Asked.Subscribes, to)
	p.closing = true
}

// EnforceRebalance does nothing.
func (p *kafkaJS) EnforceRebalance(bool) {}

// TopicsChanged tells that the cluster has these topics from now on.
func (p *kafkaJS) TopicsChanged(_ clock.Time, topics map[string]assignors.Topic) {
	p.cluster, p.Metadata.News = topics, true
}

// refreshMetadata takes what the cluster tells of the topics that the consumer subscribes to.
func (p *kafkaJS) refreshMetadata() {
	p.refreshAt = p.Now.Add(p.Plan.Config.MetadataMaxAge)
	if !p.Metadata.News {
		return
	}
	p.Metadata.News = false
	mine := map[string]assignors.Topic{}
	for _, name := range p.Subscription.Topics {
		if topic, ok := p.cluster[name]; ok {
			mine[name] = topic
		}
	}
	p.Metadata.Topics = mine
}

func (p *kafkaJS) Answered(sent core.PendingRequest, r wire.Response) {
	switch sent.API {
	case wire.Heartbeat:
		p.RecordAnswer(trace.HeartbeatAnswered, sent.Member, r.Err)
	case wire.OffsetCommit:
		r.Err = core.CommitError(r)
		p.RecordAnswer(trace.CommitAnswered, sent.Member, r.Err)
	}
	if sent.Ticket == p.loop.ticket {
		p.loop.ticket, p.loop.answer = 0, r
	}
}
