package reports

import (
	"io"
	"time"

	"simulate/incident/logs"
	"simulate/internal/diagnosis"
	"simulate/reports/internal/analysisreport"
	"simulate/reports/pages"
)

// Analysis is what logs say of groups, and what a reader has to know of these logs.
type Analysis = pages.Analysis

// FollowEvent writes in a line what a record that has just come changes; nothing for one that changes nothing. Location is
// as in Analysis.
func FollowEvent(w io.Writer, e *logs.Event, location *time.Location) error {
	return analysisreport.FollowEvent(w, e, location)
}

// AnalysisSchema is the id of the form that AnalysisJSON writes; Schema("analysis") describes it.
const AnalysisSchema = analysisreport.AnalysisSchema

// AnalysisJSON writes what logs say for programs, in the form of AnalysisSchema, followed by a line break.
func AnalysisJSON(w io.Writer, a Analysis) error { return analysisreport.AnalysisJSON(w, diagnosed(a)) }

// AnalysisText writes what logs say for people, at 80 columns: what is wrong first, then what supports it.
func AnalysisText(w io.Writer, a Analysis, o TextOptions) error {
	return analysisreport.AnalysisText(w, diagnosed(a), o)
}

// AnalysisHTML writes what logs say as one page that needs nothing else: for each group a timeline, with the lines of
// the logs behind each rebalance, and below it what AnalysisText says.
func AnalysisHTML(w io.Writer, a Analysis) error { return analysisreport.AnalysisHTML(w, diagnosed(a)) }

// diagnosed adds the findings to an analysis.
func diagnosed(a Analysis) analysisreport.Analysis {
	return analysisreport.With(analysisreport.Analysis(a), diagnosis.Reporter(a.Analysis))
}
