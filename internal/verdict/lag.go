package verdict

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/impact"
	"simulate/internal/phrase"
	"simulate/internal/remedy"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// In seconds' worth of records: the lag that the commit interval alone explains, and the lag that counts as a backlog.
const (
	commitSeconds = 5
	longBacklog   = 60
)

// consumers counts those of a group's only fleet at the end, including any that a fault keeps out of the group.
func (g *group) consumers() int {
	removes := func(f *harm.Fault) bool {
		interrupts := !f.Kind.Exits() || f.Kind == answer.CrashLoop
		return interrupts && len(f.Removals) > 0 || f.Kind == answer.LivenessProbe
	}
	shrinks := func(f *harm.Fault) bool {
		gone := slices.ContainsFunc(f.Occurrences, func(o *harm.Occurrence) bool { return !o.Returned })
		return f.Kind == answer.Scaling || gone && (f.Kind == answer.Deployment || f.Kind == answer.Crash)
	}
	if g.has(metrics.ViciousCircle) || slices.ContainsFunc(g.faults, removes) && !slices.ContainsFunc(g.faults, shrinks) {
		return max(g.Members, g.fleets[0].Count*g.fleets[0].Plan.Consumers())
	}
	return g.Members
}

// scalesUpAgain reports whether the run ends in the low phase of an autoscaler that follows the lag and can carry the load.
func (g *group) scalesUpAgain() bool {
	scaled := slices.ContainsFunc(g.faults, func(fault *harm.Fault) bool { return fault.Kind == answer.Scaling })
	return scaled && remedy.CanCarryLoad(g.report.Input, g.fleets[0])
}

// overloaded reports lag that grows because the consumers are too slow, whatever else happens to them.
func (g *group) overloaded() *answer.Finding {
	load, r := g.load, g.Records
	if r == nil || load <= 1 || len(g.FatalErrors()) > 0 || float64(r.Lag) <= commitSeconds*r.Trend.Arrival || g.scalesUpAgain() {
		return nil
	}
	f := g.growing()
	f.Blame, f.Brief = &answer.Blame{Fault: answer.Overload}, fmt.Sprintf("the load is %.0f%% of capacity", 100*load)
	// Commits come in steps of whole batches, so their rate over part of a run says little.
	f.Cause = []string{fmt.Sprintf("Records arrive at %s, but the consumers can process only %s. The load is %.0f%% of their capacity. "+
		"No timeout can fix that.", rate(r.Trend.Arrival), rate(r.Trend.Arrival/load), 100*load)}
	plan := &g.fleets[0].Plan
	if fixed := remedy.FixedShare(g.report.Input, g.fleets[0]); fixed > 0.25 {
		f.Cause = append(f.Cause, fmt.Sprintf("The fixed time of each poll or commit is %.0f%% of the work.", 100*fixed))
	}
	if a := g.fleets[0].Autoscaler; a != nil && !remedy.FollowsLag(g.fleets[0]) && a.Max*plan.Consumers() > g.consumers() {
		f.Cause = append(f.Cause, fmt.Sprintf("The autoscaler allows %d pods, but in this scenario it follows the scripted demand, not the load.", a.Max))
	}
	return g.withAutoscaler(g.withCapacity(f))
}

// withCapacity adds to a finding about overload how many consumers would keep up, or why more would not.
func (g *group) withCapacity(f *answer.Finding) *answer.Finding {
	if busiest := g.busiestLoad(); busiest > g.load+0.005 {
		f.Cause = append(f.Cause, fmt.Sprintf("The busiest consumer has at least %.0f%%.", 100*busiest))
	}
	fleet := g.fleets[0]
	topics := slices.DeleteFunc(slices.Clone(g.report.Input.Topics), func(t scenario.Topic) bool {
		return !harm.Subscribes(fleet.Plan.Topics, fleet.Plan.Pattern, t.Name)
	})
	hasSpare := func(t scenario.Topic) bool { return t.Partitions > g.consumers() }
	usesRange := !fleet.Plan.Config.ConsumerProtocol && slices.Index(fleet.Plan.Config.Assignors, "range") == 0
	switch needed := remedy.ConsumersNeeded(g.load*float64(min(g.consumers(), g.Partitions)), g.Partitions); {
	case fleet.Plan.Client == "sarama":
		f.Cause = append(f.Cause, "sarama already consumes all partitions in parallel.")
	case len(topics) == 1 && needed > 0:
		f.Cause = append(f.Cause, fmt.Sprintf("The %d partitions need at least %d consumers to catch up, not %d.",
			g.Partitions, needed, g.consumers()))
	case remedy.HasHotPartition(g.report.Input, fleet):
		f.Cause = append(f.Cause, "One consumer cannot keep up with even one partition.")
	case len(topics) > 1 && usesRange && remedy.CanChooseAssignor(fleet) && !slices.ContainsFunc(topics, hasSpare):
		f.Cause = append(f.Cause, "The range assignor would leave more consumers idle.")
		f.Fixes = append(f.Fixes, g.fixes(nil, answer.BalancedAssignor)...)
	}
	return f
}

