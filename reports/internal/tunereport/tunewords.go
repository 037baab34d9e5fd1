package tunereport

import (
	"fmt"
	"math"
	"strings"
	"time"

	"simulate/reports/internal/phrase"
	"simulate/reports/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// What stands above and below the tables of a search, whatever the form.
const (
	comparisonTitle = "What that comes to"
	backTitle       = "One setting as it is now, and the others as above"
	besideTitle     = "One setting a step beside it"
	detectionMeans  = "how long a dead member counts at most"
	evictionsMean   = "how many are evicted a day that are alive"
	tuneNote        = "±: in there lies the truth with 95 % confidence. Differences are between runs with one seed; ~ it may be nothing, 0 is in the interval. ! does not hold."
)

func tuneSeeds(t *tuning.Tune) string {
	return fmt.Sprintf("seeds %d to %d", t.Seed, t.Seed+uint64(t.Replications-1))
}

// tuneGoal says what is minimised and what has to hold.
func tuneGoal(t *tuning.Tune) string {
	goal := "Minimise " + textfmt.Clean(t.Objective.Text)
	for i := range t.Limits {
		goal += map[bool]string{true: ", subject to ", false: ", "}[i == 0] + textfmt.Clean(t.Limits[i].Text)
	}
	return goal + "."
}

// tuneEffort says how many settings took part, in how many runs.
func tuneEffort(t *tuning.Tune) []string {
	kind := "all combinations"
	if t.Sampled {
		kind = "drawn from more"
	}
	lines := []string{fmt.Sprintf("%s, %s; %s of %d. All of them with %s each would take %d.", metrics.Plural(t.Settings, "setting"), kind,
		metrics.Plural(t.Runs, "run"), t.Budget, metrics.Plural(t.Replications, "replication"), t.Exhaustive)}
	if t.Refused > 0 {
		lines = append(lines, fmt.Sprintf("Refused besides: %d, such as: %s.", t.Refused, textfmt.Clean(t.RefusedBecause)))
	}
	return lines
}

// tuneCut says that the search was interrupted.
func tuneCut(t *tuning.Tune) string {
	return fmt.Sprintf("after %s: what follows is about these.", metrics.Plural(t.Runs, "run"))
}

func tuneVerdict(t *tuning.Tune) string {
	if t.Met {
		return "The goal is met."
	}
	return "Nothing meets the goal" + map[bool]string{true: " so far"}[t.Cut] + "."
}

// tuneDoubts say how sure the verdict is.
func tuneDoubts(t *tuning.Tune) []string {
	var lines []string
	if t.Best.Runs < t.Replications {
		lines = append(lines, fmt.Sprintf("The runs ended before it had all its replications: %d of %d.", t.Best.Runs, t.Replications))
	}
	if t.AsGood > 0 {
		text := metrics.Plural(t.AsGood, "other setting") + " may be as good: what they look worse by may be chance."
		if t.Nearest != nil {
			text += " The nearest to the defaults of them (below: nearest) is " + textfmt.Clean(tuneNamed(t, t.Nearest)) + "."
		}
		lines = append(lines, text)
	}
	return lines
}

func tuneNamed(t *tuning.Tune, c *tuning.TuneCell) string {
	texts := make([]string, len(c.Values))
	for i, v := range c.Values {
		texts[i] = t.Params[i].Key + " = " + v
	}
	return strings.Join(texts, ", ")
}

func tuneKeys(t *tuning.Tune) []string {
	keys := make([]string, len(t.Params))
	for i := range t.Params {
		keys[i] = t.Params[i].Key
	}
	return keys
}

func tuneBestTitle(t *tuning.Tune) string {
	return map[bool]string{true: "Recommended", false: "Nearest miss"}[t.Met]
}

// comparedRow is what several settings come to in one respect.
type comparedRow struct {
	label string
	texts []string
}

// tuneComparison compares the best settings with others, a column each.
func tuneComparison(t *tuning.Tune) (heads []string, rows []comparedRow) {
	heads = []string{"recommended"}
	if !t.Met {
		heads[0] = "this"
	}
	cells := []*tuning.TuneCell{t.Best}
	for _, other := range []struct {
		head string
		cell *tuning.TuneCell
	}{{"now", t.Present}, {"defaults", t.Defaults}, {"nearest", t.Nearest}} {
		if other.cell != nil {
			heads, cells = append(heads, other.head), append(cells, other.cell)
		}
	}
	add := func(label string, text func(*tuning.TuneCell) string) {
		row := comparedRow{label: label}
		for _, c := range cells {
			row.texts = append(row.texts, text(c))
		}
		rows = append(rows, row)
	}
	add(textfmt.Clean(t.Objective.Text)+tuneADay(t), func(c *tuning.TuneCell) string { return tuneObjective(t, c) })
	add("  ±", func(c *tuning.TuneCell) string { return tuneHalf(t, c) })
	for i := range t.Limits {
		add(textfmt.Clean(t.Limits[i].Text), func(c *tuning.TuneCell) string { return tuneLimit(t, c, i) })
	}
	add("runs", func(c *tuning.TuneCell) string { return fmt.Sprint(c.Runs) })
	return heads, rows
}

func tuneADay(t *tuning.Tune) string {
	if t.Objective.Adds {
		return " a day"
	}
	return ""
}

// tuneScaled puts a number of one run to a day, where that makes sense.
func tuneScaled(t *tuning.Tune, x float64) float64 {
	if t.Objective.Adds {
		return x / t.Days
	}
	return x
}

func tuneObjective(t *tuning.Tune, c *tuning.TuneCell) string {
	if c.Objective.Runs < c.Runs {
		return "no value"
	}
	return amount(t.Objective.Type, tuneScaled(t, c.Objective.Value))
}

// tuneHalf is how far the interval of the objective goes to each side.
func tuneHalf(t *tuning.Tune, c *tuning.TuneCell) string {
	if c.Objective.Interval == nil {
		return "unknown"
	}
	return amount(t.Objective.Type, tuneScaled(t, c.Objective.Interval.High-c.Objective.Value))
}

func tuneLimit(t *tuning.Tune, c *tuning.TuneCell, i int) string {
	l := &c.Limits[i]
	text := "no value"
	if l.Value != nil {
		text = amount(t.Limits[i].Type, *l.Value)
	}
	if !l.Holds {
		text += " !"
	}
	return text
}

// amount writes a number of a type in ten columns.
func amount(kind metrics.Type, x float64) string {
	switch kind {
	case metrics.DurationType, metrics.PartitionSeconds:
		d := time.Duration(math.Round(math.Abs(x) * float64(time.Millisecond)))
		grain := 10 * time.Millisecond
		if d >= time.Minute {
			grain = time.Second
		}
		return map[bool]string{true: "-"}[x < 0] + phrase.Brief(metrics.Value{Type: kind, Duration: d.Round(grain)})
	case metrics.ShareType:
		return metrics.Number(math.Round(1000*x)/10) + " %"
	case metrics.StateType:
		return "" // whether it holds says all
	}
	return metrics.Number(x)
}

func stepWords(t *tuning.Tune, s *tuning.TuneStep) string {
	switch {
	case s.Why != "":
		return "refused, " + textfmt.Clean(s.Why)
	case s.Cell == nil:
		return "not run"
	}
	text := tuneDifference(t, s.Cell.Objective.Difference)
	for i := range t.Limits {
		if !s.Cell.Limits[i].Holds {
			text += "; " + textfmt.Clean(t.Limits[i].Text) + " does not hold: " + strings.TrimSuffix(tuneLimit(t, s.Cell, i), " !")
		}
	}
	return text
}

// tuneDifference says how much more or less of the objective there is.
func tuneDifference(t *tuning.Tune, d *tuning.Difference) string {
	name := " " + textfmt.Clean(t.Objective.Text) + tuneADay(t)
	if d == nil {
		return "no value"
	}
	if d.Value == 0 {
		return "as much" + name
	}
	word := " more"
	if d.Value < 0 {
		word = " less"
	}
	text := amount(t.Objective.Type, tuneScaled(t, math.Abs(d.Value)))
	if d.Interval != nil {
		text += " ± " + amount(t.Objective.Type, tuneScaled(t, d.Interval.High-d.Value))
		if d.Interval.Low <= 0 && d.Interval.High >= 0 {
			text = "~ " + text
		}
	}
	return text + word + name
}

func tuneCurveTitle(t *tuning.Tune) string {
	return "Trade-off over " + metrics.Plural(t.Curve[0].Cell.Runs, "run")
}

func tunePointDetection(p *tuning.TunePoint) string { return amount(metrics.DurationType, p.Detection) }

func tunePointFalseEvictions(p *tuning.TunePoint) string {
	return metrics.Number(math.Round(100*p.FalseEvictions) / 100)
}
