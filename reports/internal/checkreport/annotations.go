package checkreport

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"simulate/check"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/reports/internal/cifmt"
	"simulate/sim/scenario"
)

// CheckAnnotations writes what a check came to as workflow commands of GitHub Actions, one a line: an error for each
// expectation that failed and each scenario that did not run to its end, a warning for each race where those are no
// failures. GitHub shows them at their lines of the file. It lists ten of each kind for a step; the others stand in the
// log.
//
// GitHub: "Workflow commands for GitHub Actions", Setting an error message; escaping as in actions/toolkit, command.ts.
func CheckAnnotations(w io.Writer, c check.Checked) error {
	var b strings.Builder
	for i := range c.Files {
		f := &c.Files[i]
		for _, a := range fileAnnotations(f) {
			b.WriteString(a.String() + "\n")
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// suspectedLines returns the linked lines that have changed, or else the one that is the most direct cause of a failure.
func suspectedLines(f *check.CheckedFile, e *runner.Expectation) (all []scenario.Origin) {
	for _, d := range fileDrifts(f) {
		if d.Origin.File != "" && !slices.Contains(all, d.Origin) {
			all = append(all, d.Origin)
		}
	}
	if r := e.Responsible; all == nil && r != nil && len(r.Linked) > 0 {
		all = append(all, r.Linked[0].Origin)
	}
	return all
}

func fileAnnotations(f *check.CheckedFile) []cifmt.Annotation {
	var list []cifmt.Annotation
	add := func(a cifmt.Annotation) {
		if f.IsPath && a.File == "" {
			a.File = textfmt.Clean(f.Name)
		}
		list = append(list, a)
	}
	for i := range f.Report.Expectations {
		if e := &f.Report.Expectations[i]; !e.Pass {
			add(cifmt.Annotation{Command: "error", Line: e.Line, Title: textfmt.Clean(e.That) + ": " + phrase.GotWords(e), Message: fileDetail(f, e)})
			for _, o := range suspectedLines(f, e) {
				a := list[len(list)-1]
				a.File, a.Line = textfmt.Clean(o.File), o.Line
				add(a)
			}
		}
	}
	race := "warning"
	if f.Report.RacesFail {
		race = "error"
	}
	for i := range f.Report.Races {
		r := &f.Report.Races[i]
		add(cifmt.Annotation{Command: race, Line: r.Line, Title: textfmt.Clean(r.That), Message: raceWords(r) + "\n" + fileReplayRace(f, r)})
	}
	switch {
	case f.Problem != "":
		for _, a := range fileMistakes(f) {
			add(a)
		}
	case f.Report.Outcome != runner.Finished:
		add(cifmt.Annotation{Command: "error", Title: textfmt.Clean(f.Name) + ": " + fileWords(f), Message: fileReplay(f)})
	}
	return list
}

// otherFile matches a mistake in a linked file.
var otherFile = regexp.MustCompile(`^(.+?):(\d+:\d+:) `)

// fileMistakes returns one annotation for each mistake that has a place in the file, or one for all.
func fileMistakes(f *check.CheckedFile) []cifmt.Annotation {
	var list []cifmt.Annotation
	for _, problem := range fileProblems(f) {
		a := cifmt.Annotation{Command: "error", Title: fileWords(f)}
		rest, ok := strings.CutPrefix(problem, f.Name+":")
		if found := otherFile.FindStringSubmatch(problem); !ok && found != nil {
			a.File, rest, ok = textfmt.Clean(found[1]), found[2], true
		}
		if n, _ := fmt.Sscanf(rest, "%d:%d:", &a.Line, &a.Column); ok && n == 2 {
			a.Message = textfmt.Clean(problem)
			list = append(list, a)
		}
	}
	if len(list) == 0 {
		list = append(list, cifmt.Annotation{Command: "error", Title: fileWords(f), Message: textfmt.Clean(f.Problem)})
	}
	return list
}
