package tunereport

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"simulate/internal/recommendation"
	"simulate/internal/safety"
	"simulate/internal/textfmt"
	"simulate/reports/internal/reporttest"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// handMadeSearches have what a search can find: a goal that is met, one that is not, and an interrupt before and behind
// the first runs; refused settings, values that are missing, and names that mean something elsewhere.
func handMadeSearches() map[string]tuning.Tune {
	met := tuning.Tune{
		Scenario: "payments", Question: "Which session time-out?", Seed: 7, Kafka: "4", Duration: 4 * time.Hour, Days: 1.0 / 6,
		Objective: tuning.TuneMetric{Text: "stopped(payments)", Type: metrics.DurationType, Adds: true},
		Limits: []tuning.TuneMetric{
			{Text: "max(detection(payments)) < 30s", Type: metrics.DurationType, Adds: false}, {Text: "mean(false_evictions(payments)) <= 0.5", Type: metrics.CountType, Adds: true},
			{Text: "fraction(state(payments) == Stable) >= 99%", Type: metrics.ShareType, Adds: false},
		},
		Params: []tuning.TuneParam{
			{Key: "session.timeout.ms", Values: []string{"6s", "12s", "45s"}, Present: "45s", Default: "45s"}, {Key: "heartbeat.interval.ms", Values: []string{"1s", "3s"}, Present: "2s", Default: "3s"},
			{Key: "fleet.payments.static", Values: []string{"false", "true"}, Present: "false", Default: "false"}, {Key: "fleet.payments.client", Values: []string{"java"}, Present: "java", Default: "java"},
		},
		Settings: 12, Refused: 2, RefusedBecause: "heartbeat.interval.ms is 6s; the Java client requires less than session.timeout.ms (6s)",
		Replications: 30, Budget: 300, Runs: 288, Exhaustive: 360, Met: true, AsGood: 3,
	}
	met.Best = tuned(30, 2500, nil, []float64{14900, 0.2, 1}, "12s", "3s", "true", "java")
	met.Present = tuned(20, 31000, &tuning.Difference{Pairs: 20, Value: 28500, Interval: &tuning.Interval{Low: 20000, High: 37000}}, []float64{44800, 0, 1}, "45s", "2s", "false", "java")
	met.Present.Limits[0].Holds = false
	met.Defaults = tuned(20, 30500, &tuning.Difference{Pairs: 20, Value: 28000, Interval: &tuning.Interval{Low: 20000, High: 36000}}, []float64{44900, 0, 1}, "45s", "3s", "false", "java")
	met.Defaults.Limits[0].Holds = false
	met.Nearest = tuned(30, 2600, &tuning.Difference{Pairs: 30, Value: 100, Interval: &tuning.Interval{Low: -300, High: 500}}, []float64{14900, 0.3, 1}, "12s", "3s", "false", "java")
	met.Back = []tuning.TuneStep{{Param: 0, Value: "45s", Cell: met.Present, Why: ""}, {Param: 1, Value: "2s", Cell: tuned(20, 2500, &tuning.Difference{Pairs: 20, Value: 0, Interval: &tuning.Interval{Low: 0, High: 0}}, []float64{14900, 0.2, 1}, "12s", "2s", "true", "java"), Why: ""}}
	met.Beside = []tuning.TuneStep{
		{Param: 0, Value: "6s", Cell: tuned(20, 1500, &tuning.Difference{Pairs: 20, Value: -1000, Interval: &tuning.Interval{Low: -1500, High: -500}}, []float64{8900, 4, 0.9}, "6s", "3s", "true", "java"), Why: ""},
		{Param: 1, Value: "12s", Cell: nil, Why: "heartbeat.interval.ms is 12s; the Java client requires less than session.timeout.ms (12s)"},
		{Param: 2, Value: "false", Cell: nil, Why: ""},
		{Param: 3, Value: "java", Cell: tuned(2, 2600, nil, []float64{14900, 0.3, 1}, "12s", "3s", "false", "java"), Why: ""},
	}
	met.Beside[0].Cell.Limits[1].Holds, met.Beside[0].Cell.Limits[2].Holds = false, false
	met.Curve = []tuning.TunePoint{
		{Cell: *met.Beside[0].Cell, Best: false, Front: true, Detection: 8100.4, FalseEvictions: 24, Share: 1}, {Cell: *met.Beside[3].Cell, Best: false, Front: false, Detection: 13300, FalseEvictions: 25, Share: 1},
		{Cell: *met.Best, Best: true, Front: true, Detection: 13400, FalseEvictions: 0.5, Share: 0.02}, {Cell: *met.Present, Best: false, Front: true, Detection: 41000, FalseEvictions: 0, Share: 0},
	}
	met.Outcome, met.Jitter, met.ValidationSeed, met.ValidationRuns = tuning.Recommended, 6*time.Second, 10007, 30
	met.Changes = tuning.Settings{{Key: "fleet.payments.config.session.timeout.ms", Value: "12s"}}
	met.Config = []tuning.Snippet{{Where: "consumer.properties", Lines: []string{"session.timeout.ms=12000"}}}
	met.Rollout, met.Warnings, met.Rejected = []string{"One rolling restart."}, []string{"A warning."}, []tuning.TuneCell{*met.Beside[0].Cell}
	met.Command = []string{"simulate", "tune", "my file.toml", "--apply"}
	met.Margin = &tuning.Margin{
		Pause: tuning.Tolerance{Limit: 9 * time.Second, Scenario: 5 * time.Second}, Batch: tuning.Tolerance{Limit: time.Minute},
		Stressed: met.Best, StressedPresent: met.Present, Edges: []tuning.Edge{{Key: "heartbeat.interval.ms", Highest: true}},
	}

	missed := tuning.Tune{
		Scenario: "a `b` <c> @d\x1b[31m", Seed: 1, Kafka: "3", Duration: time.Hour, Days: 1.0 / 24,
		Objective: tuning.TuneMetric{Text: "share(orders, Stable)", Type: metrics.ShareType, Adds: false},
		Limits:    []tuning.TuneMetric{{Text: "state(orders) == Stable", Type: metrics.StateType, Adds: false}, {Text: "settled(orders) < 1s", Type: metrics.DurationType, Adds: false}},
		Params:    []tuning.TuneParam{{Key: "fleet.\x1b[31m.config.partition.assignment.strategy", Values: []string{`["range", "roundrobin"]`}, Present: "", Default: ""}},
		Settings:  200, Sampled: true, Replications: 10, Budget: 500, Runs: 410, Exhaustive: 2000, Load: 2.5, Outcome: tuning.Infeasible,
	}
	missed.Best = tuned(4, 0.12, nil, []float64{4, 0}, `["range", "roundrobin"]`)
	missed.Best.Objective.Interval, missed.Best.Limits[0].Holds = nil, false
	missed.Best.Limits[1] = tuning.TuneLimit{}
	missed.Present = tuned(4, 0.12, nil, []float64{4, 0}, "range")
	missed.Present.Objective.Runs = 3

	unused := missed
	unused.Best, unused.Present, unused.Runs, unused.Cut = nil, nil, 0, true
	return map[string]tuning.Tune{"tune-met": met, "tune-missed": missed, "tune-nothing": unused}
}

