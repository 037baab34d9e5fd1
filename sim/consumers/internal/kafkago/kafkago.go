// Package kafkago models the Reader of segmentio/kafka-go.
package kafkago

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// kafkaGo is the Reader of segmentio/kafka-go over its ConsumerGroup, v0.4.51. One goroutine makes generation after
// generation, each over connections of its own (kafkago_group.go); those of a generation are in kafkago_generation.go:
// heartbeats, the partition watcher, the fetchers, and the commits. The application reads in yet another one, which
// nothing of that waits for.
//
// A reader has no callbacks: SlowRevoke and ThrowInCallback never find one. Nothing makes it rebalance, so
// EnforceRebalance does nothing. It has no way to subscribe to anything else: Subscribe closes it and opens another one.
type kafkaGo struct {
	core.Client

	group    goGroup
	beats    goTicker // Generation.heartbeatLoop
	watcher  goTicker // Generation.partitionWatcher
	seen     []int    // the partitions that it found first, by topic
	commits  goCommits
	fetching clock.Time // since when the fetchers of the generation are at work
	stood    clock.Time // when the process was to run and stood still, the last time
	woke     clock.Time // when it ran again
	app      goApp
	closing  bool // Reader.Close was called
}

func startKafkaGo(c core.Client) core.Process {
	p := &kafkaGo{Client: c}
	p.Owner = p
	p.commits.retryAt = clock.Never
	p.appWaits(core.WaitRecords, clock.Never)
	p.enter(goBoots, p.Now.Add(p.Env.Work.Draw(p.Plan.Boot)))
	return p
}

// Step lets all goroutines go on as far as they can at this instant.
func (p *kafkaGo) Step(now clock.Time) []core.Effect {
	if due := p.Wake(); due.Add(goCatchUp) < now {
		p.stood, p.woke = due, now
	}
	p.Now, p.Out = now, p.Out[:0]
	if p.group.stage == goExited {
		return p.Out
	}
	p.PollNetwork()
	for p.groupGoes() || p.ticks() || p.commitsGo() || p.appGoes() {
	}
	return p.Out
}

// Wake returns the instant of the next step that is due without any arrival, clock.Never when there is none.
func (p *kafkaGo) Wake() clock.Time {
	if p.group.stage == goExited {
		return clock.Never
	}
	at := min(p.group.wait.Until, p.commits.retryAt, p.app.wait.Until, p.NextTimeout())
	at = min(at, p.beats.due(), p.watcher.due(), p.commits.due())
	if p.app.wait.Kind == core.WaitRecords && p.group.stage == goRuns {
		at = min(at, p.NextRecord())
	}
	return at
}

// PollWait returns what holds the member up: its group's goroutine, and while that has nothing to do the application.
func (p *kafkaGo) PollWait() core.Wait {
	if p.group.stage == goRuns {
		return p.app.wait
	}
	return p.group.wait
}

// Aware reports whether the group's goroutine is between two generations.
func (p *kafkaGo) Aware() bool { return p.group.stage != goRuns }

// Heartbeating reports whether the heartbeat goroutine is at work.
func (p *kafkaGo) Heartbeating() bool { return p.group.stage == goRuns }

// Stop closes the reader, from another goroutine than the one that reads.
func (p *kafkaGo) Stop(core.CloseOptions) { p.Asked.Stop, p.closing = true, true }

// Stall keeps the application from reading for d, beginning when it has handled its message.
func (p *kafkaGo) Stall(d time.Duration, _ bool) { p.Asked.Stall += d }

// Commit commits what was read last.
func (p *kafkaGo) Commit() { p.Asked.Commit = true }

// Subscribe closes the reader and opens one for other topics; with the zero Subscription, none.
func (p *kafkaGo) Subscribe(to core.Subscription, _ bool) {
	p.Asked.Subscribes = append(p.Asked.Subscribes, to)
	p.closing = true
}

// EnforceRebalance does nothing.
func (p *kafkaGo) EnforceRebalance(bool) {}

// TopicsChanged tells that the cluster has these topics from now on. The leader asks for them when it assigns, and the
// partition watcher at each of its ticks.
func (p *kafkaGo) TopicsChanged(_ clock.Time, topics map[string]assignors.Topic) {
	p.Metadata.Topics = topics
}

func (p *kafkaGo) Answered(sent core.PendingRequest, r wire.Response) {
	switch sent.Ticket {
	case p.beats.ticket:
		p.beats.ticket = 0
		p.RecordAnswer(trace.HeartbeatAnswered, sent.Member, r.Err)
		p.beatAnswered(r.Err)
	case p.commits.ticket:
		p.commits.ticket = 0
		p.RecordAnswer(trace.CommitAnswered, sent.Member, core.CommitError(r))
		p.commitAnswered(core.CommitError(r))
	case p.group.ticket:
		p.group.ticket, p.group.answer = 0, r
	}
}
