package tuning

import (
	"context"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/sim/scenario"
)

// withSessionForMembership gives a group whose membership has just changed the session timeout that suits it. Static members
// need one that outlasts a restart. With such a timeout, a dynamic member that crashes stops its whole group.
func (s *Search) withSessionForMembership(ctx context.Context, from, to *candidate) *candidate {
	of := to.cell.Loaded.Scenario
	for _, f := range s.fleets(of) {
		if covering := s.sessionForRestarts(of, f); f.Static && covering > f.Plan.Config.SessionTimeout {
			return s.step(to, s.knobs.session, remedy.Span(covering)).to
		}
	}
	if slices.ContainsFunc(s.fleets(of), remedy.HasState) {
		return to
	}
	both := s.withoutRestartCover(ctx, to)
	if both == nil {
		return to
	}
	// The membership must not take the credit for what the shorter timeout saves alone.
	if timeoutAlone := s.step(from, s.knobs.session, both.cell.Point[s.knobs.session]).to; timeoutAlone != nil {
		if g := s.screenedGain(ctx, timeoutAlone.cell.Loaded.Scenario, both.cell.Loaded.Scenario); g.Expected < g.Needs {
			return to
		}
	}
	return both
}

// withCheaperRebalances adds cooperative rebalancing or more heartbeats, if dynamic members pay off only with that. Static
// members hardly rebalance, so such a change gains nothing alone either.
func (s *Search) withCheaperRebalances(ctx context.Context, from, to *candidate) *candidate {
	before, k := from.cell.Loaded.Scenario, &s.knobs
	paysOff := func(c *candidate) bool {
		g := s.screenedGain(ctx, before, c.cell.Loaded.Scenario)
		return g.Least >= 2*g.Needs // for two changes
	}
	turnsDynamic := to != nil && to.settings[k.static] == "false"
	if !turnsDynamic || !remedy.HasRates(before, s.group()) || slices.ContainsFunc(s.fleets(before), remedy.HasState) || paysOff(to) {
		return to
	}
	for _, l := range s.ladders(to) {
		if (l.param == k.heartbeat || l.param == k.assignor) && len(l.values) > 0 {
			if both := s.step(to, l.param, l.values[0]).to; both != nil && paysOff(both) {
				return both
			}
		}
	}
	return to
}

// sessionForRestarts returns the session timeout that a static member needs to outlast the scenario's restarts.
func (s *Search) sessionForRestarts(of *scenario.Scenario, f *scenario.Fleet) time.Duration {
	_, longest := s.sessionBounds()
	return min(answer.Covering(s.exposure(of).Restart, f.Plan.Config.HeartbeatInterval), longest)
}

// withoutRestartCover lowers the session timeout of a group that has become dynamic, as far as is safe. It returns nil if
// there is nothing to lower. Under the consumer protocol, a crashed member stops only its own partitions, static or not.
func (s *Search) withoutRestartCover(ctx context.Context, c *candidate) *candidate {
	was := s.fleets(s.present.cell.Loaded.Scenario)
	for i, f := range s.fleets(c.cell.Loaded.Scenario) {
		if !was[i].Static || f.Static || f.Plan.Config.ConsumerProtocol {
			continue
		}
		if shorter, _ := s.shortestSafe(ctx, c, s.knobs.session, answer.DefaultSession, f.Plan.Config.SessionTimeout); shorter != nil {
			return shorter
		}
	}
	return nil
}

// warnOfLocalState names what the scenario may lack if the recommendation makes restarts move partitions or tasks.
func (s *Search) warnOfLocalState() {
	a, base := s.report.Production, s.Study.Base.Scenario
	mayLackVolume := func(f *scenario.Fleet) bool {
		return remedy.HasState(f) && f.Pod == nil && f.Plan.Config.Streams.PersistentState
	}
	if a.Applies(answer.LeaveOnClose) && slices.ContainsFunc(s.fleets(base), mayLackVolume) {
		s.report.Warnings = slices.Insert(s.report.Warnings, 0, answer.NeedsVolume+": without one, leaving on close can add downtime.")
	}
	movesForFree := func(f *scenario.Fleet) bool {
		keepsID := f.Static && !f.RandomInstanceID && !f.SharedInstanceID && !base.IsDeployment(f)
		return keepsID && remedy.CallbackTime(f) == 0 && remedy.CanChooseAssignor(f) // Streams has restore-time
	}
	if !a.Applies(answer.Dynamic) || !slices.ContainsFunc(s.fleets(base), movesForFree) {
		return
	}
	instead := "give that time as on-assign and tune again."
	if a.OnlyErrors { // the search would end those errors at any cost
		instead = "keep the IDs. " + answer.Describe(answer.ClientNamed(""), answer.RetryUnreleased)[0].Change + "."
	}
	// A full screen keeps only the first sentence.
	const cost = "Each restart then moves partitions, which is costly with local state. "
	s.report.Warnings = append(s.report.Warnings, cost+"If consumers load state for them, "+instead)
}

// noteAlternative says that a fix which keeps the instance IDs and a recommendation which removes them exclude each other.
func (s *Search) noteAlternative() {
	a := s.report.Production
	if a.Cause == nil || !a.Applies(answer.Dynamic) {
		return
	}
	for i, fix := range a.Cause.Fixes {
		if answer.ExcludesDynamic(fix.ID) {
			a.Cause.Fixes[i].Cost = "Or apply the change below instead"
		}
	}
}
