package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/kafka"
	"simulate/internal/rounded"
	"simulate/internal/stable"
	"simulate/sim/metrics"
)

const noMembers, thenHadNone = finding.NoMembers, ", and then had no members"

// manyStops is how often a group has to stop for that to be its habit, as under an autoscaler that scales to zero.
const manyStops = 3

// emptySpans returns the times without members. A coordinator move splits a span, but leaves its generation as it is.
func (d *diagnoser) emptySpans() (all []incident.Span) {
	continues := false
	for _, s := range d.Spans {
		switch last := len(all) - 1; {
		case s.State != incident.Empty:
			continues = continues && s.State == incident.Elsewhere
		case continues && s.Generation == all[last].Generation:
			s.Since, s.Cut = all[last].Since, all[last].Cut
			all[last] = s
		default:
			all, continues = append(all, s), true
		}
	}
	return all
}

// emptyGap returns the longest of the long times without members that shutdowns led to, or nil.
func (d *diagnoser) emptyGap() (longest *emptying) {
	if d.ClientView || endsEmpty(d.Group) {
		return nil
	}
	// A single consumer cannot avoid a short gap, and an eviction or a possible poll timeout is worse than one.
	shortGapMatters := d.Members > 1 && d.evictions.count+d.pollTimeouts.count == 0 && len(d.stops) == len(d.leaves)
	for _, s := range d.emptySpans() {
		brief := s.For() <= d.stuckAfter && (s.For() < NoticeableWait || !shortGapMatters)
		if s.Open || brief || longest != nil && s.For() <= longest.For() {
			continue
		}
		lastJoin := d.lastJoinBefore(s.Since)
		unrelated := func(f incident.Fault) bool { return f.At > s.Since || f.At < lastJoin && !precedes(&f, s) }
		if left := slices.DeleteFunc(slices.Clone(d.leaves), unrelated); len(left) > 0 {
			longest = &emptying{s, len(left), left[0].Lines}
		}
	}
	return longest
}

// stopBeforeTimeouts returns for how long the group had been shut down, if its first poll timeout came within one default
// poll interval of its return. Otherwise it returns 0.
func (d *diagnoser) stopBeforeTimeouts() time.Duration {
	f := first(d.Faults, timedOut)
	if f == nil || f.Callback || d.ClientView || !d.knowsAllMembers() {
		return 0
	}
	for _, s := range d.emptySpans() {
		stopped := slices.ContainsFunc(d.stops, func(stop incident.Fault) bool { return precedes(&stop, s) })
		if after := f.At.Sub(s.Until); stopped && s.For() >= time.Minute && after > 0 && after < kafka.DefaultPollInterval+time.Minute {
			return s.For()
		}
	}
	return 0
}

// precedes reports whether a fault came just before a span.
func precedes(f *incident.Fault, s incident.Span) bool {
	return f.At <= s.Since && s.Since.Sub(f.At) < time.Minute
}

// gapOutweighs reports whether a stop of the whole group cost more than the fault of a finding that was over by then.
func (d *diagnoser) gapOutweighs(lead *result) bool {
	if lead.Unharmed && d.planned == nil {
		return true
	}
	if lead.Rank == 0 || lead.class == root || d.stillStuck() || len(d.timesWithoutMembers()) >= manyStops {
		return false
	}
	gap, faults := d.gap, d.faults[lead.Rank-1]
	goesOn := func(f incident.Fault) bool {
		return Fatal(&f) || f.Symptom <= incident.SymptomLateJoin && !ordinaryWait(&f) && gap.Since.Sub(max(f.At, f.Until)) < time.Minute
	}
	costly := gap.For() > cheapChange && gap.harm().Seconds() > 2*incident.Harm(faults)
	return costly && !slices.ContainsFunc(d.Faults, goesOn) && d.emptiedBy(faults) == nil
}

// keepsRebalancingAfterGap reports whether the restart of an emptied group does not explain its later rebalances.
func (d *diagnoser) keepsRebalancingAfterGap() bool {
	later := func(r *incident.Rebalance) bool { return d.gap != nil && r.At > d.gap.Until.Add(betweenChanges) }
	return count(d.Rebalances, later) >= d.thresholds.FrequentCount
}

// longEmpty finds a group whose members all left and returned only after a while. Nothing was consumed meanwhile.
func (d *diagnoser) longEmpty() findings {
	gap := d.gap
	if gap == nil {
		return nil
	}
	length := rounded.Duration(gap.For())
	e := finding.Explanation{
		Name: incident.Restarts.String(), Title: noMembers, Lines: gap.lines,
		Cause:      "All members left, and nothing was consumed for " + length + ".",
		Candidates: []finding.Candidate{{Cause: "planned stop", Check: "rollout history; the autoscaler's events"}},
	}
	offer(&e, "new consumers start late", "pending pods; startup errors in their logs", d.client.fixes(answer.StaggerRollout))
	if len(d.stops) < len(d.leaves) {
		e.Candidates = append(e.Candidates, finding.Candidate{Cause: incident.FaultSlow.Title(), Check: incident.FaultSlow.Check()})
	}
	return foundAt(gap.Since, finding.Inconclusive, "had no members for "+length, e)
}

