package tuning

import (
	"context"
	"testing"

	"simulate/internal/progress"
	"simulate/internal/runner"
	"simulate/internal/testenv"
)

const pausedAndKilled = `duration = "10m"
topic = [{ name = "orders", partitions = 12 }]
fleet = [{ name = "orders", topics = ["orders"], count = 4, start = { every = "100ms" } }]
event = [{ at = "2m", do = "pause", who = "orders-1", for = "12s" }, { at = "5m", do = "kill", who = "orders-2" }]
`

const sessionGoal = `[tune]
minimise = "unassigned(orders)"
subject-to = ["false_evictions(orders) == 0"]
params = ["session.timeout.ms=10s,20s,30s"]
`

// searchOfText sets up a search as a program that uses this package would.
func searchOfText(t *testing.T, text string, replications int) *Search {
	t.Helper()
	source := runner.Source{Name: "orders.toml", Text: []byte(text)}
	base, err := source.Load()
	if err != nil {
		t.Fatal(err)
	}
	s := &Search{Study: Study{Base: base, Load: source.Load}, Goal: base.Scenario.Tune, Parallel: 2, Replications: replications}
	if s.Goal == nil {
		return s
	}
	if s.Study.Params, err = ParseParams(base, s.Goal.Params); err != nil {
		t.Fatal(err)
	}
	if s.Points, s.Sampled, err = SearchPoints(s.Study.Params, 200, base.Scenario.Seed); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestDefaultBudgetIncludesValidation(t *testing.T) {
	testenv.Long(t)
	for _, replications := range []int{2, 10, 30} {
		s := searchOfText(t, pausedAndKilled+sessionGoal, replications)
		s.Budget = DefaultBudget(len(s.Points), replications)
		report, settings, err := s.Run(context.Background())
		if err != nil || report.Outcome != Recommended || len(settings) != 1 || settings[0].Value != "20s" {
			t.Errorf("%d replications: %v %v, error %v; want a session timeout of 20s", replications, report.Outcome, settings, err)
		}
	}
}

func TestExpectedRunsStayNearTheRunsMade(t *testing.T) {
	testenv.Long(t)
	for name, text := range map[string]string{"default goal": pausedAndKilled, "own goal": pausedAndKilled + sessionGoal} {
		var meter progress.Meter
		s := searchOfText(t, text, 10)
		s.CompareProtocols = true
		lowest, highest := 1e9, 0.0
		s.Progress = func(int, int) {
			total := meter.Read().Total
			lowest, highest = min(lowest, total), max(highest, total)
		}
		report, _, err := s.Run(progress.With(context.Background(), &meter))
		if err != nil {
			t.Fatal(err)
		}
		made := float64(report.Runs + report.Production.ShortRuns) // the bar counts both
		if lowest < made/2 || highest > 2*made {
			t.Errorf("%s: expected %v to %v runs, and made %v of a budget of %d", name, lowest, highest, made, report.Budget)
		}
	}
}
