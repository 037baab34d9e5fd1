// Package diagnosis turns the history of a group into a verdict: what went wrong, why, and what to change.
//
// Faults of members come from incident.Group.Faults, which reproduce simulates, so both commands name the same causes. The
// fixes come from the catalogue in package answer; only reproduce measures them.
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
)

type diagnoser struct {
	*incident.Group
	client     client
	faults     [][]incident.Fault
	stuckAfter time.Duration
	thresholds metrics.Thresholds
	findings   []finding.Finding
	planned    *finding.Explanation // set if a cheap deployment or scaling explains all rebalances
}

// Report returns the findings for a group with the full list of its causes. Client errors come first if the verdict is one.
func Report(g *incident.Group, o incident.Options) finding.Group {
	r, c := finding.Group{Incidents: Incidents(g, o)}, clientOf(g)
	for i, in := range r.Incidents {
		if i == 0 || in.Findings[0].Verdict.Problem() {
			r.Findings = append(r.Findings, in.Findings...)
		}
	}
	var errors []finding.Cause
	for _, cause := range g.Causes {
		r.Causes = append(r.Causes, finding.Cause{Cause: cause, Name: cause.Kind.String(), Sentence: describe(&cause)})
	}
	for _, logged := range g.Errors {
		e := c.explainError(logged.Name, logged.Lines)
		errors = append(errors, finding.Cause{Cause: incident.Cause{Lines: e.Lines}, Name: e.Name, Sentence: e.Cause})
	}
	if r.Findings[0].Verdict == finding.ClientError {
		r.Causes, errors = errors, r.Causes
	}
	r.Causes = append(r.Causes, errors...)
	return r
}

// Diagnose returns the findings for a group, the most important first. There is always at least one.
func Diagnose(g *incident.Group, o incident.Options) []finding.Finding {
	return diagnose(g, o).findings
}

func diagnose(g *incident.Group, o incident.Options) *diagnoser {
	d := &diagnoser{
		Group: g, client: clientOf(g), faults: incident.GroupFaults(g.Faults),
		stuckAfter: cmp.Or(o.StuckAfter, incident.DefaultStuckAfter), thresholds: cmp.Or(o.Thresholds, metrics.Defaults()),
	}
	if e, ok := d.plannedChange(); ok {
		d.planned = &e
	}
	d.unreachable(d.faults[:min(1, len(d.faults))])
	d.consumerProtocol()
	stuck := d.worstStuck()
	// One short wait matters less than repeated evictions.
	waitLeads := stuck != nil && (!stuck.Evident || d.evictions() < 2)
	if waitLeads && len(stuck.Missing) > 0 {
		d.stuck(stuck)
	}
	d.rejections()
	d.clientErrors(true)
	if waitLeads {
		d.stuck(stuck)
	}
	if c := d.mainCause(); c != nil && c.Rebalances > 2*(d.evictions()+d.pollTimeouts()+1) && c.Kind != incident.CoordinatorMoved {
		d.frequent()
	}
	d.lostMembers()
	if stuck != nil {
		d.stuck(stuck)
	}
	d.clientErrors(false)
	d.unreachable(d.faults)
	d.returned()
	d.slowRevocation()
	d.slow()
	d.coordinator()
	d.frequent()
	d.sampled()
	d.reviseForConsumerProtocol()
	d.epochLoop()
	d.churn()
	if len(d.findings) == 0 {
		d.remaining()
	}
	d.leadWithWorstFault()
	return d
}

// rank returns the place of a fault among the group's faults by harm, from 1, or 0 if it is not one of them.
func (d *diagnoser) rank(f *incident.Fault) int {
	return 1 + slices.IndexFunc(d.faults, func(same []incident.Fault) bool {
		return slices.ContainsFunc(same, func(o incident.Fault) bool { return o.Member == f.Member && o.At == f.At && o.Symptom == f.Symptom })
	})
}

// leadWithWorstFault moves the finding about the most harmful fault ahead of one about a lesser fault. A group that is
// still stuck stays first.
func (d *diagnoser) leadWithWorstFault() {
	worst := slices.IndexFunc(d.findings, func(f finding.Finding) bool { return f.Rank == 1 })
	stillStuck := slices.ContainsFunc(d.Stuck, func(s incident.Stuck) bool { return s.Open })
	if first := &d.findings[0]; worst > 0 && first.Rank > 1 && !first.Root && !stillStuck {
		f := d.findings[worst]
		d.findings = slices.Insert(slices.Delete(d.findings, worst, worst+1), 0, f)
	}
}

