package incident

import (
	"cmp"
	"slices"

	"simulate/incident/logs"
	"simulate/internal/kafka"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// epochs is the way of a group of the consumer protocol from epoch to epoch.
type epochs struct {
	consumer bool
	changed  bool  // a member joined or left since the last bump
	epoch    int32 // logs.Unknown before the first
	now      *Epoch
	kept     kept[Epoch]
	told     bool // a record said what epoch a member is at: brokers from 4.0 on do so at DEBUG only
	stable   int  // live members that have reached the epoch
	quiet    int  // live members that are two epochs behind: nobody waits for them, their leaving may not be in the log

	found Reconciliation
	owner wire.MemberID // of the instance ID that was refused last

	refused *ClientError // joins with another protocol than the group's

	loop EpochLoop
	hash string // of the topics at the last bump
}

// consumer takes what a coordinator says of a group of the consumer protocol.
func (g *group) consumer(e *logs.Event, at logs.Instant) {
	if e.Kind == logs.Migrated && kafka.IsRefusal(e.Text) {
		g.epochs.noteRefusal(e)
		return
	}
	// The only member of the consumer protocol may just have restarted, or the group has been converted since.
	settled := e.Kind == logs.Migrated || e.Kind == logs.ConsumerJoined && e.Text != wire.ClassicProtocol
	if refused := g.epochs.refused; settled && refused != nil && refused.Name == kafka.DowngradeRefused {
		g.epochs.refused = nil
	}
	if e.Kind == logs.Migrated {
		if e.Text != "consumer" {
			g.superseded(at)
		} else if g.course.state == Stable { // the generation becomes the epoch, without a rebalance
			g.epochs.epoch = g.course.generation
		}
		g.epochs.consumer = e.Text == "consumer"
		g.causes.migrated(e)
		return
	}
	if !g.epochs.consumer {
		g.epochs.consumer = true
		g.course.end(metrics.Abandoned, at, true)
	}
	g.assumed = false
	g.followRevocation(e, at)
	g.epochs.changed = g.epochs.changed || e.Kind == logs.ConsumerLeft || e.Kind == logs.ConsumerFenced || e.Kind == logs.ConsumerJoined && g.member(e.Member) == nil
	switch e.Kind {
	case logs.ConsumerJoined:
		if old := g.member(e.Other); old != nil && e.Member != "" && e.Member != e.Other {
			epoch, quiet := old.epoch, old.quiet
			g.replaced(e, at)
			m := g.member(e.Member)
			m.epoch, m.quiet = epoch, quiet
		} else if m := g.member(e.Member); m != nil {
			m.beat, m.polled = at, at
		} else {
			g.noteSameID(e)
			if m := g.joins(e, at, trace.NewDynamic); g.rejoinsAsClassic(e) {
				m.Joined = logs.NoTime
			}
		}
	case logs.EpochBumped:
		if e.Generation <= 2 && e.Generation < g.epochs.epoch-1 {
			g.superseded(g.course.last)
			g.recreated(at)
			g.epochs.epoch = logs.Unknown
		}
		g.epochs.followLoop(e, at)
		g.bumped(e, at)
	case logs.TargetComputed:
		g.bumped(e, at)
	case logs.MemberReconciled:
		g.reconciled(e, at)
	case logs.ConsumerLeft:
		if e.Text == logs.Temporarily { // a static member keeps its place
			return
		}
		g.leave(e.Member, e, at)
		g.settle(at)
	case logs.ConsumerFenced:
		if e.Member == g.epochs.owner && e.Reason == trace.SessionExpired {
			g.epochs.found.OwnerExpired = true
		}
		g.evicts(e.Member, max(e.Reason, trace.SessionExpired), e, at)
		g.settle(at)
	}
}

// noteRefusal keeps the coordinator's refusal to mix the two protocols.
func (k *epochs) noteRefusal(e *logs.Event) {
	if e.Text == logs.UpgradeRefused {
		k.found.Refused = []logs.Place{e.Place}
	}
	name := cmp.Or(e.ClientReason, e.Text)
	if k.refused == nil || k.refused.Name != name { // the latest reason counts
		k.refused = new(ClientError)
	}
	k.refused.add(name, e.Place)
}

// rejoinsAsClassic reports whether a join comes from a classic member that is older than the log. Such a member joins again at
// every epoch, and a new one is first issued its ID.
func (g *group) rejoinsAsClassic(e *logs.Event) bool {
	return e.Text == wire.ClassicProtocol && e.Instance == "" && e.Details == nil &&
		!slices.ContainsFunc(g.issued, func(m Member) bool { return m.ID == e.Member })
}

// bumped takes an epoch, from the first record that names it.
func (g *group) bumped(e *logs.Event, at logs.Instant) {
	k := &g.epochs
	if e.Generation > k.epoch {
		g.superseded(at)
		k.epoch, k.stable = e.Generation, 0
		g.quiet()
		k.now = &Epoch{Epoch: e.Generation, At: at, Until: at, Computed: logs.NoTime, Lines: []logs.Place{e.Place}}
		k.now.NoTopics = e.Kind == logs.EpochBumped && e.Text == "0"
		// A hash of subscribed topics shows members that joined before the log began.
		subscribed := e.Kind == logs.EpochBumped && e.Text != "" && !k.now.NoTopics
		if g.course.state == Empty && len(g.live) == 0 && !subscribed { // nobody has to reach it
			k.kept.add(*k.now, g.room)
			k.now = nil
		} else {
			g.course.become(Reconciling, at)
		}
		g.course.generation = e.Generation
	}
	if e.Kind == logs.TargetComputed && k.now != nil && e.Generation == k.epoch && k.now.Computed == logs.NoTime {
		k.now.Computed, k.now.Assignor, k.now.ComputedIn = at, e.Text, e.For
		if k.now.Lines[0] != e.Place {
			k.now.Lines = append(k.now.Lines, e.Place)
		}
	}
}

// quiet finds who is behind by more than one epoch.
func (g *group) quiet() {
	k := &g.epochs
	k.quiet = 0
	for _, m := range g.live {
		if m.quiet = m.epoch != 0 && m.epoch < k.epoch-1 && m.revoking == nil; m.quiet {
			k.quiet++
		}
	}
}

// superseded ends an epoch before every member has reached it.
func (g *group) superseded(at logs.Instant) {
	k := &g.epochs
	if k.now == nil {
		return
	}
	k.now.Superseded, k.now.Until = true, at
	k.kept.add(*k.now, g.room)
	k.now = nil
}

// reconciled takes a member's state, which may be that of an epoch.
func (g *group) reconciled(e *logs.Event, at logs.Instant) {
	k := &g.epochs
	k.told = true
	if e.Generation > max(k.epoch, 1) { // a new group can be at epoch 1 before its first bump
		g.bumped(&logs.Event{Kind: logs.EpochBumped, Generation: e.Generation, Place: e.Place}, at)
	}
	m := g.member(e.Member)
	if m == nil {
		g.joins(e, logs.NoTime, trace.Loaded)
		m = g.member(e.Member)
	}
	m.beat = at
	if m.revoking == nil && unrevoked(e) && at != logs.NoTime {
		m.revoking = &Revocation{Member: e.Member, Since: at, Lines: []logs.Place{e.Place}}
	}
	if e.Text != "STABLE" || e.Generation != k.epoch || m.epoch == e.Generation {
		return
	}
	m.epoch = e.Generation
	if m.quiet {
		m.quiet = false
		k.quiet--
	}
	k.stable++
	if k.now != nil {
		k.now.reached(e, at)
		g.settle(at)
	} else if last := k.kept.last(); last != nil && last.Epoch == k.epoch {
		last.reached(e, at)
		g.course.prolong(at)
	}
}

func (k *Epoch) reached(e *logs.Event, at logs.Instant) {
	k.Members++
	k.Until = at
	if len(k.Reached) < MaxReached {
		k.Reached = append(k.Reached, Reached{e.Member, at})
	}
	if len(k.Lines) < maxLines {
		k.Lines = append(k.Lines, e.Place)
	}
}

// prolong says that the group still reconciled: a member that no record had named reached the epoch only now.
func (c *course) prolong(at logs.Instant) {
	s := c.spans.last()
	if c.state != Stable || s == nil || s.State != Reconciling {
		return
	}
	c.timeIn[Reconciling] += at.Sub(s.Until)
	s.Until, c.since = at, at
	c.longest[Reconciling] = max(c.longest[Reconciling], s.For())
}

// settle ends the epoch when every member that is known has reached it.
func (g *group) settle(at logs.Instant) {
	k := &g.epochs
	switch n := len(g.live) - k.quiet; {
	case len(g.live) == 0 && g.course.state != Empty:
		g.superseded(at)
		g.course.become(Empty, at)
	case n > 0 && k.now != nil && k.reachedBy(g.live) == n:
		k.now.Until = at
		k.kept.add(*k.now, g.room)
		k.now = nil
		g.course.become(Stable, at)
	}
}

// reachedBy counts the live members at the epoch.
func (k *epochs) reachedBy(live map[wire.MemberID]*member) int {
	if k.stable < len(live) {
		return k.stable
	}
	n := 0
	for _, m := range live {
		if m.epoch == k.epoch {
			n++
		}
	}
	return n
}
