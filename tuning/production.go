package tuning

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/safety"
	"simulate/internal/verdict"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// Without a goal or parameters, a search asks what to run in production. It first cures evictions of healthy members.
// It then makes one change at a time, for as long as one is safe and saves enough downtime a day.

const (
	failsFloor = "fails the floor"

	noParam = -1

	comparedRuns = 4 // of the whole scenario, for each configuration that the report compares with the result

	runsPerSetting = 120 // a rough total of short and whole runs, which only the progress bar uses
)

// plan sets the outcome and the best candidate of a production search.
func (s *Search) plan(ctx context.Context) error {
	s.expect(ctx, runsPerSetting*len(s.Study.Params), s.protocolRuns())
	s.cause = s.diagnose(ctx)
	if s.cause != nil && s.blamedFleet(s.Study.Base.Scenario).Plan.Config.ConsumerProtocol { // the group may have classic members too
		s.knobs.session = slices.IndexFunc(s.Study.Params, func(p Param) bool { return p.Key == remedy.GroupSessionKey })
	}
	cured, best := s.improved(ctx, s.report.Production)
	cured, best = s.tried(s.withLeaveOnClose(ctx, cured)), s.tried(s.withLeaveOnClose(ctx, best))
	if err := s.faultError(); err != nil {
		return err
	}
	for _, c := range slices.Compact([]*candidate{best, cured, s.present}) {
		s.race.budget = s.Budget - s.ended
		if err := s.spend(ctx, s.minFresh, s.present.fresh(), c.fresh()); err != nil {
			return err
		}
		if s.faults.BreaksFloor(ctx, s.present.cell.Loaded.Scenario, c.cell.Loaded.Scenario, s.group()) != "" {
			c.rejected, s.rejected = failsFloor, append(s.rejected, c)
			continue
		}
		if s.best = c; !s.evictsMore(c.fresh(), s.present.fresh()) && !s.failsMore(c.fresh(), s.present.fresh()) {
			break
		}
		c.rejected, s.rejected = moreEvictions, append(s.rejected, c)
	}
	if s.report.Outcome = Recommended; s.best == s.present {
		s.report.Outcome = KeepCurrent
	}
	compared := []*candidate{s.best, s.present, s.best.stressed(), s.present.stressed(), cmp.Or(s.defaults(), s.present)}
	for _, step := range slices.Concat(s.back(s.best), s.beside(s.best)) {
		if step.to != nil {
			compared = append(compared, s.tried(step.to))
		}
	}
	err := s.race.extend(ctx, distinct(compared), comparedRuns)
	s.curved = s.front(s.best)
	return err
}

func distinct(all []*candidate) (unique []*candidate) {
	for _, c := range all {
		if !slices.Contains(unique, c) {
			unique = append(unique, c)
		}
	}
	return unique
}

// tried counts a candidate among the searched configurations.
func (s *Search) tried(c *candidate) *candidate {
	if !slices.Contains(s.race.candidates, c) {
		s.race.candidates = append(s.race.candidates, c)
	}
	return c
}

// faultError returns what stopped the short runs.
func (s *Search) faultError() error {
	err := s.faults.Err
	if err == nil || errors.Is(err, errBudget) || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return &BrokenError{"a short run", err}
}

