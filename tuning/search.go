package tuning

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/progress"
	"simulate/internal/runner"
	"simulate/internal/safety"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// Search looks for the settings of a scenario that are the best for a goal. Without a goal it minimises downtime, and
// without parameters it tries round values of the usual settings. It validates the result on fresh seeds.
type Search struct {
	Study        Study // its metrics are those of the goal
	Goal         *scenario.Tune
	Points       []Point
	Sampled      bool // there are more points than Points
	Replications int  // of settings that are taken seriously, at least 2
	Budget       int  // runs in all; 0: DefaultBudget, and more if runs are cheap
	Parallel     int
	Progress     func(runs, budget int) // is called whenever a run has ended; nil: nobody asks

	CompareProtocols bool // spend some of the remaining budget on Tune.Protocols
	ProfileTimeouts  bool // add the runs that reports.TunePlots draws, outside the budget

	race      *race
	report    Tune
	known     map[string]*candidate // by the text of the resolved scenario
	present   *candidate
	best      *candidate   // the winner, whatever its neighbours look like with the runs that they get later
	curved    []*candidate // the points of the trade-off curve
	ended     int          // runs
	shortRuns int          // of single faults, which are not among those
	later     int          // runs that are expected after the current phase

	faults    *safety.Runner  // makes the short runs
	knobs     knobs           // if automatic
	cause     *answer.Finding // of a script, if planned; nil if no fault harms the group
	diagnosed *runner.Report  // the run that has the cause
	unformed  bool            // the group gets no assignment with the current settings
	problem   string          // see safety.Assessment
	unblamed  bool            // see safety.Assessment

	confirmingRuns int // the most runs of each fault that an accepted change needed

	planned            bool     // it has no goal or parameters, and plans for production
	automatic          bool     // the parameters are the default ones
	strict             bool     // a recommendation has to survive longer faults
	groups             []string // the worst first
	silent             []string // fleets whose sessions expired during a batch in the first run
	guard              guard
	minFresh, maxFresh int          // validation runs of one candidate
	rejected           []*candidate // in the order of validation
}

// Settings are what a search recommends to change in the scenario.
type Settings []scenario.Change

// Run searches. The report is about what was run until ctx ended. The error is a *BrokenError, or what the scenario has
// against all points, or a budget that is too small.
func (s *Search) Run(ctx context.Context) (Tune, Settings, error) {
	if err := s.prepare(ctx); err != nil {
		return s.report, nil, err
	}
	s.describeGoal()
	progress.From(ctx).Begin("searching", int64(s.Budget))
	search := s.search
	if s.planned {
		search = s.plan
	}
	err := search(ctx)
	decided := s.report.Outcome == Recommended || s.report.Outcome == KeepCurrent
	if err == nil && decided {
		s.assessProduction(ctx)
		err = s.faultError()
	}
	if err != nil || !decided {
		s.report.Production = nil
	}
	if errors.Is(err, errBudget) {
		s.report.Reason = fmt.Sprintf("the budget of %d runs ended before a candidate was validated", s.Budget)
		if s.planned {
			s.best, s.report.Outcome = s.present, Inconclusive
		}
	} else if err != nil && ctx.Err() == nil {
		return s.report, nil, err
	}
	s.report.Cut, s.report.Runs = ctx.Err() != nil, s.ended
	if s.best == nil {
		s.best = s.nearestMiss()
	}
	if len(s.best.shown().runs) == 0 {
		return s.report, nil, nil
	}
	s.describe(s.best)
	if s.CompareProtocols && !s.report.Cut {
		s.expect(ctx, s.protocolRuns(), 0)
		s.report.Protocols = s.compareProtocols(ctx)
		s.report.Cut, s.report.Runs = ctx.Err() != nil, s.ended
	}
	if a := s.report.Production; a != nil {
		a.ShortRuns = s.shortRuns
		if a.Better = s.betterThanChosen(ctx, a); a.Better != nil {
			s.dropMeasuredWarnings(a.Better.ID, a.Better.Changes)
		}
		s.report.Cut = ctx.Err() != nil
		if s.ProfileTimeouts && !s.report.Cut {
			a.Profiles = s.profiles(ctx)
		}
	}
	return s.report, s.report.Changes, nil
}

// charge counts runs of faults. The budget limits only those of a whole script, because a single fault takes a small
// part of that time.
func (s *Search) charge(ctx context.Context, f safety.Fault, runs int) error {
	progress.From(ctx).ExpectAtLeast(runs + s.later)
	switch {
	case f.From > 0:
		s.shortRuns += runs
		return nil
	case s.ended+runs > s.Budget:
		return errBudget
	}
	for range runs {
		if s.ended++; s.Progress != nil {
			s.Progress(s.ended, s.Budget)
		}
	}
	return nil
}

