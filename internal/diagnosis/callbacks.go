package diagnosis

import (
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
)

// Only a member's own log tells a slow rebalance callback from a slow batch. Smaller batches do not shorten a callback, so
// an answer names both wherever the broker's log allows both.

const slowCallback, anyCallback = "slow revoke callback", "slow rebalance callback"

// MayBeRevoking reports whether a member that a rebalance waited for can have been in its revoke callback.
func MayBeRevoking(g *incident.Group, f *incident.Fault) bool {
	if f.Callback || !slices.Contains(slices.Concat(f.Kinds, f.Also), incident.FaultSlow) {
		return false
	}
	if f.UsesConsumerProtocol() {
		return f.Kinds[0] == incident.FaultSlow && (f.Library == logs.NoLibrary || len(g.Clients) == 0)
	}
	missedPhase := f.Symptom == incident.SymptomNotRejoined && f.Detail == incident.NoDetail || f.Symptom == incident.SymptomReplaced && f.For > 0
	return missedPhase && len(g.Clients) == 0
}

// TimesOutAfterAssignment reports whether the first poll timeout, and most others, came one usual poll interval after an assignment.
// Those members never finished the poll that runs the callbacks, or the batch that follows it.
func TimesOutAfterAssignment(g *incident.Group) bool {
	all := slices.DeleteFunc(slices.Clone(g.Faults), func(f incident.Fault) bool {
		return !timedOut(&f) || f.Since == logs.NoTime || f.At == logs.NoTime
	})
	if len(all) == 0 || len(g.Clients) > 0 || g.Consumer {
		return false
	}
	interval := all[0].At.Sub(all[0].Since).Truncate(time.Second)
	follows := func(f incident.Fault) bool {
		late := f.At.Sub(f.Since) - interval
		return late >= 0 && late < time.Second
	}
	same := slices.DeleteFunc(slices.Clone(all), func(f incident.Fault) bool { return !follows(f) })
	recurs := slices.ContainsFunc(same, func(f incident.Fault) bool { return f.Since.Sub(all[0].Since) >= interval })
	return slices.Contains(answer.RoundTimeouts, interval) && recurs && 2*len(same) > len(all)
}

func timedOut(f *incident.Fault) bool {
	return f.Symptom == incident.SymptomPollTimeout || LeftAtPollTimeout(*f)
}

// offerCallback adds the callback that can stand behind slow processing to the candidates, if there is one.
func (d *diagnoser) offerCallback(e *finding.Explanation, f *incident.Fault, blocking bool) {
	const check = "a thread dump or the client log shows it running"
	// Under the consumer protocol, the log does not show when a member learned its assignment.
	recursUntimed := d.Consumer && len(d.Clients) == 0 && len(d.faultsThat(timedOut)) > 2
	if blocking && MayBeRevoking(d.Group, f) {
		offer(e, slowCallback, check, d.client.fixes(answer.ShortenCallback))
	} else if timedOut(f) && (recursUntimed || TimesOutAfterAssignment(d.Group)) {
		offer(e, anyCallback, check, d.client.fixes(answer.ShortenCallback))
	}
}

// noteCallback replaces the advice for a blocked call if the poll timeouts follow the assignments, which a hang does not.
func (d *diagnoser) noteCallback(e *finding.Explanation) {
	if !TimesOutAfterAssignment(d.Group) || len(e.Candidates) > 0 {
		return
	}
	e.Cause += " The timeouts follow the assignments, so the first batch or a rebalance callback is slow."
	fix := d.client.fixes(answer.ShortenCallback)[0]
	fix.Change += ", if a thread dump shows one running"
	e.Fixes = slices.DeleteFunc(e.Fixes, func(f answer.Fix) bool { return f.ID == answer.RemoveStall })
	e.Fixes = slices.Insert(e.Fixes, min(1, len(e.Fixes)), fix)
}
