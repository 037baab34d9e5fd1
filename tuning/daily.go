package tuning

import (
	"cmp"
	"context"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/internal/safety"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// dailyRuns returns how many runs of each fault give the downtime of a day. Fewer runs than confirmed a change could show
// a gain that contradicts the recommendation.
func (s *Search) dailyRuns() int {
	const fewest = 10
	return max(fewest, s.confirmingRuns)
}

// screenedGain is a first estimate of what a change saves.
func (s *Search) screenedGain(ctx context.Context, before, after *scenario.Scenario) safety.Gain {
	return s.faults.Gain(ctx, before, after, s.group(), safety.ScreeningRuns, false)
}

// confirmedGain repeats a comparison on fresh seeds, and reports whether the change saves enough whatever the guesses.
func (s *Search) confirmedGain(ctx context.Context, before, after *scenario.Scenario) (g safety.Gain, worth bool) {
	const first = 10
	g = s.faults.Gain(ctx, before, after, s.group(), first, true)
	if i := cautious(g); i.Low < g.Needs && i.High >= g.Needs {
		g = s.faults.Gain(ctx, before, after, s.group(), max(s.Replications, fewestFresh), true)
	}
	return g, g.Least >= g.Needs && cautious(g).Low > 0 && !g.Harms
}

// gainsByTiming reports whether a change gains only at the exact length of a scripted network fault. Other heartbeats shift
// the client's reconnects, which can as well turn out worse.
func (s *Search) gainsByTiming(ctx context.Context, before, after *scenario.Scenario) bool {
	if !s.blames(answer.Network) {
		return false
	}
	g := s.screenedGain(ctx, remedy.Stretch(before), remedy.Stretch(after))
	return g.Expected < g.Needs/2
}

// cautious returns the 95% confidence interval of the least gain.
func cautious(g safety.Gain) *Interval {
	return cmp.Or(meanInterval(metrics.NumberType, g.Cautious), &Interval{g.Least, g.Least})
}

// daily returns the expected downtime of the current and the chosen settings.
func (s *Search) daily(ctx context.Context, now, then *scenario.Scenario) *safety.Daily {
	d := &safety.Daily{}
	d.Current, _ = s.perDay(ctx, now, s.dailyRuns())
	d.Chosen, _ = s.perDay(ctx, then, s.dailyRuns())
	for _, e := range remedy.Events(now, s.group()) {
		if e.PerDay > 0 {
			d.Rated++
		} else {
			d.Unrated++
		}
	}
	d.Repeating = safety.ImpliedRate(now, s.group())
	return d
}

// perDay returns the expected downtime per partition, and the healthy evictions, of a day.
func (s *Search) perDay(ctx context.Context, of *scenario.Scenario, runs int) (downtime time.Duration, evictions float64) {
	var sum float64
	for _, cost := range safety.Costs(of, s.group()) {
		for _, r := range s.faults.Sample(ctx, cost.Fresh(), runs) {
			sum += cost.PerDay * r.Downtime.Seconds() / float64(runs)
			evictions += cost.PerDay * float64(r.HealthyEvictions) / float64(runs)
		}
	}
	return seconds(sum / float64(safety.Partitions(of, s.group()))), evictions
}

func seconds(x float64) time.Duration {
	return time.Duration(x * float64(time.Second)).Round(time.Millisecond)
}
