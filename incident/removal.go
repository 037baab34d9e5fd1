package incident

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/sim/trace"
)

// standing is what a client logged about its membership since it last joined. UNKNOWN_MEMBER_ID never says which timeout
// removed a member, so these lines are the only evidence when there is no broker log.
type standing struct {
	polledLate  bool
	fenced      bool
	left        bool
	sessionLost bool
	removal     *removal // nil until the client is told that it is no member
}

// removal is an eviction that only the client saw. It is attributed once the client has rejoined, because the line that
// explains it may follow the error.
type removal struct {
	Eviction
	who        string
	sinceJoin  time.Duration // 0 if unknown
	sinceTold  time.Duration // since it was told to rejoin; 0 if it was not
	last       logs.Instant  // of the latest error about it
	rebalances int
}

// removals counts removals with one explanation and keeps the first.
type removals struct {
	count int
	first *removal // nil if there is none, as in most groups
}

func (r *removals) add(one *removal) {
	if r.count++; r.count == 1 {
		r.first = new(*one)
	}
}

// lateRejoin is the delay from which a member counts as late for a rebalance. A polling consumer rejoins in milliseconds.
const lateRejoin = 5 * time.Second

// evicted handles an error that tells a client it is no longer a member.
func (v *view) evicted(g *group, c *client, e *logs.Event, at logs.Instant) {
	c.ToldEvicted++
	hint := e.ClientReason == logs.SlowPollHint
	if r := c.standing.removal; r != nil && at.Sub(r.last) > time.Minute { // it rejoined without logging that
		s := c.standing
		v.rejoined(g, c)
		c.standing.polledLate, c.standing.fenced, c.standing.sessionLost = s.polledLate, s.fenced, s.sessionLost
	}
	// Commits keep failing while the client rejoins, and a second eviction takes at least a session.
	justRemoved := c.standing.removal != nil && e.At != logs.NoTime && at.Sub(c.standing.removal.At) < shortestSession
	if r := c.standing.removal; r != nil && (c.evicted || e.Kind == logs.CommitRefused || justRemoved) {
		r.last, r.Member = at, cmp.Or(r.Member, e.Member)
		r.who = cmp.Or(ClientOf(r.Member), r.who)
		if hint && !r.SlowPoll {
			r.SlowPoll, r.Line = true, e.Place
		}
		return
	}
	v.attribute(g, c)
	c.evicted = true
	c.Evicted++
	member := cmp.Or(e.Member, c.Member)
	r := &removal{At: at, Member: member, Seen: true, SlowPoll: hint, Line: e.Place, who: cmp.Or(ClientOf(member), c.Name)}
	if last := c.joins.last(); last != nil && last.Synced != logs.NoTime {
		r.sinceJoin = at.Sub(last.Synced)
	}
	if c.notified != logs.NoTime {
		r.sinceTold = at.Sub(c.notified)
	}
	r.last, c.standing.removal = at, r
}

// rejoined starts a new membership.
func (v *view) rejoined(g *group, c *client) {
	v.attribute(g, c)
	c.standing, c.evicted, c.notified, c.starting, c.lateID = standing{}, false, logs.NoTime, false, false
}

// attribute counts a client's pending removal under the cause that its log supports.
func (v *view) attribute(g *group, c *client) {
	s, causes := &c.standing, &g.causes
	r := s.removal
	if s.removal = nil; r == nil || g.brokerExplains() {
		return
	}
	kind, evicted := SessionTimeouts, true
	switch {
	case s.fenced:
		kind, evicted = DuplicateInstance, false
	case s.polledLate || r.Member == "" && v.siblingPolledLate(c):
		kind, evicted = PollTimeouts, false
	case s.sessionLost:
		r.Cause, r.SlowPoll = trace.SessionExpired, false
		causes.silent.add(r.who, &r.Eviction)
	case r.SlowPoll, s.left && c.Library == logs.Aiokafka: // aiokafka leaves without a reason when it is not polled
		kind = PollTimeouts
		causes.hinted.add(r)
	case s.left:
		return
	case r.sinceTold >= lateRejoin && r.sinceTold <= returnWithin:
		kind = SlowRejoin
		causes.missedJoin.add(r)
	default:
		causes.unexplained.add(r)
		causes.tallies[SlowRejoin].sign(r.Line)
	}
	t := &causes.tallies[kind]
	t.rebalances += r.rebalances
	t.line(r.Line)
	if evicted {
		t.signs++
		g.countEviction(r.Cause)
		g.evictions.add(r.Eviction, g.room)
	}
}

// brokerExplains reports whether a broker's log has anything that would make a client lose its membership. An excerpt may
// not cover the time of a client's error.
func (g *group) brokerExplains() bool {
	c := &g.causes
	seen := c.unexplained.count + c.hinted.count + c.missedJoin.count
	return g.brokered() && g.evictions.count-seen+g.departures.count+g.loads+g.pending+c.moves+c.staticReplaced > 0
}

// siblingPolledLate covers applications that log a library's error without the client's name.
func (v *view) siblingPolledLate(c *client) bool {
	return slices.ContainsFunc(v.order, func(o *client) bool { return o.source == c.source && o.standing.polledLate })
}

// slowJoin is the wait from which a JoinGroup needs an explanation. Healthy members rejoin within one heartbeat interval, and
// a new group waits two initial delays.
const slowJoin = 7 * time.Second

// joinWait is the longest time that a client waited for its JoinGroup response.
type joinWait struct {
	took  time.Duration
	who   string
	stale bool // the client was new and became the leader, so the previous leader never rejoined
	line  logs.Place
}

func (w *joinWait) observe(c *client) {
	j := &c.join
	end := cmp.Or(known(j.Answered), known(j.Synced))
	if j.Sent == logs.NoTime || end == 0 || j.Failed != "" || j.Generation == 1 {
		return
	}
	if took := end.Sub(j.Sent); took >= slowJoin && took > w.took {
		stale := !c.established && j.Leads && took < longestUsualSession
		*w = joinWait{took, cmp.Or(ClientOf(c.Member), c.Name), stale, j.Line}
	}
}

// known maps NoTime to zero, for cmp.Or.
func known(t logs.Instant) logs.Instant {
	if t == logs.NoTime {
		return 0
	}
	return t
}

// noteReturn counts a restart when, without a broker log, a new member has the client ID of one that just closed.
func (g *group) noteReturn(c *client, at logs.Instant) {
	if g.brokered() || c.Member == "" || c.established && !c.standing.left {
		return
	}
	if p := g.process(c.Member, ""); p.leftAt != logs.NoTime && p.leftFor == Restarts && at.Sub(p.leftAt) <= restartWithin {
		if p.leftAt = logs.NoTime; !c.returnCounted {
			g.causes.returned++
		}
	}
}

func (g *group) countEviction(cause trace.Reason) {
	if g.evicted == nil {
		g.evicted = map[trace.Reason]int{}
	}
	g.evicted[cause]++
}
