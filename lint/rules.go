package lint

import "slices"

// Rule is one thing that lint looks for.
type Rule struct {
	ID       string // is never renamed: files name it in comments
	Severity Severity
	Summary  string   // one line: what is wrong
	Why      string   // what follows from it
	Instead  string   // what to do, in general
	Sources  []string // who says so: addresses, KIPs, Kafka's classes
	check    func(*view)
}

// unusedSuppression is the rule about the comments that take findings back.
const unusedSuppression = "unused-suppression"

const (
	consumerKey = "https://kafka.apache.org/documentation/#consumerconfigs_"
	brokerKey   = "https://kafka.apache.org/documentation/#brokerconfigs_"
	kip735      = "https://cwiki.apache.org/confluence/display/KAFKA/KIP-735%3A+Increase+default+consumer+session+timeout"
	kip345      = "KIP-345: Introduce static membership protocol to reduce consumer rebalances"
	kip429      = "KIP-429: Kafka Consumer Incremental Rebalance Protocol"
	kip1092     = "KIP-1092: Extend Consumer#close with an option to leave the group or not"
)

// Rules returns all rules, in the order of the table.
func Rules() []Rule { return slices.Clone(rules) }

// IDs returns the ids of all rules.
func IDs() []string {
	var ids []string
	for _, r := range rules {
		ids = append(ids, r.ID)
	}
	return ids
}

// Find returns the rule of an id.
func Find(id string) (*Rule, bool) {
	i := slices.IndexFunc(rules, func(r Rule) bool { return r.ID == id })
	if i < 0 {
		return nil, false
	}
	return &rules[i], true
}

// rules is the table of all rules, family by family.
var rules = slices.Concat(sessionRules, pollRules, staticRules, assignorRules, groupRules, consumerRules, clusterRules, runRules, commentRules)

var commentRules = []Rule{
	{
		ID: unusedSuppression, Severity: Warning,
		Summary: "a lint:ignore comment suppresses no finding",
		Why:     "An unused suppression can hide a future finding. The comment lacks a valid rule or a reason, or it is on the wrong line.",
		Instead: "Delete it, or write `# lint:ignore RULE reason` on or above the line of the finding.",
		Sources: []string{"docs/reference/lint.md"},
	},
}

var sessionRules = []Rule{
	{
		ID: "session-outside-broker-bounds", Severity: Error,
		Summary: "session.timeout.ms is outside the range that the broker accepts",
		Why:     "The coordinator rejects JoinGroup with INVALID_SESSION_TIMEOUT, and poll() throws. The consumer never joins.",
		Instead: "Choose a value between group.min.session.timeout.ms and group.max.session.timeout.ms, or change those limits.",
		Sources: []string{brokerKey + "group.min.session.timeout.ms", brokerKey + "group.max.session.timeout.ms", "GroupMetadataManager.classicGroupJoin"},
		check:   sessionOutsideBounds,
	},
	{
		ID: "heartbeat-near-session", Severity: Warning,
		Summary: "heartbeat.interval.ms is more than a third of session.timeout.ms",
		Why:     "With fewer than three heartbeats per session timeout, one or two late heartbeats evict the member. That causes two rebalances.",
		Instead: "Keep heartbeat.interval.ms at a third of session.timeout.ms or less.",
		Sources: []string{consumerKey + "heartbeat.interval.ms"},
		check:   heartbeatNearSession,
	},
	{
		ID: "session-below-request-timeout", Severity: Warning,
		Summary: "the session expires before the client detects a dead connection",
		Why: "After a node loss or a firewall drop, the client replaces its connection only when a heartbeat has waited " +
			"for request.timeout.ms. The session expires first if it is shorter than the heartbeat interval, request " +
			"timeout and reconnect backoff combined.",
		Instead: "Raise session.timeout.ms (its default became 45 s for this reason), or lower request.timeout.ms.",
		Sources: []string{kip735, consumerKey + "request.timeout.ms"},
		check:   sessionBelowRequestTimeout,
	},
	{
		ID: "session-shorter-than-outage", Severity: Warning,
		Summary: "a pause or network drop outlasts the session timeout",
		Why: "The coordinator evicts a consumer that is paused or unreachable for longer than its session timeout. The " +
			"consumer then rejoins, so a transient fault causes two rebalances.",
		Instead: "Set session.timeout.ms above your longest pause plus one heartbeat interval.",
		Sources: []string{kip735, "https://github.com/dpkp/kafka-python/issues/1418"},
		check:   sessionShorterThanOutage,
	},
	{
		ID: "heartbeat-above-stuck-after", Severity: Warning,
		Summary: "heartbeat.interval.ms is at least as long as stuck-after",
		Why:     "Members learn of a rebalance from a heartbeat response. A long interval slows every rebalance and saves little broker load.",
		Instead: "Keep heartbeat.interval.ms at 3 s, even with a long session timeout.",
		Sources: []string{kip735, "https://github.com/RedHatInsights/ros-ocp-backend/pull/187"},
		check:   heartbeatAboveStuckAfter,
	},
	{
		ID: "unequal-sessions", Severity: Note,
		Summary: "members of one group have different session timeouts",
		Why:     "The coordinator applies each member's own timeout. Failure detection time then depends on which member crashes.",
		Instead: "Use the same session.timeout.ms for all members of a group.",
		Sources: []string{consumerKey + "session.timeout.ms"},
		check:   unequalSessions,
	},
}