// emptying is a time without members, and how many members the group had lost just before it.
type emptying struct {
	incident.Span
	members int
	lines   []logs.Place
}

// harm returns the consumer-time that the group lost.
func (e *emptying) harm() time.Duration { return e.For() * time.Duration(e.members) }

// knowsAllMembers reports whether the log of a consumer group names every member. No line gives the size of such a group, so
// the log must begin with the first epoch, or have an epoch without subscriptions.
func (d *diagnoser) knowsAllMembers() bool {
	return !d.Consumer || hasFirstEpoch(d.Group) ||
		slices.ContainsFunc(d.Epochs, func(e incident.Epoch) bool { return e.NoTopics })
}

// emptiedBy returns the long times for which some faults left the group without members.
func (d *diagnoser) emptiedBy(faults []incident.Fault) []emptying {
	if !d.knowsAllMembers() {
		return nil
	}
	return d.withoutKnownMembers(faults)
}

// withoutKnownMembers is emptiedBy for the members that the log names.
func (d *diagnoser) withoutKnownMembers(faults []incident.Fault) (all []emptying) {
	for _, s := range d.emptySpans() {
		if s.Open || s.Lost || d.ClientView {
			continue
		}
		gap := emptying{Span: s}
		for i := range faults {
			switch f := &faults[i]; {
			case !precedes(f, s):
			case Fatal(f): // each member that fails hands its partitions to the next
				gap.members = max(gap.members, 1)
			case (removal(f) || f.Symptom == incident.SymptomPollTimeout) && s.For() > d.stuckAfter:
				gap.members++
			}
		}
		if gap.members > 0 {
			all = append(all, gap)
		}
	}
	return all
}

func (d *diagnoser) timeEmptiedBy(faults []incident.Fault) (total time.Duration) {
	for _, gap := range d.emptiedBy(faults) {
		total += gap.For()
	}
	return total
}

// emptyFor continues a headline with the time for which some faults left the group without members.
func (d *diagnoser) emptyFor(faults []incident.Fault) string {
	text := ", and was empty for " + rounded.Duration(d.timeEmptiedBy(faults))
	if len(d.emptiedBy(faults)) > 1 {
		text += " in all"
	}
	return text
}

// desertedBy reports whether one of some faults took the group's last member, and the log shows no later one.
func (d *diagnoser) desertedBy(faults []incident.Fault) bool {
	spans := d.emptySpans()
	return d.knowsAllMembers() && !d.ClientView && endsEmpty(d.Group) && len(spans) > 0 &&
		slices.ContainsFunc(faults, func(f incident.Fault) bool { return f.At.Sub(spans[len(spans)-1].Since).Abs() < time.Second })
}

// LeftEmpty says that the log ends after several leaves emptied the group, or returns "". same holds faults of one kind.
func LeftEmpty(g *incident.Group, same []incident.Fault) string {
	if len(same) < 2 || same[0].Symptom != incident.SymptomLeft || !(&diagnoser{Group: g}).desertedBy(same) {
		return ""
	}
	return "The log ends with an empty group; if no consumer has joined since, find out why first."
}

// hidesOutage reports whether some faults may have stopped the whole group for a time that the log does not give. A single
// member may be a job that ended.
func (d *diagnoser) hidesOutage(faults []incident.Fault) bool {
	if !d.knowsAllMembers() {
		return slices.ContainsFunc(d.withoutKnownMembers(faults), func(gap emptying) bool { return gap.members > 1 })
	}
	returned := func(f incident.Fault) bool { return f.Successor != "" }
	return len(faults) > 1 && d.desertedBy(faults) && !slices.ContainsFunc(faults, returned)
}

// noteEmptied adds to the headline for how long the group had no members. A full screen has no room for a second finding.
func (d *diagnoser) noteEmptied(f *finding.Finding) {
	if f.Rank == 0 || !f.Verdict.Problem() || d.aboutFatal(f) {
		return
	}
	if f.CountsLost && d.emptiedBy(d.faults[f.Rank-1]) != nil {
		f.Summary += d.emptyFor(d.Faults)
	} else if f.CountsLost && d.desertedBy(d.faults[f.Rank-1]) {
		f.Summary += thenHadNone
	} else if f.Verdict == finding.Stuck && d.desertedBy(d.faults[f.Rank-1]) && len(d.faults[f.Rank-1]) > 1 {
		f.Summary = "lost all its members, and " + f.Summary
	} else if gap := d.gap; gap != nil && f.At != logs.NoTime && gap.Since.Sub(f.At).Abs() < betweenChanges {
		f.Summary = "was empty for " + rounded.Duration(gap.For()) + ", and " + f.Summary // the finding's time follows
	}
}

