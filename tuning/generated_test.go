package tuning

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"simulate/internal/runner"
	"simulate/internal/safety"
	"simulate/internal/testenv"
	"simulate/sim/consumers"
	"simulate/sim/random"
	"simulate/sim/scenario"
	"simulate/starter"
)

var (
	fleetCount = flag.Int("fleets", 0, "check the recommendations for this many generated fleets")
	firstFleet = flag.Int("first-fleet", 1, "start with the fleet of this number")
)

// TestGeneratedFleets checks recommendations with exact runs of its own, on seeds that the search has not seen.
func TestGeneratedFleets(t *testing.T) {
	count := max(*fleetCount, testenv.Scale(2, 8))
	for n := *firstFleet; n < *firstFleet+count; n++ {
		options, sets := generatedFleet(n)
		t.Run(fmt.Sprint(n, "-", options.Client), func(t *testing.T) {
			s, r := tuneDraft(t, options, sets...)
			now, then := s.present.cell.Loaded.Scenario, s.best.cell.Loaded.Scenario
			t.Log(r.Outcome, r.Changes)
			checkLimits(t, "current", now, r.Production.Current)
			if r.Outcome != Recommended {
				return
			}
			checkLimits(t, "recommended", then, r.Production.Chosen)
			for _, e := range floorEvents() {
				if failures(t, then, 1, e) > 0 && failures(t, now, 1, e) == 0 {
					t.Errorf("floor: the recommendation fails a %s (graceful: %v) that the current settings pass", e.Do, e.Graceful)
				}
			}
			for _, f := range safety.Introduced(safety.Lint(now), s.findings(then)) {
				t.Errorf("lint: the recommendation adds %s", f.Rule.ID)
			}
		})
	}
}

// generatedFleet takes the clients in turn, and samples the rest.
func generatedFleet(n int) (starter.Options, []string) {
	r, clients := rand.New(rand.NewPCG(uint64(n), 0)), starter.Clients()
	perDay := func() *float64 { return new(math.Round(math.Pow(500, r.Float64())) / 100) } // 0.01 to 5
	o := starter.Options{Group: "g", Client: clients[n%len(clients)], Members: 2 + r.IntN(5), Shape: starter.ProductionShape}
	o.Partitions = o.Members * (1 + r.IntN(3))
	o.CrashesPerDay, o.DeploysPerDay = perDay(), perDay()
	o.Rate, o.PerRecord = fmt.Sprint(1+r.IntN(10), "/s"), time.Duration(1+r.IntN(40))*time.Millisecond
	if r.IntN(4) > 0 {
		o.LongestPause, o.LongestBatch = new(time.Duration(1+r.IntN(20))*time.Second), new(time.Duration(1+r.IntN(30))*time.Second)
	}
	profile, _ := consumers.FindProfile(o.Client)
	o.Static = r.IntN(4) == 0 && !profile.AlwaysDynamic
	var sets []string
	if r.IntN(2) == 0 {
		sets = append(sets, "topic.orders.rate=0/s")
	}
	if r.IntN(3) == 0 {
		sets = append(sets, fmt.Sprintf("session.timeout.ms=%ds", []int{10, 20, 30, 60}[r.IntN(4)]))
	}
	return o, sets
}

// tuneDraft tunes the scenario that init writes.
func tuneDraft(t testing.TB, o starter.Options, sets ...string) (*Search, Tune) {
	t.Helper()
	draft, err := starter.Draft(o)
	if err != nil {
		t.Fatal(err)
	}
	var overrides []scenario.Override
	for _, set := range sets {
		override, err := scenario.ParseOverride(set)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, override)
	}
	load := func(more ...scenario.Override) (runner.Loaded, error) {
		return runner.Source{Name: "draft.toml", Text: draft.Text}.Load(slices.Concat(overrides, more)...)
	}
	base, err := load()
	if err != nil {
		t.Fatal(err)
	}
	s := &Search{Study: Study{Base: base, Load: load}, Replications: 30, Parallel: runtime.GOMAXPROCS(0)}
	r, _, err := s.Run(t.Context())
	if err != nil || !r.Met {
		t.Fatalf("%s %s: %v", r.Outcome, r.Reason, err)
	}
	return s, r
}

