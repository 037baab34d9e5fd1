package diagnosis

import (
	"cmp"
	"math"
	"slices"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/stable"
)

// class says how a rule's findings are ranked.
type class int

const (
	root    class = iota // it stops consumers until someone acts
	fault                // by the harm of its fault; as the worst if the logs show no fault behind it
	symptom              // by the harm of its fault; last if the logs show no fault behind it
)

type findings = []finding.Finding

// rule returns nothing if the logs lack the evidence for its finding, or explain that evidence otherwise.
type rule = func(*diagnoser) findings

// rules finds the major problems. Its order only breaks ties. docs/diagnose.md describes the causes.
var rules = []struct {
	class class
	find  rule
}{
	{root, (*diagnoser).upgradeRefused},
	{root, (*diagnoser).duplicateInstance},
	{root, ofCause(finding.CannotJoin, rejected, incident.NoCommonAssignor, incident.OverCapacity)},
	{root, ofCause(finding.BrokerError, "had failed writes to __consumer_offsets", incident.StoreErrors)},
	{root, clientErrors(true)},

	{symptom, (*diagnoser).unreachable},
	{fault, (*diagnoser).fatalErrors},
	{fault, (*diagnoser).stuckRevocation},
	{fault, (*diagnoser).dominantStuck},
	{fault, (*diagnoser).dominantRebalances},
	{fault, (*diagnoser).pollTimeout},
	{fault, (*diagnoser).tasksOfEvictedWorker},
	{fault, (*diagnoser).eviction},
	{fault, (*diagnoser).stuck},
	{symptom, clientErrors(false)},
	{fault, (*diagnoser).returned},
	{symptom, (*diagnoser).slowRevocation},
	{symptom, (*diagnoser).slowJoin},
	{symptom, (*diagnoser).slowHandover},
	{symptom, (*diagnoser).coordinatorLost},
	{symptom, (*diagnoser).epochLoop},
	{symptom, (*diagnoser).frequent},
	{symptom, (*diagnoser).sampled},
	{symptom, (*diagnoser).sharedRestart},
}

// explainedBy has, for the verdict of a symptom, the verdict that makes it redundant.
var explainedBy = map[finding.Verdict]finding.Verdict{finding.Slow: finding.Stuck, finding.CoordinatorLost: finding.Unreachable}

// ofCause returns a rule for causes that need no further evidence.
func ofCause(v finding.Verdict, summary string, kinds ...incident.CauseKind) rule {
	return func(d *diagnoser) findings {
		if c := d.cause(kinds...); c != nil {
			return foundAt(cmp.Or(c.Since, logs.NoTime), v, summary, d.fromCause(c, false))
		}
		return nil
	}
}

// result is a finding with the class of its rule.
type result struct {
	finding.Finding
	class class
}

// order ranks results, the lowest first. A group that is still stuck comes before any fault that is over.
func (d *diagnoser) order(r *result) int {
	switch {
	case r.class == root:
		return -1
	case r.Verdict == finding.Inconclusive:
		return math.MaxInt
	case r.Verdict == finding.Stuck && d.stillStuck():
		return 0
	case r.Rank == 0 && r.class == symptom:
		return math.MaxInt - 1
	}
	return max(1, r.Rank)
}

// apply returns the findings that survive the evidence, the most important first. There is always at least one.
func (d *diagnoser) apply() findings {
	var all, kept []result
	verdicts := map[finding.Verdict]bool{}
	for _, r := range rules {
		for _, f := range r.find(d) {
			all, verdicts[f.Verdict] = append(all, result{f, r.class}), true
		}
	}
	byOrder := func(a, b result) int { return cmp.Compare(d.order(&a), d.order(&b)) }
	stable.Sort(all, byOrder)
	for _, r := range all {
		redundant := r.class == symptom && verdicts[explainedBy[r.Verdict]]
		redundant = redundant || r.Verdict == finding.Eviction && d.aboutFatal(&r.Finding)
		if !redundant && !slices.ContainsFunc(kept, r.repeats) {
			kept = append(kept, r)
		}
	}
	for _, f := range d.otherFaults(kept) {
		kept = append(kept, result{f, fault})
	}
	stable.Sort(kept, byOrder)
	var list findings
	for _, r := range kept {
		list = append(list, r.Finding)
	}
	if !slices.ContainsFunc(list, func(f finding.Finding) bool { return f.Verdict.Problem() }) {
		if minor := d.minorFinding(); len(list) == 0 || minor[0].Verdict.Problem() {
			return append(minor, list...)
		}
		return list
	}
	list = append(list, d.swingsBeside(list)...)
	for _, f := range d.longEmpty() { // that outage has no fault, so no other finding shows it
		if f.Verdict = finding.Anomaly; d.gapOutweighs(&kept[0]) {
			return append(findings{f}, list...)
		}
		list = append(list, f)
	}
	return list
}

// repeats reports whether an earlier result says the same. Each verdict is given once, except for client errors.
func (r result) repeats(earlier result) bool {
	if r.Verdict == earlier.Verdict {
		return r.Verdict != finding.ClientError
	}
	return r.Summary == earlier.Summary
}

func found(v finding.Verdict, summary string, e finding.Explanation) findings {
	return foundAt(logs.NoTime, v, summary, e)
}

func foundAt(at logs.Instant, v finding.Verdict, summary string, e finding.Explanation) findings {
	return findings{{Verdict: v, Summary: summary, At: at, Explanation: e}}
}
