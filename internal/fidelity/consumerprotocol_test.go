package fidelity

import (
	"context"
	"testing"

	"simulate/sim"
)

func consumerRecordings(t *testing.T) []Recording {
	t.Helper()
	all, err := KeptConsumer()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// The first seed alone meets the bounds for the consumer protocol, and a wrong heartbeat interval does not.
func TestConsumerProtocolFirstSeed(t *testing.T) {
	recordings := consumerRecordings(t)
	for _, distorted := range []bool{false, true} {
		var report Report
		for _, r := range recordings {
			s, err := Build(r.Case)
			if err != nil {
				t.Fatal(err)
			}
			if distorted {
				s.Broker.Consumer.HeartbeatInterval += s.Broker.Consumer.HeartbeatInterval / 4
			}
			timeline, err := simulate(context.Background(), r.Case, s, sim.Run)
			report.Rows = append(report.Rows, Row{Case: r.Case, Err: err, Comparison: Compare(r.Observed, nil, timeline)})
		}
		if t.Logf("distorted %t: %+v", distorted, report.Figures()); distorted != (len(report.Failures()) > 0) {
			t.Errorf("distorted %t: failures %q", distorted, report.Failures())
		}
	}
}
