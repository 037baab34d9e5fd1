package diagnosis

import (
	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
)

// Blocker returns the problem of a group that no consumer timeout fixes, or nil. It has at least one fix.
func Blocker(g *incident.Group) *finding.Finding {
	for i, f := range Diagnose(g, incident.Options{}) {
		// The fixes for the other faults must not hide a duplicate instance ID.
		duplicate := f.Name == incident.DuplicateInstance.String() && len(f.Candidates) == 0 && len(incident.GroupFaults(g.Faults)) > 1
		outsideGroup := f.Verdict == finding.Unreachable || f.Verdict == finding.BrokerError
		onlyError := f.Verdict == finding.ClientError && len(g.Faults) == 0
		if f.Root || duplicate || f.Verdict == finding.CannotJoin || i == 0 && (outsideGroup || onlyError) {
			return &f
		}
	}
	return nil
}

func (d *diagnoser) unreachable() findings {
	for i, same := range d.faults {
		if f := &same[0]; f.Outage {
			e := outage(f)
			e.Rank = i + 1
			return foundAt(f.At, finding.Unreachable, "has a consumer that could not connect", e)
		}
	}
	return nil
}

func outage(f *incident.Fault) finding.Explanation {
	return finding.Explanation{
		Name: "brokers-unreachable", Title: "brokers down or unreachable",
		Cause: "Brokers were down or unreachable. " + f.Evidence, Lines: f.Lines,
		Fixes: answer.Describe(answer.Client{}, answer.CheckBrokers, answer.ReachBrokers),
	}
}
