package tuning

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"simulate/internal/answer"
	"simulate/internal/impact"
	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/internal/safety"
	"simulate/sim/scenario"
)

// longestForBatch is the longest session timeout that is a reasonable cure for a client that sends no heartbeats during
// a batch. A longer silence should fail over like a crash.
const longestForBatch = 5 * time.Minute

// cure changes the settings until no check evicts a healthy member, unless only a guess makes it do so.
func (s *Search) cure(ctx context.Context, c *candidate, a *safety.Assessment) *candidate {
	for i := range s.checks(c) {
		if !s.fails(ctx, s.present, i) || s.doubt(ctx, i) != nil {
			continue
		}
		if !s.fails(ctx, c, i) {
			c = s.withMargin(ctx, c, i)
			continue
		}
		switch next := s.cureCheck(ctx, c, i); {
		case next == nil:
		case s.objection(ctx, c, next).reason != "":
			a.Conflicting = appendNew(a.Conflicting, s.checks(c)[i].Name)
		case s.leavesItToProbe(ctx, next, i):
			a.ProbeKills = true
		case s.harmful(ctx, c, next, i):
			a.PartlyCurable = s.blames(answer.Coordinator) || s.checks(next)[i].Floor && s.fails(ctx, next, i)
			a.Costly = !a.PartlyCurable && !s.blames(answer.TopicChange) // a longer timeout only postpones that
		default:
			c = next
		}
		c = s.withoutRefusals(ctx, c, i)
	}
	return c
}

// withoutRefusals makes static members dynamic if that ends the fatal errors of a check. Its evictions may have no cure.
func (s *Search) withoutRefusals(ctx context.Context, c *candidate, i int) *candidate {
	refused := s.knobs.static >= 0 && slices.ContainsFunc(s.fleets(c.cell.Loaded.Scenario), isRefusedAfterCrash)
	if !refused || remedy.Rollback(c.cell.Loaded.Scenario, s.group()) != nil || !s.hasFatalErrors(ctx, c, i) {
		return c
	}
	next := s.step(c, s.knobs.static, "false").to
	if next == nil || s.hasFatalErrors(ctx, next, i) || s.objection(ctx, c, next).reason != "" {
		return c
	}
	return next
}

func isRefusedAfterCrash(f *scenario.Fleet) bool { return f.Static && remedy.RefusedAfterCrash(f) }

func (s *Search) hasFatalErrors(ctx context.Context, c *candidate, i int) bool {
	check := s.checks(c)[i]
	return impact.Failures.Mean(safety.Impacts(s.faults.Sample(ctx, check.Fault, check.Runs))) > 0
}

// loops reports whether the script's long batches keep restarting a rebalance. That costs no downtime and evicts no member.
func (s *Search) loops() bool {
	base := s.Study.Base.Scenario
	return s.blames(answer.SlowBatch) && remedy.OutlastsSync(base, s.slowestFleet(base)) && impact.Loops(s.diagnosed.Summary.Group(s.group()))
}

// sizeForCause returns the batch size that removes the cause if no check would call for it, or "". That holds for such a loop,
// and for batches beside another fault, whose longer timeout would cover them only until the next backlog.
func (s *Search) sizeForCause() string {
	base := s.Study.Base.Scenario
	if s.loops() {
		return strconv.Itoa(remedy.BatchSize(base, s.slowestFleet(base)))
	}
	if !s.blames(answer.SlowBatch) || s.cause.Blame.HealthyEvictions == 0 || s.cause.Besides == "" {
		return ""
	}
	for _, p := range remedy.Propose(s.subjects()...) {
		if changes := p.Changes(base, s.group()); p.ID == answer.FewerRecords && len(changes) > 0 {
			return changes[0].Value
		}
	}
	return ""
}

// withSmallerBatches lowers the batch size if the cause needs that.
func (s *Search) withSmallerBatches(c *candidate) *candidate {
	if size := s.sizeForCause(); size != "" && s.knobs.records >= 0 {
		return cmp.Or(s.step(c, s.knobs.records, size).to, c)
	}
	return c
}

