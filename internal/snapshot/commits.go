package snapshot

import (
	"cmp"
	"maps"
	"slices"

	"simulate/sim/coordinator"
	"simulate/sim/wire"
)

// memberHistory is a member with its recent commits. A commit names no member, so it is credited to the partition's owner.
type memberHistory struct {
	*Member
	lastCommit, lastSeen int64
	intervals            [8]int64
	commits              int
	revokingSince        int64
	owned                []wire.TopicPartition
}

// progress is the first and the latest commit of a partition.
type progress struct{ first, firstMs, last, lastMs int64 }

// sameCommitMs is how far apart the records of one commit request, or of a commit and its retry, can be.
const sameCommitMs = 20

func (h *History) commit(partition int32, r *coordinator.OffsetCommitRecord) {
	g := h.group(r.Group, partition)
	if g == nil {
		return
	}
	if r.Tombstone {
		delete(g.progress, r.TopicPartition)
		return
	}
	p := g.progressOf(r.TopicPartition)
	if p.firstMs == 0 || r.Offset < p.last { // offsets were reset
		p.first, p.firstMs = r.Offset, h.at
	}
	p.last, p.lastMs = r.Offset, h.at
	if w := g.waited; w != nil && h.at <= w.by {
		w.generation.WaitingSinceMs = w.since
	}
	g.waited = nil
	m := g.owners[r.TopicPartition]
	if m == nil && g.Protocol == wire.ConsumerProtocol {
		m = g.owners[wire.TopicPartition{Topic: wire.UUID(r.TopicID).String(), Partition: r.Partition}]
	}
	if m == nil || h.at-m.lastCommit < sameCommitMs {
		return
	}
	if m.lastCommit > m.lastSeen || m.lastCommit != 0 && g.Protocol == wire.ConsumerProtocol { // a join phase is no usual interval
		m.intervals[m.commits%len(m.intervals)] = h.at - m.lastCommit
		m.commits++
	}
	m.lastCommit = h.at
}

func (g *groupHistory) progressOf(partition wire.TopicPartition) *progress {
	p := g.progress[partition]
	if p == nil {
		p = &progress{}
		g.progress[partition] = p
	}
	return p
}

// interval returns the longest recent interval between the member's commits, or 0 if it made too few.
func (m *memberHistory) interval() int64 {
	if m.commits < 2 {
		return 0
	}
	return slices.Max(m.intervals[:min(m.commits, len(m.intervals))])
}

func (g *groupHistory) own(m *memberHistory, partitions []wire.TopicPartition) {
	for _, p := range m.owned {
		if g.owners[p] == m {
			delete(g.owners, p)
		}
	}
	if m.owned = partitions; len(partitions) == 0 { // a member without partitions is silent even when it is healthy
		m.commits = 0
	}
	for _, p := range partitions {
		g.owners[p] = m
	}
}

// remove takes a member out of the group, and returns the change for that.
func (g *groupHistory) remove(m *memberHistory, othersCommitMs int64) Change {
	c := Change{
		Kind: Removed, Member: m.Member, LastCommitMs: m.lastCommit, CommitIntervalMs: m.interval(), LastSeenMs: m.lastSeen,
		OthersCommitMs: othersCommitMs, RevokingSinceMs: m.revokingSince,
	}
	g.own(m, nil)
	delete(g.members, m.ID)
	return c
}

// latestCommit returns the time of the latest commit by a member that stays.
func (g *groupHistory) latestCommit(stays func(id string) bool) (at int64) {
	for id, m := range g.members {
		if m.lastCommit > at && stays(id) {
			at = m.lastCommit
		}
	}
	return at
}

// addTopics adds what assignments and commits say about the group's topics, and returns their names. Of several groups, the
// one with the longest period counts.
func (g *groupHistory) addTopics(all map[string]Topic) []string {
	type total struct {
		Topic
		perMs float64
	}
	topics := map[string]total{}
	byNumber := func(a, b wire.TopicPartition) int { return cmp.Compare(a.Partition, b.Partition) } // so that sums repeat
	for _, partition := range slices.SortedFunc(maps.Keys(g.progress), byNumber) {
		t, p := topics[partition.Topic], g.progress[partition]
		t.Partitions = max(t.Partitions, int(partition.Partition)+1)
		if period := p.lastMs - p.firstMs; p.firstMs > 0 && period > 0 {
			t.PeriodMs, t.perMs = max(t.PeriodMs, period), t.perMs+float64(p.last-p.first)/float64(period)
		}
		topics[partition.Topic] = t
	}
	for name, t := range topics {
		t.Name, t.Records, t.FromCommits = name, int64(t.perMs*float64(t.PeriodMs)+0.5), true
		old := all[name]
		if old.PeriodMs > t.PeriodMs {
			t.Records, t.PeriodMs = old.Records, old.PeriodMs
		}
		t.Partitions = max(t.Partitions, old.Partitions)
		all[name] = t.Topic
	}
	return slices.Sorted(maps.Keys(topics))
}
