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
	"simulate/internal/faultdetail"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// losses is the removals of one kind. A long log lists only the latest, so there may be fewer client IDs than count.
type losses struct {
	count       int
	clientIDs   []string
	first, last logs.Instant
}

func (l *losses) add(clientID string, at logs.Instant) {
	if l.count == 0 {
		l.first = at
	}
	l.count, l.clientIDs, l.last = l.count+1, append(l.clientIDs, clientID), at
}

func lossesAmong(faults []incident.Fault) (lost losses) {
	for i := range faults {
		lost.add(faults[i].Client, faults[i].At)
	}
	return lost
}

func lossesOf(g *incident.Group) (evictions, pollTimeouts losses) {
	evictions.last, pollTimeouts.last = logs.NoTime, logs.NoTime
	for i := range g.Evictions {
		evictions.add(incident.ClientOf(g.Evictions[i].Member), g.Evictions[i].At)
	}
	for i := range g.Leaves {
		if l := &g.Leaves[i]; l.PollTimeout {
			pollTimeouts.add(incident.ClientOf(l.Member), l.At)
		}
	}
	evicted, timedOut := 0, 0
	for _, n := range g.Evicted {
		evicted += n
	}
	for i := range g.Clients {
		timedOut += g.Clients[i].PollTimeouts
	}
	evictions.count, pollTimeouts.count = evicted, max(pollTimeouts.count, timedOut)
	return evictions, pollTimeouts
}

// finding counts the removals as members only if each has its own client ID, or all came at once. Otherwise one
// consumer may have been removed repeatedly.
func (l losses) finding(v finding.Verdict, e finding.Explanation) findings {
	which := ""
	if v == finding.PollTimeout {
		which = " that stopped polling,"
	}
	ids := slices.Compact(slices.Sorted(slices.Values(l.clientIDs)))
	f := finding.Finding{Verdict: v, Summary: "lost a member" + which + " " + metrics.Times(l.count), At: l.last, Explanation: e, CountsLost: true}
	atOnce := len(l.clientIDs) == l.count && l.first != logs.NoTime && l.last.Sub(l.first) < incident.LateJoin
	if n := max(1, l.count); n == 1 || atOnce || len(ids) == n && ids[0] != "" {
		f.Summary = "lost " + metrics.Plural(n, "member") + strings.TrimSuffix(which, ",")
	}
	return findings{f}
}

func (d *diagnoser) lostMembers() int { return d.evictions.count + d.pollTimeouts.count }

func removal(f *incident.Fault) bool {
	return f.Symptom >= incident.SymptomExpired && f.Symptom <= incident.SymptomRemoved
}

// unwitnessed reports whether only the end of a client's log suggests a fault.
func unwitnessed(f *incident.Fault) bool {
	return f.Symptom == incident.SymptomRemoved && slices.Contains(f.Kinds, incident.FaultDeployment) && f.Library != logs.NoLibrary
}

// slowRemoval reports whether only slow processing explains a removal.
func slowRemoval(f *incident.Fault) bool {
	return removal(f) && slices.Equal(f.Kinds, kinds{incident.FaultSlow})
}

// pollTimeoutsExplainEvictions reports whether each evicted member had stopped polling, and could not leave in time.
func (d *diagnoser) pollTimeoutsExplainEvictions() bool {
	late := d.cause(incident.PollTimeouts)
	other := first(d.Faults, func(f *incident.Fault) bool { return removal(f) && !unwitnessed(f) && !slowRemoval(f) })
	return late != nil && !late.Possible && d.worst(slowRemoval) != nil && other == nil && d.evictions.count <= d.pollTimeouts.count
}

func (d *diagnoser) pollTimeout() findings {
	late := d.cause(incident.PollTimeouts)
	switch {
	case late == nil, late.Possible && (d.evictions.count > 0 || d.drained() != nil || d.swings != "" || d.onlyVisitorLeft()):
		return nil
	case late.Possible && late.Rebalances < 2: // one interval can be a coincidence
		return found(finding.PollTimeout, "may have lost a member that stopped polling", d.fromCause(late, false))
	case late.Possible:
		return found(finding.PollTimeout, "probably loses members that stop polling", d.fromCause(late, false))
	}
	f := cmp.Or(d.fault(incident.SymptomPollTimeout), d.worst(slowRemoval)) // a static member expires instead of leaving
	if f != nil && Fatal(f) {                                               // fatalErrors reports it
		return nil
	}
	e, named := d.fromCause(late, false), incident.ClientOf(late.Member) // the client that the first sentence names
	if f != nil && (f.Callback || f.Detail == faultdetail.BackOff || !slices.Equal(f.Kinds, kinds{incident.FaultSlow})) {
		if e, named = d.fromFault(f, false), ""; e.Candidates != nil {
			named = f.Client
		}
	} else {
		d.noteCallback(&e)
	}
	blocked := first(d.Faults, func(f *incident.Fault) bool { return f.Detail == faultdetail.Blocked && f.Decisive.Line > 0 })
	if blocked != nil {
		who, _, _ := strings.Cut(strings.TrimSuffix(e.Cause, "."), ". ")
		log := "Its log"
		if blocked.Client != "" && blocked.Client != named {
			log = "The log of " + blocked.Client
		}
		e.Cause = who + ". " + log + " has timeouts of other calls in that time, so it probably waited for a database or a service."
		e.Lines, e.Fixes = slices.Insert(slices.Clone(e.Lines), 0, blocked.Decisive), d.fixesFor(blocked, incident.FaultSlow, false)
	} else if stop := d.stopBeforeTimeouts(); stop > 0 {
		e.Cause += " " + afterStop(stop)
	} else {
		d.noteSharedStall(&e, f)
	}
	mayBeBatches := d.pollTimeouts.count > 1 && blocked == nil && f != nil && !f.Callback
	if mayBeBatches && f.UsesConsumerProtocol() && f.Library == logs.Java {
		e.Cause += " " + answer.TwoBatches
	}
	if e.Rank = d.rank(f); e.Rank > 0 && len(d.faults[e.Rank-1]) > d.pollTimeouts.count { // only some have a log that says so
		return lossesAmong(d.faults[e.Rank-1]).finding(finding.PollTimeout, e)
	}
	return d.pollTimeouts.finding(finding.PollTimeout, e)
}

