package tunereport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// sweepVerdict words the verdict of a sweep. Its findings name the extremes of the metrics that the report shows.
func sweepVerdict(s *tuning.SweepResult, withMetrics bool) (v verdict, findings []string) {
	judged := s.Verdict()
	failing, findings := sweepFailures(s)
	for _, x := range judged.Extremes {
		c := sweepScaleOf(s, x.Metric)
		at := func(i int) string {
			return c.text(s.Cells[i].Metrics[x.Metric].Value) + " at " + sweepCellLabel(s, &s.Cells[i])
		}
		if withMetrics {
			findings = append(findings, sweepHeading(s, x.Metric, &c)+": lowest "+at(x.Lowest)+"; highest "+at(x.Highest)+".")
		}
	}
	switch {
	case s.Cut():
		v = verdict{"bad", "INTERRUPTED", sweepCut(s)}
	case failing > 0:
		v = verdict{"bad", "CONSUMER FAILED", fmt.Sprintf("fatal consumer errors in %d of %s", failing, metrics.Plural(len(s.Cells), "configuration"))}
	case len(s.Cells) == 1:
		v = verdict{"warn", "ONE CONFIGURATION", "there is nothing to compare it with"}
	case judged.Overloaded:
		v = verdict{"bad", "LAG GROWING", "no configuration keeps up with the load"}
	case judged.Lead >= 0 && judged.Effects[judged.Lead] == answer.Harmful:
		v = verdict{"warn", "EFFECT FOUND", sweepLead(s, &judged)}
	case judged.Lead >= 0 && judged.Effects[judged.Lead] == answer.TradeOff:
		v = verdict{"warn", "TRADE-OFF", sweepLead(s, &judged)}
	case judged.Lead >= 0:
		v = verdict{"good", "EFFECT FOUND", sweepLead(s, &judged)}
	case len(judged.Extremes) == 0 || !withMetrics:
		v = verdict{"warn", "NO CLEAR EFFECT", "no configuration is clearly better or worse than the baseline"}
	default:
		v = verdict{"good", "EFFECT FOUND", fmt.Sprintf("the configurations differ in %d of %s", len(judged.Extremes), metrics.Plural(len(s.Metrics), "metric"))}
	}
	if judged.Behind != nil && !slices.Contains(judged.Behind, false) && !judged.Stalled {
		findings = append(findings, "A group falls behind in every configuration. Speed up its processing, or try more consumers for it "+
			"(up to one per partition).")
	}
	if judged.Lead >= 0 && judged.Behind != nil && judged.Behind[judged.Lead] && v.Level == "good" {
		v.Level = "warn"
	}
	if judged.Stalled {
		findings = append(findings, "No configuration ends the trouble: each still has evictions, repeated work or a stuck "+
			"rebalance late in the run. Try values further apart.")
	}
	if lag := len(judged.Trends) - 1; judged.Lead >= 0 && judged.Trends[lag] != 0 && judged.PeakLag > 0 {
		findings = append(findings, fmt.Sprintf("With %s, the peak lag is %.0f%% of the baseline's.",
			sweepCellLabel(s, &s.Cells[judged.Lead]), 100*judged.PeakLag))
	}
	if judged.Slight {
		findings = append(findings, "A difference in downtime of under 1s per partition counts as no gain.")
	}
	if judged.PerPartition {
		findings = append(findings, "The partition counts differ, so the effects compare the downtime per partition.")
	}
	if judged.Unsure && (v.Word == "EFFECT FOUND" || v.Word == "TRADE-OFF") {
		v.Level, v.Text = "warn", v.Text+"; differences without an interval may be random"
	}
	return v, cleaned(append(findings, s.Warnings()...))
}

