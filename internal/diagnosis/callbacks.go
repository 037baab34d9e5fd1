package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/internal/rounded"
)

// Only a member's own log tells a slow rebalance callback from a slow batch. Smaller batches do not shorten a callback, so
// an answer names both wherever the broker's log allows both.

const slowCallback, anyCallback = "slow revoke callback", "slow rebalance callback"

const callbackCheck = "a thread dump or the client log shows it running"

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
	if len(all) == 0 || g.UsedConsumerProtocol() {
		return false
	}
	if len(g.Clients) > 0 { // a listed poll interval needs no repetition
		return !slices.ContainsFunc(all, func(f incident.Fault) bool { return (f.At.Sub(f.Since) - f.Timeout).Abs() >= time.Second/2 })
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

// SeveralRejoinLate reports whether the logs of several Java members show a late rejoin. Their batches are then probably long
// all the time, and a cooperative assignor can keep such a group from ever finishing a rebalance.
func SeveralRejoinLate(g *incident.Group) bool {
	late := func(j incident.ClientJoin) bool {
		return j.Told != logs.NoTime && j.Sent != logs.NoTime && j.Sent.Sub(j.Told) >= NoticeableWait
	}
	rejoinsLate := func(c *incident.Client) bool { return c.Library == logs.Java && slices.ContainsFunc(c.Joins, late) }
	return count(g.Clients, rejoinsLate) > 1
}

func inLongBatches(f *incident.Fault) bool { return f.Detail == faultdetail.Batches }

func (d *diagnoser) busyAfterAssignment() *incident.Fault {
	return d.worst(func(f *incident.Fault) bool { return f.Detail == faultdetail.AfterAssignment })
}

// noteBusy puts the work that follows each assignment first among the explanations for frequent rebalances.
func (d *diagnoser) noteBusy(e *finding.Explanation, busy *incident.Fault) {
	e.Cause += " " + busy.Evidence
	offerFirst(e, busy.Detail.Title(incident.FaultSlow), "duration of the callback", d.client.fixes(answer.ShortenCallback))
}

func timedOut(f *incident.Fault) bool {
	return f.Symptom == incident.SymptomPollTimeout || LeftAtPollTimeout(*f)
}

// offerCallback adds the callback that can stand behind slow processing to the candidates, if there is one.
func (d *diagnoser) offerCallback(e *finding.Explanation, f *incident.Fault, blocking bool) {
	// Under the consumer protocol, the log does not show when a member learned its assignment.
	recursUntimed := d.Consumer && len(d.Clients) == 0 && count(d.Faults, timedOut) > 2
	if rank := d.rank(f); f.Detail == faultdetail.Assigning && rank > 0 && len(d.faults[rank-1]) > 1 && d.client.Records != "" {
		offer(e, "long batches", "cooperative Java only: batches take over 30s", d.client.fixes(answer.FewerRecords))
	} else if blocking && MayBeRevoking(d.Group, f) {
		offer(e, slowCallback, callbackCheck, d.client.fixes(answer.ShortenCallback))
	} else if timedOut(f) && (recursUntimed || TimesOutAfterAssignment(d.Group)) {
		offer(e, anyCallback, callbackCheck, d.client.fixes(answer.ShortenCallback))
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

// lateHandover names the finding about the second round of a cooperative rebalance.
const lateHandover = "late-handover"

// lateSecondRound returns the second round that began the latest after its first, beyond the stuck threshold, or nil. The group
// is Stable meanwhile, but the partitions that move wait for their new owners.
func (d *diagnoser) lateSecondRound() (late *incident.Rebalance, wait time.Duration) {
	for i := 1; i < len(d.Rebalances) && !d.ClientView; i++ {
		previous, r := &d.Rebalances[i-1], &d.Rebalances[i]
		assigned := previous.Assigned
		if mayOmitAssignments(d.Group) {
			assigned = previous.Prepared
		}
		follows := assigned != logs.NoTime && r.From == incident.Stable && r.Old == previous.Generation
		if secondRound(*r) && follows && r.At.Sub(assigned) > max(wait, d.stuckAfter) {
			late, wait = r, r.At.Sub(assigned)
		}
	}
	return late, wait
}

func (d *diagnoser) slowHandover() findings {
	late, wait := d.lateSecondRound()
	if late == nil {
		return nil
	}
	e := finding.Explanation{Name: lateHandover, Title: "slow revocation", Lines: late.Lines}
	e.Cause = cmp.Or(incident.ClientOf(late.Member), "A member") + " took " + rounded.Duration(wait) +
		" to give up partitions after a cooperative rebalance. Their new owners waited, although the group was Stable."
	offer(&e, slowCallback, callbackCheck, d.client.fixes(answer.ShortenCallback))
	offer(&e, "long batch", "batch duration", d.client.fixes(answer.FewerRecords, answer.ShortenBatches))
	offer(&e, incident.FaultPause.Title(), incident.FaultPause.Check(), d.client.fixes(answer.RemovePause))
	return foundAt(late.At.Add(-wait), finding.Slow, "took "+rounded.Duration(wait)+" to hand over partitions", e)
}
