// Package clientlib is the table of what each client library and framework does, as far as that decides how its logs
// are read. analyze and reproduce share it.
package clientlib

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/kafka"
	"simulate/sim/trace"
)

// Behaviour describes a library, or a framework on top of one.
type Behaviour struct {
	Name    string // as in a scenario's "client" key; "" if the library is unknown
	Library logs.Library

	StaysOnClose        bool          // it sends no LeaveGroup when it closes
	UnsubscribesOnClose bool          // it may call unsubscribe() at shutdown, as Spring's containers do, so that reason shows no change
	HandlerHeartbeats   bool          // heartbeats share a thread with the handler, so a slow handler stops them
	NoPollTimeout       bool          // it never leaves because the application is slow
	OneNotice           bool          // it logs "the group is rebalancing" once per rebalance, not on every heartbeat
	WarnsOfRebalance    bool          // its default log level has those notices, and no joins
	LogsLeave           bool          // it logs each LeaveGroup at the level of its joins
	Rejoin              time.Duration // how long a healthy member can take to rejoin, if that is more than a heartbeat interval
	SlowSign            string        // what shows slow processing, if no poll timeout does

	clientID *regexp.Regexp // of the client IDs that it generates
	session  time.Duration  // its default session timeout, if that is not Java's
}

// DefaultSession returns the library's default session timeout, or that of Java if the library is unknown.
func (b Behaviour) DefaultSession() time.Duration { return cmp.Or(b.session, kafka.DefaultSession) }

const notJoined = `the broker logs "members who haven't joined"`

// Streams is the behaviour of Kafka Streams.
var Streams = Behaviour{Name: "streams", Library: logs.Java, clientID: id(`-StreamThread-`), StaysOnClose: true, UnsubscribesOnClose: true}

// A worker's client ID ends with a counter or with its advertised address.
var connect = Behaviour{Name: "connect", Library: logs.Connect, clientID: id(`^connect-(\d+|.+:\d+)$`), session: 10 * time.Second}

// table lists frameworks before their library.
var table = []Behaviour{
	Streams,
	{Name: "java", Library: logs.Java, clientID: id(`^(consumer|connector-consumer)-`), UnsubscribesOnClose: true},
	connect,
	{Name: "librdkafka", Library: logs.Librdkafka, clientID: id(`^rdkafka$`)},
	{
		Name: "franz-go", Library: logs.FranzGo, clientID: id(`^kgo$`), NoPollTimeout: true, OneNotice: true, LogsLeave: true,
		SlowSign: "slow OnPartitionsRevoked or late AllowRebalance",
	},
	{
		Name: "sarama", Library: logs.Sarama, clientID: id(`^sarama$`), NoPollTimeout: true, OneNotice: true,
		SlowSign: "a ConsumeClaim that outlasts the rebalance timeout", session: 10 * time.Second,
	},
	{
		Name: "kafka-go", Library: logs.KafkaGo, clientID: id(`segmentio/kafka-go`), OneNotice: true, SlowSign: notJoined,
		Rejoin:  11 * time.Second, // it first waits for a fetch of up to 10s
		session: 30 * time.Second,
	},
	{
		Name: "kafkajs", Library: logs.KafkaJS, clientID: id(`^kafkajs$`), HandlerHeartbeats: true, NoPollTimeout: true,
		OneNotice: true, SlowSign: "a handler that runs longer than sessionTimeout", session: 30 * time.Second,
	},
	{
		Name: "kafka-python", Library: logs.KafkaPython, clientID: id(`^kafka-python-(1\.4|2)\.`), WarnsOfRebalance: true,
		LogsLeave: true, session: 10 * time.Second,
	},
	{Name: "kafka-python", Library: logs.KafkaPython, clientID: id(`^kafka-python-`), WarnsOfRebalance: true, LogsLeave: true},
	{
		Name: "aiokafka", Library: logs.Aiokafka, clientID: id(`^aiokafka-`), HandlerHeartbeats: true,
		WarnsOfRebalance: true, LogsLeave: true, session: 10 * time.Second,
		SlowSign: "slow callbacks in asyncio debug mode; batch duration",
	},
	{
		Name: "ruby-kafka", Library: logs.RubyKafka, clientID: id(`^ruby-kafka$`), HandlerHeartbeats: true, OneNotice: true,
		SlowSign: "a handler that runs longer than session_timeout", session: 30 * time.Second,
	},
	{Name: "brod", Library: logs.Brod, clientID: id(`^brod$`), OneNotice: true, SlowSign: notJoined, session: 30 * time.Second},
}

func id(pattern string) *regexp.Regexp { return regexp.MustCompile(pattern) }

// Of returns the behaviour of a client. The library that wrote its log outranks its client ID. Either may be unknown.
func Of(library logs.Library, clientID string) Behaviour {
	var plain Behaviour
	for _, b := range table {
		sameLibrary := b.Library == library
		if (sameLibrary || library == logs.NoLibrary) && clientID != "" && b.clientID.MatchString(clientID) {
			return b
		}
		if sameLibrary {
			plain = b
		}
	}
	return plain
}

// IsSharedID reports whether a client ID is one that its library gives every process. Streams adds a UUID.
func IsSharedID(clientID string) bool {
	library := Of(logs.NoLibrary, clientID)
	return library.Name != "" && !library.StaysOnClose
}

// IsSinkTask reports whether a client ID is the default of a Connect sink task. A task keeps it on every worker.
func IsSinkTask(clientID string) bool { return strings.HasPrefix(clientID, "connector-consumer-") }

// OfReason returns the framework that alone gives a reason for a rejoin, or the zero value. It shows a framework behind a
// custom client ID.
func OfReason(reason string) Behaviour {
	switch {
	case strings.HasPrefix(reason, "triggered followup rebalance"):
		return Streams
	case reason == "connect worker requested rejoin", reason == trace.ScheduledRebalance:
		return connect
	}
	return Behaviour{}
}
