// Package verdict diagnoses a run: what went wrong, why, and what to do.
package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/phrase"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/stable"
	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// Of returns the answer for a run.
func Of(r *runner.Report) answer.Run {
	a := answer.Run{Alerts: alerts(r)}
	alerted := slices.ContainsFunc(a.Alerts, func(f answer.Finding) bool { return f.Level != answer.Good })
	downtime := map[string]int64{}
	for i := range r.Summary.Groups {
		g := newGroup(r, &r.Summary.Groups[i])
		a.Groups, downtime[g.Name] = append(a.Groups, g.answer(alerted)), int64(g.Downtime)
	}
	fatal := func(g answer.Group) int { return min(1, len(r.Summary.Group(g.Name).FatalErrors())) }
	stable.Sort(a.Groups, func(x, y answer.Group) int {
		return cmp.Or(cmp.Compare(y.Findings[0].Level, x.Findings[0].Level), fatal(y)-fatal(x), cmp.Compare(downtime[y.Name], downtime[x.Name]))
	})
	a.Rated = r.Input != nil && len(a.Groups) > 0 && remedy.HasRates(r.Input, a.Groups[0].Name)
	if !alerted && len(a.Groups) == 1 && r.Input != nil {
		risks, lead := untestedRisks(r.Input, &a.Groups[0]), &a.Groups[0].Findings[0]
		if i := slices.IndexFunc(risks, isAboutFullBatch); i >= 0 && lead.Level == answer.Good {
			risks, lead.Summary = risks[i:], lead.Summary+", but a backlog would evict its consumers"
		}
		a.Risks = firstWarnings("", r.Input, risks[:min(1, len(risks))])
		if a.Risks == nil && lead.Level != answer.Good && r.Summary.Groups[0].HealthyEvictions() == 0 {
			a.Risks = hiddenPollTimeouts(r.Input, a.Groups[0].Name)
		}
	}
	return a
}

// RootCause returns a group's verdict for a command that tunes client settings itself, so it leaves out those fixes. Its
// Besides names the group's other faults. It returns nil if no fault harms the group.
func RootCause(r *runner.Report, name string) *answer.Finding {
	g := newGroup(r, r.Summary.Group(name))
	a := g.answer(false)
	lead := &a.Findings[0]
	overloadLeads := lead.Blame != nil && lead.Blame.Fault == answer.Overload && g.exceedsCapacity()
	if i := slices.IndexFunc(a.Findings, independentOfLoad); overloadLeads && i > 0 {
		lead, a.Others = &a.Findings[i], ""
	}
	if lead.Title == answer.SkippedTitle && lead.Blame == nil && len(g.faults) > 0 { // the offsets were lost during a fault
		lead.Blame, a.Others = g.faults[0].Blame(), ""
	}
	blamed := slices.ContainsFunc(g.faults, func(f *harm.Fault) bool { return lead.Blame != nil && f.Kind == lead.Blame.Fault })
	if keptFromForming := !g.Assigned && lead.Blame != nil; !blamed && !keptFromForming || lead.Level == answer.Good {
		return nil
	}
	if a.Others != "" {
		// What made a probe fail is part of the cause, and tune has a headline of its own for an overload.
		statedElsewhere := func(f answer.Finding) bool {
			return f.Blame != nil && (f.Blame.Fault == lead.Blame.During || f.Blame.Fault == answer.Overload && g.exceedsCapacity())
		}
		a.Findings = slices.Concat(a.Findings[:1], slices.DeleteFunc(a.Findings[1:], statedElsewhere))
		for i := range a.Findings {
			a.Findings[i].Fixes = slices.DeleteFunc(slices.Clone(a.Findings[i].Fixes), remedy.IsTuned)
		}
		a.Others, lead.OtherFix = otherFaults(a.Findings), otherFix(a.Findings)
	}
	lead.Fixes, lead.Besides = slices.DeleteFunc(lead.Fixes, remedy.IsTuned), a.Others
	shown := 1
	// Tune does not vary the grace period, the group or the metadata refresh. A vague fix needs the next one to say what to do.
	untuned := []answer.FixID{answer.RaiseGrace, answer.SeparateGroups, answer.RefreshMetadata, answer.WatchPartitions}
	vague := []answer.FixID{answer.ConfirmFault, answer.StopCrashLoop}
	if len(lead.Fixes) > 1 && (slices.Contains(untuned, lead.Fixes[1].ID) || slices.Contains(vague, lead.Fixes[0].ID)) {
		shown = 2
	}
	lead.Fixes = lead.Fixes[:min(shown, len(lead.Fixes))]
	// An autoscaler whose minimum cannot carry the load keeps triggering the rebalances that a callback or a batch prolongs.
	needsMinimum := func(f answer.Finding) bool { return len(f.Fixes) > 0 && f.Fixes[0].ID == answer.RaiseMinimum }
	prolongs := lead.Blame.Fault == answer.SlowCallback || lead.Blame.Fault == answer.SlowBatch
	if prolongs && !lead.Advises(answer.RaiseMinimum) && slices.ContainsFunc(a.Findings, needsMinimum) {
		lead.Fixes = append(lead.Fixes, g.fixes(nil, answer.RaiseMinimum)...)
	}
	for i := range lead.Fixes {
		if fix, n := &lead.Fixes[i], g.subject(nil).SteadyReplicas(); fix.ID == answer.RaiseMinimum && n > 0 && len(g.fleets) == 1 {
			fix.Change += " (" + metrics.Plural(n, "replica") + ")"
		}
	}
	for _, fault := range g.faults {
		if loop := g.crashLoop(fault); loop != nil && fault.Kind != lead.Blame.Fault {
			lead.OtherLoop = loop.Brief
		}
	}
	return lead
}

