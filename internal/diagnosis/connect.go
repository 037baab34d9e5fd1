package diagnosis

import (
	"slices"
	"time"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/rounded"
	"simulate/sim/trace"
)

const unassignedTasks = "unassigned Connect tasks"

// delayedTasks finds a Connect worker that rejoined one scheduled.rebalance.max.delay.ms after another had left. A worker
// gives the same reason for a changed connector, so only the default delay can be recognised.
func (d *diagnoser) delayedTasks() findings {
	const requested, defaultDelay, tolerance = "connect worker requested rejoin", 5 * time.Minute, 15 * time.Second
	for i := range d.Rebalances {
		r := &d.Rebalances[i]
		if r.ClientReason != requested && r.ClientReason != trace.ScheduledRebalance {
			continue
		}
		left := slices.IndexFunc(d.leaves, func(f incident.Fault) bool { return (r.At.Sub(f.At) - defaultDelay).Abs() < tolerance })
		if left < 0 {
			continue
		}
		f := &d.leaves[left]
		wait := rounded.Duration(r.At.Sub(f.At))
		return foundAt(f.At, finding.Slow, "probably left the tasks of a stopped worker unassigned for "+wait, finding.Explanation{
			Name: incident.Restarts.String(), Title: unassignedTasks, Lines: f.Lines,
			Cause: "A Connect worker left, and " + wait + " later another asked to rebalance. Connect waits for " +
				"scheduled.rebalance.max.delay.ms (5m by default) before it assigns the tasks, even if the worker returns sooner.",
			Fixes: d.client.fixes(answer.LowerTasksDelay),
		})
	}
	return nil
}
