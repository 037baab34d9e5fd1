package reports

import (
	"io"

	"simulate/internal/recommendation"
	"simulate/reports/internal/tunereport"
	"simulate/tuning"
)

// SweepHTML writes a sweep as one page that needs nothing else: for each metric its plot, as SweepPlots draws it, and the
// table of SweepText with all columns.
func SweepHTML(w io.Writer, s Sweep) error { return tunereport.SweepHTML(w, s) }

// TuneHTML writes what a search for settings found as one page that needs nothing else: what is recommended first, then
// the facts of TuneText.
func TuneHTML(w io.Writer, t Tune) error { return tunereport.TuneHTML(w, t, recommendation.Of(&t)) }

// Sweep is the report of a sweep: one scenario at many points, each in several replications. Numbers are counts as they
// are, times in milliseconds, shares from 0 to 1.
type Sweep = tuning.SweepResult

// SweepMetric is what is measured.
type SweepMetric = tuning.SweepMetric

// SweepCell is a point and what came of it.
type SweepCell = tuning.SweepCell

// Estimate is what a metric came to in the replications of a cell.
type Estimate = tuning.MeanEstimate

// Interval is a confidence interval.
type Interval = tuning.Interval

// Difference is how far a metric lies above that of the base cell, replication by replication.
type Difference = tuning.Difference

// SweepCSV writes a sweep as CSV (RFC 4180), a row for each metric of each point. Times are in milliseconds, shares from
// 0 to 1; a field is empty where there is no number. runs is less than planned in what was interrupted or stopped early.
func SweepCSV(w io.Writer, s Sweep) error { return tunereport.SweepCSV(w, s) }

// SweepSchema is the id of the form that SweepJSON writes; Schema("sweep") describes it.
const SweepSchema = tunereport.SweepSchema

// SweepJSON writes a sweep for programs, in the form of SweepSchema, followed by a line break.
func SweepJSON(w io.Writer, s Sweep) error { return tunereport.SweepJSON(w, s) }

// SweepMarkdown writes a sweep as Markdown, for a page or a comment: a table for each metric with a row for each point.
func SweepMarkdown(w io.Writer, s Sweep) error { return tunereport.SweepMarkdown(w, s) }

// SweepPlots draws each metric: a line with the band of its intervals over one parameter, or a map of colours over two;
// nothing over more.
func SweepPlots(s Sweep) []Plot { return tunereport.SweepPlots(s) }

// SweepText writes a sweep for people, at 80 columns: a table for each metric with a row for each point.
func SweepText(w io.Writer, s Sweep, o TextOptions) error { return tunereport.SweepText(w, s, o) }

// Tune is the report of a search for settings. Numbers are counts as they are, times in milliseconds, shares from 0 to 1.
type Tune = tuning.Tune

// TuneMetric is what is minimised, or what must hold.
type TuneMetric = tuning.TuneMetric

// TuneParam is a setting that may be changed.
type TuneParam = tuning.TuneParam

// TuneCell is what one combination of settings came to.
type TuneCell = tuning.TuneCell

// TuneLimit is what a limit came to.
type TuneLimit = tuning.TuneLimit

// TuneStep is another value of one setting, with all others as in Best.
type TuneStep = tuning.TuneStep

// TunePoint is one point of the curve that shows what noticing the dead sooner costs.
type TunePoint = tuning.TunePoint

// TuneSchema is the id of the form that TuneJSON writes; Schema("tune") describes it.
const TuneSchema = tunereport.TuneSchema

// TuneJSON writes what a search for settings found for programs, in the form of TuneSchema, followed by a line break.
func TuneJSON(w io.Writer, t Tune) error { return tunereport.TuneJSON(w, t, recommendation.Of(&t)) }

// TunePlot draws the trade-off curve of a search: which of its settings nothing beats, and where the recommended ones
// are among them. ok is false when the curve has no two points.
func TunePlot(t Tune) (p Plot, ok bool) { return tunereport.TunePlot(t) }

// TuneText writes what a search for settings found for people, at 80 columns.
func TuneText(w io.Writer, t Tune, o TextOptions) error {
	return tunereport.TuneText(w, t, recommendation.Of(&t), o)
}

// TunePlots draws downtime and healthy evictions against each timeout, for a search with ProfileTimeouts. For a goal of
// the user's, it adds the plot of TunePlot if its points differ.
func TunePlots(t Tune) []Plot { return tunereport.TunePlots(t) }
