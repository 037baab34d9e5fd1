package diagnosis

import (
	"slices"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
)

// client is how a library names the settings and calls that fixes mention. An empty name means that it has no such setting.
type client struct {
	session     string
	poll        string // the limit on processing time: the poll timeout, or else the rebalance timeout
	instance    string
	assignors   string
	request     string // the timeout of a JoinGroup request
	cooperative string // how to switch to cooperative rebalancing
	rollout     string // and how to deploy that
	closeCall   string
	shorten     string // how to spend less time between polls
	slowSign    string // what shows slow processing, in a library without a poll timeout

	maxSize     string // the broker's limit on members, if it is not the classic one
	consumer    bool   // the member uses the consumer protocol
	incremental bool   // the group has used that protocol, under which a restart stops no other member
	evicted     bool   // a session has expired
	static      bool   // the group already uses static membership
}

var java = client{
	session: "session.timeout.ms", poll: "max.poll.interval.ms", instance: "group.instance.id", assignors: "partition.assignment.strategy",
	request: "request.timeout.ms", closeCall: "Call consumer.close()",
	cooperative: "Set partition.assignment.strategy to CooperativeStickyAssignor", rollout: "takes two rolling restarts",
	shorten: "Lower max.poll.records, and put timeouts on blocking calls",
}

var clients = map[logs.Library]client{
	logs.Connect: {
		session: "session.timeout.ms", poll: "rebalance.timeout.ms", assignors: "connect.protocol", request: "request.timeout.ms",
		closeCall: "Let the worker shut down", shorten: "Find the connector that is slow to start or stop",
	},
	logs.Librdkafka: {
		session: "session.timeout.ms", poll: "max.poll.interval.ms", instance: "group.instance.id", assignors: "partition.assignment.strategy",
		closeCall:   "Close the consumer",
		cooperative: "Set partition.assignment.strategy to cooperative-sticky", rollout: "stop all consumers to switch",
		shorten: "Process fewer messages per poll, or pause() and keep polling",
	},
	logs.FranzGo: {
		session: "kgo.SessionTimeout", poll: "kgo.RebalanceTimeout", instance: "kgo.InstanceID", assignors: "kgo.Balancers",
		closeCall: "Call Client.Close", shorten: "Use PollRecords with a small limit, and call AllowRebalance promptly",
		slowSign: "slow OnPartitionsRevoked or late AllowRebalance",
	},
	logs.Sarama: {
		session: "Consumer.Group.Session.Timeout", poll: "Consumer.Group.Rebalance.Timeout", instance: "Consumer.Group.InstanceId",
		assignors: "Consumer.Group.Rebalance.GroupStrategies", request: "Net.ReadTimeout", closeCall: "Call ConsumerGroup.Close",
		shorten:  "Return from ConsumeClaim as soon as session.Context() is done",
		slowSign: "a ConsumeClaim that outlasts the rebalance timeout",
	},
	logs.KafkaGo: {
		session: "SessionTimeout", poll: "RebalanceTimeout", assignors: "GroupBalancers", closeCall: "Call Reader.Close",
		shorten:  "Keep HeartbeatInterval and work in Generation.Start well below RebalanceTimeout",
		slowSign: `the broker logs "members who haven't joined"`,
	},
	logs.KafkaJS: {
		session: "sessionTimeout", poll: "sessionTimeout and rebalanceTimeout", assignors: "partitionAssigners",
		closeCall: "Await consumer.disconnect()", shorten: "Shorten eachMessage or eachBatch, or await heartbeat() inside it",
		slowSign: "a handler that runs longer than sessionTimeout",
	},
	logs.KafkaPython: {
		session: "session_timeout_ms", poll: "max_poll_interval_ms", instance: "group_instance_id", assignors: "partition_assignment_strategy",
		request: "request_timeout_ms", closeCall: "Call consumer.close()", shorten: "Lower max_poll_records, and put timeouts on blocking calls",
	},
	logs.Aiokafka: {
		session: "session_timeout_ms", poll: "max_poll_interval_ms and rebalance_timeout_ms", instance: "group_instance_id",
		assignors: "partition_assignment_strategy", request: "request_timeout_ms", closeCall: "Await consumer.stop()",
		shorten: "Move blocking calls off the event loop, and lower max_poll_records", slowSign: "slow callbacks in asyncio debug mode; batch duration",
	},
	logs.RubyKafka: {
		session: "session_timeout", poll: "session_timeout and rebalance_timeout", assignors: "assignment_strategy", request: "socket_timeout",
		closeCall: "Call consumer.stop", shorten: "Shorten the handler, or call consumer.trigger_heartbeat inside it",
		slowSign: "a handler that runs longer than session_timeout",
	},
	logs.Brod: {
		session: "session_timeout_seconds", poll: "rebalance_timeout_seconds", instance: "group_instance_id", assignors: "protocol_name",
		closeCall: "Stop the subscriber", shorten: "Shorten handle_message, and keep rebalance_timeout_seconds above it",
		slowSign: `the broker logs "members who haven't joined"`,
	},
}

