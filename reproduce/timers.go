package reproduce

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/stable"
	"simulate/sim/metrics"
)

// bounds is the range in which the log places a timeout. A zero limit is open.
type bounds struct{ least, most time.Duration }

func (b *bounds) atLeast(d time.Duration) { b.least = max(b.least, d) }

func (b *bounds) atMost(d time.Duration) {
	if d > 0 {
		b.most = min(cmp.Or(b.most, d), d)
	}
}

func (b bounds) allow(d time.Duration) bool {
	return d >= b.least-onGrid && (b.most == 0 || d <= b.most+onGrid)
}

// choose returns the first candidate within the bounds, or else a limit.
func (b bounds) choose(candidates ...time.Duration) time.Duration {
	if i := slices.IndexFunc(candidates, b.allow); i >= 0 {
		return candidates[i]
	}
	if b.most == 0 {
		return ceilUsual(b.least)
	}
	return max(time.Second, (b.most + onGrid).Truncate(time.Second))
}

// setting describes a value. It is derived only if the log bounds it closely on both sides.
func (b bounds) setting(key string, value, usual time.Duration) setting {
	s := setting{key, millis(value), assumed, "fits the log"}
	if value == usual {
		s.why = "the client's default"
	}
	least, most := metrics.Duration(b.least.Round(time.Second)), metrics.Duration(b.most.Round(time.Second))
	switch {
	case !b.allow(value):
	case b.most > 0 && least == most:
		s.origin, s.why = derived, "the timer expired after "+most
	case b.most > 0 && b.most-b.least <= value/3:
		s.origin, s.why = derived, "the log bounds it between "+least+" and "+most
	case b.most > 0:
		s.why += "; it is at most " + most
	}
	return s
}

// session infers the session timeout of a fleet.
func (d *draft) session(f *fleet, heartbeat time.Duration) setting {
	s, lives, usual := d.story, allLives(f.members), f.profile().Config.SessionTimeout
	if details := detailsOf(lives); details != nil && details.SessionTimeout > 0 {
		return setting{sessionTimeout, millis(details.SessionTimeout), observed, inMetadata}
	}
	lives = slices.DeleteFunc(lives, func(l *life) bool { return l.consumer })
	var b bounds
	var silences []silence
	needed := time.Duration(0) // by the hypothesis, not by the log
	guessedLeast := false      // the lower bound holds only for the assumed fault
	proven := time.Duration(0) // the lower bound, even if members were busy before they fell silent
	if s.sketch {
		b, _ = d.sketchBounds(f)
		if logged := b.most > 0 && (b.most-b.least).Abs() < time.Second; !logged {
			needed, b.least = b.least, 0
		}
		proven = b.least
	}
	for _, l := range lives {
		if l.end == notRejoined && d.fate(l) != incident.FaultSlow {
			needed = max(needed, s.deaf(l)+heartbeat)
		}
		if joinEnded := s.before(l.until, logs.Completing); l.end == notSynced && d.fate(l) != incident.FaultSlow {
			needed = max(needed, s.at(l.until)-s.at(max(joinEnded, 0))+heartbeat) // or its session had expired first
		}
		if l.end == expired && d.fate(l) == incident.FaultRestart { // it had exited when its successor joined
			needed = max(needed, since(l.fault.Until, l.fault.At)+time.Second)
		}
		if l.end == expired && !s.neverJoined(l) {
			var own bounds
			if known := d.boundSession(&own, l, heartbeat); known > 0 {
				silences = append(silences, silence{known: known})
			}
			if own.least > b.least {
				guessedLeast = silenceIsUndecided(l.fault)
			}
			if fromWait := own.least == s.deaf(l)-heartbeat; !fromWait || s.replacedBeforeWait(l) {
				proven = max(proven, own.least)
			}
			b.atLeast(own.least)
			b.atMost(own.most)
		}
	}
	for i := range s.faults {
		late := &s.faults[i]
		slow := d.choices.pick(late) == incident.FaultSlow
		if late.Detail == faultdetail.Absent { // a stalled member is silent too, once its poll timeout has passed
			if !slow || max(late.For, since(late.At, late.Until)) > f.patience()+usual+2*heartbeat {
				needed = max(needed, s.longestWait()+2*heartbeat)
			}
		} else if late.Symptom == incident.SymptomLateJoin && late.Detail == faultdetail.Assigning { // it sends no heartbeats meanwhile
			needed = max(needed, late.For+heartbeat)
		} else if late.Symptom == incident.SymptomLateJoin && !slow {
			needed = max(needed, since(late.At, late.Until)+heartbeat)
		}
	}
	if b.most < usualSessions[0]-onGrid && b.least > b.most+onGrid { // the evidence conflicts, and brokers refuse so short a session
		b.most = 0
	}
	within := b
	for _, l := range lives {
		if overlap := d.overlap(l); overlap > usualSessions[0]-Within {
			within.atMost(overlap + Within)
		}
	}
	within.atLeast(min(needed, cmp.Or(b.most, needed)))
	if f.profile().PollCoversSession {
		within.atMost(f.patience())
	}
	candidates := slices.Concat([]time.Duration{10 * time.Second, 30 * time.Second}, usualSessions)
	stable.Sort(candidates, func(x, y time.Duration) int { return fitting(silences, y, heartbeat) - fitting(silences, x, heartbeat) })
	value := within.choose(append([]time.Duration{cmp.Or(d.choices.session, usual), usual}, candidates...)...)
	// A wait is unlikely to match the default by chance, unless the library was chosen to fit it.
	matchesDefault := value == usual && (f.client.origin != assumed || f.profile().OnJava())
	if guessedLeast {
		b.least = 0
	} else if !matchesDefault {
		b.least = proven
	}
	return b.setting(sessionTimeout, value, usual)
}

