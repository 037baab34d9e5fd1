package scenario

import (
	"math"
	"slices"
)

// key is one key of a table in a scenario file. The loader takes those that stand here, the schema offers them in an
// editor, and docs/reference/scenario-keys.md repeats what they mean.
type key struct {
	name   string
	form   form   // what its value may look like
	means  string // what it is for, in a few words
	more   string // what else there is to know about it; the documentation has this, or else means
	absent string // what holds without it, in words; "" when that is nothing, or when the key is required
	must   bool

	refused string // why a key that has a meaning is not taken; "" when it is
}

func find(keys []key, name string) *key {
	i := slices.IndexFunc(keys, func(k key) bool { return k.name == name })
	if i < 0 {
		return nil
	}
	return &keys[i]
}

func keyNames(keys []key) []string {
	names := make([]string, len(keys))
	for i, k := range keys {
		names[i] = k.name
	}
	return names
}

// scenarioKeys are those outside of all tables.
var scenarioKeys = []key{
	{name: "name", form: aLine, means: "scenario name", absent: "the file name"},
	{name: "description", form: aLine, means: "one-line summary"},
	{name: "kafka", form: aKafkaVersion, means: "major Kafka version of the coordinator", more: `major Kafka version of the coordinator: "4" or "3"`, absent: `"4"`},
	{name: "seed", form: whole(0, math.MaxInt64), means: "random seed; the same seed gives the same run", absent: "1"},
	{name: "replications", form: whole(1, MostReplications), means: "number of runs, from 1 to 10,000", absent: "1"},
	{name: "duration", form: aDuration, means: "simulated time", must: true},
	{name: "jitter", form: aDuration, means: "delays each scripted event by a seeded random amount up to this duration; events less than twice the jitter apart move together, as does a later `start.at` that close to one, and events at time 0 do not move", absent: "none; tune and advice use 6 s, or twice the heartbeat interval if that is longer"},
	{name: "skip-quiet", form: aTruth, means: "whether to skip the periods in which all groups are steady; results are statistically equivalent to those of the exact run, not identical", absent: "`false`; tune uses `true`"},
	{name: "stuck-after", form: aDuration, means: "time after which a group that waits for a rebalance or a coordinator counts as stuck", absent: "30 s"},
	{name: "broker", form: brokerTable, means: "Kafka broker settings"},
	{name: "brokers", form: tableOf(brokersKeys), means: "cluster size and offsets log latency"},
	{name: "network", form: tableOf(networkKeys), means: "network between consumers and brokers"},
	{name: "topic", form: tablesOf(tableOf(topicKeys)), means: "topics, one table each"},
	{name: "fleet", form: tablesOf(fleetTable), means: "sets of identical consumers, one table each", must: true},
	{name: "event", form: tablesOf(eventTable), means: "scripted faults and operations, one table each"},
	{name: "expect", form: tablesOf(expectTable), means: "assertions, one table each"},
	{name: "sweep", form: tableOf(sweepKeys), means: "parameters and metrics for `simulate sweep`"},
	{name: "tune", form: tableOf(tuneKeys), means: "goal and parameters for `simulate tune`"},
}

var brokerKeys = append([]key{
	{name: offsetsLog, form: aFilledText, means: "file with the initial records of the offsets topic, relative to the scenario file"},
}, asKeys(consumerBrokerSettings)...)

var brokersKeys = []key{
	{name: "count", form: whole(1, mostBrokers), means: "number of brokers", absent: "1"},
	{name: "append", form: distributionOf("append"), means: "time to write a record to the offsets topic", absent: "1 ms"},
	{name: "preset", form: oneOfWords(brokerPresets...), means: "service whose limits apply: `event-hubs` or `redpanda`", absent: "Apache Kafka"},
	{name: "load", form: distributionOf("load"), means: "time a new coordinator takes to load its offsets partition", absent: "`{ p50 = \"10ms\", p99 = \"100ms\" }`"},
}

var networkKeys = []key{
	{name: "latency", form: distributionOf("latency"), means: "one-way latency", absent: "500 µs"},
}

var topicKeys = []key{
	{name: "name", form: aName, means: "topic name", must: true},
	{name: "partitions", form: whole(1, mostPartitions), means: "number of partitions", more: "initial number of partitions", must: true},
	{name: "rate", form: matching(rateForm.String()), means: "produce rate", more: "produce rate over all partitions, such as `200/s`, `30/min` or `5/h`", absent: "none"},
	{name: "backlog", form: whole(0, mostBacklog), means: "initial number of records", absent: "0"},
}