// improved returns the current settings with only the cures, and with the changes that are worth making too.
func (s *Search) improved(ctx context.Context, a *safety.Assessment) (cured, best *candidate) {
	if s.cause != nil && s.cause.Advises(answer.UndoChange) { // the event overrides what the search would vary
		return s.present, s.present
	}
	cured = s.tried(s.simplified(ctx, s.cure(ctx, s.withSmallerBatches(s.withTolerantProbe()), a), noParam))
	best = cured
	// No client setting changes a probe that kills pods while they boot, or repairs the brokers.
	killsAtBoot := s.blames(answer.LivenessProbe) && s.cause.Blame.Downtime == 0
	if a.OnlyCures = killsAtBoot || s.blames(answer.OffsetsWrites) || s.waitsForMetadata(); a.OnlyCures {
		return cured, best
	}
	exhausted := map[int]bool{}
	for range s.Study.Params { // enough rounds to change every setting
		next := s.bestMove(ctx, best, exhausted, a)
		if next == nil {
			break
		}
		if i := s.knobs.static; i >= 0 && next.settings[i] != best.settings[i] {
			clear(exhausted)
		}
		if i := s.knobs.assignor; i >= 0 && next.settings[i] != best.settings[i] { // its second round waits for a heartbeat
			delete(exhausted, s.knobs.heartbeat)
		}
		delete(exhausted, s.knobs.static) // its gain depends on every other setting
		best = next
	}
	if best != cured {
		best = s.simplified(ctx, best, noParam)
		if shorter := s.withoutRestartCover(ctx, best); shorter != nil {
			best = s.simplified(ctx, shorter, s.knobs.session) // other changes may have paid off only with the long timeout
		}
		// Static members, for example, do not wait for a longer timeout when they restart. In a crash loop, the back-off grows.
		if a.Costly && !s.blamesCrashLoop() {
			a.Costly = false
			best = s.cure(ctx, best, a)
		}
	}
	return cured, s.tried(best)
}

// waitsForMetadata reports whether the script's downtime is mostly a wait for a metadata refresh. Any change that moves
// that timer would seem to gain.
func (s *Search) waitsForMetadata() bool {
	return s.blames(answer.TopicChange) && slices.ContainsFunc(s.Study.Base.Scenario.Events, func(e scenario.Event) bool {
		return e.Do == scenario.Partitions
	})
}

// simplified reverts each change that the others have made unnecessary, except that of one parameter.
func (s *Search) simplified(ctx context.Context, c *candidate, keep int) *candidate {
	for _, step := range s.back(c) {
		needed := step.param == keep || step.param == s.knobs.records && s.sizeForCause() != ""
		if needed || step.to == nil || step.to == c || step.to == s.present {
			continue
		}
		with, without := c.cell.Loaded.Scenario, step.to.cell.Loaded.Scenario
		if g := s.screenedGain(ctx, without, with); g.Expected < g.Needs/2 && s.objection(ctx, c, step.to).reason == "" {
			return s.simplified(ctx, step.to, keep)
		}
	}
	return c
}

// shortestSafe returns a candidate with the shortest round value of a timeout that is as safe as its own, or nil. It also says
// why the next shorter value is not, or "" if it tested none.
func (s *Search) shortestSafe(ctx context.Context, from *candidate, param int, least, current time.Duration) (safe *candidate, below string) {
	values := roundBetween(least, current-1)
	for d := time.Hour; d < current; d *= 2 { // for a timeout that is effectively unlimited
		values = append(values, d)
	}
	for _, d := range values {
		c := s.step(from, param, remedy.Span(d)).to
		if c == nil {
			continue
		}
		o := s.objection(ctx, from, c)
		if o.reason == "" {
			return c, below
		}
		below = remedy.Span(d) + " " + o.text()
	}
	return nil, below
}

// separable looks for a recommended change that needs a full stop, while the others are safe and worth making alone.
func (s *Search) separable(ctx context.Context, current time.Duration) *safety.Option {
	now := s.present.cell.Loaded.Scenario
	for _, step := range s.back(s.best) {
		if step.to == nil || step.to == s.present {
			continue
		}
		without := step.to.cell.Loaded.Scenario
		if safety.ForRollout(without, s.best.cell.Loaded.Scenario) < safety.ForFullStop || s.objection(ctx, s.best, step.to).reason != "" {
			continue
		}
		if downtime, _ := s.perDay(ctx, without, s.dailyRuns()); current-downtime >= safety.LeastGain(now, without) {
			return &safety.Option{Change: s.Study.Params[step.param].Key + "=" + s.best.settings[step.param], Gain: current - downtime}
		}
	}
	return nil
}

