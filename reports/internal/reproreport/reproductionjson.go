package reproreport

import (
	"io"
	"slices"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/reports/internal/jsonfmt"
	"simulate/reproduce"
)

// ReproductionSchema is the id of the form that ReproductionJSON writes; Schema("reproduction") describes it.
const ReproductionSchema = "simulate.reproduction/1"

// ReproductionJSON writes it for programs, in the form of ReproductionSchema, followed by a line break.
func ReproductionJSON(w io.Writer, r reproduce.Reproduction, a answer.Incident) error {
	return jsonfmt.Encode(w, reproductionJSON{
		Answer: newAnswerJSON(&r, &a),
		Schema: ReproductionSchema, Group: r.Group, From: r.From, To: r.To, View: viewOf(r.ClientView), Scenario: jsonfmt.Given(r.Scenario),
		Runs: r.Runs, Ended: r.Ended, Interrupted: r.Ended == reproduce.SearchInterrupted, Complete: r.Complete(),
		Rebalances: repeatedJSON(r.Rebalances), Stays: repeatedJSON(r.Stays),
		WithinMs: jsonfmt.Millis(r.Within), FurthestMs: jsonfmt.Millis(r.Furthest), Members: r.Members,
		Settings: jsonfmt.Each(r.Settings, func(s *reproduce.Inferred) inferredJSON {
			return inferredJSON{jsonfmt.Given(s.Fleet), s.Key, s.Value, s.Origin, s.Why}
		}),
		Differences: jsonfmt.Each(r.Remaining, func(d *reproduce.Remaining) remainingJSON {
			return remainingJSON{jsonfmt.Millis(d.At), jsonfmt.Given(d.Logged), jsonfmt.Given(d.Simulated)}
		}),
		Doubts:  jsonfmt.Each(r.Doubts, func(d *string) string { return *d }),
		Verdict: verdict(&r), Assumed: jsonfmt.Given(string(r.Assumed)),
		Causes: jsonfmt.Each(r.Causes, func(c *reproduce.Cause) causeJSON {
			return causeJSON{c.Faults, c.Count, c.Evidence, c.Handler, c.Untested}
		}),
		Hypotheses: jsonfmt.Each(r.Hypotheses, func(h *reproduce.Hypothesis) hypothesisJSON {
			return hypothesisJSON{h.Fault, h.Faults, h.Fits, h.Fault.Check(), h.Assumes}
		}),
		Blocker: (*blockerJSON)(r.Blocker), Protocol: r.Protocol, Goal: (*goalJSON)(r.Goal),
		Incident: r.Selection.Incident, Incidents: r.Selection.Incidents, Truncated: r.Selection.Truncated, Routine: r.Routine,
		Current: jsonfmt.Each(r.Current, newOutcome),
		Fixes:   newFixesJSON(r.Fixes, a.Rows),
	})
}

type answerJSON struct {
	Headline string   `json:"headline"`
	Repair   *string  `json:"repair"`
	Try      *string  `json:"try"`
	Cautions []string `json:"cautions"`
}

func newAnswerJSON(r *reproduce.Reproduction, a *answer.Incident) answerJSON {
	j := answerJSON{Headline: headline(r, a), Repair: jsonfmt.Given(a.Repair)}
	if a.Try >= 0 {
		j.Try = &r.Fixes[a.Try].ID
	}
	cautions := append(jsonfmt.Each(a.First, func(f *answer.Fix) string { return f.Change + "." }), a.Unless, a.Untested, a.Withheld)
	j.Cautions = slices.DeleteFunc(cautions, func(text string) bool { return text == "" })
	return j
}

func newFixesJSON(fixes []reproduce.Fix, rows []answer.TestedFix) []fixJSON {
	all := []fixJSON{}
	for i, f := range fixes {
		all = append(all, fixJSON{
			ID: f.ID, Title: f.Title, Effect: f.Effect, Label: rows[i].Effect, Outcomes: jsonfmt.Each(f.Outcomes, newOutcome),
			Config: jsonfmt.Each(f.Config, jsonfmt.Itself), Notes: jsonfmt.Each(f.Notes, jsonfmt.Itself), Guess: f.Guess,
		})
	}
	return all
}

func viewOf(clients bool) string {
	if clients {
		return "clients"
	}
	return "brokers"
}

