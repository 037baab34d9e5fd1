package trace

import "simulate/sim/wire"

// The Operation of a MigrationRefused event.
const (
	Upgrade     = "upgrade"
	Downgrade   = "downgrade"
	ClassicJoin = "classic-join"
)

// The Text of a MigrationRefused event when the members' own data prevents an upgrade.
const (
	MalformedProtocol = "the embedded consumer protocol is malformed"
	CustomAssignor    = "an unsupported custom assignor is in use"
)

// OfCoordinator reports whether events of this kind describe the coordinator's side.
func (k Kind) OfCoordinator() bool {
	return k < ProcessStarted || k > RoutineCounted && k != QuietSkipped
}

// Assignment splits the Partitions of a MemberAdvanced event.
func (e Event) Assignment() (assigned, revoking []wire.TopicPartition) {
	n := len(e.Partitions) - min(max(int(e.Members), 0), len(e.Partitions))
	return e.Partitions[:n], e.Partitions[n:]
}

// What a member owes to a consumer group. A classic member of one owes OwesJoin.
const (
	OwesRevocation = "revocation" // it was told to revoke and has not acknowledged that
	OwesHeartbeat  = "heartbeat"  // it has not fetched its new assignment
)

// TimerGroupSession is the session timeout of a member that uses the consumer protocol.
const TimerGroupSession = "group.consumer.session.timeout.ms"

// ConsumerRebalanceReasons lists the reasons for which only a consumer group begins a rebalance.
func ConsumerRebalanceReasons() []Reason {
	return []Reason{
		RevocationExpired, NotRejoinedInTime, StaticLeft, SubscriptionUpdated, MetadataChanged, RegexMatched, AssignorChanged, Downgraded,
	}
}

// BeginsRebalance reports whether a group enters PreparingRebalance, or leaves Stable or Empty for Assigning or Reconciling.
func BeginsRebalance(e Event) bool {
	return e.To == wire.PreparingRebalance || e.To.Converging() && (e.From == wire.Stable || e.From == wire.Empty)
}