// replacedBeforeWait reports whether a process had restarted when a rebalance began to wait for its old member. Any other member
// may have spent part of that wait in a batch or a callback, and sent heartbeats until it was killed.
func (s *story) replacedBeforeWait(l *life) bool {
	return l.fault.Successor != "" && since(l.fault.Until, l.fault.At) >= s.deaf(l)-incident.BrokerLag
}

// silenceIsUndecided reports whether the candidates of an expiry differ in when the heartbeats stopped. A busy member keeps
// sending them, and a coordinator move ends them at once.
func silenceIsUndecided(f *incident.Fault) bool {
	return len(f.Kinds) > 1 && (slices.Contains(f.Kinds, incident.FaultSlow) || slices.Contains(f.Kinds, incident.FaultCoordinator))
}

// boundSession narrows the session timeout by one eviction, and returns the time since the member was last heard.
func (d *draft) boundSession(b *bounds, l *life, heartbeat time.Duration) (known time.Duration) {
	s, f := d.story, d.fleetOf(l.process)
	evicted, heard := s.events[l.until].At, s.lastHeard(l)
	if heard >= 0 {
		known = s.at(l.until) - s.at(heard)
	}
	if l.absent() && known > 0 && s.events[heard].Kind != logs.GroupLoaded { // the end of the last join phase began its session
		b.atMost(known)
		if d.fate(l) != incident.FaultSlow || l.fault.For-known >= f.patience() {
			b.atLeast(known - heartbeat)
		}
		return 0
	}
	if d.fate(l) == incident.FaultSlow && f.static && !l.assigns() {
		if known > 0 {
			b.atMost(s.at(l.until) - s.lastAnswer(l) - f.patience() + heartbeat)
		}
		return 0
	}
	b.atMost(known)
	if joinEnded := s.before(l.until, logs.Completing); joinEnded >= 0 && s.unseen[joinEnded] { // the session began at any later time
		return 0
	}
	if l.assigns() && known > 0 && s.events[heard].Kind == logs.Completing { // it was silent from then on
		b.atLeast(known - heartbeat)
	}
	if !d.hangs(l) && !d.mayBeBusy(l) {
		b.atLeast(s.deaf(l) - heartbeat)
	}
	switch facts := s.factsOf(l.process); {
	case l.pending, d.fate(l) == incident.FaultCoordinator:
		b.atLeast(known)
	case d.fate(l) == incident.FaultDeployment && showsStop(l.fault, f.static):
		b.atLeast(since(l.fault.Since, evicted) - heartbeat)
		b.atMost(since(l.fault.Since, evicted) + onGrid)
	case l.gaveUp(), d.fate(l) == incident.FaultNetwork && len(l.fault.Kinds) == 1 && l.fault.Library == logs.Librdkafka && l.fault.For > 0:
		b.atLeast(l.fault.For - time.Second) // its own session timer fired on time
		b.atMost(l.fault.For)
	case facts != nil:
		// The last heartbeat may have been lost, and a commit after it also renews the session.
		if quiet := since(facts.lastBeat[l.id], evicted); quiet > heartbeat && quiet <= known {
			if d.fate(l) == incident.FaultNetwork {
				quiet += heartbeat
			}
			b.atLeast(quiet - heartbeat)
			b.atMost(quiet)
		}
	}
	return known
}

// showsStop reports whether the last sign of a member that shut down is the time of that shutdown. A static member that is
// not replaced may have been silent in the log for hours.
func showsStop(f *incident.Fault, static bool) bool {
	untraced := f.Detail == incident.DetailRetired && len(f.Kinds) > 1 || since(f.Since, f.At) > longestSession
	untraced = untraced || slices.Contains(f.Kinds, incident.FaultRestart) // only the log of its shutdown would have ruled that out
	return f.Since != logs.NoTime && (len(f.Kinds) == 1 || static && !untraced)
}

