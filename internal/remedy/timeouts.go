package remedy

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/kafka"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

const (
	longestSession  = 5 * time.Minute  // that is ever proposed
	slowestAssignor = 30 * time.Second // that a longer session timeout is advised for
	rebalanceKey    = "rebalance.timeout.ms"
)

// StallWarning returns the condition for a longer poll interval after a stall. Unless the member waited for another service,
// a stall can stand for slow work or for a hang.
func StallWarning(waitedForService bool) string {
	if waitedForService {
		return "More time between polls covers only short outages of that service, so put a timeout on the call too."
	}
	return "Allow more time between polls only if the stall is slow work. If the consumer hangs, its eviction frees its partitions."
}

// RequestKey is the setting that a short session timeout of a Java consumer needs lowered too.
const RequestKey = "request.timeout.ms"

// timeout proposes a longer timeout against evictions, or a shorter one to detect failures sooner.
func (z *sizer) timeout(id answer.FixID) Proposal {
	fault, heartbeat := z.Subject.Fault, z.fleet.Plan.Config.HeartbeatInterval
	silence := z.longestSilence()
	switch id {
	case answer.RaiseSession:
		if z.Fault.Planned() {
			silence = max(silence, z.Restart)
		} else {
			silence = max(silence, z.Session.Longest())
		}
		brief := z.longestBesideOutage()
		p := z.longerSession(cmp.Or(brief, silence))
		if z.Subject.Client().Probed {
			p = p.withProbe("session", z.relaxProbe(p.size, p.size))
		}
		if z.Fault == answer.SlowAssignor && fault.Longest() > slowestAssignor {
			p.Undecided = "Every rebalance then waits for the assignor, also after a crash."
		}
		p.WaitsOut = z.Outage && brief == 0 && z.Fault != answer.SlowBatch // a batch is work, and no outage
		return when(z.SessionExpired && !z.Permanent && p.size <= longestSession, p)
	case answer.LowerSession:
		d := z.leastSession(z.Subject.Scenario, z.fleet)
		endsSooner := z.Blocking && z.fleet.Plan.RebalanceTimeout() <= answer.DefaultSession // the default would change nothing
		if !z.Session.Transient && z.Session.Value > answer.DefaultSession && !endsSooner {
			d = max(d, answer.DefaultSession)
		}
		blocksRebalances := z.Blocking && z.Session.OutlastsJoinPhase
		if blocksRebalances {
			d = max(d, answer.HangingPause)
		}
		p := z.session(d)
		p.Cost = shorterSessionCost(z.fleet, d)
		if !hasMeasuredPause(z.Subject.Scenario) {
			p.Cost += " Measure your pauses first."
		}
		if blocksRebalances { // a pause that long should fail over, so there is nothing to measure
			p.Cost = "A restart or a pause of over " + Span(d-heartbeat) + " then evicts the member."
		} else if !z.Session.Transient {
			p.Undecided = "The scenario has no pause, so it cannot show what this costs. Measure your pauses first."
		}
		stale := slices.ContainsFunc(fault.Removals, func(r harm.Removal) bool { return !r.Healthy })
		return when(d < z.Session.Value && (stale || z.Blocking || z.HoldsPlace), p)
	case answer.RaisePoll:
		revocation, _ := SlowRevocation(z.Subject.Scenario, z.fleet)
		p := z.poll(answer.Covering(max(silence, z.Poll.Longest(), z.Poll.Value, revocation.Takes), heartbeat))
		if z.Fault == answer.Stall {
			p.Cost = StallWarning(z.Cause == answer.Dependency)
		}
		return when(z.PollExpired && !z.Permanent, p.withProbe("poll", z.relaxProbe(0, p.size)))
	case answer.OutlastHeartbeat:
		return z.poll(answer.Covering(max(2*heartbeat, z.Poll.Value), heartbeat))
	}
	d := answer.RoundUp(max(time.Minute, z.Session.Value, z.Poll.Required(answer.Margin)+heartbeat))
	if z.LongPoll { // a value that fits the stall would change nothing
		d = answer.RoundUp(max(kafka.DefaultPollInterval, z.Session.Value, answer.WithMargin(z.Repeated)+heartbeat))
	}
	p := z.poll(d)
	if p.Cost = ""; !z.Poll.Transient {
		p.Undecided = "The scenario has no processing time, so it cannot show what this costs. Measure your batches first."
	}
	return when(d < z.Poll.Value, p)
}