var pollRules = []Rule{
	{
		ID: "poll-interval-below-processing", Severity: Warning,
		Summary: "processing takes longer than max.poll.interval.ms",
		Why: "A consumer that does not poll within max.poll.interval.ms leaves its group. Its partitions move, its " +
			"commit fails and the batch is processed twice. A static member stays until its session expires.",
		Instead: "Lower max.poll.records, or raise max.poll.interval.ms above the slowest batch.",
		Sources: []string{consumerKey + "max.poll.interval.ms", "https://github.com/spring-projects/spring-kafka/issues/2337"},
		check:   pollIntervalBelowProcessing,
	},
	{
		ID: "full-batch-above-poll-interval", Severity: Warning,
		Summary: "a full batch takes longer than max.poll.interval.ms",
		Why: "Batches are small while consumers keep up, so the problem appears only with a backlog. Then poll() " +
			"returns max.poll.records, the consumer leaves mid-batch and its commit fails. The group rereads the same " +
			"records while the backlog grows, and does not recover.",
		Instead: "Lower max.poll.records until a full batch fits into max.poll.interval.ms.",
		Sources: []string{consumerKey + "max.poll.records", consumerKey + "max.poll.interval.ms"},
		check:   fullBatchAbovePollInterval,
	},
	{
		ID: "liveness-probe-too-strict", Severity: Warning,
		Summary: "a probe fails during the boot, a batch, a callback or a pause",
		Why: "The kubelet restarts a consumer that its group would have kept. A batch that is cut short is not committed, " +
			"so with a backlog the next process fails in the same way.",
		Instead: "Raise failureThreshold or periodSeconds, or shorten the batch or the pause. For a slow boot, add a startup probe.",
		Sources: []string{"https://kubernetes.io/docs/concepts/configuration/liveness-readiness-startup-probes/"},
		check:   livenessProbeTooStrict,
	},
	{
		ID: "poll-interval-unlimited", Severity: Warning,
		Summary: "max.poll.interval.ms is effectively unlimited",
		Why: "max.poll.interval.ms is also the rebalance timeout. A hung consumer that still heartbeats is never " +
			"removed, so it blocks the next rebalance indefinitely.",
		Instead: "Choose a finite value above the slowest healthy batch. Kafka Streams dropped its own unlimited default.",
		Sources: []string{consumerKey + "max.poll.interval.ms", "https://github.com/apache/kafka/pull/6509", "https://github.com/reactor/reactor-kafka/issues/96"},
		check:   pollIntervalUnlimited,
	},
	{
		ID: "poll-interval-above-stuck-after", Severity: Note,
		Summary: "max.poll.interval.ms is set higher than stuck-after",
		Why:     "One member that stops polling blocks a rebalance for up to max.poll.interval.ms.",
		Instead: "Set both to the longest wait that you accept, and keep batches shorter than that.",
		Sources: []string{consumerKey + "max.poll.interval.ms", "https://github.com/confluentinc/kafka-rest/issues/611"},
		check:   pollIntervalAboveStuckAfter,
	},
	{
		ID: "poll-interval-below-rejoin", Severity: Warning,
		Summary: "the rebalance timeout is shorter than a member needs to rejoin",
		Why: "To rejoin, a member must send its next heartbeat, finish its batch and revoke its partitions. If the " +
			"coordinator stops waiting earlier, the late member triggers another rebalance.",
		Instead: "Keep max.poll.interval.ms, or the client's own rebalance timeout, above the sum of heartbeat interval, " +
			"batch time and callback time.",
		Sources: []string{consumerKey + "max.poll.interval.ms", "https://github.com/kafka4beam/brod/pull/465"},
		check:   pollIntervalBelowRejoin,
	},
	{
		ID: "callback-longer-than-poll-interval", Severity: Warning,
		Summary: "a rebalance callback takes longer than max.poll.interval.ms or the rebalance timeout",
		Why: "The member cannot send JoinGroup until onPartitionsRevoked returns. The group waits until the timeout and " +
			"continues without it. The member then has to join again.",
		Instead: "Add a timeout to the work in the callback, or move it to another thread.",
		Sources: []string{consumerKey + "max.poll.interval.ms", "https://github.com/confluentinc/parallel-consumer/issues/646", "https://github.com/confluentinc/parallel-consumer/issues/541"},
		check:   callbackLongerThanPollInterval,
	},
	{
		ID: "processing-longer-than-session", Severity: Note,
		Summary: "a batch takes longer than the session timeout",
		Why: "Heartbeats normally continue during processing. If poll() returns before the JoinGroup response arrives, " +
			"they resume only one interval after the next poll(). A long batch then lets the session expire. " +
			"In a cooperative group, a batch longer than request.timeout.ms can also keep restarting the rebalance.",
		Instead: "Raise session.timeout.ms above the batch time, or use smaller batches.",
		Sources: []string{consumerKey + "session.timeout.ms", "AbstractCoordinator.joinGroupIfNeeded, HeartbeatThread.disable"},
		check:   processingLongerThanSession,
	},
	{
		ID: "handler-longer-than-session", Severity: Warning,
		Summary: "a handler or callback blocks heartbeats for longer than the session timeout",
		Why: "kafkajs sends heartbeats only between messages. aiokafka sends them from the event loop, which a " +
			"CPU-bound handler blocks. kafka-python sends none during a rebalance callback. A call that outlasts " +
			"the session timeout evicts the member, and the same message can then evict the next owner.",
		Instead: "Do less work per call, call heartbeat() in the handler (kafkajs), move the work to another thread or " +
			"process (aiokafka), or raise the session timeout.",
		Sources: []string{"https://kafka.js.org/docs/consuming#a-name-each-batch-a-eachbatch", "kafkajs: src/consumer/runner.js; aiokafka: aiokafka/consumer/group_coordinator.py"},
		check:   handlerLongerThanSession,
	},
	{
		ID: "join-deadline-below-rebalance-timeout", Severity: Warning,
		Summary: "a client's JoinGroup times out before the group's rebalance timeout",
		Why: "A group's rebalance timeout is the maximum over its members. The Java client waits only for its own " +
			"timeout plus 5 s. In a longer rebalance it disconnects and joins again.",
		Instead: "Use the same max.poll.interval.ms for all members of a group.",
		Sources: []string{consumerKey + "max.poll.interval.ms", "AbstractCoordinator.sendJoinGroupRequest, ClassicGroup.rebalanceTimeoutMs", "https://github.com/segmentio/kafka-go/pull/510"},
		check:   joinDeadline,
	},
}

