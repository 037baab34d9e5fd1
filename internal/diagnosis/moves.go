package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

func (d *diagnoser) coordinatorLost() findings {
	c, f := d.cause(incident.CoordinatorMoved), d.fault(incident.SymptomCoordinator)
	unused := c == nil && (d.State == incident.Empty || d.Members == 0) // a broker also loads groups without members
	if slow := d.slowestLoad(); slow != nil && !unused {
		return d.loadedSlowly(slow)
	}
	if c == nil || c.Possible || d.moved != nil {
		return nil
	}
	brokersMoved := d.TimeIn[incident.Elsewhere] > 0 || d.State == incident.Elsewhere || len(d.Brokers) > 1
	onlyLostConnections := f == nil && !brokersMoved && (c.Rebalances == 0 || c.Disconnected)
	keptLosing := slices.ContainsFunc(d.Clients, func(c incident.Client) bool { // long after the evictions
		return c.CoordinatorLost >= loopCount && d.evictions.last != logs.NoTime && c.CoordinatorLostAt > d.evictions.last.Add(betweenChanges)
	})
	e := d.fromCause(c, false)
	switch {
	case onlyLostConnections && d.eviction() != nil && !keptLosing, f == nil && !brokersMoved && d.worst(inLongBatches) != nil:
		return nil
	case onlyLostConnections:
		e = d.undecided(e, incident.FaultCoordinator, incident.FaultNetwork)
	case f == nil && len(d.Clients) == 0 && d.lostMembers() == 0 && c.Rebalances == 0 && d.TimeIn[incident.Elsewhere] == 0:
		e.Fixes = nil // only the broker IDs show the move
		return found(finding.Inconclusive, "got a new coordinator, but the log does not show why or how long that took", e)
	case f != nil && d.ClientView:
		e = d.fromFault(f, false)
		if away, brief := d.brieflyAway(); brief && len(f.Kinds) == 1 {
			e.Cause += " The consumers found one again within " + rounded.Duration(away) + ". A planned broker restart needs no fix."
			e.Fixes = d.client.fixes(answer.CheckBrokers)
			return found(finding.CoordinatorLost, "got a new coordinator within "+rounded.Duration(away), e)
		}
	case f != nil && d.unharmedByMoves():
		e.Cause += " " + d.describeGap(f)
		if e.Fixes = d.client.fixes(answer.CheckBrokers); slices.ContainsFunc(d.Faults, isLongMove) {
			e.Fixes = d.client.fixes(answer.CheckBrokers, answer.CompactOffsets)
		}
		kept := found(finding.CoordinatorLost, "got a new coordinator and kept its members", e)
		kept[0].Unharmed = d.TimeIn[incident.Elsewhere] <= incident.LateJoin
		return kept
	}
	return found(finding.CoordinatorLost, "lost its coordinator, or got a new one", e)
}

func (d *diagnoser) loadedSlowly(load *incident.Fault) findings {
	e := d.fromFault(load, false)
	if e.Fixes = d.client.fixes(answer.CompactOffsets); d.lacksUnload(load) {
		e.Cause, e.Fixes = e.Cause+" "+mayHaveCrashed, d.client.fixes(answer.CompactOffsets, answer.GentleBrokers)
	}
	return foundAt(load.At, finding.CoordinatorLost, "had no coordinator for at least "+rounded.Duration(load.For), e)
}

// brieflyAway returns longestAway, and whether each consumer found its coordinator again soon and kept its membership.
func (d *diagnoser) brieflyAway() (time.Duration, bool) {
	away := d.longestAway()
	return away, away > 0 && away <= incident.LateJoin && d.lostMembers() == 0
}

// longestAway returns the longest time for which a consumer had no coordinator. It returns 0 if one did not find another,
// or lost it more often than a rolling restart of the brokers explains.
func (d *diagnoser) longestAway() (longest time.Duration) {
	const mostMoves, shortestRestart = 4, 30 * time.Second
	for i := range d.Clients {
		c := &d.Clients[i]
		flaps := c.CoordinatorLost > 1 && (len(c.Coordinators) < 2 || c.CoordinatorHeld < shortestRestart)
		if c.CoordinatorLost > mostMoves || flaps || c.CoordinatorLostAt != logs.NoTime && c.CoordinatorAway < 0 {
			return 0
		}
		longest = max(longest, c.LongestAway)
	}
	return longest
}