// leastSession returns the shortest round session timeout that outlasts a fleet's transient faults and the network drop of the
// safety floor, with the margin.
func (x *Exposure) leastSession(s *scenario.Scenario, f *scenario.Fleet) time.Duration {
	heartbeat, floor := f.Plan.Config.HeartbeatInterval, sessionForLoss(f, s.SafetyFloor().Drop)
	return answer.RoundUp(max(answer.ShortestSession, floor, 3*heartbeat, x.Session.Required(answer.Margin)+heartbeat))
}

func shorterSessionCost(f *scenario.Fleet, d time.Duration) string {
	return "A pause over " + Span(d-f.Plan.Config.HeartbeatInterval) + " can then evict a healthy consumer."
}

// longestSilence returns how long the fault kept a member from being heard. Added latency does that for a round trip,
// however long it lasts.
func (z *sizer) longestSilence() (longest time.Duration) {
	others := *z.Subject.Fault
	others.Occurrences = slices.DeleteFunc(slices.Clone(others.Occurrences), func(o *harm.Occurrence) bool {
		return o.Verb == string(scenario.Delay)
	})
	for _, e := range z.Subject.Scenario.Events {
		if e.Do == scenario.Delay && len(others.Occurrences) < len(z.Subject.Fault.Occurrences) {
			longest = max(longest, 2*e.Add.Quantile(Usual))
		}
	}
	return max(longest, others.Longest())
}

// longestBesideOutage returns the longest of the brief interruptions that evicted a member, if the fault also has an outage.
// Otherwise it returns 0. The outage should fail over, so it must not size the timeout.
func (z *sizer) longestBesideOutage() (longest time.Duration) {
	if !z.Outage || z.Fault != answer.Pause && z.Fault != answer.Network {
		return 0
	}
	for _, r := range z.Subject.Fault.Removals {
		if r.Healthy && r.Of.Verb != string(scenario.Delay) && !shouldFailOver(z.fleet, z.Fault, r.Of.For()) {
			longest = max(longest, r.Of.For())
		}
	}
	return longest
}

// longerSession proposes the session timeout that outlasts a silence.
func (z *sizer) longerSession(silence time.Duration) Proposal {
	heartbeat := z.fleet.Plan.Config.HeartbeatInterval
	d := answer.Covering(max(silence, z.Session.Value), heartbeat)
	if !z.Fault.Planned() {
		d = max(d, AcceptedSession(z.fleet, answer.UsualSession(z.fleet.Plan.Client, z.fleet.Plan.Config.RequestTimeout)))
	}
	for _, e := range z.Subject.Scenario.Events {
		cutsOff := Affects(&e, z.fleet) && (e.Broker == 0 || z.Subject.Scenario.Brokers == 1)
		if length := e.For.Quantile(Usual); z.Fault == answer.Network && cutsOff && !answer.IsOutage(length, heartbeat) {
			d = max(d, AcceptedSession(z.fleet, SessionForDrop(z.fleet, &e, length)))
		}
	}
	most := z.Subject.Scenario.ConsumerBounds.MaxSessionTimeout
	if z.Session.Key == GroupSessionKey && z.Session.Value < most && silence+heartbeat < most {
		d = min(d, most) // this spares a restart of the brokers
	}
	p, s := z.session(d), z.Subject.Scenario
	p.Cost = "A crash then takes up to " + Span(d) + " to detect" + JoinCost(&z.fleet.Plan, d) + "."
	if LeaveKey(z.fleet) != "" && !z.Static {
		p.Cost += " So does each restart, unless you also make this client leave the group on close."
	} else if retries := MoreRetries(z.fleet); z.Fault != answer.Coordinator && RunsOutOfRetries(s, z.fleet) && !BrokerStaysDown(s, d) {
		// For the crash itself, the retries are an option of their own, and the timeout must not take their credit.
		p.Title, p.changes = p.Title+", "+RetriesKey+"="+retries, both(p.changes, setting(RetriesKey, retries).changes)
		p.Cost += " " + answer.IdleRetries + "."
	} else if retries != "" {
		p.Cost += " A broker crash can stop the group for as long, unless the broker returns sooner " +
			"and you also raise retry.retries to " + retries + "."
	}
	return p
}

