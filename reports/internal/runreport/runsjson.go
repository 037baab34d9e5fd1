package runreport

import (
	"io"

	"simulate/internal/runner"
	"simulate/reports/internal/jsonfmt"
)

// RunsSchema is the id of the form that RunsJSON writes; Schema("runs") describes it.
const RunsSchema = "simulate.runs/1"

// RunsJSON writes several replications for programs, in the form of RunsSchema, followed by a line break.
func RunsJSON(w io.Writer, r runner.Runs) error {
	return jsonfmt.Encode(w, newRunsJSON(&r))
}

type runsJSON struct {
	Schema            string                 `json:"schema"`
	Scenario          string                 `json:"scenario"`
	Description       string                 `json:"description"`
	Seed              uint64                 `json:"seed"`
	ShuffleTies       *uint64                `json:"shuffle_ties"`
	SkipQuiet         bool                   `json:"skip_quiet,omitempty"`
	Kafka             string                 `json:"kafka"`
	Recorded          bool                   `json:"recorded"`
	Differences       []string               `json:"differences"`
	ClientModel       string                 `json:"client_model,omitempty"`
	Planned           int                    `json:"planned"`
	PlannedDurationMs jsonfmt.Millis         `json:"planned_duration_ms"`
	StuckAfterMs      jsonfmt.Millis         `json:"stuck_after_ms"`
	Thresholds        jsonfmt.Object[string] `json:"anomaly_thresholds"`
	Runs              []endedRunJSON         `json:"runs"`
	Groups            []groupSpreadJSON      `json:"groups"`
	Expectations      []ExpectationJSON      `json:"expectations"`
	Warnings          []string               `json:"warnings"`
	NotModelled       []string               `json:"not_modelled"`
}

type endedRunJSON struct {
	Seed       uint64         `json:"seed"`
	Outcome    string         `json:"outcome"`
	DurationMs jsonfmt.Millis `json:"duration_ms"`
	Digest     string         `json:"trace_digest"`
}

type groupSpreadJSON struct {
	Group   string       `json:"group"`
	Metrics []spreadJSON `json:"metrics"`
}

type spreadJSON struct {
	Metric   string  `json:"metric"`
	Argument *string `json:"argument"`
	Unit     string  `json:"unit"`
	Runs     int     `json:"runs"`
	Mean     any     `json:"mean"`
	Min      any     `json:"min"`
	P50      any     `json:"p50"`
	P95      any     `json:"p95"`
	Max      any     `json:"max"`
}

func newRunsJSON(r *runner.Runs) runsJSON {
	s := &r.Scenario
	return runsJSON{
		Schema: RunsSchema, Scenario: s.Name, Description: s.Description, Seed: s.Seed, ShuffleTies: jsonfmt.Numbered(r.ShuffleTies),
		Kafka: s.Kafka, Recorded: s.Kafka == "4", Differences: jsonfmt.Each(s.Differences, jsonfmt.Itself),
		ClientModel: s.ClientModel, SkipQuiet: s.SkipQuiet,
		Planned: r.Planned, PlannedDurationMs: jsonfmt.Millis(s.Duration), StuckAfterMs: jsonfmt.Millis(s.StuckAfter),
		Thresholds: jsonfmt.ThresholdsJSON(r.Thresholds),
		Runs: jsonfmt.Each(r.Runs, func(run *runner.Replication) endedRunJSON {
			return endedRunJSON{run.Seed, run.Outcome.String(), jsonfmt.At(run.At), run.Digest}
		}),
		Groups: jsonfmt.Each(r.Groups, func(g *runner.GroupSpread) groupSpreadJSON {
			return groupSpreadJSON{g.Group, jsonfmt.Each(g.Metrics, newSpreadJSON)}
		}),
		Expectations: jsonfmt.Each(r.Expectations, NewExpectationJSON),
		Warnings:     jsonfmt.Each(r.Warnings, jsonfmt.Itself), NotModelled: jsonfmt.Each(r.NotModelled, jsonfmt.Itself),
	}
}

func newSpreadJSON(s *runner.Spread) spreadJSON {
	j := spreadJSON{Metric: s.Query.Name, Argument: jsonfmt.Given(s.Query.Arg), Unit: jsonfmt.Units[s.Type], Runs: s.Runs}
	if s.Runs > 0 {
		j.Mean, j.Min, j.P50, j.P95, j.Max = valueJSON(s.Mean), valueJSON(s.Min), valueJSON(s.P50), valueJSON(s.P95), valueJSON(s.Max)
	}
	return j
}
