package tuning

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/internal/safety"
	"simulate/lint"
	"simulate/sim/scenario"
)

// guard says which timeouts the search protects beyond the goal. An objective alone rewards evicting healthy members, and a
// sample of runs can miss a rare pause. A constraint that puts its own limit on evictions replaces the guard.
type guard struct {
	session, poll bool
	percentile    float64 // of random fault lengths
	factor        float64 // by which faults may grow

	current []remedy.Exposure // of each fleet under the current settings
}

func (s *Search) newGuard() guard {
	g := guard{session: true, poll: true, percentile: remedy.Usual, factor: 1}
	if s.strict {
		g.factor = answer.Margin
	}
	for i, e := range s.Goal.SubjectTo {
		l, name := &s.race.limits[i], e.Query.Name
		polls := name == "healthy_evictions" || name == "leaves"
		switch {
		case (polls || name == "false_evictions" || name == "evictions") && l.forbids():
			g.percentile = remedy.Extreme
		case polls:
			g.session, g.poll = false, false
		case name == "false_evictions" || name != "detection" && !s.automatic:
			g.session = false
		}
	}
	now := s.Study.Base.Scenario
	for i := range now.Fleets {
		g.current = append(g.current, s.expose(now, &now.Fleets[i], g.percentile))
	}
	return g
}

// assess compares what a candidate's timeouts tolerate with the scenario's faults.
func (s *Search) assess(c *candidate) {
	now, then := s.Study.Base.Scenario, c.cell.Loaded.Scenario
	weigh := func(before, after remedy.Timer, restart time.Duration) {
		required := max(before.RequiredFor(after, s.guard.factor), time.Duration(s.guard.factor*float64(restart)))
		if s.guard.percentile == remedy.Extreme {
			required = max(required, after.Longest())
		}
		if s.strict && !before.Transient && after.Value < before.Value {
			required = max(required, before.Value)
		}
		if after.Tolerates < required {
			c.shortfall += 1 - float64(after.Tolerates)/float64(required)
			c.risky = c.risky || after.Value != before.Value || after.Tolerates < before.Tolerates || restart > 0
		}
	}
	if s.automatic {
		c.obstacle = safety.Objection(now, then)
	}
	for i, before := range s.guard.current {
		after := s.expose(then, &then.Fleets[i], s.guard.percentile)
		// Events with rates run one at a time, so no run shows this overlap.
		newRisk := !expiresInRebalance(&now.Fleets[i], &before) || after.Session.Value < before.Session.Value
		if s.planned && newRisk && expiresInRebalance(&then.Fleets[i], &after) && remedy.HasRates(now, s.group()) {
			c.obstacle = cmp.Or(c.obstacle, "the longest batch would evict a cooperative Java consumer if it began during a rebalance")
		}
		if s.planned && remedy.OutlastsSync(then, &then.Fleets[i]) && !remedy.OutlastsSync(now, &now.Fleets[i]) {
			c.obstacle = cmp.Or(c.obstacle, "a full batch would outlast request.timeout.ms, and keep restarting a cooperative rebalance")
		}
		var restart time.Duration
		if then.Fleets[i].Static && !now.Fleets[i].Static {
			restart = after.Restart
			if obstacle := remedy.StaticObstacle(then, &then.Fleets[i]); obstacle != "" {
				c.obstacle = obstacle
			}
		}
		if s.guard.session {
			weigh(before.Session, after.Session, restart)
		}
		if s.guard.poll {
			weigh(before.Poll, after.Poll, 0)
		}
	}
}

const ghostRule = "restart-leaves-ghost"

// lintObjects reports whether a candidate adds a lint error. In a search over default parameters, new warnings also rule
// it out.
func (s *Search) lintObjects(c *candidate) bool {
	now, then := s.Study.Base.Scenario, c.cell.Loaded.Scenario
	if s.planned {
		now, then = withoutCrashRestarts(now), withoutCrashRestarts(then)
	}
	current := s.lint(now)
	// A rare batch seldom meets a deployment. With changing instance IDs, every restart leaves a stale member already.
	graceOnlyWarns := s.planned && (s.stallsAreRare() ||
		slices.ContainsFunc(current, func(f lint.Finding) bool { return f.Rule.ID == "static-id-changes" }))
	return slices.ContainsFunc(safety.Introduced(current, s.findings(then)), func(f lint.Finding) bool {
		if graceOnlyWarns && f.Rule.ID == ghostRule {
			return false
		}
		return f.Rule.Severity == lint.Error || s.automatic && len(s.race.limits) == 0
	})
}

// stallsAreRare reports whether the group's rates show that its stalls take less than 1% of a day.
func (s *Search) stallsAreRare() bool {
	base, days := s.Study.Base.Scenario, 0.0
	for _, e := range remedy.Events(base, s.group()) {
		if e.Do == scenario.Stall {
			days += cmp.Or(e.PerDay, 24/base.Duration.Hours()) * remedy.Mean(e.For).Hours() / 24
		}
	}
	return remedy.HasRates(base, s.group()) && days < 0.01
}

// withoutCrashRestarts leaves out the restarts after a crash that have a rate. The runs measure their cost, and a static
// member's session need not outlast them.
func withoutCrashRestarts(of *scenario.Scenario) *scenario.Scenario {
	rest := *of
	rest.Events = slices.DeleteFunc(slices.Clone(of.Events), func(e scenario.Event) bool {
		return e.Do == scenario.Restart && !e.Graceful && e.PerDay > 0 && e.Plan == nil
	})
	return &rest
}

// findings returns what lint says about a configuration. A production search reports the cost of a crash itself.
func (s *Search) findings(of *scenario.Scenario) []lint.Finding {
	return slices.DeleteFunc(s.lint(of), func(f lint.Finding) bool {
		return s.planned && f.Rule.ID == ghostRule && !isAboutGrace(f)
	})
}

// lint checks the tuned group. Parameters of the user's own can change any group.
func (s *Search) lint(of *scenario.Scenario) []lint.Finding {
	if s.automatic {
		return safety.LintGroup(of, s.group())
	}
	return safety.Lint(of)
}

// isAboutGrace reports whether a batch outlasts the grace period. The runs show that only if a deployment meets the batch.
func isAboutGrace(f lint.Finding) bool {
	return strings.Contains(f.Instead, "terminationGracePeriodSeconds")
}

// evictsMore reports whether c removes materially more healthy members than base, by the timeouts that the guard covers.
func (s *Search) evictsMore(c, base *candidate) bool {
	switch {
	case s.guard.session:
		return increased(c, base, s.column(healthyEvictions))
	case s.guard.poll:
		return increased(c, base, s.column(pollTimeouts))
	}
	return false
}

// failsMore reports whether c loses more consumers to fatal errors than base. That can even lower the downtime.
func (s *Search) failsMore(c, base *candidate) bool { return increased(c, base, s.column(fatalErrors)) }

// increased reports whether a count is higher by more than 10%, and by more than one event in 20 runs. A single event
// does not count.
func increased(c, base *candidate, column int) bool {
	n := min(len(c.runs), len(base.runs))
	after, before := average(c.sample(column)[:n]), average(base.sample(column)[:n])
	return impact.Material(before, after, max(0.05, 1.5/float64(n))) > 0
}

// forbids reports whether the limit allows no event at all.
func (l *limit) forbids() bool {
	each := l.over.Kind == scenario.InEach || l.over.Kind == scenario.OfMax
	return each && l.missBy(1) > 0 && l.missBy(0) == 0 || l.over.Kind == scenario.OfMean && l.bound == 0
}
