package tuning

import (
	"flag"
	"math"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"simulate/internal/runner"
	"simulate/internal/testenv"
	"simulate/scenarios"
	"simulate/sim/scenario"
)

var whole = flag.Bool("whole", false, "make 40 searches of each fleet and check them on 2,000 other seeds")

// TestRecommendationsHold checks searches against seeds that none of them has seen.
func TestRecommendationsHold(t *testing.T) {
	fleets, _ := filepath.Glob("testdata/fleets/*.toml")
	if len(fleets) < 5 {
		t.Fatalf("there are only %d fleets", len(fleets))
	}
	searches, seeds := 2, 400
	if *whole {
		searches, seeds = 40, 2000
	} else if !testenv.All() {
		fleets = []string{"testdata/fleets/java-stalls.toml"}
	}
	for _, name := range fleets {
		t.Run(filepath.Base(name), func(t *testing.T) {
			values, holds, best := truth(t, name, seeds)
			var met, missed, near int
			for i := range searches {
				r := search(t, name, "seed="+strconv.Itoa(1+20_000*i))
				if !r.Met {
					continue
				}
				met++
				if at := slices.Index(values, r.Best.Values[0]); !holds[at] {
					missed++
				} else if r.Outcome == Recommended && max(at-best, best-at) <= 3 {
					near++
				}
			}
			t.Logf("%d searches: %d met, %d missed the limit, %d within three steps of %s", searches, met, missed, near, values[best])
			if 20*missed > met || 5*near < 4*searches {
				t.Error("want at most 5% missed and at least 80% within three steps")
			}
		})
	}
}

// truth runs every value of a fleet's parameter, and last the current one. It returns which meet the limit, and the best.
func truth(t *testing.T, name string, seeds int) (values []string, holds []bool, best int) {
	t.Helper()
	s := searchOf(t, name, "seed=900000000")
	if err := s.prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.race.budget = math.MaxInt
	least := math.Inf(1)
	for i, c := range append(s.race.candidates, s.present) {
		for _, n := range []int{seeds / 20, seeds / 4, seeds} {
			if err := s.spend(t.Context(), n, c); err != nil {
				t.Fatal(err)
			}
			if failsAnyway(s, c, seeds) {
				break
			}
		}
		values, holds = append(values, c.settings[0]), append(holds, s.race.holds(c))
		if mean := average(c.sample(0)); holds[i] && mean < least {
			best, least = i, mean
		}
	}
	if holds[0] || !holds[best] {
		t.Fatalf("the limit does not divide the grid: %v", holds)
	}
	return values, holds, best
}

// failsAnyway reports whether a candidate misses its limit even if all its remaining runs count nothing. It then needs
// no more of them.
func failsAnyway(s *Search, c *candidate, seeds int) bool {
	return s.race.limits[0].miss(append(c.sample(1), make([]float64, seeds-len(c.runs))...)) > 0 && !s.race.holds(c)
}

// TestShippedFleets checks that each built-in study gets a validated recommendation.
func TestShippedFleets(t *testing.T) {
	testenv.Long(t)
	fleets := slices.DeleteFunc(scenarios.In("studies"), func(name string) bool { return !strings.Contains(name, "/tune-") })
	if len(fleets) < 3 {
		t.Errorf("there are %d fleets", len(fleets))
	}
	for _, name := range fleets {
		if r := search(t, name); r.Outcome != Recommended || !r.Best.Holds() {
			t.Errorf("%s: %s %v: %s", name, r.Outcome, r.Best.Values, r.Reason)
		}
	}
}

func search(t *testing.T, name string, flags ...string) Tune {
	t.Helper()
	r, _, err := searchOf(t, name, flags...).Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func searchOf(t *testing.T, name string, flags ...string) *Search {
	t.Helper()
	source := runner.Open(name, scenarios.Read)
	var overrides []scenario.Override
	for _, flag := range flags {
		o, err := scenario.ParseOverride(flag)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, o)
	}
	read := func(more ...scenario.Override) (runner.Loaded, error) {
		return source.Load(slices.Concat(overrides, more)...)
	}
	base, err := read()
	if err != nil {
		t.Fatal(err)
	}
	s := &Search{Study: Study{Base: base, Load: read}, Goal: base.Scenario.Tune, Replications: 30, Parallel: runtime.GOMAXPROCS(0)}
	if s.Goal == nil {
		return s
	}
	if s.Study.Params, err = ParseParams(base, s.Goal.Params); err != nil {
		t.Fatal(err)
	}
	if s.Points, err = Grid(s.Study.Params); err != nil {
		t.Fatal(err)
	}
	if s.Budget = s.Goal.Budget; s.Goal.Replications > 0 {
		s.Replications = s.Goal.Replications
	}
	return s
}
