package safety

import (
	"context"
	"math"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/sim/assignors"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// The least downtime per partition a day that a change has to save, by what its rollout needs.
const (
	ForRestart  = time.Second      // new values and a rolling restart
	ForNewCode  = 5 * time.Second  // another assignor or protocol, or instance IDs
	ForFullStop = 10 * time.Second // all consumers stopped at once
)

// ForRollout returns the one of those limits that applies to a change.
func ForRollout(before, after *scenario.Scenario) time.Duration {
	least := ForRestart
	for i := range min(len(before.Fleets), len(after.Fleets)) {
		from, to := &before.Fleets[i], &after.Fleets[i]
		was, will := &from.Plan.Config, &to.Plan.Config
		staysClassic := !was.ConsumerProtocol && !will.ConsumerProtocol
		newAssignor := staysClassic && assignors.Cooperative(was.Assignors) != assignors.Cooperative(will.Assignors)
		if _, effort := remedy.Restarts(from, to); effort == remedy.FullStop {
			return ForFullStop
		} else if newAssignor || was.ConsumerProtocol != will.ConsumerProtocol || from.Static != to.Static {
			least = ForNewCode
		}
	}
	return least
}

// LeastGain returns the downtime per partition a day that a change has to save, unless it is made for safety.
func LeastGain(before, after *scenario.Scenario) time.Duration {
	var unseen time.Duration
	for i := range min(len(before.Fleets), len(after.Fleets)) {
		// Static members make every deployment longer. If no run shows that, the change has to pay for one a day.
		if f := &before.Fleets[i]; after.Fleets[i].Static && !f.Static && !restartsGracefully(before, f.Plan.Group) {
			unseen = max(unseen, (standardDown + f.Plan.Boot.Quantile(0.5)).Round(time.Second))
		}
	}
	return ForRollout(before, after) + unseen
}

// StopsForCrashes reports whether a change needs a full stop only to soften crashes.
func StopsForCrashes(before, after *scenario.Scenario, group string, faults ...answer.Fault) bool {
	return ForRollout(before, after) == ForFullStop && OnlyCrashes(before, group, faults...)
}

// OnlyCrashes reports whether all faults are crashes without a rate. They are an incident that ends when the process is mended.
// The most harmful fault comes first.
func OnlyCrashes(s *scenario.Scenario, group string, faults ...answer.Fault) bool {
	crashes := []answer.Fault{answer.Crash, answer.CrashLoop, answer.LivenessProbe}
	other := func(f answer.Fault) bool { return !slices.Contains(crashes, f) }
	autoscaled := slices.ContainsFunc(remedy.Fleets(s, group), func(f *scenario.Fleet) bool { return f.Autoscaler != nil })
	if i := slices.Index(faults, answer.Scaling); autoscaled && i > 0 { // the lag of each crash starts it
		faults = slices.Concat(faults[:i], faults[i+1:])
	}
	return !remedy.HasRates(s, group) && len(faults) > 0 && !slices.ContainsFunc(faults, other)
}

func restartsGracefully(s *scenario.Scenario, group string) bool {
	return slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
		return (isDeployment(&e) || e.Do == scenario.Restart && e.Graceful || e.Do == scenario.Stop) && remedy.Concerns(s, group, &e)
	})
}

// Partitions counts the partitions that a group subscribes to, with those that events add. It is at least 1.
func Partitions(s *scenario.Scenario, group string) int {
	o, n := s.MetricsOptions(), 0
	for topic, partitions := range o.Topics {
		for _, e := range s.Events {
			if e.Do == scenario.Partitions && e.Topic == topic {
				partitions = max(partitions, e.Count)
			}
		}
		if slices.ContainsFunc(o.Fleets, func(f metrics.Fleet) bool { return f.Group == group && slices.Contains(f.Topics, topic) }) {
			n += partitions
		}
	}
	return max(n, 1)
}

// Shortens reports whether a change lowers a timeout that evicts members.
func Shortens(before, after *scenario.Scenario) bool {
	for i := range min(len(before.Fleets), len(after.Fleets)) {
		was, will := &before.Fleets[i].Plan, &after.Fleets[i].Plan
		if will.Config.SessionTimeout < was.Config.SessionTimeout || will.RebalanceTimeout() < was.RebalanceTimeout() {
			return true
		}
	}
	return false
}

