package harm

import (
	"slices"
	"time"

	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// isSlight reports whether an event only adds too little latency to silence a member or to block a rebalance.
func isSlight(s *scenario.Scenario, e *scenario.Event) bool {
	if e.Do != scenario.Delay && e.Do != scenario.SlowAppend {
		return false
	}
	const slowest = 0.9999
	roundTrip := max(2*e.Add.Quantile(slowest), e.Append.Quantile(slowest))
	sensitive := func(p *consumers.Plan) bool {
		c := &p.Config
		// Such a listener waits for many commits between two polls.
		commitsInBatch := slices.Contains([]string{"record", "manual_immediate"}, c.Spring.AckMode)
		return commitsInBatch && roundTrip*time.Duration(c.MaxPollRecords) >= Noticeable || c.RequestTimeout > 0 && 2*roundTrip >= c.RequestTimeout
	}
	return roundTrip < min(time.Second, s.Broker.CommitTimeout/2) && !hasPlan(s, sensitive)
}

// hasPlan reports whether a condition holds for a configuration of any fleet, at the start or after an event.
func hasPlan(s *scenario.Scenario, holds func(*consumers.Plan) bool) bool {
	return slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return holds(&f.Plan) }) ||
		slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.Plan != nil && holds(e.Plan) })
}

// MayRead reports whether a group can be subscribed to a topic at some time of a run.
func MayRead(s *scenario.Scenario, group, topic string) bool {
	return hasPlan(s, func(p *consumers.Plan) bool { return p.Group == group && Subscribes(p.Topics, p.Pattern, topic) }) ||
		slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
			return e.Do == scenario.Subscribe && Subscribes(e.Topics, e.Pattern, topic)
		})
}

// Subscribes reports whether a subscription, by names or by a pattern, includes a topic.
func Subscribes(names []string, pattern, topic string) bool {
	if pattern == "" {
		return slices.Contains(names, topic)
	}
	compiled, err := consumers.CompilePattern(pattern)
	return err == nil && compiled.MatchString(topic)
}
