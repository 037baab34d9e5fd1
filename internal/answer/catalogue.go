package answer

import "os"

// FixID identifies a fix in all commands. The values appear in JSON.
type FixID string

// Fix is an entry of the catalogue, worded for one client. Its sentences have no final full stop.
type Fix struct {
	ID     FixID
	If     string // the candidate cause that it assumes, if the evidence allows several
	Change string
	Cost   string // what it costs or leaves unsolved; "" if nothing
}

type entry struct{ change, cost string }

var catalogue = map[FixID]entry{}

// define adds a fix to the catalogue. $name stands for one of Client.names.
func define(id FixID, change, cost string) FixID {
	catalogue[id] = entry{change, cost}
	return id
}

// IdleRetries is the cost of RaiseRetries. A consumer keeps its partitions meanwhile, so no run counts that time.
const IdleRetries = "With more retries, a broker that stays down stops kafkajs for over 2m. Downtime omits that wait"

// Timeouts and other client settings.
var (
	RaiseSession = define("raise-session", "Raise $session well above the interruption",
		"The member's partitions wait for it, and a crash is detected later")
	LowerSession = define("lower-session", "Lower $session to detect the failure sooner",
		"Healthy consumers then survive only shorter pauses")
	ExpireSooner = define("session-below-rebalance-timeout", "Keep $session below the rebalance timeout and below 5m",
		"A restart that takes longer then causes two rebalances")
	RaisePoll = define("raise-poll", "Raise $poll well above the longest time between polls",
		"A hung consumer then blocks a rebalance for longer")
	LowerPoll = define("lower-poll", "Lower $poll to remove a hung consumer sooner",
		"A slow but healthy consumer is evicted sooner too")
	OutlastHeartbeat = define("outlast-heartbeat", "Raise the rebalance timeout ($poll) well above $heartbeat", "")
	LowerHeartbeat   = define("lower-heartbeat", "Lower $heartbeat so that members learn of a rebalance sooner", "")
	MoreHeartbeats   = define("more-heartbeats", "Lower $heartbeat to a third of $session or less", "")
	LowerRequest     = define("lower-request", "Lower $request to replace a dead connection sooner", "")
	RaiseRetries     = define("raise-retries", "Raise retry.retries: kafkajs ran out of retries, and restarted without its member ID",
		IdleRetries)
	FewerRecords = define("fewer-records", "Lower $records", "")
	Cooperative  = define("cooperative", "$cooperative, so that the other members keep consuming", "The switch takes $switch")
	Static       = define("static-membership", "Set a stable, unique $instance to avoid rebalances on restart",
		"A member's partitions wait until it returns")
	Dynamic = define("dynamic-membership", "Remove $instance, so that a consumer frees its partitions when it closes",
		"Each restart then causes rebalances")
	NamedInstance  = define("named-instance-id", "Take $instance from a name that survives a restart, such as a StatefulSet's pod name", "")
	StableInstance = define("stable-instance-id", "Use a StatefulSet, so that each $instance survives a restart", "")
	UniqueInstance = define("unique-instance-id",
		"Give each process its own $instance, and stop the old process before its replacement starts", "")
	UndoChange      = define("undo-change", "Undo that change of the settings", "")
	ManualCommit    = define("manual-commit", "Set enable.auto.commit=false and commit after each batch", "")
	RefreshMetadata = define("refresh-metadata",
		"Refresh metadata more often (metadata.max.age.ms in Java) to discover new partitions sooner", "")
	WatchPartitions  = define("watch-partitions", "Set WatchPartitionChanges, so that the reader finds new partitions", "")
	CommonAssignor   = define("common-assignor", "Keep one assignor in $assignors that all members support", "")
	FullStop         = define("full-stop", "Stop all consumers, then start them with the new assignor: this client cannot list both", "")
	ReadEarliest     = define("read-earliest", "Set $earliest, so that no record of a new partition is skipped", "")
	BalancedAssignor = define("balanced-assignor",
		"Use an assignor that balances across topics: roundrobin, or uniform under the consumer protocol", "")
	SameRemoteAssignor   = define("same-remote-assignor", "Give all members the same group.remote.assignor", "")
	ListedRemoteAssignor = define("listed-remote-assignor",
		"Choose a group.remote.assignor that the broker lists in group.consumer.assignors", "")
	SessionInBounds = define("session-in-bounds",
		"Set $session between the broker's group.min.session.timeout.ms and group.max.session.timeout.ms", "")
)

