package reproduce

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/sim/scenario"
)

// loadsTwice is how long after a first load a broker that was killed loads again what it led, when the controller has missed
// it: it resigns in between.
const loadsTwice = 12 * time.Second

// placeBrokers lets brokers restart, and the group move, as its loads tell.
func (d *draft) placeBrokers() {
	s := d.story
	for i := s.after(-1, logs.GroupLoaded); i >= 0; i = s.after(i, logs.GroupLoaded) {
		next := s.after(i, logs.GroupLoaded)
		if next < 0 || s.at(next)-s.at(i) > loadsTwice || !s.quiet(i, next) {
			d.placeMove(i)
		}
	}
}

// loadTime returns how long the group's offsets partition takes to load, if that was slow in every move, and otherwise 0.
// A scenario has one such time, so it takes the shortest.
func (s *story) loadTime() (shortest time.Duration) {
	for _, f := range s.faults {
		if f.Detail == faultdetail.SlowLoad || f.Detail == faultdetail.LongMove {
			shortest = min(cmp.Or(shortest, f.For), f.For)
		} else if f.Symptom == incident.SymptomCoordinator {
			return 0
		}
	}
	return shortest
}

// loadOrigin says where loadTime comes from.
func (s *story) loadOrigin() string {
	if slices.ContainsFunc(s.faults, func(f incident.Fault) bool { return f.Detail == faultdetail.LongMove }) {
		return "assumed: no broker had the group for that long"
	}
	return "observed: the broker logged that time"
}

// quiet reports whether the group did nothing between two events.
func (s *story) quiet(from, to int) bool {
	for i := from + 1; i < to; i++ {
		switch s.events[i].Kind {
		case logs.Preparing, logs.Completing, logs.AssignmentReceived, logs.MemberFailed, logs.EpochBumped:
			return false
		}
	}
	return true
}

// placeMove brings a group to the coordinator that loaded it: another broker, or the only one once more.
func (d *draft) placeMove(loaded int) {
	a := act{fault: incident.FaultCoordinator, aims: -1, ends: loaded, keys: []pair{{"broker", quoted("coordinator(" + d.group() + ")")}}, do: scenario.BrokerRestart}
	calm := d.story.lastChange(loaded) + shortJoin // it was coordinated until then
	if load := d.story.loadTime(); load > 0 {
		calm = min(calm, d.story.at(loaded)-load-untilElected) // the log can begin with the end of the load
	}
	if len(d.story.brokers) > 1 {
		d.placeTakeover(a, loaded, calm)
	} else {
		d.placeReturn(a, loaded, calm)
	}
}

// killed lets a broker end without a word.
var killed = pair{"graceful", "false"}

const assumedTakeover = "assumed: the coordinator's broker crashes, and another takes over; the log does not show when it stopped"

// placeTakeover lets another broker become the coordinator.
func (d *draft) placeTakeover(a act, loaded int, calm time.Duration) {
	s := d.story
	a.aims, a.ends = loaded, -1
	loading := s.at(loaded) - s.loadTime()
	unloaded := s.nearest(loading, logs.GroupUnloaded)
	switch stopped := s.stopped(unloaded); {
	case stopped >= 0:
		a.at, a.note = loading-untilHandedOver, "the coordinator's broker shuts down gracefully and another takes over"
		a.lasts = s.away(stopped)
	case unloaded >= 0:
		a.at, a.note = min(s.at(unloaded), loading)-untilHandedOver, "another broker becomes the coordinator"
		a.do, a.keys = scenario.MoveCoordinator, []pair{{"group", quoted(d.group())}}
	default:
		a.at, a.note = max(loading-untilElected, calm), assumedTakeover
		a.keys, a.lasts = append(a.keys, killed), 20*time.Second
	}
	d.add(a)
}

