package tuning

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"simulate/internal/runner"
	"simulate/internal/testenv"
)

const (
	cases      = "testdata/cases/"
	noEviction = `tune.subject-to=["max(false_evictions(w)) == 0"]`
)

func changed(r *Tune, key string) string {
	for _, c := range r.Changes {
		if strings.HasSuffix(c.Key, key) {
			return c.Value
		}
	}
	return ""
}

func TestOutcomes(t *testing.T) {
	for _, c := range []struct {
		name    string
		flags   []string
		outcome Outcome
		session string // the recommended value
		says    string
	}{
		{"no goal", nil, Recommended, "25s", "request.timeout.ms=20000"},
		{"already tuned", []string{"fleet.w.config.session.timeout.ms=20s", "fleet.w.config.heartbeat.interval.ms=1s"}, KeepCurrent, "", ""},
		{"evicts today", []string{"fleet.w.config.session.timeout.ms=10s"}, Recommended, "25s", ""},
		{"no pause", []string{"event.1.do=stall"}, KeepCurrent, "", "cannot decide session.timeout.ms: it has no pause"},
		{"no crash", []string{"event.2.do=commit"}, KeepCurrent, "", "cannot decide session.timeout.ms: it has no consumer crash"},
		{"no gain", []string{`tune.params=["max.poll.interval.ms=1m,2m"]`}, KeepCurrent, "", ""},
		{"no margin", []string{noEviction, "tune.budget=600", `tune.params=["session.timeout.ms=10s..20s/11"]`}, Recommended, "16s", "No margin"},
		{"slow static restart", []string{
			"fleet.w.static=true", "event.2.do=restart", "event.2.down=70s", "tune.minimise=rebalances(w)",
		}, Recommended, "2m", ""},
		{"kafkajs needs both timeouts", []string{
			"fleet.w.client=kafkajs", "event.1.do=stall", "event.1.for=50s", "duration=4m",
		}, Recommended, "1m30s", "rebalanceTimeout: 90000"},
		{"impossible", []string{`tune.subject-to=["max(detection(w)) < 3s"]`}, Infeasible, "", ""},
		{"small budget", []string{noEviction, "tune.budget=70", `tune.params=["session.timeout.ms=20s,30s"]`}, Inconclusive, "", "budget of 70"},
		{"poll timeouts are harm", []string{
			noEviction, "tune.budget=600", "tune.minimise=unassigned(w)", "event.2.do=restart", "event.2.down=5s", "event.2.graceful=false",
			`tune.params=["max.poll.interval.ms=10s,5m"]`,
		}, KeepCurrent, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := search(t, cases+"small.toml", c.flags...)
			if r.Outcome != c.outcome || changed(&r, "session.timeout.ms") != c.session {
				t.Fatalf("%s %v, want %s with session timeout %q", r.Outcome, r.Changes, c.outcome, c.session)
			}
			if want := c.outcome == Recommended || c.outcome == KeepCurrent; r.Met != want || r.Met && r.ValidationRuns < 30 || r.Runs > r.Budget {
				t.Errorf("met is %v after %d of %d runs, %d of them fresh", r.Met, r.Runs, r.Budget, r.ValidationRuns)
			}
			if said := fmt.Sprint(r.Config, r.Warnings, r.Undecided, r.Reason); !strings.Contains(said, c.says) {
				t.Errorf("%s does not say %q", said, c.says)
			}
			if c.session == "25s" && (r.Margin.Pause.Limit < 18*time.Second || r.Margin.Stressed.HealthyEvictions.Max > 0 || r.Present == nil) {
				t.Errorf("no margin or no baseline: %+v", r.Margin)
			}
		})
	}
}

// A recommendation for a moved event has to hold at the original time, without jitter.
func TestMovedEvents(t *testing.T) {
	for event, at := range []time.Duration{30 * time.Second, 90 * time.Second} {
		for by := -3 * time.Second; by <= 3*time.Second; by += time.Duration(testenv.Scale(2000, 500)) * time.Millisecond {
			r := search(t, cases+"small.toml", fmt.Sprintf("event.%d.at=%v", event+1, at+by), noEviction, "tune.replications=6",
				"tune.budget=400", `tune.params=["session.timeout.ms=10s..20s/11"]`)
			original := searchOf(t, cases+"small.toml", "fleet.w.config.session.timeout.ms="+r.Best.Values[0])
			run, _, err := runner.Summarize(t.Context(), original.Study.Base, 0)
			if err != nil || r.Outcome != Recommended || run.Groups[0].HealthyEvictions() > 0 {
				t.Errorf("event %d moved by %v: %s %v does not hold at the original time (%v)", event+1, by, r.Outcome, r.Changes, err)
			}
		}
	}
}

