package tunereport

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// scale is how the numbers of one metric are written in a table: in one unit, with one number of decimals.
type scale struct {
	unit     string // "" for counts
	per      float64
	decimals int // of what is no single run
	whole    bool
}

// timeUnits are what times are shown in, each up to a number of milliseconds.
var timeUnits = []struct {
	name string
	per  float64 // in milliseconds
	most float64
}{
	{"ms", 1, 1000},
	{"s", 1000, 600e3},
	{"min", 60e3, 600 * 60e3},
	{"h", 3600e3, math.Inf(1)},
}

// sweepScaleOf finds the scale in which all numbers of a metric are readable.
func sweepScaleOf(s *tuning.SweepResult, metric int) scale {
	most := 0.0
	for i := range s.Cells {
		if e := &s.Cells[i].Metrics[metric]; e.Runs > 0 {
			most = max(most, e.Max)
		}
	}
	c := scale{per: 1, whole: true}
	switch s.Metrics[metric].Type {
	case metrics.PartitionSeconds:
		c.unit, c.per, c.whole = "min", 60e3, false
	case metrics.DurationType:
		c.whole = false
		for _, u := range timeUnits {
			if c.unit, c.per = u.name, u.per; most < u.most {
				break
			}
		}
	case metrics.ShareType:
		c.unit, c.per, c.whole = "%", 0.01, false
	}
	c.decimals = decimals(most / c.per)
	if c.whole && most <= 3 && s.Replications > 100 {
		c.decimals++ // rare events
	}
	return c
}

// decimals returns how many decimals show a number, and smaller ones, with three digits.
func decimals(most float64) int {
	n := 2
	for limit := 10.0; n > 0 && most >= limit; limit *= 10 {
		n--
	}
	return n
}

// text writes a number, a mean or the like.
func (c *scale) text(x float64) string { return c.fixed(x, c.decimals) }

// run writes what a single run came to.
func (c *scale) run(x float64) string {
	if c.whole {
		return c.fixed(x, 0)
	}
	return c.text(x)
}

// fixed writes a number with so many decimals, and a very large one with a power of ten.
func (c *scale) fixed(x float64, decimals int) string {
	x /= c.per
	if math.Abs(x) >= 1e7 {
		return strconv.FormatFloat(x, 'g', 4, 64)
	}
	text := strconv.FormatFloat(x, 'f', decimals, 64)
	if strings.Trim(text, "-0.") == "" {
		return strings.TrimPrefix(text, "-")
	}
	return text
}

// estimate writes a value with its interval. If all runs agree, it writes only the value (see sweepNotes).
func (c *scale) estimate(e *tuning.MeanEstimate) string {
	if e.Min == e.Max && e.Value == e.Min {
		return c.run(e.Value)
	}
	return c.around(e.Value, e.Interval)
}

// around writes a value and its interval: "4.20 (3.89 to 4.51)".
func (c *scale) around(x float64, i *tuning.Interval) string {
	if i == nil || c.text(i.Low) == c.text(i.High) {
		return c.text(x)
	}
	return c.text(x) + " (" + c.text(i.Low) + " to " + c.text(i.High) + ")"
}

// difference writes a difference with its sign, and a mark where 0 is in its interval.
func (c *scale) difference(d *tuning.Difference) string {
	if d == nil {
		return ""
	}
	text := c.around(d.Value, d.Interval)
	if d.Value > 0 {
		text = "+" + text
	}
	if d.Interval != nil && d.Interval.Low <= 0 && d.Interval.High >= 0 {
		text = "~ " + text
	}
	return text
}

// sweepHeading names a metric with its unit.
func sweepHeading(s *tuning.SweepResult, metric int, c *scale) string {
	text := s.Metrics[metric].Text
	switch {
	case c.unit == "":
		return text
	case s.Metrics[metric].Type == metrics.PartitionSeconds:
		return text + ", partition-" + c.unit
	}
	return text + ", " + c.unit
}

