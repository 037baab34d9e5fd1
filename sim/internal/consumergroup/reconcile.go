package consumergroup

import (
	"slices"

	"simulate/sim/trace"
	"simulate/sim/wire"
)

// reconcile moves a member one step towards its target: it revokes first, and receives a partition only after the
// previous owner has released it.
//
// Kafka: CurrentAssignmentBuilder.
func (x *Machine) reconcile(u *update, epoch wire.Generation, target *Target) {
	m, old := &u.next, u.next.Assignment
	var next Assignment
	switch {
	case !old.reconciledTo(epoch) && (old.State != wire.UnrevokedPartitions || !u.mayOwn(old.Revoking)):
		next = u.step(x.host.Topics(), epoch, target)
	case u.resubscribed:
		next = u.dropUnsubscribed(x.host.Topics())
	default:
		return
	}
	changed := next.Epoch != old.Epoch || next.State != old.State ||
		!slices.Equal(next.Assigned, old.Assigned) || !slices.Equal(next.Revoking, old.Revoking)
	if !changed && next.PreviousEpoch == old.PreviousEpoch {
		return
	}
	m.Assignment = new(next)
	x.write(u.g, AssignmentRecord, string(m.id), m.Assignment)
	if changed {
		x.emitAssignment(u.g, m, trace.NoReason)
	}
	if x.cause.Reason == trace.NoReason {
		if x.cause = (Cause{trace.Reconciled, m.id, m.Instance}); u.resubscribed {
			x.cause.Reason = trace.SubscriptionUpdated
		}
	}
	switch {
	case m.Classic != nil: // the join and sync timers bound a classic member
	case m.State == wire.UnrevokedPartitions:
		x.arm(u.g, m, RevocationTimer)
	default:
		x.disarm(Timer{RevocationTimer, u.g.ID, m.id})
	}
}

// mayOwn reports whether the member has not confirmed giving up all of these partitions.
func (u *update) mayOwn(list []Grant) bool {
	return u.owned == nil || slices.ContainsFunc(u.owned, func(p Partition) bool { return has(list, p) })
}

func (u *update) subscribesTo(topics *Topics, id wire.UUID) bool {
	name := topics.names[id]
	_, found := slices.BinarySearch(u.next.Topics, name)
	if !found {
		_, found = slices.BinarySearch(u.g.matches(u.next.Regex), name)
	}
	return found && topics.partitions[id] > 0
}

func (u *update) step(topics *Topics, epoch wire.Generation, target *Target) Assignment {
	old := u.next.Assignment
	next := Assignment{Epoch: epoch, PreviousEpoch: old.Epoch, Assigned: old.Assigned}
	keep := make([]bool, len(old.Assigned))
	var granted, revoking []Grant
	subscribed := false
	for n, p := range target.Partitions {
		if n == 0 || p.Topic != target.Partitions[n-1].Topic {
			subscribed = u.subscribesTo(topics, p.Topic)
		}
		switch i, assigned := find(old.Assigned, p); {
		case !subscribed:
		case assigned:
			keep[i] = true
		case u.g.owners[p] == 0 || has(old.Revoking, p):
			granted = append(granted, Grant{p, epoch})
		default:
			next.State = wire.UnreleasedPartitions
		}
	}
	if slices.Contains(keep, false) {
		next.Assigned, revoking = split(old.Assigned, func(i int) bool { return keep[i] })
	}
	if len(revoking) > 0 && u.mayOwn(revoking) {
		next.Epoch, next.State, next.Revoking = old.Epoch, wire.UnrevokedPartitions, revoking
	} else if len(granted) > 0 {
		next.Assigned = sortGrants(append(granted, next.Assigned...))
	}
	return next
}

// dropUnsubscribed revokes the partitions of topics that the member left, without waiting for a new target.
func (u *update) dropUnsubscribed(topics *Topics) Assignment {
	next := *u.next.Assignment
	kept, dropped := split(next.Assigned, func(i int) bool { return u.subscribesTo(topics, next.Assigned[i].Topic) })
	// Kafka also rewrites the assignment of a member that subscribes to nothing, even if it is already empty.
	if len(dropped) == 0 && len(u.next.Topics)+len(u.g.matches(u.next.Regex))+len(next.Revoking) > 0 {
		return next
	}
	next.PreviousEpoch, next.Assigned = next.Epoch, kept
	if revoking := sortGrants(append(dropped, next.Revoking...)); len(revoking) > 0 && u.mayOwn(revoking) {
		next.State, next.Revoking = wire.UnrevokedPartitions, revoking
	}
	return next
}

func split(list []Grant, keep func(i int) bool) (kept, dropped []Grant) {
	for i, g := range list {
		if keep(i) {
			kept = append(kept, g)
		} else {
			dropped = append(dropped, g)
		}
	}
	return kept, dropped
}

func (x *Machine) emitAssignment(g *Group, m *member, reason trace.Reason) {
	topics := x.host.Topics()
	x.emit(g, trace.Event{
		Kind: trace.MemberAdvanced, Member: m.id, Generation: m.Epoch, Text: m.State.String(), Reason: reason,
		Partitions: appendNamed(appendNamed(nil, topics, m.Assigned), topics, m.Revoking), Members: int32(len(m.Revoking)),
	})
}
