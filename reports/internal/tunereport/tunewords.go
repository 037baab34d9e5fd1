package tunereport

import (
	"cmp"
	"fmt"
	"html/template"
	"math"
	"regexp"
	"slices"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// tuneView is the content of a tune report. The text and HTML renderers only lay it out.
type tuneView struct {
	Name      string
	Verdict   verdict
	Overload  string
	Beside    []labelled // the verdict
	Config    []tuning.Snippet
	Survival  *textfmt.Table // nil unless there is a result
	Brief     bool           // the survival table is the result, and the runs of the whole scenario are detail
	Results   *textfmt.Table // nil if nothing ran
	Advice    []labelled
	Command   []string
	Protocols *protocolsView
	Details   []titledTable
	Curve     *titledTable
	Profiles  []template.HTML
	Picture   []template.HTML
	Method    []labelled
}

// verdict is the first line of a report. Its level is "good", "warn" or "bad".
type verdict struct{ Level, Word, Text string }

type labelled struct {
	Label string
	Texts []string
}

type titledTable struct {
	Title string
	Table textfmt.Table
}

var flagName = regexp.MustCompile(`^--[a-z-]+$`)

func newTuneView(t *tuning.Tune, headline answer.Finding) *tuneView {
	v := &tuneView{Name: textfmt.Clean(t.Scenario), Verdict: verdict{headline.Level.String(), headline.Title, headline.Summary}}
	for _, word := range cleaned(t.Command) {
		if !flagName.MatchString(word) {
			word = textfmt.ShellWord(word)
		}
		v.Command = append(v.Command, word)
	}
	v.Overload = headline.Besides
	for _, s := range t.Config {
		v.Config = append(v.Config, tuning.Snippet{Where: textfmt.Clean(s.Where), Lines: cleaned(s.Lines)})
	}
	v.Method = labels(labelled{"Goal", []string{t.Question, goal(t)}}, labelled{"Method", append(method(t), t.ClientModel)})
	if t.Best == nil {
		return v
	}
	v.Results, v.Beside, v.Brief = new(resultsTable(t)), besideVerdict(t, &headline), t.Production.IsDaily()
	if t.Production != nil {
		v.Survival = survivalTable(t, false)
		v.Method = append(labels(labelled{"Table", []string{tableLegend}}), v.Method...)
	}
	undecided := slices.DeleteFunc(slices.Clone(t.Undecided), func(text string) bool { return slices.Contains(t.Warnings, text) })
	for _, text := range t.Untested {
		if first, _, _ := strings.Cut(text, " "); !strings.Contains(first, "=") { // a setting keeps its case
			text = textfmt.Capital(text)
		}
		undecided = append(undecided, text+".")
	}
	migration := ""
	if c := t.Protocols; c != nil && c.Skipped != "" {
		migration = cmp.Or(c.Answer, "Protocols were not compared: "+c.Skipped+".")
	} else if c != nil {
		v.Protocols = newProtocolsView(t)
	}
	v.Advice = labels(
		labelled{"Advice", []string{nextStep(t)}}, labelled{"Warning", t.Warnings}, labelled{"Rollout", []string{strings.Join(t.Rollout, " ")}},
		labelled{"Simpler", simpler(t)}, labelled{"Cost", costs(t)}, labelled{"Safe", safeRanges(t)}, labelled{"Margin", margin(t)}, labelled{"Untested", undecided},
		labelled{"KIP-848", []string{migration}},
	)
	for _, d := range []titledTable{
		{"Effect of reverting each change", stepsTable(t, t.Back)}, {"Sensitivity", stepsTable(t, neighbours(t))},
		{"Candidates that failed validation", rejectedTable(t)},
	} {
		if len(d.Table.Rows) > 0 {
			v.Details = append(v.Details, d)
		}
	}
	if curveSpreads(t) && !t.Production.IsDaily() {
		v.Curve = &titledTable{tuneCurveTitle(t), curveTable(t)}
	}
	return v
}

// labels cleans the texts and drops the empty ones.
func labels(all ...labelled) []labelled {
	var kept []labelled
	for _, l := range all {
		if l.Texts = slices.DeleteFunc(cleaned(l.Texts), func(text string) bool { return text == "" }); len(l.Texts) > 0 {
			kept = append(kept, l)
		}
	}
	return kept
}

// outcome also covers a result that a program built without the Outcome field.
func outcome(t *tuning.Tune) tuning.Outcome {
	if t.Met {
		return cmp.Or(t.Outcome, tuning.Recommended)
	}
	return cmp.Or(t.Outcome, tuning.Inconclusive)
}

func nextStep(t *tuning.Tune) string {
	switch {
	case t.Met || t.Cut:
		return ""
	case outcome(t) == tuning.Infeasible:
		return "Relax the failing constraint, or search other values with --param."
	}
	return fmt.Sprintf("Do not change anything yet. Run again with --budget %d.", max(2000, 4*t.Budget))
}

func margin(t *tuning.Tune) []string {
	m := t.Margin
	if m == nil || t.Production.IsDaily() {
		return nil
	}
	var texts []string
	if m.Stressed.Runs > 0 {
		down, evicted := amount(metrics.PartitionSeconds, m.Stressed.Downtime.Mean), amount(metrics.CountType, m.Stressed.HealthyEvictions.Mean)
		text := "With faults 1.5 times as long: downtime " + down + " partition-min, healthy evictions " + evicted
		if now := m.StressedPresent; now != nil {
			text += " (current: " + amount(metrics.PartitionSeconds, now.Downtime.Mean) + " and " + amount(metrics.CountType, now.HealthyEvictions.Mean) + ")"
		}
		texts = append(texts, text+".")
	}
	var edges []string
	for _, e := range m.Edges {
		edges = append(edges, e.Key+map[bool]string{true: " (highest)", false: " (lowest)"}[e.Highest])
	}
	if len(edges) > 0 {
		texts = append(texts, "At the edge of the searched range: "+strings.Join(edges, ", ")+".")
	} else if len(t.Changes) > 0 {
		texts = append(texts, "No new value is at the edge of the searched range.")
	}
	return texts
}

func goal(t *tuning.Tune) string {
	if t.Production.IsDaily() {
		return "Minimise the expected " + t.Objective.Text + " a day, without evicting healthy members."
	}
	text, joint := "Minimise "+t.Objective.Text, ", subject to "
	for i := range t.Limits {
		text, joint = text+joint+t.Limits[i].Text, " and "
	}
	return text + "."
}

func method(t *tuning.Tune) []string {
	searched := "Searched "
	if t.Sampled {
		searched = "Searched a sample of "
	}
	text := fmt.Sprintf("%s%s of %s on seeds %d to %d.", searched, metrics.Plural(t.Settings, "configuration"), t.Scenario, t.Seed, t.Seed+uint64(t.Replications-1))
	if t.ValidationRuns > 0 {
		text += fmt.Sprintf(" Validated on %d fresh seeds from %d.", t.ValidationRuns, t.ValidationSeed)
	}
	text += fmt.Sprintf(" %s with %s jitter, Kafka %s. Ranges are 95%% confidence intervals; ~ is not statistically significant.",
		metrics.Plural(t.Runs, "run"), textfmt.Duration(t.Jitter), t.Kafka)
	if t.Production.IsDaily() {
		text = fmt.Sprintf("Compared %s in %s of single faults and %d of the scenario, with %s jitter and Kafka %s. Validated on fresh seeds.",
			metrics.Plural(t.Settings, "configuration"), metrics.Plural(t.Production.ShortRuns, "run"), t.Runs, textfmt.Duration(t.Jitter), t.Kafka)
	}
	if t.SkipQuiet {
		text += " " + phrase.SkipQuiet
	}
	if t.Refused == 0 {
		return []string{text}
	}
	return []string{text, fmt.Sprintf("Skipped %s: %s.", metrics.Plural(t.Refused, "invalid configuration"), t.RefusedBecause)}
}

func tuneBestTitle(t *tuning.Tune) string {
	switch {
	case outcome(t) == tuning.Recommended:
		return "Recommended"
	case t.Present == nil:
		return "Current"
	}
	return "Closest"
}

func tuneCurveTitle(t *tuning.Tune) string {
	return "Failure detection and false evictions over " + metrics.Plural(t.Curve[0].Cell.Runs, "run")
}

// curveSpreads reports whether the points of the trade-off differ by enough to show.
func curveSpreads(t *tuning.Tune) bool {
	return slices.ContainsFunc(t.Curve, func(p tuning.TunePoint) bool {
		first := &t.Curve[0]
		return p.FalseEvictions != first.FalseEvictions || math.Abs(p.Detection-first.Detection) > first.Detection/20
	})
}
