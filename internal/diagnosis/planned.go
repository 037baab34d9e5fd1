package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

const needsNoFix = "If it was planned, it needs no fix."

const (
	cheapChange    = 2 * time.Minute // spent rebalancing in one deployment or scale-up
	betweenChanges = 5 * time.Minute
	startTogether  = time.Minute

	roundsAfterLeave = 3 // the rebalance for a replacement, and the second rounds of a cooperative assignor
)

// NoticeableWait is the shortest join phase that a healthy group does not have.
const NoticeableWait = 10 * time.Second

// noticeableJoin is NoticeableWait, or more for a library that takes longer to rejoin.
func (d *diagnoser) noticeableJoin() time.Duration { return max(NoticeableWait, d.client.rejoin) }

// ordinaryWait reports whether a fault is only a join phase that the members' library may always need.
func ordinaryWait(f *incident.Fault) bool { return incident.Harm([]incident.Fault{*f}) < 0 }

// isChange reports whether a cause is a deployment or scaling.
func isChange(k incident.CauseKind) bool {
	return k == incident.Restarts || k == incident.Departures || k == incident.NewMembers
}

// plannedChange describes the cheap deployment or scaling that can explain all of a group's rebalances, or returns nil. With
// besideMoves, the coordinator may also have moved.
func (d *diagnoser) plannedChange(besideMoves bool) *finding.Explanation {
	// Client logs may lack the member that causes a rebalance.
	lacksMembers := d.ClientView && d.unexplained() > roundsAfterLeave*len(d.leaves)
	newPods := lacksMembers && d.onlyNewPods()
	lacksMembers = lacksMembers && !newPods
	unexplainedLeaves := d.ClientView && len(d.leaves) == 0 && slices.ContainsFunc(d.Leaves, unsubscribed)
	incomplete := lacksMembers || unexplainedLeaves || d.From == logs.NoTime || d.UnseenCount > 0 || d.Count > len(d.Rebalances)
	if incomplete || len(d.Stuck) > 0 || d.evictions.count > 0 || !d.onlyGraceful(besideMoves) || d.restartLoop || d.shrunk != nil {
		return nil
	}
	total, worst := d.rebalancingTime()
	stopped := len(d.leaves)
	newcomers := d.cause(incident.NewMembers)
	var e finding.Explanation
	switch {
	case worst > cheapChange, d.slowHandover() != nil:
		return nil
	case stopped > 0:
		e.Name, e.Cause = incident.Departures.String(), "a scale-down: "+metrics.Plural(stopped, "member")+" left"
		joined := newcomers != nil || d.Consumer
		e.Title, e.Lines = incident.FaultDeployment.Title(), d.leaves[0].Lines
		if d.cause(incident.Restarts) != nil || newcomers != nil && d.ClientView || joined && d.replacementsJoined() && d.swings == "" {
			what, partial := "deployment", len(d.partialRestarts())
			if partial > 0 {
				e.Title = partialRestart
			}
			if partial > 1 || partial == stopped { // one series of several stops may be a deployment that is still running
				what = partialRestart
			}
			e.Name = incident.Restarts.String()
			e.Cause = "a " + what + ": " + metrics.Plural(stopped, "member") + " stopped, and new ones joined"
		} else if newcomers != nil {
			e.Cause = "scaling: new members joined, and " + metrics.Plural(stopped, "member") + " left without a replacement"
		} else if d.ClientView {
			e.Cause = "a deployment or a scale-down: " + metrics.Plural(stopped, "member") + " left"
		} else if !d.Consumer && d.Members > 0 && d.Members < stopped {
			e.Cause += fmt.Sprintf(", which leaves only %d", d.Members)
		}
	case newPods:
		e.Name, e.Title, e.Lines = incident.NewMembers.String(), incident.FaultDeployment.Title(), newcomers.Lines
		e.Cause = "a deployment, seen from its new pods: " + metrics.Plural(len(d.Clients), "consumer") + " started once each"
	case newcomers != nil && d.grew(), newcomers == nil && d.onlyJoins():
		e.Name, e.Title, e.Cause = incident.NewMembers.String(), "scale-up", "a scale-up or a gradual startup: new members joined"
		e.Lines = cmp.Or(newcomers, &incident.Cause{}).Lines
		if hasFirstEpoch(d.Group) && d.firstLateJoin() == logs.NoTime {
			e.Title = finding.Startup
		}
	default:
		return d.moved
	}
	e.Cause = "This looks like " + e.Cause + "."
	if e.Name == incident.Restarts.String() && !d.ClientView {
		if before := d.sizeBefore(d.leaves[0].At); 0 < before && before < d.Members {
			e.Cause += fmt.Sprintf(" The group also grew to %d members.", d.Members)
		}
	}
	migrated := d.cause(incident.Migration) != nil
	if migrated && d.rolledBack() {
		e.Cause += " The group returned from the consumer protocol to the classic one."
	} else if migrated {
		e.Cause += " The log also shows a migration of the rebalance protocol."
	}
	if total > 0 && (!migrated || d.TimeIn[incident.Unknown] == 0) { // otherwise it counts only the classic ones
		measured := "rebalances"
		if mayOmitAssignments(d.Group) && !d.UsedConsumerProtocol() {
			measured = "join phases"
		}
		e.Cause += fmt.Sprintf(" The %s took %s in total.", measured, rounded.Duration(total))
	}
	if slices.ContainsFunc(d.Rebalances, d.refills) {
		e.Cause += " The group was empty in between, so all consumption stopped."
	}
	if f := d.fault(incident.SymptomReplaced); f != nil && d.LeaveCount == 0 && len(d.Clients) == 0 && !d.Consumer {
		e.Candidates = []finding.Candidate{ // a static member also gets a new ID after a poll timeout
			{Cause: incident.FaultDeployment.Title(), Check: incident.FaultDeployment.Check()},
			{Cause: incident.FaultSlow.Title(), Check: incident.FaultSlow.Check()},
		}
	}
	if EndsInJoinPhase(d.Group) { // it may be stuck
		return &e
	}
	e.Cause = strings.TrimSpace(e.Cause + " " + needsNoFix + " " + TopicChange(d.Group))
	if d.startsWithoutDelay() {
		e.Cause += " The first rebalance did not wait for more members. With the default group.initial.rebalance.delay.ms of 3s, it would."
	}
	if d.excerpt() && e.Name == incident.NewMembers.String() {
		e.Cause += " A consumer that returns after an earlier eviction looks the same."
	}
	isRestart := e.Name == incident.Restarts.String()
	if isRestart && d.onlyMovedTasks() {
		e.Cause += " A restart of Connect workers moves each sink task about twice. If none restarted, check for failed tasks."
	} else if stopped > 0 && newcomers != nil && !isRestart {
		e.Cause += " Otherwise, check for failed liveness probes and evicted pods."
	} else if stopped > 0 && !isRestart && !endsEmpty(d.Group) && !d.ClientView {
		// A broker logs nothing about a consumer that fails before it joins.
		e.Cause += " If a rollout was running, check why its new consumers did not join."
	} else if e.Title == partialRestart || isRestart && stopped < d.toReplace() && missingStart(d.Group) == nil { // a deployment replaces all
		e.Cause += " Not every member stopped, so check for failed liveness probes and evicted pods."
	} else if len(d.briefReplacements())+d.repeatsByName().stops > 0 || d.ClientView && stopped > len(d.runningAtSecondLeave()) {
		e.Cause += " Some new members soon stopped too. If no second change ran, check for failed liveness probes."
	}
	return &e
}

