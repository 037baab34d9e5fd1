package librdkafka

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Profile is confluentinc/librdkafka. Sources of what the machine does: rdkafka_cgrp.c, rdkafka_assignment.c,
// rdkafka_broker.c, rdkafka_metadata.c and rdkafka.c of v2.16.0.
var Profile = core.NewProfile(core.Profile{
	Name:              "librdkafka",
	About:             "librdkafka 2.16 and confluent-kafka on it: a main thread, callbacks inside poll(), eager by default",
	Config:            librdkafkaDefaults(),
	PollTimeout:       time.Second,
	OneProtocol:       true,
	AnyHeartbeat:      true,
	PollCoversSession: true,
	Heartbeats:        "main thread",

	Options: []core.Option{
		{Key: "session.timeout.ms", Name: "session.timeout.ms", Source: "src/rdkafka_conf.c, session.timeout.ms"},
		{Key: "heartbeat.interval.ms", Name: "heartbeat.interval.ms", Source: "src/rdkafka_conf.c, heartbeat.interval.ms"},
		{Key: "max.poll.interval.ms", Name: "max.poll.interval.ms", Source: "src/rdkafka_conf.c, max.poll.interval.ms; it is the rebalance timeout too"},
		{Key: "partition.assignment.strategy", Name: "partition.assignment.strategy", Source: "src/rdkafka_conf.c, partition.assignment.strategy"},
		{Key: "enable.auto.commit", Name: "enable.auto.commit", Source: "src/rdkafka_conf.c, enable.auto.commit"},
		{Key: "auto.commit.interval.ms", Name: "auto.commit.interval.ms", Source: "src/rdkafka_conf.c, auto.commit.interval.ms"},
		{Key: "auto.offset.reset", Name: "auto.offset.reset", Source: "src/rdkafka_conf.c, auto.offset.reset"},
		{Key: "request.timeout.ms", Name: "socket.timeout.ms", Source: "src/rdkafka_conf.c, socket.timeout.ms"},
		{Key: "metadata.max.age.ms", Name: "topic.metadata.refresh.interval.ms", Source: "src/rdkafka_conf.c, topic.metadata.refresh.interval.ms"},
		{Key: "reconnect.backoff.ms", Name: "reconnect.backoff.ms", Source: "src/rdkafka_conf.c, reconnect.backoff.ms"},
		{Key: "reconnect.backoff.max.ms", Name: "reconnect.backoff.max.ms", Source: "src/rdkafka_conf.c, reconnect.backoff.max.ms"},
		{Key: "retry.backoff.ms", Name: "retry.backoff.ms", Source: "src/rdkafka_conf.c, retry.backoff.ms"},
		{Key: "retry.backoff.max.ms", Name: "retry.backoff.max.ms", Source: "src/rdkafka_conf.c, retry.backoff.max.ms"},
		{Key: "client.rack", Name: "client.rack", Source: "src/rdkafka_conf.c, client.rack"},
	},
	Modelled: []string{
		"An eager member gives up its partitions, and rejoins, only when its application polls: one that is busy holds up the group until max.poll.interval.ms.",
		"Heartbeats stop while JoinGroup or SyncGroup is outstanding; their timer goes on over a rebalance.",
		"Without an answer to its heartbeats for session.timeout.ms it counts itself out, loses its partitions and comes back as a new member.",
		"max.poll.interval.ms is checked twice a second; a rebalance callback runs inside poll() and does not count.",
		"An eager JoinGroup looks the same in every generation: a follower that rejoins in Stable starts no rebalance.",
		"Every member, not the leader alone, rejoins when it sees other partitions of its topics.",
		"JoinGroups are at least 1 s apart, 2 s after a refusal, but for those with a new member id and those after giving up partitions.",
		"A commit that waits for the coordinator holds up the JoinGroup, for at most session.timeout.ms.",
		"A lost connection is opened again at once; without any broker the client tries every 51 ms.",
		"Records come one a poll(), and a commit says all that poll() has returned; an idle topic costs no commits.",
		"cooperative-sticky takes the first partitions from those who hold too much, Kafka's the last.",
	},
	Remember: []string{
		"The rebalance callback runs in poll(): one application that does not poll keeps the whole eager group waiting.",
		"When heartbeats go unanswered for session.timeout.ms the client forgets its member id, though the broker may count it for longer.",
		"The default is eager; cooperative-sticky has to be asked for, and cannot be listed with range or roundrobin.",
	},
	NotModelled: []string{
		"the time that a signal needs to reach an application in Python; statistics; group.protocol=consumer",
		"a connection whose set-up hangs is given up after 10 s, as one that does not answer ApiVersions, not after socket.connection.setup.timeout.ms",
		"what the client fetches ahead, and its bounds in bytes; the application looks for records every 200 ms",
	},
}, core.Machine{
	Start:            startLibrdkafka,
	Versions:         core.Versions{Join: 5, Sync: 3, Heartbeat: 3, Leave: 1, Commit: 9, Fetch: 9, Find: 2, Protocol: 3},
	SubscriptionOf:   librdkafkaSubscription,
	Planner:          assignors.FindLibrdkafka,
	DialTimeout:      10 * time.Second, // api.version.request.timeout.ms: a connection that says nothing
	ReconnectsAtOnce: true,
})

func librdkafkaDefaults() core.Config {
	c := core.Defaults()
	c.RequestTimeout = time.Minute
	c.ReconnectMax = 10 * time.Second
	c.Assignors = []string{"range", "roundrobin"}
	c.IdleTimeout = 0
	return c
}

// librdkafkaSubscription is what JoinGroup carries: the topics that exist, and of a cooperative member what it holds.
// An eager one looks the same in every generation. librdkafka: rd_kafka_JoinGroupRequest, rd_kafka_consumer_protocol.
func librdkafkaSubscription(p *core.Client, assignor string) (assignors.Subscription, int16) {
	s := assignors.Subscription{Topics: existing(p), Generation: wire.NoGeneration, Rack: p.Plan.Config.Rack}
	if p.Cooperative {
		s.Owned, s.Generation = p.Assigned, p.Generation
		if p.Memory.Generation != wire.NoGeneration {
			s.UserData = assignors.EncodeStickyUserData(p.Memory.Given, p.Memory.Generation)
		}
	}
	return s, p.Machine.Versions.Protocol
}
