package core

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// ListenerCall is the call of the application's ConsumerRebalanceListener that runs.
type ListenerCall struct {
	Kind       CallbackKind
	Losing     bool // onPartitionsLost, not onPartitionsRevoked
	Waits      bool // it takes some time
	Partitions []wire.TopicPartition
}

// CallbackKind names a call of the listener.
type CallbackKind uint8

const (
	NoCallback CallbackKind = iota
	GivingUp                // onPartitionsRevoked or onPartitionsLost: before joining, or for good
	Revoking                // onPartitionsRevoked, of a cooperative member that has got its assignment
	Taking                  // onPartitionsAssigned
)

// method returns Kafka's name of the call. Kafka: ConsumerRebalanceListener.
func (c *ListenerCall) method() string {
	switch {
	case c.Kind == Taking:
		return "onPartitionsAssigned"
	case c.Losing:
		return "onPartitionsLost"
	}
	return "onPartitionsRevoked"
}

// RecordAssigned tells that the member holds partitions from now on.
func (p *Client) RecordAssigned(partitions []wire.TopicPartition) {
	p.Record(trace.Event{Kind: trace.PartitionsAssigned, Member: p.MemberID, Generation: p.Generation, Partitions: partitions})
}

// RecordGivenUp tells that the member holds partitions no more: they are lost, or else revoked.
func (p *Client) RecordGivenUp(partitions []wire.TopicPartition, lost bool) {
	kind := trace.PartitionsRevoked
	if lost {
		kind = trace.PartitionsLost
	}
	p.Record(trace.Event{Kind: kind, Member: p.MemberID, Generation: p.Generation, Partitions: partitions})
}

// LetGo gives up what a call of the listener was about.
func (p *Client) LetGo(call ListenerCall) {
	p.RecordGivenUp(call.Partitions, call.Losing)
	p.Hold(Without(p.Assigned, call.Partitions))
}

// RecordCallback tells that the application is called back, and how long that will take.
func (p *Client) RecordCallback(method string, partitions []wire.TopicPartition, takes time.Duration) {
	p.Record(trace.Event{
		Kind: trace.CallbackBegan, Member: p.MemberID, Generation: p.Generation, Partitions: partitions, For: takes, Text: method,
	})
}

// RecordReturned tells that the application has come back from such a call, which began at since.
func (p *Client) RecordReturned(method string, since clock.Time) {
	p.Record(trace.Event{Kind: trace.CallbackEnded, Member: p.MemberID, Since: since, Text: method})
}

// BeginCall calls the listener, and returns how long that takes. Clients also call it with empty sets; such calls take
// no time here.
func (p *Client) BeginCall(call *ListenerCall) time.Duration {
	if call.Kind == Taking {
		p.RecordAssigned(call.Partitions)
	}
	if len(call.Partitions) == 0 {
		return 0
	}
	takes := p.ListenerTakes(*call)
	if call.Waits = takes > 0; call.Waits {
		p.RecordCallback(call.method(), call.Partitions, takes)
	}
	return takes
}

// EndCall notes that the listener has returned from a call that began at since.
func (p *Client) EndCall(call ListenerCall, since clock.Time) {
	if call.Waits {
		p.RecordReturned(call.method(), since)
	}
}

// ListenerTakes returns how long a call that begins takes.
func (p *Client) ListenerTakes(call ListenerCall) time.Duration {
	switch {
	case call.Kind == Taking:
		return p.Env.Listen.Draw(p.Plan.OnAssign)
	case call.Losing:
		return p.Env.Listen.Draw(p.Plan.OnLost)
	}
	d := p.Env.Listen.Draw(p.Plan.OnRevoke) + p.Asked.slowRevoke
	p.Asked.slowRevoke = 0
	return d
}