// assessProduction measures what the current and the chosen settings survive.
func (s *Search) assessProduction(ctx context.Context) {
	a, now, then := s.report.Production, s.present.cell.Loaded.Scenario, s.best.cell.Loaded.Scenario
	a.Current, a.Chosen = s.faults.Limits(ctx, now, s.group()), s.faults.Limits(ctx, then, s.group())
	if a.Current.Lost > 0 && a.Chosen.Lost == 0 { // the table needs both
		a.Chosen.Lost = s.faults.Lost(ctx, then, s.group())
	} else if a.Chosen.Lost > 0 && a.Current.Lost == 0 {
		a.Current.Lost = s.faults.Lost(ctx, now, s.group())
	}
	if len(s.silent) > 0 { // a Java consumer sends no heartbeats during a batch that begins in a join
		a.Current.Batch, a.Chosen.Batch = min(a.Current.Batch, a.Current.Pause), min(a.Chosen.Batch, a.Chosen.Pause)
	}
	for i := range min(len(now.Fleets), len(then.Fleets)) {
		for _, fix := range remedy.Applied(&now.Fleets[i], &then.Fleets[i]) {
			if !slices.Contains(a.Fixes, fix) {
				a.Fixes = append(a.Fixes, fix)
			}
		}
	}
	leaves := a.Applies(answer.LeaveOnClose)
	plan := &s.fleets(then)[0].Plan
	a.Stateless = leaves && plan.Framework() == consumers.Streams && plan.Config.Streams.RestoreTime == 0
	a.Guesses, a.SlowFleet = safety.Guesses(now, s.group()), remedy.OnlyOverloaded(then, s.group())
	a.Backlogged = slices.ContainsFunc(now.Topics, func(t scenario.Topic) bool { return t.Backlog > 0 })
	a.Relief, a.Needed = remedy.Relief(then, s.group()), remedy.ConsumersFor(then, s.slowestFleet(then))
	if s.planned {
		a.Daily, a.Ranges = s.daily(ctx, now, then), s.safeRanges(ctx, s.best)
		a.Redelivered = s.faults.AddedRedeliveries(ctx, now, then, s.group())
		a.Separable = s.separable(ctx, a.Daily.Current)
		a.Current.Unformed, a.Chosen.Unformed = s.unformed, s.unformed && s.best == s.present
		if s.assessCures(ctx, a); len(a.Incurable) > 0 || a.Chosen.Unformed || a.Chosen.Partial {
			a.Ranges = nil // no value is safe then
		}
		s.warnOfOtherLoads(then)
		a.Tight, a.TightIn = s.tightSession(ctx, a)
		a.KeptStatic = s.keepsStatic(now, s.fleets(now)[0]) && safety.HasDeployment(now, s.group())
		session := s.expose(now, s.blamedFleet(now), remedy.Usual).Session
		a.WaitsLongForCrashes = session.Failure && !session.Transient && min(session.Value, a.Current.Crash) > 2*answer.DefaultSession
		a.Cause, a.Unblamed, a.Problem = s.remainingCause(ctx, a), s.unblamed, s.problem
		a.ShorterIsUseless = s.shorterIsUseless(ctx)
		a.Relaxed = s.knobs.probe >= 0 && s.best.settings[s.knobs.probe] != s.present.settings[s.knobs.probe]
	}
}

// shorterIsUseless reports whether stale members are the cause, but evicting them sooner would save no downtime. That
// happens if their replacements need longer to restore state than the old processes take to return.
func (s *Search) shorterIsUseless(ctx context.Context) bool {
	of := s.best.cell.Loaded.Scenario
	if s.cause == nil || !s.cause.Blame.Stale || s.knobs.session < 0 || s.blamedFleet(of).Plan.Config.SessionTimeout < answer.DefaultSession {
		return false
	}
	shorter := s.step(s.best, s.knobs.session, remedy.Span(answer.ShortestSession)).to
	return shorter != nil && s.screenedGain(ctx, of, shorter.cell.Loaded.Scenario).Expected < safety.ForRestart.Seconds()
}

