package kafkajs

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/consumers/internal/core"
)

// Profile is tulios/kafkajs. Sources of what the machine does: src/consumer, src/cluster, src/retry and src/network
// of v2.2.4.
var Profile = core.NewProfile(core.Profile{
	Name:          "kafkajs",
	About:         "kafkajs 2.2.4: eachMessage, one worker",
	Config:        kafkaJSDefaults(),
	PollTimeout:   time.Second,
	AlwaysDynamic: true,
	Call:          "its runner",
	Handler:       true,
	Heartbeats:    "handler, which calls heartbeat(),",
	HandlerSilent: true,

	Options: []core.Option{
		{Key: "session.timeout.ms", Name: "sessionTimeout", Source: "src/consumer/index.js"},
		{Key: "heartbeat.interval.ms", Name: "heartbeatInterval", Source: "src/consumer/index.js"},
		{Key: "rebalance.timeout.ms", Name: "rebalanceTimeout", Source: "src/consumer/index.js"},
		{Key: "request.timeout.ms", Name: "requestTimeout", Source: "src/cluster/index.js"},
		{Key: "retry.backoff.ms", Name: "initialRetryTime", Source: "src/retry/defaults.js"},
		{Key: "retry.backoff.max.ms", Name: "maxRetryTime", Source: "src/retry/defaults.js"},
		{Key: "retries", Name: "retries", Source: "src/retry/defaults.js"},
		{Key: "metadata.max.age.ms", Name: "metadataMaxAge", Source: "src/index.js"},
		{Key: "fetch.max.wait.ms", Name: "maxWaitTimeInMs", Source: "src/consumer/index.js"},
		{Key: "enable.auto.commit", Name: "autoCommit", Source: "src/consumer/runner.js"},
		{Key: "max.poll.records", Name: "max.poll.records", Source: "stands for maxBytesPerPartition, 1 MB of records of 1 kB; of one partition"},
		{Key: "auto.offset.reset", Name: "fromBeginning", Source: "src/consumer/index.js, subscribe: latest is false"},
		{Key: "partition.assignment.strategy", Name: "partitionAssigners", Source: "src/consumer/index.js"},
		{Key: "eachBatch", Name: "eachBatch", Source: "src/consumer/runner.js: eachMessage where it is not given"},
		{Key: "handlerHeartbeat", Name: "handlerHeartbeat", Source: "how often the handler calls heartbeat(); 0: never"},
	},
	Inert: []string{"poll-timeout", "poll-again", "on-assign", "on-revoke", "on-lost"},
	Modelled: []string{
		"Heartbeats are sent only after a message, a batch or an empty fetch.",
		"Before a rejoin, the batches of other partitions are still started. With eachBatch they are also finished.",
		"There are no rebalance callbacks. A member keeps its partitions until it rejoins.",
		"Retriable errors back off from 300ms, doubling each time. After five retries without a rebalance, the consumer crashes and restarts.",
		"A crash clears the member ID. It leaves a stale member if the coordinator is unreachable.",
		"Every member rejoins when a metadata refresh (metadataMaxAge) shows new partitions.",
	},
	Remember: []string{
		"A handler call longer than sessionTimeout evicts the member. The message is redelivered, so the consumer makes no progress.",
		"An idle consumer heartbeats only every maxWaitTimeInMs (5s), even with a shorter heartbeatInterval.",
		"Five failed retries crash the consumer. It returns as a new member, and the stale one blocks rebalances until its session expires.",
	},
	NotModelled: []string{
		"kafkajs: partitionsConsumedConcurrently, autoCommitInterval, autoCommitThreshold, restartOnFailure, fetch " +
			"requests (only their timing is modelled), rejoins after partition leader changes",
	},
}, core.Machine{
	Start:            startKafkaJS,
	Versions:         core.Versions{Join: 5, Sync: 3, Heartbeat: 3, Leave: 3, Commit: 5, Fetch: 4, Find: 2, Protocol: 0},
	Planner:          assignors.FindKafkaJS,
	DialTimeout:      time.Second, // network/connection.js connectionTimeout
	ReconnectsAtOnce: true,
})

func kafkaJSDefaults() core.Config {
	return core.Config{
		SessionTimeout:    30 * time.Second,
		HeartbeatInterval: 3 * time.Second,
		RebalanceTimeout:  time.Minute,
		RequestTimeout:    30 * time.Second,
		RetryBackoff:      300 * time.Millisecond,
		RetryBackoffMax:   30 * time.Second,
		Retries:           5,
		MetadataMaxAge:    5 * time.Minute,
		FetchMaxWait:      5 * time.Second,
		AutoCommit:        true,
		AutoOffsetReset:   "latest",
		MaxPollRecords:    1000,
		Assignors:         []string{"RoundRobinAssigner"},
		LeaveOnClose:      true,
	}
}