// noteDeserted keeps an earlier outage from hiding that evictions have left the group without members.
func noteDeserted(worst *finding.Incident, g *incident.Group) {
	d, lead := &diagnoser{Group: g}, &worst.Findings[0]
	alreadySaid := worst.Ongoing || strings.HasSuffix(lead.Summary, thenHadNone)
	if !alreadySaid && lead.Verdict.Problem() && d.desertedBy(d.faultsThat(removal)) && !runsOnSchedule(g) {
		lead.Cause = "The group has no members at the end of the log. " + lead.Cause
	}
}

// timesWithoutMembers returns how long the group had no member, each time that one joined it again.
func (d *diagnoser) timesWithoutMembers() (gaps []time.Duration) {
	until := logs.NoTime // when the last of the earlier members left
	byJoin := func(a, b incident.Member) int { return cmp.Compare(a.Joined, b.Joined) }
	for i, m := range stable.Sorted(d.Fleet, byJoin) {
		if i > 0 && m.Joined > until && !d.keptMembers(until, m.Joined) {
			gaps = append(gaps, m.Joined.Sub(until))
		}
		if m.Left == logs.NoTime {
			break
		}
		until = max(until, m.Left)
	}
	return gaps
}

// keptMembers reports whether the last generation that formed between two times had members. A log does not name those that
// joined before it begins.
func (d *diagnoser) keptMembers(from, to logs.Instant) bool {
	next, _ := slices.BinarySearchFunc(d.Rebalances, to, func(r incident.Rebalance, t logs.Instant) int { return cmp.Compare(r.Until, t) })
	return next > 0 && d.Rebalances[next-1].Until >= from && d.Rebalances[next-1].Members > 0
}

// longestOfManyStops returns the longest time without members, if the whole group keeps stopping for a while. Otherwise it is 0.
func (d *diagnoser) longestOfManyStops() time.Duration {
	all := d.timesWithoutMembers()
	long := slices.DeleteFunc(slices.Clone(all), func(gap time.Duration) bool { return gap < time.Minute })
	if len(long) < manyStops || 2*len(long) < len(all) || d.ClientView || d.lostMembers() > 0 {
		return 0
	}
	return slices.Max(long)
}

// mostLeftAtOnce reports whether most members that left did so by the end of a join phase that had started an empty group.
func (d *diagnoser) mostLeftAtOnce() bool {
	const noFetch = 100 * time.Millisecond // even a short job stays longer
	atOnce := count(d.leaves, func(f *incident.Fault) bool {
		return slices.ContainsFunc(d.Rebalances, func(r incident.Rebalance) bool {
			return r.IsStartup() && r.Prepared != logs.NoTime && r.At <= f.At && f.At <= r.Prepared.Add(noFetch)
		})
	})
	return 2*atOnce > len(d.leaves)
}

// emptiesRepeatedly lists the candidates for a group that stops and starts as a whole.
func (d *diagnoser) emptiesRepeatedly(c *incident.Cause) finding.Explanation {
	text := "All members left %s, and the group then had none for up to %s."
	if !d.knowsAllMembers() {
		text = "The members in this log were all gone %s, for up to %s. It does not show members that stayed."
	}
	e := finding.Explanation{Name: c.Kind.String(), Lines: c.Lines}
	e.Cause = fmt.Sprintf(text, metrics.Times(len(d.timesWithoutMembers())), rounded.Duration(d.longestOfManyStops()))
	if d.mostLeftAtOnce() {
		e.Cause += " Most left as soon as they had joined, so they consumed next to nothing."
		d.offerFailedStarts(&e)
	} else {
		e.Candidates = []finding.Candidate{{Cause: "scale to zero, or a job", Check: "the autoscaler's events; it needs no fix"}}
		offer(&e, "repeated restarts", "the pods' restart count", d.client.fixes(answer.FindRestarts))
	}
	if len(d.stops) < len(d.leaves) {
		offer(&e, incident.FaultSlow.Title(), incident.FaultSlow.Check(), d.fixesFor(&d.leaves[0], incident.FaultSlow, false))
	}
	return e
}

func (d *diagnoser) offerFailedStarts(e *finding.Explanation) {
	offer(e, "probe fails during boot", "the pods' events", d.client.fixes(answer.DelayProbe))
	offer(e, "error at startup", "the consumers' logs", d.client.fixes(answer.FixError))
}

// neverStarted finds a group that is empty because its members closed as soon as they had joined.
func (d *diagnoser) neverStarted() findings {
	if d.ClientView || len(d.leaves) < 2 || !endsEmpty(d.Group) || !d.mostLeftAtOnce() {
		return nil
	}
	e := finding.Explanation{
		Name: incident.Restarts.String(), Title: "failed start", Lines: d.leaves[0].Lines,
		Cause: "Members left as soon as they had joined, so they consumed next to nothing. The group was then empty.",
	}
	d.offerFailedStarts(&e)
	e.Candidates = append(e.Candidates, finding.Candidate{Cause: "a short-lived tool", Check: "the client IDs; it needs no fix"})
	return foundAt(d.leaves[0].At, finding.Inconclusive, "has members that close right after they join", e)
}
