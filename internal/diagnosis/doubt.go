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
	"simulate/internal/rounded"
	"simulate/sim/metrics"
)

// The rules in this file apply if no major problem shows. The verdict is NoProblem only if the logs could have shown one.

// minorFinding returns the finding of the first rule that applies.
func (d *diagnoser) minorFinding() findings {
	for _, find := range []func() findings{
		d.tasksOfStoppedWorker, d.churn, func() findings { return d.shrunk }, d.commitRejected, d.lateAssignment, d.staticReplaced, d.anomaly,
		d.longEmpty, d.idleConsumer, d.unloggedEviction, d.incomplete, d.unexplainedLeave, d.restartedAgain, d.unknownState,
		d.uncovered, d.unexplainedRebalances, d.shortExcerpt,
	} {
		if f := find(); f != nil {
			return f
		}
	}
	return d.healthy()
}

// usualCause explains the rebalances of a group without a major problem.
func (d *diagnoser) usualCause() finding.Explanation {
	switch c := d.mainCause(); {
	case d.planned != nil:
		return *d.planned
	case d.moved != nil && c.Kind == incident.CoordinatorMoved:
		return *d.moved
	case c == nil:
		return finding.Explanation{}
	case d.change != nil && c.Kind == incident.NewMembers && omitsEnds(d.Group): // the filter hides most leaves
		return *d.change
	case d.change != nil && d.mayBePartOfLoop() && len(d.stops) == len(d.leaves):
		return *d.change
	case c.Kind == incident.Startup:
		return d.fromCause(c, false)
	}
	return d.trigger()
}

func (d *diagnoser) commitRejected() findings {
	if !slices.ContainsFunc(d.Clients, func(c incident.Client) bool { return c.CommitsRefused > 0 }) {
		return nil
	}
	trigger := d.usualCause()
	return found(finding.CommitRejected, "rejected an offset commit during a rebalance", finding.Explanation{
		Name: trigger.Name, Title: "commit during a rebalance", Lines: slices.Concat(d.Refusals, trigger.Lines),
		Cause: strings.TrimSpace("The group rebalanced before the commit, so some records may be processed twice. " + trigger.Cause),
		Fixes: d.client.fixes(answer.CommitOnRevoke),
	})
}

func (d *diagnoser) lateAssignment() findings {
	if d.AnomalyCount[metrics.LongCompleting] == 0 || mayOmitAssignments(d.Group) {
		return nil
	}
	late := &incident.Cause{Kind: incident.NeverSynced, Possible: true, Text: "the leader's assignment came late or not at all"}
	return found(finding.Slow, "waited "+rounded.Duration(d.Longest[incident.CompletingRebalance])+" in CompletingRebalance", d.fromCause(late, true))
}

func (d *diagnoser) staticReplaced() findings {
	if d.AnomalyCount[metrics.FlappingMember] == 0 || !d.client.static || len(d.Clients) > 0 || d.change != nil {
		return nil
	}
	if again := d.restartedAgain(); again != nil && d.Consumer { // this protocol logs the shutdowns, so they were no crashes
		again[0].Verdict = finding.Anomaly
		return again
	}
	e := d.usualCause()
	if c := d.cause(incident.Restarts); c != nil && c.Text != "" { // without its title: a restart is only one candidate
		e.Cause, e.Lines = capitalized(c.Text)+".", c.Lines
	}
	likely := kinds{incident.FaultDuplicate, incident.FaultCrash, incident.FaultSlow}
	replaced := d.faultsThat(func(f *incident.Fault) bool { return f.Symptom == incident.SymptomReplaced })
	// Two running processes take an instance ID from each other within seconds.
	last, quick := map[string]logs.Instant{}, 0
	times, looping := map[string]int{}, 0
	for _, f := range replaced {
		if times[f.Client]++; times[f.Client] == 3 { // more than in a deployment and its rollback
			looping++
		}
		if at, again := last[f.Client]; again && f.At.Sub(at) <= 30*time.Second {
			quick++
		}
		last[f.Client] = f.At
	}
	if repeats := len(replaced) - len(last); 2*quick < repeats {
		likely = kinds{incident.FaultCrash, incident.FaultSlow, incident.FaultDuplicate}
	}
	e = d.undecided(e, likely...)
	if looping > 1 {
		e.Cause = fmt.Sprintf("%d static members rejoined with new member IDs, %s in all. Unless those were deployments, check "+
			"what they share, such as a liveness probe or a database.", len(last), metrics.Times(len(replaced)))
		return found(finding.Anomaly, fmt.Sprintf("has %d static members that are replaced again and again", looping), e)
	}
	return found(finding.Anomaly, "has a static member that is replaced again and again", e)
}

