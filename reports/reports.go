package reports

import (
	"io"
	"time"

	_ "gonum.org/v1/plot/vg/vgimg"
	_ "gonum.org/v1/plot/vg/vgsvg"

	"simulate/check"
	"simulate/diff"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/brokerlog"
	"simulate/internal/diagnosis"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/internal/verdict"
	"simulate/lint"
	"simulate/reports/internal/analysisreport"
	"simulate/reports/internal/checkreport"
	"simulate/reports/internal/lintreport"
	"simulate/reports/internal/plotfmt"
	"simulate/reports/internal/reproreport"
	"simulate/reports/internal/runreport"
	"simulate/reports/internal/timelinereport"
	"simulate/reports/internal/tunereport"
	"simulate/reports/pages"
	"simulate/reproduce"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/tuning"
)

// Advice is which changes of the scenario would have helped with its stuck stays, as runs with them show.
type Advice = runner.Advice

// StayAdvice is what was tried for one stuck stay.
type StayAdvice = runner.StayAdvice

// Trial is the run with one change.
type Trial = runner.Trial

// AdviceKind is what a change is good for.
type AdviceKind = runner.AdviceKind

// The kinds of advice.
const (
	EndsWait     = runner.EndsWait
	SparesMember = runner.SparesMember
)

// Measured is what a run comes to for one group, as far as changes are compared by it.
type Measured = runner.Measured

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

// CheckAnnotations writes what a check came to as workflow commands of GitHub Actions, one a line: an error for each
// expectation that failed and each scenario that did not run to its end, a warning for each race where those are no
// failures. GitHub shows them at their lines of the file. It lists ten of each kind for a step; the others stand in the
// log.
//
// GitHub: "Workflow commands for GitHub Actions", Setting an error message; escaping as in actions/toolkit, command.ts.
func CheckAnnotations(w io.Writer, c Checked) error { return checkreport.CheckAnnotations(w, c) }

// Epoch is the date that a broker log shows for the start of a run.
var Epoch = *brokerlog.Epoch

func init() { brokerlog.Epoch = &Epoch }

// BrokerLog writes what a Kafka 4 broker, number 1, would have logged of the coordinator, in the layout
// of Kafka's own configuration, "[%d] %p %m (%c)%n". Times are cut to milliseconds, as a broker's are.
// Control characters inside names are escaped, so that a line stays a line and a terminal unharmed. A run
// that ended early says so in a last line, which no broker writes: it begins with "#".
func BrokerLog(w io.Writer, r Report) error { return timelinereport.BrokerLog(w, r) }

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
		}
	}
	return checkreport.CheckText(w, c, answers, o)
}

// Clients writes a line for each client that a fleet may name.
func Clients(w io.Writer, clients []scenario.Client) error { return lintreport.Clients(w, clients) }

// Client writes what a client is started with and what it does.
func Client(w io.Writer, client scenario.Client) error { return lintreport.Client(w, client) }

// Description is what an administrator is shown of a group at an instant. A group that does not exist has
// state Dead; State is NoGroup while its coordinator cannot be reached or still loads.
type Description = runner.Description

// Describe writes the groups as kafka-consumer-groups.sh --describe does: its tables of the state, of the
// members (--members --verbose) and of the offsets, in its columns. Where topics hold no records, every log ends
// at 0. What the tool leaves empty is "-". What no tool shows comes before the tables: since when the group is in its state,
// and its rebalances so far.
// Kafka: ConsumerGroupCommand.
func Describe(w io.Writer, groups []Description) error { return runreport.Describe(w, groups) }

// Diff writes what two runs have in common and in what they differ, for people, at 80 columns.
func Diff(w io.Writer, r diff.Result, o TextOptions) error {
	return runreport.Diff(w, r, verdict.Diff(&r), o)
}

// DiffHTML writes two runs as one self-contained page, with their pictures stacked on one time axis. Their scenarios add
// the timers that did not expire; that of a recorded trace is nil.
func DiffHTML(w io.Writer, r diff.Result, a, b *scenario.Scenario) error {
	return runreport.DiffHTML(w, r, verdict.Diff(&r), a, b)
}

// DiffMarkdown writes the verdict and the key figures of two runs as Markdown, for a ticket.
func DiffMarkdown(w io.Writer, r diff.Result) error {
	return runreport.DiffMarkdown(w, r, verdict.Diff(&r))
}

// DiffSchema is the id of the form that DiffJSON writes; Schema("diff") describes it.
const DiffSchema = runreport.DiffSchema

// DiffJSON writes what two runs have in common and in what they differ, for programs, in the form of DiffSchema.
func DiffJSON(w io.Writer, r diff.Result) error { return runreport.DiffJSON(w, r) }

// Chosen says which rebalances a text is about: the one of that number in each group, where it is not 0; the one that
// was going on at an instant, or began last before it; all, when nothing is chosen.
type Chosen = runreport.Chosen