// add keeps the first finding of each verdict, and every client error that no other verdict reports.
func (d *diagnoser) add(v finding.Verdict, summary string, e finding.Explanation) {
	d.addAt(logs.NoTime, v, summary, e)
}

func (d *diagnoser) addAt(at logs.Instant, v finding.Verdict, summary string, e finding.Explanation) {
	repeated := slices.ContainsFunc(d.findings, func(f finding.Finding) bool { return f.Summary == summary && f.Verdict != v })
	if !repeated && (v == finding.ClientError || !d.found(v)) {
		d.findings = append(d.findings, finding.Finding{Verdict: v, Summary: summary, At: at, Explanation: e})
	}
}

func (d *diagnoser) found(verdicts ...finding.Verdict) bool {
	return slices.ContainsFunc(d.findings, func(f finding.Finding) bool { return slices.Contains(verdicts, f.Verdict) })
}

// cause returns the likeliest cause that is of one of the kinds, or nil.
func (d *diagnoser) cause(kinds ...incident.CauseKind) *incident.Cause {
	for i := range d.Causes {
		if slices.Contains(kinds, d.Causes[i].Kind) {
			return &d.Causes[i]
		}
	}
	return nil
}

// mainCause returns the cause behind the most rebalances, or nil. A start or a shutdown comes last.
func (d *diagnoser) mainCause() *incident.Cause {
	var main *incident.Cause
	for i := range d.Causes {
		if c := &d.Causes[i]; main == nil || c.Rebalances > main.Rebalances && c.Kind != incident.Startup && c.Kind != incident.Shutdown {
			main = c
		}
	}
	return main
}

// fault returns the first of the most harmful faults with one of the symptoms, or nil.
func (d *diagnoser) fault(symptoms ...incident.Symptom) *incident.Fault {
	for _, same := range d.faults {
		if slices.Contains(symptoms, same[0].Symptom) {
			return &same[0]
		}
	}
	return nil
}

// worstStuck returns the rebalance that is still stuck, or else the longest.
func (d *diagnoser) worstStuck() *incident.Stuck {
	var worst *incident.Stuck
	for i := range d.Stuck {
		s := &d.Stuck[i]
		if s.For() > 0 && (worst == nil || s.For() > worst.For() || s.Open && !s.Evident) {
			worst = s
		}
	}
	return worst
}

func (d *diagnoser) stuck(s *incident.Stuck) {
	verdict, summary := finding.Stuck, fmt.Sprintf("waited %s in %s", rounded.Duration(s.For()), s.State)
	switch {
	case s.Open:
		summary = fmt.Sprintf("is still in %s after %s, when the log ends", s.State, rounded.Duration(s.For()))
	case s.Evident:
		verdict = finding.Slow
	case d.StuckCount > 1:
		summary = fmt.Sprintf("was stuck %s, for up to %s in %s", metrics.Times(d.StuckCount), rounded.Duration(s.For()), s.State)
	}
	f := d.blocker(s)
	if f != nil && !d.ClientView && f.Symptom <= incident.SymptomNotRejoined && f.Kinds[0] != incident.FaultRestart {
		waited := *f
		waited.Evidence += " The rebalance had to wait for it."
		f = &waited
	}
	e := d.explain(f, d.cause(s.Cause), true)
	if s.State == incident.CompletingRebalance && (f == nil || len(f.Kinds) > 1) {
		e = d.fromCause(d.cause(incident.NeverSynced), true)
	}
	if d.ClientView && f != nil && slices.Contains(f.Kinds, incident.FaultCoordinator) { // the group's state is unknown then
		verdict, summary = finding.CoordinatorLost, "had a consumer that could not rejoin for "+rounded.Duration(s.For())
	}
	d.addAt(s.Since, verdict, summary, e)
}

