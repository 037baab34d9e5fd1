package safety

import (
	"context"
	"fmt"
	"slices"
	"time"

	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/sim/assignors"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// standardDeployment returns the deployment of a group whose scenario describes none. The pods of a Deployment get a rollout
// with the defaults of Kubernetes, because a restart would keep their names and their local state.
func standardDeployment(s *scenario.Scenario, group string) scenario.Event {
	who, fleets := members(s, group, scenario.ByFleet), remedy.Fleets(s, group)
	if !slices.ContainsFunc(fleets, func(f *scenario.Fleet) bool { return !s.IsDeployment(f) }) {
		quarter := scenario.Portion{N: 25, Percent: true}
		return scenario.Event{Do: scenario.Rollout, Who: who, Kind: scenario.Deployment, MaxSurge: quarter, MaxUnavailable: quarter}
	}
	return scenario.Event{
		Do: scenario.RollingRestart, Who: who, Graceful: true,
		Down: random.Constant(standardDown), Gap: 30 * time.Second, Batch: (fleets[0].Count + 9) / 10,
	}
}

// UnseenCost says in a clause what a change costs in a case that the scenario lacks, or returns "".
func (r *Runner) UnseenCost(ctx context.Context, before, after *scenario.Scenario, group string) string {
	if keepsHungMember(before, after, group) {
		return "can let a hung consumer keep its partitions, because the client has no poll timeout. Fix the stall first"
	}
	return r.rolloutCost(ctx, before, after, group)
}

// keepsHungMember reports whether a change to cooperative rebalancing ends the only way in which a stalled member is removed.
// Such a member then rejoins in time, unless it has a partition to give up.
func keepsHungMember(before, after *scenario.Scenario, group string) bool {
	for i, f := range remedy.Fleets(before, group) {
		hangs := func(e scenario.Event) bool {
			return e.Do == scenario.Stall && e.PerDay == 0 && remedy.Affects(&e, f) && e.For.Quantile(0.5) > f.Plan.RebalanceTimeout()
		}
		was, will := f.Plan.Config.Assignors, remedy.Fleets(after, group)[i].Plan.Config.Assignors
		turnsCooperative := !assignors.Cooperative(was) && assignors.Cooperative(will)
		if turnsCooperative && remedy.HoldsRebalance(f) && !remedy.SilentInStall(f) && slices.ContainsFunc(before.Events, hangs) {
			return true
		}
	}
	return false
}

// rolloutCost says in a clause what a change costs stateful tasks in a rollout that the scenario lacks, or returns "".
// In a Deployment, a task that moves to an old pod has to restore its state twice.
func (r *Runner) rolloutCost(ctx context.Context, before, after *scenario.Scenario, group string) string {
	losesState := func(f *scenario.Fleet) bool { return remedy.HasState(f) && before.IsDeployment(f) }
	if HasDeployment(before, group) {
		return ""
	}
	for i, f := range remedy.Fleets(before, group) {
		keepsTasks := f.Static && !f.RandomInstanceID && !f.SharedInstanceID && !before.IsDeployment(f)
		if keepsTasks && remedy.HasState(f) && !remedy.Fleets(after, group)[i].Static {
			return "moves tasks with state in every restart. Add your rollout to the scenario"
		}
	}
	if !slices.ContainsFunc(remedy.Fleets(before, group), losesState) {
		return ""
	}
	was, will := r.deploymentDowntime(ctx, before, group), r.deploymentDowntime(ctx, after, group)
	if impact.Material(was, will, ForFullStop.Seconds()) <= 0 {
		return ""
	}
	return fmt.Sprintf("adds %.0fs of downtime per partition to a default rollout. Add your rollout to the scenario", will-was)
}

// ProlongsDeployment reports whether a change adds downtime to a deployment that the scenario lacks.
func (r *Runner) ProlongsDeployment(ctx context.Context, before, after *scenario.Scenario, group string) bool {
	return !HasDeployment(before, group) &&
		impact.Material(r.deploymentDowntime(ctx, before, group), r.deploymentDowntime(ctx, after, group), ForRestart.Seconds()) > 0
}

// deploymentDowntime returns the mean downtime per partition of the standard deployment, in seconds.
func (r *Runner) deploymentDowntime(ctx context.Context, s *scenario.Scenario, group string) float64 {
	const runs = 16
	rollout := standard(s, group, standardDeployment(s, group))
	return impact.MeanPerPartition(Impacts(r.Sample(ctx, rollout, runs)), Partitions(rollout.Scenario, group))
}
