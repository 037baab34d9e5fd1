package check

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"simulate/internal/runner"
)

// TestAll holds that results come in the order of the sources, one at a time, and that neither a wrong
// source nor one that cannot be read stops the others. Runs of very different lengths end out of order.
func TestAll(t *testing.T) {
	var sources []runner.Source
	for i := range 40 {
		s := runner.Source{Name: fmt.Sprint(i), Text: []byte(expecting(busy, "members(jobs) == 3"))}
		switch i % 4 {
		case 1:
			s.Text = []byte("duration = 5")
		case 2:
			s = runner.Source{Name: s.Name, Err: errors.New("gone")}
		case 3:
			s.Text = append([]byte("seed = 7\n"), s.Text...)
		}
		sources = append(sources, s)
	}
	want := []runner.Verdict{runner.Passed, runner.Wrong, runner.Wrong, runner.Passed}
	n := 0
	All(context.Background(), sources, func(r Result) {
		if r.Source.Name != fmt.Sprint(n) || r.Verdict != want[n%4] {
			t.Errorf("result %d: got source %s with verdict %d, want verdict %d", n, r.Source.Name, r.Verdict, want[n%4])
		}
		if wrong := r.Verdict == runner.Wrong; wrong != (r.Err != nil) {
			t.Errorf("result %d: got the error %v", n, r.Err)
		}
		n++
	})
	if n != len(sources) {
		t.Errorf("got %d results, want %d", n, len(sources))
	}
}

// TestAllInterrupted holds that after an interrupt every source still has a result, and that what was wrong
// before stays wrong.
func TestAllInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	var tally Tally
	sources := []runner.Source{{Name: "a", Text: []byte(busy)}, {Name: "b"}, {Name: "c", Text: []byte(busy)}}
	All(ctx, sources, tally.Add)
	if got := tally.Tally(); got != "2 interrupted, 0 passed, 1 failed" || tally.Worst != runner.Wrong {
		t.Errorf("got %s, and %d as the worst", got, tally.Worst)
	}
}

// TestVerdicts holds that the worst of several verdicts is the one that the program exits with.
func TestVerdicts(t *testing.T) {
	failed := []runner.Expectation{{Pass: true}, {Pass: false}}
	for _, test := range []struct {
		report runner.Report
		want   runner.Verdict
	}{
		{runner.Report{}, runner.Passed},
		{runner.Report{Expectations: failed[:1]}, runner.Passed},
		{runner.Report{Expectations: failed}, runner.Failed},
		{runner.Report{Expectations: failed, Outcome: runner.Interrupted}, runner.Cancelled},
		{runner.Report{Expectations: failed, Outcome: runner.EventLimit}, runner.Broken},
	} {
		if got := runner.Of(&test.report); got != test.want {
			t.Errorf("%v with %d failed: got %d, want %d", test.report.Outcome, test.report.Failed(), got, test.want)
		}
	}
	var tally Tally
	for _, v := range []runner.Verdict{runner.Wrong, runner.Passed, runner.Cancelled, runner.Broken, runner.Failed, runner.Passed} {
		tally.Add(Result{Verdict: v})
	}
	if got, want := tally.Tally(), "1 interrupted, 2 passed, 3 failed"; got != want || tally.Worst != runner.Broken {
		t.Errorf("got %q and %d, want %q and %d", got, tally.Worst, want, runner.Broken)
	}
}