var fleetKeys = []key{
	{name: "name", form: aName, means: "fleet name, the prefix of its member names", more: "fleet name; its members are `<name>-1`, `<name>-2` and so on", must: true},
	{name: "count", form: whole(1, mostMembers), means: "initial number of members", absent: "1"},
	{name: "static", form: aTruth, means: "whether to use static membership, with the member name as `group.instance.id`", absent: "`false`"},
	{name: instanceIDsKey, form: oneOfWords(instanceIDs...), means: "how a static member gets its `group.instance.id`: `stable` from its name, `random` at each start, or one literal `shared` by all", absent: "`stable`"},
	{name: "start", form: tableOf(startKeys), means: "start schedule: `{ at, every }`", absent: "all at time 0"},
	{name: "client", form: aClient, means: "client library", absent: "`\"java\"`"},
	{name: "group", form: aGroup, means: "consumer group ID", absent: "the fleet name"},
	{name: "poll-timeout", form: aDuration, means: "timeout passed to `poll()`", absent: "depends on the client"},
	{name: "poll-again", form: aDuration, means: "delay before the application polls again after a recoverable exception; 0 means it exits", absent: "depends on the client"},
	{name: "processing", form: aDistribution, means: "processing time after each poll, including empty polls", absent: "0"},
	{name: "per-record", form: aDistribution, means: "additional processing time per record", absent: "0"},
	{name: "on-revoke", form: aDistribution, means: "duration of `onPartitionsRevoked`", absent: "0"},
	{name: "on-assign", form: aDistribution, means: "duration of `onPartitionsAssigned`", absent: "0"},
	{name: "on-lost", form: aDistribution, means: "duration of `onPartitionsLost`", absent: "0"},
	{name: "boot", form: distributionOf("boot"), means: "time from process start to the first `poll()`", absent: "0"},
	{name: "pauses", form: somePauses, means: "recurring process pauses: a preset, `{ every, for }`, or a list of these", absent: "none"},
	{name: "pod", form: tableOf(podKeys), means: "Kubernetes pod settings", absent: "none"},
	{name: "autoscaler", form: anAutoscaler, means: "autoscaler settings", absent: "none"},
	{name: "topics", form: someTopics, means: "subscribed topics; required unless pattern is set"},
	{name: "pattern", form: aFilledText, means: "regular expression to subscribe to; it must match the whole topic name"},
	{name: brokerRegexKey, form: aTruth, means: "whether the broker matches `pattern` for a Java consumer under the consumer protocol (`SubscriptionPattern`); it always does for other clients", absent: "`false`"},
	{name: "config", form: aFleetConfig, means: "Kafka consumer settings", absent: "depends on the client"},
	{name: "tasks-of", form: aName, means: "the sink connector whose tasks these consumers are: a topic of a `connect` fleet", absent: "none"},
	{name: "config-from", form: someTexts, means: "configuration files and manifests to read at every load, relative to the scenario file"},
	{name: "config-profile", form: someTexts, means: "active profiles for config-from", absent: "those that the files activate"},
	{name: "config-consumer", form: aText, means: "name or group of the consumer to read, if config-from has several"},
	{name: baselineKey, form: someTexts, means: "the values of config-from when the expectations were set, as `KEY=VALUE`; a failed check lists the differences"},
	{name: assumedKey, form: someTexts, means: "keys of this table, or `config.KEY`, whose values are guesses; tune does not rely on them", absent: "none"},
	{name: "member-ids", form: idsOfMembers, means: "fixed member IDs for the coordinator to hand out, by member name", absent: "random"},
}

var startKeys = []key{
	{name: "at", form: aDuration, means: "start time of the first member", absent: "0"},
	{name: "every", form: aDuration, means: "interval between member starts", absent: "0"},
}

// pausesKeys are those of one kind of pauses.
var pausesKeys = []key{
	{name: "name", form: aName, means: "name in reports; needed if the fleet has several entries"},
	{name: "every", form: aDistribution, means: "interval between the starts of two pauses", must: true},
	{name: "for", form: distributionOf("for"), means: "pause duration", must: true},
}

