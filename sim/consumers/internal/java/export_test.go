package java

import (
	"time"

	"simulate/sim/consumers/internal/core"
)

// ScaleCosts multiplies everything that costs.go has, and returns what undoes that.
func ScaleCosts(by time.Duration) (restore func()) {
	costs := []*time.Duration{
		&bootstrapCost, &noticeCost, &selectorCost, &joinCost, &followerCost, &firstLeadCost, &leadCost, &leaderCost,
		&core.PollCost, &heartbeatTick, &core.FetchCycle, &core.SetupTimeout, &core.SetupTimeoutMax, &core.JoinGrace, &closeTimeout,
	}
	for _, c := range costs {
		*c *= by
	}
	return func() {
		for _, c := range costs {
			*c /= by
		}
	}
}
