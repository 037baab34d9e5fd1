package safety

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// How far a guess may be from the truth without changing a recommendation.
const (
	RateFactor   = 10 // in either direction
	LengthFactor = 3  // of a pause or a batch
)

// Cost is a fault that adds to the downtime of a day.
type Cost struct {
	Fault
	PerDay float64
	Guess  *Guess // set if PerDay is assumed
}

// Costs divides the scenario into faults with a daily rate. An event with a rate runs alone. The events without one run
// together as written, and count once a day. Changing the group's settings does not change the list.
func Costs(s *scenario.Scenario, group string) (costs []Cost) {
	if !remedy.HasRates(s, group) {
		return []Cost{{Fault: asWritten(s, group), PerDay: 1}}
	}
	rest := *s
	rest.Events, rest.Fleets = nil, slices.Clone(s.Fleets)
	for _, e := range s.Events {
		switch {
		case e.PerDay == 0:
			rest.Events = append(rest.Events, e)
		case remedy.Concerns(s, group, &e):
			costs = append(costs, Cost{alone(s, group, e), e.PerDay, rateGuess(&e)})
		}
	}
	if slices.ContainsFunc(remedy.Fleets(s, group), func(f *scenario.Fleet) bool { return len(f.Pauses) > 0 }) {
		background := *s
		background.Events = nil
		costs = append(costs, Cost{Name: "random pauses", Scenario: &background, Group: group, PerDay: 24 / s.Duration.Hours()})
	}
	if len(rest.Events) > 0 {
		for i := range rest.Fleets {
			rest.Fleets[i].Pauses = nil
		}
		costs = append(costs, Cost{Name: "the events without a rate", Scenario: &rest, Group: group, PerDay: 1})
	}
	return costs
}

// ImpliedRate returns the --set that rates the group's first event that repeats without end and has no rate, or "".
func ImpliedRate(s *scenario.Scenario, group string) string {
	for i, e := range s.Events {
		if endless := e.Every != nil && e.Times == 0 && e.Until == 0; endless && e.PerDay == 0 && remedy.Concerns(s, group, &e) {
			perDay := 24 / max(time.Second, remedy.Mean(*e.Every)).Hours()
			return fmt.Sprintf("event.%d.per-day=%s", i+1, strconv.FormatFloat(max(0.1, math.Round(perDay*10)/10), 'f', -1, 64))
		}
	}
	return ""
}

// HasDeployment reports whether the scenario restarts the group's members one after another.
func HasDeployment(s *scenario.Scenario, group string) bool {
	return slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return isDeployment(&e) && remedy.Concerns(s, group, &e) })
}

// HasMeasuredHang reports whether the scenario says how often a consumer hangs for good, and does not guess it.
func HasMeasuredHang(s *scenario.Scenario, group string) bool {
	return slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
		return e.Do == scenario.Stall && outlastsRun(s, &e) && e.PerDay > 0 && rateGuess(&e) == nil && remedy.Concerns(s, group, &e)
	})
}

// WholeScenario names the fault that runs the scenario as it is written.
const WholeScenario = "the scenario"

func asWritten(s *scenario.Scenario, group string) Fault {
	return Fault{Name: WholeScenario, Scenario: s, Group: group}
}

// Check is a fault that should evict no healthy member.
type Check struct {
	Fault
	Longer Fault  // with the margin that a recommendation needs
	Runs   int    // that have to pass
	Guess  *Guess // set if the fault's length is assumed
	Floor  bool   // it is part of the safety floor
}

// HasLessTimeThan reports whether a change shortens the timeout that the fault exceeds first. For a batch that is the poll
// interval, unless it stops heartbeats: always in some clients, and in others if a run has shown it (silent).
func (c *Check) HasLessTimeThan(before *Check, silent bool) bool {
	if c.Name == WholeScenario {
		return Shortens(before.Scenario, c.Scenario)
	}
	do := c.Scenario.Events[0].Do
	delaysOnlyPolls, stopsHeartbeats := do == scenario.Stall && !silent, c.Floor || do == scenario.Pause || do == scenario.Drop
	for i := range c.Scenario.Fleets {
		f := &c.Scenario.Fleets[i]
		was, will := &before.Scenario.Fleets[i].Plan, &f.Plan
		if will.Config.SessionTimeout < was.Config.SessionTimeout && (!delaysOnlyPolls || remedy.Profile(f).HandlerSilent) ||
			will.RebalanceTimeout() < was.RebalanceTimeout() && !stopsHeartbeats {
			return true
		}
	}
	return false
}

