// Package diagnosis turns the history of a group into a verdict: what went wrong, why, and what to change.
//
// Faults of members come from incident.Group.Faults, which reproduce simulates, so both commands name the same causes. The
// fixes come from the catalogue in package answer; only reproduce measures them.
package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"simulate/incident"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/sim/metrics"
)

type diagnoser struct {
	*incident.Group
	client                  client
	faults                  [][]incident.Fault
	stuckAfter              time.Duration
	thresholds              metrics.Thresholds
	evictions, pollTimeouts losses
	findings                []finding.Finding
	leaves, stops           []incident.Fault     // the shutdowns that may be graceful, and those that certainly are
	change                  *finding.Explanation // set if a cheap deployment or scaling can explain all rebalances
	planned                 *finding.Explanation // the same, if the logs also rule out poll timeouts and broker failures
	moved                   *finding.Explanation // set if the coordinator moved, each time briefly and without harm
	swings                  string               // set if the group keeps growing and shrinking
	restartLoop             bool                 // see keepsRestarting
	gap                     *emptying            // see emptyGap
	shrunk                  findings             // set if members that stopped were not replaced, or only late
}

// Report returns the findings for a group with the full list of its causes. Client errors come first if the verdict is one.
func Report(g *incident.Group, o incident.Options) finding.Group {
	r := finding.Group{Incidents: Incidents(g, o)}
	limitHeadline(r.Incidents)
	noteDeserted(&r.Incidents[0], g)
	for i, in := range r.Incidents {
		if i == 0 || in.Findings[0].Verdict.Problem() || in.Findings[0].Rank > 0 {
			r.Findings = append(r.Findings, in.Findings...)
		}
	}
	for _, cause := range g.Causes {
		r.Causes = append(r.Causes, finding.Cause{Cause: cause, Name: cause.Kind.String(), Sentence: describe(&cause)})
	}
	var errors []finding.Cause
	for _, e := range g.Errors {
		sentence := describeError(e.Name).cause
		errors = append(errors, finding.Cause{Lines: e.Lines, Name: clientError, Sentence: sentence})
	}
	if r.Findings[0].Verdict == finding.ClientError {
		r.Causes, errors = errors, r.Causes
	}
	r.Causes, r.Collect = append(r.Causes, errors...), cmp.Or(unfinished(g, r.Incidents), toCollect(g, &r.Incidents[0]))
	return r
}

// unfinished asks for later lines if a broker's log ends during another incident than the worst one. It returns "" otherwise.
func unfinished(g *incident.Group, all []finding.Incident) string {
	if !EndsInJoinPhase(g) || all[0].Ongoing || all[0].Unfinished {
		return ""
	}
	for i, in := range all {
		if in.Unfinished && in.Findings[0].Verdict.Problem() {
			return fmt.Sprintf("Later lines: incident %d (%s) is not over when the log ends, and may become the worst. "+
				"--verbose shows its fixes.", i+1, in.Title)
		}
	}
	return ""
}

const lacksEvictions = "Every line that names the group: this log lacks the evictions during rebalances."

