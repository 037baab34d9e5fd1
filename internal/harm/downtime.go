package harm

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"simulate/internal/answer"
	"simulate/internal/stable"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// span is a time in which a member did not work because of an occurrence.
type span struct {
	of           *Occurrence
	member       wire.MemberID
	since, until clock.Time
	partitions   int  // that the member owned
	joined       bool // the rebalance that was in progress at since does not wait for the member
}

// trigger is the time from which an occurrence explains the downtime that no span does.
type trigger struct {
	at clock.Time
	of *Occurrence
}

func overlap(since, until, from, to clock.Time) time.Duration {
	return max(0, min(until, to).Sub(max(since, from)))
}

func (g *group) triggerAt(t clock.Time) *Occurrence { return inForce(g.triggers, t) }

func inForce(list []trigger, t clock.Time) *Occurrence {
	if i := sort.Search(len(list), func(i int) bool { return list[i].at > t }); i > 0 {
		return list[i-1].of
	}
	return nil
}

// Faults attributes the harm of a finished run, given its detailed summary.
func (f *Fold) Faults(s *metrics.Summary) Faults {
	all := Faults{}
	for i := range s.Groups {
		g := &s.Groups[i]
		l := newLedger(g, f.group(g.Name))
		l.chargeEvents()
		for _, o := range g.Overruns {
			if cause := l.removals[moment{string(o.Member), o.At}]; cause != nil {
				fault := l.charge(cause, rebalanceWeight)
				fault.Overruns = append(fault.Overruns, o)
			}
		}
		for _, o := range l.shared { // consumers can work on meanwhile, so nothing else may list it
			if o.Rejects || slices.Contains(l.unserved, o) {
				l.fault(o)
			}
		}
		for _, o := range l.probed { // the quick restart of a static member may have no cost of its own
			l.fault(o)
		}
		downtime := func(from, to clock.Time) time.Duration { return f.metrics.Downtime(g.Name, from, to) }
		l.chargeFutileWork(s.To, downtime)
		l.chargeDowntime(s.To, downtime)
		for _, fault := range l.faults {
			fault.Routine, fault.InCallbacks = isRoutine(fault, g, f.scenario), l.callbacks[fault.Kind]
			for _, o := range fault.Outages {
				stopped, _ := f.metrics.Unheld(g.Name, o.Since, o.Until)
				fault.LongestStop, fault.TotalStop = max(fault.LongestStop, stopped), fault.TotalStop+stopped
			}
		}
		all[g.Name] = l.ranked()
	}
	return all
}

// chargeFutileWork weighs the time in which a member sleeps in an error handler, or processes a batch that it cannot commit.
// Downtime does not count it, but users wait for those records just as long.
func (l *ledger) chargeFutileWork(end clock.Time, downtime func(from, to clock.Time) time.Duration) {
	partitions := time.Duration(max(1, l.summary.Partitions))
	charge := func(o *Occurrence, lost time.Duration) {
		if lost > 0 {
			l.charge(o, lost/partitions).futile += lost
		}
	}
	for _, s := range l.spans {
		charge(s.of, time.Duration(s.of.futile)*overlap(s.since, s.until, 0, end))
	}
	// That work goes on after the eviction. While the group is empty, no other member takes it over.
	for i, t := range l.summary.Transitions {
		if o, until := l.triggerAt(t.At), end; t.To == wire.Empty && o != nil && o.futile > 0 {
			if i+1 < len(l.summary.Transitions) {
				until = l.summary.Transitions[i+1].At
			}
			charge(o, partitions*until.Sub(t.At)-downtime(t.At, until))
		}
	}
}

