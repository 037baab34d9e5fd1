package verdict

import (
	"fmt"
	"slices"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/remedy"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// Untested returns the first reasons why a run that passes may not have tested what its scenario describes. The scenario
// may be nil.
func Untested(s *scenario.Scenario, run *metrics.Summary) (all []string) {
	const most = 2
	for _, w := range run.Warnings {
		all = append(all, "At "+at(w.At)+", "+textfmt.Clean(w.Text)+".")
	}
	for i := 0; s != nil && i < len(run.Groups); i++ {
		g := &run.Groups[i]
		if endsTooSoon(s, g) {
			all = append(all, "The run ends during an outage of "+textfmt.Short(g.Name)+", before its timeouts can expire. Raise duration.")
		}
		if ignoresEnforcement(g) {
			all = append(all, "No rebalance of "+textfmt.Short(g.Name)+" follows enforce-rebalance. Its client or protocol may ignore that event.")
		}
		all = append(all, missedDrop(s, g)...)
		for _, f := range remedy.Fleets(s, g.Name) {
			all = append(all, unused(s, f)...)
		}
	}
	return all[:min(most, len(all))]
}

// endsTooSoon reports whether a scripted fault stops partitions at the end of a run, and has not been followed by an eviction.
func endsTooSoon(s *scenario.Scenario, g *metrics.Group) bool {
	fleets := remedy.Fleets(s, g.Name)
	if len(fleets) == 0 || len(g.Outages) == 0 || len(g.Events) == 0 || g.Members == 0 {
		return false
	}
	o, plan := &g.Outages[len(g.Outages)-1], &fleets[0].Plan
	evicted := slices.ContainsFunc(harm.Timeouts(g), func(e metrics.Eviction) bool { return e.At >= o.Since })
	return o.Open && o.Since >= g.Events[0].At && !evicted && o.For() < max(plan.Config.SessionTimeout, plan.RebalanceTimeout())
}

func ignoresEnforcement(g *metrics.Group) bool {
	return len(g.Rebalances) > 0 && slices.ContainsFunc(g.Events, func(e metrics.Happening) bool {
		return e.Verb == string(scenario.EnforceRebalance) && e.At > g.Rebalances[len(g.Rebalances)-1].Until
	})
}

// missedDrop names the first drop of a member that had gone, as after a rollout. The engine does not warn of it, because a
// process can start during a drop.
func missedDrop(s *scenario.Scenario, g *metrics.Group) []string {
	if slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.Do == scenario.Drop && (e.Broker != 0 || e.CoordinatorOf != "") }) {
		return nil // the member may need no such broker
	}
	for _, e := range g.Events {
		if e.Verb != string(scenario.Drop) || e.For < harm.Noticeable {
			continue
		}
		hadGone := slices.ContainsFunc(g.Leaves, func(l metrics.Leave) bool { return l.Who == e.Who && l.At < e.At }) ||
			slices.ContainsFunc(g.Evictions, func(v metrics.Eviction) bool { return v.Who == e.Who && v.At < e.At && !v.Alive })
		overlaps := func(o metrics.Outage) bool { return o.Since < e.At.Add(e.For) && (o.Open || o.Until > e.At) }
		if hadGone && !slices.ContainsFunc(g.Outages, overlaps) {
			return []string{fmt.Sprintf("At %s, the drop of %s stopped no partition, and that member had stopped before. "+
				"Use any(FLEET) to select a running one.", at(e.At), textfmt.Short(e.Who))}
		}
	}
	return nil
}

const skipsBacklog = " skips the backlog, because auto.offset.reset is latest."

// unused names what a scenario says about a fleet, but no run of it applies.
func unused(s *scenario.Scenario, f *scenario.Fleet) (all []string) {
	name := textfmt.Short(f.Name)
	if f.Plan.PerRecord.Quantile(remedy.Extreme) > 0 && !s.HasRecords() {
		all = append(all, "The per-record time of "+name+" has no effect, because no topic has a rate or a backlog.")
	}
	if remedy.SilentInStall(f) && f.Plan.Processing.Quantile(remedy.Extreme) > 0 && !s.HasRecords() {
		all = append(all, "The processing time of "+name+" has no effect, because its handler runs only for records. Give a topic a rate.")
	}
	all = append(all, nonEmpty(remedy.HiddenOverload(s, f), hiddenPollTimeout(s, f))...)
	if _, skipped := remedy.Traffic(s, f.Plan.Group); skipped > 0 {
		all = append(all, name+skipsBacklog)
	}
	all = append(all, nonEmpty(wholeBacklog(s, f))...)
	if delay := remedy.StallDelay(s, f); delay > harm.Noticeable {
		all = append(all, fmt.Sprintf("A stall of %s begins with its next record, and a member gets one only every %s. "+
			"Raise the rate to test it.", name, textfmt.Duration(delay)))
	}
	for i := range s.Events {
		e := &s.Events[i]
		if e.Do == scenario.Configure && remedy.Affects(e, f) && !startsLater(s, e, f) {
			all = append(all, fmt.Sprintf("Event %d configures %s for its next start, but no event starts it again.", i+1, name))
		}
	}
	return all
}

func hiddenPollTimeout(s *scenario.Scenario, f *scenario.Fleet) string {
	r, _ := remedy.SlowRevocation(s, f)
	return remedy.HiddenPollTimeout(s, f, r.Batch)
}

// hiddenPollTimeouts returns the warning for the first fleet of a group that has one.
func hiddenPollTimeouts(s *scenario.Scenario, group string) []string {
	for _, f := range remedy.Fleets(s, group) {
		if warning := hiddenPollTimeout(s, f); warning != "" {
			return []string{warning}
		}
	}
	return nil
}

func startsLater(s *scenario.Scenario, configure *scenario.Event, f *scenario.Fleet) bool {
	starting := []scenario.Verb{scenario.Start, scenario.Scale, scenario.Restart, scenario.RollingRestart, scenario.Rollout, scenario.CrashLoop}
	return f.Pod != nil || f.StartAt >= configure.At || slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
		return slices.Contains(starting, e.Do) && (e.At >= configure.At || e.Every != nil || e.Do == scenario.RollingRestart) && remedy.Affects(&e, f)
	})
}

// autoscalerMayFlap reports whether an autoscaler that follows the lag can keep scaling under a steady load. One run may miss
// that, because it depends on when the autoscaler samples the lag.
func (g *group) autoscalerMayFlap() bool {
	x := g.subject(nil)
	if len(g.fleets) != 1 || !remedy.FollowsLag(g.fleets[0]) {
		return false
	}
	scaled := slices.ContainsFunc(g.faults, func(f *harm.Fault) bool { return f.Kind == answer.Scaling && len(f.Triggered) > 1 })
	flaw := x.AutoscalerFlaw(g.fleets[0])
	if flaw == answer.Stabilize && remedy.CallbackTime(g.fleets[0]) == 0 { // a rebalance then builds little lag
		flaw = ""
	}
	return flaw != "" || scaled && x.SteadyReplicas() > 0
}

// wholeBacklog says that a run gives a client without a limit on its batches more records at once than a fetch would hold.
func wholeBacklog(s *scenario.Scenario, f *scenario.Fleet) string {
	const usualFetch = 10_000 // records of 100 bytes in 1 MiB, the default limit for a partition
	if remedy.UnlimitedBatch(s, f) <= usualFetch {
		return ""
	}
	return "Runs do not limit the size of a fetch, so one batch holds a consumer's whole backlog. " +
		"That can overstate batch times and redeliveries."
}
