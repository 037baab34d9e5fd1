package tuning

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/internal/safety"
	"simulate/sim/scenario"
)

// knobs holds the index of each default parameter, or -1 if the group lacks it.
type knobs struct{ session, heartbeat, poll, assignor, static, records, request, probe, leave, interval, retries int }

func knobsOf(params []Param, poll string) knobs {
	index := func(suffix string) int {
		return slices.IndexFunc(params, func(p Param) bool { return strings.HasSuffix(p.Key, suffix) })
	}
	return knobs{
		session: index(remedy.SessionKey), heartbeat: index(remedy.HeartbeatKey), poll: index(poll), assignor: index(remedy.AssignorKey),
		static: index(".static"), records: index(remedy.RecordsKey), request: index(remedy.RequestKey),
		probe: index(liveness.ThresholdSuffix), leave: index("close"), interval: index(remedy.PollKey),
		retries: index(remedy.RetriesKey),
	}
}

// sessionBounds returns the limits that the broker puts on the group's session timeout.
func (s *Search) sessionBounds() (least, most time.Duration) {
	base := s.Study.Base.Scenario
	if s.Study.Params[s.knobs.session].Key == remedy.GroupSessionKey {
		return base.ConsumerBounds.MinSessionTimeout, base.ConsumerBounds.MaxSessionTimeout
	}
	return base.Broker.MinSessionTimeout, base.Broker.MaxSessionTimeout
}

// sessionLimitKey names the broker setting behind the upper one of sessionBounds.
func (s *Search) sessionLimitKey() string {
	if s.Study.Params[s.knobs.session].Key == remedy.GroupSessionKey {
		return "group.consumer.max.session.timeout.ms"
	}
	return "group.max.session.timeout.ms"
}

// withCompanions adds the settings that a changed configuration needs (see remedy.Companions). A longer timeout
// also needs a liveness probe that waits for the faults that it covers.
func (s *Search) withCompanions(at Point) Point {
	if !s.automatic || s.present == nil {
		return at
	}
	p, k, base := slices.Clone(at), &s.knobs, s.Study.Base.Scenario
	if k.request >= 0 {
		p[k.request] = ""
	}
	if k.leave >= 0 && k.static >= 0 && s.present.settings[k.static] == "true" { // only dynamic members have to leave
		p[k.leave] = strconv.FormatBool(p[k.static] == "false")
	}
	changed := false
	for i, value := range p {
		changed = changed || value != "" && value != s.present.settings[i]
	}
	valueOf := func(param int, current time.Duration) time.Duration {
		d, _ := scenario.ParseDuration(p[param])
		return cmp.Or(d, current)
	}
	for _, current := range s.fleets(base) {
		if s.keepsOwnSession(p, current) {
			continue
		}
		f := *current
		f.Plan.Config.HeartbeatInterval = valueOf(k.heartbeat, f.Plan.Config.HeartbeatInterval)
		for _, c := range remedy.Companions(&f, valueOf(k.session, f.Plan.Config.SessionTimeout)) {
			i := slices.IndexFunc(s.Study.Params, func(p Param) bool { return slices.Contains(p.Paths, c.Key) })
			if d, _ := scenario.ParseDuration(c.Value); changed && i >= 0 && (i == k.poll && d > valueOf(i, 0) || i != k.poll && d <= valueOf(i, d)) {
				p[i] = c.Value
			}
		}
	}
	if k.interval >= 0 && k.interval != k.poll { // a longer rebalance timeout alone does not keep a slow member
		p[k.interval] = ""
		tooShort := func(f *scenario.Fleet) bool { return valueOf(k.poll, 0) > f.Plan.Config.MaxPollInterval }
		if p[k.poll] != s.present.settings[k.poll] && slices.ContainsFunc(s.fleets(base), tooShort) {
			p[k.interval] = p[k.poll]
		}
	}
	raised := func(param int, t remedy.Timer) time.Duration { // 0 if the timeout does not grow
		if d := valueOf(param, t.Value); d > t.Value {
			return d
		}
		return 0
	}
	threshold := s.probeThreshold(func(x *remedy.Exposure) (session, poll time.Duration) {
		return raised(k.session, x.Session), raised(k.poll, x.Poll)
	})
	if threshold > 0 {
		p[k.probe] = strconv.Itoa(threshold)
	}
	return p
}

// withLeaveOnClose makes dynamic members leave on close if a longer session timeout would otherwise prolong each deployment.
func (s *Search) withLeaveOnClose(ctx context.Context, c *candidate) *candidate {
	now, then := s.present.cell.Loaded.Scenario, c.cell.Loaded.Scenario
	if s.knobs.leave < 0 || s.blamedFleet(then).Static || !s.faults.ProlongsDeployment(ctx, now, then, s.group()) {
		return c
	}
	leaving := s.step(c, s.knobs.leave, "true").to
	if leaving == nil || s.objection(ctx, c, leaving).reason != "" {
		return c
	}
	// With much state to restore, moving the tasks can cost more than waiting for the session.
	with := leaving.cell.Loaded.Scenario
	if !s.faults.ProlongsDeployment(ctx, with, then, s.group()) || s.screenedGain(ctx, then, with).Expected < -safety.ForRestart.Seconds() {
		return c
	}
	return leaving
}

// withUsualHeartbeat returns a classic group's settings with Kafka's default heartbeat interval, or nil if theirs is no longer.
func (s *Search) withUsualHeartbeat(c *candidate) *candidate {
	if !slices.ContainsFunc(s.fleets(c.cell.Loaded.Scenario), func(f *scenario.Fleet) bool {
		return !f.Plan.Config.ConsumerProtocol && f.Plan.Config.HeartbeatInterval > answer.DefaultHeartbeat
	}) {
		return nil
	}
	return s.step(c, s.knobs.heartbeat, remedy.Span(answer.DefaultHeartbeat)).to
}

// probeThreshold returns the failureThreshold that outlasts each fleet's faults below two limits, or 0 if the current
// one does.
func (s *Search) probeThreshold(limits func(*remedy.Exposure) (session, poll time.Duration)) (threshold int) {
	if s.knobs.probe < 0 {
		return 0
	}
	base := s.Study.Base.Scenario
	for _, f := range s.fleets(base) {
		x := remedy.Expose(base, f, remedy.Usual)
		session, poll := limits(&x)
		threshold = max(threshold, x.ProbeThreshold(f, session, poll))
	}
	return threshold
}

// withTolerantProbe returns the current settings with a liveness probe that outlasts the pauses which the session timeout
// tolerates. Any other change would only soften the restarts.
func (s *Search) withTolerantProbe() *candidate {
	if s.cause == nil || s.cause.Blame.Fault != answer.LivenessProbe && s.cause.Blame.Fault != answer.Pause {
		return s.present
	}
	threshold := s.probeThreshold(func(x *remedy.Exposure) (session, poll time.Duration) { return x.Session.Tolerates, 0 })
	if threshold == 0 {
		return s.present
	}
	return cmp.Or(s.step(s.present, s.knobs.probe, strconv.Itoa(threshold)).to, s.present)
}