// chargeDowntime divides the run wherever the candidates change, and shares out the downtime of each part.
func (l *ledger) chargeDowntime(end clock.Time, downtime func(from, to clock.Time) time.Duration) {
	outages := slices.DeleteFunc(slices.Clone(l.summary.Outages), func(o metrics.Outage) bool { return o.For() < time.Second })
	rebalances, waiting := l.summary.Rebalances, slices.Clone(l.spans)
	slices.SortStableFunc(waiting, func(a, b *span) int { return cmp.Compare(a.since, b.since) })
	var active []*span
	var inOutage []share
	for cuts := l.cuts(outages, end); len(cuts) > 1; cuts = cuts[1:] {
		from, to := cuts[0], cuts[1]
		for len(waiting) > 0 && waiting[0].since <= from {
			active, waiting = append(active, waiting[0]), waiting[1:]
		}
		active = slices.DeleteFunc(active, func(s *span) bool { return s.until <= from })
		for len(rebalances) > 0 && rebalances[0].Until <= from {
			rebalances = rebalances[1:]
		}
		var current *metrics.Rebalance
		if len(rebalances) > 0 && rebalances[0].At <= from {
			current = &rebalances[0]
		}
		blockers := l.blockers(from, active, current)
		if current != nil && to.Sub(from) >= time.Second && !l.onlyAbsence(from) {
			l.prolong(current, from, to, append(l.stuckOn(from), blockers...))
		}
		shares := l.shareOut(downtime(from, to), from, to, active, blockers, current, end)
		chargeRejectedJoins(shares, active, from)
		for _, s := range shares {
			f := l.fault(s.of)
			s.of.Downtime, f.Downtime = s.of.Downtime+s.downtime, f.Downtime+s.downtime
			s.of.score, f.score = s.of.score+s.downtime, f.score+s.downtime
		}
		if len(outages) > 0 && outages[0].Since <= from {
			if inOutage = append(inOutage, shares...); outages[0].Until <= to {
				l.chargeOutage(outages[0], inOutage)
				outages, inOutage = outages[1:], nil
			}
		}
	}
}

// cuts returns the times at which a span, a wait, a rebalance or an outage begins or ends, in order.
func (l *ledger) cuts(outages []metrics.Outage, end clock.Time) []clock.Time {
	cuts := []clock.Time{0, end}
	rejectsWrites := slices.ContainsFunc(l.shared, func(o *Occurrence) bool { return o.Rejects })
	for _, s := range l.spans {
		cuts = append(cuts, min(s.since, end), min(s.until, end))
		if rejectsWrites && s.of.rejoined > 0 { // see chargeRejectedJoins
			cuts = append(cuts, s.of.rejoined)
		}
	}
	for _, o := range l.unserved {
		cuts = append(cuts, min(o.Until, end))
	}
	for _, w := range l.waits {
		cuts = append(cuts, w.Since, w.Until)
	}
	for _, t := range slices.Concat(l.triggers, l.deserted) {
		cuts = append(cuts, t.at)
	}
	for i := range l.summary.Rebalances {
		cuts = append(cuts, l.summary.Rebalances[i].At, l.summary.Rebalances[i].Until)
	}
	for _, o := range outages {
		cuts = append(cuts, o.Since, o.Until)
	}
	slices.Sort(cuts)
	return slices.Compact(cuts)
}

type share struct {
	of       *Occurrence
	downtime time.Duration
}

// blockers returns what delays the partitions that have no working owner. The rebalance may be nil.
func (l *ledger) blockers(at clock.Time, active []*span, r *metrics.Rebalance) (list []*Occurrence) {
	classic := r != nil && !r.ConsumerGroup
	for _, s := range active {
		// In a consumer group, a moved partition also waits for its new owner, even after the group is Stable.
		delaysHandover := !classic && l.summary.Consumer != nil && s.member == ""
		if delaysHandover || classic && (!s.joined || r.At > s.since) {
			list = append(list, s.of)
		}
	}
	if list == nil && classic {
		return l.stuckOn(at)
	}
	return list
}

// chargeRejectedJoins moves the shares of new processes that are trying to join to a fault that rejects writes. Without it,
// they would have joined.
func chargeRejectedJoins(shares []share, active []*span, at clock.Time) {
	writes := slices.IndexFunc(active, func(s *span) bool { return s.of.Rejects })
	for i, s := range shares {
		if writes >= 0 && s.of.Kind.Planned() && s.of.rejoined > 0 && s.of.rejoined <= at {
			shares[i].of = active[writes].of
		}
	}
}

// stuckOn returns the occurrence that the group is stuck on at a time, if there is one.
func (l *ledger) stuckOn(t clock.Time) []*Occurrence {
	if i := sort.Search(len(l.waits), func(i int) bool { return l.waits[i].Until > t }); i < len(l.waits) && l.waits[i].Since <= t {
		return []*Occurrence{l.waits[i].Of}
	}
	return nil
}