// NeedsOverlap reports whether a change adds much downtime once a script's events happen one at a time. Its gain then
// rests on a coincidence in that script.
func (r *Runner) NeedsOverlap(ctx context.Context, before, after *scenario.Scenario, group string) bool {
	if remedy.HasRates(before, group) || len(remedy.Events(before, group)) < 2 {
		return false
	}
	var added time.Duration
	for i, e := range before.Events {
		if !remedy.Concerns(before, group, &e) {
			continue
		}
		selfContained := isDeployment(&e) || remedy.IsCrash(&e) || e.Do == scenario.Restart || e.For.Quantile(0.5) > 0
		if !selfContained || e.Plan != nil {
			return false // it may depend on an earlier event, as a start does on a stop
		}
		was := r.Sample(ctx, alone(before, group, e), ScreeningRuns)
		for run, will := range r.Sample(ctx, alone(after, group, after.Events[i]), len(was)) {
			added += (will.Downtime - was[run].Downtime) / ScreeningRuns
		}
	}
	return added/time.Duration(Partitions(before, group)) > ForFullStop
}

// ScreeningRuns is how many runs of each fault give a first estimate of a change.
const ScreeningRuns = 4

// Gain is the downtime that a change saves, in seconds per partition a day.
type Gain struct {
	Expected    float64
	Needs       float64   // what it has to save
	Least, Most float64   // if assumed rates are wrong by RateFactor
	Cautious    []float64 // Least, by run
	Guess       *Guess    // the assumed rate that matters most
	Harms       bool      // the runs have more healthy evictions or fatal errors
}

// Gain compares n paired runs of each fault. A fault whose first runs do not differ is not run further.
func (r *Runner) Gain(ctx context.Context, before, after *scenario.Scenario, group string, n int, fresh bool) Gain {
	g := Gain{Needs: LeastGain(before, after).Seconds(), Cautious: make([]float64, n)}
	var spread, current float64
	partitions, then := float64(Partitions(before, group)), Costs(after, group)
	alike := func(a, b Result) bool { return a.Downtime == b.Downtime && a.Harm() == b.Harm() }
	for i, cost := range Costs(before, group) {
		a, b, first := cost.Fault, then[i].Fault, cost.screeningRuns()
		if slices.EqualFunc(r.Sample(ctx, a, first), r.Sample(ctx, b, first), alike) {
			continue
		}
		if fresh {
			a, b = a.Fresh(), b.Fresh()
		}
		was, will := r.Sample(ctx, a, n), r.Sample(ctx, b, n)
		if GainsByPlacement(a.Scenario, b.Scenario, group, Impacts(was), Impacts(will), int(partitions)) ||
			RedeliversItsGain(a.Scenario, group, Impacts(was), Impacts(will), int(partitions)) {
			will = was
		}
		saved := func(run int) float64 {
			return cost.PerDay * (was[run].Downtime - will[run].Downtime).Seconds() / partitions
		}
		mean, worst, best := 0.0, 1.0, 1.0
		for run := range n {
			mean += saved(run) / float64(n)
			current += cost.PerDay * was[run].Downtime.Seconds() / partitions / float64(n)
		}
		if cost.Guess != nil {
			if worst, best = 1.0/RateFactor, RateFactor; mean < 0 {
				worst, best = best, worst
			}
			if math.Abs(mean) > spread {
				spread, g.Guess = math.Abs(mean), cost.Guess
			}
		}
		g.Expected, g.Least, g.Most = g.Expected+mean, g.Least+worst*mean, g.Most+best*mean
		g.Harms = g.Harms || r.Worse(ctx, a, b, n)
		for run := range n {
			g.Cautious[run] += worst * saved(run)
		}
	}
	if least := math.Round(impact.LeastShare * current); !remedy.HasRates(before, group) && g.Expected < least { // run would see no gain
		g.Needs = max(g.Needs, least)
	}
	return g
}

// AddedRedeliveries returns the most records that a change adds to the redeliveries of one fault, or 0 if they are few.
func (r *Runner) AddedRedeliveries(ctx context.Context, before, after *scenario.Scenario, group string) (most int64) {
	then := Costs(after, group)
	for i, cost := range Costs(before, group) {
		n := cost.screeningRuns()
		most = max(most, impact.AddedRedeliveries(Impacts(r.Sample(ctx, cost.Fault, n)), Impacts(r.Sample(ctx, then[i].Fault, n))))
	}
	return most
}

// screeningRuns returns how many runs show whether a change affects a fault. A single event needs fewer than a script.
func (f Fault) screeningRuns() int {
	if f.From > 0 {
		return ScreeningRuns / 2
	}
	return ScreeningRuns
}