var staticRules = []Rule{
	{
		ID: "static-session-below-restart", Severity: Warning,
		Summary: "a static member's restart outlasts its session timeout",
		Why: "A static member that returns within its session timeout keeps its partitions without a rebalance. A " +
			"slower restart causes two rebalances, as it does for a dynamic member.",
		Instead: "Set session.timeout.ms above the slowest restart, measured from the last heartbeat to the JoinGroup. " +
			"That prolongs the outage after a crash. With the consumer protocol, restart sooner or remove group.instance.id instead.",
		Sources: []string{consumerKey + "group.instance.id", kip345, "https://www.engineering-notes.com/posts/kafka-rebalance-static-membership.html"},
		check:   staticSessionBelowRestart,
	},
	{
		ID: "static-member-leaves", Severity: Warning,
		Summary: "static members are restarted with LEAVE_GROUP",
		Why:     "Leaving the group triggers the rebalances that static membership is meant to avoid.",
		Instead: "Use DEFAULT for restarts, and LEAVE_GROUP only to remove a member permanently.",
		Sources: []string{consumerKey + "group.instance.id", kip1092},
		check:   staticMemberLeaves,
	},
	{
		ID: "static-member-gone", Severity: Warning,
		Summary: "static members are stopped permanently but stay in the group",
		Why:     "A static member sends no LeaveGroup on close(). Its partitions are not consumed until its session expires.",
		Instead: "Close with LEAVE_GROUP, or remove the members through the admin API.",
		Sources: []string{consumerKey + "group.instance.id", kip345, "https://github.com/twmb/franz-go/issues/734"},
		check:   staticMemberGone,
	},
	{
		ID: "static-id-changes", Severity: Warning,
		Summary: "a static member restarts with a different group.instance.id",
		Why: "The coordinator sees an additional member. The old one keeps its partitions until its session expires, " +
			"which is worse than dynamic membership.",
		Instead: "Keep the instance ID across restarts.",
		Sources: []string{consumerKey + "group.instance.id", "https://github.com/PostHog/posthog/pull/65809"},
		check:   staticIDChanges,
	},
	{
		ID: "static-id-random", Severity: Warning,
		Summary: "a group.instance.id looks randomly generated",
		Why:     "UUIDs and the pod names of a Deployment change with each rollout. The old IDs then keep their partitions until their sessions expire.",
		Instead: "Use stable names, such as StatefulSet pod names, or use dynamic membership.",
		Sources: []string{consumerKey + "group.instance.id", "https://github.com/elixir-broadway/broadway_kafka/issues/109", "https://github.com/confluentinc/parallel-consumer/issues/646"},
		check:   staticIDRandom,
	},
	{
		ID: "instance-id-taken", Severity: Error,
		Summary: "two processes share a group.instance.id",
		Why: "The second process replaces the first, which fails with FencedInstanceIdException. If they restart " +
			"automatically, they keep fencing each other.",
		Instead: "Give each process a unique instance ID.",
		Sources: []string{consumerKey + "group.instance.id", "https://github.com/kafka4beam/brod/pull/674", "https://github.com/apache/kafka/pull/6899"},
		check:   instanceIDTaken,
	},
	{
		ID: "restart-without-static-ids", Severity: Note,
		Summary: "a rolling restart causes up to two rebalances per dynamic member",
		Why:     "Each member leaves and rejoins. Static members that return within their session timeout cause no rebalance.",
		Instead: "Use static membership if each process has a stable name.",
		Sources: []string{consumerKey + "group.instance.id", kip345, "https://www.engineering-notes.com/posts/kafka-rebalance-static-membership.html"},
		check:   restartWithoutStaticIDs,
	},
	{
		ID: "restart-leaves-ghost", Severity: Warning,
		Summary: "a restart leaves a stale member that blocks the rebalance",
		Why: "A killed consumer, or a Kafka Streams instance, exits without LeaveGroup. So does a pod whose batch and revoke " +
			"callback outlast its grace period. If it is dynamic, it returns with a new member ID. The rebalance then waits " +
			"until the old member's session expires.",
		Instead: "Leave the group on shutdown, within the grace period, or use static membership.",
		Sources: []string{consumerKey + "session.timeout.ms", "https://thriving.dev/blog/reduce-rebalance-downtime-for-stateless-kafka-streams-apps"},
		check:   restartLeavesGhost,
	},
	{
		ID: "restart-gap-too-short", Severity: Warning,
		Summary: "a rolling restart continues before the previous member has rejoined",
		Why: "The gap runs from one member's start to the next member's stop. If startup and joining take longer, two " +
			"members are down at the same time.",
		Instead: "Set the gap to at least the boot time. Add one heartbeat interval for dynamic members.",
		Sources: []string{"https://www.systemoverflow.com/learn/message-queues/consumer-groups/failure-modes-rebalance-storms-hot-partitions-and-recovery-strategies"},
		check:   restartGap,
	},
}

