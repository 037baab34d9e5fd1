package tuning

import (
	"context"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/kafka"
	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/internal/safety"
	"simulate/sim/scenario"
)

// safeRanges finds the shortest round value of each timeout that is as safe as the chosen one.
func (s *Search) safeRanges(ctx context.Context, best *candidate) (ranges []safety.Range) {
	of := best.cell.Loaded.Scenario
	f, x := s.blamedFleet(of), s.exposure(of)
	add := func(param int, bounded bool, least, current, most time.Duration) {
		r := safety.Range{Key: remedy.Profile(f).OwnName(s.Study.Params[param].Key), Highest: most}
		r.Assumed = slices.ContainsFunc(s.checks(best), func(c safety.Check) bool {
			// A pause delays both heartbeats and polls. A batch delays heartbeats only in some clients.
			return c.Guess != nil && (param == s.knobs.poll || !c.Guess.IsBatch() || remedy.Profile(f).HandlerSilent)
		})
		if own := of.Settings(s.Study.Params[param].Paths); len(slices.Compact(own)) > 1 {
			r.Highest, r.Mixed = 0, true
		} else if bounded {
			r.Lowest = current
			c, below := s.shortestSafe(ctx, best, param, least, current)
			if param == s.knobs.session && (s.blames(answer.Crash) || s.blamesCrashLoop()) { // a shorter one is tempting then
				r.Below = below
			}
			if c != nil {
				r.Lowest, _ = scenario.ParseDuration(c.cell.Point[param])
				for i, shorter := range s.fleets(c.cell.Loaded.Scenario) {
					if request := shorter.Plan.Config.RequestTimeout; request < s.fleets(of)[i].Plan.Config.RequestTimeout {
						r.Request = request
					}
				}
			}
		}
		ranges = append(ranges, r)
	}
	shortest, longest := s.sessionBounds()
	atLimit, survived := f.Plan.Config.SessionTimeout == longest, s.report.Production.Chosen.Pause
	s.warnOfBrokerLimit(best, longest)
	if needed := answer.Covering(x.Pause, f.Plan.Config.HeartbeatInterval); remedy.AcceptedSession(f, needed) < needed &&
		needed <= answer.LongestForPauses {
		s.report.Warnings = append(s.report.Warnings, "The client refuses a session timeout of "+remedy.Span(needed)+
			". Raise "+remedy.Profile(f).OwnName(remedy.RequestKey)+" above that, and tune again.")
	}
	if !atLimit || x.Pause <= survived { // otherwise no allowed value is safe
		for _, each := range s.fleets(of) {
			shortest, longest = s.narrowSession(each, &x, shortest, longest)
		}
		longest = s.longestSafeSession(ctx, best, f.Plan.Config.SessionTimeout, longest)
		add(s.knobs.session, true, shortest, f.Plan.Config.SessionTimeout, longest)
	}
	leastPoll := time.Minute
	for _, each := range s.fleets(of) {
		leastPoll = max(leastPoll, each.Plan.Config.SessionTimeout, behindProbe(liveness.InBatch(each), x.Batch))
	}
	add(s.knobs.poll, x.Poll.Transient, leastPoll, f.Plan.RebalanceTimeout(), 0)
	for _, each := range s.fleets(of) {
		s.fitUnscripted(&ranges[len(ranges)-1], each, s.expose(of, each, remedy.Usual))
	}
	s.warnOfBatch(best, &x)
	if a := s.report.Production; a.Applies(answer.Static) && a.Chosen.Restart > 0 && hasLittleToSpare(x.Restart, a.Chosen.Restart) {
		s.report.Warnings = append(s.report.Warnings, "A restart of over "+remedy.Span(a.Chosen.Restart)+" evicts its static member. "+
			"The longest in the scenario takes "+remedy.Span(x.Restart.Round(time.Second))+".")
	}
	return ranges
}