// MoreRetries returns the retries with which a kafkajs fleet keeps its member IDs in a coordinator failover. It returns ""
// for other clients, and if the fleet has enough.
func MoreRetries(f *scenario.Fleet) string {
	const enough = 10 // the back-off doubles from 300ms, so they last for over two minutes
	if Profile(f).Name != "kafkajs" || f.Plan.Config.Retries >= enough {
		return ""
	}
	return strconv.Itoa(enough)
}

// RunsOutOfRetries reports whether a broker crash of the scenario can make a kafkajs fleet abandon its member IDs. The group then
// waits for their sessions to expire.
func RunsOutOfRetries(s *scenario.Scenario, f *scenario.Fleet) bool {
	return MoreRetries(f) != "" && slices.ContainsFunc(s.Events, killsBroker)
}

// BrokerStaysDown reports whether a crashed broker of the scenario outlasts a session. kafkajs keeps retrying that broker, so more
// retries then only postpone the restart with which it finds the new coordinator.
func BrokerStaysDown(s *scenario.Scenario, session time.Duration) bool {
	return slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return killsBroker(e) && e.Down.Quantile(Usual) >= session })
}

func killsBroker(e scenario.Event) bool { return e.Do == scenario.BrokerRestart && !e.Graceful }

// SessionForDrop returns the session timeout that outlasts an event's lost packets with the margin, or 0 if it loses none.
func SessionForDrop(f *scenario.Fleet, e *scenario.Event, length time.Duration) time.Duration {
	if e.Do != scenario.Drop || e.Held {
		return 0
	}
	return sessionForLoss(f, length)
}

// sessionForLoss returns the session timeout that outlasts lost packets with the margin. Traffic resumes with the next TCP
// retransmission, or when a request times out and the client reconnects.
func sessionForLoss(f *scenario.Fleet, length time.Duration) time.Duration {
	const firstRetransmission = 206 * time.Millisecond // as in sim/network.go
	const reconnecting, briefBackoff = 2 * time.Second, 5 * time.Second
	drop, c := answer.WithMargin(length), &f.Plan.Config
	var retransmitted time.Duration
	for wait := firstRetransmission; retransmitted < drop; wait *= 2 {
		retransmitted += wait
	}
	givenUp := max(drop, c.RequestTimeout)
	if Profile(f).OnJava() { // Companions fits its request timeout into the session
		givenUp = drop
	}
	if backoff := max(c.ReconnectMax, c.RetryBackoffMax); backoff > briefBackoff && drop > c.RequestTimeout {
		givenUp += min(backoff, drop-c.RequestTimeout) // it doubles from the first failure
	}
	return answer.RoundUp(min(retransmitted, givenUp+reconnecting) + c.HeartbeatInterval)
}

// AcceptedSession lowers a session timeout to a round value with which the fleet's client starts, or to its current one.
func AcceptedSession(f *scenario.Fleet, d time.Duration) time.Duration {
	c := &f.Plan.Config
	for _, limit := range Profile(f).Limits {
		if limit.Key == SessionKey && limit.Below == RequestKey && d >= c.RequestTimeout {
			above, _ := slices.BinarySearch(answer.RoundTimeouts, c.RequestTimeout)
			return max(c.SessionTimeout, answer.RoundTimeouts[max(0, above-1)])
		}
	}
	return d
}

// session proposes a session timeout for the members that use the protocol of the subject's fleet.
func (z *sizer) session(d time.Duration) Proposal {
	if z.Session.Key != GroupSessionKey {
		p := Proposal{Title: SessionKey + "=" + Span(d), size: d}
		moves := func(f *scenario.Fleet) bool { return z.follows(f, f.Plan.Config.SessionTimeout, z.Session.Value, d) }
		for _, f := range Fleets(z.Subject.Scenario, z.Subject.Group.Name) {
			if OutgrowsRebalance(f, d) {
				p.Title = "session, rebalance timeout " + Span(d)
			} else if outgrowsPoll(f, d) && !f.Plan.Config.ConsumerProtocol {
				p.Title = "session, poll timeout " + Span(d)
			}
		}
		p.changes = only(moves, eachFleet(func(f *scenario.Fleet) []scenario.Change { return setSession(f, d) }))
		return p
	}
	group := eachFleet(func(f *scenario.Fleet) []scenario.Change { return changeIf(true, Path(f, GroupSessionKey), Span(d)) })
	bounds := func(s *scenario.Scenario, _ []*scenario.Fleet) []scenario.Change {
		ms := strconv.FormatInt(d.Milliseconds(), 10)
		return append(changeIf(d < s.ConsumerBounds.MinSessionTimeout, "broker.group.consumer.min."+SessionKey, ms),
			changeIf(d > s.ConsumerBounds.MaxSessionTimeout, "broker.group.consumer.max."+SessionKey, ms)...)
	}
	changes := func(s *scenario.Scenario, fleets []*scenario.Fleet) []scenario.Change {
		isPast := func(f *scenario.Fleet) bool {
			own := Expose(s, f, Usual).Session
			return own.Key == GroupSessionKey && (d > own.Value) != (d > z.Session.Value)
		}
		if slices.ContainsFunc(fleets, isPast) {
			return nil
		}
		return both(group, bounds)(s, fleets)
	}
	return Proposal{Title: "group session timeout " + Span(d), size: d, changes: changes}
}

