package aiokafka

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
	"simulate/sim/wire"
)

// aioLookup is the search for the coordinator. aiokafka: GroupCoordinator.ensure_coordinator_known.
type aioLookup struct {
	asked   bool       // a FindCoordinator is outstanding
	retryAt clock.Time // end of the back-off after a failed one; clock.Never while one is outstanding
}

// coordinatorKnown reports whether the coordinator is known; if not it looks for it.
func (p *aiokafka) coordinatorKnown() bool {
	l := &p.lookup
	switch {
	case p.Coordinator >= 0:
		return true
	case l.asked || p.Now < l.retryAt:
	case p.Conns[core.NodeConn].Unavailable(p.Now):
		l.retryAt = p.Now.Add(p.Plan.Config.RetryBackoff)
	default:
		l.asked, l.retryAt = true, clock.Never
		p.Send(core.NodeConn, p.FindRequest(), p.Plan.Config.RequestTimeout)
	}
	return false
}

// coordinatorFound handles the answer.
func (p *aiokafka) coordinatorFound(r wire.Response) {
	h := &p.heartbeat
	p.lookup, p.coordination.runs = aioLookup{}, true
	if r.Err != wire.None {
		p.lookup.retryAt = p.Now.Add(p.Plan.Config.RetryBackoff)
		if !core.MayPass(r.Err) {
			p.pushError(r.Err)
		}
	} else {
		found := r.Body.(*wire.FindCoordinatorResponse).Broker
		if p.Conns[core.CoordinatorConn].Broker != found {
			p.Disconnect(core.CoordinatorConn)
		}
		p.TakeCoordinator(found)
		p.Connect(core.CoordinatorConn)
	}
	if h.awaits == python.AwaitsLookup {
		h.awaits, h.wakeAt = python.AwaitsNothing, max(p.Now, p.lookup.retryAt)
	}
}

// coordinatorDead forgets the coordinator, for which the coordination looks at once.
func (p *aiokafka) coordinatorDead(why string) {
	p.coordination.runs = true
	p.ForgetCoordinator(why)
}

// Failed hands the loss of its connection to whoever sent the request.
func (p *aiokafka) Failed(sent core.PendingRequest) {
	if sent.Conn == core.CoordinatorConn {
		p.coordinatorDead(sent.API.String() + " failed")
	}
	p.Answered(sent, sent.Lost())
}

func (p *aiokafka) Answered(sent core.PendingRequest, r wire.Response) {
	if r.Err == wire.NotCoordinator || r.Err == wire.CoordinatorNotAvailable {
		p.coordinatorDead(sent.API.String() + " failed: " + r.Err.String())
	}
	switch sent.API {
	case wire.JoinGroup:
		p.joinAnswered(r)
	case wire.SyncGroup:
		p.syncAnswered(r)
	case wire.Heartbeat:
		p.heartbeatAnswered(sent, r.Err)
	case wire.OffsetCommit:
		p.commitAnswered(sent, core.CommitError(r))
	case wire.OffsetFetch:
		p.positionsAnswered(sent, r)
	case wire.FindCoordinator:
		p.coordinatorFound(r)
	case wire.LeaveGroup:
		p.leaveAnswered(sent)
	}
}

// leaveAnswered ends stop(), or the membership of an idle member.
func (p *aiokafka) leaveAnswered(sent core.PendingRequest) {
	switch h := &p.heartbeat; {
	case sent.Ticket != h.ticket:
	case p.coordination.stage == aioLeaves:
		p.exit()
	case h.awaits == python.AwaitsLeave:
		p.leftIdling()
	}
}
