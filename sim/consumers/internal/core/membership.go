package core

import (
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// memberState is what a consumer knows of its membership. Kafka: AbstractCoordinator.MemberState.
type memberState uint8

const (
	Unjoined   memberState = iota
	Preparing              // JoinGroup is outstanding
	Completing             // JoinGroup was answered, SyncGroup is outstanding
	Stable
)

// apiKeys are the names that Kafka logs. Kafka: ApiKeys.
var apiKeys = [wire.NumAPIs]string{
	wire.JoinGroup: "JOIN_GROUP", wire.SyncGroup: "SYNC_GROUP", wire.Heartbeat: "HEARTBEAT", wire.OffsetCommit: "OFFSET_COMMIT",
}

func (p *Client) HasNotJoined() bool { return p.State == Unjoined || p.State == Preparing }

// Unchanged reports whether the membership is still the one that a request was sent under. An answer that
// finds another one must not reset it. Kafka: CoordinatorResponseHandler.generationUnchanged.
func (p *Client) Unchanged(sent PendingRequest) bool {
	return sent.Member == p.MemberID && sent.Generation == p.Generation
}

// RecordReset forgets the generation, and keeps of the member id what is given.
func (p *Client) RecordReset(where string, err wire.Err, keeps wire.MemberID) {
	e := trace.Event{
		Kind: trace.MembershipReset, Other: p.MemberID, Member: keeps, Generation: p.Generation, Err: err, Text: where,
	}
	p.MemberID, p.Generation, p.State = keeps, wire.NoGeneration, Unjoined
	p.Record(e)
}

// RequestRejoin notes why the member joins again; the next JoinGroup may say so (KIP-800).
func (p *Client) RequestRejoin(reason string) {
	p.RejoinReason = reason
	p.Record(trace.Event{Kind: trace.RejoinRequested, Member: p.MemberID, Text: reason})
}

// RecordJoin tells that a JoinGroup leaves.
func (p *Client) RecordJoin() {
	p.Record(trace.Event{Kind: trace.JoinSent, Member: p.MemberID, Generation: p.Generation, Text: p.RejoinReason})
}

// RecordLeave tells that a LeaveGroup leaves.
func (p *Client) RecordLeave(reason string) {
	p.Record(trace.Event{Kind: trace.LeaveSent, Member: p.MemberID, Generation: p.Generation, Text: reason})
}

// TakeGeneration takes the membership that a JoinGroup response gives.
func (p *Client) TakeGeneration(r wire.Response) *wire.JoinGroupResponse {
	answer := r.Body.(*wire.JoinGroupResponse)
	p.State, p.MemberID, p.Generation, p.Protocol = Completing, r.Member, r.Generation, answer.Protocol
	p.Leading = answer.Leader == r.Member
	return answer
}

// TakeCoordinator takes the broker that a lookup has named.
func (p *Client) TakeCoordinator(broker int32) {
	p.Coordinator = broker
	p.Record(trace.Event{Kind: trace.CoordinatorFound, Member: p.MemberID})
}

// ForgetCoordinator forgets who coordinates the group. It reports whether that was known.
func (p *Client) ForgetCoordinator(why string) bool {
	if p.Coordinator < 0 {
		return false
	}
	p.Coordinator = -1
	p.Record(trace.Event{Kind: trace.CoordinatorLost, Member: p.MemberID, Text: why})
	return true
}

// Why members leave their groups.
const (
	LeavesUnpolled     = "consumer poll timeout has expired."
	LeavesUnsubscribed = "the consumer unsubscribed from all topics"
	LeavesClosing      = "the consumer is being closed"
)

// LeavingReason is why a member joins that has left its group on its own.
const LeavingReason = "consumer pro-actively leaving the group"

// ReasonOfReset is why a member joins that has forgotten its membership: because of an error, or because it has left.
func ReasonOfReset(where wire.API, err wire.Err) string {
	if err == wire.None {
		return LeavingReason
	}
	return Encountered(where, err)
}

// Encountered is why a member rejoins that has forgotten its membership because of an error.
func Encountered(api wire.API, err wire.Err) string {
	return "encountered " + err.String() + " from " + apiKeys[api] + " response"
}