var assignorRules = []Rule{
	{
		ID: "framework-shares-group", Severity: Error,
		Summary: "Kafka Streams or Connect shares a group with other clients",
		Why: "Both use their own protocols, so the second client to join gets INCONSISTENT_GROUP_PROTOCOL. A run does " +
			"not show this, because it simulates both with cooperative-sticky.",
		Instead: "Give each application its own group.",
		Sources: []string{consumerKey + "group.id", "GroupMetadataManager.classicGroupJoin, ClassicGroup.supportsProtocols"},
		check:   frameworkSharesGroup,
	},
	{
		ID: "no-common-assignor", Severity: Error,
		Summary: "members of one group have no assignor in common",
		Why:     "A group needs an assignor that all members list. The coordinator rejects a member without one with INCONSISTENT_GROUP_PROTOCOL.",
		Instead: "Add a common assignor to partition.assignment.strategy.",
		Sources: []string{consumerKey + "partition.assignment.strategy", "https://github.com/confluentinc/confluent-kafka-go/issues/605"},
		check:   noCommonAssignor,
	},
	{
		ID: "one-step-assignor-change", Severity: Error,
		Summary: "a rolling restart switches to an assignor that other members do not list",
		Why:     "Every restarted member gets INCONSISTENT_GROUP_PROTOCOL until the last old member is gone. Capacity falls to zero during the rollout.",
		Instead: "Do two rolling restarts: first list both assignors, then remove the old one. Alternatively, stop all members first.",
		Sources: []string{consumerKey + "partition.assignment.strategy", kip429, "https://github.com/confluentinc/librdkafka/issues/3589"},
		check:   oneStepAssignorChange,
	},
	{
		ID: "mixed-rebalance-protocols", Severity: Note,
		Summary: "a group mixes eager and cooperative members",
		Why:     "A member is cooperative only if all of its assignors are. A member that also lists range revokes all partitions in each rebalance.",
		Instead: "Finish the migration by listing only cooperative-sticky.",
		Sources: []string{consumerKey + "partition.assignment.strategy", kip429},
		check:   mixedRebalanceProtocols,
	},
	{
		ID: "assignor-listed-twice", Severity: Error,
		Summary: "an assignor is listed twice, which blocks the group",
		Why: "The coordinator counts a duplicate name twice and then does not recognize it as common to all members. " +
			"Without another common assignor, the join phase fails and the group stays in PreparingRebalance with no " +
			"timer. Newer Java clients reject such a list. Older ones and other libraries send it.",
		Instead: "List each assignor once.",
		Sources: []string{consumerKey + "partition.assignment.strategy", "ClassicGroup.selectProtocol (recorded with 4.4.0)"},
		check:   assignorListedTwice,
	},
	{
		ID: "range-leaves-members-idle", Severity: Warning,
		Summary: "the range assignor leaves members idle",
		Why: "range assigns each topic separately, starting from the first member. Members beyond the largest topic's " +
			"partition count get nothing, however many topics there are.",
		Instead: "Use an assignor that balances across topics: roundrobin, sticky or cooperative-sticky.",
		Sources: []string{consumerKey + "partition.assignment.strategy", "RangeAssignor"},
		check:   rangeLeavesIdle,
	},
	{
		ID: "empty-subscription-in-sticky-group", Severity: Warning,
		Summary: "a pattern matches no topic yet in a group with a sticky assignor",
		Why: "If a member with no topics comes first, AbstractStickyAssignor treats all subscriptions as equal. It then " +
			"gives that member partitions that it does not subscribe to.",
		Instead: "Create the topics before the consumers start, or use a separate group.",
		Sources: []string{consumerKey + "partition.assignment.strategy", "AbstractStickyAssignor.allSubscriptionsEqual (recorded with 4.4.0)"},
		check:   emptySubscription,
	},
	{
		ID: "topic-recreated-smaller", Severity: Warning,
		Summary: "a topic is recreated with fewer partitions under a sticky assignor",
		Why: "AbstractStickyAssignor checks that a claimed topic exists, but not the partition. A claim to a removed " +
			"partition can make the leader throw, or give one partition to two members.",
		Instead: "Keep the number of partitions, or stop all members first.",
		Sources: []string{consumerKey + "partition.assignment.strategy", "AbstractStickyAssignor.constrainedAssign (recorded with 4.4.0)"},
		check:   topicRecreatedSmaller,
	},
}

