package records

import (
	"math/bits"
	"slices"
	"time"

	"simulate/sim/clock"
	"simulate/sim/wire"
)

// Rate is how many records arrive in a topic, in all of its partitions together. The zero Rate is none.
type Rate struct {
	Records int64         // from 0 to MostRecords
	Per     time.Duration // positive where Records is
}

// MostRecords bounds the records of a rate, so that what arrives in ten years can be counted.
const MostRecords = 1_000_000_000

// by returns how many records have arrived at an instant, if the first one arrives 1/rate after the start.
func (r Rate) by(at clock.Time) int64 {
	if r.Records == 0 {
		return 0
	}
	hi, lo := bits.Mul64(uint64(at), uint64(r.Records))
	n, _ := bits.Div64(hi, lo, uint64(r.Per))
	return int64(n)
}

// arrival returns when record number n arrives, counted from 1: the first instant by which there are n.
func (r Rate) arrival(n int64) clock.Time {
	hi, lo := bits.Mul64(uint64(n), uint64(r.Per))
	at, rest := bits.Div64(hi, lo, uint64(r.Records))
	if rest > 0 {
		at++
	}
	return clock.Time(at)
}

// Logs are the logs of topics, with their past. They are the truth of the cluster, which consumers see at once; of
// partitions they learn by their metadata.
type Logs struct {
	topics map[string]*topic
	first  *topic        // most scenarios have one, which then needs no map
	ahead  time.Duration // the sum of all skips

	version int        // counts the changes, for cursors
	changed clock.Time // when a topic last grew or was deleted
}

// topic is one topic. Its records go to its partitions in turn.
type topic struct {
	name      string
	rate      Rate
	backlog   int64      // records that were there at the start, over the partitions of that time
	stretches []stretch  // in which the number of partitions was the same
	deleted   clock.Time // clock.Never while it is there
	skipped   []int64    // records that arrived during skips, by partition
}

// stretch is a part of the time in which a topic has the same partitions.
type stretch struct {
	from       int64 // how many records had arrived before it
	partitions int64
}

// NewLogs returns the logs of no topic.
func NewLogs() *Logs { return &Logs{topics: map[string]*topic{}} }

// Create adds a topic in which backlog records are at the start of the run, in equal parts, and others arrive at
// a rate.
func (l *Logs) Create(name string, partitions int, rate Rate, backlog int64) {
	l.version++
	l.topics[name] = &topic{name: name, rate: rate, backlog: backlog, deleted: clock.Never, stretches: []stretch{{partitions: int64(partitions)}}}
	if l.first == nil || l.first.name == name {
		l.first = l.topics[name]
	}
}

func (l *Logs) find(name string) *topic {
	if l.first != nil && l.first.name == name {
		return l.first
	}
	return l.topics[name]
}

// Grow gives a topic more partitions from an instant on.
func (l *Logs) Grow(name string, partitions int, at clock.Time) {
	l.version, l.changed = l.version+1, max(l.changed, at)
	if t := l.find(name); t != nil {
		t.stretches = append(t.stretches, stretch{t.rate.by(at.Add(l.ahead)), int64(partitions)})
	}
}

// Delete ends a topic at an instant. No records arrive in one that is created again under its name.
func (l *Logs) Delete(name string, at clock.Time) {
	l.version, l.changed = l.version+1, max(l.changed, at)
	if t := l.find(name); t != nil {
		t.deleted = min(t.deleted, at)
	}
}

// has returns the topic of that name, nil when it is not there at an instant.
func (l *Logs) has(name string, at clock.Time) *topic {
	if t := l.find(name); t != nil && at < t.deleted {
		return t
	}
	return nil
}

// End returns the offset behind the last record that a partition has at an instant: how many have arrived in it. Where
// there is no such partition it is 0.
func (l *Logs) End(tp wire.TopicPartition, at clock.Time) int64 {
	t := l.has(tp.Topic, at)
	if t == nil {
		return 0
	}
	end := share(t.backlog, t.stretches[0].partitions, int64(tp.Partition))
	end -= t.skippedIn(tp.Partition)
	to := t.rate.by(at.Add(l.ahead))
	for i := len(t.stretches) - 1; i >= 0; i-- {
		if s := &t.stretches[i]; to > s.from {
			end += share(to-s.from, s.partitions, int64(tp.Partition))
			to = s.from
		}
	}
	return end
}