// independentOfLoad reports whether a finding blames a fault that enough capacity would not remove.
func independentOfLoad(f answer.Finding) bool {
	ofLoad := []answer.Fault{answer.SlowBatch, answer.Scaling, answer.Overload}
	return f.Blame != nil && f.Level != answer.Good && !slices.Contains(ofLoad, f.Blame.Fault)
}

// exceedsCapacity reports whether even the complete group cannot keep up. Tune reports that itself.
func (g *group) exceedsCapacity() bool {
	return g.overloaded() != nil && remedy.FinalLoad(g.report.Input, g.fleets[0]) >= 1
}

// Unblamed returns a verdict that has a fix but no root cause, or nil. It is serious, or about a wrong configuration.
func Unblamed(r *runner.Report, name string) *answer.Finding {
	g := newGroup(r, r.Summary.Group(name))
	f := g.answer(false).Findings[0]
	misconfigured := f.Advises(answer.AllowMigration) || f.Advises(answer.SameRemoteAssignor)
	if f.Level != answer.Bad && !misconfigured || len(f.Fixes) == 0 || g.exceedsCapacity() {
		return nil
	}
	return &f
}

// group is the input of the functions that look for findings.
type group struct {
	*metrics.Group
	name   string // safe to print
	report *runner.Report
	faults []*harm.Fault
	fleets []*scenario.Fleet // empty if the report has no scenario
	load   float64           // the arrival rate as a share of the capacity of the final consumers; 0 if unknown
}

func newGroup(r *runner.Report, of *metrics.Group) *group {
	g := &group{Group: of, name: textfmt.Short(of.Name), report: r, faults: r.Faults.Of(of)}
	if r.Input != nil {
		g.fleets = remedy.Fleets(r.Input, of.Name)
	}
	if len(g.fleets) > 0 {
		g.load = remedy.SteadyLoad(r.Input, g.fleets[0], g.consumers())
	}
	return g
}

func found(candidates ...*answer.Finding) (all []answer.Finding) {
	for _, f := range candidates {
		if f != nil {
			all = append(all, *f)
		}
	}
	return all
}