var groupRules = []Rule{
	{
		ID: "more-members-than-partitions", Severity: Warning,
		Summary: "a group has more members than partitions",
		Why:     "The extra members are idle, but they still trigger a rebalance when they join or leave.",
		Instead: "Run fewer members, or add partitions.",
		Sources: []string{consumerKey + "group.id", "https://github.com/segmentio/kafka-go/issues/200", "https://github.com/sentry-kubernetes/charts/pull/2258"},
		check:   moreMembersThanPartitions,
	},
	{
		ID: "group-max-size", Severity: Error,
		Summary: "a group has more members than group.max.size",
		Why:     "The last members to join get GROUP_MAX_SIZE_REACHED, and their poll() throws.",
		Instead: "Raise group.max.size, or run fewer members.",
		Sources: []string{brokerKey + "group.max.size", "https://github.com/apache/kafka/pull/8437"},
		check:   groupMaxSize,
	},
	{
		ID: "one-group-for-different-topics", Severity: Warning,
		Summary: "members of one group subscribe to different topics",
		Why:     "A deployment, crash or slow batch in one application rebalances all applications in the group.",
		Instead: "Give each application its own group.",
		Sources: []string{consumerKey + "group.id", "https://github.com/Azure/azure-event-hubs-for-kafka/issues/72", "https://github.com/confluentinc/librdkafka/issues/4457"},
		check:   oneGroupDifferentTopics,
	},
	{
		ID: "partitions-unwatched", Severity: Warning,
		Summary: "partitions are added, but the client does not look for them",
		Why:     "A kafka-go reader starts no rebalance for new partitions. They have no committed offset, so the lag omits them.",
		Instead: "Set WatchPartitionChanges.",
		Sources: []string{"https://pkg.go.dev/github.com/segmentio/kafka-go#ReaderConfig"},
		check:   partitionsUnwatched,
	},
	{
		ID: "new-partitions-start-at-end", Severity: Note,
		Summary: "partitions are added while auto.offset.reset is latest",
		Why:     "A new partition has no committed offset. Its first consumer skips the records that arrived before the assignment.",
		Instead: "Set auto.offset.reset=earliest.",
		Sources: []string{consumerKey + "auto.offset.reset"},
		check:   newPartitionsStartAtEnd,
	},
	{
		ID: "load-above-capacity", Severity: Note,
		Summary: "records arrive faster than the consumers can process them",
		Why:     "The lag grows without bound and every batch is full. No timeout changes that.",
		Instead: "Process records faster, or add consumers and partitions.",
		Sources: []string{consumerKey + "max.poll.records"},
		check:   loadAboveCapacity,
	},
	{
		ID: "autoscaler-flaps", Severity: Note,
		Summary: "an autoscaler can keep adding and removing pods",
		Why: "Each change of size starts a rebalance. A short stabilization window follows every dip in demand. An autoscaler " +
			"that follows the lag also scales on a steady load if its minimum cannot carry that load, or if uncommitted " +
			"records or one rebalance exceed its threshold.",
		Instead: "Keep the default window of 5 minutes, and set the minimum to what the steady load needs. Set the lag " +
			"threshold above the records between two commits. Use a scale-up window to ignore the lag of a rebalance.",
		Sources: []string{"https://kubernetes.io/docs/concepts/workloads/autoscaling/horizontal-pod-autoscale/#flapping"},
		check:   autoscalerFlaps,
	},
	{
		ID: "initial-delay-zero", Severity: Warning,
		Summary: "group.initial.rebalance.delay.ms is 0 and several members start",
		Why: "The delay lets members join an empty group before the first assignment. Without it, the first member gets " +
			"all partitions and later members trigger more rebalances.",
		Instead: "Keep the default of 3 s. Use 0 only for tests with one consumer.",
		Sources: []string{brokerKey + "group.initial.rebalance.delay.ms"},
		check:   initialDelayZero,
	},
	{
		ID: "starts-outlast-initial-delay", Severity: Note,
		Summary: "members start further apart than the initial rebalance delay",
		Why:     "A member that joins during the delay extends it. A member that joins later triggers another rebalance.",
		Instead: "Start them closer together, or raise group.initial.rebalance.delay.ms.",
		Sources: []string{brokerKey + "group.initial.rebalance.delay.ms"},
		check:   startsOutlastInitialDelay,
	},
	{
		ID: "same-instant-start", Severity: Note,
		Summary: "many members start simultaneously",
		Why: "Their heartbeats stay synchronized, which is unrealistic. A shift of 1 ms can then change a rebalance's " +
			"duration by a whole heartbeat interval.",
		Instead: "Set start.every or use a distribution for boot, and compare several seeds.",
		Sources: []string{consumerKey + "heartbeat.interval.ms", "AbstractCoordinator.HeartbeatThread"},
		check:   sameInstantStart,
	},
}

