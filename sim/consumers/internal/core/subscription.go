package core

import (
	"regexp"
	"slices"
	"strings"

	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Subscription is what an application subscribes to: topics by name, or all whose names match a pattern as a
// whole. The zero value is no subscription.
type Subscription struct {
	Topics  []string // names, each once; empty with a pattern
	Pattern string   // one that CompilePattern takes; "" with topics by name
}

// subscription is the one of a process. Kafka: SubscriptionState, ConsumerCoordinator.joinedSubscription.
type subscription struct {
	Topics  []string       // of a pattern: the matching ones that the metadata have shown
	Pattern *regexp.Regexp // nil for topics by name
	Regex   string         // the pattern as it was written
	Joined  []string       // what the last JoinGroup said
	Sent    bool           // whether there was one
}

// None reports whether there is no subscription. Poll() would throw then, so the application does not call it.
func (s *subscription) None() bool { return s.Pattern == nil && len(s.Topics) == 0 }

// Excludes reports whether subscribe() throws: topics by name and a pattern are mutually exclusive, until the
// application unsubscribes. Kafka: SubscriptionState.setSubscriptionType.
func (s *subscription) Excludes(to Subscription) bool {
	return s.Pattern != nil && len(to.Topics) > 0 || len(s.Topics) > 0 && s.Pattern == nil && to.Pattern != ""
}

// Wants reports whether a topic may be assigned. Kafka: SubscriptionState.checkAssignmentMatchedSubscription.
func (s *subscription) Wants(topic string) bool {
	if s.Pattern != nil {
		return s.Pattern.MatchString(topic)
	}
	return slices.Contains(s.Topics, topic)
}

// Wanted returns those of the partitions that may be assigned.
func (s *subscription) Wanted(partitions []wire.TopicPartition) []wire.TopicPartition {
	var wanted []wire.TopicPartition
	for _, tp := range partitions {
		if s.Wants(tp.Topic) {
			wanted = append(wanted, tp)
		}
	}
	return wanted
}

// CompilePattern compiles the pattern of a subscription, which whole names must match as in
// java.util.regex.Matcher.matches. The error says what Go's regexp does not understand of it.
func CompilePattern(pattern string) (*regexp.Regexp, error) {
	return regexp.Compile("^(?:" + pattern + ")$")
}

// subscribe takes a subscription as the current one.
func (p *Client) subscribe(to Subscription) {
	s := &p.Subscription
	s.Topics, s.Pattern, s.Regex = slices.Clone(to.Topics), nil, to.Pattern
	p.Metadata.News = true
	if to.Pattern != "" {
		pattern, err := CompilePattern(to.Pattern)
		if err != nil {
			panic("consumers: " + err.Error())
		}
		s.Pattern = pattern
	}
	p.matchPattern()
}

// ChangeSubscription lets the application subscribe to something else.
func (p *Client) ChangeSubscription(to Subscription) {
	before := p.Subscription.Topics
	p.subscribe(to)
	p.RecordSubscription(before)
}

// matchPattern looks in the metadata for the topics that a pattern matches.
// Kafka: ConsumerCoordinator.updatePatternSubscription.
func (p *Client) matchPattern() {
	s := &p.Subscription
	if s.Pattern == nil {
		return
	}
	s.Topics = nil
	for topic := range p.Metadata.Topics {
		if s.Pattern.MatchString(topic) {
			s.Topics = append(s.Topics, topic)
		}
	}
	slices.Sort(s.Topics)
}

// RecordSubscription tells what is subscribed to, if it was something else before.
func (p *Client) RecordSubscription(before []string) {
	if topics := p.Subscription.Topics; !equalSets(before, topics) {
		p.Record(trace.Event{Kind: trace.SubscriptionChanged, Member: p.MemberID, Text: strings.Join(slices.Sorted(slices.Values(topics)), ",")})
	}
}

// NoLongerSubscribed returns what is assigned of topics that are not subscribed to any more.
func (p *Client) NoLongerSubscribed() []wire.TopicPartition {
	return slices.DeleteFunc(slices.Clone(p.Assigned), func(tp wire.TopicPartition) bool {
		return slices.Contains(p.Subscription.Topics, tp.Topic)
	})
}

// subscriptionChanged reports whether the last JoinGroup said something else.
func (p *Client) subscriptionChanged() bool {
	s := &p.Subscription
	return s.Sent && !equalSets(s.Topics, s.Joined)
}

// AdoptTopics adds to the subscription what the leader assigned beyond it, which happens to a pattern when the
// leader's metadata are newer. Kafka: ConsumerCoordinator.maybeUpdateJoinedSubscription.
func (p *Client) AdoptTopics(assigned []wire.TopicPartition) {
	s := &p.Subscription
	if s.Pattern == nil {
		return
	}
	before := slices.Clone(s.Topics)
	for _, tp := range assigned {
		if !slices.Contains(s.Joined, tp.Topic) {
			s.Joined = append(s.Joined, tp.Topic)
		}
		if !slices.Contains(s.Topics, tp.Topic) {
			s.Topics = append(s.Topics, tp.Topic)
		}
	}
	p.RecordSubscription(before)
}

func equalSets(a, b []string) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(s string) bool { return !slices.Contains(b, s) })
}