// blocker returns the fault that a rebalance waited for: that of its last missing member, or else the most serious one meanwhile.
func (d *diagnoser) blocker(s *incident.Stuck) *incident.Fault {
	var found *incident.Fault
	for i := range d.Faults {
		f := &d.Faults[i]
		during := f.At > s.Since.Add(time.Second) || f.At >= s.Since && f.Symptom >= incident.SymptomLateJoin
		// A client that was removed during the wait may notice only afterwards.
		noticedLater := d.ClientView && f.Symptom <= incident.SymptomRemoved && f.Since != logs.NoTime && f.Since <= s.Since
		switch {
		case f.Symptom >= incident.SymptomLeft && f.Kinds[0] != incident.FaultSlow:
		case len(s.Missing) > 0 && f.Member == s.Missing[len(s.Missing)-1] && f.At >= s.Since && f.Symptom < incident.SymptomLateJoin:
			return f
		case !during || f.At > s.Until.Add(time.Second) && !noticedLater:
		case found == nil, found.Peer && !f.Peer, f.Symptom < found.Symptom && !f.Peer && f.At <= s.Until.Add(time.Second):
			found = f
		}
	}
	return found
}

// rejections finds errors that persist until someone changes the configuration or repairs the cluster.
func (d *diagnoser) rejections() {
	if f, c := d.fault(incident.SymptomFenced), d.cause(incident.DuplicateInstance); c != nil {
		e := d.fromCause(c, false)
		if f != nil {
			e.Rank = d.rank(f)
		}
		d.add(finding.Fenced, "has two consumers with one group.instance.id", e)
	} else if f != nil {
		d.add(finding.Fenced, "has two consumers with one group.instance.id", d.fromFault(f, false))
	}
	if c := d.cause(incident.NoCommonAssignor, incident.OverCapacity); c != nil {
		d.add(finding.CannotJoin, "rejected a consumer", d.fromCause(c, false))
	}
	if c := d.cause(incident.StoreErrors); c != nil {
		d.add(finding.BrokerError, "could not be stored by its coordinator", d.fromCause(c, false))
	}
}

// clientErrors adds either the errors that are a root cause, or those that often follow from another problem.
func (d *diagnoser) clientErrors(root bool) {
	for i := range d.Errors {
		if known := describeError(d.Errors[i].Name); known.root == root {
			d.add(finding.ClientError, known.summary, d.client.explainError(d.Errors[i].Name, d.Errors[i].Lines))
		}
	}
}

func (d *diagnoser) logged(clientError string) bool {
	return slices.ContainsFunc(d.Errors, func(e incident.ClientError) bool { return e.Name == clientError })
}

func (d *diagnoser) evictions() int {
	n := 0
	for _, count := range d.Evicted {
		n += count
	}
	return n
}

func (d *diagnoser) pollTimeouts() int {
	leaves, logged := 0, 0
	for i := range d.Leaves {
		if d.Leaves[i].PollTimeout {
			leaves++
		}
	}
	for i := range d.Clients {
		logged += d.Clients[i].PollTimeouts
	}
	return max(leaves, logged)
}

