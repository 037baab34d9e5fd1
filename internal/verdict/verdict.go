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
	"simulate/internal/impact"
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
	if lead.Title == skippedTitle && lead.Blame == nil && len(g.faults) > 0 { // the offsets were lost during a fault
		lead.Blame, a.Others = g.faults[0].Blame(), ""
	}
	blamed := slices.ContainsFunc(g.faults, func(f *harm.Fault) bool { return lead.Blame != nil && f.Kind == lead.Blame.Fault })
	if keptFromForming := !g.Assigned && lead.Blame != nil; !blamed && !keptFromForming || lead.Level == answer.Good {
		return nil
	}
	if during := lead.Blame.During; during != "" && a.Others != "" { // it is part of the cause
		isCause := func(f answer.Finding) bool { return f.Blame != nil && f.Blame.Fault == during }
		a.Others = otherFaults(slices.DeleteFunc(slices.Clone(a.Findings), isCause))
	}
	lead.Fixes, lead.Besides = slices.DeleteFunc(lead.Fixes, remedy.IsTuned), a.Others
	shown := 1
	// Tune does not vary the grace period or the group, and a confirmation is no fix yet.
	untuned := []answer.FixID{answer.RaiseGrace, answer.SeparateGroups}
	if len(lead.Fixes) > 1 && (slices.Contains(untuned, lead.Fixes[1].ID) || lead.Fixes[0].ID == answer.ConfirmFault) {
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

// Unblamed returns a serious verdict that has a fix but no root cause, or nil.
func Unblamed(r *runner.Report, name string) *answer.Finding {
	g := newGroup(r, r.Summary.Group(name))
	f := g.answer(false).Findings[0]
	if f.Level != answer.Bad || len(f.Fixes) == 0 || g.exceedsCapacity() {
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
	if !g.has(metrics.ViciousCircle) && !slices.ContainsFunc(g.faults, g.repeatsBatches) { // a loop commits nothing, which is worse and has a fix of its own
		findings, overloaded = append(findings, found(overloaded)...), nil
	}
	var byHarm, excused []answer.Finding
	var worst answer.Level
	harms, allOrdinary := map[*harm.Fault]*answer.Finding{}, true // beside a problem, a daily fault ranks by its harm
	for _, fault := range g.faults {
		harms[fault] = g.harmOf(fault)
		allOrdinary = allOrdinary && (harms[fault] == nil || g.isOrdinary(fault))
	}
	for _, fault := range g.knownFirst() {
		f := harms[fault]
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
	others := found(overloaded, g.retrying(), g.notRolledBack(), g.assignorConflict(), g.lagging(), g.probing(), g.unsettled(), g.imbalance(), g.scaledToZero())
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
	a := answer.Group{Name: g.Name, Findings: findings, Also: g.also(findings), Others: otherFaults(findings), Try: -1, Next: -1}
	if advice := g.report.Advice.Group(g.Name); advice != nil {
		g.weigh(&a, advice)
		a.Options = relate(advice, findings[0].Blame, a.Try)
	}
	if g.Assigned {
		a.Impact = g.impact(findings[0].Blame)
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
		fault, name := f.Blame.Fault.Name(), phrase.BlameWords(f.Blame)
		if lead := findings[0].Blame; lead != nil && lead.Downtime+lead.Futile > 0 && 2*f.Blame.Downtime > lead.Downtime {
			name = fault + " (" + textfmt.PartitionMinutes(f.Blame.Downtime) + " partition-minutes)"
		}
		if !slices.ContainsFunc(names, func(listed string) bool { return strings.HasPrefix(listed+" (", fault+" (") }) {
			names = append(names, name)
		}
	}
	return strings.Join(names, "; ")
}

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// weigh withdraws the fixes that the simulated options reject, and picks the option to try for the verdict's fault.
func (g *group) weigh(a *answer.Group, advice *runner.GroupAdvice) {
	for i := range a.Findings {
		f := &a.Findings[i]
		f.Fixes = slices.DeleteFunc(f.Fixes, func(fix answer.Fix) bool {
			return slices.ContainsFunc(advice.Options, func(o runner.Option) bool {
				// A change to the application removes the fault itself, even if its gain varies with the timing.
				actsOnFault := !o.Setting || o.ID == answer.LowerTasksDelay // that delay is the outage
				removesFault := o.Removal || actsOnFault && o.Effect == answer.Unreliable && 2*o.Downtime < advice.Current.Downtime
				return o.ID == fix.ID && !removesFault && !o.Effect.Gains()
			})
		})
	}
	lead := &a.Findings[0]
	if lead.Blame == nil {
		return
	}
	a.Try = best(advice, lead, func(o runner.Option) bool {
		// Separate groups spare the other application without changing it.
		needless := lead.Advises(answer.SeparateGroups) && (o.ID == answer.Cooperative || o.ID == answer.Static)
		return o.Effect == answer.Helps && !needless
	})
	if a.Next = a.Try; a.Try < 0 {
		a.Next = best(advice, lead, func(o runner.Option) bool {
			spares := o.HealthyEvictions < advice.Current.HealthyEvictions || o.Failures < advice.Current.Failures
			prolongsHang := lead.Blame.Fault == answer.Stall && o.ID == answer.RaisePoll
			delaysFailover := o.ID == answer.RaiseSession && !lead.Advises(o.ID) && o.Downtime > 3*advice.Current.Downtime
			return o.Effect == answer.TradeOff && spares && !prolongsHang && !delaysFailover
		})
		// A trade-off that adds downtime is a worse next step than the cure of another fault.
		halves := func(o runner.Option) bool {
			return o.Effect == answer.Helps && !o.Removal && 2*o.Downtime < advice.Current.Downtime
		}
		if i := slices.IndexFunc(advice.Options, halves); i >= 0 && a.Next >= 0 && advice.Options[a.Next].Downtime > advice.Current.Downtime {
			a.Next = i
		}
	} else {
		// Beside an option that costs nothing, a trade-off is no advice. The table still has it.
		lead.Fixes = slices.DeleteFunc(lead.Fixes, func(fix answer.Fix) bool {
			return slices.ContainsFunc(advice.Options, func(o runner.Option) bool { return o.ID == fix.ID && o.Effect == answer.TradeOff })
		})
		id := advice.Options[a.Try].ID
		if !lead.Advises(id) {
			lead.Fixes = append(lead.Fixes, g.fixes(nil, id)...)
		}
		if id != answer.Cooperative && len(lead.Fixes) > 1 && lead.Fixes[0].ID == answer.Cooperative {
			lead.Fixes = slices.Concat(lead.Fixes[1:], lead.Fixes[:1]) // the option to try has outdone it
		}
	}
	g.noteTrigger(a, advice)
}

// noteTrigger puts a fix for the autoscaler first if it gains far more than the verdict's own, or as much while that one adds
// rebalances. Without the scaling that triggers the rebalances, a fault that prolongs them does little harm.
func (g *group) noteTrigger(a *answer.Group, advice *runner.GroupAdvice) {
	lead := &a.Findings[0]
	left, evictions, flapsMore := lead.Blame.Downtime, advice.Current.HealthyEvictions, false
	if a.Try >= 0 && advice.Options[a.Try].ID != answer.RaiseMinimum {
		try := &advice.Options[a.Try]
		left, evictions, flapsMore = min(left, try.Downtime), try.HealthyEvictions, 2*try.Rebalances > 3*advice.Current.Rebalances
	}
	i := slices.IndexFunc(advice.Options, func(o runner.Option) bool {
		endsScaling := o.ID == answer.RaiseMinimum || o.ID == answer.Stabilize
		outdoes := 2*o.Downtime < left || flapsMore && o.Downtime <= left
		return endsScaling && o.Effect == answer.Helps && outdoes && o.HealthyEvictions <= evictions
	})
	// A batch that evicts its member does so after any backlog, so its own fix stays first.
	if i < 0 || lead.Blame.Fault == answer.Scaling || a.Try >= 0 && lead.Blame.HealthyEvictions > 0 {
		return
	}
	id := advice.Options[i].ID
	if lead.Title == downtimeTitle { // the fixes for both faults need the room of the details
		lead.Cause = lead.Cause[:min(1, len(lead.Cause))]
	}
	lead.Cause = slices.Insert(lead.Cause, 0, "The autoscaler triggers rebalances, and another fault prolongs them.")
	lead.Fixes = append(g.fixes(nil, id), slices.DeleteFunc(lead.Fixes, func(fix answer.Fix) bool { return fix.ID == id })...)
	a.Try, a.Next = i, i
}

// relate compares each option with the verdict's fault, which may be nil, and with the option to try.
func relate(advice *runner.GroupAdvice, blame *answer.Blame, try int) (all []answer.Option) {
	advised := advice.Current.Downtime
	if try >= 0 {
		advised = advice.Options[try].Downtime
	}
	for i, o := range advice.Options {
		forOther := i != try && len(o.Faults) > 0 && (blame == nil || !blame.IsAmong(o.Faults))
		halvesHarm := blame != nil && 2*o.Downtime < blame.Downtime
		other := forOther && !halvesHarm
		competes := try >= 0 || forOther && o.Effect == answer.Helps
		hidden := o.Effect == answer.Harmful && o.Downtime <= advice.Current.Downtime && o.HealthyEvictions <= advice.Current.HealthyEvictions
		all = append(all, answer.Option{OtherFault: other, HiddenHarm: hidden, Tempting: competes && 2*o.Downtime < advised})
	}
	return all
}

// best returns the index of the option to try for a finding, or -1. Among the helpful options for its fault that skip no
// records and leave the fewest evictions, or only those of other faults, it takes the first in the catalogue's order that has
// at least half of the greatest gain.
func best(a *runner.GroupAdvice, f *answer.Finding, helps func(runner.Option) bool) int {
	var helpful []int // by ascending downtime
	for i, o := range a.Options {
		if helps(o) && !o.Removal && f.Blame.IsAmong(o.Faults) {
			helpful = append(helpful, i)
		}
	}
	if len(helpful) == 0 {
		return -1
	}
	top := slices.MinFunc(helpful, func(i, j int) int {
		x, y, evictions := &a.Options[i], &a.Options[j], 0
		if !f.Blame.OnlyDowntimeCounts() {
			evictions = x.HealthyEvictions - y.HealthyEvictions
		}
		return cmp.Or(cmp.Compare(min(1, x.Skipped), min(1, y.Skipped)), evictions,
			impact.Material(y.Downtime.Seconds(), x.Downtime.Seconds(), 1),
			len(x.Changes)-len(y.Changes))
	})
	gain := func(i int) time.Duration {
		if impact.Material(a.Current.Downtime.Seconds(), a.Options[i].Downtime.Seconds(), 0) >= 0 {
			return 0
		}
		return a.Current.Downtime - a.Options[i].Downtime
	}
	tolerated := max(a.Options[top].HealthyEvictions, a.Current.HealthyEvictions-f.Blame.HealthyEvictions)
	var ranked []int
	for _, fix := range f.Fixes {
		for _, i := range helpful {
			o := &a.Options[i]
			avoidableLoss := o.Skipped > 0 && a.Options[top].Skipped == 0
			if o.ID == fix.ID && o.HealthyEvictions <= tolerated && !avoidableLoss && 2*gain(i) >= gain(top) {
				ranked = append(ranked, i)
			}
		}
	}
	ranked = append(ranked, top, top)
	// A new assignor only softens a fault, and has the hardest rollout.
	first, second := ranked[0], ranked[1]
	outdone := 2*a.Options[first].Downtime > 3*a.Options[second].Downtime && 5*gain(first) < 4*gain(second)
	if a.Options[first].ID == answer.Cooperative && outdone {
		return second
	}
	return first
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
		if fault.Kind == answer.Scaling && n > 1 && g.report.Replicated.Planned <= 1 && g.subject(fault).Case().ScalesBelowLoad {
			f.Cause = append(f.Cause, "With other timing, the autoscaler may not settle: add --replications 10.")
		}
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