// ofChanges are the anomalies that a deployment and its rollback can cause.
var ofChanges = []metrics.AnomalyKind{metrics.Storm, metrics.GenerationLoop, metrics.LeaderChurn, metrics.FlappingMember}

func (d *diagnoser) anomaly() findings {
	mayBeChange := d.change != nil || d.oneHarmlessBurst()
	for kind, n := range d.AnomalyCount {
		kind := metrics.AnomalyKind(kind)
		expected := mayBeChange && slices.Contains(ofChanges, kind) || kind == metrics.LongCompleting && mayOmitAssignments(d.Group)
		if n > 0 && kind != metrics.Frequent && kind != metrics.LongEmpty && !expected && !d.reconcilingClients() {
			return found(finding.Anomaly, "exceeds the threshold for "+kind.String(), d.usualCause())
		}
	}
	return nil
}

// idle reports whether a broker's log shows that the group had no members, and nothing happened.
func (d *diagnoser) idle() bool {
	return !d.ClientView && d.Samples == nil && d.Count+d.EpochCount+len(d.Rebalances) == 0 && endsEmpty(d.Group)
}

// endsEmpty reports whether the group had no members when its state was last known.
func endsEmpty(g *incident.Group) bool {
	for _, s := range slices.Backward(g.Spans) {
		if s.State != incident.Unknown && s.State != incident.Elsewhere {
			refilled := g.Consumer && g.Members > 0 // joins to a consumer group leave its state unknown
			return (s.State == incident.Empty || s.State == incident.Dead) && !refilled
		}
	}
	return false
}

func (d *diagnoser) incomplete() findings {
	doubt, e := d.doubt(), d.usualCause()
	onlyReplaced := d.Count == 0 && !d.Consumer && !d.ClientView && d.unexplainedLeave() != nil // that needs no rebalance
	switch {
	case doubt == "", d.idle(), onlyReplaced:
		return nil
	case d.seenReconciling() && (e.Cause == "" || d.Samples.Awaited != nil):
		e = d.awaited()
	case d.reconcilingClients():
		e = finding.Explanation{}
	case e.Cause == "" && !d.eventful() && !d.ClientView && d.fault(incident.SymptomCoordinator) != nil:
		load := d.fault(incident.SymptomCoordinator)
		e = finding.Explanation{Name: incident.CoordinatorMoved.String(), Title: incident.FaultCoordinator.Title(), Cause: load.Evidence, Lines: load.Lines}
	case e.Name == incident.NewMembers.String() && EndsInJoinPhase(d.Group):
		e.Fixes = nil // a few joins are no problem, but the open rebalance may be
	case e.Cause != "", d.UsedConsumerProtocol():
	case d.State == incident.CompletingRebalance:
		e = d.missingSync()
		e.Cause = "The log ends while the group waits for its leader's assignment, which normally takes milliseconds. If it stayed there, check the leader."
	case d.Count+d.UnseenCount > 0, d.Samples != nil && d.Samples.Rebalances > 0:
		e = d.unknownTrigger()
	}
	return found(finding.Inconclusive, doubt, e)
}

// restartedUnclosed reports whether a static Java member restarted without the lines that close() logs.
func restartedUnclosed(f *incident.Fault) bool {
	return f.Symptom == incident.SymptomReplaced && f.Library == logs.Java &&
		slices.Equal(f.Kinds, kinds{incident.FaultRestart, incident.FaultDeployment})
}

// sharedRestart reports static members that returned all at once. Their outage can exceed that of a fault beside it.
func (d *diagnoser) sharedRestart() findings {
	return d.unexplainedStop(d.worst(func(f *incident.Fault) bool {
		atOnce := slices.Equal(f.Kinds, kinds{incident.FaultRestart, incident.FaultSlow, incident.FaultDeployment})
		return f.Symptom == incident.SymptomReplaced && atOnce
	}))
}

