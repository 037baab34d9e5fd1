package diagnosis

import (
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
)

// ScheduledExit is the title of the evictions that end the runs of a job.
const ScheduledExit = "scheduled job exits without LeaveGroup"

// betweenRuns reports whether a group was without members for as long as a scheduled job waits.
func betweenRuns(s incident.Span) bool {
	const shortestWait = 15 * time.Minute
	return s.State == incident.Empty && (s.Open || s.For() >= shortestWait)
}

// runsOnSchedule reports whether a broker's whole log shows a group that starts or becomes empty on a schedule. Outages can
// recur at similar intervals, but not at equal ones.
func runsOnSchedule(g *incident.Group) bool {
	var starts, exits []logs.Instant
	for i, s := range g.Spans {
		if i == 0 && len(g.Rebalances) > 0 && g.Rebalances[0].IsStartup() && !betweenRuns(s) {
			starts = append(starts, g.Rebalances[0].At)
		}
		if !betweenRuns(s) {
			continue
		}
		if exits = append(exits, s.Since); !s.Open {
			starts = append(starts, s.Until)
		}
	}
	_, startsOnTime := pattern(starts)
	_, exitsOnTime := pattern(exits)
	return !g.ClientView && (startsOnTime || exitsOnTime)
}

// noteScheduledExit explains an incident of a scheduled job that is only the end of a run. No consumer waits for that.
func noteScheduledExit(in *finding.Incident) {
	g, f := in.Group, in.Findings[0]
	i := slices.IndexFunc(g.Spans, func(s incident.Span) bool { return betweenRuns(s) && !s.Cut })
	if i < 0 && !endsEmpty(g) {
		return
	}
	returnedInRun := slices.ContainsFunc(g.Faults, func(f incident.Fault) bool {
		return f.Successor != "" && (i < 0 || f.Until <= g.Spans[i].Since)
	})
	switch {
	case f.Title == noMembers && f.Verdict == finding.Inconclusive:
		f = finding.Finding{Verdict: finding.NoProblem, Summary: healthySummary(g), At: logs.NoTime}
		in.Title, in.Routine = "end of a scheduled run", true
	case f.Verdict == finding.Eviction && !returnedInRun:
		f.Explanation = finding.Explanation{
			Name: incident.FaultRestart.String(), Lines: f.Lines, Rank: f.Rank, Fixes: new(clientOf(g)).fixes(answer.CloseOnExit),
			Cause: "The session expires on a schedule, and the group is empty afterwards. This looks like a job that exits " +
				"without LeaveGroup. No other consumer waits for it.",
		}
		in.Title, f.Summary, f.CountsLost = ScheduledExit, "loses its members at the end of each run", false
	default:
		return
	}
	in.Findings, in.Harm, in.Downtime, in.MaybeHealthy = findings{f}, 0, 0, 0
}
