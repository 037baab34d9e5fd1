package reproduce

import (
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis"
	"simulate/internal/faultdetail"
	"simulate/sim/scenario"
)

const (
	assumedRestart = 3 * time.Second  // from the exit of a process to the JoinGroup of its successor
	pastLog        = 15 * time.Second // how long a fault outlasts a log that does not show its end
	unknownLength  = "; the log does not show how long it lasted"
)

var faultVerbs = map[incident.FaultKind]scenario.Verb{
	incident.FaultCrash: scenario.Kill, incident.FaultRestart: scenario.Kill, incident.FaultDeployment: scenario.Stop,
	incident.FaultPause: scenario.Pause, incident.FaultNetwork: scenario.Drop, incident.FaultSlow: scenario.Stall,
}

// causes has the value of an event's key cause for the details that no verb expresses.
var causes = map[incident.FaultDetail]string{
	faultdetail.OutOfMemory: answer.OutOfMemory, faultdetail.SlowShutdown: answer.SlowShutdown,
	faultdetail.Blocked: answer.Dependency, faultdetail.ServiceError: answer.Dependency,
	faultdetail.Unhandled: answer.ApplicationError, faultdetail.Unreadable: answer.ApplicationError,
	faultdetail.TaskFailed: answer.ApplicationError, faultdetail.Unauthorized: answer.ApplicationError,
}

// transient reports whether a process survives a fault.
func transient(k incident.FaultKind) bool {
	return k == incident.FaultPause || k == incident.FaultNetwork || k == incident.FaultSlow || k == incident.FaultCoordinator
}

// faultAct returns the event for a fault, without its times. The fault is nil if the classifier did not see it.
func (d *draft) faultAct(kind incident.FaultKind, f *incident.Fault, p *process) act {
	a := act{do: faultVerbs[kind], who: d.member(p), fault: kind, aims: -1, ends: -1, note: "assumed: " + kind.Title()}
	if f != nil && slices.Contains(f.Kinds, kind) {
		a.cause = causes[f.Detail]
	}
	a.undecided = f != nil && len(f.Kinds) > 1
	if f != nil && diagnosis.Fatal(f) {
		a.note = "from the logs: " + f.Detail.Title(kind)
	} else if f != nil && len(f.Kinds) == 1 {
		a.note = "from the logs: " + kind.Title()
	}
	fleet := d.fleetOf(p)
	// franz-go revokes without a poll, so only its callback can delay a consumer group.
	if (f != nil && (f.Callback || f.Detail == faultdetail.Revoking) || fleet.consumer && fleet.client.value == "franz-go") && kind == incident.FaultSlow {
		a.do = scenario.SlowRevoke
	}
	if f != nil && f.Detail == faultdetail.OnAssign && kind == incident.FaultSlow {
		a.do, a.note = scenario.Stall, "this stands for a slow assign callback; if every call is slow, set the fleet's on-assign instead"
	} else if f != nil && f.Detail == incident.DetailWrites && kind == incident.FaultSlow { // the scenario has no records, so it has no commits
		a.do, a.note = scenario.SlowRevoke, "this stands for an offset commit that fails before the member rejoins"
	} else if kind == incident.FaultSlow && fleet.client.value == "aiokafka" && !diagnosis.LeftByItself(f) {
		a.do, a.note = scenario.Pause, a.note+blocksEventLoop
	}
	const blocks = "BlockRebalanceOnPoll"
	if a.do == scenario.Stall && fleet.client.value == "franz-go" && fleet.setting(blocks).origin != given {
		fleet.settings = set(fleet.settings, setting{blocks, "true", assumed, "without it, a batch does not delay a rebalance"})
	}
	// Streams and static members close without a LeaveGroup. Any other member that stopped without one was not closed.
	switch {
	case kind == incident.FaultRestart && fleet.streams() && !fleet.leavesOnClose():
		a.do = scenario.Stop
	case kind == incident.FaultDeployment && f != nil && f.Symptom <= incident.SymptomRemoved && !fleet.streams() && !fleet.static:
		a.do = scenario.Kill
	}
	if kind == incident.FaultNetwork && !d.choices.lossy { // the log shows when traffic resumed, which includes TCP's retransmission delay
		a.keys = []pair{{"held", "true"}}
	}
	return a
}

const blocksEventLoop = ", which blocks the event loop"

// comesBackByItself reports whether the process outlived its membership.
func (d *draft) comesBackByItself(l *life) bool {
	if l.keepsID() && d.fleetOf(l.process).client.value != "franz-go" {
		return l.next().id == l.id
	}
	return transient(d.fate(l)) || l.unsubscribed() || l.end == forgotten || d.story.neverJoined(l)
}