func (d *diagnoser) unexplainedLeave() findings {
	return d.unexplainedStop(d.worst(func(f *incident.Fault) bool {
		mayBeUnplanned := slices.Contains(f.Kinds, incident.FaultSlow) || f.Kinds[0] == incident.FaultCoordinator || restartedUnclosed(f)
		return (f.Symptom == incident.SymptomLeft || f.Symptom == incident.SymptomReplaced) && mayBeUnplanned
	}))
}

// unexplainedStop lists the candidates for a leave or a return, which may be nil.
func (d *diagnoser) unexplainedStop(f *incident.Fault) findings {
	if f == nil {
		return nil
	}
	if scaled := d.keepsResizing(f); scaled != nil {
		return scaled
	}
	summary := "has a member that left, and the log does not say why"
	switch n, static := len(d.faults[d.rank(f)-1]), f.Symptom == incident.SymptomReplaced; {
	case restartedUnclosed(f):
		summary = "had " + metrics.Plural(n, "restart") + " of a static member that logged no shutdown"
	case static && n > 1:
		summary = "had " + metrics.Plural(n, "return") + " of static members; the log does not show why or how long they were away"
	case static:
		summary = "has a static member that returned; the log does not show why or how long it was away"
	case n > 1 && len(d.leaves) > n:
		summary = fmt.Sprintf("had %d leaves, and the log does not explain %d of them", len(d.leaves), n)
	case n > 1:
		summary = "had " + metrics.Plural(n, "leave") + ", and the log does not say why"
	}
	e := d.fromFault(f, false)
	deserted := f.Symptom == incident.SymptomLeft && d.desertedBy(d.faults[e.Rank-1])
	if deserted {
		summary = "lost all its members, and the log does not say why"
		e.Cause += " The group then had no members."
	}
	unreplaced := d.noneFollowed(f, deserted)
	if unreplaced && !deserted {
		e.Cause += asInScaleDown
	}
	if unreplaced || f.Symptom == incident.SymptomLeft && d.severalStayedAway(f) { // as in a failed rollout and its rollback
		d.offerFailingConsumers(&e)
	}
	return found(finding.Inconclusive, summary, e)
}

const asInScaleDown = " No member joined afterwards, as in a scale-down."

// UnreplacedHint returns sentences to append to the evidence of a leave that no member followed soon, or "".
func UnreplacedHint(g *incident.Group, f *incident.Fault) string {
	const mayFail = " Check the logs of any new consumers for startup errors and INCONSISTENT_GROUP_PROTOCOL."
	d := newDiagnoser(g, incident.Options{})
	switch rank := d.rank(f); {
	case rank == 0:
	case d.noneFollowed(f, false) && !d.desertedBy(d.faults[rank-1]):
		return asInScaleDown + mayFail
	case d.severalStayedAway(f):
		return " Those consumers did not return for minutes." + mayFail
	}
	return ""
}

// noneFollowed reports whether a leave may be planned, and no member replaced it. deserted says that the group then stayed empty.
func (d *diagnoser) noneFollowed(f *incident.Fault, deserted bool) bool {
	surged := !deserted && d.surges() && d.joinedAfter(f.At.Add(-held))
	return f.Symptom == incident.SymptomLeft && d.change != nil && !d.joinedAfter(f.At) && !surged
}

// severalStayedAway reports whether the members that left like f all took longer to return than a restart does.
func (d *diagnoser) severalStayedAway(f *incident.Fault) bool {
	same := d.faults[d.rank(f)-1]
	returnedSoon := func(o incident.Fault) bool { return o.Until != logs.NoTime && o.Until.Sub(o.At) < cheapChange }
	return len(same) > 1 && len(d.Clients) == 0 && f.Until != logs.NoTime && !slices.ContainsFunc(same, returnedSoon)
}

