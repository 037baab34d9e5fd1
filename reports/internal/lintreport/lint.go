package lintreport

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"simulate/internal/textfmt"
	"simulate/lint"
	"simulate/reports/internal/cifmt"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// Linted is what lint found in one file, or why the file could not be read.
type Linted struct {
	File     string
	IsPath   bool // File is a path, and no shipped scenario
	Findings []lint.Finding
	Err      error
}

// mistakes returns why the file could not be read, each mistake with its place if it has one.
func (f *Linted) mistakes() []scenario.Mistake {
	var all *scenario.Errors
	switch {
	case f.Err == nil:
		return nil
	case errors.As(f.Err, &all):
		return all.Mistakes
	}
	return []scenario.Mistake{{Text: f.Err.Error()}}
}

// LintTotals counts findings: by severity, and those that files take back.
type LintTotals struct {
	Errors, Warnings, Notes int
	Ignored                 int
	Wrong                   int // files that could not be read
}

// TotalLint counts what was found in all files.
func TotalLint(files []Linted) LintTotals {
	var t LintTotals
	for _, f := range files {
		if f.Err != nil {
			t.Wrong++
		}
		for _, found := range f.Findings {
			switch {
			case found.Ignored != "":
				t.Ignored++
			case found.Rule.Severity == lint.Error:
				t.Errors++
			case found.Rule.Severity == lint.Warning:
				t.Warnings++
			default:
				t.Notes++
			}
		}
	}
	return t
}

// Lint writes the findings that count, one paragraph each, and last how many there are. Places stay in one line,
// whatever its width, so that editors find them. Files that could not be read are counted only.
func Lint(w io.Writer, files []Linted, o textfmt.TextOptions) error {
	p := textfmt.Page{Color: o.Color, All: o.All}
	for _, f := range files {
		for _, notes := range []bool{false, true} { // a note must not push a warning down
			for _, found := range f.Findings {
				if found.Ignored == "" && (found.Rule.Severity == lint.Note) == notes {
					writeFinding(&p, cmp.Or(found.File, f.File), &found)
				}
			}
		}
	}
	p.Para("", textfmt.Indent(2), lintTally(files))
	_, err := w.Write(cifmt.Unheeded(p.Bytes()))
	return err
}

func writeFinding(p *textfmt.Page, file string, f *lint.Finding) {
	severity := f.Rule.Severity.String()
	if f.Rule.Severity == lint.Error {
		severity = p.Bad(severity)
	}
	if f.Line > 0 { // a cluster has no lines
		file += fmt.Sprintf(":%d:%d", f.Line, f.Column)
	}
	p.Line(fmt.Sprintf("%s: %s: %s", textfmt.Clean(file), severity, f.Rule.ID))
	p.Para(textfmt.Indent(4), textfmt.Indent(4), textfmt.Clean(f.Text)+".")
	p.Para(textfmt.Indent(4)+"Fix: ", textfmt.Indent(6), textfmt.Clean(f.Instead))
	if f.Set != "" {
		p.Line(textfmt.Indent(6) + "--set " + textfmt.Clean(f.Set))
	}
}

// lintTally writes "1 error, 2 warnings, 0 notes in 3 files", and after it what does not count.
func lintTally(files []Linted) string {
	t, invalid := TotalLint(files), 0
	for _, f := range files {
		if all, ok := errors.AsType[*scenario.Errors](f.Err); ok {
			t.Errors, t.Wrong, invalid = t.Errors+len(all.Mistakes), t.Wrong-1, invalid+1
		}
	}
	text := fmt.Sprintf("%s, %s, %s in %s", metrics.Plural(t.Errors, "error"), metrics.Plural(t.Warnings, "warning"), metrics.Plural(t.Notes, "note"), metrics.Plural(len(files), "file"))
	if t.Ignored > 0 {
		text += fmt.Sprintf("; %d ignored by comments", t.Ignored)
	}
	if invalid > 0 {
		text += fmt.Sprintf("; %s not checked further", metrics.Plural(invalid, "invalid file"))
	}
	if t.Wrong > 0 {
		text += fmt.Sprintf("; %s could not be read", metrics.Plural(t.Wrong, "file"))
	}
	return text
}

