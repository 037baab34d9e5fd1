package brokerlog

import (
	"bufio"
	"cmp"
	"fmt"
	"io"

	"simulate/sim/trace"
	"simulate/sim/wire"
)

// WriteKafka3 is Write in the wording of Kafka 3.9. It omits storage errors and offset expiry, and shortens a member's
// description to what the trace holds.
// Kafka: kafka.coordinator.group.GroupCoordinator.
func WriteKafka3(w io.Writer, events []trace.Event, partitions int) error {
	b := bufio.NewWriter(w)
	var left trace.Event // the last member that left
	write := func(e trace.Event) {
		for _, l := range kafka3Lines(e, left, offsetsPartition(e.Group, cmp.Or(partitions, 50))) {
			// Flush returns the first write error.
			_, _ = fmt.Fprintf(b, "[%s] %s [GroupCoordinator %d]: %s (kafka.coordinator.group.GroupCoordinator)\n",
				stamp(e), l.Level, max(1, e.Broker), oneLine(l.Text))
		}
	}
	pending := false // Kafka 3 logs a leave after the state changes that it causes
	for e := range withLateUnloads(events) {
		leaves := e.Kind == trace.MemberRemoved && e.Reason == trace.Left
		if pending && (leaves || e.At != left.At) {
			write(left)
			pending = false
		}
		if leaves {
			left, pending = e, true
			continue
		}
		write(e)
	}
	if pending {
		write(left)
	}
	return b.Flush()
}

func kafka3Lines(e, left trace.Event, partition int) []LogLine {
	switch e.Kind {
	case trace.GroupBecame:
		switch e.To {
		case wire.PreparingRebalance:
			return info("Preparing to rebalance group %s in state %v with old generation %d (__consumer_offsets-%d) (reason: %s)",
				e.Group, e.To, e.Generation, partition, kafka3Reason(e, left))
		case wire.CompletingRebalance:
			return info("Stabilized group %s generation %d (__consumer_offsets-%d) with %d members", e.Group, e.Generation, partition, e.Members)
		case wire.Empty:
			return info("Group %s with generation %d is now empty (__consumer_offsets-%d)", e.Group, e.Generation, partition)
		}
	case trace.MemberAdded, trace.MemberRemoved:
		return kafka3MemberLine(e)
	case trace.MemberIDIssued:
		return info("Dynamic member with unknown member id joins group %s in %v state. Created a new member id %s and request the member to rejoin with this id.",
			e.Group, e.To, e.Member)
	case trace.PendingRemoved:
		if e.Reason == trace.SessionExpired || e.Reason == trace.OverCapacity {
			return pendingLine(e)
		}
		return info("Pending member with memberId=%s has left group %s through explicit `LeaveGroup` request", e.Member, e.Group)
	case trace.NobodyRejoined:
		return fail("Group %s could not complete rebalance because no members rejoined", e.Group)
	case trace.NotRejoined:
		return info("Group %s removed dynamic members who haven't joined: Set(%s)", e.Group, ids(e.List))
	case trace.AssignmentMissing:
		return warn("Setting empty assignments for members Set(%s) of %s for generation %d", ids(e.List), e.Group, e.Generation)
	case trace.StaticNoRebalance:
		return info("Static member which joins during Stable stage and doesn't affect selectProtocol will not trigger rebalance.")
	case trace.Fenced:
		if e.Text != "" {
			return info("Request memberId=%s for static member with groupInstanceId=%s is fenced by current memberId=%s during operation %s",
				e.Member, e.Instance, e.Other, e.Text)
		}
	case trace.GroupLoaded:
		return info("Loading group metadata for %s with generation %d", e.Group, e.Generation)
	case trace.GroupUnloaded:
		return info("Unloading group metadata for %s with generation %d", e.Group, e.Generation)
	case trace.AssignmentReceived, trace.AssignmentEmpty, trace.GroupsDeleted:
		return LogLines(e)
	}
	return nil
}

// kafka3MemberLine has no line for a pending member that joins: Kafka 3 logs that at DEBUG.
func kafka3MemberLine(e trace.Event) []LogLine {
	switch e.Reason {
	case trace.NewDynamic:
		return info("Dynamic Member with unknown member id joins group %s in %v state. Created a new member id %s for this member and add to the group.",
			e.Group, e.To, e.Member)
	case trace.NewStatic:
		return info("Static member with groupInstanceId=%s and unknown member id joins group %s in %v state. Created a new member id %s for this member and add to the group.",
			e.Instance, e.Group, e.To, e.Member)
	case trace.StaticReplaced:
		if e.Kind == trace.MemberAdded {
			return addedLine(e)
		}
	case trace.SessionExpired, trace.NewMemberExpired:
		return info("Member %s in group %s has failed, removing it from the group", e.Member, e.Group)
	case trace.Left:
		return info("Member MemberMetadata(memberId=%s, groupInstanceId=%s, …) has left group %s through explicit `LeaveGroup`; %s",
			e.Member, scalaOption(e.Instance), e.Group, leaveReason(e))
	}
	return nil
}

func kafka3Reason(e, left trace.Event) string {
	switch e.Reason {
	case trace.MemberJoined:
		return fmt.Sprintf("Adding new member %s with group instance id %s; %s", e.Member, scalaOption(e.Instance), clientReason(e))
	case trace.Left:
		return fmt.Sprintf("Removing member %s on LeaveGroup; %s", left.Member, leaveReason(left))
	case trace.SessionExpired:
		return fmt.Sprintf("removing member %s on heartbeat expiration", e.Member)
	case trace.SyncExpired:
		return fmt.Sprintf("Removing Set(%s) on pending sync request expiration", ids(e.List))
	case trace.AppendFailed:
		return fmt.Sprintf("Error %v when storing group assignment during SyncGroup (member: %s)", e.Err, e.Member)
	case trace.OverCapacity:
		return fmt.Sprintf("Freshly-loaded group is over capacity (%s). Rebalancing in order to give a chance for consumers to commit offsets", e.Text)
	}
	return logReason(e)
}

func scalaOption(i wire.InstanceID) string {
	if i == "" {
		return "None"
	}
	return "Some(" + string(i) + ")"
}
