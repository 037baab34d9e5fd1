package remedy

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/sim/assignors"
	"simulate/sim/scenario"
)

// DefaultStabilization is the scale-down stabilization window of Kubernetes.
const DefaultStabilization = 5 * time.Minute

// FollowsLag reports whether an autoscaler sizes the fleet by its lag.
func FollowsLag(f *scenario.Fleet) bool { return f.Autoscaler != nil && f.Autoscaler.Lag > 0 }

// CanCarryLoad reports whether a fleet has an autoscaler that follows the lag, may add pods, and whose maximum suffices.
func CanCarryLoad(s *scenario.Scenario, f *scenario.Fleet) bool {
	return FollowsLag(f) && f.Autoscaler.ScaleUp.Select != "disabled" && SteadyLoad(s, f, f.Autoscaler.Max*f.Plan.Consumers()) <= 1
}

// ScalesDown reports whether an autoscaler can remove pods of a fleet.
func ScalesDown(f *scenario.Fleet) bool {
	return f.Autoscaler != nil && f.Autoscaler.Min < max(f.Autoscaler.Max, f.Count)
}

// AutoscalerFlaw returns the fix for a setting with which the autoscaler of a fleet can keep adding and removing pods, or "".
// It needs no run. A longer window comes last, because it only slows a cycle that has one of the other causes.
func (x Subject) AutoscalerFlaw(f *scenario.Fleet) answer.FixID {
	const shortWindow = 2 * time.Minute
	sized := len(Fleets(x.Scenario, x.Group.Name)) == 1 && CanCarryLoad(x.Scenario, f)
	switch {
	case !ScalesDown(f) || f.Autoscaler.ScaleDown.Select == "disabled":
	case sized && x.MinimumIsTooLow():
		return answer.RaiseMinimum
	case sized && x.LagThreshold() > 0:
		return answer.RaiseLagThreshold
	case sized && x.ScaleUpWindow() > 0:
		return answer.DelayScaleUp
	case f.Autoscaler.Stabilization <= shortWindow:
		return answer.Stabilize
	}
	return ""
}

// The capacity, as a multiple of the load, with which consumers also catch up after a rebalance.
const (
	headroom      = 1.25
	leastHeadroom = 1.1
)

// SteadyReplicas returns the replicas that carry the steady load with headroom, if an autoscaler that follows the lag may go
// below that. Such an autoscaler does not settle: once the lag is gone, it removes the consumers that kept it away.
// It returns 0 for other fleets.
func (x Subject) SteadyReplicas() int {
	f := x.Fleet()
	if f == nil || !FollowsLag(f) || len(f.Plan.Topics) > 1 {
		return 0
	}
	load, threads := SteadyLoad(x.Scenario, f, 1), f.Plan.Consumers()
	needed := func(load float64) int { return (ConsumersNeeded(load, x.Group.Partitions) + threads - 1) / threads }
	replicas := needed(headroom * load)
	// With few partitions per consumer, the last bit of headroom can double the fleet, or be out of reach.
	outOfReach := replicas == 0 || replicas > f.Autoscaler.Max
	if lean := needed(leastHeadroom * load); lean > f.Autoscaler.Min && (outOfReach || 2*replicas > 3*lean) {
		replicas = lean
	}
	if replicas <= max(1, f.Autoscaler.Min) || replicas > f.Autoscaler.Max {
		return 0
	}
	return replicas
}

// MinimumIsTooLow reports whether an autoscaler's minimum cannot carry the steady load, and a higher one can.
func (x Subject) MinimumIsTooLow() bool {
	return x.SteadyReplicas() > 0 && MinimumLoad(x.Scenario, x.Fleet()) >= 1
}

// LagThreshold returns a threshold per replica at which the uncommitted records and the callbacks of a rebalance add no replica
// to the minimum. It returns 0 if the autoscaler's own is near the uncommitted records or above, if the minimum cannot carry the
// load, or if each batch is committed.
func (x Subject) LagThreshold() int {
	f := x.Fleet()
	if f == nil || !FollowsLag(f) || MinimumLoad(x.Scenario, f) >= 1 {
		return 0
	}
	return x.lagThresholdAt(f, max(1, f.Autoscaler.Min))
}

// MinimumLoad returns the load of the busiest consumer at the autoscaler's minimum, or 0 if SteadyLoad is unknown.
func MinimumLoad(s *scenario.Scenario, f *scenario.Fleet) float64 {
	consumers := max(1, f.Autoscaler.Min) * f.Plan.Consumers()
	if load := SteadyLoad(s, f, consumers); load > 0 {
		return max(load, BusiestLoad(s, f, consumers))
	}
	return 0
}

func (x Subject) lagThresholdAt(f *scenario.Fleet, replicas int) int {
	perSecond, _ := Traffic(x.Scenario, x.Group.Name)
	needed := perSecond * f.Plan.Config.AutoCommitInterval.Seconds() / float64(replicas)
	if !f.Plan.Config.AutoCommit || needed < 2*float64(f.Autoscaler.Lag) {
		return 0
	}
	// The scale-down that follows the change is a rebalance too, and must not start the next scale-up.
	needed += perSecond * CallbackTime(f).Seconds() / float64(replicas)
	digit := math.Pow(10, math.Floor(math.Log10(headroom*needed)))
	return int(digit * math.Ceil(headroom*needed/digit))
}

