package reports

import (
	"io"

	_ "gonum.org/v1/plot/vg/vgimg"
	_ "gonum.org/v1/plot/vg/vgsvg"

	"simulate/diff"
	"simulate/internal/answer"
	"simulate/internal/brokerlog"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/internal/verdict"
	"simulate/reports/internal/plotfmt"
	"simulate/reports/internal/runreport"
	"simulate/reports/internal/timelinereport"
	"simulate/sim/scenario"
	"simulate/sim/trace"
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

// Epoch is the date that a broker log shows for the start of a run.
var Epoch = *brokerlog.Epoch

func init() { brokerlog.Epoch = &Epoch }

// BrokerLog writes what a Kafka 4 broker, number 1, would have logged of the coordinator, in the layout
// of Kafka's own configuration, "[%d] %p %m (%c)%n". Times are cut to milliseconds, as a broker's are.
// Control characters inside names are escaped, so that a line stays a line and a terminal unharmed. A run
// that ended early says so in a last line, which no broker writes: it begins with "#".
func BrokerLog(w io.Writer, r Report) error { return timelinereport.BrokerLog(w, r) }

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
func DiffJSON(w io.Writer, r diff.Result) error { return runreport.DiffJSON(w, r, verdict.Diff(&r)) }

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

// RunSchema is the id of the form that JSON writes; Schema("run") describes it.
const RunSchema = runreport.RunSchema

// JSON writes the report for programs, in the form of RunSchema, followed by a line break.
func JSON(w io.Writer, r Report) error { return runreport.JSON(w, r, verdict.Of(&r)) }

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

// TextOptions says how Text writes.
type TextOptions = textfmt.TextOptions

// Text writes the report for people, at 80 columns.
func Text(w io.Writer, r Report, o TextOptions) error { return runreport.Text(w, r, verdict.Of(&r), o) }

// TimelineText writes for each group the eventful part as bars, and then each change of its state with what its members do.
func TimelineText(w io.Writer, r Report) error {
	return timelinereport.TimelineText(w, r, verdict.Of(&r))
}