func (d *diagnoser) unknownState() findings {
	// A new coordinator loads the group as it is by then, which says nothing about the rebalances before.
	knownOnlyByLoad := d.Consumer && d.moved != nil && d.planned != d.moved && d.TimeIn[incident.Unknown] > 0 && d.TimeIn[incident.Reconciling] == 0
	unknownUntilRollback := d.rolledBack() && d.TimeIn[incident.Unknown] > 0 && d.TimeIn[incident.Reconciling] == 0
	known := d.State != incident.Unknown && d.State != incident.Elsewhere && !knownOnlyByLoad && !unknownUntilRollback
	switch {
	case known, endsEmpty(d.Group), d.ClientView && d.LeaveCount > 0:
		return nil
	case d.Consumer, unknownUntilRollback:
		e := *cmp.Or(d.planned, &finding.Explanation{})
		e.Cause = strings.Replace(e.Cause, needsNoFix, "If it was planned and the group's lag did not grow, it needs no fix.", 1)
		return found(finding.Inconclusive, "had no eviction, but this log cannot show a slow rebalance", e)
	}
	return found(finding.Inconclusive, "shows no problem, but its final state is unknown", *cmp.Or(d.moved, &finding.Explanation{}))
}

// rolledBack reports whether the group used the consumer protocol, and has returned to the classic one.
func (d *diagnoser) rolledBack() bool {
	return len(d.Epochs) > 0 && len(d.Rebalances) > 0 && d.Rebalances[len(d.Rebalances)-1].At > d.Epochs[len(d.Epochs)-1].At
}

func (d *diagnoser) unexplainedRebalances() findings {
	noCause := len(d.Causes) == 0 && len(d.Rebalances) > 1 // some libraries log only the assignments
	if !d.ClientView || d.reconcilingClients() || d.unexplained() <= 0 && !noCause {
		return nil
	}
	if d.change != nil {
		return found(finding.Inconclusive, "rebalanced without delay, but these logs do not give each reason", *d.change)
	}
	e := d.unknownTrigger()
	if d.oneHarmlessBurst() {
		e.Cause = fitsOneChange + e.Cause
	}
	return found(finding.Inconclusive, "rebalanced without delay, but these logs do not say why", e)
}

func (d *diagnoser) shortExcerpt() findings {
	if !d.mayBePartOfLoop() {
		return nil
	}
	summary := fmt.Sprintf("rebalanced %s in %s, and the log is too short to show whether that recurs",
		metrics.Times(len(d.Rebalances)), rounded.Duration(d.To.Sub(d.From)))
	return found(finding.Inconclusive, summary, d.usualCause())
}

func (d *diagnoser) healthy() findings {
	e := d.usualCause()
	if f := d.fault(incident.SymptomLeft); f != nil && f.Detail == incident.DetailUnsubscribed && d.LeaveCount == 1 {
		e.Title, e.Cause = f.Detail.Title(f.Kinds[0]), f.Evidence
	}
	if n := len(d.leaves); n > 0 && !d.ClientView && d.planned == nil && endsEmpty(d.Group) {
		e.Cause = "The last member left, and none joined again in this log, so nothing is consumed. " + needsNoFix
		e.Lines = d.leaves[n-1].Lines
	}
	if e.Name == incident.MetadataChanges.String() && TopicChange(d.Group) != "" {
		e.Cause, e.Fixes = e.Cause+" "+addedPartitions, append(d.client.fixes(answer.ReadEarliest), e.Fixes...)
	}
	if d.planned == nil {
		e.Candidates = nil
	}
	metadata := d.cause(incident.MetadataChanges)
	confirmed := metadata != nil && !metadata.Possible || TopicChange(d.Group) != ""
	changedMetadata := e.Name == incident.MetadataChanges.String() && confirmed
	if !changedMetadata && e.Name != incident.Enforced.String() {
		e.Fixes, e.Simulated = nil, false
	}
	if d.idle() {
		e.Title = noMembers
	}
	return found(finding.NoProblem, healthySummary(d.Group), e)
}

func oneSample(s *incident.Samples) string {
	text := "is " + s.Seen[0].State.String()
	if s.Most != logs.Unknown {
		text += " with " + metrics.Plural(s.Most, "member")
	}
	return text
}

// recordedQuiet reports whether the records of __consumer_offsets show a time without any rebalance.
func recordedQuiet(g *incident.Group) bool {
	return g.Recorded && g.State == incident.Stable && g.Count+g.EpochCount+len(g.Rebalances) == 0 && g.To > g.From
}

