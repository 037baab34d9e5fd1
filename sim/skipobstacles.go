package sim

import (
	"slices"
	"time"

	"simulate/sim/clock"
)

// obstacle is a reason why skip-quiet simulates a period. Higher ones explain lower ones.
type obstacle uint8

const (
	frequentFaults obstacle = iota
	unstableGroup
	consumerBehind
	activeAutoscaler
	noSteadyState
)

var obstacleTexts = [...]string{
	frequentFaults:   "faults, long pauses or framework timers left few steady periods",
	unstableGroup:    "a group was empty or rebalancing",
	consumerBehind:   "consumers were behind",
	activeAutoscaler: "an autoscaler could have reacted at any time",
	noSteadyState:    "consumers were overloaded, close to a timeout, or had batches longer than the heartbeat interval",
}

// obstacles accounts for the simulated time.
type obstacles struct {
	current obstacle
	since   clock.Time
	total   [len(obstacleTexts)]time.Duration
}

// look starts another attempt to skip.
func (o *obstacles) look(now clock.Time) {
	o.total[o.current] += now.Sub(o.since)
	o.current, o.since = frequentFaults, now
}

func (o *obstacles) meet(found obstacle) { o.current = max(o.current, found) }

// notSkipped returns the main reason why a run with skip-quiet did not skip more.
func (w *world) notSkipped() string {
	switch s := w.scenario; {
	case !s.SkipsQuiet():
		return ""
	case w.skip != nil:
		w.skip.obstacles.look(w.end)
		total := w.skip.obstacles.total[:]
		return obstacleTexts[slices.Index(total, slices.Max(total))]
	case forwardsExactly(s):
		return "this scenario needs no skipping to be fast"
	}
	return "an offsets log, shared cores, slow writes, or changes to topics, subscriptions or offsets need an exact run"
}
