package tunereport

import (
	"io"

	"simulate/internal/answer"
	"simulate/reports/internal/jsonfmt"
	"simulate/sim/scenario"
	"simulate/tuning"
)

// TuneSchema is the id of the form that TuneJSON writes; Schema("tune") describes it.
const TuneSchema = "simulate.tune/1"

// TuneJSON writes what a search for settings found for programs, in the form of TuneSchema, followed by a line break.
func TuneJSON(w io.Writer, t tuning.Tune, headline answer.Finding) error {
	j := newTuneJSON(&t)
	j.Answer = headlineJSON{headline.Level.String(), headline.Title, headline.Summary}
	if headline.Gain != "" {
		j.Answer.Summary += ". " + headline.Gain
	}
	return jsonfmt.Encode(w, j)
}

type headlineJSON struct {
	Level   string `json:"level"`
	Title   string `json:"title"`
	Summary string `json:"summary"`
}

type tuneJSON struct {
	Schema            string          `json:"schema"`
	Scenario          string          `json:"scenario"`
	Question          *string         `json:"question"`
	Seed              uint64          `json:"seed"`
	Kafka             string          `json:"kafka"`
	PlannedDurationMs jsonfmt.Millis  `json:"planned_duration_ms"`
	Objective         sweptMetricJSON `json:"objective"`
	Limits            []tuneLimitOf   `json:"limits"`
	Params            []tuneParamJSON `json:"params"`
	Settings          int             `json:"settings"`
	Sampled           bool            `json:"sampled"`
	Refused           int             `json:"refused"`
	RefusedBecause    *string         `json:"refused_because"`
	Replications      int             `json:"replications"`
	Budget            int             `json:"budget"`
	Runs              int             `json:"runs"`
	ExhaustiveRuns    int             `json:"exhaustive_runs"`
	Interrupted       bool            `json:"interrupted"`
	Met               bool            `json:"met"`
	Best              *tuneCellJSON   `json:"best"`
	Present           *tuneCellJSON   `json:"present"`
	Defaults          *tuneCellJSON   `json:"defaults"`
	Nearest           *tuneCellJSON   `json:"nearest_to_defaults"`
	AsGood            int             `json:"as_good"`
	Back              []tuneStepJSON  `json:"back"`
	Beside            []tuneStepJSON  `json:"beside"`
	Curve             []tunePointJSON `json:"curve"`

	Answer         headlineJSON     `json:"answer"`
	Outcome        tuning.Outcome   `json:"outcome"`
	Reason         *string          `json:"reason"`
	JitterMs       jsonfmt.Millis   `json:"jitter_ms"`
	SkipQuiet      bool             `json:"skip_quiet,omitempty"`
	ValidationSeed uint64           `json:"validation_seed"`
	ValidationRuns int              `json:"validation_runs"`
	Rejected       []*tuneCellJSON  `json:"rejected"`
	Changes        []string         `json:"changes"`
	Config         []tuning.Snippet `json:"config"`
	Rollout        []string         `json:"rollout"`
	Margin         *marginJSON      `json:"margin"`
	Load           rounded          `json:"load"`
	Warnings       []string         `json:"warnings"`
	ClientModel    string           `json:"client_model,omitempty"`
	Undecided      []string         `json:"undecided"`
	Untested       []string         `json:"untested"`
	Protocols      *protocolsJSON   `json:"protocols,omitempty"`
	Production     *productionJSON  `json:"production,omitempty"`
}

type marginJSON struct {
	Pause           toleranceJSON `json:"pause"`
	Batch           toleranceJSON `json:"batch"`
	Stall           toleranceJSON `json:"stall,omitzero"`
	Restart         toleranceJSON `json:"restart"`
	Stressed        *tuneCellJSON `json:"longer_faults"`
	StressedPresent *tuneCellJSON `json:"longer_faults_present"`
	Edges           []tuning.Edge `json:"edges"`
}

type toleranceJSON struct {
	LimitMs    jsonfmt.Millis `json:"tolerated_ms"`
	ScenarioMs jsonfmt.Millis `json:"scenario_ms"`
}

func newMarginJSON(t *tuning.Tune) *marginJSON {
	m := t.Margin
	if m == nil {
		return nil
	}
	of := func(x tuning.Tolerance) toleranceJSON {
		return toleranceJSON{jsonfmt.Millis(x.Limit), jsonfmt.Millis(x.Scenario)}
	}
	return &marginJSON{of(m.Pause), of(m.Batch), of(m.Stall), of(m.Restart), newTuneCellJSON(t, m.Stressed), newTuneCellJSON(t, m.StressedPresent), notNull(m.Edges)}
}

func notNull[T any](list []T) []T { return append([]T{}, list...) }

type tuneLimitOf struct {
	Expectation string `json:"expectation"`
	Unit        string `json:"unit"`
}

type tuneParamJSON struct {
	Key     string   `json:"key"`
	Values  []string `json:"values"`
	Present string   `json:"present"`
	Default string   `json:"default"`
}

