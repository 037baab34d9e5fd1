package lint_test

import (
	"slices"
	"testing"

	"simulate/lint"
	"simulate/sim/scenario"
)

func TestHungConsumerIsNotASlowBatch(t *testing.T) {
	for length, want := range map[string]bool{"7m": true, "1h": false} {
		text := []byte(`duration = "10m"
topic = [{ name = "t", partitions = 2 }]
fleet = [{ name = "w", topics = "t", count = 2 }]
event = [{ at = "1m", do = "stall", who = "w-1", for = "` + length + `" }]`)
		s, _, err := scenario.Load("hang.toml", text)
		if err != nil {
			t.Fatal(err)
		}
		got := slices.ContainsFunc(lint.Check(s, text), func(f lint.Finding) bool { return f.Rule.ID == "poll-interval-below-processing" })
		if got != want {
			t.Errorf("a stall of %s: warned %v, want %v", length, got, want)
		}
	}
}
