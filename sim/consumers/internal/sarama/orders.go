package sarama

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
)

// Stall keeps the handlers from returning for d, beginning with the next batch, or now if handling them takes no time and
// topics hold no records; in any case not before the member has claims. It adds to a stall that has begun.
func (p *sarama) Stall(d time.Duration, _ bool) {
	if p.handlers.Kind == core.WaitStall {
		p.handlers.Until = p.handlers.Until.Add(d)
		return
	}
	p.Asked.Stall += d
}

// Commit makes a handler mark what it has got, and commit it at once.
func (p *sarama) Commit() { p.Asked.Commit = true }

// Subscribe makes the application cancel Consume(), and call it with other topics; with none it waits, and nobody is
// told. For a pattern it looks which topics there are before each Consume().
func (p *sarama) Subscribe(to core.Subscription, _ bool) {
	p.Asked.Subscribes = append(p.Asked.Subscribes, to)
	p.interrupt()
}

// EnforceRebalance makes the application cancel Consume() and call it again, for sarama has no such order.
func (p *sarama) EnforceRebalance(bool) {
	p.Asked.Enforce = true
	p.interrupt()
}

// Stop makes the application call Close(), which waits until Consume() has returned.
func (p *sarama) Stop(o core.CloseOptions) {
	p.Asked.Stop, p.Asked.Closing = true, o
	p.interrupt()
}

// interrupt ends a wait in which the application, or Consume(), looks whether it is to go on.
func (p *sarama) interrupt() {
	switch p.consume.stage {
	case saramaUnsubscribed, saramaRetries:
		p.consume.wait.Until = p.Now
	case saramaPauses:
		if p.Asked.Stop {
			p.consume.wait.Until = p.Now
		}
	}
}

// TopicsChanged tells that the cluster has these topics from now on. The process learns of it by its next refresh,
// every Metadata.RefreshFrequency, or when it calls Consume().
func (p *sarama) TopicsChanged(now clock.Time, topics map[string]assignors.Topic) {
	p.Now = now
	m := &p.Metadata
	m.Show(now)
	m.Learn(topics, core.FirstTick(p.Started, p.Plan.Config.MetadataMaxAge, now.Add(1)))
}