var clusterRules = []Rule{
	{
		ID: "illegal-topic-name", Severity: Error,
		Summary: "a member subscribes to an invalid topic name",
		Why: "The leader requests metadata for the topics of all members and gets INVALID_TOPIC_EXCEPTION. It cannot " +
			"assign partitions, so the whole group keeps rebalancing.",
		Instead: "Use at most 249 letters, digits, dots, underscores and hyphens.",
		Sources: []string{"org.apache.kafka.common.internals.Topic.validate (recorded with live clients)"},
		check:   illegalTopic,
	},
	{
		ID: "assignment-longer-than-timeouts", Severity: Warning,
		Summary: "the leader's assignment outlasts the session or request timeout",
		Why: "The leader sends no heartbeats while it assigns, so it is evicted after session.timeout.ms. Followers " +
			"rejoin after request.timeout.ms. In both cases the assignment is discarded, and the next rebalance fails " +
			"the same way.",
		Instead: "Raise both timeouts above the assignment time.",
		Sources: []string{consumerKey + "session.timeout.ms", "https://github.com/apache/kafka/pull/9173"},
		check:   assignmentLongerThanTimeouts,
	},
	{
		ID: "append-slower-than-commit-timeout", Severity: Warning,
		Summary: "writes to the offsets topic take longer than offsets.commit.timeout.ms",
		Why: "The coordinator fails writes after this timeout. Members delay their rejoin to retry commits. A failed " +
			"assignment write returns the group to PreparingRebalance.",
		Instead: "Find out why the writes are slow. A longer timeout only turns failures into waits.",
		Sources: []string{brokerKey + "offsets.commit.timeout.ms", "CoordinatorRuntime"},
		check:   appendSlowerThanCommitTimeout,
	},
	{
		ID: "only-broker-restarts", Severity: Note,
		Summary: "the only broker restarts",
		Why:     "In a larger cluster, another broker would take over as coordinator.",
		Instead: "Set count in [brokers] to the size of your cluster.",
		Sources: []string{brokerKey + "offsets.topic.replication.factor"},
		check:   onlyBrokerRestarts,
	},
}