// toCollect names the evidence that would make the verdict on a group's worst incident more certain, or returns "".
func toCollect(g *incident.Group, worst *finding.Incident) string {
	f, missing := &worst.Findings[0], worst.Group.Missing
	unconfirmed := slices.ContainsFunc(g.Causes, func(c incident.Cause) bool { return c.Possible })
	replaced := func(f incident.Fault) bool { return f.Symptom == incident.SymptomReplaced && f.At == f.Until }
	unusual := func(lack string) bool { return lack != faultdetail.EarlierLines && lack != faultdetail.DebugLog }
	lacksTheUsual := len(missing) > 0 && !slices.ContainsFunc(missing, unusual) // almost every log lacks those
	// Any eviction in the same episode then belongs to a lesser incident.
	onlyWaited := f.Verdict == finding.Stuck && len(worst.Members) == 0
	switch {
	case f.Fatal:
	case g.ClientView && f.Verdict == finding.NoProblem:
		return "The coordinator's server.log: these logs show only their own consumers."
	case f.Verdict == finding.NoProblem && slices.ContainsFunc(g.Faults, replaced):
		return "The group's lag: a static member's partitions wait while it restarts, and these logs do not show how long."
	case f.Verdict == finding.NoProblem && g.Joined > 1 && mayOmitAssignments(g):
		return `The "Assignment received" lines, and the group's lag: this log would not show a wait for the leader's assignment.`
	case f.Verdict == finding.NoProblem && !g.Recorded && g.Samples == nil:
		return "The group's lag and size: these logs do not show whether its consumers keep up, or whether some fail to join."
	case f.Verdict == finding.CoordinatorLost && len(g.Brokers) == 1 && worst.Group.TimeIn[incident.Elsewhere] > 0:
		return "The other brokers' logs, to see whether one of them took the group over."
	case f.Verdict == finding.Inconclusive && !g.ClientView && g.State == incident.Elsewhere:
		return "The new coordinator's log. \"kafka-consumer-groups.sh --describe --state\" names that broker."
	case brokerLogMisses(worst.Group) != "":
		return "The coordinator's log for the whole time of the client logs. Until then, analyze the client logs alone too."
	case BeginsInJoinPhase(g) && worst.From == g.From && f.Verdict.Problem():
		return "Earlier lines: the log begins during a rebalance, so it may lack the start of the incident and most of its downtime."
	case omitsEnds(g):
		return "Every line that names the group: this log lacks the ends of rebalances, and evictions during them."
	case omitsEpochs(g):
		return "Every line that names the group: this log lacks the epochs, and may lack the joins of new members."
	case OmitsStarts(g):
		return "Every line that names the group: this log lacks the starts of rebalances, which give their reasons."
	case UnloggedRemovals(worst.Group) > 0:
		return lacksEvictions + " One would point to a pause, a hang, a crash or network loss."
	case slices.ContainsFunc(worst.Group.Faults, func(f incident.Fault) bool { return f.Detail == faultdetail.Filtered }):
		return lacksEvictions
	case f.Verdict == finding.Inconclusive && EndsInJoinPhase(g):
		return "Later lines, or the group's state now. If it is still PreparingRebalance, take thread dumps of the consumers."
	case f.Verdict == finding.Inconclusive && len(f.Candidates) > 0 && g.Consumer && g.LeaveCount > 0 && len(g.Clients) == 0:
		return "The consumers' logs, to see why they left."
	case len(f.Candidates) > 0 && f.Verdict.Problem() && f.Rank > 0 && len(g.Clients) == 0 && lacksTheUsual:
		return "The consumers' logs and restart counts, to tell these causes apart."
	case onlyWaited && len(f.Candidates) > 0 && slices.Contains(missing, faultdetail.LateRejoins):
		return capitalized(faultdetail.LateRejoins) + "."
	case len(missing) > 0 && (f.Verdict == finding.Inconclusive || len(f.Candidates) > 0 || unconfirmed):
		if slices.Contains(missing[1:], faultdetail.DebugLog) {
			return capitalized(missing[0]) + ". The broker shows slow revocations only at DEBUG level."
		}
		return capitalized(missing[0]) + "."
	case f.Verdict == finding.Inconclusive:
		return "A longer part of the coordinator's log, and the consumers' logs."
	}
	return ""
}

// Diagnose returns the findings for a group, the most important first. There is always at least one.
func Diagnose(g *incident.Group, o incident.Options) []finding.Finding {
	return diagnose(g, o).findings
}

// Blocker returns the problem of a group that no consumer timeout fixes, or nil. It has at least one fix.
func Blocker(g *incident.Group) *finding.Finding {
	for i, f := range Diagnose(g, incident.Options{}) {
		// The fixes for the other faults must not hide a duplicate instance ID.
		duplicate := f.Name == incident.DuplicateInstance.String() && len(f.Candidates) == 0 && len(incident.GroupFaults(g.Faults)) > 1
		outsideGroup := f.Verdict == finding.Unreachable || f.Verdict == finding.BrokerError || f.Title == unassignedTasks
		onlyError := f.Verdict == finding.ClientError && len(g.Faults) == 0
		notRolledBack := f.Verdict == finding.Anomaly && f.Name == clientError
		if f.Root || duplicate || f.Verdict == finding.CannotJoin || i == 0 && (outsideGroup || onlyError || notRolledBack || f.Fatal) {
			return &f
		}
	}
	return nil
}

// Planned reports whether graceful changes explain all rebalances of a group, at little cost. That includes every group whose
// faults are no problem for Diagnose.
func Planned(g *incident.Group) bool {
	d := diagnose(g, incident.Options{})
	lead := &d.findings[0]
	harmless := lead.Verdict == finding.NoProblem && len(lead.Fixes) == 0 && len(g.Faults) > 0 && d.faults[0][0].Detail == incident.NoDetail
	return harmless || d.planned != nil && !omitsEnds(g) && !EndsInJoinPhase(g) && !evictedEarlier(g)
}