// prepare puts the points into the scenario, each combination of settings once.
func (s *Search) prepare(ctx context.Context) error {
	events, err := s.applyDefaults(ctx)
	if err != nil {
		return err
	}
	s.report.Outcome, s.report.Production = Inconclusive, &safety.Assessment{}
	s.faults = &safety.Runner{Parallel: s.Parallel, Charge: func(f safety.Fault, runs int) error { return s.charge(ctx, f, runs) }}
	s.known = map[string]*candidate{}
	s.Study.Metrics = s.measured()
	s.race = &race{most: s.Replications, run: s.run}
	for i := range s.Goal.SubjectTo {
		s.race.limits = append(s.race.limits, newLimit(&s.Goal.SubjectTo[i]))
	}
	s.guard = s.newGuard()
	if s.present, err = s.at(make(Point, len(s.Study.Params))); err != nil {
		return err
	}
	if s.planned {
		s.race.candidates = []*candidate{s.present}
		return s.afford(events)
	}
	if s.automatic {
		for i, p := range s.Points {
			s.Points[i] = s.withCompanions(p)
		}
	}
	cells, err := s.Study.Cells(s.Points)
	for _, c := range cells {
		if c == nil {
			s.report.Refused++
			continue
		}
		switch of := s.candidate(c); {
		case of.obstacle != "":
			s.report.Refused++
			s.report.RefusedBecause, s.report.Untested = of.obstacle, appendNew(s.report.Untested, of.obstacle)
		case s.strict && of.risky && len(s.race.limits) == 0: // no constraint could justify it
		case !slices.Contains(s.race.candidates, of):
			s.race.candidates = append(s.race.candidates, of)
		}
	}
	if len(s.race.candidates) == 0 {
		if err != nil {
			return err
		}
		s.race.candidates = []*candidate{s.present}
	}
	if err != nil {
		s.report.RefusedBecause = firstOf(err)
	}
	return s.afford(events)
}

// DefaultBudget is enough runs to search n settings and validate the result.
func DefaultBudget(n, replications int) int {
	return budgetWith(n, replications, max(replications, fewestDecisive))
}

// budgetWith is the budget of a search that validates a candidate with up to so many fresh runs.
func budgetWith(n, replications, fresh int) int { return 3*raceBudget(n, replications) + 8*fresh }

// raceBudget is a fifth of what n settings take with all replications, and never less than a race needs.
func raceBudget(n, replications int) int {
	return max(n*replications/5, 10*replications, leastBudget(n, replications))
}

// leastBudget is what a race takes that decides by the first replications.
func leastBudget(n, replications int) int { return n*fewest + replications }

// Bounds on the validation of one candidate. Counting events instead of time keeps the result reproducible.
const (
	validationEvents = 8_000_000
	fewestFresh      = 20
	fewestDecisive   = 80 // enough to support a limit on the 95th percentile
	mostFresh        = 1000
)

// afford sizes the validation and the budget for runs of so many events.
func (s *Search) afford(events int64) error {
	n := len(s.race.candidates)
	s.minFresh = max(s.Replications, fewestFresh)
	s.maxFresh = max(s.minFresh, fewestDecisive, s.Budget/6)
	if s.Budget == 0 {
		s.maxFresh = max(s.maxFresh, int(min(mostFresh, validationEvents/max(1, events)))/10*10)
		s.Budget = budgetWith(n, s.Replications, s.maxFresh)
	}
	if least := leastBudget(n, s.Replications); s.Budget < least {
		return fmt.Errorf("a budget of %d runs is too small for %d configurations, which need at least %d; increase --budget, or use fewer values or --points", s.Budget, n, least)
	}
	return nil
}

// The metrics that every search measures, after those of the goal.
const (
	detection = iota
	falseEvictions
	healthyEvictions
	pollTimeouts
	downtime
	rebalances
	fatalErrors
)

var alwaysMeasured = []metrics.Query{
	detection: {Name: "detection"}, falseEvictions: {Name: "false_evictions"}, healthyEvictions: {Name: "healthy_evictions"},
	pollTimeouts: {Name: "leaves", Arg: "poll-timeout"}, downtime: {Name: "downtime"}, rebalances: {Name: "rebalances"},
	fatalErrors: {Name: fatalQuery},
}

// column returns the index in Values of one of these metrics.
func (s *Search) column(metric int) int { return 1 + len(s.Goal.SubjectTo) + metric }

// measured lists the objective, the metrics of the limits, and those that are always measured.
func (s *Search) measured() []scenario.Metric {
	all := []scenario.Metric{*s.Goal.Minimise}
	for i := range s.Goal.SubjectTo {
		all = append(all, scenario.Metric{Query: s.Goal.SubjectTo[i].Query})
	}
	for _, q := range alwaysMeasured {
		d, _ := metrics.Find(q.Name)
		q.Subject = s.group()
		all = append(all, scenario.Metric{Query: q, Type: d.Type})
	}
	return all
}

// group is the one that the trade-off is about.
func (s *Search) group() string {
	q := s.Goal.Minimise.Query
	if d, _ := metrics.Find(q.Name); d.Subject == metrics.OfGroup {
		return q.Subject
	}
	return s.Study.Base.Scenario.Groups()[0]
}

// at returns the candidate at a point. The error is what the scenario has against it.
func (s *Search) at(p Point) (*candidate, error) {
	c, err := s.Study.Cell(s.withCompanions(p))
	if err != nil {
		return nil, err
	}
	return s.candidate(c), nil
}