const unsubscribed = "the consumer unsubscribed from all topics"

func (l *life) unsubscribed() bool {
	return l.said == unsubscribed || l.consumer && l.end == left && l.next() != nil && l.next().id == l.id
}

// placeEnd adds the fault that ends a membership. next is the process's following membership, or nil.
func (d *draft) placeEnd(l, next *life) {
	s, kind := d.story, d.fate(l)
	if l.end == stays || l.end == refused || l.end == forgotten || s.neverJoined(l) || faultVerbs[kind] == "" {
		return
	}
	a := d.faultAct(kind, l.fault, l.process)
	a.aims = l.until
	d.onset(&a, l, next)
	a.earliest = min(a.at, s.at(l.active)+lead)
	switch {
	case transient(kind) && next != nil && !d.comesBackByItself(l):
		a.lasts = s.at(next.from) - a.at
		d.add(act{at: s.at(next.from) - time.Second, do: scenario.Kill, who: a.who, aims: -1, ends: -1, note: "a new process replaces it"})
	case transient(kind) && next != nil:
		a.ends, a.lasts = next.from, s.at(next.from)-a.at-a.delay
	case transient(kind):
		a.lasts, a.guessed = s.length+pastLog-a.at, true
		a.keys = nil // held requests would arrive after the log, and could start a stuck rebalance that it does not show
	case next != nil && a.do == scenario.Kill && a.at > s.at(next.from)-time.Second:
		a.at, a.aims = s.at(next.from)-time.Second, -1
		if seenAlive := l.joins || l.active > 0; seenAlive {
			a.at = max(a.at, s.at(l.active)+justTime)
		}
	}
	if d.hangs(l) || d.mayBeBusy(l) && s.deaf(l) > d.fleetOf(l.process).duration(sessionTimeout) {
		stall := d.faultAct(incident.FaultSlow, l.fault, l.process)
		stall.at = s.beforePhase(max(s.before(l.until, logs.Preparing), 0))
		stall.lasts, stall.guessed = max(a.at-stall.at, 0)+time.Second, true
		a.note = "assumed: the hung process is killed"
		d.add(stall)
	}
	d.add(a)
}

// beforePhase returns a time at which a member has to stall, so that it misses the join phase that an event begins.
func (s *story) beforePhase(preparing int) time.Duration {
	at := s.at(preparing) - longPoll
	if assigned := s.before(preparing, logs.AssignmentReceived); assigned >= 0 && s.at(assigned) > at {
		return (s.at(assigned) + s.at(preparing)) / 2
	}
	return at
}