// withMargin lengthens the timeouts if the cure for another check passes this one only barely.
func (s *Search) withMargin(ctx context.Context, c *candidate, i int) *candidate {
	check := s.checks(c)[i]
	if check.Floor || check.Guess != nil || !s.faults.Harms(ctx, check.Longer, check.Runs) {
		return c
	}
	next := s.cureCheck(ctx, c, i)
	if next == nil || s.objection(ctx, c, next).reason != "" || s.leavesItToProbe(ctx, next, i) || s.harmful(ctx, s.present, next, i) {
		return c
	}
	return next
}

// fails reports whether a check does harm to a candidate that needs a cure.
func (s *Search) fails(ctx context.Context, c *candidate, i int) bool {
	check := s.checks(c)[i]
	return s.faults.Harms(ctx, check.Fault, check.Runs)
}

// doubt returns the guess because of which the current settings fail a check, or nil if they fail it anyway.
func (s *Search) doubt(ctx context.Context, i int) *safety.Guess {
	check := s.checks(s.present)[i]
	mild, guess := safety.Milder(s.present.cell.Loaded.Scenario, s.group())
	if check.Floor || guess == nil || s.faults.Harms(ctx, safety.Checks(mild, s.group())[i].Fault, check.Runs) {
		return nil
	}
	return cmp.Or(check.Guess, guess)
}

// assessCures notes what the chosen settings do about each check that the current ones fail.
func (s *Search) assessCures(ctx context.Context, a *safety.Assessment) {
	of := s.best.cell.Loaded.Scenario
	c := &s.blamedFleet(of).Plan.Config
	pause := s.exposure(of).Pause
	// Once another fault is gone, the longest timeout may do, if without its margin.
	otherCause := s.cause != nil && !s.blames(answer.Pause) && !s.blames(answer.Network)
	neverWaitedOut := pause > s.pauseToOutlast(of)
	mayBeCurable := otherCause && !neverWaitedOut && pause+c.HeartbeatInterval < answer.LongestForPauses
	a.Capped = c.SessionTimeout <= answer.LongestForPauses && answer.IsOutage(pause, c.HeartbeatInterval) && !mayBeCurable
	a.GivesUpID = s.diagnosed != nil && s.givesUpID()
	a.EndsLoop = s.loops() && !remedy.OutlastsSync(of, s.slowestFleet(of))
	named := false // one of the scenario's own faults is cured
	for i, check := range s.checks(s.present) {
		if !s.fails(ctx, s.present, i) {
			continue
		}
		switch now, guess, remains := s.checks(s.best)[i], s.doubt(ctx, i), s.fails(ctx, s.best, i); {
		case guess != nil && remains:
			a.Doubt = cmp.Or(a.Doubt, &safety.Doubt{Fault: now.Name, Guess: guess, OnlyOverruns: s.onlyOverruns(ctx, now)})
		case remains:
			if check.Name == safety.WholeScenario && s.hasFatalErrors(ctx, s.present, i) && !s.hasFatalErrors(ctx, s.best, i) {
				a.Cured, a.OnlyErrors = slices.Insert(a.Cured, 0, check.Name), true
			}
			if s.onlyOverruns(ctx, now) {
				s.report.Warnings = appendNew(s.report.Warnings, "Members still exceed max.poll.interval.ms in "+now.Name+
					". They are not evicted, but process those batches again.")
				a.Ranges = nil
				continue
			}
			a.Incurable = appendNew(a.Incurable, now.Name)
			harm := s.faults.Harm(ctx, now.Fault, now.Runs)
			if check.Floor && 10*harm < now.Runs || check.Name == safety.WholeScenario && 5*harm < now.Runs {
				a.Rare = append(a.Rare, now.Name)
			}
			for _, run := range s.faults.Sample(ctx, now.Fault, min(now.Runs, safety.ScreeningRuns)) {
				a.Fatal = cmp.Or(a.Fatal, run.Fatal)
			}
		case guess != nil:
		case check.Name != safety.WholeScenario:
			a.Cured, named = appendNew(a.Cured, check.Name), named || !check.Floor && s.standsForCause(check)
		case !named: // the script needs more than the floor, so it is the first reason
			a.Cured = slices.Insert(a.Cured, 0, check.Name)
			runs := s.faults.Sample(ctx, check.Fault, check.Runs)
			evicts := slices.ContainsFunc(runs, func(r safety.Result) bool { return r.HealthyEvictions > 0 })
			fails := s.hasFatalErrors(ctx, s.present, i)
			a.OnlyErrors, a.OnlyOverruns = !evicts && fails, !evicts && !fails
		}
	}
}

