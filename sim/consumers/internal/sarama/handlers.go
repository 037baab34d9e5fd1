package sarama

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
)

// handlersBusy reports whether a call of ConsumeClaim() has not come back to its channel.
func (p *sarama) handlersBusy() bool { return p.handlers.Kind != core.WaitRecords }

// handlersDue returns when the handlers go on although nothing arrives.
func (p *sarama) handlersDue() clock.Time {
	switch {
	case p.handlersBusy():
		return p.handlers.Until
	case p.claimsRun() && p.fetchRuns():
		return p.fetch.batch
	}
	return clock.Never
}

// strides returns the instant until which what the handlers do needs no steps of its own; 0 when it does. Marks that
// they set make the next tick of the commits one that counts.
func (p *sarama) strides() clock.Time {
	until := p.nextDue()
	if p.offsets.running {
		until = min(until, p.offsets.wakes)
	}
	if p.CommitsManually() || p.handlersDue() >= until || !p.justConsumes() || !p.MayStride(p.handlers.Kind, until, p.chunk()*len(p.Assigned)) {
		return 0
	}
	return until
}

// justConsumes reports whether nothing is under way but Fetches, and handlers that work on what they bring.
func (p *sarama) justConsumes() bool {
	c := core.CoordinatorConn
	return p.consume.stage == saramaInSession && p.claimsRun() && p.fetchRuns() && !p.fetch.cut && !p.session.rejoin &&
		len(p.Outstanding) == 0 && len(p.lines[c].waiting) == 0 && len(p.lines[core.NodeConn].waiting) == 0
}

func (p *sarama) ReadsAt() clock.Time { return p.handlersDue() }
func (p *sarama) ReadOn()             { p.handlersWake() }

// claimsRun reports whether handlers take what is fetched: not any more once a session is over.
func (p *sarama) claimsRun() bool {
	return p.fetch.claims && !p.session.over && p.consume.stage != saramaReleases
}

// handlersWake lets the handlers of the claims go on: they finish what they were busy with, and take the next batch. It
// reports whether they did.
func (p *sarama) handlersWake() bool {
	switch {
	case p.handlersBusy() && p.Now >= p.handlers.Until:
		if p.handlers.Kind == core.WaitStall {
			p.RecordStallEnd(p.handlers.Since)
		}
		p.handlers = core.Wait{Until: clock.Never}
		p.handled(p.fetch.took)
	case p.handlersBusy() || !p.claimsRun():
		return false
	case p.Asked.Stall > 0 && (p.fetch.batch == clock.Never || p.Now >= p.fetch.batch && p.fetchRuns()):
		d := p.Asked.Stall
		p.Asked.Stall = 0
		p.handlers = core.Wait{Kind: core.WaitStall, Since: p.Now, Until: p.Now.Add(d)}
		p.RecordStall(d)
	case p.Now >= p.fetch.batch && p.fetchRuns():
		p.takeBatch()
	default:
		return false
	}
	return true
}

// takeBatch lets the handlers work on what has been fetched. Each claim has a handler of its own.
func (p *sarama) takeBatch() {
	n, busiest := 0, 0
	if p.Loaded() {
		if late := p.Now.Sub(p.fetch.batch) > 0; late { // the process was frozen, or cut off, and has to ask again
			p.fetch.at = p.Now
			p.awaitBatch()
			return
		}
		p.fetch.at, p.fetch.got = p.Now, p.Now
		n, busiest = p.takeChunks()
	}
	d := p.Takes(busiest)
	if d == 0 {
		p.handled(n)
		return
	}
	p.fetch.took = n
	p.handlers = core.Wait{Kind: core.WaitProcessing, Since: p.Now, Until: p.Now.Add(d)}
	p.RecordProcessing(n, d)
}

// takeChunks hands the handlers their next records. It returns the total, and the most that one handler got. A handler
// cannot help with another partition, unless records take no time.
func (p *sarama) takeChunks() (total, busiest int) {
	if each := p.Plan.PerRecord; each.IsConstant() && each.A == 0 {
		total = p.Fetchable(p.chunk() * len(p.Assigned))
		p.Take(total)
		return total, 0
	}
	chunk := int64(p.chunk())
	for i := range p.Positions.Load.At {
		n := int(min(p.Left(i), chunk))
		total, busiest = total+n, max(busiest, n)
	}
	p.TakeSpread(total, busiest)
	return total, busiest
}

// handled marks n records, and lets the handlers wait for more.
func (p *sarama) handled(n int) {
	if p.fetch.took = 0; n > 0 {
		p.Handle(n)
		p.offsets.manual = p.CommitsManually()
	}
	p.awaitBatch()
}

// chunk returns how many records a handler works on before it looks whether its session is over, which in truth it
// does after each.
func (p *sarama) chunk() int {
	each := p.Plan.PerRecord.Quantile(0.5)
	if each <= 0 {
		return saramaChannelSize
	}
	return int(min(max(1, saramaHandlersChunk/each), saramaChannelSize))
}

// awaitBatch lets the handlers wait for what the next Fetch brings, unless working on it takes no time ever.
func (p *sarama) awaitBatch() {
	f := &p.fetch
	f.batch = clock.Never
	switch d := p.Plan.Processing; {
	case p.Loaded():
		if next := p.NextRecord(); next < clock.Never {
			f.batch = max(next, f.at, p.Now).Add(saramaFetchTrip)
		}
	case !d.IsConstant() || d.A > 0:
		f.batch = max(p.fetched(), p.Now.Add(time.Millisecond))
	}
}
