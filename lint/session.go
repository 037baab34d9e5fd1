package lint

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// Kafka's names of the times that rules compare.
const (
	sessionTimeout   = "session.timeout.ms"
	heartbeat        = "heartbeat.interval.ms"
	maxPollInterval  = "max.poll.interval.ms"
	rebalanceTimeout = "rebalance.timeout.ms"
	maxPollRecords   = "max.poll.records"
	requestTimeout   = "request.timeout.ms"
	handlerHeartbeat = "handlerHeartbeat" // of kafkajs
	strategy         = "partition.assignment.strategy"
)

func sessionOutsideBounds(v *view) {
	least, most := v.Broker.MinSessionTimeout, v.Broker.MaxSessionTimeout
	for _, s := range classic(v.setups(sessionTimeout)) {
		session := s.plan.Config.SessionTimeout
		if least <= session && session <= most {
			continue
		}
		usual := answer.DefaultSession // the lower limit itself is rarely a safe value
		if profileOf(s.plan).PollCoversSession {
			usual = min(usual, s.plan.Config.MaxPollInterval)
		}
		near := min(max(session, least, usual), most)
		v.report(s.at(sessionTimeout), cure{"choose a session timeout in that range, or change the broker's limits", s.set(sessionTimeout, near)},
			"%s (%s) is outside the range from group.min.session.timeout.ms (%s) to group.max.session.timeout.ms (%s). "+
				"%s gets INVALID_SESSION_TIMEOUT and never joins",
			sessionTimeout, in(session), in(least), in(most), s.fleet.Name)
	}
}

func heartbeatNearSession(v *view) {
	for _, s := range v.setups(heartbeat, sessionTimeout) {
		c := s.plan.Config
		if 3*c.HeartbeatInterval <= c.SessionTimeout {
			continue
		}
		third := c.SessionTimeout / 3
		if third >= time.Second {
			third = third.Truncate(time.Second)
		}
		result := "The member is evicted after missing only " + metrics.Plural(int(c.SessionTimeout/max(c.HeartbeatInterval, 1)), "heartbeat")
		if c.HeartbeatInterval > c.SessionTimeout {
			result = "The session of a healthy member can expire between two heartbeats"
		}
		v.report(s.at(heartbeat), cure{"lower the heartbeat interval to a third of the session timeout or less", s.set(heartbeat, third.Truncate(time.Millisecond))},
			"%s (%s) is more than a third of %s (%s). %s",
			keyOf(s.plan, heartbeat), in(c.HeartbeatInterval), keyOf(s.plan, sessionTimeout), in(c.SessionTimeout), result)
	}
}

func sessionBelowRequestTimeout(v *view) {
	for _, s := range v.setups(sessionTimeout, requestTimeout, heartbeat) {
		c := s.plan.Config
		noticed := c.HeartbeatInterval + c.RequestTimeout
		need := answer.RoundUp(noticed + c.ReconnectMax)
		if !profileOf(s.plan).OnJava() || c.SessionTimeout >= noticed+c.ReconnectMax {
			continue
		}
		fix := v.longerSession(s.plan, "raise the session timeout to "+in(need), s.to+sessionTimeout, need)
		fix.instead += "; or lower " + requestTimeout
		if fix.set != "" && v.expiresAnyway(s, need) {
			fix = cure{instead: "lower " + requestTimeout + ". A session timeout of " + in(need) + " would also do, but can prolong " +
				"the faults of this scenario; compare with simulate run"}
		}
		v.report(s.at(sessionTimeout), fix,
			"detecting a dead coordinator connection takes %s + %s (%s), and reconnecting up to %s more. By then %s (%s) has expired",
			keyOf(s.plan, heartbeat), requestTimeout, in(noticed), in(c.ReconnectMax), keyOf(s.plan, sessionTimeout), in(c.SessionTimeout))
	}
}

