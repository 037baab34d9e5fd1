package kafkago

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/consumers/internal/core"
)

// Profile is segmentio/kafka-go. Sources of what the machine does: consumergroup.go, reader.go, conn.go and time.go
// of v0.4.51.
var Profile = core.NewProfile(core.Profile{
	Name:          "kafka-go",
	About:         "segmentio kafka-go v0.4.51: a Reader with a GroupID",
	Config:        kafkaGoDefaults(),
	PollTimeout:   time.Second,
	AlwaysDynamic: true,
	AnyHeartbeat:  true,
	Call:          "ReadMessage()",
	Heartbeats:    "heartbeat goroutine",

	Options: []core.Option{
		{Key: "session.timeout.ms", Name: "SessionTimeout", Source: "consumergroup.go defaultSessionTimeout"},
		{Key: "heartbeat.interval.ms", Name: "HeartbeatInterval", Source: "consumergroup.go defaultHeartbeatInterval"},
		{Key: "rebalance.timeout.ms", Name: "RebalanceTimeout", Source: "consumergroup.go defaultRebalanceTimeout"},
		{Key: "request.timeout.ms", Name: "Timeout", Source: "consumergroup.go defaultTimeout; ConsumerGroupConfig only"},
		{Key: "fetch.max.wait.ms", Name: "MaxWait", Source: "reader.go ReaderConfig.MaxWait"},
		{Key: "partition.assignment.strategy", Name: "GroupBalancers", Source: "consumergroup.go ConsumerGroupConfig.Validate"},
		{Key: "JoinGroupBackoff", Name: "JoinGroupBackoff", Source: "consumergroup.go defaultJoinGroupBackoff"},
		{Key: "WatchPartitionChanges", Name: "WatchPartitionChanges", Source: "reader.go ReaderConfig.WatchPartitionChanges"},
		{Key: "PartitionWatchInterval", Name: "PartitionWatchInterval", Source: "consumergroup.go defaultPartitionWatchTime"},
		{Key: "auto.offset.reset", Name: "StartOffset", Source: "consumergroup.go ConsumerGroupConfig.Validate"},
		{Key: "CommitInterval", Name: "CommitInterval", Source: "reader.go ReaderConfig.CommitInterval"},
	},
	Inert: []string{"poll-timeout", "poll-again", "on-assign", "on-revoke", "on-lost"},
	Modelled: []string{
		"The member ID arrives only at the end of the join, so a lost JoinGroup response leaves a stale member.",
		"Each generation starts with a coordinator lookup and a new connection.",
		"Any heartbeat error ends the generation. The rejoin waits for fetches in flight, up to 9s with the default MaxWait.",
		"A lookup, join or sync error other than REBALANCE_IN_PROGRESS clears the member ID and causes a 5s backoff.",
		"Heartbeats and rebalances do not wait for the application.",
		"New partitions are detected only with WatchPartitionChanges, and then by every member.",
	},
	Remember: []string{
		"A broken connection during a join leaves a stale member that blocks the rebalance for 30s. The consumer " +
			"rejoins with a new ID after 5s.",
		"On an idle topic, the default MaxWait of 10s delays each rebalance by up to 9s.",
		"Rebalances do not wait for processing, so messages may be handled after their partitions have moved.",
	},
	NotModelled: []string{
		"kafka-go: fetch connections (only fetch timing is modelled), Metadata requests of the leader and " +
			"partition watcher, separate commits for messages within 100ms, commits after a generation ends, missing " +
			"topics",
	},
}, core.Machine{
	Start:       startKafkaGo,
	Versions:    core.Versions{Join: 2, Sync: 0, Heartbeat: 0, Leave: 0, Commit: 2, Fetch: 1, Find: 0, Protocol: 1},
	Planner:     assignors.FindKafkaGo,
	DialTimeout: goDialTimeout,
})

func kafkaGoDefaults() core.Config {
	return core.Config{
		SessionTimeout:         30 * time.Second,
		HeartbeatInterval:      3 * time.Second,
		RebalanceTimeout:       30 * time.Second,
		RequestTimeout:         5 * time.Second,
		AutoCommit:             true,
		AutoOffsetReset:        "earliest",
		Assignors:              []string{"range", "roundrobin"},
		FetchMaxWait:           10 * time.Second,
		JoinGroupBackoff:       5 * time.Second,
		PartitionWatchInterval: 5 * time.Second,
		LeaveOnClose:           true,
	}
}
