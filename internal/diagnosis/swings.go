package diagnosis

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/stable"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// autoscaling lists the candidates for a group whose size swings. stop is its worst leave, or nil.
func (d *diagnoser) autoscaling(c *incident.Cause, stop *incident.Fault) finding.Explanation {
	e := finding.Explanation{Name: c.Kind.String(), Cause: d.swings, Lines: c.Lines, Simulated: true, Swings: true}
	offer(&e, "autoscaling", "the autoscaler's events; the number of replicas", d.client.fixes(answer.Stabilize))
	e.Fixes[0].Change += InBothDirections
	if busy := d.busyAfterAssignment(); busy != nil {
		d.noteBusy(&e, busy)
		e.Cause += " The lag from that can trigger the next scale-up."
		return e
	}
	e.Cause += " Check the lag per partition: one stalled consumer can also trigger a scale-up."
	if stop != nil && slices.Contains(stop.Kinds, incident.FaultSlow) {
		offer(&e, incident.FaultSlow.Title(), incident.FaultSlow.Check(), d.fixesFor(stop, incident.FaultSlow, false))
	}
	offer(&e, "short-lived consumers", "new consumers in running processes", d.client.fixes(answer.KeepConsumer))
	return e
}

// InBothDirections completes the advice of a stabilization window. A log does not show what the autoscaler reacts to.
const InBothDirections = " (up and down) or a higher minimum"

const keepsChangingSize = "keeps changing its size, and the log does not show what that costs"

// keepsResizing finds a consumer group whose size swings. stop is one of its leaves.
func (d *diagnoser) keepsResizing(stop *incident.Fault) findings {
	if left := d.cause(incident.Departures, incident.Restarts); d.Consumer && d.swings != "" && left != nil {
		return found(finding.Inconclusive, keepsChangingSize, d.autoscaling(left, stop))
	}
	return nil
}

// swingsBeside returns the finding for a group whose size swings, if the findings about its other problems leave that out.
func (d *diagnoser) swingsBeside(others findings) findings {
	left := d.cause(incident.Departures, incident.Restarts)
	if d.swings == "" || left == nil || slices.ContainsFunc(others, func(f finding.Finding) bool { return f.Swings }) {
		return nil
	}
	return found(finding.Inconclusive, keepsChangingSize, d.autoscaling(left, nil))
}

// scalings returns a harmless fault for each leave of a group whose size swings, and for the join of that member. The leaves
// themselves would bring the waits that other faults caused meanwhile.
func (d *diagnoser) scalings() (all []incident.Fault) {
	change := incident.Fault{
		Symptom: incident.SymptomLeft, Kinds: kinds{incident.FaultDeployment}, Since: logs.NoTime, Until: logs.NoTime,
	}
	for _, f := range d.leaves {
		change.At = f.At
		all = append(all, change)
		if m := first(d.Fleet, func(m *incident.Member) bool { return m.ID == f.Member && m.Joined != logs.NoTime }); m != nil {
			change.At = m.Joined
			all = append(all, change)
		}
	}
	return all
}

// isLesserSwings reports whether a finding is about the group's size, and another problem comes first.
func (d *diagnoser) isLesserSwings(f *finding.Finding) bool {
	return f.Swings && !d.findings[0].Swings
}

// scalesAfterLosses reports whether most members that left had joined when another was lost. An autoscaler adds them for
// that member's lag, and removes them again.
func (d *diagnoser) scalesAfterLosses() bool {
	losses := d.faultsThat(func(f *incident.Fault) bool { return removal(f) || timedOut(f) })
	added := count(d.leaves, func(leave *incident.Fault) bool {
		m := first(d.Fleet, func(m *incident.Member) bool { return m.ID == leave.Member && m.Joined != logs.NoTime })
		return m != nil && slices.ContainsFunc(losses, func(f incident.Fault) bool { return m.Joined.Sub(f.At).Abs() < reaction })
	})
	return 2*added > len(d.leaves)
}

// swingsCostMost reports whether the rebalances of a swinging group stop it several times as long as its lost members do.
func (d *diagnoser) swingsCostMost() bool {
	const several = 3
	if d.swings == "" || d.Consumer || isCooperative(d.Group) {
		return false
	}
	losses := d.faultsThat(func(f *incident.Fault) bool { return removal(f) || f.Symptom == incident.SymptomPollTimeout })
	ofScaling, ofLosses := 0.0, incident.Harm(losses) // in member-seconds
	for i := range d.Rebalances {
		r := &d.Rebalances[i]
		during := func(f incident.Fault) bool { return r.At.Sub(f.At) < aftermath && f.At.Sub(r.Until) < aftermath }
		stopped := r.For().Seconds() * float64(r.Members)
		if slices.ContainsFunc(losses, during) || r.For() > d.stuckAfter {
			ofLosses += stopped
		} else if !r.IsStartup() {
			ofScaling += stopped
		}
	}
	return ofScaling > several*ofLosses
}