// sweepRows are the columns of one metric's table, a row a cell, without what the cells are called; the first row has the
// heads.
func sweepRows(s *tuning.SweepResult, metric int, c *scale) [][]string {
	rows := [][]string{{valueHead(s.Metrics[metric].Text), "p50", "p95", "max", "difference"}}
	for i := range s.Cells {
		e := &s.Cells[i].Metrics[metric]
		if e.Runs == 0 {
			rows = append(rows, []string{"no value", "", "", "", ""})
			continue
		}
		difference := c.difference(e.Difference)
		if base := &s.Cells[s.Base].Metrics[metric]; e.Difference != nil && e.Min == e.Max && base.Min == base.Max {
			difference = map[bool]string{true: "+"}[e.Value > base.Value] + c.run(e.Difference.Value)
		}
		rows = append(rows, []string{c.estimate(e), c.run(e.P50), c.run(e.P95), c.run(e.Max), difference})
	}
	return rows
}

// valueHead says what the value of a metric is.
func valueHead(metric string) string {
	name, inner, _ := strings.Cut(metric, "(")
	if strings.Contains(inner, "(") {
		return name
	}
	return "mean"
}

// sweepSeeds says which seeds were run.
func sweepSeeds(s *tuning.SweepResult) string {
	runs := 1
	for i := range s.Cells {
		runs = max(runs, s.Cells[i].Runs)
	}
	if runs == 1 {
		return "seed " + strconv.FormatUint(s.Seed, 10)
	}
	return "seeds " + strconv.FormatUint(s.Seed, 10) + " to " + strconv.FormatUint(s.Seed+uint64(runs-1), 10)
}

// sweepPlan says in a line what was run.
func sweepPlan(s *tuning.SweepResult) string {
	each := "with " + metrics.Plural(s.Replications, "replication") + " each"
	if s.UntilCI > 0 {
		each = "with up to " + metrics.Plural(s.Replications, "replication") + " each, until intervals are within " + rounded(100*s.UntilCI).String() + "%"
	}
	return designs[s.Design] + " of " + metrics.Plural(len(s.Cells), "configuration") + " " + each
}

var designs = map[string]string{"grid": "Grid", "lhs": "Latin hypercube"}

// sweepNotes says what a reader of the tables has to know besides.
func sweepNotes(s *tuning.SweepResult) []string {
	var all []string
	if s.Replications > 1 && len(s.Metrics) > 0 {
		all = append(all, "Ranges are 95% confidence intervals."+sweepConstants(s))
	} else if s.Replications <= 1 {
		all = append(all, "One run per configuration cannot separate an effect from randomness. Add --replications 30 --jitter 6s.")
	}
	if s.SkipQuiet {
		all = append(all, phrase.SkipQuiet)
	}
	if len(s.Cells) > 1 {
		all = append(all, "Effects are from paired runs with the baseline, "+sweepCellLabel(s, &s.Cells[s.Base])+".")
	}
	if len(s.Cells) > 1 && len(s.Metrics) > 0 {
		all = append(all, "A difference with ~ is not statistically significant.")
	}
	for m := range s.Metrics {
		for i := range s.Cells {
			c := &s.Cells[i]
			if n := c.Metrics[m].Runs; n > 0 && n < c.Runs {
				all = append(all, textfmt.Shorten(s.Metrics[m].Text, 40)+" at "+sweepCellLabel(s, c)+": "+strconv.Itoa(c.Runs-n)+" of "+metrics.Plural(c.Runs, "run")+" have no value.")
			}
		}
	}
	if s.ClientModel != "" {
		all = append(all, s.ClientModel)
	}
	return cleaned(all)
}

// sweepConstants explains the values without an interval, if there are any.
func sweepConstants(s *tuning.SweepResult) string {
	runs := 0
	for _, c := range s.Cells {
		for _, e := range c.Metrics {
			if e.Runs > 1 && e.Min == e.Max {
				runs = min(e.Runs, cmp.Or(runs, e.Runs))
			}
		}
	}
	if runs == 0 {
		return ""
	}
	return fmt.Sprintf(" A value without one was the same in all %d runs; up to %.0f%% of further runs could differ.",
		runs, math.Ceil(100*(1-math.Pow(0.025, 1/float64(runs)))))
}

// sweepCut says that the sweep was interrupted.
func sweepCut(s *tuning.SweepResult) string {
	least := ""
	if s.UntilCI > 0 {
		least = "at least "
	}
	return "the sweep stopped after " + strconv.Itoa(s.Done) + " of " + least + metrics.Plural(s.Planned, "run") + "; the results are partial"
}

// sweepLength is how long a run lasts.
func sweepLength(s *tuning.SweepResult) string { return metrics.Duration(s.Duration) }
