package harm

import (
	"slices"
	"time"

	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// isSlight reports whether an event only adds too little latency to silence a member or to block a rebalance.
func isSlight(e *scenario.Event) bool {
	const slowest = 0.9999
	return e.Do == scenario.Delay && 2*e.Add.Quantile(slowest) < time.Second ||
		e.Do == scenario.SlowAppend && e.Append.Quantile(slowest) < time.Second
}

// MayRead reports whether a group can be subscribed to a topic at some time of a run.
func MayRead(s *scenario.Scenario, group, topic string) bool {
	reads := func(p *consumers.Plan) bool {
		return p != nil && p.Group == group && Subscribes(p.Topics, p.Pattern, topic)
	}
	return slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return reads(&f.Plan) }) ||
		slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
			return reads(e.Plan) || e.Do == scenario.Subscribe && Subscribes(e.Topics, e.Pattern, topic)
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