// warnOfBrokerLimit asks for a higher limit on the session timeout, if a fault needs one and is short enough to wait out.
func (s *Search) warnOfBrokerLimit(best *candidate, limit time.Duration) {
	of, a := best.cell.Loaded.Scenario, s.report.Production
	c, pause := &s.blamedFleet(of).Plan.Config, s.pauseToOutlast(of)
	silence := pause + c.HeartbeatInterval
	if silence >= answer.LongestForPauses || s.causeIsOutage(of) || s.blames(answer.CrashLoop) {
		return
	}
	needed := answer.Covering(pause, c.HeartbeatInterval) // a lower limit would need a second broker restart
	if silence > limit {
		a.AboveLimit = needed
	}
	lacksMargin := pause > a.Chosen.Pause || best != s.present && answer.WithMargin(pause) > a.Chosen.Pause
	if c.SessionTimeout == limit && lacksMargin {
		s.report.Warnings = append(s.report.Warnings, "This is the longest session timeout that the brokers allow, and it has no margin. "+
			"Raise their limit to use "+remedy.Span(needed)+".")
	} else if silence > limit {
		s.report.Warnings = append(s.report.Warnings, "The brokers allow a session timeout of at most "+remedy.Span(limit)+
			". To outlast the pause, raise "+s.sessionLimitKey()+" on them, and use "+remedy.Span(needed)+".")
	}
}

// longestSafeSession returns the longest session timeout that evicts no more healthy members in the scenario than the chosen one.
// A long wait for a member that has exited can use up the timeouts of the others.
func (s *Search) longestSafeSession(ctx context.Context, best *candidate, chosen, most time.Duration) time.Duration {
	i := slices.IndexFunc(s.checks(best), func(c safety.Check) bool { return c.Name == safety.WholeScenario })
	if i < 0 || most <= chosen {
		return most
	}
	if s.blamesCrashLoop() || s.cause != nil && s.cause.OtherLoop != "" { // each crash adds a stale member before the last expires
		return chosen
	}
	for _, d := range slices.Backward(append(roundBetween(chosen+1, most-1), most)) {
		longer := s.step(best, s.knobs.session, remedy.Span(d)).to
		if longer != nil && !s.faults.Worse(ctx, s.checks(best)[i].Fault, s.checks(longer)[i].Fault, safety.ScreeningRuns) {
			return d
		}
	}
	return chosen
}

// tightSession returns the session timeout that the other commands propose for the longest pause, if the search chose a longer
// one only for its margin in a check. The backlog after a pause can use that up. Otherwise it returns 0.
func (s *Search) tightSession(ctx context.Context, a *safety.Assessment) (session time.Duration, check string) {
	if a.Ranges == nil || !a.Applies(answer.RaiseSession) || !s.blames(answer.Pause) {
		return 0, ""
	}
	of := s.best.cell.Loaded.Scenario
	c := &s.blamedFleet(of).Plan.Config
	proposed := answer.Covering(s.exposure(of).Pause, c.HeartbeatInterval)
	if proposed >= c.SessionTimeout {
		return 0, ""
	}
	shorter := s.step(s.best, s.knobs.session, remedy.Span(proposed)).to
	if shorter == nil {
		return 0, ""
	}
	o := s.objection(ctx, s.best, shorter)
	if o.reason != noMargin {
		return 0, ""
	}
	for i := range s.checks(shorter) { // the objection is only that of the first check
		if s.fails(ctx, shorter, i) {
			return 0, ""
		}
	}
	return proposed, o.check
}

// hasLittleToSpare reports whether a fault would exceed its limit if it lasted 20% longer.
func hasLittleToSpare(fault, limit time.Duration) bool { return fault+fault/5 > limit }

// narrowSession narrows the range of the session timeout by what one fleet needs, beyond what the runs show.
func (s *Search) narrowSession(f *scenario.Fleet, x *remedy.Exposure, shortest, longest time.Duration) (least, most time.Duration) {
	if remedy.Profile(f).PollCoversSession && !f.Plan.Config.ConsumerProtocol { // the client would not start
		longest = min(longest, f.Plan.Config.MaxPollInterval)
	}
	if !f.Plan.Config.ConsumerProtocol { // a new member that waits longer for a crashed one is removed
		longest = min(longest, max(kafka.NewMemberTimeout, f.Plan.Config.SessionTimeout))
	}
	blocked := s.exposure(s.present.cell.Loaded.Scenario).Session.OutlastsJoinPhase
	if blocked && f.Static && !x.Session.OutlastsJoinPhase { // with a longer one, a dead member would block rebalances again
		longest = max(f.Plan.Config.SessionTimeout, min(longest, remedy.LongestJoinPhase(f)))
	}
	if restart := x.Restart + f.Plan.Config.HeartbeatInterval; f.Static && x.Restart > 0 {
		shortest = max(shortest, min(restart, f.Plan.Config.SessionTimeout)) // with a shorter one, restarts would cause rebalances
	}
	return max(shortest, behindProbe(liveness.InPause(f), x.Pause)), remedy.AcceptedSession(f, longest)
}

