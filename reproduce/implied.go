package reproduce

import (
	"cmp"
	"slices"
	"strconv"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// The functions in this file recover what older brokers and cut logs only imply about members.

// leavesFirst moves each leave before the changes of state that it causes. Kafka 3 logs them in the other order than the
// runs do.
func leavesFirst(events []logs.Event) []logs.Event {
	events = slices.Clone(events)
	for n := range events {
		for i := n; i > 0 && events[i].Kind == logs.MemberLeft; i-- {
			before, leave := &events[i-1], &events[i]
			starts := before.Kind == logs.Preparing && before.Reason == trace.Left && before.Member == leave.Member
			startsNext := i+1 < len(events) && events[i+1].Kind == logs.Preparing && events[i+1].Reason == trace.Left
			ends := (before.Kind == logs.EmptyGroup || before.Kind == logs.Completing) && !startsNext
			if !starts && !ends || leave.At.Sub(before.At) > onGrid {
				break
			}
			leave.At = before.At
			*before, *leave = *leave, *before
		}
	}
	return events
}

// joinsUnlogged reports whether a member ID was used although no line says so. Kafka 3 logs such a join only at DEBUG,
// unless it starts a rebalance. It does log an ID that expires unused.
func (s *story) joinsUnlogged(issued int) bool {
	settled := slices.ContainsFunc(s.events[issued+1:], func(e logs.Event) bool {
		joins := e.Kind == logs.MemberAdded || e.Kind == logs.Preparing && e.Reason == trace.MemberJoined
		return e.Member == s.events[issued].Member && (joins || e.Kind == logs.PendingExpired || e.Kind == logs.PendingLeft)
	})
	return !settled && s.after(issued, logs.Completing) >= 0
}

// addUnnamedJoins adds the members that only the size of the group shows to have joined in a join phase. Kafka 2 names
// only the member that starts a rebalance.
func (s *story) addUnnamedJoins(completing int) {
	prepared := s.before(completing, logs.Preparing)
	previous := max(s.before(completing, logs.Completing), s.before(completing, logs.EmptyGroup))
	namesJoins := s.after(-1, logs.MemberIDIssued) >= 0
	if namesJoins || prepared <= previous || s.consumer || s.unseen[completing] || s.events[prepared].Reason == trace.NoReason {
		return
	}
	missing := int(s.events[completing].Members)
	switch {
	case previous >= 0 && s.events[previous].Members > 0 && !s.unseen[previous]:
		missing -= int(s.events[previous].Members)
	case !s.startsEmpty(prepared) || previous < 0 && s.events[prepared].Generation != 0:
		return
	}
	for _, l := range s.lives {
		if l.end != stays && l.until <= previous {
			continue
		}
		if l.joins && s.joinedAt(l) > previous {
			missing--
		}
		if l.end != stays {
			missing++
		}
	}
	for range min(missing, mostEvents) {
		s.begin(prepared, "")
	}
}

// inferInstances makes the members without a logged join static, if the first generation, or else every logged join, has only
// static members. The ID of such a member begins with its instance ID.
func (s *story) inferInstances() {
	joinLogged := func(l *life) bool { return l.joins && l.id != "" && s.events[l.from].Member == l.id }
	joins := func(static bool) bool {
		return slices.ContainsFunc(s.lives, func(l *life) bool { return joinLogged(l) && (l.instance != "") == static })
	}
	allStatic := !s.consumer && joins(true) && !joins(false)
	if first := s.after(-1, logs.AssignmentReceived); first >= 0 && s.events[first].Members > 0 {
		allStatic = s.events[first].Static == s.events[first].Members
	}
	if !allStatic {
		return
	}
	for n, l := range s.lives {
		if !joinLogged(l) && l.instance == "" {
			l.instance = wire.InstanceID(cmp.Or(incident.ClientOf(l.id), "unnamed-"+strconv.Itoa(n)))
		}
	}
}