// Changes to the application and its deployment.
var (
	ShortenBatches  = define("shorten-batches", "$shorten", "")
	ShortenCallback = define("shorten-callback", "Move slow work out of the rebalance callbacks", "")
	AwaitJoin       = define("await-join", "Give poll() a timeout_ms that outlasts a rebalance, and do no work after an empty poll", "")
	CloseOnExit     = define("close-on-exit", "$close on SIGTERM, within the grace period",
		"This cannot help after an OOM kill or a hang")
	LeaveOnClose   = define("leave-on-close", "Make this client leave the group when it closes", "")
	RestartSooner  = define("restart-sooner", "Restart static members well within $session", "")
	SecondConsumer = define("second-consumer", "Run a second consumer, so that one can take over", "")
	KeepRunning    = define("keep-running", "Unless that stop was intended, keep one consumer running, or start them again sooner", "")
	RemoveMember   = define("remove-member",
		"Remove a member that will not return with the admin API (removeMembersFromConsumerGroup)", "")
	StaggerRollout = define("stagger-rollout",
		"Stop a consumer only when its replacement is polling: add a readiness probe, or replace fewer at once", "")
	RaiseGrace = define("raise-grace-period",
		"Raise terminationGracePeriodSeconds, or shorten the batch, callback or commit that delays the close", "")
	TolerantProbe = define("tolerant-probe", "Make the liveness probe tolerate the longest batch, stall or pause", "")
	DelayProbe    = define("delay-probe",
		"Raise initialDelaySeconds (pod.liveness.initial-delay) above the boot time, or add a startup probe", "")
	LongerStartupProbe = define("longer-startup-probe",
		"Raise failureThreshold (pod.startup.failures) until the probe allows for the slowest boot", "")
	Stabilize         = define("stabilize-autoscaler", "Scale less often, with a longer stabilization window", "Spare pods run for longer")
	DelayScaleUp      = define("delay-scale-up", "Give the autoscaler a scale-up window that outlasts the lag of a rebalance", "")
	RaiseMinimum      = define("raise-min-replicas", "Raise the autoscaler's minimum, so that it carries the steady load", "")
	RaiseMaximum      = define("raise-max-replicas", "Process records faster, or raise the autoscaler's maximum", "")
	KeepOnePod        = define("keep-one-pod", "Keep one pod running, or make the autoscaler's cooldown outlast the gaps between records", "")
	RaiseLagThreshold = define("raise-lag-threshold", "Raise the autoscaler's lag threshold above the records that arrive between two commits", "")
	ScaleInSteps      = define("scale-in-steps", "Scale in fewer, larger steps", "")
	StartTogether     = define("start-together", "Start the consumers together", "")
	AddConsumers      = define("add-consumers", "Process records faster, or add consumers (up to one per partition)", "")
	AddPartitions     = define("add-partitions", "Process records faster, or add both partitions and consumers", "")
	CutOverhead       = define("cut-overhead", "Cut the fixed time of each poll or commit, or spread it over more records", "")
	UseMemberID       = define("use-member-id",
		"Find out why the client abandons its JoinGroup, and make it wait for its JoinGroup response", "")
	StableTopics    = define("stable-topics", "Create topics and partitions in advance, and narrow subscription patterns", "")
	FindRestarts    = define("find-restarts", "Find what keeps restarting the consumer, such as a liveness probe", "")
	StopForcing     = define("stop-forcing", "Find the code or tool that requests the rebalance", "")
	ForceRebalance  = define("force-rebalance", "Force a rebalance, and check that the client watches partition counts", "")
	SubscribeByName = define("subscribe-by-name", "Subscribe by topic name if topics can be deleted",
		"Disabling auto-commit is not enough if the application commits offsets of the deleted topic itself")
	UnsubscribeFirst = define("unsubscribe-first", "Remove a topic from every subscription before you delete it", "")
	StartupError     = define("fix-startup-error", "Fix that error, or roll the change back", "")
	FixError         = define("fix-error", "Fix or catch this error in the application", "")
	RestartConsumer  = define("restart-consumer", "Restart the failed consumers", "")
	RetryUnreleased  = define("retry-unreleased",
		"After a crash, keep restarting the consumer until the old session with its $instance expires", "")
	CheckStart = define("check-start",
		"Check that the consumers start within the scenario's duration, can reach the broker and subscribe to a topic that exists", "")
	RunLonger = define("run-longer", "Increase the scenario's duration to see whether the group recovers", "")
)

