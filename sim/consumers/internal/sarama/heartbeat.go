package sarama

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// saramaHeartbeatLoop is the heartbeat goroutine of a session. sarama: consumerGroupSession.heartbeatLoop.
type saramaHeartbeatLoop struct {
	running bool
	dying   bool       // it is to end as soon as it waits for nothing but time
	calls   bool       // it waits for an answer
	tick    clock.Time // the next tick of its ticker; a tick that nobody takes waits, one at most
	wakes   clock.Time // when it goes on, unless it waits for an answer
	retries int        // Metadata.Retry.Max, of what fails in a row
	pauses  bool       // when an answer comes, it waits for Metadata.Retry.Backoff

	// The session's last heartbeat request. The session keeps its member ID when Consume() has had to forget it.
	request wire.Request
}

func (p *sarama) heartBegins() {
	p.heart = saramaHeartbeatLoop{
		running: true, retries: saramaMetadataRetries, wakes: p.Now, tick: p.Now.Add(p.Plan.Config.HeartbeatInterval),
	}
}

// heartDue returns when the goroutine goes on although nothing arrives. While Consume() joins again it has the
// generation locked.
func (p *sarama) heartDue() clock.Time {
	if p.heart.calls || p.session.rejoining {
		return clock.Never
	}
	return p.heart.wakes
}

// heartWakes lets the goroutine go on if its time has come. It reports whether it did.
func (p *sarama) heartWakes() bool {
	h := &p.heart
	switch {
	case !h.running || h.calls:
		return false
	case h.dying:
		p.heartStops("the heartbeat goroutine has stopped")
		return true
	case p.Now < p.heartDue():
		return false
	}
	for h.tick <= p.Now {
		h.tick = h.tick.Add(p.Plan.Config.HeartbeatInterval)
	}
	p.beat()
	return true
}

// beat sends a heartbeat, after looking for an unknown coordinator.
func (p *sarama) beat() {
	h := &p.heart
	h.calls = true
	if p.Coordinator < 0 {
		p.inquire(saramaHeartCaller, wire.FindCoordinator)
		return
	}
	p.noteMembership()
	p.call(saramaHeartCaller, core.CoordinatorConn, h.request)
}

// noteMembership lets the heartbeats carry the member's generation, if it has one.
func (p *sarama) noteMembership() {
	if p.Generation != wire.NoGeneration {
		p.heart.request = p.HeartbeatRequest()
	}
}

// heartInformed goes on when it has looked for the coordinator. What it does after an error that the coordinator
// answered with does not depend on that.
func (p *sarama) heartInformed(ok bool) {
	h := &p.heart
	h.calls = false
	switch {
	case h.pauses || !ok && h.retries > 0:
		h.pauses = false
		h.retries--
		h.wakes = p.Now.Add(p.Plan.Config.RetryBackoff)
	case ok:
		h.wakes = p.Now
	default:
		p.heartStops("rebalance failed due to " + saramaOutOfBrokers.Exception)
	}
}

// heartbeatAnswered handles a heartbeat's answer. A lost connection is opened again at once, three times.
func (p *sarama) heartbeatAnswered(sent core.PendingRequest, err wire.Err) {
	h := &p.heart
	h.calls, h.wakes = false, h.tick
	p.RecordAnswer(trace.HeartbeatAnswered, sent.Member, err)
	switch err {
	case wire.None:
		h.retries = saramaMetadataRetries
	case wire.RebalanceInProgress:
		h.retries = saramaMetadataRetries
		p.triggerRebalance("group is rebalancing")
	case wire.NetworkException, wire.NotCoordinator, wire.CoordinatorNotAvailable:
		p.heartbeatFailed(sent, err)
	case wire.UnknownMemberID:
		p.heartStops("member id is not known by the group coordinator")
	case wire.IllegalGeneration:
		p.heartStops("generation id is not current")
	case wire.FencedInstanceID:
		p.heartStops("group instance id has been fenced")
	default:
		p.heartStops(err.String())
	}
}

func (p *sarama) heartbeatFailed(sent core.PendingRequest, err wire.Err) {
	h := &p.heart
	lost := err == wire.NetworkException
	if lost {
		p.Disconnect(sent.Conn)
	}
	switch {
	case h.retries <= 0:
		p.heartStops("rebalance failed due to " + saramaError(err).Exception)
	case lost:
		h.retries--
		h.wakes = p.Now
	default:
		h.calls, h.pauses = true, true
		p.ForgetCoordinator("error response " + err.String())
		p.inquire(saramaHeartCaller, wire.FindCoordinator)
	}
}

// heartStops ends the goroutine, and with it the session.
func (p *sarama) heartStops(reason string) {
	p.heart = saramaHeartbeatLoop{wakes: clock.Never}
	if p.consume.stage != saramaQuiets {
		p.cancel(reason)
	}
}