type tuneCellJSON struct {
	Values    []string        `json:"values"`
	Runs      int             `json:"runs"`
	Objective estimateJSON    `json:"objective"`
	PerDay    *rounded        `json:"objective_per_day"`
	Limits    []tuneLimitJSON `json:"limits"`

	Downtime         estimateJSON `json:"downtime"`
	HealthyEvictions estimateJSON `json:"healthy_evictions"`
	Rebalances       estimateJSON `json:"rebalances"`
	Rejected         *string      `json:"rejected_because"`
}

type tuneLimitJSON struct {
	Value *rounded `json:"value"`
	Low   *rounded `json:"low"`
	High  *rounded `json:"high"`
	Holds bool     `json:"holds"`
}

type tuneStepJSON struct {
	Key            string        `json:"key"`
	Value          string        `json:"value"`
	RefusedBecause *string       `json:"refused_because"`
	Cell           *tuneCellJSON `json:"cell"`
}

type tunePointJSON struct {
	Cell           tuneCellJSON `json:"cell"`
	Best           bool         `json:"best"`
	Front          bool         `json:"front"`
	DetectionMs    rounded      `json:"detection_ms"`
	FalseEvictions rounded      `json:"false_evictions_per_day"`
}

func newTuneJSON(t *tuning.Tune) tuneJSON {
	steps := func(s *tuning.TuneStep) tuneStepJSON {
		return tuneStepJSON{t.Params[s.Param].Key, s.Value, jsonfmt.Given(s.Why), newTuneCellJSON(t, s.Cell)}
	}
	return tuneJSON{
		Schema: TuneSchema, Scenario: t.Scenario, Question: jsonfmt.Given(t.Question), Seed: t.Seed, Kafka: t.Kafka,
		PlannedDurationMs: jsonfmt.Millis(t.Duration), Objective: sweptMetricJSON{t.Objective.Text, jsonfmt.Units[t.Objective.Type]},
		Limits:   jsonfmt.Each(t.Limits, func(m *tuning.TuneMetric) tuneLimitOf { return tuneLimitOf{m.Text, jsonfmt.Units[m.Type]} }),
		Params:   jsonfmt.Each(t.Params, func(p *tuning.TuneParam) tuneParamJSON { return tuneParamJSON{p.Key, p.Values, p.Present, p.Default} }),
		Settings: t.Settings, Sampled: t.Sampled, Refused: t.Refused, RefusedBecause: jsonfmt.Given(t.RefusedBecause),
		Replications: t.Replications, Budget: t.Budget, Runs: t.Runs, ExhaustiveRuns: t.Exhaustive, Interrupted: t.Cut, Met: t.Met,
		Best: newTuneCellJSON(t, t.Best), Present: newTuneCellJSON(t, t.Present), Defaults: newTuneCellJSON(t, t.Defaults), Nearest: newTuneCellJSON(t, t.Nearest),
		AsGood: t.AsGood, Back: jsonfmt.Each(t.Back, steps), Beside: jsonfmt.Each(t.Beside, steps),
		Curve: jsonfmt.Each(t.Curve, func(p *tuning.TunePoint) tunePointJSON {
			return tunePointJSON{*newTuneCellJSON(t, &p.Cell), p.Best, p.Front, rounded(p.Detection), rounded(p.FalseEvictions)}
		}),
		Outcome: outcome(t), Reason: jsonfmt.Given(t.Reason), JitterMs: jsonfmt.Millis(t.Jitter), SkipQuiet: t.SkipQuiet,
		ValidationSeed: t.ValidationSeed, ValidationRuns: t.ValidationRuns,
		Rejected: jsonfmt.Each(t.Rejected, func(c *tuning.TuneCell) *tuneCellJSON { return newTuneCellJSON(t, c) }),
		Changes:  jsonfmt.Each(t.Changes, func(c *scenario.Change) string { return c.Key + "=" + c.Value }),
		Config:   notNull(t.Config), Rollout: notNull(t.Rollout), Margin: newMarginJSON(t), Load: rounded(t.Load),
		ClientModel: t.ClientModel, Warnings: notNull(t.Warnings), Undecided: notNull(t.Undecided), Untested: notNull(t.Untested),
		Protocols: newProtocolsJSON(t.Protocols), Production: newProductionJSON(t.Production),
	}
}

// newTuneCellJSON is nil where there is no cell.
func newTuneCellJSON(t *tuning.Tune, c *tuning.TuneCell) *tuneCellJSON {
	if c == nil {
		return nil
	}
	j := &tuneCellJSON{Values: c.Values, Runs: c.Runs, Objective: newEstimateJSON(t.Objective.Text, &c.Objective)}
	j.Downtime, j.Rebalances = newEstimateJSON("downtime", &c.Downtime), newEstimateJSON("rebalances", &c.Rebalances)
	j.HealthyEvictions, j.Rejected = newEstimateJSON("healthy_evictions", &c.HealthyEvictions), jsonfmt.Given(c.Rejected)
	if t.Objective.Adds && c.Objective.Runs > 0 {
		j.PerDay = there(c.Objective.Value / t.Days)
	}
	j.Limits = jsonfmt.Each(c.Limits, func(l *tuning.TuneLimit) tuneLimitJSON {
		low, high := intervalEnds(l.Interval)
		return tuneLimitJSON{(*rounded)(l.Value), low, high, l.Holds}
	})
	return j
}
