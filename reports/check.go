package reports

import (
	"io"
	"slices"

	"simulate/check"
	"simulate/internal/answer"
	"simulate/internal/runner"
	"simulate/internal/verdict"
	"simulate/reports/internal/checkreport"
)

// CheckAnnotations writes what a check came to as workflow commands of GitHub Actions, one a line: an error for each
// expectation that failed and each scenario that did not run to its end, a warning for each race where those are no
// failures. GitHub shows them at their lines of the file. It lists ten of each kind for a step; the others stand in the
// log.
//
// GitHub: "Workflow commands for GitHub Actions", Setting an error message; escaping as in actions/toolkit, command.ts.
func CheckAnnotations(w io.Writer, c Checked) error { return checkreport.CheckAnnotations(w, c) }

// Checked is what checking many scenarios came to.
type Checked = check.Checked

// CheckedFile is what checking one scenario came to.
type CheckedFile = check.CheckedFile

// FileVerdict says how checking one scenario ended.
type FileVerdict = check.FileVerdict

// The verdicts.
const (
	FilePassed      = check.FilePassed
	FileFailed      = check.FileFailed
	FileInterrupted = check.FileInterrupted
	FileWrong       = check.FileWrong
	FileBroken      = check.FileBroken
)

// Responsible is what an expectation owes its failure to.
type Responsible = runner.Responsible

// CheckSchema is the id of the form that CheckJSON writes; Schema("check") describes it.
const CheckSchema = checkreport.CheckSchema

// CheckJSON writes what a check came to for programs, in the form of CheckSchema, followed by a line break.
func CheckJSON(w io.Writer, c Checked) error { return checkreport.CheckJSON(w, c) }

// CheckSummary writes what a check came to as Markdown for the summary page of a job of GitHub Actions: the files that
// failed with what there is to know, then the others by name. Names and sentences are inert: what means something in
// Markdown or HTML is written as a character reference, which is always text.
func CheckSummary(w io.Writer, c Checked) error { return checkreport.CheckSummary(w, c) }

// CheckTAP writes what a check came to as TAP 14 (https://testanything.org/tap-version-14-specification.html): a file is
// a subtest, an expectation a test point. What is not ok has its diagnostics in a YAML block. The order is that of the
// command line, which the numbers of the test points follow.
func CheckTAP(w io.Writer, c Checked) error { return checkreport.CheckTAP(w, c) }

// CheckTextOptions says how CheckText writes.
type CheckTextOptions = checkreport.CheckTextOptions

// CheckText writes what a check came to for people, at 80 columns: first the files that failed, each expectation with
// its value, what it failed by and the command that shows more; then those that passed; at last the tally. Places and
// commands stay in one line, whatever its width, so that editors find them and shells take them. No line begins with what
// a CI system would obey in its log: "::" of GitHub, nor is there a "##" of GitHub, Azure or TeamCity.
func CheckText(w io.Writer, c Checked, o CheckTextOptions) error {
	answers := map[string]answer.Run{}
	for i := range c.Files {
		if f := &c.Files[i]; f.Verdict == FileFailed {
			answers[f.Name] = verdict.Of(&f.Report)
		} else if f.Verdict == FilePassed && !o.Quiet {
			s, run := f.Report.Input, &f.Report.Summary
			answers[f.Name] = answer.Run{Risks: slices.Concat(verdict.Risks(s), verdict.Untested(s, run), verdict.Unchecked(s, run))}
		}
	}
	return checkreport.CheckText(w, c, answers, o)
}

// CheckJUnit writes what a check came to as JUnit XML, in the form that Jenkins reads (its schema is in testdata): a file
// is a suite, an expectation a case. A scenario that did not run to its end is a suite with an error. There are no
// times: those of a run are virtual, and its own would differ each time.
func CheckJUnit(w io.Writer, c Checked) error { return checkreport.CheckJUnit(w, c) }

// Update is what changed in a scenario file.
type Update = checkreport.Update

// Updates writes for people which lines of which files changed, as a diff without context.
func Updates(w io.Writer, list []Update) error { return checkreport.Updates(w, list) }