// LintRules writes the table of rules: each with its severity, what it finds, and the first of its sources.
func LintRules(w io.Writer, rules []lint.Rule) error {
	var p textfmt.Page
	for _, r := range rules {
		p.Line(fmt.Sprintf("%-38s %s", r.ID, r.Severity))
		p.Para(textfmt.Indent(4), textfmt.Indent(4), r.Summary)
		p.Line(textfmt.Indent(4) + r.Sources[0])
	}
	_, err := w.Write(p.Bytes())
	return err
}

// LintRule writes all that there is to say about one rule.
func LintRule(w io.Writer, r *lint.Rule) error {
	var p textfmt.Page
	p.Line(r.ID + ": " + r.Severity.String())
	p.Para(textfmt.Indent(2), textfmt.Indent(2), "Detects: "+r.Summary)
	p.Blank()
	p.Para(textfmt.Indent(2), textfmt.Indent(2), r.Why)
	p.Blank()
	p.Para(textfmt.Indent(2)+"Fix: ", textfmt.Indent(4), r.Instead)
	for _, source := range r.Sources {
		p.Line(textfmt.Indent(2) + "Source: " + source)
	}
	_, err := w.Write(p.Bytes())
	return err
}

// LintMarkdown writes the documentation of all rules.
func LintMarkdown(w io.Writer, rules []lint.Rule) error {
	var b strings.Builder
	b.WriteString(lintPreface)
	for _, r := range rules {
		fmt.Fprintf(&b, "| [`%s`](#%s) | %s | %s |\n", r.ID, r.ID, r.Severity, r.Summary)
	}
	for _, r := range rules {
		fmt.Fprintf(&b, "\n## %s\n\n%s: %s.\n\n%s\n\nFix: %s\n\n", r.ID, textfmt.Capital(r.Severity.String()), r.Summary, r.Why, r.Instead)
		for _, source := range r.Sources {
			if strings.HasPrefix(source, "https://") {
				source = "<" + source + ">"
			}
			fmt.Fprintf(&b, "- %s\n", source)
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

const lintPreface = `# Lint rules

<!-- Generated by make docs from lint/rules.go. -->

` + "`simulate lint PATH…`" + ` finds risky or invalid settings without running the
scenario. Each finding has a location, a reason and a fix, where possible as a
` + "`--set`" + ` flag. Distributions are judged at their p99.9. As in ` + "`run` and `tune`" + `,
a suggested session or poll timeout outlasts the fault by half, where limits allow.

| Severity | Meaning | Exit code |
|---|---|---|
| error | A member is rejected or the group is blocked. | 1 |
| warning | The setting can cause rebalances or evictions. | 0, or 1 with ` + "`--strict`" + ` |
| note | Information only. | 0 |

The exit code is 2 if a file cannot be read.

To suppress a finding, add a comment with the rule and a reason:

` + "```toml" + `
heartbeat.interval.ms = 4000  # lint:ignore heartbeat-near-session vendor client
# lint:ignore-file no-expectation demo only
` + "```" + `

Put ` + "`lint:ignore`" + ` on the line of the finding or in the comments directly above
it. ` + "`lint:ignore-file`" + ` can be anywhere in the file.

| Flag | Effect |
|---|---|
| ` + "`--disable RULE`" + ` | Skip a rule. |
| ` + "`--list`" + ` | List the rules. |
| ` + "`--explain RULE`" + ` | Describe one rule. |
| ` + "`--format json`" + ` | Write JSON, as described by ` + "`simulate schema lint`" + `. |
| ` + "`--format sarif`" + ` | Write SARIF 2.1.0 for code scanning. |

## Rules

| Rule | Severity | Condition |
|---|---|---|
`
