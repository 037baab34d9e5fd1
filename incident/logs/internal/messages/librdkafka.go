package messages

import (
	"bytes"
	"strconv"

	"simulate/sim/trace"
)

// librdkafka are the messages of librdkafka, to 2.16, under any of its wrappers. A wrapper may leave out the facility and the
// client's name; the poll timeout and the lost session are visible without debug=cgrp.
func librdkafka() []template {
	return by(Librdkafka,
		rdkafka(HeartbeatSent, "Heartbeat for group \"{group}\" generation id {generation}", rdkafkaCoordinator),
		rdkafka(HeartbeatSent, "ConsumerGroupHeartbeat of member id \"{member}\", group id \"{group}\""),
		rdkafka(JoinStateChanged, "Group \"{group}\" changed join state ", newJoinState),
		rdkafka(JoinSent, "Joining group \"{group}\" with ", memberInQuotes),
		rdkafka(JoinSent, "Group \"{group}\": join with {number} ({number}) subscribed topic(s)"), // 1.5 and older do not say the above
		rdkafka(JoinAnswered, "JoinGroup response: GenerationId {generation}, ", rdkafkaJoined),
		rdkafka(LeaderElected, "I am elected leader for group \"{group}\" with {members} member(s)"),
		rdkafka(Synced, "SyncGroup response: Success ("),
		rdkafka(SyncFailed, "Group \"{group}\": synchronization failed: ", syncError, unlessFenced),
		rdkafka(RejoinRequested, "Group \"{group}\" is rebalancing ", partitionsGiven, afterColon, statedReason),
		rdkafka(RejoinRequested, "Group \"{group}\" initiating rebalance ", afterColon, statedReason),
		rdkafka(RejoinRequested, "Group \"{group}\": Rejoining group ", afterColon, statedReason),
		rdkafka(RejoinRequested, "Group \"{group}\": subscription updated from metadata change: rejoining group in state steady",
			saying("subscription updated from metadata change"), statedReason),
		rdkafka(PartitionsAssigned, "Group \"{group}\": delegating assign of {count} partition(s) to application", delegated),
		rdkafka(PartitionsAssigned, "Group \"{group}\": delegating incremental assign of {count} partition(s) to application", delegated),
		rdkafka(PartitionsRevoked, "Group \"{group}\": delegating revoke of {count} partition(s) to application", delegated),
		rdkafka(PartitionsRevoked, "Group \"{group}\": delegating incremental revoke of {count} partition(s) to application", delegated),
		rdkafka(PartitionsLost, "Group \"{group}\": current assignment of {count} partition(s) lost: {text}"),
		rdkafka(HeartbeatFailed, "Group \"{group}\" heartbeat error response in state ", afterColon, heartbeatAnswer),
		rdkafka(SessionLost, "Consumer group session timed out (in join-state {any}) after {ms} ms without a successful response from "+
			"the group coordinator (broker {broker}, last error was {text})", unlessSuccess),
		rdkafka(PollTimeout, "Application maximum poll interval ({text}ms) exceeded by {ms}ms", inMillis, leavingGroup),
		rdkafka(PollTimeout, "Maximum application poll interval (max.poll.interval.ms) exceeded", notDebug),
		rdkafka(PollTimeout, "Local_MaxPollExceeded", onlyErrorCode), // .NET
		rdkafka(PollTimeout, "_MAX_POLL_EXCEEDED", onlyErrorCode),    // Python, Node, C
		rdkafka(ClientError, "Changes to the current assignment must be made using incremental_assign()", rdkafkaGroup, saying(AssignUnderCooperative)),
		rdkafka(ClientError, "Changes to the current assignment must be made using assign()", rdkafkaGroup, saying(IncrementalUnderEager)),
		rdkafka(ClientError, "Group \"{group}\": failed to run assignor ", saying(AssignorFailed)),
		rdkafka(ClientError, "Timed out JoinGroupRequest in flight", saying(JoinTimedOut)),
		rdkafka(HeartbeatFailed, "Timed out HeartbeatRequest in flight", saying("request timed out")),
		rdkafka(HeartbeatFailed, "Timed out ConsumerGroupHeartbeatRequest in flight", saying("request timed out")),
		rdkafka(ClientStarted, " initialized (builtin.features", func(_ *message, e *Event) bool { return e.Client != "" }),
		rdkafka(LeaveSent, "Group \"{group}\": leave (in state "),
		rdkafka(MetadataUsed, "metadata for subscription is up to date ({ms}ms old)"),
		rdkafka(MetadataUsed, "metadata for wildcard subscription is up to date ({ms}ms old)"),
		rdkafka(MemberIDChanged, "Group \"{group}\": updating member id ", newMemberID),
		rdkafka(CoordinatorFound, "Group \"{group}\" changing coordinator ", newCoordinator),
		rdkafka(CoordinatorLost, "Group \"{group}\": marking the coordinator ({broker}) dead: {text}", named),
		rdkafka(ClientFenced, "Static consumer fenced by other consumer with same group.instance.id"),
		rdkafka(ClientStopped, "Terminating group \"{group}\" in state "),
	)
}

