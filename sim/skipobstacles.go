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
	slowBatches
	unstableGroup
	consumerBehind
	activeAutoscaler
	noSteadyState
)

var obstacleTexts = [...]string{
	frequentFaults:   "faults, long pauses or framework timers left few steady periods",
	slowBatches:      "slow records or batches were too frequent",
	unstableGroup:    "a group was empty or rebalancing",
	consumerBehind:   "consumers were behind",
	activeAutoscaler: "an autoscaler could have reacted at any time",
	noSteadyState:    "consumers were overloaded, close to a timeout, or had batches longer than the heartbeat interval",
}

// obstacles accounts for the simulated time.
type obstacles struct {
	current   obstacle
	disturbed obstacle // what last ended a steady state
	since     clock.Time
	total     [len(obstacleTexts)]time.Duration
	group     [len(obstacleTexts)]string // in which it was met last
}

// look starts another attempt to skip.
func (o *obstacles) look(now clock.Time) {
	o.total[o.current] += now.Sub(o.since)
	o.current, o.since = o.disturbed, now
}

func (o *obstacles) meet(found obstacle, group string) {
	o.current, o.group[found] = max(o.current, found), group
}

// notSkipped returns the main reason why a run with skip-quiet did not skip more.
func (w *world) notSkipped() string {
	switch s := w.scenario; {
	case !s.SkipsQuiet():
		return ""
	case w.skip != nil:
		o := &w.skip.obstacles
		o.look(w.end)
		main := slices.Index(o.total[:], slices.Max(o.total[:]))
		if len(s.Groups()) > 1 && o.group[main] != "" {
			return obstacleTexts[main] + " (group " + o.group[main] + ")"
		}
		return obstacleTexts[main]
	case forwardsExactly(s):
		return "this scenario needs no skipping to be fast"
	}
	return "an offsets log, shared cores, slow writes, or changes to topics, subscriptions or offsets need an exact run"
}
