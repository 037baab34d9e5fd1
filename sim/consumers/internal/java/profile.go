package java

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/consumers/internal/core"
)

// Profiles are the Java consumer in its versions, and frameworks on top of it. Sources: ConsumerConfig and the request
// schemas of each version; StreamsConfig, DistributedConfig; Spring's ContainerProperties.
var Profiles = []core.Profile{
	core.NewProfile(core.Profile{
		Name:         core.Newest,
		About:        "Java consumer 4.4",
		Config:       core.Defaults(),
		PollTimeout:  time.Second,
		CloseOptions: true,

		Remember: []string{
			"A member rejoins only inside poll(). A busy member blocks a rebalance for up to max.poll.interval.ms (5 minutes).",
			"A killed consumer keeps its partitions for session.timeout.ms (45s). A graceful shutdown releases them immediately.",
			"Only the leader detects added partitions. They are not consumed for up to metadata.max.age.ms (5 minutes).",
		},
	}, core.Machine{
		Start:    startJava,
		Versions: current,
	}),
	core.NewProfile(core.Profile{
		Name:        "java-3.9",
		About:       "Java consumer 3.7 to 3.9: like 4.4, without CloseOptions",
		Config:      core.Defaults(),
		PollTimeout: time.Second,

		Remember: []string{
			"The default assignors are eager, because the list starts with range.",
			"On close(), a dynamic member always leaves the group and a static member never does.",
			"Members learn of a rebalance from a heartbeat response, which adds up to heartbeat.interval.ms (3s) to each rebalance.",
		},
	}, core.Machine{
		Start:    startJava,
		Versions: current,
	}),
	core.NewProfile(core.Profile{
		Name:           "java-2.8",
		About:          "Java consumer 2.8: 10s session timeout, range assignor, constant retry backoff",
		Config:         defaults28(),
		PollTimeout:    time.Second,
		AssignorsTwice: true,

		Remember: []string{
			"The session timeout is 10s. A pause that newer consumers survive causes two rebalances.",
			"ILLEGAL_GENERATION also clears the member ID, so the consumer rejoins as a new member (KAFKA-13419).",
			"The subscription has no generation, so a follower can rejoin a stable group without a rebalance.",
		},
		NotModelled: []string{"java-2.8: synchronous commit retries before a rejoin"},
	}, core.Machine{
		Start:         startJava,
		Versions:      core.Versions{Join: 7, Sync: 5, Heartbeat: 4, Leave: 4, Commit: 8, Fetch: 7, Find: 3, Protocol: 1},
		ConstantRetry: true,
		ForgetsID:     true,
	}),
	core.NewProfile(core.Profile{
		Name: "java-2.0",
		About: "Java consumer 1.0 to 2.0.0: like 2.8, with a one-step join, no heartbeats during a rebalance, and pattern " +
			"matching only every metadata.max.age.ms",
		Config:         defaults28(),
		PollTimeout:    time.Second,
		AssignorsTwice: true,
		AlwaysDynamic:  true,

		Remember: []string{
			"Members send no heartbeats while they wait for the assignment. An assignment that outlasts the session timeout evicts them all.",
			"A lost JoinGroup response leaves a stale member that blocks the rebalance (fixed by KIP-394).",
			"Each pattern subscriber discovers a new topic separately and triggers its own rebalance.",
		},
		NotModelled: []string{"java-2.0: synchronous commit retries before a rejoin"},
	}, core.Machine{
		Start:         startJava,
		Versions:      core.Versions{Join: 3, Sync: 2, Heartbeat: 2, Leave: 2, Commit: 5, Fetch: 4, Find: 2},
		ConstantRetry: true,
		ForgetsID:     true,
		BeatsIfStable: true,
		MatchesLate:   true,
	}),
	core.NewProfile(core.Profile{
		Name:         "spring",
		About:        "Spring Kafka on the newest Java consumer: polls for 5 s, goes on after exceptions that may pass",
		Config:       core.Defaults(),
		PollTimeout:  5 * time.Second,
		PollAgain:    time.Second,
		CloseOptions: true,

		Remember: []string{
			"The listener runs in the thread that polls: its time counts against max.poll.interval.ms, and a rebalance waits for it.",
			"It goes on after exceptions that may pass, where a plain consumer's application often ends.",
			"It polls for 5 s: without records a stopped container notices only then.",
		},
		NotModelled: []string{
			"spring: retries of its error handler, which seek and so last within processing; shutdownTimeout",
		},
	}, core.Machine{
		Start:    startJava,
		Versions: current,
	}),
	core.NewProfile(core.Profile{
		Name:         "streams",
		About:        "a thread of Kafka Streams: never leaves its group by itself, polls for 100 ms",
		Config:       streamsDefaults(),
		PollTimeout:  100 * time.Millisecond,
		CloseOptions: true,

		Remember: []string{
			"It never leaves its group by itself: after a bounce the group waits for the old member until its session ends (45 s).",
			"Each thread is a member: an instance with ten threads joins ten times.",
			"It is cooperative: while the group waits, the other threads go on, and only the partitions of the old member are idle.",
		},
		NotModelled: []string{
			"streams: its own assignor (cooperative-sticky stands in), standby and warm-up tasks, probing rebalances",
		},
	}, core.Machine{
		Start:    startJava,
		Versions: current,
	}),
	core.NewProfile(core.Profile{
		Name:          "connect",
		About:         "a distributed Connect worker: session 10 s, rebalance timeout 60 s",
		Config:        connectDefaults(),
		PollTimeout:   time.Second,
		PollAgain:     time.Second,
		CloseOptions:  true,
		AlwaysDynamic: true,

		Remember: []string{
			"Its session is 10 s: a worker that pauses longer loses its connectors and tasks.",
			"A rebalance waits 60 s for a worker (rebalance.timeout.ms), not five minutes.",
			"A worker has no static membership: each restart is a leave and a join.",
		},
		NotModelled: []string{
			"connect: its own protocol (cooperative-sticky stands in for sessioned), scheduled.rebalance.max.delay.ms, " +
				"rebalances because of changed connectors",
		},
	}, core.Machine{
		Start:    startJava,
		Versions: current,
	}),
}

var current = core.Versions{Join: 9, Sync: 5, Heartbeat: 4, Leave: 5, Commit: 9, Fetch: 9, Find: 6, Protocol: assignors.SubscriptionVersion}

func defaults28() core.Config {
	c := core.Defaults()
	c.SessionTimeout = 10 * time.Second
	c.Assignors = []string{"range"}
	return c
}

func streamsDefaults() core.Config {
	c := core.Defaults()
	c.Assignors = []string{"cooperative-sticky"}
	c.AutoCommitInterval = 30 * time.Second // commit.interval.ms
	c.LeaveOnClose = false
	return c
}

func connectDefaults() core.Config {
	c := core.Defaults()
	c.SessionTimeout = 10 * time.Second
	c.MaxPollInterval = time.Minute // rebalance.timeout.ms
	c.RequestTimeout = 40 * time.Second
	c.Assignors = []string{"cooperative-sticky"}
	c.AutoCommit = false
	return c
}