func rdkafka(kind Kind, text string, reads ...then) template {
	return says(kind, text, append([]then{rdkafkaClient}, reads...)...)
}

// rdkafkaClient reads the name before the thread, in "%7|1610634030.325|HEARTBEAT|rdkafka#consumer-1| [thrd:main]: " or
// "FAC [rdkafka#consumer-1] [thrd:main]: ".
func rdkafkaClient(m *message, e *Event) bool {
	at := bytes.LastIndex(m.before, []byte("#consumer-"))
	if at < 0 {
		return true
	}
	start := bytes.LastIndexAny(m.before[:at], "|[ \"'") + 1
	end := at + len("#consumer-")
	e.Client = m.names.Text(m.before[start : end+digits(m.before[end:])])
	return true
}

// rdkafkaCoordinator reads the coordinator from "GroupCoordinator/8: ".
func rdkafkaCoordinator(m *message, e *Event) bool {
	if _, id, ok := bytes.Cut(m.before, []byte("GroupCoordinator/")); ok {
		e.Broker = leading(id)
	}
	return true
}

// newJoinState reads "wait-join -> wait-sync (state up)".
func newJoinState(m *message, e *Event) bool {
	_, state, ok := bytes.Cut(m.after, []byte(" -> "))
	state, _, _ = bytes.Cut(state, []byte(" ("))
	e.Text = m.names.Text(state)
	return ok
}

func memberInQuotes(m *message, e *Event) bool {
	if member, ok := cut(m.after, "member id \"", "\""); ok {
		e.Member = m.names.member(member)
	}
	return true
}

// rdkafkaJoined reads "Protocol range, LeaderId m (me), my MemberId m, member metadata count 3: (no error)"; up to 1.5
// "…, 3 members in group: …". Generation -1 is an error, and none of a group.
func rdkafkaJoined(m *message, e *Event) bool {
	if member, ok := cut(m.after, "my MemberId ", ","); ok {
		e.Member = m.names.member(member)
	}
	if e.Generation < 0 {
		_, why, _ := bytes.Cut(m.after, []byte("my MemberId "))
		_, why, _ = bytes.Cut(why, []byte(": "))
		e.Kind, e.Text = JoinFailed, m.names.Text(withoutTail(why))
		return unlessFenced(m, e)
	}
	assignor, _ := cut(m.after, "Protocol ", ",")
	setAssignor(m, e, assignor)
	leader, _ := cut(m.after, "LeaderId ", ", my MemberId")
	for _, me := range []string{" (me)", " [me]"} {
		leader = bytes.TrimSuffix(leader, []byte(me))
	}
	e.Other = m.names.member(leader)
	if e.Other != e.Member { // only the leader is told of the members
		return true
	}
	if count, ok := cut(m.after, "member metadata count ", ":"); ok {
		e.Members = Wholly(count)
	} else if before, ok := cutEnd(m.after, " members in group"); ok {
		e.Members = Wholly(before[bytes.LastIndexByte(before, ' ')+1:])
	}
	return true
}