const mayHaveCrashed = "The old coordinator logged no unload, so it crashed or its lines are missing."

// lacksUnload reports whether the group moved to another broker without a sign of a graceful shutdown. load may be nil.
func (d *diagnoser) lacksUnload(load *incident.Fault) bool {
	return load != nil && len(d.Brokers) > 1 && d.TimeIn[incident.Elsewhere] == 0 && load.Decisive == (logs.Place{})
}

// describeGap says what the logs show of the time before a broker loaded the group.
func (d *diagnoser) describeGap(load *incident.Fault) string {
	var longest time.Duration
	for _, s := range d.Spans {
		if s.State == incident.Elsewhere && !s.Cut && !s.Open && !s.Lost {
			longest = max(longest, s.For())
		}
	}
	switch {
	case longest > incident.LateJoin:
		return faultdetail.Gap(rounded.Duration(longest))
	case d.lacksUnload(load):
		return mayHaveCrashed + " The log does not show how long that took."
	}
	return "The log does not show how long that took. A planned broker restart needs no fix."
}

// rejoinsAtNewBroker counts the rebalances that a member started without a reason, as the first on another broker. Some
// libraries always rejoin when their coordinator moves, and a filtered log lacks the move.
func (d *diagnoser) rejoinsAtNewBroker() (n int) {
	if !omitsEnds(d.Group) {
		return 0
	}
	for i := 1; i < len(d.Rebalances); i++ {
		r, previous := &d.Rebalances[i], d.Rebalances[i-1].Broker
		rejoined := (r.Reason == trace.LeaderRejoined || r.Reason == trace.MemberRejoined) && r.ClientReason == ""
		if rejoined && r.Broker != previous && min(r.Broker, previous) != logs.Unknown {
			n++
		}
	}
	return n
}

// unharmedByMoves reports whether a broker's log shows that the group kept its members and settled whenever it was loaded.
func (d *diagnoser) unharmedByMoves() bool {
	settled := d.State == incident.Stable || d.Consumer // its log does not show that state
	return len(d.Clients) == 0 && d.lostMembers() == 0 && settled && !slices.ContainsFunc(d.Faults, d.disruptiveLoad)
}

// loads returns the faults in which the group lost its coordinator, or a broker loaded it.
func (d *diagnoser) loads() []incident.Fault {
	return d.faultsThat(func(f *incident.Fault) bool { return f.Symptom == incident.SymptomCoordinator })
}

func isLongMove(f incident.Fault) bool { return f.Detail == faultdetail.LongMove }

// slowestLoad returns the load of the group that took longest, or nil if none was slow.
func (d *diagnoser) slowestLoad() *incident.Fault {
	slow := d.faultsThat(func(f *incident.Fault) bool { return f.Detail == faultdetail.SlowLoad })
	if len(slow) == 0 {
		return nil
	}
	return new(slices.MaxFunc(slow, func(a, b incident.Fault) int { return cmp.Compare(a.For, b.For) }))
}

// isUnrelatedMove reports whether a finding is about loads in a broker's log that none of the group's other faults followed.
func (d *diagnoser) isUnrelatedMove(f *finding.Finding) bool {
	loads := d.loads()
	return f.Verdict == finding.CoordinatorLost && len(d.Clients) == 0 && len(loads) > 0 && !slices.ContainsFunc(loads, d.disruptiveLoad)
}

// disruptiveLoad reports whether a fault is a load of the group that disturbed it.
func (d *diagnoser) disruptiveLoad(f incident.Fault) bool {
	return f.Detail == faultdetail.SlowLoad || f.Symptom == incident.SymptomCoordinator && d.disturbed(&incident.Span{Since: f.At, Until: f.At})
}

