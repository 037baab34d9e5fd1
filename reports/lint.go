package reports

import (
	"io"

	"simulate/lint"
	"simulate/reports/internal/lintreport"
	"simulate/sim/scenario"
)

// Clients writes a line for each client that a fleet may name.
func Clients(w io.Writer, clients []scenario.Client) error { return lintreport.Clients(w, clients) }

// Client writes what a client is started with and what it does.
func Client(w io.Writer, client scenario.Client) error { return lintreport.Client(w, client) }

// Linted is what lint found in one file, or why the file could not be read.
type Linted = lintreport.Linted

// LintTotals counts findings: by severity, and those that files take back.
type LintTotals = lintreport.LintTotals

// TotalLint counts what was found in all files.
func TotalLint(files []Linted) LintTotals { return lintreport.TotalLint(files) }

// Lint writes the findings that count, one paragraph each, and last how many there are. Places stay in one line,
// whatever its width, so that editors find them. Files that could not be read are counted only.
func Lint(w io.Writer, files []Linted, o TextOptions) error { return lintreport.Lint(w, files, o) }

// LintRules writes the table of rules: each with its severity, what it finds, and the first of its sources.
func LintRules(w io.Writer, rules []lint.Rule) error { return lintreport.LintRules(w, rules) }

// LintRule writes all that there is to say about one rule.
func LintRule(w io.Writer, r *lint.Rule) error { return lintreport.LintRule(w, r) }

// LintMarkdown writes the documentation of all rules.
func LintMarkdown(w io.Writer, rules []lint.Rule) error { return lintreport.LintMarkdown(w, rules) }

// LintAnnotations writes the findings that count as workflow commands of GitHub Actions, one a line: errors, warnings
// and notices at their places, and an error for each mistake of a file that cannot be read.
func LintAnnotations(w io.Writer, files []Linted) error { return lintreport.LintAnnotations(w, files) }

// LintSchema is the id of the form that LintJSON writes; Schema("lint") describes it.
const LintSchema = lintreport.LintSchema

// LintJSON writes the findings for programs, in the form of LintSchema, followed by a line break.
func LintJSON(w io.Writer, files []Linted) error { return lintreport.LintJSON(w, files) }

// Presets writes each preset with what it is, what it stands for, and who says so, under the keys that take it.
func Presets(w io.Writer, presets []scenario.Preset) error { return lintreport.Presets(w, presets) }

// PresetsMarkdown writes the documentation of all presets.
func PresetsMarkdown(w io.Writer, presets []scenario.Preset) error {
	return lintreport.PresetsMarkdown(w, presets)
}

// LintSARIF writes the findings as SARIF 2.1.0, those that comments take back as suppressed, and the mistakes of files
// that could not be read as notifications.
func LintSARIF(w io.Writer, files []Linted) error { return lintreport.LintSARIF(w, files) }
