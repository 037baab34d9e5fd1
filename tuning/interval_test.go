package tuning

import (
	"math"
	"math/rand/v2"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"simulate/internal/testenv"
	"simulate/sim/metrics"
)

func TestCountIntervalCoverage(t *testing.T) {
	source := rand.New(rand.NewPCG(1, 2))
	poisson := func(mean float64) float64 { return distuv.Poisson{Lambda: mean, Src: source}.Rand() }
	trials := testenv.Scale(500, 5000)
	for _, shape := range []struct {
		name string
		draw func(mean float64) float64
	}{
		{"Poisson", poisson},
		{"overdispersed", func(mean float64) float64 { return poisson(mean * (source.ExpFloat64() + source.ExpFloat64()) / 2) }},
		{"nearly constant", func(mean float64) float64 { return math.Floor(mean + source.Float64()) }},
	} {
		lowest := 1.0
		for _, n := range []int{10, 30} {
			for _, mean := range []float64{0.02, 0.05, 0.1, 0.2, 0.32, 0.5, 1, 2.1, 5} {
				covered, x := 0, make([]float64, n)
				for range trials {
					for i := range x {
						x[i] = shape.draw(mean)
					}
					if i := meanInterval(metrics.CountType, x); i.Low < 0 || i.Low >= i.High {
						t.Fatalf("%v has the interval %v", x, i)
					} else if i.Low <= mean && mean <= i.High {
						covered++
					}
				}
				lowest = min(lowest, float64(covered)/float64(trials))
				if 100*covered < 93*trials {
					t.Errorf("%s, mean %v, %d runs: %d of %d intervals cover it", shape.name, mean, n, covered, trials)
				}
			}
		}
		t.Logf("%s: lowest coverage %.1f%%", shape.name, 100*lowest)
	}
}

func TestIntervalOfNoEvents(t *testing.T) {
	zeros := make([]float64, 10)
	if i, exact := meanInterval(metrics.CountType, zeros), 1-math.Pow(0.025, 0.1); i.Low != 0 || math.Abs(i.High-exact) > 1e-9 {
		t.Errorf("no event in 10 runs gives %v, want 0 to %v", i, exact)
	}
	if i := meanInterval(metrics.DurationType, zeros); i != nil {
		t.Errorf("a duration that never occurred has the interval %v", i)
	}
	if i := meanInterval(metrics.DurationType, append(zeros, 45000)); i.Low != 0 {
		t.Errorf("a rare duration has the interval %v", i)
	}
}
