package answer

import (
	"cmp"
	"strings"
)

// Client has a library's names for the settings and calls that fixes mention. An empty name means that the library or
// the group has no such option, so the fixes that mention it do not apply.
type Client struct {
	Session     string
	Heartbeat   string
	Poll        string // the limit on processing time: the poll timeout, or else the rebalance timeout
	Instance    string
	Assignors   string
	Request     string // the timeout of a JoinGroup request
	Records     string // the limit on the size of a batch
	Close       string // the call that leaves the group
	Shorten     string // how to spend less time between polls
	Cooperative string // how to switch to cooperative rebalancing
	Switch      string // how to roll that out
	pauses      string // what can stop its heartbeats, if that is more than a pause of the process
	earliest    string // how to start at the earliest offset, if that is not auto.offset.reset
	loop        string // where the application processes records, if that is not a poll loop

	oneKind          bool // it cannot list eager and cooperative assignors together
	StaysOnClose     bool // it sends no LeaveGroup when it closes, unless it is told to
	Probed           bool // a liveness probe restarts it during the fault, whatever its timeouts
	ConsumerProtocol bool // KIP-848: the group owns the session timeout and the heartbeat interval
}

const fullStop = "a full stop"

var clients = map[string]Client{
	"java": {
		Session: "session.timeout.ms", Heartbeat: "heartbeat.interval.ms", Poll: "max.poll.interval.ms",
		Instance: "group.instance.id", Assignors: "partition.assignment.strategy", Request: "request.timeout.ms",
		Records: "max.poll.records", Close: "Call consumer.close()", Shorten: "Process records faster",
		Cooperative: "Set partition.assignment.strategy to org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
		Switch:      "two rolling restarts",
	},
	"connect": {
		Session: "session.timeout.ms", Heartbeat: "heartbeat.interval.ms", Poll: "rebalance.timeout.ms",
		Assignors: "connect.protocol", Request: "request.timeout.ms", Close: "Let the worker shut down",
		Shorten: "Find the connector that is slow to start or stop",
	},
	"librdkafka": {
		Session: "session.timeout.ms", Heartbeat: "heartbeat.interval.ms", Poll: "max.poll.interval.ms",
		Instance: "group.instance.id", Assignors: "partition.assignment.strategy", Close: "Close the consumer",
		Shorten:     "Process fewer messages per poll, or pause() and keep polling",
		Cooperative: "Set partition.assignment.strategy to cooperative-sticky", Switch: fullStop, oneKind: true,
	},
	"franz-go": {
		Session: "kgo.SessionTimeout", Heartbeat: "kgo.HeartbeatInterval", Poll: "kgo.RebalanceTimeout",
		Instance: "kgo.InstanceID", Assignors: "kgo.Balancers", Close: "Call Client.Close",
		Shorten:  "Use PollRecords with a small limit, and call AllowRebalance promptly",
		earliest: "ConsumeResetOffset to AtStart()",
	},
	"sarama": {
		Session: "Consumer.Group.Session.Timeout", Heartbeat: "Consumer.Group.Heartbeat.Interval",
		Poll: "Consumer.Group.Rebalance.Timeout", Instance: "Consumer.Group.InstanceId",
		Assignors: "Consumer.Group.Rebalance.GroupStrategies", Request: "Net.ReadTimeout", Close: "Call ConsumerGroup.Close",
		Shorten: "Shorten the handler, and return from ConsumeClaim as soon as session.Context() is done", loop: "ConsumeClaim",
		earliest: "Consumer.Offsets.Initial to OffsetOldest",
	},
	"kafka-go": {
		Session: "SessionTimeout", Heartbeat: "HeartbeatInterval", Poll: "RebalanceTimeout", Assignors: "GroupBalancers",
		Close: "Call Reader.Close", Shorten: "Keep HeartbeatInterval and work in Generation.Start well below RebalanceTimeout",
		earliest: "StartOffset to FirstOffset",
	},
	"kafkajs": {
		Session: "sessionTimeout", Heartbeat: "heartbeatInterval", Poll: "sessionTimeout and rebalanceTimeout",
		Assignors: "partitionAssigners", Close: "Await consumer.disconnect()",
		Shorten: "Shorten eachMessage or eachBatch, or await heartbeat() inside it", loop: "eachMessage or eachBatch",
		earliest: "fromBeginning: true in subscribe()",
	},
	"kafka-python": {
		Session: "session_timeout_ms", Heartbeat: "heartbeat_interval_ms", Poll: "max_poll_interval_ms",
		Instance: "group_instance_id", Assignors: "partition_assignment_strategy", Request: "request_timeout_ms",
		Records: "max_poll_records", Close: "Call consumer.close()", Shorten: "Process records faster",
		earliest: "auto_offset_reset to earliest", oneKind: true,
	},
	"aiokafka": {
		Session: "session_timeout_ms", Heartbeat: "heartbeat_interval_ms", Poll: "max_poll_interval_ms and rebalance_timeout_ms",
		Instance: "group_instance_id", Assignors: "partition_assignment_strategy", Request: "request_timeout_ms",
		Records: "max_poll_records", Close: "Await consumer.stop()", Shorten: "Move blocking calls off the event loop",
		pauses:   "blocking calls on the event loop, GC, CPU throttling",
		earliest: "auto_offset_reset to earliest",
	},
	"ruby-kafka": {
		Session: "session_timeout", Heartbeat: "heartbeat_interval", Poll: "session_timeout and rebalance_timeout",
		Assignors: "assignment_strategy", Request: "socket_timeout", Close: "Call consumer.stop",
		Shorten: "Shorten the handler, or call consumer.trigger_heartbeat inside it",
	},
	"brod": {
		Session: "session_timeout_seconds", Heartbeat: "heartbeat_rate_seconds", Poll: "rebalance_timeout_seconds",
		Instance: "group_instance_id", Assignors: "protocol_name", Close: "Stop the subscriber",
		Shorten: "Shorten handle_message, and keep rebalance_timeout_seconds above it",
	},
}

// ClientNamed returns the names of a library, given as in a scenario's "client" key. Java's names are the default.
func ClientNamed(library string) Client {
	c := cmp.Or(clients[library], clients["java"])
	if strings.HasPrefix(library, "streams") {
		c.Cooperative, c.Close, c.StaysOnClose = "", "Close Streams with CloseOptions that leave the group", true
	}
	return c
}

// HasPollTimeout reports whether the library itself limits the time between polls.
func (c Client) HasPollTimeout() bool { return strings.Contains(c.Poll, "poll") }

// SwitchesInFullStop reports whether a group of this library must stop to become cooperative.
func (c Client) SwitchesInFullStop() bool { return c.oneKind }

// names returns the value of each placeholder of the catalogue.
func (c Client) names() map[string]string {
	if c.ConsumerProtocol {
		c.Session, c.Heartbeat = "the group's consumer.session.timeout.ms", "the group's consumer.heartbeat.interval.ms"
		c.Cooperative = ""
	}
	return map[string]string{
		"session": c.Session, "heartbeat": c.Heartbeat, "poll": c.Poll, "instance": c.Instance, "assignors": c.Assignors,
		"request": c.Request, "records": c.Records, "close": c.Close, "shorten": c.Shorten, "cooperative": c.Cooperative,
		"switch": c.Switch, "pauses": cmp.Or(c.pauses, "GC, CPU throttling, swap"),
		"loop": cmp.Or(c.loop, "the application's poll loop"), "earliest": cmp.Or(c.earliest, "auto.offset.reset=earliest"),
	}
}
