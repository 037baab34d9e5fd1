package tuning

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/internal/safety"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// move is a change of one setting, with those that it needs.
type move struct {
	to    *candidate
	param int
	steps int // of round values; each has to pay for itself
	gain  safety.Gain
}

func (m *move) surplus() float64 { return m.gain.Expected - m.gain.Needs*float64(m.steps) }

// bestMove returns the safe change that saves the most, or nil if none is worth making. It notes in a what came closest.
func (s *Search) bestMove(ctx context.Context, from *candidate, exhausted map[int]bool, a *safety.Assessment) *candidate {
	moves := s.screen(ctx, from, exhausted)
	slices.SortStableFunc(moves, func(a, b move) int { return cmp.Compare(b.surplus(), a.surplus()) })
	a.TooSmall, a.Undecided = nil, nil
	for _, m := range moves {
		robust := m.gain.Least >= m.gain.Needs
		switch {
		case m.gain.Most < m.gain.Needs:
			if o := s.option(&m, nil); o.Gain >= max(100*time.Millisecond, o.Needs/20) && (a.TooSmall == nil || o.Gain > a.TooSmall.Gain) {
				a.TooSmall = o
			}
			continue
		case !robust && (a.Undecided != nil || m.gain.Expected < m.gain.Needs/2):
			continue
		}
		o := s.objection(ctx, from, m.to)
		if o.reason != "" { // a long heartbeat interval uses up much of a session
			if quicker := s.withUsualHeartbeat(m.to); quicker != nil {
				m.to.rejected = o.reason
				m.to, o = s.tried(quicker), s.objection(ctx, from, quicker)
			}
		}
		if m.to.rejected = o.reason; o.reason != "" && o.guess == nil {
			continue
		}
		was, will := from.cell.Loaded.Scenario, m.to.cell.Loaded.Scenario
		if reason := s.onlyForScript(ctx, was, will); reason != "" {
			s.report.Untested = appendNew(s.report.Untested, s.option(&m, nil).Change+" "+reason)
			continue
		}
		if o.guess == nil && robust {
			var worth bool
			m.gain, worth = s.confirmedGain(ctx, was, will)
			if worth && (m.param != s.knobs.heartbeat || !s.gainsByTiming(ctx, was, will)) {
				s.confirmingRuns = max(s.confirmingRuns, len(m.gain.Cautious))
				return m.to
			}
		}
		if guess := cmp.Or(o.guess, m.gain.Guess); guess != nil && m.gain.Most >= m.gain.Needs && m.gain.Expected >= m.gain.Needs/2 && a.Undecided == nil {
			a.Undecided = s.option(&m, guess)
		}
	}
	return nil
}

// onlyForScript says why a change that gains in a scripted incident is no advice for production, or returns "".
func (s *Search) onlyForScript(ctx context.Context, was, will *scenario.Scenario) string {
	switch {
	case s.cause != nil && safety.StopsForCrashes(was, will, s.group(), s.cause.Blame.Fault):
		return "needs a full stop, which pays off only if the crashes go on. If they do, give them a rate (per-day)"
	case s.cause != nil && s.cause.Advises(answer.RaiseGrace) && safety.ForRollout(was, will) == safety.ForFullStop:
		return "needs a full stop, and pods would still be killed before they leave. Fix that first, then tune again"
	case s.blames(answer.CrashLoop) && s.blamedFleet(was).Pod != nil && !s.blamedFleet(was).Static && s.blamedFleet(will).Static:
		return remedy.NeedsQuickRestarts
	case s.faults.NeedsOverlap(ctx, was, will, s.group()):
		return "gains only while the events overlap, and adds downtime otherwise. To weigh that, give them rates (per-day)"
	}
	return s.faults.UnseenCost(ctx, was, will, s.group())
}

func (s *Search) option(m *move, guess *safety.Guess) *safety.Option {
	change := s.Study.Params[m.param].Key + "=" + m.to.settings[m.param]
	if m.param == s.knobs.static {
		change = map[string]string{"true": "static membership", "false": "dynamic membership"}[m.to.settings[m.param]]
	}
	return &safety.Option{Change: change, Gain: seconds(m.gain.Expected), Needs: seconds(m.gain.Needs), Guess: guess}
}

// screen estimates the gain of each change. A ladder begins with its boldest value, and ends where the gain is too small.
func (s *Search) screen(ctx context.Context, from *candidate, exhausted map[int]bool) (moves []move) {
	before := from.cell.Loaded.Scenario
	var hopeless []int
	for _, l := range s.ladders(from) {
		for i, value := range l.values {
			if exhausted[l.param] {
				break
			}
			to := s.changed(ctx, from, l.param, value)
			if to == nil || to == from || s.lintObjects(to) {
				continue
			}
			after := s.tried(to).cell.Loaded.Scenario
			m := move{to, l.param, len(l.values) - i, s.screenedGain(ctx, before, after)}
			if m.gain.Harms {
				to.rejected = moreEvictions
				continue
			}
			if moves = append(moves, m); m.gain.Most < m.gain.Needs {
				hopeless = append(hopeless, l.param)
				break
			}
		}
	}
	for _, param := range hopeless {
		exhausted[param] = !slices.ContainsFunc(moves, func(m move) bool { return m.param == param && m.gain.Most >= m.gain.Needs/2 })
	}
	return moves
}

