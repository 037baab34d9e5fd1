package diagnosis

import (
	"slices"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/kafka"
)

// knownError describes an incident.ClientError.
type knownError struct {
	verdict        finding.Verdict
	root           bool // a cause in itself, and not often the result of an eviction
	summary, cause string
	fixes          []answer.FixID
}

const (
	clientError    = string(finding.ClientError) // as the name of a cause
	rejected       = "rejected a consumer"
	unapplied      = "has a consumer that cannot apply its assignment"
	stoppedOnError = "has a consumer that stopped on an error"
	noPartitions   = "has a consumer that gets no partitions"
)

func rootError(summary, cause string, fixes ...answer.FixID) knownError {
	return knownError{finding.ClientError, true, summary, cause, fixes}
}

func laterError(summary, cause string, fixes ...answer.FixID) knownError {
	return knownError{finding.ClientError, false, summary, cause, fixes}
}

func (e knownError) as(v finding.Verdict) knownError {
	e.verdict = v
	return e
}

var knownErrors = map[string]knownError{
	logs.AssignUnderCooperative: rootError(unapplied,
		"The application calls assign() under a cooperative assignor.", answer.AssignIncrementally),
	logs.IncrementalUnderEager: rootError(unapplied,
		"The application calls incremental_assign() under an eager assignor.", answer.AssignEagerly),
	logs.InvalidSessionTimeout: rootError(rejected,
		"The session timeout is outside the range that the broker allows (INVALID_SESSION_TIMEOUT).", answer.SessionInBounds),
	logs.GroupUnauthorized: rootError(rejected,
		"The consumer is not authorized to use this group (GROUP_AUTHORIZATION_FAILED).", answer.GrantRead),
	logs.UpgradeRefused: rootError(rejected,
		"The coordinator refused to convert the classic group to the consumer protocol (GROUP_ID_NOT_FOUND).", answer.AllowMigration),
	kafka.UpgradeCustomAssignor: rootError(rejected,
		"The coordinator cannot convert the classic group, because a custom assignor adds its own data to the assignments.",
		answer.BuiltInAssignor, answer.MigrateOffline).as(finding.CannotJoin),
	kafka.UpgradeTooLarge: rootError(rejected,
		"The coordinator cannot convert the classic group, because it has more members than group.consumer.max.size.",
		answer.RaiseMaxSize).as(finding.CannotJoin),
	kafka.UpgradeUnreadable: rootError(rejected,
		"The coordinator cannot convert the classic group, because it cannot read the members' metadata as that of consumers.",
		answer.MigrateOffline).as(finding.CannotJoin),
	kafka.RollbackRefused: rootError(rejected,
		"The migration policy keeps classic consumers out of this consumer group (INCONSISTENT_GROUP_PROTOCOL).",
		answer.AllowMigration).as(finding.CannotJoin),
	kafka.DowngradeRefused: laterError("did not return to the classic protocol",
		"Only classic members are left, but the migration policy forbids converting the group back. The broker still assigns its partitions.",
		answer.AllowMigration).as(finding.Anomaly),
	kafka.ProtocolUnsupported: rootError(rejected,
		"The consumer has group.protocol=consumer, but the cluster lacks that protocol or has it disabled (UNSUPPORTED_VERSION).",
		answer.ClassicProtocol, answer.EnableProtocol).as(finding.CannotJoin),
	kafka.ClassicSetting: rootError("has a consumer that cannot start",
		"The consumer has group.protocol=consumer, and a setting that only the classic protocol allows.",
		answer.DropClassicSettings).as(finding.CannotJoin),
	kafka.UnsupportedAssignor: rootError(rejected,
		"The consumer asks for an assignor that the brokers do not offer (UNSUPPORTED_ASSIGNOR).",
		answer.ListedRemoteAssignor).as(finding.CannotJoin),
	kafka.InvalidRegex: rootError(rejected,
		"The coordinator cannot compile the subscription's pattern (INVALID_REGULAR_EXPRESSION).", answer.RE2Pattern).as(finding.CannotJoin),
	logs.MissingSourceTopic: rootError("cannot assign its tasks",
		"A source topic of the Streams application does not exist.", answer.CreateSources),
	logs.AssignorFailed: rootError("cannot assign its partitions", "The assignor failed on the group leader.", answer.SameVersion),
	logs.SubscriptionsDiffer: rootError("has members with different subscriptions",
		"A consumer was assigned topics that it does not subscribe to, and ignores them.", answer.SeparateGroups),
	logs.UnreadableRecord: rootError("has a consumer that cannot deserialize a record",
		"This is no rebalance problem. The consumer fails on a record that it cannot deserialize, and reads nothing after it in "+
			"that partition.", answer.SkipUnreadable),
	logs.MissingTopic: laterError("subscribes to a topic that does not exist",
		"A broker reported an unknown topic, and the log shows no partitions assigned after that.",
		answer.CreateTopics).as(finding.NoPartitions),
	incident.EmptyAssignment: laterError("joined, but consumes nothing",
		"The group leader assigned no partition to any member. The subscribed topic probably did not exist when it joined.",
		answer.CreateTopics).as(finding.NoPartitions),
	incident.MemberIDExpired: rootError("has a consumer that never became a member",
		"The consumer polls too rarely to complete its join. The member ID that it is given expires after the session timeout, "+
			"before its next poll.", answer.PollToJoin, answer.OutlastPolls).as(finding.CannotJoin),
	incident.SyncRejected: rootError("cannot complete a rebalance",
		"SyncGroup keeps failing with a server error, and the consumer rejoins each time. Usually the coordinator cannot store "+
			"the assignment, because it is too large for __consumer_offsets.",
		answer.ReadBrokerError, answer.LargerRecords).as(finding.BrokerError),
	logs.GroupDowngraded: laterError("has a consumer that failed with GROUP_ID_NOT_FOUND",
		"The group had returned to the classic protocol.", answer.RestartConsumer, answer.FinishMigration),
	logs.JoinTimedOut: laterError("has a consumer whose JoinGroup timed out",
		"The client gave up before the coordinator answered. Either the rebalance outlasted the request timeout, or the connection failed.",
		answer.RaiseRequest, answer.FindLate), // not every client has a request timeout
	kafka.RetriesExhausted: laterError("has a consumer that stopped after a connection failed",
		"kafkajs ran out of retries on a connection. If the quoted error is about a broker, that broker or the network failed.",
		answer.CheckBrokers, answer.ReachBrokers, answer.RestartConsumer),
	kafka.AuthenticationFailed: rootError("has a consumer that cannot authenticate",
		"This is no rebalance problem. Its connections fail on the credentials or on a TLS certificate.", answer.RenewCredentials),
	kafka.Unauthorized: laterError(stoppedOnError, "The brokers refused the consumer's credentials, or its access to a topic or the group.",
		answer.RestoreAccess, answer.RestartConsumer),
	kafka.OutOfMemory: laterError(stoppedOnError, "The consumer ran out of memory.", answer.FixMemory),
	logs.CallbackFailed: laterError("has a consumer whose rebalance callback failed",
		"The application's rebalance listener threw an exception.", answer.FixError),
	logs.UnknownError: laterError("has a consumer that logged an unrecognised error",
		"A consumer logged an error that simulate cannot classify.").as(finding.Inconclusive),
}

