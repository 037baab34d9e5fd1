package safety

import (
	"context"
	"slices"

	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// ProbeRuns is how many jittered runs a group has to survive to pass a short fault.
const ProbeRuns = 24

const brokerCrash, brokerRestart = "a crash of the coordinator's broker", "a restart of the coordinator's broker"

// OfBrokers reports whether all of some named faults are the floor's failovers of the coordinator.
func OfBrokers(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return name != brokerCrash && name != brokerRestart })
}

// Floor returns the ordinary trouble that any group meets in production, whatever its scenario holds.
func Floor(s *scenario.Scenario, group string) (faults []Fault) {
	floor := s.SafetyFloor()
	if floor.Drop > 0 {
		name := "a " + metrics.Brief(floor.Drop) + " network drop of "
		faults = append(faults,
			probe(s, group, name+"all members", lasting(scenario.Drop, members(s, group, scenario.ByFleet), floor.Drop)),
			probe(s, group, name+"one member", lasting(scenario.Drop, members(s, group, scenario.ByAny), floor.Drop)))
	}
	if floor.BrokerRestart > 0 {
		restart := scenario.Event{Do: scenario.BrokerRestart, CoordinatorOf: group, Down: random.Constant(floor.BrokerRestart)}
		faults = append(faults, probe(s, group, brokerCrash, restart))
		restart.Graceful = true
		faults = append(faults, probe(s, group, brokerRestart, restart))
	}
	return faults
}

// BreaksFloor names the first fault of the floor that harms the group after a change but not before it, or returns "".
func (r *Runner) BreaksFloor(ctx context.Context, before, after *scenario.Scenario, group string) string {
	current := Floor(before, group)
	for i, fault := range Floor(after, group) {
		if r.Harms(ctx, fault, ProbeRuns) && !r.Harms(ctx, current[i], ProbeRuns) {
			return fault.Name
		}
	}
	return ""
}
