package conclusion

import (
	"fmt"
	"slices"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/faultdetail"
	"simulate/reproduce"
)

// departs says where a scenario that matches the log, or its table, would contradict that match. It returns "" otherwise.
func departs(r *reproduce.Reproduction, a *answer.Incident) string {
	if r.Verdict != reproduce.Reproduced || len(r.Hypotheses) == 0 {
		return ""
	}
	fault := r.Hypotheses[0].Fault
	if a.OnlyBlocker && (fault == incident.FaultRestart || fault == incident.FaultCrash) {
		return "Assumed crashes stand in for the evictions, so simulate run may blame those."
	}
	if fault == incident.FaultCoordinator && slices.Contains(r.Doubts, faultdetail.OutageLength) {
		return "The real outage may have been longer: the log does not show its start."
	}
	countsEpochs := r.Protocol == reproduce.Consumer || r.Protocol == reproduce.Mixed // the table counts rebalances
	if len(r.Current) == 0 || len(r.Fixes) == 0 || countsEpochs {
		return ""
	}
	const fewestMissing = 5 // the table leaves out the startup and scripted second rounds
	mean, simulated := r.Current[0].Rebalances, float64(r.Rebalances.Simulated)
	if simulated-mean >= fewestMissing && 4*mean < 3*simulated {
		return fmt.Sprintf("The table's runs vary the timing, and average %.0f.", mean)
	}
	return ""
}