// tuned is a cell whose limits all hold.
func tuned(runs int, objective float64, d *tuning.Difference, limits []float64, values ...string) *tuning.TuneCell {
	c := &tuning.TuneCell{Values: values, Runs: runs}
	c.Objective = estimated(runs, objective, &tuning.Interval{Low: objective * 0.9, High: objective * 1.1}, objective/2, objective, 2*objective, 2*objective)
	c.Objective.Difference = d
	for _, x := range limits {
		c.Limits = append(c.Limits, tuning.TuneLimit{Value: &x, Interval: &tuning.Interval{Low: x * 0.9, High: x * 1.1}, Holds: true})
	}
	return c
}

func TestVerdictSaysWhetherTheFloorFailedBefore(t *testing.T) {
	fails := safety.Limits{FailsFloor: []string{"a network drop"}}
	for want, current := range map[string]safety.Limits{"the safety floor still fails": fails, "the safety floor then fails": {}} {
		search := handMadeSearches()["tune-met"]
		search.Production = &safety.Assessment{Current: current, Chosen: fails}
		if got := recommendation.Of(&search).Summary; !strings.HasSuffix(got, want) {
			t.Errorf("the verdict is %q, want it to end with %q", got, want)
		}
	}
}

// TestTuneReports compares the reports of searches with what is in testdata: no line of text is wider than a terminal,
// and no name means anything to it.
func TestTuneReports(t *testing.T) {
	forms := map[string]func(io.Writer, tuning.Tune) error{
		"text": func(w io.Writer, s tuning.Tune) error {
			return TuneText(w, s, recommendation.Of(&s), textfmt.TextOptions{})
		}, "json": writeTuneJSON,
	}
	for name, s := range handMadeSearches() {
		for form, write := range forms {
			t.Run(name+"."+form, func(t *testing.T) {
				var got bytes.Buffer
				if err := write(&got, s); err != nil {
					t.Fatal(err)
				}
				reporttest.CompareGolden(t, "testdata/"+name+"."+form, got.String())
				for line := range strings.Lines(got.String()) {
					if n := textfmt.Columns(strings.TrimSuffix(line, "\n")); form == "text" && n > textfmt.Width {
						t.Errorf("%d columns: %s", n, line)
					}
				}
				if strings.Contains(got.String(), "\x1b") {
					t.Error("a terminal would obey what a name says")
				}
			})
		}
	}
}

