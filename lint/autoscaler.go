package lint

import (
	"fmt"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// shortWindow is the longest scale-down stabilization window that lint calls short.
const shortWindow = 2 * time.Minute

// scalesDown reports whether an autoscaler can remove pods of a fleet.
func scalesDown(f *scenario.Fleet) bool {
	return f.Autoscaler != nil && f.Autoscaler.Min < max(f.Autoscaler.Max, f.Count)
}

// autoscalerFlaps reports settings with which an autoscaler keeps adding and removing pods.
func autoscalerFlaps(v *view) {
	for _, g := range v.groups {
		for _, i := range g.fleets {
			f := &v.Fleets[i]
			if !scalesDown(f) || f.Autoscaler.ScaleDown.Select == "disabled" {
				continue
			}
			// A longer window only slows a cycle that has one of these causes.
			if len(g.fleets) == 1 && v.scalesOnSteadyLoad(g) {
				continue
			}
			if window := f.Autoscaler.Stabilization; window <= shortWindow {
				v.reportAutoscaler(i, "stabilization", in(remedy.DefaultStabilization), answer.Stabilize,
					"with a stabilization window of %s, the autoscaler of %s removes pods in a brief dip and adds them again. "+
						"Each change starts a rebalance", in(window), f.Name)
			}
		}
	}
}

// scalesOnSteadyLoad reports an autoscaler that follows the lag and adds pods although the load does not change.
func (v *view) scalesOnSteadyLoad(g group) bool {
	fleet := g.fleets[0]
	f := &v.Fleets[fleet]
	if !remedy.CanCarryLoad(v.Scenario, f) {
		return false
	}
	x := remedy.Subject{Scenario: v.Scenario, Group: &metrics.Group{Name: f.Plan.Group, Partitions: v.partitionsOf(g)}}
	load := remedy.MinimumLoad(v.Scenario, f)
	switch replicas, threshold, window := x.SteadyReplicas(), x.LagThreshold(), x.ScaleUpWindow(); {
	case replicas > 0 && load >= 1:
		v.reportAutoscaler(fleet, "min", fmt.Sprint(replicas), answer.RaiseMinimum,
			"at the minimum of %s, the busiest consumer of %s needs %.0f%% of its capacity. The autoscaler removes pods "+
				"when the lag is low, so the lag returns", metrics.Plural(max(1, f.Autoscaler.Min), "pod"), f.Name, 100*load)
	case threshold > 0:
		v.reportAutoscaler(fleet, "lag", fmt.Sprint(threshold), answer.RaiseLagThreshold,
			"%s commits every %s, so uncommitted records alone exceed the autoscaler's lag threshold of %d",
			f.Name, in(f.Plan.Config.AutoCommitInterval), f.Autoscaler.Lag)
	case window > 0:
		v.reportAutoscaler(fleet, "scale-up-stabilization", in(window), answer.DelayScaleUp,
			"the callbacks of one rebalance of %s build enough lag to make the autoscaler add pods, which starts the next rebalance",
			f.Name)
	default:
		return false
	}
	return true
}

// reportAutoscaler reports a key of a fleet's autoscaler, with the value to try.
func (v *view) reportAutoscaler(fleet int, key, value string, fix answer.FixID, format string, args ...any) {
	set := fmt.Sprintf("fleet.%s.autoscaler.%s=%s", v.Fleets[fleet].Name, key, value)
	v.report(fleetKey(fleet, "autoscaler."+key), cure{answer.Clause(answer.Client{}, fix), set}, format, args...)
}
