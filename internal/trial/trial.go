// Package trial tests a proposal: it loads the changed scenario, rejects what lint refuses, makes paired runs with
// jitter, and asks package impact for the effect.
package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/safety"
	"simulate/lint"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// ErrUnusable marks a change that the client, the broker or lint refuses.
var ErrUnusable = errors.New("the change is not valid")

// Bench compares changes with one scenario, for one group.
type Bench struct {
	Scenario *scenario.Scenario
	Load     func(...scenario.Override) (*scenario.Scenario, error) // the same scenario with changes
	Group    *metrics.Group                                         // from a run of the scenario as it is

	// Shown is the run that a report shows. If it is set, a change first runs with the same seed, and stops there
	// if that gains nothing.
	Shown    *metrics.Summary
	Startup  bool // the startup counts as downtime
	Jittered int  // paired runs with jitter
	Stressed int  // paired runs with longer faults, for a change that helps
	Widened  int  // of each kind, if one jittered run lacks the incident of Shown

	Runs int // made so far

	runner safety.Runner
	kept   []int // if set, the replications that are compared
	exact  bool  // events have no jitter
}

// Result is a proposal that was simulated.
type Result struct {
	runner.Option                    // its Impact is that of Shown
	Scenario      *scenario.Scenario // with the changes
	Shown         *metrics.Summary   // the run with the seed of Bench.Shown
	Jittered      []impact.Impact
	Costs         []string // preconditions, costs that no run shows, and lint warnings
}

// Baseline returns the jittered runs of the scenario as it is.
func (b *Bench) Baseline(ctx context.Context) (runs []impact.Impact, err error) {
	runs, _, err = b.jitteredRuns(ctx, b.Scenario, b.Jittered)
	return runs, err
}

// Pin compares only runs in which an incident recurs. Jitter can separate two faults that did their harm together, and
// such a run says nothing about a fix.
func (b *Bench) Pin(ctx context.Context, incident impact.Impact) error {
	const mostTries, fewestKept = 4, 3
	if b.exact = stallsAfterRestart(b.Scenario); b.exact {
		return nil
	}
	var kept []int
	for tries := 1; tries <= mostTries && len(kept) < b.Jittered; tries++ {
		runs, _, err := b.jitteredRuns(ctx, b.Scenario, tries*b.Jittered)
		if err != nil {
			return err
		}
		for i := (tries - 1) * b.Jittered; i < len(runs); i++ {
			if 2*runs[i].Downtime >= incident.Downtime && len(kept) < b.Jittered {
				kept = append(kept, i)
			}
		}
	}
	if len(kept) >= fewestKept {
		b.kept = kept
	}
	// Faults that follow each other closely merge under jitter, and the loop that they stand for is gone.
	runs, err := b.Baseline(ctx)
	lost := 4*impact.Downtime(0).Mean(runs) < incident.Downtime.Seconds() // as when a callback is slowed just before it runs
	if lost || incident.HealthyEvictions > fewestKept && 2*impact.HealthyEvictions.Mean(runs) < float64(incident.HealthyEvictions) {
		b.kept, b.exact = nil, true
	}
	return err
}

// widen makes more paired runs if the shown incident is missing from one. Among few runs, that one would decide every effect.
// Pin would not do: keeping only bad runs makes any change of timing look like a gain.
func (b *Bench) widen(ctx context.Context) error {
	if b.Shown == nil || b.Stressed >= b.Widened {
		return nil
	}
	runs, err := b.Baseline(ctx)
	downtime, shown := impact.Downtime(b.Group.Partitions), impact.Of(b.Scenario, b.Shown, b.Group.Name, b.Startup)
	lacksIncident := func(run impact.Impact) bool { return 4*downtime.Value(run)+downtime.Noise < downtime.Value(shown) }
	if slices.ContainsFunc(runs, lacksIncident) {
		b.Jittered, b.Stressed = b.Widened, b.Widened
	}
	return err
}

