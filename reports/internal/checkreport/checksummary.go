package checkreport

import (
	"fmt"
	"io"
	"strings"

	"simulate/check"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/reports/internal/cifmt"
	"simulate/sim/metrics"
)

// mostSummary is how many bytes tell of files that failed: GitHub shows no summary of more than 1 MiB.
const mostSummary = 512 << 10

// CheckSummary writes what a check came to as Markdown for the summary page of a job of GitHub Actions: the files that
// failed with what there is to know, then the others by name. Names and sentences are inert: what means something in
// Markdown or HTML is written as a character reference, which is always text.
func CheckSummary(w io.Writer, c check.Checked) error {
	m := cifmt.Markdown{}
	m.Line("## simulate check: " + c.Tally())
	bad := checkedBad(&c)
	for len(bad) > 0 && m.Len() < mostSummary {
		markdownFile(&m, bad[0])
		bad = bad[1:]
	}
	if len(bad) > 0 {
		m.Line("")
		m.Line("### " + metrics.Plural(len(bad), "more file") + " failed: see the job log")
	}
	markdownOthers(&m, c.Files)
	_, err := io.WriteString(w, m.String())
	return err
}

func markdownFile(m *cifmt.Markdown, f *check.CheckedFile) {
	m.Line("")
	m.Line("### " + cifmt.Code(f.Name) + ": " + cifmt.Inert(fileWords(f)))
	m.Line("")
	for i := range f.Report.Expectations {
		if e := &f.Report.Expectations[i]; !e.Pass {
			markdownExpectation(m, f, e)
		}
	}
	markdownRaces(m, f)
	if f.Problem == "" {
		m.Line("- " + cifmt.Code(fileReplay(f)))
		return
	}
	for _, problem := range fileProblems(f) {
		m.Line("- " + cifmt.Code(problem))
	}
}

func markdownExpectation(m *cifmt.Markdown, f *check.CheckedFile, e *runner.Expectation) {
	m.Line(fmt.Sprintf("- line %d: %s: **%s**", e.Line, cifmt.Code(e.That), cifmt.Inert(phrase.GotWords(e))))
	if words := fileUpdateWords(f, e); words != "" {
		m.Line("  - " + cifmt.Inert(words))
	}
	for _, t := range becauseInFull(f, e) {
		m.Line("  - " + cifmt.Inert(t.String()))
	}
	for _, command := range fileReplays(f, e) {
		m.Line("  - " + cifmt.Code(command))
	}
}

func markdownRaces(m *cifmt.Markdown, f *check.CheckedFile) {
	for i := range f.Report.Races {
		r := &f.Report.Races[i]
		m.Line(fmt.Sprintf("- line %d: %s", r.Line, cifmt.Inert(raceWords(r))))
		m.Line("  - " + cifmt.Code(fileReplayRace(f, r)))
	}
}

// markdownOthers lists what passed, folded away; races stay in sight.
func markdownOthers(m *cifmt.Markdown, files []check.CheckedFile) {
	var passed []string
	for i := range files {
		f := &files[i]
		if f.Verdict != check.FilePassed {
			continue
		}
		passed = append(passed, "- "+cifmt.Code(f.Name)+": "+cifmt.Inert(fileWords(f)))
		if len(f.Report.Races) > 0 {
			m.Line("")
			m.Line("### " + cifmt.Code(f.Name) + ": " + cifmt.Inert(fileWords(f)))
			m.Line("")
			markdownRaces(m, f)
		}
	}
	if len(passed) == 0 {
		return
	}
	m.Line("")
	m.Line("<details><summary>" + metrics.Plural(len(passed), "file") + " passed</summary>")
	m.Line("")
	m.Line(strings.Join(passed, "\n"))
	m.Line("")
	m.Line("</details>")
}