// onset sets when a fault must have begun for the membership to end when it did.
func (d *draft) onset(a *act, l, next *life) {
	s, f := d.story, d.fleetOf(l.process)
	end, slow := s.at(l.until), a.fault == incident.FaultSlow
	prepared := max(s.before(l.until, logs.Preparing), 0)
	switch {
	case l.absent():
		a.at, a.aims = end-l.fault.For-longPoll, -1
	case l.end == replaced && (l.consumer || l.until == 0): // it left before the log began
		if a.at, a.aims = -assumedRestart, -1; slow {
			a.at -= f.patience()
		}
	case l.end == replaced:
		a.at, a.aims = end-min(assumedRestart, (end-s.at(l.active))/2), -1
		if l.fault != nil && l.fault.At < l.fault.Until {
			a.at = l.fault.At.Sub(s.start)
		}
		if slow {
			a.at -= f.patience()
		}
	case s.endsInConsumerGroup(l) && l.end != left:
		d.consumerOnset(a, l)
	case slow && l.assigns():
		completing := max(s.before(l.until, logs.Completing), 0)
		a.do, a.aims, a.at = scenario.SlowAssign, -1, s.at(max(s.before(completing, logs.Preparing), 0))+time.Millisecond
		a.delay = s.at(completing) - a.at
	case l.end == expired && a.do == scenario.SlowRevoke && l.fault != nil && l.fault.Detail == faultdetail.Revoking:
		a.at, a.aims, a.delay = s.beforePhase(prepared), -1, end-f.duration(sessionTimeout)-s.beforePhase(prepared)
	case l.end == expired:
		a.at = d.silentSince(f, l)
		if slow && a.do != scenario.Pause && f.static && f.profile().Has(maxPollInterval) {
			a.at -= f.patience() // a static member stops its heartbeats instead of leaving
		} else if slow && !f.profile().HandlerSilent {
			a.at, a.aims = a.at-longPoll, -1
			if joined := s.joinedAt(l); l.joins && s.after(joined, logs.Completing) == d.lastSession(l) {
				a.at = s.at(joined) + lead // it never polled for the answer to its first JoinGroup
			}
		}
		if l.gaveUp() && next != nil {
			a.at, a.aims = s.at(next.from)-l.fault.For-f.heartbeat()/2, -1
		} else if d.overlap(l) > 0 && next != nil {
			a.at, a.aims = s.at(next.from)-f.duration(sessionTimeout), -1
		}
	case l.end == notRejoined:
		a.at, a.aims = s.at(prepared)-longPoll, -1
		if slow && f.profile().OnJava() { // a stall would end in a poll timeout first
			a.do = scenario.SlowRevoke
		} else if slow && a.do == scenario.Pause { // its heartbeats went on, so the event loop was running
			a.do, a.note = scenario.SlowRevoke, strings.TrimSuffix(a.note, blocksEventLoop)
		}
		if assigned := s.before(prepared, logs.AssignmentReceived); slow && assigned >= 0 && s.drain() > 0 {
			a.do, a.at = scenario.SlowRevoke, s.at(assigned)-justTime
		}
	case l.end == notSynced:
		completing := max(s.before(l.until, logs.Completing), 0)
		prepared = max(s.before(completing, logs.Preparing), 0)
		if a.at, a.aims = s.at(prepared)-longPoll, -1; s.joinedAt(l) >= prepared {
			a.at = s.at(completing) + time.Millisecond
		}
	case slow && l.consumer: // the client notices at its next heartbeat
		stalled := f.patience() + f.duration(groupHeartbeat)/2
		if l.fault != nil {
			stalled = max(stalled, l.fault.For)
		}
		if a.at = end - stalled; l.joins {
			a.at = max(a.at, s.at(l.from)+shortJoin) // a stall does not act on a process that has not started
		}
		if a.do == scenario.SlowRevoke {
			a.at, a.aims = d.revocationCause(f, a.at)-longPoll, -1
		}
	case slow:
		a.at = end - f.patience()
	case l.unsubscribed():
		a.do, a.at, a.note = scenario.Unsubscribe, end-justTime, unsubscribed
		if next != nil {
			d.add(act{at: s.at(next.from) - lead, do: scenario.Subscribe, who: a.who, aims: next.from, ends: -1, keys: []pair{{"topics", `["topic-1"]`}}})
		}
	case l.said == "member was removed by an admin":
		a.do, a.at, a.note, a.keys = scenario.RemoveMembers, end-justTime, l.said, []pair{{"group", quoted(d.group())}}
	default:
		a.at = end - justTime
	}
}

// guessesRestart reports whether a static member restarts after assumedRestart, because the logs show only its return.
func (d *draft) guessesRestart(l *life) bool {
	stopLogged := l.fault != nil && l.fault.At < l.fault.Until
	return l.end == replaced && !l.consumer && !stopLogged && !l.absent() && !transient(d.fate(l))
}

// placeStart starts a process so that it joins when it did.
func (d *draft) placeStart(l *life) {
	joined := d.story.joinedAt(l)
	a := act{at: d.story.at(joined) - lead, do: scenario.Start, who: d.member(l.process), aims: joined, ends: -1}
	if n := slices.Index(l.process.lives, l); n > 0 && l.process.lives[n-1].end == left { // a start before the stop would do nothing
		a.at = max(a.at, min(d.story.at(l.process.lives[n-1].until), d.story.at(joined)))
	}
	d.placeConsumerStart(&a, l)
	first := d.story.lives[slices.IndexFunc(d.story.lives, func(o *life) bool { return o.instance == l.instance })]
	// A classic group replaces a member whose instance ID is in use. Any other join follows a removal that the log omits.
	displaced := func(o *life) bool { return o.instance == l.instance && o.end == replaced }
	wasInUse := l.consumer || slices.ContainsFunc(d.story.lives, displaced)
	if l.instance != "" && first.process != l.process && wasInUse {
		d.duplicates(&a, first.process)
	}
	d.add(a)
}

// duplicates gives a starting process the instance ID of another one.
func (d *draft) duplicates(a *act, of *process) {
	a.fault, a.note = incident.FaultDuplicate, "a second process starts with the same group.instance.id"
	a.keys = []pair{{"config", "{ group.instance.id = " + quoted(d.member(of)) + " }"}}
}

