package advice

import (
	"slices"
	"time"

	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// framework proposes changes to the settings of Spring, Streams and Connect.
func (p *proposer) framework(f *scenario.Fleet) {
	c := &f.Plan.Config
	set := func(kind runner.AdviceKind, key, value, caveat string) {
		p.found = append(p.found, Candidate{Kind: kind, Key: remedy.Path(f, key), Values: []string{value}, Words: key + "=%s", Caveat: caveat})
	}
	fails := slices.ContainsFunc(p.scenario.Events, func(e scenario.Event) bool { return e.Do == scenario.FailRecords && remedy.Affects(&e, f) })
	if limit := min(10*time.Second, c.MaxPollInterval/2).Truncate(time.Second); fails && c.Spring.BackOffBefore(c.Spring.MaxRetries) > limit {
		key := "back-off"
		if c.Spring.BackOffMultiplier > 1 {
			key = "back-off-max"
		}
		set(runner.SparesMember, key, limit.String(), "Raise the number of retries too, or failing records are skipped sooner.")
	}
	if t := c.Spring.ShutdownTimeout; t > 0 && !c.Spring.ImmediateStop && remedy.FullBatch(p.scenario, f) > t {
		set(runner.EndsWait, "immediate-stop", "true", "")
	}
	if c.Streams.RestoreTime > 0 && c.Streams.StandbyReplicas == 0 && len(p.group.Evictions)+len(p.group.Leaves) > 0 {
		set(runner.EndsWait, "num.standby.replicas", "1", "")
	}
	restart := remedy.Expose(p.scenario, f, remedy.Usual).Restart
	if delay := remedy.RoundUp(max(time.Minute, remedy.WithMargin(restart))); delay < c.ScheduledRebalanceDelay {
		p.add(runner.EndsWait, remedy.Path(f, "scheduled.rebalance.max.delay.ms"), "rebalance delay of %s", []string{metrics.Duration(delay)})
	}
}
