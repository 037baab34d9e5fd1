package reproduce

import (
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/sim/scenario"
)

// atSessionEnd is how far an eviction may be from the end of a session that began with an event.
const atSessionEnd = 10 * time.Millisecond

// silentSince returns when an evicted member fell silent: soon after the event that began its last session, or between two
// heartbeats.
func (d *draft) silentSince(f *fleet, l *life) time.Duration {
	s, session, heartbeat := d.story, f.duration(sessionTimeout), f.heartbeat()
	last := d.lastSession(l)
	switch {
	case last < 0 && s.lastHeard(l) < 0 && l.active == 0:
		return s.at(l.until) - session + heartbeat/2
	case last < 0:
		return max(s.at(l.until)-session+heartbeat/2, s.at(l.active)+justTime)
	case s.events[last].Kind == logs.AssignmentReceived:
		return s.at(last) + min(shortJoin, heartbeat/2)
	case s.events[last].Kind != logs.Completing:
		return s.at(last) + time.Millisecond
	}
	// It rejoined but did not sync: the answer to that begins a session.
	inRollout := d.fate(l) == incident.FaultRestart && l.fault.Detail == incident.DetailStays
	stoppedOnPurpose := d.fate(l) == incident.FaultDeployment || inRollout || slices.ContainsFunc(s.lives, d.hangs)
	renamed := stoppedOnPurpose && l.fault != nil && l.fault.Detail == incident.DetailRenamed
	switch prepared, joined := s.before(last, logs.Preparing), s.joinedAt(l); {
	case renamed && prepared >= 0 && s.at(last)-s.at(prepared) > incident.LateJoin:
		// A rollout stops the old pods as the new ones start.
		rejoined, replaced := s.at(prepared)+heartbeat+time.Second, s.at(max(prepared, s.before(last, logs.MemberAdded)))
		return max(min(max(rejoined, replaced), s.at(last)-time.Second/2), s.at(joined)+time.Millisecond)
	case joined >= prepared-1:
		return max(s.at(last)-clearBefore, s.at(joined)+time.Millisecond)
	case d.waitedFor(prepared) == last, stoppedOnPurpose && s.at(last)-s.at(prepared) > incident.LateJoin:
		return s.at(last) - time.Second/2 // while it waited for others
	case d.leads(last) == l.process && s.neverAssigned(last):
		d.add(act{
			at: s.at(prepared), do: scenario.SlowAssign, who: d.member(l.process), aims: -1, ends: -1, lasts: session,
			note: "the leader fails before it sends the assignment",
		})
		return s.at(last) + shortJoin
	}
	return s.at(last) + time.Millisecond
}

// lastSession returns the event that began the session of a member that was evicted; -1 where a heartbeat did, or the log does
// not tell.
func (d *draft) lastSession(l *life) int {
	s, session := d.story, d.fleetOf(l.process).duration(sessionTimeout)
	apart := func(event int) time.Duration { return (s.at(l.until) - session - s.at(event)).Abs() }
	last, joined := s.lastHeard(l), s.joinedAt(l)
	for i := l.from; i < l.until; i++ {
		begins := s.beginsSession(l, i, joined) || i > joined && s.refusesSyncs(i)
		if begins && apart(i) < atSessionEnd && (last < 0 || apart(i) < apart(last)) {
			last = i
		}
	}
	if last >= 0 && apart(last) >= onGrid {
		return -1
	}
	return last
}

// refusesSyncs reports whether an event is a rebalance that begins before the leader's assignment has come: all that wait for
// it are told to join again, which begins a session, too.
func (s *story) refusesSyncs(i int) bool {
	return s.events[i].Kind == logs.Preparing &&
		s.before(i, logs.Completing) > max(s.before(i, logs.AssignmentReceived), s.before(i, logs.Preparing))
}

// neverAssigned reports whether the leader's assignment did not come after a join phase.
func (s *story) neverAssigned(completing int) bool {
	next := s.after(completing, logs.AssignmentReceived, logs.Preparing, logs.EmptyGroup)
	return next >= 0 && s.events[next].Kind != logs.AssignmentReceived
}

// neverSynced returns the processes of the members that fell silent before they synced after a join phase.
func (d *draft) neverSynced(completing int) []*process {
	var all []*process
	for _, l := range d.story.lives {
		if l.end == expired && !l.pending && l.from < completing && l.until > completing && d.lastSession(l) == completing {
			all = append(all, l.process)
		}
	}
	return all
}

// leads returns the process that leads the generation that a join phase ends with: who led the last one that had an
// assignment, if it is still a member, or else who alone did not sync where none came; nil when the log does not tell.
func (d *draft) leads(completing int) *process {
	s := d.story
	if assigned := s.before(completing, logs.AssignmentReceived); assigned >= 0 {
		leader := d.processOf(s.events[assigned].Other)
		if leader != nil && s.memberThroughout(leader, assigned, completing) {
			return leader
		}
	}
	if silent := d.neverSynced(completing); len(silent) == 1 && s.neverAssigned(completing) {
		return silent[0]
	}
	return nil
}

// leaderGone reports whether the leader was removed between the end of a join phase and another event, or did not sync as it
// was dead by then; where the log does not tell who led, whether anybody was.
func (d *draft) leaderGone(from, to int) bool {
	leader, silent := d.leads(from), d.neverSynced(from)
	if leader == nil && len(silent) == 1 || slices.Contains(silent, leader) {
		return true
	}
	return slices.ContainsFunc(d.story.lives, func(l *life) bool {
		removed := l.end != stays && l.end != forgotten && l.until > from && l.until <= to+1
		return removed && d.story.at(l.until)-d.story.at(to) < incident.BrokerLag && (leader == nil || slices.Contains(leader.lives, l))
	})
}

// clearBefore is from an act to what must not come before it, in a run that is not exact.
const clearBefore = 30 * time.Millisecond
