package reproduce

import (
	"time"

	"simulate/incident/logs"
	"simulate/sim/trace"
)

// usualSessions are what people set session.timeout.ms to, the defaults of the libraries among them.
var usualSessions = []time.Duration{
	6 * time.Second, 8 * time.Second, 10 * time.Second, 12 * time.Second, 15 * time.Second, 20 * time.Second, 25 * time.Second, 30 * time.Second, 40 * time.Second,
	45 * time.Second, time.Minute, 90 * time.Second, 2 * time.Minute, 3 * time.Minute, 5 * time.Minute,
}

// onGrid is how far an eviction may be from a heartbeat and a session, for both to fit.
const onGrid = 250 * time.Millisecond

// silence is an eviction by the session, as evidence of how long that is.
type silence struct {
	known time.Duration // from the last event at which the member was heard to the eviction; the session is no longer
}

// fits reports whether a silence can be one session after a heartbeat.
func (q silence) fits(session, heartbeat time.Duration) bool {
	rest := q.known - session
	if rest < -onGrid {
		return false
	}
	near := onGrid + rest/drift
	return q.vague(session, heartbeat) || (rest+near)%heartbeat < 2*near
}

// vague reports whether a member was last heard so long before that its heartbeats may have come at any time.
func (q silence) vague(session, heartbeat time.Duration) bool {
	return 4*(onGrid+(q.known-session)/drift) > heartbeat
}

// drift is by which part of the time heartbeats come later than on their grid, since the interval begins anew with each answer.
const drift = 300

// deaf returns how long a rebalance had been prepared when a member was evicted that did not rejoin; 0 when none was, or when it
// did. Whoever sends heartbeats hears of it with the next.
func (s *story) deaf(l *life) time.Duration {
	prepared := s.before(l.until, logs.Preparing)
	if prepared < 0 || s.before(l.until, logs.Completing) > prepared || s.joinedAt(l) >= prepared {
		return 0
	}
	return s.at(l.until) - s.at(prepared)
}

// lastHeard returns the last event that began a session of a member: an answer to its JoinGroup or SyncGroup, or that a
// coordinator loaded it; -1 when that was before the log began.
func (s *story) lastHeard(l *life) int {
	last, joined := -1, s.joinedAt(l)
	if l.joins {
		last = l.from
	}
	for i := l.from; i < l.until; i++ {
		if s.beginsSession(l, i, joined) {
			last = i
		}
	}
	return last
}

// beginsSession reports whether an event begins a session of a member that had joined with another one, if it is alive.
func (s *story) beginsSession(l *life, i, joined int) bool {
	switch e := &s.events[i]; e.Kind {
	case logs.Completing, logs.AssignmentReceived, logs.GroupLoaded:
		return i >= joined
	case logs.MemberAdded, logs.Preparing:
		return e.Member == l.id && l.id != ""
	}
	return false
}

// joinedAt returns the event with which a life became a member.
func (s *story) joinedAt(l *life) int {
	if s.events[l.from].Kind == logs.StaticReplaced || l.consumer {
		return l.from
	}
	for i := l.from; i < len(s.events); i++ {
		e := &s.events[i]
		joins := e.Kind == logs.MemberAdded || e.Kind == logs.Preparing && (e.Reason == trace.MemberJoined || !l.joins)
		expires := e.Reason == trace.SessionExpired // that line names the member too
		if joins && !expires && e.Member == l.id && l.id != "" {
			return i
		}
	}
	return l.from
}

func detailsOf(lives []*life) *logs.MemberDetails {
	for _, l := range lives {
		if l.details != nil {
			return l.details
		}
	}
	return nil
}
