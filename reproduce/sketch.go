package reproduce

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
	"simulate/sim/scenario"
)

// A sketch is the scenario for logs that show a fault but not the coordinator's timeline: a small group in which the
// same faults happen at the same times. It has to show the same symptom, not the same rebalances.

const (
	sketchMembers = 3   // if the logs do not give the group's size
	mostLogged    = 100 // members; a larger group would slow the search down
	mostSketched  = 200 // faults; the latest are taken
)

// needsSketch reports whether the logs show a fault but no rebalance from a broker.
func needsSketch(g *incident.Group) bool {
	return (g.ClientView || !hasTimeline(g) || g.From == logs.NoTime) && diagnosis.ShowsFault(g)
}

// hasTimeline reports whether the logs show a rebalance, or a change of members that needs none.
func hasTimeline(g *incident.Group) bool {
	return g.Count+g.EpochCount > 0 || slices.ContainsFunc(g.Faults, func(f incident.Fault) bool {
		return f.Symptom == incident.SymptomReplaced && !g.ClientView || g.Consumer && f.Symptom >= incident.SymptomLeft
	})
}

func sketchOf(g *incident.Group, faults []incident.Fault, consumer bool, givenMembers int) *story {
	s := &story{group: g.Name, faults: faults[max(0, len(faults)-mostSketched):], sketch: true, counted: g.Count, start: g.From, length: g.To.Sub(g.From)}
	s.ofBroker, s.consumer = !g.ClientView, consumer
	if consumer {
		s.counted = g.EpochCount
	}
	static := slices.ContainsFunc(faults, func(f incident.Fault) bool { return f.Symptom == incident.SymptomFenced }) ||
		slices.ContainsFunc(g.Clients, func(c incident.Client) bool { return c.Instance != "" })
	members := cmp.Or(givenMembers, sketchMembers)
	if size := loggedSize(g); givenMembers == 0 && size > 0 {
		members, s.sized = min(size, mostLogged), size <= mostLogged
	}
	victims := s.victims()
	for n := range max(members, len(g.Clients), len(victims)) {
		l := &life{until: -1, consumer: consumer}
		l.process = &process{lives: []*life{l}, static: static}
		if s.ofBroker && n < len(victims) {
			l.process.clientID = victims[n].client
		}
		s.lives, s.processes = append(s.lives, l), append(s.processes, l.process)
	}
	return s
}

// loggedSize returns the size that a broker logged for a group before it lost members, or 0.
func loggedSize(g *incident.Group) (size int) {
	if g.ClientView {
		return 0
	}
	for i := range g.Rebalances {
		size = max(size, g.Rebalances[i].Members)
	}
	if size == 0 && g.Members > 0 { // only the size at the end is known
		return g.Members + len(g.Evictions) + g.LeaveCount
	}
	return size
}

func victim(f *incident.Fault) writer { return writer{f.Lines[0].Log(), f.Client} }

func (s *story) victims() []writer {
	var all []writer
	for i := range s.faults {
		all = union(all, victim(&s.faults[i]))
	}
	return all
}

// since returns the time between two timestamps, or 0 if one is missing.
func since(from, to logs.Instant) time.Duration {
	if from == logs.NoTime || to == logs.NoTime {
		return 0
	}
	return to.Sub(from)
}

// sketchBounds returns what the faults of a sketch say about the session timeout and the rebalance timeout.
func (d *draft) sketchBounds(f *fleet) (session, patience bounds) {
	for i := range d.story.faults {
		fault, b := &d.story.faults[i], &session
		if d.choices.pick(fault) == incident.FaultSlow && !f.profile().HandlerSilent && fault.Detail != faultdetail.Assigning {
			b = &patience
		}
		switch healthy := cmp.Or(fault.For, since(fault.Since, fault.At)); {
		case fault.Symptom == incident.SymptomLateJoin:
			b.atLeast(since(fault.At, fault.Until))
		case fault.Symptom != incident.SymptomFenced && fault.Symptom <= incident.SymptomRemoved && healthy >= usualSessions[0]:
			b.atMost(healthy)
			// librdkafka logs for how long it got no answer. That is the timeout itself, unless the process was paused.
			limit := fault.For.Truncate(time.Second)
			onTime := slices.Contains(usualSessions, limit) && fault.For-limit < time.Second/2
			if fault.Library == logs.Librdkafka && b == &session && onTime {
				b.atLeast(limit - time.Millisecond)
			}
		}
	}
	return session, patience
}