// podKeys are those of [fleet.pod].
var podKeys = []key{
	{name: "kind", form: oneOfWords(rolloutKinds...), means: "`deployment` gives each new pod a new group.instance.id; `statefulset` reuses them", absent: "that of the fleet's `rollout`, else `statefulset`"},
	{name: "scheduling", form: distributionOf("scheduling"), means: "time from pod creation (by `rollout`, `scale` or an autoscaler) to process start", absent: "`\"pod\"`"},
	{name: "grace", form: aDuration, means: "time to shut down before SIGKILL: terminationGracePeriodSeconds minus any preStop hook", absent: "30 s"},
	{name: "readiness", form: aReadiness, means: "readiness probe period; a new pod is ready at the first probe after it starts polling. With `\"none\"` it is ready while it still boots", absent: "10 s"},
	{name: "readiness-delay", form: aDuration, means: "minimum time from process start to the first readiness probe", absent: "0"},
	{name: "startup", form: tableOf(startupKeys), means: "startup probe, with the keys of `liveness` except `poll-within`; the other probes wait until it passes", absent: "none"},
	{name: "liveness", form: tableOf(livenessKeys), means: "liveness probe, which restarts an unresponsive process; `{}` uses the defaults", absent: "none"},
}

var livenessKeys = []key{
	{name: "initial-delay", form: aDuration, means: "minimum time from process start to the first probe", absent: "0"},
	{name: "period", form: aDuration, means: "interval between probes", absent: "10 s"},
	{name: "timeout", form: aDuration, means: "probe timeout", absent: "1 s"},
	{name: "failures", form: whole(1, mostProbes), means: "number of consecutive failures that restart the process", absent: "3"},
	{name: "poll-within", form: aDuration, means: "also fail the probe while a batch, stall or callback has run longer than this; 0 disables the check", absent: "0"},
}

// startupKeys are livenessKeys without poll-within.
var startupKeys = livenessKeys[:len(livenessKeys)-1]

// autoscalerKeys are those of [fleet.autoscaler].
var autoscalerKeys = []key{
	{name: "min", form: whole(0, mostMembers), means: "minimum number of members; 0 needs lag", absent: "1"},
	{name: "max", form: whole(1, mostMembers), means: "maximum number of members", must: true},
	{name: "demand", form: listOf(tableOf(demandKeys)), means: "load over time, such as `[{ at = \"10m\", members = 6.5 }]`; required unless lag is set"},
	{name: "lag", form: whole(1, math.MaxInt32), means: "target lag per member (KEDA's lagThreshold); scales up to the partition count"},
	{name: "sync", form: aDuration, means: "interval between scaling decisions", absent: "15 s"},
	{name: "tolerance", form: matching(percentage.String()), means: "difference between demand and size that causes no scaling", absent: "`\"10%\"`"},
	{name: "stabilization", form: aDuration, means: "time the demand must stay low before scaling down", absent: "5 min"},
	{name: "scale-up-stabilization", form: aDuration, means: "time the demand must stay high before scaling up", absent: "0"},
	{name: "scale-up", form: somePolicies, means: "HPA policies: pods or a percentage to add per period, such as `\"4/15s, 100%/15s\"`", absent: "the Kubernetes default"},
	{name: "scale-down", form: somePolicies, means: "HPA policies: pods or a percentage to remove per period, such as `\"1/5m\"`", absent: "no limit"},
	{name: "scale-up-select", form: oneOfWords(selectPolicies...), means: "whether the policy that allows the largest or the smallest change applies, or scaling up is disabled", absent: "`max`"},
	{name: "scale-down-select", form: oneOfWords(selectPolicies...), means: "the same for scaling down", absent: "`max`"},
	{name: "idle-consumers", form: aTruth, means: "with lag, whether to scale beyond the partition count (KEDA's allowIdleConsumers)", absent: "`false`"},
	{name: "scale-to-zero", form: aTruth, means: "with lag, whether to scale between zero and min (KEDA's idleReplicaCount = 0)", absent: "only with min = 0"},
	{name: "polling", form: aDuration, means: "when scaling to zero, interval between checks for any lag (KEDA's pollingInterval)", absent: "30 s"},
	{name: "cooldown", form: aDuration, means: "time without lag before scaling to zero (KEDA's cooldownPeriod)", absent: "5 min"},
}

var demandKeys = []key{
	{name: "at", form: aDuration, means: "start time of the step", must: true},
	{name: "members", form: someMembers, means: "number of members that the load would keep busy", must: true},
}