// briefMoves describes the moves of the coordinator if the logs show the length of each, all were shorter than a heartbeat
// interval, and none cost a member or a long rebalance. Otherwise it returns nil.
func (d *diagnoser) briefMoves() *finding.Explanation {
	c := d.cause(incident.CoordinatorMoved)
	if c == nil || d.From == logs.NoTime || d.UnseenCount > 0 {
		return nil
	}
	if d.ClientView {
		return d.briefMovesOfClients(c)
	}
	var longest time.Duration
	moves := 0
	for i, s := range d.Spans {
		if s.State != incident.Elsewhere {
			continue
		}
		// A broker that was killed logs no unload, so the outage began before this span.
		measured := (i == 0 || !d.Spans[i-1].Lost) && !s.Cut && !s.Open && !s.Lost
		if !measured || s.For() > incident.LateJoin || d.disturbed(&s) {
			return nil
		}
		moves, longest = moves+1, max(longest, s.For())
	}
	loads := d.loads()
	for _, f := range loads {
		// The previous coordinator can log its unload after the load, and the history then has no gap.
		if unloadedLate := f.Decisive != (logs.Place{}); unloadedLate && !d.disruptiveLoad(f) {
			moves++
		}
	}
	if moves == 0 || moves != len(loads) {
		return nil
	}
	gap := ""
	if longest > 0 {
		gap = "had no coordinator for at most " + rounded.Duration(longest) + " and "
	}
	return &finding.Explanation{
		Name: c.Kind.String(), Title: incident.FaultCoordinator.Title(), Lines: c.Lines,
		Cause: fmt.Sprintf("The coordinator moved %s, as in a graceful broker restart. The group %skept its members. This needs no fix.",
			metrics.Times(moves), gap),
	}
}

// briefMovesOfClients is briefMoves for clients' logs. A broker must have told each client of the move.
func (d *diagnoser) briefMovesOfClients(c *incident.Cause) *finding.Explanation {
	other := func(f incident.Fault) bool { return f.Symptom != incident.SymptomCoordinator || len(f.Kinds) > 1 }
	away, brief := d.brieflyAway()
	if !brief || len(d.Faults) == 0 || slices.ContainsFunc(d.Faults, other) {
		return nil
	}
	return &finding.Explanation{
		Name: c.Kind.String(), Title: incident.FaultCoordinator.Title(), Lines: d.Faults[0].Lines,
		Cause: "The coordinator moved. No consumer logged an eviction, and each found it again within " + rounded.Duration(away) +
			". A planned broker restart needs no fix.",
	}
}

// disturbed reports whether a member's fault or a costly rebalance occurred during a span, or within a session timeout after
// it. Some libraries always rejoin when their coordinator moves.
func (d *diagnoser) disturbed(s *incident.Span) bool {
	until := s.Until.Add(time.Minute)
	overlaps := func(from, to logs.Instant) bool { return from <= until && to >= s.Since }
	ofMember := func(f incident.Fault) bool {
		leftLater := f.Symptom == incident.SymptomLeft && f.Kinds[0] == incident.FaultCoordinator && f.At.Sub(s.Until) > d.noticeableJoin()
		mayBePlanned := mayBeGraceful(&f) || leftLater || f.Symptom == incident.SymptomReplaced
		return f.Symptom != incident.SymptomCoordinator && !ordinaryWait(&f) && !mayBePlanned && overlaps(f.At, f.At)
	}
	costly := func(r incident.Rebalance) bool {
		ended := r.Assigned != logs.NoTime || r.Ended == metrics.Superseded
		cheap := ended && r.For() < d.noticeableJoin()
		return !cheap && overlaps(r.At, r.Until)
	}
	return slices.ContainsFunc(d.Faults, ofMember) || slices.ContainsFunc(d.Rebalances, costly)
}

// followsFailoverInDeployment reports whether a session expired soon after the coordinator moved while members were leaving.
// That member may have shut down when no broker could take its LeaveGroup.
func (d *diagnoser) followsFailoverInDeployment(expiry logs.Instant) bool {
	const twoSessions = 2 * time.Minute // the end of a join phase restarts the session timer
	return slices.ContainsFunc(d.Faults, func(load incident.Fault) bool {
		leftThen := func(l incident.Leave) bool { return !l.PollTimeout && l.At.Sub(load.At).Abs() < time.Minute }
		justBefore := load.At != logs.NoTime && load.At < expiry && expiry.Sub(load.At) < twoSessions
		return load.Symptom == incident.SymptomCoordinator && justBefore && slices.ContainsFunc(d.Leaves, leftThen)
	})
}

func (d *diagnoser) mayHaveLostALeave() bool {
	return slices.ContainsFunc(d.Evictions, func(e incident.Eviction) bool { return d.followsFailoverInDeployment(e.At) })
}

func offerLostLeave(e *finding.Explanation) {
	offer(e, "LeaveGroup lost in a failover", "it shut down while the coordinator moved", answer.Describe(answer.Client{}, answer.RestartApart))
}
