package core

import (
	"time"

	"simulate/sim/clock"
)

// A member that consumes and has nothing else to do takes records hundreds of times between two heartbeats. Nothing of
// that is seen from outside, so the world need not step it for each: it says in Wake when something else will happen,
// and makes up for what it left out until then in one step, at the instants at which it was. That is a stride.

// Strides is a variable only so that tests can compare with single steps.
var Strides = true

// reader is the part of a machine that takes records and handles them.
type reader interface {
	ReadsAt() clock.Time // when it goes on by itself
	ReadOn()             // lets it go on at that instant
}

// MayStride reports whether what an application that waits so does until an instant, with at most so many records
// at a time (0: no bound), needs no steps of its own.
func (p *Client) MayStride(wait WaitKind, until clock.Time, most int) bool {
	return Strides && p.Loaded() && (wait == WaitRecords || wait == WaitProcessing) && until > p.Now && until != clock.Never &&
		!p.Asked.Any() && !p.redelivers() && !p.mayWorkLong(until, most)
}

// mayWorkLong reports whether a batch that begins by then, of at most so many records (0: no bound), may take longer than
// heartbeat.interval.ms: that is an event, and those come in the order of time.
func (p *Client) mayWorkLong(until clock.Time, most int) bool {
	batch, ok := p.Plan.Processing.Longest()
	each, bounded := p.Plan.PerRecord.Longest()
	rest := p.Plan.Config.HeartbeatInterval - batch
	if !ok || !bounded || rest < 0 {
		return true
	}
	if each == 0 || most > 0 && time.Duration(most) <= rest/each {
		return false
	}
	now := p.Now
	p.Now = until
	n := p.Fetchable(most)
	p.Now = now
	return time.Duration(n) > rest/each
}

// MakeUp does what a stride has left out before an instant. What has reached the sockets meanwhile comes after that.
// It is no news, but for records that a member which is out of the group by now has had meanwhile.
func (p *Client) MakeUp(r reader, to clock.Time) {
	if p.StrideUntil == 0 {
		return
	}
	p.StrideUntil, p.Stepped = 0, to
	for at := r.ReadsAt(); at < to; at = r.ReadsAt() {
		p.Now = at
		r.ReadOn()
	}
	p.Stepped = 0
}

// Freeze ends a stride: what comes later than now does not happen at its instant.
func (p *Client) Freeze() { p.StrideUntil = 0 }
