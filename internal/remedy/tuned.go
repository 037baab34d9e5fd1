package remedy

import (
	"cmp"
	"math"
	"slices"

	"simulate/internal/answer"
	"simulate/sim/assignors"
	"simulate/sim/scenario"
)

// tunedFix is a fix that tune can make, and whether a change of configuration makes it.
type tunedFix struct {
	id   answer.FixID
	made bool
}

func tunedFixes(from, to *scenario.Fleet) []tunedFix {
	was, will := &from.Plan.Config, &to.Plan.Config
	return []tunedFix{
		{answer.RaiseSession, will.SessionTimeout > was.SessionTimeout},
		{answer.LowerSession, will.SessionTimeout < was.SessionTimeout},
		{answer.RaisePoll, to.Plan.RebalanceTimeout() > from.Plan.RebalanceTimeout()},
		{answer.LowerPoll, to.Plan.RebalanceTimeout() < from.Plan.RebalanceTimeout()},
		{answer.LowerHeartbeat, will.HeartbeatInterval < was.HeartbeatInterval},
		{answer.LowerRequest, will.RequestTimeout < was.RequestTimeout},
		{answer.RaiseRetries, will.Retries > was.Retries},
		{answer.FewerRecords, cmp.Or(will.MaxPollRecords, math.MaxInt) < cmp.Or(was.MaxPollRecords, math.MaxInt)},
		{answer.Cooperative, assignors.Cooperative(will.Assignors) && !assignors.Cooperative(was.Assignors)},
		{answer.Static, to.Static && !from.Static},
		{answer.LeaveOnClose, LeaveKey(from) != "" && LeaveKey(to) == ""},
		{answer.Dynamic, from.Static && !to.Static},
	}
}

// IsTuned reports whether tune tests a fix itself. It raises the retries only if that ends evictions, so other gains are untested.
func IsTuned(fix answer.Fix) bool {
	blank := new(scenario.Fleet)
	return fix.ID != answer.RaiseRetries && slices.ContainsFunc(tunedFixes(blank, blank), func(t tunedFix) bool { return t.id == fix.ID })
}

// Applied returns the fixes of the catalogue that take a fleet from one configuration to another.
func Applied(from, to *scenario.Fleet) (fixes []answer.Fix) {
	client := namesOf(to)
	for _, t := range tunedFixes(from, to) {
		if t.made {
			fixes = append(fixes, answer.Describe(client, t.id)...)
		}
	}
	return fixes
}
