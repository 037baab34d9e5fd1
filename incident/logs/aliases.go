package logs

import (
	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/messages"
	"simulate/incident/logs/internal/timestamp"
)

// Types that the internal packages define and document.
type (
	Instant       = timestamp.Instant      // nanoseconds since 1970
	Place         = envelope.Place         // the source and line at which a record starts
	Event         = messages.Event         // what one record says about a group, a member or a coordinator
	Kind          = messages.Kind          // what happened
	Library       = messages.Library       // the broker or client library that wrote a record
	Inference     = messages.Inference     // why a recorded removal counts as a leave or an eviction
	MemberDetails = messages.MemberDetails // a member as a broker prints it
)

// Special values of an event's fields.
const (
	NoTime          = timestamp.NoTime         // the record has no timestamp
	Unknown         = messages.Unknown         // the record does not have this number
	Masked          = messages.Masked          // the member ID was redacted
	Eager           = messages.Eager           // Text of PartitionsRevoked under an eager assignor
	HeartbeatThread = messages.HeartbeatThread // Text of HeartbeatRebalances from that thread
)

// Broker events about classic groups. internal/messages/kind.go lists the fields that each kind sets.
const (
	NoKind             = messages.NoKind
	Preparing          = messages.Preparing
	Completing         = messages.Completing
	AssignmentReceived = messages.AssignmentReceived
	EmptyGroup         = messages.EmptyGroup
	DeadGroup          = messages.DeadGroup
	NobodyRejoined     = messages.NobodyRejoined
	MemberIDIssued     = messages.MemberIDIssued
	MemberAdded        = messages.MemberAdded
	StaticReplaced     = messages.StaticReplaced
	StaticNoRebalance  = messages.StaticNoRebalance
	MemberFailed       = messages.MemberFailed
	MemberLeft         = messages.MemberLeft
	PendingLeft        = messages.PendingLeft
	PendingExpired     = messages.PendingExpired
	NotRejoined        = messages.NotRejoined
	NotSynced          = messages.NotSynced
	LeaderReplaced     = messages.LeaderReplaced
	Fenced             = messages.Fenced
	EmptyAssignment    = messages.EmptyAssignment
	GroupsDeleted      = messages.GroupsDeleted
	StoreFailed        = messages.StoreFailed
)

// Broker events about coordinators.
const (
	Elected            = messages.Elected
	Resigned           = messages.Resigned
	LoadingPartition   = messages.LoadingPartition
	LoadedPartition    = messages.LoadedPartition
	UnloadingPartition = messages.UnloadingPartition
	UnloadedPartition  = messages.UnloadedPartition
	GroupLoaded        = messages.GroupLoaded
	GroupUnloaded      = messages.GroupUnloaded
	MemberLoaded       = messages.MemberLoaded
	AppendFailed       = messages.AppendFailed
	BrokerStarting     = messages.BrokerStarting
	BrokerStarted      = messages.BrokerStarted
	BrokerStopping     = messages.BrokerStopping
	BrokerStopped      = messages.BrokerStopped
)

// Broker events about groups of the consumer protocol (KIP-848).
const (
	ConsumerJoined   = messages.ConsumerJoined
	EpochBumped      = messages.EpochBumped
	TargetComputed   = messages.TargetComputed
	MemberReconciled = messages.MemberReconciled
	ConsumerLeft     = messages.ConsumerLeft
	ConsumerFenced   = messages.ConsumerFenced
	Migrated         = messages.Migrated
)