// stallsAfterRestart reports whether a stall stands for the first batch after a long stop. Jitter would move it into the join,
// where it evicts members for another reason.
func stallsAfterRestart(s *scenario.Scenario) bool {
	return slices.ContainsFunc(s.Events, func(stop scenario.Event) bool {
		down := stop.Down.Quantile(0.5)
		return down >= time.Minute && slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
			after := e.At - stop.At - down
			return e.Do == scenario.Stall && slices.Equal(e.Who, stop.Who) && after >= 0 && after < 2*s.JitterOrDefault()
		})
	})
}

// Try simulates the changes of a proposal.
func (b *Bench) Try(ctx context.Context, p *remedy.Proposal, changes []scenario.Change) (r Result, err error) {
	if r, err = b.load(p, changes); err != nil {
		return r, err
	}
	if err = b.widen(ctx); err != nil {
		return r, err
	}
	baseline, err := b.Baseline(ctx)
	if err != nil {
		return r, err
	}
	var before, after []impact.Impact
	if b.Shown != nil {
		run, _, err := runner.Summarize(ctx, runner.Loaded{Scenario: r.Scenario}, 0)
		if err != nil {
			return r, err
		}
		b.Runs++
		r.Shown, r.Impact = &run, impact.Of(r.Scenario, &run, b.Group.Name, b.Startup)
		before, after = []impact.Impact{impact.Of(b.Scenario, b.Shown, b.Group.Name, b.Startup)}, []impact.Impact{r.Impact}
		// One run does not show how events overlap under cooperative rebalancing, or where tasks with state go.
		followsLag := slices.ContainsFunc(remedy.Fleets(b.Scenario, b.Group.Name), remedy.FollowsLag)
		overlaps := len(b.Scenario.Events) > 1 || slices.Contains(p.Faults, answer.SlowCallback) || followsLag
		movesState := p.ID == answer.LeaveOnClose && slices.ContainsFunc(remedy.Fleets(b.Scenario, b.Group.Name), remedy.HasState)
		mayBeChance := p.ID == answer.Cooperative && overlaps || movesState || b.isLucky(before, baseline)
		// More harm without a fault is usually only the timing of one run.
		if r.Effect = b.judge(p, before, after); r.Effect == answer.NoGain && !mayBeChance || p.Removal && r.Effect != answer.Harmful {
			if thinlySpread := 4*after[0].Downtime < 3*before[0].Downtime-time.Minute; thinlySpread && !p.Removal {
				r.Notes = []string{"It saves less than a second per partition, averaged over the group."}
			}
			return r, nil
		}
	}
	var fatal string
	if r.Jittered, fatal, err = b.jitteredRuns(ctx, r.Scenario, b.Jittered); err != nil {
		return r, err
	}
	before, after = append(before, baseline...), append(after, r.Jittered...)
	if impact.Failures.Mean(after) > impact.Failures.Mean(before) {
		if r.Fatal = fatal; fatal == "" { // only the shown run fails
			r.Fatal = r.Shown.Group(b.Group.Name).FatalErrors()[0].Name()
		}
	}
	r.Effect = combined(r.Effect, b.judge(p, before, after))
	if r.Effect == answer.Harmful && b.evictsByDesign(p, before, after) {
		r.Effect = answer.TradeOff
	}
	if r.Effect == answer.Helps && b.gainsByLuck(p, before, after) {
		r.Effect = answer.Unreliable
	}
	reason, err := b.qualify(ctx, p, &r, baseline, after)
	if r.Notes = b.explain(&r, before, after, reason); r.Effect == answer.Undecided {
		r.Notes = append(r.Notes, remedy.Preconditions(r.Changes)...)
	} else if r.Effect.Gains() {
		skipped := b.skippedEvent(&r)
		if skipped != nil && p.ID == answer.Cooperative && remedy.PicksSlowRevoker(b.Scenario) {
			r.Effect = answer.Undecided
		}
		r.Notes = slices.Concat(r.Notes, skipped, b.redeliveryCost(before, after), r.Costs)
	}
	return r, err
}

// gainsByLuck reports whether a change helps over all runs only because of the downtime that it saves in the shown one.
func (b *Bench) gainsByLuck(p *remedy.Proposal, before, after []impact.Impact) bool {
	return b.Shown != nil && len(after) > 1 && b.savesOnlyAsShown(before, after) && !halvesDowntime(before[1:], after[1:]) &&
		!b.judge(p, before[1:], after[1:]).Gains()
}

