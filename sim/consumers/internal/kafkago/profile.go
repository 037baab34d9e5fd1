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
	Modelled: []string{
		"It joins without being given a member id first, so an answer to JoinGroup that is lost leaves a ghost.",
		"Each generation begins with a lookup of the coordinator and a new connection to it.",
		"Any error of a heartbeat ends the generation, which waits for the Fetches in flight, up to 9 s with the default MaxWait.",
		"An error while it looks up, joins or syncs costs the member id and 5 s; only a rebalance in progress does not.",
		"Heartbeats go on however long the application takes; a rebalance does not wait for it.",
		"Every member, not the leader, looks for new partitions, and only with WatchPartitionChanges.",
	},
	Remember: []string{
		"A broken connection during a rebalance leaves a ghost: the group waits for its session, 30 s, while the process " +
			"joins again as somebody else, 5 s later.",
		"MaxWait delays every rebalance: with the default of 10 s a generation on a quiet topic ends up to 9 s after the heartbeat.",
		"What the application does never holds a rebalance up: messages it has got may be handled after their partitions have moved.",
	},
	NotModelled: []string{
		"kafka-go: the connections and requests of its fetchers, of which only the rhythm counts; the Metadata request of " +
			"the leader and of the partition watcher; a commit for each message where several are handled within 100 ms; commits " +
			"of messages whose generation has ended; topics that do not exist",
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