// fitting counts the evictions that come one session timeout after a regular heartbeat.
func fitting(all []silence, session, heartbeat time.Duration) (n int) {
	for _, q := range all {
		if q.fits(session, heartbeat) {
			n++
		}
	}
	return n
}

const inMetadata = "the broker logged the member's metadata"

// patience infers max.poll.interval.ms, or the rebalance timeout of a client that has one.
func (d *draft) patience(f *fleet) setting {
	s, lives, profile := d.story, allLives(f.members), f.profile()
	key, usual := profile.RebalanceTimeoutKey(), profile.Config.MaxPollInterval
	if key == rebalanceTimeout && !profile.OnJava() { // Connect keeps it as the poll interval
		usual = cmp.Or(profile.Config.RebalanceTimeout, profile.Config.SessionTimeout)
	}
	if details := detailsOf(lives); details != nil && details.RebalanceTimeout > 0 {
		return setting{key, millis(details.RebalanceTimeout), observed, inMetadata}
	}
	if logged := d.facts(f).pollInterval; logged > 0 && key == maxPollInterval {
		return setting{key, millis(logged), observed, "the client logged it"}
	}
	for _, l := range lives {
		if l.end == notRejoined && s.events[l.until].For > 0 {
			return setting{key, millis(s.events[l.until].For), observed, "the broker logged it with the eviction"}
		}
	}
	if expired, why := s.longestJoin(); expired > 0 {
		return setting{key, millis(expired), derived, why}
	}
	b := bounds{least: max(roundUsual(s.longestWait()), s.longestRevocation())}
	if s.sketch {
		_, b = d.sketchBounds(f)
	}
	return d.fitToStalls(f, key, b, usual)
}

// reported returns a fleet's client and settings as far as the log supports them. A join phase measures the rebalance
// timeout, which is max.poll.interval.ms only in some libraries.
func (d *draft) reported(f *fleet) []setting {
	all := slices.Concat([]setting{f.client}, f.settings)
	i := slices.IndexFunc(all, func(s setting) bool { return s.key == maxPollInterval && s.origin == derived })
	libraryUnknown := f.client.origin == assumed && slices.ContainsFunc(f.members, d.story.silent)
	if expired, why := d.story.longestJoin(); i >= 0 && libraryUnknown && all[i].why == why {
		all[i].origin, all[i].why = assumed, "the rebalance timeout of the assumed library"
		all = append(all, setting{rebalanceTimeout, millis(expired), derived, why})
	}
	return all
}

// pollInterval infers max.poll.interval.ms for a client that has it beside a rebalance timeout, if a stalled member left.
func (d *draft) pollInterval(f *fleet) setting {
	stalledAndLeft := func(l *life) bool { return l.end == left && d.fate(l) == incident.FaultSlow }
	hasBoth := f.profile().Has(maxPollInterval) && f.profile().RebalanceTimeoutKey() != maxPollInterval
	if !hasBoth || !slices.ContainsFunc(allLives(f.members), stalledAndLeft) {
		return setting{}
	}
	return d.fitToStalls(f, maxPollInterval, bounds{}, f.profile().Config.MaxPollInterval)
}

// fitToStalls chooses a timeout within bounds. Each membership that a stall ended limits the poll interval further.
func (d *draft) fitToStalls(f *fleet, key string, b bounds, usual time.Duration) setting {
	s := d.story
	mayBeShutdown := false // the leave that gives the upper bound
	for _, l := range allLives(f.members) {
		if s.endsInConsumerGroup(l) && d.fate(l) == incident.FaultSlow {
			boundConsumerPatience(&b, l)
			continue
		}
		stalled := l.end != stays && d.fate(l) == incident.FaultSlow && !l.assigns()
		if !stalled || key != maxPollInterval || !l.joins && s.before(l.until, logs.Completing) < 0 {
			continue
		}
		switch polled := l.fault.At.Sub(s.start) - s.lastAnswer(l); {
		case l.end == left:
			if b.atMost(polled); b.most == polled {
				mayBeShutdown = slices.Contains(l.fault.Kinds, incident.FaultDeployment)
			}
		case l.end == replaced:
			b.atMost(polled - assumedRestart)
		case f.static:
			b.atMost(polled - usualSessions[0])
			b.least = min(b.least, b.most/2) // the wait included a session timeout
		}
	}
	likely := cmp.Or(b.most, usual)
	if s.consumer { // it takes a heartbeat to get partitions, and another to notice the timeout
		likely -= min(likely/4, 2*defaultGroupHeartbeat)
	}
	value := b.choose(usual, floorUsual(likely), floorUsual(cmp.Or(b.most, usual)))
	if mayBeShutdown && value != usual {
		b.most = 0
	}
	return b.setting(key, value, usual)
}
