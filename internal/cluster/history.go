package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"simulate/internal/progress"
	"simulate/internal/snapshot"
	"simulate/sim/coordinator"
)

// leadIn is how many records are read at the start of a partition, and before Options.Since. The former are the
// compacted state, which has the timeouts of a stable group. The latter show the commits before the first change.
const leadIn = 100_000

const fetchBytes = 2 << 20

// span is a partition of __consumer_offsets with the offsets that bound its reading.
type span struct {
	index, leader     int32
	start, since, end int64
}

func (p span) size() int64 { return p.end - p.start }

// historyReader passes records of __consumer_offsets to a history.
type historyReader struct {
	*Client
	history          *snapshot.History
	skipped, limited bool // records were left unread; the limit was the reason
}

// readHistory reads the partitions of __consumer_offsets that hold the groups.
func (c *Client) readHistory(ctx context.Context, s *snapshot.Snapshot, o Options) error {
	groups := map[string]bool{}
	for _, g := range s.Groups {
		groups[g.Name] = true
	}
	spans, err := c.spans(ctx, groups, o)
	if err != nil {
		return fmt.Errorf("reading %s: %w", offsetsTopic, err)
	}
	limit := int64(cmp.Or(o.MaxRecords, DefaultMaxRecords))
	var total int64
	for _, p := range spans {
		total += p.size()
	}
	progress.From(ctx).BeginAtMost("reading "+offsetsTopic, int(min(total, limit)))
	r := historyReader{Client: c, history: snapshot.NewHistory(func(name string) bool { return groups[name] })}
	left := limit
	for i := range spans { // what a small partition does not use goes to the larger ones
		read, err := r.readPartition(ctx, &spans[i], left/int64(len(spans)-i))
		if err != nil {
			return fmt.Errorf("reading %s-%d: %w", offsetsTopic, spans[i].index, err)
		}
		left -= read
	}
	r.history.Into(s)
	if r.limited {
		s.Note(fmt.Sprintf("older history was skipped to stay within %d records; raise --max-records, or select a --group", limit))
	}
	if r.skipped && slices.ContainsFunc(s.Groups, lacksTimeouts) {
		s.Note("some members' timeouts are in records that were skipped; omit --since, or raise --max-records")
	}
	if !o.Since.IsZero() {
		dropBefore(s, o.Since.UnixMilli())
	}
	return nil
}

func lacksTimeouts(g snapshot.Group) bool {
	return slices.ContainsFunc(g.Members, func(m snapshot.Member) bool { return m.RebalanceTimeoutMs == 0 })
}

func dropBefore(s *snapshot.Snapshot, sinceMs int64) {
	s.Changes = slices.DeleteFunc(s.Changes, func(c snapshot.Change) bool { return c.AtMs < sinceMs })
	for i, g := range s.Groups {
		if g.HistoryFromMs != 0 && g.HistoryFromMs < sinceMs {
			s.Groups[i].HistoryFromMs, s.Groups[i].HistoryCut = sinceMs, "left out by --since"
		}
	}
}

func (c *Client) offsetsMetadata(ctx context.Context) (kmsg.MetadataResponseTopic, error) {
	topics, err := c.metadata(ctx, offsetsTopic)
	if err != nil || len(topics) == 0 {
		return kmsg.MetadataResponseTopic{}, cmp.Or[error](err, kerr.UnknownTopicOrPartition)
	}
	return topics[0], kerr.ErrorForCode(topics[0].ErrorCode)
}

// spans returns the partitions that hold the groups, the smallest first.
func (c *Client) spans(ctx context.Context, groups map[string]bool, o Options) (spans []span, err error) {
	topic, err := c.offsetsMetadata(ctx)
	if err != nil {
		return nil, err
	}
	needed := map[int32]bool{}
	for name := range groups {
		needed[coordinator.PartitionOf(name, max(1, len(topic.Partitions)))] = true
	}
	topic.Partitions = slices.DeleteFunc(topic.Partitions, func(p kmsg.MetadataResponseTopicPartition) bool { return !needed[p.Partition] })
	b, err := c.bounds(ctx, []kmsg.MetadataResponseTopic{topic}, o.Since)
	if err != nil {
		return nil, err
	}
	for _, p := range topic.Partitions {
		key := partition{offsetsTopic, p.Partition}
		if err := b.err(key); err != nil {
			return nil, fmt.Errorf("partition %d: %w", p.Partition, err)
		}
		one := span{index: p.Partition, leader: p.Leader, start: b.start[key].offset, since: b.since[key].offset, end: b.end[key].offset}
		if one.since < 0 {
			one.since = one.end
		}
		spans = append(spans, one)
	}
	slices.SortFunc(spans, func(a, b span) int { return cmp.Or(cmp.Compare(a.size(), b.size()), cmp.Compare(a.index, b.index)) })
	return spans, nil
}