// Explanation is why the groups of a run rebalanced: the Chains of its report, and what other runs tell of them.
type Explanation = runner.Explanation

// Explain writes an explanation for people, at 80 columns.
func Explain(w io.Writer, e Explanation, chosen Chosen, o TextOptions) error {
	var whyNot answer.Comparison
	if e.WhyNot != nil {
		whyNot = verdict.Diff(e.WhyNot)
	}
	a := verdict.Of(&e.Report)
	for _, g := range a.Groups { // nothing was simulated, so only the first fix is sure enough
		f := &g.Findings[0]
		f.Fixes = f.Fixes[:min(1, len(f.Fixes))]
	}
	return runreport.Explain(w, e, a, whyNot, chosen, o)
}

// HTML writes the report as one self-contained page: the verdict and the picture, then the details. The Report needs its
// course, which check.Course adds.
func HTML(w io.Writer, r Report) error { return runreport.HTML(w, r, verdict.Of(&r)) }

// AnalysisHTML writes what logs say as one page that needs nothing else: for each group a timeline, with the lines of
// the logs behind each rebalance, and below it what AnalysisText says.
func AnalysisHTML(w io.Writer, a Analysis) error { return analysisreport.AnalysisHTML(w, diagnosed(a)) }

// SweepHTML writes a sweep as one page that needs nothing else: for each metric its plot, as SweepPlots draws it, and the
// table of SweepText with all columns.
func SweepHTML(w io.Writer, s Sweep) error { return tunereport.SweepHTML(w, s) }

// TuneHTML writes what a search for settings found as one page that needs nothing else: what is recommended first, then
// the facts of TuneText.
func TuneHTML(w io.Writer, t Tune) error { return tunereport.TuneHTML(w, t) }

// RunSchema is the id of the form that JSON writes; Schema("run") describes it.
const RunSchema = runreport.RunSchema

// JSON writes the report for programs, in the form of RunSchema, followed by a line break.
func JSON(w io.Writer, r Report) error { return runreport.JSON(w, r, verdict.Of(&r)) }

// CheckJUnit writes what a check came to as JUnit XML, in the form that Jenkins reads (its schema is in testdata): a file
// is a suite, an expectation a case. A scenario that did not run to its end is a suite with an error. There are no
// times: those of a run are virtual, and its own would differ each time.
func CheckJUnit(w io.Writer, c Checked) error { return checkreport.CheckJUnit(w, c) }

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

// LogLine is one line of a broker's log, bare of its time and prefix.
type LogLine = brokerlog.LogLine

// LogLines returns what a Kafka 4 broker logs for an event; nothing for events of which it logs nothing,
// or only at DEBUG.
//
// The texts are those of Apache Kafka 4.4.0, its slips included (a missing blank, two full stops). Kafka:
// GroupMetadataManager, ClassicGroup.
func LogLines(e trace.Event) []LogLine { return brokerlog.LogLines(e) }

// MermaidStates writes the states of all groups as a Gantt chart in Mermaid's language, in which time begins at Epoch. Of
// more stays than a chart can hold the longest are shown, and the title says so.
func MermaidStates(w io.Writer, r Report) error { return timelinereport.MermaidStates(w, r) }

// MermaidRebalance writes rebalance number n of a group, from 1, as a sequence diagram in Mermaid's language: what
// members and coordinator sent, and what happened to them, up to the assignments. From a longer one the middle is cut
// out, and a note says what that was. The report must have the group and the rebalance.
func MermaidRebalance(w io.Writer, r Report, group string, n int) error {
	return timelinereport.MermaidRebalance(w, r, group, n)
}

// OpenMetrics writes the run as what monitoring would have stored of it, with time stamps from Epoch on: what brokers
// and Java consumers show under their own names, what only a simulator knows under "simulate_". A number has a sample
// when it changes, and at least every four minutes as long as there is something that has it.
//
// What is Kafka's is spelled as in KIP-1301; what a broker computes once a minute is up to date here, and all brokers
// are added up.
func OpenMetrics(w io.Writer, r Report) error { return timelinereport.OpenMetrics(w, r) }

// Perfetto writes the run in the Trace Event Format, which Perfetto and chrome://tracing show: a process a group, with a
// thread for its state and one for each of its members; arrows from a JoinGroup to the end of the join phase, and from
// Stable to each assignment; counters. Events are written one a line, as they are made.
func Perfetto(w io.Writer, r Report) error { return timelinereport.Perfetto(w, r) }

// Plot is a picture of a run, or of one metric of a sweep.
type Plot = plotfmt.Plot

// Presets writes each preset with what it is, what it stands for, and who says so, under the keys that take it.
func Presets(w io.Writer, presets []scenario.Preset) error { return lintreport.Presets(w, presets) }