// isLucky reports whether the shown run has under half the usual downtime, so that it cannot rule out a gain.
func (b *Bench) isLucky(shown, usual []impact.Impact) bool {
	downtime := impact.Downtime(b.Group.Partitions)
	return downtime.Mean(usual) > 2*downtime.Mean(shown)+downtime.Noise
}

// Understated returns the usual downtime if that is several times that of the shown run. Otherwise it returns 0.
func (b *Bench) Understated(ctx context.Context, shown impact.Impact) (time.Duration, error) {
	runs, err := b.Baseline(ctx)
	if err != nil {
		return 0, err
	}
	return understated(shown, runs), nil
}

func understated(shown impact.Impact, others []impact.Impact) time.Duration {
	usual := time.Duration(impact.Downtime(0).Mean(others) * float64(time.Second))
	if usual < 4*shown.Downtime+time.Minute {
		return 0
	}
	return usual
}

func (b *Bench) judge(p *remedy.Proposal, before, after []impact.Impact) answer.Effect {
	if p.ID == answer.TolerantProbe {
		before, after = impact.KilledAsHealthy(before), impact.KilledAsHealthy(after)
	} else if keepsHeartbeats(p.ID) {
		before, after = impact.WithoutInterruptions(before), impact.WithoutInterruptions(after)
	}
	return impact.Judge(before, after, b.Group.Partitions)
}

// keepsHeartbeats reports whether a fix changes only the application's work or its shutdown. It can still shift the heartbeats
// in time, and so decide by chance whether a pause or a drop evicts a member.
func keepsHeartbeats(id answer.FixID) bool {
	return slices.Contains([]answer.FixID{
		answer.FewerRecords, answer.ShortenBatches, answer.ShortenCallback, answer.RaiseGrace, answer.ImmediateStop,
		answer.LeaveOnClose,
	}, id)
}

// evictsByDesign reports whether a change saves downtime, and its only harm is an eviction that merely counts as a healthy
// one: a shorter timeout removes a stalled member, or a pod that was killed before is now removed while it closes.
func (b *Bench) evictsByDesign(p *remedy.Proposal, before, after []impact.Impact) bool {
	trend := func(m impact.Measure) int { return impact.Trend(before, after, m) }
	endsHang := p.ID == answer.LowerPoll && slices.Equal(p.Faults, []answer.Fault{answer.Stall})
	if p.ID == answer.LowerSession { // a static member that had its poll timeout anyway now expires before it polls again
		added := func(m impact.Measure) float64 { return m.Mean(after) - m.Mean(before) }
		stalls := slices.ContainsFunc(b.Scenario.Events, func(e scenario.Event) bool { return e.Do == scenario.Stall })
		endsHang = stalls && trend(impact.Overruns) < 0 && added(impact.HealthyEvictions)+added(impact.Overruns) < 0.5
	}
	wasKilled := p.ID == answer.RaiseGrace && impact.Judge(impact.KilledAsHealthy(before), impact.KilledAsHealthy(after), b.Group.Partitions).Gains()
	return (endsHang || wasKilled) && trend(impact.Downtime(b.Group.Partitions)) < 0 && max(trend(impact.Failures), trend(impact.Stalls)) <= 0
}

// combined returns the effect over all runs, unless that would contradict the run that the report shows.
func combined(shown, all answer.Effect) answer.Effect {
	switch {
	case shown == "" || shown == all || all == answer.Harmful:
		return all
	case shown.Gains() && all.Gains():
		return answer.TradeOff
	}
	return answer.Unreliable
}

