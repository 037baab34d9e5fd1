package kafkapython

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// pythonHeartbeat is the coroutine that sends heartbeats. It sleeps, or waits for one answer; only when it wakes it
// looks at the session, at max.poll.interval.ms and at whether the next heartbeat is due.
// kafka-python: BaseCoordinator._heartbeat_loop, Heartbeat.
type pythonHeartbeat struct {
	enabled  bool
	awaits   python.Awaits
	wakeAt   clock.Time // end of its sleep
	failed   bool       // the last heartbeat: the next one follows after retry.backoff.ms
	sentAt   clock.Time
	resetAt  clock.Time // of all time-outs
	gotAt    clock.Time // the last successful answer
	polledAt clock.Time
}

// enableHeartbeat wakes the coroutine up, with all time-outs started anew.
func (p *kafkaPython) enableHeartbeat() {
	p.heartbeat.enabled = true
	p.resetTimeouts()
	p.heartbeat.wakeAt = p.Now
}

func (p *kafkaPython) resetTimeouts() {
	h := &p.heartbeat
	h.resetAt, h.polledAt, h.failed = p.Now, p.Now, false
}

// heartbeatDue returns when the coroutine goes on by itself.
func (p *kafkaPython) heartbeatDue() clock.Time {
	if h := &p.heartbeat; h.enabled && h.awaits == python.AwaitsNothing {
		return h.wakeAt
	}
	return clock.Never
}

// nextHeartbeat returns when the next heartbeat is due.
func (p *kafkaPython) nextHeartbeat() clock.Time {
	h := &p.heartbeat
	if h.failed {
		return max(h.sentAt, h.resetAt).Add(p.Plan.Config.RetryBackoff)
	}
	return max(h.sentAt, h.resetAt).Add(p.Plan.Config.HeartbeatInterval)
}

// heartbeatRound lets the coroutine go on until it sleeps or waits.
func (p *kafkaPython) heartbeatRound() {
	h := &p.heartbeat
	if p.State == core.Stable && !p.coordinatorUnknown() && p.Now >= max(h.gotAt, h.resetAt).Add(p.Plan.Config.SessionTimeout) {
		p.coordinatorDead("Heartbeat session expired")
	}
	switch next := p.nextHeartbeat(); {
	case p.State != core.Stable:
		h.enabled = false
	case p.coordinatorUnknown():
		if h.awaits = python.AwaitsLookup; !p.findCoordinator() {
			p.heartbeatLookupFailed()
		}
	case p.Now >= p.polledAt().Add(p.Plan.Config.MaxPollInterval):
		p.pollTimedOut()
	case p.Now < next:
		h.wakeAt = next.Add(python.WakeCost)
	default:
		h.sentAt, h.failed, h.awaits = p.Now, false, python.AwaitsHeartbeat
		p.Send(core.CoordinatorConn, p.HeartbeatRequest(), p.Plan.Config.RequestTimeout)
	}
}

// heartbeatLookupFailed lets the coroutine sleep before it looks for the coordinator again.
func (p *kafkaPython) heartbeatLookupFailed() {
	if h := &p.heartbeat; h.awaits == python.AwaitsLookup {
		h.awaits, h.wakeAt = python.AwaitsNothing, p.Now.Add(p.Plan.Config.RetryBackoff)
	}
}

// pollTimedOut gives the membership up because the application has not polled for too long: when LeaveGroup is
// answered, or at once if none is sent.
func (p *kafkaPython) pollTimedOut() {
	p.RecordPollTimeout(p.polledAt())
	if p.sendLeave(core.LeavesUnpolled) {
		p.heartbeat.awaits = python.AwaitsLeave
		return
	}
	p.reset(wire.LeaveGroup, wire.None, "")
}

// heartbeatAnswered handles a heartbeat's answer, whatever has become of the membership that it was sent under.
// kafka-python: BaseCoordinator._handle_heartbeat_response, _do_heartbeat.
func (p *kafkaPython) heartbeatAnswered(sent core.PendingRequest, err wire.Err) {
	p.RecordAnswer(trace.HeartbeatAnswered, sent.Member, err)
	h := &p.heartbeat
	h.awaits, h.wakeAt = python.AwaitsNothing, p.Now
	switch err {
	case wire.None:
		h.gotAt = p.Now
		return
	case wire.RebalanceInProgress:
		h.gotAt = p.Now
		if !p.rejoinNeeded {
			p.requestRejoin("group is already rebalancing")
		}
		return
	case wire.IllegalGeneration:
		p.reset(wire.Heartbeat, err, p.MemberID)
	case wire.UnknownMemberID:
		p.reset(wire.Heartbeat, err, "")
	case wire.NetworkException, wire.NotCoordinator, wire.CoordinatorNotAvailable:
		p.coordinatorDead("heartbeat failed: " + err.String())
	case wire.FencedInstanceID:
		h.enabled = false // nothing else tells the application; its next commit will
	}
	h.failed = true
}
