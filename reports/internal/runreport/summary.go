package runreport

import (
	"slices"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
)

// firstFailures is how many failed expectations the opening of a report lists.
const firstFailures = 2

// summary is the opening of a report about one group: verdict, cause and options.
type summary struct {
	answer.Finding
	Name, Impact, Also, Fix, Risk string
	Options                       options
	states                        textfmt.Facts
}

// summariesOf returns the summaries of all groups, the worst first.
func summariesOf(r *runner.Report, a answer.Run) []summary { return fullDetail.summaries(r, a) }

func (d detail) summaries(r *runner.Report, a answer.Run) []summary {
	var all []summary
	for n, g := range a.Groups {
		advice, fixes := r.Advice.Group(g.Name), slices.Clone(g.Findings[0].Fixes)
		s := summary{Finding: g.Findings[0], Name: g.Name, Impact: g.Impact, Options: optionsOf(advice, &g, d, d.screen && n == 0)}
		if d.screen {
			s.states = stateFacts(r, r.Summary.Group(g.Name))
		}
		for i := range fixes {
			if slices.Contains(s.Options.explained, fixes[i].ID) {
				fixes[i].Cost = "" // the option's notes have it
			}
		}
		if s.Fix, s.Also = answer.Sentences(fixes[:min(d.fixes, len(fixes))]...), g.Others; d.also {
			s.Also = g.Also
		}
		if !d.onlyCause {
			s.Fix = strings.TrimSpace(s.Fix + " " + g.OtherFix)
		}
		if n == 0 && a.Risks != nil {
			s.Risk = a.Risks[0]
		}
		all = append(all, s)
	}
	return all
}

// Facts returns the labelled paragraphs between the headline and the options.
func (s summary) Facts() textfmt.Facts {
	var facts textfmt.Facts
	facts.Add("Cause", strings.Join(s.Cause, " "))
	facts.Add("Impact", s.Impact)
	facts = append(facts, s.states...)
	facts.Add("Also", s.Also)
	facts.Add("Fix", s.Fix)
	facts.Add("Lint", s.Risk)
	return slices.DeleteFunc(facts, func(f textfmt.Fact) bool { return f.Text == "" })
}

// writeSummaries writes the opening of a report.
func writeSummaries(p *textfmt.Page, r *runner.Report, a answer.Run, d detail) {
	if len(a.Alerts) > 0 {
		phrase.WriteHeadlines(p, a.Alerts...)
		if r.Baseline == nil {
			writeFirstFailures(p, r)
		}
		p.Blank()
	}
	all := d.summaries(r, a)
	var troubled []string
	for i := 1; i < len(all); i++ {
		if all[i].Level == answer.Bad || all[i].Blame != nil {
			troubled = append(troubled, textfmt.Short(all[i].Name))
		}
	}
	for i := range all {
		s := &all[i]
		phrase.WriteHeadlines(p, s.Finding)
		if i == 0 && len(troubled) > 0 {
			p.Para("", "", "Other groups with problems (see below): "+textfmt.Listed(troubled))
		}
		if i == 0 || s.Level != answer.Good {
			s.writeBody(p)
		}
		p.Blank()
	}
}

func writeFirstFailures(p *textfmt.Page, r *runner.Report) {
	n := 0
	for _, e := range r.Expectations {
		if unevaluated := r.Outcome == runner.Interrupted && e.Problem != ""; !e.Pass && !unevaluated && n < firstFailures {
			n++
			p.Para("  ", "    ", textfmt.Clean(e.That)+": "+phrase.GotWords(&e))
		}
	}
	if n == 0 || r.Outcome != runner.Finished {
		return
	}
	for i := 0; r.Input != nil && i < len(r.Input.Drifts); i++ {
		p.Para("  ", "    ", "Changed: "+phrase.DriftWords(r.Input.Drifts[i]))
	}
	hint := `"simulate check" traces each failure to its cause.`
	if more := r.Failed() - n; more > 0 {
		hint = "And " + metrics.Plural(more, "other") + ". " + hint
	}
	p.Para("  ", "  ", hint)
}

func (s *summary) writeBody(p *textfmt.Page) {
	p.Blank()
	for _, f := range s.Facts() {
		p.Labelled(f.Name, f.Text)
	}
	o := &s.Options
	if len(o.Table.Rows)+len(o.Notes) > 0 {
		p.Blank()
	}
	for _, row := range o.Table.Rows {
		switch effect := &row[len(row)-1]; *effect {
		case answer.Helps.Label():
			*effect = p.Good(*effect)
		case answer.Harmful.Label():
			*effect = p.Bad(*effect)
		}
	}
	p.Table(o.Table)
	if o.Try != "" {
		p.Command(o.Try, o.Command...)
	}
	for _, note := range o.Notes {
		p.Para("", "", note)
	}
}
