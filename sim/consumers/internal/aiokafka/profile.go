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
	About:         "aiokafka 0.14.0: everything on one asyncio loop; unverified, no fault was recorded with it",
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
		{Key: "rebalance.timeout.ms", Name: "rebalance_timeout_ms", Source: aioConsumer + "; unset it is session_timeout_ms"},
		{Key: "request.timeout.ms", Name: "request_timeout_ms", Source: aioConsumer},
		{Key: "retry.backoff.ms", Name: "retry_backoff_ms", Source: aioConsumer},
		{Key: "metadata.max.age.ms", Name: "metadata_max_age_ms", Source: aioConsumer},
		{Key: "enable.auto.commit", Name: "enable_auto_commit", Source: aioConsumer},
		{Key: "auto.commit.interval.ms", Name: "auto_commit_interval_ms", Source: aioConsumer},
		{Key: "auto.offset.reset", Name: "auto_offset_reset", Source: aioConsumer},
		{Key: "max.poll.records", Name: "max_poll_records", Source: aioConsumer + "; unset it is no bound"},
		{Key: "partition.assignment.strategy", Name: "partition_assignment_strategy", Source: aioConsumer},
		{Key: "connections.max.idle.ms", Name: "connections_max_idle_ms", Source: aioConsumer},
	},
	Modelled: []string{
		"`processing` and `per-record` are CPU-bound handlers: they block the event loop, and with it heartbeats and rebalances.",
		"A `stall` awaits something else than the consumer: heartbeats and rebalances go on without the application.",
		"Who does not fetch for max.poll.interval.ms leaves the group, and rejoins only when the application fetches again.",
		"The rebalance timeout is the session timeout unless it is set: members have 10 s to rejoin.",
		"A rebalance begins at the heartbeat's answer, with the commit and the listener; heartbeats go on until JoinGroup.",
		"A lost assignment is revoked, too: there is no onPartitionsLost.",
		"The commit before a rejoin, and the last one, are repeated until they succeed or fail for good.",
		"JoinGroup is waited for no longer than request.timeout.ms.",
		"stop() waits for a join that is under way; enforceRebalance() does not exist and does nothing.",
	},
	Remember: []string{
		"A handler that computes for longer than session.timeout.ms (10 s) costs the membership: its heartbeats run on the same loop.",
		"A member that was idle for max.poll.interval.ms is out of the group until it fetches again.",
		"The rebalance timeout is as short as the session: whoever is busy for 10 s when a rebalance begins is dismissed.",
	},
	NotModelled: []string{
		"handlers that await while they process; take a stall for them",
		"a request_timeout_ms other than 40 s does not count for setting a connection up",
		"rebalance listeners that block the loop; here they await",
		"stop() without a coordinator repeats its last commit for ever; here it does not try",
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
