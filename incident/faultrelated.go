package incident

import "slices"

// The rules in this file narrow the candidates of an eviction by what related faults show.

// shareSurvival gives members that expired together the candidates of one that is known to have survived. A broker logs the
// join reason of only the first member that returns.
func shareSurvival(all []Fault) {
	survived := []FaultKind{FaultNetwork, FaultPause}
	for i := range all {
		f := &all[i]
		if f.Symptom != SymptomExpired || !slices.Equal(f.Kinds, []FaultKind{FaultNetwork, FaultPause, FaultRestart}) {
			continue
		}
		if slices.ContainsFunc(all, func(o Fault) bool {
			return o.Symptom == SymptomExpired && slices.Equal(o.Kinds, survived) && elapsed(o.At, f.At).Abs() < LateJoin
		}) {
			f.Kinds, f.Also = survived, append(f.Also, FaultRestart)
		}
	}
}

// suspectSlow makes slow processing the first candidate for the undecided evictions of a client that also had a poll timeout.
func suspectSlow(all []Fault) {
	slow := map[string]bool{}
	for i := range all {
		if all[i].Symptom == SymptomPollTimeout {
			slow[all[i].Client] = true
		}
	}
	for i := range all {
		if f := &all[i]; slow[f.Client] && f.Symptom == SymptomExpired && len(f.Kinds) > 1 && !slices.Contains(f.Kinds, FaultSlow) {
			f.conclude("The same client ID also had a poll timeout.", FaultSlow, f.Kinds[0], f.Kinds[1])
			f.Handler = false
		}
	}
}
