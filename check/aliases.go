package check

import (
	"context"
	"io"
	"time"

	"simulate/diff"
	"simulate/explain"
	"simulate/internal/runner"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// Ablate runs a scenario without each of its events and sources in turn, all else and all random numbers equal, and says which
// rebalances of each group need it. The result goes by group, as base does, and by event. Runs that ctx cuts short
// are left out, and reported by its error.
func Ablate(ctx context.Context, l Loaded, base []explain.Group) ([][]explain.Ablation, error) {
	return runner.Ablate(ctx, l, base)
}

// Verdict says how checking one scenario ended. A greater one is worse.
type Verdict = runner.Verdict

// The verdicts.
const (
	Passed      = runner.Passed
	Failed      = runner.Failed
	Interrupted = runner.Cancelled
	Wrong       = runner.Wrong
	Broken      = runner.Broken
)

// Of returns the verdict on a finished report.
func Of(r *runner.Report) Verdict { return runner.Of(r) }

// Shows says what a report has of the course of a run.
type Shows = runner.Shows

// What it can have, one or several.
const (
	Lanes   = runner.Lanes
	Stories = runner.Stories
	Clients = runner.Clients
)

// Course gathers the course of a run for reports that show it. It is a trace.Sink.
type Course = runner.Course

// NewCourse returns a Course that has seen nothing.
func NewCourse(l Loaded, s Shows) *Course { return runner.NewCourse(l, s) }

// Describe runs a scenario up to an instant and returns its groups as they are then. It reports false when
// the run ended before, because ctx was cancelled or the run spins. The error is an invariant of the
// simulator that broke.
func Describe(ctx context.Context, l Loaded, at time.Duration) (groups []runner.Description, reached bool, err error) {
	return runner.Describe(ctx, l, at)
}

// Explain is Run that also follows each rebalance back to its first cause. It judges no expectations; the report has
// the events of the run.
func Explain(ctx context.Context, l Loaded) (runner.Explanation, error) {
	return runner.Explain(ctx, l)
}

// ErrSpins is the error of a run that spins.
var ErrSpins = runner.ErrSpins

// Measure runs replication number r of a scenario, from 0, and returns what these metrics come to at its end, in their
// order; nil where one has no value. The error is that of ctx, an invariant of the simulator that broke, or
// ErrSpins.
func Measure(ctx context.Context, l Loaded, r int, queries []metrics.Query) ([]*metrics.Value, error) {
	return runner.Measure(ctx, l, r, queries)
}

// Replicate runs a scenario as often as it says and reports what the metrics come to over all runs that were finished.
// The error is an invariant of the simulator that broke, in the first run in which one did.
func Replicate(ctx context.Context, l Loaded) (runner.Runs, error) { return runner.Replicate(ctx, l) }

// OfRuns returns the verdict on several replications.
func OfRuns(r *runner.Runs) Verdict { return runner.OfRuns(r) }

// Loaded is a scenario that is ready to run.
type Loaded = runner.Loaded

// Run runs a scenario once, judges what it expects of every replication in this one and returns the report. Every event
// of the run goes to the sinks as well. A run that ctx ends, or that spins, is reported as far as it came. The error is an
// invariant of the simulator that broke.
func Run(ctx context.Context, l Loaded, sinks ...trace.Sink) (runner.Report, error) {
	return runner.Run(ctx, l, sinks...)
}

// Side runs a scenario for a comparison with another run. A run that ctx ends, or that spins, is a side as far as
// it came. The error is an invariant of the simulator that broke.
func Side(ctx context.Context, l Loaded) (diff.Side, error) { return runner.Side(ctx, l) }

// Differ returns the verdict on a comparison. It fails when the runs differ.
func Differ(r *diff.Result) Verdict { return runner.Differ(r) }

// Source is a scenario's text and where it came from.
type Source = runner.Source

// Library returns the text of a shipped scenario; ok is false when there is none of that name.
type Library = runner.Library

// ReadAll reads a scenario from r, which messages call "stdin".
func ReadAll(r io.Reader) Source { return runner.ReadAll(r) }

// Open reads a scenario from a file, or from the library when there is no such file.
func Open(name string, library Library) Source { return runner.Open(name, library) }

// Find returns the scenarios that paths name, in their order: files, shipped scenarios, every *.toml below a directory in
// the order of its names, and the files that a pattern such as "ops/**/*.toml" matches. What is named twice is there
// once. What cannot be read, and a pattern that matches nothing, is a Source with an error.
func Find(paths []string, library Library) []Source { return runner.Find(paths, library) }

// ParseThresholds returns the default thresholds of anomalies with some changed, each "KIND.WORD=VALUE" as
// metrics.Threshold writes it. The error says what to write instead.
func ParseThresholds(changes []string) (metrics.Thresholds, error) {
	return runner.ParseThresholds(changes)
}

// TraceHeader is what the trace of a scenario begins with. It holds what metrics need beside the events.
func TraceHeader(s *scenario.Scenario) trace.Header { return runner.TraceHeader(s) }

// RunAll is Run of the first of the replications for which a scenario stands; its expectations are judged in all of
// them.
func RunAll(ctx context.Context, l Loaded, sinks ...trace.Sink) (runner.Report, error) {
	return runner.RunAll(ctx, l, sinks...)
}
