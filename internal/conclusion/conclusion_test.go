package conclusion

import (
	"strings"
	"testing"
	"time"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/faultdetail"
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
	const slow, pause, network = incident.FaultSlow, incident.FaultPause, incident.FaultNetwork
	outcomes := []reproduce.Outcome{{Fault: pause, Effect: reproduce.Helps}, {Fault: network, Effect: reproduce.Helps}}
	for want, candidates := range map[int][]incident.FaultKind{-1: {slow, pause, network}, 0: {pause, network, slow}} {
		a := decide(&reproduce.Reproduction{
			Causes:     []reproduce.Cause{{Faults: candidates}},
			Hypotheses: []reproduce.Hypothesis{{Fault: pause, Fits: true}, {Fault: network, Fits: true}, {Fault: slow}},
			Current:    []reproduce.Outcome{{Fault: pause, Downtime: time.Hour}, {Fault: network, Downtime: time.Hour}},
			Fixes:      []reproduce.Fix{{ID: string(answer.Cooperative), Effect: reproduce.Helps, Outcomes: outcomes}},
		})
		if a.Try != want || (a.Withheld != "") != (want < 0) {
			t.Errorf("%v: want try %d, got %+v", candidates, want, a)
		}
	}
}

func TestALongerSessionIsNoFixForAHang(t *testing.T) {
	longer := reproduce.Fix{ID: string(answer.RaiseSession)}
	for detail, want := range map[incident.FaultDetail]bool{faultdetail.Hung: true, faultdetail.Handler: false} {
		r := &reproduce.Reproduction{Causes: []reproduce.Cause{{Detail: detail}}}
		if cannotActOn(r, longer, incident.FaultSlow) != want || cannotActOn(r, longer, incident.FaultPause) {
			t.Errorf("detail %v: want %t for slow processing, and false for a pause", detail, want)
		}
	}
}