// busiestLoad returns the load of the busiest final consumer. It is 0 if unknown, or if an autoscaler can change it.
func (g *group) busiestLoad() float64 {
	addsPartitions := slices.ContainsFunc(g.Events, func(e metrics.Happening) bool { return e.Verb == string(scenario.Partitions) })
	// After a recent rebalance, a missing member may only be restarting.
	settled := g.State == wire.Stable && len(g.Rebalances) > 0 && g.report.At.Sub(g.Rebalances[len(g.Rebalances)-1].Until) > 2*time.Minute
	if g.load == 0 || addsPartitions || g.fleets[0].Autoscaler != nil || len(g.FatalErrors()) > 0 || !settled {
		return 0
	}
	return remedy.BusiestLoad(g.report.Input, g.fleets[0], g.consumers())
}

// withAutoscaler adds to a finding about lag that an autoscaler has yet to add the missing consumers.
func (g *group) withAutoscaler(f *answer.Finding) *answer.Finding {
	if g.load > 1 && impact.MayScaleUp(g.report.Input, g.Group) {
		f.Cause = append(f.Cause, "The autoscaler is below its maximum and may still add pods. Run longer to see where the lag settles.")
		f.Fixes = g.fixes(nil, answer.RaiseMinimum)
	}
	return f
}

// withToleratedLag adds to a finding about a backlog that the autoscaler needs it to keep enough pods.
func (g *group) withToleratedLag(f *answer.Finding) *answer.Finding {
	if !g.subject(nil).MinimumIsTooLow() {
		return f
	}
	f.Cause = append(f.Cause, fmt.Sprintf("The autoscaler's minimum cannot carry the load, and it runs one pod per %s records of lag.",
		textfmt.Count(int64(g.fleets[0].Autoscaler.Lag))))
	f.Fixes = g.fixes(nil, answer.RaiseMinimum)
	return f
}

func (g *group) growing() *answer.Finding {
	t, lag, relief := &g.Records.Trend, textfmt.Count(g.Records.Lag), answer.AddConsumers
	if g.report.Input != nil {
		relief = remedy.Relief(g.report.Input, g.Name)
	}
	return &answer.Finding{
		Level: answer.Bad, Title: "LAG GROWING", Summary: g.name + " is " + lag + " records behind and not catching up",
		Brief: "lag growing", Fixes: g.fixes(nil, relief),
		Cause: []string{fmt.Sprintf("Since %s, records arrived at %s and were committed at %s.", at(t.Since), rate(t.Arrival), rate(max(0, t.Arrival-t.Growth)))},
	}
}

// withImbalance adds an uneven assignment to a finding about lag. More consumers would only be idle too.
func (g *group) withImbalance(f *answer.Finding) *answer.Finding {
	lasts := func(a metrics.Anomaly) bool { return a.Kind == metrics.Imbalance && a.Until == g.report.At }
	canSpread := func(f *scenario.Fleet) bool {
		return remedy.CanChooseAssignor(f) && !remedy.HasHotPartition(g.report.Input, f)
	}
	if i := slices.IndexFunc(g.Anomalies, lasts); i >= 0 && g.all(canSpread) {
		f.Cause = append(f.Cause, textfmt.Capital(phrase.AnomalyNoun(&g.Anomalies[i]))+".")
		f.Fixes = append(g.fixes(nil, answer.BalancedAssignor), f.Fixes...)
	}
	return f
}

// isPlaceholder reports whether a lag comes from the endless backlog that reproduce writes.
func isPlaceholder(lag int64) bool { return lag >= answer.EndlessBacklog/2 }

// lagging reports any other growing lag, a large backlog at the end, or an overload that the run hides.
func (g *group) lagging() *answer.Finding {
	switch r := g.Records; {
	case r == nil || g.overloaded() != nil:
		return nil
	case g.busiestLoad() > 1:
		f := g.growing()
		f.Cause = []string{fmt.Sprintf("The mean load is %.0f%% of capacity.", 100*g.load)}
		return g.withImbalance(g.withCapacity(f))
	case impact.AwaitsCommit(g.report.Input, g.Group):
	case impact.LagGrows(g.report.Input, g.Group, g.report.At):
		return g.withAutoscaler(g.withImbalance(g.growing()))
	case isPlaceholder(r.Lag):
	case float64(r.Lag) > max(float64(g.Partitions), longBacklog*r.Trend.Arrival):
		brief := textfmt.Count(r.Lag) + " records behind at the end"
		return g.withToleratedLag(g.withImbalance(&answer.Finding{
			Level: answer.Warn, Title: "BACKLOG", Summary: g.name + " is " + brief, Brief: brief, Fixes: g.fixes(nil, answer.AddConsumers),
			Cause: []string{fmt.Sprintf("Lag peaked at %s records at %s. Records arrive at %s.", textfmt.Count(r.MaxLag), at(r.MaxAt), rate(r.Trend.Arrival))},
		}))
	}
	for _, f := range g.fleets {
		if doubt := remedy.HiddenOverload(g.report.Input, f); doubt != "" {
			return &answer.Finding{
				Level: answer.Warn, Title: "POSSIBLE OVERLOAD", Summary: g.name + " keeps up in this run, but may not in production",
				Brief: "possible overload that the run does not show", Cause: []string{doubt},
			}
		}
	}
	return nil
}

func rate(perSecond float64) string {
	if perSecond < 10 {
		return strconv.FormatFloat(math.Round(100*perSecond)/100, 'f', -1, 64) + "/s"
	}
	return textfmt.Count(int64(math.Round(perSecond))) + "/s"
}
