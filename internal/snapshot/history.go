package snapshot

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"simulate/sim/assignors"
	"simulate/sim/coordinator"
	"simulate/sim/wire"
)

// mostChanges bounds the memory of a History. Beyond it, the group with the most changes loses its older half.
const mostChanges = 100_000

// History condenses records of __consumer_offsets. Records of one partition must arrive in order.
type History struct {
	wanted   func(group string) bool
	groups   map[string]*groupHistory
	next     map[int32]int64 // the next offset of each partition
	changes  int
	trimmed  bool
	unusable int
	at, line int64 // of the current record
	latest   int64
}

type groupHistory struct {
	Group
	partition int32
	known     bool // members is the true membership, so the next generation can be compared with it
	number    int32
	members   map[string]*memberHistory
	owners    map[wire.TopicPartition]*memberHistory // by topic name, or by topic ID in a consumer group
	changes   []*Change
	gap       bool
	waited    *wait
}

// wait is a gap in a surviving member's commits before a generation. It counts as the start of the rebalance only if the
// commits resume promptly; otherwise the topic may have had no traffic.
type wait struct {
	generation *Change
	since, by  int64
}

type memberHistory struct {
	*Member
	lastCommit    int64
	intervals     [4]int64
	commits       int
	revokingSince int64
	owned         []wire.TopicPartition
}

// NewHistory returns an empty history of the wanted groups.
func NewHistory(wanted func(group string) bool) *History {
	return &History{wanted: wanted, groups: map[string]*groupHistory{}, next: map[int32]int64{}}
}

// Add takes one record. A record without a key, such as a transaction marker, only advances the offset.
func (h *History) Add(partition int32, offset, timestampMs int64, key, value []byte) {
	if offset > h.next[partition] {
		h.cut(partition, false)
	}
	h.next[partition], h.at = offset+1, timestampMs
	if key == nil {
		return
	}
	record, err := coordinator.Decode(key, value)
	if err != nil && !errors.Is(err, coordinator.ErrOtherRecord) {
		h.unusable++
	}
	if err != nil {
		return
	}
	switch r := record.(type) {
	case *coordinator.OffsetCommitRecord:
		if g := h.group(r.Group, partition); g != nil && !r.Tombstone {
			g.commit(r, timestampMs)
		}
	case coordinator.GroupMetadataRecord:
		h.classic(partition, &r)
	case *coordinator.ConsumerRecord:
		if h.group(r.Group, partition) != nil {
			h.consumer(partition, consumerRecordOf(r))
		}
	}
}

// Skip says that records of a partition are left unread, so the membership may have changed unseen.
func (h *History) Skip(partition int32) { h.cut(partition, true) }

// cut drops the changes before a gap in the offsets. Compaction keeps only the last record of each key, so they would
// be misleading.
func (h *History) cut(partition int32, unread bool) {
	for _, g := range h.groups {
		if g.partition != partition || g.gap && g.HistoryFromMs == 0 && !unread {
			continue
		}
		h.changes -= len(g.changes)
		g.changes, g.waited, g.HistoryFromMs, g.gap, g.known = nil, nil, 0, true, g.known && !unread
		for _, m := range g.members {
			m.lastCommit, m.commits = 0, 0
		}
	}
}

func (h *History) group(name string, partition int32) *groupHistory {
	g, seen := h.groups[name]
	if !seen {
		if !h.wanted(name) {
			return nil
		}
		g = &groupHistory{
			Group: Group{Name: name, Protocol: wire.ClassicProtocol}, partition: partition,
			members: map[string]*memberHistory{}, owners: map[wire.TopicPartition]*memberHistory{},
		}
		h.groups[name] = g
	}
	g.HistoryFromMs, h.latest = cmp.Or(g.HistoryFromMs, h.at), max(h.latest, h.at)
	return g
}

func (h *History) add(g *groupHistory, c Change) *Change {
	if h.changes++; h.changes > mostChanges {
		h.trim()
	}
	c.AtMs, c.Group, c.Protocol, c.Line = cmp.Or(c.AtMs, h.at), g.Name, g.Protocol, h.line
	g.changes = append(g.changes, &c)
	return &c
}

