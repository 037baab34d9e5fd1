package franz

import (
	"math"
	"time"

	"simulate/sim/assignors"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Profile is franz-go. Sources: kgo's config.go and NewClient of v1.22.3, recordings.
var Profile = core.NewProfile(core.Profile{
	Name:  "franz-go",
	About: "franz-go 1.22: cooperative-sticky, 60s rebalance timeout, no poll timeout",
	Config: core.Config{
		SessionTimeout: 45 * time.Second, HeartbeatInterval: 3 * time.Second, RebalanceTimeout: time.Minute,
		RequestTimeout: 10 * time.Second, RetryBackoff: 250 * time.Millisecond, RetryBackoffMax: 5 * time.Second,
		MetadataMaxAge: 5 * time.Minute, AutoCommit: true, AutoCommitInterval: 5 * time.Second,
		AutoOffsetReset: "earliest", Assignors: []string{"cooperative-sticky"}, IdleTimeout: 30 * time.Second, LeaveOnClose: true,
	},
	PollTimeout:              time.Second,
	ToleratesClassicSettings: true,
	AnyHeartbeat:             true,
	Call:                     "PollFetches()",
	Heartbeats:               "heartbeat goroutine",

	Options: []core.Option{
		{Key: "session.timeout.ms", Name: "SessionTimeout", Source: "kgo/config.go: defaultCfg"},
		{Key: "heartbeat.interval.ms", Name: "HeartbeatInterval", Source: "kgo/config.go: defaultCfg"},
		{Key: "rebalance.timeout.ms", Name: "RebalanceTimeout", Source: "kgo/config.go: defaultCfg"},
		{Key: "request.timeout.ms", Name: "RequestTimeoutOverhead", Source: "kgo/config.go: defaultCfg"},
		{Key: "retry.backoff.ms", Name: "retry.backoff.ms", Source: "kgo/config.go: defaultCfg, where RetryBackoffFn begins"},
		{Key: "retry.backoff.max.ms", Name: "retry.backoff.max.ms", Source: "kgo/config.go: defaultCfg, where RetryBackoffFn ends"},
		{Key: "metadata.max.age.ms", Name: "MetadataMaxAge", Source: "kgo/config.go: defaultCfg"},
		{Key: "connections.max.idle.ms", Name: "ConnIdleTimeout", Source: "kgo/config.go: defaultCfg"},
		{Key: "enable.auto.commit", Name: "enable.auto.commit", Source: "kgo/config.go: defaultCfg, the opposite of DisableAutoCommit"},
		{Key: "auto.commit.interval.ms", Name: "AutoCommitInterval", Source: "kgo/config.go: defaultCfg"},
		{Key: "auto.offset.reset", Name: "ConsumeResetOffset", Source: "kgo/config.go: defaultCfg, startOffset"},
		{Key: "partition.assignment.strategy", Name: "Balancers", Source: "kgo/config.go: defaultCfg"},
		{Key: "client.rack", Name: "Rack", Source: "kgo/config.go: defaultCfg"},
		{Key: "BlockRebalanceOnPoll", Name: "BlockRebalanceOnPoll", Source: "kgo/config.go: defaultCfg"},
	},
	Inert: []string{"poll-again"},
	Limits: []core.Limit{ // kgo/config.go: validate
		{Key: "heartbeat.interval.ms", AtMost: "session.timeout.ms"},
		{Key: "session.timeout.ms", Min: 100 * time.Millisecond, Max: math.MaxInt32 * time.Millisecond},
		{Key: "rebalance.timeout.ms", Min: 100 * time.Millisecond, Max: math.MaxInt32 * time.Millisecond},
		{Key: "auto.commit.interval.ms", Min: 100 * time.Millisecond, Max: math.MaxInt32 * time.Millisecond},
		{Key: "request.timeout.ms", Min: 100 * time.Millisecond, Max: 15 * time.Minute},
		{Key: "connections.max.idle.ms", Min: 100 * time.Millisecond, Max: 15 * time.Minute},
		{Key: "metadata.max.age.ms", Min: 5 * time.Second, Max: time.Hour}, // with the default MetadataMinAge
	},
	Modelled: []string{
		"A background goroutine joins, syncs and heartbeats. There is no poll timeout.",
		"JoinGroup and SyncGroup use a separate connection. Requests are retried with a backoff of 250ms to 5s.",
		"A cooperative member sends its first heartbeat 500ms after joining.",
		"Heartbeats continue during OnPartitionsRevoked. The default callback commits offsets.",
		"A failed heartbeat triggers OnPartitionsLost. The member rejoins with its old ID after a backoff.",
		"Commits wait for JoinGroup and SyncGroup, and JoinGroup waits for commits.",
		"A member joins only if one of its topics exists. The leader rejoins for new partitions, and any member for a new topic.",
		"With BlockRebalanceOnPoll, a rebalance waits until the polled records are processed. Heartbeats continue.",
		"With equal subscriptions, the sticky assignors take partitions from the members that own the most.",
		"A consumer that is stopped during a join completes it before leaving.",
	},
	Remember: []string{
		"There is no poll timeout. A hung application keeps its partitions, and rebalances do not wait for it.",
		"The rebalance timeout is 60s. The only default assignor is cooperative-sticky, so Java members that list " +
			"only range cannot share the group.",
		"No group error is fatal. A fenced or rejected member loses its partitions and retries every 5s indefinitely.",
	},
	NotModelled: []string{
		"franz-go: sticky assignment with unequal subscriptions or racks (Java's assignors are used)",
		"franz-go: cancelling Close, adding patterns later, and topics that disappear from a pattern",
		"franz-go: fetch size limits, and PollFetches waits shorter than 100ms",
	},
}, core.Machine{
	Start:          startFranz,
	StartConsumer:  startConsumer,
	Versions:       core.Versions{Join: 9, Sync: 5, Heartbeat: 4, Leave: 5, Commit: 10, Fetch: 10, Find: 6, Protocol: 3},
	SubscriptionOf: franzSubscription,
	Planner:        assignors.FindFranz,
	DialTimeout:    10 * time.Second,
})

// franzSubscription is what a balancer of kgo writes: all name the generation; the sticky ones also what the member
// holds, in their own data too. kgo: simpleMemberMetadata, stickyBalancer.JoinGroupMetadata.
func franzSubscription(p *core.Client, assignor string) (assignors.Subscription, int16) {
	s := assignors.Subscription{Topics: p.Subscription.Topics, Generation: p.Generation, Rack: p.Plan.Config.Rack}
	switch assignor {
	case "cooperative-sticky":
		s.Owned, s.UserData = p.Assigned, stickyUserData(p)
	case "sticky":
		s.UserData = stickyUserData(p)
	}
	return s, p.Machine.Versions.Protocol
}

// stickyUserData leaves out an unknown generation, unlike Java. kmsg: StickyMemberMetadata.AppendTo.
func stickyUserData(p *core.Client) []byte {
	data := assignors.EncodeStickyUserData(p.Assigned, p.Generation)
	if p.Generation == wire.NoGeneration {
		return data[:len(data)-4]
	}
	return data
}