// sweepLead compares one configuration with the baseline.
func sweepLead(s *tuning.SweepResult, v *answer.Sweep) string {
	var better, worse []string
	for i, less := range []string{
		"less downtime", "fewer healthy evictions", "fewer rebalances", "fewer stuck rebalances",
		"fewer poll timeouts without an eviction", "fewer restarts by a probe", "fewer skipped records", "less lag",
	} {
		if _, noun, _ := strings.Cut(less, " "); v.Trends[i] > 0 {
			worse = append(worse, "more "+noun)
		} else if v.Trends[i] < 0 {
			better = append(better, less)
		}
	}
	if v.Sooner {
		worse = append(worse, "earlier evictions of healthy consumers")
	}
	if worse == nil && v.Effects[v.Lead] == answer.TradeOff { // too little for a trend
		worse = []string{"slightly more downtime"}
	}
	parts := []string{textfmt.ListedTo(len(better), better), textfmt.ListedTo(len(worse), worse)}
	parts = slices.DeleteFunc(parts, func(text string) bool { return text == "" })
	lead, base := sweepCellLabel(s, &s.Cells[v.Lead]), sweepCellLabel(s, &s.Cells[s.Base])
	text := lead + " has " + strings.Join(parts, " but ") + " than " + base
	switch {
	case v.Behind == nil:
	case v.Behind[v.Lead] && !v.Behind[s.Base]:
		text = lead + " does not keep up with the load, but " + base + " does"
	case v.Behind[v.Lead]:
		text += ", but a group falls behind in both"
	}
	return textfmt.Clean(text)
}

const impactHeading = "Impact on all groups"

// impactMetrics names the entries of SweepCell.Impact.
var impactMetrics = []tuning.SweepMetric{
	{Text: "downtime", Type: metrics.PartitionSeconds}, {Text: "healthy evictions", Type: metrics.CountType}, {Text: "rebalances", Type: metrics.CountType},
}

// impactOf returns the sweep with the three measures as its metrics, or nil if it lacks them.
func impactOf(of *tuning.SweepResult) *tuning.SweepResult {
	s := *of
	s.Metrics, s.Cells = impactMetrics, slices.Clone(of.Cells)
	for i := range s.Cells {
		c := &s.Cells[i]
		if c.Metrics = c.Impact; c.Impact == nil {
			return nil
		}
	}
	return &s
}

// impactRows is the table that leads a report, without the names of the configurations. The first row has the heads.
func impactRows(of *tuning.SweepResult) [][]string {
	s := impactOf(of)
	if s == nil {
		return nil
	}
	head, judged := []string{"Downtime,\npartition-min", "Healthy\nevictions", "Rebalances"}, of.Verdict()
	if judged.Skipped != nil {
		head = append(head, "Skipped\nrecords")
	}
	if judged.Behind != nil {
		head = append(head, "Keeps\nup")
	}
	rows := [][]string{append(head, "Effect")}
	for i, effect := range judged.Effects {
		var row []string
		for m := range s.Metrics {
			c, mean := sweepScaleOf(s, m), s.Cells[i].Metrics[m]
			mean.Interval = nil // the effect allows for it
			row = append(row, c.estimate(&mean))
		}
		if judged.Skipped != nil {
			row = append(row, textfmt.Count(int64(math.Ceil(judged.Skipped[i]))))
		}
		if judged.Behind != nil {
			row = append(row, map[bool]string{false: "yes", true: "no"}[judged.Behind[i]])
		}
		rows = append(rows, append(row, cmp.Or(effect.Label(), "baseline")))
	}
	return rows
}

// sweepFailures counts the configurations with fatal consumer errors, and describes the first few.
func sweepFailures(s *tuning.SweepResult) (failing int, texts []string) {
	for i := range s.Cells {
		c := &s.Cells[i]
		if c.FatalRuns == 0 {
			continue
		}
		if failing++; failing <= textfmt.Few {
			texts = append(texts, fmt.Sprintf("%s: %s in %s, starting with %s.",
				sweepCellLabel(s, c), metrics.Plural(c.Fatal.Count, "fatal error"), metrics.Plural(c.FatalRuns, "run"), c.Fatal.First))
		}
	}
	if failing > textfmt.Few {
		texts = append(texts, "--format json has the fatal errors of every configuration.")
	}
	return failing, texts
}

// sweepCellLabel names a configuration by its settings.
func sweepCellLabel(s *tuning.SweepResult, c *tuning.SweepCell) string {
	var settings []string
	for i, value := range c.Values {
		settings = append(settings, setting(s.Params[i], textfmt.Shorten(value, 40)))
	}
	return strings.Join(settings, " ")
}
