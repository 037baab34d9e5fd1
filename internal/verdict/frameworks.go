package verdict

import (
	"cmp"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/remedy"
	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// probing reports the periodic rebalances of a Streams application that is moving state.
func (g *group) probing() *answer.Finding {
	list := slices.DeleteFunc(slices.Clone(g.Rebalances), func(r metrics.Rebalance) bool { return r.ClientReason != trace.ProbingRebalance })
	if len(list) == 0 {
		return nil
	}
	brief := metrics.Plural(len(list), "probing rebalance")
	f := &answer.Finding{
		Level: answer.Warn, Title: "PROBING REBALANCES", Summary: g.name + " had " + brief + ", the last at " + at(list[len(list)-1].At), Brief: brief,
		Cause: []string{
			"Streams moves a stateful task only after a warm-up replica has restored its state.",
			"It rebalances every probing.rebalance.interval.ms to check, until all tasks have moved. Processing continues meanwhile.",
		},
		Fixes: g.fixes(nil, answer.FinishWarmUp),
	}
	if g.all(func(f *scenario.Fleet) bool {
		return f.Plan.Config.Streams.AcceptableLag > remedy.Profile(f).Config.Streams.AcceptableLag
	}) {
		f.Cause = append(f.Cause, "The run assumes changelogs longer than acceptable.recovery.lag. With shorter ones, tasks move at once.")
	}
	return f
}

// frameworkWait explains an outage that lasted long after its rebalances because the framework held tasks back.
func (g *group) frameworkWait(fault *harm.Fault) (cause string, fixes []answer.FixID) {
	o := g.worstOutage(fault)
	if o.For() < harm.Noticeable {
		return "", nil
	}
	for _, f := range g.fleets {
		c, settled := &f.Plan.Config, o.Since
		lost, expired := false, false
		var stable time.Duration // for how long the group was Stable during the outage
		for i := range g.Rebalances {
			if r := &g.Rebalances[i]; r.At >= o.Since && r.At < o.Until {
				stable += r.At.Sub(settled)
				settled = r.Until
				lost = lost || r.Reason == trace.Left || r.Reason == trace.SessionExpired
				expired = expired || r.ClientReason == trace.ScheduledRebalance
			}
		}
		waited := stable >= harm.Noticeable && fault.Kind.Planned() && len(fault.Removals) == 0 && g.TimeIn[wire.Empty] < time.Second
		// A restoration goes on through later rebalances that leave its task in place.
		restore, sinceLast := c.Streams.RestoreTime, o.Until.Sub(settled)
		restored := sinceLast >= restore || sinceLast >= harm.Noticeable && restore <= o.For() && 2*restore > o.For()
		switch {
		case c.ScheduledRebalanceDelay >= harm.Noticeable && (expired || lost && o.Open && g.Members > 0):
			return "Connect leaves a lost worker's tasks unassigned for scheduled.rebalance.max.delay.ms (" +
					textfmt.Duration(c.ScheduledRebalanceDelay) + "), even if the worker returns sooner. Downtime counts tasks here.",
				[]answer.FixID{answer.LowerTasksDelay}
		case c.ScheduledRebalanceDelay >= harm.Noticeable && waited:
			return "Connect leaves a stopped worker's tasks unassigned for up to scheduled.rebalance.max.delay.ms (" +
				textfmt.Duration(c.ScheduledRebalanceDelay) + "). Downtime counts tasks here.", []answer.FixID{answer.LowerTasksDelay}
		case restore > 0 && restored && g.Members > 0 && g.Unassigned > o.Downtime/2 && (settled > o.Since || !c.Streams.PersistentState):
			fixes = []answer.FixID{answer.PersistState, answer.Standbys}
			gone := (fault.Kind == answer.Crash || fault.Kind == answer.Scaling) && !fault.Worst().Returned
			if fault.Kind == answer.Deployment && g.report.Input.IsDeployment(f) { // the rollout replaces the standbys too
				fixes = fixes[:1]
			} else if gone || c.Streams.PersistentState {
				fixes = fixes[1:]
			} else if fault.Kind == answer.Crash && fault.Worst().Away() > c.SessionTimeout { // other instances take the tasks first
				slices.Reverse(fixes)
			}
			return "Tasks had to restore their state before they could run.", fixes
		}
	}
	return "", nil
}

// retrying reports Spring listeners that threw. They keep polling, so the group itself can look healthy.
func (g *group) retrying() *answer.Finding {
	events := slices.DeleteFunc(slices.Clone(g.Events), func(e metrics.Happening) bool { return scenario.Verb(e.Verb) != scenario.FailRecords })
	evicts := slices.ContainsFunc(g.faults, func(f *harm.Fault) bool { return f.Kind == answer.ListenerError && len(f.Removals)+len(f.Overruns) > 0 })
	if len(events) == 0 || g.Records == nil || evicts { // the finding about the evictions says more
		return nil
	}
	var who []string
	for _, e := range events {
		who = append(who, e.Who)
	}
	slices.Sort(who)
	who = slices.Compact(who)
	length := func(e metrics.Happening) time.Duration { return min(e.For, g.nextExit(e.Who, e.At).Sub(e.At)) }
	longest := slices.MaxFunc(events, func(a, b metrics.Happening) int { return cmp.Compare(length(a), length(b)) })
	span := textfmt.Duration(length(longest))
	if slices.ContainsFunc(events, func(e metrics.Happening) bool { return length(e) != length(longest) }) {
		span = "up to " + span
	}
	if len(events) > len(who) {
		span += " at a time"
	}
	activity, attempts := "in error-handler retries", ""
	for _, fleet := range g.fleets {
		if retries := fleet.Plan.Config.Spring.MaxRetries; remedy.Runs(fleet, longest.Who) {
			attempts = " (" + metrics.Plural(retries+1, "attempt") + ")"
			if retries == 0 {
				activity = "skipping failed records"
			}
		}
	}
	consumers := metrics.Plural(min(len(who), g.Partitions), "consumer") // one without a partition gets no record
	f := &answer.Finding{
		Level: answer.Warn, Title: "LISTENER FAILING", Summary: consumers + " of " + g.name + " spent " + span + " " + activity,
		Brief: span + " " + activity,
		Cause: []string{
			"The listener of " + textfmt.AndOthers(textfmt.Short(longest.Who), len(who)) + " threw for every record from " + at(longest.At) + ".",
			"The error handler skips a record once its retries run out" + attempts + ".",
		},
		Fixes: g.fixes(nil, answer.FixListener), Blame: &answer.Blame{Fault: answer.ListenerError, Members: who},
	}
	if length(longest) > g.report.Scenario.StuckAfter {
		f.Level = answer.Bad
	}
	return f
}

// nextExit returns when a process first exited after a time, or else the end of the run.
func (g *group) nextExit(who string, after clock.Time) clock.Time {
	next := g.report.At
	for _, fault := range g.faults {
		for _, o := range fault.Occurrences {
			if o.Kind.Exits() && o.Who == who && o.At > after {
				next = min(next, o.At)
			}
		}
	}
	return next
}
