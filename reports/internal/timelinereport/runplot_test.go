package timelinereport

import (
	"bytes"
	"path/filepath"
	"testing"

	"simulate/internal/runner"
	"simulate/reports/internal/reporttest"
	"simulate/sim/clock"
	"simulate/sim/metrics"
)

// loaded is a run whose curves say how its lag went.
func loaded() runner.Report {
	r := reporttest.StuckClosed().Report()
	r.Curves[0].Lag = []metrics.Level{{At: 0, N: 0}, {At: clock.At(r.Scenario.Duration / 2), N: 500}, {At: r.At, N: 100}}
	return r
}

func TestRunPlots(t *testing.T) {
	for name, r := range map[string]runner.Report{"loaded": loaded(), "interrupted": reporttest.Interrupted().Report(), "no-group": reporttest.NoGroup().Report()} {
		for _, p := range RunPlots(r) {
			var b bytes.Buffer
			if err := p.Write(&b, "svg"); err != nil {
				t.Fatal(err)
			}
			reporttest.CompareGolden(t, filepath.Join("testdata", name+"."+p.Name+".svg"), b.String())
		}
	}
}

// The same run gives the same picture.
func TestRunPlotsAreTheSame(t *testing.T) {
	var pictures [2]bytes.Buffer
	for i := range pictures {
		for _, p := range RunPlots(loaded()) {
			if err := p.Write(&pictures[i], "png"); err != nil {
				t.Fatal(err)
			}
		}
	}
	if !bytes.Equal(pictures[0].Bytes(), pictures[1].Bytes()) {
		t.Error("two pictures of one run differ")
	}
}
