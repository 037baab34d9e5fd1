package incident

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// The rebalance timeout does not remove a static member, and the end of each join phase renews its session. One static member
// can therefore block many rebalances, even if it is dead. The rules in this file make one fault of those waits.

// noteAbsences merges the waits for a static member into the fault that names it, or else into one wait.
func (c *classifier) noteAbsences(all []Fault) []Fault {
	if hasStatic := slices.ContainsFunc(c.clues, func(e clue) bool { return e.name != "" }); !hasStatic {
		return all
	}
	merged := map[logs.Instant]bool{}
	for i := range slices.Backward(all) {
		f := &all[i]
		var waits []Fault
		switch {
		case f.Protocol != wire.ClassicProtocol, f.Detail != NoDetail && f.Detail != DetailRetired:
		case (f.evicted() || f.Symptom == SymptomReplaced) && c.wasMissing(f):
			waits = missedPhases(f, f.At.Add(-f.blocked), all)
			c.noteNamedAbsence(f, waits)
		case f.unnamedWait() && !merged[f.At]:
			waits = missedPhases(f, f.At, all)
			c.noteUnnamedAbsence(f, waits)
		}
		for _, wait := range waits {
			merged[wait.At] = true
		}
	}
	return slices.DeleteFunc(all, func(f Fault) bool { return f.unnamedWait() && merged[f.At] })
}

// wasMissing reports whether the way in which a membership ended shows that the member had not rejoined. Another one may
// just have restarted or crashed soon after a wait.
func (c *classifier) wasMissing(f *Fault) bool {
	const roundSession = 5 * time.Second
	switch {
	case f.blocked > LateJoin, f.Symptom == SymptomNotRejoined:
		return true
	case f.Symptom == SymptomExpired: // its session began with the end of the join phase
		return elapsed(f.Since, f.At)%roundSession < simultaneous/4
	}
	return slices.ContainsFunc(c.clues, func(e clue) bool {
		symptom, removed := e.removal()
		return removed && symptom == SymptomNotRejoined && e.member == f.Member
	})
}

func (f *Fault) unnamedWait() bool {
	return f.Symptom == SymptomLateJoin && f.Member == "" && f.Detail == NoDetail && f.Until != logs.NoTime
}

// missedPhases returns the consecutive join phases that a timeout ended just before a fault, the latest first. next is when
// the fault's own wait began.
func missedPhases(f *Fault, next logs.Instant, all []Fault) (waits []Fault) {
	ended := f.Since
	for _, wait := range slices.Backward(all) {
		if !wait.unnamedWait() || wait.Until != ended {
			continue
		}
		// A member that stays away for another rebalance timeout is removed, because it does not sync.
		took, gap := elapsed(wait.At, wait.Until), elapsed(wait.Until, next)
		sameTimer := f.Symptom == SymptomNotRejoined && took >= slowJoin && (gap-took).Abs() < simultaneous
		if !sameTimer && (!wait.ranOut() || gap > took+time.Second) {
			break
		}
		waits, ended, next = append(waits, wait), wait.Since, wait.At
	}
	return waits
}

// absorb marks a fault as an absence that includes earlier waits. own is the length of its own wait. It returns the length of
// all, and the predicate of a sentence about them.
func (f *Fault) absorb(earlier []Fault, own time.Duration) (total time.Duration, blocked string) {
	total, count := own, len(earlier)
	if own > LateJoin {
		count++
	}
	for _, wait := range earlier {
		f.Since, total = wait.Since, total+elapsed(wait.At, wait.Until)
	}
	f.Detail, f.Handler = faultdetail.Absent, false
	return total, fmt.Sprintf("blocked %s for %s.", metrics.Plural(count, "rebalance"), roughly(total))
}

// noteUnnamedAbsence explains the last wait for a static member that was neither removed nor replaced.
func (c *classifier) noteUnnamedAbsence(f *Fault, earlier []Fault) {
	mayBeAway := f.ranOut() && c.clues[c.completed].at == f.Until
	if len(earlier) == 0 {
		if mayBeAway && !slices.Contains(f.Kinds, FaultCrash) {
			f.Also = append(f.Also, FaultCrash)
		}
		return
	}
	_, blocked := f.absorb(earlier, elapsed(f.At, f.Until))
	f.At, f.Evidence = earlier[len(earlier)-1].At, "A static member "+blocked+" The log does not name it."
	if mayBeAway {
		f.Also = []FaultKind{FaultPause}
		f.conclude("It may be dead, because each rebalance renews its session.", FaultCrash, FaultSlow, FaultNetwork)
	}
}

// noteNamedAbsence explains the eviction or replacement of a static member that rebalances had waited for.
func (c *classifier) noteNamedAbsence(f *Fault, earlier []Fault) {
	outlivedSession := false
	switch {
	case len(earlier) > 0:
		f.For = elapsed(earlier[len(earlier)-1].At, f.At)
		outlivedSession = f.Symptom == SymptomExpired && elapsed(f.Since, f.At)+slowJoin < elapsed(earlier[0].At, earlier[0].Until)
	case f.Symptom == SymptomReplaced && f.blocked >= DefaultStuckAfter:
		f.For = f.blocked
	default:
		return
	}
	var blocked string
	f.blocked, blocked = f.absorb(earlier, f.blocked)
	f.Evidence = "The static member " + f.Client + " " + blocked + " It" + strings.TrimPrefix(f.Evidence, f.subject())
	switch reason := c.reasons[f.Successor]; {
	case outlivedSession && len(f.Kinds) > 1:
		f.Also = nil
		f.conclude("Its session is shorter than the wait, so it was running but did not poll.", FaultSlow)
	case outlivedSession: // its join reason has decided, and a frozen process would have expired sooner
		f.Also = nil
	case reason == leftByItself: // a frozen process does not poll either
		f.Kinds, f.Also = []FaultKind{FaultSlow, FaultPause}, nil
	case len(f.Kinds) == 1:
	case f.Kinds[0] == FaultDeployment:
		if f.Symptom == SymptomReplaced && c.anotherReplacedWithin(f, LateJoin) { // a rolling restart takes one at a time
			f.Also = []FaultKind{FaultSlow}
		}
	case f.Symptom == SymptomReplaced:
		f.Kinds, f.Also = []FaultKind{FaultRestart, FaultSlow}, []FaultKind{FaultPause}
	case f.Successor == "":
		f.Kinds, f.Also = []FaultKind{FaultCrash, FaultSlow, FaultNetwork}, []FaultKind{FaultPause}
	case survivedBy(reason):
		f.Kinds, f.Also = []FaultKind{FaultSlow, FaultPause, FaultNetwork}, nil
	default:
		f.Kinds, f.Also = []FaultKind{FaultRestart, FaultSlow, FaultNetwork}, []FaultKind{FaultPause}
	}
}

// anotherReplacedWithin reports whether another static member took a new member ID near the time of a fault.
func (c *classifier) anotherReplacedWithin(f *Fault, window time.Duration) bool {
	return slices.ContainsFunc(c.clues, func(e clue) bool {
		return e.kind == logs.StaticReplaced && e.name != f.Client && elapsed(e.at, f.At).Abs() < window
	})
}
