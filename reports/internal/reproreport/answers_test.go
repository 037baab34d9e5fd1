package reproreport

import (
	"io"
	"strings"
	"testing"

	"simulate/incident"
	"simulate/internal/conclusion"
	"simulate/reports/internal/reporttest"
	"simulate/reproduce"
)

func TestCaveatsAreShown(t *testing.T) {
	schema := reporttest.Compile(t, "reproduction")
	for want, change := range map[string]func(*reproduce.Reproduction){
		"process pause, slow handler or crash": func(r *reproduce.Reproduction) { r.Causes[0].Handler = true },
		"or A (trade-off)":                     func(r *reproduce.Reproduction) { r.Fixes[0].Outcomes[0].Effect = reproduce.TradeOff },
		"No ACL. The scenario does not simulate this fault itself. Fix Add one.": func(r *reproduce.Reproduction) {
			r.Blocker = &reproduce.Blocker{Summary: "rejected a consumer", Cause: "No ACL.", Fix: "Add one."}
		},
		"they assume slow processing. Instead, subscribe by topic name": func(r *reproduce.Reproduction) { r.Causes[0].Detail = incident.DetailTopicChange },
		"A) group session timeout":                                      func(r *reproduce.Reproduction) { r.Fixes[0].Title = "group session timeout 1m30s" },
		"If crash: session.timeout.ms=5m.": func(r *reproduce.Reproduction) {
			r.Settings[0].Origin, r.Hypotheses[1].Assumes = "assumed", []string{"session.timeout.ms=300000"}
		},
	} {
		r := reproductions()["reproduction"]
		change(&r)
		var b strings.Builder
		if err := writeText(&b, r); err != nil || !strings.Contains(strings.Join(strings.Fields(b.String()), " "), want) {
			t.Errorf("want %q (error: %v) in\n%s", want, err, &b)
		}
		reporttest.KeepsSchema(t, schema, want, func(w io.Writer) error { return ReproductionJSON(w, r, conclusion.Of(&r)) })
	}
}
