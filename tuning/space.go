package tuning

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/verdict"
	"simulate/sim/assignors"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// applyDefaults fills in what the caller left open: jitter, skip-quiet, the objective and the parameters. It returns the
// size of one run in events.
func (s *Search) applyDefaults(ctx context.Context) (events int64, err error) {
	base, load := s.Study.Base.Scenario, s.Study.Load
	s.report.Jitter = base.JitterOrDefault()
	s.report.SkipQuiet = base.SkipQuiet == nil || *base.SkipQuiet
	s.Study.Load = func(changes ...scenario.Override) (runner.Loaded, error) {
		l, err := load(changes...)
		if err == nil && l.Scenario.Jitter == nil {
			l.Scenario.Jitter = new(base.JitterOrDefault())
		}
		if err == nil && l.Scenario.SkipQuiet == nil {
			l.Scenario.SkipQuiet = new(true)
		}
		return l, err
	}
	current := s.Study.Base.Replication(0) // a copy
	current.Scenario.SkipQuiet = new(s.report.SkipQuiet)
	pilot, events, err := runner.Summarize(ctx, current, 0)
	if err != nil && !errors.Is(err, ctx.Err()) { // an interrupted search still reports its goal
		return 0, &BrokenError{"the current settings", err}
	}
	for i := range base.Fleets {
		if f := &base.Fleets[i]; err == nil && remedy.ExpiredInBatch(base, f, pilot.Group(f.Plan.Group)) {
			s.silent = append(s.silent, f.Name)
		}
	}
	s.groups = worstFirst(ctx, current)
	goal := scenario.Tune{}
	if s.Goal != nil {
		goal = *s.Goal
	}
	s.Goal, s.automatic = &goal, len(s.Study.Params) == 0
	s.strict = s.automatic || goal.Minimise == nil && len(goal.SubjectTo) == 0
	if goal.Minimise == nil {
		q := metrics.Query{Name: "downtime", Subject: s.groups[0]}
		goal.Minimise = &scenario.Metric{Text: q.String(), Query: q, Type: metrics.PartitionSeconds}
	}
	if s.automatic {
		s.planned = goal.Minimise.Query.Name == "downtime" && len(goal.SubjectTo) == 0
		s.Study.Params = s.defaultParams()
		if len(s.Study.Params) == 0 {
			return 0, fmt.Errorf("%s: group %s has no fleet to tune; name a fleet's group in --minimise", s.Study.Base.Name, s.group())
		}
		s.knobs = knobsOf(s.Study.Params, remedy.Profile(s.fleets(base)[0]).RebalanceTimeoutKey())
		if !s.planned {
			s.Points, err = Grid(s.Study.Params)
		}
		return events, err
	}
	return events, nil
}

// expose is remedy.Expose with what only a run can show.
func (s *Search) expose(of *scenario.Scenario, f *scenario.Fleet, percentile float64) remedy.Exposure {
	x := remedy.Expose(of, f, percentile)
	if slices.Contains(s.silent, f.Name) && !f.Plan.Config.ConsumerProtocol {
		x.SilenceBatches()
	}
	return x
}

// worstFirst returns the groups of a scenario in the order in which run reports them. An overloaded group comes after
// the others with a problem, because no timeout helps it.
func worstFirst(ctx context.Context, l runner.Loaded) []string {
	groups := l.Scenario.Groups()
	if len(groups) == 1 {
		return groups
	}
	run, _, err := runner.RunUnjudged(ctx, l)
	if err != nil { // the pilot has made this run, so it was interrupted
		return groups
	}
	var troubled, overloaded, healthy []string
	for _, g := range verdict.Of(&run).Groups {
		switch lead := &g.Findings[0]; {
		case !slices.Contains(groups, g.Name): // no fleet starts in it
		case lead.Level == answer.Good:
			healthy = append(healthy, g.Name)
		case lead.Blame != nil && lead.Blame.Fault == answer.Overload:
			overloaded = append(overloaded, g.Name)
		default:
			troubled = append(troubled, g.Name)
		}
	}
	return slices.Concat(troubled, overloaded, healthy)
}

