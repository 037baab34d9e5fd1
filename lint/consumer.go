package lint

import (
	"cmp"
	"slices"
	"strings"

	"simulate/internal/answer"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

const (
	remoteAssignor = "group.remote.assignor"
	groupProtocol  = "group.protocol"
	kip848         = "KIP-848: The Next Generation of the Consumer Rebalance Protocol"

	classicUnsupported = "ConsumerConfig.CLASSIC_PROTOCOL_UNSUPPORTED_CONFIGS"
)

var consumerRules = []Rule{
	{
		ID: "migration-refused", Severity: Error,
		Summary: "the broker's migration policy forbids mixing the group's protocols",
		Why:     "The coordinator refuses a member of the other protocol while the group has members.",
		Instead: "Set group.consumer.migration.policy=bidirectional, or stop all consumers first.",
		Sources: []string{brokerKey + "group.consumer.migration.policy"},
		check:   migrationRefused,
	},
	{
		ID: "migration-changes-session", Severity: Warning,
		Summary: "a migration replaces the client's session timeout with the broker's",
		Why:     "Under the consumer protocol, the session timeout belongs to the group. The client's value no longer applies.",
		Instead: "Set the group's consumer.session.timeout.ms before migrating, within the broker's limits.",
		Sources: []string{brokerKey + "group.consumer.session.timeout.ms"},
		check:   migrationChangesSession,
	},
	{
		ID: "rollback-incomplete", Severity: Warning,
		Summary: "the migration policy keeps the group from returning to classic",
		Why:     "With the upgrade policy, classic members join a consumer group but never convert it back. The broker keeps assigning their partitions.",
		Instead: "Set group.consumer.migration.policy=bidirectional, or stop all consumers first.",
		Sources: []string{brokerKey + "group.consumer.migration.policy"},
		check:   rollbackIncomplete,
	},
	{
		ID: scenario.RuleRollbackKeepsRemoteAssignor, Severity: Warning,
		Summary: "a rollback to classic keeps group.remote.assignor",
		Why:     "A classic Java consumer throws ConfigException at startup if the key is set. A run does not show this. librdkafka ignores the key.",
		Instead: "Remove the key in the same deployment. In the event, write `group.remote.assignor = \"\"`.",
		Sources: []string{classicUnsupported},
		check:   caveats,
	},
	{
		ID: scenario.RuleRemoteAssignorWithClassic, Severity: Error,
		Summary: "a classic Java consumer has group.remote.assignor",
		Why:     "The consumer throws ConfigException at startup. A run does not show this. librdkafka ignores the key.",
		Instead: "Remove the key, or set group.protocol=consumer.",
		Sources: []string{classicUnsupported},
		check:   caveats,
	},
	{
		ID: "consumer-cannot-start", Severity: Error,
		Summary: "the client or Spring refuses a setting at startup",
		Why: "Java needs full class names for assignors. Spring refuses auto-commit with a manual ack-mode. The consumer " +
			"protocol refuses a client's session timeout, heartbeat interval and assignors. A run does not show this.",
		Instead: "Correct or remove the setting.",
		Sources: []string{consumerKey + "partition.assignment.strategy", "Spring: KafkaMessageListenerContainer.determineAutoCommit"},
		check:   caveats,
	},
	{
		ID: scenario.RuleBalancerStaysClassic, Severity: Warning,
		Summary: "franz-go's first balancer keeps it on the classic protocol",
		Why:     "franz-go uses the consumer protocol only if its first balancer is sticky, cooperative-sticky or range.",
		Instead: "Change the balancer in the deployment that migrates.",
		Sources: []string{"franz-go: groupConsumer.should848"},
		check:   caveats,
	},
	{
		ID: scenario.RuleMigrationDropsRange, Severity: Warning,
		Summary: "a migration replaces range for topics that may be co-partitioned",
		Why: "For topics of equal size, range gives the same partition numbers to one member. The broker's default " +
			"assignor, uniform, does not. That breaks joins across topics.",
		Instead: "Set group.remote.assignor to range, or to uniform if the topics are independent.",
		Sources: []string{consumerKey + "group.remote.assignor", brokerKey + "group.consumer.assignors"},
		check:   caveats,
	},
	{
		ID: scenario.RuleConsumerProtocolDisabled, Severity: Error,
		Summary: "consumers use the consumer protocol, but the broker disables it",
		Why:     "The broker answers their heartbeats with UNSUPPORTED_VERSION. A run does not show this.",
		Instead: "Delete the deprecated group.coordinator.rebalance.protocols. The cluster feature group.version must be 1 too (kafka-features.sh).",
		Sources: []string{brokerKey + "group.coordinator.rebalance.protocols", "KafkaApis.isConsumerGroupProtocolEnabled"},
		check:   caveats,
	},
	{
		ID: scenario.RuleBrokerBlocksMigration, Severity: Note,
		Summary: "a broker setting rules out a migration to the consumer protocol",
		Why:     "Classic groups work, but the broker refuses the first consumer that migrates.",
		Instead: "Delete the deprecated group.coordinator.rebalance.protocols, and set group.consumer.migration.policy=bidirectional. " +
			"The cluster feature group.version must be 1 too (kafka-features.sh).",
		Sources: []string{brokerKey + "group.coordinator.rebalance.protocols", brokerKey + "group.consumer.migration.policy"},
		check:   caveats,
	},
	{
		ID: scenario.RuleConsumerTimersInvalid, Severity: Error,
		Summary: "a group.consumer.* timer is outside the broker's own limits",
		Why:     "The broker checks these settings at startup, even if all groups are classic.",
		Instead: "Change the matching group.consumer.min.* or group.consumer.max.* setting too.",
		Sources: []string{brokerKey + "group.consumer.min.session.timeout.ms", "GroupCoordinatorConfig"},
		check:   caveats,
	},
	{
		ID: "pattern-matches-part", Severity: Warning,
		Summary: "a subscription pattern matches only part of a topic's name",
		Why: "Classic librdkafka, franz-go, kafkajs and aiokafka consume such a topic. Java, the broker under the consumer protocol " +
			"and the simulation need a match of the whole name. A librdkafka consumer that migrates loses the topic without an error.",
		Instead: "End the pattern with .* to include the topic, or with $ to exclude it.",
		Sources: []string{"librdkafka, INTRODUCTION.md, on regex subscriptions"},
		check:   patternMatchesPart,
	},
	{
		ID: "unsupported-remote-assignor", Severity: Error,
		Summary: "the broker does not offer this group.remote.assignor",
		Why:     "The consumer fails with UNSUPPORTED_ASSIGNOR.",
		Instead: "Choose an assignor from group.consumer.assignors.",
		Sources: []string{brokerKey + "group.consumer.assignors"},
		check:   unsupportedRemoteAssignor,
	},
	{
		ID: "unreleased-instance-id", Severity: Warning,
		Summary: "a killed static member returns before its session expires",
		Why: "Under the consumer protocol, the old member keeps the instance ID. Java and librdkafka treat the refusal as fatal. " +
			"Kubernetes restarts a killed container at once, also after a liveness probe or an expired grace period.",
		Instead: "Shut down gracefully, or keep restarting the consumer until the old session has expired.",
		Sources: []string{kip848},
		check:   unreleasedInstanceID,
	},
	{
		ID: "revocation-outlasts-poll-interval", Severity: Warning,
		Summary: "three batches take longer than the rebalance timeout",
		Why: "Under the consumer protocol, a Java consumer can need three polls to revoke a partition. " +
			"The coordinator waits for max.poll.interval.ms. Java 4.2 to 4.4 can need a fourth poll, and can time out without a rebalance " +
			"if two batches in a row exceed that interval.",
		Instead: "Keep batches below a quarter of max.poll.interval.ms.",
		Sources: []string{kip848, "AbstractMembershipManager.maybeReconcile"},
		check:   slowRevocation,
	},
}

// caveats reports what the loader found for the current rule.
func caveats(v *view) {
	for _, c := range v.Caveats {
		if c.Rule == v.rule.ID {
			v.report(c.Path, cure{c.Instead, c.Set}, "%s", c.Text)
		}
	}
}

// keyOf returns the name of a setting under the plan's protocol.
func keyOf(p *consumers.Plan, key string) string {
	if p.Config.ConsumerProtocol && (key == sessionTimeout || key == heartbeat) {
		return "consumer." + key
	}
	return key
}

// classic drops the setups that use the consumer protocol.
func classic(all []setup) []setup {
	return slices.DeleteFunc(all, func(s setup) bool { return s.plan.Config.ConsumerProtocol })
}

func clientAssignors(p *consumers.Plan) []string {
	if p.Config.ConsumerProtocol {
		return nil
	}
	return p.Config.Assignors
}

// converted reports whether some fleet of the group starts with the consumer protocol.
func (v *view) converted(g group) bool {
	return slices.ContainsFunc(g.fleets, func(i int) bool { return v.Fleets[i].Plan.Config.ConsumerProtocol })
}

// serverAssignor returns the assignor with the most votes, or the broker's first.
func (v *view) serverAssignor(g group) string {
	best, _, _ := strings.Cut(v.Broker.Consumer.Assignors, ",")
	votes := map[string]int{}
	for _, i := range g.fleets {
		name := v.Fleets[i].Plan.Config.RemoteAssignor
		if votes[name] += v.Fleets[i].Count; name != "" && votes[name] > votes[best] {
			best = name
		}
	}
	return best
}

func migrationRefused(v *view) {
	policy := v.Broker.Consumer.MigrationPolicy
	check := func(path string, joins, runs *consumers.Plan) (refused bool) {
		up := joins.Config.ConsumerProtocol
		refused = joins.Group == runs.Group && up != runs.Config.ConsumerProtocol && (policy == "disabled" || policy == "downgrade" && up)
		if refused {
			v.report(path, cure{"allow the migration, or stop all consumers first", "broker.group.consumer.migration.policy=bidirectional"},
				"group.consumer.migration.policy is %s, so a member with group.protocol=%s cannot join the running %s group %s",
				policy, joins.Config.Protocol(), runs.Config.Protocol(), joins.Group)
		}
		return refused
	}
	for _, g := range v.groups {
		first := &v.Fleets[slices.MinFunc(g.fleets, func(a, b int) int { return cmp.Compare(v.Fleets[a].StartAt, v.Fleets[b].StartAt) })]
		for _, i := range g.fleets {
			if f := &v.Fleets[i]; !v.goneBy(f.StartAt, first) {
				check(fleetKey(i, "config."+groupProtocol), &f.Plan, &first.Plan)
			}
		}
	}
	kept := map[string]*consumers.Plan{} // by the members that a refused change left running
	for _, i := range v.changes {
		e := &v.Events[i]
		for _, r := range v.targets(e) {
			f := r.Fleet
			runs := cmp.Or(kept[f.Name], &f.Plan)
			refused := overlaps(e, f) && !v.goneBy(e.At, f) && check(eventKey(i, "config."+groupProtocol), e.Plan, runs)
			if whole(e, f) {
				delete(kept, f.Name)
			} else if refused {
				kept[f.Name] = runs
			}
		}
	}
}

func migrationChangesSession(v *view) {
	for _, i := range v.changes {
		e := &v.Events[i]
		for _, f := range v.targets(e) {
			was, will := f.Plan.Config.SessionTimeout, v.ConsumerConfig(f.Plan.Group).SessionTimeout
			chosen := will != v.Broker.Consumer.SessionTimeout
			if f.Plan.Config.ConsumerProtocol || !e.Plan.Config.ConsumerProtocol || was == will || chosen {
				continue
			}
			effect, fix := "Crashes are detected later", "set the group's consumer.session.timeout.ms"
			if will < was {
				effect = "Shorter pauses evict a member"
			}
			if was < v.ConsumerBounds.MinSessionTimeout {
				fix = "lower group.consumer.min.session.timeout.ms on the brokers, then " + fix
			} else if was > v.ConsumerBounds.MaxSessionTimeout {
				fix = "raise group.consumer.max.session.timeout.ms on the brokers, then " + fix
			}
			v.report(eventKey(i, "config."+groupProtocol), cure{"to keep " + in(was) + ", " + fix, ""},
				"this migration changes the session timeout of %s from %s to the broker's %s. %s", f.Name, in(was), in(will), effect)
		}
	}
}

// overlaps reports whether members that an event starts meet others of their fleet that still run.
func overlaps(e *scenario.Event, f *scenario.Fleet) bool {
	return f.Count > 1 && (!whole(e, f) || e.Do == scenario.RollingRestart && e.Batch < f.Count) || e.Do == scenario.Rollout && !replacesAllAtOnce(e, f)
}

func rollbackIncomplete(v *view) {
	if v.Broker.Consumer.MigrationPolicy != "upgrade" {
		return
	}
	for _, i := range v.changes {
		e := &v.Events[i]
		for _, f := range v.targets(e) {
			if e.Plan.Config.ConsumerProtocol || !f.Plan.Config.ConsumerProtocol {
				continue
			}
			if classic, migrated := v.spared(e, f.Plan.Group); migrated == 0 && (classic > 0 || overlaps(e, f.Fleet) && !v.goneBy(e.At, f.Fleet)) {
				v.report(eventKey(i, "config."+groupProtocol), cure{"allow the downgrade, or stop all consumers first", "broker.group.consumer.migration.policy=bidirectional"},
					"group.consumer.migration.policy is upgrade, so group %s does not return to the classic protocol with its members. "+
						"The broker keeps assigning its partitions", f.Plan.Group)
			}
		}
	}
}

// afterEviction says what happens to a member whose session expires during an event. franz-go retries after any error.
func (v *view) afterEviction(e *scenario.Event, p *consumers.Plan) string {
	if p.Config.ConsumerProtocol && p.Client != "franz-go" && v.Broker.Consumer.MigrationPolicy != "upgrade" {
		if classic, migrated := v.spared(e, p.Group); classic > 0 && migrated == 0 {
			return "No other member has migrated, so an eviction is fatal: the group returns to the classic protocol, " +
				"and the consumer fails with GROUP_ID_NOT_FOUND"
		}
	}
	return "The member may be evicted and rejoin, which causes two rebalances"
}

func unsupportedRemoteAssignor(v *view) {
	offered := strings.Split(v.Broker.Consumer.Assignors, ",")
	for _, s := range v.setups(remoteAssignor) {
		if name := s.plan.Config.RemoteAssignor; name != "" && !slices.Contains(offered, name) {
			v.report(s.at(remoteAssignor), cure{"choose an assignor that the broker offers", s.to + remoteAssignor + "=" + offered[0]},
				"%s asks for the %s assignor, but group.consumer.assignors is %s. It fails with UNSUPPORTED_ASSIGNOR", s.fleet.Name, name, v.Broker.Consumer.Assignors)
		}
	}
}

// revocationPolls is how many polls a Java member of a consumer group can need to give a partition up.
const revocationPolls = 3

func slowRevocation(v *view) {
	for _, s := range v.setups(maxPollInterval, groupProtocol) {
		if !s.plan.Config.ConsumerProtocol || !profileOf(s.plan).OnJava() {
			continue
		}
		what, batch := v.fullBatch(s)
		interval, need := s.plan.Config.MaxPollInterval, rare(batch)+(revocationPolls-1)*batch.Quantile(0.5)
		if rare(batch) < interval && need >= interval {
			v.report(s.at(maxPollInterval), cure{"shorten the batches, or raise " + maxPollInterval, s.set(maxPollInterval, answer.RoundUp(need+rare(batch)))},
				"%s, and revoking a partition can take three polls (%s). The coordinator may evict the member after %s (%s)",
				lasts(what, batch), in(need), maxPollInterval, in(interval))
		}
	}
}
