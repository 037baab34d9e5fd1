package tuning

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/sim/scenario"
)

// errBudget ends a search that cannot pay for its next step.
var errBudget = errors.New("the budget is spent")

// freshOffset is the first replication of the validation. No search has this many replications.
const freshOffset = scenario.MostReplications

// Reasons for which a candidate is not recommended. Those without an effect of their own are kinds of answer.Harmful and
// answer.Unreliable, whose names appear in JSON.
const (
	failsLimit    = "fails"
	unproven      = "unproven"
	noSafer       = "no safer"
	unprovenGain  = "gain unproven"
	moreEvictions = "evicts more"
	moreFailures  = "fatal errors"
	failsLint     = "fails lint"
)

var noGain, noMargin = answer.NoGain.Label(), answer.NoMargin.Label()

// choose validates candidates on fresh seeds, best first, until one passes. It sets the outcome.
func (s *Search) choose(ctx context.Context) error {
	for c := s.leader(); c != nil; c = s.leader() {
		last := s.feasible(c) == refuted // then so are all others
		if len(c.runs) < s.Replications && !last {
			if err := s.spend(ctx, min(s.Replications, max(fewest, more*len(c.runs))), c); err != nil {
				return err
			}
			continue
		}
		if last {
			s.report.Outcome = s.failure() // stands if the budget ends here
			if err := s.spend(ctx, s.Replications, c); err != nil {
				return err
			}
			last, s.report.Outcome = s.feasible(c) == refuted, Inconclusive
		}
		if last {
			break
		}
		c, err := s.simplify(ctx, c)
		if err == nil {
			c.rejected, err = s.validate(ctx, c)
		}
		switch {
		case err != nil:
			return err
		case c.rejected == unprovenGain:
			s.best, s.report.Reason = c, "the best candidate's gain is not statistically significant"
			return nil
		case c.rejected == noGain || c.rejected == "" && c == s.present:
			s.best, s.report.Outcome = s.present, KeepCurrent
			return nil
		case c.rejected == "":
			s.best, s.report.Outcome = c, Recommended
			return nil
		}
		s.rejected = append(s.rejected, c)
	}
	s.report.Outcome, s.report.Reason = s.failure(), "the best candidate is too close to a constraint to tell"
	return nil
}

// failure is the outcome when no candidate is left.
func (s *Search) failure() Outcome {
	if slices.ContainsFunc(s.rejected, func(c *candidate) bool { return c.rejected == unproven }) {
		return Inconclusive
	}
	return Infeasible
}

// leader returns the most promising candidate that has not been rejected, or nil.
func (s *Search) leader() *candidate {
	var best *candidate
	var bestRank []float64
	reference := s.reference()
	for _, c := range append([]*candidate{s.present}, s.race.candidates...) {
		if c.rejected != "" {
			continue
		}
		var miss, harm float64
		if s.feasible(c) == refuted {
			miss = s.race.miss(c) + 1
		}
		if s.evictsMore(c, s.present) {
			harm = 1
		}
		if rank := []float64{miss, c.shortfall, harm, c.estimate(0, reference), float64(c.far)}; best == nil || slices.Compare(rank, bestRank) < 0 {
			best, bestRank = c, rank
		}
	}
	return best
}

// reference returns the best of the candidates with the most runs. Those with fewer runs are compared with it seed by
// seed, and a poor reference would add its own variance to every comparison.
func (s *Search) reference() *candidate {
	return slices.MinFunc(append([]*candidate{s.present}, s.race.candidates...), func(a, b *candidate) int {
		if len(a.runs) != len(b.runs) {
			return len(b.runs) - len(a.runs)
		}
		return cmp.Compare(-average(b.sample(0)), -average(a.sample(0))) // negated, so that NaN sorts last
	})
}

// simplify reverts each change that has no significant and material gain of its own.
func (s *Search) simplify(ctx context.Context, c *candidate) (*candidate, error) {
	for _, step := range s.back(c) {
		simpler := step.to
		if simpler == nil || simpler == c || simpler.rejected != "" || simpler.risky && simpler.shortfall > c.shortfall {
			continue
		}
		if err := s.spend(ctx, s.Replications, simpler); err != nil {
			return c, err
		}
		if s.feasible(simpler) == refuted || s.evictsMore(simpler, s.present) && !s.evictsMore(c, s.present) {
			continue
		}
		e := s.gain(c, simpler)
		if e == undecided && simpler != s.present { // validate compares with the current settings
			var err error
			if e, err = s.confirmGain(ctx, c, simpler); err != nil {
				return c, err
			}
			e = observed(e == supported, true)
		}
		if e == refuted {
			return s.simplify(ctx, simpler)
		}
	}
	return c, nil
}

