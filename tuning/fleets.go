package tuning

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/sim/scenario"
)

// fleets returns the fleets of the tuned group in one of the search's scenarios.
func (s *Search) fleets(of *scenario.Scenario) []*scenario.Fleet { return remedy.Fleets(of, s.group()) }

// blamedFleet returns the fleet of the member behind the script's cause, or else the group's first.
func (s *Search) blamedFleet(of *scenario.Scenario) *scenario.Fleet {
	fleets := s.fleets(of)
	return fleets[max(0, slices.IndexFunc(fleets, func(f *scenario.Fleet) bool {
		return s.cause != nil && len(s.cause.Blame.Members) > 0 && remedy.Runs(f, s.cause.Blame.Members[0])
	}))]
}

// slowestFleet returns the fleet with the longest batch or stall.
func (s *Search) slowestFleet(of *scenario.Scenario) *scenario.Fleet {
	return slices.MaxFunc(s.fleets(of), func(a, b *scenario.Fleet) int {
		return cmp.Compare(s.expose(of, a, remedy.Usual).Batch, s.expose(of, b, remedy.Usual).Batch)
	})
}

// exposure merges the faults of the group's fleets.
func (s *Search) exposure(of *scenario.Scenario) (all remedy.Exposure) {
	for _, f := range s.fleets(of) {
		x := s.expose(of, f, remedy.Usual)
		all.Session.Transient, all.Session.Failure = all.Session.Transient || x.Session.Transient, all.Session.Failure || x.Session.Failure
		all.Poll.Transient, all.Poll.Failure = all.Poll.Transient || x.Poll.Transient, all.Poll.Failure || x.Poll.Failure
		all.Session.OutlastsJoinPhase = all.Session.OutlastsJoinPhase || x.Session.OutlastsJoinPhase
		all.Pause, all.Batch, all.Work = max(all.Pause, x.Pause), max(all.Batch, x.Batch), max(all.Work, x.Work)
		all.Restart, all.Repeated = max(all.Restart, x.Restart), max(all.Repeated, x.Repeated)
	}
	return all
}

// mayShortenSession reports whether some faults can justify a shorter session timeout. Without a pause, it would show no cost.
func mayShortenSession(x *remedy.Exposure) bool {
	return x.Session.Failure && (x.Session.Transient || x.Session.OutlastsJoinPhase)
}

// keepsOwnValue reports whether a fleet's setting stays as it is when the search gives the group a value. A fleet that
// is more tolerant than its peers probably has a reason, so only its own faults can justify a stricter value.
func (s *Search) keepsOwnValue(at Point, path, value string) bool {
	base := s.Study.Base.Scenario
	fleets := s.fleets(base)
	if len(fleets) == 1 {
		return false
	}
	d, _ := scenario.ParseDuration(value)
	somePeer := func(is func(*scenario.Fleet) bool) bool { return slices.ContainsFunc(fleets, is) }
	for _, f := range fleets {
		if !strings.HasPrefix(path, "fleet."+f.Name+".") {
			continue
		}
		c, x := &f.Plan.Config, s.expose(base, f, remedy.Usual)
		switch path {
		case remedy.Path(f, remedy.SessionKey):
			turnsDynamic := f.Static && at != nil && at[s.knobs.static] == "false" // its restarts no longer need the time
			return d < c.SessionTimeout && !mayShortenSession(&x) && !turnsDynamic &&
				somePeer(func(p *scenario.Fleet) bool { return p.Plan.Config.SessionTimeout < c.SessionTimeout })
		case remedy.Path(f, x.Poll.Key):
			return d < x.Poll.Value && x.Poll.Undecided() != "" &&
				somePeer(func(p *scenario.Fleet) bool { return p.Plan.RebalanceTimeout() < f.Plan.RebalanceTimeout() })
		case remedy.Path(f, remedy.PollKey): // of a client that also has a rebalance timeout
			return d < c.MaxPollInterval
		case remedy.Path(f, remedy.HeartbeatKey):
			return d > c.HeartbeatInterval
		case remedy.Path(f, remedy.RequestKey):
			session, _ := scenario.ParseDuration(at[s.knobs.session])
			needed, _ := remedy.RequestTimeout(f, cmp.Or(session, c.SessionTimeout), c.HeartbeatInterval)
			return d > c.RequestTimeout || needed == c.RequestTimeout || s.keepsOwnSession(at, f)
		case remedy.Path(f, remedy.RecordsKey):
			n, _ := strconv.Atoi(value)
			return n > cmp.Or(c.MaxPollRecords, math.MaxInt) ||
				somePeer(func(p *scenario.Fleet) bool { return !remedy.NeedsFewerRecords(base, f, p) })
		}
	}
	return false
}

// keepsOwnSession reports whether a point has a session timeout, but not for this fleet.
func (s *Search) keepsOwnSession(at Point, f *scenario.Fleet) bool {
	p, value, path := &s.Study.Params[s.knobs.session], at[s.knobs.session], remedy.Path(f, remedy.SessionKey)
	return value != "" && (!slices.Contains(p.Paths, path) || p.skips != nil && p.skips(at, path, value))
}

// warnOfKeptValues names the timeouts that delay the detection of a failure, and that the search could not shorten.
func (s *Search) warnOfKeptValues(best *candidate) {
	base := s.Study.Base.Scenario
	for _, f := range s.fleets(base) {
		if f.Count == 1 && s.cause != nil && s.cause.Advises(answer.SeparateGroups) {
			continue // no other member takes its partitions over
		}
		x := s.expose(base, f, remedy.Usual)
		for i, t := range []remedy.Timer{x.Session, x.Poll} {
			if t.Failure && s.keepsOwnValue(best.cell.Point, remedy.Path(f, t.Key), "0s") {
				s.report.Warnings = append(s.report.Warnings, fmt.Sprintf("A shorter %s for %s may gain more. Add that fleet's longest ordinary %s, "+
					"and tune again.", remedy.Profile(f).OwnName(t.Key), f.Name, []string{"pause", "batch"}[i]))
			}
		}
	}
}
