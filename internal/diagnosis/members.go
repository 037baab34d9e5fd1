package diagnosis

import (
	"slices"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
)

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

func removal(f *incident.Fault) bool {
	return f.Symptom >= incident.SymptomExpired && f.Symptom <= incident.SymptomRemoved
}

// unwitnessed reports whether only the end of a client's log suggests a fault.
func unwitnessed(f *incident.Fault) bool {
	return f.Symptom == incident.SymptomRemoved && slices.Contains(f.Kinds, incident.FaultDeployment) && f.Library != logs.NoLibrary
}

// pollTimeoutsExplainEvictions reports whether each evicted member had stopped polling, and could not leave in time.
func (d *diagnoser) pollTimeoutsExplainEvictions() bool {
	late := d.cause(incident.PollTimeouts)
	if late == nil || late.Possible || !slices.ContainsFunc(d.faults, onlySlow) || d.evictions() > d.pollTimeouts() {
		return false
	}
	return !slices.ContainsFunc(d.Faults, func(o incident.Fault) bool {
		return removal(&o) && !unwitnessed(&o) && !slices.Equal(o.Kinds, []incident.FaultKind{incident.FaultSlow})
	})
}

func (d *diagnoser) pollTimeout() findings {
	late, f := d.cause(incident.PollTimeouts), d.fault(incident.SymptomPollTimeout)
	switch {
	case late == nil, late.Possible && d.evictions() > 0:
		return nil
	case late.Possible:
		return found(finding.PollTimeout, "probably loses members that stop polling", d.fromCause(late, false))
	}
	e := d.fromCause(late, false)
	if f != nil && (len(f.Kinds) > 1 || f.Callback || f.Kinds[0] != incident.FaultSlow) {
		e = d.fromFault(f, false)
	} else if f != nil {
		e.Rank = d.rank(f)
	} else if slow := slices.IndexFunc(d.faults, onlySlow); slow >= 0 { // a static member expires instead of leaving
		if e.Rank = slow + 1; d.faults[slow][0].Callback {
			e = d.fromFault(&d.faults[slow][0], false)
		}
	}
	var ids []string
	last := logs.NoTime
	for i := range d.Leaves {
		if d.Leaves[i].PollTimeout {
			ids, last = append(ids, incident.ClientOf(d.Leaves[i].Member)), d.Leaves[i].At
		}
	}
	return foundAt(last, finding.PollTimeout, lost(max(1, d.pollTimeouts()), ids, " that stopped polling,"), e)
}

func onlySlow(same []incident.Fault) bool {
	return removal(&same[0]) && slices.Equal(same[0].Kinds, []incident.FaultKind{incident.FaultSlow})
}

func (d *diagnoser) eviction() findings {
	var kinds [][]incident.Fault // of removal, the worst first
	for _, same := range d.faults {
		if removal(&same[0]) && !unwitnessed(&same[0]) {
			kinds = append(kinds, same)
		}
	}
	var f *incident.Fault
	if len(kinds) > 0 {
		f = &kinds[0][0]
	} else if late := d.fault(incident.SymptomLateJoin); late != nil && late.Detail == incident.DetailCommit {
		f = late
	}
	c := d.cause(incident.SessionTimeouts, incident.PollTimeouts, incident.SlowRejoin, incident.NeverSynced, incident.CoordinatorMoved)
	var ids []string
	last := logs.NoTime
	for i := range d.Evictions {
		ids, last = append(ids, incident.ClientOf(d.Evictions[i].Member)), d.Evictions[i].At
	}
	switch n := d.evictions(); {
	case n == 1 && f != nil && f.Detail == incident.DetailDowngraded && d.logged(logs.GroupDowngraded):
		return foundAt(last, finding.Eviction, describeError(logs.GroupDowngraded).summary, d.explain(f, c, false))
	case len(kinds) > 1, len(kinds) == 1 && n == 0 && f.Successor != "":
		return d.faultFinding(kinds[0])
	case n > 0:
		return foundAt(last, finding.Eviction, lost(n, ids, ""), d.explain(f, c, false))
	case f != nil && f.Symptom == incident.SymptomExpired, d.cause(incident.SessionTimeouts) != nil:
		return found(finding.Eviction, "has a consumer whose session timed out", d.explain(f, d.cause(incident.SessionTimeouts), false))
	case f != nil && d.reconcilingClients():
		return foundAt(f.At, finding.Eviction, "has a consumer that was removed", d.explain(f, nil, false))
	}
	return nil
}

