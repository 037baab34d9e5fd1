package harm

import (
	"cmp"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/stable"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// routineCost is the most downtime per partition that one deployment normally costs.
const routineCost = 30 * time.Second

// QuickRefresh is the lowest metadata.max.age.ms that is advised. Every client asks the brokers for metadata at that interval.
const QuickRefresh = 30 * time.Second

// isRoutine reports whether a fault is planned and costs what such changes normally do.
func isRoutine(f *Fault, g *metrics.Group, s *scenario.Scenario) bool {
	costly := func(o metrics.Outage) bool {
		stopsGroup, stopsPartition := o.Downtime >= time.Duration(g.Partitions)*Noticeable, o.Downtime > time.Duration(o.Partitions)*s.StuckAfter
		return stopsGroup || stopsPartition || o.Open && o.For() >= Noticeable
	}
	frequent := slices.ContainsFunc(g.Anomalies, CountsRebalances) && len(f.Triggered) > startLeaveReturn
	deployments := 0
	for _, e := range g.Events {
		if verb := scenario.Verb(e.Verb); verb == scenario.Rollout || verb == scenario.RollingRestart {
			deployments++
		}
	}
	budget := time.Duration(g.Partitions*max(1, deployments)) * routineCost
	switch {
	case len(f.Removals)+len(f.Waits)+len(f.Failures)+len(f.Errors) > 0:
		return false
	case f.Kind == answer.TopicChange:
		return !frequent && findsPartitionsSoon(f, g, s)
	case !f.Kind.Planned(), slices.ContainsFunc(f.Outages, costly), f.Downtime > budget, frequent && f.Flaps():
		return false
	case f.Kind == answer.Startup:
		return !frequent || s.Broker.InitialRebalanceDelay > 0 || g.Consumer != nil
	case f.Kind == answer.Scaling:
		return !frequent || f.Worst().By == "" || turns(f) < 2
	}
	return true
}

// findsPartitionsSoon reports whether a topic change only added partitions, which waited for one quick metadata refresh.
// With auto.offset.reset=latest, even that wait loses records.
func findsPartitionsSoon(f *Fault, g *metrics.Group, s *scenario.Scenario) bool {
	otherChange := func(o *Occurrence) bool { return o.Verb != string(scenario.Partitions) }
	long := func(o metrics.Outage) bool { return o.Open || o.For() > QuickRefresh+Noticeable }
	improvable := func(fleet scenario.Fleet) bool {
		c := &fleet.Plan.Config
		return fleet.Plan.Group == g.Name && (c.MetadataMaxAge > QuickRefresh || c.AutoOffsetReset == "latest")
	}
	return !slices.ContainsFunc(f.Occurrences, otherChange) && !slices.ContainsFunc(f.Outages, long) &&
		!slices.ContainsFunc(s.Fleets, improvable)
}

// InOrder returns a copy of the occurrences in order of time.
func (f *Fault) InOrder() []*Occurrence {
	return stable.Sorted(f.Occurrences, func(a, b *Occurrence) int { return cmp.Compare(a.At, b.At) })
}

// turns counts how often scaling changed its direction. One scale-out and one scale-in are what an autoscaler is for.
func turns(f *Fault) int {
	return len(slices.CompactFunc(f.InOrder(), func(a, b *Occurrence) bool { return a.Returned == b.Returned })) - 1
}

// FlapsInto reports whether the fault is an autoscaler that keeps changing direction, and so triggers most of the long
// rebalances that another fault prolongs. The downtime then counts for that fault, but less scaling avoids it too.
func (f *Fault) FlapsInto(other *Fault) bool {
	if f.Kind != answer.Scaling || f == other || f.Worst().By == "" || turns(f) < 2 {
		return false
	}
	long, triggered := 0, 0
	for _, r := range other.Prolonged {
		if r.For() < Noticeable {
			continue
		}
		if long++; slices.ContainsFunc(f.Triggered, func(own metrics.Rebalance) bool { return own.At == r.At }) {
			triggered++
		}
	}
	return 2*triggered > long
}

// CountsRebalances reports whether an anomaly is about the number of rebalances.
func CountsRebalances(a metrics.Anomaly) bool {
	return a.Kind == metrics.Frequent || a.Kind == metrics.Storm || a.Kind == metrics.GenerationLoop
}
