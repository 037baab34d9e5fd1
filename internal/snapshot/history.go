package snapshot

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"simulate/internal/stable"
	"simulate/sim/coordinator"
	"simulate/sim/wire"
)

// mostChanges bounds the memory of a History. Beyond it, the busiest groups lose their oldest changes.
const mostChanges = 100_000

// The values of Group.HistoryCut.
const (
	compacted = "compacted"
	unread    = "not read"
	dropped   = "dropped to save memory; select fewer groups with --group"
)

// History condenses records of __consumer_offsets. Records of one partition must arrive in order.
type History struct {
	wanted     func(group string) bool
	groups     map[string]*groupHistory
	partitions map[int32]*partitionHistory
	changes    int
	unusable   int
	at, line   int64 // of the current record
	latest     int64
}

// partitionHistory is a partition of __consumer_offsets.
type partitionHistory struct {
	next    int64  // offset
	cut     string // what became of the records before the last gap
	sinceMs int64  // the first record after that gap
	groups  []*groupHistory
	active  []*groupHistory // with records after that gap
}

type groupHistory struct {
	Group
	partition *partitionHistory
	active    bool
	known     bool // members is the true membership, so the next generation can be compared with it
	number    int32
	members   map[string]*memberHistory
	owners    map[wire.TopicPartition]*memberHistory // by topic name, or by topic ID in a consumer group
	progress  map[wire.TopicPartition]*progress
	changes   []*Change
	waited    *wait
}

// NewHistory returns an empty history of the wanted groups.
func NewHistory(wanted func(group string) bool) *History {
	return &History{wanted: wanted, groups: map[string]*groupHistory{}, partitions: map[int32]*partitionHistory{}}
}

// Add takes one record. A record without a key, such as a transaction marker, only advances the offset.
func (h *History) Add(partition int32, offset, timestampMs int64, key, value []byte) {
	if h.advance(partition, offset, timestampMs); key == nil {
		return
	}
	record, err := coordinator.Decode(key, value)
	if err != nil {
		if !errors.Is(err, coordinator.ErrOtherRecord) {
			h.unusable++
		}
		return
	}
	switch r := record.(type) {
	case *coordinator.OffsetCommitRecord:
		h.commit(partition, r)
	case coordinator.GroupMetadataRecord:
		h.classic(partition, classicRecordOf(&r))
	case *coordinator.ConsumerRecord:
		if h.group(r.Group, partition) != nil {
			h.consumer(partition, consumerRecordOf(r))
		}
	}
}

func (h *History) partition(index int32) *partitionHistory {
	p := h.partitions[index]
	if p == nil {
		p = &partitionHistory{}
		h.partitions[index] = p
	}
	return p
}

// advance moves to a record, and notices a gap in the offsets before it.
func (h *History) advance(partition int32, offset, timestampMs int64) {
	p := h.partition(partition)
	if skipped := p.cut == unread && p.sinceMs == 0; offset > p.next && !skipped {
		h.cut(p, compacted)
	}
	p.next, p.sinceMs, h.at, h.latest = offset+1, cmp.Or(p.sinceMs, timestampMs), timestampMs, max(h.latest, timestampMs)
}

// Skip says that records of a partition are left unread, so the membership may have changed unseen.
func (h *History) Skip(partition int32) {
	p := h.partition(partition)
	h.cut(p, unread)
	for _, g := range p.groups {
		g.known = false
	}
}

// cut drops the changes before a gap in the offsets. Compaction keeps only the last record of each key, so they would
// be misleading.
func (h *History) cut(p *partitionHistory, why string) {
	for _, g := range p.active {
		h.changes -= len(g.changes)
		g.changes, g.waited, g.active, g.HistoryCut = nil, nil, false, why
		for _, m := range g.members {
			m.lastCommit, m.commits = 0, 0
		}
		for _, c := range g.progress {
			c.firstMs = 0
		}
	}
	p.active, p.cut, p.sinceMs = p.active[:0], why, 0
}

func (h *History) group(name string, partition int32) *groupHistory {
	g, seen := h.groups[name]
	if !seen {
		if name == "" || !h.wanted(name) {
			return nil
		}
		p := h.partition(partition)
		g = &groupHistory{
			Name: name, Protocol: wire.ClassicProtocol, HistoryFromMs: h.at, HistoryCut: p.cut, partition: p,
			members: map[string]*memberHistory{}, owners: map[wire.TopicPartition]*memberHistory{}, progress: map[wire.TopicPartition]*progress{},
		}
		h.groups[name], p.groups = g, append(p.groups, g)
	}
	if !g.active {
		g.active, g.partition.active = true, append(g.partition.active, g)
	}
	return g
}

