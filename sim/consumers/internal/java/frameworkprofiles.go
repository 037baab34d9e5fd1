package java

import (
	"slices"
	"time"

	"simulate/sim/consumers/internal/core"
)

// Frameworks are the profiles of the frameworks that are built on the Java client.
var Frameworks = []core.Profile{springProfile(), streamsProfile(), streams39Profile(), connectProfile()}

func options(source string, keys ...string) []core.Option {
	all := make([]core.Option, len(keys))
	for i, key := range keys {
		all[i] = core.Option{Key: key, Name: key, Source: source}
	}
	return all
}

func springProfile() core.Profile {
	c := core.Defaults()
	c.AutoCommit, c.Concurrency = false, 1
	c.Spring = core.SpringConfig{
		AckMode: "batch", AckTime: 5 * time.Second, AckCount: 1, ShutdownTimeout: 30 * time.Second,
		BackOffMultiplier: 1, BackOffMax: 30 * time.Second, MaxRetries: 9,
	}
	return core.NewProfile(core.Profile{
		Name:         "spring",
		About:        "Spring for Apache Kafka 4.1: a listener container on the Java consumer 4.4",
		Framework:    core.Spring,
		Config:       c,
		PollTimeout:  5 * time.Second,
		PollAgain:    100 * time.Millisecond,
		CloseOptions: true,
		Overrides:    options("Spring: KafkaMessageListenerContainer", "enable.auto.commit"),
		Adds: slices.Concat(
			options("Spring: ConcurrentMessageListenerContainer", "concurrency"),
			options("Spring: ContainerProperties", "ack-mode", "ack-time", "ack-count", "idle-between-polls", "immediate-stop"),
			options("Spring Boot: spring.lifecycle.timeout-per-shutdown-phase", "shutdown-timeout"),
			options("Spring: DefaultErrorHandler, ExponentialBackOff", "back-off", "back-off-multiplier", "back-off-max", "max-retries"),
		),
		Modelled: []string{
			"The container commits synchronously after each batch, or as ack-mode says, unless enable.auto.commit is true.",
			"It polls again after any exception, except a fenced instance ID or a missing offset. The real container retries at once, the model after 100 ms.",
			"A stop wakes poll() and lets the listener finish its batch, or only its record with immediate-stop.",
			"idle-between-polls applies only while partitions are assigned, and ends 5 s before max.poll.interval.ms.",
		},
		Remember: []string{
			"The listener runs on the polling thread. Its time counts against max.poll.interval.ms, and a rebalance waits for it.",
			"The error handler sleeps on the polling thread. One back-off longer than max.poll.interval.ms removes the consumer from the group.",
			"If a batch outlasts the shutdown timeout (30 s), the JVM exits without LeaveGroup and the group waits for the session timeout.",
		},
		NotModelled: []string{"spring: batch listeners, transactions, retry topics, asynchronous acknowledgments and paused containers"},
	}, core.Machine{Start: startSpring, StartConsumer: startAsyncSpring, Versions: current, Fatal: stopsContainer})
}

const internalLeave = "internal.leave.group.on.close"

// overridden are the consumer settings that Streams and Connect do not take from the user.
var overridden = []string{"enable.auto.commit", "auto.commit.interval.ms", "partition.assignment.strategy"}

