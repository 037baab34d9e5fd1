package diagnosis

import (
	"fmt"
	"math"
	"slices"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/rounded"
)

// acrossEpisodes finds a loss of members that is too slow or too long for one episode, so that each episode looks routine.
func (d *diagnoser) acrossEpisodes() findings {
	keptAll := d.Count <= len(d.Rebalances) && d.SpanCount == len(d.Spans)
	if d.Episodes == nil || d.ClientView || d.Consumer || !keptAll {
		return nil
	}
	return slices.Concat(d.neverStarted(), d.singleLongStop(), d.dwindled())
}

func (d *diagnoser) incidentsAcrossEpisodes() (all []finding.Incident) {
	for _, f := range d.acrossEpisodes() {
		in := d.newIncident(f.Title, f.At)
		in.Findings = findings{f}
		all = append(all, in)
	}
	return all
}

// singleLongStop finds the only long time without members in a group that is otherwise running.
func (d *diagnoser) singleLongStop() findings {
	stops := slices.DeleteFunc(d.emptySpans(), func(s incident.Span) bool { return !betweenRuns(s) })
	if len(stops) != 1 || d.TimeIn[incident.Stable] < stops[0].For() {
		return nil
	}
	return d.longEmpty()
}

// dwindled finds a group that lost half its members in separate steps, and is smaller than it ever stayed before. An
// autoscaler returns to an earlier size.
func (d *diagnoser) dwindled() findings {
	lastJoin := d.lastJoinBefore(math.MaxInt64)
	steps := slices.DeleteFunc(d.stopSeries(), func(stops []incident.Fault) bool { return stops[0].At.Add(-betweenChanges) < lastJoin })
	if len(steps) < scatteredCount || d.Members < 0 {
		return nil
	}
	start, left := &steps[0][0], len(slices.Concat(steps...))
	for i := 1; i < len(d.Rebalances) && d.Rebalances[i-1].At < start.At; i++ {
		r := &d.Rebalances[i-1]
		joinedBy := func(m *incident.Member) bool { return m.Joined != logs.NoTime && m.Joined <= r.Until }
		grewFromIt := i == 1 && !r.IsStartup() && r.Members-count(d.Fleet, joinedBy) <= d.Members
		if grewFromIt || r.Members <= d.Members && d.Rebalances[i].At.Sub(r.Until) > betweenChanges {
			return nil
		}
	}
	// A static member that restarts does not change the size.
	if sizeFell := d.sizeBefore(steps[1][0].At) == d.Members+left-len(steps[0]); !sizeFell || left < d.Members {
		return nil
	}
	e := finding.Explanation{Name: incident.Departures.String(), Title: "members not replaced", Lines: start.Lines, Cause: fmt.Sprintf(
		"%d members left over %s, and none joined.", left, rounded.Duration(steps[len(steps)-1][0].At.Sub(start.At)))}
	e.Candidates = []finding.Candidate{{Cause: "scale-down", Check: "the number of replicas; the autoscaler's events"}}
	offer(&e, "consumers close on an error", "more pods run than the group has members", d.client.fixes(answer.FixError))
	return foundAt(start.At, finding.Inconclusive, fmt.Sprintf("shrank from %d members to %d", d.Members+left, d.Members), e)
}
