package tunereport

import (
	"io"

	"simulate/internal/answer"
	"simulate/reports/internal/jsonfmt"
	"simulate/tuning"
)

// SweepSchema is the id of the form that SweepJSON writes; Schema("sweep") describes it.
const SweepSchema = "simulate.sweep/1"

// SweepJSON writes a sweep for programs, in the form of SweepSchema, followed by a line break.
func SweepJSON(w io.Writer, s tuning.SweepResult) error { return jsonfmt.Encode(w, newSweepJSON(&s)) }

type sweepJSON struct {
	Schema            string            `json:"schema"`
	Scenario          string            `json:"scenario"`
	Question          *string           `json:"question"`
	Seed              uint64            `json:"seed"`
	Kafka             string            `json:"kafka"`
	PlannedDurationMs jsonfmt.Millis    `json:"planned_duration_ms"`
	Design            string            `json:"design"`
	Params            []string          `json:"params"`
	Metrics           []sweptMetricJSON `json:"metrics"`
	Replications      int               `json:"replications"`
	UntilCI           *rounded          `json:"until_ci"`
	BaseCell          int               `json:"base_cell"`
	PlannedRuns       int               `json:"planned_runs"`
	Runs              int               `json:"runs"`
	Interrupted       bool              `json:"interrupted"`
	Cells             []sweepCellJSON   `json:"cells"`
	Warnings          []string          `json:"warnings"`
	ClientModel       string            `json:"client_model,omitempty"`
	SkipQuiet         bool              `json:"skip_quiet,omitempty"`
}

type sweptMetricJSON struct {
	Metric string `json:"metric"`
	Unit   string `json:"unit"`
}

type sweepCellJSON struct {
	Cell    int            `json:"cell"`
	Values  []string       `json:"values"`
	Runs    int            `json:"runs"`
	Metrics []estimateJSON `json:"metrics"`

	FatalErrors int              `json:"fatal_errors,omitempty"`
	Impact      *sweptImpactJSON `json:"impact,omitempty"`
}

// sweptImpactJSON is a row of the table that leads the text report.
type sweptImpactJSON struct {
	Effect           answer.Effect `json:"effect,omitempty"`
	DowntimeMs       rounded       `json:"downtime_ms"`
	HealthyEvictions rounded       `json:"healthy_evictions"`
	Rebalances       rounded       `json:"rebalances"`
	SkippedRecords   rounded       `json:"skipped_records,omitempty"`
	FallsBehind      bool          `json:"falls_behind,omitempty"`
}

func newSweptImpactJSON(c *tuning.SweepCell, v *answer.Sweep, i int) *sweptImpactJSON {
	if c.Impact == nil {
		return nil
	}
	j := &sweptImpactJSON{
		Effect: v.Effects[i], FallsBehind: v.Behind != nil && v.Behind[i],
		DowntimeMs: rounded(c.Impact[0].Mean), HealthyEvictions: rounded(c.Impact[1].Mean), Rebalances: rounded(c.Impact[2].Mean),
	}
	if v.Skipped != nil {
		j.SkippedRecords = rounded(v.Skipped[i])
	}
	return j
}

type estimateJSON struct {
	Metric     string          `json:"metric"`
	Values     int             `json:"values"`
	Value      *rounded        `json:"value"`
	Low        *rounded        `json:"low"`
	High       *rounded        `json:"high"`
	Mean       *rounded        `json:"mean"`
	Min        *rounded        `json:"min"`
	P50        *rounded        `json:"p50"`
	P95        *rounded        `json:"p95"`
	Max        *rounded        `json:"max"`
	Difference *differenceJSON `json:"difference"`
}

type differenceJSON struct {
	Pairs int      `json:"pairs"`
	Value rounded  `json:"value"`
	Low   *rounded `json:"low"`
	High  *rounded `json:"high"`
}

func newSweepJSON(s *tuning.SweepResult) sweepJSON {
	j := sweepJSON{
		Schema: SweepSchema, ClientModel: s.ClientModel, SkipQuiet: s.SkipQuiet,
		Warnings: notNull(s.Warnings()), Scenario: s.Scenario, Question: jsonfmt.Given(s.Question), Seed: s.Seed, Kafka: s.Kafka,
		PlannedDurationMs: jsonfmt.Millis(s.Duration), Design: s.Design, Params: s.Params, Replications: s.Replications,
		BaseCell: s.Base + 1, PlannedRuns: s.Planned, Runs: s.Done, Interrupted: s.Cut(),
		Metrics: jsonfmt.Each(s.Metrics, func(m *tuning.SweepMetric) sweptMetricJSON { return sweptMetricJSON{m.Text, jsonfmt.Units[m.Type]} }),
	}
	if s.UntilCI > 0 {
		j.UntilCI = there(s.UntilCI)
	}
	judged := s.Verdict()
	for i := range s.Cells {
		c := &s.Cells[i]
		cell := sweepCellJSON{Cell: i + 1, Values: c.Values, Runs: c.Runs, FatalErrors: c.Fatal.Count, Impact: newSweptImpactJSON(c, &judged, i)}
		for m := range c.Metrics {
			cell.Metrics = append(cell.Metrics, newEstimateJSON(s.Metrics[m].Text, &c.Metrics[m]))
		}
		j.Cells = append(j.Cells, cell)
	}
	return j
}

func newEstimateJSON(metric string, e *tuning.MeanEstimate) estimateJSON {
	j := estimateJSON{Metric: metric, Values: e.Runs}
	if e.Runs > 0 {
		j.Value, j.Mean, j.Min, j.P50, j.P95, j.Max = there(e.Value), there(e.Mean), there(e.Min), there(e.P50), there(e.P95), there(e.Max)
		j.Low, j.High = intervalEnds(e.Interval)
	}
	if d := e.Difference; d != nil {
		low, high := intervalEnds(d.Interval)
		j.Difference = &differenceJSON{d.Pairs, rounded(d.Value), low, high}
	}
	return j
}

func there(x float64) *rounded { return (*rounded)(&x) }

// intervalEnds are null where there is no interval.
func intervalEnds(i *tuning.Interval) (low, high *rounded) {
	if i == nil {
		return nil, nil
	}
	return there(i.Low), there(i.High)
}
