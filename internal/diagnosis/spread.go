package diagnosis

import (
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
)

// A report quotes one of several faults. The functions in this file say how the others differ from it.

// UnlikeReturn names a member that was away for much longer or shorter than that of an undecided expiry, or whose series of
// evictions is a separate one. It returns "" if there is none. same holds the faults that are reported as one.
func UnlikeReturn(same []incident.Fault, f *incident.Fault) string {
	if !unexplainedAbsence(f) {
		return ""
	}
	other := first(same, func(o *incident.Fault) bool {
		own, its := f.Until.Sub(f.At), o.Until.Sub(o.At)
		return returned(o) && o.Client != f.Client && max(own, its) > 3*min(own, its)+30*time.Second
	})
	if other == nil {
		return separateSeries(same, f.Client)
	}
	return other.Client + " rejoined after " + rounded.Duration(other.Until.Sub(other.At)) + " instead of " +
		rounded.Duration(f.Until.Sub(f.At)) + ", so its cause may differ."
}

// unexplainedAbsence reports whether a member expired and returned, and the logs do not say why.
func unexplainedAbsence(f *incident.Fault) bool {
	undecided := len(f.Kinds) > 1 && f.Kinds[0] != incident.FaultDeployment // the restarts of a rollout differ in length anyway
	return f.Symptom == incident.SymptomExpired && undecided && f.Detail == incident.NoDetail && returned(f)
}

func returned(f *incident.Fault) bool {
	return f.At != logs.NoTime && f.Until != logs.NoTime && f.Until > f.At
}

// RangeOfReturns says how long evicted members stayed away, if no single eviction is typical. It returns "" otherwise.
func RangeOfReturns(same []incident.Fault, quoted *incident.Fault) string {
	var away []time.Duration
	for i := range same {
		if f := &same[i]; returned(f) {
			away = append(away, f.Until.Sub(f.At))
		}
	}
	if !unexplainedAbsence(quoted) || len(away) < 2 || slices.Max(away) < 2*slices.Min(away)+NoticeableWait {
		return ""
	}
	return "Members took " + rounded.Duration(slices.Min(away)) + " to " + rounded.Duration(slices.Max(away)) + " to return."
}

// separateSeries names another client that was evicted repeatedly, but only before or after the evictions of one. It returns ""
// if there is none.
func separateSeries(same []incident.Fault, client string) string {
	times := map[string][]logs.Instant{}
	for _, f := range same {
		times[f.Client] = append(times[f.Client], f.At)
	}
	own := times[client]
	other := first(same, func(o *incident.Fault) bool {
		its := times[o.Client]
		return len(its) > 1 && (slices.Max(its) < slices.Min(own) || slices.Min(its) > slices.Max(own))
	})
	if other == nil || other.Client == "" {
		return ""
	}
	return other.Client + " was evicted " + metrics.Times(len(times[other.Client])) + " in another period, so its cause may differ."
}

// ShorterWaits says that the other late rejoins in same were much shorter than the worst one, or returns "".
func ShorterWaits(same []incident.Fault, worst *incident.Fault) string {
	isOpen := func(f incident.Fault) bool { return f.At == logs.NoTime || f.Until == logs.NoTime }
	if len(same) < 2 || worst.Symptom != incident.SymptomLateJoin || slices.ContainsFunc(same, isOpen) {
		return ""
	}
	var waits []time.Duration
	for _, f := range same {
		waits = append(waits, f.Until.Sub(f.At))
	}
	slices.Sort(waits)
	if next := waits[len(waits)-2]; 5*next < worst.Until.Sub(worst.At) {
		return "No other late rejoin took more than " + rounded.Duration(next) + "."
	}
	if median := waits[len(waits)/2]; 3*median < 2*worst.Until.Sub(worst.At) {
		return "Most late rejoins took at most " + rounded.Duration(median) + "."
	}
	return ""
}