// scriptRuns is how many runs of a whole script have to pass. Each holds several faults.
const scriptRuns = 8

// RestsOn returns the guess that a change relies on, or nil. If that fault is longer than assumed, the changed settings
// evict healthy members. As in tune, a check that fails already does not count.
func (r *Runner) RestsOn(ctx context.Context, before, after *scenario.Scenario, group string) *Guess {
	current := Checks(before, group)
	for i, check := range Checks(after, group) {
		runs := min(check.Runs, ProbeRuns)
		narrowsGuess := check.Guess != nil && check.HasLessTimeThan(&current[i], false)
		if narrowsGuess && r.Harms(ctx, check.Longer, runs) && !r.Harms(ctx, current[i].Fault, runs) {
			return check.Guess
		}
	}
	return nil
}

// Checks lists the group's own faults, the cheapest first, and the floor. Changing its settings does not change the list.
func Checks(s *scenario.Scenario, group string) (checks []Check) {
	one := members(s, group, scenario.ByAny)
	for _, f := range remedy.Fleets(s, group) {
		// Runs can miss a rare long pause, and the full batch that follows an outage.
		add := func(name string, do scenario.Verb, length time.Duration, guess *Guess) {
			who := one
			if f.TasksOf == "" {
				who = []scenario.Selector{{Kind: scenario.ByAny, Name: f.Name}}
			}
			longer := time.Duration(margin(guess) * float64(length))
			checks = append(checks, Check{
				Fault: probe(s, group, name, lasting(do, who, length)), Longer: probe(s, group, name, lasting(do, who, longer)),
				Runs: probeRunsFor(f, longer), Guess: guess,
			})
		}
		for _, p := range f.Pauses {
			length := p.For.Quantile(remedy.Usual)
			add("a "+rounded(length)+" pause", scenario.Pause, length, nil)
		}
		batch := remedy.FullBatch(s, f)
		name := "a full batch (" + rounded(batch) + ")"
		if batch == remedy.LongestCallback(f) {
			name = "a stall as long as a callback (" + rounded(batch) + ")"
		}
		if revocation, _ := remedy.SlowRevocation(s, f); remedy.RevokesInThreePolls(f) {
			name, batch = "a series of full batches", max(batch, revocation.Takes)
		}
		do := scenario.Stall
		if remedy.UsesEventLoop(f) && batch > remedy.LongestCallback(f) {
			do = scenario.Pause
		}
		add(name, do, batch, batchGuess(f))
		if !remedy.UsesEventLoop(f) || !s.HasRecords() {
			continue
		}
		if remedy.RecordsPerPoll(s, f) == 0 { // no batch is full without a limit, so the last check keeps this one's place
			checks = append(checks, checks[len(checks)-1])
			continue
		}
		busy := backloggedRebalance(s, group, batch)
		checks = append(checks, Check{Fault: busy, Longer: busy, Runs: ProbeRuns, Guess: batchGuess(f)})
	}
	for _, e := range s.Events {
		if transient := e.For.Quantile(remedy.Usual) > 0 && !outlastsRun(s, &e); e.PerDay > 0 && transient && remedy.Concerns(s, group, &e) {
			checks = append(checks, checksOf(s, group, e)...)
		}
	}
	harder := *s
	harder.Tune = &scenario.Tune{Floor: new(s.SafetyFloor())}
	harder.Tune.Floor.Drop = answer.WithMargin(harder.Tune.Floor.Drop)
	longer := Floor(&harder, group)
	for i, f := range Floor(s, group) {
		checks = append(checks, Check{Fault: f, Longer: longer[i], Runs: ProbeRuns, Floor: true})
	}
	whole := Check{Fault: asWritten(s, group), Runs: scriptRuns}
	whole.Longer, whole.Guess = withLongerFaults(s, group)
	return append(checks, whole)
}