func (g *group) answer(alerted bool) answer.Group {
	// These conditions keep the group from working whatever its faults cost.
	ignored := g.ignoredTopics()
	findings, overloaded, probe := found(g.neverFormed(), ignored, g.lostOffsets()), g.overloaded(), g.earlyProbe()
	if probe != nil && (probe.Level == answer.Bad || len(findings) > 0) {
		findings, probe = append(found(probe), findings...), nil
	}
	// A loop commits nothing, and nor does a group that its batches have emptied. That is worse, and has a fix of its own.
	stopsProgress := func(f *harm.Fault) bool { return g.repeatsBatches(f) || f.Kind == answer.SlowBatch && g.Members == 0 }
	if !g.has(metrics.ViciousCircle) && !slices.ContainsFunc(g.faults, stopsProgress) {
		findings, overloaded = append(findings, found(overloaded)...), nil
	}
	var byHarm, excused []answer.Finding
	var worst answer.Level
	harms, allOrdinary := map[*harm.Fault]*answer.Finding{}, true // beside a problem, a daily fault ranks by its harm
	for _, fault := range g.faults {
		harms[fault] = g.harmOf(fault)
		allOrdinary = allOrdinary && (harms[fault] == nil || g.isOrdinary(fault))
	}
	retrying := g.retrying()
	for _, fault := range g.knownFirst() {
		f := harms[fault]
		if f == nil && retrying != nil && fault.Kind == answer.ListenerError { // its back-offs have a weight to rank it by
			f, retrying = retrying, nil
			f.Blame.Futile = fault.Blame().Futile
		}
		if f != nil && !alerted && g.isOrdinary(fault) && (allOrdinary || g.isGuess(fault)) {
			if !g.isGuess(fault) {
				f.Cause = append(f.Cause, "The event has a daily rate, so it is part of normal operation.")
				f.Fixes = slices.DeleteFunc(f.Fixes, func(fix answer.Fix) bool { return fix.ID == answer.RemoveStall })
			}
			f.Level, f.Title, f.Summary = answer.Good, okTitle, "no healthy consumer was evicted; "+f.Summary
			excused = append(excused, *f)
			continue
		}
		if probe != nil && f != nil && fault.Kind == answer.LivenessProbe && fault.Worst().During == "" {
			probe.Level, probe.Blame.Members = max(probe.Level, f.Level), f.Blame.Members
			f, probe = probe, nil // a probe that kills only some pods ranks by its harm
		}
		if f != nil && (ignored == nil || f.Title != downtimeTitle) { // the last fault is charged with that outage
			byHarm, worst = append(byHarm, *f), max(worst, f.Level)
		}
	}
	byHarm = append(byHarm, found(probe)...)
	others := found(overloaded, retrying, g.notRolledBack(), g.assignorConflict(), g.lagging(), g.probing(), g.unsettled(), g.imbalance(), g.scaledToZero())
	stable.Sort(others, func(a, b answer.Finding) int { return cmp.Compare(b.Level, a.Level) })
	if len(others) > 0 && others[0].Level > worst {
		findings = slices.Concat(findings, others, byHarm)
	} else {
		findings = slices.Concat(findings, byHarm, others)
	}
	if findings = append(findings, excused...); len(findings) == 0 {
		findings = found(cmp.Or(g.anomaly(), g.healthy(alerted)))
	}
	findings[0].Level = max(findings[0].Level, worst)
	if lead := &findings[0]; lead.Blame != nil && lead.Blame.Fault == answer.SlowBatch && len(g.fleets) > 0 {
		lead.Cause = slices.Insert(lead.Cause, min(1, len(lead.Cause)), nonEmpty(wholeBacklog(g.report.Input, g.fleets[0]))...)
	}
	a := answer.Group{Name: g.Name, Findings: findings, Also: g.also(findings), Others: otherFaults(findings), Try: -1, Next: -1}
	advice := g.report.Advice.Group(g.Name)
	if advice != nil {
		g.weigh(&a, advice)
		a.Options = relate(advice, findings[0].Blame, a.Try)
	}
	a.OtherFix = otherFix(findings)
	if g.Assigned {
		a.Impact = g.impact(findings[0].Blame)
		if advice != nil && advice.Usual > 0 {
			a.Impact += "; other seeds average " + textfmt.PartitionMinutes(advice.Usual) + " partition-minutes"
		}
	}
	return a
}

// impact states the harm to the group, and the share of the verdict's fault, which may be nil.
func (g *group) impact(b *answer.Blame) string {
	first, last := g.recordsHarm()
	total := textfmt.PartitionMinutes(g.Downtime)
	downtime := total + " partition-minutes of downtime"
	switch {
	case harm.StuckAtStartup(g.Group):
		downtime += " (" + textfmt.PartitionMinutes(g.Downtime+g.StartupDowntime) + " with the startup)"
	case b != nil && b.Downtime+b.Futile > 0 && b.Downtime < g.Downtime/10*9 && textfmt.PartitionMinutes(b.Downtime) != total:
		share := textfmt.PartitionMinutes(b.Downtime) + " from this cause"
		if b.Futile > b.Downtime { // that is why the fault comes first
			share += ", plus " + textfmt.PartitionMinutes(b.Futile) + " without progress"
		}
		downtime += " (" + share + ")"
	case b != nil && b.Futile > g.Downtime:
		downtime += " (plus " + textfmt.PartitionMinutes(b.Futile) + " without progress)"
	}
	evictions, rebalances := metrics.Plural(g.HealthyEvictions(), "healthy eviction"), metrics.Plural(len(g.Rebalances), "rebalance")
	return joined(first, downtime, evictions, rebalances, last)
}