func (d *draft) placeSketch() {
	s, f := d.story, d.fleets[0]
	victims := s.victims()
	for i := range s.faults {
		fault := &s.faults[i]
		n := slices.Index(victims, victim(fault))
		if fault.Peer && d.choices.pick(fault) != incident.FaultRestart {
			n = (n + 1) % len(s.processes)
		}
		d.sketchFault(fault, f, s.processes[n])
	}
	d.warmUp = 0
	for _, a := range d.acts {
		d.warmUp, d.duration = max(d.warmUp, -a.at), max(d.duration, a.at+a.lasts+f.duration(sessionTimeout)+tail)
	}
	d.warmUp = d.warmUp.Round(time.Second) + 3*gather
	for n, p := range s.processes {
		a := d.placeBefore(d.member(p))
		a.at += time.Duration(n) * gather / time.Duration(10*len(s.processes))
		d.add(a)
	}
}

// newcomer returns the start of one more process.
func (d *draft) newcomer(f *fleet, at time.Duration) act {
	f.members = append(f.members, &process{static: f.static})
	return act{
		at: at, do: scenario.Start, who: memberName(f.name, len(f.members)), aims: -1, ends: -1,
		note: "assumed: a new member starts the rebalance; the client log does not show what did",
	}
}

func (d *draft) sketchFault(fault *incident.Fault, f *fleet, p *process) {
	kind, profile := d.choices.pick(fault), f.profile()
	at, rest := since(d.story.start, fault.At), since(fault.At, fault.Until)
	timer := f.duration(sessionTimeout)
	if kind == incident.FaultSlow && !profile.HandlerSilent {
		timer = f.duration(profile.RebalanceTimeoutKey())
	} else if diagnosis.Awaited(fault) {
		timer = cmp.Or(f.duration(maxPollInterval), kafka.DefaultPollInterval)
	}
	a := d.faultAct(kind, fault, p)
	a.at = at
	switch {
	case f.consumer && d.sketchConsumerFault(a, fault, f):
		return
	case kind == incident.FaultDuplicate:
		a = d.newcomer(f, at)
		d.duplicates(&a, p)
	case kind == incident.FaultCoordinator && fault.Symptom == incident.SymptomCoordinator:
		a.at -= d.story.loadTime()
		d.brokers, a.do, a.who, a.keys = 3, scenario.MoveCoordinator, "", []pair{{"group", quoted(d.group())}}
	case kind == incident.FaultCoordinator:
		a.do, a.who, a.keys = scenario.BrokerRestart, "", []pair{{"broker", "1"}, killed}
		a.at, a.lasts, a.guessed = at-timer, timer+cmp.Or(rest, timer/2), rest == 0
	case fault.Symptom == incident.SymptomCoordinator:
		a.do, a.keys = scenario.Reset, nil
	case kind == incident.FaultDeployment:
		a.at -= fault.For
	case onlyInAssign(fault):
		a.lasts = rest
	case fault.Symptom == incident.SymptomLateJoin && transient(kind):
		a.at, a.lasts, a.guessed = at-time.Second, time.Second+cmp.Or(rest, d.story.length-at+pastLog), rest == 0
		d.add(d.newcomer(f, at))
	case fault.Symptom == incident.SymptomLateJoin:
		a.at = min(at+rest-timer+f.heartbeat()/2, at-time.Second)
		if kind == incident.FaultCrash {
			d.add(d.newcomer(f, at))
		}
		rest = 0
	case !transient(kind):
		a.at = at - timer
	case fault.Symptom == incident.SymptomExpired && fault.Detail == faultdetail.Assigning && kind == incident.FaultSlow:
		session := f.duration(sessionTimeout) // the leader sends no heartbeats meanwhile
		a.do, a.who = scenario.SlowAssign, "leader("+d.group()+")"
		a.at, a.lasts, a.guessed = at-session-time.Second, session+cmp.Or(rest, session/2), rest == 0
		d.add(d.newcomer(f, at-session))
	case fault.Symptom == incident.SymptomNotRejoined && kind == incident.FaultSlow && profile.OnJava():
		// A stall would end in a poll timeout first.
		a.do, a.at, a.lasts, a.guessed = scenario.SlowRevoke, at-timer-time.Second, timer+cmp.Or(rest, timer/2), rest == 0
		d.add(d.newcomer(f, at-timer))
	case fault.Symptom == incident.SymptomPollTimeout, kind == incident.FaultNetwork && outlastsTimer(fault, timer, rest):
		a.at, a.lasts, a.guessed = at-timer, timer+max(cmp.Or(rest, d.story.usualRest(fault), timer/2), f.heartbeat()), rest == 0
	default: // the client noticed when the fault was over
		a.lasts, a.guessed = cmp.Or(fault.For, timer*3/2), fault.For == 0
		if healthy := since(fault.Since, fault.At); healthy >= usualSessions[0] {
			a.lasts = min(a.lasts, healthy)
		}
		a.at = at - a.lasts
		if kind == incident.FaultSlow && !profile.HandlerSilent && !profile.Has(maxPollInterval) {
			d.add(d.newcomer(f, a.at+time.Second)) // only a rebalance can remove such a member
		}
	}
	overlaps := func(b act) bool { return b.do == a.do && b.who == a.who && a.at < b.at+max(b.lasts, gather) }
	if i := slices.IndexFunc(d.acts, overlaps); i >= 0 {
		earlier := &d.acts[i]
		room := a.at - earlier.at - timer
		if !d.story.ofBroker || !earlier.guessed || room < f.heartbeat() {
			return // another report of the same fault
		}
		earlier.lasts = timer + room/2
	}
	if d.add(a); kind == incident.FaultRestart || kind == incident.FaultDeployment && fault.Until != logs.NoTime {
		d.add(act{at: max(at+rest, a.at+time.Second), do: scenario.Start, who: a.who, aims: -1, ends: -1})
	}
}