// Keys of [fleet.config] and [event.config] that are no settings of a consumer's machine.
var (
	protocol = key{name: "group.protocol", form: matching(`^([Cc][Ll][Aa][Ss][Ss][Ii][Cc]|[Cc][Oo][Nn][Ss][Uu][Mm][Ee][Rr]|[Ss][Tt][Rr][Ee][Aa][Mm][Ss])$`), means: "rebalance protocol: `classic`, or `consumer` (KIP-848); `streams` (KIP-1071) runs as `classic`, with a warning", absent: "`\"classic\"`"}

	groupID    = key{name: "group.id", refused: `group.id cannot be set here; write group = "..." in [[fleet]]`}
	instanceID = key{name: "group.instance.id", refused: "group.instance.id would be the same for all members; write static = true in [[fleet]], or set it for one member in a start event"}

	remoteAssignor = key{name: remoteAssignorKey, form: aText, means: "server assignor to request under the consumer protocol: `uniform` or `range`; `\"\"` removes it in a rollback", absent: "the broker's default"}

	fleetConfigKeys = append([]key{protocol, remoteAssignor, groupID, instanceID}, asKeys(groupSettings)...)
	eventConfigKeys = []key{
		protocol, remoteAssignor, groupID,
		{name: instanceID.name, form: anInstance, means: `instance ID of the started member; "" makes it dynamic`},
	}
)

// eventKeys are those of all verbs together; verbSpecs says which verb takes which.
var eventKeys = []key{
	{name: "at", form: aDuration, means: "time of the event", must: true},
	{name: "do", form: aVerb, means: "action to perform", must: true},
	{name: "who", form: someTexts, means: "the affected members", more: "affected members: a member, a fleet, a glob (`orders-*`), a list of these, `leader(GROUP)`, or `any(FLEET or GROUP)`"},
	{name: "for", form: distributionOf("for"), means: "duration of the fault"},
	{name: "down", form: distributionOf("down"), means: "time the process or broker is down", more: "time from process exit to the next start; for a broker, from closing its port until it is registered and reachable again", absent: "0"},
	{name: "gap", form: aDuration, means: "time from one member's start to the next member's stop", more: "time from one member's start to the next member's stop in a rolling restart", absent: "0"},
	{name: "batch", form: whole(1, mostMembers), means: "number of members restarted together", absent: "1"},
	{name: "graceful", form: aTruth, means: "whether the process shuts down gracefully", more: "`true` shuts down gracefully, `false` kills the process", absent: "`true`"},
	{name: "timeout", form: aDuration, means: "timeout of `close()`", absent: "30 s, but no longer than request.timeout.ms"},
	{name: "group-membership-operation", form: oneOfWords(operations...), means: "whether close() leaves the group", more: "whether `close()` leaves the group (KIP-1092): `LEAVE_GROUP`, `REMAIN_IN_GROUP`, or `DEFAULT` (only dynamic members leave)", absent: "`DEFAULT`"},
	{name: "to", form: whole(0, mostMembers), means: "target number of members"},
	{name: "up", form: aDistribution, means: "uptime before each crash", more: "uptime before each crash of a crash loop"},
	{name: "until", form: aDuration, means: "end time", more: "time after which a repeating event or crash loop stops", absent: "end of the run"},
	{name: "direction", form: oneOfWords(string(Both), string(Out), string(In)), means: "both, out or in", more: "`both`, `out` (client to broker) or `in`", absent: "`both`"},
	{name: "held", form: aTruth, means: "whether traffic is buffered until the link recovers", more: "`true` buffers traffic until the link recovers, like a proxy; `false` drops it, and TCP retransmits", absent: "`false`"},
	{name: "broker", form: aBroker, means: "a broker number or coordinator(GROUP)", more: "a broker number or `\"coordinator(GROUP)\"`", absent: "all brokers, for `drop`"},
	{name: "append", form: distributionOf("append"), means: "time to write a record to the offsets topic"},
	{name: "error", form: oneOfWords(logErrorNames()...), means: "error that the write fails with"},
	{name: "add", form: aDistribution, means: "added one-way latency"},
	{name: "group", form: aText, means: "consumer group ID"},
	{name: "topics", form: someTopics, means: "topic names"},
	{name: "pattern", form: aFilledText, means: "regular expression to subscribe to; it must match the whole topic name"},
	{name: "topic", form: aText, means: "topic name"},
	{name: "count", form: whole(1, mostPartitions), means: "new total number of partitions"},
	{name: "every", form: aDistribution, means: "interval between repetitions"},
	{name: "times", form: whole(1, mostTimes), means: "total number of occurrences"},
	{name: "kind", form: oneOfWords(rolloutKinds...), means: "deployment or statefulset", more: "`deployment` or `statefulset`"},
	{name: "max-surge", form: aPortion, means: "maximum extra pods, as a number or a percentage", absent: "`\"25%\"`"},
	{name: "max-unavailable", form: aPortion, means: "maximum unavailable pods, as a number or a percentage", absent: "`\"25%\"`"},
	{name: "min-ready", form: aDuration, means: "time a pod must be ready before it is available (minReadySeconds)", absent: "0"},
	{name: "version", form: whole(0, newestJoin), means: "JoinGroup request version"},
	{name: "mode", form: oneOfWords(joinModes...), means: "behaviour of the client", more: "`vanish-after-id`, `send-and-vanish`, `vanish-after-join` (200 ms after sending JoinGroup) or `hold-after-join`"},
	{name: "hold", form: aDistribution, means: "time the client stays after joining", more: "time a `hold-after-join` client stays after joining", absent: "0"},
	{name: "client", form: aClient, means: "client library of the new process"},
	{name: "config", form: anEventConfig, means: "consumer settings of the new process"},
	{name: perDayKey, form: aDailyRate, means: "how often one occurrence happens in production, per day; only tune uses it", absent: "tune counts the event as written once a day"},
	{name: assumedKey, form: someTexts, means: "keys of this table whose values are guesses; tune does not rely on them", absent: "none"},
	{name: causeKey, form: oneOfWords(causes...), means: "what is behind a consumer's fault; it changes only the advice",
		more: "what is behind a consumer's fault: `out-of-memory`, `application-error`, `dependency` or `slow-shutdown`; it changes only the advice", absent: "unknown"},
}