// standsForCause reports whether the fault of a check lasts as long as the one that evicts healthy members in the script, if any.
func (s *Search) standsForCause(check safety.Check) bool {
	if s.cause == nil || s.cause.Blame.HealthyEvictions == 0 {
		return true
	}
	return answer.WithMargin(check.Scenario.Events[0].For.A) >= s.cause.Blame.Longest
}

// givesUpID reports whether a network fault or failover of the scenario costs a member its ID, and not only its session.
func (s *Search) givesUpID() bool {
	return slices.ContainsFunc(s.subjects(), func(x remedy.Subject) bool { return x.Case().GivesUpID })
}

// subjects returns the faults of the diagnosed run.
func (s *Search) subjects() (all []remedy.Subject) {
	g := s.diagnosed.Summary.Group(s.group())
	for _, f := range s.diagnosed.Faults.Of(g) {
		all = append(all, remedy.Subject{Scenario: s.diagnosed.Input, Group: g, Fault: f})
	}
	return all
}

// onlyOverruns reports whether a failed check evicts no member, and lets the group make progress.
func (s *Search) onlyOverruns(ctx context.Context, c safety.Check) bool {
	runs := safety.Impacts(s.faults.Sample(ctx, c.Fault, c.Runs))
	return impact.Overruns.Mean(runs) > 0 && impact.HealthyEvictions.Mean(runs)+impact.Failures.Mean(runs)+impact.Stalls.Mean(runs) == 0
}

// harmful reports whether the judge of all commands rejects a cure for the scenario's script. It cannot weigh rates, and
// the other checks are for ordinary trouble that a timeout has to tolerate, except during a crash loop.
func (s *Search) harmful(ctx context.Context, from, to *candidate, i int) bool {
	now, loops := from.cell.Loaded.Scenario, s.blamesCrashLoop()
	curesScript := i >= 0 && s.checks(from)[i].Name == safety.WholeScenario
	curesFailover := i >= 0 && safety.OfBrokers([]string{s.checks(from)[i].Name})
	// The group would pay for the cure in every crash, in every rebalance or in its own failovers, or for only part of a cure.
	if loops || s.causeHoldsRebalance(now) || curesFailover && (s.blames(answer.Coordinator) || s.fails(ctx, to, i)) {
		i = slices.IndexFunc(s.checks(from), func(c safety.Check) bool { return c.Name == safety.WholeScenario })
	}
	if i < 0 || s.checks(from)[i].Name != safety.WholeScenario || remedy.HasRates(now, s.group()) {
		return false
	}
	waitsLonger := s.toleratesLongerStall(now, to.cell.Loaded.Scenario)
	// A cure for the evictions of another fault does not prolong that rebalance.
	waitsForCause := s.causeHoldsRebalance(now) && (waitsLonger || s.cause.Blame.HealthyEvictions > 0)
	if curesScript && (waitsForCause || waitsLonger && s.hasServiceOutage(now)) || s.causeIsOutage(now) {
		return true
	}
	runs := func(c safety.Check) []impact.Impact { return safety.Impacts(s.faults.Sample(ctx, c.Fault, c.Runs)) }
	after := runs(s.checks(to)[i])
	effect := impact.Judge(runs(s.checks(s.beforeLongerSession(from, to))[i]), after, safety.Partitions(now, s.group()))
	if s.cause != nil && s.cause.Blame.BlockingStall() && waitsLonger {
		return effect != answer.Helps || impact.Stuck.Mean(after) > 0 // unless only the evictions started those rebalances
	}
	return effect == answer.Harmful || loops && effect == answer.TradeOff
}