// defaultParams lists round values of the settings that the group's clients and deployment allow.
func (s *Search) defaultParams() []Param {
	base := s.Study.Base.Scenario
	fleets := s.fleets(base)
	if len(fleets) == 0 {
		return nil
	}
	session, heartbeat := Param{Key: remedy.SessionKey}, Param{Key: remedy.HeartbeatKey}
	poll := Param{Key: remedy.Profile(fleets[0]).RebalanceTimeoutKey()}
	assignor, static := Param{Key: remedy.AssignorKey}, Param{Key: "fleet." + fleets[0].Name + ".static"}
	groupSession, groupHeartbeat := Param{Key: remedy.GroupSessionKey}, Param{Key: remedy.GroupHeartbeatKey}
	records, request := Param{Key: remedy.RecordsKey}, Param{Key: remedy.RequestKey}
	interval := Param{Key: remedy.PollKey} // of a client that also has a rebalance timeout
	retries := Param{Key: remedy.RetriesKey}
	var probe, leave Param
	var sessions, polls []time.Duration
	var batchSizes []string
	cooperative, eager := true, false
	for _, f := range fleets {
		x, beat := s.expose(base, f, remedy.Usual), f.Plan.Config.HeartbeatInterval
		if f.Plan.Config.ConsumerProtocol {
			groupSession.Paths = append(groupSession.Paths, remedy.Path(f, groupSession.Key))
			groupHeartbeat.Paths = append(groupHeartbeat.Paths, remedy.Path(f, groupHeartbeat.Key))
		} else {
			session.Paths = append(session.Paths, remedy.Path(f, session.Key))
			heartbeat.Paths = append(heartbeat.Paths, remedy.Path(f, heartbeat.Key))
			assignor.Paths = append(assignor.Paths, remedy.Path(f, assignor.Key))
			cooperative = cooperative && remedy.CanCooperate(f)
			eager = eager || !assignors.Cooperative(f.Plan.Config.Assignors)
		}
		poll.Paths = append(poll.Paths, remedy.Path(f, x.Poll.Key))
		if x.Poll.Key != remedy.PollKey && f.Plan.Config.MaxPollInterval > 0 && remedy.Profile(f).Has(remedy.PollKey) {
			interval.Paths = append(interval.Paths, remedy.Path(f, interval.Key))
		}
		sessions = append(sessions, s.timeouts(x.Session, beat, 0)...)
		polls = append(polls, s.timeouts(x.Poll, beat, time.Minute)...)
		if remedy.TakesBatches(f) && base.HasRecords() {
			records.Paths = append(records.Paths, remedy.Path(f, records.Key))
			if fit := float64(x.Poll.Tolerates) / float64(answer.WithMargin(x.Repeated)+1); fit < 1 {
				batchSizes = append(batchSizes, fewerRecords(max(2, int(fit*float64(remedy.RecordsPerPoll(base, f)))))[0])
			}
		}
		if remedy.Profile(f).OnJava() {
			request.Paths = append(request.Paths, remedy.Path(f, request.Key))
		}
		if x.ProbeThreshold(f, math.MaxInt64, math.MaxInt64) > 0 {
			probe.Paths = append(probe.Paths, liveness.ThresholdKey(f))
		}
		if key := remedy.LeaveKey(f); key != "" {
			leave.Key, leave.Paths = key, append(leave.Paths, remedy.Path(f, key))
		}
		if remedy.MoreRetries(f) != "" && !remedy.BrokerStaysDown(base, max(time.Minute, f.Plan.Config.SessionTimeout)) {
			retries.Paths = append(retries.Paths, remedy.Path(f, retries.Key))
		}
		if obstacle := remedy.StaticObstacle(base, f); obstacle != "" && !f.Static {
			s.report.Untested = appendNew(s.report.Untested, obstacle)
			continue
		}
		static.Paths = append(static.Paths, "fleet."+f.Name+".static")
		if (x.Session.Failure || f.Static) && x.Restart > 0 {
			sessions = append(sessions, answer.Covering(x.Restart, beat))
		}
	}
	var params []Param
	if session.Paths != nil {
		params = append(params, withCurrent(base, session, durations(sessions)...), withCurrent(base, heartbeat, "1s", "3s"))
	}
	if b := base.ConsumerBounds; groupSession.Paths != nil {
		params = append(params, s.bounded(groupSession, b.MinSessionTimeout, b.MaxSessionTimeout, sessions...),
			s.bounded(groupHeartbeat, b.MinHeartbeatInterval, b.MaxHeartbeatInterval, time.Second, 3*time.Second))
	}
	params = append(params, withCurrent(base, poll, durations(polls)...))
	switch {
	case eager && cooperative:
		params = append(params, withCurrent(base, assignor, remedy.Cooperative))
	case eager:
		s.report.Untested = append(s.report.Untested, "a client of this group does not support cooperative-sticky")
	}
	if len(static.Paths) > 0 {
		params = append(params, withCurrent(base, static, "false", "true"))
	}
	if records.Paths != nil {
		params = append(params, withCurrent(base, records, slices.Compact(batchSizes)...))
	}
	if request.Paths != nil && session.Paths != nil { // withCompanions sets it
		params = append(params, withCurrent(base, request))
	}
	if interval.Paths != nil && poll.Key != interval.Key { // withCompanions sets it
		params = append(params, withCurrent(base, interval))
	}
	if leave.Paths != nil && s.planned {
		params = append(params, withCurrent(base, leave, "false", "true"))
	}
	if retries.Paths != nil && s.planned { // only a cure sets it
		params = append(params, withCurrent(base, retries))
	}
	if probe.Paths != nil { // withCompanions and withTolerantProbe set it
		probe.Key = probe.Paths[0]
		params = append(params, withCurrent(base, probe))
	}
	for i := range params {
		if len(s.Goal.SubjectTo) == 0 { // a constraint can force any value
			params[i].skips = s.keepsOwnValue
		}
	}
	return params
}

