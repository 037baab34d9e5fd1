package core

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// What applications do that others wait for, as events.

// RecordStall tells that the application begins a stall of d.
func (p *Client) RecordStall(d time.Duration) {
	p.Record(trace.Event{Kind: trace.StallBegan, Member: p.MemberID, For: d, Until: p.Now.Add(d)})
}

// RecordStallEnd tells that a stall is over that began at since.
func (p *Client) RecordStallEnd(since clock.Time) {
	p.Record(trace.Event{Kind: trace.StallEnded, Member: p.MemberID, Since: since})
}

// RecordProcessing tells that the application handles records for d. It does so only when that is longer than
// heartbeat.interval.ms: what is shorter delays nothing that matters.
func (p *Client) RecordProcessing(records int, d time.Duration) {
	if d > p.Plan.Config.HeartbeatInterval {
		p.RecordBatch(records, d)
	}
}

// RecordBatch is recordProcessing however short d is.
func (p *Client) RecordBatch(records int, d time.Duration) {
	p.Record(trace.Event{
		Kind: trace.ProcessingBegan, Member: p.MemberID, Members: int32(records), For: d, Until: p.Now.Add(d),
	})
}

// RecordPollTimeout tells that the application has not polled for max.poll.interval.ms.
func (p *Client) RecordPollTimeout(polled clock.Time) {
	p.Record(trace.Event{Kind: trace.PollTimeout, Member: p.MemberID, Since: polled, For: p.Plan.Config.MaxPollInterval})
}

// IsEndedBy reports whether an exception, or an error in Go, ends the application. Else it goes on after Plan.PollAgain:
// it does so only after those that may pass.
func (p *Client) IsEndedBy(err wire.Err, exception string) bool {
	e := trace.Event{Kind: trace.PollThrew, Member: p.MemberID, Err: err, Text: exception, For: p.Plan.PollAgain}
	fatal := neverPasses(err)
	if p.Machine.Fatal != nil {
		fatal = p.Machine.Fatal(err, exception)
	}
	ends := p.Plan.PollAgain == 0 || fatal
	if ends {
		e.Kind, e.For = trace.ConsumerFailed, 0
	}
	p.Record(e)
	return ends
}

// neverPasses reports whether no application goes on after an error: it must not, or it would be in vain.
func neverPasses(err wire.Err) bool {
	switch err {
	case wire.FencedInstanceID, wire.InconsistentGroupProtocol, wire.InvalidSessionTimeout, wire.InvalidGroupID,
		wire.UnsupportedVersion:
		return true
	}
	return false
}