// reaction is how soon a lost member is replaced, or an autoscaler adds members for its lag.
const reaction = 2 * time.Minute

// lossTimes returns when members were evicted or had a poll timeout.
func lossTimes(g *incident.Group) (times []logs.Instant) {
	for _, e := range g.Evictions {
		times = append(times, e.At)
	}
	for _, l := range g.Leaves {
		if l.PollTimeout {
			times = append(times, l.At)
		}
	}
	return times
}

// exceedsLosses reports whether a size has more cycles than some lost members explain. Members that were lost together explain
// two: their absence, and an autoscaler's reaction to it.
func exceedsLosses(cycles int, losses []logs.Instant) bool {
	slices.Sort(losses)
	occasions := slices.CompactFunc(losses, func(a, b logs.Instant) bool { return a.Sub(b).Abs() < aftermath })
	return cycles >= leastCycles+2*len(occasions)
}

// A swing changes the size by leastStep members, and the new size is held for some time.
const held, leastStep, leastCycles = time.Minute, 2, 2

// memberSwings is swings for the consumer protocol, whose log gives no size. It counts only the members that join in the log and
// leave for good: a member keeps its ID after a poll timeout.
func memberSwings(g *incident.Group) string {
	type change struct {
		at logs.Instant
		by int
	}
	var changes []change
	scaled, losses := withoutLosses(g.Fleet)
	unprompted := slices.DeleteFunc(slices.Clone(scaled), func(m incident.Member) bool { // the others may replace a lost member
		return slices.ContainsFunc(losses, func(at logs.Instant) bool { return m.Joined.Sub(at).Abs() < reaction })
	})
	for _, m := range scaled {
		// A deployment removes the oldest members, and an autoscaler the newest.
		replaced := m.Left != logs.NoTime && slices.ContainsFunc(unprompted, func(o incident.Member) bool {
			return o.Joined > m.Joined.Add(held) && o.Joined < m.Left && (o.Left == logs.NoTime || o.Left > m.Left.Add(held))
		})
		if m.Joined == logs.NoTime && m.Left != logs.NoTime || replaced {
			return ""
		}
		if m.Left != logs.NoTime {
			changes = append(changes, change{m.Joined, +1}, change{m.Left, -1})
		} else if m.Joined != logs.NoTime {
			changes = append(changes, change{m.Joined, +1})
		}
	}
	stable.Sort(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	size, sizes := 0, []int{0}
	for i, c := range changes {
		if size += c.by; i+1 == len(changes) || changes[i+1].at.Sub(c.at) >= held {
			sizes = append(sizes, size)
		}
	}
	cycles := cyclesOf(sizes, leastStep)
	text := "The group grew and shrank at least " + metrics.Times(cycles) + ", as under an autoscaler."
	switch mayEmpty := slices.Contains(sizes[1:], 0); {
	case !exceedsLosses(cycles, losses), mayEmpty && hasFirstEpoch(g):
		return ""
	case mayEmpty:
		return text + " A scheduled job looks the same, because the log does not show members that stayed."
	}
	return text
}

// withoutLosses returns the members of a consumer group that were neither evicted nor came back, and when the others were lost.
func withoutLosses(fleet []incident.Member) (kept []incident.Member, losses []logs.Instant) {
	last := map[string]int{}
	for i, m := range fleet {
		last[string(m.ID)] = i
	}
	lost := map[string]bool{}
	for i, m := range fleet {
		if id := string(m.ID); m.Evicted || last[id] != i {
			lost[id], losses = true, append(losses, m.Left)
		} else if !lost[id] {
			kept = append(kept, m)
		}
	}
	return kept, losses
}

// swings describes a group that repeatedly grows by several members and shrinks again, more often than lost members explain.
// It returns "" for any other group. Deployments and poll timeouts change the size only briefly, so brief swings count only
// if they are many, and either double the group's first size or remove its newest members.
func swings(g *incident.Group) string {
	const leastBriefCycles = 4
	if g.Consumer {
		return memberSwings(g)
	}
	var all, sizes []int
	for i := range g.Rebalances {
		if r := &g.Rebalances[i]; r.Members > 0 {
			startsLow := i == 0 && !r.IsStartup() && r.Reason == trace.MemberJoined // the size before the log was smaller still
			if all = append(all, r.Members); startsLow || i+1 == len(g.Rebalances) || g.Rebalances[i+1].At.Sub(r.Until) >= held {
				sizes = append(sizes, r.Members)
			}
		}
	}
	if len(all) == 0 || loopsOnPollTimeouts(g) {
		return ""
	}
	cycles := cyclesOf(sizes, leastStep)
	manySmallSteps := cyclesOf(all, 1) >= loopCount && slices.Max(all)-slices.Min(all[len(all)/2:]) >= leastStep
	if cycles < leastCycles && manySmallSteps && newestLeave(g) {
		cycles = cyclesOf(all, 1)
	} else if cycles < leastCycles {
		if cycles = cyclesOf(all, max(leastStep, slices.Max(all)/2)); cycles < leastBriefCycles || slices.Max(all) < 2*all[0] {
			return turnover(g, slices.Max(all))
		}
	}
	if !exceedsLosses(cycles, lossTimes(g)) {
		return ""
	}
	for len(all) > 1 && all[0] <= all[1] { // a startup passes through smaller sizes
		all = all[1:]
	}
	return fmt.Sprintf("The group grew and shrank at least %s, between %d and %d members, as under an autoscaler.",
		metrics.Times(cycles), slices.Min(all), slices.Max(all))
}

// turnover is swings for a group that shrinks and grows within one rebalance, so that its generations hide the change. It
// has more client IDs than members, unlike a loop of poll timeouts, and some members that always stay, unlike deployments.
func turnover(g *incident.Group, size int) string {
	const together = 10 * time.Second
	var leaves []logs.Instant
	clients := map[string]bool{}
	for _, m := range g.Fleet {
		if clients[incident.ClientOf(m.ID)] = true; m.Left != logs.NoTime && !m.Evicted {
			leaves = append(leaves, m.Left)
		}
	}
	slices.Sort(leaves)
	cycles := 0
	for rest := leaves; len(rest) > 0; {
		n, _ := slices.BinarySearch(rest, rest[0].Add(together))
		if rest = rest[n:]; n >= max(leastStep, size/2) {
			cycles++
		}
	}
	if cycles < loopCount || len(clients) <= size || !exceedsLosses(cycles, lossTimes(g)) {
		return ""
	}
	stayed := count(g.Fleet, func(m *incident.Member) bool { return m.Left == logs.NoTime && m.Joined < leaves[0] })
	if stayed == 0 {
		return ""
	}
	return fmt.Sprintf("Most members left together %s and others joined, while %d stayed, as under an autoscaler.", metrics.Times(cycles), stayed)
}

// newestLeave reports whether the members that leave are almost always the newest, while older ones stay. An autoscaler removes
// those, and a deployment the oldest. One client ID that does so may be in a loop of restarts or poll timeouts, so several
// leaves have to be those of other members that were added.
func newestLeave(g *incident.Group) bool {
	const together = 10 * time.Second
	left, newest, added, byClient := 0, 0, 0, map[string]int{}
	for _, m := range g.Fleet {
		if m.Left == logs.NoTime || m.Joined == logs.NoTime {
			continue
		}
		stays := func(o incident.Member) bool {
			return o.Joined < m.Left && (o.Left == logs.NoTime || o.Left > m.Left.Add(together))
		}
		newerStays := func(o incident.Member) bool { return stays(o) && o.Joined > m.Joined.Add(together) }
		olderStays := func(o incident.Member) bool { return stays(o) && o.Joined < m.Joined.Add(-together) }
		if left++; !slices.ContainsFunc(g.Fleet, stays) || slices.ContainsFunc(g.Fleet, newerStays) {
			continue
		}
		if newest++; slices.ContainsFunc(g.Fleet, olderStays) {
			added++
			byClient[incident.ClientOf(m.ID)]++
		}
	}
	return 10*newest >= 9*left && added > 0 && added-slices.Max(slices.Collect(maps.Values(byClient))) >= leastCycles
}

// loopsOnPollTimeouts reports whether rebalances often get stuck, and most leaves have the timing of a poll timeout. An
// autoscaler can have that timing too, but few of its rebalances are long.
func loopsOnPollTimeouts(g *incident.Group) bool {
	leaves := count(g.Faults, func(f *incident.Fault) bool { return f.Symptom == incident.SymptomLeft })
	timed := count(g.Faults, func(f *incident.Fault) bool { return LeftAtPollTimeout(*f) })
	stuck := count(g.Stuck, func(s *incident.Stuck) bool { return !s.Evident })
	return stuck > 0 && 10*stuck >= len(g.Rebalances) && 4*timed > 3*leaves
}

// LeftAtPollTimeout reports whether a poll timeout is the likeliest reason for a leave that gives none.
func LeftAtPollTimeout(f incident.Fault) bool {
	return f.Symptom == incident.SymptomLeft && f.Kinds[0] == incident.FaultSlow
}

// cyclesOf counts how often a size rises by at least a step, and falls by as much.
func cyclesOf(sizes []int, step int) (cycles int) {
	low, high := math.MaxInt, 0
	for _, size := range sizes {
		if high = max(high, size); high-low >= step && high-size >= step {
			cycles, low, high = cycles+1, size, size
		} else if size < low {
			low, high = size, size
		}
	}
	return cycles
}
