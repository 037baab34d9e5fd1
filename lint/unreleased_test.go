package lint_test

import (
	"slices"
	"testing"

	"simulate/check"
	"simulate/lint"
	"simulate/sim"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// refusals counts the events of a run that carry UNRELEASED_INSTANCE_ID.
type refusals int

func (n *refusals) Record(e trace.Event) {
	if e.Err == wire.UnreleasedInstanceID {
		*n++
	}
}

// TestUnreleasedInstanceID: the rule fires exactly where a run refuses the returning member.
func TestUnreleasedInstanceID(t *testing.T) {
	const (
		kill    = `{ at = "3m", do = "kill", who = "a-2" }`
		restart = `{ at = "3m", do = "restart", who = "a-2", down = "1s" }`
		pause   = `{ at = "3m", do = "pause", who = "a-2", for = "2m" }`
		stall   = `{ at = "3m", do = "stall", who = "a-2", for = "4m" }`
	)
	for _, c := range []struct {
		name, fleet, events string
		refused             bool
	}{
		{"kubelet", `pod = {}`, kill, true},
		{"kubelet and slow boot", `pod = {}, boot = "1m"`, kill, false},
		{"no restart", `boot = "1s"`, kill, false},
		{"start of the fleet", `boot = "1s"`, kill + `, { at = "190s", do = "start", who = "a" }`, true},
		{"late start", `boot = "1s"`, kill + `, { at = "5m", do = "start", who = "a-2" }`, false},
		{"scale", `boot = "1s"`, kill + `, { at = "190s", do = "scale", who = "a", to = 3 }`, true},
		{"crash loop", `boot = "1s"`, `{ at = "3m", do = "crash-loop", who = "a-2", up = "20s", down = "5s", until = "4m" }`, true},
		{"graceful restart", `pod = {}`, restart, false},
		{"grace period", `pod.grace = "1s", processing = "50s"`, restart, true},
		{"return as classic", `boot = "1s"`, `{ at = "3m", do = "restart", who = "a-2", graceful = false, config.group.protocol = "classic" }`, false},
		{"probe and pause", `pod = { grace = "5s", liveness.period = "2s" }`, pause, true},
		{"probe after the session", `pod.liveness = {}`, pause, false},
		{"probe and stall", `pod.liveness.poll-within = "30s"`, stall, true},
		{"probe ignores polls", `pod.liveness = {}`, stall, false},
		{"probe and random pauses", `pod = { grace = "5s", liveness.period = "2s" }, pauses = { every = "3m", for = "30s" }`, "", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			source := check.Source{Name: "a.toml", Text: []byte(`duration = "10m"
topic = [{ name = "t", partitions = 6 }]
fleet = [{ name = "a", topics = ["t"], count = 3, static = true, config.group.protocol = "consumer", ` + c.fleet + ` }]
event = [` + c.events + `]`)}
			loaded, err := source.Load()
			if err != nil {
				t.Fatal(err)
			}
			fires := slices.ContainsFunc(lint.Check(loaded.Scenario, source.Text), func(f lint.Finding) bool { return f.Rule.ID == "unreleased-instance-id" })
			var seen refusals
			if _, err := sim.Run(t.Context(), loaded.Scenario, &seen); err != nil {
				t.Fatal(err)
			}
			if refused := seen > 0; fires != c.refused || refused != c.refused {
				t.Errorf("lint says %v and the run %v, want %v", fires, refused, c.refused)
			}
		})
	}
}
