package conclusion

import (
	"strings"
	"testing"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/reproduce"
)

func TestHelpfulFixForALesserFaultIsAcknowledged(t *testing.T) {
	outcomes := []reproduce.Outcome{{Fault: incident.FaultSlow}}
	for _, effect := range []reproduce.Effect{reproduce.Helps, reproduce.NoEffect} {
		a := decide(&reproduce.Reproduction{
			Causes:     []reproduce.Cause{{Faults: []incident.FaultKind{incident.FaultRestart}}},
			Hypotheses: []reproduce.Hypothesis{{Fault: incident.FaultSlow, Fits: true}},
			Current:    outcomes,
			Fixes: []reproduce.Fix{
				{ID: string(answer.Cooperative), Effect: reproduce.Depends, Outcomes: outcomes},
				{ID: string(answer.ShortenBatches), Effect: effect, Outcomes: outcomes},
			},
		})
		if strings.Contains(a.Withheld, "other faults") != (effect == reproduce.Helps) || a.Try >= 0 {
			t.Errorf("%v: try %d, %q", effect, a.Try, a.Withheld)
		}
	}
}

func TestNoFixIsAdvisedWithoutARunOfSlowProcessing(t *testing.T) {
	outcomes := []reproduce.Outcome{{Fault: incident.FaultPause}}
	for likeliest, want := range map[incident.FaultKind]int{incident.FaultSlow: -1, incident.FaultNetwork: 0} {
		a := decide(&reproduce.Reproduction{
			Causes:     []reproduce.Cause{{Faults: []incident.FaultKind{likeliest, incident.FaultPause}}},
			Hypotheses: []reproduce.Hypothesis{{Fault: incident.FaultPause, Fits: true}, {Fault: likeliest}},
			Current:    outcomes,
			Fixes:      []reproduce.Fix{{ID: string(answer.Cooperative), Effect: reproduce.Helps, Outcomes: outcomes}},
		})
		if a.Try != want {
			t.Errorf("%v: try %d, want %d", likeliest, a.Try, want)
		}
	}
}