// TestTunePlot holds that a search has a picture of its trade-off where it has one, the same bytes each time, and nothing
// in it that a name put there.
func TestTunePlot(t *testing.T) {
	for name, s := range handMadeSearches() {
		p, ok := TunePlot(s)
		if ok != (len(s.Curve) > 1) {
			t.Errorf("%s: there is a plot: %v", name, ok)
		}
		if !ok {
			continue
		}
		again, _ := TunePlot(s)
		var picture, same, svg bytes.Buffer
		for _, err := range []error{p.Write(&picture, "png"), again.Write(&same, "png"), p.Write(&svg, "svg")} {
			if err != nil {
				t.Fatal(err)
			}
		}
		if !bytes.Equal(picture.Bytes(), same.Bytes()) {
			t.Errorf("%s: two pictures of one search differ", name)
		}
		reporttest.CompareGolden(t, "testdata/"+name+".trade-off.svg", svg.String())
	}
}

func writeTuneJSON(w io.Writer, t tuning.Tune) error { return TuneJSON(w, t, recommendation.Of(&t)) }

// TestTuneKeepsItsSchema holds that what TuneJSON writes is what the published schema promises, and not a key more.
func TestTuneKeepsItsSchema(t *testing.T) {
	schema := reporttest.Compile(t, "tune")
	for name, s := range handMadeSearches() {
		reporttest.KeepsSchema(t, schema, name, func(w io.Writer) error { return writeTuneJSON(w, s) })
	}
}

func TestNegligibleChangeHasNoSign(t *testing.T) {
	for ms, want := range map[float64]string{5: "~ 0", -5: "~ 0", 6000: "+0.1"} {
		if got := change(metrics.PartitionSeconds, &tuning.Difference{Value: ms, Interval: &tuning.Interval{Low: ms - 1, High: ms + 1}}); got != want {
			t.Errorf("%v ms: got %q, want %q", ms, got, want)
		}
	}
}

func TestCollapsedCurveIsNotShown(t *testing.T) {
	for detection, want := range map[float64]bool{12000: false, 12010: false, 20000: true} {
		if got := curveSpreads(&tuning.Tune{Curve: []tuning.TunePoint{{Detection: 12000}, {Detection: detection}}}); got != want {
			t.Errorf("12000 and %v ms: shown is %t", detection, got)
		}
	}
}
