package incident

import (
	"time"

	"simulate/incident/logs"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// assignmentLines says whether a log has the lines that end CompletingRebalance. A grep for "Preparing to rebalance" and
// "Stabilized" drops them, and the group would then seem stuck whenever it is Stable.
type assignmentLines uint8

const (
	assignmentsUnknown assignmentLines = iota
	assignmentsLogged
	assignmentsOmitted
)

// noteOmittedAssignment takes a log for filtered if it has had no assignment, and the wait for one lasts longer than the
// leader's session would without a line that ends it.
func (c *course) noteOmittedAssignment(e *logs.Event, at logs.Instant) {
	const longestUnexplained = time.Minute
	provesWait := e.Kind == logs.NotSynced || e.Reason == trace.SyncExpired || e.Reason == trace.AppendFailed
	// A session that began with the end of the join phase expires a round time later. Such a member never synced.
	neverSynced := e.Kind == logs.MemberFailed && elapsed(c.since, at)%(30*time.Second) < 10*time.Millisecond
	switch {
	case e.Kind == logs.AssignmentReceived, provesWait && c.assignments != assignmentsOmitted:
		c.assignments = assignmentsLogged
	case neverSynced, c.evicted && at.Sub(c.last) <= slack: // or the rebalance that its expiry starts
	case c.assignments == assignmentsUnknown && c.state == CompletingRebalance && elapsed(c.since, at) > longestUnexplained:
		c.assignments = assignmentsOmitted
		c.assumeAssigned()
	}
}

// assumeAssigned ends a rebalance with its join phase if the log omits the assignments.
func (c *course) assumeAssigned() {
	if c.assignments == assignmentsOmitted && c.state == CompletingRebalance {
		c.end(metrics.Completed, c.since, false)
		c.heard(c.since, logs.AssignmentReceived)
		c.become(Stable, c.since)
	}
}
