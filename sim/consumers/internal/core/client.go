// Package core holds what the models of all client libraries share: membership, connections, requests, metadata and
// positions. A library embeds Client, and decides itself which thread waits for what.
package core

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/random"
	"simulate/sim/records"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Env is what a process finds in the world around it.
type Env struct {
	IDs interface {
		ClientMemberID(client string) wire.MemberID
	} // makes up member IDs under the consumer protocol

	Sink    trace.Sink
	Topics  map[string]assignors.Topic // the cluster's metadata; a change is a new map
	Brokers int                        // of the cluster; 0: several
	Tickets wire.Ticket                // the process numbers its requests from here on
	Backoff *random.Stream             // jitter of back-offs
	Work    *random.Stream             // processing times
	Listen  *random.Stream             // callback times
	Cores   Cores                      // nil: as many as needed
	Records *records.Group             // what topics hold, as the process's group reads it; nil: no topic ever holds any

	EveryCommit bool      // commits must not be coalesced
	StateDir    *StateDir // of a Streams instance; nil: an empty one
}

// Cores is what a process computes on.
type Cores interface {
	// Run returns when d of work is done that is asked for now.
	Run(now clock.Time, d time.Duration) clock.Time
}

// Client is what the processes of all libraries have: the membership as the client knows it, connections, and the
// requests on them. A machine embeds it and says in owner what follows from an answer.
type Client struct {
	// Fields that every step uses come first: with 1,000 processes, cache misses take more time than computing.

	Now         clock.Time // of the step that runs, or of an earlier one that it makes up for
	Stepped     clock.Time // of the step that makes up for earlier ones, else 0
	StrideUntil clock.Time // until when what it does with records needs no steps, 0 while it does
	CutUntil    clock.Time // no record arrives before it

	Plan        *Plan    // constant
	Machine     *Machine // constant: of the profile
	Owner       owner    // constant
	Cooperative bool     // constant; in franz-go as the group has voted
	routine     bool     // constant: its sink takes routine events
	Forwarding  bool     // requests are answered at once

	// The membership.

	State      memberState
	Generation wire.Generation
	MemberID   wire.MemberID
	Assigned   []wire.TopicPartition // held until a callback has given it up
	Leading    bool

	// The network client.

	Blinked     bool             // the metadata were empty for a moment
	Coordinator int32            // the broker, -1 when unknown
	connecting  int              // how many connections are being set up
	Out         []Effect         // of the step so far
	Outstanding []PendingRequest // in flight or unsent
	Inbox       []arrival        // what nobody has read yet
	Tickets     wire.Ticket      // the last one given to a request
	inline      inline
	Done        Routine  // in steps or otherwise
	Who         Identity // constant
	Conns       [NumConns]Connection

	Positions    positions
	sampling     Sampling
	Env          Env // constant
	Asked        orders
	Metadata     metadata
	Subscription subscription

	Profile      *Profile // constant
	Started      clock.Time
	Protocol     string // that the group voted for
	RejoinReason string // goes into the next JoinGroup (KIP-800)
	Memory       memory // of the assignors
	UserData     []byte // what a framework adds to its subscription
}

// inline backs the client's lists while they have a single element, as they usually do.
type inline struct {
	out         [1]Effect
	outstanding [1]PendingRequest
	inbox       [1]arrival
}

// extend adds a zero element to a list and returns it. An empty list moves back into its inline storage.
func extend[T any](list *[]T, inline *[1]T) *T {
	var zero T
	if len(*list) == 0 {
		*list, inline[0] = inline[:], zero
		return &inline[0]
	}
	*list = append(*list, zero)
	return &(*list)[len(*list)-1]
}

// owner is the machine around a client.
type owner interface {
	// Answered handles the answer to a request.
	Answered(sent PendingRequest, r wire.Response)
	// Failed handles the loss of the connection, or the time-out, of a request.
	Failed(sent PendingRequest)
}

