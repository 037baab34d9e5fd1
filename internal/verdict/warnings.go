package verdict

import (
	"slices"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/internal/safety"
	"simulate/internal/textfmt"
	"simulate/lint"
	"simulate/sim/scenario"
)

// newWarnings returns the first things that lint finds in B and not in A. A run need not show what they warn of.
func newWarnings(a, b *scenario.Scenario) []string {
	if a == nil || b == nil {
		return nil
	}
	return firstWarnings("New in B: ", b, safety.Introduced(safety.Lint(a), safety.Lint(b)))
}

// Risks returns the first things that lint finds only since a scenario's linked values have changed. The scenario may be nil.
func Risks(s *scenario.Scenario) []string {
	if s == nil || s.Drifts == nil {
		return nil
	}
	found := safety.Lint(s)
	if before := remedy.AtBaseline(s); before != nil {
		found = safety.Introduced(safety.Lint(before), found)
	}
	if errors := slices.DeleteFunc(slices.Clone(found), func(f lint.Finding) bool { return f.Rule.Severity != lint.Error }); len(errors) > 0 {
		return firstWarnings("Lint fails: ", s, errors)
	}
	return firstWarnings("Lint warns: ", s, found)
}

// untestedRisks returns what lint finds. A healthy run may lack the fault that it is about. A scenario of
// daily events has no backlog, so the risk of a full batch is named beside its other problems too.
func untestedRisks(s *scenario.Scenario, g *answer.Group) []lint.Finding {
	healthy := g.Findings[0].Level == answer.Good
	showsBatches := slices.ContainsFunc(g.Findings, func(f answer.Finding) bool { return f.Blame != nil && f.Blame.Fault == answer.SlowBatch })
	if !healthy && (showsBatches || !remedy.HasRates(s, g.Name)) {
		return nil
	}
	if slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.Plan != nil }) {
		return nil // the warning may be about settings that the event replaces
	}
	return slices.DeleteFunc(safety.Lint(s), func(f lint.Finding) bool { return !healthy && !isAboutFullBatch(f) })
}

func isAboutFullBatch(f lint.Finding) bool { return f.Rule.ID == "full-batch-above-poll-interval" }

func firstWarnings(label string, s *scenario.Scenario, found []lint.Finding) (all []string) {
	const most = 2
	for _, f := range found[:min(most, len(found))] {
		all = append(all, label+textfmt.Clean(safety.Warning(s, f)))
	}
	return all
}
