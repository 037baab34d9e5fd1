package membership

import (
	"cmp"
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Next returns when Run has something to do, apart from reading what arrives.
func (s *Session) Next() clock.Time {
	at := min(s.c.NextTimeout(), s.nextDial(core.NodeConn), s.nextDial(core.CoordinatorConn), s.nextLookup(), s.nextCommit())
	if s.c.Coordinator >= 0 {
		at = min(at, s.nextHeartbeat(), s.nextPositions())
	}
	return at
}

// Due reports whether Run has something to do now.
func (s *Session) Due() bool { return len(s.c.Inbox) > 0 || s.c.Now >= s.Next() }

// Run reads the network and sends the requests that are due.
func (s *Session) Run() {
	c := s.c
	c.PollNetwork()
	if c.Now >= s.nextLookup() {
		if s.rules.LookupInterval > 0 {
			c.Conns[core.NodeConn].Failed = false // it bootstraps again instead of backing off
		}
		s.lookup = c.Send(core.NodeConn, c.FindRequest(), max(c.Plan.Config.RequestTimeout, time.Millisecond))
	}
	if c.Now >= s.nextCommit() {
		s.continueCommit()
	}
	if c.Coordinator >= 0 && c.Now >= s.nextHeartbeat() {
		s.sendHeartbeat()
	}
	if c.Now >= s.nextPositions() {
		c.FetchPositions()
	}
	for _, conn := range [...]core.Conn{core.NodeConn, core.CoordinatorConn} {
		if c.Now >= s.nextDial(conn) {
			s.dialAt = c.Now.Add(c.Plan.Config.RetryBackoff)
			c.Connect(conn)
		}
	}
}

func (s *Session) nextHeartbeat() clock.Time {
	if s.Phase != Active || s.heartbeat != 0 {
		return clock.Never
	}
	return s.dueAt
}

func (s *Session) nextPositions() clock.Time {
	if s.Phase != Active || s.NoOffset {
		return clock.Never
	}
	return s.c.NextPositions()
}

func (s *Session) nextLookup() clock.Time {
	if s.c.Coordinator >= 0 || s.lookup != 0 {
		return clock.Never
	}
	return s.lookupAt
}

// nextDial returns when a closed connection is opened: for requests that wait, or because fetches need it.
func (s *Session) nextDial(id core.Conn) clock.Time {
	c := s.c
	conn := &c.Conns[id]
	if conn.State != core.Disconnected || id == core.CoordinatorConn && c.Coordinator < 0 ||
		c.PendingOn(id) < 0 && (id != core.NodeConn || len(c.Assigned) == 0) {
		return clock.Never
	}
	return max(conn.RetryAt, s.dialAt)
}

// Failed handles a request that timed out or lost its connection.
func (s *Session) Failed(sent core.PendingRequest) { s.Answered(sent, sent.Lost()) }

// Answered handles a response.
func (s *Session) Answered(sent core.PendingRequest, r wire.Response) {
	switch {
	case sent.API == wire.OffsetCommit:
		s.commitAnswered(sent, core.CommitError(r))
	case sent.Ticket == s.heartbeat:
		s.heartbeatAnswered(r)
	case sent.Ticket == s.leave:
		s.leave = 0
	case sent.Ticket == s.lookup:
		s.lookupAnswered(r)
	case sent.Ticket == s.c.Positions.Ticket:
		s.positionsAnswered(r)
	}
}

// backOff returns when to retry after a retriable error, and forgets a coordinator that may have moved. The first
// retry is immediate.
func (s *Session) backOff(api wire.API, err wire.Err) clock.Time {
	c := s.c
	at := c.Now
	if s.failures > 0 || err == wire.CoordinatorLoadInProgress {
		at = at.Add(max(cmp.Or(s.rules.LookupInterval, c.RetryBackoff(s.failures-1)), time.Millisecond))
	}
	s.failures++
	s.lookupAt = at
	s.doubtCoordinator(api, err)
	return at
}

func (s *Session) doubtCoordinator(api wire.API, err wire.Err) {
	redials := s.rules.KeepsCoordinator && s.failures <= 1
	if err == wire.NotCoordinator || err == wire.CoordinatorNotAvailable || err == wire.NetworkException && !redials {
		s.c.ForgetCoordinator(core.FailedWith(api.String(), err))
	}
}

func (s *Session) lookupAnswered(r wire.Response) {
	c := s.c
	s.lookup = 0
	found, ok := r.Body.(*wire.FindCoordinatorResponse)
	if !ok || r.Err != wire.None {
		s.backOff(r.API, r.Err)
		return
	}
	if conn := &c.Conns[core.CoordinatorConn]; conn.Broker != found.Broker {
		if conn.State != core.Disconnected {
			c.Disconnect(core.CoordinatorConn)
		}
		conn.Failed, conn.Failures, conn.RetryAt = false, 0, 0 // the backoff was for another broker
	}
	c.TakeCoordinator(found.Broker)
}

func (s *Session) positionsAnswered(r wire.Response) {
	c := s.c
	if c.Positions.Ticket = 0; r.Err == wire.None {
		s.NoOffset = !c.TakeOffsets(r)
		if s.Positioned != nil {
			s.Positioned()
		}
		return
	}
	s.doubtCoordinator(r.API, r.Err)
	c.Positions.RetryAt = c.Now.Add(max(c.RetryBackoff(c.Positions.Failed), time.Millisecond))
	c.Positions.Failed++
}

// syncCommit is a commit that the caller waits for.
type syncCommit struct {
	active                bool
	ticket                wire.Ticket
	since, retryAt, until clock.Time
	failures              int
	err                   wire.Err
}

// Commit sends the positions without waiting for the result.
func (s *Session) Commit() {
	if c := s.c; c.HasPositions() && c.State == core.Stable && c.Coordinator >= 0 {
		c.RequestCommit()
	}
}

// CommitUntil commits the positions and retries until the deadline.
func (s *Session) CommitUntil(deadline clock.Time) {
	s.commit = syncCommit{active: true, since: s.c.Now, retryAt: s.c.Now, until: deadline, err: wire.RequestTimedOut}
	s.continueCommit()
}

// Committed reports whether the commit of CommitUntil has ended, and with which error.
func (s *Session) Committed() (err wire.Err, done bool) { return s.commit.err, !s.commit.active }

// Committing reports since when that commit has been failing.
func (s *Session) Committing() (since clock.Time, ok bool) {
	return s.commit.since, s.commit.active && s.commit.failures > 0
}

func (s *Session) nextCommit() clock.Time {
	switch k := &s.commit; {
	case !k.active:
		return clock.Never
	case k.ticket != 0 || s.c.Coordinator < 0:
		return k.until
	default:
		return min(k.retryAt, k.until)
	}
}

func (s *Session) continueCommit() {
	if c := s.c; c.Now >= s.commit.until || !c.HasPositions() || c.State != core.Stable {
		s.commit.active = false
	} else if c.Coordinator >= 0 {
		s.commit.ticket = c.RequestCommit()
	}
}

// commitAnswered never ends the membership: the next heartbeat finds out whether the member was removed.
func (s *Session) commitAnswered(sent core.PendingRequest, err wire.Err) {
	c, k := s.c, &s.commit
	c.RecordAnswer(trace.CommitAnswered, sent.Member, err)
	if err != wire.None {
		c.CommitLost()
		s.doubtCoordinator(sent.API, err)
	}
	if !k.active || sent.Ticket != k.ticket {
		return
	}
	k.ticket, k.err = 0, err
	if k.active = err == wire.StaleMemberEpoch || core.MayPass(err) && (err != wire.UnknownTopicOrPartition || s.RetriesDeleted); k.active {
		k.retryAt = c.Now.Add(max(c.RetryBackoff(k.failures), time.Millisecond))
		k.failures++
	}
}