// expiresAnyway reports whether an event outlasts a session timeout, so that raising it only delays the eviction.
func (v *view) expiresAnyway(s setup, session time.Duration) bool {
	keepsPlace := s.fleet.Static && v.happensTo(s.fleet, func(e scenario.Event) bool {
		return slices.Contains([]scenario.Verb{scenario.Stop, scenario.Scale, scenario.Rollout, scenario.Stall}, e.Do)
	})
	group := s.fleet.Plan.Group
	slowWrites := slices.ContainsFunc(v.Events, func(e scenario.Event) bool {
		ofWrites := e.Do == scenario.SlowAppend || e.Do == scenario.FailAppend
		return ofWrites && (e.Group == "" || e.Group == group) && rare(e.For) >= session
	})
	slowAssignor := slices.ContainsFunc(v.Fleets, func(f scenario.Fleet) bool {
		slow := func(e scenario.Event) bool { return e.Do == scenario.SlowAssign && rare(e.For) >= session }
		return f.Plan.Group == group && v.happensTo(&f, slow)
	})
	return v.silentFor(s.fleet, s.plan, session) || keepsPlace || slowWrites || slowAssignor
}

// silentFor reports whether a pause or a network drop keeps a member from heartbeating for a whole session timeout.
func (v *view) silentFor(f *scenario.Fleet, p *consumers.Plan, session time.Duration) bool {
	return v.happensTo(f, func(e scenario.Event) bool {
		silences := (e.Do == scenario.Pause || e.Do == scenario.Drop) && e.Broker == 0 && e.CoordinatorOf == ""
		return silences && rare(e.For)+p.Config.HeartbeatInterval >= session
	})
}

// happensTo reports whether a matching event affects a member of a fleet.
func (v *view) happensTo(f *scenario.Fleet, matches func(scenario.Event) bool) bool {
	return slices.ContainsFunc(v.Events, func(e scenario.Event) bool {
		return matches(e) && v.actsOn(&e, f)
	})
}

func sessionShorterThanOutage(v *view) {
	for i := range v.Events {
		e := &v.Events[i]
		if cut := e.Do == scenario.Drop && (e.Broker == 0 || v.Brokers == 1); cut || e.Do == scenario.Pause {
			v.outlastsSession(e, eventKey(i, "for"), lasts("this "+string(e.Do), e.For), v.isolated(e))
		}
	}
	for i := range v.Fleets {
		var longest time.Duration
		for _, p := range v.Fleets[i].Pauses {
			longest = max(longest, p.For.Quantile(0.99)) // as run and tune size a timeout for random pauses
		}
		who := []scenario.Selector{{Kind: scenario.ByFleet, Name: v.Fleets[i].Name}}
		if longest > 0 {
			v.outlastsSession(&scenario.Event{Do: scenario.Pause, Who: who, For: random.Constant(longest)},
				fleetKey(i, "pauses"), "p99 of these pauses is "+in(longest), true)
		}
	}
}

// stillHeard returns how long heartbeats keep reaching the coordinator in a drop of responses only. Most clients wait for the
// response to the first one. The others send more until they give up on the coordinator.
func stillHeard(e *scenario.Event, p *consumers.Plan) time.Duration {
	c := &p.Config
	sendsAhead := !c.ConsumerProtocol && (profileOf(p).OnJava() || strings.HasPrefix(p.Client, "kafka-python"))
	switch {
	case e.Direction != scenario.In:
		return 0
	case sendsAhead:
		return min(c.RequestTimeout, c.SessionTimeout)
	}
	return c.HeartbeatInterval
}

