package membership

import (
	"cmp"
	"slices"
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// A reconciliation is Begin, a callback for Revoked, a callback for Added, and Acknowledge. An assignment that arrives
// meanwhile waits for the next one.

// outside returns a test for the partitions that are not in an assignment. Assignments are sorted.
func outside(assignment []wire.TopicPartition) func(wire.TopicPartition) bool {
	return func(tp wire.TopicPartition) bool {
		_, found := slices.BinarySearchFunc(assignment, tp, func(a, b wire.TopicPartition) int {
			return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
		})
		return !found
	}
}

func without(list, assignment []wire.TopicPartition) []wire.TopicPartition {
	if len(assignment) == 0 {
		return list
	}
	return slices.DeleteFunc(slices.Clone(list), func(tp wire.TopicPartition) bool { return !outside(assignment)(tp) })
}

// Revokes reports whether the latest assignment takes partitions away.
func (s *Session) Revokes() bool { return slices.ContainsFunc(s.c.Assigned, outside(s.received)) }

// Reverted reports whether the latest assignment is again the one that was acknowledged last.
func (s *Session) Reverted() bool {
	return s.acknowledged != nil && slices.Equal(s.received, s.acknowledged)
}

// Begin takes up the latest assignment and stops fetching the partitions that it revokes.
func (s *Session) Begin() {
	s.goal, s.Changed = s.received, false
	for i := range s.c.Positions.Load.At {
		s.c.Positions.Load.At[i].Paused = outside(s.goal)(s.c.Assigned[i])
	}
}

// Revoked returns the callback for the partitions that the reconciliation takes away.
func (s *Session) Revoked() core.ListenerCall {
	return core.ListenerCall{Kind: core.Revoking, Partitions: without(s.c.Assigned, s.goal)}
}

// Added returns the callback for the partitions that the reconciliation adds.
func (s *Session) Added() core.ListenerCall {
	return core.ListenerCall{Kind: core.Taking, Partitions: without(s.goal, s.c.Assigned)}
}

// Released returns the callback for giving up everything. The partitions are lost unless the member is active.
func (s *Session) Released() core.ListenerCall {
	return core.ListenerCall{Kind: core.GivingUp, Partitions: s.c.Assigned, Losing: s.Phase != Active}
}

// Acknowledge reports the reconciled assignment: at once, which restarts the interval, or with the next heartbeat.
func (s *Session) Acknowledge(atOnce bool) {
	if s.received == nil {
		return // the membership ended during the reconciliation
	}
	s.acknowledged, s.reports = s.goal, true
	if atOnce {
		s.dueAt = min(s.dueAt, s.c.Now)
	}
}

// Call starts a callback and returns how long it takes.
func (s *Session) Call(call *core.ListenerCall) time.Duration {
	if call.Kind == core.Taking && len(call.Partitions) > 0 {
		s.c.Hold(s.goal)
	}
	return s.c.BeginCall(call)
}

// Return ends a callback that began at since.
func (s *Session) Return(call core.ListenerCall, since clock.Time) {
	if call.Kind != core.Taking && len(call.Partitions) > 0 {
		s.c.LetGo(call)
	}
	s.c.EndCall(call, since)
}

// Quiet reports whether nothing but regular heartbeats and commits is due.
func (s *Session) Quiet() bool {
	c := s.c
	return s.Phase == Active && c.State == core.Stable && !s.Changed && !s.full && !s.reports && !s.resubscribed() &&
		!s.commit.active && !s.NoOffset && s.failures == 0 && c.Coordinator >= 0 && len(c.Positions.Missing) == 0 && c.Metadata.Newer == nil &&
		c.Conns[core.NodeConn].State == core.Ready && c.Conns[core.CoordinatorConn].State == core.Ready
}

// FastForward skips the heartbeats of a quiet session before the given time.
func (s *Session) FastForward(to clock.Time) core.Forwarded {
	beats, last := core.Cycles(&s.dueAt, s.Period(), to)
	conn := &s.c.Conns[core.CoordinatorConn]
	conn.UsedAt = max(conn.UsedAt, last)
	s.c.Done.Heartbeats += beats
	return core.Forwarded{Heartbeats: beats, LastRequest: last, Session: s.c.Plan.Config.SessionTimeout}
}
