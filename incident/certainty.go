package incident

import (
	"slices"

	"simulate/incident/logs"
	"simulate/sim/trace"
)

// onlyDisconnected reports whether lost connections are all that ties rebalances to the coordinator. A client also
// disconnects when its own request times out.
func (g *group) onlyDisconnected() bool {
	return g.causes.disconnected && !g.causes.notCoordinator && g.stayed()
}

// refusedInstance reports whether a clash of instance IDs refused the new member, as the consumer protocol does.
func (g *group) refusedInstance(out *Group) bool {
	return g.causes.refused || out.ClientView && out.Reconciliation.Clients
}

// noLeave reports whether a restarted process left a stale member behind.
func (c *causes) noLeave() bool { return c.replaced > 0 || c.wait.stale }

// stuckCause says why a rebalance waited, from how its last missing member ended. A member whose session expired was dead or
// unreachable, not merely slow to poll.
func (g *group) stuckCause(s *Stuck, out *Group) CauseKind {
	if s.State != PreparingRebalance {
		return NeverSynced
	}
	if len(s.Missing) == 0 {
		if w := &g.causes.wait; w.stale && slices.Contains(s.Lines, w.line) {
			return Restarts
		}
		if slices.ContainsFunc(g.causes.tallies[PollTimeouts].lines, func(p logs.Place) bool { return slices.Contains(s.Lines[min(1, len(s.Lines)):], p) }) {
			return PollTimeouts
		}
		return SlowRejoin
	}
	last := s.Missing[len(s.Missing)-1]
	if g.polledLate(last) || slices.ContainsFunc(out.Leaves, func(l Leave) bool { return l.PollTimeout && l.Member == last }) {
		return PollTimeouts
	}
	for i := range out.Evictions {
		switch e := &out.Evictions[i]; {
		case e.Member != last || e.Cause != trace.SessionExpired:
		case e.Replaced:
			return Restarts
		case e.missedLoad():
			return CoordinatorMoved
		default:
			return SessionTimeouts
		}
	}
	return SlowRejoin
}

// lateClient reports whether a client's own log shows that it was slow to rejoin.
func (g *Group) lateClient() bool {
	return slices.ContainsFunc(g.Clients, func(c Client) bool {
		return slices.ContainsFunc(c.Joins, func(j ClientJoin) bool {
			return j.Told != logs.NoTime && j.Sent != logs.NoTime && j.Sent.Sub(j.Told) >= lateRejoin
		})
	})
}

// retractRestarts counts replaced members as plain session timeouts when their processes may have survived.
// Several processes often share one client ID.
func (c *causes) retractRestarts(out *Group) {
	expired := func(f Fault) bool { return f.Symptom == SymptomExpired }
	restarted := func(f Fault) bool {
		return expired(f) && f.Kinds[0] == FaultRestart && !slices.Contains(f.Kinds, FaultPause)
	}
	if c.replaced == 0 || !slices.ContainsFunc(out.Faults, expired) || slices.ContainsFunc(out.Faults, restarted) {
		return
	}
	restarts, sessions := &c.tallies[Restarts], &c.tallies[SessionTimeouts]
	for i := range out.Evictions {
		if e := &out.Evictions[i]; e.Replaced {
			e.Replaced = false
			c.silent.add(ClientOf(e.Member), e)
			sessions.sign(e.Line)
		}
	}
	restarts.signs -= c.replaced
	for kind, n := range c.replacedRounds {
		restarts.rebalances -= int(n)
		c.tallies[kind].rebalances += int(n)
	}
	c.replaced = 0
}
