package consumers_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
	"simulate/sim"
	"simulate/sim/clock"
	"simulate/sim/consumers"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// TestConsumerProtocolShortcuts switches the fleets of random scenarios, which use every kind of event, to the consumer
// protocol. Each run must finish, and must have the same events with and without strides and fast-forwarding.
func TestConsumerProtocolShortcuts(t *testing.T) {
	defer func() { core.Strides = true }()
	scenarios := rapid.Custom(func(t *rapid.T) string {
		draw := drawn.Scenario
		if rapid.IntRange(0, 5).Draw(t, "length") == 5 {
			draw = drawn.Long
		}
		return draw(t, rapid.IntRange(0, 6).Draw(t, "events"))
	})
	for seed := range testenv.Scale(30, 600) {
		s, _, err := scenario.Load("drawn.toml", []byte(scenarios.Example(seed)))
		if err != nil {
			t.Fatal(err)
		}
		for i := range s.Fleets {
			useConsumerProtocol(&s.Fleets[i].Plan)
		}
		for i := range s.Events {
			useConsumerProtocol(s.Events[i].Plan)
		}
		if !s.UsesConsumerProtocol() {
			continue
		}
		s.Broker.Kafka = "4"
		s.SyncConsumerPlans()
		fast := eventsOf(t, s, true)
		if slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return !f.Plan.Config.ConsumerProtocol }) {
			continue // the shortcuts of classic clients are not the subject
		}
		slow := eventsOf(t, s, false)
		for i := range min(len(fast), len(slow)) {
			if fast[i] != slow[i] {
				t.Fatalf("with shortcuts: %s\nwithout: %s\nafter:\n%s\n%s", fast[i], slow[i], strings.Join(slow[max(0, i-5):i], "\n"), s.TOML())
			}
		}
	}
}

func useConsumerProtocol(p *consumers.Plan) {
	if p != nil {
		profile, _ := consumers.FindProfile(p.Client)
		p.Config.ConsumerProtocol = profile.HasConsumerProtocol()
	}
}

// eventsOf lists the events of a run. Simultaneous ones are sorted, since a stride changes when an alarm is scheduled.
func eventsOf(t *testing.T, s *scenario.Scenario, shortcuts bool) (lines []string) {
	core.Strides = shortcuts
	events, fold := &trace.Memory{}, metrics.NewFold(s.MetricsOptions())
	r, err := sim.RunWith(context.Background(), s, trace.Tee{events, fold}, sim.Options{NoFastForward: !shortcuts})
	if err != nil || r.At < clock.At(s.Duration) {
		t.Fatalf("the run ended at %v: %v\n%s", r.At, err, s.TOML())
	}
	fold.Summary(r.At)
	start, at := 0, clock.Time(0)
	for _, e := range events.Events {
		if e.At != at {
			slices.Sort(lines[start:])
			start, at = len(lines), e.At
		}
		// A stride reports counts at its end, and closing warnings carry the time of the last step.
		if e.Kind != trace.RoutineCounted && e.Kind != trace.RecordsRedelivered && e.Kind != trace.RunWarning {
			lines = append(lines, string(trace.AppendJSON(nil, e)))
		}
	}
	return lines
}
