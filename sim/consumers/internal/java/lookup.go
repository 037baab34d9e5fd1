package java

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// lookups are those for the coordinator that the running poll(), or close(), makes.
type lookups struct {
	made       bool // one that is not known to have failed
	failed     int
	sleepUntil clock.Time // back-off before the next one
}

// coordinatorUnknown reports whether there is no coordinator to talk to. Asking counts: a coordinator
// whose connection failed and is still in its back-off is forgotten.
// Kafka: AbstractCoordinator.coordinatorUnknown, checkAndGetCoordinator.
func (p *java) coordinatorUnknown() bool {
	if p.Coordinator >= 0 && p.Conns[core.CoordinatorConn].Unavailable(p.Now) {
		p.coordinatorLost("coordinator unavailable", false)
	}
	return p.Coordinator < 0
}

// coordinatorLost forgets the coordinator and, where we are the ones who give it up, closes its connection.
// Kafka: AbstractCoordinator.markCoordinatorUnknown.
func (p *java) coordinatorLost(why string, disconnect bool) {
	if p.ForgetCoordinator(why) && disconnect {
		p.Disconnect(core.CoordinatorConn)
	}
}

// coordinatorErred gives the coordinator up because of an error that it answered with.
func (p *java) coordinatorErred(err wire.Err) {
	p.coordinatorLost("error response "+err.String(), true)
}

// ensureCoordinator reports whether the coordinator is known; if not it looks for it, and the poll thread
// waits for the answer for as long as poll() lasts. The number of attempts starts anew at each poll().
// Kafka: AbstractCoordinator.ensureCoordinatorReady.
func (p *java) ensureCoordinator() bool {
	l := &p.poll.lookups
	if !p.coordinatorUnknown() {
		*l = lookups{}
		return true
	}
	if until := p.lookUp(); p.Now < until {
		p.waitInPoll(core.WaitBackoff, until)
		return false
	}
	p.waitInPoll(core.WaitCoordinator, p.poll.ends)
	return false
}

// lookUp makes the next lookup for poll() or close(), unless one is under way. It returns until when the back-off
// before it lasts.
// Kafka: AbstractCoordinator.ensureCoordinatorReady.
func (p *java) lookUp() (sleeps clock.Time) {
	l := &p.poll.lookups
	if l.made && !p.lookingUp {
		// A lookup succeeded, but the connection to the coordinator is still in its back-off.
		p.sleepBeforeLookup()
	}
	if sleeps = max(l.sleepUntil, p.bootstrapped); p.Now < sleeps {
		return sleeps
	}
	if !p.findCoordinator() {
		p.sleepBeforeLookup()
		return l.sleepUntil
	}
	l.made = true
	return sleeps
}

// findCoordinator asks a broker who coordinates the group, unless that is under way. It reports false when
// there is no broker to ask, because the connection is in its back-off.
// Kafka: AbstractCoordinator.lookupCoordinator.
func (p *java) findCoordinator() bool {
	if p.lookingUp {
		return true
	}
	if p.Conns[core.NodeConn].Unavailable(p.Now) {
		return false
	}
	p.Send(core.NodeConn, p.FindRequest(), p.Plan.Config.RequestTimeout)
	p.lookingUp = true
	return true
}

// coordinatorFound handles the answer. A leader whose metadata have blinked meanwhile, which it compares with those that
// it assigned from, rejoins. Kafka: FindCoordinatorResponseHandler, ConsumerCoordinator.rejoinNeededOrPending.
func (p *java) coordinatorFound(r wire.Response) {
	p.lookingUp = false
	if r.Err != wire.None {
		if !core.MayPass(r.Err) {
			p.poll.fatal = r.Err
		}
		p.lookupFailed()
		return
	}
	p.TakeCoordinator(r.Body.(*wire.FindCoordinatorResponse).Broker)
	if c := &p.Conns[core.CoordinatorConn]; c.State == core.Disconnected && c.Broker != p.Coordinator {
		c.Failed, c.Failures = false, 0 // the back-off is that of the connection to another broker
	}
	p.Connect(core.CoordinatorConn)
	p.heartbeat.sessionUntil = p.Now.Add(p.Plan.Config.SessionTimeout)
	if p.Blinked && p.Leading && p.State == core.Stable {
		p.requestRejoin("cached metadata has changed")
	}
	p.Blinked = false
}

// lookupFailed lets a poll thread that waits for the coordinator sleep before the next try.
func (p *java) lookupFailed() {
	if k := p.poll.wait.Kind; k == core.WaitCoordinator || k == core.WaitClose || p.sync.active {
		p.sleepBeforeLookup()
	}
}

// sleepBeforeLookup makes the next lookup, or the next commit of close(), wait for the retry back-off, and
// before it for a broker that can be asked.
func (p *java) sleepBeforeLookup() {
	l := &p.poll.lookups
	from := p.Now
	if node := &p.Conns[core.NodeConn]; node.Unavailable(p.Now) {
		from = node.RetryAt
	}
	l.sleepUntil = from.Add(p.RetryBackoff(l.failed))
	l.failed++
	l.made = false
}