var (
	oneMember  = []scenario.Selector{{Kind: scenario.ByAny, Name: "g"}}
	allMembers = []scenario.Selector{{Kind: scenario.ByFleet, Name: "g"}}
)

func floorEvents() []scenario.Event {
	drop, down := random.Constant(10*time.Second), random.Constant(30*time.Second)
	return []scenario.Event{
		{Do: scenario.Drop, Who: oneMember, For: drop, Direction: scenario.Both},
		{Do: scenario.Drop, Who: allMembers, For: drop, Direction: scenario.Both},
		{Do: scenario.BrokerRestart, CoordinatorOf: "g", Down: down},
		{Do: scenario.BrokerRestart, CoordinatorOf: "g", Down: down, Graceful: true},
	}
}

// checkLimits wants each limit to hold in 39 of 40 runs, and a fault that is 3s and a quarter longer not to.
func checkLimits(t *testing.T, settings string, s *scenario.Scenario, l safety.Limits) {
	t.Helper()
	for _, c := range []struct {
		limit time.Duration
		event scenario.Event
	}{
		{l.Pause, scenario.Event{Do: scenario.Pause, Who: oneMember}},
		{l.Drop, scenario.Event{Do: scenario.Drop, Who: allMembers, Direction: scenario.Both}},
		{l.Batch, scenario.Event{Do: scenario.Stall, Who: oneMember}},
		{l.Restart, scenario.Event{Do: scenario.Restart, Who: oneMember, Graceful: true}},
	} {
		holds := func(length time.Duration) bool {
			events := []scenario.Event{c.event}
			if events[0].For = random.Constant(length); c.event.Do == scenario.Restart {
				events[0].For, events[0].Down = random.Distribution{}, events[0].For
			}
			if f := &s.Fleets[0]; c.event.Do == scenario.Stall && f.Plan.Config.MaxPollInterval == 0 {
				events = append(events, scenario.Event{At: time.Second, Do: scenario.Scale, Who: allMembers, To: f.Count + 1})
			}
			return failures(t, s, 2, events...) < 2
		}
		if c.event.Do == scenario.Restart && !s.Fleets[0].Static {
			continue
		}
		t.Logf("limit: %s %s %v", settings, c.event.Do, c.limit)
		if tested := min(c.limit, 20*time.Minute); tested > 0 && !holds(tested) {
			t.Errorf("unsafe: the %s settings do not survive a %s of %v", settings, c.event.Do, tested)
		}
		if beyond := max(c.limit+3*time.Second, c.limit/4*5); c.limit != safety.Unlimited && holds(beyond) {
			t.Errorf("timid: the %s settings survive a %s of %v, not only %v", settings, c.event.Do, beyond, c.limit)
		}
	}
}

// failures counts the exact runs, of 40, in which events evict a member or make one fail. It stops counting at enough.
func failures(t *testing.T, of *scenario.Scenario, enough int, events ...scenario.Event) (failed int) {
	t.Helper()
	s := *of
	s.Seed, s.Brokers, s.SkipQuiet, s.Jitter = 7_000_000, 3, new(false), new(10*time.Second)
	s.Events, s.Fleets = slices.Clone(events), slices.Clone(s.Fleets)
	if events[0].Do == scenario.Restart { // the limit is on the whole absence
		s.Fleets[0].Plan.Boot = random.Distribution{}
	}
	for i := range s.Events {
		s.Events[i].At += 50 * time.Second
	}
	s.Duration = 90*time.Second + events[0].For.A + events[0].Down.A + s.Fleets[0].Plan.Config.SessionTimeout
	for r := 0; r < 40 && failed < enough; r++ {
		summary, _, err := runner.Summarize(t.Context(), runner.Loaded{Scenario: &s}, r)
		if err != nil {
			t.Fatal(err)
		}
		g := summary.Group("g")
		if harm := g.HealthyEvictions() + len(g.FatalErrors()); harm > 0 || events[0].Do != scenario.BrokerRestart && len(g.Evictions) > 0 {
			failed++
		}
	}
	return failed
}
