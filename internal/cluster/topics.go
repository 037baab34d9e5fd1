package cluster

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"simulate/internal/snapshot"
)

// The special timestamps of ListOffsets.
const (
	latest   = -1
	earliest = -2
)

type partition struct {
	topic string
	index int32
}

// position is an answer of ListOffsets. The offset is negative if no record is as recent as the timestamp.
type position struct {
	offset, timestampMs int64
	err                 error
}

type positions map[partition]position

// listOffsets returns the first position at or after a timestamp in each partition.
func (c *Client) listOffsets(ctx context.Context, topics []kmsg.MetadataResponseTopic, timestamp int64) (positions, error) {
	found, requests := positions{}, map[int32]*kmsg.ListOffsetsRequest{}
	for _, t := range topics {
		name := text(t.Topic)
		for _, p := range t.Partitions {
			found[partition{name, p.Partition}] = position{err: kerr.LeaderNotAvailable}
			if c.brokers[p.Leader] == "" {
				continue
			}
			r := cmp.Or(requests[p.Leader], kmsg.NewPtrListOffsetsRequest())
			if n := len(r.Topics); n == 0 || r.Topics[n-1].Topic != name {
				r.Topics = append(r.Topics, kmsg.ListOffsetsRequestTopic{Topic: name})
			}
			one, last := kmsg.NewListOffsetsRequestTopicPartition(), &r.Topics[len(r.Topics)-1]
			one.Partition, one.Timestamp = p.Partition, timestamp
			last.Partitions, requests[p.Leader] = append(last.Partitions, one), r
		}
	}
	for leader, request := range requests {
		response, err := ask[*kmsg.ListOffsetsResponse](ctx, c, leader, request)
		if err != nil {
			return nil, err
		}
		for _, t := range response.Topics {
			for _, p := range t.Partitions {
				found[partition{t.Topic, p.Partition}] = position{p.Offset, p.Timestamp, kerr.ErrorForCode(p.ErrorCode)}
			}
		}
	}
	return found, nil
}

// bounds are the first position of each partition, the first since a time, and the end.
type bounds struct{ start, since, end positions }

func (c *Client) bounds(ctx context.Context, topics []kmsg.MetadataResponseTopic, since time.Time) (b bounds, err error) {
	b.start, err = c.listOffsets(ctx, topics, earliest)
	if b.since = b.start; err == nil && since.UnixMilli() > 0 {
		b.since, err = c.listOffsets(ctx, topics, since.UnixMilli())
	}
	if err == nil {
		b.end, err = c.listOffsets(ctx, topics, latest)
	}
	return b, err
}

func (b bounds) err(p partition) error { return cmp.Or(b.start[p].err, b.since[p].err, b.end[p].err) }

const (
	ratePeriod = time.Hour       // the record rate is averaged over this time
	idleCheck  = 2 * time.Second // also the shortest period that gives a rate
)

// readTopics adds the partitions and the record rate of the subscribed topics, from offsets alone.
func (c *Client) readTopics(ctx context.Context, s *snapshot.Snapshot) error {
	topics, err := c.metadata(ctx, subscribedTopics(s)...)
	if err != nil {
		return err
	}
	slices.SortFunc(topics, func(a, b kmsg.MetadataResponseTopic) int { return cmp.Compare(text(a.Topic), text(b.Topic)) })
	b, err := c.bounds(ctx, topics, time.Now().Add(-ratePeriod))
	if err != nil {
		return err
	}
	measured := time.Now()
	var idle []kmsg.MetadataResponseTopic
	for _, t := range topics {
		if t.ErrorCode == kerr.TopicAuthorizationFailed.Code {
			s.Note("Describe on the subscribed topics would add their partitions and record rates")
		}
		if len(t.Partitions) == 0 {
			continue
		}
		topic, err := b.measure(t, measured)
		if err != nil {
			s.Note("a record rate could not be measured: " + err.Error())
		} else if topic.Records == 0 {
			idle = append(idle, t)
		}
		s.Topics = append(s.Topics, topic)
	}
	return c.checkIdle(ctx, s, idle, b.end, measured)
}

// subscribedTopics includes the topics of former members, so that a group that is empty now has some.
func subscribedTopics(s *snapshot.Snapshot) []string {
	names, consumers := map[string]bool{}, map[string]bool{}
	add := func(group string, m *snapshot.Member) {
		if m != nil && consumers[group] {
			for _, name := range m.Topics {
				names[name] = true
			}
		}
	}
	for _, g := range s.Groups {
		consumers[g.Name] = g.ProtocolType == consumerType
		for _, m := range g.Members {
			add(g.Name, &m)
		}
	}
	for _, change := range s.Changes {
		add(change.Group, change.Member)
	}
	return slices.Sorted(maps.Keys(names))
}

// measure counts the records whose timestamps are in the last ratePeriod.
func (b bounds) measure(t kmsg.MetadataResponseTopic, now time.Time) (snapshot.Topic, error) {
	topic := snapshot.Topic{Name: text(t.Topic), Partitions: len(t.Partitions)}
	var records, periodMs int64
	for _, p := range t.Partitions {
		key := partition{topic.Name, p.Partition}
		if err := b.err(key); err != nil {
			return topic, err
		}
		first, isEmpty := b.since[key], b.start[key].offset == b.end[key].offset
		if first.offset >= 0 {
			records += b.end[key].offset - first.offset
		}
		if first.offset == b.start[key].offset { // the log is younger than the period
			periodMs = max(periodMs, now.UnixMilli()-first.timestampMs)
		} else if !isEmpty {
			periodMs = max(periodMs, ratePeriod.Milliseconds())
		}
	}
	if records == 0 {
		topic.PeriodMs = ratePeriod.Milliseconds()
	} else if periodMs >= idleCheck.Milliseconds() {
		topic.Records, topic.PeriodMs = records, periodMs
	}
	return topic, nil
}

// checkIdle watches the topics that have no recent timestamp, because a producer can set old ones.
func (c *Client) checkIdle(ctx context.Context, s *snapshot.Snapshot, idle []kmsg.MetadataResponseTopic, before positions, since time.Time) error {
	if len(idle) == 0 {
		return nil
	}
	if err := sleep(ctx, idleCheck); err != nil {
		return err
	}
	after, err := c.listOffsets(ctx, idle, latest)
	appended := map[string]int64{}
	for key, p := range after {
		if p.err == nil {
			appended[key.topic] += p.offset - before[key].offset
		}
	}
	for i, t := range s.Topics {
		if n := appended[t.Name]; n > 0 {
			s.Topics[i].Records, s.Topics[i].PeriodMs = n, time.Since(since).Milliseconds()
		}
	}
	return err
}
