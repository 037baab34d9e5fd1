// Package membership is the network side of a member under the consumer protocol (KIP-848): coordinator lookup,
// heartbeats, acknowledgements and commits. Each library decides when its callbacks run and what ends a membership.
package membership

import (
	"cmp"
	"slices"
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Phase is the client's view of its membership.
type Phase uint8

// The phases. Only an active member sends heartbeats.
const (
	Out     Phase = iota // it has not joined, or has left
	Active               // it has joined, or is joining with epoch 0
	Fenced               // it must give up its partitions as lost before it joins again
	Refused              // the coordinator answered with Err, which no retry fixes
)

// Rules are what distinguishes the libraries on the network.
type Rules struct {
	Drift            time.Duration // by which heartbeats are further apart than the interval
	TimeoutsEarly    bool          // a heartbeat times out after one interval, not after request.timeout.ms
	RetriesOnTick    bool          // after an error, the next heartbeat waits for the interval
	KeepsCoordinator bool          // a lost connection is redialed without a lookup
	LookupInterval   time.Duration // between failed lookups; 0: the retry backoff
}

// Session is the membership of one consumer.
type Session struct {
	c     *core.Client
	rules *Rules

	Phase          Phase
	Changed        bool     // an assignment has arrived that no reconciliation has taken up
	Err            wire.Err // why it is Fenced or Refused
	ByRegex        bool     // the broker evaluates a pattern subscription
	NoOffset       bool     // auto.offset.reset is none, and a partition has no committed offset
	RetriesDeleted bool     // a commit for a deleted topic is retried until its deadline

	dueAt            clock.Time
	heartbeat, leave wire.Ticket // in flight
	commit           syncCommit
	interval         time.Duration
	full, reports    bool // the next heartbeat carries all fields; it carries the owned partitions
	sentTopics       []string
	sentRegex        string
	failures         int // consecutive

	Assignor     string
	Positioned   func()                // if set, is called when positions have arrived
	received     []wire.TopicPartition // nil until the first assignment
	goal         []wire.TopicPartition // of the reconciliation in progress
	acknowledged []wire.TopicPartition // nil until the first acknowledgement

	lookup           wire.Ticket
	lookupAt, dialAt clock.Time
}

// New returns the session of a consumer that is constructed at startAt.
func New(c *core.Client, rules *Rules, startAt clock.Time) Session {
	c.Cooperative = true
	return Session{c: c, rules: rules, Assignor: c.Plan.Config.RemoteAssignor, ByRegex: true, lookupAt: startAt, dialAt: startAt}
}

// Join makes the member send epoch 0, at the given time at the earliest. It must not own any partitions.
func (s *Session) Join(at clock.Time) {
	c := s.c
	if c.MemberID == "" {
		c.MemberID = c.Env.IDs.ClientMemberID(c.Who.Name)
	}
	s.Suspend(Active)
	c.Generation, s.Err, s.full = wire.JoinEpoch, wire.None, true
	s.dueAt = max(at, c.Started.Add(c.Plan.JoinNotBefore))
}

// Suspend enters a phase, forgets the assignments received so far, and ignores a heartbeat in flight.
func (s *Session) Suspend(phase Phase) {
	s.Phase, s.c.State, s.heartbeat = phase, core.Unjoined, 0
	s.commit.active = false
	s.Changed, s.received, s.acknowledged = false, nil, nil
}

// Leave sends the leave heartbeat once, if the coordinator is known, and ends the membership.
func (s *Session) Leave(operation core.MembershipOperation, reason string) {
	c, epoch := s.c, wire.LeaveEpoch
	if c.Instance() != "" && operation != core.LeaveGroup {
		epoch = wire.StaticLeaveEpoch
	}
	if c.Coordinator >= 0 && (operation != core.RemainInGroup || epoch == wire.StaticLeaveEpoch) {
		c.RecordLeave(reason)
		s.leave = c.Send(core.CoordinatorConn, s.request(epoch), s.timeout())
	}
	s.Suspend(Out)
}

// Leaving reports whether the response to a leave is outstanding.
func (s *Session) Leaving() bool { return s.leave != 0 }

// HeartbeatAt returns when the next heartbeat is due.
func (s *Session) HeartbeatAt() clock.Time { return s.dueAt }

// Period returns the time between two regular heartbeats.
func (s *Session) Period() time.Duration {
	return max(cmp.Or(s.interval, s.c.Plan.Config.HeartbeatInterval), time.Millisecond) + s.rules.Drift
}

func (s *Session) timeout() time.Duration {
	if s.rules.TimeoutsEarly && s.interval > 0 {
		return s.interval
	}
	return max(s.c.Plan.Config.RequestTimeout, time.Millisecond)
}

func (s *Session) request(epoch wire.Generation) wire.Request {
	return wire.Request{API: wire.ConsumerGroupHeartbeat, Version: 1, Member: s.c.MemberID, Instance: s.c.Instance(), Generation: epoch}
}

// subscription returns what a heartbeat says of the subscription.
func (s *Session) subscription() (topics []string, regex string) {
	if sub := &s.c.Subscription; s.ByRegex && sub.Pattern != nil {
		return nil, sub.Regex
	}
	return s.c.Subscription.Topics, ""
}

func (s *Session) resubscribed() bool {
	topics, regex := s.subscription()
	return regex != s.sentRegex || !slices.Equal(topics, s.sentTopics)
}

// sendHeartbeat sends only the fields that changed, or all of them after a join or an error.
func (s *Session) sendHeartbeat() {
	c := s.c
	r := s.request(c.Generation)
	if resubscribed := s.resubscribed(); s.full || s.reports || resubscribed {
		body := &wire.ConsumerGroupHeartbeatRequest{RebalanceTimeoutMs: -1}
		if s.full {
			body.Rack, body.Assignor, body.RebalanceTimeoutMs = c.Plan.Config.Rack, s.Assignor, int32(c.Plan.RebalanceTimeout().Milliseconds())
		}
		if s.full || resubscribed {
			s.sentTopics, s.sentRegex = s.subscription()
			body.Topics, body.Regex = append([]string{}, s.sentTopics...), new(s.sentRegex)
		}
		if s.full || s.reports {
			body.Owned = append([]wire.TopicPartition{}, s.acknowledged...)
		}
		r.Body = body
	}
	if c.Generation == wire.JoinEpoch {
		c.RecordJoin()
	}
	s.full, s.reports, s.dueAt = false, false, c.Now.Add(s.Period())
	s.heartbeat = c.Send(core.CoordinatorConn, r, s.timeout())
}

func (s *Session) heartbeatAnswered(r wire.Response) {
	c := s.c
	s.heartbeat = 0
	c.RecordAnswer(trace.HeartbeatAnswered, c.MemberID, r.Err)
	switch {
	case r.Err == wire.None:
		s.accept(r.Generation, r.Body.(*wire.ConsumerGroupHeartbeatResponse))
	case r.Err == wire.UnknownMemberID || r.Err == wire.FencedMemberEpoch:
		c.RecordReset(r.API.String(), r.Err, c.MemberID)
		s.Suspend(Fenced)
		s.Err = r.Err
	case core.MayPass(r.Err):
		s.full = true
		retryAt := s.backOff(r.API, r.Err)
		if !s.rules.RetriesOnTick || s.interval == 0 {
			s.dueAt = retryAt
		}
	default:
		s.Suspend(Refused)
		s.Err = r.Err
	}
}

func (s *Session) accept(epoch wire.Generation, body *wire.ConsumerGroupHeartbeatResponse) {
	s.c.Generation, s.c.State, s.failures = epoch, core.Stable, 0
	if interval := time.Duration(body.HeartbeatIntervalMs) * time.Millisecond; interval != s.interval {
		s.interval = interval
		s.dueAt = s.c.Now.Add(s.Period())
	}
	if body.Assignment != nil && (s.received == nil || !slices.Equal(body.Assignment, s.received)) {
		s.received, s.Changed = body.Assignment, true
	}
}