// qualify withdraws "helps" where the gain rests on something that the scenario does not show, and says why.
func (b *Bench) qualify(ctx context.Context, p *remedy.Proposal, r *Result, baseline, after []impact.Impact) (reason string, err error) {
	if objection := safety.Objection(b.Scenario, r.Scenario); r.Effect.Gains() && objection != "" {
		r.Effect = answer.NoMargin
		return "Unsafe: " + objection + ".", nil
	}
	shortens := safety.Shortens(b.Scenario, r.Scenario)
	if r.Effect.Gains() && shortens {
		if fault := b.runner.BreaksFloor(ctx, b.Scenario, r.Scenario, b.Group.Name); fault != "" || b.runner.Err != nil {
			r.Effect = answer.NoMargin
			return "It evicts healthy members in " + fault + ". The current settings do not.", b.takeError()
		}
	}
	if r.Effect == answer.Helps && shortens {
		if guess := b.runner.RestsOn(ctx, b.Scenario, r.Scenario, b.Group.Name); guess != nil {
			r.Effect = answer.Undecided
			return "Its safety depends on " + guess.What + ", which is assumed.", b.takeError()
		}
	}
	if r.Effect == answer.Helps {
		if reason = b.runner.UnseenCost(ctx, b.Scenario, r.Scenario, b.Group.Name); reason != "" {
			r.Effect = answer.Undecided
			return "It " + reason + ".", b.takeError()
		}
	}
	if r.Effect == answer.Helps && r.Setting {
		if r.Effect, reason = b.worth(ctx, r, baseline); r.Effect != answer.Helps {
			return reason, b.takeError()
		}
	}
	switch {
	case r.Effect != answer.Helps:
	case b.evictsSooner(p.ID) && impact.HealthyEvictions.Mean(after) > 0:
		r.Effect = answer.TradeOff
		return "It evicts a healthy consumer sooner.", nil
	case p.WaitsOut:
		r.Effect = answer.TradeOff
		return "It avoids the evictions, but not the outage, and it delays every failover.", nil
	case b.onlyEndsOverruns(p, baseline, r.Jittered):
		r.Effect = answer.TradeOff
		return "It saves no downtime.", nil
	case safety.RedeliversItsGain(b.Scenario, b.Group.Name, baseline, r.Jittered, b.Group.Partitions):
		r.Effect = answer.NoGain
		return "Nearly all records that it consumes sooner are delivered again, so the lag stays.", nil
	case b.leavesSlowRevocation(r.Scenario):
		r.Effect = answer.Undecided
		return "Three batches still exceed max.poll.interval.ms, so another join or leave can evict members again.", nil
	case safety.StopsForCrashes(b.Scenario, r.Scenario, b.Group.Name, p.Faults...):
		r.Effect = answer.Undecided
		return "It needs a full stop, which pays off only if such faults go on.", nil
	case p.Undecided != "":
		r.Effect = answer.Undecided
		return p.Undecided, nil
	case p.ID == answer.LowerSession && b.Shown != nil && remedy.Preconditions(r.Changes) != nil: // tune keeps to the brokers' limits
		r.Effect = answer.TradeOff
		return "It only shortens each outage, and it is below the brokers' limit.", nil
	case b.Stressed > 0:
		stressed, _, err := b.jitteredRuns(ctx, remedy.Stretch(b.Scenario), b.Stressed)
		if err != nil {
			return "", err
		}
		if after, _, err = b.jitteredRuns(ctx, remedy.Stretch(r.Scenario), b.Stressed); err == nil && b.judge(p, stressed, after) == answer.Harmful {
			r.Effect = answer.NoMargin
			return fmt.Sprintf("Harmful if faults last %v times as long.", answer.Margin), nil
		}
		return "", err
	}
	return "", nil
}

// onlyEndsOverruns reports whether a longer poll interval only spares a static member its poll timeout in a scripted stall.
// That member was not evicted, and a hang would be detected later.
func (b *Bench) onlyEndsOverruns(p *remedy.Proposal, before, after []impact.Impact) bool {
	if p.ID != answer.RaisePoll || !slices.Equal(p.Faults, []answer.Fault{answer.Stall}) || remedy.HasRates(b.Scenario, b.Group.Name) {
		return false
	}
	return impact.Judge(impact.WithoutOverruns(before), impact.WithoutOverruns(after), b.Group.Partitions) == answer.NoGain
}

