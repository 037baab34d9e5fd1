package diagnosis

import (
	"cmp"
	"math"
	"slices"

	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
)

// class says how a rule's findings are ranked.
type class int

const (
	root    class = iota // it stops consumers until someone acts
	fault                // by the harm of its fault; as the worst if the logs show no fault behind it
	symptom              // by the harm of its fault; last if the logs show no fault behind it
	caveat               // it follows any other finding, and prevents a clean verdict
	minor                // only the first of these is reported, and only if nothing else is
)

type findings = []finding.Finding

// rule states what a finding needs and what rules it out. No rule depends on the order of evaluation.
type rule struct {
	class      class
	needs      func(*diagnoser) findings // returns nothing if the logs lack the evidence
	unless     func(*diagnoser) bool     // a fact that explains the evidence otherwise
	ruledOutBy []finding.Verdict         // findings that explain it better
}

func by(verdicts ...finding.Verdict) []finding.Verdict { return verdicts }

// rules is the table of all findings. Its order only breaks ties. docs/diagnose.md describes the causes.
var rules = []rule{
	{class: root, needs: (*diagnoser).upgradeRefused},
	{class: root, needs: (*diagnoser).instanceInUse},
	{class: root, needs: (*diagnoser).duplicateInstance},
	{class: root, needs: (*diagnoser).joinRejected},
	{class: root, needs: (*diagnoser).storeFailed},
	{class: root, needs: (*diagnoser).rootErrors},

	{class: symptom, needs: (*diagnoser).unreachable},
	{class: fault, needs: (*diagnoser).stuckRevocation},
	{class: fault, needs: (*diagnoser).stuck, unless: either((*diagnoser).neverJoined, (*diagnoser).evictionsDominate)},
	{class: fault, needs: (*diagnoser).dominantRebalances, unless: (*diagnoser).rebalancesExplained},
	{class: fault, needs: (*diagnoser).pollTimeout},
	{class: fault, needs: (*diagnoser).eviction, unless: (*diagnoser).pollTimeoutsExplainEvictions},
	{class: fault, needs: (*diagnoser).stuck, unless: (*diagnoser).neverJoined},
	{class: symptom, needs: (*diagnoser).otherErrors},
	{class: fault, needs: (*diagnoser).returned},
	{class: symptom, needs: (*diagnoser).slowRevocation, unless: (*diagnoser).revocationEvicted, ruledOutBy: by(finding.Stuck)},
	{class: symptom, needs: (*diagnoser).slowAssignment, ruledOutBy: by(finding.Stuck)},
	{
		class: symptom, needs: (*diagnoser).slowJoin, ruledOutBy: by(finding.Stuck),
		unless: either((*diagnoser).neverJoined, (*diagnoser).reconcilingClients),
	},
	{class: symptom, needs: (*diagnoser).coordinatorMoved, ruledOutBy: by(finding.Unreachable)},
	{class: symptom, needs: (*diagnoser).connectionLost, ruledOutBy: by(finding.Unreachable, finding.Eviction)},
	{class: symptom, needs: (*diagnoser).epochLoop},
	{class: symptom, needs: (*diagnoser).frequent, unless: (*diagnoser).rebalancesExplained},
	{class: symptom, needs: (*diagnoser).sampled},

	{class: caveat, needs: (*diagnoser).unknownError},

	{class: minor, needs: (*diagnoser).churn},
	{class: minor, needs: (*diagnoser).commitRejected},
	{class: minor, needs: (*diagnoser).lateAssignment},
	{class: minor, needs: (*diagnoser).staticReplaced},
	{class: minor, needs: (*diagnoser).anomaly, unless: (*diagnoser).reconcilingClients},
	{class: minor, needs: (*diagnoser).idleConsumer},
	{class: minor, needs: (*diagnoser).incomplete, unless: (*diagnoser).idle},
	{class: minor, needs: (*diagnoser).unexplainedLeave},
	{class: minor, needs: (*diagnoser).unknownState, unless: (*diagnoser).idle},
	{class: minor, needs: (*diagnoser).unexplainedRebalances},
	{class: minor, needs: (*diagnoser).healthy},
}

func either(a, b func(*diagnoser) bool) func(*diagnoser) bool {
	return func(d *diagnoser) bool { return a(d) || b(d) }
}

// result is a finding with its rule.
type result struct {
	finding.Finding
	*rule
}

// order ranks results, the lowest first. A group that is still stuck comes before any fault that is over.
func (d *diagnoser) order(r *result) int {
	switch {
	case r.class == root:
		return -1
	case r.class == caveat || r.Verdict == finding.Inconclusive:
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
	var all []result
	for i := range rules {
		if r := &rules[i]; r.class != minor {
			all = append(all, r.results(d)...)
		}
	}
	byOrder := func(a, b result) int { return cmp.Compare(d.order(&a), d.order(&b)) }
	slices.SortStableFunc(all, byOrder)
	var kept []result
	for _, r := range all {
		ruledOut := slices.ContainsFunc(all, func(o result) bool { return o.rule != r.rule && slices.Contains(r.ruledOutBy, o.Verdict) })
		if !ruledOut && !slices.ContainsFunc(kept, r.repeats) {
			kept = append(kept, r)
		}
	}
	for _, f := range d.otherFaults(kept) {
		kept = append(kept, result{f, &rule{class: fault}})
	}
	slices.SortStableFunc(kept, byOrder)
	for i := 0; i < len(rules) && !slices.ContainsFunc(kept, func(r result) bool { return r.Verdict.Problem() }); i++ {
		if rules[i].class != minor {
			continue
		}
		if one := rules[i].results(d); len(one) > 0 {
			if len(kept) == 0 || one[0].Verdict.Problem() {
				kept = slices.Insert(kept, 0, one[0])
			}
			break
		}
	}
	list := make(findings, len(kept))
	for i := range kept {
		list[i] = kept[i].Finding
	}
	return list
}

func (r *rule) results(d *diagnoser) []result {
	if r.unless != nil && r.unless(d) {
		return nil
	}
	var all []result
	for _, f := range r.needs(d) {
		all = append(all, result{f, r})
	}
	return all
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
