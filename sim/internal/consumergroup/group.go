package consumergroup

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"simulate/sim/clock"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Group is a consumer group: the latest value of each of its records, and indexes over them.
type Group struct {
	ID    string
	draft bool // it is not stored yet

	epoch       *Epoch
	targetEpoch *TargetEpoch
	legacy      Value
	members     map[wire.MemberID]*member
	targets     map[wire.MemberID]*Target
	resolved    map[string]resolvedRegex

	subscriptions
	static           map[wire.InstanceID]*member
	owners           map[Partition]int // above 1 only while a compacted log is loaded
	votes            votes
	classicMembers   int
	classicProtocols map[string]int
	reconciled       int       // members that are stable at the target epoch
	caughtUp         []*member // those that have reached the group epoch

	memberOrder, regexOrder timelineOrder

	// sameTopics is Kafka's cached subscription type. Member records update it, regex records do not.
	sameTopics bool
	// refreshedAt is the group epoch at the last metadata refresh. A rollback below it forces another refresh.
	refreshedAt wire.Generation

	recent []*member // cache of sender, by ticket

	undo []undo // of the uncommitted records, oldest first
}

const neverRefreshed = math.MaxInt32

type member struct {
	id wire.MemberID
	*Metadata
	*Assignment
	position   position
	lastCommit *wire.OffsetCommitResponse

	heardAt     clock.Time // when its session was last renewed
	behindSince clock.Time // since when the group waits for it to act; clock.Never if it does not
}

type resolvedRegex struct {
	*Resolution
	position position
}

// undo restores the value that a record replaced.
type undo struct {
	batch      uint64
	previous   Record
	sameTopics bool
}

// The values of records that do not exist.
var (
	firstEpoch       = &Epoch{Epoch: 1}
	firstTargetEpoch = &TargetEpoch{Epoch: 1}
	noMetadata       = &Metadata{RebalanceTimeoutMs: -1}
	noAssignment     = &Assignment{PreviousEpoch: -1}
	noTarget         = &Target{}
)

// NewGroup returns a group without records.
func NewGroup(id string) *Group {
	return &Group{
		ID: id, epoch: firstEpoch, targetEpoch: firstTargetEpoch, sameTopics: true, refreshedAt: neverRefreshed,
		members: map[wire.MemberID]*member{}, targets: map[wire.MemberID]*Target{}, resolved: map[string]resolvedRegex{},
		subscriptions: subscriptions{map[string]subscribers{}, map[string]int{}},
		static:        map[wire.InstanceID]*member{}, owners: map[Partition]int{}, classicProtocols: map[string]int{},
	}
}

// Draft returns a new group that is stored only if the heartbeat that creates it succeeds.
func Draft(id string) *Group {
	g := NewGroup(id)
	g.draft = true
	return g
}

func newMember(id wire.MemberID) *member {
	return &member{id: id, Metadata: noMetadata, Assignment: noAssignment, behindSince: clock.Never}
}

// State derives the group's state from its epochs and members.
func (g *Group) State() wire.GroupState {
	switch {
	case len(g.members) == 0:
		return wire.Empty
	case g.epoch.Epoch > g.targetEpoch.Epoch:
		return wire.Assigning
	case g.reconciled < len(g.members):
		return wire.Reconciling
	}
	return wire.Stable
}

// sender returns the member that a request names, or nil. A host may use one ticket for a whole connection, which saves
// hashing the ID.
func (g *Group) sender(r *wire.Request) *member {
	if len(g.recent) <= 2*len(g.members) {
		g.recent = make([]*member, 4<<bits.Len(uint(len(g.members))))
	}
	m := &g.recent[uint(r.Ticket)&uint(len(g.recent)-1)]
	if *m == nil || (*m).id != r.Member || (*m).removed() {
		*m = g.members[r.Member]
	}
	return *m
}

func (m *member) removed() bool { return m.Metadata == noMetadata && m.Assignment == noAssignment }

// Epoch returns the group epoch.
func (g *Group) Epoch() wire.Generation { return g.epoch.Epoch }

// Size returns the number of members.
func (g *Group) Size() int { return len(g.members) }

// SubscribesTo reports whether any member subscribes to the topic.
func (g *Group) SubscribesTo(topic string) bool { return g.topics[topic] != subscribers{} }

func (g *Group) target(id wire.MemberID) *Target { return cmp.Or(g.targets[id], noTarget) }

func (a *Assignment) reconciledTo(epoch wire.Generation) bool {
	return a.State == wire.MemberStable && a.Epoch == epoch
}