// readPartition reads at most limit records: the start of the partition, and then the newest.
func (r *historyReader) readPartition(ctx context.Context, p *span, limit int64) (read int64, err error) {
	head, offset, err := r.readFrom(ctx, p, p.start, min(leadIn, limit/4))
	if err != nil {
		return head, err
	}
	affordable, wanted := p.end-(limit-head), p.since-leadIn
	if resume := max(affordable, wanted); resume > offset {
		r.history.Skip(p.index)
		offset, r.skipped, r.limited = resume, true, r.limited || affordable > wanted
	}
	tail, _, err := r.readFrom(ctx, p, offset, limit-head)
	return head + tail, err
}

// readFrom reads at most limit records from an offset on, and returns their number and the next offset.
func (r *historyReader) readFrom(ctx context.Context, p *span, offset, limit int64) (int64, int64, error) {
	var read int64
	for offset < p.end && read < limit {
		records, next, err := r.fetch(ctx, p, offset)
		if err != nil {
			return read, offset, err
		}
		progress.From(ctx).Add(float64(min(int64(len(records)), limit-read)))
		for _, record := range records {
			if record.Offset >= p.end || read == limit {
				return read, record.Offset, nil
			}
			if read++; record.Attrs.IsControl() {
				record.Key = nil
			}
			r.history.Add(p.index, record.Offset, record.Timestamp.UnixMilli(), record.Key, record.Value)
		}
		if next <= offset { // the rest was compacted away
			return read, p.end, nil
		}
		offset = next
	}
	return read, offset, nil
}

// fetch returns the records from an offset on, and the next offset. It follows the partition to a new leader.
func (c *Client) fetch(ctx context.Context, p *span, offset int64) ([]*kgo.Record, int64, error) {
	for attempt := 0; ; attempt++ {
		fetched, err := c.fetchFromLeader(ctx, p, offset)
		if err != nil {
			return nil, 0, err
		}
		options := kgo.ProcessFetchPartitionOpts{KeepControlRecords: true, Offset: offset, Topic: offsetsTopic, Partition: p.index}
		got, next := kgo.ProcessFetchPartition(options, fetched, kgo.DefaultDecompressor(), nil)
		if !kerr.IsRetriable(got.Err) || attempt == retries || sleep(ctx, retryBackoff) != nil {
			return got.Records, next, got.Err
		}
		topic, err := c.offsetsMetadata(ctx)
		if err != nil {
			return nil, 0, err
		}
		for _, moved := range topic.Partitions {
			if moved.Partition == p.index && c.brokers[moved.Leader] != "" {
				p.leader = moved.Leader
			}
		}
	}
}

// fetchFromLeader waits while a quota is exceeded, which the broker signals with an empty answer.
func (c *Client) fetchFromLeader(ctx context.Context, p *span, offset int64) (*kmsg.FetchResponseTopicPartition, error) {
	one := kmsg.NewFetchRequestTopicPartition()
	one.Partition, one.FetchOffset, one.PartitionMaxBytes = p.index, offset, fetchBytes
	request := kmsg.NewPtrFetchRequest()
	request.MaxBytes, request.SessionEpoch = fetchBytes, -1 // no fetch session
	request.Topics = []kmsg.FetchRequestTopic{{Topic: offsetsTopic, Partitions: []kmsg.FetchRequestTopicPartition{one}}}
	for {
		response, err := ask[*kmsg.FetchResponse](ctx, c, p.leader, request)
		if err == nil {
			err = sleep(ctx, time.Duration(response.ThrottleMillis)*time.Millisecond)
		}
		switch {
		case err != nil:
			return nil, err
		case len(response.Topics) == 1 && len(response.Topics[0].Partitions) == 1:
			return &response.Topics[0].Partitions[0], nil
		case response.ThrottleMillis <= 0:
			return nil, cmp.Or(kerr.ErrorForCode(response.ErrorCode), errors.New("the broker's answer has no records"))
		}
	}
}
