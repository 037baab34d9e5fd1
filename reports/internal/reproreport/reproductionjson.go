package reproreport

import (
	"io"

	"simulate/reports/internal/jsonfmt"
	"simulate/reproduce"
)

// ReproductionSchema is the id of the form that ReproductionJSON writes; Schema("reproduction") describes it.
const ReproductionSchema = "simulate.reproduction/1"

// ReproductionJSON writes it for programs, in the form of ReproductionSchema, followed by a line break.
func ReproductionJSON(w io.Writer, r reproduce.Reproduction) error {
	return jsonfmt.Encode(w, reproductionJSON{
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
		Doubts: jsonfmt.Each(r.Doubts, func(d *string) string { return *d }),
	})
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
