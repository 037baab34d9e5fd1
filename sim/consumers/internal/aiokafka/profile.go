package aiokafka

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
)

// Profile is aiokafka 0.14.0. Its defaults and request versions were recorded; what it does in a fault was
// only read in its source.
var Profile = core.NewProfile(core.Profile{
	Name:          "aiokafka",
	About:         "aiokafka 0.14.0: runs on one asyncio loop; not verified against recorded faults",
	Config:        aiokafkaDefaults(),
	PollTimeout:   time.Second,
	AnyHeartbeat:  true,
	Call:          "getmany()",
	Heartbeats:    "heartbeat task",
	HandlerSilent: true,

	Options: []core.Option{
		{Key: "session.timeout.ms", Name: "session_timeout_ms", Source: aioConsumer},
		{Key: "heartbeat.interval.ms", Name: "heartbeat_interval_ms", Source: aioConsumer},
		{Key: "max.poll.interval.ms", Name: "max_poll_interval_ms", Source: aioConsumer},
		{Key: "rebalance.timeout.ms", Name: "rebalance_timeout_ms", Source: aioConsumer + "; defaults to session_timeout_ms"},
		{Key: "request.timeout.ms", Name: "request_timeout_ms", Source: aioConsumer},
		{Key: "retry.backoff.ms", Name: "retry_backoff_ms", Source: aioConsumer},
		{Key: "metadata.max.age.ms", Name: "metadata_max_age_ms", Source: aioConsumer},
		{Key: "enable.auto.commit", Name: "enable_auto_commit", Source: aioConsumer},
		{Key: "auto.commit.interval.ms", Name: "auto_commit_interval_ms", Source: aioConsumer},
		{Key: "auto.offset.reset", Name: "auto_offset_reset", Source: aioConsumer},
		{Key: "max.poll.records", Name: "max_poll_records", Source: aioConsumer + "; unlimited by default"},
		{Key: "partition.assignment.strategy", Name: "partition_assignment_strategy", Source: aioConsumer},
		{Key: "connections.max.idle.ms", Name: "connections_max_idle_ms", Source: aioConsumer},
	},
	Inert: []string{"on-lost"},
	Modelled: []string{
		"`processing` and `per-record` are CPU-bound. They block the event loop, including heartbeats and rebalances.",
		"A `stall` is an await in the application. Heartbeats and rebalances continue.",
		"A consumer that does not fetch within max.poll.interval.ms leaves the group. It rejoins at the next fetch.",
		"The rebalance timeout defaults to the session timeout (10s).",
		"The commit and the revoke listener start as soon as a heartbeat reports a rebalance. Heartbeats continue until JoinGroup.",
		"Lost partitions are reported as revoked. There is no onPartitionsLost.",
		"Commits before a rejoin and at shutdown are retried until they succeed or fail permanently.",
		"JoinGroup times out after request.timeout.ms.",
		"stop() waits for a join in progress. The enforce-rebalance event has no effect.",
	},
	Remember: []string{
		"A CPU-bound handler blocks heartbeats. The member is evicted after session.timeout.ms (10s).",
		"A member that is idle for max.poll.interval.ms leaves the group until it fetches again.",
		"The rebalance timeout is only 10s. A member that takes longer to rejoin is evicted.",
	},
	NotModelled: []string{
		"aiokafka: handlers that await during processing (use a stall event)",
		"aiokafka: the effect of request_timeout_ms on connection setup (fixed at 40s)",
		"aiokafka: rebalance listeners that block the event loop",
		"aiokafka: endless commit retries in stop() without a coordinator",
	},
}, core.Machine{
	Start:               startAiokafka,
	Versions:            core.Versions{Join: 5, Sync: 3, Heartbeat: 1, Leave: 1, Commit: 3, Fetch: 3, Find: 1},
	SubscriptionOf:      python.Subscription,
	Planner:             assignors.FindAiokafka,
	DialTimeout:         40 * time.Second,
	ConstantRetry:       true,
	ReconnectsAtOnce:    true,
	RebalancesInSession: true,
})

const aioConsumer = "aiokafka/consumer/consumer.py AIOKafkaConsumer.__init__"

func aiokafkaDefaults() core.Config {
	c := core.Defaults()
	c.SessionTimeout = 10 * time.Second
	c.RebalanceTimeout = 0
	c.RequestTimeout = 40 * time.Second
	c.ReconnectBackoff, c.ReconnectMax = 0, 0
	c.MaxPollRecords = 0
	c.Assignors = []string{"roundrobin"}
	return c
}
