// Package kafka has the facts about Apache Kafka that the simulator and the log readers both need.
package kafka

import "time"

// The defaults of the Java client and librdkafka. They stand in for timeouts that a log does not show.
const (
	DefaultSession      = 45 * time.Second
	DefaultPollInterval = 5 * time.Minute
)

// MinSession is the default of group.min.session.timeout.ms.
const MinSession = 6 * time.Second

// DefaultRequestTimeout is Java's request.timeout.ms.
const DefaultRequestTimeout = 30 * time.Second

// MostPollsToRevoke is how many polls a busy Java 4.4 consumer can need to give up a partition under the consumer protocol.
const MostPollsToRevoke = 4

// NewMemberTimeout bounds how long a new member waits for its first join phase to end. It cannot be configured.
//
// Kafka: GroupCoordinatorConfig.CLASSIC_GROUP_NEW_MEMBER_JOIN_TIMEOUT_MS.
const NewMemberTimeout = 5 * time.Minute

// ProtocolUnsupported names the error of a consumer whose cluster lacks the consumer protocol, or has it disabled.
const ProtocolUnsupported = "consumer-protocol-unsupported"

// The errors of a consumer whose configuration does not fit the consumer protocol.
const (
	ClassicSetting      = "classic-only-setting"
	UnsupportedAssignor = "unsupported-assignor"
	InvalidRegex        = "invalid-regular-expression"
)

// RollbackRefused names the coordinator's refusal of a classic member while group.consumer.migration.policy is disabled.
const RollbackRefused = "rollback-refused"

// DowngradeRefused says that the migration policy kept a consumer group from becoming a classic one, although only classic
// members are left.
const DowngradeRefused = "downgrade-refused"

// IsRefusal reports whether the logged outcome of a migration names a refusal, and not the group's new protocol.
func IsRefusal(outcome string) bool { return outcome != "classic" && outcome != "consumer" }

// Why the coordinator refuses to convert a classic group although the migration policy allows it.
const (
	UpgradeCustomAssignor = "upgrade-refused-for-assignor"
	UpgradeTooLarge       = "upgrade-refused-for-size"
	UpgradeUnreadable     = "upgrade-refused-for-metadata"
)

// JoinDiscarded is the reason in a trace for which kafka-python repeats a join that had already ended.
const JoinDiscarded = "its last join ended while the application was not inside poll()"

// SpringIdleMargin is how long before max.poll.interval.ms an idle listener container polls again.
const SpringIdleMargin = 5 * time.Second

// CommitsEachRecord reports whether a Spring listener container commits after every record.
func CommitsEachRecord(ackMode string, autoCommit bool) bool {
	return !autoCommit && (ackMode == "record" || ackMode == "manual_immediate")
}