// afterColon sets Text to what stands behind the next colon.
func afterColon(m *message, e *Event) bool {
	_, why, ok := bytes.Cut(m.after, []byte(": "))
	e.Text = m.names.Text(withoutTail(why))
	return ok
}

// partitionsGiven reads how many partitions an eager client has, and gives up next: "(EAGER) in state up (join-state steady)
// with 3 assigned partition(s): …". A cooperative one keeps most of them.
func partitionsGiven(m *message, e *Event) bool {
	if bytes.HasPrefix(m.after, []byte("(EAGER) ")) {
		_, held, _ := bytes.Cut(m.after, []byte(" with "))
		e.Count = leading(held)
	}
	return true
}

// syncError reads "Broker: Unknown member: rejoining". Not every error has the prefix.
func syncError(m *message, e *Event) bool {
	why, ok := cut(m.text, "synchronization failed: ", ": rejoining")
	e.Text = m.names.Text(withoutTail(why))
	return ok || len(why) > 0
}

// delegated reads what made the application be called, behind the name of a queue.
func delegated(m *message, e *Event) bool {
	_, why, _ := bytes.Cut(m.after, []byte(" on queue "))
	_, why, _ = bytes.Cut(why, []byte(": "))
	e.Text = m.names.Text(withoutTail(why))
	return true
}

func unlessSuccess(m *message, e *Event) bool {
	if e.Text == "Success" {
		e.Text = ""
	}
	return named(m, e)
}

func inMillis(_ *message, e *Event) bool {
	_, err := strconv.Atoi(e.Text)
	e.Text += " ms"
	return err == nil
}

// leavingGroup marks the library's own line where a wrapper has dropped the client's name. The application's echo ends earlier.
func leavingGroup(m *message, e *Event) bool {
	if e.Client == "" && containsAny(m.after, "leaving group") {
		e.Reason = trace.Left
	}
	return true
}

// newMemberID reads "\"m\" -> \"\"". Older and newer versions write "(not-set)" where there is none.
func newMemberID(m *message, e *Event) bool {
	former, id, ok := bytes.Cut(m.after, []byte(" -> "))
	e.Other, e.Member = m.names.member(quoted(former)), m.names.member(quoted(id))
	if e.Other == e.Member {
		e.Kind = NoKind
	}
	return ok
}

// quoted returns what stands in quotes at the beginning of text.
func quoted(text []byte) []byte {
	id, _ := cut(text, "\"", "\"")
	if string(id) == "(not-set)" {
		return nil
	}
	return id
}

// newCoordinator reads "3 -> 2". That there is none any more is told by another message with its cause.
func newCoordinator(m *message, e *Event) bool {
	_, id, ok := bytes.Cut(m.after, []byte(" -> "))
	if e.Broker = leading(id); e.Broker < 0 {
		e.Kind = NoKind
	}
	return ok
}

// statedReason keeps the reason of a member that has partitions. A starting client reports changed metadata as well.
func statedReason(m *message, e *Event) bool {
	if !containsAny(m.after, "without an assignment", "without assignment", "with 0 ") {
		e.ClientReason = e.Text
	}
	return true
}

func rdkafkaGroup(m *message, e *Event) bool {
	if group, ok := cut(m.before, "Group \"", "\""); ok {
		e.Group = m.names.Text(group)
	}
	return true
}

func notDebug(m *message, _ *Event) bool { return !containsAny(m.before, "%7|") }

// onlyErrorCode yields to the full message, which also has the limit.
func onlyErrorCode(m *message, e *Event) bool {
	return notDebug(m, e) && !containsAny(m.after, "ms) exceeded by ")
}
