package kubernetes

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// Container is the kubelet's state for one member, across restarts.
type Container struct {
	Spec   *scenario.Pod  // nil: the member does not run in a pod
	Random *random.Stream // scheduling delays and probe phases

	started clock.Time // when the last process started
	crashes int        // recent restarts by the liveness probe
}

// Scheduling samples the time from the creation of the pod to the start of its process.
func (c *Container) Scheduling() time.Duration {
	if c.Spec == nil {
		return 0
	}
	return c.Random.Draw(c.Spec.Scheduling)
}

// Start notes that a process starts. It returns the time of the first liveness probe, or clock.Never. Probes of
// different pods are out of phase.
func (c *Container) Start(now clock.Time) clock.Time {
	c.started = now
	if c.Spec == nil || c.Spec.Liveness == nil {
		return clock.Never
	}
	l := c.Spec.Liveness
	return now.Add(l.InitialDelay + c.Random.Between(0, l.Period))
}

// Probe runs the liveness probe of a pod that has failed it so many times in a row. It returns when to call it again
// and with which count, or that the container must restart. The last failure counts only after the probe's timeout.
func Probe(p Pod, now clock.Time, failed int) (next clock.Time, failures int, restart bool) {
	l := p.Container().Spec.Liveness
	if failed == l.Failures {
		return clock.Never, failed, true
	}
	if !p.Responds(now.Add(l.Timeout)) || l.PollWithin > 0 && p.Busy(now) > l.PollWithin {
		failures = failed + 1
	}
	if failures == l.Failures {
		return now.Add(l.Timeout), failures, false
	}
	return now.Add(l.Period), failures, false
}

// What kubelet waits before it restarts a container: nothing at first, then twice as long each time. What ran for long
// begins anew. Kubernetes: MaxContainerBackOff, and kuberuntime's backOffPeriod.
const (
	firstCrashBackoff   = 10 * time.Second
	longestCrashBackoff = 5 * time.Minute
	crashesForgotten    = 10 * time.Minute
)

// CrashBackoff counts a restart and returns the delay before it.
func (c *Container) CrashBackoff(now clock.Time) time.Duration {
	if now.Sub(c.started) >= crashesForgotten {
		c.crashes = 0
	}
	c.crashes++
	if c.crashes == 1 {
		return 0
	}
	return min(firstCrashBackoff<<min(c.crashes-2, 5), longestCrashBackoff)
}