// validate tests a candidate on seeds that the search has not seen. It returns why the candidate is rejected, or "".
func (s *Search) validate(ctx context.Context, c *candidate) (rejected string, err error) {
	if s.lintObjects(c) {
		return failsLint, nil
	}
	if s.strict && s.faults.BreaksFloor(ctx, s.present.cell.Loaded.Scenario, c.cell.Loaded.Scenario, s.group()) != "" {
		return failsFloor, s.faultError()
	}
	if same, err := s.repeatsFailure(ctx, c); same || err != nil {
		return noSafer, err
	}
	switch e, err := s.confirmLimits(ctx, c); e {
	case refuted:
		return failsLimit, err
	case undecided:
		return unproven, err
	}
	if err := s.spend(ctx, max(s.minFresh, len(c.fresh().runs)/4), c.stressed(), s.present.stressed()); err != nil || c == s.present {
		return "", err
	}
	gain, err := s.confirmGain(ctx, c, s.present)
	switch {
	case err != nil:
		return "", err
	case s.failsMore(c.fresh(), s.present.fresh()):
		rejected = moreFailures
	case s.evictsMore(c.fresh(), s.present.fresh()):
		rejected = moreEvictions
	case s.strict && s.fragile(c):
		rejected = noMargin
	case gain == refuted:
		rejected = noGain
	case gain == undecided:
		rejected = unprovenGain
	default:
		return "", nil
	}
	// These objections assume that the current settings are an option.
	if e, err := s.confirmLimits(ctx, s.present); e != supported {
		return "", err
	}
	return rejected, nil
}

// fragile reports whether longer faults make a candidate worse than the current settings.
func (s *Search) fragile(c *candidate) bool {
	then, now := c.stressed(), s.present.stressed()
	return s.evictsMore(then, now) || s.lower(now, then, 0) == supported && s.gain(then, now) == refuted
}

// confirmLimits doubles the fresh runs until they decide the limits, or more runs are unlikely to support them.
func (s *Search) confirmLimits(ctx context.Context, c *candidate) (evidence, error) {
	if s.feasible(c) == refuted {
		return refuted, nil
	}
	for n := s.minFresh; ; n = min(more*n, s.maxFresh) {
		if err := s.spend(ctx, n, c.fresh()); err != nil {
			return undecided, err
		}
		if e := s.feasible(c.fresh()); e != undecided || n == s.maxFresh || 5*n > s.maxFresh && !s.race.holds(c.fresh()) {
			return e, nil
		}
	}
}

// confirmGain doubles the fresh runs of two candidates until they decide whether the first is better.
func (s *Search) confirmGain(ctx context.Context, c, base *candidate) (evidence, error) {
	for n := max(s.minFresh, len(c.fresh().runs)); ; n = min(more*n, s.maxFresh) {
		if err := s.spend(ctx, n, c.fresh(), base.fresh()); err != nil {
			return undecided, err
		}
		if e := s.gain(c.fresh(), base.fresh()); e != undecided || n >= s.maxFresh {
			return e, nil
		}
	}
}

// repeatsFailure replays the seeds that were worst for the last candidate that missed a limit. A candidate that does no
// better on them is not safer, which saves its full validation.
func (s *Search) repeatsFailure(ctx context.Context, c *candidate) (bool, error) {
	const replayed = 24
	var failed *candidate
	for _, r := range s.rejected {
		if r.rejected == failsLimit || r.rejected == unproven {
			failed = r.fresh()
		}
	}
	if failed == nil || c == s.present {
		return false, nil
	}
	for i := range s.race.limits {
		l, sample := &s.race.limits[i], failed.sample(1+i)
		if s.feasible(failed) != l.test(sample, s.maxFresh) {
			continue
		}
		before := l.violations(sample)
		var jobs []entry
		for r, v := range before {
			if v > 0 {
				jobs = append(jobs, entry{c.fresh(), r})
			}
		}
		slices.SortStableFunc(jobs, func(a, b entry) int { return cmp.Compare(before[b.replication], before[a.replication]) })
		jobs = jobs[:min(len(jobs), replayed, s.race.budget)]
		s.race.budget -= len(jobs)
		values, err := s.run(ctx, jobs)
		if err != nil {
			return false, err
		}
		var was, is float64
		for j, job := range jobs {
			was, is = was+before[job.replication], is+l.miss(values[j][1+i:2+i])
		}
		if was > 0 && is >= 0.99*was {
			return true, nil
		}
	}
	return false, nil
}

// spend brings candidates to n runs each.
func (s *Search) spend(ctx context.Context, n int, candidates ...*candidate) error {
	if err := s.race.extend(ctx, slices.Compact(slices.Clone(candidates)), n); err != nil {
		return err
	}
	if slices.ContainsFunc(candidates, func(c *candidate) bool { return len(c.runs) < n }) {
		return errBudget
	}
	return nil
}

// fresh returns the same settings on the validation's seeds.
func (c *candidate) fresh() *candidate {
	if c.validation == nil {
		c.validation = &candidate{cell: c.cell, settings: c.settings, shortfall: c.shortfall, offset: freshOffset}
	}
	return c.validation
}

// stressed is fresh with longer faults.
func (c *candidate) stressed() *candidate {
	if c.stress == nil {
		cell := *c.cell
		cell.Loaded.Scenario = remedy.Stretch(cell.Loaded.Scenario)
		c.stress = &candidate{cell: &cell, settings: c.settings, shortfall: c.shortfall, offset: freshOffset}
	}
	return c.stress
}