// lostMembers finds poll timeouts and evictions, the more common first.
func (d *diagnoser) lostMembers() {
	polls, evictions := d.pollTimeouts(), d.evictions()
	f := d.fault(incident.SymptomExpired, incident.SymptomNotRejoined, incident.SymptomRemoved)
	if late := d.fault(incident.SymptomLateJoin); f == nil && late != nil && late.Detail == incident.DetailCommit {
		f = late
	}
	c := d.cause(incident.SessionTimeouts, incident.PollTimeouts, incident.SlowRejoin, incident.NeverSynced, incident.CoordinatorMoved)
	lastEviction, lastPoll := logs.NoTime, logs.NoTime
	var evictedIDs, lateIDs []string
	for i := range d.Evictions {
		evictedIDs = append(evictedIDs, incident.ClientOf(d.Evictions[i].Member))
		lastEviction = d.Evictions[i].At
	}
	for i := range d.Leaves {
		if d.Leaves[i].PollTimeout {
			lateIDs = append(lateIDs, incident.ClientOf(d.Leaves[i].Member))
			lastPoll = d.Leaves[i].At
		}
	}
	evicted := func() {
		switch {
		case evictions == 1 && f != nil && f.Detail == incident.DetailDowngraded && d.logged(logs.GroupDowngraded):
			d.addAt(lastEviction, finding.Eviction, describeError(logs.GroupDowngraded).summary, d.explain(f, c, false))
		case evictions > 0:
			d.addAt(lastEviction, finding.Eviction, lost(evictions, evictedIDs, ""), d.explain(f, c, false))
		case f != nil && f.Symptom == incident.SymptomExpired, d.cause(incident.SessionTimeouts) != nil:
			d.add(finding.Eviction, "has a consumer whose session timed out", d.explain(f, d.cause(incident.SessionTimeouts), false))
		case f != nil && d.ClientView && d.Reconciliation.Clients:
			d.addAt(f.At, finding.Eviction, "has a consumer that was removed", d.explain(f, nil, false))
		}
	}
	// A paused process also logs a poll timeout when it resumes.
	if evictions > polls || f != nil && f.Kinds[0] != incident.FaultSlow && d.fault(incident.SymptomPollTimeout) == nil {
		evicted()
	}
	switch late := d.cause(incident.PollTimeouts); {
	case late == nil:
	case !late.Possible:
		e := d.fromCause(late, false)
		if f := d.fault(incident.SymptomPollTimeout); f != nil && (len(f.Kinds) > 1 || f.Callback) {
			e = d.fromFault(f, false)
		} else if f != nil {
			e.Rank = d.rank(f)
		}
		// A member that stops polling may be evicted before it can leave.
		same := f != nil && evictions <= polls && !slices.ContainsFunc(d.Faults, func(o incident.Fault) bool {
			return o.Symptom <= incident.SymptomRemoved && (o.Symptom == incident.SymptomPollTimeout || len(o.Kinds) > 1 || o.Kinds[0] != incident.FaultSlow)
		})
		if same && f.Callback {
			e = d.fromFault(f, false)
		}
		d.addAt(lastPoll, finding.PollTimeout, lost(max(1, polls), lateIDs, " that stopped polling,"), e)
		if same {
			return
		}
	case evictions == 0:
		d.add(finding.PollTimeout, "probably loses members that stop polling", d.fromCause(late, false))
	}
	evicted()
}

// lost counts n removals as members only if each has its own client ID. Otherwise one consumer may have been removed repeatedly.
func lost(n int, clientIDs []string, which string) string {
	slices.Sort(clientIDs)
	if n == 1 || len(slices.Compact(clientIDs)) == n && clientIDs[0] != "" {
		return "lost " + metrics.Plural(n, "member") + strings.TrimSuffix(which, ",")
	}
	return "lost a member" + which + " " + metrics.Times(n)
}

// slow finds a join phase that is shorter than the stuck threshold, but longer than heartbeats explain.
func (d *diagnoser) slow() {
	if d.found(finding.Stuck) {
		return
	}
	var longest time.Duration
	var worst incident.Stuck
	for i := range d.Rebalances {
		r := &d.Rebalances[i]
		took, ok := r.Join()
		if !ok && !r.Headless && !r.Lost && r.Assigned != logs.NoTime { // some clients log only the assignment
			took = r.For()
		}
		if !r.IsStartup() && took > longest {
			longest, worst.Since, worst.Until = took, r.At, r.At.Add(took)
		}
	}
	if longest < noticeableJoin {
		return
	}
	c := d.cause(incident.SlowRejoin)
	if restart := d.cause(incident.Restarts); restart != nil && restart.NoLeave {
		c = restart
	}
	if c == nil {
		c = &incident.Cause{Kind: incident.SlowRejoin, Possible: true, Text: "the logs do not say which member was late"}
	}
	d.addAt(worst.Since, finding.Slow, "waited "+rounded.Duration(longest)+" for its members to join", d.explain(d.blocker(&worst), c, true))
}

func (d *diagnoser) coordinator() {
	c := d.cause(incident.CoordinatorMoved)
	if c == nil || c.Possible || d.found(finding.Unreachable) {
		return
	}
	e := d.fromCause(c, false)
	if f := d.fault(incident.SymptomCoordinator); f != nil && d.ClientView {
		e = d.fromFault(f, false)
	} else if f == nil && d.TimeIn[incident.Elsewhere] == 0 && d.State != incident.Elsewhere && len(d.Brokers) < 2 && (c.Rebalances == 0 || c.Disconnected) {
		if d.found(finding.Eviction) {
			return // the member's own trouble
		}
		e = d.fromFault(&incident.Fault{Evidence: e.Cause, Lines: e.Lines, Kinds: []incident.FaultKind{incident.FaultCoordinator, incident.FaultNetwork}}, false)
	}
	d.add(finding.CoordinatorLost, "lost its coordinator, or got a new one", e)
}
