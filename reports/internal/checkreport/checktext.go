package checkreport

import (
	"fmt"
	"io"
	"slices"

	"simulate/check"
	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/reports/internal/cifmt"
	"simulate/sim/clock"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// CheckTextOptions says how CheckText writes.
type CheckTextOptions struct {
	textfmt.TextOptions
	Quiet bool // nothing about files that passed
}

// CheckText writes what a check came to for people, at 80 columns: first the files that failed, each expectation with
// its value, what it failed by and the command that shows more; then those that passed; at last the tally. Places and
// commands stay in one line, whatever its width, so that editors find them and shells take them. No line begins with what
// a CI system would obey in its log: "::" of GitHub, nor is there a "##" of GitHub, Azure or TeamCity.
func CheckText(w io.Writer, c check.Checked, answers map[string]answer.Run, o CheckTextOptions) error {
	p := textfmt.Page{Color: o.Color, All: o.All}
	for _, f := range checkedBad(&c) {
		writeFailedFile(&p, f, answers[f.Name])
	}
	for i := range c.Files {
		f := &c.Files[i]
		if f.Verdict == check.FilePassed && !o.Quiet {
			writePassedFile(&p, f, answers[f.Name])
		}
	}
	p.Line(c.Tally())
	_, err := w.Write(cifmt.Unheeded(p.Bytes()))
	return err
}

func writeFailedFile(p *textfmt.Page, f *check.CheckedFile, a answer.Run) {
	word := p.Bad("FAIL")
	if f.Verdict == check.FileInterrupted {
		word = p.Bad("CUT") + " "
	}
	p.Line(word + "  " + textfmt.Clean(f.Name) + ": " + fileWords(f))
	if drifts := fileDrifts(f); drifts != nil {
		p.Line("  Changed since the expectations were set:")
		for _, d := range drifts {
			p.Para("    ", "      ", phrase.DriftWords(d))
		}
	}
	told := shown{}
	for i := range f.Report.Expectations {
		if e := &f.Report.Expectations[i]; !e.Pass {
			writeFailedExpectation(p, f, e, told)
		}
	}
	writeVerdict(p, f, a)
	writeRaces(p, f)
	writeCaveats(p, f)
	if fileWorthReplay(f) {
		p.Line("  For the full report and options to fix it:")
		p.Line("  " + fileReplay(f))
	}
	p.Blank()
}

// writeVerdict writes the cause and the first fix that run gives for each group with a failed expectation.
func writeVerdict(p *textfmt.Page, f *check.CheckedFile, a answer.Run) {
	for _, g := range a.Groups {
		verdict := g.Culprit(fileDrifts(f) != nil)
		failed := slices.ContainsFunc(f.Report.Expectations, func(e runner.Expectation) bool {
			onlyGroup := !e.Pass && len(a.Groups) == 1 // no moment is responsible if it never formed
			return onlyGroup || e.Responsible != nil && e.Responsible.Moment.Group == g.Name
		})
		if failed && verdict != nil {
			where := ""
			if len(a.Groups) > 1 {
				where = " in " + textfmt.Short(g.Name)
			}
			p.Para("  ", "    ", fmt.Sprintf("Most harmful fault%s with seed %d: %s. %s",
				where, f.Report.Scenario.Seed, phrase.BlameWords(verdict.Blame), answer.Sentences(verdict.Fixes[0])))
		}
	}
}

func writePassedFile(p *textfmt.Page, f *check.CheckedFile, a answer.Run) {
	p.Line(p.Good("ok") + "    " + textfmt.Clean(f.Name) + ": " + fileWords(f))
	for _, d := range fileDrifts(f) {
		if d.Now == "" { // the setting may only have moved to where it is not read
			p.Para("  ", "    ", phrase.DriftWords(d)+". Check that, then update config-baseline.")
		} else {
			p.Para("  ", "    ", phrase.DriftWords(d))
		}
	}
	for _, risk := range a.Risks {
		p.Para("  ", "    ", risk)
	}
	writeRaces(p, f)
	writeCaveats(p, f)
}

// writeCaveats says why a result may deserve less trust. A recorded client model is named only with --verbose.
func writeCaveats(p *textfmt.Page, f *check.CheckedFile) {
	r := &f.Report
	unrecorded := func(f scenario.Fleet) bool { return !consumers.Recorded(f.Plan.Client) }
	if r.Input != nil && (p.All || slices.ContainsFunc(r.Input.Fleets, unrecorded)) {
		p.Para("  ", "  ", r.Scenario.ClientModel)
	}
	if slices.Contains(r.Warnings, runner.IdenticalRuns) {
		p.Para("  ", "  ", runner.IdenticalRuns)
	}
}

func writeRaces(p *textfmt.Page, f *check.CheckedFile) {
	for i := range f.Report.Races {
		r := &f.Report.Races[i]
		p.Line("  " + filePlace(f, r.Line) + ": " + raceWords(r))
		p.Line("    " + fileReplayRace(f, r))
	}
}

// writeFailedExpectation tells of one. What several expectations failed by is told once.
func writeFailedExpectation(p *textfmt.Page, f *check.CheckedFile, e *runner.Expectation, told shown) {
	p.Line(fmt.Sprintf("  %s: %s: %s", filePlace(f, e.Line), textfmt.Clean(e.That), phrase.GotWords(e)))
	if words := fileUpdateWords(f, e); words != "" {
		p.Para("    ", "    ", words)
	}
	above := told.take(e.Responsible)
	for _, t := range expectationBecause(f, e, above) {
		writeTold(p, t)
	}
	for _, command := range fileReplays(f, e) {
		if !above.chain && command != fileReplay(f) { // that one comes at the end
			p.Line("    " + command)
		}
	}
}

// shown is what was told of a file: chains of rebalances, the last steps to what happened to members, stuck stays.
type shown map[any]bool

// take notes what is about to be told, and returns what of it was told before.
func (s shown) take(r *runner.Responsible) known {
	var above known
	if r == nil {
		return above
	}
	above.chain = r.Cause.Chain != nil && s.add(r.Cause.Chain)
	if n := len(r.Cause.Steps); n > 0 {
		above.steps = s.add(r.Cause.Steps[n-1])
	}
	if m := &r.Moment; m.Stuck != nil {
		above.stay = s.add(stay{m.Group, m.At})
	}
	return above
}

// stay is a stuck stay, which each expectation has a copy of.
type stay struct {
	group string
	since clock.Time
}

func (s shown) add(key any) bool {
	before := s[key]
	s[key] = true
	return before
}

// writeTold writes a line with its instant in a column of its own.
func writeTold(p *textfmt.Page, t told) {
	const column = 17
	if t.when == "" {
		p.Para("    ", "      ", t.what)
		return
	}
	p.Para(fmt.Sprintf("      %-10s ", t.when), textfmt.Indent(column), t.what)
}
