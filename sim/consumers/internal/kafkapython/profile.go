package kafkapython

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
)

// Profile is kafka-python 3.0.12. Its numbers stand in the library and were seen on the wire.
var Profile = core.NewProfile(core.Profile{
	Name:           "kafka-python",
	About:          "kafka-python 3.0.12: background event loop, eager by default",
	Config:         kafkaPythonDefaults(),
	PollTimeout:    100 * time.Millisecond,
	OneProtocol:    true,
	Heartbeats:     "event loop",
	CallbackSilent: true,

	Options: []core.Option{
		{Key: "session.timeout.ms", Name: "session_timeout_ms", Source: pythonConsumer},
		{Key: "heartbeat.interval.ms", Name: "heartbeat_interval_ms", Source: pythonConsumer},
		{Key: "max.poll.interval.ms", Name: "max_poll_interval_ms", Source: pythonConsumer},
		{Key: "request.timeout.ms", Name: "request_timeout_ms", Source: pythonConsumer},
		{Key: "retry.backoff.ms", Name: "retry_backoff_ms", Source: pythonConsumer},
		{Key: "reconnect.backoff.ms", Name: "reconnect_backoff_ms", Source: pythonConsumer},
		{Key: "reconnect.backoff.max.ms", Name: "reconnect_backoff_max_ms", Source: pythonConsumer},
		{Key: "metadata.max.age.ms", Name: "metadata_max_age_ms", Source: pythonConsumer},
		{Key: "enable.auto.commit", Name: "enable_auto_commit", Source: pythonConsumer},
		{Key: "auto.commit.interval.ms", Name: "auto_commit_interval_ms", Source: pythonConsumer},
		{Key: "partition.assignment.strategy", Name: "partition_assignment_strategy", Source: pythonConsumer},
		{Key: "auto.offset.reset", Name: "auto_offset_reset", Source: pythonConsumer},
		{Key: "max.poll.records", Name: "max_poll_records", Source: pythonConsumer},
		{Key: "connections.max.idle.ms", Name: "connections_max_idle_ms", Source: pythonConsumer},
	},
	Limits: []core.Limit{{Key: "request.timeout.ms", Below: "connections.max.idle.ms"}},
	Modelled: []string{
		"max.poll.interval.ms is checked only when a heartbeat is due.",
		"A join that completes outside poll() is discarded, and the next poll() joins again. For the leader, this starts another rebalance.",
		"The subscription has no generation, so a follower can rejoin a stable group without a rebalance.",
		"The consumer acts on a rebalance only after poll() times out or gets records.",
		"Rebalance listeners and the assignor run on the event loop and block heartbeats.",
		"After losing its assignment, a cooperative-sticky member still claims the old partitions.",
		"A member that cooperatively revoked partitions rejoins at its next poll().",
		"unsubscribe() calls no listener. The enforce-rebalance event has no effect.",
	},
	Remember: []string{
		"A consumer that exceeds max.poll.interval.ms leaves up to one heartbeat interval later.",
		"A join that completes between two polls is discarded. Short polls with work between them cause repeated rejoins.",
		"A rebalance listener blocks heartbeats. The member is evicted if it runs longer than session.timeout.ms.",
	},
	NotModelled: []string{
		"kafka-python: KafkaConnectionError from poll() (the application is assumed to poll again immediately)",
		"kafka-python: constructor failure after bootstrap_timeout_ms",
		"kafka-python: prefix matching of patterns (whole names are matched, as in Java)",
		"kafka-python: the extra rebalance when the leader does not yet know another member's topic",
	},
}, core.Machine{
	Start:            startKafkaPython,
	Versions:         core.Versions{Join: 7, Sync: 5, Heartbeat: 4, Leave: 5, Commit: 8, Fetch: 8, Find: 6},
	SubscriptionOf:   python.Subscription,
	Planner:          assignors.FindKafkaPython,
	ConstantRetry:    true,
	ReconnectsAtOnce: true,
})

const pythonConsumer = "kafka/consumer/group.py KafkaConsumer.DEFAULT_CONFIG"

func kafkaPythonDefaults() core.Config {
	c := core.Defaults()
	c.ReconnectMax = 30 * time.Second
	c.Assignors = []string{"range", "roundrobin"}
	return c
}
