package java

import (
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// Failed hands the loss of its connection to whoever sent the request.
func (p *java) Failed(sent core.PendingRequest) {
	if sent.Conn == core.CoordinatorConn {
		p.coordinatorLost("disconnected", false)
	}
	p.Answered(sent, sent.Lost())
}

func (p *java) Answered(sent core.PendingRequest, r wire.Response) {
	switch sent.API {
	case wire.JoinGroup:
		p.joinWasAnswered(sent, r)
	case wire.SyncGroup:
		p.syncWasAnswered(sent, r)
	case wire.Heartbeat:
		p.heartbeatAnswered(sent, r.Err)
	case wire.OffsetCommit:
		p.commitAnswered(sent, core.CommitError(r))
	case wire.OffsetFetch:
		p.positionsAnswered(sent, r)
	case wire.FindCoordinator:
		p.coordinatorFound(r)
	case wire.LeaveGroup, wire.Fetch: // only logged
	}
}
