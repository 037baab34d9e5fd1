package incident

import (
	"slices"

	"simulate/incident/logs"
)

// noteRollouts decides the leaves without a reason that form a rolling deployment. Only Java and franz-go give a reason.
func (c *classifier) noteRollouts(members int) {
	var series []*Fault
	decide := func() {
		// Two members of three may also have had a poll timeout each.
		most := len(series) >= max(2, min(3, members)) && 2*len(series) > members
		if !most || !c.replacedInTurn(series) {
			return
		}
		for _, f := range series {
			if slices.Contains(f.Kinds, FaultSlow) && f.blocked < slowJoin {
				f.Evidence = f.subject() + " left the group."
				f.conclude("The members were replaced one after another, once each.", FaultDeployment)
				f.Also = []FaultKind{FaultSlow}
			}
		}
	}
	for i := range c.faults {
		f := &c.faults[i]
		if f.Symptom != SymptomLeft || f.At == logs.NoTime {
			continue
		}
		if len(series) > 0 && elapsed(series[len(series)-1].At, f.At) > rolloutStep {
			decide()
			series = nil
		}
		series = append(series, f)
	}
	decide()
}

// replacedInTurn reports whether each of the members that left was replaced, and no replacement left too. Consumers that
// stop polling leave repeatedly, or all at once when a shared dependency hangs.
func (c *classifier) replacedInTurn(leaves []*Fault) bool {
	first, last := leaves[0].At, leaves[len(leaves)-1].At
	for _, f := range leaves {
		if i, ok := c.added[f.Member]; ok && c.clues[i].at > first {
			return false
		}
	}
	around, between := 0, 0
	for _, i := range c.added {
		at := c.clues[i].at
		if at > first.Add(-restartWithin) && at < last.Add(restartWithin) {
			around++
		}
		if at > first && at < last {
			between++
		}
	}
	return around >= len(leaves) && between > 0
}
