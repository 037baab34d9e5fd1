package messages

import (
	"strings"
	"time"

	"simulate/internal/kafka"
	"simulate/sim/trace"
)

// Texts of events about consumer groups.
const (
	Temporarily        = "temporarily"            // of ConsumerLeft: a static member keeps its partitions
	InstanceUnreleased = "UNRELEASED_INSTANCE_ID" // of Fenced: the new member is refused
)

// brokerConsumers are the messages about groups of the consumer protocol (KIP-848), 3.6+.
func brokerConsumers() []template {
	return by(Broker,
		says(ConsumerJoined, "[GroupId {group}] Member {member} joins the consumer group using the {text} protocol"),
		says(ConsumerJoined, "[GroupId {group}] Static member {member} with instance id {instance} joins the consumer group using the {text} protocol"),
		says(ConsumerJoined, "[GroupId {group}] Static member with instance id {instance} re-joins the consumer group using the {text} protocol. Created a new member {member} to replace the existing member {other}"),
		says(ConsumerJoined, "[GroupId {group}] Member {member} joins the consumer group", text("consumer")), // 3.6
		says(MemberIDIssued, "[GroupId {group}] Dynamic member with unknown member id joins the consumer group. Created a new member id {member} and request"),

		says(EpochBumped, "[GroupId {group}] Bumped group epoch to {generation}< with metadata hash {text}>"),
		says(TargetComputed, "[GroupId {group}] Computed a new target assignment for epoch {generation}< with '{text}' assignor>< in {ms}ms>"),
		says(MemberReconciled, "[GroupId {group}] Member {member} new assignment state: epoch={generation}, previousEpoch={number}, state={text}, assignedPartitions={partitions}"),
		says(MemberReconciled, "[GroupId {group}] Member {member} transitioned from {any} to CurrentAssignment(memberEpoch={generation}, previousMemberEpoch={number}, targetMemberEpoch={number}, state={text}, assignedPartitions={any}", upper), // 3.6, 3.7

		says(ConsumerLeft, "[GroupId {group}] Member {member} left the consumer group"),
		says(ConsumerLeft, "[GroupId {group}] Static Member {member} with instance id {instance} temporarily left the consumer group", text(Temporarily)),
		says(ConsumerLeft, "[GroupId {group}] Static Member {member} with instance id {instance} left the consumer group"),
		says(ConsumerLeft, "[GroupId {group}] Static member {member} with instance id {instance} temporarily left the consumer group", text(Temporarily)),
		says(ConsumerLeft, "[GroupId {group}] Static member {member} with instance id {instance} left the consumer group"),
		says(ConsumerLeft, "[GroupId {group}] Dynamic member {member} has left group through explicit `LeaveGroup` request; client reason: {text}", leaveReason),
		says(ConsumerLeft, "[GroupId {group}] Static member {member} with instance id {instance} has left group through explicit `LeaveGroup` request; client reason: {text}", leaveReason),
		says(ConsumerFenced, "[GroupId {group}] Member {member} fenced from the group because {text}", fencedBecause),
		says(Fenced, "[GroupId {group}] Static member {member} with instance id {instance} is fenced by existing member {other}"),
		says(Fenced, "[GroupId {group}] Static member {member} with instance id {instance} cannot join the group because the instance id is is owned by member {other}", text(InstanceUnreleased)),
		says(Fenced, "[GroupId {group}] Static member {member} with instance id {instance} cannot join the group because the instance id is owned by member {other}", text(InstanceUnreleased)), // late 4.x

		says(Migrated, "[GroupId {group}] Converted the classic group to a consumer group", text("consumer")),
		says(Migrated, "[GroupId {group}] Converted the consumer group to a classic group", text("classic")),
		says(Migrated, "Cannot upgrade classic group {group} to consumer group", upgradeRefusal, thrown),
		says(Migrated, "Cannot join the consumer group {group} with the classic protocol because the group migration is disabled", text(kafka.RollbackRefused)),
		says(Migrated, "Cannot downgrade consumer group {group} to classic group because the online downgrade is disabled", text(kafka.DowngradeRefused)),
		says(Migrated, "[GroupId {group}] Converted the empty classic group to a consumer group", text("consumer")),
	)
}

// text says what a message does not spell out.
func text(s string) func(*message, *Event) bool {
	return func(_ *message, e *Event) bool {
		e.Text = s
		return true
	}
}

// upgradeRefusal reads why a classic group was not converted. ClientReason stays empty for the migration policy.
func upgradeRefusal(m *message, e *Event) bool {
	switch e.Text = UpgradeRefused; {
	case containsAny(m.after, "custom assignor"):
		e.ClientReason = kafka.UpgradeCustomAssignor
	case containsAny(m.after, "maximum size"):
		e.ClientReason = kafka.UpgradeTooLarge
	case containsAny(m.after, "embedded protocol", "embedded consumer protocol"):
		e.ClientReason = kafka.UpgradeUnreadable
	}
	return true
}

func leaveReason(_ *message, e *Event) bool {
	if e.ClientReason, e.Text = e.Text, ""; e.ClientReason == noReason {
		e.ClientReason = ""
	}
	return true
}

// upper spells a member's state as later versions do.
func upper(_ *message, e *Event) bool {
	e.Text = strings.ToUpper(e.Text)
	return true
}

// fencedBecause reads why a member was fenced.
func fencedBecause(_ *message, e *Event) bool {
	switch {
	case strings.Contains(e.Text, "session expired"):
		e.Reason = trace.SessionExpired
	case strings.Contains(e.Text, "failed to sync"):
		e.Reason = trace.SyncExpired
	default: // failed to transition from an epoch, to revoke partitions, or to join
		e.Reason = trace.NotRejoinedInTime
		if ms, ok := cut([]byte(e.Text), " within ", "ms"); ok {
			e.For = time.Duration(max(0, Wholly(ms))) * time.Millisecond
		}
	}
	return true
}

// thrown makes a client error of a broker's message that an application logs as the text of an exception.
func thrown(m *message, e *Event) bool {
	if containsAny(m.before, "Exception: ") {
		e.Kind, e.Library = ClientError, Java
	}
	return true
}