func TestProductionFleets(t *testing.T) {
	testenv.Long(t)
	r := search(t, cases+"python.toml", "event.2.at=3m", `tune.params=["session.timeout.ms=10s..20s/11"]`, "tune.budget=600")
	if got := changed(&r, "session.timeout.ms"); got != "16s" {
		t.Errorf("python: %s %q, want 16s for a 12s pause and 3s heartbeats", r.Outcome, got)
	}
	r = search(t, "testdata/fleets/tune-winner.toml", "seed=2801")
	if !r.Met || compareValues(r.Best.Values[0], "24s") < 0 {
		t.Errorf("tune-winner: %s %v, want at least 24s", r.Outcome, r.Best.Values)
	}
	r = search(t, cases+"doc-tune.toml", "tune.budget=1200")
	if got := changed(&r, "session.timeout.ms"); got != "15s" && got != "20s" {
		t.Errorf("doc-tune: %s %v, want 15s or 20s", r.Outcome, r.Changes)
	}
	if r = search(t, cases+"python-overload.toml", "tune.replications=2", "tune.budget=10", `tune.params=["session.timeout.ms=30s"]`); r.Load != 2.5 {
		t.Errorf("python-overload: the load is %v, want 2.5", r.Load)
	}
	r = search(t, cases+"spring-30m.toml")
	if r.Outcome != Recommended || r.Present == nil || r.Best.HealthyEvictions.Max > 0 ||
		changed(&r, "max.poll.interval.ms") != "" || changed(&r, "static") != "" {
		t.Errorf("spring: %s %v, want neither a poll interval nor static membership in a Deployment", r.Outcome, r.Changes)
	}
}

func TestPhaseLock(t *testing.T) {
	for jitter, locked := range map[string]bool{"0s": true, "6s": false} {
		s := searchOf(t, cases+"phase-lock.toml", "replications=30", "jitter="+jitter)
		r, err := runner.Replicate(t.Context(), s.Study.Base)
		if err != nil {
			t.Fatal(err)
		}
		first, err := runner.RunAll(t.Context(), s.Study.Base)
		if err != nil || slices.Contains(first.Warnings, runner.IdenticalRuns) != locked {
			t.Errorf("jitter %s: the report of the first run has the warnings %q (%v)", jitter, first.Warnings, err)
		}
		median := r.Groups[0].Metrics[0].P50.Count
		if slices.Contains(r.Warnings, runner.IdenticalRuns) != locked || (median == 4) != locked {
			t.Errorf("jitter %s: %d rebalances, warnings %q", jitter, median, r.Warnings)
		}
	}
}

func TestUntilCIDoesNotStopAtZero(t *testing.T) {
	study := searchOf(t, cases+"rare-eviction.toml", "seed=11", `sweep.params=["session.timeout.ms=45s"]`, `sweep.metrics=["evictions(orders)"]`).Study
	params, err := ParseParams(study.Base, study.Base.Scenario.Sweep.Params)
	if err != nil {
		t.Fatal(err)
	}
	study.Params, study.Metrics = params, Metrics(study.Base.Scenario)
	sweep, err := study.New(Options{Design: GridDesign, Replications: 100, UntilCI: 0.05})
	if err == nil {
		err = sweep.Run(t.Context(), 2, func(Run) error { return nil })
	}
	if err != nil {
		t.Fatal(err)
	}
	r := sweep.Report()
	if e := r.Cells[0].Metrics[0]; e.Runs != 100 || e.Interval.Low > 0.103 || e.Interval.High < 0.103 || len(r.Warnings()) != 1 {
		t.Errorf("%d runs give %v, warnings %q; the true mean is 0.103", e.Runs, e.Interval, r.Warnings())
	}
}