// Spring, Streams and Connect.
var (
	ImmediateStop  = define("immediate-stop", "Set immediate-stop, because a batch can outlast Spring's shutdown timeout", "")
	FinishListener = define("finish-listener",
		"Make the listener return within the shutdown timeout: time out its calls, and set immediate-stop",
		"If one record takes longer, raise the containers' shutdownTimeout, timeout-per-shutdown-phase and the pod's grace period")
	ShortBackOff = define("short-back-off",
		"Keep each back-off of the error handler well below $poll, or use ContainerPausingBackOffHandler",
		"Raise the number of retries too, or failing records are skipped sooner")
	ShortIdle   = define("short-idle", "Shorten idle-between-polls: a rebalance waits for the sleep", "")
	FixListener = define("fix-listener",
		"Fix the listener's error, and keep skipped records in a dead-letter topic (DeadLetterPublishingRecoverer)", "")
	Standbys        = define("standby-replicas", "Set num.standby.replicas, so that another instance can take over without restoring", "")
	PersistState    = define("persist-state", "Keep the state directory on a persistent volume (a StatefulSet in Kubernetes)", "")
	FinishWarmUp    = define("finish-warm-up", "To finish sooner, raise max.warmup.replicas or lower probing.rebalance.interval.ms", "")
	LowerTasksDelay = define("lower-tasks-delay",
		"Lower scheduled.rebalance.max.delay.ms to just above a worker's usual restart time, or to 0 if tasks move cheaply", "")
)

// Brokers.
var (
	LowerInitialDelay = define("lower-initial-delay",
		"Lower group.initial.rebalance.delay.ms on the brokers",
		"Each later start causes a rebalance")
	RaiseInitialDelay = define("raise-initial-delay", "Set group.initial.rebalance.delay.ms on the brokers to its default of 3s", "")
	KeepOffsets       = define("keep-offsets",
		"Raise the brokers' offsets.retention.minutes above the longest stop, or run a consumer before the offsets expire", "")
	Replay       = define("replay-records", "Replay the skipped records with kafka-consumer-groups.sh --reset-offsets --to-datetime", "")
	RaiseMaxSize = define("raise-max-size",
		"Raise the brokers' group.max.size (group.consumer.max.size under the consumer protocol), or run fewer consumers",
		"Stale members count towards the limit")
	AllowMigration = define("allow-migration",
		"Set group.consumer.migration.policy=bidirectional on the brokers, or stop all consumers before changing group.protocol", "")
	BuiltInAssignor = define("built-in-assignor",
		"Roll the group to a built-in assignor first, and change group.protocol in a later deployment",
		"The custom assignor's placement is lost, unless the brokers get a server-side version of it")
	MigrateOffline  = define("migrate-offline", "Stop all members of the group before you change group.protocol", "")
	ClassicProtocol = define("classic-protocol", "Set group.protocol=classic in the consumers", "")
	EnableProtocol  = define("enable-consumer-protocol",
		"Upgrade the brokers to Kafka 4, raise the feature group.version to 1, and list consumer in group.coordinator.rebalance.protocols", "")
	FinishMigration = define("finish-migration",
		"Finish the migration: the group returns to the classic protocol when it loses its last migrated member", "")
	MigrateWhenStable = define("migrate-when-stable", "Start consumers with the consumer protocol only after the classic group is Stable", "")
	RestartOneMember  = define("restart-one-member", "Restart one member: classic heartbeats do not compute a target assignment", "")
)

