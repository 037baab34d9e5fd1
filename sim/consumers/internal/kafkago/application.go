package kafkago

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// goApp is the goroutine of the application: it reads messages, handles them, and commits.
// kafka-go: Reader.ReadMessage, CommitMessages.
type goApp struct {
	wait       core.Wait
	handling   int             // messages that it has got and not handled yet
	generation wire.Generation // in which it got them
}

// appGoes lets the application go on. It reports whether it went on.
func (p *kafkaGo) appGoes() bool {
	r := &p.app
	switch {
	case p.Asked.Commit:
		p.Asked.Commit = false
		if p.group.stage == goRuns && len(p.Assigned) > 0 && !p.commits.busy() {
			p.commit()
		}
	case r.wait.Kind == core.WaitStall && p.Asked.Stall > 0:
		r.wait.Until = r.wait.Until.Add(p.Asked.Stall)
		p.Asked.Stall = 0
	case r.wait.Kind == core.WaitCommit && p.commits.busy(), p.Now < r.wait.Until && r.wait.Kind != core.WaitCommit && !p.readable():
		return p.stalls()
	default:
		p.appWakes()
	}
	return true
}

// readable reports whether the application waits for messages and there are some.
func (p *kafkaGo) readable() bool {
	return p.app.wait.Kind == core.WaitRecords && p.Asked.Stall == 0 && p.group.stage == goRuns && p.NextRecord() <= p.Now
}

// stalls begins a stall, if the application was told to and waits for messages. It reports whether it did.
func (p *kafkaGo) stalls() bool {
	d := p.Asked.Stall
	if d == 0 || p.app.wait.Kind != core.WaitRecords {
		return false
	}
	p.Asked.Stall = 0
	p.appWaits(core.WaitStall, p.Now.Add(d))
	p.RecordStall(d)
	return true
}

func (p *kafkaGo) appWaits(kind core.WaitKind, until clock.Time) {
	p.app.wait = core.Wait{Kind: kind, Since: p.Now, Until: until}
}

// appWakes goes on after whatever the application waited for.
func (p *kafkaGo) appWakes() {
	switch p.app.wait.Kind {
	case core.WaitRecords:
		p.read()
		return
	case core.WaitProcessing:
		p.handled()
		return
	case core.WaitStall:
		p.RecordStallEnd(p.app.wait.Since)
	}
	p.appWaits(core.WaitRecords, clock.Never)
}

// read takes messages from the queue, and handles them one after the other: as many as take a moment together.
func (p *kafkaGo) read() {
	most := p.Fetchable(goQueueCapacity)
	n, takes := 0, time.Duration(0)
	for n < most && takes < goLump {
		n, takes = n+1, takes+p.Takes(1)
	}
	p.Take(n)
	p.app.handling, p.app.generation = n, p.Generation
	p.appWaits(core.WaitProcessing, p.Work(takes))
}

// handled commits what the application is done with, unless its generation has ended: then another reader gets it again.
func (p *kafkaGo) handled() {
	if p.group.stage != goRuns || p.app.generation != p.Generation {
		p.appWaits(core.WaitRecords, clock.Never)
		return
	}
	p.Handle(p.app.handling)
	if p.Plan.Config.CommitInterval > 0 { // the commit loop sends it
		p.appWaits(core.WaitRecords, clock.Never)
		return
	}
	p.appWaits(core.WaitCommit, clock.Never)
	if !p.commits.busy() {
		p.commit()
	}
}
