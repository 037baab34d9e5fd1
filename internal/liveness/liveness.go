// Package liveness treats a Kubernetes liveness probe as a third timeout, beside the session timeout and the poll
// interval. A member survives a pause or a batch only if the probe tolerates it too.
package liveness

import (
	"time"

	"simulate/internal/answer"
	"simulate/sim/scenario"
)

// Check is the way in which one kind of fault fails a probe. The zero value never fails.
type Check struct {
	probe   *scenario.Liveness
	allowed time.Duration // a probe can fail once the fault has lasted this long
}

// InBoot returns the check of a process that has not booted yet. The probe may be nil.
func InBoot(probe *scenario.Liveness) Check {
	if probe == nil {
		return Check{}
	}
	return Check{probe, probe.InitialDelay}
}

// InPause returns the check of a fleet's process that does not respond.
func InPause(f *scenario.Fleet) Check {
	if f.Pod == nil || f.Pod.Liveness == nil {
		return Check{}
	}
	return Check{f.Pod.Liveness, f.Pod.Liveness.Timeout}
}

// InBatch returns the check of a fleet's process that responds but does not poll.
func InBatch(f *scenario.Fleet) Check {
	if f.Pod == nil || f.Pod.Liveness == nil || f.Pod.Liveness.PollWithin == 0 {
		return Check{}
	}
	return Check{f.Pod.Liveness, f.Pod.Liveness.PollWithin}
}

// Limit returns the longest fault in which the probe cannot reach its failure threshold, or 0 if it never fails.
func (c Check) Limit() time.Duration {
	if c.probe == nil {
		return 0
	}
	return c.allowed + time.Duration(c.probe.Failures-1)*c.probe.Period
}

// Restarts reports whether the probe can restart a process in a fault of some length.
func (c Check) Restarts(fault time.Duration) bool { return c.probe != nil && fault > c.Limit() }

// Threshold returns the failureThreshold that outlasts a fault with the margin, or 0 if the current one outlasts the fault.
func (c Check) Threshold(fault time.Duration) int {
	if !c.Restarts(fault) {
		return 0
	}
	return int((answer.WithMargin(fault)-c.allowed)/c.probe.Period) + 2
}

// ThresholdSuffix ends the --set key of each fleet's failureThreshold.
const ThresholdSuffix = ".pod.liveness.failures"

// ThresholdKey returns the --set key of a fleet's failureThreshold.
func ThresholdKey(f *scenario.Fleet) string { return "fleet." + f.Name + ThresholdSuffix }