// Removing the fault itself. No setting does that.
var (
	FindCrash     = define("find-crash", "Find why the process died (OOM kill, liveness probe, lost node)", "")
	MeasureFault  = define("measure-fault", "Measure this fault, because the result depends on it", "")
	ConfirmFault  = define("confirm-fault", "Confirm the kind of fault first: others fit the same logs, and need other fixes", "")
	StopCrashLoop = define("stop-crash-loop", "Stop the crash loop", "")
	RemovePause   = define("remove-pause", "Shorten the pauses ($pauses)", "")
	RepairNetwork = define("repair-network", "Fix the network fault: check firewalls, proxies and idle timeouts", "")
	CallHeartbeat = define("call-heartbeat", "If the stall is slow work, await heartbeat() during it",
		"If the handler does that already, shorten the scenario's stall to the longest time between two calls")
	RemoveStall    = define("remove-stall", "Find what blocks $loop, and put a timeout on it", "")
	FastAssignor   = define("fast-assignor", "Speed up the assignor: the whole group waits while the leader runs it", "")
	GentleBrokers  = define("gentle-brokers", "Shut brokers down gracefully. If one crashed, find out why", "")
	CompactOffsets = define("compact-offsets-topic",
		"Keep __consumer_offsets compacted so that it loads quickly: check that the log cleaner runs", "")
	RestartApart = define("restart-brokers-apart", "Restart brokers while the group is stable, not during a deployment", "")
	KeepReplica  = define("keep-replica-online",
		"Keep a replica of __consumer_offsets online: replicate it, and restart one broker at a time", "")
	RepairOffsets = define("repair-offsets-topic", "Fix the brokers: check the write latency and the in-sync replicas of __consumer_offsets", "")
)

// NeedsVolume is the cost of leaving the group for Streams: each task then moves sooner, and restores its state more often.
const NeedsVolume = "Tasks with state need a persistent volume first"

// RemoveInstanceID is the rollout step of dynamic membership. A report that shows it can omit the line to paste.
const RemoveInstanceID = "Remove group.instance.id"

// Describe words the fixes that a client allows, in the given order.
func Describe(c Client, ids ...FixID) []Fix {
	var fixes []Fix
	names := c.names()
	for _, id := range ids {
		allowed := true
		name := func(placeholder string) string {
			allowed = allowed && names[placeholder] != ""
			return names[placeholder]
		}
		f := Fix{ID: id, Change: os.Expand(catalogue[id].change, name), Cost: os.Expand(catalogue[id].cost, name)}
		switch {
		case c.StaysOnClose && id == Dynamic:
			f.Change += ". " + c.Close + " too"
		case c.ConsumerProtocol && id == Dynamic:
			f.Change += " and is not refused after a crash"
		case c.StaysOnClose && id == CloseOnExit:
			f.Cost += ". " + NeedsVolume
		case c.oneKind && c.Switch == fullStop && id == CommonAssignor:
			f.Cost = "A change to or from cooperative-sticky takes " + fullStop + ": this client cannot list both kinds"
		case c.ConsumerProtocol && id == RaiseSession:
			f.Cost += ". Beyond 60s, first raise the brokers' group.consumer.max.session.timeout.ms"
		case c.ConsumerProtocol && id == LowerSession:
			f.Cost += ". Below 45s, first lower the brokers' group.consumer.min.session.timeout.ms"
		}
		if c.Probed && (id == RaiseSession || id == RaisePoll) {
			f.Change += ", and the liveness probe's failureThreshold too"
		}
		if allowed {
			fixes = append(fixes, f)
		}
	}
	return fixes
}