// Client events and state samples.
const (
	CoordinatorFound    = messages.CoordinatorFound
	CoordinatorLost     = messages.CoordinatorLost
	RejoinRequested     = messages.RejoinRequested
	JoinSent            = messages.JoinSent
	JoinAnswered        = messages.JoinAnswered
	JoinFailed          = messages.JoinFailed
	Synced              = messages.Synced
	SyncFailed          = messages.SyncFailed
	PartitionsAssigned  = messages.PartitionsAssigned
	PartitionsRevoked   = messages.PartitionsRevoked
	PartitionsLost      = messages.PartitionsLost
	HeartbeatRebalances = messages.HeartbeatRebalances
	HeartbeatEvicted    = messages.HeartbeatEvicted
	HeartbeatFailed     = messages.HeartbeatFailed
	SessionLost         = messages.SessionLost
	PollTimeout         = messages.PollTimeout
	LeaveSent           = messages.LeaveSent
	ClientFenced        = messages.ClientFenced
	CommitRefused       = messages.CommitRefused
	ClientStarted       = messages.ClientStarted
	ClientStopped       = messages.ClientStopped
	LeaderElected       = messages.LeaderElected
	JoinStateChanged    = messages.JoinStateChanged
	HeartbeatSent       = messages.HeartbeatSent
	MetadataUsed        = messages.MetadataUsed
	NoOffset            = messages.NoOffset
	MemberIDChanged     = messages.MemberIDChanged
	GroupObserved       = messages.GroupObserved
	NumKinds            = messages.NumKinds
)

// Libraries.
const (
	NoLibrary    = messages.NoLibrary
	Broker       = messages.Broker
	Java         = messages.Java
	Connect      = messages.Connect
	Librdkafka   = messages.Librdkafka
	FranzGo      = messages.FranzGo
	Sarama       = messages.Sarama
	KafkaJS      = messages.KafkaJS
	KafkaPython  = messages.KafkaPython
	Aiokafka     = messages.Aiokafka
	RubyKafka    = messages.RubyKafka
	KafkaGo      = messages.KafkaGo
	Brod         = messages.Brod
	NumLibraries = messages.NumLibraries
)

// ProtocolError returns the name that Kafka has for an error; "" when it is none of the group protocol.
func ProtocolError(text string) string { return messages.ProtocolError(text) }

// ClientError reports an error of configuration or application code. Its Text is one of the constants after it.
const (
	ClientError            = messages.ClientError
	InvalidSessionTimeout  = messages.InvalidSessionTimeout
	GroupUnauthorized      = messages.GroupUnauthorized
	GroupFull              = messages.GroupFull
	AssignUnderCooperative = messages.AssignUnderCooperative
	IncrementalUnderEager  = messages.IncrementalUnderEager
	Temporarily            = messages.Temporarily
	InstanceUnreleased     = messages.InstanceUnreleased
	UpgradeRefused         = messages.UpgradeRefused
	GroupDowngraded        = messages.GroupDowngraded
	RevokeCommitFailed     = messages.RevokeCommitFailed
	AssignorFailed         = messages.AssignorFailed
	CallbackFailed         = messages.CallbackFailed
	JoinTimedOut           = messages.JoinTimedOut
	MissingSourceTopic     = messages.MissingSourceTopic
	SubscriptionsDiffer    = messages.SubscriptionsDiffer
	ConsumerCrashed        = messages.ConsumerCrashed
	ConnectFailed          = messages.ConnectFailed
	BrokersDown            = messages.BrokersDown
	MissingTopic           = messages.MissingTopic
	UnreadableRecord       = messages.UnreadableRecord
	UnknownError           = messages.UnknownError
)

// ProcessPaused is an application's report that its whole process did not run for a time. It is about no group.
const ProcessPaused = messages.ProcessPaused

// FatalError is an application's report that an error ended its process or a consumer. It is about no group. Text is the kind
// of error. A report without a timestamp was written within For after At, or at any later time if For is negative.
const FatalError = messages.FatalError

// ApplicationError is an error that an application's process survived: a call to another service that timed out, or an
// exception that ended the polling thread. It is about no group. Text is the kind of error.
const ApplicationError = messages.ApplicationError

// ClientConfigured is the list of settings that a Java consumer logs when it is created. Details has its session timeout, and
// max.poll.interval.ms as its rebalance timeout. The session timeout is 0 under the consumer protocol.
const ClientConfigured = messages.ClientConfigured

// SlowPollHint is the ClientReason of a rejected commit whose message blames the poll loop.
const SlowPollHint = messages.SlowPollHint