// SharedStall describes a group in which most members had their first poll timeout within a few seconds. It returns "" for
// any other group.
func SharedStall(g *incident.Group) string {
	const least, within = 3, 10 * time.Second
	d := diagnoser{Group: g}
	all := d.faultsThat(func(f *incident.Fault) bool {
		// A static member expires instead of leaving.
		return (f.Symptom == incident.SymptomPollTimeout || f.Symptom == incident.SymptomExpired && slowRemoval(f)) && f.At != logs.NoTime
	})
	together := slices.DeleteFunc(slices.Clone(all), func(f incident.Fault) bool { return f.At.Sub(all[0].At) > within })
	if len(together) < least || 2*len(together) <= max(d.Members, d.sizeBefore(all[0].At)) {
		return ""
	}
	// Only a leave from a classic group shows whether recurring timeouts follow the assignments.
	mayFollowAssignments := len(together) < len(all) && (g.Consumer || all[0].Symptom == incident.SymptomExpired)
	if mayFollowAssignments || TimesOutAfterAssignment(g) || all[0].Detail == faultdetail.Handler {
		return ""
	}
	return fmt.Sprintf("%d members timed out at the same time, so check what they share, such as a database or a burst of records.",
		len(together))
}

// noteSharedStall puts the search for a blocked call first if the members stopped polling together. f may be nil.
func (d *diagnoser) noteSharedStall(e *finding.Explanation, f *incident.Fault) {
	shared := SharedStall(d.Group)
	if shared == "" {
		return
	}
	e.Cause += " " + shared
	find := d.client.fixes(answer.RemoveStall)[0]
	switch {
	case f != nil && f.Callback:
	case e.Candidates == nil:
		e.Fixes = slices.Insert(slices.DeleteFunc(e.Fixes, func(fix answer.Fix) bool { return fix.ID == find.ID }), 0, find)
	case e.Fixes[0].If == incident.FaultSlow.Title(): // the table has one fix for each candidate
		find.If = e.Fixes[0].If
		e.Fixes[0] = find
	}
}

func (d *diagnoser) eviction() findings {
	removals := slices.DeleteFunc(slices.Clone(d.faults), func(same []incident.Fault) bool {
		return !removal(&same[0]) || unwitnessed(&same[0])
	})
	var f *incident.Fault
	if len(removals) > 0 {
		f = &removals[0][0]
	} else if late := d.fault(incident.SymptomLateJoin); late != nil && late.Detail == incident.DetailCommit {
		f = late
	}
	c := d.cause(incident.SessionTimeouts, incident.PollTimeouts, incident.SlowRejoin, incident.NeverSynced, incident.CoordinatorMoved)
	switch n := d.evictions.count; {
	case d.pollTimeoutsExplainEvictions():
	case n == 1 && f != nil && f.Detail == incident.DetailDowngraded && d.logged(logs.GroupDowngraded):
		return foundAt(d.evictions.last, finding.Eviction, describeError(logs.GroupDowngraded).summary, d.explain(f, c, false))
	case len(removals) > 1, len(removals) == 1 && n == 0 && f.Successor != "",
		len(removals) == 1 && d.Consumer && d.replacementEvicted(f): // only faults can name the client behind member IDs
		return d.faultFinding(removals[0])
	case n > 0 && n == d.joinTimeouts() && len(removals) == 0:
		summary := "removed a waiting new member " + metrics.Times(n)
		return foundAt(d.evictions.last, finding.Eviction, summary, d.explain(f, c, false))
	case n > 0:
		return d.evictions.finding(finding.Eviction, d.explain(f, c, false))
	case f != nil && f.Symptom == incident.SymptomExpired, d.cause(incident.SessionTimeouts) != nil:
		summary := "has a consumer whose session timed out"
		if n := count(d.Clients, func(c *incident.Client) bool { return c.SessionsLost > 0 }); n > 1 {
			summary = "has " + metrics.Plural(n, "consumer") + " whose sessions timed out"
		} else if len(removals) == 1 && len(removals[0]) > 1 {
			summary += " " + metrics.Times(len(removals[0]))
		}
		return found(finding.Eviction, summary, d.explain(f, d.cause(incident.SessionTimeouts), false))
	case f != nil && d.reconcilingClients():
		return foundAt(f.At, finding.Eviction, "has a consumer that was removed", d.explain(f, nil, false))
	}
	return nil
}

