package coordinator

import (
	"cmp"

	"simulate/sim/clock"
	"simulate/sim/internal/consumergroup"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Types of the consumer protocol (KIP-848).
type (
	// ConsumerConfig holds the broker's group.consumer.* settings.
	ConsumerConfig = consumergroup.Config
	// ConsumerSnapshot is the whole memory of a consumer group.
	ConsumerSnapshot = consumergroup.Snapshot
	// Blocker is a member that keeps a consumer group from becoming Stable.
	Blocker = consumergroup.Blocker
	// ClusterTopics is an immutable version of the cluster's topic metadata.
	ClusterTopics = consumergroup.Topics
	// TopicChange creates, resizes or deletes a topic in ClusterTopics.
	TopicChange = consumergroup.Topic
	// ConsumerRecord is a record of a consumer group.
	ConsumerRecord consumergroup.Record
)

func (*ConsumerRecord) record() {}

// ConfigureGroup overrides the broker's consumer group settings for one group, as a group configuration does.
func (s *Shard) ConfigureGroup(group string, cfg ConsumerConfig) {
	if s.groupConfigs == nil {
		s.groupConfigs = map[string]*ConsumerConfig{}
	}
	s.groupConfigs[group] = &cfg
}

// SetTopics tells the shard which topics exist. A consumer group reacts at its next heartbeat.
func (s *Shard) SetTopics(topics *ClusterTopics) {
	for _, g := range s.groups.all() {
		if g.consumer != nil {
			g.consumer.TopicsChanged(s.topics, topics)
		}
	}
	s.topics = topics
}

// ConsumerSnapshot returns the memory of a consumer group. It reports false if there is none, or the shard is loading.
func (s *Shard) ConsumerSnapshot(group string) (ConsumerSnapshot, bool) {
	if c := s.consumerGroup(group); c != nil && s.serving == active {
		return c.Snapshot(), true
	}
	return ConsumerSnapshot{}, false
}

// IsConsumerGroup reports whether the group exists and is a consumer group.
func (s *Shard) IsConsumerGroup(group string) bool { return s.consumerGroup(group) != nil }

// consumerGroup returns nil if the group is missing or classic.
func (s *Shard) consumerGroup(id string) *consumergroup.Group {
	if g, ok := s.groups.get(id); ok {
		return g.consumer
	}
	return nil
}

// consumerEntry returns the entry of a consumer group in the shard's table. The entry has no classic members. It
// mirrors the state and the epoch, so deletion, retention and the trace treat both group types alike.
func (s *Shard) consumerEntry(c *consumergroup.Group) *group {
	g := s.emptyGroup(c.ID)
	g.consumer, g.protocolType = c, consumerProtocol
	return g
}

// mirror copies the state of the consumer group to its entry and records a change.
func (g *group) mirror(cause consumergroup.Cause) {
	g.generation = g.consumer.Epoch()
	if to := g.consumer.State(); to != g.state {
		g.prev, g.state, g.since = g.state, to, g.shard.now
		g.record(trace.Event{
			Kind: trace.GroupBecame, From: g.prev, To: to, Generation: g.generation, Members: int32(g.consumer.Size()),
			Reason: cmp.Or(cause.Reason, trace.Reconciled), Member: cause.Member, Instance: cause.Instance,
		})
	}
}

func (s *Shard) appendConsumer(records []*consumergroup.Record) {
	if s.records == nil {
		s.records = pop(&s.spares.records)
	}
	for _, r := range records {
		s.append((*ConsumerRecord)(r))
	}
}

// appendGroupTombstones writes the records that delete a group of either type.
func (s *Shard) appendGroupTombstones(g *group) {
	if g.consumer != nil {
		s.appendConsumer(g.consumer.Tombstones())
	} else {
		s.append(GroupMetadataRecord{Group: g.id, Tombstone: true})
	}
}

func (s *Shard) replayConsumer(r *consumergroup.Record) {
	c := s.consumerGroup(r.Group)
	switch {
	case c == nil && r.Value == nil:
		return
	case c == nil:
		c = consumergroup.NewGroup(r.Group)
		s.groups.put(r.Group, s.consumerEntry(c))
	case r.Type == consumergroup.EpochRecord && r.Value == nil:
		s.groups.remove(r.Group)
		return
	}
	c.Apply(r, s.now)
	g, _ := s.groups.get(r.Group)
	g.state, g.generation = c.State(), c.Epoch()
}

func (g *group) consumerLoaded() {
	g.shard.consumers.Announce(g.consumer)
	g.record(trace.Event{Kind: trace.GroupLoaded, To: g.state, Generation: g.generation, Members: int32(g.consumer.Size())})
	g.shard.consumers.Loaded(g.consumer)
}

func (s *Shard) consumerTimerExpired(k TimerKey) {
	t := consumergroup.Timer{Kind: consumergroup.TimerKind(k.Kind - ConsumerSessionTimer), Group: k.Group, Member: k.Member}
	retry := s.consumers.Expire(s.consumerGroup(k.Group), t)
	s.event.timer = nil
	s.event.after = consumerTask{k.Group, k.Member, t.Kind.Reason(), retry}
}

// consumerTask waits for the write of a timer or a regex resolution. A timer tries again if that fails.
type consumerTask struct {
	group  string
	member wire.MemberID
	reason trace.Reason
	retry  func()
}

func (consumerTask) committed(*Shard) {}

func (t consumerTask) refused(s *Shard, why failure) {
	if why.err == wire.NotCoordinator || why.err == wire.CoordinatorLoadInProgress {
		return
	}
	s.sink.Record(trace.Event{
		At: s.now, Kind: trace.TimerFailed, ConsumerGroup: true, Group: t.group, Member: t.member, Reason: t.reason, Err: why.err, For: why.late,
	})
	if t.retry != nil {
		t.retry()
	}
}

// consumerChange ties the records of one batch to the shard's history.
type consumerChange struct {
	g     *group
	batch AppendID
}

func (c consumerChange) settle() { c.g.consumer.Settle(uint64(c.batch)) }

func (consumerChange) renew() {}

func (c consumerChange) revert(AppendID) {
	for _, e := range c.g.shard.consumers.RollBack(c.g.consumer, uint64(c.batch)) {
		c.g.record(e)
	}
	c.g.mirror(consumergroup.Cause{Reason: trace.AppendFailed})
}

// consumerHost implements consumergroup.Host.
type consumerHost struct{ s *Shard }

func (h consumerHost) Record(e trace.Event)   { h.s.sink.Record(e) }
func (h consumerHost) Now() clock.Time        { return h.s.now }
func (h consumerHost) ClassicMaxSize() int    { return h.s.cfg.MaxSize }
func (h consumerHost) Topics() *ClusterTopics { return h.s.topics }
func (h consumerHost) Batch() uint64          { return uint64(h.s.history.batch) }

func (h consumerHost) Config(group string) *ConsumerConfig {
	return cmp.Or(h.s.groupConfigs[group], &h.s.cfg.Consumer)
}

func (h consumerHost) NewMemberID(r *wire.Request) wire.MemberID {
	bare := *r
	bare.API = wire.ConsumerGroupHeartbeat
	return h.s.ids.NewMemberID(bare)
}

func consumerTimer(t consumergroup.Timer) TimerKey {
	return TimerKey{Kind: ConsumerSessionTimer + TimerKind(t.Kind), Group: t.Group, Member: t.Member}
}

func (h consumerHost) SetTimer(t consumergroup.Timer, at clock.Time) {
	h.s.setTimer(consumerTimer(t), at)
}
func (h consumerHost) StopTimer(t consumergroup.Timer) { h.s.stopTimer(consumerTimer(t)) }

func (h consumerHost) Write(c *consumergroup.Group, records []*consumergroup.Record, cause consumergroup.Cause) {
	g, _ := h.s.groups.get(c.ID)
	h.s.appendConsumer(records)
	h.s.history.note(consumerChange{g, h.s.history.batch})
	g.mirror(cause)
}

func (h consumerHost) Background(group string, task func(*consumergroup.Group)) {
	h.s.next = append(h.s.next, func() {
		if c := h.s.consumerGroup(group); c != nil {
			task(c)
		}
		h.s.event.after = consumerTask{group: group, reason: trace.RegexMatched}
	})
}