func (h *History) trim() {
	g := slices.MaxFunc(slices.Collect(maps.Values(h.groups)), func(a, b *groupHistory) int {
		return cmp.Or(cmp.Compare(len(a.changes), len(b.changes)), cmp.Compare(a.Name, b.Name))
	})
	half := (len(g.changes) + 1) / 2
	g.HistoryFromMs, g.changes = g.changes[half-1].AtMs, slices.Clone(g.changes[half:])
	h.changes, h.trimmed = h.changes-half, true
}

// sameCommitMs is how far apart the records of one commit request, or of a commit and its retry, can be.
const sameCommitMs = 100

func (g *groupHistory) commit(r *coordinator.OffsetCommitRecord, at int64) {
	if w := g.waited; w != nil && at <= w.by {
		w.generation.WaitingSinceMs = w.since
	}
	g.waited = nil
	m := g.owners[r.TopicPartition]
	if m == nil && g.Protocol == wire.ConsumerProtocol {
		m = g.owners[wire.TopicPartition{Topic: wire.UUID(r.TopicID).String(), Partition: r.Partition}]
	}
	if m == nil || at-m.lastCommit < sameCommitMs {
		return
	}
	if m.lastCommit != 0 {
		m.intervals[m.commits%len(m.intervals)] = at - m.lastCommit
		m.commits++
	}
	m.lastCommit = at
}

// interval returns the longest recent interval between the member's commits, or 0 if it made fewer than three.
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
		m.lastCommit, m.commits = 0, 0
	}
	for _, p := range partitions {
		g.owners[p] = m
	}
}

// remove takes a member out of the group, and returns the change for that.
func (g *groupHistory) remove(m *memberHistory) Change {
	c := Change{Kind: Removed, Member: m.Member, LastCommitMs: m.lastCommit, CommitIntervalMs: m.interval(), RevokingSinceMs: m.revokingSince}
	g.own(m, nil)
	delete(g.members, m.ID)
	return c
}

func classicMember(r *coordinator.MemberRecord) *Member {
	m := &Member{
		ID: string(r.Member), Instance: string(r.Instance), ClientID: r.ClientID, Host: r.ClientHost,
		SessionTimeoutMs: r.SessionTimeoutMs, RebalanceTimeoutMs: max(0, r.RebalanceTimeoutMs),
	}
	if s, err := assignors.DecodeSubscription(r.Subscription); err == nil {
		m.Topics = s.Topics
	}
	return m
}

// classic takes the record of a classic group, which lists all members.
func (h *History) classic(partition int32, r *coordinator.GroupMetadataRecord) {
	g := h.group(r.Group, partition)
	if g == nil {
		return
	}
	if r.Tombstone {
		h.add(g, Change{Kind: Deleted})
		return
	}
	converted := g.Protocol == wire.ConsumerProtocol
	g.Protocol, g.ProtocolType, g.Assignor = wire.ClassicProtocol, r.ProtocolType, cmp.Or(r.Protocol, g.Assignor)
	now := map[string]*Member{}
	for i := range r.Members {
		now[string(r.Members[i].Member)] = classicMember(&r.Members[i])
	}
	if converted {
		g.retract(h.at, func(c *Change) bool { return c.Kind == Deleted || c.Kind == Removed && now[c.Member.ID] != nil })
		h.add(g, Change{Kind: Converted})
	}
	generation, at := int32(r.Generation), h.at
	isNew := generation != g.number && generation > 0 && !converted
	if isNew && r.StateTimestampMs > 0 {
		at = min(at, r.StateTimestampMs)
	}
	if comparable := !converted && (g.known || generation <= 1); comparable {
		h.compare(g, now, at, isNew)
	}
	if isNew {
		c := h.add(g, Change{AtMs: at, Kind: Generation, Number: generation, Members: len(now), Leader: string(r.Leader), Assignor: r.Protocol, StoredMs: h.at})
		g.noteWait(c, now)
	}
	before := g.members
	g.members, g.known, g.number = make(map[string]*memberHistory, len(now)), true, generation
	clear(g.owners)
	for i := range r.Members {
		id := string(r.Members[i].Member)
		m := cmp.Or(before[id], &memberHistory{})
		m.Member, m.owned, g.members[id] = now[id], nil, m
		partitions, _, _ := assignors.DecodeAssignment(r.Members[i].Assignment) // Connect's has another format
		g.own(m, partitions)
	}
}

