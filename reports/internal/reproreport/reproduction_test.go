package reproreport

import (
	"bytes"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"simulate/incident"
	"simulate/internal/conclusion"
	"simulate/internal/textfmt"
	"simulate/reports/internal/reporttest"
	"simulate/reproduce"
)

// reproductions has a scenario that repeats its log, and one of a hostile name that does not.
func reproductions() map[string]reproduce.Reproduction {
	kinds := []incident.FaultKind{incident.FaultPause, incident.FaultCrash}
	return map[string]reproduce.Reproduction{
		"reproduction": {
			Group: "orders", From: "2026-03-04 09:15:00.120", To: "2026-03-04 09:18:12.496", Scenario: "incident.toml", Runs: 5, Ended: reproduce.SearchRight,
			Rebalances: reproduce.Repeated{Logged: 4, Simulated: 4, Matched: 4}, Stays: reproduce.Repeated{Logged: 11, Simulated: 11, Matched: 11}, Within: time.Second, Furthest: 36 * time.Millisecond, Members: 3,
			Settings: []reproduce.Inferred{
				{Fleet: "orders", Key: "client", Value: "java", Origin: "derived", Why: "join and leave reasons are Java's"},
				{Fleet: "", Key: "group.initial.rebalance.delay.ms", Value: "3000", Origin: "assumed", Why: "the default"},
			},
			Doubts: []string{"how long the fault lasted"}, Verdict: reproduce.Reproduced,
			Causes:     []reproduce.Cause{{Faults: kinds, Count: 2, Evidence: "app-2 was evicted when its session expired."}},
			Hypotheses: []reproduce.Hypothesis{{Fault: kinds[0], Faults: kinds[:1], Fits: true}, {Fault: kinds[1], Faults: kinds[1:], Fits: true}},
			Current: []reproduce.Outcome{
				{Fault: kinds[0], Effect: reproduce.NoEffect, Downtime: time.Minute, HealthyEvictions: 2}, {Fault: kinds[1], Effect: reproduce.NoEffect, Downtime: time.Minute},
			},
			Fixes: []reproduce.Fix{{Title: "session.timeout.ms=30s", Effect: reproduce.Depends, Outcomes: []reproduce.Outcome{
				{Fault: kinds[0], Effect: reproduce.Helps, Downtime: time.Minute}, {Fault: kinds[1], Effect: reproduce.Harmful, Downtime: 3 * time.Minute},
			}}},
		},
		"reproduction-partly": reproductionOf("orders"),
		"reproduction-none": {
			Group: "orders", From: "2026-03-04 09:15:00.120", To: "2026-03-04 09:15:00.120", ClientView: true, Runs: 44, Ended: reproduce.SearchSettled,
			Rebalances: reproduce.Repeated{Logged: 1}, Within: time.Second, Members: 1, Remaining: []reproduce.Remaining{{Logged: "a rebalance"}},
		},
	}
}

func reproductionOf(group string) reproduce.Reproduction {
	r := reproduce.Reproduction{
		Group: group, From: "2026-03-04 09:15:00.120", To: "2026-03-04 09:18:12.496", ClientView: true, Runs: 300, Ended: reproduce.SearchSpent,
		Rebalances: reproduce.Repeated{Logged: 4, Simulated: 3, Matched: 2}, Stays: reproduce.Repeated{Logged: 11, Simulated: 9, Matched: 7}, Within: time.Second, Furthest: 12 * time.Second, Members: 1,
		Settings: []reproduce.Inferred{{Fleet: group, Key: "session.timeout.ms", Value: "45000", Origin: "given", Why: "by --set"}},
	}
	for i := range 5 {
		at := time.Duration(i) * time.Second
		r.Remaining = append(r.Remaining, []reproduce.Remaining{
			{At: at, Logged: "a rebalance (left)", Simulated: ""}, {At: at, Logged: "", Simulated: "the leader's assignment"}, {At: at, Logged: "a join phase with 3 members after 2s", Simulated: "after 14s"},
		}[i%3])
	}
	return r
}

func writeText(w io.Writer, r reproduce.Reproduction) error {
	return Text(w, r, conclusion.Of(&r), false)
}

func writeMarkdown(w io.Writer, r reproduce.Reproduction) error {
	return Markdown(w, r, conclusion.Of(&r))
}

func TestReproductionText(t *testing.T) {
	for name, r := range reproductions() {
		var b bytes.Buffer
		if err := writeText(&b, r); err != nil {
			t.Fatal(err)
		}
		reporttest.CompareGolden(t, "testdata/"+name+".txt", b.String())
		for line := range strings.Lines(b.String()) {
			if utf8.RuneCountInString(strings.TrimSuffix(line, "\n")) > textfmt.Width {
				t.Errorf("%s: %q is too long", name, line)
			}
		}
	}
}

func TestReproductionJSON(t *testing.T) {
	schema := reporttest.Compile(t, "reproduction")
	for name, r := range reproductions() {
		write := func(w io.Writer) error { return ReproductionJSON(w, r, conclusion.Of(&r)) }
		var b bytes.Buffer
		if err := write(&b); err != nil {
			t.Fatal(err)
		}
		reporttest.CompareGolden(t, "testdata/"+name+".json", b.String())
		reporttest.KeepsSchema(t, schema, name, write)
	}
}

func TestHostileNamesInReproduction(t *testing.T) {
	write := func(w io.Writer, r reproduce.Reproduction) error { return ReproductionJSON(w, r, conclusion.Of(&r)) }
	reporttest.CheckInert(t, "json", reproductionOf, write, reporttest.TextJSONShape)
}

func TestMarkdown(t *testing.T) {
	named := func(name string) reproduce.Reproduction {
		r := reproductions()["reproduction"]
		r.Group, r.Causes[0].Evidence, r.Fixes[0].Title = name, name+" was evicted.", name+" setting"
		return r
	}
	var b bytes.Buffer
	if err := writeMarkdown(&b, named("orders")); err != nil {
		t.Fatal(err)
	}
	reporttest.CompareGolden(t, "testdata/reproduction.md", b.String())
	markup := func(_ *testing.T, text string) string {
		return strings.Join(regexp.MustCompile("[\n|*<>`\\[\\]\x1b]").FindAllString(text, -1), "")
	}
	reporttest.CheckInert(t, "markdown", named, writeMarkdown, markup)
}