// onlyNewPods reports whether each client started once, in a log of its own, and the leave of one old pod for each explains the
// other rebalances.
func (d *diagnoser) onlyNewPods() bool {
	const lastStep = 2 * time.Minute
	pods, joins, lastStart := map[logs.Place]bool{}, d.cause(incident.NewMembers), logs.NoTime
	for i := range d.Clients {
		if c := &d.Clients[i]; len(c.Joins) > 0 {
			pods[c.Joins[0].Line.Log()], lastStart = true, max(lastStart, c.Joins[0].Sent, c.Joins[0].Answered)
		}
	}
	n := len(d.Clients)
	if n < 2 || len(pods) != n || joins == nil || len(d.leaves) > 0 || len(d.Rebalances) == 0 {
		return false
	}
	startedOnce := joins.Rebalances == n || joins.Rebalances == n-1 // the first start may count as the startup
	settled := d.Rebalances[len(d.Rebalances)-1].At <= lastStart.Add(lastStep)
	return startedOnce && settled && d.unexplained() <= n*roundsAfterLeave
}

// startsWithoutDelay reports whether an empty group formed at once, and then rebalanced for members that started with the first.
func (d *diagnoser) startsWithoutDelay() bool {
	const atOnce, least = 500 * time.Millisecond, 3
	if d.ClientView || d.Consumer || len(d.Rebalances) < least {
		return false
	}
	start := &d.Rebalances[0]
	immediate := start.From == incident.Empty && start.Prepared != logs.NoTime && start.Prepared.Sub(start.At) < atOnce
	notForAStart := func(r incident.Rebalance) bool {
		return r.Reason != trace.MemberJoined || r.At.Sub(start.At) > startTogether
	}
	return immediate && !slices.ContainsFunc(d.Rebalances[:least], notForAStart)
}

