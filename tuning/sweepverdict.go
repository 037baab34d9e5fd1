package tuning

import (
	"maps"
	"math"
	"slices"

	"simulate/internal/answer"
	"simulate/internal/impact"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// sweptPartitions sets the least noise in a sweep's downtime to 0.1 partition-minutes, as in diff. Only a classic group has a
// first SyncGroup, which counts after its startup.
const sweptPartitions = 6

// The measures of SweepCell.Impact, and their types.
var (
	impactMeasures = []impact.Measure{impact.Downtime(sweptPartitions), impact.HealthyEvictions, impact.Rebalances}
	impactTypes    = []metrics.Type{metrics.PartitionSeconds, metrics.CountType, metrics.CountType}
)

// impact estimates SweepCell.Impact.
func (s *Sweep) impact(cell int) (all []MeanEstimate) {
	sample := func(cell, measure int) []float64 {
		x := slices.Repeat([]float64{math.NaN()}, s.Plan.Replications)
		for r := range x {
			if values := s.whole[[2]int{cell, r}].Impact; values != nil {
				x[r] = values[measure]
			}
		}
		return x
	}
	for i, kind := range impactTypes {
		e := estimateAs(kind, scenario.Aggregation{}, sample(cell, i))
		if e.Runs == 0 || e.Runs < s.done(cell, s.Plan.Replications) {
			return nil
		}
		if cell != s.Plan.Base {
			e.Difference = differAs(kind, scenario.Aggregation{}, sample(cell, i), sample(s.Plan.Base, i))
		}
		all = append(all, e)
	}
	return all
}

// comparableFrom is the number of values that a stored run has since the releases agree on their meaning. Later ones only add values.
const comparableFrom = 14

// secondaryShifts returns SweepCell.shifts.
func (s *Sweep) secondaryShifts(cell int) map[string]impact.Shift {
	shifts := map[string]impact.Shift{}
	for n, m := range impact.Secondary {
		var before, after []float64
		for r, at := 0, len(impactTypes)+n; r < s.Plan.Replications; r++ {
			base, run := s.whole[[2]int{s.Plan.Base, r}].Impact, s.whole[[2]int{cell, r}].Impact
			if shortest := min(len(base), len(run)); at < shortest && (len(base) == len(run) || shortest >= comparableFrom) {
				before, after = append(before, base[at]), append(after, run[at])
			}
		}
		if before != nil {
			shifts[m.Name] = m.Shift(before, after)
		}
	}
	return shifts
}

// Verdict compares each configuration with the baseline, by the rules that every command uses.
func (s *SweepResult) Verdict() answer.Sweep {
	v := answer.Sweep{Effects: make([]answer.Effect, len(s.Cells)), Lead: -1}
	headlines := []answer.Effect{answer.Helps, answer.TradeOff, answer.Harmful}
	var lead []float64
	stalled := 0
	v.Behind, v.Overloaded = s.behind()
	v.Skipped = s.skipped()
	for i := range s.Cells {
		c, base := &s.Cells[i], &s.Cells[s.Base]
		if i == s.Base || c.Impact == nil || base.Impact == nil {
			continue
		}
		shifts, trends := map[string]impact.Shift{}, make([]int, len(impactMeasures))
		partitions := c.partitions()
		for m, measure := range impactMeasures {
			own := c.Impact[m]
			if impactTypes[m] == metrics.PartitionSeconds { // in milliseconds
				own.Value -= 1000 * c.shifts[impact.Background.Name].After
				differs := shiftOf(&own, impactTypes[m], measure.Noise).Trend != 0
				measure = impact.Downtime(partitions)
				v.Slight = v.Slight || differs && shiftOf(&own, impactTypes[m], measure.Noise).Trend == 0
			}
			shifts[measure.Name] = shiftOf(&own, impactTypes[m], measure.Noise)
			trends[m] = shifts[measure.Name].Trend
			v.Unsure = v.Unsure || trends[m] != 0 && c.Impact[m].Difference.Interval == nil
		}
		failures := func(c *SweepCell) float64 { return float64(c.Fatal.Count) / float64(c.Runs) }
		shifts[impact.Failures.Name] = impact.Shift{Trend: impact.Material(failures(base), failures(c), impact.Failures.Noise)}
		maps.Copy(shifts, c.shifts)
		if size := c.shifts[impact.Partitions.Name]; size.Before != size.After {
			down := c.shifts[impact.PerPartition.Name]
			down.Before, down.After = down.Before*size.Before, down.After*size.Before
			shifts[impactMeasures[0].Name], trends[0], v.PerPartition = down, down.Trend, true
		}
		shift := func(m impact.Measure) impact.Shift { return shifts[m.Name] }
		v.Effects[i] = impact.Weigh(shift, partitions)
		overruns := shift(impact.Overruns).Trend
		if shift(impact.HealthyEvictions).Trend != 0 { // the same timeouts may only have changed their kind
			overruns = 0
		}
		trends = append(trends, shift(impact.Stuck).Trend, overruns, shift(impact.Probed).Trend, impact.LossTrend(shift),
			impact.LagTrend(shift, sweptPartitions))
		if lag := &trends[len(trends)-1]; *lag == 0 && impact.Relieves(shift) {
			*lag, v.Effects[i] = -1, relieved(v.Effects[i], shift)
		}
		if stalls := shift(impact.Stalls); min(stalls.Before, stalls.After) > 0.5 {
			stalled++
		}
		sooner := impact.EvictsSooner(shift)
		if addsLag := trends[len(trends)-1] > 0; (sooner || addsLag) && v.Effects[i] == answer.Helps {
			v.Effects[i] = answer.TradeOff
		}
		if impact.LossTrend(shift) != 0 { // the judge counts skipped records as lag, but no report does
			trends[len(trends)-1] = 0
		}
		kind := slices.Index(headlines, v.Effects[i])
		// The best configuration loses no records and keeps up. Among harmful ones, the headline is about one that does not.
		const mostGrave = 5 // it ranks each harmful one after all others
		grave := math.Round(shift(impact.Loss).After) + math.Round(shift(impact.Behind).After)
		if v.Effects[i] == answer.Harmful {
			grave = mostGrave - grave
		}
		rank := []float64{grave, float64(kind), math.Round(4 * c.Impact[1].Mean), c.Impact[0].Mean}
		moves := slices.ContainsFunc(trends, func(trend int) bool { return trend != 0 })
		if kind >= 0 && moves && (lead == nil || slices.Compare(rank, lead) < 0) {
			v.Lead, v.Trends, v.Sooner, lead = i, trends, sooner, rank
			if v.PeakLag = 0; shift(impact.PeakLag).Before > 0 {
				v.PeakLag = shift(impact.PeakLag).After / shift(impact.PeakLag).Before
			}
		}
	}
	otherEffect := v.Lead >= 0 && slices.ContainsFunc(v.Trends[:len(v.Trends)-1], func(trend int) bool { return trend != 0 })
	v.Overloaded = v.Overloaded && !otherEffect // the group that falls behind may be another one
	v.Stalled = stalled > 0 && stalled == len(s.Cells)-1
	for m, metric := range s.Metrics {
		x, differs := answer.Extreme{Metric: m, Lowest: -1}, false
		for i := range s.Cells {
			e := &s.Cells[i].Metrics[m]
			switch {
			case e.Runs == 0:
				continue
			case x.Lowest < 0:
				x.Lowest, x.Highest = i, i
			case e.Value < s.Cells[x.Lowest].Metrics[m].Value:
				x.Lowest = i
			case e.Value > s.Cells[x.Highest].Metrics[m].Value:
				x.Highest = i
			}
			if shiftOf(e, metric.Type, map[metrics.Type]float64{metrics.PartitionSeconds: sweptPartitions}[metric.Type]).Trend != 0 {
				differs, v.Unsure = true, v.Unsure || e.Difference.Interval == nil
			}
		}
		if differs {
			v.Extremes = append(v.Extremes, x)
		}
	}
	return v
}

// partitions returns the size for which the judge allows noise. A large group must not hide the harm to a small one, or to
// one of its members.
func (c *SweepCell) partitions() int {
	const most = 60 // one partition-minute
	if c.shifts[impact.Groups.Name].Before != 1 {
		return sweptPartitions
	}
	return min(most, max(sweptPartitions, int(c.shifts[impact.Partitions.Name].Before)))
}

// relieved returns the effect of a configuration that also eases an overload. Only downtime can be its price.
func relieved(effect answer.Effect, shift impact.Shifts) answer.Effect {
	rises := func(m impact.Measure) bool { return shift(m).Trend > 0 }
	switch {
	case effect == answer.NoGain:
		return answer.Helps
	case effect == answer.Harmful && !slices.ContainsFunc([]impact.Measure{impact.HealthyEvictions, impact.Failures, impact.Loss, impact.Stalls}, rises):
		return answer.TradeOff
	}
	return effect
}

// behind returns answer.Sweep's Behind and Overloaded.
func (s *SweepResult) behind() (each []bool, overloaded bool) {
	mostly := func(c *SweepCell, m impact.Measure) bool { return c.shifts[m.Name].After > 0.5 }
	overloaded = true
	for i := range s.Cells {
		each = append(each, mostly(&s.Cells[i], impact.Behind))
		overloaded = overloaded && each[i] && !mostly(&s.Cells[i], impact.Stalls)
	}
	if !slices.Contains(each, true) {
		return nil, false
	}
	return each, overloaded
}

// skipped returns answer.Sweep's Skipped.
func (s *SweepResult) skipped() (each []float64) {
	for i := range s.Cells {
		each = append(each, s.Cells[i].shifts[impact.Lost.Name].After)
	}
	if !slices.ContainsFunc(each, func(records float64) bool { return records > 0 }) {
		return nil
	}
	return each
}

// shiftOf reads a difference from the baseline. It has a trend if it is material and its interval excludes 0.
func shiftOf(e *MeanEstimate, kind metrics.Type, noise float64) impact.Shift {
	d := e.Difference
	if d == nil {
		return impact.Shift{}
	}
	shift := impact.Shift{Before: e.Value - d.Value, After: e.Value}
	switch {
	case kind == metrics.PartitionSeconds:
		shift.Before, shift.After = shift.Before/1000, shift.After/1000
	case kind == metrics.ShareType && shift.Before > 0.5: // 99% and 98% differ by a factor of two
		shift.Before, shift.After = 1-shift.Before, 1-shift.After
	}
	if !mayBeEqual(d) {
		shift.Trend = impact.Material(shift.Before, shift.After, noise)
	}
	return shift
}