// worth sets a change that only saves downtime against the rollout that it needs. Without rates, a run counts as a day.
func (b *Bench) worth(ctx context.Context, r *Result, baseline []impact.Impact) (answer.Effect, string) {
	rated, needs := remedy.HasRates(b.Scenario, b.Group.Name), safety.LeastGain(b.Scenario, r.Scenario)
	harms := []impact.Measure{impact.HealthyEvictions, impact.Overruns, impact.Failures, impact.Stalls, impact.Loss, impact.Probed}
	if !rated { // with rates, a wait counts by its downtime, as in tune
		harms = append(harms, impact.Stuck)
		if r.ID != answer.Static { // it replaces rebalances with waits, so it has to save downtime
			harms = append(harms, impact.Rebalances)
		}
	}
	for _, m := range harms {
		if impact.Trend(baseline, r.Jittered, m) < 0 {
			return answer.Helps, ""
		}
	}
	if !rated {
		if safety.GainsByPlacement(b.Scenario, r.Scenario, b.Group.Name, baseline, r.Jittered, b.Group.Partitions) {
			return answer.Unreliable, "The gain is chance: the affected member happens to get fewer partitions."
		}
		was, will := impact.MeanPerPartition(baseline, b.Group.Partitions), impact.MeanPerPartition(r.Jittered, b.Group.Partitions)
		if needs > safety.ForRestart && impact.Material(was, will, needs.Seconds()) >= 0 { // the judge already asks for a second per partition
			return answer.NoGain, "The gain is too small for the rollout that it needs."
		}
		return answer.Helps, ""
	}
	switch g := b.runner.Gain(ctx, b.Scenario, r.Scenario, b.Group.Name, safety.ScreeningRuns, false); {
	case g.Expected < needs.Seconds():
		return answer.NoGain, fmt.Sprintf("At the scenario's rates it saves %.1fs per partition a day. "+
			"To be worth its rollout, it has to save %v.", max(0, g.Expected), needs)
	case g.Least < needs.Seconds():
		return answer.Undecided, "Its gain depends on " + g.Guess.What + ", which is assumed."
	}
	return answer.Helps, ""
}

// KindOf returns the released classification of a fix.
func KindOf(id answer.FixID) runner.AdviceKind {
	switch id {
	case answer.RaiseSession, answer.RaisePoll, answer.OutlastHeartbeat, answer.FewerRecords, answer.ShortBackOff:
		return runner.SparesMember
	}
	return runner.EndsWait
}

// load applies the changes, and describes their cost and rollout.
func (b *Bench) load(p *remedy.Proposal, changes []scenario.Change) (r Result, err error) {
	r.Option = runner.Option{Name: p.Title, ID: p.ID, Kind: KindOf(p.ID), Faults: p.Faults, Removal: p.Removal}
	var overrides []scenario.Override
	for _, c := range changes {
		o, err := scenario.ParseOverride(c.Key + "=" + c.Value)
		if err != nil {
			return r, ErrUnusable
		}
		r.Changes, overrides = append(r.Changes, c.Key+"="+c.Value), append(overrides, o)
	}
	if r.Scenario, err = b.Load(overrides...); err != nil || len(changes) == 0 {
		return r, ErrUnusable
	}
	key := changes[0].Key
	r.Costs = remedy.Preconditions(r.Changes)
	for _, cost := range []string{p.Cost, remedy.ThroughputCost(b.Scenario, r.Scenario, b.Group.Name)} {
		if cost != "" {
			r.Costs = append(r.Costs, cost)
		}
	}
	for _, f := range safety.Introduced(safety.LintGroup(b.Scenario, b.Group.Name), safety.LintGroup(r.Scenario, b.Group.Name)) {
		if f.Rule.Severity == lint.Error {
			return r, ErrUnusable
		}
		r.Costs = append(r.Costs, "New lint warning: "+safety.Warning(r.Scenario, f))
	}
	client := remedy.IsClientPath(key)
	r.Setting = client || strings.HasPrefix(key, "broker.") || strings.Contains(key, ".autoscaler.")
	var rollout remedy.Rollout
	for i := range b.Scenario.Fleets {
		f := &b.Scenario.Fleets[i]
		if client && slices.ContainsFunc(r.Changes, func(c string) bool { return strings.HasPrefix(c, "fleet."+f.Name+".") }) {
			rollout.Add(f, &r.Scenario.Fleets[i])
		}
	}
	if r.Rollout = rollout.Steps; remedy.IsGroupPath(key) {
		r.Rollout = []string{remedy.GroupRollout}
	}
	return r, nil
}

