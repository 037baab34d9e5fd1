package conclusion

import (
	"slices"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/faultdetail"
	"simulate/reproduce"
)

// untested says why there is no table of fixes, or returns "".
func untested(r *reproduce.Reproduction) string {
	const ifUnplanned = " needs no fix. If it was not planned, check for failed probes, crash loops and autoscaling."
	const hidesRevocations = "This log cannot show a slow revocation: check the group's lag. Otherwise, "
	const giveSettings = "Give your client and timeouts with --from, --client or --set."
	noSetting := "No consumer setting helps. Instead, "
	longOutage := firstDetail(r) == faultdetail.SlowLoad || firstDetail(r) == faultdetail.LongMove
	if r.Verdict != reproduce.Reproduced && !longOutage {
		noSetting = "No setting was tested, because the run differs from the log. First "
	}
	only := func(k incident.FaultKind) bool {
		return len(r.Hypotheses) == 1 && slices.Equal(r.Hypotheses[0].Faults, []incident.FaultKind{k})
	}
	switch {
	case hasDetail(r, faultdetail.Scheduled):
		return "No setting is needed."
	case r.Deserted:
		return "No setting helps a group without consumers. Find out why the last one stopped, and why none started again."
	case firstDetail(r) == faultdetail.RareHeartbeats:
		return "First " + answer.Clause(clientOf(r), answer.MoreHeartbeats) + ". If it is that low already, " +
			repair(r, incident.FaultNetwork) + "."
	case firstDetail(r) == faultdetail.Unfinished:
		return "No setting was tested, because the run lacks that wait. If the group is still stuck, take thread dumps of the consumers."
	case (r.Routine || len(r.Current) == 0 || len(r.Hypotheses)+len(r.Fixes) == 0) && lacksLines(r):
		return "No setting was tested. Rerun with every line that names the group."
	case len(r.Current) == 0:
		return "No setting was tested. Add the logs of both brokers and clients, or give your settings with --from or --set."
	case r.Routine && only(incident.FaultCoordinator) && r.EpochsOnly:
		return hidesRevocations + "a planned broker restart needs no fix."
	case r.Routine && only(incident.FaultCoordinator):
		return "A planned broker restart needs no fix. If it was not planned, check the brokers' logs."
	case onlySizeChanged(r) && !r.Routine:
		return "The scenario lacks the cause of the starts and stops. To compare fixes, add it and use simulate run."
	case r.Routine && r.EpochsOnly:
		return hidesRevocations + "a planned change" + ifUnplanned
	case r.Routine && slices.ContainsFunc(r.Settings, func(s reproduce.Inferred) bool { return s.Key == "down" }):
		return "A static member's partitions wait while it restarts, and this log does not show how long. " +
			"If the lag stayed low, a planned change" + ifUnplanned
	case r.Routine:
		return "A planned change" + ifUnplanned + " A slow assign callback shows only in the lag."
	case len(r.Hypotheses) == 0 && firstDetail(r) == faultdetail.Assigning:
		return "No timeout shortens that wait. Check the leader's log and network. If it is busy, " + repair(r, incident.FaultSlow) + "."
	case len(r.Hypotheses) == 0 && r.BestFix(0) < 0:
		return "The logs show no fault that a consumer timeout would fix. They do not show whether the group keeps up."
	case len(r.Hypotheses) == 0 && r.ClientView && r.Verdict != reproduce.Reproduced:
		return "These logs show no fault, and the run differs from them, so no setting is advised. Add the coordinator's log."
	case len(r.Causes) == 1 && r.Causes[0].Detail == incident.DetailUnsubscribed && r.BestFix(0) < 0:
		return "No setting helps. To stay in the group, use pause(), or call subscribe() without unsubscribe()."
	case missesLikeliest(r):
		return "The runs test only a less likely cause, because those of the others differ from the log. " + giveSettings
	case rejectsOnGuesses(r):
		return "No setting is rated, because the run differs from the log. " + giveSettings
	case longOutage && r.BestFix(0) < 0: // a table of downtime would omit the failed commits
		return noSetting + repair(r, incident.FaultCoordinator) + "."
	case len(r.Fixes) > 0:
		return ""
	case only(incident.FaultDeployment) && hasDetail(r, faultdetail.Loop):
		return "No consumer setting helps. Instead, " + answer.Clause(clientOf(r), answer.FindRestarts) + "."
	case only(incident.FaultDeployment):
		return "A planned restart" + ifUnplanned
	case only(incident.FaultCoordinator), firstCauseDecided(r) && headlineFault(r) == incident.FaultCoordinator:
		return noSetting + repair(r, incident.FaultCoordinator) + "."
	}
	if slices.ContainsFunc(r.Hypotheses, func(h reproduce.Hypothesis) bool { return !h.Fits }) {
		return "No setting was tested, because the run of one candidate differs from the log. " + giveSettings
	}
	if lacksSlowWork(r) {
		return "No setting was tested, because the run differs from the log. " + giveSettings
	}
	if len(r.Hypotheses) == 1 && repair(r, headlineFault(r)) != "" {
		return noSetting + repair(r, headlineFault(r)) + "."
	}
	return "No consumer setting applies to the simulated faults and this client."
}

// lacksLines reports whether the log is known to be filtered or cut.
func lacksLines(r *reproduce.Reproduction) bool {
	return hasDetail(r, faultdetail.Filtered) || slices.Contains(r.Doubts, faultdetail.OmittedLines)
}

// missesLikeliest reports whether the only fixes are for another candidate than the first, and its run is no evidence.
func missesLikeliest(r *reproduce.Reproduction) bool {
	undecided := len(r.Hypotheses) > 1 && len(r.Causes) > 0 && len(r.Causes[0].Faults) > 1
	if !undecided || len(r.Current) != 1 || r.Current[0].Fault == r.Causes[0].Faults[0] {
		return false
	}
	// Restarts can imitate any series of evictions. The run of a slow handler fits only with the right library.
	return r.Verdict != reproduce.Reproduced || r.Current[0].Fault == incident.FaultRestart && mayBeHandler(r)
}

// rejectsOnGuesses reports whether every fix fails, but only in runs of an assumed library that differ from the log.
func rejectsOnGuesses(r *reproduce.Reproduction) bool {
	gains := func(f reproduce.Fix) bool { return f.Effect != reproduce.NoEffect && f.Effect != reproduce.Harmful }
	return r.Verdict == reproduce.PartlyReproduced && library(r) == "" && len(r.Fixes) > 0 && !slices.ContainsFunc(r.Fixes, gains)
}

// lacksSlowWork reports whether slow processing comes first in the log, but did nothing in the run that a fix could act on.
func lacksSlowWork(r *reproduce.Reproduction) bool {
	return slowComesFirst(r) && len(r.Fixes) == 0 && len(r.Current) > 0 && r.Verdict != reproduce.Reproduced
}
