package consumergroup

import (
	"slices"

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
