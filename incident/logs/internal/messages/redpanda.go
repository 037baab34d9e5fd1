package messages

import (
	"bytes"
	"strings"

	"simulate/sim/wire"
)

// redpanda are the messages of Redpanda's group.cc, at TRACE. They say of which group they are in brackets before them.
func redpanda() []template {
	return by(Broker,
		says(NoKind, "group state transition {any} -> {state}", redpandaGroup, entered),
		says(Completing, "advanced to group generation {generation} protocol {any} state {state}", redpandaGroup, completing),
		says(MemberFailed, "expired member heartbeat. removing member {member}", redpandaGroup),
		says(NotRejoined, "removing unjoined member {list}", redpandaGroup, oneMember),
		says(NobodyRejoined, "could not complete rebalance because no members rejoined", redpandaGroup),

		// Later versions reworded all of them.
		says(Completing, "Changing state from PreparingRebalance to CompletingRebalance", redpandaGroup),
		says(NoKind, "Changing state from {any} to {state}", redpandaGroup, entered),
		says(MemberFailed, "Heartbeat expired for keep_alive=false member {member}", redpandaGroup),
		says(NotRejoined, "Removing unjoined member {list}", redpandaGroup, oneMember),
		says(MemberLeft, " - Removing member {member}", redpandaGroup), // also follows an expired session
		says(MemberAdded, "Added member id={member} group={any} timeouts={session}<ms>/{rebalance}", redpandaGroup),
		says(MemberIDIssued, "Requesting rejoin for unknown member with new id {member}", redpandaGroup),
		says(PendingExpired, "Handling expired heartbeat for pending member {member}", redpandaGroup),
		says(NobodyRejoined, "No members re-joined. Scheduling completion", redpandaGroup),
		says(StoreFailed, "An error occurred completing group sync {text}", redpandaGroup),
		says(DeadGroup, "Marking group {any} as dead at {generation} generation", redpandaGroup),
		says(StaticReplaced, "Static member with unknown member id and instance id {instance} joins the group, replacing previously mapped "+
			"{other} member id with new member_id {member}", redpandaGroup),
		says(Fenced, "static member with instance id {instance} has different member_id assigned, current: {other}, requested: {member}", redpandaGroup),
	)
}

var redpandaContext = compile("[N:{group} S:{any} G:{generation}] ")

// redpandaGroup reads the group and, where the message has none itself, the generation.
func redpandaGroup(m *message, e *Event) bool {
	begin := bytes.LastIndex(m.before, []byte("[N:"))
	if begin < 0 {
		return false
	}
	generation := e.Generation
	if !redpandaContext.readPart(m.before[begin:], bareText, m, e) {
		return false
	}
	if generation != Unknown {
		e.Generation = generation
	}
	e.Group, e.Member, e.Other, e.Instance = unbraced(e.Group), unbraced(e.Member), unbraced(e.Other), unbraced(e.Instance)
	for i, id := range e.List {
		e.List[i] = unbraced(id)
	}
	return true
}

// entered is the kind of the message that Kafka has for the entry into a state.
func entered(_ *message, e *Event) bool {
	e.Kind = map[wire.GroupState]Kind{
		wire.PreparingRebalance: Preparing, wire.CompletingRebalance: NoKind, wire.Stable: AssignmentReceived,
		wire.Empty: EmptyGroup, wire.Dead: DeadGroup,
	}[e.State]
	e.State = wire.NoGroup
	return true
}

// completing leaves out the generation of a group that became Empty: its transition says so.
func completing(_ *message, e *Event) bool {
	if e.State != wire.CompletingRebalance {
		e.Kind = NoKind
	}
	e.State = wire.NoGroup
	return true
}

// unbraced removes the braces that some versions print around IDs.
func unbraced[T ~string](id T) T { return T(strings.Trim(string(id), "{}")) }
