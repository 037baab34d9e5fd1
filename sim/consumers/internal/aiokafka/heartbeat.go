package aiokafka

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// aioHeartbeat is the coroutine that sends heartbeats. It runs from the end of a join to the next JoinGroup, or until
// the member id is lost. aiokafka: GroupCoordinator._heartbeat_routine.
type aioHeartbeat struct {
	runs   bool
	awaits python.Awaits
	wakeAt clock.Time // end of its sleep
	sentAt clock.Time
	okAt   clock.Time  // the last successful answer
	ticket wire.Ticket // of the heartbeat, or the LeaveGroup, that it awaits
}

// due returns when the coroutine goes on by itself.
func (h *aioHeartbeat) due() clock.Time {
	if h.runs && h.awaits == python.AwaitsNothing {
		return h.wakeAt
	}
	return clock.Never
}

// startHeartbeats begins with a sleep of heartbeat.interval.ms.
func (p *aiokafka) startHeartbeats() {
	p.heartbeat = aioHeartbeat{runs: true, okAt: p.Now, wakeAt: p.Now.Add(p.Plan.Config.HeartbeatInterval)}
}

// heartbeatWakes sends the heartbeat that is due, when the coordinator is known.
func (p *aiokafka) heartbeatWakes() {
	h := &p.heartbeat
	if !p.coordinatorKnown() {
		h.awaits = python.AwaitsLookup
		return
	}
	h.awaits, h.sentAt = python.AwaitsHeartbeat, p.Now
	h.ticket = p.Send(core.CoordinatorConn, p.HeartbeatRequest(), p.Plan.Config.RequestTimeout)
}

// heartbeatAnswered handles a heartbeat's answer, unless the coroutine was stopped meanwhile.
// aiokafka: GroupCoordinator._do_heartbeat.
func (p *aiokafka) heartbeatAnswered(sent core.PendingRequest, err wire.Err) {
	h := &p.heartbeat
	if !h.runs || sent.Ticket != h.ticket {
		return
	}
	p.RecordAnswer(trace.HeartbeatAnswered, sent.Member, err)
	h.awaits, h.wakeAt = python.AwaitsNothing, p.Now.Add(p.Plan.Config.RetryBackoff)
	switch err {
	case wire.RebalanceInProgress:
		p.requestRejoin("group is already rebalancing")
		p.heartbeatSucceeded()
	case wire.None:
		p.heartbeatSucceeded()
	case wire.NetworkException, wire.NotCoordinator, wire.CoordinatorNotAvailable:
		p.coordinatorDead("heartbeat failed: " + err.String())
	case wire.IllegalGeneration, wire.UnknownMemberID:
		p.reset(wire.Heartbeat, err)
	default:
		h.runs = false
		p.pushError(err)
		return
	}
	if p.Now > h.okAt.Add(p.Plan.Config.SessionTimeout) {
		p.coordinatorDead("heartbeat session expired")
	}
	if h.runs {
		p.watchIdling()
	}
}

// heartbeatSucceeded lets the coroutine sleep for the rest of the interval.
func (p *aiokafka) heartbeatSucceeded() {
	h := &p.heartbeat
	h.okAt = p.Now
	h.wakeAt = max(p.Now, h.sentAt.Add(p.Plan.Config.HeartbeatInterval)).Add(python.WakeCost)
}

// idleSince reports since when the application does not fetch.
func (p *aiokafka) idleSince() (since clock.Time, ok bool) {
	return p.application.fetchedAt, !p.application.fetching
}

// idles reports whether the application has not fetched for max.poll.interval.ms.
func (p *aiokafka) idles() bool {
	since, ok := p.idleSince()
	return ok && p.Now >= since.Add(p.Plan.Config.MaxPollInterval)
}

// watchIdling leaves the group when the application has not fetched for too long, and wakes up for that at the latest.
func (p *aiokafka) watchIdling() {
	h := &p.heartbeat
	since, ok := p.idleSince()
	if !ok {
		return
	}
	if over := since.Add(p.Plan.Config.MaxPollInterval); p.Now < over {
		h.wakeAt = min(h.wakeAt, over)
		return
	}
	p.RecordPollTimeout(since)
	h.awaits = python.AwaitsLeave
	if p.sendLeave(core.LeavesUnpolled) {
		h.ticket = p.Tickets
		return
	}
	p.leftIdling()
}

// leftIdling ends the membership that was given up.
func (p *aiokafka) leftIdling() {
	p.reset(wire.LeaveGroup, wire.None)
}

// sendLeave tells the coordinator that a dynamic member of a generation goes. It reports whether there is an answer to
// wait for. aiokafka: GroupCoordinator._maybe_leave_group.
func (p *aiokafka) sendLeave(reason string) bool {
	if p.Who.Instance != "" || p.Generation <= 0 || p.Coordinator < 0 {
		return false
	}
	p.RecordLeave(reason)
	p.Send(core.CoordinatorConn, p.LeaveRequest(""), p.Plan.Config.RequestTimeout)
	return true
}
