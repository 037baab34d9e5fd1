package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/clientlib"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/internal/rounded"
	"simulate/internal/stable"
	"simulate/sim/metrics"
)

// Limits beyond the anomaly thresholds. An excerpt of a loop is too short for those, and a loop with the period of
// max.poll.interval.ms is too slow.
const (
	highGeneration = 100
	loopCount      = 6
	loopPeriod     = 15 * time.Minute
)

// loops reports whether n events in a time are a loop.
func loops(n int, span time.Duration) bool {
	return n >= loopCount && span < time.Duration(n)*loopPeriod
}

// dominantRebalances is frequent, if far more rebalances have one cause than lost members explain.
func (d *diagnoser) dominantRebalances() findings {
	c := d.mainCause()
	if c == nil || c.Rebalances <= 2*(d.lostMembers()+1) || c.Kind == incident.CoordinatorMoved {
		return nil
	}
	lostMember := slices.ContainsFunc(d.Faults, func(f incident.Fault) bool {
		return f.Symptom <= incident.SymptomRemoved || f.Detail == faultdetail.Filtered
	})
	if !lostMember {
		return d.frequent()
	}
	planned := isChange(c.Kind) && (!d.restartLoop || d.scalesAfterLosses())
	if planned && !d.swingsCostMost() || isProbing(c) {
		return nil // neither a planned change nor the warm-up that follows outranks a lost member
	}
	return d.frequent()
}

func (d *diagnoser) frequent() findings {
	n, span := max(d.Count, len(d.Rebalances))+d.UnseenCount, d.To.Sub(d.From)
	summary := fmt.Sprintf("rebalanced %s in %s", metrics.Times(n), rounded.Duration(span))
	switch counts, unexpected := &d.AnomalyCount, n-d.expectedRebalances(); {
	case d.change != nil, d.shrunk != nil: // a deployment explains them
		return nil
	case d.From == logs.NoTime, d.reconcilingClients(), d.epochLoop() != nil: // not countable
		return nil
	case counts[metrics.Frequent] > 0 && unexpected >= d.thresholds.FrequentCount:
	case counts[metrics.Storm]+counts[metrics.GenerationLoop] > 0:
	case unexpected >= loopCount && loops(n, span):
	case d.oneHarmlessBurst() && d.onlyGraceful(false): // a pod's view of a deployment
		return nil
	case unexpected >= 2 && d.excerpt(), d.cause(incident.LeaderLoop) != nil:
		summary += fmt.Sprintf(" and is at generation %d", d.Generation)
	default:
		return nil
	}
	var burst incident.Anomaly
	for _, a := range d.Anomalies {
		if a.Kind == metrics.Frequent && a.Count > burst.Count {
			burst = a
		}
	}
	at := logs.NoTime
	if took := burst.Until.Sub(burst.Since); burst.Count > 0 && 2*took < span { // the average would hide it
		at = burst.Since
		summary += fmt.Sprintf(", %d of them within %s", burst.Count, rounded.Duration(took))
	}
	e := d.trigger()
	if OmitsStarts(d.Group) && len(e.Candidates) > 0 {
		e.Cause += " The log seems filtered, so it does not show the reasons of the rebalances."
		e.Candidates = append(e.Candidates, finding.Candidate{Cause: "broker fault", Check: `the reasons in the "Preparing to rebalance" lines`})
	}
	verdict := finding.Frequent
	stoppedOnce := e.Name == incident.Departures.String() && len(d.leaves) <= len(d.Clients)
	if (len(e.Candidates) > 0 || stoppedOnce) && d.oneHarmlessBurst() {
		if e.Cause = fitsOneChange + e.Cause; stoppedOnce || d.Isolated { // otherwise the burst may go on
			verdict = finding.Inconclusive
		}
	}
	if len(e.Candidates) > 0 && d.ClientView && !slices.ContainsFunc(d.Clients, showsRejoins) {
		offer(&e, "one stuck rebalance", "the warnings are heartbeat_interval_ms apart", d.client.fixes(answer.RemoveStall))
	}
	if client := d.onlyLeaver(); client != "" {
		e.Cause += " " + noDeployment(client)
		for i := range e.Candidates {
			if c := &e.Candidates[i]; c.Cause == incident.FaultDeployment.Title() {
				c.Cause, c.Check = shutdownTitle, "its restart count; the autoscaler's events"
			}
		}
		for i := range e.Fixes {
			if fix := &e.Fixes[i]; fix.If == incident.FaultDeployment.Title() {
				fix.If = shutdownTitle
			}
		}
		if len(e.Candidates) == 0 {
			e.Fixes = d.client.fixes(answer.FindRestarts)
		}
	}
	if busy := d.busyAfterAssignment(); busy != nil && !e.Swings && e.Rank == 0 { // that is what makes these rebalances costly
		d.noteBusy(&e, busy)
	}
	if len(d.leaves) > 0 && e.Rank == 0 {
		d.noteVisitor(&e, &d.leaves[0])
	}
	return foundAt(at, verdict, summary, e)
}

