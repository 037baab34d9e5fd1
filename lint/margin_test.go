package lint_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"simulate/lint"
	"simulate/sim/scenario"
)

// findingOf returns the first finding of a rule for a scenario. It is zero if there is none.
func findingOf(t rapid.TB, rule, text string, changes ...scenario.Override) lint.Finding {
	s, _, err := scenario.Load("app.toml", []byte(text), changes...)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range lint.Check(s, []byte(text)) {
		if f.Rule.ID == rule {
			return f
		}
	}
	return lint.Finding{}
}

const oneFleet = `duration = "2h"
topic = [{ name = "t", partitions = 2 }]
[[fleet]]
name = "w"
topics = "t"
count = 2
`

// A timeout that lint suggests still holds when the fault grows by half, as in run and tune.
func TestSuggestedTimeoutsHaveTheMargin(t *testing.T) {
	const event = "[[event]]\nat = \"1m\"\nwho = \"w-1\"\nfor = \"%ds\"\ndo = "
	for _, c := range []struct {
		rule, keys  string
		least, most int // seconds
	}{
		{"poll-interval-below-processing", event + `"stall"`, 300, 1000},
		{"poll-interval-below-processing", `processing = "%ds"`, 300, 1000},
		{"callback-longer-than-poll-interval", `on-revoke = "%ds"`, 300, 1000},
		{"session-shorter-than-outage", event + `"pause"`, 45, 119},
		{"handler-longer-than-session", "client = \"kafkajs\"\nprocessing = \"%ds\"", 30, 50},
	} {
		t.Run(c.rule, rapid.MakeCheck(func(t *rapid.T) {
			length := rapid.IntRange(c.least, c.most).Draw(t, "seconds")
			f := findingOf(t, c.rule, oneFleet+fmt.Sprintf(c.keys, length))
			if f.Set == "" {
				t.Fatalf("no value to set in %+v", f)
			}
			set, err := scenario.ParseOverride(f.Set)
			if err != nil {
				t.Fatal(err)
			}
			if again := findingOf(t, c.rule, oneFleet+fmt.Sprintf(c.keys, length*3/2-1), set); again.Text != "" {
				t.Errorf("with %s: %s", f.Set, again.Text)
			}
		}))
	}
}

// As in run and tune, no session timeout is advised for a pause of two minutes or more.
func TestALongPauseShouldFailOver(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pause := fmt.Sprintf("[[event]]\nat = \"1m\"\nwho = \"w-1\"\ndo = \"pause\"\nfor = \"%ds\"", rapid.IntRange(120, 900).Draw(t, "seconds"))
		if f := findingOf(t, "session-shorter-than-outage", oneFleet+pause); f.Set != "" || !strings.HasPrefix(f.Instead, "shorten the pause:") {
			t.Errorf("got %+v", f)
		}
	})
}

func TestAProbeIsNotRelaxedForAHang(t *testing.T) {
	const probe = "pod.liveness.poll-within = \"30s\"\n"
	for keys, wantsCondition := range map[string]bool{
		`processing = "3m"`: false, "[[event]]\nat = \"1m\"\nwho = \"w-1\"\ndo = \"stall\"\nfor = \"3m\"": true,
	} {
		f := findingOf(t, "liveness-probe-too-strict", oneFleet+probe+keys)
		if f.Text == "" || strings.Contains(f.Instead, "only if the stall is slow work") != wantsCondition {
			t.Errorf("%s: got %+v", keys, f)
		}
	}
}