// firstLateJoin returns when the first member joined that did not start together with the group, or logs.NoTime.
func (d *diagnoser) firstLateJoin() logs.Instant {
	if m := first(d.Fleet, func(m *incident.Member) bool { return m.Joined > d.From.Add(startTogether) }); m != nil {
		return m.Joined
	}
	return logs.NoTime
}

// sizeBefore returns the members of the last generation that was complete before a time, or at most 0 if none is logged.
func (d *diagnoser) sizeBefore(t logs.Instant) (members int) {
	for i := range d.Rebalances {
		if r := &d.Rebalances[i]; r.Until < t {
			members = r.Members
		}
	}
	return members
}

// toReplace returns how many members a deployment stops. It leaves out those of a later scale-up.
func (d *diagnoser) toReplace() int {
	addedLater := func(m *incident.Member) bool { return m.Joined > d.leaves[len(d.leaves)-1].At.Add(betweenChanges) }
	return d.Members - count(d.Fleet, addedLater)
}

// replacementsJoined reports whether new members joined while others stopped, or shortly before. A scale-down removes the
// newest members, and a deployment the oldest. Joins to a consumer group start no rebalance, so no cause counts them.
func (d *diagnoser) replacementsJoined() bool {
	newestStopped := logs.NoTime
	for i := range d.Fleet {
		if m := &d.Fleet[i]; m.Left != logs.NoTime {
			newestStopped = max(newestStopped, m.Joined)
		}
	}
	from, to := d.leaves[0].At, d.leaves[len(d.leaves)-1].At
	return slices.ContainsFunc(d.Fleet, func(m incident.Member) bool {
		near := m.Joined > from.Add(-betweenChanges) && m.Joined < to.Add(betweenChanges)
		return near && (m.Joined > from || m.Joined > newestStopped.Add(startTogether))
	})
}

// refills reports whether a rebalance forms the group again soon after its last member left.
func (d *diagnoser) refills(r incident.Rebalance) bool {
	return r.From == incident.Empty && slices.ContainsFunc(d.Rebalances, func(last incident.Rebalance) bool {
		return last.Ended == metrics.Emptied && last.Until <= r.At && r.At.Sub(last.Until) < cheapChange
	})
}

// onlyJoins reports whether new members explain all epochs of a consumer group. No cause counts such joins.
func (d *diagnoser) onlyJoins() bool {
	joins := count(d.Fleet, func(m *incident.Member) bool { return m.Joined >= d.From && m.Left == logs.NoTime })
	onlyMoved := len(d.Causes) == 1 && d.moved != nil && d.firstLateJoin() != logs.NoTime
	return d.Consumer && (len(d.Causes) == 0 || onlyMoved) && d.EpochCount > 0 && joins >= d.EpochCount
}

// excerpt reports whether the log is a few seconds of a group that has rebalanced very often.
func (d *diagnoser) excerpt() bool {
	return d.Generation >= highGeneration && d.To.Sub(d.From) < time.Minute && !d.Isolated
}

// mayBePartOfLoop reports whether an excerpt has several rebalances, and no deployment of the whole group explains them. Years
// of deployments also raise the generation, so it is no proof of a loop.
func (d *diagnoser) mayBePartOfLoop() bool {
	replacedAll := d.Members > 1 && len(d.leaves) >= d.Members
	return d.excerpt() && len(d.Rebalances)-d.expectedRebalances() > 1 && !replacedAll
}

// mayBeGraceful reports whether a shutdown is the likeliest reason for which a member left or was replaced.
func mayBeGraceful(f *incident.Fault) bool {
	return f.Symptom >= incident.SymptomLeft && f.Kinds[0] == incident.FaultDeployment && f.Detail == incident.NoDetail
}

// graceful is mayBeGraceful if the logs also rule out a poll timeout.
func graceful(f *incident.Fault) bool {
	return mayBeGraceful(f) && !slices.Contains(f.Kinds, incident.FaultSlow)
}

// loggedShutdowns returns the leaves in clients' own logs, which have no Fault. Such a log would show a poll timeout.
func loggedShutdowns(g *incident.Group) (all []incident.Fault) {
	closes := unsubscribesToClose(g)
	for _, l := range g.Leaves {
		failed := slices.ContainsFunc(g.Faults, func(f incident.Fault) bool {
			return Fatal(&f) && f.Member == l.Member || f.Kinds[0] == incident.FaultSlow && slices.Contains(f.Lines, l.Line)
		})
		if !l.PollTimeout && !failed && (closes || !unsubscribed(l)) {
			all = append(all, incident.Fault{
				Symptom: incident.SymptomLeft, Kinds: kinds{incident.FaultDeployment}, Member: l.Member,
				Client: incident.ClientOf(l.Member), Since: logs.NoTime, At: l.At, Until: logs.NoTime, Lines: []logs.Place{l.Line},
			})
		}
	}
	return all
}

