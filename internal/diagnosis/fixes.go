package diagnosis

import (
	"cmp"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
)

func fix(change, effect string) Fix { return Fix{Change: change, Effect: effect} }

var (
	finishMigration = fix("Restart this consumer, and finish the migration", "The group converts again when it joins")
	quickCallback   = fix("Return quickly from onPartitionsRevoked", "The member rejoins only after the callback")

	// enable.auto.commit=false is no fix: it is recorded only without records, when the application has nothing to commit.
	avoidCommit = fix("Subscribe by topic name if topics can be deleted", "The revocation does not wait; a longer max.poll.interval.ms is worse")
)

// fixesFor returns the fixes for one candidate of a fault, for the protocol of its member.
func (d *diagnoser) fixesFor(f *incident.Fault, kind incident.FaultKind, blocking bool) []Fix {
	c := d.client
	if f.Protocol != "" {
		c.consumer = f.UsesConsumerProtocol()
	}
	instance := cmp.Or(c.instance, java.instance)
	dynamic := fix("Remove "+instance, "A consumer that shuts down frees its partitions at once")
	switch {
	case kind == incident.FaultDeployment && f.Detail == incident.DetailRenamed:
		return []Fix{dynamic, fix("Or keep each "+instance+" across restarts, as a StatefulSet does", "The new process takes over the partitions")}
	case kind == incident.FaultDeployment && f.Detail == incident.DetailRetired:
		return []Fix{fix("Remove stopped members with Admin.removeMembersFromConsumerGroup, or do not set "+instance, "Frees their partitions at once; a longer session timeout is worse")}
	case f.Detail == incident.DetailCommit:
		return []Fix{avoidCommit}
	case kind == incident.FaultSlow && f.Callback:
		return []Fix{quickCallback}
	}
	return c.faultFixes(kind, blocking)
}

// faultFixes returns at least one fix, the best first. blocking says that a rebalance waited for the member.
func (c *client) faultFixes(kind incident.FaultKind, blocking bool) []Fix {
	outlast := func(what string) Fix {
		timeouts := c.sessionKey()
		if c.consumer {
			what = "interruption; beyond 60s, first raise the brokers' group.consumer.max.session.timeout.ms"
		}
		if strings.Contains(c.poll, c.session) { // it names both timeouts that a silent member runs into
			timeouts = c.poll
		}
		return fix("Raise "+timeouts+" well above the "+what, "Avoids the eviction; a crash is detected later")
	}
	lower := fix("Lower "+c.sessionKey(), "Shortens the outage; pauses evict more often")
	if c.consumer {
		lower.Change += "; below 45s, first lower the brokers' group.consumer.min.session.timeout.ms"
	}
	switch kind {
	case incident.FaultCrash:
		return []Fix{fix("Find why the process died (OOM kill, liveness probe, lost node)", "Removes the cause"), lower}
	case incident.FaultPause, incident.FaultNetwork:
		repair, what := fix("Remove the pause (GC, CPU limit, swap)", "Removes the cause"), "pause"
		if kind == incident.FaultNetwork {
			repair, what = fix("Check firewalls, proxies and idle timeouts on the path to the broker", "Removes the cause"), "outage"
		}
		if blocking { // a longer session timeout would make the group wait longer
			return append([]Fix{repair}, c.cooperate()...)
		}
		return []Fix{outlast(what), repair}
	case incident.FaultSlow:
		shorten := fix(c.shorten, "The consumer polls and rejoins in time")
		if blocking {
			return append(append([]Fix{shorten}, c.cooperate()...),
				fix("Raise "+c.poll+" only if long batches are expected", "Avoids evictions, but the group waits even longer"))
		}
		return []Fix{shorten, fix("Raise "+c.poll+" well above the longest batch", "No help if the consumer hangs; rebalances can wait longer")}
	case incident.FaultRestart:
		crashed := fix("Check for a crash or OOM kill", "A killed process cannot close")
		if c.static && !c.consumer {
			return []Fix{fix("Keep "+c.instance+" across restarts, and restart within "+c.session, "A restart causes no rebalance"), crashed}
		}
		closing := fix(c.closeCall+" on SIGTERM, within the grace period", "Sends LeaveGroup, so the group does not wait")
		return append(append([]Fix{closing, crashed}, c.stayStatic()...), lower)
	case incident.FaultDeployment:
		if c.static && c.evicted {
			return []Fix{outlast("restart time")}
		}
		if c.static || c.incremental {
			return []Fix{fix("If it was not planned, check for crash loops and autoscaling", "A planned restart needs no fix")}
		}
		return append(append(c.stayStatic(), c.cooperate()...),
			fix("If no deployment was running, check for crash loops and autoscaling", "Each restart costs up to two rebalances"))
	case incident.FaultCoordinator:
		return []Fix{
			fix("Check for broker restarts and offline __consumer_offsets partitions", "A single move is harmless; repeated errors are not"),
			fix("Check that consumers can reach every broker in advertised.listeners", "Any broker can become the coordinator"),
			fix("Keep "+c.sessionKey()+" above the failover time", "Members survive the move"),
		}
	}
	return []Fix{
		fix("Give every consumer its own "+c.instance+", such as the StatefulSet pod name", "Consumers stop fencing each other"),
		fix("Stop the old process before its replacement starts", "Avoids the overlap in a deployment"),
	}
}

