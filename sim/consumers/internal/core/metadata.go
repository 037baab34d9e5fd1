package core

import (
	"slices"
	"strings"

	"simulate/sim/assignors"
	"simulate/sim/clock"
)

// metadata is what a process knows of the cluster's topics. Refreshes that show nothing new are not
// computed; whether one is due follows from the first one and the interval. The maps are never changed.
// Kafka: Metadata, ConsumerMetadata.
type metadata struct {
	Topics    map[string]assignors.Topic
	Newer     map[string]assignors.Topic // what the refresh at due will show, nil when that is nothing new
	Due       clock.Time
	Refreshed clock.Time // a refresh, from which the next ones are counted
	News      bool       // topics, subscription or what the leader watches have changed since the last look
	unmatched bool       // topics have changed since the pattern was matched

	// Of a leader: the topics of its group, and what the last assignment was computed from.
	// Kafka: ConsumerCoordinator.assignmentSnapshot.

	Watched  []string
	Snapshot map[string]assignors.Topic
}

// Show makes what the refresh at due has shown the current metadata.
func (m *metadata) Show(now clock.Time) {
	if m.Newer != nil && now >= m.Due {
		m.Topics, m.Newer, m.News, m.unmatched = m.Newer, nil, true, true
	}
}

// Learn notes that the cluster has these topics from now on, which a refresh at due will show; an earlier one that was to
// show older news shows these.
func (m *metadata) Learn(topics map[string]assignors.Topic, due clock.Time) {
	if m.Newer != nil {
		due = min(due, m.Due)
	}
	m.Newer, m.Due = topics, due
}

// Hasten lets a refresh that shows something new come no later than at.
func (m *metadata) Hasten(at clock.Time) {
	if m.Newer != nil {
		m.Due = min(m.Due, at)
	}
}

// Misses reports whether a topic that the process asks for by name is not there. It asks again and again then,
// after some attempts every retry.backoff.max.ms.
func (p *Client) Misses(topics map[string]assignors.Topic) bool {
	return p.Subscription.Pattern == nil && slices.ContainsFunc(p.Subscription.Topics, func(name string) bool { return topics[name].Partitions == 0 })
}

// MissesIn reports whether something that is assigned does not exist any more. A Fetch of that is answered
// at once with an error, for which the client asks for metadata.
func (p *Client) MissesIn(topics map[string]assignors.Topic) bool {
	for _, tp := range p.Assigned {
		if int(tp.Partition) >= topics[tp.Topic].Partitions {
			return true
		}
	}
	return false
}

// Refresh takes what a refresh has shown since the last look.
func (p *Client) Refresh() {
	m := &p.Metadata
	if m.Show(p.Now); m.unmatched {
		m.unmatched = false
		before := p.Subscription.Topics
		p.matchPattern()
		p.RecordSubscription(before)
	}
}

// RefreshNow asks for the metadata without waiting for the next refresh, as a consumer does that subscribes by
// pattern before it joins. Kafka: ConsumerCoordinator.poll.
func (p *Client) RefreshNow() {
	p.Metadata.Refreshed = p.Now
	p.Metadata.Hasten(p.Now)
	p.Refresh()
}

// watch notes what an assignment is computed from: the leader looks after all topics of its group, so that
// it finds out when another assignment is due. For topics to which it does not subscribe itself it asks anew.
// Kafka: ConsumerCoordinator.onLeaderElected, updateGroupSubscription.
func (p *Client) watch(members []assignors.Member) {
	m := &p.Metadata
	m.Watched = m.Watched[:0]
	for i := range members {
		for _, topic := range members[i].Topics {
			if !slices.Contains(m.Watched, topic) {
				m.Watched = append(m.Watched, topic)
			}
		}
	}
	if slices.ContainsFunc(m.Watched, func(topic string) bool { return !slices.Contains(p.Subscription.Topics, topic) }) {
		p.RefreshNow()
	}
	p.Refresh()
	m.Snapshot = m.Topics
}

// NextMetadata returns when a leader, or a member that subscribes by pattern, learns of new metadata: who waits then has
// to look.
func (p *Client) NextMetadata() clock.Time {
	if p.Metadata.Newer == nil || !p.Leading && p.Subscription.Pattern == nil {
		return clock.Never
	}
	return p.Metadata.Due
}

// TakeNews returns why a member has to rejoin because of what has changed since the last look, "" when nothing has that
// matters: another subscription, or for a leader other partitions than its assignment knew; about partitions other
// members do nothing.
// Kafka: ConsumerCoordinator.rejoinNeededOrPending.
func (p *Client) TakeNews() (reason string) {
	if !p.Metadata.News {
		return ""
	}
	p.Metadata.News = false
	switch {
	case p.Leading && p.PartitionsChanged():
		return "cached metadata has changed"
	case p.subscriptionChanged():
		return "subscription has changed"
	}
	return ""
}

// PartitionsChanged reports whether the topics of the leader's group have other partitions than its assignment knew.
func (p *Client) PartitionsChanged() bool {
	m := &p.Metadata
	return slices.ContainsFunc(m.Watched, func(topic string) bool {
		return m.Topics[topic].Partitions != m.Snapshot[topic].Partitions
	})
}

// IsLegalTopic reports whether brokers accept the name of a topic. For any other one they answer Metadata with an
// error that leaves poll(). Kafka: org.apache.kafka.common.internals.Topic.validate.
func IsLegalTopic(name string) bool {
	const legal = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
	if name == "" || name == "." || name == ".." || len(name) > 249 {
		return false
	}
	return strings.Trim(name, legal) == ""
}

func AnyIllegal(topics []string) bool {
	return slices.ContainsFunc(topics, func(t string) bool { return !IsLegalTopic(t) })
}