// behindProbe returns the timeout that a fault needs once the liveness probe no longer cuts it short, or 0 if it does not.
func behindProbe(probe liveness.Check, fault time.Duration) time.Duration {
	if !probe.Restarts(fault) {
		return 0
	}
	return answer.WithMargin(fault)
}

// warnOfBatch names the risks of a measured batch that the chosen settings survive.
func (s *Search) warnOfBatch(best *candidate, x *remedy.Exposure) {
	batch, name := x.Batch, x.BatchName()
	f, survived := s.slowestFleet(best.cell.Loaded.Scenario), s.report.Production.Chosen.Batch
	ofStall := batch > remedy.FullBatch(best.cell.Loaded.Scenario, f) // so the time per record does not decide it
	guessed := slices.ContainsFunc(s.report.Production.Guesses, func(g safety.Guess) bool {
		return g.IsBatch() && (!ofStall || g.Set == "--longest-batch")
	})
	if guessed || survived == safety.Unlimited || batch > survived {
		return
	}
	hidden := remedy.HiddenPollTimeout(best.cell.Loaded.Scenario, f, x.Work)
	longest := "the longest " + name + " (" + remedy.Span(batch.Round(time.Second)) + ")"
	if batch > kafka.NewMemberTimeout && !f.Plan.Config.ConsumerProtocol {
		shorten := "Shorten the " + name
		if client := remedy.Profile(f); x.Work >= batch && s.blames(answer.SlowBatch) && client.Has(remedy.RecordsKey) {
			shorten += " with a lower " + client.OwnName(remedy.RecordsKey)
		}
		s.report.Warnings = append(s.report.Warnings, "A rebalance waits for "+longest+", and the coordinator drops a new member "+
			"after 5m of that. It then joins again. "+shorten+" if you can.")
	} else if hidden != "" && remedy.HasRates(s.Study.Base.Scenario, s.group()) {
		covering := answer.RoundUp(kafka.MostPollsToRevoke * x.Work)
		s.report.Warnings = append(s.report.Warnings, hidden+" If long batches follow each other, allow for "+remedy.Span(covering)+".")
	} else if hasLittleToSpare(batch, survived) {
		s.report.Warnings = append(s.report.Warnings, "These settings survive "+longest+" with less than 20% to spare. "+
			"Shorten it, or allow for "+remedy.Span(answer.RoundUp(answer.WithMargin(batch)))+".")
	}
}

// fitUnscripted raises the range of the poll or rebalance timeout to fit two delays that the runs may lack: a batch
// during a rebalance, and the back-off after a failed record.
func (s *Search) fitUnscripted(r *safety.Range, f *scenario.Fleet, x remedy.Exposure) {
	c, survived := &f.Plan.Config, s.report.Production.Chosen.Batch
	delaysRejoin := c.MaxPollInterval == 0 && survived != safety.Unlimited && !remedy.SilentInStall(f)
	measured := !s.report.Production.Chosen.Unformed && !s.report.Production.Chosen.Partial
	delay := c.Spring.BackOffBefore(c.Spring.MaxRetries)
	if delaysRejoin {
		delay = x.Batch
	}
	if delay == 0 || r.Lowest == 0 {
		return
	}
	fits := answer.RoundUp(answer.WithMargin(delay))
	if delay <= survived {
		fits = min(fits, f.Plan.RebalanceTimeout())
	} else if delaysRejoin && measured { // lint warns about a back-off
		fix := "Shorten the " + x.BatchName() + ", or raise " + r.Key + " to " + remedy.Span(fits) + "."
		if s.report.Production.Costly {
			fix = "Shorten the " + x.BatchName() + "."
		}
		s.report.Warnings = appendNew(s.report.Warnings, "A rebalance during the longest "+x.BatchName()+
			" ("+remedy.Span(delay.Round(time.Second))+") evicts its member. "+fix)
	}
	r.Lowest = max(r.Lowest, fits)
}
