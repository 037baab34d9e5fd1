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
	About:          "kafka-python 3.0.12: an event loop on a thread of its own, eager by default",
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
	Modelled: []string{
		"max.poll.interval.ms is looked at only when a heartbeat is due, so that the member leaves up to one interval later.",
		"A join goes on while the application is outside poll(), but its result counts only if poll() waits for it: " +
			"otherwise the next poll() throws it away and sends JoinGroup again, with which a leader begins another rebalance.",
		"The subscription does not change from generation to generation, so that a follower that rejoins a stable group " +
			"gets the current generation at once.",
		"A rebalance is noticed when poll() has waited out its time or got records, not at the heartbeat's answer.",
		"Rebalance listeners and the leader's assignor run on the event loop: while they do, no heartbeat is sent.",
		"After the assignment is lost, cooperative-sticky still names the old partitions as owned.",
		"A member that cooperatively revoked partitions rejoins at its next poll().",
		"unsubscribe() calls no listener; enforceRebalance() does not exist and does nothing.",
	},
	Remember: []string{
		"Whoever handles records for longer than max.poll.interval.ms leaves up to one heartbeat interval after that.",
		"Between two calls of poll() a finished join is lost: short polls with work between them rejoin again and again.",
		"A rebalance listener blocks the heartbeats: one that takes longer than session.timeout.ms costs the membership.",
	},
	NotModelled: []string{
		"poll() raises KafkaConnectionError while no broker answers; the application is taken to poll again at once",
		"the constructor raises when no broker answers within bootstrap_timeout_ms",
		"a pattern matches the beginning of a name; here it matches whole names, as in Java",
		"a leader that does not subscribe to a member's topic first assigns without it, and rejoins when it knows the topic",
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
