package remedy_test

import (
	"context"
	"slices"
	"testing"

	"simulate/internal/answer"
	"simulate/internal/drawn"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/sim/scenario"
)

// changed loads a scenario with changes. It returns nil if the client or the broker refuses them.
func changed(t *testing.T, text string, changes ...scenario.Change) *scenario.Scenario {
	t.Helper()
	var overrides []scenario.Override
	for _, c := range changes {
		o, err := scenario.ParseOverride(c.Key + "=" + c.Value)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, o)
	}
	s, _, err := scenario.Load("test.toml", []byte(text), overrides...)
	if err != nil {
		return nil
	}
	return s
}

func proposalsFor(t *testing.T, s *scenario.Scenario) []remedy.Proposal {
	t.Helper()
	r, _, err := runner.RunUnjudged(context.Background(), runner.Loaded{Scenario: s})
	if err != nil {
		t.Fatal(err)
	}
	g := r.Summary.Group(s.Fleets[0].Plan.Group)
	var subjects []remedy.Subject
	for _, fault := range r.Faults.Of(g) {
		subjects = append(subjects, remedy.Subject{Scenario: s, Group: g, Fault: fault})
	}
	return remedy.Propose(subjects...)
}

// Reproduce applies each proposal to the scenarios of all hypotheses, which can assume other settings.
func TestAFixKeepsItsDirectionUnderOtherSettings(t *testing.T) {
	session := func(s *scenario.Scenario) int {
		return int(remedy.Expose(s, &s.Fleets[0], remedy.Usual).Session.Value.Milliseconds())
	}
	sessions := [][2]string{{remedy.SessionKey, "6s"}, {remedy.SessionKey, "4m"}, {remedy.GroupSessionKey, "6s"}, {remedy.GroupSessionKey, "4m"}}
	directions := map[answer.FixID]struct {
		sign   int
		value  func(*scenario.Scenario) int
		others [][2]string
	}{
		answer.RaiseSession: {+1, session, sessions},
		answer.LowerSession: {-1, session, sessions},
		answer.FewerRecords: {
			-1, func(s *scenario.Scenario) int { return s.Fleets[0].Plan.Config.MaxPollRecords }, [][2]string{{remedy.RecordsKey, "1"}},
		},
	}
	wideBounds := []scenario.Change{
		{Key: "broker.group.consumer.min.session.timeout.ms", Value: "6000"},
		{Key: "broker.group.consumer.max.session.timeout.ms", Value: "600000"},
	}
	checked := map[string]int{}
	for seed := range uint64(150) {
		text := drawn.Plant(seed + 1).Text()
		s := changed(t, text)
		for _, p := range proposalsFor(t, s) {
			direction := directions[p.ID]
			for _, other := range direction.others {
				settings := []scenario.Change{{Key: remedy.Path(&s.Fleets[0], other[0]), Value: other[1]}}
				if other[0] == remedy.GroupSessionKey {
					settings = append(settings, wideBounds...)
				}
				before := changed(t, text, settings...)
				if before == nil {
					continue
				}
				after := changed(t, text, slices.Concat(settings, p.Changes(before, s.Fleets[0].Plan.Group))...)
				if after == nil {
					continue
				}
				checked[other[0]]++
				if was, is := direction.value(before), direction.value(after); direction.sign*(is-was) < 0 {
					t.Errorf("seed %d: %s takes %s from %d to %d", seed+1, p.ID, other[0], was, is)
				}
			}
		}
	}
	if len(checked) < 3 {
		t.Errorf("too few settings were checked: %v", checked)
	}
}
