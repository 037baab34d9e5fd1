package runner

import (
	"slices"

	"simulate/diff"
	"simulate/sim"
)

// Verdict says how checking one scenario ended. A greater one is worse.
type Verdict uint8

// The verdicts.
const (
	Passed    Verdict = iota
	Failed            // an expectation does not hold
	Cancelled         // the run, or the search for advice, was cut short by the user
	Wrong             // the scenario cannot be read or is wrong
	Broken            // an invariant of the simulator broke, or the run spins
)

// Of returns the verdict on a finished report.
func Of(r *Report) Verdict {
	switch {
	case r.Outcome == EventLimit, r.Replicated.Spins != nil:
		return Broken
	case r.Outcome == Interrupted, r.Replicated.Cut(), r.RacesCut, r.Advice != nil && r.Advice.Interrupted:
		return Cancelled
	case r.Fails():
		return Failed
	}
	return Passed
}

// OfRuns returns the verdict on several replications.
func OfRuns(r *Runs) Verdict {
	switch {
	case slices.ContainsFunc(r.Runs, func(run Replication) bool { return run.Outcome == EventLimit }):
		return Broken
	case r.Cut():
		return Cancelled
	case r.Failed() > 0:
		return Failed
	}
	return Passed
}

// Differ returns the verdict on a comparison. It fails when the runs differ.
func Differ(r *diff.Result) Verdict {
	switch {
	case r.A.Cut() == sim.EventLimit.String() || r.B.Cut() == sim.EventLimit.String():
		return Broken
	case !r.Same():
		return Failed
	}
	return Passed
}