// defaultClientIDs identify a library in a broker log.
var defaultClientIDs = []struct {
	prefix  string
	library logs.Library
}{
	{"rdkafka-", logs.Librdkafka}, {"sarama-", logs.Sarama}, {"kgo-", logs.FranzGo}, {"kafkajs-", logs.KafkaJS},
	{"kafka-python-", logs.KafkaPython}, {"aiokafka-", logs.Aiokafka}, {"ruby-kafka-", logs.RubyKafka}, {"connect-", logs.Connect},
}

// libraryOf returns the library of the client with the most serious fault, or else of any client.
func libraryOf(g *incident.Group) logs.Library {
	library := logs.NoLibrary
	if len(g.Faults) > 0 {
		library = slices.MinFunc(g.Faults, func(a, b incident.Fault) int { return int(a.Symptom) - int(b.Symptom) }).Library
	}
	for i := range g.Clients {
		// aiokafka shares most of its messages with kafka-python and old Java clients.
		if l := g.Clients[i].Library; library == logs.NoLibrary || l == logs.Aiokafka {
			library = l
		}
	}
	if library != logs.NoLibrary || len(g.Fleet)+len(g.Rebalances) == 0 {
		return library
	}
	for _, known := range defaultClientIDs {
		if hasMember(g, func(id string) bool { return strings.HasPrefix(id, known.prefix) }) {
			return known.library
		}
	}
	if hasMember(g, func(id string) bool { return strings.Contains(id, "segmentio/kafka-go") }) {
		return logs.KafkaGo
	}
	return logs.NoLibrary
}

func hasMember(g *incident.Group, matches func(id string) bool) bool {
	return slices.ContainsFunc(g.Fleet, func(m incident.Member) bool { return matches(string(m.ID)) }) ||
		slices.ContainsFunc(g.Rebalances, func(r incident.Rebalance) bool { return matches(string(r.Member)) }) ||
		slices.ContainsFunc(g.Clients, func(c incident.Client) bool { return matches(c.Name) })
}

// clientOf returns the names for a group's library, without options that the group uses already. Java's are the default.
func clientOf(g *incident.Group) client {
	c, ok := clients[libraryOf(g)]
	if !ok {
		c = java
	}
	if hasMember(g, func(id string) bool { return strings.Contains(id, "-StreamThread-") }) {
		c.cooperative, c.closeCall = "", "Streams does not leave by default: close it with CloseOptions that leave the group"
	}
	for i := range g.Clients {
		c.static = c.static || g.Clients[i].Instance != ""
		if strings.Contains(g.Clients[i].Assignor, "cooperative") {
			c.cooperative = ""
		}
	}
	c.static = c.static || slices.ContainsFunc(g.Fleet, func(m incident.Member) bool { return m.Instance != "" })
	converted := g.Consumer || g.ClientView && g.Reconciliation.Clients
	if converted || slices.ContainsFunc(g.Rebalances, secondRound) {
		c.cooperative = ""
	}
	if converted {
		c.maxSize = "group.consumer.max.size"
	}
	c.evicted = slices.ContainsFunc(g.Faults, func(f incident.Fault) bool { return f.Symptom == incident.SymptomExpired })
	c.consumer, c.incremental = converted, g.UsedConsumerProtocol()
	return c
}

// sessionKey names the session timeout. Clients of the consumer protocol refuse their own setting.
func (c *client) sessionKey() string {
	if c.consumer {
		return "the group's consumer.session.timeout.ms"
	}
	return c.session
}

// secondRound reports whether a rebalance hands over the partitions that a cooperative one revoked.
func secondRound(r incident.Rebalance) bool {
	return slices.ContainsFunc([]string{"need to revoke partitions", "after revoking", "redistribute previously owned", "cooperative move"},
		func(reason string) bool { return strings.Contains(r.ClientReason, reason) })
}
