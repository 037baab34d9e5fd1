package conclusion

import (
	"slices"
	"strings"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/diagnosis"
	"simulate/internal/faultdetail"
	"simulate/reproduce"
)

// repairs remove the faults that a setting can only tolerate.
var repairs = map[incident.FaultKind]answer.FixID{
	incident.FaultPause: answer.RemovePause, incident.FaultNetwork: answer.RepairNetwork,
	incident.FaultSlow: answer.ShortenBatches, incident.FaultCrash: answer.FindCrash,
	incident.FaultRestart: answer.FindCrash, incident.FaultCoordinator: answer.CheckBrokers,
}

// cures has the causes that need a change to the application, whatever the tested settings gain.
var cures = map[incident.FaultDetail]struct {
	fix          answer.FixID
	whyNoSetting string
}{
	faultdetail.Blocked:         {answer.RepairService, "A longer timeout can avoid the eviction, but not the wait for that service."},
	faultdetail.OnAssign:        {answer.ShortenCallback, "No setting shortens the callback."},
	faultdetail.SlowShutdown:    {answer.FinishListener, "Spring closes the consumer already, but only after the listener returns."},
	faultdetail.BackOff:         {answer.ShortBackOff, "Your back-off can cause these timeouts, so the table holds only if no record failed."},
	faultdetail.AfterAssignment: {answer.ShortenCallback, "The table holds only if the first batch is slow instead."},
	faultdetail.SharedStall: {answer.RemoveStall,
		"Take a thread dump: the table holds only if the consumers were busy with long batches, not blocked."},
}

// repair returns what removes a fault as part of a sentence, or "".
func repair(r *reproduce.Reproduction, fault incident.FaultKind) string {
	if cure := cures[firstDetail(r)]; cure.fix != "" && untestedCure(r, fault) {
		return answer.Clause(clientOf(r), cure.fix)
	}
	id, known := repairs[fault]
	filtered := hasDetail(r, faultdetail.Filtered)
	if fault == incident.FaultDeployment && (hasDetail(r, incident.DetailRenamed) || filtered && r.Assumed == fault) {
		id, known = answer.StableInstance, true
	}
	if fault == incident.FaultDeployment && firstDetail(r) == incident.DetailRetired {
		id, known = answer.RemoveMember, true
	}
	if fault == incident.FaultDeployment && !known && mayBeCrashLoop(r) { // a deployment stops each member once
		id, known = answer.FindRestarts, true
	}
	if fault == incident.FaultDeployment && !known && outlastsSessions(r) {
		id, known = answer.RestartSooner, true
	}
	if fault == incident.FaultCoordinator && hasDetail(r, faultdetail.SlowLoad) {
		id = answer.CompactOffsets
	}
	if fault == incident.FaultDuplicate && len(r.Hypotheses) > 1 { // otherwise the tested fix says it
		id, known = answer.UniqueInstance, true
	}
	if work, isWork := diagnosis.SlowWork[firstDetail(r)]; fault == incident.FaultSlow && isWork {
		if id = work.Fix; id == answer.ShortenHandler && library(r) == "aiokafka" {
			return answer.Clause(clientOf(r), answer.ShortenBatches) // its heartbeats need the event loop
		}
	}
	// Some clients send no LeaveGroup even when they close, so their restart is no sign of a crash unless it keeps repeating.
	staysOnClose := tested(r, answer.LeaveOnClose) && firstDetail(r) != faultdetail.Loop
	exitsAsPlanned := hasDetail(r, incident.DetailStays) || hasDetail(r, faultdetail.Scheduled) || filtered && r.Assumed == fault
	unexplainedExit := !exitsAsPlanned && !r.ClientView && firstCauseDecided(r) && headlineFault(r) == fault
	if fault == incident.FaultRestart && staysOnClose && unexplainedExit {
		return "unless the restart was planned, " + answer.Clause(clientOf(r), id)
	}
	if !known || fault == incident.FaultRestart && staysOnClose {
		return ""
	}
	loopComesFirst := firstDetail(r) == faultdetail.Loop || firstDetail(r) == faultdetail.BusyLoop
	if fault == incident.FaultRestart && exitsAsPlanned && !loopComesFirst {
		id = answer.CloseOnExit
	}
	if fault == incident.FaultRestart && firstDetail(r) == faultdetail.ClosedLate {
		id = answer.RaiseGrace
	}
	if id == answer.CloseOnExit && closesTooSlowly(r) {
		return answer.Clause(clientOf(r), answer.ShortenCallback) + ": close() waits for the revoke callback. Also " +
			answer.Clause(clientOf(r), id)
	}
	if ratedAs(r, id, reproduce.Harmful) {
		return ""
	}
	text := answer.Clause(clientOf(r), id)
	if id == answer.CheckBrokers && hasDetail(r, faultdetail.LongMove) {
		text += ". If there are none, " + answer.Clause(clientOf(r), answer.CompactOffsets)
	}
	if id == answer.RemoveStall && mayBeCallback(r) {
		text = "find what blocks the poll loop or a revoke callback, and put a timeout on it"
	} else if id == answer.ShortenBatches && (hasDetail(r, faultdetail.Hung) || setting(r, "for", "assumed") != "") {
		text = answer.Clause(clientOf(r), answer.RemoveStall)
	} else if id == answer.ShortenBatches && hasDetail(r, incident.DetailTopicChange) {
		text += " and " + answer.Clause(clientOf(r), answer.ShortenCallback) + " if no topic was deleted"
	} else if id == answer.ShortenBatches && tested(r, answer.ShortenCallback) {
		text += ", and " + answer.Clause(clientOf(r), answer.ShortenCallback)
	} else if id == answer.ShortenBatches && r.Batch == 0 { // logs cannot tell one long batch from a blocked call
		text += ", and put a timeout on calls that can block"
	} else if id == answer.ShortenBatches && library(r) == "" && !tested(r, answer.FewerRecords) { // the assumed library has no such limit
		text = answer.Clause(clientOf(r), answer.FewerRecords) + " or " + text
	} else if id == answer.RemovePause && mayBeHandler(r) {
		text = strings.Replace(text, " (", " or the handler (", 1) // a short report ends before the parenthesis
	}
	return text
}