// prolong notes that a rebalance waited for some occurrences between two times.
func (l *ledger) prolong(r *metrics.Rebalance, from, to clock.Time, blockers []*Occurrence) {
	for _, o := range blockers {
		f, who := l.fault(o.root()), o.root().Who
		if f.blockers[r.At] == nil {
			f.Prolonged, f.blockers[r.At] = append(f.Prolonged, *r), &holdUp{}
		}
		h := f.blockers[r.At]
		if who != "" && !slices.Contains(h.members, who) {
			h.members = append(h.members, who)
		}
		if h.until < to { // several members count once
			h.length, h.until = h.length+to.Sub(from), to
		}
	}
}

// claim is a number of partitions that an occurrence left idle in a Stable group: new ones that no member has discovered, or
// tasks that a framework holds back. A later trigger does not answer for them.
type claim struct {
	of         *Occurrence
	partitions float64
}

// endedLast orders claims for a period with a number of idle partitions. Downtime does not say which ones have found a consumer,
// so they come off the claim of the nearest size.
func endedLast(claims []claim, idle float64) {
	recovered := -idle
	for _, c := range claims {
		recovered += c.partitions
	}
	distance := func(c claim) float64 { return math.Round(math.Abs(c.partitions - recovered)) }
	stable.Sort(claims, func(a, b claim) int { return cmp.Compare(distance(b), distance(a)) })
}

// shareOut divides a period's downtime as the package comment describes.
func (l *ledger) shareOut(
	rest time.Duration, from, to clock.Time, active []*span, blockers []*Occurrence, r *metrics.Rebalance, end clock.Time,
) (shares []share) {
	length := to.Sub(from)
	state, since := l.stateAt(from)
	give := func(o *Occurrence, most time.Duration) (partitions float64) {
		d := min(rest, most)
		if d > 0 {
			shares, rest = append(shares, share{o.root(), d}), rest-d
		}
		return float64(d) / float64(length)
	}
	for _, s := range active {
		give(s.of, time.Duration(s.partitions)*length)
	}
	if lastExit := inForce(l.deserted, from); lastExit != nil {
		give(lastExit, rest)
		lastExit.Deserted += length
	}
	for i, o := range blockers {
		give(o, rest/time.Duration(len(blockers)-i))
	}
	trigger := cmp.Or(l.triggerAt(from), l.unknown)
	claimsEnd := state == wire.Empty || trigger.Kind == answer.DiscardedJoin // that loop now keeps the partitions idle
	l.idle = slices.DeleteFunc(l.idle, func(c claim) bool { return c.partitions < 0.5 || claimsEnd })
	if canAssign := blockers == nil && state != wire.Dead; canAssign {
		endedLast(l.idle, float64(rest)/float64(length))
		for i, c := range l.idle {
			l.idle[i].partitions = give(c.of, time.Duration(c.partitions*float64(length)))
		}
	}
	for _, s := range active {
		tooBusyToSync := s.joined && r == nil && state == wire.Stable
		if tooBusyToSync && trigger.Kind != answer.DiscardedJoin {
			give(s.of, rest)
		}
	}
	if l.blips != nil && r == nil {
		const variation = 1.5 // short pauses are not followed one by one, so a period gets up to this times the mean
		give(l.blips, time.Duration(variation*float64(l.blipTime)*float64(length)/float64(end.SinceStart())))
	}
	// Partitions that fall idle later, as those of a closing member do, are not the trigger's work.
	leftByRebalance := from.Sub(since) < time.Second && length >= time.Second
	added := trigger.Kind == answer.TopicChange && trigger.At == from
	if partitions := give(trigger, rest); state == wire.Stable && (leftByRebalance || added) {
		l.idle = append(l.idle, claim{trigger, partitions})
	}
	return shares
}

func (l *ledger) stateAt(t clock.Time) (state wire.GroupState, since clock.Time) {
	all := l.summary.Transitions
	if i := sort.Search(len(all), func(i int) bool { return all[i].At > t }); i > 0 {
		return all[i-1].To, all[i-1].At
	}
	return wire.NoGroup, 0
}

// chargeOutage lists an outage with every fault that caused at least a third of it.
func (l *ledger) chargeOutage(o metrics.Outage, shares []share) {
	byKind := map[answer.Fault]time.Duration{}
	for _, s := range shares {
		byKind[s.of.Kind] += s.downtime
	}
	for _, f := range l.faults {
		if 3*byKind[f.Kind] >= o.Downtime {
			f.Outages = append(f.Outages, o)
		}
	}
}