// showsRejoins reports whether a client's log tells separate rebalances from repeated warnings about one.
func showsRejoins(c incident.Client) bool {
	return len(c.Joins) > 0 || !clientlib.Of(c.Library, c.Name).WarnsOfRebalance
}

const fitsOneChange = "One short burst also fits a deployment or a scale-up. " + needsNoFix + " "

// oneHarmlessBurst reports whether clients logged no fault, and all their rebalances are as close together as in one change.
func (d *diagnoser) oneHarmlessBurst() bool {
	n := len(d.Rebalances)
	if !d.ClientView || n < 2 || n < d.Count || len(d.Faults) > 0 || d.excerpt() && n+d.UnseenCount >= loopCount {
		return false
	}
	return d.Rebalances[n-1].At.Sub(d.Rebalances[1].At) < cheapChange // the first may be the consumer's start
}

func noDeployment(onlyLeaver string) string {
	return "Only " + onlyLeaver + " left, so this is no deployment."
}

// onlyLeaver names the one consumer behind all leaves, or returns "". Two leaves count only if they are close.
func (d *diagnoser) onlyLeaver() string {
	if len(d.leaves) < 2 || len(d.leaves) == 2 && !d.restartLoop {
		return ""
	}
	client := d.leaves[0].Client
	othersLeft := slices.ContainsFunc(d.leaves, func(f incident.Fault) bool { return f.Client != client })
	isOther := func(id string) bool { // a member ID of the consumer protocol has no client ID in it
		return id != client && id != "" && !slices.ContainsFunc(d.Fleet, func(m incident.Member) bool { return string(m.ID) == id })
	}
	otherIDs := slices.ContainsFunc(clientIDs(d.Group), isOther) ||
		slices.ContainsFunc(d.Rebalances, func(r incident.Rebalance) bool { return r.Leader != "" && incident.ClientOf(r.Leader) != client })
	isInstance := func(m incident.Member) bool { return string(m.Instance) == client }
	oneOfSeveralInstances := client != "" && d.Members > 1 && slices.ContainsFunc(d.Fleet, isInstance)
	switch {
	case !othersLeft && (otherIDs || oneOfSeveralInstances):
		return client
	case d.onlyReplacementsLeft():
		return fmt.Sprintf("1 of the %d consumers", d.sizeBefore(d.leaves[1].At))
	}
	return ""
}

// onlyReplacementsLeft reports whether each member that left had been the only one to join since the previous leave. That
// identifies a consumer whose client ID is shared, or changes with each start.
func (d *diagnoser) onlyReplacementsLeft() bool {
	if d.ClientView || d.Consumer || len(d.leaves) < scatteredCount || d.sizeBefore(d.leaves[1].At) < 2 {
		return false
	}
	joined := slices.DeleteFunc(slices.Clone(d.Fleet), func(m incident.Member) bool { return m.Joined < d.leaves[0].At })
	stable.Sort(joined, func(a, b incident.Member) int { return cmp.Compare(a.Joined, b.Joined) })
	for i, f := range d.leaves[1:] {
		if i >= len(joined) || joined[i].ID != f.Member {
			return false
		}
		if away := joined[i].Joined.Sub(d.leaves[i].At); away < 0 || away > held { // an autoscaler also removes its newest pod
			return false
		}
	}
	return true
}

