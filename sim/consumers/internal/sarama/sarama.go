// Package sarama models the consumer group of IBM/sarama.
package sarama

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// sarama is a consumer on sarama: the application calls Consume() in a loop, a session has goroutines of its own
// for heartbeats, commits and every claim, and all of them share the mutex of the connection to their broker.
type sarama struct {
	core.Client

	consume   saramaConsumeLoop
	handlers  core.Wait // of ConsumeClaim(): WaitRecords while they have nothing to do
	session   saramaSession
	heart     saramaHeartbeatLoop
	offsets   saramaOffsetManager
	fetch     saramaBrokerConsumer
	lines     [core.NumConns]saramaLine
	inquiries [saramaNumCallers]saramaInquiry
}

// saramaCaller is the goroutine that a request is for.
type saramaCaller uint8

const (
	saramaConsumeCaller saramaCaller = iota // the application's, inside Consume() or Close()
	saramaHeartCaller
	saramaOffsetsCaller
	saramaFetchCaller
	saramaNumCallers
)

func startSarama(c core.Client) core.Process {
	p := &sarama{Client: c}
	p.Owner = p
	p.heart.wakes, p.offsets.wakes, p.session.watch = clock.Never, clock.Never, clock.Never
	p.fetchEnds()
	for i := range p.inquiries {
		p.inquiries[i].again = clock.Never
	}
	p.wait(core.WaitBoot, p.Now.Add(p.Env.Work.Draw(p.Plan.Boot)))
	return p
}

// Step lets all goroutines go on as far as they can at this instant. The effects are valid until the next step.
func (p *sarama) Step(now clock.Time) []core.Effect {
	p.Out = p.Out[:0]
	p.MakeUp(p, now)
	p.Now = now
	for p.consume.wait.Kind != core.WaitExited {
		p.PollNetwork()
		p.fetchGoesOn()
		if !p.inquireAgain() && !p.heartWakes() && !p.offsetsWake() && !p.handlersWake() && !p.consumeWakes() && !p.serveLines() {
			p.StrideUntil = p.strides()
			break
		}
	}
	return p.Out
}

// Wake returns the instant of the next step that is due without any arrival, clock.Never when there is none.
// After a step it is later than that step.
func (p *sarama) Wake() clock.Time {
	if p.consume.wait.Kind == core.WaitExited {
		return clock.Never
	}
	if p.StrideUntil != 0 {
		return p.StrideUntil
	}
	return min(p.nextDue(), p.handlersDue())
}

// nextDue returns when something is due that has nothing to do with the handlers.
func (p *sarama) nextDue() clock.Time {
	at := min(p.consumeDue(), p.heartDue(), p.offsetsDue(), p.fetch.yields, p.NextTimeout())
	for i := range p.inquiries {
		at = min(at, p.inquiries[i].again)
	}
	return at
}

// PollWait returns what the application waits for: its handlers, as long as Consume() waits for them.
func (p *sarama) PollWait() core.Wait {
	if p.handlersBusy() && (p.consume.stage == saramaInSession || p.consume.stage == saramaReleases) {
		return p.handlers
	}
	return p.consume.wait
}

// Aware reports whether the member knows that it has to rejoin, or is on its way.
func (p *sarama) Aware() bool { return p.State != core.Stable || p.session.over }

// Heartbeating reports whether the heartbeat goroutine is at work. A cooperative member that joins again keeps it from
// that.
func (p *sarama) Heartbeating() bool { return p.heart.running && !p.session.rejoining }

// FetchConn returns the connection to the coordinator, which leads some of what the member consumes.
func (p *sarama) FetchConn() core.Conn { return core.CoordinatorConn }

func (p *sarama) exit(reason trace.Reason) {
	p.consume.wait = core.Wait{Kind: core.WaitExited, Since: p.Now, Until: clock.Never}
	p.Exits(reason)
}

// Answered hands an answer to the goroutine that waits for it.
func (p *sarama) Answered(sent core.PendingRequest, r wire.Response) {
	p.heard(p.lines[sent.Conn].caller, sent, r)
}

func (p *sarama) heard(caller saramaCaller, sent core.PendingRequest, r wire.Response) {
	switch {
	case sent.API == wire.Fetch:
		p.fetchReturned()
	case sent.API == wire.Metadata || sent.API == wire.FindCoordinator:
		p.inquiryAnswered(caller, sent.API, r)
	case caller == saramaHeartCaller:
		p.heartbeatAnswered(sent, r.Err)
	case sent.API == wire.OffsetCommit:
		p.commitAnswered(caller, sent, core.CommitError(r))
	case caller == saramaConsumeCaller:
		p.consumeAnswered(sent, r)
	}
}
