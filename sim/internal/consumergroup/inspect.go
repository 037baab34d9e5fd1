package consumergroup

import (
	"slices"
	"sort"
	"time"

	"simulate/sim/clock"
	"simulate/sim/wire"
)

// Describe returns what an administrator sees of the group.
func (x *Machine) Describe(g *Group) wire.DescribedConsumerGroup {
	topics := x.host.Topics()
	d := wire.DescribedConsumerGroup{
		Group: g.ID, State: g.State(), Epoch: g.epoch.Epoch, AssignmentEpoch: g.targetEpoch.Epoch, Assignor: g.assignor(x.host.Config(g.ID)),
	}
	for _, m := range g.orderedMembers() {
		d.Members = append(d.Members, wire.DescribedConsumer{
			Member: m.id, Instance: m.Instance, Epoch: m.Epoch, ClientID: m.ClientID, ClientHost: m.ClientHost,
			Classic: m.Classic != nil, Topics: m.Topics, Regex: m.Regex,
			Assignment: appendNamed(nil, topics, topics.existing(partitionsOf(slices.Concat(m.Assigned, m.Revoking)))),
			Target:     appendNamed(nil, topics, topics.existing(g.target(m.id).Partitions)),
		})
	}
	return d
}

// Snapshot is the whole state of a group. It shares immutable values with the group.
type Snapshot struct {
	State                  wire.GroupState
	Epoch, AssignmentEpoch wire.Generation
	Members                []MemberSnapshot
	Regexes                map[string]*Resolution // the value is nil until the regex is resolved
}

// MemberSnapshot is the state of one member.
type MemberSnapshot struct {
	ID wire.MemberID
	*Metadata
	*Assignment
	Target *Target // nil until the assignor has seen the member
}

// Snapshot returns the latest state, committed or not.
func (g *Group) Snapshot() Snapshot {
	s := Snapshot{State: g.State(), Epoch: g.epoch.Epoch, AssignmentEpoch: g.targetEpoch.Epoch, Regexes: map[string]*Resolution{}}
	for _, m := range g.orderedMembers() {
		s.Members = append(s.Members, MemberSnapshot{m.id, m.Metadata, m.Assignment, g.targets[m.id]})
	}
	for regex := range g.regexes {
		s.Regexes[regex] = g.resolved[regex].Resolution
	}
	return s
}

// Blocker is a member that keeps its group from becoming Stable.
type Blocker struct {
	Member   wire.MemberID
	Instance wire.InstanceID
	Classic  bool
	Revoking bool // it was told to revoke and has not acknowledged that

	Since    clock.Time // since when the group waits for it
	Deadline clock.Time // when its rebalance timeout expires; clock.Never if none runs

	Partitions []wire.TopicPartition // that it owns and must give up
	Waiters    []wire.MemberID       // the members that are to get them
}

// Blockers lists the members that have owed the group a step since the cutoff or earlier. A member that only waits for
// partitions owes nothing. next is the earliest time since which any other member has owed one.
func (x *Machine) Blockers(g *Group, cutoff clock.Time) (blockers []Blocker, next clock.Time) {
	next = clock.Never
	members := g.orderedMembers()
	blockerOf := map[Partition]int{}
	for _, m := range members {
		b := x.blocker(g, m)
		if b.Since > cutoff {
			next = min(next, b.Since)
			continue
		}
		target := grantAll(g.target(m.id).Partitions, 0)
		_, surplus := split(m.Assigned, func(i int) bool { return has(target, m.Assigned[i].Partition) })
		surplus = append(surplus, m.Revoking...)
		for _, p := range surplus {
			blockerOf[p.Partition] = len(blockers)
		}
		b.Partitions = appendNamed(nil, x.host.Topics(), surplus)
		blockers = append(blockers, b)
	}
	for _, m := range members {
		for _, p := range g.target(m.id).Partitions {
			if i, ok := blockerOf[p]; ok && blockers[i].Member != m.id {
				blockers[i].Waiters = slices.Compact(append(blockers[i].Waiters, m.id))
			}
		}
	}
	sort.SliceStable(blockers, func(i, j int) bool { return blockers[i].Since < blockers[j].Since })
	return blockers, next
}

func (x *Machine) blocker(g *Group, m *member) Blocker {
	b := Blocker{
		Member: m.id, Instance: m.Instance, Classic: m.Classic != nil, Revoking: len(m.Revoking) > 0,
		Since: m.behindSince, Deadline: clock.Never,
	}
	active := m.heardAt
	for _, kind := range [...]TimerKind{RevocationTimer, JoinTimer, SyncTimer} {
		if d, ok := x.deadlines[Timer{kind, g.ID, m.id}]; ok && d.at < b.Deadline && (kind != RevocationTimer || d.epoch == m.Epoch) {
			b.Deadline, active = d.at, d.at.Add(-d.timeout)
		}
	}
	if m.State == wire.UnreleasedPartitions {
		if b.Since = max(b.Since, active); m.Epoch == g.epoch.Epoch && g.blocked(m) {
			b.Since = clock.Never
		}
	}
	return b
}

// QuietUntil returns the time before which heartbeats only renew sessions. It is 0 if that cannot be promised.
func (x *Machine) QuietUntil(g *Group) clock.Time {
	switch {
	case len(g.members) == 0:
		return clock.Never
	case g.State() != wire.Stable || g.refreshedAt > g.epoch.Epoch || g.classicMembers > 0 || slices.Min(g.votes[:]) > 0:
		return 0
	case len(g.regexes) > 0:
		return clock.At(time.Duration(x.nextResolutionMs(g, len(g.regexes) != len(g.resolved))) * time.Millisecond)
	}
	return clock.Never
}
