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
	About:             "librdkafka 2.16 and confluent-kafka (Python, Go, .NET, JavaScript): callbacks run inside poll(), eager by default",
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
	NoAssignorClasses: true,
	Limits: []core.Limit{ // CONFIGURATION.md, rd_kafka_conf_finalize
		{Key: "session.timeout.ms", Min: time.Millisecond, Max: time.Hour},
		{Key: "heartbeat.interval.ms", Min: time.Millisecond, Max: time.Hour},
		{Key: "max.poll.interval.ms", Min: time.Millisecond, Max: 24 * time.Hour},
		{Key: "auto.commit.interval.ms", Max: 24 * time.Hour},
		{Key: "request.timeout.ms", Min: 10 * time.Millisecond, Max: 5 * time.Minute},
		{Key: "metadata.max.age.ms", Max: time.Hour},
		{Key: "reconnect.backoff.ms", Max: time.Hour, AtMost: "reconnect.backoff.max.ms"},
		{Key: "reconnect.backoff.max.ms", Max: time.Hour},
		{Key: "retry.backoff.ms", Min: time.Millisecond, Max: 5 * time.Minute},
		{Key: "retry.backoff.max.ms", Min: time.Millisecond, Max: 5 * time.Minute},
	},
	Modelled: []string{
		"An eager member revokes and rejoins only when the application polls. A busy one blocks the rebalance for up to max.poll.interval.ms.",
		"No heartbeats are sent during JoinGroup or SyncGroup. A rebalance does not reset the heartbeat timer.",
		"After session.timeout.ms without a heartbeat response, the consumer drops its partitions and rejoins as a new member.",
		"max.poll.interval.ms is checked twice a second. Time in a rebalance callback does not count.",
		"An eager subscription has no generation, so a follower can rejoin a stable group without a rebalance.",
		"Every member rejoins when it sees a changed partition count.",
		"JoinGroup requests are at least 1s apart, or 2s after a rejection. Joins after a revoke or with a new member ID are immediate.",
		"A commit that waits for the coordinator delays JoinGroup by up to session.timeout.ms.",
		"A lost connection is reopened immediately. With no broker available, the client retries every 51ms.",
		"poll() returns one record, and commits cover all returned records. An idle consumer sends no commits.",
		"cooperative-sticky moves an overloaded member's first partitions. Java moves the last.",
	},
	Remember: []string{
		"The rebalance callback runs in poll(). One application that stops polling blocks the whole eager group.",
		"After session.timeout.ms without a heartbeat response, the client discards its member ID. The coordinator " +
			"may keep the stale member for longer.",
		"The default assignors are eager. cooperative-sticky cannot be listed together with range or roundrobin.",
	},
	NotModelled: []string{
		"librdkafka: signal delivery delay in Python, statistics",
		"librdkafka: socket.connection.setup.timeout.ms (connection setup times out after 10s, like ApiVersions)",
		"librdkafka: consume() of several messages (script a stall for the time of a full batch)",
		"librdkafka: prefetching and its size limits (the application checks for records every 200ms)",
	},
}, core.Machine{
	Start:            startLibrdkafka,
	StartConsumer:    startConsumer,
	Versions:         core.Versions{Join: 5, Sync: 3, Heartbeat: 3, Leave: 1, Commit: 9, Fetch: 9, Find: 2, Protocol: 3},
	SubscriptionOf:   librdkafkaSubscription,
	Planner:          assignors.FindLibrdkafka,
	DialTimeout:      10 * time.Second, // api.version.request.timeout.ms: a connection that says nothing
	ReconnectsAtOnce: true,
})

func librdkafkaDefaults() core.Config {
	c := core.Defaults()
	c.RequestTimeout = time.Minute
	c.ReconnectBackoff, c.ReconnectMax = 100*time.Millisecond, 10*time.Second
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