// joinTimeouts counts the new members that were removed because their first join phase took too long. They were healthy.
func (d *diagnoser) joinTimeouts() int { return d.Evicted[trace.NewMemberExpired] }

// otherFaults gives a finding to each fault of a member whose cause no finding names yet.
func (d *diagnoser) otherFaults(reported []result) findings {
	var named []*incident.Fault
	slowListed := false
	for _, r := range reported {
		scalesDown := r.Swings && r.Verdict == finding.Frequent // that explains the leaves, and has its own candidate for slow work
		slowListed = slowListed || scalesDown || r.Verdict == finding.PollTimeout || r.Name == incident.FaultSlow.String() ||
			slices.ContainsFunc(r.Candidates, func(c finding.Candidate) bool { return c.Cause == incident.FaultSlow.Title() })
		if r.Rank > 0 && r.Verdict != finding.Frequent {
			named = append(named, &d.faults[r.Rank-1][0])
		}
	}
	var all findings
	for _, same := range d.faults {
		f := &same[0]
		ownWait := f.Symptom == incident.SymptomLateJoin && !f.Peer && len(f.Kinds) == 1 &&
			f.Until != logs.NoTime && f.Until.Sub(f.At) >= d.noticeableJoin()
		// Old libraries give no reason for a leave, so a member that left and returned may have had a poll timeout.
		maybeSlow := f.Symptom == incident.SymptomLeft && f.Successor != "" && slices.Contains(f.Kinds, incident.FaultSlow) && !slowListed
		isNew := !slices.ContainsFunc(named, func(o *incident.Fault) bool {
			outlastsWrites := o.Detail == incident.DetailWrites && f.Detail != o.Detail && removal(f) && f.At.Sub(o.At).Abs() > betweenChanges
			return slices.Equal(o.Kinds, f.Kinds) && (f.Detail != faultdetail.Loop || o.Detail == f.Detail) && !outlastsWrites
		})
		harmful := removal(f) || ownWait || maybeSlow
		if isNew && !f.Outage && (unwitnessed(f) || f.Symptom == incident.SymptomPollTimeout || len(reported) > 0 && harmful) {
			all, named = append(all, d.faultFinding(same)...), append(named, f)
		}
	}
	return all
}

// faultFinding reports faults with one symptom and the same candidates.
func (d *diagnoser) faultFinding(same []incident.Fault) findings {
	f, lost := &same[0], lossesAmong(same)
	switch e := d.explain(f, nil, f.Symptom == incident.SymptomLateJoin); {
	case unwitnessed(f):
		return foundAt(f.At, finding.Inconclusive, "has a consumer whose log ends while it is a member", e)
	case f.Symptom == incident.SymptomLeft:
		return foundAt(f.At, finding.Inconclusive, "has a member that left, and the log does not say why", e)
	case f.Symptom == incident.SymptomLateJoin:
		return foundAt(f.At, finding.Slow, "waited "+rounded.Duration(f.Until.Sub(f.At))+" for a member", e)
	case f.Symptom == incident.SymptomPollTimeout:
		return lost.finding(finding.PollTimeout, e)
	default:
		return lost.finding(finding.Eviction, e)
	}
}

// limitHeadline keeps the counts of the worst incident from reading as the group's total, if it lost members at other
// times too.
func limitHeadline(all []finding.Incident) {
	lostMembers := func(in finding.Incident) bool {
		return !in.Routine && len(in.Members)+in.HealthyEvictions+in.MaybeHealthy > 0
	}
	unmeasured := func(in finding.Incident) bool { return lostMembers(in) && in.Downtime == 0 }
	for i := range all[0].Findings {
		f := &all[0].Findings[i]
		lost := strings.TrimSuffix(f.Summary, thenHadNone)
		switch emptied := f.Summary[len(lost):]; {
		case i == 0 && f.Unharmed && slices.ContainsFunc(all[1:], unmeasured):
			f.Summary += ", but another incident may be worse"
		case !f.CountsLost:
		case all[0].Count > 1:
			f.Summary = fmt.Sprintf("had %d such incidents, and %s in the worst%s", all[0].Count, lost, emptied)
		case i == 0 && slices.ContainsFunc(all[1:], unmeasured):
			f.Summary = lost + emptied + ", and another incident may be worse"
		case i == 0 && slices.ContainsFunc(all[1:], lostMembers):
			f.Summary = lost + " in its worst incident" + emptied
		}
	}
}
