package reports

import (
	"io"
	"time"

	"simulate/internal/conclusion"
	"simulate/reports/internal/reproreport"
	"simulate/reproduce"
)

// Reproduction is how well a scenario that was made from logs repeats what they say.
type Reproduction = reproduce.Reproduction

// SearchEnd is why no further run was made.
type SearchEnd = reproduce.SearchEnd

// The reasons.
const (
	SearchRight       = reproduce.SearchRight
	SearchSettled     = reproduce.SearchSettled
	SearchSpent       = reproduce.SearchSpent
	SearchInterrupted = reproduce.SearchInterrupted
)

// Repeated counts what the log has and what the run has of it.
type Repeated = reproduce.Repeated

// Inferred is a setting of the scenario.
type Inferred = reproduce.Inferred

// Remaining is a difference between the log and the run.
type Remaining = reproduce.Remaining

// ReproductionText writes it for people, at 80 columns.
func ReproductionText(w io.Writer, r Reproduction) error {
	return reproreport.Text(w, r, conclusion.Of(&r), false)
}

// ReproductionVerbose is ReproductionText with every setting, difference and fix.
func ReproductionVerbose(w io.Writer, r Reproduction) error {
	return reproreport.Text(w, r, conclusion.Of(&r), true)
}

// ReproductionHTML writes one self-contained page that stacks the logged incident and a run of its scenario on one time
// axis. The run needs its lanes, which check.Course adds. Location is as in Analysis.
func ReproductionHTML(w io.Writer, r *reproduce.Result, run Report, location *time.Location) error {
	return reproreport.HTML(w, r, conclusion.Of(&r.Report), run, location)
}

// ReproductionMarkdown writes the verdict, the cause and the table of fixes as Markdown, for a ticket.
func ReproductionMarkdown(w io.Writer, r Reproduction) error {
	return reproreport.Markdown(w, r, conclusion.Of(&r))
}

// ReproductionSchema is the id of the form that ReproductionJSON writes; Schema("reproduction") describes it.
const ReproductionSchema = reproreport.ReproductionSchema

// ReproductionJSON writes it for programs, in the form of ReproductionSchema, followed by a line break.
func ReproductionJSON(w io.Writer, r Reproduction) error {
	return reproreport.ReproductionJSON(w, r, conclusion.Of(&r))
}
