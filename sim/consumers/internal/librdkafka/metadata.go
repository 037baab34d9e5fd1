package librdkafka

import (
	"slices"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// rdTopic is a topic of the subscription that exists. librdkafka: rd_kafka_topic_info_t.
type rdTopic struct {
	name       string
	partitions int
}

// lookAtTopics notes what the metadata show of the subscription. It reports whether that is something else than before.
// librdkafka: rd_kafka_cgrp_update_subscribed_topics.
func (p *librdkafka) lookAtTopics() bool {
	var topics []rdTopic
	for _, name := range existing(&p.Client) {
		topics = append(topics, rdTopic{name, p.Metadata.Topics[name].Partitions})
	}
	changed := !slices.Equal(topics, p.main.effective)
	p.main.effective = topics
	return changed
}

// TopicsChanged tells that the cluster has these topics from now on. The process learns of it by its next refresh: after
// topic.metadata.refresh.interval.ms, counted from its start, or sooner because something is missing.
func (p *librdkafka) TopicsChanged(now clock.Time, topics map[string]assignors.Topic) {
	p.Now = now
	m := &p.Metadata
	m.Show(now) // a frozen process looks at that later
	due := core.FirstTick(m.Refreshed, p.Plan.Config.MetadataMaxAge, now.Add(1))
	if p.MissesIn(topics) {
		due = min(due, now.Add(p.Plan.Config.RetryBackoff))
	}
	if p.Misses(m.Topics) && !p.Misses(topics) {
		due = min(due, now.Add(rdJoinInterval))
	}
	m.Learn(topics, due)
}

// metadataDue returns when the next refresh shows something new.
func (p *librdkafka) metadataDue() clock.Time {
	if p.Metadata.Newer == nil {
		return clock.Never
	}
	return max(p.Metadata.Due, p.main.servedAt.Add(1))
}

// checkMetadata lets every member rejoin whose topics are others now, or have other partitions; a cooperative one gives up
// first what does not exist any more. librdkafka: rd_kafka_cgrp_metadata_update_check.
func (p *librdkafka) checkMetadata() {
	m := &p.Metadata
	if m.Newer == nil || p.Now < m.Due {
		return
	}
	p.Refresh()
	p.takeTopics()
}

// takeTopics goes on after a look at new metadata.
func (p *librdkafka) takeTopics() {
	const reason = "cached metadata has changed"
	if !p.lookAtTopics() || p.main.join == rdJoinInit || p.main.terminating {
		return
	}
	gone := slices.DeleteFunc(slices.Clone(p.Assigned), func(tp wire.TopicPartition) bool {
		return slices.Contains(existing(&p.Client), tp.Topic)
	})
	switch {
	case !p.Cooperative || p.rebalancing():
		p.revokeAllUnlessRebalancing(false, reason)
	case len(gone) > 0:
		p.main.lost, p.main.rejoins = true, p.Leading
		p.offer(core.ListenerCall{Kind: core.Revoking, Partitions: gone})
	default:
		p.rejoin(reason)
	}
}
