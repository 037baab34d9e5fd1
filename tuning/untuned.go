package tuning

import (
	"context"
	"slices"
	"strings"

	"simulate/advice"
	"simulate/internal/answer"
	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/safety"
	"simulate/internal/verdict"
	"simulate/sim/scenario"
)

// betterThanChosen returns the option that run advises for a scripted incident, if the search cannot make that change, and it
// outdoes the chosen settings or ends a hang sooner. Otherwise it returns nil. Its runs are outside the budget.
func (s *Search) betterThanChosen(ctx context.Context, a *safety.Assessment) *safety.Untuned {
	if a.Cause == nil || a.Daily.Rated > 0 || a.Cause.Blame.Guessed || a.Cause.Advises(answer.ConfirmFault) {
		return nil
	}
	o := s.untunedAdvice(ctx, a)
	if o == nil {
		return nil
	}
	changed, err := s.loadWith(o.Changes)
	if err != nil {
		return nil
	}
	s.faults.Charge = nil
	downtime, evictions := s.perDay(ctx, changed.Scenario, s.dailyRuns())
	_, chosenEvictions := s.perDay(ctx, s.best.cell.Loaded.Scenario, s.dailyRuns())
	gains := min(a.Daily.Current, a.Daily.Chosen)-downtime >= safety.ForRestart
	onlyForSafety := a.Daily.Current-a.Daily.Chosen < safety.ForRestart
	// The chosen settings leave a hang as it is. Run has already weighed dynamic membership against a longer session.
	unrivalled := onlyForSafety || o.ID == answer.LowerPoll || o.ID == answer.Dynamic
	decisive := 2*downtime <= a.Daily.Chosen || unrivalled
	onlySoftens := a.Applies(answer.Static) || a.Applies(answer.Cooperative)
	asGood := downtime < a.Daily.Current && impact.Material(a.Daily.Chosen.Seconds(), downtime.Seconds(), 0) <= 0
	// With a long restore, leaving on close can add downtime until the state is on a volume.
	precedes := o.ID == answer.PersistState && a.Applies(answer.LeaveOnClose) && downtime < a.Daily.Current
	if preferable := gains && decisive || onlySoftens && asGood || precedes; s.faults.Err != nil || !preferable {
		return nil
	}
	complements := evictions > chosenEvictions
	if complements { // that is acceptable only if the evictions belong to another fault, and the option adds none
		_, currentEvictions := s.perDay(ctx, s.present.cell.Loaded.Scenario, s.dailyRuns())
		if !a.CauseEvictsNoOne() || !gains || !decisive || evictions > currentEvictions {
			return nil
		}
	}
	if i := slices.IndexFunc(a.Cause.Fixes, func(f answer.Fix) bool { return f.ID == o.ID }); i >= 0 && len(o.Notes) > 0 {
		a.Cause.Fixes[i].Cost = "" // the notes state it
	}
	return &safety.Untuned{ID: o.ID, Name: o.Name, Changes: o.Changes, Notes: o.Notes, Downtime: downtime, Complements: complements}
}

// untunedAdvice returns the option that run says to try, unless the search has tested it. It returns nil if there is none.
// It also replaces the fixes of the cause if the options' runs reject one.
func (s *Search) untunedAdvice(ctx context.Context, a *safety.Assessment) *runner.Option {
	hangs := a.Hangs || a.Cause.Blame.During == answer.Stall || s.blames(answer.Stall) && s.exposure(s.Study.Base.Scenario).Poll.Failure
	keptStatic := s.keepsStatic(s.Study.Base.Scenario, s.blamedFleet(s.Study.Base.Scenario))
	isUntuned := func(id answer.FixID) bool {
		// The search tests no poll interval for a scripted hang, and no batch below the size that the limits call for.
		untested := id == answer.LowerPoll && hangs || id == answer.FewerRecords || id == answer.Dynamic && keptStatic
		return !a.Applies(id) && (untested || !remedy.IsTuned(answer.Fix{ID: id}))
	}
	run, base := s.diagnosed, s.diagnosed.Input
	g := run.Summary.Group(s.group())
	subjects := slices.DeleteFunc(s.subjects(), func(x remedy.Subject) bool { return !x.Fault.Troubles() })
	if !slices.ContainsFunc(remedy.Propose(subjects...), func(p remedy.Proposal) bool { return !p.Removal && isUntuned(p.ID) }) {
		return nil // so the options need no runs
	}
	load := func(changes ...scenario.Override) (runner.Loaded, error) {
		l, err := s.Study.Load(changes...)
		if err == nil {
			l.Scenario.Seed = base.Seed
		}
		return l, err
	}
	if advice.Verify(ctx, run, base, advice.Options{Load: load}) != nil {
		return nil
	}
	if tested := run.Advice.Group(g.Name); tested != nil {
		for _, o := range tested.Options {
			if o.Effect == answer.NoGain {
				s.dropMeasuredWarnings(o.ID, o.Changes)
			}
		}
	}
	for _, group := range verdict.Of(run).Groups {
		if group.Name != g.Name {
			continue
		}
		// The cause got its fixes before any was tested.
		if weighed := verdict.RootCause(run, g.Name); weighed != nil && len(weighed.Fixes) > 0 && withdraws(&group, a.Cause.Fixes) {
			a.Cause.Fixes = weighed.Fixes
		}
		if group.Try >= 0 {
			if o := &run.Advice.Group(g.Name).Options[group.Try]; isUntuned(o.ID) {
				return o
			}
		}
	}
	return nil
}

// withdraws reports whether the answer of run lacks one of some fixes.
func withdraws(g *answer.Group, fixes []answer.Fix) bool {
	return slices.ContainsFunc(fixes, func(fix answer.Fix) bool {
		return !slices.ContainsFunc(g.Findings, func(f answer.Finding) bool { return f.Advises(fix.ID) })
	})
}

// loadWith reads the scenario with changes in the form KEY=VALUE.
func (s *Search) loadWith(changes []string) (_ runner.Loaded, err error) {
	overrides := make([]scenario.Override, len(changes))
	for i, change := range changes {
		if overrides[i], err = scenario.ParseOverride(change); err != nil {
			return runner.Loaded{}, err
		}
	}
	return s.Study.Load(overrides...)
}

// notSearched returns the warning about a framework's setting that the search does not vary.
func notSearched(key, values string) string {
	return key + " was not searched and can matter more. Compare it with simulate sweep SCENARIO --param " + key + "=" + values + "."
}

const untestedPoll = "A shorter poll interval would end a hang sooner. To test one, give the stall a rate (per-day) and let it outlast the run."

// dropMeasuredWarnings removes the warnings that ask to compare a setting which an option has measured.
func (s *Search) dropMeasuredWarnings(id answer.FixID, changes []string) {
	if id == answer.LowerPoll {
		s.report.Warnings = slices.DeleteFunc(s.report.Warnings, func(w string) bool { return w == untestedPoll })
	}
	for _, f := range s.fleets(s.best.cell.Loaded.Scenario) {
		key, values := remedy.FrameworkParam(f)
		if slices.ContainsFunc(changes, func(change string) bool { return strings.Contains(change, "."+key+"=") }) {
			s.report.Warnings = slices.DeleteFunc(s.report.Warnings, func(w string) bool { return w == notSearched(key, values) })
		}
	}
}
