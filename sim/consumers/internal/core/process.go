package core

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/wire"
)

// Process is one life of a consumer process, as the world sees it. Each client library is a machine of its own over
// what all have in common (Client); Start picks it. Where topics hold records it has to be stepped at an instant before
// anything but an arrival happens to it then: it may have left out what is not seen from outside (stride.go).
type Process interface {
	Stepper
	Sockets
	MetadataListener
	FaultTarget
	Application
	FastForwarder
	Inspector
}

// Stepper advances a process in virtual time.
type Stepper interface {
	// Step lets the process go on as far as it can at this instant. The effects are valid until the next step.
	Step(now clock.Time) []Effect
	// Wake returns the instant of the next step that is due without any arrival, clock.Never when there is none.
	// After a step it is later than that step.
	Wake() clock.Time
}

// Sockets takes what reaches the sockets of a process. It is read in the next step.
type Sockets interface {
	Receive(c Conn, r wire.Response)
	Connected(c Conn) // established, and its ApiVersions are known
	Closed(c Conn)    // closed or refused by the other side
}

// MetadataListener takes changes of the cluster's metadata.
type MetadataListener interface {
	// TopicsChanged tells that the cluster has these topics from now on; the process learns of it by a refresh of
	// its metadata.
	TopicsChanged(now clock.Time, topics map[string]assignors.Topic)
	// MetadataBlinked tells that a broker which has just started answered Metadata without any topic.
	MetadataBlinked()
}

// FaultTarget takes the pauses and network faults that a process must know of, because fetches are not events.
type FaultTarget interface {
	// LoseFetch makes the Fetch that is in flight a request like any other, because its answer will be lost. It
	// returns the ticket and when the broker answers; ok is false when none is in flight, or losing it has no effect.
	LoseFetch(now clock.Time) (ticket wire.Ticket, answered clock.Time, ok bool)
	// FetchConn returns the connection of that Fetch.
	FetchConn() Conn

	// Freeze tells that nobody will step the process for a while, whatever Wake says.
	Freeze()
	// CutOff tells that no record reaches the process before an instant.
	CutOff(until clock.Time)
}

// Application takes what the application, or the scenario, asks for.
type Application interface {
	Stop(o CloseOptions)
	Stall(d time.Duration, atOnce bool)
	Commit()
	Subscribe(to Subscription, atOnce bool)
	EnforceRebalance(atOnce bool)
	SlowAssign(d time.Duration)
	FreezeInAssign(d time.Duration)
	SlowRevoke(d time.Duration)
	ThrowInCallback()
	Pending() Pending
}

// FastForwarder computes what a process does over and over. Without a step between them, what holds at one instant
// of it holds at all.
type FastForwarder interface {
	// Calm reports whether nothing but its routine is to come unless something happens to the process.
	Calm() (Calm, bool)
	// FastForward does the routine before an instant, of a process that is calm. It reports false, and does nothing, while an
	// answer is in flight, or when there is nothing to do.
	FastForward(to clock.Time) (Forwarded, bool)
	// Routine returns how much of it the process has done so far.
	Routine() Routine
}

// Inspector answers what a diagnosis asks.
type Inspector interface {
	Member() wire.MemberID    // "" when there is none
	Aware() bool              // knows that it has to rejoin, or is on its way
	PollWait() Wait           // what the application's thread, or loop, waits for
	PollDeadline() clock.Time // when max.poll.interval.ms makes the member leave, clock.Never while that is not watched
	Heartbeating() bool
	// Committing reports since when a commit has been tried, before which no JoinGroup leaves.
	Committing() (since clock.Time, ok bool)
}