func (c *client) cooperate() []Fix {
	if c.cooperative == "" || c.consumer {
		return nil
	}
	return []Fix{fix(c.cooperative, "Other members keep consuming; "+c.rollout)}
}

func (c *client) stayStatic() []Fix {
	if c.instance == "" || c.incremental {
		return nil
	}
	return []Fix{fix("Set a stable, unique "+c.instance, "No rebalance for a restart within the session timeout")}
}

// causeAdvice returns candidates and fixes for the causes that are no fault of a member.
func (c *client) causeAdvice(cause *incident.Cause) Explanation {
	fixes := func(list ...Fix) Explanation { return Explanation{Fixes: list} }
	connect := fix("Give each Connect cluster its own group.id and a single-partition config.storage.topic", "Workers agree on the config offset")
	switch cause.Kind {
	case incident.NewMembers:
		return fixes(append([]Fix{
			fix("Scale in fewer, larger steps", "Each step costs a rebalance"),
			fix("If nothing was scaled, look for code that keeps creating consumers", "Each new consumer triggers a rebalance"),
		}, c.cooperate()...)...)
	case incident.Startup:
		if cause.Rebalances > 1 {
			return fixes(fix("Keep one long-lived consumer instead of one per job", "The group does not start from Empty each time"))
		}
	case incident.LeaderLoop, incident.MetadataChanges:
		if c.assignors == clients[logs.Connect].assignors {
			return fixes(connect)
		}
		return fixes(
			fix("Create topics and partitions in advance, and narrow subscription patterns", "Each matching change triggers a rebalance"),
			fix("Subscribe once, to the same existing topics in every consumer", "Members stop rejoining with changed metadata"))
	case incident.Enforced:
		switch {
		case strings.Contains(cause.Reason, "followup"):
			return fixes(fix("Wait for warm-up replicas, or raise acceptable.recovery.lag", "Streams stops probing once they have caught up"))
		case strings.Contains(cause.Reason, "ConsumeClaim"):
			return fixes(fix("Return from ConsumeClaim only when the session ends", "Any return makes the consumer rejoin"))
		}
		return fixes(fix("Find the code that requests the rebalance", "No timeout prevents a requested rebalance"))
	case incident.StoreErrors:
		if strings.Contains(cause.Text, "TooLarge") {
			return fixes(fix("Raise max.message.bytes of __consumer_offsets", "The group's assignment fits in one record"))
		}
		return fixes(
			fix("Bring the replicas of __consumer_offsets back in sync", "Rebalances can complete; no client setting helps"),
			fix("Keep its replication factor above min.insync.replicas", "Writes survive the loss of a broker"))
	case incident.NoCommonAssignor:
		return fixes(
			fix("Give all consumers a common entry in "+c.assignors, "The group can pick an assignor"),
			fix("Or stop all consumers, then start them with the new assignor", "Needed if a client cannot list both"),
			fix("Use a separate group for each application", "Connect, Streams and consumers cannot share one"))
	case incident.OverCapacity:
		return fixes(fix("Run fewer consumers, or raise "+cmp.Or(c.maxSize, "group.max.size")+" on the brokers", "Stale members also count until they expire"))
	case incident.NeverSynced:
		return Explanation{
			Candidates: []Candidate{
				{"slow leader", `the client log goes on, without "synced"`},
				{incident.FaultCrash.Title(), incident.FaultCrash.Check()},
				{incident.FaultNetwork.Title(), incident.FaultNetwork.Check()},
			},
			Fixes: []Fix{
				{"slow leader", "Keep polling during a rebalance; raise " + c.session + " if the assignor is slow", "SyncGroup arrives in time"},
				{incident.FaultCrash.Title(), c.faultFixes(incident.FaultCrash, true)[0].Change, "Removes the cause"},
				{incident.FaultNetwork.Title(), c.faultFixes(incident.FaultNetwork, true)[0].Change, "Removes the cause"},
			},
		}
	}
	return Explanation{}
}