func joined(clauses ...string) string { return strings.Join(nonEmpty(clauses...), "; ") }

func (g *group) has(kind metrics.AnomalyKind) bool {
	return slices.ContainsFunc(g.Anomalies, func(a metrics.Anomaly) bool { return a.Kind == kind })
}

// also lists what the headline leaves out.
func (g *group) also(findings []answer.Finding) string {
	remarks := []string{findings[0].Besides}
	for _, f := range findings[1:] {
		if f.Blame != nil && f.Blame.Fault != answer.Unknown && f.Brief != "" {
			f.Brief = phrase.BlameWords(f.Blame) + ": " + strings.Join(nonEmpty(f.Brief, f.Besides), ", ")
		}
		remarks = append(remarks, f.Brief)
	}
	return joined(append(remarks, g.migration(), g.surplus())...)
}

func otherFaults(findings []answer.Finding) string {
	var names []string
	for _, f := range findings[1:] {
		if f.Blame == nil || f.Blame.Fault == answer.Unknown {
			continue
		}
		fault, name := f.Blame.Name(), phrase.BlameWords(f.Blame)
		switch lead, evictions := findings[0].Blame, f.Blame.HealthyEvictions; {
		case f.Title == answer.SkippedTitle, f.Title == commitsTitle: // no other figure shows that harm
			name += " (" + f.Brief + ")"
		case f.Blame.Fault == answer.Overload: // the table of options does not show lag
			name += " (lag grows until you add capacity)"
		case lead == nil:
		case lead.Downtime+lead.Futile > 0 && 2*f.Blame.Downtime > lead.Downtime:
			name = fault + " (" + textfmt.PartitionMinutes(f.Blame.Downtime) + " partition-minutes)"
		case evictions > lead.HealthyEvictions && name == fault: // they would read as those of the headline
			name += " (" + metrics.Plural(evictions, "healthy eviction") + ")"
		case evictions > lead.HealthyEvictions:
			name += ": " + metrics.Plural(evictions, "healthy eviction")
		}
		if !slices.ContainsFunc(names, func(listed string) bool { return strings.HasPrefix(listed+" (", fault+" (") }) {
			names = append(names, name)
		}
	}
	return strings.Join(names, "; ")
}

// otherFix returns the first fix for the worst of the other faults, unless the first finding has it too.
func otherFix(findings []answer.Finding) string {
	lead := &findings[0]
	for _, f := range findings[1:] {
		if f.Blame == nil || f.Blame.Fault == answer.Unknown || f.Blame.Guessed || f.Level == answer.Good || len(f.Fixes) == 0 {
			continue
		}
		if (f.Title == commitsTitle || matters(f.Blame, lead.Blame)) && !lead.Advises(f.Fixes[0].ID) {
			return answer.ForFault(f.Blame, f.Fixes[0])
		}
	}
	return ""
}

// matters reports whether a fault needs a fix of its own beside the cause, which may be nil. A mere trigger does not,
// and nor does a planned change that leaves no stale member.
func matters(other, cause *answer.Blame) bool {
	if other.Fault.Planned() && !other.Stale {
		return false
	}
	if cause == nil {
		return true
	}
	recurs := slices.Contains([]answer.Fault{answer.LivenessProbe, answer.CrashLoop, answer.Overload}, other.Fault)
	harms := other.HealthyEvictions > 0 || 10*(other.Downtime+other.Futile) > cause.Downtime+cause.Futile
	return (recurs || harms) && !cause.IsAmong([]answer.Fault{other.Fault})
}

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// fixes words some fixes for the client that a fault affected. The fault may be nil.
func (g *group) fixes(fault *harm.Fault, ids ...answer.FixID) []answer.Fix {
	return answer.Describe(g.subject(fault).Client(), ids...)
}

func (g *group) subject(fault *harm.Fault) remedy.Subject {
	return remedy.Subject{Scenario: g.report.Input, Group: g.Group, Fault: fault}
}

