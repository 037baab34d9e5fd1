package core

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/wire"
)

// Skipper is a process whose steady state can be skipped. A run with any other process is simulated in full.
type Skipper interface {
	// Cadence describes the routine. It reports false while the process does, or has scheduled, anything else.
	Cadence() (Cadence, bool)
	// Hasten makes a timer fire d earlier. It reports false while the timer is not armed. A step must follow.
	Hasten(timer int, d time.Duration) bool
	// Striding reports whether the process needs a step before its positions are current.
	Striding() bool
	// Sampling gives access to the samples of processing time.
	Sampling() *Sampling
}

// The periodic timers of a consumer.
const (
	HeartbeatTimer = iota
	CommitTimer
)

// Timer is a periodic timer. By default, each interval starts when the previous one was served, so delays add up.
type Timer struct {
	Interval time.Duration // 0: the consumer has no such timer
	Ticker   bool          // delays do not add up
	Restarts bool          // a ticker that a pause delays starts a new interval
	Creep    time.Duration // the delay of each cycle, unless a poll serves the timer first
}

// Cadence is the routine of a consumer in steady state.
type Cadence struct {
	Pace
	Plan     *Plan
	Assigned []wire.TopicPartition
	Backlog  int64 // records that the application has not received
	Lag      int64 // records that are not committed
}

// Pace is the part of a Cadence that changes only with the configuration and the assignment.
type Pace struct {
	Timers    [2]Timer
	Session   time.Duration // the session timeout
	Late      time.Duration // how long a due heartbeat may wait in an idle consumer
	Fetch     time.Duration // how long records may wait for an idle application
	Sleep     time.Duration // added to each batch
	Batch     int           // maximum records for one sample of Plan.Processing; 0: unlimited
	PerCommit int           // maximum records for one blocking commit; 0: commits do not block
	Workers   int           // handlers that run in parallel
}

// Sampling counts the samples of Plan.Processing (index 0) and Plan.PerRecord (index 1).
type Sampling struct {
	Count [2]int64
	Next  [2]time.Duration // replaces the next sample, unless 0
}

func (s *Sampling) take(of int, d time.Duration) time.Duration {
	s.Count[of]++
	if s.Next[of] != 0 {
		d, s.Next[of] = s.Next[of], 0
	}
	return d
}

// Sampling implements Skipper.
func (p *Client) Sampling() *Sampling { return &p.sampling }

// Striding implements Skipper.
func (p *Client) Striding() bool { return p.StrideUntil != 0 }

// BaseCadence returns the Cadence of a plain poll loop, which each library adjusts.
func (p *Client) BaseCadence() (Cadence, bool) {
	k := &p.Plan.Config
	c := Cadence{Plan: p.Plan, Assigned: p.Assigned, Session: k.SessionTimeout, Sleep: PollCost, Batch: k.MaxPollRecords, Workers: 1}
	c.Timers[HeartbeatTimer].Interval = k.HeartbeatInterval
	if k.AutoCommit {
		c.Timers[CommitTimer].Interval = k.AutoCommitInterval
	}
	for i, at := range p.Positions.Load.At {
		end := p.Env.Records.End(p.Assigned[i], p.Now)
		committed, ok := p.Env.Records.Committed(p.Assigned[i])
		if at.Taken == noPosition || at.Paused || !ok && p.Env.Records.Next(p.Assigned[i], p.Now) != clock.Never {
			return c, false
		}
		if c.Backlog += end - at.Taken; ok {
			c.Lag += end - committed
		}
	}
	return c, p.MemberID != "" && p.Coordinator >= 0 && !p.Asked.Any() && len(p.Positions.Missing) == 0 && p.connecting == 0 &&
		p.Conns[CoordinatorConn].State == Ready && p.CutUntil <= p.Now && p.OnlyRoutineInFlight() && p.sampling.Next == [2]time.Duration{}
}

// Earlier moves deadlines forward by d, but not into the past.
func (p *Client) Earlier(d time.Duration, deadlines ...*clock.Time) {
	for _, at := range deadlines {
		if *at != clock.Never {
			*at = max(p.Now, at.Add(-d))
		}
	}
}

// Awaits reports whether a request of this kind is unanswered.
func (p *Client) Awaits(api wire.API) bool {
	for i := range p.Outstanding {
		if p.Outstanding[i].API == api {
			return true
		}
	}
	return false
}
