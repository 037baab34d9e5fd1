package verdict

import (
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/sim/metrics"
)

// ordinaryOutage covers a crash with the default session timeout, and the rebalance that follows.
const ordinaryOutage = time.Minute

// isGuess reports whether the scenario only assumes a fault, and the fault exposes nothing about the configuration.
func (g *group) isGuess(f *harm.Fault) bool {
	return g.subject(f).Provenance().Guessed && !g.exposesSettings(f)
}

// exposesSettings reports whether a fault gets healthy members evicted, makes them fail, or is a crash that takes long to overcome.
func (g *group) exposesSettings(f *harm.Fault) bool {
	heldBack, _ := g.frameworkWait(f)
	return f.Blame().HealthyEvictions+len(f.Failures) > 0 || g.subject(f).Case().SlowDetection || f.Kind == answer.Crash && heldBack != ""
}

// isDaily reports whether the scenario gives a fault a rate, so that it is part of normal operation, and the group tolerates it.
func (g *group) isDaily(f *harm.Fault) bool {
	x := g.subject(f)
	if known := x.Provenance(); !known.Rated || known.Cause != "" || g.exposesSettings(f) {
		return false
	}
	if f.Kind == answer.Crash {
		return !remedy.CrashesOften(x.Scenario, g.Name)
	}
	return !x.Case().Blocking && len(f.Removals)+len(f.Overruns) == 0
}

// knownFirst returns the faults by harm, with the guesses last. A daily fault that the group tolerates follows one that
// evicts healthy members, because a run has each only once, whatever their rates.
func (g *group) knownFirst() []*harm.Fault {
	evictsDaily := slices.ContainsFunc(g.faults, func(f *harm.Fault) bool {
		known := g.subject(f).Provenance()
		return known.Rated && !known.Guessed && f.Blame().HealthyEvictions > 0
	})
	var known, tolerated, guesses []*harm.Fault
	for _, f := range g.faults {
		switch {
		case g.isGuess(f):
			guesses = append(guesses, f)
		case evictsDaily && g.isDaily(f):
			tolerated = append(tolerated, f)
		default:
			known = append(known, f)
		}
	}
	return append(append(g.loopFirst(known), tolerated...), guesses...)
}

// loopFirst moves a loop ahead of the faults that are over. Only the end of the run limits its harm.
func (g *group) loopFirst(faults []*harm.Fault) []*harm.Fault {
	for i, f := range faults {
		if g.keepsLooping(f) {
			return slices.Concat(faults[i:i+1], faults[:i], faults[i+1:])
		}
		if g.isRecent(f) || slices.ContainsFunc(f.Outages, func(o metrics.Outage) bool { return o.Open }) {
			break
		}
	}
	return faults
}

// keepsLooping reports whether a fault's backlog still causes its next occurrence when the run ends.
func (g *group) keepsLooping(f *harm.Fault) bool {
	evictsInBatches := f.Kind == answer.SlowBatch && f.Blame().HealthyEvictions+len(f.Overruns) > 2 && impact.Stalled(g.Group, g.report.At)
	return (evictsInBatches || g.probeLoop(f) != nil) && g.recursAsLagGrows(f)
}

func (g *group) recursAsLagGrows(f *harm.Fault) bool {
	return g.isRecent(f) && g.Records != nil && g.Records.Trend.Growth > 0
}

// isRecent reports whether a fault occurred in the last third of the run.
func (g *group) isRecent(f *harm.Fault) bool {
	return slices.ContainsFunc(f.Occurrences, func(o *harm.Occurrence) bool { return o.At > g.report.At/3*2 })
}

// isOrdinary reports whether a fault is a guess or a daily event, from which the group recovers as any group would.
func (g *group) isOrdinary(f *harm.Fault) bool {
	lasting := slices.ContainsFunc(f.Outages, func(o metrics.Outage) bool { return o.Open || o.For() > ordinaryOutage })
	return !lasting && len(f.Occurrences) == 1 && g.HealthyEvictions() == 0 && (g.isGuess(f) || g.isDaily(f))
}

// markAssumptions keeps a finding from stating as fact what the scenario only assumes.
func (g *group) markAssumptions(f *answer.Finding, fault *harm.Fault) {
	known := g.subject(fault).Provenance()
	if f.Blame.Guessed = known.Guessed; known.Guessed || known.Undecided {
		f.Summary = "after an assumed " + fault.Kind.Name() + ", " + f.Summary
	}
	if known.Undecided {
		f.Fixes = append(g.fixes(fault, answer.ConfirmFault), f.Fixes...)
	}
	if cause, stated := answer.Causes[known.Cause]; stated {
		f.Cause = append(f.Cause, "According to the scenario, "+cause.Sentence+".")
		exited := func(o *harm.Occurrence) bool { return o.CutShort > 0 }
		if known.Cause == answer.Dependency && slices.ContainsFunc(fault.Occurrences, exited) {
			f.Cause = append(f.Cause, "The run omits that a restarted process would wait for it too.")
		}
	}
	if known.Timeout != "" {
		f.Cause = append(f.Cause, "The scenario only assumes "+known.Timeout+", and the length of the fault may follow from it.")
	}
	if known.Unnamed {
		f.Cause = slices.Insert(f.Cause, 0, "The scenario only assumes which member it was.")
	}
}