// valueOr returns the value of r, or the fallback for a tombstone.
func valueOr[V Value](r *Record, fallback V) V {
	if r.Value == nil {
		return fallback
	}
	return r.Value.(V)
}

// Apply makes r the latest record of its key and returns the value that it replaces.
func (g *Group) Apply(r *Record, now clock.Time) (previous Value) {
	switch id := wire.MemberID(r.Key); r.Type {
	case EpochRecord:
		previous, g.epoch = g.epoch, valueOr(r, firstEpoch)
		g.trackLags(previous.(*Epoch), now)
	case TargetEpochRecord:
		previous, g.targetEpoch, g.reconciled = g.targetEpoch, valueOr(r, firstTargetEpoch), 0
		for _, m := range g.members {
			g.countReconciled(m, 1)
		}
	case LegacyRecord:
		previous, g.legacy = g.legacy, r.Value
	case TargetRecord:
		if old, ok := g.targets[id]; ok {
			previous = old
		}
		if delete(g.targets, id); r.Value != nil {
			g.targets[id] = r.Value.(*Target)
		}
	case RegexRecord:
		previous = g.applyRegex(r)
	case MemberRecord, AssignmentRecord:
		previous = g.applyMember(r, now)
	}
	return previous
}

func (g *Group) applyRegex(r *Record) (previous Value) {
	if old, ok := g.resolved[r.Key]; ok {
		previous = old.Resolution
		g.addResolution(old.Resolution, -1)
		delete(g.resolved, r.Key)
	}
	if resolution, ok := r.Value.(*Resolution); ok {
		g.regexOrder.put(len(g.resolved))
		g.resolved[r.Key] = resolvedRegex{resolution, g.regexOrder.insert(r.Key)}
		g.addResolution(resolution, 1)
	}
	return previous
}

// applyMember keeps a member for as long as either of its two records exists.
func (g *Group) applyMember(r *Record, now clock.Time) (previous Value) {
	g.memberOrder.put(len(g.members))
	m := g.members[wire.MemberID(r.Key)]
	if m == nil {
		m = newMember(wire.MemberID(r.Key))
		m.position, m.heardAt = g.memberOrder.insert(r.Key), now
		g.members[m.id] = m
	} else {
		g.countReconciled(m, -1)
	}
	if r.Type == MemberRecord {
		g.indexMetadata(m, -1)
		previous, m.Metadata = m.Metadata, valueOr(r, noMetadata)
		g.indexMetadata(m, 1)
	} else {
		previous = m.Assignment
		g.setAssignment(m, valueOr(r, noAssignment))
	}
	if m.removed() {
		delete(g.members, m.id)
	} else {
		g.countReconciled(m, 1)
		g.trackLag(m, now)
	}
	g.sameTopics = g.homogeneous(len(g.members))
	return previous
}

func (g *Group) countReconciled(m *member, n int) {
	if m.reconciledTo(g.targetEpoch.Epoch) {
		g.reconciled += n
	}
}

func (g *Group) trackLag(m *member, now clock.Time) {
	if m.Epoch < g.epoch.Epoch || m.State != wire.MemberStable {
		m.behindSince = min(m.behindSince, now)
	} else {
		m.behindSince = clock.Never
		g.caughtUp = append(g.caughtUp, m)
	}
}

// trackLags follows a change of the group epoch. A bump concerns only the members that had caught up.
func (g *Group) trackLags(before *Epoch, now clock.Time) {
	affected := g.caughtUp
	if g.epoch.Epoch < before.Epoch {
		affected = g.orderedMembers()
	}
	g.caughtUp = g.caughtUp[:0]
	for _, m := range affected {
		g.trackLag(m, now)
	}
}

func (g *Group) indexMetadata(m *member, n int) {
	g.addMember(m.Metadata, n)
	g.votes.add(m.Assignor, n)
	if n > 0 && m.Instance != "" {
		g.static[m.Instance] = m
	} else if g.static[m.Instance] == m {
		delete(g.static, m.Instance)
	}
	if m.Classic != nil {
		g.classicMembers += n
		for _, p := range m.Classic.Protocols {
			count(g.classicProtocols, p.Name, n)
		}
	}
}

