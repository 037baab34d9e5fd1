package consumergroup

import (
	"cmp"
	"time"

	"simulate/sim/clock"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// TimerKind names a deadline of a member. Missing any of them removes the member.
type TimerKind uint8

// The timers of a member. All but the session last the member's rebalance timeout.
const (
	SessionTimer    TimerKind = iota
	RevocationTimer           // it must acknowledge a revocation
	JoinTimer                 // a classic member must rejoin
	SyncTimer                 // a classic member must sync
)

// Reason returns why a member is removed when this timer expires.
func (k TimerKind) Reason() trace.Reason {
	return [...]trace.Reason{trace.SessionExpired, trace.RevocationExpired, trace.NotRejoinedInTime, trace.SyncExpired}[k]
}

// Timer identifies a timer. It may outlive its member and its group.
type Timer struct {
	Kind   TimerKind
	Group  string
	Member wire.MemberID
}

type deadline struct {
	at      clock.Time
	epoch   wire.Generation // of the member when the timer was armed
	timeout time.Duration
}

// retryBackoff is the delay before a timer whose write failed fires again.
const retryBackoff = 500 * time.Millisecond

func (x *Machine) renewSession(g *Group, id wire.MemberID, timeout time.Duration) {
	x.renewSessionOf(g, cmp.Or(g.members[id], &member{id: id}), timeout)
}

func (x *Machine) renewSessionOf(g *Group, m *member, timeout time.Duration) {
	m.heardAt = x.host.Now()
	x.host.SetTimer(Timer{SessionTimer, g.ID, m.id}, m.heardAt.Add(timeout))
}

func (x *Machine) arm(g *Group, m *member, kind TimerKind) {
	timeout := millis(m.RebalanceTimeoutMs)
	x.schedule(Timer{kind, g.ID, m.id}, deadline{epoch: m.Epoch, timeout: timeout}, timeout)
}

func (x *Machine) schedule(t Timer, d deadline, delay time.Duration) {
	d.at = x.host.Now().Add(max(delay, 0))
	if t.Kind != SessionTimer {
		x.deadlines[t] = d
	}
	x.host.SetTimer(t, d.at)
}

func (x *Machine) disarm(t Timer) {
	if _, armed := x.deadlines[t]; armed {
		delete(x.deadlines, t)
		x.host.StopTimer(t)
	}
}

// Expire handles a timer; g is nil if the consumer group no longer exists. The host calls retry if the write fails.
func (x *Machine) Expire(g *Group, t Timer) (retry func()) {
	d := x.deadlines[t]
	delete(x.deadlines, t)
	if g != nil {
		if m := g.members[t.Member]; m != nil && (t.Kind != RevocationTimer || m.Epoch == d.epoch) {
			x.emitRemoved(g, m, trace.Event{Reason: t.Kind.Reason(), For: d.timeout})
			x.remove(g, t.Kind.Reason(), m)
		}
	}
	return func() { x.schedule(t, d, retryBackoff) }
}

// Activate tells the machine that its shard has loaded. Topics may have been created since the regexes were resolved.
func (x *Machine) Activate() { x.newTopics = x.host.Topics().version }

// Announce records the members of a group that was loaded or restored.
func (x *Machine) Announce(g *Group) {
	for _, m := range g.orderedMembers() {
		x.emitAdded(g, m, trace.Loaded, "")
		x.emitAssignment(g, m, trace.Loaded)
	}
	x.flush()
}

// Loaded restarts the timers of a loaded group at their full length. Classic members get the group's session timeout
// too, until their next heartbeat.
func (x *Machine) Loaded(g *Group) {
	for _, m := range g.orderedMembers() {
		x.renewSession(g, m.id, x.host.Config(g.ID).SessionTimeout)
		if m.State == wire.UnrevokedPartitions {
			x.arm(g, m, RevocationTimer)
		}
		m.behindSince = max(m.behindSince, x.host.Now())
	}
}
