package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/internal/stable"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// screenLines is the height that the summary of one group aims for.
const screenLines = 26

// detail limits the optional parts of a summary.
type detail struct {
	fixes, options int
	notes          bool // on the options that are not the one to try
	also           bool
	onlyCause      bool // no fix for another fault
	screen         bool // no details follow, and the next command has the changes to try
}

var (
	fullDetail = detail{fixes: 3, options: 99, notes: true, also: true}

	// screenDetails are tried in order until the summary fits.
	screenDetails = []detail{
		fullDetail,
		{fixes: 2, options: 4, notes: true, also: true},
		{fixes: 2, options: 4, also: true},
		{fixes: 1, options: 3, also: true},
		{fixes: 1, options: 2},
		{fixes: 1, options: 1},
		{fixes: 1}, // the fix for another fault matters more than an option that is not advised
		{fixes: 1, options: 1, onlyCause: true},
	}
)

// screen lays out the answer without the details of the run, and ends with the next command.
func screen(r *runner.Report, a answer.Run, o textfmt.TextOptions) *textfmt.Page {
	var p *textfmt.Page
	hasOtherFix := slices.ContainsFunc(a.Groups, func(g answer.Group) bool { return g.OtherFix != "" })
	for _, d := range screenDetails {
		if d.options == 0 && !hasOtherFix {
			continue
		}
		p = &textfmt.Page{Color: o.Color}
		d.screen = true
		writeSummaries(p, r, a, d)
		writeFooter(p, r)
		if p.WriteString(o.Next); strings.Count(p.String(), "\n") <= screenLines*len(a.Groups) {
			break
		}
	}
	return p
}

// stateFacts has the time in each state, the longest first, and the stuck diagnosis.
func stateFacts(r *runner.Report, g *metrics.Group) (facts textfmt.Facts) {
	states := slices.DeleteFunc(statesOf(g), func(s wire.GroupState) bool {
		onlyBeforeStart := s == wire.NoGroup && !slices.ContainsFunc(g.Transitions, func(t metrics.Transition) bool { return t.To == s })
		brief := onlyBeforeStart && g.In(s).Total < time.Minute || s == wire.Empty && g.In(s).Total < time.Second
		return !g.In(s).Visited || brief
	})
	stable.Sort(states, func(a, b wire.GroupState) int { return cmp.Compare(g.In(b).Total, g.In(a).Total) })
	var times []string
	for _, s := range states {
		times = append(times, stateName(g, s)+" "+textfmt.Duration(g.In(s).Total))
	}
	if len(times) == 0 {
		return nil
	}
	facts.Add("States", strings.Join(times, ", "))
	if len(g.Stuck) == 0 {
		facts.Add("Stuck", "Never (threshold "+metrics.Duration(r.Scenario.StuckAfter)+" in one state)")
		return facts
	}
	longest := slices.MaxFunc(g.Stuck, func(a, b metrics.Stuck) int { return cmp.Compare(a.For(), b.For()) })
	count := "Once: "
	if len(g.Stuck) > 1 {
		count = textfmt.Capital(metrics.Times(len(g.Stuck))) + ", up to "
	}
	facts.Add("Stuck", count+phrase.StuckBrief(&longest))
	return facts
}

// writeFooter says what the answer rests on, and what the screen leaves out.
func writeFooter(p *textfmt.Page, r *runner.Report) {
	s := &r.Scenario
	var notes []string
	if r.Input != nil {
		notes = phrase.Unverified(r.Input)
	}
	if len(s.Differences) > 0 {
		notes = append(notes, "The Kafka "+textfmt.Clean(s.Kafka)+" coordinator is not verified by recordings.")
	}
	if s.SkipQuiet {
		notes = append(notes, phrase.Skipped(&r.Summary, r.NotSkipped))
	}
	if warnings := r.Summary.Warnings; len(warnings) > 0 { // those of the scenario are on standard error
		text := "Warning at " + phrase.Instant(warnings[0].At) + ": " + textfmt.Clean(warnings[0].Text)
		if more := len(warnings) - 1; more > 0 {
			text += " (" + metrics.Plural(more, "more warning") + ")"
		}
		notes = append(notes, text+".")
	}
	if len(r.Expectations) > 0 {
		text := "Expectations: " + expectationCounts(r.Expectations)
		if n := runner.Unevaluated(r); n > 0 {
			text = fmt.Sprintf("Expectations: %d of %d not evaluated", n, len(r.Expectations))
		}
		if n := r.Replicated.Planned; n > 1 {
			text += " in " + metrics.Plural(n, "run") + ", of which this is the first"
		}
		if r.Baseline != nil && r.Failed() > 0 {
			text += ", so the exit code is 1. They were written for the scenario without --set"
		}
		notes = append(notes, text+".")
	}
	p.Para("", "", strings.Join(append(notes, "Add --verbose for details."), " "))
}
