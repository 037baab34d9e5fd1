// Package messages holds the message tables of brokers and clients, and turns a message into an event.
package messages

import (
	"time"

	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/timestamp"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Unknown is a number that a record does not have: a generation, a count of members, a broker, a partition.
const Unknown = -1

// Event is what one record says about a group, a member, or a coordinator. Numbers that the record does not have are
// Unknown, texts "". Many are held at once: small fields stand where they fill a gap.
type Event struct {
	Kind      Kind
	Quiet     int32             // of SessionLost: for how many milliseconds its log was silent before; 0: unknown
	At        timestamp.Instant // NoTime when the record has no stamp
	Precision time.Duration     // of the stamp: 1 ms of a broker's, 1 s where nothing finer is printed
	Zoned     bool              // the stamp names a zone, so that At is UTC
	Recorded  bool              // it comes from __consumer_offsets or a description of the group, not from a log
	Matched   bool              // the record names no group; Group is the one that lost such a client then
	Count     int32             // of partitions: that are assigned, revoked or lost, or are to be; some clients print their number alone
	Place     envelope.Place

	Library   Library // who wrote it
	Broker    int32   // the broker's node id
	Partition int32   // of the offsets topic
	Client    string  // the client id of a client, or what else tells apart who wrote: a pod, a container, a thread

	Group      string
	Member     wire.MemberID   // whom it is about
	Other      wire.MemberID   // the member that replaces it, or that it replaces; the leader of an assignment
	Instance   wire.InstanceID // group.instance.id
	List       []wire.MemberID // where it is about several
	Generation int32           // of Preparing: the old one. Of the consumer protocol: the epoch
	Members    int32           // how many the group has
	Static     int32           // how many of these are static

	State        wire.GroupState // that the message says the group was in; NoGroup when it says none
	Reason       trace.Reason    // of a rebalance, or of a removal; NoReason when the record does not say
	ClientReason string          // what the client gave as its reason, without "client reason: "; "" also for "not provided"
	Text         string          // what else it says: the error, the operation, the assignor, a member's state, the raw reason
	For          time.Duration   // a time that it says: of loading, of a session, by which a limit was exceeded; 0: none
	Details      *MemberDetails  // of a dumped member; nil when none was
	Inference    *Inference      // of a recorded removal
	Partitions   []string        // assigned or revoked, as "topic-0"; of the record's member
}

// Clear forgets what a record said, but keeps the place and the room for lists.
func (e *Event) Clear() {
	place, list, partitions := e.Place, e.List[:0], e.Partitions[:0]
	*e = Event{}
	e.Place, e.List, e.Partitions = place, list, partitions
	e.At, e.Count, e.Broker, e.Partition, e.Generation, e.Members, e.Static = timestamp.NoTime, Unknown, Unknown, Unknown, Unknown, Unknown, Unknown
}

// again forgets what a message said, but not who says it.
func (e *Event) again() {
	library, broker, partition := e.Library, e.Broker, e.Partition
	e.Clear()
	e.Library, e.Broker, e.Partition = library, broker, partition
}

// Inference is how the kind of a removal was chosen. __consumer_offsets has the same records for a leave and an eviction.
type Inference struct {
	Undecided bool          // the event is a leave, but the member may have been evicted
	Silent    time.Duration // since the member's last commit; 0 if unknown
	Evidence  string        // a sentence
}

// MemberDetails is a member as a broker dumps it.
type MemberDetails struct {
	ClientID, ClientHost             string
	SessionTimeout, RebalanceTimeout time.Duration
	Protocols                        []string // assignors, in the order of preference
}

// Library is who wrote a record.
type Library uint8

// The writers.
const (
	NoLibrary Library = iota // unknown
	Broker
	Java
	Connect
	Librdkafka
	FranzGo
	Sarama
	KafkaJS
	KafkaPython
	Aiokafka
	RubyKafka
	KafkaGo
	Brod
	NumLibraries
)

var libraries = [NumLibraries]string{
	"unknown", "broker", "java", "connect", "librdkafka", "franz-go", "sarama", "kafkajs", "kafka-python", "aiokafka", "ruby-kafka",
	"kafka-go", "brod",
}

// String returns the name that a scenario's key "client" has where it can have one.
func (l Library) String() string { return libraries[l] }
