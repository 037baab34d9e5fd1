package java

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
)

// KafkaPython2 returns the profile of kafka-python 2.0.2. That version is a port of an early Java consumer, with a
// heartbeat thread, and shares only the names of its options with version 3.
// Sources: kafka/consumer/group.py, kafka/coordinator/base.py and kafka/coordinator/consumer.py.
func KafkaPython2(options []core.Option) core.Profile {
	config := defaults28()
	config.RequestTimeout = 305 * time.Second
	config.Assignors = []string{"range", "roundrobin"}
	return core.NewProfile(core.Profile{
		Name:           "kafka-python-2.0",
		About:          "kafka-python 2.0.2: 10s session timeout, eager assignors only, no static membership",
		Config:         config,
		PollTimeout:    time.Second,
		AlwaysDynamic:  true,
		CallbackSilent: true,
		Options:        options,
		Inert:          []string{"on-lost"},
		Limits: []core.Limit{
			{Key: "request.timeout.ms", Below: "connections.max.idle.ms"},
			{Key: "session.timeout.ms", Below: "request.timeout.ms"},
		},
		Modelled: []string{
			"poll() blocks until a join completes, regardless of its timeout.",
			"JoinGroup times out after request.timeout.ms (305s), even if max.poll.interval.ms is longer.",
			"No heartbeats are sent during a join or a rebalance listener.",
			"A new member joins in one step, so a lost JoinGroup response leaves a stale member.",
			"Lost partitions are passed to on_partitions_revoked. close() calls no listener.",
		},
		Remember: []string{
			"The session timeout is 10s. A pause that version 3 survives causes two rebalances.",
			"Static membership and cooperative rebalancing need a newer version.",
			"Raise request_timeout_ms together with max_poll_interval_ms, or members time out while they wait for a rebalance.",
		},
		NotModelled: []string{
			"kafka-python-2.0: its own commit retries, metadata refreshes and error names (those of Java 2.0 are used)",
		},
	}, core.Machine{
		Start:         startJava,
		Versions:      core.Versions{Join: 2, Sync: 1, Heartbeat: 1, Leave: 1, Commit: 2, Fetch: 1},
		Planner:       eagerOnly(assignors.FindKafkaPython),
		ConstantRetry: true,
		ForgetsID:     true,
		BeatsIfStable: true,
		MatchesLate:   true,
		BlockingJoin:  true,
	})
}

// staysInJoin extends a poll() whose timeout has expired during a blocking join. It reports whether it did.
func (p *java) staysInJoin() bool {
	joining := p.rejoinNeeded && !p.needsPrepare || p.join.Stage != core.NoJoin
	if !p.Machine.BlockingJoin || !joining || !core.InsidePoll(p.poll.wait.Kind) {
		return false
	}
	p.poll.ends, p.poll.records = p.Now.Add(max(p.Plan.PollTimeout, heartbeatTick)), clock.Never
	p.continuePoll()
	return true
}

// listenerHoldsLock reports whether a rebalance listener blocks the heartbeat thread.
func (p *java) listenerHoldsLock() bool {
	return p.poll.wait.Kind == core.WaitListener && p.Profile.CallbackSilent
}