// all reports whether the group's fleets are known and all satisfy a condition.
func (g *group) all(is func(*scenario.Fleet) bool) bool {
	return len(g.fleets) > 0 && !slices.ContainsFunc(g.fleets, func(f *scenario.Fleet) bool { return !is(f) })
}

// healthy is the finding of a group with no other. It is an all-clear only if the run is complete and passed.
func (g *group) healthy(alerted bool) *answer.Finding {
	f := &answer.Finding{Title: okTitle, Summary: g.name + " had no stuck rebalance, eviction or long outage"}
	if alerted {
		f.Level, f.Title = answer.Warn, "Observed"
	}
	if len(g.Rebalances) > 1 {
		f.Summary = g.name + " rebalanced " + metrics.Times(len(g.Rebalances)) + ", with no eviction or long outage"
	}
	for _, fleet := range g.fleets {
		f.Cause = append(f.Cause, unused(g.report.Input, fleet)...)
	}
	if g.report.Input != nil {
		f.Cause = append(f.Cause, missedDrop(g.report.Input, g.Group)...)
	}
	for _, fault := range g.faults {
		n, each := len(fault.Triggered), fault.Downtime/max(1, time.Duration(g.Partitions))
		if n > 0 && len(g.Rebalances) > 1 || each >= time.Second {
			cost, downtime := metrics.Plural(n, "rebalance"), textfmt.Duration(each)+" of downtime per partition"
			if n == 0 {
				cost = downtime + " in all"
			} else if each >= 100*time.Millisecond {
				cost += " and " + downtime
			}
			name := textfmt.Capital(fault.Kind.Name())
			if fault.Kind == answer.Pause && fault.Worst().Who == "" {
				name = "Many short pauses"
			} else if g.subject(fault).Provenance().Undecided {
				name += " (assumed)"
			}
			f.Cause = append(f.Cause, name+": "+cost+".")
		}
		if who, times := fault.MostRestarted(); fault.Kind == answer.Deployment && times > 1 {
			f.Cause = append(f.Cause, textfmt.Short(who)+" restarted "+metrics.Times(times)+". If that was not planned, "+
				answer.Clause(answer.Client{}, answer.FindRestarts)+".")
		}
	}
	if g.report.Replicated.Planned <= 1 && g.autoscalerMayFlap() {
		f.Summary += ", but its autoscaler may not settle"
		f.Cause = append(f.Cause, "The autoscaler's result depends on the timing: add --replications 10, and see simulate lint.")
	}
	if g.report.Replicated.Planned > 1 {
		f.Summary += fmt.Sprintf(" in the first of %d runs", g.report.Replicated.Planned)
	}
	return f
}

// alerts returns the findings about the run as a whole: it is incomplete, expectations failed, or production would differ.
func alerts(r *runner.Report) []answer.Finding {
	var all []answer.Finding
	add := func(title, format string, args ...any) {
		all = append(all, answer.Finding{Level: answer.Bad, Title: title, Summary: fmt.Sprintf(format, args...)})
	}
	planned := metrics.Duration(r.Scenario.Duration)
	switch spins := r.Replicated.Spins; {
	case r.Outcome == runner.Interrupted:
		add("INTERRUPTED", "the report covers only %s of %s", at(r.At), planned)
	case r.Outcome == runner.EventLimit:
		add("EVENT LIMIT", "the run stopped at %s of %s, probably in a retry loop", at(r.At), planned)
	case spins != nil:
		add("EVENT LIMIT", "the run with seed %d stopped at %s, probably in a retry loop", spins.Seed, at(spins.At))
	case r.Replicated.Cut():
		add("INTERRUPTED", "expectations were evaluated in only %d of %d runs", r.Replicated.Ended, r.Replicated.Planned)
	case r.Advice != nil && r.Advice.Interrupted:
		add("INTERRUPTED", "the run is complete, but some options were not simulated")
	}
	if r.Baseline != nil {
		all = append(all, changed(r))
	} else if n := r.Failed() - runner.Unevaluated(r); n > 0 {
		add("FAILED", "%d of %s", n, metrics.Plural(len(r.Expectations), "expectation"))
	}
	if r.Input != nil {
		for _, c := range r.Input.Caveats {
			if c.Warning() != "" {
				all = append(all, answer.Finding{Level: answer.Warn, Title: "WARNING", Summary: textfmt.Clean(c.Text + ". Fix: " + c.Instead)})
			}
		}
	}
	return all
}

func at(t clock.Time) string { return phrase.At(t) }
