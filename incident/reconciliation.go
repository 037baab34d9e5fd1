package incident

import (
	"maps"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Reconciliation holds the symptoms that only the consumer protocol (KIP-848) has.
type Reconciliation struct {
	Clients      bool         // a client's log shows that it uses the protocol
	Slowest      Revocation   // zero without the coordinator's DEBUG log
	Returned     []logs.Place // the latest leave of a member that rejoined with the same ID, and that join
	Refused      []logs.Place // the coordinator refused to convert the classic group
	OwnerExpired bool         // a static member was refused, and the session of the ID's owner then expired
	Loop         EpochLoop    // the longest
}

// EpochLoop is a series of epoch bumps that no join, leave or eviction explains.
type EpochLoop struct {
	Count        int
	SameTopics   int // the bumps that left the metadata hash unchanged
	Since, Until logs.Instant
	Line         logs.Place
}

// followLoop extends or begins an EpochLoop.
func (k *epochs) followLoop(e *logs.Event, at logs.Instant) {
	const longestGap = 2 * time.Minute
	explained, sameTopics := k.changed, e.Text != "" && e.Text == k.hash
	k.changed, k.hash = false, e.Text
	if explained || at == logs.NoTime || e.Generation <= k.epoch {
		return
	}
	if k.loop.Count == 0 || at.Sub(k.loop.Until) > longestGap {
		k.loop = EpochLoop{Since: at, Line: e.Place}
	}
	k.loop.Count, k.loop.Until = k.loop.Count+1, at
	if sameTopics {
		k.loop.SameTopics++
	}
	if k.loop.Count > k.found.Loop.Count {
		k.found.Loop = k.loop
	}
}

// SlowRevocation is the time from which a revocation is longer than a few short polls.
const SlowRevocation = 7 * time.Second

// Revocation is the time for which a member kept partitions that it was told to revoke.
type Revocation struct {
	Member       wire.MemberID
	Since, Until logs.Instant
	EndedBy      trace.Reason // Reconciled, Left or the cause of an eviction; NoReason if the log does not show the end
	Lines        []logs.Place
}

// For returns how long the member took.
func (r *Revocation) For() time.Duration { return r.Until.Sub(r.Since) }

// UsedConsumerProtocol reports whether any log shows the consumer protocol for this group, at any time.
func (g *Group) UsedConsumerProtocol() bool {
	return g.Consumer || g.EpochCount > 0 || g.Reconciliation.Clients
}

// ofConsumerProtocol reports whether a client logs this only under the consumer protocol. librdkafka has join states under
// both protocols, but only here makes up its own member ID: a UUID in base64.
func ofConsumerProtocol(e *logs.Event) bool {
	if e.ClientReason == logs.InstanceUnreleased {
		return true
	} else if e.Library == logs.Librdkafka {
		return len(e.Member) == 22 && !strings.Contains(string(e.Member), "-")
	}
	return e.Kind == logs.JoinStateChanged || e.Text == logs.GroupDowngraded || LibraryOf(e.Member) == logs.FranzGo || e.Library == logs.Java && e.Kind == logs.HeartbeatSent && e.For > 0
}

// Unreleased reports whether a consumer group refused a static member because its instance ID was in use.
func Unreleased(e *logs.Event) bool {
	return e.Kind == logs.Fenced && e.Text == logs.InstanceUnreleased
}

// LibraryOf returns the library that made up a member ID of the consumer protocol, if its base64 variant shows that.
func LibraryOf(id wire.MemberID) logs.Library {
	switch {
	case len(id) == 24 && strings.HasSuffix(string(id), "=="):
		return logs.FranzGo
	case len(id) == 22 && strings.ContainsAny(string(id), "+/"):
		return logs.Librdkafka
	}
	return logs.NoLibrary
}

func unrevoked(e *logs.Event) bool { return e.Text == "UNREVOKED_PARTITIONS" || e.Text == "REVOKING" }

// followRevocation ends a member's revocation when it acknowledges it, leaves or is evicted.
func (g *group) followRevocation(e *logs.Event, at logs.Instant) {
	m := g.member(e.Member)
	if m == nil || m.revoking == nil || at == logs.NoTime {
		return
	}
	r := *m.revoking
	switch {
	case e.Kind == logs.MemberReconciled && !unrevoked(e):
		r.EndedBy, m.polled = trace.Reconciled, at
	case e.Kind == logs.ConsumerLeft:
		r.EndedBy = trace.Left
	case e.Kind == logs.ConsumerFenced:
		r.EndedBy = e.Reason
	default:
		return
	}
	r.Until, r.Lines, m.revoking = at, append(r.Lines, e.Place), nil
	if slowest := &g.epochs.found.Slowest; r.For() > slowest.For() {
		*slowest = r
	}
}

// noteSameID looks for a recent leave of a joining member. A restarted process would have a new ID.
func (g *group) noteSameID(e *logs.Event) {
	recent := 100
	g.departures.backwards(func(l *Leave) bool {
		if l.Member == e.Member {
			g.epochs.found.Returned = []logs.Place{l.Line, e.Place}
		}
		recent--
		return recent > 0 && l.Member != e.Member
	})
}

// reconciliation includes the revocations that are still pending at the group's last line.
func (g *group) reconciliation() Reconciliation {
	found := g.epochs.found
	for _, c := range g.pendingRevocations() {
		if c.at.Sub(c.revoking.Since) > found.Slowest.For() {
			found.Slowest = *c.revoking
			found.Slowest.Until = c.at
		}
	}
	return found
}

// pendingRevocations returns the revocations whose end the log does not show, as changes without a line.
func (g *group) pendingRevocations() (all []change) {
	if !g.epochs.consumer || g.course.state != Reconciling {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(g.live)) {
		if m := g.live[id]; m.revoking != nil {
			all = append(all, change{kind: logs.MemberReconciled, at: g.course.last, member: id, polled: m.Joined, revoking: m.revoking})
		}
	}
	return all
}