func unsubscribed(l incident.Leave) bool { return strings.Contains(l.ClientReason, "unsubscribed") }

// unsubscribesToClose reports whether the group went on without any consumer that unsubscribed. Spring unsubscribes
// whenever it closes a consumer.
func unsubscribesToClose(g *incident.Group) bool {
	for _, l := range g.Leaves {
		if !unsubscribed(l) {
			continue
		}
		joinsLater := func(c incident.Client) bool { return len(c.Joins) > 0 && joinTime(c.Joins[len(c.Joins)-1]) > l.At }
		returns := func(c incident.Client) bool { return joinsLater(c) && c.Joins[0].Line.Log() == l.Line.Log() }
		if !slices.ContainsFunc(g.Clients, joinsLater) || slices.ContainsFunc(g.Clients, returns) {
			return false
		}
	}
	return true
}

// onlyGraceful reports whether the logs show nothing but members that start and shut down.
func (d *diagnoser) onlyGraceful(besideMoves bool) bool {
	for i := range d.Faults {
		f := &d.Faults[i]
		shortWait := f.Symptom == incident.SymptomLateJoin && f.Until != logs.NoTime && f.Until.Sub(f.At) < d.noticeableJoin()
		move := f.Symptom == incident.SymptomCoordinator && besideMoves
		endedEarlier := unwitnessed(f) && f.At < d.From // the log of a consumer in an earlier episode
		if !mayBeGraceful(f) && !shortWait && !move && !endedEarlier && !ordinaryWait(f) {
			return false
		}
	}
	changes := 0
	for _, c := range d.Causes {
		if isChange(c.Kind) {
			changes += max(1, c.Rebalances)
		}
	}
	changes = max(changes, d.laterJoins()) // a join during a rebalance starts none, but still moves partitions
	if besideMoves {
		changes += d.rejoinsAtNewBroker()
	}
	possibleSecond := count(d.Rebalances, func(r *incident.Rebalance) bool { return r.ClientReason == "" || secondRound(*r) })
	return !slices.ContainsFunc(d.Causes, func(c incident.Cause) bool {
		// Most libraries give no reason for the second round of a cooperative rebalance.
		mayBeSecond := c.Kind == incident.MetadataChanges && c.Possible || c.Kind == incident.LeaderLoop && c.Rebalances <= possibleSecond
		secondRounds := mayBeSecond && c.Rebalances <= changes
		moves := c.Kind == incident.CoordinatorMoved && besideMoves
		planned := isChange(c.Kind) || c.Kind == incident.Startup || c.Kind == incident.Migration
		oneTopicChange := c.Kind == incident.MetadataChanges && !c.Possible && changes > c.Rebalances && TopicChange(d.Group) != ""
		return c.NoLeave || !planned && !secondRounds && !moves && !oneTopicChange
	})
}

// laterJoins counts the members that joined after the group's startup, or from the first rebalance of a later episode.
func (d *diagnoser) laterJoins() int {
	if len(d.Rebalances) == 0 {
		return 0
	}
	first := &d.Rebalances[0]
	return count(d.Fleet, func(m *incident.Member) bool {
		return m.Joined > first.Until || m.Joined >= first.At && d.Isolated && !first.IsStartup()
	})
}

// grew reports whether the joins came from distinct consumers. One that keeps losing its member ID also keeps joining.
func (d *diagnoser) grew() bool {
	seen := map[string]bool{}
	for i := range d.Fleet {
		seen[incident.ClientOf(d.Fleet[i].ID)] = true
	}
	if d.ClientView {
		return len(d.Clients) >= d.Count-d.expectedRebalances()
	}
	// Pods often share the default client ID. None was lost if all that joined since the start are still members.
	allStayed := len(d.Rebalances) > 0 && (d.Isolated || d.Rebalances[0].IsStartup()) && d.Members >= len(d.Fleet)
	return len(seen) > 0 && (len(seen) == len(d.Fleet) || allStayed)
}

// rebalancingTime returns the known time in rebalances after startup: in all, and in the most expensive series.
func (d *diagnoser) rebalancingTime() (total, worst time.Duration) {
	if omitsEnds(d.Group) {
		return 0, 0
	}
	var series time.Duration
	for i := range d.Rebalances {
		r := &d.Rebalances[i]
		if i > 0 && r.At.Sub(d.Rebalances[i-1].Until) > betweenChanges {
			series = 0
		}
		if !r.IsStartup() || d.refills(*r) {
			total, series = total+r.For(), series+r.For()
			worst = max(worst, series)
		}
	}
	return total, worst
}
