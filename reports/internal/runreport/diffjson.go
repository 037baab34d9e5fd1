package runreport

import (
	"io"
	"time"

	"simulate/diff"
	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/reports/internal/jsonfmt"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// DiffSchema is the id of the form that DiffJSON writes; Schema("diff") describes it.
const DiffSchema = "simulate.diff/1"

// DiffJSON writes what two runs have in common and in what they differ, for programs, in the form of DiffSchema.
func DiffJSON(w io.Writer, r diff.Result, c answer.Comparison) error {
	j := newDiffJSON(&r)
	if j.RestsOn, j.Rollout = c.RestsOn, c.Rollout; !j.Same {
		j.Summary = c.Headline
	}
	return jsonfmt.Encode(w, j)
}

type diffJSON struct {
	Schema  string          `json:"schema"`
	Same    bool            `json:"same"`
	Summary string          `json:"summary,omitempty"`
	Rollout string          `json:"rollout,omitempty"`
	RestsOn string          `json:"rests_on,omitempty"`
	A       sideJSON        `json:"a"`
	B       sideJSON        `json:"b"`
	Parting *partingJSON    `json:"parting"`
	Groups  []groupDiffJSON `json:"groups"`
}

type sideJSON struct {
	Source            string         `json:"source"`
	Changes           []string       `json:"changes"`
	Scenario          string         `json:"scenario"`
	Seed              uint64         `json:"seed"`
	Kafka             string         `json:"kafka"`
	Outcome           string         `json:"outcome"`
	DurationMs        jsonfmt.Millis `json:"duration_ms"`
	PlannedDurationMs jsonfmt.Millis `json:"planned_duration_ms"`
	StuckAfterMs      jsonfmt.Millis `json:"stuck_after_ms"`
	TraceDigest       string         `json:"trace_digest"`
	SkipQuiet         bool           `json:"skip_quiet,omitempty"`
	SkippedMs         jsonfmt.Millis `json:"skipped_ms,omitempty"`
	FatalErrors       int            `json:"fatal_errors,omitempty"`
}

type partingJSON struct {
	EventsAlike int                `json:"events_alike"`
	A           *observedEventJSON `json:"a"`
	B           *observedEventJSON `json:"b"`
	DifferIn    []string           `json:"differ_in"`
}

type observedEventJSON struct {
	AtMs     jsonfmt.Millis `json:"at_ms"`
	Kind     string         `json:"kind"`
	Sentence string         `json:"sentence"`
}

type groupDiffJSON struct {
	Group      string                    `json:"group"`
	In         string                    `json:"in"`
	Numbers    []numberJSON              `json:"numbers"`
	Rebalances []pairJSON[rebalanceJSON] `json:"rebalances"`
	Stuck      []pairJSON[stuckJSON]     `json:"stuck"`
	Evictions  []pairJSON[evictionJSON]  `json:"evictions"`
}

type numberJSON struct {
	Metric     string  `json:"metric"`
	Subject    string  `json:"subject"`
	Argument   *string `json:"argument"`
	Unit       string  `json:"unit"`
	A          any     `json:"a"`
	AProblem   *string `json:"a_problem"`
	B          any     `json:"b"`
	BProblem   *string `json:"b_problem"`
	Difference any     `json:"difference"`
}

type pairJSON[J any] struct {
	A *J `json:"a"`
	B *J `json:"b"`
}

func newDiffJSON(r *diff.Result) diffJSON {
	return diffJSON{
		Schema: DiffSchema, Same: r.Same(), A: newSideJSON(&r.A), B: newSideJSON(&r.B),
		Parting: newPartingJSON(r.Parting), Groups: jsonfmt.Each(r.Groups, newGroupDiffJSON),
	}
}

func newSideJSON(s *diff.Side) sideJSON {
	return sideJSON{
		Source: s.Name, Changes: jsonfmt.Each(s.Changes, func(c *string) string { return *c }),
		Scenario: s.Header.Scenario, Seed: s.Header.Seed, Kafka: s.Header.Kafka, Outcome: outcomeOf(s).String(),
		DurationMs: jsonfmt.At(s.Summary.To), PlannedDurationMs: jsonfmt.Millis(s.Header.Duration),
		StuckAfterMs: jsonfmt.Millis(s.Header.StuckAfter), TraceDigest: s.Digest, FatalErrors: fatalErrors(&s.Summary),
		SkipQuiet: s.Summary.Skipped > 0, SkippedMs: jsonfmt.Millis(s.Summary.Skipped),
	}
}

// outcomeOf reads how a run ended off its last event.
func outcomeOf(s *diff.Side) runner.Outcome {
	switch s.Cut() {
	case "":
		return runner.Finished
	case "event limit":
		return runner.EventLimit
	}
	return runner.Interrupted
}

func newPartingJSON(p *diff.Parting) *partingJSON {
	if p == nil {
		return nil
	}
	return &partingJSON{p.Alike, newObservedEventJSON(p.A), newObservedEventJSON(p.B), p.DifferIn}
}

func newObservedEventJSON(e *trace.Event) *observedEventJSON {
	if e == nil {
		return nil
	}
	return &observedEventJSON{jsonfmt.At(e.At), e.Kind.String(), phrase.EventWords(e)}
}

func newGroupDiffJSON(g *diff.Group) groupDiffJSON {
	in := "both"
	switch {
	case !g.InB:
		in = "a"
	case !g.InA:
		in = "b"
	}
	stuck := func(s *metrics.Stuck) stuckJSON { return newStuckJSON(g.Name, s) }
	return groupDiffJSON{
		Group: g.Name, In: in, Numbers: jsonfmt.Each(g.Numbers, newNumberJSON),
		Rebalances: pairsJSON(g.Rebalances, newRebalanceJSON), Stuck: pairsJSON(g.Stuck, stuck),
		Evictions: pairsJSON(g.Evictions, newEvictionJSON),
	}
}

func pairsJSON[T, J any](pairs []diff.Pair[T], f func(*T) J) []pairJSON[J] {
	one := func(of *T) *J {
		if of == nil {
			return nil
		}
		j := f(of)
		return &j
	}
	return jsonfmt.Each(pairs, func(p *diff.Pair[T]) pairJSON[J] { return pairJSON[J]{one(p.A), one(p.B)} })
}

func newNumberJSON(n *diff.Number) numberJSON {
	j := numberJSON{
		Metric: n.Query.Name, Subject: n.Query.Subject, Argument: jsonfmt.Given(n.Query.Arg), Unit: jsonfmt.Units[n.Metric.Type],
		A: measuredJSON(n.A), AProblem: jsonfmt.Given(n.A.Problem), B: measuredJSON(n.B), BProblem: jsonfmt.Given(n.B.Problem),
	}
	if n.HasChange() {
		j.Difference = valueJSON(n.Change)
	}
	return j
}

// measuredJSON is a number or a string; nil when there is no value.
func measuredJSON(m diff.Measured) any {
	if m.Problem != "" {
		return nil
	}
	return valueJSON(m.Value)
}

func valueJSON(v metrics.Value) any {
	switch v.Type {
	case metrics.DurationType, metrics.PartitionSeconds:
		return signedMillis(v.Duration)
	case metrics.ShareType:
		return v.Share
	case metrics.NumberType:
		return v.Number
	case metrics.StateType, metrics.NameType:
		return v.String()
	}
	return v.Count
}

// signedMillis is a time, or a difference of times, in milliseconds.
type signedMillis time.Duration

// MarshalJSON writes it as millis does, after its sign.
func (m signedMillis) MarshalJSON() ([]byte, error) {
	if m >= 0 {
		return jsonfmt.Millis(m).MarshalJSON()
	}
	text, err := jsonfmt.Millis(-m).MarshalJSON()
	return append([]byte{'-'}, text...), err
}
