package lint

import "simulate/sim/scenario"

// renamesPods reports whether an event is the rollout of a Deployment.
func renamesPods(e *scenario.Event) bool {
	return e.Do == scenario.Rollout && e.Kind != scenario.StatefulSet
}

// replacesAllAtOnce reports whether a rollout deletes every old pod without waiting for a new one.
func replacesAllAtOnce(e *scenario.Event, f *scenario.Fleet) bool {
	if !renamesPods(e) {
		return f.Count == 1
	}
	return e.MaxUnavailable.Of(f.Count, false) >= f.Count
}

// staticDeployments reports static members whose pods get new names.
func (v *view) staticDeployments() {
	for i := range v.Fleets {
		if f := &v.Fleets[i]; f.Static && v.IsDeployment(f) {
			v.report(fleetKey(i, "static"), cure{"use a StatefulSet, or dynamic membership", "fleet." + f.Name + ".static=false"},
				"%s is a Deployment, so each new pod has a new group.instance.id. Each old member keeps its partitions "+
					"until its %s session timeout expires", f.Name, in(f.Plan.Config.SessionTimeout))
		}
	}
}

// staticAutoscaled reports static members that an autoscaler can remove.
func (v *view) staticAutoscaled() {
	for i := range v.Fleets {
		f := &v.Fleets[i]
		if a := f.Autoscaler; f.Static && a != nil && a.Min < max(a.Max, f.Count) && !leaves(&scenario.Event{Do: scenario.Stop}, f) {
			v.report(fleetKey(i, "static"), cure{"use dynamic membership, or a fixed number of pods", "fleet." + f.Name + ".static=false"},
				"static members of %s stay in the group after a scale-down. Their partitions are not consumed for up to %s",
				f.Name, in(f.Plan.Config.SessionTimeout))
		}
	}
}
