package incident

import (
	"slices"

	"simulate/incident/logs"
	"simulate/sim/wire"
)

// noteRetired marks the evictions of static members whose instance ID never returns. If they were shut down, a longer
// session timeout only keeps their partitions idle for longer.
func noteRetired(all []Fault, classic []clue, changes []change) {
	joined := firstJoins(classic, changes)
	if len(joined) == 0 {
		return
	}
	for i := range all {
		f := &all[i]
		if f.Symptom != SymptomExpired || f.Successor != "" || f.Detail != NoDetail {
			continue
		}
		// In a slow rolling restart, the log may end before the last member returns.
		if slices.ContainsFunc(all, func(o Fault) bool {
			_, static := joined[o.Client]
			return static && o.Symptom == SymptomExpired && o.Successor != "" && elapsed(o.At, f.At).Abs() < rolloutStep
		}) {
			continue
		}
		own, static := joined[f.Client]
		renamed := false
		for _, at := range joined {
			renamed = renamed || at != logs.NoTime && elapsed(at, f.At).Abs() < 2*usualGroupSession && (own == logs.NoTime || elapsed(own, at) > usualGroupSession)
		}
		// A classic static member shuts down without a trace in the broker's log.
		untraced := f.Protocol == wire.ClassicProtocol && f.Kinds[0] == FaultCrash && len(f.Kinds) > 2
		switch stopped := slices.Contains(f.Kinds, FaultDeployment); {
		case renamed && untraced:
			f.Detail, f.Handler, f.Also = DetailRenamed, false, []FaultKind{FaultPause, FaultNetwork}
			f.conclude("New instance IDs joined, and static members send no LeaveGroup.", FaultDeployment, FaultCrash)
		case renamed && stopped:
			f.Detail = DetailRenamed
			f.Evidence += " Its instance ID did not return, and new ones joined."
		case static && untraced:
			f.Detail, f.Also = DetailRetired, []FaultKind{FaultDeployment}
		case stopped:
			f.Detail = DetailRetired
			f.Evidence += " Its instance ID did not return in this log."
		}
	}
}

// noteReplacedBefore adds slow processing to the candidates for a static member that was replaced and soon
// expired for good. After a poll timeout, it rejoins with a new member ID if its session is still valid, and expires otherwise.
func noteReplacedBefore(all []Fault) {
	replaced := map[string]logs.Instant{}
	for i := range all {
		f := &all[i]
		at, before := replaced[f.Client]
		switch {
		case len(f.Kinds) < 2:
		case f.Symptom == SymptomReplaced:
			replaced[f.Client] = f.At
		case f.Symptom != SymptomExpired, f.Successor != "", slices.Contains(f.Kinds, FaultSlow):
		case before && elapsed(at, f.At) < 2*defaultPollInterval:
			f.Also = append(f.Also, FaultSlow)
		}
	}
}

// firstJoins returns when each instance ID joined, or NoTime if it was a member before the log.
func firstJoins(classic []clue, changes []change) map[string]logs.Instant {
	joined := map[string]logs.Instant{}
	note := func(e *clue, joins bool) {
		if _, known := joined[e.name]; !known && e.name != "" {
			if joined[e.name] = logs.NoTime; joins {
				joined[e.name] = e.at
			}
		}
	}
	for i := range classic {
		note(&classic[i], classic[i].kind == logs.MemberAdded)
	}
	for i := range changes {
		note(&changes[i].clue, changes[i].kind == logs.ConsumerJoined && changes[i].other == "")
	}
	return joined
}
