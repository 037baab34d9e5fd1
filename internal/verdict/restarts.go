package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/impact"
	"simulate/internal/liveness"
	"simulate/internal/phrase"
	"simulate/internal/remedy"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// earlyProbe reports a liveness probe that gives up before the application has booted. The finding rests on the
// settings, because a run with few starts may have no slow boot.
func (g *group) earlyProbe() *answer.Finding {
	for _, fleet := range g.fleets {
		if fleet.Pod == nil || cmp.Or(fleet.Pod.Startup, fleet.Pod.Liveness) == nil || fleet.Count == 0 {
			continue
		}
		probe, l, boot := "liveness probe", fleet.Pod.Liveness, fleet.Plan.Boot
		fix := answer.DelayProbe
		if fleet.Pod.Startup != nil {
			probe, l, fix = "startup probe", fleet.Pod.Startup, answer.LongerStartupProbe
		}
		earliest := liveness.InBoot(l).Limit()
		latest := earliest + l.Period // the first probe falls anywhere in one period
		if boot.Quantile(0.5) <= earliest || g.report.At.SinceStart() < fleet.StartAt+latest {
			continue
		}
		level, kills := answer.Warn, "can kill pods"
		if boot.Quantile(0.01) > latest && !slices.ContainsFunc(g.Joins, func(j metrics.Joins) bool { return remedy.Runs(fleet, j.Who) }) {
			level, kills = answer.Bad, "kills each pod"
		}
		brief := probe + " " + kills + " of " + textfmt.Short(fleet.Name) + " during boot"
		f := &answer.Finding{
			Level: level, Title: "PROBE TOO EARLY", Summary: "the " + brief, Brief: brief,
			Cause: []string{"A pod takes about " + textfmt.Duration(boot.Quantile(0.5)) + " to boot. The " + probe + " reaches its failure threshold after " +
				textfmt.Duration(earliest) + " to " + textfmt.Duration(latest) + "."},
			Fixes: g.fixes(nil, fix), Blame: &answer.Blame{Fault: answer.LivenessProbe},
		}
		if g.ProbeRestarts > 0 {
			f.Cause = append(f.Cause, "The run has "+metrics.Plural(g.ProbeRestarts, "restart")+" by a probe.")
		}
		return f
	}
	return nil
}

// probeRestarts counts as the metric does, which includes a process that is still closing when the run ends.
func (g *group) probeRestarts(fault *harm.Fault) int {
	ofFurtherThread := func(o *harm.Occurrence) bool { return phrase.Process(o.Who) != o.Who }
	return max(len(slices.DeleteFunc(slices.Clone(fault.Occurrences), ofFurtherThread)), g.ProbeRestarts)
}

// probeRestart reports a restart by a liveness probe, which is unplanned even if it costs little.
func (g *group) probeRestart(fault *harm.Fault) *answer.Finding {
	if fault.Kind != answer.LivenessProbe || len(fault.Removals) > 0 {
		return nil
	}
	brief := textfmt.Short(fault.Worst().Who) + " was restarted"
	summary := brief + " by its liveness probe"
	if n := g.probeRestarts(fault); n > 1 {
		brief, summary = metrics.Plural(n, "restart"), "liveness probes restarted consumers of "+g.name+" "+metrics.Times(n)
	}
	return &answer.Finding{
		Level: answer.Warn, Title: "PROBE FAILED", Summary: summary, Brief: brief, Cause: []string{g.happened(fault.Worst())},
	}
}

// probeLoop reports a liveness probe that keeps restarting consumers before they can commit.
func (g *group) probeLoop(fault *harm.Fault) *answer.Finding {
	const leastRestarts = 3
	repeatsWork := g.Records != nil && g.Records.Redelivered > 1 && impact.Stalled(g.Group, g.report.At)
	if fault.Kind != answer.LivenessProbe || len(fault.Occurrences) < leastRestarts {
		return nil
	}
	last := fault.InOrder()[len(fault.Occurrences)-1]
	goesOn := last.ProbedInBatch() && g.recursAsLagGrows(fault)
	if !repeatsWork && !goesOn {
		return nil
	}
	f := &answer.Finding{
		Level: answer.Bad, Title: "REBALANCE LOOP", Brief: "restart loop",
		Summary: "a liveness probe restarted consumers of " + g.name + " " + metrics.Times(g.probeRestarts(fault)),
		Cause:   []string{g.happened(fault.Worst()), "Each new process reads the uncommitted records again."},
	}
	if !repeatsWork {
		f.Summary += ", and that goes on"
		f.Cause[1] = "The backlog fills each batch of the new processes, so the probe fails again."
	}
	return f
}

