package metrics

import (
	"time"

	"simulate/sim/wire"
)

// Type is the type of a metric's value.
type Type uint8

// The types of values.
const (
	CountType        Type = iota // a whole number
	DurationType                 // a time
	ShareType                    // a part of the run, 0 to 1; written as a percentage
	StateType                    // a group state
	NameType                     // a member's name
	PartitionSeconds             // partitions times time; written as a duration
	NumberType                   // a number with decimals: the mean of counts
)

// Subject is what a metric is about.
type Subject uint8

// The subjects.
const (
	OfGroup Subject = iota
	OfMember
)

// Argument is what a metric takes beside its subject.
type Argument uint8

// The kinds of arguments.
const (
	NoArgument      Argument = iota
	StateArgument            // required: a group state
	RebalanceReason          // optional: a reason of trace.RebalanceReasons
	EvictionCause            // optional: session-expired, new-member-expired, not-rejoined, sync-expired
	LeaveCause               // optional: poll-timeout
	KindOfAnomaly            // optional: a name of AnomalyDefinitions
)

// Definition is one metric: what it is called, what it is about and what type it has.
type Definition struct {
	Name     string
	Type     Type
	Subject  Subject
	Argument Argument
	Help     string // its one definition, in one sentence
}

// Query asks for one metric of one subject.
type Query struct {
	Name    string
	Subject string // a group or a member
	Arg     string // "" when there is none
}

// String writes the query as expectations do: "evictions(orders, session-expired)".
func (q Query) String() string {
	if q.Arg != "" {
		return q.Name + "(" + q.Subject + ", " + q.Arg + ")"
	}
	return q.Name + "(" + q.Subject + ")"
}

// Value is the value of a metric. Which field counts depends on its type.
type Value struct {
	Type     Type
	Count    int64
	Duration time.Duration // DurationType and PartitionSeconds
	Share    float64
	Number   float64
	State    wire.GroupState
	Name     string
}

// Definitions lists all metrics, in the order of design.md, section 6.
var Definitions = []Definition{
	{"rebalances", CountType, OfGroup, RebalanceReason, "number of transitions to PreparingRebalance; a join during that state does not add one. In a consumer group, the number of periods from leaving Stable or Empty until returning"},
	{"joined", CountType, OfGroup, NoArgument, "number of join phases that ended with at least one member"},
	{"generation", CountType, OfGroup, NoArgument, "current generation"},
	{"completed", CountType, OfGroup, NoArgument, "number of transitions to Stable with a new generation"},
	{"time_in", DurationType, OfGroup, StateArgument, "total time in a state"},
	{"longest", DurationType, OfGroup, StateArgument, "longest continuous time in a state"},
	{"share", ShareType, OfGroup, StateArgument, "time in a state as a percentage of the observed time"},
	{"state", StateType, OfGroup, NoArgument, "group state at the end of the run, or at the given time"},
	{"members", CountType, OfGroup, NoArgument, "number of members registered with the coordinator at the end of the run, or at the given time"},
	{"leader", NameType, OfGroup, NoArgument, "group leader at the end of the run, or at the given time"},
	{"evictions", CountType, OfGroup, EvictionCause, "number of members that the coordinator removed without a LeaveGroup"},
	{"false_evictions", CountType, OfGroup, NoArgument, "number of evicted members whose process was running, or only temporarily paused or unreachable"},
	{"detection", DurationType, OfGroup, NoArgument, "longest failure detection time, from a member's failure until its removal or replacement; a failure is an exit without LeaveGroup, or a pause or network drop that lasts to the end of the run; 0 without failures"},
	{"pending_expired", CountType, OfGroup, NoArgument, "number of member IDs that expired before they were used to join"},
	{"leaves", CountType, OfGroup, LeaveCause, "number of members that left with LeaveGroup"},
	{"fenced", CountType, OfGroup, NoArgument, "number of requests rejected with FENCED_INSTANCE_ID or UNRELEASED_INSTANCE_ID"},
	{"joins", CountType, OfMember, NoArgument, "number of times a member was added to its group"},
	{"unassigned", PartitionSeconds, OfGroup, NoArgument, "partition-time in which no process owned the partition, from the end of the first join phase; in a consumer group, from the end of the first members' handovers"},
	{"stopped", DurationType, OfGroup, NoArgument, "group downtime: time in which no running consumer owned any partition, including startup; a consumer that is dead, paused, stalled or in a rebalance callback is not running"},
	{"settled", DurationType, OfGroup, NoArgument, "time from the last scripted event that affects the group until it stays Stable; random faults do not count as events"},
	{"stuck", CountType, OfGroup, NoArgument, "number of periods in PreparingRebalance or CompletingRebalance longer than stuck-after. In a consumer group, the number of periods in which one member delayed reconciliation for that long"},
	{"lag", CountType, OfGroup, NoArgument, "number of records produced but not committed at the end of the run, or at the given time; without a committed offset, counted from where the consumer started reading"},
	{"max_lag", CountType, OfGroup, NoArgument, "maximum lag"},
	{"redelivered", CountType, OfGroup, NoArgument, "number of records delivered again after the group had already received them"},
	{"anomalies", CountType, OfGroup, KindOfAnomaly, "number of periods of unhealthy behaviour, such as a rebalance storm"},
	{"downtime", PartitionSeconds, OfGroup, NoArgument, "partition-time in which no running consumer was consuming the partition, from the end of the first join phase: the partition was unassigned, or its member was dead, paused, stalled, in a rebalance callback, blocked by a slow assignor or affected by a network drop. A consumer group leaves out the handovers among its first members instead"},
	{"healthy_evictions", CountType, OfGroup, NoArgument, "healthy members that lost their membership to any timeout, poll timeouts included; a member is healthy if its process is running or resumes before the run ends"},
	{"epoch_bumps", CountType, OfGroup, NoArgument, "number of increases of a consumer group's epoch; 0 under the classic protocol"},
	{"partition_moves", CountType, OfGroup, NoArgument, "number of times a partition was assigned to a consumer other than its last one"},
	{"probe_restarts", CountType, OfGroup, NoArgument, "number of times a liveness or startup probe restarted a pod of the group"},
	{"poll_overruns", CountType, OfGroup, NoArgument, "number of times a member exceeded max.poll.interval.ms but was not evicted"},
}
