package records

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/wire"
)

// Group is the logs as one consumer group reads them, with what its applications were handed and what is committed so
// far.
type Group struct {
	logs   *Logs
	first  []position                        // of the first topic, by partition
	others map[wire.TopicPartition]*position // for look-up only
}

// position is how far a group has read a partition.
type position struct {
	handed    int64 // behind the last record that any application got
	committed int64
	hasCommit bool
}

// NewGroup returns the logs as a group reads them to which nothing was handed yet.
func (l *Logs) NewGroup() *Group {
	g := &Group{logs: l, others: map[wire.TopicPartition]*position{}}
	if l.first != nil {
		g.first = make([]position, l.first.stretches[0].partitions)
	}
	return g
}

func (g *Group) at(tp wire.TopicPartition) *position {
	if uint(tp.Partition) < uint(len(g.first)) && tp.Topic == g.logs.first.name {
		return &g.first[tp.Partition]
	}
	p := g.others[tp]
	if p == nil {
		p = &position{}
		g.others[tp] = p
	}
	return p
}

// End is Logs.End.
func (g *Group) End(tp wire.TopicPartition, at clock.Time) int64 { return g.logs.End(tp, at) }

// Next is Logs.Next.
func (g *Group) Next(tp wire.TopicPartition, after clock.Time) clock.Time {
	return g.logs.Next(tp, after)
}

// Period is Logs.Period.
func (g *Group) Period(topic string) (time.Duration, bool) { return g.logs.Period(topic) }

// Hand notes that an application gets the records of a partition from one offset to before another. It returns how
// many of them an application of the group had got before.
func (g *Group) Hand(tp wire.TopicPartition, from, to int64) (again int64) {
	return g.at(tp).hand(from, to)
}

func (p *position) hand(from, to int64) (again int64) {
	before := p.handed
	p.handed = max(before, to)
	return max(0, min(to, before)-from)
}

// Handed returns the offset behind the last record of a partition that any application of the group got.
func (g *Group) Handed(tp wire.TopicPartition) int64 { return g.at(tp).handed }

// Commit notes what is committed of a partition, -1 for nothing any more. It reports whether it was something else before.
func (g *Group) Commit(tp wire.TopicPartition, offset int64) bool {
	p := g.at(tp)
	before := *p
	p.committed, p.hasCommit = max(0, offset), offset >= 0
	return *p != before
}

// Committed returns the offset that is committed of a partition; false when none is.
func (g *Group) Committed(tp wire.TopicPartition) (offset int64, ok bool) {
	p := g.at(tp)
	return p.committed, p.hasCommit
}
