package reproduce

import (
	"testing"
	"time"

	"simulate/incident/logs"
)

// joinPhases returns one rebalance every two minutes, with join phases of some seconds.
func joinPhases(seconds ...time.Duration) (all []moment) {
	for i, length := range seconds {
		start := time.Duration(i) * 2 * time.Minute
		all = append(all, moment{kind: logs.Preparing, at: start, state: true},
			moment{kind: logs.Completing, at: start + length*time.Second, state: true},
			moment{kind: logs.AssignmentReceived, at: start + length*time.Second, state: true})
	}
	return all
}

func TestARunNeedsEachStuckRebalanceOfTheLog(t *testing.T) {
	c := comparison{observed: joinPhases(29, 47, 45), simulated: joinPhases(29, 2, 44)}
	if !c.waitsDiffer(time.Hour, time.Hour) {
		t.Error("a run without one of two stuck rebalances fits")
	}
	if c.simulated = joinPhases(25, 42, 44); c.waitsDiffer(time.Hour, time.Hour) {
		t.Error("a run with slightly shorter waits does not fit")
	}
}
