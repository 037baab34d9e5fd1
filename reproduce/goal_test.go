package reproduce

import (
	"slices"
	"strings"
	"testing"

	"simulate/internal/runner"
	"simulate/sim/scenario"
)

// passes reports whether all expectations of a scenario hold after some changes.
func passes(t *testing.T, text []byte, set []string) bool {
	t.Helper()
	var overrides []scenario.Override
	for _, change := range set {
		overrides = append(overrides, must(scenario.ParseOverride(change)))
	}
	report := must(runner.Run(t.Context(), must(runner.Source{Name: "goal.toml", Text: text}.Load(overrides...))))
	for _, e := range report.Expectations {
		if !e.Pass {
			return false
		}
	}
	return len(report.Expectations) > 0
}

func TestFixReachesTheGoal(t *testing.T) {
	for files, metric := range map[string]string{
		"pause-broker.log pause-client.log": "healthy_evictions", "poll-timeouts.log": "healthy_evictions", "killed-and-restarted.log": "downtime",
	} {
		r := must(From(t.Context(), fixture(t, strings.Fields(files)...), Options{ExpectGoal: true}))
		goal := r.Report.Goal
		if goal == nil || !strings.HasPrefix(goal.That, metric) || passes(t, r.Text, nil) || !passes(t, r.Text, goal.Set) {
			t.Errorf("%s: want a goal for %s that fails without %+v and passes with it:\n%s", files, metric, goal, r.Text)
		}
	}
}

func TestGuessesAreMarked(t *testing.T) {
	for want, set := range map[string][]Set{"session.timeout.ms=45s": nil, "": {{sessionTimeout, "45000"}}} {
		fixes := must(From(t.Context(), fixture(t, "pause-broker.log", "pause-client.log"), Options{Set: set})).Report.Fixes
		if i := slices.IndexFunc(fixes, func(f Fix) bool { return f.ID == "raise-session" }); i < 0 || fixes[i].Guess != want {
			t.Errorf("with %v: want the guess %q in %+v", set, want, fixes)
		}
	}
}
