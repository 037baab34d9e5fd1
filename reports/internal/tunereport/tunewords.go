package tunereport

import (
	"cmp"
	"fmt"
	"html/template"
	"math"
	"regexp"
	"slices"
	"strings"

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

func newTuneView(t *tuning.Tune) *tuneView {
	v := &tuneView{Name: textfmt.Clean(t.Scenario), Verdict: tuneVerdict(t)}
	for _, word := range cleaned(t.Command) {
		if !flagName.MatchString(word) {
			word = textfmt.ShellWord(word)
		}
		v.Command = append(v.Command, word)
	}
	if t.Load >= 1 {
		v.Overload = fmt.Sprintf("The group needs %.0f%% of its processing capacity, so lag grows without bound. "+
			"No timeout fixes that. Add consumers or process records faster.", 100*t.Load)
	}
	for _, s := range t.Config {
		v.Config = append(v.Config, tuning.Snippet{Where: textfmt.Clean(s.Where), Lines: cleaned(s.Lines)})
	}
	v.Method = labels(labelled{"Goal", []string{t.Question, goal(t)}}, labelled{"Method", append(method(t), t.ClientModel)})
	if t.Best == nil {
		return v
	}
	v.Results, v.Beside, v.Brief = new(resultsTable(t)), besideVerdict(t), forProduction(t)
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
	if curveSpreads(t) && !forProduction(t) {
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

const keepSettings = "KEEP THE CURRENT SETTINGS"

func tuneVerdict(t *tuning.Tune) verdict {
	v := verdict{"good", keepSettings, "no safe change is worth making"}
	switch {
	case t.Cut || t.Best == nil:
		return verdict{"bad", "INTERRUPTED", "the search stopped after " + metrics.Plural(t.Runs, "run") + "; the results are partial"}
	case outcome(t) == tuning.Inconclusive:
		return verdict{"warn", "INCONCLUSIVE", cmp.Or(t.Reason, "no candidate passed validation")}
	case outcome(t) == tuning.Infeasible:
		return verdict{"bad", "INFEASIBLE", "no tested configuration passes all constraints"}
	case outcome(t) == tuning.Recommended:
		v.Word, v.Text = "RECOMMENDED", gain(t)
	}
	if a := t.Production; a != nil && outcome(t) == tuning.KeepCurrent && (len(a.Incurable) > 0 || a.Undecided != nil) {
		v.Level = "warn"
	}
	if a := t.Production; a != nil && a.Cause != nil && outcome(t) == tuning.KeepCurrent {
		v.Level, v.Text = "warn", "no safe change helps enough with this cause"
		if a.Cause.Blame != nil && a.Cause.Blame.Fault.Exits() && undecidedSession(t) >= 0 {
			v.Text = "a shorter session timeout may help, but the scenario cannot decide it"
		}
	}
	if t.Margin != nil && t.Margin.Evicts && outcome(t) == tuning.KeepCurrent {
		v.Level, v.Word, v.Text = "warn", "HEALTHY CONSUMERS EVICTED", "no reasonable setting prevents it; shorten the fault"
	}
	if a := t.Production; a != nil && a.Doubt != nil && outcome(t) == tuning.KeepCurrent && len(a.Incurable) == 0 {
		v = verdict{"warn", "MEASURE FIRST", "the current settings evict healthy members if " + a.Doubt.Guess.What + " is " + a.Doubt.Guess.Value + ", as assumed"}
	}
	if unknown := assumedSettings(t); unknown != "" && v.Word == keepSettings {
		v = verdict{"warn", "CONFIRM FIRST", "keep the current settings only if " + unknown + "; give the real value with --set"}
	} else if unknown != "" {
		v.Level, v.Text = "warn", v.Text+", if "+unknown
	}
	if a := t.Production; a != nil && outcome(t) == tuning.Recommended && len(a.Chosen.FailsFloor) > 0 {
		floor := "; the safety floor still fails"
		if len(a.Current.FailsFloor) == 0 {
			floor = "; the safety floor then fails"
		}
		v.Level, v.Text = "warn", v.Text+floor
	}
	if t.Margin != nil && t.Margin.FatalErrors {
		if outcome(t) == tuning.Recommended {
			v.Text += "; fatal consumer errors remain"
		} else {
			v.Word, v.Text = "CONSUMERS FAIL", "fatal errors occur, and no change is recommended"
		}
	}
	if n := len(t.Warnings); n > 0 {
		v.Level, v.Word = "warn", v.Word+", "+metrics.Plural(n, "warning")
	}
	return v
}

// gain summarises what a recommendation changes, including what it makes worse.
func gain(t *tuning.Tune) string {
	if forProduction(t) {
		return cmp.Or(productionGain(t.Production), "the change passed validation")
	}
	var parts []string
	if now := t.Present; now != nil {
		if before, after := now.HealthyEvictions.Mean, t.Best.HealthyEvictions.Mean; before >= 0.1 && after == 0 {
			parts = append(parts, "no more healthy evictions")
		} else if before >= 0.1 && after < before/2 {
			parts = append(parts, "fewer healthy evictions")
		}
		if change := 100 * (t.Best.Objective.Value/now.Objective.Value - 1); now.Objective.Value > 0 && math.Abs(change) >= 1 {
			word := "less"
			if change > 0 {
				word = "more"
			} else if t.Objective.Type == metrics.CountType {
				word = "fewer"
			}
			parts = append(parts, fmt.Sprintf("%.0f%% %s %s", math.Floor(math.Abs(change)), word, metricName(t.Objective.Text)))
		}
	}
	if len(t.Limits) > 0 {
		parts = append(parts, "all constraints pass")
	}
	return cmp.Or(strings.Join(parts, "; "), "the change passed validation")
}

// metricName returns the plain name of a metric such as "stopped(orders)".
func metricName(text string) string {
	name, _, _ := strings.Cut(text, "(")
	plain := map[string]string{"stopped": "group downtime", "unassigned": "unassigned time", "detection": "detection time", "time_in": "time in state"}
	return cmp.Or(plain[name], strings.ReplaceAll(textfmt.Clean(name), "_", " "))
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
	if m == nil || forProduction(t) {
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
	if forProduction(t) {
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
	if forProduction(t) {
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
