package consumers

import (
	"regexp"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// The types are defined in internal/core, which documents their fields and methods.
type (
	// Process is one life of a consumer process. Start returns one.
	Process = core.Process
	// Env is what the simulation provides to a process.
	Env = core.Env
	// Cores is the CPU that a process runs on.
	Cores = core.Cores
	// Identity is the name and instance ID of a process.
	Identity = core.Identity
	// Plan is the configuration of a process and the behaviour of its application.
	Plan = core.Plan
	// Config holds the settings of a consumer, under Kafka's names.
	Config = core.Config
	// Subscription is a list of topics or a pattern.
	Subscription = core.Subscription
	// CloseOptions are the arguments of close() (KIP-1092).
	CloseOptions = core.CloseOptions
	// MembershipOperation says whether close() leaves the group.
	MembershipOperation = core.MembershipOperation
	// Pending lists the faults that still wait for a callback.
	Pending = core.Pending
	// Profile describes a client library, or a framework on top of one.
	Profile = core.Profile
	// Option is a setting under the library's own name.
	Option = core.Option
	// RequestVersion is the version in which a client sends a request.
	RequestVersion = core.RequestVersion
	// Effect is an action that a process asks the simulation to carry out.
	Effect = core.Effect
	// EffectKind is the kind of an Effect.
	EffectKind = core.EffectKind
	// Conn names one of the connections of a process.
	Conn = core.Conn
	// Wait is what a thread is blocked on.
	Wait = core.Wait
	// WaitKind is the kind of a Wait.
	WaitKind = core.WaitKind
	// Routine counts heartbeats, commits and polls.
	Routine = core.Routine
	// Calm describes a process that can be fast-forwarded.
	Calm = core.Calm
	// Forwarded is what a process did while it was fast-forwarded.
	Forwarded = core.Forwarded
	// Skipper is a process whose steady state can be skipped.
	Skipper = core.Skipper
	// Cadence is the routine of a consumer in steady state.
	Cadence = core.Cadence
	// Pace is the constant part of a Cadence.
	Pace = core.Pace
	// Timer is a periodic timer of a consumer.
	Timer = core.Timer
	// SpringConfig holds the settings of a Spring listener container.
	SpringConfig = core.SpringConfig
	// ListenerContainer is what a Process offers in addition when it runs a Spring listener.
	ListenerContainer = core.ListenerContainer
	// StreamsConfig holds the settings of a Kafka Streams application.
	StreamsConfig = core.StreamsConfig
	// StateDir is the state directory of a Streams instance.
	StateDir = core.StateDir
	// Store is the local copy of one task's state.
	Store = core.Store
	// Changelogs stands for the changelog topics of a Streams application.
	Changelogs = core.Changelogs
)

// The values of Profile.Framework.
const (
	Spring       = core.Spring
	Streams      = core.Streams
	KafkaConnect = core.KafkaConnect
)

// Newest is the name of the default profile.
const Newest = core.Newest

// The indexes of Pace.Timers.
const (
	HeartbeatTimer = core.HeartbeatTimer
	CommitTimer    = core.CommitTimer
)

// The connections of a process.
const (
	NodeConn        = core.NodeConn
	CoordinatorConn = core.CoordinatorConn
	JoinConn        = core.JoinConn
	NumConns        = core.NumConns
)

// The kinds of effects.
const (
	Connect    = core.Connect
	Send       = core.Send
	Disconnect = core.Disconnect
	Exit       = core.Exit
	Freeze     = core.Freeze
)

// The membership operations.
const (
	LeaveByDefault = core.LeaveByDefault
	LeaveGroup     = core.LeaveGroup
	RemainInGroup  = core.RemainInGroup
)

// The kinds of waits.
const (
	WaitRecords      = core.WaitRecords
	WaitCoordinator  = core.WaitCoordinator
	WaitCommit       = core.WaitCommit
	WaitJoinResponse = core.WaitJoinResponse
	WaitSyncResponse = core.WaitSyncResponse
	WaitClose        = core.WaitClose
	WaitBackoff      = core.WaitBackoff
	WaitBoot         = core.WaitBoot
	WaitRejoin       = core.WaitRejoin
	WaitAssign       = core.WaitAssign
	WaitListener     = core.WaitListener
	WaitProcessing   = core.WaitProcessing
	WaitStall        = core.WaitStall
	WaitSubscription = core.WaitSubscription
	WaitExited       = core.WaitExited
)

// Start begins a process. Its first step must follow at once, and its plan must not change afterwards.
func Start(now clock.Time, who Identity, plan *Plan, env Env) Process {
	return core.Start(now, who, plan, env)
}

// FirstJoin returns the JoinGroup with which a process that is started from plan asks for a member ID.
func FirstJoin(who Identity, plan *Plan) wire.Request { return core.FirstJoin(who, plan) }

// Defaults returns the defaults of the newest Java consumer.
func Defaults() Config { return core.Defaults() }

// Profiles returns all profiles.
func Profiles() []Profile { return core.Profiles() }

// FindProfile returns the profile of that name; "" is the newest Java consumer.
func FindProfile(name string) (Profile, bool) { return core.FindProfile(name) }

// CompilePattern compiles a subscription pattern, which must match whole topic names.
func CompilePattern(pattern string) (*regexp.Regexp, error) { return core.CompilePattern(pattern) }

// IsLegalTopic reports whether brokers accept the topic name.
func IsLegalTopic(name string) bool { return core.IsLegalTopic(name) }

// Limit is what a client requires of a duration setting before it starts.
type Limit = core.Limit
