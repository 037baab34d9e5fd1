package java

import (
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// membershipIsLost reports whether what is assigned counts as lost, not as handed back: the membership was
// forgotten, or close() or unsubscribe() came in the middle of a rebalance.
func (p *java) membershipIsLost() bool {
	rebalancing := p.State == core.Preparing || p.State == core.Completing
	return p.Generation == wire.NoGeneration || p.MemberID == "" || (p.closing() || p.poll.unsubscribing) && rebalancing
}

// resetOnError forgets the membership because of the error in a response.
// Kafka: AbstractCoordinator.resetStateOnResponseError.
func (p *java) resetOnError(api wire.API, err wire.Err) {
	p.reset(api.String(), err, core.Encountered(api, err))
}

// reset forgets the generation and the member id, which survives an ILLEGAL_GENERATION alone, and in old clients
// nothing; the next poll() starts over.
// Kafka: AbstractCoordinator.resetStateAndRejoin.
func (p *java) reset(where string, err wire.Err, reason string) {
	keeps := p.MemberID
	if err != wire.IllegalGeneration || p.Machine.ForgetsID {
		keeps = ""
	}
	p.RecordReset(where, err, keeps)
	p.needsPrepare = true
	p.requestRejoin(reason)
}

func (p *java) requestRejoin(reason string) {
	p.rejoinNeeded = true
	p.RequestRejoin(reason)
}

// sendLeave tells the coordinator that a member goes. Nobody waits for the answer, and it is never sent again.
// Kafka: AbstractCoordinator.maybeLeaveGroup.
func (p *java) sendLeave(operation core.MembershipOperation, reason string) {
	stays := operation == core.RemainInGroup || operation == core.LeaveByDefault && p.Who.Instance != ""
	if stays || p.State == core.Unjoined || p.MemberID == "" || p.coordinatorUnknown() {
		return
	}
	p.RecordLeave(reason)
	p.Send(core.CoordinatorConn, p.LeaveRequest(reason), p.Plan.Config.RequestTimeout)
}