func (h *History) add(g *groupHistory, c Change) *Change {
	if h.changes >= mostChanges {
		h.trim()
	}
	c.AtMs, c.Group, c.Protocol, c.Line = cmp.Or(c.AtMs, h.at), g.Name, g.Protocol, h.line
	g.changes, h.changes = append(g.changes, &c), h.changes+1
	return &c
}

// trim frees a quarter of the room, so that its cost per change is constant.
func (h *History) trim() {
	keep := 0
	for _, g := range h.groups {
		keep = max(keep, len(g.changes))
	}
	for h.changes > mostChanges*3/4 {
		keep = keep * 3 / 4
		for _, g := range h.groups {
			n := len(g.changes) - keep
			if n <= 0 {
				continue
			}
			g.HistoryFromMs, g.HistoryCut = g.changes[n-1].AtMs, dropped
			for n < len(g.changes) && g.changes[n].AtMs == g.HistoryFromMs { // keep no part of a batch
				n++
			}
			g.changes, h.changes = slices.Clone(g.changes[n:]), h.changes-n
		}
	}
}

// retract takes back changes of the current batch that a later record of it explains otherwise, and returns the last.
func (h *History) retract(g *groupHistory, matches func(*Change) bool) (last *Change) {
	const batch = 2000 // bounds the search if timestamps are missing
	for i, end := len(g.changes)-1, max(0, len(g.changes)-batch); i >= end && g.changes[i].AtMs == h.at; i-- {
		if c := g.changes[i]; matches(c) {
			last, g.changes, h.changes = cmp.Or(last, c), slices.Delete(g.changes, i, i+1), h.changes-1
		}
	}
	return last
}

// Into adds the history to a snapshot. A group that was described keeps its members, and gains their timeouts.
func (h *History) Into(s *Snapshot) {
	described := map[string]int{}
	for i, g := range s.Groups {
		described[g.Name] = i
	}
	fromFile, topics := len(described) == 0, map[string]Topic{}
	s.TakenMs = max(s.TakenMs, h.latest)
	for _, name := range slices.Sorted(maps.Keys(h.groups)) {
		g := h.groups[name]
		if g.HistoryCut != "" {
			g.HistoryFromMs = max(g.HistoryFromMs, cmp.Or(g.partition.sinceMs, s.TakenMs))
		}
		for _, c := range g.changes {
			s.Changes = append(s.Changes, *c)
		}
		consumed := g.addTopics(topics)
		for _, id := range slices.Sorted(maps.Keys(g.members)) {
			m := *g.members[id].Member
			if len(m.Topics) == 0 { // it subscribes to a pattern
				m.Topics = consumed
			}
			g.Members = append(g.Members, m)
		}
		if i, ok := described[name]; ok {
			s.Groups[i].complete(&g.Group)
		} else if len(g.changes)+len(g.Members) > 0 {
			s.Groups = append(s.Groups, g.Group)
		}
	}
	if fromFile {
		s.Topics = stable.Sorted(slices.Collect(maps.Values(topics)), func(a, b Topic) int { return cmp.Compare(a.Name, b.Name) })
	}
	if h.unusable > 0 {
		s.Note(fmt.Sprintf("records of __consumer_offsets that could not be decoded: %d", h.unusable))
	}
	stable.Sort(s.Groups, func(a, b Group) int { return cmp.Compare(a.Name, b.Name) })
	stable.Sort(s.Changes, func(a, b Change) int { return cmp.Compare(a.AtMs, b.AtMs) })
}

// complete adds what only records tell to a described group. While a classic group rebalances, its description has
// stale and new members side by side, and no assignor, so the last generation is used instead.
func (g *Group) complete(recorded *Group) {
	g.HistoryFromMs, g.HistoryCut = recorded.HistoryFromMs, recorded.HistoryCut
	if g.Assignor == "" {
		if g.Assignor = recorded.Assignor; len(g.Members) > 0 && len(recorded.Members) > 0 {
			g.Members = recorded.Members
		}
	}
	for i := range g.Members {
		m := &g.Members[i]
		if j, ok := slices.BinarySearchFunc(recorded.Members, m.ID, func(r Member, id string) int { return cmp.Compare(r.ID, id) }); ok {
			r := &recorded.Members[j]
			m.SessionTimeoutMs, m.RebalanceTimeoutMs, m.Classic = r.SessionTimeoutMs, r.RebalanceTimeoutMs, r.Classic
		}
	}
}

// Time formats a time of a snapshot.
func Time(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04:05 MST") }