// placeReturn lets the only broker end, and come back.
func (d *draft) placeReturn(a act, loaded int, calm time.Duration) {
	s := d.story
	starting, stopping := s.before(loaded, logs.BrokerStarting), s.before(loaded, logs.BrokerStopping)
	loading := s.at(loaded) - s.loadTime()
	near := func(i int) bool { return i >= 0 && loading-s.at(i) < time.Minute }
	switch {
	case near(stopping):
		a.at, a.note = s.at(stopping)-justTime, "the broker restarts gracefully"
	case near(starting):
		a.at, a.note = min(max(calm+time.Second, s.at(starting)-8*time.Second), s.at(starting)), "the broker restarts; the log does not show when it stopped"
		a.keys = append(a.keys, killed)
	case s.gaveUp(loaded) >= 0:
		a.at, a.note = s.at(s.gaveUp(loaded))-untilGivenUp, "the broker restarts gracefully"
	default:
		a.at, a.note = max(loading-untilElected, calm), "assumed: the broker crashes and restarts"
		a.keys = append(a.keys, killed)
	}
	if !near(stopping) && s.gaveUp(loaded) < 0 {
		a.at = d.outageBegan(a.at, max(calm, loading-longestSession))
		if d.choices.outage == shortOutage {
			a.at = max(a.at, loading-assumedRestart)
		}
		if d.choices.outage != crashOutage {
			a.keys, a.note = a.keys[:1], "assumed: the broker restarts gracefully"
		}
	}
	a.lasts = max(loading-a.at, time.Second)
	d.add(a)
}

// untilHandedOver is from the request to hand a group over, or from the signal that stops its broker, to the load by another one.
const untilHandedOver = 200 * time.Millisecond

// stopped returns the event with which a broker that had handed its groups over stopped; -1 where it went on.
func (s *story) stopped(unloaded int) int {
	if unloaded < 0 {
		return -1
	}
	for i := unloaded; i < len(s.events); i++ {
		if e := &s.events[i]; e.Kind == logs.BrokerStopping && e.Broker == s.events[unloaded].Broker && s.at(i)-s.at(unloaded) < untilClosed {
			return i
		}
	}
	return -1
}

// untilClosed is from the end of a broker's coordination to that of its process, at most.
const untilClosed = 10 * time.Second

// away returns how long a broker was away that stopped; where its start is not logged, until the end of the log.
func (s *story) away(stopped int) time.Duration {
	for i := stopped; i < len(s.events); i++ {
		if e := &s.events[i]; e.Kind == logs.BrokerStarting && e.Broker == s.events[stopped].Broker {
			return s.at(i) - s.at(stopped)
		}
	}
	return s.length - s.at(stopped) + tail
}

// untilGivenUp is from the signal that stops the only broker to the end of its coordination.
const untilGivenUp = 500 * time.Millisecond

// gaveUp returns the event with which the only broker gave up a group before it loaded it again; -1 when it did not say so, or did
// because it had loaded it too early.
func (s *story) gaveUp(loaded int) int {
	unloaded, before := s.before(loaded, logs.GroupUnloaded), s.before(loaded, logs.GroupLoaded)
	if unloaded < before || before >= 0 && s.at(loaded)-s.at(before) < loadsTwice {
		return -1
	}
	return unloaded
}

// untilElected is from the end of a broker that is killed to the load by another one, as a cluster with Kafka's defaults has it.
const untilElected = 9 * time.Second

// nearest returns the event of a kind that is the nearest to a time, and within ten seconds of it; -1 when there is none.
func (s *story) nearest(at time.Duration, kind logs.Kind) int {
	found, distance := -1, 10*time.Second
	for j := range s.events {
		if apart := (s.at(j) - at).Abs(); s.events[j].Kind == kind && apart < distance {
			found, distance = j, apart
		}
	}
	return found
}

// lastChange returns when the group did something for the last time before an event.
func (s *story) lastChange(i int) time.Duration {
	for i--; i >= 0; i-- {
		switch s.events[i].Kind {
		case logs.Preparing, logs.Completing, logs.AssignmentReceived, logs.EmptyGroup, logs.MemberAdded, logs.MemberFailed, logs.MemberLeft, logs.EpochBumped:
			return s.at(i)
		}
	}
	return 0
}

// outage is what is assumed of a broker whose shutdown is not in the log.
type outage uint8

const (
	crashOutage outage = iota
	gracefulOutage
	longOutage  // graceful, and as long as the log allows
	shortOutage // graceful, and over within seconds
)

// outageBegan improves a guess of when a broker stopped without logging it.
func (d *draft) outageBegan(guess, earliest time.Duration) time.Duration {
	if d.choices.outage == longOutage {
		return min(guess, earliest+time.Second)
	}
	for _, c := range d.story.clients {
		for _, lost := range c.outages {
			if at := lost.Sub(d.story.start); at > earliest {
				guess = min(guess, at)
			}
		}
	}
	return guess
}