func streamsProfile() core.Profile {
	c := core.Defaults()
	c.Assignors = []string{"cooperative-sticky"} // marks it as cooperative; the assignor is its own
	c.AutoCommit, c.LeaveOnClose = false, false
	c.AutoOffsetReset, c.MaxPollRecords, c.Concurrency = "earliest", 1000, 1
	c.Streams = core.StreamsConfig{
		CommitInterval: 30 * time.Second, WarmupReplicas: 2, AcceptableLag: 10_000, ProbingInterval: 10 * time.Minute, PersistentState: true,
	}
	return core.NewProfile(core.Profile{
		Name:         "streams",
		About:        "Kafka Streams 4.4 with the classic group protocol",
		Framework:    core.Streams,
		Config:       c,
		PollTimeout:  100 * time.Millisecond,
		CloseOptions: true,
		Lacks:        append([]string{internalLeave}, overridden...),
		Overrides:    options("Kafka: StreamsConfig", "auto.offset.reset", "max.poll.records", internalLeave),
		Adds: slices.Concat(
			options("Kafka: StreamsConfig", "num.stream.threads", "commit.interval.ms",
				"num.standby.replicas", "max.warmup.replicas", "acceptable.recovery.lag", "probing.rebalance.interval.ms"),
			options("the application", "restore-time", "persistent-state", "leave-group-on-close"),
		),
		Modelled: []string{
			"A thread buffers records and polls again once half of max.poll.interval.ms has passed.",
			"The high-availability assignor places one task per partition. A stateful task moves only after a warm-up replica has caught up.",
			"A partition counts as unassigned while its active task is being restored.",
			"A thread that is closed during a rebalance finishes the rebalance first.",
		},
		Remember: []string{
			"A closed instance stays in the group until its session timeout (45 s) expires, unless it is closed with LEAVE_GROUP.",
			"Each stream thread is a group member.",
			"After a scale-up, a stateful application rebalances every 10 minutes and moves at most two tasks each time.",
		},
		NotModelled: []string{"streams: co-partitioned and repartition topics, exactly-once processing, rack-aware assignment and group.protocol=streams"},
	}, core.Machine{Start: startStreams, Versions: current, Protocol: "stream"})
}

func streams39Profile() core.Profile {
	p := streamsProfile()
	p.Name, p.About = "streams-3.9", "Kafka Streams 3.9: leaves on close only with "+internalLeave
	p.CloseOptions, p.Lacks = false, overridden
	p.Adds = slices.DeleteFunc(p.Adds, func(o core.Option) bool { return o.Key == "leave-group-on-close" })
	p.Remember[0] = "A closed instance stays in the group until its session timeout (45 s) expires, unless " + internalLeave + " is true."
	return p
}

func connectProfile() core.Profile {
	c := core.Defaults()
	c.SessionTimeout, c.RequestTimeout = 10*time.Second, 40*time.Second
	c.MaxPollInterval = time.Minute              // rebalance.timeout.ms, which is the worker's poll timeout too
	c.Assignors = []string{"cooperative-sticky"} // marks it as cooperative; the assignor is its own
	c.AutoCommit, c.ScheduledRebalanceDelay = false, 5*time.Minute
	return core.NewProfile(core.Profile{
		Name:          "connect",
		About:         "Kafka Connect 4.4: a distributed worker; each topic stands for a connector, each partition for a task",
		Framework:     core.KafkaConnect,
		Config:        c,
		PollTimeout:   time.Second,
		PollAgain:     time.Second,
		CloseOptions:  true,
		AlwaysDynamic: true,
		Lacks:         append([]string{internalLeave, "max.poll.interval.ms"}, overridden...),
		Overrides:     options("Kafka: DistributedConfig", "session.timeout.ms", "request.timeout.ms"),
		Adds:          options("Kafka: DistributedConfig", "rebalance.timeout.ms", "scheduled.rebalance.max.delay.ms"),
		Modelled: []string{
			"Rebalances are incremental and cooperative: one revokes tasks, and the next assigns them.",
			"An evicted worker keeps running its tasks. If they run twice when it rejoins, the leader revokes both copies.",
			"A fleet with tasks-of runs the consumers of a sink connector inside the workers.",
		},
		Remember: []string{
			"The tasks of a lost worker stay unassigned for scheduled.rebalance.max.delay.ms (5 minutes), even if the worker returns sooner.",
			"If the lost worker was the leader, the new leader reassigns its tasks at once.",
			"A worker that finds no coordinator for heartbeat.interval.ms (3 s) stops all its tasks.",
		},
		NotModelled: []string{"connect: connect.protocol=eager, reconfigured connectors, the config topic and task.shutdown.graceful.timeout.ms"},
	}, core.Machine{Start: startWorker, Versions: current, Protocol: "sessioned", SubscriptionOf: workerSubscription})
}