// EndsInJoinPhase reports whether a broker's log ends while the group waits for members. The wait can be of any length.
func EndsInJoinPhase(g *incident.Group) bool {
	return !g.ClientView && g.State == incident.PreparingRebalance && !omitsEnds(g)
}

// BeginsInJoinPhase reports whether a broker's log begins in a rebalance that a fault accompanies.
func BeginsInJoinPhase(g *incident.Group) bool {
	if g.ClientView || g.Recorded || len(g.Rebalances) == 0 || OmitsStarts(g) {
		return false
	}
	r := &g.Rebalances[0]
	accompanies := func(f incident.Fault) bool { return f.At.Sub(r.Until) < time.Minute }
	return r.Headless && !r.IsStartup() && slices.ContainsFunc(g.Faults, accompanies)
}

// StillStuck describes a finding about a join phase that is stuck when a broker's log ends. It returns "" for any other.
func StillStuck(g *incident.Group, f *finding.Finding) string {
	if f.Verdict != finding.Stuck || !EndsInJoinPhase(g) {
		return ""
	}
	return "The group " + f.Summary + ". A member is slow or has crashed: add the later lines."
}

// BeyondDeployment describes what a deployment does not explain in an incident whose only faults are shutdowns: a rebalance
// that does not end, or consumers that keep restarting. It returns "" if there is nothing.
func BeyondDeployment(in *finding.Incident) (text string, restarts bool) {
	lead := &in.Findings[0]
	if stuck := StillStuck(in.Group, lead); stuck != "" {
		return stuck, false
	}
	d := newDiagnoser(in.Group, incident.Options{})
	switch client := d.onlyLeaver(); {
	case lead.Verdict == finding.Frequent && client != "":
		return noDeployment(client), true
	case lead.Title == repeatedRestart, lead.Verdict == finding.Frequent && d.restartLoop:
		return lead.Cause, true
	}
	return "", false
}

// ClosesConsumers reports whether a fault is an exit without LeaveGroup, while other members did leave. The
// application then closes its consumers already.
func ClosesConsumers(g *incident.Group, f *incident.Fault) bool {
	return newDiagnoser(g, incident.Options{}).failedToLeave(f)
}

// MovesHarmless reports whether the coordinator's moves were too brief to disturb the group, or left it intact during another problem.
func MovesHarmless(g *incident.Group) bool {
	d := diagnose(g, incident.Options{})
	lead := d.findings[0].Verdict
	return d.moved != nil || lead.Problem() && lead != finding.CoordinatorLost && d.unharmedByMoves()
}

// SizeChange describes changes in a group's size that no fault of a single member explains. It returns "" if there are none.
func SizeChange(g *incident.Group) (string, incident.FaultDetail) {
	switch d := newDiagnoser(g, incident.Options{}); {
	case d.swings != "":
		return d.swings, incident.DetailAutoscaled
	case d.shrunk != nil && d.gap != nil && d.shrunk[0].At == d.gap.Since && d.gap.For() < cheapChange:
		return d.shrunk[0].Cause, faultdetail.FullStop
	case d.shrunk != nil:
		return d.shrunk[0].Cause, incident.DetailNotReplaced
	}
	return "", incident.NoDetail
}

// newDiagnoser gathers the facts that the rules read.
func newDiagnoser(g *incident.Group, o incident.Options) *diagnoser {
	d := &diagnoser{
		Group: g, client: clientOf(g), faults: incident.GroupFaults(g.Faults),
		stuckAfter: cmp.Or(o.StuckAfter, incident.DefaultStuckAfter), thresholds: cmp.Or(o.Thresholds, metrics.Defaults()),
	}
	d.evictions, d.pollTimeouts = lossesOf(g)
	d.leaves, d.stops = d.faultsThat(mayBeGraceful), d.faultsThat(graceful)
	if d.ClientView && len(d.leaves) == 0 {
		d.stops = loggedShutdowns(g)
		d.leaves = d.stops
	}
	d.restartLoop, d.gap = d.keepsRestarting(), d.emptyGap()
	if !d.onlyVisitorLeft() && d.stoppedTasks() == 0 { // a visitor and a lost Connect worker change the size too
		d.swings = swings(g)
	}
	if d.shrunk = d.notReplaced(); !d.restartLoop {
		if d.shrunk = slices.Concat(d.neverStarted(), d.drained(), d.shrunk); !d.keepsRebalancingAfterGap() {
			d.shrunk = append(d.shrunk, d.longEmpty()...)
		}
	}
	d.shrunk = append(d.shrunk, d.acrossEpisodes()...)
	d.moved = d.briefMoves()
	// The log of a new coordinator begins with a load, which is no move.
	harmlessMoves := d.moved != nil || !d.ClientView && d.cause(incident.CoordinatorMoved) == nil
	d.change = d.plannedChange(harmlessMoves || d.coordinatorLost() != nil)
	if len(d.stops) == len(d.leaves) && d.onlyGraceful(harmlessMoves) && (!d.ClientView || d.unexplained() <= 0) && !d.mayBePartOfLoop() {
		d.planned = d.change
	}
	return d
}