// beforeLongerSession returns the settings with which to compare a cure. If it adds to an earlier increase of the session timeout,
// both count as one change, as in the other commands. The second step alone would seem to cost much for the few evictions left.
func (s *Search) beforeLongerSession(from, to *candidate) *candidate {
	k := s.knobs.session
	if k < 0 || from.cell.Point[k] == to.cell.Point[k] || from.cell.Point[k] == s.present.cell.Point[k] {
		return from
	}
	return cmp.Or(s.step(from, k, s.present.cell.Point[k]).to, from)
}

// leavesItToProbe reports whether a session timeout only seems to cure a fault, because the liveness probe now kills the
// pod first.
func (s *Search) leavesItToProbe(ctx context.Context, c *candidate, i int) bool {
	check := s.checks(c)[i]
	f, was := s.blamedFleet(check.Scenario), s.blamedFleet(s.present.cell.Loaded.Scenario)
	session := f.Plan.Config.SessionTimeout
	if session <= was.Plan.Config.SessionTimeout || f.Pod == nil || f.Pod.Liveness == nil {
		return false
	}
	endsPause := func(e scenario.Event) bool {
		pause := e.For.Quantile(0.5)
		return e.Do == scenario.Pause && pause > session && liveness.InPause(f).Restarts(pause)
	}
	runs := func(c *candidate) []impact.Impact {
		return safety.Impacts(s.faults.Sample(ctx, s.checks(c)[i].Fault, min(check.Runs, safety.ScreeningRuns)))
	}
	return slices.ContainsFunc(check.Scenario.Events, endsPause) || impact.KillsInstead(runs(s.present), runs(c))
}

// blames reports whether a fault is the cause in the scenario's script.
func (s *Search) blames(fault answer.Fault) bool {
	return s.cause != nil && s.cause.Blame.Fault == fault
}

func (s *Search) blamesCrashLoop() bool {
	return s.blames(answer.CrashLoop) || s.cause != nil && s.cause.Problem() == string(answer.CrashLoop)
}

// toleratesLongerStall reports whether a change raises a timeout that removes a stalled member.
func (s *Search) toleratesLongerStall(before, after *scenario.Scenario) bool {
	was, will := s.blamedFleet(before), s.blamedFleet(after)
	endsBySession := was.Static || remedy.Profile(was).HandlerSilent
	return will.Plan.RebalanceTimeout() > was.Plan.RebalanceTimeout() ||
		endsBySession && will.Plan.Config.SessionTimeout > was.Plan.Config.SessionTimeout
}

// causeHoldsRebalance reports whether the script's cause is a scripted delay within a rebalance. The whole group waits for it.
func (s *Search) causeHoldsRebalance(of *scenario.Scenario) bool {
	scripted := slices.ContainsFunc(remedy.Events(of, s.group()), func(e scenario.Event) bool { return e.Do == scenario.SlowRevoke })
	return s.cause != nil && (s.cause.Blame.Fault == answer.SlowAssignor || s.cause.Blame.Fault == answer.SlowCallback && scripted)
}

// causeIsOutage reports whether the script's cause is nothing to wait out: writes that the brokers fail, a service that
// stays down, or a network fault so long that its partitions should fail over.
func (s *Search) causeIsOutage(of *scenario.Scenario) bool {
	if s.cause == nil {
		return false
	}
	f, fault := s.blamedFleet(of), s.cause.Blame.Fault
	if fault == answer.OffsetsWrites {
		return true
	}
	if fault == answer.Stall {
		return s.hasServiceOutage(of)
	}
	return fault == answer.Network && len(withoutNetworkOutages(of, f).Events) < len(of.Events)
}

func (s *Search) hasServiceOutage(of *scenario.Scenario) bool {
	return slices.ContainsFunc(of.Events, func(e scenario.Event) bool {
		return remedy.Affects(&e, s.blamedFleet(of)) && answer.IsServiceOutage(e.Cause, e.For.Quantile(0.5))
	})
}