func describeError(name string) knownError {
	if known, ok := knownErrors[name]; ok {
		return known
	}
	return laterError(stoppedOnError, "An unhandled error stopped the consumer.", answer.FixError)
}

// explainError returns the cause and the fixes of an error that a client logged.
func (c *client) explainError(name string, lines []logs.Place) finding.Explanation {
	known := describeError(name)
	return finding.Explanation{
		Name: clientError, Title: strings.ReplaceAll(name, "-", " "), Cause: known.cause, Lines: lines,
		Fixes: c.fixes(known.fixes...), Root: known.root,
	}
}

// clientErrors returns a rule for the errors that are causes in themselves, or for the others.
func clientErrors(root bool) rule {
	return func(d *diagnoser) (all findings) {
		for _, logged := range d.Errors {
			known := describeError(logged.Name)
			explained := known.summary == stoppedOnError && d.worst(Fatal) != nil ||
				logged.Name == kafka.Unauthorized && d.logged(logs.GroupUnauthorized)
			if known.root == root && !explained {
				e := d.client.explainError(logged.Name, logged.Lines)
				if logged.Name == logs.GroupUnauthorized && d.logged(kafka.Unauthorized) {
					e.Cause += " Spring stopped the listener container, and does not start it again."
					e.Fixes = append(e.Fixes, d.client.fixes(answer.RestartConsumer)...)
				}
				all = append(all, found(known.verdict, known.summary, e)...)
			}
		}
		return all
	}
}

