package diagnosis

import (
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/clientlib"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
)

const (
	unassignedTasks = "unassigned Connect tasks"
	tasksDelay      = 5 * time.Minute // the default of scheduled.rebalance.max.delay.ms
)

// stoppedTasks counts the sink tasks that shut down. It returns 0 if any other consumer did.
func (d *diagnoser) stoppedTasks() int {
	tasks := map[string]bool{}
	for _, f := range d.leaves {
		if tasks[f.Client] = true; !clientlib.IsSinkTask(f.Client) {
			return 0
		}
	}
	return len(tasks)
}

// onlyMovedTasks reports whether one rolling restart of Connect workers explains the stops of sink tasks. Nearly all tasks
// then stop, about twice each: when their worker does, and when a worker that returns takes its share.
func (d *diagnoser) onlyMovedTasks() bool {
	tasks := d.stoppedTasks()
	return tasks > 1 && tasks >= d.Members-d.Members/4 && 2*len(d.leaves) <= 5*tasks
}

// restartedTasks explains sink tasks that keep stopping. Connect starts and stops them, so no autoscaler or probe of theirs does.
func (d *diagnoser) restartedTasks(c *incident.Cause) finding.Explanation {
	e := finding.Explanation{Name: c.Kind.String(), Lines: c.Lines, Cause: "Sink tasks shut down " + metrics.Times(len(d.leaves)) +
		". Connect stops a task when a worker leaves or joins, when its connector changes, and when it fails."}
	offer(&e, "worker restarts", "the workers' group rebalances at the same times", d.client.fixes(answer.FindRestarts))
	e.Candidates = append(e.Candidates,
		finding.Candidate{Cause: "failed tasks", Check: "GET /connectors/NAME/status; automatic restarts"},
		finding.Candidate{Cause: "connector changes", Check: `"Connector NAME config updated" in a worker's log`})
	return e
}

func (d *diagnoser) tasksOfStoppedWorker() findings { return d.delayedTasks(d.leaves) }

func (d *diagnoser) tasksOfEvictedWorker() findings { return d.delayedTasks(d.faultsThat(removal)) }

// delayedTasks finds a Connect worker that rejoined one scheduled.rebalance.max.delay.ms after another was gone. A worker
// gives the same reason for a changed connector, so only the default delay can be recognised.
func (d *diagnoser) delayedTasks(exits []incident.Fault) findings {
	const tolerance = 15 * time.Second
	var left *incident.Fault
	var wait time.Duration
	times := 0
	for i := range d.Rebalances {
		r := &d.Rebalances[i]
		if clientlib.OfReason(r.ClientReason).Library != logs.Connect {
			continue
		}
		f := first(exits, func(f *incident.Fault) bool { return (r.At.Sub(f.At) - tasksDelay).Abs() < tolerance })
		if f == nil {
			continue
		}
		if times++; left == nil {
			left, wait = f, r.At.Sub(f.At)
		}
	}
	if left == nil {
		return nil
	}
	how := "left"
	if removal(left) {
		how = "was evicted (a crash, a pause or network loss)"
	}
	e := finding.Explanation{
		Name: incident.Restarts.String(), Title: unassignedTasks, Lines: left.Lines, Fixes: d.client.fixes(answer.LowerTasksDelay),
		Cause: "A Connect worker " + how + ", and " + rounded.Duration(wait) + " later another asked to rebalance. Connect waits for " +
			"scheduled.rebalance.max.delay.ms (5m by default) before it assigns the tasks, even if the worker returns sooner.",
	}
	if times > 1 {
		e.Cause += " This happened " + metrics.Times(times) + "."
	}
	if removal(left) {
		e.Name, e.Rank = incident.SessionTimeouts.String(), d.rank(left)
	} else if d.onlyLeaver() != "" {
		e.Fixes = append(d.client.fixes(answer.FindRestarts), e.Fixes...)
	}
	return foundAt(left.At, finding.Slow, "probably left the tasks of a stopped worker unassigned for "+rounded.Duration(wait), e)
}