// pauseToOutlast returns the longest silence that a session timeout should cover. Without rates, that is no network outage.
func (s *Search) pauseToOutlast(of *scenario.Scenario) time.Duration {
	if !remedy.HasRates(of, s.group()) {
		of = withoutNetworkOutages(of, s.blamedFleet(of))
	}
	return s.exposure(of).Pause
}

// withoutNetworkOutages leaves out the network drops of a fleet that are so long that its partitions should fail over.
func withoutNetworkOutages(of *scenario.Scenario, f *scenario.Fleet) *scenario.Scenario {
	rest := *of
	rest.Events = slices.DeleteFunc(slices.Clone(of.Events), func(e scenario.Event) bool {
		return e.Do == scenario.Drop && remedy.Affects(&e, f) && answer.IsOutage(e.For.Quantile(0.5), f.Plan.Config.HeartbeatInterval)
	})
	return &rest
}

// cureCheck finds what the most lenient settings achieve, then moves each back as far as that result holds. It returns
// nil if they achieve nothing.
func (s *Search) cureCheck(ctx context.Context, from *candidate, i int) *candidate {
	ladders, point := s.cureLadders(from), slices.Clone(from.cell.Point)
	for _, l := range ladders {
		point[l.param] = l.values[len(l.values)-1]
	}
	lenient, err := s.at(point)
	if err != nil {
		return nil
	}
	check, before := s.checks(lenient)[i], s.checks(from)[i]
	withMargin := !s.faults.Harms(ctx, check.Longer, check.Runs)
	if !withMargin && 2*s.faults.Harm(ctx, check.Fault, check.Runs) > s.faults.Harm(ctx, before.Fault, check.Runs) {
		return nil
	}
	passes := func(c *candidate) bool {
		then := s.checks(c)[i]
		if s.leavesItToProbe(ctx, c, i) && !s.leavesItToProbe(ctx, lenient, i) {
			return false
		}
		if withMargin {
			return !s.faults.Harms(ctx, then.Longer, then.Runs) && !s.faults.Harms(ctx, then.Fault, then.Runs)
		}
		// If one fault of a script has no cure or no margin, the timeouts for the others still need theirs.
		losesMargin := check.Name == safety.WholeScenario && s.faults.Worse(ctx, check.Longer, then.Longer, then.Runs)
		return !losesMargin && !s.faults.Worse(ctx, check.Fault, then.Fault, then.Runs)
	}
	var best *candidate
	climb := func(l ladder) *candidate {
		for _, point[l.param] = range l.values {
			if c, err := s.at(point); err == nil && c.obstacle == "" && passes(c) {
				return c
			}
		}
		return nil
	}
	for _, l := range ladders {
		best = climb(l)
	}
	// A longer session timeout raises the rebalance timeout with it, and that alone may be the cure.
	if k := &s.knobs; best != nil && k.poll >= 0 && best.cell.Point[k.poll] != point[k.poll] {
		point[k.poll] = best.cell.Point[k.poll]
		if i := slices.IndexFunc(ladders, func(l ladder) bool { return l.param == k.session }); i >= 0 {
			best = cmp.Or(climb(ladders[i]), best)
		}
	}
	return best
}

// ladder lists values of one parameter in the order in which they are tried.
type ladder struct {
	param  int
	values []string
}

