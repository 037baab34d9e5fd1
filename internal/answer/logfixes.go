package answer

// IfBusy qualifies FewerRecords, because logs cannot tell a long batch from a blocked call.
const IfBusy = " if the consumer was busy, not blocked"

// Problems that only logs show.
var (
	CheckRestarts      = define("check-restarts", "If no deployment was running, check for failed probes, crash loops and autoscaling", "")
	FitProbe           = define("fit-probe", "If a liveness probe killed busy consumers, shorten the batches or relax the probe", "")
	KeepConsumer       = define("keep-consumer", "Keep one long-lived consumer, and look for code that keeps creating new ones", "")
	PauseInsteadOfStop = define("pause-instead-of-stop", "Pause and resume the consumer in place of stopping it, which avoids the rebalances", "")
	ReachBrokers       = define("reach-brokers",
		"Check that consumers can reach every broker: bootstrap servers, advertised.listeners, DNS and firewalls", "")
	CheckBrokers    = define("check-brokers", "Check for stopped or restarting brokers and offline __consumer_offsets partitions", "")
	LargerRecords   = define("raise-max-message-bytes", "Raise max.message.bytes of __consumer_offsets to fit the group's assignment", "")
	SubscribeOnce   = define("subscribe-once", "Subscribe once, to the same existing topics in every consumer", "")
	SeparateGroups  = define("separate-groups", "Use a separate group for each application and set of topics", "Copy the offsets to it first")
	SeparateConnect = define("separate-connect",
		"Give each Connect cluster its own group.id and a single-partition config.storage.topic", "")
	AwaitWarmUp         = define("await-warm-up", "Wait for the warm-up replicas, or raise max.warmup.replicas to finish sooner", "")
	ShortenHandler      = define("shorten-handler", "Use smaller batches, or let the handler send heartbeats", "")
	PollInJoin          = define("poll-in-join", "Keep calling poll() until the consumer has its partitions", "")
	KeepClaim           = define("keep-claim", "Return from ConsumeClaim only when the session ends", "")
	AssignIncrementally = define("assign-incrementally",
		"Call incremental_assign() and incremental_unassign() in the rebalance callback", "")
	AssignEagerly  = define("assign-eagerly", "Call assign() and unassign() in the rebalance callback", "")
	GrantRead      = define("grant-read", "Grant the consumer's principal Read on the group, or correct the group ID", "")
	CreateSources  = define("create-source-topics", "Create all source topics before the application starts", "")
	SameVersion    = define("same-version", "Read the leader's error, and run the same client version on all members", "")
	RaiseRequest   = define("raise-request", "Raise $request above $poll", "A dead connection is detected later")
	FindLate       = define("find-late-member", "Find the member that rejoins late, and check the connection to the coordinator", "")
	CreateTopics   = define("create-topics", "Check the topic's name, create the topic, and restart the consumer if it gets no partitions then", "")
	SkipUnreadable = define("skip-unreadable",
		"Skip or dead-letter records that cannot be deserialized (ErrorHandlingDeserializer in Spring, the deserialization exception "+
			"handler in Streams), or seek past this one", "")
	SkipPoison       = define("skip-poison", "If the consumers keep failing on one record, skip it or send it to a dead-letter topic", "")
	RenewCredentials = define("renew-credentials", "Renew the certificate or the credentials that the error names. No timeout helps", "")
	RestoreAccess    = define("restore-access", "Check the credentials and the topic's ACLs. Spring retries only with authExceptionRetryInterval", "")

	DropClassicSettings = define("drop-classic-settings",
		"Remove session.timeout.ms, heartbeat.interval.ms and partition.assignment.strategy from the consumer", "")
	RE2Pattern = define("re2-pattern", "Write the pattern in RE2 syntax, without lookarounds or backreferences", "")

	RepairService   = define("repair-service", "Repair the service that times out, and pause() the consumer while it is down", "")
	CheckService    = define("check-service", "Check the service or the brokers that the error names, and retry instead of stopping", "")
	FixMemory       = define("fix-memory", "Find what fills the memory, such as a leak or large batches, or raise the limit", "")
	RestartTasks    = define("restart-tasks", "Fix the error, then restart the failed tasks: Connect does not restart them", "")
	KeepSpare       = define("keep-spare", "Nothing, unless the spare consumer is unwanted; it takes over if another fails", "")
	PollToJoin      = define("poll-to-join", "Call poll() in a loop without long pauses, at least until the consumer has joined", "")
	OutlastPolls    = define("outlast-polls", "Raise $session above the time between polls", "A crash is then detected later")
	ReadBrokerError = define("read-broker-error", "Look for the error in the coordinator's server.log at that time", "")
	CommitOnRevoke  = define("commit-on-revoke", "Catch the error and keep polling, and commit when partitions are revoked", "")
)