// diagnose finds the cause in a scenario that scripts an incident. Events with rates stand for ordinary life and have no one
// cause, unless a planned change, a shared ID or a hang does serious harm that the search cannot remove.
func (s *Search) diagnose(ctx context.Context) *answer.Finding {
	run, _, err := runner.RunUnjudged(ctx, s.Study.Base.Replication(0))
	if err != nil || run.Outcome != runner.Finished { // the search has made this run, so it was interrupted
		return nil
	}
	if remedy.CrashesOften(s.Study.Base.Scenario, s.group()) {
		s.report.Warnings = append(s.report.Warnings, "Each process crashes several times a day. "+
			answer.Describe(answer.ClientNamed(""), answer.FindCrash)[0].Change+".")
		s.unblamed = true
	}
	cause := verdict.RootCause(&run, s.group())
	s.diagnosed = &run
	// Whether an autoscaler settles depends on the seed.
	followsLag := slices.ContainsFunc(s.fleets(s.Study.Base.Scenario), remedy.FollowsLag)
	for r := 1; cause == nil && followsLag && r < fewestCompared; r++ {
		if other, _, err := runner.RunUnjudged(ctx, s.Study.Base.Replication(r)); err == nil && other.Outcome == runner.Finished {
			cause, s.diagnosed = verdict.RootCause(&other, s.group()), &other
		}
	}
	s.unformed = !run.Summary.Group(s.group()).Assigned
	if cause == nil {
		if f := verdict.Unblamed(&run, s.group()); f != nil {
			s.report.Warnings = append(s.report.Warnings, "With the current settings, "+f.Summary+". "+answer.Sentences(f.Fixes[0]))
			s.unblamed, s.problem = true, f.Summary
		}
		return nil
	}
	hangs := cause.Blame.Fault == answer.Stall && s.hangsWithoutBatchTime()
	avoidable := cause.Blame.Fault.Planned() && cause.Level == answer.Bad && len(cause.Fixes) > 0 || cause.Blame.Fault == answer.DuplicateID
	if remedy.HasRates(s.Study.Base.Scenario, s.group()) && !avoidable && !hangs && !s.unformed {
		return nil
	}
	return cause
}

// remainingCause returns the cause without the fixes that the chosen settings make unnecessary.
func (s *Search) remainingCause(ctx context.Context, a *safety.Assessment) *answer.Finding {
	if s.cause == nil {
		return nil
	}
	var needless []answer.FixID
	restart := s.exposure(s.best.cell.Loaded.Scenario).Restart
	if outlasts := a.Applies(answer.RaiseSession) && restart > 0 && a.Chosen.Restart > restart; outlasts || a.Applies(answer.Dynamic) {
		needless = append(needless, answer.RestartSooner)
	}
	if a.Applies(answer.RaiseRetries) {
		needless = append(needless, answer.RaiseRetries)
	}
	forLongBatches := []answer.FixID{answer.TolerantProbe, answer.RaiseGrace, answer.RaiseMinimum}
	if a.Applies(answer.FewerRecords) && slices.ContainsFunc(forLongBatches, s.cause.Advises) && s.hasNoCause(ctx, s.best) {
		needless = append(needless, forLongBatches...)
	}
	cause := *s.cause
	cause.Fixes = slices.DeleteFunc(slices.Clone(cause.Fixes), func(fix answer.Fix) bool { return slices.Contains(needless, fix.ID) })
	return &cause
}

// hasNoCause reports whether no fault harms the group in several runs with a candidate's settings.
func (s *Search) hasNoCause(ctx context.Context, c *candidate) bool {
	for r := range fewestCompared {
		run, _, err := runner.RunUnjudged(ctx, c.cell.Loaded.Replication(r))
		if err != nil || run.Outcome != runner.Finished || verdict.RootCause(&run, s.group()) != nil {
			return false
		}
	}
	return true
}

func (s *Search) hasPollTimeout() bool {
	return slices.ContainsFunc(s.fleets(s.Study.Base.Scenario), func(f *scenario.Fleet) bool { return f.Plan.Config.MaxPollInterval > 0 })
}

// hangsWithoutBatchTime reports whether consumers hang at a measured rate, and no batch can size a shorter poll interval.
func (s *Search) hangsWithoutBatchTime() bool {
	base := s.Study.Base.Scenario
	return s.hasPollTimeout() && safety.HasMeasuredHang(base, s.group()) && !s.exposure(base).Poll.Transient
}
