package brokerlog

import (
	"fmt"

	"simulate/sim/trace"
	"simulate/sim/wire"
)

// consumerLines returns what a broker logs about a consumer group (KIP-848) or a migration.
func consumerLines(e trace.Event) []LogLine {
	switch e.Kind {
	case trace.JoinReceived:
		return consumerJoinLine(e)
	case trace.LeaveReceived:
		return consumerLeaveLine(e)
	case trace.MemberRemoved:
		return consumerFenceLine(e)
	case trace.Fenced:
		return prefixed(e, "Static member %s with instance id %s is fenced by existing member %s.", e.Member, e.Instance, e.Other)
	case trace.InstanceUnreleased:
		return prefixed(e, "Static member %s with instance id %s cannot join the group because the instance id is owned by member %s.", e.Member, e.Instance, e.Other)
	case trace.EpochBumped:
		return prefixed(e, "Bumped group epoch to %d with metadata hash %s.", e.Generation, e.Text)
	case trace.TargetComputed:
		return prefixed(e, "Computed a new target assignment for epoch %d with '%s' assignor in 0ms.", e.Generation, e.Protocol)
	case trace.RegexResolved:
		return prefixed(e, "Scanned %d topics to refresh regular expressions [%s] in 0ms.", e.Members, e.Text)
	case trace.GroupConverted:
		from := wire.ClassicProtocol
		if e.Protocol == from {
			from = wire.ConsumerProtocol
		}
		if e.From == wire.Empty {
			from = "empty " + from
		}
		return prefixed(e, "Converted the %s group to a %s group.", from, e.Protocol)
	case trace.MigrationRefused:
		return migrationLine(e)
	case trace.GroupLoaded:
		return info("Loaded consumer group %s with %d members.", e.Group, e.Members)
	case trace.GroupUnloaded:
		return info("[GroupId=%s] Unloaded group metadata for group epoch %d.", e.Group, e.Generation)
	case trace.TimerFailed:
		return consumerTimerLine(e)
	}
	return nil
}

// debugLines leaves out a member's previous epoch and its partitions.
func debugLines(e trace.Event) []LogLine {
	if e.Kind != trace.MemberAdvanced || e.Reason != trace.NoReason {
		return LogLines(e)
	}
	const format = "[GroupId %s] Member %s new assignment state: epoch=%d, previousEpoch=0, state=%s, assignedPartitions=[] and revokedPartitions=[]."
	return logged("DEBUG", managerLogger, format, []any{e.Group, e.Member, e.Generation, e.Text})
}

func prefixed(e trace.Event, format string, args ...any) []LogLine {
	return info("[GroupId %s] %s", e.Group, fmt.Sprintf(format, args...))
}

func consumerName(e trace.Event, dynamic string) string {
	if e.Instance != "" {
		return fmt.Sprintf("Static member %s with instance id %s", e.Member, e.Instance)
	}
	return dynamic + " " + string(e.Member)
}

func consumerJoinLine(e trace.Event) []LogLine {
	switch {
	case e.Err == wire.MemberIDRequired:
		return prefixed(e, "Dynamic member with unknown member id joins the consumer group. Created a new member id %s and requesting the member to rejoin with this id.", e.Member)
	case e.Other != "":
		return prefixed(e, "Static member with instance id %s re-joins the consumer group using the %s protocol. Created a new member %s to replace the existing member %s.",
			e.Instance, e.Protocol, e.Member, e.Other)
	}
	return prefixed(e, "%s joins the consumer group using the %s protocol.", consumerName(e, "Member"), e.Protocol)
}

func consumerLeaveLine(e trace.Event) []LogLine {
	switch {
	case e.Protocol == wire.ClassicProtocol:
		if !e.HasText {
			e.Text = "not provided"
		}
		return prefixed(e, "%s has left group through explicit `LeaveGroup` request; client reason: %s", consumerName(e, "Dynamic member"), e.Text)
	case e.Generation == wire.StaticLeaveEpoch:
		return prefixed(e, "%s temporarily left the consumer group.", consumerName(e, "Member"))
	}
	return prefixed(e, "%s left the consumer group.", consumerName(e, "Member"))
}

func consumerFenceLine(e trace.Event) []LogLine {
	var because string
	switch e.Reason {
	case trace.SessionExpired:
		because = "the member session expired"
	case trace.RevocationExpired:
		because = fmt.Sprintf("it failed to transition from epoch %d within %dms", e.Generation, e.For.Milliseconds())
	case trace.NotRejoinedInTime:
		because = "the classic member failed to join within the rebalance timeout"
	case trace.SyncExpired:
		because = "the member failed to sync within timeout"
	default:
		return nil
	}
	return prefixed(e, "Member %s fenced from the group because %s.", e.Member, because)
}

func migrationLine(e trace.Event) []LogLine {
	switch {
	case e.Operation == trace.ClassicJoin:
		return info("Cannot join the consumer group %s with the classic protocol because %s.", e.Group, e.Text)
	case e.Operation == trace.Downgrade:
		return info("Cannot downgrade consumer group %s to classic group because %s.", e.Group, e.Text)
	case e.Text == trace.CustomAssignor:
		return warn("Cannot upgrade classic group %s to consumer group: userData from a custom assignor would be lost.", e.Group)
	case e.Text == trace.MalformedProtocol:
		return warn("Cannot upgrade classic group %s to consumer group because %s: ….", e.Group, e.Text)
	}
	return info("Cannot upgrade classic group %s to consumer group because %s.", e.Group, e.Text)
}

func downgradeReason(e trace.Event) string {
	if e.Operation == trace.StaticReplaced.String() {
		return fmt.Sprintf("Downgrade group %s from consumer to classic with stale assignment.", e.Group)
	}
	return fmt.Sprintf("Downgrade group %s from consumer to classic for member leaving.", e.Group)
}

var consumerTimerKeys = map[trace.Reason]string{
	trace.SessionExpired: "session-timeout", trace.RevocationExpired: "rebalance-timeout", trace.NotRejoinedInTime: "join", trace.SyncExpired: "sync",
}

func consumerTimerLine(e trace.Event) []LogLine {
	if e.Reason == trace.RegexMatched {
		task := e.Group + "-regex"
		return logged("ERROR", runtimeLogger, "The write event for the task %s failed due to %s. Ignoring it. ", []any{task, failure(e, task)})
	}
	key := fmt.Sprintf("%s-%s-%s", consumerTimerKeys[e.Reason], e.Group, e.Member)
	operation := fmt.Sprintf("Timeout(key=%s)", key)
	return logged("INFO", runtimeLogger, "The write event %s for the timer %s failed due to %s. Rescheduling it. ", []any{operation, key, failure(e, operation)})
}