type reproductionJSON struct {
	Schema      string              `json:"schema"`
	Group       string              `json:"group"`
	From        string              `json:"from"`
	To          string              `json:"to"`
	View        string              `json:"view"`
	Scenario    *string             `json:"scenario"`
	Runs        int                 `json:"runs"`
	Ended       reproduce.SearchEnd `json:"ended"`
	Interrupted bool                `json:"interrupted"`
	Complete    bool                `json:"complete"`
	Rebalances  repeatedJSON        `json:"rebalances"`
	Stays       repeatedJSON        `json:"stays"`
	WithinMs    jsonfmt.Millis      `json:"within_ms"`
	FurthestMs  jsonfmt.Millis      `json:"furthest_ms"`
	Members     int                 `json:"members"`
	Settings    []inferredJSON      `json:"settings"`
	Differences []remainingJSON     `json:"differences"`
	Doubts      []string            `json:"doubts"`

	Answer     answerJSON         `json:"answer"`
	Verdict    reproduce.Verdict  `json:"verdict"`
	Assumed    *string            `json:"assumed"`
	Causes     []causeJSON        `json:"causes"`
	Hypotheses []hypothesisJSON   `json:"hypotheses"`
	Current    []outcomeJSON      `json:"current"`
	Fixes      []fixJSON          `json:"fixes"`
	Blocker    *blockerJSON       `json:"blocker,omitempty"`
	Protocol   reproduce.Protocol `json:"protocol,omitempty"`
	Goal       *goalJSON          `json:"goal,omitempty"`
	Incident   int                `json:"incident,omitempty"`
	Incidents  int                `json:"incidents,omitempty"`
	Truncated  bool               `json:"truncated,omitempty"`
	Routine    bool               `json:"routine,omitempty"`
}

type goalJSON struct {
	That    string   `json:"that"`
	Set     []string `json:"set"`
	Written bool     `json:"written"`
}

type blockerJSON struct {
	Summary   string `json:"summary"`
	Cause     string `json:"cause"`
	Fix       string `json:"fix"`
	Simulated bool   `json:"simulated"`
}

type repeatedJSON struct {
	Logged    int `json:"logged"`
	Simulated int `json:"simulated"`
	Matched   int `json:"matched"`
}

type inferredJSON struct {
	Fleet  *string `json:"fleet"`
	Key    string  `json:"key"`
	Value  string  `json:"value"`
	Origin string  `json:"origin"`
	Why    string  `json:"why"`
}

type remainingJSON struct {
	AtMs      jsonfmt.Millis `json:"at_ms"`
	Logged    *string        `json:"logged"`
	Simulated *string        `json:"simulated"`
}

type causeJSON struct {
	Faults   []incident.FaultKind `json:"faults"`
	Count    int                  `json:"count"`
	Evidence string               `json:"evidence"`
	Handler  bool                 `json:"slow_handler,omitempty"`
	Untested []incident.FaultKind `json:"untested,omitempty"`
}

type hypothesisJSON struct {
	Fault   incident.FaultKind   `json:"fault"`
	Faults  []incident.FaultKind `json:"faults"`
	Fits    bool                 `json:"fits"`
	Check   string               `json:"check"`
	Assumes []string             `json:"assumes,omitempty"`
}

type fixJSON struct {
	ID       string           `json:"id,omitempty"`
	Title    string           `json:"title"`
	Effect   reproduce.Effect `json:"effect"`
	Label    string           `json:"label"`
	Outcomes []outcomeJSON    `json:"outcomes"`
	Config   []string         `json:"config"`
	Notes    []string         `json:"notes"`
	Guess    string           `json:"guess,omitempty"`
}

type outcomeJSON struct {
	Fault            *string          `json:"fault"`
	Effect           reproduce.Effect `json:"effect"`
	DowntimeMs       jsonfmt.Millis   `json:"downtime_ms"`
	HealthyEvictions float64          `json:"healthy_evictions"`
	Rebalances       float64          `json:"rebalances"`
	Set              []string         `json:"set"`
}

func newOutcome(o *reproduce.Outcome) outcomeJSON {
	return outcomeJSON{jsonfmt.Given(string(o.Fault)), o.Effect, jsonfmt.Millis(o.Downtime), o.HealthyEvictions, o.Rebalances, jsonfmt.Each(o.Set, jsonfmt.Itself)}
}
