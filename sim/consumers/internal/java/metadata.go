package java

import (
	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
)

// TopicsChanged tells that the cluster has these topics from now on. The process learns of it by its next
// refresh: after metadata.max.age.ms, counted from its first one, or sooner because it asks anew.
func (p *java) TopicsChanged(now clock.Time, topics map[string]assignors.Topic) {
	p.Now = now
	m := &p.Metadata
	m.Show(now) // a frozen process looks at that later
	due := p.nextRefresh()
	if p.MissesIn(topics) {
		due = min(due, now.Add(p.Plan.Config.RetryBackoff))
	}
	if p.Misses(m.Topics) && !p.Misses(topics) {
		due = min(due, now.Add(p.Plan.Config.RetryBackoffMax))
	}
	m.Learn(topics, due)
	if p.poll.wait.Kind == core.WaitRecords {
		p.poll.wait.Until = min(p.poll.wait.Until, p.NextMetadata())
	}
}

// nextRefresh returns the instant of the next periodic refresh. While the process fetches, the answer comes
// behind that of the Fetch in flight, for both use one connection.
func (p *java) nextRefresh() clock.Time {
	age := max(p.Plan.Config.MetadataMaxAge, p.Plan.Config.RetryBackoff)
	at := max(p.Metadata.Refreshed, p.bootstrapped)
	if at == 0 {
		return clock.Never
	}
	for at <= p.Now {
		at = at.Add(age)
		if behind := at.Sub(p.poll.fetchAt) % core.FetchCycle; behind > 0 && p.HasPositions() {
			at = at.Add(core.FetchCycle - behind)
		}
		p.Metadata.Refreshed = at.Add(-age)
	}
	return at
}

// asksForNewTopics lets the metadata of a new subscription come behind the Fetch in flight: topics that are younger
// than the last refresh are known from then on. With an illegal name among the topics they make poll() throw.
// Kafka: KafkaConsumer.subscribe, Metadata.requestUpdateForNewTopics.
func (p *java) asksForNewTopics() {
	m, answered := &p.Metadata, p.Now
	if p.HasPositions() {
		answered = p.poll.fetchAt.Add((p.Now.Sub(p.poll.fetchAt)/core.FetchCycle + 1) * core.FetchCycle)
	}
	m.Refreshed = answered
	m.Hasten(answered)
	p.poll.throwsAt = clock.Never
	if core.AnyIllegal(p.Subscription.Topics) {
		p.poll.throwsAt = answered
	}
}

// noticeChanges lets a member of a stable group rejoin because of what has changed.
func (p *java) noticeChanges() {
	p.Refresh()
	if p.State != core.Stable || p.rejoinNeeded || p.join.Stage != core.NoJoin {
		return
	}
	if reason := p.TakeNews(); reason != "" {
		p.requestRejoin(reason)
	}
}
