package main

import (
	"context"
	"slices"
	"strings"

	"simulate/advice"
	"simulate/internal/answer"
	"simulate/internal/progress"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/internal/verdict"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// groupAnswer is what simulate run says about one group.
type groupAnswer struct {
	Name     string   `json:"name"`
	Level    string   `json:"level"`
	Headline string   `json:"headline"`
	Cause    string   `json:"cause"`
	Also     string   `json:"also"`
	Fixes    []string `json:"fixes"`   // those that were not simulated
	Options  []option `json:"options"` // the current settings first; empty if nothing was simulated
	Notes    []string `json:"notes"`
}

// option is a simulated change with its result.
type option struct {
	Name        string   `json:"name"`
	Changes     []string `json:"changes"` // empty if there is nothing to apply
	Downtime    string   `json:"downtime"`
	Evictions   int      `json:"evictions"`
	Rebalances  int      `json:"rebalances"`
	Effect      string   `json:"effect"`
	Recommended bool     `json:"recommended"`
	Harmful     bool     `json:"harmful"`
	Note        string   `json:"note"`
}

// answers returns the answer for each group, the worst first, and the alerts about the whole run.
func answers(r runner.Report) (groups []groupAnswer, alerts []string) {
	r.Expectations = nil // the page shows them apart, because a fix fails those of a built-in incident
	all := verdict.Of(&r)
	for _, f := range all.Alerts {
		alerts = append(alerts, f.Title+": "+f.Summary)
	}
	for i := range all.Groups {
		g := &all.Groups[i]
		lead := &g.Findings[0]
		a := groupAnswer{
			Name: textfmt.Clean(g.Name), Level: lead.Level.String(), Headline: lead.Title + ": " + lead.Summary,
			Cause: strings.Join(lead.Cause, " "), Also: g.Also,
		}
		var simulated []runner.Option
		if tried := r.Advice.Group(g.Name); tried != nil {
			a.addOptions(tried, g)
			simulated = tried.Options
		}
		for _, fix := range lead.Fixes {
			if !slices.ContainsFunc(simulated, func(o runner.Option) bool { return o.ID == fix.ID && !o.Removal }) {
				a.Fixes = append(a.Fixes, answer.Sentences(fix))
			}
		}
		groups = append(groups, a)
	}
	return groups, alerts
}

func newOption(name string, i runner.Impact) option {
	return option{
		Name: textfmt.Clean(name), Downtime: textfmt.PartitionMinutes(i.Downtime),
		Evictions: i.HealthyEvictions, Rebalances: i.Rebalances,
	}
}

func (a *groupAnswer) addOptions(tried *runner.GroupAdvice, g *answer.Group) {
	var removals []option
	a.Options = []option{newOption("current", tried.Current)}
	for i, o := range tried.Options {
		row := newOption(o.Name, o.Impact)
		if o.Removal { // it shows what the fault costs, and is nothing to set
			if o.Effect != answer.NoGain {
				removals = append(removals, row)
			}
			continue
		}
		row.Changes, row.Effect = o.Changes, o.Effect.Label()
		row.Recommended, row.Harmful = i == g.Try, o.Effect == answer.Harmful
		notes := o.Notes
		if row.Recommended {
			notes = slices.Concat(o.Rollout, notes)
		}
		row.Note = textfmt.Clean(strings.Join(notes, " "))
		a.Options = append(a.Options, row)
	}
	a.Options = append(a.Options, removals...)
	if tried.Startup {
		a.Notes = append(a.Notes, "Downtime includes the startup.")
	}
	if tried.Untried > 0 {
		a.Notes = append(a.Notes, "Skipped "+metrics.Plural(tried.Untried, "option")+" to save time.")
	}
}

// options simulates the changes that may help, as simulate run does. It takes many runs, so the page asks separately.
func options(text string, report func(float64)) ([]groupAnswer, error) {
	l, err := load(text)
	if err != nil {
		return nil, err
	}
	r, err := simulate(l, func(float64) {})
	if err != nil {
		return nil, err
	}
	reload := func(overrides ...scenario.Override) (runner.Loaded, error) { return load(text, overrides...) }
	ctx := reporting{progress.With(context.Background(), new(progress.Meter)), report}
	if err := advice.Verify(ctx, &r, l.Scenario, advice.Options{Load: reload}); err != nil {
		return nil, err
	}
	groups, _ := answers(r)
	return groups, nil
}