// All returns how many records all partitions of a topic together have at an instant, and how many partitions there are
// at last.
func (l *Logs) All(name string, at clock.Time) (n int64, partitions int) {
	t := l.has(name, at)
	if t == nil {
		return 0, 0
	}
	return t.backlog + t.rate.by(at.Add(l.ahead)), int(t.stretches[len(t.stretches)-1].partitions)
}

// Sum returns the sum of End over some partitions of a topic, which must be sorted. It counts skipped records too.
func (l *Logs) Sum(name string, partitions []int32, at clock.Time) int64 {
	t := l.has(name, at)
	if t == nil {
		return 0
	}
	below := func(p int64) int64 {
		n, _ := slices.BinarySearch(partitions, int32(p))
		return int64(n)
	}
	shares := func(n, among int64) int64 {
		if among == 0 {
			return 0
		}
		return n/among*below(among) + below(n%among)
	}
	sum, to := shares(t.backlog, t.stretches[0].partitions), t.rate.by(at.Add(l.ahead))
	for _, s := range slices.Backward(t.stretches) {
		if to > s.from {
			sum, to = sum+shares(to-s.from, s.partitions), s.from
		}
	}
	return sum
}

// share returns how many of n records partition number p gets, if they go to the partitions in turn.
func share(n, partitions, p int64) int64 {
	if p >= partitions {
		return 0
	}
	each := n / partitions
	if p < n%partitions {
		each++
	}
	return each
}

// Next returns the first instant after another one at which a record arrives in a partition, as long as the topic
// keeps its partitions; clock.Never when none does.
func (l *Logs) Next(tp wire.TopicPartition, after clock.Time) clock.Time {
	t := l.has(tp.Topic, after)
	if t == nil || t.rate.Records == 0 {
		return clock.Never
	}
	s, p := &t.stretches[len(t.stretches)-1], int64(tp.Partition)
	if p >= s.partitions {
		return clock.Never
	}
	arrived := t.rate.by(after.Add(l.ahead)) - s.from
	turn := arrived % s.partitions // whose turn it is next
	return t.rate.arrival(s.from + arrived + (p-turn+s.partitions)%s.partitions + 1).Add(-l.ahead)
}

// Period returns the time in which each partition of a topic gets exactly one record, again and again, to the
// nanosecond; ok is false where nothing arrives, or no such time is whole.
func (l *Logs) Period(name string) (period time.Duration, ok bool) {
	t := l.find(name)
	if t == nil || t.rate.Records == 0 || t.deleted < clock.Never {
		return 0, false
	}
	hi, lo := bits.Mul64(uint64(t.stretches[len(t.stretches)-1].partitions), uint64(t.rate.Per))
	ns, rest := bits.Div64(hi, lo, uint64(t.rate.Records))
	return time.Duration(ns), rest == 0
}

// PartitionRate returns how many records arrive per second in each partition of a topic.
func (l *Logs) PartitionRate(name string) float64 {
	t := l.find(name)
	if t == nil || t.rate.Records == 0 || t.deleted < clock.Never {
		return 0
	}
	return float64(t.rate.Records) / t.rate.Per.Seconds() / float64(t.stretches[len(t.stretches)-1].partitions)
}

// Skip lets d pass while the caller's clock stays at now. End does not count the records that arrive meanwhile.
func (l *Logs) Skip(now clock.Time, d time.Duration) {
	for name, t := range l.topics { // order does not matter
		skipped := make([]int64, t.stretches[len(t.stretches)-1].partitions)
		for p := range skipped {
			tp := wire.TopicPartition{Topic: name, Partition: int32(p)}
			skipped[p] = t.skippedIn(tp.Partition) + l.End(tp, now.Add(d)) - l.End(tp, now)
		}
		t.skipped = skipped
	}
	l.ahead += d
	l.version++
}

// Skipped returns how many records of a partition arrived during skips.
func (l *Logs) Skipped(tp wire.TopicPartition) int64 {
	if t := l.topics[tp.Topic]; t != nil {
		return t.skippedIn(tp.Partition)
	}
	return 0
}

func (t *topic) skippedIn(partition int32) int64 {
	if uint(partition) < uint(len(t.skipped)) {
		return t.skipped[partition]
	}
	return 0
}
