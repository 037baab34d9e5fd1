package tuning

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/sim/scenario"
)

// knobs holds the index of each default parameter, or -1 if the group lacks it.
type knobs struct{ session, heartbeat, poll, assignor, static, records, request, probe int }

func knobsOf(params []Param, poll string) knobs {
	index := func(suffix string) int {
		return slices.IndexFunc(params, func(p Param) bool { return strings.HasSuffix(p.Key, suffix) })
	}
	return knobs{
		session: index(remedy.SessionKey), heartbeat: index(remedy.HeartbeatKey), poll: index(poll), assignor: index(remedy.AssignorKey),
		static: index(".static"), records: index(remedy.RecordsKey), request: index(remedy.RequestKey),
		probe: index(liveness.ThresholdSuffix),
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

// withCompanions adds the settings that a changed configuration needs (see remedy.Companions). A longer timeout
// also needs a liveness probe that waits for the faults that it covers.
func (s *Search) withCompanions(at Point) Point {
	if !s.automatic || s.present == nil {
		return at
	}
	p, k, base := slices.Clone(at), &s.knobs, s.Study.Base.Scenario
	for _, companion := range []int{k.request, k.probe} {
		if companion >= 0 {
			p[companion] = ""
		}
	}
	changed := false
	for i, value := range p {
		changed = changed || value != "" && value != s.present.settings[i]
	}
	valueOf := func(param int, current time.Duration) time.Duration {
		d, _ := scenario.ParseDuration(p[param])
		return cmp.Or(d, current)
	}
	threshold := 0
	for _, current := range remedy.Fleets(base, s.group()) {
		f := *current
		f.Plan.Config.HeartbeatInterval = valueOf(k.heartbeat, f.Plan.Config.HeartbeatInterval)
		for _, c := range remedy.Companions(&f, valueOf(k.session, f.Plan.Config.SessionTimeout)) {
			i := slices.IndexFunc(s.Study.Params, func(p Param) bool { return slices.Contains(p.Paths, c.Key) })
			if d, _ := scenario.ParseDuration(c.Value); changed && i >= 0 && (i == k.poll && d > valueOf(i, 0) || i != k.poll && d <= valueOf(i, d)) {
				p[i] = c.Value
			}
		}
		if k.probe < 0 {
			continue
		}
		x := remedy.Expose(base, current, remedy.Usual)
		raised := func(param int, from time.Duration) time.Duration { // 0 if the timeout does not grow
			if d := valueOf(param, from); d > from {
				return d
			}
			return 0
		}
		threshold = max(threshold, x.ProbeThreshold(current, raised(k.session, x.Session.Value), raised(k.poll, x.Poll.Value)))
	}
	if threshold > 0 {
		p[k.probe] = strconv.Itoa(threshold)
	}
	return p
}