// follows reports whether a fleet's own timeout changes when that of the subject's fleet goes from one value to another.
// A fleet with a longer one probably has a reason, so it is never shortened for the subject's sake. No timeout moves against
// the direction of the fix, which reproduce also applies to scenarios with other timeouts.
func (z *sizer) follows(f *scenario.Fleet, own, from, to time.Duration) bool {
	if to > from {
		return own < to
	}
	suffers := slices.ContainsFunc(z.Subject.Fault.Occurrences, func(o *harm.Occurrence) bool { return Runs(f, o.Who) })
	return own > to && (own <= from || f.Name == z.fleet.Name || suffers)
}

// setSession changes a classic fleet's session timeout, and the settings that its client checks against it. The request
// timeout is left to Warning, because the trials in the JSON of run have one change each.
func setSession(f *scenario.Fleet, d time.Duration) []scenario.Change {
	needed := slices.DeleteFunc(Companions(f, d), func(c scenario.Change) bool { return c.Key == Path(f, RequestKey) })
	return append(changeIf(!f.Plan.Config.ConsumerProtocol, Path(f, SessionKey), Span(d)), needed...)
}

// Companions returns what a classic fleet needs with a session timeout, in order to work and to pass lint: three
// heartbeats per session, a rebalance timeout that does not expire first, and a request timeout that fits.
func Companions(f *scenario.Fleet, session time.Duration) []scenario.Change {
	c := f.Plan.Config
	if c.ConsumerProtocol {
		return nil
	}
	heartbeat := c.HeartbeatInterval
	if 3*heartbeat > session && session >= 3*time.Second {
		heartbeat = min(answer.DefaultHeartbeat, (session / 3).Truncate(time.Second))
	}
	request, fits := RequestTimeout(f, session, heartbeat)
	return slices.Concat(
		changeIf(heartbeat != c.HeartbeatInterval, Path(f, HeartbeatKey), Span(heartbeat)),
		changeIf(outgrowsPoll(f, session), Path(f, PollKey), Span(session)),
		changeIf(OutgrowsRebalance(f, session), Path(f, rebalanceKey), Span(session)),
		changeIf(fits && request < c.RequestTimeout, Path(f, RequestKey), Span(request)))
}

// RequestTimeout returns the request.timeout.ms with which a fleet replaces a dead connection before its session
// expires. It returns the current value if that will do, and false if no value is safe.
func RequestTimeout(f *scenario.Fleet, session, heartbeat time.Duration) (time.Duration, bool) {
	c := &f.Plan.Config
	room := session - heartbeat - c.ReconnectMax
	if !Profile(f).OnJava() || room >= c.RequestTimeout {
		return c.RequestTimeout, true
	}
	room = room.Truncate(5 * time.Second)
	return room, room >= LeastRequestTimeout(f)
}

// JoinWarning returns a warning if the client abandons its JoinGroup while the rebalance still waits, or "".
func JoinWarning(f *scenario.Fleet, x *Exposure) string {
	wait, awaited := f.Plan.Config.SessionTimeout, "a crashed member"
	if batch := min(x.Batch, f.Plan.RebalanceTimeout()).Round(time.Second); HoldsRebalance(f) && batch > wait {
		wait, awaited = batch, "the longest "+x.BatchName()
	}
	if !abandonsJoin(&f.Plan, wait) {
		return ""
	}
	return "A rebalance can wait " + Span(wait) + " for " + awaited + ", but JoinGroup fails after " + Span(f.Plan.Config.RequestTimeout) +
		". A longer " + Profile(f).OwnName(RequestKey) + " avoids that error, but tolerates shorter network drops."
}

