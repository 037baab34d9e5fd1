package consumergroup

import (
	"cmp"
	"slices"

	"simulate/sim/internal/serverassignor"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// votes counts the members that ask for each assignor.
type votes [len(candidates)]int

// candidates are in the order of Kafka's vote table, whose first entry wins a tie.
var candidates = [...]string{serverassignor.Uniform, serverassignor.Range}

// add changes the votes for an assignor and returns their new number.
func (v *votes) add(assignor string, n int) int {
	i := slices.Index(candidates[:], assignor)
	if i < 0 {
		return 0
	}
	v[i] += n
	return v[i]
}

func (v *votes) winner(cfg *Config) string {
	if most := slices.Max(v[:]); most > 0 {
		return candidates[slices.Index(v[:], most)]
	}
	return cfg.defaultAssignor()
}

func (g *Group) assignor(cfg *Config) string { return g.votes.winner(cfg) }

// assignor counts the votes as they will be after the update. Kafka reinserts a lone vote at the front of its table,
// so each side of a one-to-one tie wins during its own heartbeats.
func (u *update) assignor() string {
	v := u.g.votes
	v.add(u.old.Assignor, -1)
	if v.add(u.next.Assignor, 1) == 1 && slices.Max(v[:]) == 1 {
		return u.next.Assignor
	}
	return v.winner(u.cfg)
}

// storedTarget returns the member's target from before this update.
func (u *update) storedTarget() *Target {
	if u.next.Instance == "" {
		return u.g.target(u.next.id)
	}
	if owner := u.g.static[u.next.Instance]; owner != nil {
		return u.g.target(owner.id)
	}
	return noTarget
}

// advance computes a new target assignment if one is due, and moves the member one step towards its target.
func (x *Machine) advance(u *update) *Refusal {
	last := u.g.targetEpoch
	// A timestamp in the future comes from the offsets log of another run, whose clock is unrelated.
	due := last.TimestampMs == 0 || last.TimestampMs > x.host.Now().Millis() || u.cfg.AssignmentInterval == 0 ||
		x.host.Now().Millis() >= last.TimestampMs+u.cfg.AssignmentInterval.Milliseconds()
	if last.Epoch < u.epoch && due {
		target, err := x.computeTargets(u)
		if err != nil {
			return Refuse(wire.UnknownServerError, "Failed to compute a new target assignment for epoch %d: %v", u.epoch, err)
		}
		x.reconcile(u, u.epoch, target)
	} else if u.resubscribed || !u.next.reconciledTo(last.Epoch) {
		x.reconcile(u, last.Epoch, u.storedTarget())
	}
	return nil
}

// computeTargets runs the assignor, writes the targets that changed and returns that of the updating member.
//
// Kafka: TargetAssignmentBuilder.
func (x *Machine) computeTargets(u *update) (*Target, error) {
	g, topics, assignor := u.g, x.host.Topics(), u.assignor()
	members := u.membersAfter()
	previous := make([]*Target, len(members))
	in := serverassignor.Input{Members: make([]serverassignor.Member, len(members)), Partitions: topics.partitions, Homogeneous: u.sameTopics}
	var ids []wire.UUID
	for i, m := range members {
		if previous[i] = g.targets[m.id]; m.id == u.next.id && u.replaced != nil {
			previous[i] = g.targets[u.replaced.id]
		}
		if i == 0 || m.Regex != members[i-1].Regex || !slices.Equal(m.Topics, members[i-1].Topics) {
			ids = g.topicIDs(m.Metadata, topics)
		}
		in.Members[i] = serverassignor.Member{ID: m.id, Instance: m.Instance, Topics: ids, Previous: cmp.Or(previous[i], noTarget).Partitions}
	}
	targets, err := serverassignor.Assign(assignor, in)
	if err != nil {
		return nil, err
	}
	x.emit(g, trace.Event{Kind: trace.TargetComputed, Generation: u.epoch, Protocol: assignor, Members: int32(len(members))})
	var own *Target
	for i, m := range members {
		target := previous[i]
		if target == nil || !sameSet(target.Partitions, targets[i]) {
			target = &Target{hashMapOrder(targets[i])}
			x.write(g, TargetRecord, string(m.id), target)
			x.emit(g, trace.Event{Kind: trace.TargetChanged, Member: m.id, Generation: u.epoch, Partitions: appendNamed(nil, topics, targets[i])})
		}
		if !g.draft {
			x.flush() // nothing can fail any more, so a large group need not buffer its events
		}
		if m.id == u.next.id {
			own = target
		}
	}
	x.write(g, TargetEpochRecord, "", &TargetEpoch{u.epoch, x.host.Now().Millis()})
	return own, nil
}

// membersAfter lists the members as they will be after the update, in the order in which the assignor visits them.
func (u *update) membersAfter() []*member {
	next, members := u.next, u.g.orderedMembers()
	next.position.hash = wire.StringHash(string(next.id))
	if i := slices.Index(members, u.g.members[next.id]); i >= 0 {
		members[i] = &next
	} else {
		members = append(members, &next)
	}
	members = slices.DeleteFunc(members, func(m *member) bool { return m == u.replaced })
	return sortByBucket(members, len(members), func(m *member) int32 { return m.position.hash })
}

// topicIDs lists the existing topics that a member subscribes to, in the order in which the assignor visits them.
func (g *Group) topicIDs(m *Metadata, topics *Topics) []wire.UUID {
	names := sortedSet(slices.Concat(m.Topics, g.matches(m.Regex)))
	var ids []wire.UUID
	for _, name := range sortByBucket(names, len(names)+1, wire.StringHash) {
		if id, ok := topics.lookup(name); ok {
			ids = append(ids, id)
		}
	}
	return sortByBucket(ids, len(names)+1, wire.UUID.Hash)
}

func sameSet(a, b []Partition) bool {
	return slices.Equal(a, b) || len(a) == len(b) && slices.Equal(grantAll(a, 0), grantAll(b, 0))
}
