package reports_test

import (
	"strings"
	"testing"

	"simulate/internal/answer"
	"simulate/internal/runner"
	"simulate/internal/verdict"
)

// A planned change meets a fault. The fault is the cause, even if the rebalance is not stuck.
func TestFaultDuringAPlannedChange(t *testing.T) {
	const (
		head = `duration = "6m"
topic = [{ name = "t", partitions = 6 }]
fleet = [{ name = "a", topics = ["t"], count = 3 }]
`
		stop  = `{ at = "61s", do = "stop", who = "a-1" }`
		scale = `{ at = "61s", do = "scale", who = "a", to = 4 }`
	)
	for events, want := range map[string]answer.Fault{
		stop + `, { at = "1m", do = "drop", who = "a-1", for = "40s" }`:                    answer.Network,
		scale + `, { at = "1m", do = "hold-leader-sync", group = "a", for = "20s" }`:       answer.Network,
		scale + `, { at = "1m", do = "freeze-in-assign", who = "leader(a)", for = "20s" }`: answer.Pause,
		scale + `, { at = "1m", do = "slow-assign", who = "a", for = "20s" }`:              answer.SlowAssignor,

		stop + `, { at = "50s", do = "slow-revoke", who = "a-1", for = "20s" }, { at = "65s", do = "kill", who = "a-1" }`: answer.Crash,
	} {
		r := run(t, runner.ReadAll(strings.NewReader(head+"event = ["+events+"]")))
		if got := verdict.Of(&r).Groups[0].Findings[0].Blame; got == nil || got.Fault != want {
			t.Errorf("%s: got %+v, want %s", events, got, want)
		}
	}
}