func (d *diagnoser) logged(name string) bool {
	return slices.ContainsFunc(d.Errors, func(e incident.ClientError) bool { return e.Name == name })
}

func (d *diagnoser) duplicateInstance() findings {
	summary := "has two consumers with one group.instance.id"
	f, c := d.fault(incident.SymptomFenced), d.cause(incident.DuplicateInstance)
	switch {
	case c == nil && f == nil:
		return nil
	case c == nil:
		return found(finding.Fenced, summary, d.fromFault(f, false))
	case d.Reconciliation.OwnerExpired && d.worst(func(f *incident.Fault) bool { return f.Detail == incident.DetailWrites }) != nil:
		return nil // the refusals follow from a write that was slow
	case d.UsedConsumerProtocol():
		return found(finding.Fenced, "refused a static member whose instance ID was in use", d.instanceInUse(c))
	case c.Possible:
		summary = "fenced a static member"
	}
	e := d.fromCause(c, false)
	e.Rank = d.rank(f)
	return found(finding.Fenced, summary, e)
}

// precedesSelfFencing reports whether a finding is about the eviction of a member that its own late request then fenced.
func (d *diagnoser) precedesSelfFencing(f *finding.Finding) bool {
	return f.Rank > 0 && d.findings[0].Verdict == finding.Fenced && slices.ContainsFunc(d.Faults, func(o incident.Fault) bool {
		evicted := &d.faults[f.Rank-1][0]
		return o.Symptom == incident.SymptomFenced && o.Kinds[0] == incident.FaultNetwork && o.Member == evicted.Successor
	})
}

// idleConsumer finds eager consumers that joined and were never given a partition.
func (d *diagnoser) idleConsumer() findings {
	var lines []logs.Place
	for i := range d.Clients {
		c := &d.Clients[i]
		incremental := c.Assignor == "stream" || strings.Contains(c.Assignor, "cooperative") || c.Library == logs.Connect
		if incremental || slices.ContainsFunc(c.Moves, func(m incident.PartitionMove) bool { return m.Count != 0 }) {
			return nil
		}
		if n := len(c.Joins); n > 0 && len(c.Moves) > 0 && c.Moves[len(c.Moves)-1].Assigned() {
			lines = append(lines, c.Joins[n-1].Line)
		}
	}
	if lines == nil || d.UsedConsumerProtocol() {
		return nil
	}
	e := finding.Explanation{Title: "empty assignment", Cause: "It joined and received an empty assignment.", Lines: lines}
	offer(&e, "more consumers than partitions", "other members own all partitions", d.client.fixes(answer.KeepSpare))
	offer(&e, "missing topic", "kafka-topics.sh --describe does not find it", d.client.fixes(answer.CreateTopics))
	return found(finding.Inconclusive, noPartitions, e)
}
