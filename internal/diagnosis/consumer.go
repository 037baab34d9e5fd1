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
	"simulate/internal/kafka"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// The rules in this file are about groups of the consumer protocol (KIP-848).

// reconcilingClients reports whether only members' logs are there. They reconcile one by one, so their lines do not add
// up to rebalances.
func (d *diagnoser) reconcilingClients() bool { return d.ClientView && d.Reconciliation.Clients }

// upgradeObstacles are the refusals that no migration policy lifts. They are reported as errors.
var upgradeObstacles = []string{kafka.UpgradeCustomAssignor, kafka.UpgradeTooLarge, kafka.UpgradeUnreadable}

func (d *diagnoser) upgradeRefused() findings {
	if lines := d.Reconciliation.Refused; lines != nil && !slices.ContainsFunc(upgradeObstacles, d.logged) {
		return found(finding.CannotJoin, rejected, d.client.explainError(logs.UpgradeRefused, lines))
	}
	return nil
}

// stayedRefused reports whether a fault is the expiry of a static member whose refused replacement never joined.
func stayedRefused(f incident.Fault) bool {
	onlyRestart := slices.Equal(f.Kinds, kinds{incident.FaultRestart})
	return f.UsesConsumerProtocol() && f.Symptom == incident.SymptomExpired && onlyRestart && f.Successor == ""
}

func (d *diagnoser) instanceInUse(c *incident.Cause) finding.Explanation {
	static := d.client.Client
	static.Instance = cmp.Or(static.Instance, answer.ClientNamed("").Instance)
	e := finding.Explanation{Name: c.Kind.String(), Lines: c.Lines, Simulated: true}
	e.Cause = "Another member still had its group.instance.id, so the consumer got UNRELEASED_INSTANCE_ID."
	if !c.Refused && !d.ClientView {
		e.Cause = "Another member had taken over its group.instance.id, so the consumer got FENCED_INSTANCE_ID."
	}
	if d.Reconciliation.OwnerExpired {
		e.Name = incident.FaultRestart.String()
		exit := d.worst(func(f *incident.Fault) bool { return removal(f) && exited(f.Kinds[0]) })
		e.Rank = d.rank(exit)
		e.Cause += " The other member's session then expired, so its process had probably been killed."
		e.Fixes = answer.Describe(static, answer.FindCrash, answer.RetryUnreleased, answer.CloseOnExit)
		if exit != nil && !d.joinedAfter(exit.At) || slices.ContainsFunc(d.Faults, stayedRefused) {
			e.Cause += " That instance ID did not rejoin in this log, so the refused consumer may still be down."
			e.Fixes = append(answer.Describe(static, answer.RestartConsumer), e.Fixes...)
		}
	} else {
		offer(&e, "restart after a crash", "the old member's session expires", answer.Describe(static, answer.RetryUnreleased))
		offer(&e, incident.FaultDuplicate.Title(), "both processes keep running", answer.Describe(static, answer.UniqueInstance))
		if f := d.fault(incident.SymptomFenced); f != nil && len(f.Kinds) == 1 && !d.ClientView {
			e.Cause += " The log shows no expiry of the other member's session, so it was probably still running."
			slices.Reverse(e.Candidates)
		}
	}
	return e
}

func (d *diagnoser) stuckRevocation() findings {
	if d.Reconciliation.Slowest.For() > d.stuckAfter {
		return d.revocation(finding.Stuck)
	}
	return nil
}

// slowRevocation finds a revocation that is longer than a few short polls, unless it is reported as an eviction.
func (d *diagnoser) slowRevocation() findings {
	switch r := &d.Reconciliation.Slowest; {
	case r.For() < incident.SlowRevocation:
		return d.slowAssignment()
	case r.EndedBy == trace.NotRejoinedInTime && d.lostMembers() > 0:
		return nil
	}
	return d.revocation(finding.Slow)
}

