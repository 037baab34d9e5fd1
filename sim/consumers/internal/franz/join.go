package franz

import (
	"slices"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// joinAndSync begins to join, once no commit is on its way any more: one that overtook the JoinGroup would fail.
// kgo: groupConsumer.joinAndSync, noCommitDuringJoinAndSync.
func (p *franz) joinAndSync() {
	if p.committing() {
		p.become(franzAwaitsCommit, clock.Never)
		return
	}
	p.Leading = false
	p.startJoin()
}

// startJoin is where an attempt to join starts over, with what it has learned. A process that is told to stop does
// not begin another one.
func (p *franz) startJoin() {
	if p.stopping {
		p.fails(wire.None)
		return
	}
	p.rejoin, p.State = "", core.Preparing
	p.become(franzBuildsJoin, p.Work(franzJoinCost))
}

func (p *franz) sendJoin() {
	p.become(franzJoins, clock.Never)
	p.ask(wire.JoinGroup)
}

// joined handles a JoinGroup response. kgo: groupConsumer.handleJoinResp.
func (p *franz) joined(r wire.Response) {
	switch r.Err {
	case wire.None:
	case wire.MemberIDRequired:
		p.MemberID = r.Member
		p.startJoin()
		return
	case wire.UnknownMemberID:
		p.Record(trace.Event{Kind: trace.MembershipReset, Other: p.MemberID, Generation: p.Generation, Err: r.Err, Text: "JoinGroup"})
		p.MemberID = ""
		p.startJoin()
		return
	default:
		p.fails(r.Err)
		return
	}
	p.manage.answer = p.TakeGeneration(r)
	p.Cooperative = assignors.Cooperative([]string{p.Protocol})
	p.become(franzBuildsSync, p.Work(franzSyncCost))
	if p.Leading {
		p.manage.until = p.manage.until.Add(p.SlowsAssign())
	}
}

// sendSync sends a SyncGroup: everybody's assignment if this member leads and may assign.
func (p *franz) sendSync() {
	p.manage.plan, p.manage.own = nil, nil
	if p.Leading {
		answer := *p.manage.answer
		answer.SkipAssignment = false // kgo assigns all the same, to compare
		plan, err := p.Assign(&answer)
		if err != nil {
			p.fails(wire.UnknownServerError)
			return
		}
		i := slices.IndexFunc(plan, func(a wire.Assignment) bool { return a.Member == p.MemberID })
		if p.manage.plan = plan; p.manage.answer.SkipAssignment && i >= 0 {
			p.manage.plan, p.manage.own = nil, plan[i].Bytes
		}
	}
	p.become(franzSyncs, clock.Never)
	p.ask(wire.SyncGroup)
}

// synced handles a SyncGroup response. A static leader that came back and may not assign rejoins when its own plan
// gives it something else. kgo: groupConsumer.handleSyncResp, joinAndSync.
func (p *franz) synced(r wire.Response) {
	switch r.Err {
	case wire.None:
	case wire.RebalanceInProgress:
		p.startJoin()
		return
	default:
		p.fails(r.Err)
		return
	}
	answer := r.Body.(*wire.SyncGroupResponse)
	assigned, _, err := assignors.DecodeAssignment(answer.Assignment)
	if err != nil {
		p.fails(wire.UnknownServerError)
		return
	}
	if own := p.manage.own; own != nil && !slices.Equal(own, answer.Assignment) {
		p.wantsRejoin("instance group leader restarted and was reassigned old plan, our topic interests changed and we must rejoin to force a rebalance")
	}
	p.beginSession(assigned)
}
