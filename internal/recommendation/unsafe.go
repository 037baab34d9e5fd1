package recommendation

import (
	"slices"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/safety"
)

// otherFaultFirst is the reason for evictions that remain only while the scenario has several faults.
const otherFaultFirst = "Fix the cause, then tune again."

// unsafe names the faults that evict healthy members with every tested setting, and says why. It returns "" if there is none.
// migrates says that KIP-848 did better, so the statement holds only for the classic protocol.
func unsafe(a *safety.Assessment, migrates bool) string {
	if len(a.Incurable) == 0 || a.AwaitsUndo() {
		return ""
	}
	settings, harm := "tested setting", "healthy evictions"
	if migrates {
		settings += " of the classic protocol"
	}
	why, rejected := whyIncurable(a)
	if rejected {
		settings = "acceptable timeout"
	}
	if a.Fatal != "" {
		harm = "fatal errors (" + a.Fatal + ")"
		if a.Cause != nil && a.Cause.Advises(answer.CommonAssignor) { // that is a setting too
			settings = "timeout"
		}
	}
	faults := slices.Clone(a.Incurable)
	for i := range faults {
		if slices.Contains(a.Rare, faults[i]) {
			faults[i] += " (rarely)"
		} else if slices.Contains(a.Chosen.FailsFloor, faults[i]) { // the scenario may have no such fault
			faults[i] += " (safety floor)"
		}
	}
	return strings.TrimSpace("No " + settings + " prevents " + harm + " in " + strings.Join(faults, ", or in ") + ". " + why)
}

// whyIncurable returns a sentence or "". It also reports whether a timeout would prevent the evictions at too high a cost.
func whyIncurable(a *safety.Assessment) (why string, rejected bool) {
	switch {
	case len(a.Incurable) == 0, a.Fatal != "":
	case a.Costly && a.Cause != nil && a.Cause.Problem() == string(answer.CrashLoop):
		return "A longer timeout would prolong each crash, so end the crash loop and tune again.", true
	case a.Costly && a.AwaitsBrokers():
		return "A longer timeout avoids many of them, but does not repair the brokers' writes.", true
	case a.Costly && a.Cause != nil && a.Cause.Advises(answer.RepairService):
		return "A longer timeout avoids them, but only waits for the service that is down.", true
	case a.Costly:
		longer := "A longer"
		if a.Applies(answer.RaiseSession) || a.Applies(answer.RaisePoll) {
			longer = "A still longer"
		}
		return longer + " timeout was rejected, because it prolongs the scenario's outages.", true
	case a.PartlyCurable:
		return "A longer timeout prevents some of them, but adds downtime in the scenario.", false
	case a.Cause != nil && !slices.ContainsFunc(a.Incurable, func(name string) bool { return !slices.Contains(a.Conflicting, name) }):
		return "The settings that would do so are unsafe in another test. " + otherFaultFirst, true
	case safety.OfBrokers(a.Incurable):
		return "The client gives up its member ID, or does not reach the new coordinator in time.", false
	case a.GivesUpID:
		return "The client gives up its member ID when it cannot reconnect, whatever the session timeout.", false
	case a.AboveLimit > 0:
		return "The brokers refuse a session timeout that outlasts the fault.", false
	case a.Capped:
		return "A session timeout that outlasts the fault would delay every failover.", true
	case a.Cause != nil && a.Cause.Besides != "":
		return otherFaultFirst, false
	}
	return "", false
}

// awaitsCause reports whether the search has to be repeated without the scenario's cause.
func awaitsCause(a *safety.Assessment) bool {
	why, _ := whyIncurable(a)
	return why == otherFaultFirst
}
