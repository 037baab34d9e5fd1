package tuning

import (
	"context"
	"slices"
	"time"

	"simulate/internal/progress"
	"simulate/internal/remedy"
	"simulate/internal/safety"
	"simulate/sim/scenario"
)

// profiles varies the session timeout and the poll or rebalance timeout around the result, one at a time.
func (s *Search) profiles(ctx context.Context) []safety.Profile {
	now, then := s.fleets(s.present.cell.Loaded.Scenario), s.fleets(s.best.cell.Loaded.Scenario)
	if len(now) == 0 || len(then) == 0 {
		return nil
	}
	s.faults.Charge = nil
	progress.From(ctx).Begin("plotting", 0)
	was, will := &now[0].Plan, &then[0].Plan
	all := []safety.Profile{
		s.profile(ctx, remedy.KeyFor(then[0], remedy.SessionKey), was.Config.SessionTimeout, will.Config.SessionTimeout, 6, 10, 15, 20, 30, 45, 60, 90),
		s.profile(ctx, remedy.Profile(then[0]).RebalanceTimeoutKey(), was.RebalanceTimeout(), will.RebalanceTimeout(), 15, 30, 60, 120, 300, 600),
	}
	return slices.DeleteFunc(all, func(p safety.Profile) bool { return len(p.Points) < 2 || s.faults.Err != nil })
}

// profile measures the values of a timeout that the client and the broker accept. A value is unsafe if the rules of the
// search forbid lowering the timeout to it.
func (s *Search) profile(ctx context.Context, key string, current, chosen time.Duration, inSeconds ...time.Duration) safety.Profile {
	const runs = 6
	p := safety.Profile{Key: remedy.Profile(s.fleets(s.best.cell.Loaded.Scenario)[0]).OwnName(key), Current: current, Chosen: chosen}
	p.Period = safety.Period(remedy.HasRates(s.best.cell.Loaded.Scenario, s.group()))
	values, lowest := []time.Duration{current, chosen}, time.Duration(0)
	for _, n := range inSeconds {
		values = append(values, n*time.Second)
	}
	for _, r := range s.report.Production.Ranges {
		if r.Key == p.Key && r.Lowest > 0 {
			values, lowest = append(values, r.Lowest), r.Lowest
		}
	}
	slices.Sort(values)
	var longest *candidate
	for _, d := range slices.Backward(slices.Compact(values)) {
		c := s.withTimeout(key, d)
		if c == nil {
			continue
		}
		point := safety.Point{Value: d, Unsafe: d < lowest}
		point.Downtime, point.Evictions = s.perDay(ctx, c.cell.Loaded.Scenario, runs)
		for _, f := range safety.Floor(c.cell.Loaded.Scenario, s.group()) {
			point.InFloor = max(point.InFloor, float64(s.faults.Harm(ctx, f, runs))/runs)
		}
		if longest == nil {
			longest = c
		} else if lowest == 0 {
			point.Unsafe = p.Points[0].Unsafe || s.objection(ctx, longest, c).reason != ""
		}
		p.Points = slices.Insert(p.Points, 0, point)
	}
	return p
}

// withTimeout returns the result with another value of one timeout, and the companions of that value. It returns nil
// if the client or the broker refuses them.
func (s *Search) withTimeout(key string, d time.Duration) *candidate {
	changes := s.settings(s.best)
	for _, f := range s.fleets(s.best.cell.Loaded.Scenario) {
		changes = append(changes, scenario.Change{Key: remedy.Path(f, key), Value: remedy.Span(d)})
		if key == remedy.SessionKey {
			changes = append(changes, remedy.Companions(f, d)...)
		}
	}
	var overrides []scenario.Override
	for i, c := range changes {
		overridden := slices.ContainsFunc(changes[i+1:], func(later scenario.Change) bool { return later.Key == c.Key })
		if o, err := scenario.ParseOverride(c.Key + "=" + c.Value); err == nil && !overridden {
			overrides = append(overrides, o)
		}
	}
	loaded, err := s.Study.Load(overrides...)
	if err != nil {
		return nil
	}
	of := loaded.Scenario
	if key == remedy.SessionKey && (d < of.Broker.MinSessionTimeout || d > of.Broker.MaxSessionTimeout) {
		return nil
	}
	return &candidate{cell: s.Study.cell(nil, loaded)}
}
