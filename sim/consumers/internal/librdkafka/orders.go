package librdkafka

import (
	"slices"
	"time"

	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Stall keeps the application from polling for d: it begins at once when poll() waits, for that is when the next record
// comes, and adds to a stall that has begun; else when what poll() returned last is processed.
func (p *librdkafka) Stall(d time.Duration, _ bool) {
	p.Asked.Stall += d
	switch p.app.wait.Kind {
	case core.WaitStall:
		p.app.wait.Until = p.app.wait.Until.Add(p.Asked.Stall)
		p.Asked.Stall = 0
	default:
		p.returnFromPoll()
	}
}

// Commit makes the application commit without waiting for the answer, before it polls again: at once when it sits in
// poll(), which returns then.
func (p *librdkafka) Commit() {
	p.Asked.Commit = true
	p.returnFromPoll()
}

// Subscribe makes the application subscribe to something else, or with the zero Subscription to nothing, before it polls
// again; with atOnce poll() returns now. It goes on polling without a subscription, which costs it nothing.
func (p *librdkafka) Subscribe(to core.Subscription, atOnce bool) {
	p.Asked.Subscribes = append(p.Asked.Subscribes, to)
	if atOnce {
		p.returnFromPoll()
	}
}

// EnforceRebalance does nothing: librdkafka has nothing of the kind.
func (p *librdkafka) EnforceRebalance(bool) {}

// Stop asks the application to end: it calls close(), which has no options, when poll() returns next, and at once inside
// poll().
func (p *librdkafka) Stop(o core.CloseOptions) { p.Asked.Stop, p.Asked.Closing = true, o }

// returnFromPoll ends the running poll().
func (p *librdkafka) returnFromPoll() {
	if p.app.wait.Kind == core.WaitRecords {
		p.app.wait.Until = p.Now
	}
}

// resubscribe takes another subscription. An eager member gives everything up and joins with it; a cooperative one gives
// up what it does not want any more. In a rebalance that is under way it only counts for the JoinGroup at its end.
// librdkafka: rd_kafka_cgrp_subscribe, rd_kafka_cgrp_modify_subscription, rd_kafka_cgrp_unsubscribe.
func (p *librdkafka) resubscribe(to core.Subscription) {
	const changed = "subscription has changed"
	m, joined := &p.main, p.main.effective
	p.ChangeSubscription(to)
	p.RefreshNow()
	p.lookAtTopics()
	unwanted := slices.DeleteFunc(slices.Clone(p.Assigned), func(tp wire.TopicPartition) bool {
		return p.Subscription.Wants(tp.Topic)
	})
	none := p.Subscription.None()
	m.leaves = none && p.MemberID != ""
	switch {
	case p.rebalancing():
	case none || !p.Cooperative:
		p.revokeAll(false, changed)
	case len(unwanted) > 0:
		p.needsJoin(changed)
		m.rejoins = true
		p.offer(core.ListenerCall{Kind: core.Revoking, Partitions: unwanted})
	case !slices.Equal(joined, m.effective):
		p.rejoin(changed)
	}
	p.serve()
}