// bounded gives a group configuration the nearest values that the broker accepts, and reports the limit.
func (s *Search) bounded(p Param, least, most time.Duration, values ...time.Duration) Param {
	var allowed []time.Duration
	for _, d := range values {
		allowed = append(allowed, min(max(d, least), most))
	}
	if !slices.Equal(allowed, values) {
		s.report.Untested = append(s.report.Untested, fmt.Sprintf("the broker accepts %s only from %s to %s", p.Key, metrics.Brief(least), metrics.Brief(most)))
	}
	return withCurrent(s.Study.Base.Scenario, p, durations(allowed)...)
}

// timeouts lists the round values to try for a timer. A timer that the scenario cannot decide is only raised, and only if
// it expires today.
func (s *Search) timeouts(t remedy.Timer, heartbeat, lowest time.Duration) []time.Duration {
	required := t.Required(answer.Margin)
	highest := answer.RoundUp(max(t.Value, required+heartbeat) + 1)
	switch {
	case len(s.Goal.SubjectTo) > 0: // a constraint can force either direction
		highest = max(highest, answer.Covering(t.Longest(), heartbeat))
	case t.Undecided() == "":
	case t.Failure && t.OutlastsJoinPhase:
		lowest = answer.HangingPause
	case required > t.Tolerates:
		return []time.Duration{answer.RoundUp(required + heartbeat)}
	default:
		return nil
	}
	return slices.DeleteFunc(slices.Clone(answer.RoundTimeouts), func(d time.Duration) bool { return d < lowest || d > highest })
}

func durations(all []time.Duration) []string {
	var texts []string
	for _, d := range all {
		texts = appendNew(texts, remedy.Span(d))
	}
	return texts
}

// withCurrent gives a parameter its values and the scenario's own, in ascending order. Where fleets differ, "" stands for
// their current values.
func withCurrent(base *scenario.Scenario, p Param, values ...string) Param {
	current := slices.Compact(base.Settings(p.Paths))
	if len(current) > 1 {
		current = []string{""}
	}
	p.Values, p.place = appendNew(values, current[0]), "--param"
	slices.SortStableFunc(p.Values, compareValues)
	return p
}

func appendNew(list []string, text string) []string {
	if text != "" && slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}