// compare adds the differences between the members of a classic group and those of its next record.
func (h *History) compare(g *groupHistory, now map[string]*Member, at int64, newGeneration bool) {
	successors := map[string]*Member{}
	for id, m := range now {
		if g.members[id] == nil && m.Instance != "" {
			successors[m.Instance] = m
		}
	}
	replacing := map[*Member]bool{}
	for _, id := range slices.Sorted(maps.Keys(g.members)) {
		if now[id] != nil {
			continue
		}
		c := g.remove(g.members[id])
		if next := successors[c.Member.Instance]; next != nil {
			c.Kind, c.Member, c.Previous, replacing[next] = Replaced, next, id, true
		}
		if c.AtMs = at; newGeneration || c.Kind == Replaced {
			h.add(g, c)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(now)) {
		if m := now[id]; g.members[id] == nil && !replacing[m] && newGeneration {
			h.add(g, Change{AtMs: at, Kind: Joined, Member: m})
		}
	}
}

// heartbeatMs is the default heartbeat interval, within which members learn of a rebalance.
const heartbeatMs = 3000

func (g *groupHistory) noteWait(generation *Change, now map[string]*Member) {
	g.waited = nil
	for id, m := range g.members {
		usual, silent := 2*m.interval()+heartbeatMs, generation.AtMs-m.lastCommit
		waited := now[id] != nil && m.interval() > 0 && silent > usual && silent <= int64(m.RebalanceTimeoutMs)+usual
		if waited && (g.waited == nil || m.lastCommit < g.waited.since || m.lastCommit == g.waited.since && generation.StoredMs+usual > g.waited.by) {
			g.waited = &wait{generation, m.lastCommit, generation.StoredMs + usual}
		}
	}
}

// retract takes back changes of the current batch that a later record of it explains otherwise, and returns the last.
func (g *groupHistory) retract(at int64, matches func(*Change) bool) (last *Change) {
	for i := len(g.changes) - 1; i >= 0 && g.changes[i].AtMs == at; i-- {
		if c := g.changes[i]; matches(c) {
			last, g.changes = cmp.Or(last, c), slices.Delete(g.changes, i, i+1)
		}
	}
	return last
}

// Into adds the history to a snapshot. A group that was described keeps its members, and gains their timeouts.
func (h *History) Into(s *Snapshot) {
	described, cut := map[string]int{}, 0
	for i, g := range s.Groups {
		described[g.Name] = i
	}
	s.TakenMs = cmp.Or(s.TakenMs, h.latest)
	for _, name := range slices.Sorted(maps.Keys(h.groups)) {
		g := h.groups[name]
		if g.HistoryFromMs = cmp.Or(g.HistoryFromMs, s.TakenMs); g.gap {
			if cut++; cut <= 3 {
				s.Note(fmt.Sprintf("%s: older records were compacted or not read; its history is complete from %s", name, Time(g.HistoryFromMs)))
			}
		}
		for _, c := range g.changes {
			s.Changes = append(s.Changes, *c)
		}
		for _, id := range slices.Sorted(maps.Keys(g.members)) {
			g.Members = append(g.Members, *g.members[id].Member)
		}
		if i, ok := described[name]; ok {
			s.Groups[i].complete(&g.Group)
		} else if len(g.changes)+len(g.Members) > 0 {
			s.Groups = append(s.Groups, g.Group)
		}
	}
	if cut > 3 {
		s.Note(fmt.Sprintf("the history of %d more groups is also incomplete", cut-3))
	}
	if h.trimmed {
		s.Note(fmt.Sprintf("only the last %d membership changes were kept; select fewer groups with --group", mostChanges))
	}
	if h.unusable > 0 {
		s.Note(fmt.Sprintf("records of __consumer_offsets that could not be decoded: %d", h.unusable))
	}
	slices.SortFunc(s.Groups, func(a, b Group) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortStableFunc(s.Changes, func(a, b Change) int { return cmp.Compare(a.AtMs, b.AtMs) })
}

// complete adds what only records tell to a described group. While a classic group rebalances, its description has
// stale and new members side by side, and no assignor, so the last generation is used instead.
func (g *Group) complete(recorded *Group) {
	g.HistoryFromMs = recorded.HistoryFromMs
	if g.Assignor == "" && len(g.Members) > 0 && len(recorded.Members) > 0 {
		g.Assignor, g.Members = recorded.Assignor, recorded.Members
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