// slowAssignment finds a slow revocation in the member's own log, which is all there is without the coordinator's DEBUG log.
func (d *diagnoser) slowAssignment() findings {
	var worst *incident.Fault
	var longest time.Duration
	for i := range d.Faults {
		f := &d.Faults[i]
		ownID := f.Member != "" && incident.ClientOf(f.Member) == string(f.Member) // as only the consumer protocol has
		applying := ownID && d.Reconciliation.Clients || f.Detail == faultdetail.OnAssign
		if took := f.Until.Sub(f.At); f.Symptom == incident.SymptomLateJoin && f.Until != logs.NoTime && applying && took > longest {
			worst, longest = f, took
		}
	}
	if worst == nil {
		return nil
	}
	verdict := finding.Slow
	if longest > d.stuckAfter {
		verdict = finding.Stuck
	}
	return foundAt(worst.At, verdict, "waited "+rounded.Duration(longest)+" for a member to apply its assignment", d.fromFault(worst, true))
}

func (d *diagnoser) revocation(v finding.Verdict) findings {
	r := &d.Reconciliation.Slowest
	f := incident.Fault{
		Symptom: incident.SymptomLateJoin, Kinds: kinds{incident.FaultSlow, incident.FaultPause, incident.FaultNetwork}, Lines: r.Lines,
		Evidence: " kept partitions that it was told to revoke, so their new owners had to wait.",
	}
	switch r.EndedBy {
	case trace.NoReason:
		f.Evidence += " The log does not show the end of the wait."
	case trace.Left:
		f.Evidence += " It then left the group."
	case trace.SessionExpired:
		f.Evidence += " Its session then expired."
	case trace.NotRejoinedInTime:
		f.Evidence += " Its rebalance timeout then expired."
	}
	who := "Member " + string(r.Member)
	own := first(d.Faults, func(o *incident.Fault) bool { return o.Member == r.Member && o.At >= r.Since })
	if own != nil {
		f.Kinds, f.Callback, f.Detail, f.Protocol, f.Library = own.Kinds, own.Callback, own.Detail, own.Protocol, own.Library
		if own.Client != "" && own.Client != string(r.Member) {
			who = own.Client
		}
		if own.Detail == incident.DetailCommit || own.Detail == faultdetail.Batches {
			f, who = *own, ""
		}
	}
	f.Evidence = who + f.Evidence
	e := d.fromFault(&f, true)
	e.Rank = d.rank(own)
	return foundAt(r.Since, v, "waited "+rounded.Duration(r.For())+" in Reconciling for one member", e)
}

// returned finds a poll timeout in a broker log, where a leave has no reason under this protocol.
func (d *diagnoser) returned() findings {
	lines, f := d.Reconciliation.Returned, d.fault(incident.SymptomPollTimeout)
	if f != nil && lines == nil && f.Member != "" && f.Successor == f.Member { // the history lists only dynamic members
		lines = f.Lines
	}
	if lines == nil || f == nil {
		return nil
	}
	e := d.fromCause(&incident.Cause{Kind: incident.PollTimeouts, Lines: lines}, false)
	e.Cause = "A member left and rejoined with the same ID, so it was not restarted. It exceeded max.poll.interval.ms, or the application unsubscribed."
	if e.Rank = d.rank(f); len(f.Also) > 0 {
		e.Candidates, e.Fixes = nil, nil
		offer(&e, incident.FaultSlow.Title(), incident.FaultSlow.Check(), d.fixesFor(f, incident.FaultSlow, false))
		offer(&e, incident.DetailUnsubscribed.Title(incident.FaultDeployment), "no poll timeout in the client log", d.client.fixes(answer.SubscribeOnce))
	}
	d.noteSharedStall(&e, f)
	summary := "lost a member that stopped polling or unsubscribed"
	if n := len(d.faults[e.Rank-1]); n > 1 {
		summary += ", " + metrics.Times(n)
	}
	return foundAt(f.At, finding.PollTimeout, summary, e)
}
