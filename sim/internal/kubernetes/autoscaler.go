package kubernetes

import (
	"slices"
	"time"

	"simulate/sim/clock"
	"simulate/sim/scenario"
)

// Scaler is the autoscaler of a fleet at work.
// Kubernetes: HorizontalController in pkg/controller/podautoscaler.
type Scaler struct {
	*scenario.Autoscaler
	advised []advice   // within the stabilization window, in order of time
	active  clock.Time // when KEDA last saw lag
}

// advice is how many members there should be by one look at the demand.
type advice struct {
	at      clock.Time
	members int
}

// What a scaler may add in one look. Kubernetes: the default policies of scaleUp, for periods of 15 s.
const (
	mostAdded  = 4
	mostGrowth = 2 // times as many
)

// Scripted returns the demand that the scenario gives a fleet of that initial size, in percent of one member's capacity.
func (s *Scaler) Scripted(now clock.Time, initial int) int {
	demand := 100 * initial
	for _, step := range s.Demand {
		if clock.At(step.At) <= now {
			demand = step.Percent
		}
	}
	return demand
}

// ByLag returns the demand for a consumer lag. More members than partitions would be idle.
// KEDA: the Apache Kafka scaler, with allowIdleConsumers = false.
func (s *Scaler) ByLag(lag int64, partitions int) int {
	return int(min(100*lag/int64(s.Lag), int64(100*partitions)))
}

// Size returns how many members there are to be when there are so many now.
func (s *Scaler) Size(now clock.Time, demand, current int) int {
	if s.advised == nil { // Kubernetes: recordInitialRecommendation
		s.advised = []advice{{now, current}}
	}
	to := current
	if off := 100 * (demand - 100*current); off > s.Tolerance*100*current || off < -s.Tolerance*100*current {
		to = (demand + 99) / 100
	}
	s.advised = slices.DeleteFunc(s.advised, func(a advice) bool { return now.Sub(a.at) >= s.Stabilization })
	s.advised = append(s.advised, advice{now, to})
	highest := to
	for _, a := range s.advised {
		highest = max(highest, a.members)
	}
	switch {
	case !s.HasBehavior(): // Kubernetes: stabilizeRecommendation, calculateScaleUpLimit
		to = min(highest, max(mostGrowth*current, scaleUpLimitMinimum))
	case to < current:
		to = min(highest, current)
	default:
		to = min(to, max(mostGrowth*current, current+mostAdded))
	}
	return min(max(to, s.Min, 1), s.Max)
}

// scaleUpLimitMinimum is the size that an autoscaler without a behavior section may always reach in one step.
const scaleUpLimitMinimum = 4

// Activate returns the size that KEDA's operator sets. It moves only to and from zero, and ignores the stabilization
// window. The fleet counts as active when it is first polled.
// KEDA: scaleExecutor.RequestScale.
func (s *Scaler) Activate(now clock.Time, lagging bool, current int) int {
	if lagging || s.active == 0 {
		s.active = now
	}
	switch {
	case lagging:
		return max(current, 1)
	case now.Sub(s.active) > s.Cooldown:
		return 0
	}
	return current
}

// Rests reports whether the scaler keeps this size until the scripted demand changes or the lag rises. The scenario's
// clock is ahead of now by skipped.
func (s *Scaler) Rests(now clock.Time, skipped time.Duration, current int) bool {
	recent := func(d scenario.Demand) bool { return (now.SinceStart() + skipped - d.At).Abs() <= s.Sync }
	differs := func(a advice) bool { return min(max(a.members, s.Min), s.Max) != current }
	return len(s.advised) > 0 && !slices.ContainsFunc(s.advised, differs) && !slices.ContainsFunc(s.Demand, recent) &&
		(s.Lag == 0 || current == s.Min)
}
