package reproduce

import (
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

const (
	lead     = 10 * time.Millisecond // from the start of a process to its first JoinGroup; a first guess
	justTime = 2 * time.Millisecond  // from an act to what it brings about; likewise
	slowSync = 2 * time.Second       // a shorter wait for the assignment needs no explanation
	gather   = 10 * time.Second      // for members that were there before the log began
)

// place lets happen what the story tells.
func (d *draft) place() {
	for _, p := range d.story.processes {
		d.placeProcess(p)
	}
	for i := range d.story.events {
		switch e := &d.story.events[i]; e.Kind {
		case logs.Preparing:
			d.placeRejoin(i)
			d.placeWait(i)
		case logs.Completing:
			d.placeSync(i)
		case logs.DeadGroup:
			d.add(act{at: d.story.at(i) - justTime, do: scenario.DeleteGroup, keys: []pair{{"group", quoted(d.group())}}, aims: i, note: "the group was deleted"})
		}
	}
	if d.story.consumer {
		d.placeConsumerGroup()
	}
	d.placeAssignCallbacks()
	d.placeBrokers()
}

func (d *draft) add(a act) {
	if a.aims >= 0 && d.story.unseen[a.aims] {
		a.note = "assumed: a gap in the generations shows a rebalance, but not its time or reason"
	}
	d.acts = append(d.acts, a)
}

// placeProcess lets a process start, end, and come back.
func (d *draft) placeProcess(p *process) {
	who := d.member(p)
	for k, l := range p.lives {
		switch {
		case l.pending:
			d.add(act{at: d.story.at(l.from) - justTime, do: scenario.AbandonMemberID, who: who, aims: l.from, ends: -1, note: "a consumer requests a member ID and never uses it", fault: incident.FaultCrash})
			continue
		case k > 0 && d.comesBackByItself(p.lives[k-1]):
		case l.joins:
			d.placeStart(l)
		default:
			a := d.placeBefore(who)
			if !d.ledAtFirst(l) && slices.ContainsFunc(d.story.lives, d.ledAtFirst) && a.aims < 0 {
				a.at += shortJoin // the first member to join leads
			}
			d.add(a)
		}
		d.placeEnd(l, l.next())
	}
}

// ledAtFirst reports whether a member is taken for the leader that a log which begins late does not name.
func (d *draft) ledAtFirst(l *life) bool {
	if l.assigns() || !l.joins && l.id != "" && d.slowLeader() == l.id {
		return true
	}
	if !d.choices.deadLeader || l.end != expired || l.joins {
		return false
	}
	s := d.story
	completing := s.before(l.until, logs.Completing)
	return completing >= 0 && s.after(completing, logs.AssignmentReceived, logs.Preparing, logs.MemberFailed) == l.until
}

// slowLeader returns the leader if the log's first join phase got its assignment late or never, or "".
func (d *draft) slowLeader() wire.MemberID {
	s := d.story
	completing, assigned := s.after(-1, logs.Completing), s.after(-1, logs.AssignmentReceived)
	if completing < 0 || assigned < completing || s.at(assigned)-s.at(completing) <= slowSync || d.leaderGone(completing, assigned) {
		return ""
	}
	return s.events[assigned].Other
}

// placeBefore lets a process start that was there before the log began; where that begins in the middle of a rebalance, so that
// it ends in time.
func (d *draft) placeBefore(who string) act {
	a := act{at: -d.warmUp, do: scenario.Start, who: who, aims: -1, ends: -1, note: "already a member when the log begins"}
	s := d.story
	i := s.headless()
	if i < 0 || s.protocol() == Consumer {
		return a
	}
	var joins []time.Duration // all at once
	for _, l := range s.lives {
		if !l.joins {
			joins = append(joins, 0)
		}
	}
	delay := d.broker[slices.IndexFunc(d.broker, func(v setting) bool { return v.key == initialDelay })]
	a.aims, a.at = i, s.at(i)-firstPhase(delay.duration(), joins[1:])-lead
	return a
}

// longPoll is how long before a join phase somebody is told to stall, so that it does when that begins.
const longPoll = 3 * pollTimeoutAssumed / 2

// shortJoin is how long one takes at least in which anybody has to be told.
const shortJoin = 100 * time.Millisecond

// waitedFor returns the end of a join phase that lasted longer than heartbeats explain; -1 when it did not.
func (d *draft) waitedFor(i int) int {
	s := d.story
	end := s.after(i, logs.Completing, logs.Preparing, logs.EmptyGroup)
	if end < 0 || s.events[end].Kind != logs.Completing || s.startsEmpty(i) {
		return -1
	}
	if s.at(end)-s.at(i) <= max(incident.LateJoin, d.fleets[0].heartbeat()+atOnce) || s.endedBy(i, end) {
		return -1
	}
	return end
}

// phase returns the event with which the members began to be waited for that a join phase waits for: an earlier one, where
// a coordinator that loads the group forgets that it was being prepared.
func (s *story) phase(i int) int {
	for {
		before := s.before(i, logs.Preparing)
		if before < 0 || s.after(before, logs.Completing, logs.EmptyGroup, logs.Preparing) != i {
			return i
		}
		i = before
	}
}

// endedBy reports whether a join phase ended because a member did no longer count.
func (s *story) endedBy(from, to int) bool {
	for _, l := range s.lives {
		if l.end != stays && !s.neverJoined(l) && l.until > from && l.until <= to && s.at(to)-s.at(l.until) < incident.BrokerLag {
			return true
		}
		if l.end == notSynced && s.before(l.until, logs.Completing) == to {
			return true // it was kept though it did not rejoin
		}
		if l.from > from && l.from < to && s.at(to)-s.at(l.from) < 100*time.Millisecond {
			return true
		}
	}
	return false
}

// slowest returns who may have been late: of the members that were there before and after a join phase and did not begin it,
// the last one that stays longest; nil when nobody was.
func (d *draft) slowest(from, to int) *process {
	var found *process
	longest := time.Duration(0)
	for _, p := range d.story.processes {
		l := d.story.throughout(p, from, to)
		if l == nil || d.begins(p, from, to) || d.lateAlready(p, from, to) {
			continue
		}
		until := d.story.length + 1
		if l.end != stays {
			until = d.story.at(l.until)
		}
		if until >= longest {
			found, longest = p, until
		}
	}
	return found
}

// begins reports whether a process begins a join phase, or does so again with another coordinator, until another event.
func (d *draft) begins(p *process, from, to int) bool {
	return slices.ContainsFunc(d.story.events[from:to], func(e logs.Event) bool {
		return e.Kind == logs.Preparing && d.processOf(e.Member) == p
	})
}

// placeSync lets the leader take its time for the assignment, or never send it.
func (d *draft) placeSync(i int) {
	s := d.story
	end := s.after(i, logs.AssignmentReceived, logs.Preparing, logs.EmptyGroup)
	if end < 0 {
		return
	}
	took := s.at(end) - s.at(i)
	a := act{at: s.at(max(s.before(i, logs.Preparing), 0)) + time.Millisecond, aims: -1, ends: end, lasts: took}
	leader := d.processOf(s.events[end].Other)
	switch {
	case s.events[end].Kind == logs.AssignmentReceived && took > slowSync && leader != nil:
		a.do, a.who, a.note = scenario.SlowAssign, d.member(leader), "the leader's assignment came late"
	case s.events[end].Kind == logs.Preparing:
		d.placeHeldSync(a, i, end)
		return
	default:
		return
	}
	d.add(a)
}

// placeHeldSync keeps the assignment of a join phase from coming before the next one: the leader is busy with it if that waits
// for somebody, too; or else its SyncGroup is held, unless it rejoined itself instead of sending it.
func (d *draft) placeHeldSync(a act, i, next int) {
	s := d.story
	leader, until := d.busyLeader(i)
	rejoined := d.processOf(s.events[next].Member)
	switch {
	case leader != nil:
		a.do, a.who, a.ends, a.lasts = scenario.SlowAssign, d.member(leader), until, s.at(until)-s.at(i)
		a.note = "assumed: the leader is still assigning during the next rebalance"
	case a.lasts <= slowSync || d.leaderGone(i, next) || rejoined != nil && rejoined == d.leads(i):
		return
	default:
		a.do, a.keys, a.ends, a.lasts = scenario.HoldLeaderSync, []pair{{"group", quoted(d.group())}}, -1, a.lasts+s.halfway(next)
		a.note = "the leader's assignment did not come before the next rebalance"
	}
	d.add(a)
}

// busyLeader returns the leader of the generation that a join phase ends with, when its assignment did not come and the next
// join phase waited for somebody, and the end of that; nil otherwise, or when the log does not tell who leads.
func (d *draft) busyLeader(completing int) (leader *process, until int) {
	s := d.story
	next := s.after(completing, logs.AssignmentReceived, logs.Preparing, logs.EmptyGroup)
	if completing < 0 || next < 0 || s.events[next].Kind != logs.Preparing {
		return nil, -1
	}
	until = s.after(next, logs.Completing, logs.EmptyGroup)
	leader = d.leads(completing)
	// A leader keeps its role while it is a member, so a log that begins late names it with the next assignment.
	if assigned := s.after(next, logs.AssignmentReceived); leader == nil && assigned >= 0 && !d.leaderGone(completing, assigned) {
		leader = d.processOf(s.events[assigned].Other)
	}
	if until < 0 || d.waitedFor(s.before(until, logs.Preparing)) != until || leader == nil || !s.memberThroughout(leader, completing, until) {
		return nil, -1
	}
	return leader, until
}

func (d *draft) processOf(id wire.MemberID) *process {
	for _, p := range d.story.processes {
		for _, l := range p.lives {
			if l.id == id && id != "" {
				return p
			}
		}
	}
	return nil
}

// duration returns a setting of a fleet.
func (f *fleet) duration(key string) time.Duration {
	if f.consumer && (key == sessionTimeout || key == heartbeatInterval) {
		key = "consumer." + key
	}
	return f.setting(key).duration()
}

// setting returns a setting of a fleet, or the zero setting.
func (f *fleet) setting(key string) setting {
	if i := slices.IndexFunc(f.settings, func(s setting) bool { return s.key == key }); i >= 0 {
		return f.settings[i]
	}
	return setting{}
}

func (f *fleet) heartbeat() time.Duration {
	if d := f.duration(heartbeatInterval); d > 0 {
		return d
	}
	return f.profile().Config.HeartbeatInterval
}

// patience is how long the client lets pass between two polls before it leaves.
func (f *fleet) patience() time.Duration {
	if d := f.duration(maxPollInterval); d > 0 {
		return d
	}
	return f.profile().Config.MaxPollInterval
}

// lateAlready reports whether a process is late before the end of a join phase, or may still be from the one before: it does
// not stall before its poll() returns.
func (d *draft) lateAlready(p *process, from, to int) bool {
	return d.has(func(a act) bool {
		return (a.do == scenario.Stall || a.do == scenario.Pause) && a.who == d.member(p) &&
			a.at < d.story.at(to) && a.at+a.lasts+pollTimeoutAssumed > d.story.at(from)-longPoll
	})
}

// halfway returns half of a join phase, but no more than a second.
func (s *story) halfway(from int) time.Duration {
	to := s.after(from, logs.Completing, logs.Preparing, logs.EmptyGroup)
	if to < 0 {
		return time.Second
	}
	return min(time.Second, (s.at(to)-s.at(from))/2)
}

func (f *fleet) profile() *consumers.Profile {
	profile, _ := consumers.FindProfile(f.client.value)
	return &profile
}