// knownError describes an incident.ClientError.
type knownError struct {
	root           bool // a cause in itself, and not often the result of an eviction
	summary, cause string
	fix            Fix
}

// ExplainError returns the cause and the fix of an error that a client of the group logged.
func ExplainError(g *incident.Group, e *incident.ClientError) Explanation {
	c := clientOf(g)
	known := c.describeError(e.Name)
	return Explanation{Name: "client-error", Cause: known.cause, Lines: e.Lines, Fixes: []Fix{known.fix}, root: known.root}
}

func (c *client) describeError(name string) knownError {
	const rejected, unapplied = "rejected a consumer", "has a consumer that cannot apply its assignment"
	switch name {
	case logs.AssignUnderCooperative:
		return knownError{true, unapplied, "The application calls assign() under a cooperative assignor.",
			fix("Call incremental_assign() and incremental_unassign() in the rebalance callback", "The assignment takes effect")}
	case logs.IncrementalUnderEager:
		return knownError{true, unapplied, "The application calls incremental_assign() under an eager assignor.",
			fix("Call assign() and unassign() in the rebalance callback", "The assignment takes effect")}
	case logs.InvalidSessionTimeout:
		return knownError{true, rejected, "The session timeout is outside the range that the broker allows (INVALID_SESSION_TIMEOUT).",
			fix("Set "+c.session+" between group.min.session.timeout.ms and group.max.session.timeout.ms", "Kafka allows 6s to 30m by default")}
	case logs.GroupUnauthorized:
		return knownError{true, rejected, "The consumer is not authorized to use this group (GROUP_AUTHORIZATION_FAILED).",
			fix("Grant its principal Read on the group, or correct the group ID", "The consumer can join and commit")}
	case logs.UpgradeRefused:
		return knownError{true, rejected, "The coordinator refused to convert the classic group to the consumer protocol (GROUP_ID_NOT_FOUND).",
			fix("Set group.consumer.migration.policy=bidirectional on the brokers, or stop all consumers before changing group.protocol",
				"The group can convert. With a custom assignor, use the full stop")}
	case logs.GroupDowngraded:
		return knownError{false, "has a consumer that failed with GROUP_ID_NOT_FOUND", "The group had returned to the classic protocol.", finishMigration}
	case logs.MissingSourceTopic:
		return knownError{true, "cannot assign its tasks", "A source topic of the Streams application does not exist.",
			fix("Create all source topics before the application starts", "The assignment succeeds")}
	case logs.AssignorFailed:
		return knownError{true, "cannot assign its partitions", "The assignor failed on the group leader.",
			fix("Read the leader's error; run the same client version on all members", "No timeout helps while the assignor fails")}
	case logs.SubscriptionsDiffer:
		return knownError{true, "has members with different subscriptions", "A consumer was assigned topics that it does not subscribe to, and ignores them.",
			fix("Use a separate group for each set of topics", "Every partition is consumed")}
	case logs.JoinTimedOut:
		change := "Find the member that rejoins late, and check the connection to the coordinator"
		if c.request != "" {
			change = "Raise " + c.request + " above " + c.poll
		}
		return knownError{false, "has a consumer whose JoinGroup timed out",
			"The client gave up before the coordinator answered. Either the rebalance outlasted the request timeout, or the connection failed.",
			fix(change, "A retried first join can leave a stale member")}
	case logs.CallbackFailed:
		return knownError{false, "has a consumer whose rebalance callback failed", "The application's rebalance listener threw an exception.",
			fix("Fix or catch the exception that is logged with this line", "The consumer finishes the rebalance")}
	}
	return knownError{false, "has a consumer that stopped on an error", "An unhandled error stopped the consumer.",
		fix("Fix or catch the error that is logged with this line", "Each stop and restart rebalances the group")}
}