// placeWait delays a member if a join phase lasted longer than heartbeats explain.
func (d *draft) placeWait(i int) {
	s := d.story
	end, from := d.waitedFor(i), s.phase(i)
	if end < 0 {
		return
	}
	if leader, _ := d.busyLeader(s.before(from, logs.Completing)); leader != nil {
		return
	}
	// One event covers all the join phases that a static member misses.
	covered := func(f incident.Fault) bool {
		return diagnosis.AbsentAt(&f, s.events[end].At) && (f.Symptom != incident.SymptomLateJoin || f.Until != s.events[end].At)
	}
	if slices.ContainsFunc(s.faults, covered) || d.placeRetired(from, end) {
		return
	}
	kind, p := incident.FaultSlow, d.slowest(from, end)
	var fault *incident.Fault
	for n := range s.faults {
		if f := &s.faults[n]; f.Symptom == incident.SymptomLateJoin && f.Until == s.events[end].At {
			fault, kind = f, d.choices.pick(f)
			if named := d.processOf(f.Member); named != nil {
				p = named
			}
		}
	}
	if p == nil {
		return
	}
	a := d.faultAct(kind, fault, p)
	if fault == nil || fault.Member == "" {
		a.note, a.unnamed = a.note+"; the log does not name the member that rejoined late", true
	}
	a.at, a.ends = s.beforePhase(from), end
	if fault != nil && fault.Detail == faultdetail.Absent {
		a.at = fault.At.Sub(s.start) - longPoll
	}
	if transient(kind) {
		a.lasts = s.at(end) - a.at - justTime
	} else if f := d.fleetOf(p); fault.Detail == faultdetail.Filtered { // its eviction ended the wait
		silent := s.at(end) - f.duration(sessionTimeout) + f.heartbeat()/2
		lastAssigned := s.at(max(s.before(from, logs.AssignmentReceived), 0))
		a.at, a.aims = min(a.at, max(silent, lastAssigned+shortJoin)), end
	}
	if stillAway := fault != nil && fault.Kinds[0] == incident.FaultCrash; stillAway && transient(kind) {
		a.ends, a.lasts, a.guessed = -1, s.length+pastLog-a.at, true
	}
	d.add(a)
}

// placeRetired explains a long join phase by a static member that a deployment stopped, and reports whether one can be the
// reason. The member is busy for one heartbeat and then stops, so that its session outlasts the phase without a rejoin.
func (d *draft) placeRetired(from, end int) bool {
	s := d.story
	for _, l := range s.lives {
		if retired := l.fault != nil && l.fault.Detail == incident.DetailRenamed && d.fate(l) == incident.FaultDeployment; !retired {
			continue
		}
		f, member := d.fleetOf(l.process), d.member(l.process)
		stop := slices.IndexFunc(d.acts, func(a act) bool { return a.do == scenario.Stop && a.who == member })
		outlasts := (l.from < from || !l.joins) && l.until > end && f.duration(sessionTimeout) >= s.at(end)-s.at(from)-onGrid
		if !outlasts || stop < 0 {
			continue
		}
		if at := s.at(from) + f.heartbeat() + time.Second; d.acts[stop].at > at {
			d.acts[stop].at, d.acts[stop].earliest, d.acts[stop].aims = at, at, -1
			begins := s.at(from) - longPoll
			d.add(act{
				at: begins, do: scenario.Stall, who: member, aims: -1, ends: -1, lasts: at - begins + justTime,
				note: "assumed: it is shutting down and does not rejoin",
			})
		}
		return true
	}
	return false
}

// assigns reports whether a member expired while the group waited for its assignment.
func (l *life) assigns() bool {
	return l.end == expired && l.fault != nil && l.fault.Detail == faultdetail.Assigning
}

// absent reports whether a static member missed join phases before its membership ended.
func (l *life) absent() bool { return l.fault != nil && l.fault.Detail == faultdetail.Absent }

// gaveUp reports whether a client's own session timer made it rejoin before the coordinator evicted it.
func (l *life) gaveUp() bool {
	return l.fault != nil && !l.absent() && l.fault.For > 0 && since(l.fault.Until, l.fault.At) > 0
}

// overlap returns how long a member outlived its successor's join, if the draft explains that by network loss, or 0.
// librdkafka drops its member ID after a session timeout, and a delayed heartbeat then renews the old session.
// The overlap is therefore very short, or one session timeout.
func (d *draft) overlap(l *life) time.Duration {
	if l.end != expired || d.fate(l) != incident.FaultNetwork || l.fault.Kinds[0] != incident.FaultRestart {
		return 0
	}
	if d.choices.joinedTooEarly(l.fault) { // that join was another consumer's
		return 0
	}
	overlap := since(l.fault.Until, l.fault.At)
	if overlap > Within && !slices.ContainsFunc(usualSessions, func(session time.Duration) bool { return (session - overlap).Abs() < Within }) {
		return 0
	}
	return max(0, overlap)
}
