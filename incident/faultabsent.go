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
	merged := map[logs.Instant]bool{}
	for i := range slices.Backward(all) {
		f := &all[i]
		switch {
		case f.Protocol != wire.ClassicProtocol || f.Detail != NoDetail && f.Detail != DetailRetired:
		case f.evicted(), f.Symptom == SymptomReplaced:
			waits := missedPhases(f, f.At.Add(-f.blocked), all)
			if len(waits) > 0 || f.Symptom == SymptomReplaced && f.blocked >= DefaultStuckAfter {
				began, blocked := f.absorb(waits, f.At.Add(-f.blocked), f.blocked, merged)
				f.For, f.blocked = elapsed(began, f.At), f.blocked+sumOfWaits(waits)
				f.Evidence = "The static member " + f.Client + " " + blocked + " It" + strings.TrimPrefix(f.Evidence, f.subject())
				c.reviseAbsent(f)
			}
		case f.unnamedWait() && !merged[f.At]:
			c.noteUnnamedAbsence(f, missedPhases(f, f.At, all), merged)
		}
	}
	return slices.DeleteFunc(all, func(f Fault) bool { return f.unnamedWait() && merged[f.At] })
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

func sumOfWaits(waits []Fault) (sum time.Duration) {
	for _, wait := range waits {
		sum += elapsed(wait.At, wait.Until)
	}
	return sum
}

// absorb adds earlier waits to a fault whose own wait has a start and a length. It returns the start of the first, and the
// predicate of a sentence about all of them.
func (f *Fault) absorb(waits []Fault, began logs.Instant, own time.Duration, merged map[logs.Instant]bool) (logs.Instant, string) {
	count := len(waits)
	if own > LateJoin {
		count++
	}
	for _, wait := range waits {
		f.Since, began, merged[wait.At] = wait.Since, wait.At, true
	}
	f.Detail, f.Handler = faultdetail.Absent, false
	return began, fmt.Sprintf("blocked %s for %s.", metrics.Plural(count, "rebalance"), roughly(own+sumOfWaits(waits)))
}

// noteUnnamedAbsence explains the last wait for a static member that was neither removed nor replaced.
func (c *classifier) noteUnnamedAbsence(f *Fault, earlier []Fault, merged map[logs.Instant]bool) {
	mayBeAway := f.ranOut() && c.clues[c.completed].at == f.Until
	if len(earlier) == 0 {
		if mayBeAway && slices.ContainsFunc(c.clues, func(e clue) bool { return e.name != "" }) && !slices.Contains(f.Kinds, FaultCrash) {
			f.Also = append(f.Also, FaultCrash)
		}
		return
	}
	var blocked string
	f.At, blocked = f.absorb(earlier, f.At, elapsed(f.At, f.Until), merged)
	f.Evidence = "A static member " + blocked + " The log does not name it."
	if mayBeAway {
		f.Also = []FaultKind{FaultPause}
		f.conclude("It may be dead, because each rebalance renews its session.", FaultCrash, FaultSlow, FaultNetwork)
	}
}

// reviseAbsent sets the candidates of a static member that missed join phases.
func (c *classifier) reviseAbsent(f *Fault) {
	reason := c.reasons[f.Successor]
	switch {
	case reason == leftByItself:
		f.Kinds, f.Also = []FaultKind{FaultSlow, FaultPause}, nil
	case len(f.Kinds) == 1, f.Kinds[0] == FaultDeployment:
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
