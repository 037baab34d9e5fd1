// Package pages has the renderers that the browser playground needs. Unlike package reports, it links no plotting
// library or fonts, which would add megabytes to a WebAssembly download.
package pages

import (
	"encoding/json"
	"io"

	"simulate/incident/logs"
	"simulate/internal/conclusion"
	"simulate/internal/diagnosis"
	"simulate/internal/picture"
	"simulate/internal/runner"
	"simulate/internal/verdict"
	"simulate/reports/internal/analysisreport"
	"simulate/reports/internal/reproreport"
	"simulate/reports/internal/runreport"
	"simulate/reproduce"
)

// Analysis is what logs say of groups, and what a reader has to know of these logs. Callers may build one by hand.
type Analysis analysisreport.Analysis

// Places returns the log lines that a report quotes: those that the text shows, or those of a whole report.
func (a *Analysis) Places(whole bool) []logs.Place { return new(diagnosed(*a)).Places(whole) }

// CompactHTML writes a finished run as a page for a narrow frame: verdict, timeline, cause, then collapsed details.
func CompactHTML(w io.Writer, r runner.Report) error {
	return runreport.CompactHTML(w, r, verdict.Of(&r))
}

// Pictures returns the picture of each group of a run, with the most downtime first, as a JSON array for timeline.js.
func Pictures(r runner.Report) (json.RawMessage, error) { return picture.Encode(runner.Pictures(&r)) }

// AnalysisPictures is Pictures for logs, with the most urgent group first.
func AnalysisPictures(a Analysis) (json.RawMessage, error) {
	return picture.Encode(analysisreport.Pictures(diagnosed(a)))
}

// AnalysisHTML is reports.AnalysisHTML.
func AnalysisHTML(w io.Writer, a Analysis) error { return analysisreport.AnalysisHTML(w, diagnosed(a)) }

// ReproductionText is reports.ReproductionText.
func ReproductionText(w io.Writer, r reproduce.Reproduction) error {
	return reproreport.Text(w, r, conclusion.Of(&r), false)
}

// diagnosed adds the findings to an analysis.
func diagnosed(a Analysis) analysisreport.Analysis {
	return analysisreport.With(analysisreport.Analysis(a), diagnosis.Reporter(a.Analysis))
}