// backloggedRebalance adds a member while every batch is full. On an event loop, each step of a rejoin waits for a batch.
func backloggedRebalance(s *scenario.Scenario, group string, batch time.Duration) Fault {
	f := probe(s, group, "a rebalance with a backlog", moreMembers(s, group, 1)...)
	*f.Scenario.Jitter += 2 * batch // a heartbeat and its answer take one each
	f.Scenario.Duration += 2 * batch
	for i := range f.Scenario.Topics {
		f.Scenario.Topics[i].Backlog = answer.EndlessBacklog
	}
	for i := range f.Scenario.Fleets {
		f.Scenario.Fleets[i].Plan.Config.AutoOffsetReset = "earliest"
	}
	return f
}

// checksOf turns a transient fault with a rate into checks. In some clients, a batch does harm only during a rebalance.
func checksOf(s *scenario.Scenario, group string, e scenario.Event) []Check {
	fleets := slices.DeleteFunc(remedy.Fleets(s, group), func(f *scenario.Fleet) bool { return !remedy.Affects(&e, f) })
	if e.Do != scenario.Stall || !slices.ContainsFunc(fleets, remedy.HoldsRebalance) {
		return []Check{checkOf(s, group, e, "")}
	}
	during := checkOf(s, group, e, " during a rebalance", moreMembers(s, group, 1)...)
	if slices.ContainsFunc(fleets, remedy.SilentInStall) {
		return []Check{checkOf(s, group, e, ""), during}
	}
	return []Check{during}
}

func checkOf(s *scenario.Scenario, group string, e scenario.Event, when string, beside ...scenario.Event) Check {
	e.Who = slices.Clone(e.Who)
	for i, who := range e.Who {
		if who.Kind == scenario.ByMember { // a probe can have fewer members
			e.Who[i] = scenario.Selector{Kind: scenario.ByAny, Name: who.Name[:strings.LastIndexByte(who.Name, '-')]}
		}
	}
	e.At, e.Every, e.Times, e.Until, e.For = 0, nil, 0, 0, random.Constant(e.For.Quantile(remedy.Usual))
	fault := func() Fault { return probe(s, group, describe(&e)+when, append([]scenario.Event{e}, beside...)...) }
	c := Check{Fault: fault(), Runs: ProbeRuns, Guess: lengthGuess(&e)}
	e.For.A = time.Duration(margin(c.Guess) * float64(e.For.A))
	c.Longer = fault()
	return c
}

// probeRunsFor spends few runs on a fault that is far shorter than every timeout.
func probeRunsFor(f *scenario.Fleet, length time.Duration) int {
	if c := &f.Plan.Config; 2*(length+c.HeartbeatInterval) < min(c.SessionTimeout, f.Plan.RebalanceTimeout()) {
		return 1
	}
	return ProbeRuns
}

func margin(guess *Guess) float64 {
	if guess != nil {
		return LengthFactor
	}
	return answer.Margin
}

// withLongerFaults stretches the script. Events with a rate have checks of their own.
func withLongerFaults(of *scenario.Scenario, group string) (f Fault, guess *Guess) {
	s := *of
	s.Events = slices.Clone(of.Events)
	for i := range s.Events {
		e := &s.Events[i]
		if g := lengthGuess(e); g != nil && e.PerDay == 0 && !outlastsRun(of, e) {
			const rest = LengthFactor / answer.Margin
			room := (s.Duration - e.At) / 2 // or it would count as a permanent failure
			e.For, guess = random.Constant(min(rest*e.For.Quantile(remedy.Usual), max(room, e.For.A))), g
		}
	}
	longer := remedy.Stretch(&s)
	for i, e := range of.Events {
		if e.PerDay > 0 {
			longer.Events[i].For = e.For
		}
	}
	return asWritten(longer, group), guess
}

func rounded(d time.Duration) string {
	if d > 2*time.Second {
		d = d.Round(time.Second)
	}
	return metrics.Brief(d.Round(time.Millisecond))
}

func isDeployment(e *scenario.Event) bool {
	return e.Do == scenario.Rollout || e.Do == scenario.RollingRestart
}

// describe names an event in a sentence.
func describe(e *scenario.Event) string {
	length := rounded(e.For.Quantile(remedy.Usual))
	switch {
	case remedy.IsCrash(e):
		return "a crash"
	case isDeployment(e):
		return "a deployment"
	case e.Do == scenario.Pause:
		return "a " + length + " pause"
	case e.Do == scenario.Stall:
		return "a " + length + " batch"
	case e.Do == scenario.Drop:
		return "a " + length + " network drop"
	}
	return "the " + string(e.Do) + " event"
}
