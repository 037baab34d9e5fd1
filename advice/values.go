package advice

import (
	"slices"
	"strings"
	"time"

	"simulate/internal/remedy"
	"simulate/sim/scenario"
)

// lower returns the largest round duration that leaves the margin below limit. It returns nothing if that is not below now.
func lower(limit, now time.Duration) []string {
	round := append([]time.Duration{time.Second, 3 * time.Second, 5 * time.Second}, remedy.RoundTimeouts...)
	for _, d := range slices.Backward(round) {
		if remedy.WithMargin(d) <= limit && d < now {
			return written(d)
		}
	}
	return nil
}

// shorterTimeout returns the shortest round value of a timer that still tolerates the fleet's transient faults.
func shorterTimeout(f *scenario.Fleet, t remedy.Timer) []string {
	c := &f.Plan.Config
	floor := max(20*time.Second, 3*c.HeartbeatInterval)
	if !t.IsSession() {
		floor = max(time.Minute, c.SessionTimeout)
	} else if standard := 45 * time.Second; !t.Transient && t.Value > standard {
		floor = max(floor, standard)
	}
	if d := remedy.RoundUp(max(floor, t.Required(remedy.Margin)+c.HeartbeatInterval)); d < t.Value {
		return written(d)
	}
	return nil
}

// longerTimeout returns a round value of a timer that tolerates a fault with the margin.
func longerTimeout(f *scenario.Fleet, t remedy.Timer, fault time.Duration) []string {
	if d := remedy.RoundUp(remedy.WithMargin(fault) + f.Plan.Config.HeartbeatInterval); d > t.Value {
		return written(d)
	}
	return nil
}

func written(d time.Duration) []string { return []string{strings.Trim(scenario.Span(d), `"`)} }
