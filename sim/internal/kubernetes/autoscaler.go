package kubernetes

import (
	"slices"

	"simulate/sim/clock"
	"simulate/sim/scenario"
)

// Scaler is the autoscaler of a fleet at work.
// Kubernetes: HorizontalController in pkg/controller/podautoscaler.
type Scaler struct {
	*scenario.Autoscaler
	advised []advice // within the stabilization window, in order of time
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
	to := current
	if off := 100 * (demand - 100*current); off > s.Tolerance*100*current || off < -s.Tolerance*100*current {
		to = (demand + 99) / 100
	}
	s.advised = slices.DeleteFunc(s.advised, func(a advice) bool { return now.Sub(a.at) >= s.Stabilization })
	s.advised = append(s.advised, advice{now, to})
	if to < current { // the most that was asked for lately
		for _, a := range s.advised {
			to = max(to, a.members)
		}
		to = min(to, current)
	}
	return min(max(min(to, max(mostGrowth*current, current+mostAdded)), s.Min), s.Max)
}