func abandonsJoin(p *consumers.Plan, wait time.Duration) bool {
	return answer.AbandonsJoin(p.Client) && wait > p.Config.RequestTimeout
}

// JoinCost states what a crash does to the other members if a session timeout grows beyond their request timeout. It returns ""
// or a sentence without its full stop, to follow another.
func JoinCost(p *consumers.Plan, session time.Duration) string {
	if !abandonsJoin(p, session) || abandonsJoin(p, p.Config.SessionTimeout) {
		return ""
	}
	client, _ := consumers.FindProfile(p.Client)
	return ". Joins that wait for a crashed member then fail after " + Span(p.Config.RequestTimeout) + " (" + client.OwnName(RequestKey) + ")"
}

// LeastRequestTimeout outlasts a commit (offsets.commit.timeout.ms) and a fetch that the broker holds.
func LeastRequestTimeout(f *scenario.Fleet) time.Duration {
	const commit, slack = 5 * time.Second, 5 * time.Second
	return max(commit, f.FetchMaxWait) + slack
}

// outgrowsPoll reports whether a longer session timeout exceeds max.poll.interval.ms.
func outgrowsPoll(f *scenario.Fleet, session time.Duration) bool {
	c := &f.Plan.Config
	return Profile(f).Has(PollKey) && c.MaxPollInterval > 0 && session > max(c.MaxPollInterval, c.SessionTimeout)
}

// OutgrowsRebalance reports whether a longer session timeout exceeds a separate rebalance timeout. Any rebalance would
// then still remove a silent member at the old limit.
func OutgrowsRebalance(f *scenario.Fleet, session time.Duration) bool {
	c := &f.Plan.Config
	separate := Profile(f).RebalanceTimeoutKey() == rebalanceKey && (c.RebalanceTimeout > 0 || !Profile(f).Has(PollKey))
	return separate && session > max(f.Plan.RebalanceTimeout(), c.SessionTimeout)
}

// poll proposes the limit on the time between polls. Clients have one or both of two keys for it.
func (z *sizer) poll(d time.Duration) Proposal {
	raises := d > z.Poll.Value
	needsBothKeys := func(f *scenario.Fleet) bool {
		poll := f.Plan.Config.MaxPollInterval
		return raises && Profile(f).Has(PollKey) && Profile(f).RebalanceTimeoutKey() != PollKey && poll > 0 && poll < d
	}
	fleets := eachFleet(func(f *scenario.Fleet) []scenario.Change {
		return append(changeIf(d > f.Plan.RebalanceTimeout() == raises, Path(f, Profile(f).RebalanceTimeoutKey()), Span(d)),
			changeIf(needsBothKeys(f), Path(f, PollKey), Span(d))...)
	})
	// A rollout can set a shorter interval than d although the fleet's own needs no change.
	rollouts := func(s *scenario.Scenario, fleets []*scenario.Fleet) (all []scenario.Change) {
		for _, f := range fleets {
			for _, r := range Reconfigurations(s, f) {
				if change := (scenario.Change{Key: r.path(), Value: Span(d)}); r.Key == PollKey && !slices.Contains(all, change) {
					all = append(all, change)
				}
			}
		}
		return all
	}
	title := z.Poll.Key + "=" + Span(d)
	// Without a poll interval, a member is removed by the longest rebalance timeout of the whole group.
	moves := func(f *scenario.Fleet) bool {
		return raises || z.Poll.Key != PollKey || z.follows(f, f.Plan.RebalanceTimeout(), z.Poll.Value, d)
	}
	otherKey := func(f *scenario.Fleet) bool {
		return needsBothKeys(f) || moves(f) && d > f.Plan.RebalanceTimeout() == raises && Profile(f).RebalanceTimeoutKey() != z.Poll.Key
	}
	if slices.ContainsFunc(Fleets(z.Subject.Scenario, z.Subject.Group.Name), otherKey) {
		title = "poll, rebalance timeout " + Span(d)
	}
	return Proposal{
		Title: title, Cost: "A hung consumer can then block a rebalance for " + Span(d) + ".", size: d,
		changes: both(only(moves, fleets), rollouts),
	}
}