// PresetsMarkdown writes the documentation of all presets.
func PresetsMarkdown(w io.Writer, presets []scenario.Preset) error {
	return lintreport.PresetsMarkdown(w, presets)
}

// Report is everything that is known of one run.
type Report = runner.Report

// Scenario is what a report says about its input.
type Scenario = runner.Scenario

// Outcome says how the run ended.
type Outcome = runner.Outcome

// The outcomes.
const (
	Finished    = runner.Finished
	Interrupted = runner.Interrupted
	EventLimit  = runner.EventLimit
)

// Expectation is one comparison of the scenario and how it came out.
type Expectation = runner.Expectation

// Race is an expectation whose outcome hangs on the order of equal instants.
type Race = runner.Race

// Replicated is about the runs that a scenario stands for, the first included.
type Replicated = runner.Replicated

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
func ReproductionText(w io.Writer, r Reproduction) error { return reproreport.ReproductionText(w, r) }

// ReproductionVerbose is ReproductionText with every setting, difference and fix.
func ReproductionVerbose(w io.Writer, r Reproduction) error { return reproreport.Text(w, r, true) }

// ReproductionHTML writes one self-contained page that stacks the logged incident and a run of its scenario on one time
// axis. The run needs its lanes, which check.Course adds. Location is as in Analysis.
func ReproductionHTML(w io.Writer, r *reproduce.Result, run Report, location *time.Location) error {
	return reproreport.HTML(w, r, run, location)
}

// ReproductionMarkdown writes the verdict, the cause and the table of fixes as Markdown, for a ticket.
func ReproductionMarkdown(w io.Writer, r Reproduction) error { return reproreport.Markdown(w, r) }

// ReproductionSchema is the id of the form that ReproductionJSON writes; Schema("reproduction") describes it.
const ReproductionSchema = reproreport.ReproductionSchema

// ReproductionJSON writes it for programs, in the form of ReproductionSchema, followed by a line break.
func ReproductionJSON(w io.Writer, r Reproduction) error { return reproreport.ReproductionJSON(w, r) }

// RunPlots draws the picture of the groups, how long rebalances took, the partitions without a consumer and, where there
// is load, the lag, each over time. Of many groups the first ones are drawn, and titles say so.
func RunPlots(r Report) []Plot { return timelinereport.RunPlots(r) }

// Runs is what is known of several replications of one scenario.
type Runs = runner.Runs

// Run is one of several replications.
type Run = runner.Replication

// GroupSpread is what the metrics of one group came to.
type GroupSpread = runner.GroupSpread

// Spread says how one metric of a group is spread over the runs. Where no run has a value, Runs is 0 and the values mean
// nothing.
type Spread = runner.Spread

// RunsText writes several replications for people, at 80 columns.
func RunsText(w io.Writer, r Runs, o TextOptions) error {
	var worst answer.Run
	if r.Worst != nil {
		worst = verdict.Of(r.Worst)
	}
	return runreport.RunsText(w, r, worst, o)
}

// RunsSchema is the id of the form that RunsJSON writes; Schema("runs") describes it.
const RunsSchema = runreport.RunsSchema

// RunsJSON writes several replications for programs, in the form of RunsSchema, followed by a line break.
func RunsJSON(w io.Writer, r Runs) error { return runreport.RunsJSON(w, r) }

// LintSARIF writes the findings as SARIF 2.1.0, those that comments take back as suppressed, and the mistakes of files
// that could not be read as notifications.
func LintSARIF(w io.Writer, files []Linted) error { return lintreport.LintSARIF(w, files) }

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

// TextOptions says how Text writes.
type TextOptions = textfmt.TextOptions

// Text writes the report for people, at 80 columns.
func Text(w io.Writer, r Report, o TextOptions) error { return runreport.Text(w, r, verdict.Of(&r), o) }

// TimelineText writes for each group the eventful part as bars, and then each change of its state with what its members do.
func TimelineText(w io.Writer, r Report) error {
	return timelinereport.TimelineText(w, r, verdict.Of(&r))
}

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
func TuneJSON(w io.Writer, t Tune) error { return tunereport.TuneJSON(w, t) }

// TunePlot draws the trade-off curve of a search: which of its settings nothing beats, and where the recommended ones
// are among them. ok is false when the curve has no two points.
func TunePlot(t Tune) (p Plot, ok bool) { return tunereport.TunePlot(t) }

// TuneText writes what a search for settings found for people, at 80 columns.
func TuneText(w io.Writer, t Tune, o TextOptions) error { return tunereport.TuneText(w, t, o) }

// Update is what changed in a scenario file.
type Update = checkreport.Update

// Updates writes for people which lines of which files changed, as a diff without context.
func Updates(w io.Writer, list []Update) error { return checkreport.Updates(w, list) }

// diagnosed adds the findings to an analysis.
func diagnosed(a Analysis) analysisreport.Analysis {
	return analysisreport.With(analysisreport.Analysis(a), diagnosis.Report)
}
