package reproduce

import (
	"math"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
)

// waitsDiffer reports whether the run lacks the log's longest join phase or sync phase, lacks a third of their total, or waits
// where the log does not. Each would distort the downtime that fixes are judged by.
// The log is over at until, and the run at runEnd.
func (c *comparison) waitsDiffer(until, runEnd time.Duration) bool {
	// A race decides whether a failing member still leads, so only a long sync phase makes a run another incident.
	const slack = incident.DefaultStuckAfter / 2
	return c.phasesDiffer(logs.Preparing, incident.LateJoin, until, runEnd) || c.phasesDiffer(logs.Completing, slack, until, runEnd)
}

// lacksStuckRebalance reports whether the log has a stuck join phase, and none of the run lasts half as long.
// The wait for a member ID that librdkafka dropped does not count, because it takes a race that a run rarely repeats.
func (t *trial) lacksStuckRebalance() bool {
	logged, simulated := longestPhase(t.observed, logs.Preparing, math.MaxInt64), longestPhase(t.simulated, logs.Preparing, math.MaxInt64)
	droppedID := slices.ContainsFunc(t.draft.story.lives, func(l *life) bool { return t.draft.overlap(l) > 0 })
	return logged > incident.DefaultStuckAfter && 2*simulated < logged && !droppedID
}

// phasesDiffer compares the phases that begin with one kind of moment. A difference of up to slack does not count.
func (c *comparison) phasesDiffer(phase logs.Kind, slack, until, runEnd time.Duration) bool {
	want, got := longestPhase(c.observed, phase, math.MaxInt64), longestPhase(c.simulated, phase, until+Within)
	if want == 0 {
		return false
	}
	tolerance := max(slack, want/4)
	for _, p := range c.lines {
		if p.Left < 0 || p.Right < 0 {
			continue
		}
		logged, known := phaseAt(c.observed, phase, p.Left)
		if !known || c.observed[p.Left].unseen {
			continue
		}
		simulated, ended := phaseAt(c.simulated, phase, p.Right)
		if !ended {
			simulated = runEnd - c.simulated[p.Right].at
		}
		if simulated-logged > tolerance {
			return true
		}
	}
	total := timeInPhase(c.observed, phase)
	missing := total - timeInPhase(c.simulated, phase)
	lacksAStuckOne := want > incident.DefaultStuckAfter && missing > max(incident.DefaultStuckAfter, total/3)
	return (want-got).Abs() > tolerance || lacksAStuckOne
}

// phaseAt returns the length of the phase that a moment begins, if it begins one whose end is known.
func phaseAt(all []moment, phase logs.Kind, i int) (length time.Duration, known bool) {
	if all[i].kind != phase {
		return 0, false
	}
	later := all[i+1:]
	end := slices.IndexFunc(later, func(m moment) bool { return m.state })
	if end < 0 || later[end].unseen {
		return 0, false
	}
	return later[end].at - all[i].at, true
}

// longestPhase returns the longest phase of a kind that ends by a time.
func longestPhase(all []moment, phase logs.Kind, until time.Duration) (longest time.Duration) {
	for i := range all {
		if length, known := phaseAt(all, phase, i); known && all[i].at+length <= until {
			longest = max(longest, length)
		}
	}
	return longest
}

// timeInPhase sums the phases of a kind whose end is known.
func timeInPhase(all []moment, phase logs.Kind) (total time.Duration) {
	for i := range all {
		length, _ := phaseAt(all, phase, i)
		total += length
	}
	return total
}
