package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
	"simulate/internal/stable"
)

// noteRebalanceWork adds the rebalance's own work as a candidate for a member that fell silent in it and returned. A leader
// sends no heartbeats while it assigns, and kafka-python none in its revoke callback.
func (c *classifier) noteRebalanceWork(all []Fault, rebalances []round, assignmentsLogged bool) {
	for i := range all {
		f := &all[i]
		if owed := missedAssignment(f, all, rebalances); assignmentsLogged && owed >= longSync {
			f.Detail, f.Also, f.Evidence = faultdetail.Assigning, nil, ""
			f.For = owed + elapsed(f.At, f.Until)
			f.conclude("The group waited "+roughly(owed)+" for its leader's assignment. The next rebalance then waited "+
				roughly(elapsed(f.At, f.Until))+" for a member, probably that leader.", FaultSlow, FaultPause, FaultNetwork)
		}
		mayHaveSurvived := f.Successor != "" && slices.Contains(f.Kinds, FaultPause) && len(f.Kinds) > 1
		if f.Symptom != SymptomExpired || f.Detail != NoDetail || !mayHaveSurvived || slices.Contains(f.Kinds, FaultSlow) {
			continue
		}
		switch {
		case assignmentsLogged && owedAssignment(f, rebalances):
			kinds := []FaultKind{FaultSlow, FaultPause, FaultNetwork}
			f.Also = slices.DeleteFunc(f.Also, func(k FaultKind) bool { return k == FaultSlow })
			if slices.Contains(f.Kinds, FaultRestart) { // a pause has the effect of a slow assignor, so it needs no run of its own
				kinds, f.Also = []FaultKind{FaultSlow, FaultNetwork, FaultRestart}, []FaultKind{FaultPause}
			}
			f.Detail, f.Handler = faultdetail.Assigning, false
			rest := strings.TrimPrefix(f.Evidence, f.evictedBy())
			f.Evidence = f.evictedBy()
			f.conclude("The group had been waiting for its leader's assignment."+rest, kinds...)
		case f.blocked >= slowJoin && c.mayBeKafkaPython(f) && !slices.Contains(f.Also, FaultSlow):
			f.Detail, f.Also = faultdetail.Revoking, append(f.Also, FaultSlow)
		}
	}
}

// longSync is a wait for the assignment that is too long to be chance beside the next slow rebalance.
const longSync = 20 * time.Second

// missedAssignment returns how long the group had waited in vain for an assignment when a long join phase began.
// It returns 0 for other faults, and if a member was removed meanwhile: that may have been the leader.
func missedAssignment(f *Fault, all []Fault, rebalances []round) time.Duration {
	if !f.unnamedWait() || slices.Contains(f.Kinds, FaultCrash) {
		return 0
	}
	i := slices.IndexFunc(rebalances, func(r round) bool {
		return r.Until == f.At && r.Prepared != logs.NoTime && r.Assigned == logs.NoTime
	})
	if i < 0 {
		return 0
	}
	owedSince := rebalances[i].Prepared
	removedMeanwhile := func(o Fault) bool { return o.Member != "" && o.At >= owedSince && o.At <= f.Until }
	if slices.ContainsFunc(all, removedMeanwhile) {
		return 0
	}
	return elapsed(owedSince, f.At)
}

// owedAssignment reports whether a member led the last generation before its eviction, and the group waited in vain for the
// assignment. A log that begins late does not name the leader, but only a silent leader causes such a wait.
func owedAssignment(f *Fault, rebalances []round) (owed bool) {
	leads := true
	for i := range rebalances {
		r := &rebalances[i]
		if r.Prepared == logs.NoTime || elapsed(r.Prepared, f.At) < prompt {
			continue
		}
		if r.Leader != "" {
			leads = r.Leader == f.Member
		}
		waited := elapsed(r.Prepared, r.Until) >= slowJoin && elapsed(r.Until, f.At) < kafka.DefaultSession
		// A join can end that wait early. The leader's session then still dates from the end of the join phase.
		const roundSession = 15 * time.Second
		neverSynced := (elapsed(r.Prepared, f.At)+simultaneous/2)%roundSession < simultaneous
		owed = r.Assigned == logs.NoTime && (waited || neverSynced)
	}
	return owed && leads
}

// noteWorkAfterAssignment explains join phases that end the same time after the previous assignment, however late they begin.
// A long heartbeat interval and steadily long batches do that too, but they also delay the rebalances that begin later.
func noteWorkAfterAssignment(all []Fault, rebalances []round) {
	var waits []*Fault
	for i := range all {
		if f := &all[i]; f.unnamedWait() && f.Since != logs.NoTime && !slices.Contains(f.Kinds, FaultCrash) {
			waits = append(waits, f)
		}
	}
	if len(waits) < leastLoop {
		return
	}
	busy := func(f *Fault) time.Duration { return elapsed(f.Since, f.Until) }
	stable.Sort(waits, func(a, b *Fault) int { return cmp.Compare(busy(a), busy(b)) })
	work, total := busy(waits[len(waits)/2]), len(waits)
	tolerance := max(prompt, work/20)
	waits = slices.DeleteFunc(waits, func(f *Fault) bool { return (busy(f) - work).Abs() > tolerance })
	shortest, longest := work, time.Duration(0)
	for _, f := range waits {
		shortest, longest = min(shortest, elapsed(f.At, f.Until)), max(longest, elapsed(f.At, f.Until))
	}
	mostAgree := len(waits) >= leastLoop && 4*len(waits) >= 3*total
	if !mostAgree || quickAfter(rebalances, work) < leastLoop {
		return
	}
	// Events at fixed intervals also end equally long after each other, but then the waits are equally long too.
	if scatter := busy(waits[len(waits)-1]) - busy(waits[0]); longest-shortest < 2*scatter+time.Second/2 {
		return
	}
	for _, f := range waits {
		f.Detail, f.Also, f.Evidence = faultdetail.AfterAssignment, nil, ""
		f.conclude("Members were busy for up to "+roughly(work)+" after each assignment, and rebalances in that time waited for them.", FaultSlow)
	}
}

// quickAfter counts the short join phases that began more than some time after the previous one had ended.
func quickAfter(rebalances []round, calm time.Duration) (n int) {
	for i := 1; i < len(rebalances); i++ {
		previous, r := &rebalances[i-1], &rebalances[i]
		if took, ok := r.Join(); ok && took <= LateJoin && previous.Prepared != logs.NoTime && elapsed(previous.Prepared, r.At) > calm {
			n++
		}
	}
	return n
}