var expectKeys = []key{
	{name: "that", form: aComparison, means: "the assertion, such as rebalances(GROUP) == 1", more: "`METRIC OP VALUE` with `<`, `<=`, `==`, `!=`, `>=`, `>`", must: true},
	{name: "at", form: aDuration, means: "time at which the metric is evaluated", absent: "end of the run"},
	{name: "from", form: aDuration, means: "start of the evaluated window", absent: "start of the run"},
	{name: "to", form: aDuration, means: "end of the evaluated window", absent: "end of the run"},
	{name: "snapshot", form: aTruth, means: "whether `simulate check --update` replaces the value with the measured one", absent: "`false`"},
}

// sweepKeys are those of [sweep].
var sweepKeys = []key{
	{name: "question", form: aLine, means: "one-line question shown in the report"},
	{name: "params", form: someTexts, means: "parameters to vary, in the syntax of `simulate sweep --param`"},
	{name: "metrics", form: someMetrics, means: "metrics to report, such as rebalances(GROUP) or p95(stopped(GROUP))", absent: "rebalances, evictions, stopped and unassigned of each group"},
	{name: "replications", form: whole(1, MostReplications), means: "number of runs per configuration", absent: "the scenario's replications, or 10"},
}

// tuneKeys are those of [tune].
var tuneKeys = []key{
	{name: "question", form: aLine, means: "one-line question shown in the report"},
	{name: "minimise", form: aMetric, means: "metric whose mean is minimised", absent: "downtime of the group with the most"},
	{name: "subject-to", form: someLimits, means: "constraints, such as max(detection(GROUP)) < 30s"},
	{name: "params", form: someTexts, means: "parameters to search, in the syntax of `simulate tune --param`", absent: "round timeouts, the assignor and static membership"},
	{name: "replications", form: whole(leastTuned, MostReplications), means: "number of runs per shortlisted configuration", absent: "the scenario's replications, or 30"},
	{name: "budget", form: whole(1, MostBudget), means: "maximum number of runs", absent: "enough for the search and its validation"},
	{name: "floor", form: tableOf(floorKeys), means: "faults that no recommendation may fail: `{ drop, broker-restart }`", absent: "a 10 s drop and a 30 s broker restart"},
}

// shapeKeys are those of a table that stands for a distribution.
var shapeKeys = []key{
	{name: "mean", form: aDuration, means: "mean of an exponential distribution"},
	{name: "p50", form: aDuration, means: "median of a log-normal distribution; requires p99"},
	{name: "p99", form: aDuration, means: "99th percentile of a log-normal distribution; requires p50"},
	{name: "min", form: aDuration, means: "minimum of a uniform distribution; requires max"},
	{name: "max", form: aDuration, means: "maximum of a uniform distribution; requires min"},
	{name: "values", form: durations, means: "list of equally likely durations"},
	{name: "cap", form: aDuration, means: "upper limit for sampled durations"},
}