// cureLadders lists each setting from its value in c to the most lenient one. The first ladder is the last resort: a
// shorter batch is a better cure than a longer timeout.
func (s *Search) cureLadders(c *candidate) (all []ladder) {
	of, fleets := c.cell.Loaded.Scenario, s.fleets(c.cell.Loaded.Scenario)
	add := func(param int, values []string) {
		if param >= 0 {
			all = append(all, ladder{param, append([]string{c.cell.Point[param]}, values...)})
		}
	}
	session, poll, longest := fleets[0].Plan.Config.SessionTimeout, fleets[0].Plan.RebalanceTimeout(), answer.LongestForPauses
	if rest := withoutNetworkOutages(of, fleets[0]); len(rest.Events) < len(of.Events) && !remedy.HasRates(of, s.group()) {
		// The longest session would delay every failover, and still not outlast those.
		longest = min(longest, max(answer.DefaultSession, answer.Covering(s.exposure(rest).Pause, fleets[0].Plan.Config.HeartbeatInterval)))
	}
	_, allowed := s.sessionBounds()
	records, usual := 0, answer.DefaultSession
	for _, f := range fleets {
		records, allowed = max(records, remedy.RecordsPerPoll(of, f)), remedy.AcceptedSession(f, allowed)
		session, poll = min(session, f.Plan.Config.SessionTimeout), min(poll, f.Plan.RebalanceTimeout())
		usual = min(usual, answer.UsualSession(f.Plan.Client, f.Plan.Config.RequestTimeout))
		if remedy.Profile(f).HandlerSilent || remedy.CanExpireInBatch(of, f) {
			longest = max(longest, min(answer.RoundUp(2*s.exposure(of).Batch), longestForBatch))
		}
	}
	if slices.ContainsFunc(fleets, isRefusedAfterCrash) { // no timeout prevents that error
		add(s.knobs.static, []string{"false"})
	}
	add(s.knobs.poll, durations(roundBetween(poll+1, answer.RoundTimeouts[len(answer.RoundTimeouts)-1])))
	// A session that has to grow starts from the usual one. It comes down again if that is worth it.
	add(s.knobs.session, durations(roundBetween(max(session+1, min(usual, allowed)), min(longest, allowed))))
	if i := slices.IndexFunc(fleets, func(f *scenario.Fleet) bool { return remedy.MoreRetries(f) != "" }); i >= 0 {
		add(s.knobs.retries, []string{remedy.MoreRetries(fleets[i])})
	}
	sizes := slices.DeleteFunc(fewerRecords(records), func(value string) bool {
		return s.knobs.records < 0 || s.step(c, s.knobs.records, value).to == nil
	})
	// A larger batch may end the evictions too, but every rebalance would wait for it.
	advised := slices.Index(sizes, strconv.Itoa(remedy.BatchSize(of, s.slowestFleet(of))))
	add(s.knobs.records, sizes[max(0, advised):])
	return all
}

func roundBetween(least, most time.Duration) []time.Duration {
	return slices.DeleteFunc(slices.Clone(answer.RoundTimeouts), func(d time.Duration) bool { return d < least || d > most })
}

// fewerRecords lists round values of max.poll.records below the current one, the largest first.
func fewerRecords(current int) (values []string) {
	for _, n := range answer.RoundRecords {
		if n < current {
			values = append(values, strconv.Itoa(n))
		}
	}
	return values
}

func (s *Search) checks(c *candidate) []safety.Check {
	if c.checks == nil {
		c.checks = safety.Checks(c.cell.Loaded.Scenario, s.group())
	}
	return c.checks
}

// objection is why a change is unsafe.
type objection struct {
	reason string        // "" if it is safe
	guess  *safety.Guess // set if it would be safe with the values as assumed
	check  string        // the name of the check that objects
}

// text says what is wrong with a value.
func (o objection) text() string {
	if o.reason == noMargin {
		return "has no margin in " + o.check
	}
	return "evicts healthy consumers in " + o.check
}

// objection compares a change with the settings before it. A shorter timeout has to pass its checks with their margin,
// unless the check fails already. Other changes only must not make a check worse.
func (s *Search) objection(ctx context.Context, from, to *candidate) (o objection) {
	for i, after := range s.checks(to) {
		before, n := s.checks(from)[i], after.Runs
		if !s.faults.Harms(ctx, after.Longer, n) {
			continue
		}
		switch worse := s.faults.Worse(ctx, before.Fault, after.Fault, n); {
		case worse && after.Floor:
			return objection{reason: failsFloor, check: after.Name}
		case worse:
			return objection{reason: moreEvictions, check: after.Name}
		case after.HasLessTimeThan(&before, s.silent != nil) && !s.faults.Harms(ctx, before.Fault, n), s.faults.Worse(ctx, before.Longer, after.Longer, n):
			if after.Guess == nil {
				return objection{reason: noMargin, check: after.Name}
			}
			if o.guess == nil {
				o = objection{noMargin, after.Guess, after.Name}
			}
		}
	}
	return o
}
