package lint

import (
	"fmt"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/sim/metrics"
)

// autoscalerFlaps reports settings with which an autoscaler keeps adding and removing pods.
func autoscalerFlaps(v *view) {
	for _, g := range v.groups {
		for _, i := range g.fleets {
			if v.Fleets[i].Autoscaler != nil {
				v.autoscalerFlaw(g, i)
			}
		}
	}
}

func (v *view) autoscalerFlaw(g group, fleet int) {
	f := &v.Fleets[fleet]
	x := remedy.Subject{Scenario: v.Scenario, Group: &metrics.Group{Name: g.name, Partitions: v.partitionsOf(g)}}
	fix := x.AutoscalerFlaw(f)
	report := func(key string, value any, format string, args ...any) {
		set := fmt.Sprintf("fleet.%s.autoscaler.%s=%v", f.Name, key, value)
		v.report(fleetKey(fleet, "autoscaler."+key), cure{answer.Clause(answer.Client{}, fix), set}, format, args...)
	}
	switch fix {
	case answer.RaiseMinimum:
		report("min", x.SteadyReplicas(), "at the minimum of %s, the busiest consumer of %s needs %.0f%% of its capacity. "+
			"The autoscaler removes pods when the lag is low, so the lag returns",
			metrics.Plural(max(1, f.Autoscaler.Min), "pod"), f.Name, 100*remedy.MinimumLoad(v.Scenario, f))
	case answer.RaiseLagThreshold:
		report("lag", x.LagThreshold(), "%s commits every %s, so uncommitted records alone exceed the autoscaler's lag threshold of %d",
			f.Name, in(f.Plan.Config.AutoCommitInterval), f.Autoscaler.Lag)
	case answer.DelayScaleUp:
		report("scale-up-stabilization", in(x.ScaleUpWindow()), "the callbacks of one rebalance of %s build enough lag to make "+
			"the autoscaler add pods, which starts the next rebalance", f.Name)
	case answer.Stabilize:
		report("stabilization", in(remedy.DefaultStabilization), "with a stabilization window of %s, the autoscaler of %s removes "+
			"pods in a brief dip and adds them again. Each change starts a rebalance", in(f.Autoscaler.Stabilization), f.Name)
	}
}
