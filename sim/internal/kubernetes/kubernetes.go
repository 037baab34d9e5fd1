// Package kubernetes models the decisions of Kubernetes that affect a consumer group: rolling updates, liveness and
// readiness probes, restart backoff and autoscaling. It sees the simulation only through Pod and Workload. It has no
// event queue: the caller schedules the times that it returns.
package kubernetes

import (
	"time"

	"simulate/sim/clock"
)

// Pod is one member of a fleet.
type Pod interface {
	Name() string
	Container() *Container
	// Running reports whether it has a process.
	Running() bool
	// Alive reports whether it has a process, or is about to start one.
	Alive() bool
	// Responds reports whether the running process has started up and answers a probe by the deadline.
	Responds(deadline clock.Time) bool
	// Busy returns how long the running process has been in its current batch or callback, 0 if it is in neither.
	Busy(now clock.Time) time.Duration
}

// Workload is the fleet that a rollout acts on. After Create and Replace it calls the replacement's Step once the new
// process has started, or its start was cancelled.
type Workload interface {
	// Create adds a pod.
	Create(r *Replacement) Pod
	// Replace shuts a pod down and starts it again under the same name.
	Replace(p Pod, r *Replacement)
	// Delete shuts a pod down.
	Delete(p Pod)
	// StepAfter calls the replacement's Step after a delay.
	StepAfter(d time.Duration, r *Replacement)
	// Warn records a warning of the run.
	Warn(format string, args ...any)
	// Done ends the rollout.
	Done()
}
