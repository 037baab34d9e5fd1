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
func (k Kind) OfCoordinator() bool { return k < ProcessStarted || k > RoutineCounted }

// Assignment splits the Partitions of a MemberAdvanced event.
func (e Event) Assignment() (assigned, revoking []wire.TopicPartition) {
	n := len(e.Partitions) - min(max(int(e.Members), 0), len(e.Partitions))
	return e.Partitions[:n], e.Partitions[n:]
}