var runRules = []Rule{
	{
		ID: "setting-unknown", Severity: Warning,
		Summary: "the value of a group setting cannot be read",
		Why:     "The files set it to a value that only the running program knows. Other findings assume a value, so they can be wrong.",
		Instead: "Add the file that has the value, give its placeholder a default, or set it in a scenario's [fleet.config].",
		Sources: []string{"docs/configuration.md"},
		check:   settingUnknown,
	},
	{
		ID: "no-expectation", Severity: Note,
		Summary: "the scenario has no expectations",
		Why:     "simulate check always passes for this file.",
		Instead: "Add an [[expect]] table for each metric that matters.",
		Sources: []string{"docs/scenarios.md, [[expect]]"},
		check:   noExpectation,
	},
	{
		ID: "expectation-decides-nothing", Severity: Warning,
		Summary: "an expectation always passes or always fails",
		Why:     "A count cannot be negative, a share cannot exceed 100%, and time in a state cannot exceed the observed window.",
		Instead: "Choose a limit that separates good runs from bad ones.",
		Sources: []string{"docs/scenarios.md, [[expect]]"},
		check:   expectationDecidesNothing,
	},
	{
		ID: "stuck-after-longer-than-run", Severity: Warning,
		Summary: "stuck-after is at least as long as the run",
		Why:     "No rebalance can last that long, so none is reported as stuck.",
		Instead: "Set stuck-after to the longest wait that you accept.",
		Sources: []string{"docs/scenarios.md"},
		check:   stuckAfterLongerThanRun,
	},
	{
		ID: "run-ends-before-refresh", Severity: Note,
		Summary: "the run may end before consumers notice new partitions",
		Why:     "Consumers learn of new topics and partitions when they refresh their metadata, up to metadata.max.age.ms later.",
		Instead: "Increase duration.",
		Sources: []string{consumerKey + "metadata.max.age.ms"},
		check:   runEndsBeforeRefresh,
	},
	{
		ID: "event-names-replaced-pod", Severity: Warning,
		Summary: "a fault names a pod of a Deployment after its rollout",
		Why: "New pods get other names, which depend on the timing. The fault may hit a pod with one setting and none with " +
			"another, so their results cannot be compared.",
		Instead: "Select the pod with any(FLEET).",
		Sources: []string{"https://kubernetes.io/docs/concepts/workloads/controllers/deployment/"},
		check:   eventNamesReplacedPod,
	},
	{
		ID: "run-ends-before-eviction", Severity: Note,
		Summary: "the run ends before a killed member is removed",
		Why:     "The rebalance after a crash starts only when the session expires.",
		Instead: "Increase duration to cover the session timeout after the kill.",
		Sources: []string{consumerKey + "session.timeout.ms"},
		check:   runEndsBeforeEviction,
	},
}