// outlastsSession reports a pause or a network drop in which a session can expire. what gives its length in words.
func (v *view) outlastsSession(e *scenario.Event, path, what string, isolated bool) {
	cut := e.Do == scenario.Drop
	for _, f := range v.targets(e) {
		c := f.Plan.Config
		if rare(e.For)+c.HeartbeatInterval-stillHeard(e, &f.Plan) < c.SessionTimeout {
			continue
		}
		enough := max(v.sessionFor(&f.Plan, rare(e.For)), remedy.SessionForDrop(f.Fleet, e, rare(e.For)))
		fix := v.longerSession(&f.Plan, "raise the session timeout to "+in(enough), f.sessionKey, enough)
		rareHeartbeats := !c.ConsumerProtocol && 3*c.HeartbeatInterval > c.SessionTimeout
		switch probe := liveness.InPause(f.Fleet); {
		case !cut && rareHeartbeats && answer.Covering(rare(e.For), answer.DefaultHeartbeat) <= c.SessionTimeout:
			fix = cure{instead: "lower the heartbeat interval to " + in(answer.DefaultHeartbeat) + "; the session timeout is then long enough"}
		case cut && f.Plan.Client == "kafka-go":
			fix = cure{instead: "shorten the outage: kafka-go gives up its member ID when it cannot reconnect, whatever the session timeout"}
		case cut && answer.IsOutage(rare(e.For), c.HeartbeatInterval):
			fix = cure{instead: "fix the network fault: a session timeout that outlasts it would delay every failover"}
		case !cut && e.For.Quantile(0.5) >= answer.HangingPause:
			fix = cure{instead: "shorten the pause: a session timeout that outlasts it would delay every failover"}
		case !cut && c.MaxPollInterval > 0 && rare(e.For) >= c.MaxPollInterval: // a paused consumer does not poll either
			fix = cure{instead: "shorten the pause, or raise both the session timeout and " + maxPollInterval + " to " + in(enough)}
			fix = fix.withProbe(probe, rare(e.For))
		case !isolated && fix.set != "":
			v.overlapped = append(v.overlapped, keyOfSet(fix.set))
			fix = cure{instead: "shorten the interruption. A longer session timeout would prolong a rebalance that overlaps it, " +
				"so compare with simulate run"}
		default:
			if fix = fix.withoutSetIf(v.silentFor(f.Fleet, &f.Plan, enough)); !cut && probe.Restarts(rare(e.For)) {
				fix.instead = "shorten the pause, or " + fix.instead
				fix = fix.withProbe(probe, rare(e.For))
			}
		}
		v.report(path, fix,
			"%s, and the last heartbeat can be %s older, which reaches %s (%s) of %s. %s",
			what, in(c.HeartbeatInterval), keyOf(&f.Plan, sessionTimeout), in(c.SessionTimeout), f.Name, v.afterEviction(e, &f.Plan))
	}
}

func heartbeatAboveStuckAfter(v *view) {
	for _, s := range v.setups(heartbeat) {
		h := s.plan.Config.HeartbeatInterval
		if h < v.StuckAfter {
			continue
		}
		v.report(s.at(heartbeat), cure{"set the heartbeat interval well below stuck-after", s.set(heartbeat, min(3*time.Second, v.StuckAfter/2).Truncate(time.Millisecond))},
			"members take up to %s (%s) to learn of a rebalance, but a rebalance counts as stuck after %s (stuck-after)", keyOf(s.plan, heartbeat), in(h), in(v.StuckAfter))
	}
}

func unequalSessions(v *view) {
	first := map[string]setup{} // of each group
	for _, s := range classic(v.mixed(sessionTimeout)) {
		other, known := first[s.plan.Group]
		if !known {
			first[s.plan.Group] = s
			continue
		}
		mine, theirs := s.plan.Config.SessionTimeout, other.plan.Config.SessionTimeout
		if mine == theirs {
			continue
		}
		text := fmt.Sprintf("%s of group %s has %s %s, but %s has %s", s.fleet.Name, s.plan.Group, sessionTimeout, in(mine), other.fleet.Name, in(theirs))
		if s.fleet == other.fleet {
			text = fmt.Sprintf("some members of %s have %s %s, others %s", s.fleet.Name, sessionTimeout, in(mine), in(theirs))
		}
		fix := cure{"use the same session timeout for the whole group", s.set(sessionTimeout, theirs)}
		if theirs < mine { // a shorter one could evict healthy members
			fix = cure{instead: fix.instead + ", unless pauses or restarts need the longer one"}
		}
		v.report(s.at(sessionTimeout), fix,
			"%s. Failure detection time depends on which member fails", text)
	}
}
