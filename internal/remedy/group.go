package remedy

import (
	"slices"

	"simulate/sim/scenario"
)

// Processes names the fleets whose processes run the group's consumers. Sink tasks run in Connect workers.
func Processes(s *scenario.Scenario, group string) (names []string) {
	for _, f := range s.Fleets {
		hosts := func(tasks *scenario.Fleet) bool { return Hosts(&f, tasks) }
		if f.Plan.Group == group && f.TasksOf == "" || slices.ContainsFunc(Fleets(s, group), hosts) {
			names = append(names, f.Name)
		}
	}
	return names
}

// Concerns reports whether an event can act on the group.
func Concerns(s *scenario.Scenario, group string, e *scenario.Event) bool {
	if len(e.Who) == 0 {
		return (e.Group == "" || e.Group == group) && (e.CoordinatorOf == "" || e.CoordinatorOf == group)
	}
	return slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool {
		return Affects(e, &f) && (f.Plan.Group == group || slices.Contains(Processes(s, group), f.Name))
	})
}

// Events returns those of a scenario that can act on the group.
func Events(s *scenario.Scenario, group string) []scenario.Event {
	return slices.DeleteFunc(slices.Clone(s.Events), func(e scenario.Event) bool { return !Concerns(s, group, &e) })
}

// HasRates reports whether some event of the group says how often it happens.
func HasRates(s *scenario.Scenario, group string) bool {
	return slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.PerDay > 0 && Concerns(s, group, &e) })
}