// usualRest returns how long other faults with the same symptom lasted after it appeared, or 0 if no log shows that.
func (s *story) usualRest(like *incident.Fault) time.Duration {
	var rests []time.Duration
	for i := range s.faults {
		if f := &s.faults[i]; f.Symptom == like.Symptom && since(f.At, f.Until) > 0 {
			rests = append(rests, since(f.At, f.Until))
		}
	}
	if rests == nil {
		return 0
	}
	return median(rests)
}

// compareSketch checks that a run shows the most serious symptom of the log.
func (d *draft) compareSketch(events []logs.Event, revocation time.Duration) *comparison {
	run := &story{events: events[max(0, slices.IndexFunc(events, func(e logs.Event) bool { return e.Kind == logs.Completing })):]}
	c := &comparison{rebalances: Repeated{Logged: d.story.counted}}
	for i := range run.events {
		if e := &run.events[i]; e.Kind == logs.Preparing || e.Kind == logs.EpochBumped && e.At.Sub(events[0].At) > gather {
			c.rebalances.Simulated++
		}
	}
	worst := &d.story.ranked[0][0]
	shown := run.after(-1, logs.MemberFailed, logs.MemberLeft, logs.NotRejoined, logs.StaticReplaced, logs.ConsumerLeft, logs.ConsumerFenced, logs.Fenced) >= 0
	switch {
	case d.choices.pick(worst) == incident.FaultCoordinator:
		shown = run.after(-1, logs.GroupLoaded) >= 0
	case worst.Symptom == incident.SymptomCoordinator, onlyInAssign(worst):
		shown = true // the event itself is the symptom
	case worst.Symptom == incident.SymptomLateJoin:
		shown = max(run.longestWait(), revocation) > max(incident.LateJoin, since(worst.At, worst.Until)/2)
	}
	if !shown {
		c.score.removals++
	}
	return c
}

// outlastsTimer reports whether a client was still cut off when its session timer fired. rest is the time until it rejoined, or 0.
func outlastsTimer(fault *incident.Fault, timer, rest time.Duration) bool {
	onTime := (fault.For - timer).Abs() < time.Second
	return fault.Symptom == incident.SymptomExpired && (rest > time.Second || rest == 0 && onTime)
}