// onlyWakes reports whether an autoscaler restarted an empty group, and the lag never called for more than its minimum.
func (x Subject) onlyWakes() bool {
	f, r := x.Fleet(), x.Group.Records
	restarted := slices.ContainsFunc(x.Fault.Occurrences, func(o *harm.Occurrence) bool { return o.Returned })
	return restarted && f != nil && r != nil && FollowsLag(f) && f.Autoscaler.ScalesToZero() && r.MaxLag <= int64(f.Autoscaler.Lag)
}

func keepOnePod(f *scenario.Fleet) []scenario.Change {
	a, key := f.Autoscaler, "fleet."+f.Name+".autoscaler."
	return append(changeIf(a != nil && a.Min == 0, key+"min", "1"), changeIf(a != nil && a.IdleAtZero, key+"scale-to-zero", "false")...)
}

// autoscalerKey proposes a value for the autoscaler of each fleet to which it applies.
func autoscalerKey(key, value, cost string, applies func(*scenario.Fleet) bool) Proposal {
	return Proposal{Title: "autoscaler." + key + "=" + value, Cost: cost, changes: fleetKey("autoscaler."+key, value, applies)}
}

func isAutoscaled(f *scenario.Fleet) bool { return f.Autoscaler != nil }

func (z *sizer) raiseMinimum() Proposal {
	replicas := z.Subject.SteadyReplicas()
	if replicas == 0 {
		return Proposal{}
	}
	p := autoscalerKey("min", strconv.Itoa(replicas), "That costs more replicas. Size it for your usual load.", isAutoscaled)
	if replicas == z.fleet.Autoscaler.Max {
		p.Cost = "That is the maximum, so it turns autoscaling off."
		return p
	}
	// With a threshold below the uncommitted records, the autoscaler would leave the new minimum at once.
	threshold := z.Subject.lagThresholdAt(z.fleet, replicas)
	if threshold > 0 {
		p.Title += ", lag=" + strconv.Itoa(threshold)
		p.changes = both(p.changes, fleetKey("autoscaler.lag", strconv.Itoa(threshold), FollowsLag))
	}
	// A scenario without a deployment has no rebalance left that would show this.
	if z.Subject.callbacksDouble(z.fleet, replicas, cmp.Or(threshold, z.fleet.Autoscaler.Lag)) {
		p.Undecided = "The callbacks of one rebalance build enough lag to start the scaling again, as in any deployment."
	}
	return p
}

// callbacksDouble reports whether the lag from the callbacks of one eager rebalance makes an autoscaler double some replicas.
func (x Subject) callbacksDouble(f *scenario.Fleet, replicas, threshold int) bool {
	perSecond, _ := Traffic(x.Scenario, x.Group.Name)
	stopsAll := !f.Plan.Config.ConsumerProtocol && !assignors.Cooperative(f.Plan.Config.Assignors)
	lag := perSecond * CallbackTime(f).Seconds()
	return FollowsLag(f) && stopsAll && replicas < f.Autoscaler.Max && lag > float64(2*threshold*replicas)
}

// ScaleUpWindow returns a time in which the autoscaler's minimum works off the lag of a restart, which takes two rebalances.
// It returns 0 if that lag adds few replicas, if the minimum catches up too slowly, or if the autoscaler waits that long already.
func (x Subject) ScaleUpWindow() time.Duration {
	const shortest, longest = time.Minute, 5 * time.Minute
	f := x.Fleet()
	if f == nil || f.Autoscaler == nil {
		return 0
	}
	replicas := max(1, f.Autoscaler.Min)
	spare := 1 - SteadyLoad(x.Scenario, f, replicas*f.Plan.Consumers())
	if !x.callbacksDouble(f, replicas, f.Autoscaler.Lag) || 2*CallbackTime(f).Seconds() > spare*longest.Seconds() {
		return 0
	}
	window := answer.RoundUp(max(shortest, time.Duration(2*float64(CallbackTime(f))/spare)))
	if window <= f.Autoscaler.ScaleUpStabilization {
		return 0
	}
	return window
}

func (z *sizer) stabilize() Proposal {
	if z.fleet.Autoscaler == nil {
		return Proposal{}
	}
	now := z.fleet.Autoscaler.Stabilization
	window := max(DefaultStabilization, answer.RoundUp(max(2*now, now+z.Subject.longestDip())))
	return autoscalerKey("stabilization", Span(window), "Spare pods then run for longer.", isAutoscaled)
}

// longestDip returns the longest brief time from a scale-down to the next scale-up. A window must outlast it to avoid both.
func (x Subject) longestDip() (longest time.Duration) {
	const brief = 15 * time.Minute
	steps := x.Fault.InOrder()
	for i := 1; i < len(steps); i++ {
		if dip := steps[i].At.Sub(steps[i-1].At); steps[i].Returned && !steps[i-1].Returned && dip <= brief {
			longest = max(longest, dip)
		}
	}
	return longest
}
