package sarama

import (
	"time"

	"simulate/sim/consumers/internal/core"
)

// Profile is IBM/sarama. Sources of what the machine does: consumer_group.go, consumer_group_session.go,
// consumer_group_cooperative.go, offset_manager.go, consumer.go, client.go and broker.go of v1.61.1.
var Profile = core.NewProfile(core.Profile{
	Name:       "sarama",
	About:      "IBM/sarama v1.61 (Go): eager range assignor, 10s session timeout, 60s rebalance timeout",
	Config:     saramaDefaults(),
	PollAgain:  100 * time.Millisecond,
	Call:       "Consume()",
	Handler:    true,
	Heartbeats: "heartbeat goroutine",

	Options: []core.Option{
		{Key: "session.timeout.ms", Name: "Consumer.Group.Session.Timeout", Source: "config.go: NewConfig"},
		{Key: "heartbeat.interval.ms", Name: "Consumer.Group.Heartbeat.Interval", Source: "config.go: NewConfig"},
		{Key: "rebalance.timeout.ms", Name: "Consumer.Group.Rebalance.Timeout", Source: "config.go: NewConfig"},
		{Key: "Consumer.Group.Rebalance.Retry.Backoff", Name: "Consumer.Group.Rebalance.Retry.Backoff", Source: "config.go: NewConfig"},
		{Key: "request.timeout.ms", Name: "Net.ReadTimeout", Source: "config.go: NewConfig"},
		{Key: "retry.backoff.ms", Name: "Metadata.Retry.Backoff", Source: "config.go: NewConfig"},
		{Key: "metadata.max.age.ms", Name: "Metadata.RefreshFrequency", Source: "config.go: defaultMetadataRefreshFrequency"},
		{Key: "enable.auto.commit", Name: "Consumer.Offsets.AutoCommit.Enable", Source: "config.go: NewConfig"},
		{Key: "auto.commit.interval.ms", Name: "Consumer.Offsets.AutoCommit.Interval", Source: "config.go: NewConfig"},
		{Key: "auto.offset.reset", Name: "Consumer.Offsets.Initial", Source: "config.go: NewConfig"},
		{Key: "partition.assignment.strategy", Name: "Consumer.Group.Rebalance.GroupStrategies", Source: "config.go: NewConfig"},
	},
	NeedsResetPolicy: true,
	Inert:            []string{"poll-timeout", "on-lost"},
	Modelled: []string{
		"There is no poll timeout. A hung handler keeps its member in the group and blocks rebalances.",
		"Each broker connection serves one request at a time. Heartbeats and commits wait up to 500ms for a fetch.",
		"Heartbeats start immediately with a session and continue until its handlers finish.",
		"JoinGroup times out after Net.ReadTimeout (30s) and fails Consume(). The next call rejoins with the same ID.",
		"Coordinator errors in JoinGroup or SyncGroup are retried four times, 2s apart. A lost connection ends Consume() immediately.",
		"The member rejoins in a new Consume() call, after the current fetch and all handlers have returned.",
		"With cooperative-sticky, Setup and Cleanup (on-assign, on-revoke) run once per session. A rebalance only starts and ends claims.",
		"The leader checks for new partitions at session start and every Metadata.RefreshFrequency (10 minutes).",
		"Unsubscribing or cancelling Consume() sends no LeaveGroup. The member stays until its session expires.",
	},
	Remember: []string{
		"A join phase longer than Net.ReadTimeout (30s) fails Consume() with an i/o timeout. Call it in a loop to keep the membership.",
		"There is no poll timeout. One hung handler blocks a rebalance for Rebalance.Timeout (60s).",
		"Heartbeats share a connection with fetches and stop between sessions. The 10s session timeout leaves little margin.",
	},
	NotModelled: []string{
		"sarama: the random order in which its sticky strategies assign new partitions",
		"sarama: changes to Metadata.Retry.Max (3), Consumer.Group.Rebalance.Retry.Max (4) and Consumer.Offsets.Retry.Max (3)",
		"sarama: partition placement (fetches always share the coordinator's connection and delay heartbeats)",
	},
}, core.Machine{
	Start:       startSarama,
	Versions:    core.Versions{Join: 7, Sync: 5, Heartbeat: 4, Leave: 4, Commit: 8, Fetch: 7, Find: 3, Protocol: 1},
	DialTimeout: 30 * time.Second, // config.go: Net.DialTimeout
})

func saramaDefaults() core.Config {
	c := core.Defaults()
	c.SessionTimeout = 10 * time.Second
	c.MaxPollInterval = 0
	c.RebalanceTimeout = time.Minute
	c.RetryBackoff, c.RetryBackoffMax = 250*time.Millisecond, 250*time.Millisecond
	c.ReconnectBackoff, c.ReconnectMax = 0, 0
	c.MetadataMaxAge = 10 * time.Minute
	c.AutoCommitInterval = time.Second
	c.Assignors = []string{"range"}
	c.JoinRetryBackoff = 2 * time.Second
	return c
}