// untestedCure reports whether the logs prove a fault, but no fix was tested for it, as in a group of one.
func untestedCure(r *reproduce.Reproduction, fault incident.FaultKind) bool {
	return len(r.Fixes) == 0 && firstCauseDecided(r) && headlineFault(r) == fault
}

// closesTooSlowly reports whether a slow revoke callback keeps close() from helping.
func closesTooSlowly(r *reproduce.Reproduction) bool {
	futile := ratedAs(r, answer.CloseOnExit, reproduce.Harmful) || ratedAs(r, answer.CloseOnExit, reproduce.NoEffect)
	return futile && setting(r, "on-revoke", "assumed") != ""
}

// sizeRepair returns what to do if the first cause is a change in the group's size, or "". No simulated fix acts on that.
func sizeRepair(r *reproduce.Reproduction) string {
	stabilize := answer.Clause(clientOf(r), answer.Stabilize) + diagnosis.InBothDirections
	switch {
	case firstDetail(r) == incident.DetailAutoscaled && hasDetail(r, faultdetail.AfterAssignment):
		return answer.Clause(clientOf(r), answer.ShortenCallback) + ". If it is an autoscaler, also " + stabilize
	case firstDetail(r) == incident.DetailAutoscaled:
		return "if it is an autoscaler, " + stabilize + ". Time the rebalance callbacks too: logs do not show their cost"
	case hasDetail(r, faultdetail.FullStop) && !slices.ContainsFunc(r.Causes, mayBeSlow):
		return answer.Clause(clientOf(r), answer.CheckRestarts) + ". Otherwise, " + answer.Clause(clientOf(r), answer.StaggerRollout)
	case hasDetail(r, faultdetail.FullStop), hasDetail(r, incident.DetailNotReplaced) && slices.ContainsFunc(r.Causes, mayBeSlow):
		return "if that is not intended, search the consumers' logs for poll timeouts, startup errors and INCONSISTENT_GROUP_PROTOCOL"
	case hasDetail(r, incident.DetailNotReplaced):
		return "if that is not intended, search the logs of the new consumers for startup errors and INCONSISTENT_GROUP_PROTOCOL"
	}
	return ""
}

// triggerRepair returns what removes the trigger of frequent rebalances, or "". The tested fixes only make each one cheaper.
func triggerRepair(r *reproduce.Reproduction) string {
	switch firstDetail(r) {
	case faultdetail.Requested:
		return answer.Clause(clientOf(r), answer.StopForcing)
	case faultdetail.WarmUp:
		return answer.Clause(clientOf(r), answer.AwaitWarmUp)
	case faultdetail.Metadata:
		if library(r) == "connect" {
			return "if no connector changed, " + answer.Clause(clientOf(r), answer.SeparateConnect)
		}
		text := "if topics changed, " + answer.Clause(clientOf(r), answer.StableTopics)
		if r.Protocol == reproduce.Classic && (library(r) == "" || library(r) == "kafka-python") {
			text += ". With kafka-python 3, " + answer.Clause(clientOf(r), answer.AwaitJoin)
		}
		return text
	case faultdetail.Recreated:
		return answer.Clause(clientOf(r), answer.PauseInsteadOfStop)
	case faultdetail.Visitor:
		return "if it is another application, " + answer.Clause(clientOf(r), answer.SeparateGroups)
	case faultdetail.Restarting:
		return "if they are restarts, " + answer.Clause(clientOf(r), answer.FindRestarts)
	case faultdetail.Joins:
		return "if consumers were added, " + answer.Clause(clientOf(r), answer.ScaleInSteps)
	}
	return ""
}