// omitsEnds reports whether a broker's log has the starts of several rebalances and the end of none, as after a search
// for "Preparing to rebalance".
func omitsEnds(g *incident.Group) bool {
	hasEnd := func(r incident.Rebalance) bool {
		return r.Prepared != logs.NoTime || r.Assigned != logs.NoTime || r.Ended == metrics.Emptied
	}
	return !g.ClientView && len(g.Rebalances) > 1 && !slices.ContainsFunc(g.Rebalances, hasEnd)
}

// OmitsStarts reports whether a broker's log has the ends of several rebalances and the start of none, as after a search for
// "Stabilized". Only a start has the reason.
func OmitsStarts(g *incident.Group) bool {
	return !g.ClientView && !g.Recorded && g.Count == 0 && len(g.Rebalances) > 1
}

// doubt says why the logs cannot clear the group, or returns "".
func (d *diagnoser) doubt() string {
	untimed := func(r incident.Rebalance) bool { return r.Lost || r.At == logs.NoTime }
	timed := func(r incident.Rebalance) bool { return !r.Headless }
	switch s := d.Samples; {
	case s != nil && s.Awaited != nil:
		return "was waiting for " + metrics.Plural(1+s.Awaited.Others, "member") + "; samples do not show for how long"
	case s != nil && s.Rebalances > 0 && d.Count == 0:
		return "was seen rebalancing; samples do not show why or for how long"
	case s != nil && s.Count == 0 && d.SpanCount == 0:
		return "was sampled without its state"
	case s != nil && d.SpanCount == 0 && s.In[incident.Dead] == s.Count:
		return "does not exist; check the group ID and the cluster"
	case s != nil && d.SpanCount == 0 && s.In[incident.Empty] == s.Count:
		return "has no members in any sample"
	case s != nil && d.SpanCount == 0 && s.Count == 1 && len(s.Seen) == 1:
		return oneSample(s) + "; one sample cannot show past rebalances"
	case s != nil && d.SpanCount == 0:
		return "was not rebalancing in any sample; the time between samples is unknown"
	case d.reconcilingClients() && !slices.ContainsFunc(d.Spans, func(s incident.Span) bool { return s.State == incident.Reconciling }):
		return "uses the consumer protocol; its rebalances can be judged only from the coordinator's DEBUG log"
	case d.From == logs.NoTime:
		return "has no timestamps, so durations are unknown"
	case omitsEnds(d.Group):
		return "rebalanced " + metrics.Times(d.Count) + ", but the log is filtered and does not show for how long"
	case d.State == incident.PreparingRebalance, d.State == incident.CompletingRebalance, d.State == incident.Reconciling:
		return "began a rebalance, and the log does not show its end"
	case d.moved == nil && slices.ContainsFunc(d.Clients, func(c incident.Client) bool { return c.HeartbeatsFailed > 0 }):
		return "has a consumer with failed heartbeats, but no eviction is logged"
	case d.Longest[incident.Reconciling] > d.stuckAfter:
		return "was in Reconciling for " + rounded.Duration(d.Longest[incident.Reconciling]) + ", and the log shows no slow revocation"
	case d.reconcilingClients(), recordedQuiet(d.Group):
	case d.UnseenCount > 0, slices.ContainsFunc(d.Rebalances, untimed):
		return "had rebalances that the log does not cover completely"
	case d.EpochCount == 0 && !slices.ContainsFunc(d.Rebalances, timed) && d.moved == nil:
		if d.fault(incident.SymptomReplaced) != nil && len(d.Rebalances) == 0 {
			return "took static members back without a rebalance; the log does not show how long they were away"
		}
		if d.Generation >= highGeneration {
			return fmt.Sprintf("is at generation %d, but the log shows no complete rebalance", d.Generation)
		}
		return "has no complete rebalance in the log"
	case d.ClientView && d.client.library == logs.Sarama:
		return "shows no problem, but sarama logs neither generations nor cooperative rebalances"
	}
	return ""
}

// ShowsFault reports whether the logs show more trouble than members that leave.
func ShowsFault(g *incident.Group) bool {
	return slices.ContainsFunc(g.Faults, func(f incident.Fault) bool { return f.Symptom < incident.SymptomLeft })
}