// evictsSooner reports whether a fix lowers a timeout that already evicts a healthy member.
func (b *Bench) evictsSooner(id answer.FixID) bool {
	return slices.ContainsFunc(harm.Timeouts(b.Group), func(e metrics.Eviction) bool {
		bySession := harm.BySession(e)
		return e.Healthy && (id == answer.LowerSession && bySession || id == answer.LowerPoll && !bySession)
	})
}

// leavesSlowRevocation reports whether members were evicted for revoking too slowly, and a change leaves them as slow.
// Such a change gains only by avoiding this scenario's revocations, or by their timing.
func (b *Bench) leavesSlowRevocation(changed *scenario.Scenario) bool {
	return slices.ContainsFunc(remedy.Fleets(changed, b.Group.Name), func(f *scenario.Fleet) bool {
		_, slow := remedy.SlowRevocation(changed, f)
		return slow && slices.ContainsFunc(harm.Timeouts(b.Group), func(e metrics.Eviction) bool {
			return remedy.RevokedTooLate(e) && remedy.Runs(f, e.Who)
		})
	})
}

// jitteredRuns returns n runs on the seeds after that of Shown, and the fatal error that most of them begin with.
func (b *Bench) jitteredRuns(ctx context.Context, s *scenario.Scenario, n int) (impacts []impact.Impact, fatal string, err error) {
	b.runner.Parallel, b.runner.Charge = runtime.GOMAXPROCS(0), func(f safety.Fault, runs int) error {
		if f.From == 0 {
			b.Runs += runs
		}
		return ctx.Err()
	}
	count := map[string]int{}
	if b.kept != nil {
		n = slices.Max(b.kept) + 1
	}
	for i, x := range b.runner.Sample(ctx, b.withJitter(s), n) {
		if b.kept != nil && !slices.Contains(b.kept, i) {
			continue
		}
		impacts = append(impacts, x.Impact)
		if count[x.Fatal] += min(1, x.Failures); count[x.Fatal] > count[fatal] {
			fatal = x.Fatal
		}
	}
	return impacts, fatal, b.takeError()
}

func (b *Bench) withJitter(s *scenario.Scenario) safety.Fault {
	jittered := *s
	jittered.Jitter, jittered.Duration = new(b.Scenario.JitterOrDefault()), b.Scenario.Duration
	if b.exact {
		*jittered.Jitter = 0
	}
	keepStartupTogether(&jittered)
	return safety.Fault{Name: "jitter", Scenario: &jittered, Group: b.Group.Name, Startup: b.Startup, First: 1}
}

// keepStartupTogether makes jitter delay the first consumer like those that events start just after it. They would otherwise
// miss its initial rebalance. It replaces the scenario's slices, and leaves their elements as they are.
func keepStartupTogether(s *scenario.Scenario) {
	if s.HasRecords() { // the startup then sets the phase of each member's batches, so it has to vary
		return
	}
	first := slices.MinFunc(s.Fleets, func(a, b scenario.Fleet) int { return cmp.Compare(a.StartAt, b.StartAt) }).StartAt
	follows := func(e scenario.Event) bool { return e.Do == scenario.Start && e.At > first && e.At < first+2**s.Jitter }
	if !slices.ContainsFunc(s.Events, follows) {
		return
	}
	// Jitter moves the first fleet only with an event that is no later than its start, and after time 0. This one starts no consumer.
	anchor := scenario.Event{At: first + time.Nanosecond, Do: scenario.Start}
	s.Events, s.Fleets = append(slices.Clip(s.Events), anchor), slices.Clone(s.Fleets)
	for i := range s.Fleets {
		s.Fleets[i].StartAt = max(s.Fleets[i].StartAt, anchor.At)
	}
}

// takeError returns what stopped the runner, and lets it go on with the next proposal.
func (b *Bench) takeError() (err error) {
	err, b.runner.Err = b.runner.Err, nil
	return err
}