// changed returns the settings with one new value, and with the other changes that it needs. It returns nil if they are refused.
func (s *Search) changed(ctx context.Context, from *candidate, param int, value string) *candidate {
	to := s.step(from, param, value).to
	switch {
	case to != nil && param == s.knobs.static:
		return s.withCheaperRebalances(ctx, from, s.withSessionForMembership(ctx, from, to))
	case to == nil && (param == s.knobs.session || param == s.knobs.assignor) && remedy.HasRates(s.Study.Base.Scenario, s.group()):
		// A Java consumer's full batch has to fit into the session, so the new session sizes it.
		of := from.cell.Loaded.Scenario
		f := *s.slowestFleet(of)
		if session, err := time.ParseDuration(value); err == nil {
			f.Plan.Config.SessionTimeout = session
		}
		if s.knobs.records >= 0 && remedy.HasLongBatches(of, &f) {
			if smaller := s.step(from, s.knobs.records, strconv.Itoa(remedy.BatchSize(of, &f))).to; smaller != nil {
				return s.step(smaller, param, value).to
			}
		}
	}
	return to
}

// ladders lists the changes that could save downtime.
func (s *Search) ladders(from *candidate) (all []ladder) {
	of := from.cell.Loaded.Scenario
	x := s.exposure(of)
	for _, f := range s.fleets(of) {
		for _, l := range s.laddersOf(of, f, &x) {
			if !slices.ContainsFunc(all, func(o ladder) bool { return o.param == l.param && slices.Equal(o.values, l.values) }) {
				all = append(all, l)
			}
		}
	}
	return all
}

func (s *Search) laddersOf(of *scenario.Scenario, f *scenario.Fleet, x *remedy.Exposure) (all []ladder) {
	add := func(param int, values ...string) {
		if param >= 0 {
			all = append(all, ladder{param, values})
		}
	}
	k, c := &s.knobs, &f.Plan.Config
	shortest, _ := s.sessionBounds()
	if !x.Session.Transient && x.Session.OutlastsJoinPhase {
		shortest = max(shortest, answer.HangingPause)
	}
	if mayShortenSession(x) {
		add(k.session, durations(roundBetween(max(shortest, x.Pause+time.Second, of.SafetyFloor().Drop+time.Second), c.SessionTimeout-1))...)
	}
	if covering := s.sessionForRestarts(of, f); f.Static && covering > c.SessionTimeout {
		add(k.session, remedy.Span(covering))
	}
	if x.Poll.Transient && safety.HasMeasuredHang(of, s.group()) {
		add(k.poll, durations(roundBetween(max(time.Minute, c.SessionTimeout), f.Plan.RebalanceTimeout()-1))...)
	}
	heartbeats := []time.Duration{time.Second, answer.DefaultHeartbeat}
	if c.ConsumerProtocol {
		heartbeats = []time.Duration{max(time.Second, of.ConsumerBounds.MinHeartbeatInterval)}
	}
	if remedy.Migration(of, f) < 0 { // under the consumer protocol, a client refuses a heartbeat interval of its own
		add(k.heartbeat, durations(slices.DeleteFunc(heartbeats, func(d time.Duration) bool { return d >= c.HeartbeatInterval }))...)
	}
	if remedy.HasLongBatches(of, f) {
		add(k.records, strconv.Itoa(remedy.BatchSize(of, f)))
	}
	// If the script switches the assignor itself, starting with the new one would only hide the cost of that switch.
	switches := func(p *consumers.Plan) bool { return !slices.Equal(p.Config.Assignors, c.Assignors) }
	if !slices.ContainsFunc(of.Events, func(e scenario.Event) bool { return e.Plan != nil && remedy.Affects(&e, f) && switches(e.Plan) }) {
		add(k.assignor, remedy.Cooperative)
	}
	add(k.leave, "true")
	if !s.keepsStatic(of, f) && remedy.Rollback(of, s.group()) == nil { // its gain could be from the abandoned protocol
		add(k.static, strconv.FormatBool(!f.Static))
	}
	return all
}

// keepsStatic reports whether dynamic membership is left untested. A script without a harmful fault lacks the crashes in which
// static membership pays off. So does one of slow restarts, in which a longer session keeps the tasks beside their state.
func (s *Search) keepsStatic(of *scenario.Scenario, f *scenario.Fleet) bool {
	restartsWithState := s.cause != nil && s.cause.Advises(answer.RestartSooner) && remedy.HasState(f)
	return f.Static && !remedy.HasRates(of, s.group()) && (s.cause == nil || restartsWithState)
}