func diagnose(g *incident.Group, o incident.Options) *diagnoser {
	d := newDiagnoser(g, o)
	d.findings = d.apply()
	d.noteEmptied(&d.findings[0])
	d.noteHalved(&d.findings[0])
	for i := range d.findings {
		d.findings[i].Inferred, d.findings[i].Fatal = d.inferred(&d.findings[i]), d.aboutFatal(&d.findings[i])
		if OmitsStarts(g) && !ShowsFault(g) { // reproduce has neither a timeline nor a fault to rebuild
			d.findings[i].Simulated = false
		}
	}
	return d
}

// inferred reports whether only commit times suggest the verdict of a finding.
func (d *diagnoser) inferred(f *finding.Finding) bool {
	removed := f.Verdict == finding.Eviction || f.Verdict == finding.PollTimeout
	// Records have the epochs of the consumer protocol, but not the start of a classic rebalance.
	estimatedWait := (f.Verdict == finding.Stuck || f.Verdict == finding.Slow) && !d.Consumer
	confirmed := func(o incident.Fault) bool { return !o.Inferred }
	return (removed || estimatedWait) && f.Rank > 0 && !slices.ContainsFunc(d.faults[f.Rank-1], confirmed)
}

// rank returns the place of a fault among the group's faults by harm, from 1, or 0 if it is nil or not one of them.
func (d *diagnoser) rank(f *incident.Fault) int {
	isIt := func(o incident.Fault) bool {
		return f != nil && o.Member == f.Member && o.At == f.At && o.Symptom == f.Symptom
	}
	return 1 + slices.IndexFunc(d.faults, func(same []incident.Fault) bool { return slices.ContainsFunc(same, isIt) })
}

// cause returns the likeliest cause that is of one of the kinds, or nil.
func (d *diagnoser) cause(kinds ...incident.CauseKind) *incident.Cause {
	return first(d.Causes, func(c *incident.Cause) bool { return slices.Contains(kinds, c.Kind) })
}

// mainCause returns the cause behind the most rebalances, or nil. A start or a shutdown comes last.
func (d *diagnoser) mainCause() *incident.Cause {
	// Each join can need a second round, for which most libraries give no reason.
	timedOut := count(d.Faults, func(f *incident.Fault) bool { return LeftAtPollTimeout(*f) })
	secondRounds := 2*(d.lostMembers()+timedOut) + len(d.leaves)
	if added := d.cause(incident.NewMembers); added != nil {
		secondRounds += added.Rebalances
	}
	var main *incident.Cause
	for i := range d.Causes {
		c := &d.Causes[i]
		if c.Kind == incident.MetadataChanges && c.Possible && c.Rebalances <= secondRounds && len(d.Causes) > 1 {
			continue
		}
		if main == nil || c.Rebalances > main.Rebalances && c.Kind != incident.Startup && c.Kind != incident.Shutdown {
			main = c
		}
	}
	return main
}

// worst returns the first of the most harmful faults that match, or nil.
func (d *diagnoser) worst(matches func(*incident.Fault) bool) *incident.Fault {
	for _, same := range d.faults {
		if matches(&same[0]) {
			return &same[0]
		}
	}
	return nil
}

// faultsThat returns the faults that match, in order of time.
func (d *diagnoser) faultsThat(matches func(*incident.Fault) bool) []incident.Fault {
	return slices.DeleteFunc(slices.Clone(d.Faults), func(f incident.Fault) bool { return !matches(&f) })
}

// fault returns the worst fault with one of the symptoms, or nil.
func (d *diagnoser) fault(symptoms ...incident.Symptom) *incident.Fault {
	return d.worst(func(f *incident.Fault) bool { return slices.Contains(symptoms, f.Symptom) })
}

func (d *diagnoser) unreachable() findings {
	f := d.worst(func(f *incident.Fault) bool { return f.Outage })
	if f == nil {
		return nil
	}
	e := outage(f)
	e.Rank = d.rank(f)
	return foundAt(f.At, finding.Unreachable, "has a consumer that could not connect", e)
}