// candidate returns the candidate with the settings of a cell.
func (s *Search) candidate(cell *Cell) *candidate {
	text := cell.Loaded.Scenario.TOML()
	if c := s.known[text]; c != nil {
		if cell.Point.whole() || c.cell.Point == nil {
			c.cell = cell
		}
		return c
	}
	c := &candidate{cell: cell, settings: s.settingsOf(cell.Loaded.Scenario)}
	if s.present != nil {
		c.far = differ(c.settings, s.present.settings)
	}
	s.assess(c)
	s.known[text] = c
	return c
}

// whole reports whether the point says of every parameter what it is.
func (p Point) whole() bool { return p != nil && !slices.Contains(p, "") }

// settingsOf returns what a scenario has for each parameter; of one for several fleets, what each of them has.
func (s *Search) settingsOf(of *scenario.Scenario) []string {
	var all []string
	for _, p := range s.Study.Params {
		values := of.Settings(p.Paths)
		slices.Sort(values)
		all = append(all, strings.Join(slices.Compact(values), " or "))
	}
	return all
}

// differ counts in how many settings two candidates differ.
func differ(a, b []string) int {
	n := 0
	for i := range a {
		if a[i] != b[i] {
			n++
		}
	}
	return n
}

func (s *Search) run(ctx context.Context, entries []entry) ([]Values, error) {
	values := make([]Values, len(entries))
	jobs := make([]Job, len(entries))
	for i, e := range entries {
		jobs[i] = Job{e.of.cell, e.of.offset + e.replication}
	}
	s.expectBatch(ctx, len(jobs))
	err := s.Study.Evaluate(ctx, jobs, s.Parallel, func(i int, v Values) {
		values[i] = v
		s.ended++
		if s.Progress != nil {
			s.Progress(s.ended, s.Budget)
		}
	})
	return values, err
}

// search races the candidates, runs the current settings, validates the best, and runs what the report compares it with.
func (s *Search) search(ctx context.Context) error {
	n := len(s.race.candidates)
	share := min(s.Budget/4, raceBudget(n, s.Replications)*3/5)
	if s.Sampled {
		share = s.Budget / 4
	}
	s.race.budget = min(s.Budget-s.Replications, max(share, leastBudget(n, s.Replications)))
	reporting := s.neighborRuns(share) + s.protocolRuns()
	s.expect(ctx, min(s.race.budget, s.race.cost(s.race.first())), s.validationRuns()+reporting)
	if err := s.climb(ctx); err != nil {
		return err
	}
	s.race.budget = s.Budget - s.ended
	s.expect(ctx, s.validationRuns(), reporting)
	if err := s.spend(ctx, s.Replications, s.present); err != nil {
		return err
	}
	if err := s.choose(ctx); err != nil {
		return err
	}
	if s.best == nil {
		s.best = s.nearestMiss()
	}
	others := s.others(s.best)
	if c := s.defaults(); c != nil && !slices.Contains(others, c) {
		others = append(others, c)
	}
	s.race.budget = min(s.race.budget, share)
	s.expect(ctx, 0, s.protocolRuns())
	return s.race.extend(ctx, others, s.race.payable(others))
}

// nearestMiss returns the candidate to show when none was validated.
func (s *Search) nearestMiss() *candidate {
	all := slices.DeleteFunc(slices.Clone(s.rejected), func(c *candidate) bool { return len(c.fresh().runs) == 0 })
	if c := s.leader(); c != nil {
		all = append(all, c)
	}
	for _, c := range s.race.candidates {
		if c.rejected == "" && len(c.runs) == s.Replications {
			all = append(all, c)
		}
	}
	all = slices.DeleteFunc(append(all, s.present), func(c *candidate) bool {
		return len(c.runs) == 0 || s.report.Outcome == Infeasible && len(c.runs) < s.Replications
	})
	if len(all) == 0 {
		return s.reference()
	}
	return slices.MinFunc(all, func(a, b *candidate) int { return cmp.Compare(s.race.miss(a.shown()), s.race.miss(b.shown())) })
}

// shown returns the runs that the report shows of a candidate: those of the validation, if there are enough.
func (c *candidate) shown() *candidate {
	if len(c.fresh().runs) >= max(1, len(c.runs)) {
		return c.fresh()
	}
	return c
}

// climb races, and where points are only a sample goes on from the winner to what lies beside it as long as that is better.
func (s *Search) climb(ctx context.Context) error {
	if err := s.race.find(ctx); err != nil || !s.Sampled {
		return err
	}
	for s.race.budget > 0 {
		best := s.race.ranked()[0]
		before := len(s.race.candidates)
		for _, step := range s.beside(best) {
			if step.to != nil && !slices.Contains(s.race.candidates, step.to) {
				s.race.candidates = append(s.race.candidates, step.to)
			}
		}
		fresh := s.race.candidates[before:]
		if len(fresh) == 0 {
			return nil
		}
		if err := s.race.extend(ctx, fresh, max(fewest, s.Replications/more/more)); err != nil {
			return err
		}
		if err := s.race.decide(ctx); err != nil || s.race.ranked()[0] == best {
			return err
		}
	}
	return nil
}