// crashLoop reports the member that crashed most harmfully.
func (g *group) crashLoop(fault *harm.Fault) *answer.Finding {
	worst := fault.Worst().Who
	if !fault.IsCrashLoop() {
		return nil
	}
	who := textfmt.Short(worst)
	f := &answer.Finding{
		Level: answer.Warn, Title: "CRASH LOOP", Summary: who + " kept crashing in group " + g.name, Brief: "repeated crashes of " + who,
		Cause: []string{"From " + at(fault.OccurrencesOf(worst)[0].At) + ", " + who + " exited repeatedly without leaving the group."},
	}
	if own := slices.DeleteFunc(slices.Clone(fault.Removals), func(r harm.Removal) bool { return r.Who != worst }); len(own) > 0 {
		f.Summary += " and was evicted " + metrics.Times(len(own))
		f.Cause = append(f.Cause, "Each crash leaves a stale member behind.")
	}
	if refusedAfterCrashes(fault) {
		f.Cause = append(f.Cause, "A restart then fails with "+fault.Failures[0].Name()+".")
	}
	if len(fault.Waits) > 0 {
		_, _, ending := phrase.StuckCause(longestWait(fault).Stuck)
		f.Cause = append(f.Cause, ending)
	}
	if fault.Kind == answer.Crash && g.subject(fault).Provenance().Cause == "" { // closing the consumer would only make each exit cheaper
		others := slices.DeleteFunc(g.fixesFor(fault), func(id answer.FixID) bool { return id == answer.FindCrash })
		f.Fixes = g.fixes(fault, slices.Insert(others, 0, answer.FindCrash)...)
	}
	if byDeployment, all := fault.RollingExits(), len(fault.Occurrences); byDeployment > 0 && byDeployment < all {
		f.Cause = append(f.Cause, fmt.Sprintf("A rolling restart without LeaveGroup caused %d of the %d exits.", byDeployment, all))
		if f.Fixes == nil {
			f.Fixes = g.fixes(fault, g.fixesFor(fault)...)
		}
		if len(f.Fixes) > 0 { // a full screen shows only the first fix
			f.Fixes[0].Change += ". For the rolling restart, " + answer.Clause(g.subject(fault).Client(), answer.CloseOnExit)
		}
	}
	if fleet := g.subject(fault).Fleet(); fault.Kind == answer.CrashLoop && fleet != nil && fleet.Pod != nil {
		f.Cause = append(f.Cause, "The scenario restarts it after a fixed delay, without the kubelet's back-off.")
	}
	return f
}

// refusedAfterCrashes reports whether all fatal errors of a crash are of new processes whose old member had not expired.
func refusedAfterCrashes(fault *harm.Fault) bool {
	other := func(f metrics.Failure) bool { return f.Err != wire.UnreleasedInstanceID }
	crashed := fault.Kind == answer.Crash || fault.Kind == answer.CrashLoop || fault.Kind == answer.LivenessProbe
	return crashed && len(fault.Failures) > 0 && !slices.ContainsFunc(fault.Failures, other)
}

// slowRestart says how long a restarted static member was away at most, if its session expired meanwhile.
func (g *group) slowRestart(fault *harm.Fault) string {
	if c := g.subject(fault).Case(); !c.Static || c.Renamed {
		return ""
	}
	var slowest time.Duration
	for _, r := range fault.Removals {
		if harm.BySession(r.Eviction) && r.Of.Who == r.Who && r.Of.At.Add(r.Of.Away()) > r.At {
			slowest = max(slowest, r.Of.Away())
		}
	}
	switch {
	case slowest == 0:
		return ""
	case len(fault.Removals) == 1:
		return "It was away for " + textfmt.Duration(slowest) + "."
	}
	if fault.Kind == answer.Deployment {
		return "In the deployment, members were away for up to " + textfmt.Duration(slowest) + "."
	}
	return "Members were away for up to " + textfmt.Duration(slowest) + "."
}

// staleMember explains why a process that shut down gracefully stayed in its group. It returns "" for other faults.
func (g *group) staleMember(fault *harm.Fault) string {
	switch c := g.subject(fault).Case(); {
	case !fault.Kind.Planned() || fault.Kind == answer.Startup:
		return ""
	case c.Renamed && c.RandomID:
		return "Each process generates a new group.instance.id, so it joins as another member."
	case c.Renamed && c.NewID:
		return "It returned with another group.instance.id, so it joined as another member."
	case c.Renamed:
		return "A Deployment gives each new pod a new group.instance.id; a StatefulSet keeps the ID."
	case c.Static:
		return "A static member keeps its place when it closes."
	case c.Autoscaled:
		return "They exited without leaving the group."
	}
	return "It exited without leaving the group."
}