// Start begins a process. Its first step must follow at once, and nobody may change its plan from now on.
func Start(now clock.Time, who Identity, plan *Plan, env Env) Process {
	c := Client{
		Who: who, Plan: plan.ticking(), Profile: ProfileOf(plan.Client), Env: env, Started: now, Now: now,
		Generation: wire.NoGeneration, Coordinator: -1, Tickets: env.Tickets, Metadata: metadata{Topics: env.Topics},
		routine: !trace.IgnoresRoutine(env.Sink), Memory: newMemory(), Cooperative: assignors.Cooperative(plan.Config.Assignors),
	}
	c.Machine = &c.Profile.machine
	c.subscribe(Subscription{plan.Topics, plan.Pattern})
	started := trace.Event{Kind: trace.ProcessStarted, Instance: c.Instance()}
	if !c.Profile.OnJava() {
		started.Text, started.For = c.Profile.Name, c.Plan.RebalanceTimeout()
	}
	if plan.Config.ConsumerProtocol {
		started.Protocol = wire.ConsumerProtocol
		c.Record(started)
		return c.Machine.StartConsumer(c)
	}
	c.Record(started)
	return c.Machine.Start(c)
}

// Member returns the member id, "" when there is none.
func (p *Client) Member() wire.MemberID { return p.MemberID }

// Work returns when the process will have done d of work that it begins now.
func (p *Client) Work(d time.Duration) clock.Time {
	if p.Env.Cores == nil {
		return p.Now.Add(d)
	}
	return p.Env.Cores.Run(p.Now, d)
}

func (p *Client) emit(e Effect) { *extend(&p.Out, &p.inline.out) = e }

func (p *Client) Record(e trace.Event) {
	e.At, e.Who, e.Group = max(p.Now, p.Stepped), p.Who.Name, p.Plan.Group
	p.Env.Sink.Record(e)
}

// RecordAnswer records an answer that comes all the time, where anybody wants to have it.
func (p *Client) RecordAnswer(kind trace.Kind, member wire.MemberID, err wire.Err) {
	if p.routine {
		p.Record(trace.Event{Kind: kind, Member: member, Err: err})
	}
}

func (p *Client) Instance() wire.InstanceID { return wire.InstanceID(p.Who.Instance) }

func (p *Client) Exits(reason trace.Reason) {
	p.Record(trace.Event{Kind: trace.ProcessExited, Reason: reason})
	p.emit(Effect{Kind: Exit, Reason: reason})
}

// Failed hands the loss of its connection, or the time-out, to whoever sent the request.
func (p *Client) Failed(sent PendingRequest) { p.Owner.Answered(sent, sent.Lost()) }

// Committing reports nothing: most clients send JoinGroup whatever has become of their commits.
func (p *Client) Committing() (since clock.Time, ok bool) { return 0, false }

// PollDeadline returns clock.Never: most clients do not watch how often they are polled.
func (p *Client) PollDeadline() clock.Time { return clock.Never }

// LoseFetch reports that nothing comes of a lost Fetch.
func (p *Client) LoseFetch(clock.Time) (ticket wire.Ticket, answered clock.Time, ok bool) {
	return 0, 0, false
}

// FetchConn returns the connection to any broker: most clients keep what they fetch off the one to the coordinator.
func (p *Client) FetchConn() Conn { return NodeConn }

// CutOff notes until when no record reaches the process.
func (p *Client) CutOff(until clock.Time) { p.CutUntil = max(p.CutUntil, until) }

// MetadataBlinked notes that the metadata were empty for a moment.
func (p *Client) MetadataBlinked() { p.Blinked = true }

func ms(d time.Duration) int32 { return int32(d / time.Millisecond) }

// ClientOf returns what a process has in common with all others. It is for tests.
func ClientOf(p Process) *Client { return p.(interface{ itself() *Client }).itself() }

func (p *Client) itself() *Client { return p }