// otherFaults gives a finding to each fault of a member whose cause no finding names yet.
func (d *diagnoser) otherFaults(reported []result) findings {
	var named [][]incident.FaultKind
	slowListed := false
	for _, r := range reported {
		slowListed = slowListed || r.Verdict == finding.PollTimeout || r.Name == incident.FaultSlow.String() ||
			slices.ContainsFunc(r.Candidates, func(c finding.Candidate) bool { return c.Cause == incident.FaultSlow.Title() })
		if r.Rank > 0 && r.Verdict != finding.Frequent {
			named = append(named, d.faults[r.Rank-1][0].Kinds)
		}
	}
	var all findings
	for _, same := range d.faults {
		f := &same[0]
		ownWait := f.Symptom == incident.SymptomLateJoin && !f.Peer && len(f.Kinds) == 1 &&
			f.Until != logs.NoTime && f.Until.Sub(f.At) >= d.noticeableJoin()
		// Old libraries give no reason for a leave, so a member that left and returned may have had a poll timeout.
		maybeSlow := f.Symptom == incident.SymptomLeft && f.Successor != "" && slices.Contains(f.Kinds, incident.FaultSlow) && !slowListed
		isNew := !slices.ContainsFunc(named, func(kinds []incident.FaultKind) bool { return slices.Equal(kinds, f.Kinds) })
		if isNew && !f.Outage && (unwitnessed(f) || len(reported) > 0 && (removal(f) || ownWait || maybeSlow || f.Symptom == incident.SymptomPollTimeout)) {
			all, named = append(all, d.faultFinding(same)...), append(named, f.Kinds)
		}
	}
	return all
}

// faultFinding reports faults with one symptom and the same candidates.
func (d *diagnoser) faultFinding(same []incident.Fault) findings {
	var ids []string
	for i := range same {
		ids = append(ids, same[i].Client)
	}
	f, last := &same[0], same[len(same)-1].At
	switch e := d.explain(f, nil, f.Symptom == incident.SymptomLateJoin); {
	case unwitnessed(f):
		return foundAt(f.At, finding.Inconclusive, "has a consumer whose log ends while it is a member", e)
	case f.Symptom == incident.SymptomLeft:
		return foundAt(f.At, finding.Inconclusive, "has a member that left, and the log does not say why", e)
	case f.Symptom == incident.SymptomLateJoin:
		return foundAt(f.At, finding.Slow, "waited "+rounded.Duration(f.Until.Sub(f.At))+" for a member", e)
	case f.Symptom == incident.SymptomPollTimeout:
		return foundAt(last, finding.PollTimeout, lost(len(same), ids, " that stopped polling,"), e)
	default:
		return foundAt(last, finding.Eviction, lost(len(same), ids, ""), e)
	}
}

// limitHeadline keeps the count of the worst incident from reading as the group's total, if others lost members too.
func limitHeadline(all []finding.Incident) {
	lostMembers := func(in finding.Incident) bool {
		return !in.Routine && len(in.Members)+in.HealthyEvictions+in.MaybeHealthy > 0
	}
	if first := &all[0].Findings[0]; countsLost(first) && slices.ContainsFunc(all[1:], lostMembers) {
		first.Summary += " in one incident"
	}
}

func countsLost(f *finding.Finding) bool {
	return (f.Verdict == finding.Eviction || f.Verdict == finding.PollTimeout) && strings.HasPrefix(f.Summary, "lost ")
}

// lost counts n removals as members only if each has its own client ID. Otherwise one consumer may have been removed repeatedly.
func lost(n int, clientIDs []string, which string) string {
	slices.Sort(clientIDs)
	if n == 1 || len(slices.Compact(clientIDs)) == n && clientIDs[0] != "" {
		return "lost " + metrics.Plural(n, "member") + strings.TrimSuffix(which, ",")
	}
	return "lost a member" + which + " " + metrics.Times(n)
}
