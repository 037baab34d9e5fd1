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
	Modelled: []string{
		"Heartbeats come only after a message, a batch or an empty fetch: a handler that takes longer than the session is evicted.",
		"A rebalance is noticed by a heartbeat; the batches of other partitions are begun, or with eachBatch finished, before it rejoins.",
		"It has no callbacks: it holds what it has until it joins.",
		"A lost connection or an error that may pass costs 300 ms, doubled up to five times until the next rebalance; then it crashes and starts again.",
		"A crash costs the member id, so a ghost stays where the coordinator could not be told.",
		"Every member, not the leader, rejoins because of new partitions, as soon as its metadata are older than metadataMaxAge.",
	},
	Remember: []string{
		"One handler call that takes longer than sessionTimeout is evicted, and gets the same message again: it makes no progress.",
		"An idle consumer sends a heartbeat only every maxWaitTimeInMs, 5 s, whatever heartbeatInterval says.",
		"Five failed retries crash the consumer: it comes back as another member, and the old one blocks rebalances for its session.",
	},
	NotModelled: []string{
		"kafkajs: partitionsConsumedConcurrently, autoCommitInterval and autoCommitThreshold, restartOnFailure; the requests of its " +
			"fetches, of which only the rhythm counts; rejoining because a broker leads other partitions than before",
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