func (g *Group) setAssignment(m *member, next *Assignment) {
	for _, change := range [][2][]Grant{{m.Assigned, next.Assigned}, {m.Revoking, next.Revoking}} {
		if slices.Equal(change[0], change[1]) {
			continue
		}
		for _, p := range change[0] {
			count(g.owners, p.Partition, -1)
		}
		for _, p := range change[1] {
			count(g.owners, p.Partition, 1)
		}
	}
	// Being told to revoke is no progress by the member, and neither is leaving.
	if next.Epoch >= 0 && (m.State != wire.MemberStable || next.State != wire.UnrevokedPartitions) {
		m.behindSince = clock.Never
	}
	m.Assignment = next
}

func (g *Group) applyPending(r *Record, batch uint64, now clock.Time) {
	u := undo{batch, *r, g.sameTopics}
	u.previous.Value = g.Apply(r, now)
	g.undo = append(g.undo, u)
}

// Settle forgets how to undo the batches up to this one, which are committed.
func (g *Group) Settle(batch uint64) {
	n := 0
	for n < len(g.undo) && g.undo[n].batch <= batch {
		n++
	}
	if n == len(g.undo) {
		g.undo = g.undo[:0]
	} else {
		g.undo = g.undo[n:]
	}
}

// RollBack undoes a refused batch, and all later ones because they build on it. Timers are not rolled back. It returns
// the events that bring a trace up to date.
func (x *Machine) RollBack(g *Group, batch uint64) []trace.Event {
	first := slices.IndexFunc(g.undo, func(u undo) bool { return u.batch >= batch })
	if first < 0 {
		return nil
	}
	undone, before := g.undo[first:], g.orderedMembers()
	g.undo = g.undo[:first]
	known := map[wire.MemberID]member{}
	for _, m := range before {
		known[m.id] = *m
	}
	for _, u := range slices.Backward(undone) {
		g.Apply(&u.previous, x.host.Now())
		g.sameTopics = u.sameTopics
	}
	for _, m := range before {
		if g.members[m.id] == nil {
			x.emit(g, trace.Event{Kind: trace.MemberRemoved, Member: m.id, Instance: known[m.id].Instance, Reason: trace.AppendFailed, Since: m.heardAt})
		}
	}
	for _, m := range g.orderedMembers() {
		old, ok := known[m.id]
		if !ok {
			x.emitAdded(g, m, trace.AppendFailed, "")
		}
		if old.Assignment != m.Assignment {
			x.emitAssignment(g, m, trace.AppendFailed)
		}
	}
	// Kafka reinserts the restored members, in the order in which they were first changed.
	inserts := g.memberOrder.inserts
	for _, u := range undone {
		r := &u.previous
		if m := g.members[wire.MemberID(r.Key)]; m != nil && r.Type != TargetRecord && m.position.insert <= inserts {
			m.position = g.memberOrder.insert(r.Key)
		}
	}
	events := x.events
	x.events = nil
	return events
}

// Committed returns the group as of the last committed batch, for reading.
func (g *Group) Committed() *Group {
	if len(g.undo) == 0 {
		return g
	}
	c := NewGroup(g.ID)
	for _, r := range g.allRecords() {
		c.Apply(r, 0)
	}
	for _, u := range slices.Backward(g.undo) {
		c.Apply(&u.previous, 0)
	}
	return c
}

// allRecords lists the records that recreate the group's members and epochs.
func (g *Group) allRecords() []*Record {
	var metadata, targets, assignments []*Record
	for _, m := range g.orderedMembers() {
		metadata = append(metadata, &Record{MemberRecord, g.ID, string(m.id), m.Metadata})
		targets = append(targets, &Record{TargetRecord, g.ID, string(m.id), g.target(m.id)})
		assignments = append(assignments, &Record{AssignmentRecord, g.ID, string(m.id), m.Assignment})
	}
	metadata = append(metadata, &Record{EpochRecord, g.ID, "", g.epoch})
	targets = append(targets, &Record{TargetEpochRecord, g.ID, "", g.targetEpoch})
	return slices.Concat(metadata, targets, assignments)
}

// Tombstones lists the records that delete the group. The EpochRecord comes last.
func (g *Group) Tombstones() []*Record {
	var ids []string
	for _, m := range g.orderedMembers() {
		ids = append(ids, string(m.id))
	}
	var list []*Record
	add := func(kind RecordType, keys ...string) {
		for _, key := range keys {
			list = append(list, &Record{Type: kind, Group: g.ID, Key: key})
		}
	}
	add(AssignmentRecord, ids...)
	add(TargetRecord, ids...)
	add(TargetEpochRecord, "")
	add(MemberRecord, ids...)
	add(RegexRecord, g.orderedRegexes()...)
	add(LegacyRecord, "")
	add(EpochRecord, "")
	return list
}