// expectedRebalances counts those that a healthy group has too: its first, and the second round of a cooperative one.
func (d *diagnoser) expectedRebalances() int {
	n := 0
	for i := range d.Rebalances {
		if r := &d.Rebalances[i]; i == 0 && (r.IsStartup() || d.ClientView && d.cause(incident.Startup) != nil) || secondRound(*r) {
			n++
		}
	}
	return n
}

// unexplained counts the rebalances that no cause accounts for.
func (d *diagnoser) unexplained() int {
	n := d.Count - d.expectedRebalances()
	if d.cause(incident.Startup) != nil && len(d.Rebalances) > 0 {
		n++ // it is both expected and explained
	}
	for i := range d.Causes {
		n -= d.Causes[i].Rebalances
	}
	return n
}

// sampled finds trouble in scrapes of metrics and in the output of kafka-consumer-groups.
func (d *diagnoser) sampled() findings {
	if d.Samples == nil {
		return nil
	}
	var all findings
	if longest := d.Samples.Longest; longest > d.stuckAfter {
		const text = "samples cannot tell one long rebalance from many short ones, or which member is late"
		e := d.fromCause(&incident.Cause{Kind: incident.SlowRejoin, Possible: true, Text: text}, true)
		if d.seenReconciling() {
			e = d.awaited()
			e.Name = incident.SlowRejoin.String()
			e.Cause += " Samples cannot tell one long rebalance from many short ones."
		}
		all = found(finding.Stuck, "was rebalancing in every sample for "+rounded.Duration(longest), e)
	}
	if n, span := d.Samples.Rebalances, d.To.Sub(d.From); span > 0 && loops(n, span) {
		summary := fmt.Sprintf("rebalanced at least %s in %s", metrics.Times(n), rounded.Duration(span))
		all = append(all, found(finding.Frequent, summary, d.unknownTrigger())...)
	}
	return all
}

// epochLoop finds a consumer group that keeps bumping its epoch while its members stay.
func (d *diagnoser) epochLoop() findings {
	l := &d.Reconciliation.Loop
	span := l.Until.Sub(l.Since)
	// One change of the subscription costs a bump for each member.
	if l.Count < loopCount+min(len(d.Fleet), highGeneration) || span < 30*time.Second {
		return nil
	}
	e := finding.Explanation{Name: incident.MetadataChanges.String(), Lines: []logs.Place{l.Line}}
	e.Cause = "The epoch rose about every " + rounded.Duration(span/time.Duration(l.Count-1)) + " without a logged join or leave."
	if e.Root = 2*l.SameTopics > l.Count; e.Root {
		e.Cause += " The topics did not change, so members probably ask for different assignors."
		offer(&e, "mixed assignors", "group.remote.assignor differs between members", d.client.fixes(answer.SameRemoteAssignor))
	} else {
		d.offerChangingTopics(&e)
	}
	d.offerChangingSubscription(&e)
	return foundAt(l.Since, finding.Frequent, fmt.Sprintf("bumped its epoch %s in %s", metrics.Times(l.Count), rounded.Duration(span)), e)
}

// churn finds a consumer group in which short-lived members follow each other. A deployment replaces each member only once.
func (d *diagnoser) churn() findings {
	if !d.Consumer {
		return nil
	}
	short := slices.DeleteFunc(slices.Clone(d.Fleet), func(m incident.Member) bool {
		return m.Joined == logs.NoTime || m.Left == logs.NoTime || m.Left.Sub(m.Joined) > loopPeriod || m.Instance != ""
	})
	stable.Sort(short, func(a, b incident.Member) int { return cmp.Compare(a.Left, b.Left) })
	n, last := 0, logs.NoTime
	for _, m := range short {
		if n == 0 || m.Joined >= last {
			n, last = n+1, m.Left
		}
	}
	if n > 0 && loops(n, last.Sub(short[0].Joined)) {
		summary := fmt.Sprintf("had %d short-lived members in %s", len(short), rounded.Duration(last.Sub(short[0].Joined)))
		return found(finding.Frequent, summary, d.trigger())
	}
	return nil
}
