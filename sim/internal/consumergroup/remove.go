package consumergroup

import (
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// leave handles a heartbeat with a leave epoch. A static member that intends to return keeps its partitions, and its
// session keeps running from its last regular heartbeat.
func (x *Machine) leave(g *Group, r *wire.Request, response *wire.Response) *Refusal {
	m, refusal := x.authenticate(g, r.Member, r.Instance)
	if refusal != nil {
		return x.abort(refusal)
	}
	response.Member, response.Generation, response.Body = r.Member, r.Generation, &wire.ConsumerGroupHeartbeatResponse{}
	x.emit(g, trace.Event{Kind: trace.LeaveReceived, Member: m.id, Instance: r.Instance, Protocol: wire.ConsumerProtocol, Generation: r.Generation})
	if r.Generation == wire.LeaveEpoch {
		x.emitRemoved(g, m, trace.Event{Reason: trace.Left})
		x.remove(g, trace.Left, m)
		return nil
	}
	away := *m
	away.Assignment = &Assignment{Epoch: r.Generation, PreviousEpoch: m.PreviousEpoch, State: m.State, Assigned: grantAll(partitionsOf(m.Assigned), 0)}
	x.emitAssignment(g, &away, trace.StaticLeft)
	x.write(g, AssignmentRecord, string(m.id), away.Assignment)
	x.cause = Cause{trace.StaticLeft, m.id, m.Instance}
	x.commit(g)
	return nil
}

func (x *Machine) emitRemoved(g *Group, m *member, e trace.Event) {
	e.Kind, e.Member, e.Instance, e.Since, e.Generation = trace.MemberRemoved, m.id, m.Instance, m.heardAt, m.Epoch
	x.emit(g, e)
}

func (x *Machine) writeRemoval(g *Group, m *member) {
	for _, kind := range [...]RecordType{AssignmentRecord, TargetRecord, MemberRecord} {
		x.write(g, kind, string(m.id), nil)
	}
}

// remove takes members out with one epoch bump, or downgrades the group if only classic members remain.
//
// Kafka: GroupMetadataManager.consumerGroupFenceMembers.
func (x *Machine) remove(g *Group, reason trace.Reason, leaving ...*member) {
	cause := Cause{reason, leaving[0].id, leaving[0].Instance}
	size, classic := len(g.members)-len(leaving), g.classicMembers
	for _, m := range leaving {
		if m.Classic != nil {
			classic--
		}
	}
	if size > 0 && size == classic && x.mayDowngrade(g, size) {
		x.downgrade(g, leaving, nil, cause)
		return
	}
	s := x.scratch.copyOf(&g.subscriptions)
	var unused []string
	for _, m := range leaving {
		x.writeRemoval(g, m)
		if s.addMember(m.Metadata, -1); m.Regex != "" && s.regexes[m.Regex] == 0 {
			unused = append(unused, m.Regex)
		}
		x.host.StopTimer(Timer{SessionTimer, g.ID, m.id})
		for _, kind := range [...]TimerKind{RevocationTimer, JoinTimer, SyncTimer} {
			x.disarm(Timer{kind, g.ID, m.id})
		}
	}
	for _, regex := range unused {
		x.write(g, RegexRecord, regex, nil)
		s.addResolution(g.resolved[regex].Resolution, -1)
	}
	if epoch := x.bump(g, x.host.Topics().hash(s), cause); size == 0 {
		x.write(g, TargetEpochRecord, "", &TargetEpoch{Epoch: epoch})
	}
	x.commit(g)
}
