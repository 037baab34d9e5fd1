package java

import (
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// positionsAnswered handles an OffsetFetch response. Kafka: OffsetFetchResponseHandler.
func (p *java) positionsAnswered(sent core.PendingRequest, r wire.Response) {
	if p.Positions.Ticket != sent.Ticket {
		return
	}
	p.Positions.Ticket = 0
	switch r.Err {
	case wire.None:
		if !p.HasPositions() {
			p.fetchBegins()
		}
		p.poll.noOffset = !p.TakeOffsets(r)
		if p.commitsFirstPositions() {
			p.RequestCommit()
		}
		return
	case wire.NotCoordinator, wire.CoordinatorNotAvailable:
		p.coordinatorErred(r.Err)
	default:
		if !core.MayPass(r.Err) {
			p.poll.fatal = r.Err
		}
	}
	p.Positions.RetryAt = p.Now.Add(p.RetryBackoff(p.Positions.Failed))
	p.Positions.Failed++
}

// fetchBegins notes the first Fetch of an assignment. A member that subscribes by pattern has asked for metadata
// once more when it had joined, and gets them behind that Fetch (recorded).
func (p *java) fetchBegins() {
	p.poll.fetchAt = p.Now
	if p.Subscription.Pattern != nil && !p.Machine.MatchesLate {
		p.Metadata.Refreshed = p.Now.Add(core.FetchCycle)
	}
}

// commitsFirstPositions reports whether Spring commits positions that auto.offset.reset=latest chose, so that the next
// owner skips no records. Spring: AssignmentCommitOption.LATEST_ONLY_NO_TX.
func (p *java) commitsFirstPositions() bool {
	c := &p.Plan.Config
	if p.Profile.Framework != core.Spring || !p.Loaded() || c.AutoCommit || c.AutoOffsetReset != "latest" || !p.canCommit() {
		return false
	}
	for _, tp := range p.Assigned {
		if _, ok := p.Env.Records.Committed(tp); !ok {
			return p.batch.since == 0
		}
	}
	return false
}
