package librdkafka

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// keepConnected opens the connections that are missing: to some broker, and to the coordinator while it is known. When
// all are lost everything begins anew. librdkafka: rd_kafka_broker_thread_main, rd_kafka_rebootstrap.
func (p *librdkafka) keepConnected() {
	node, coordinator := &p.Conns[core.NodeConn], &p.Conns[core.CoordinatorConn]
	if p.Coordinator >= 0 && node.State == core.Disconnected && coordinator.State == core.Disconnected {
		p.coordinatorDead("all brokers are down")
	}
	if node.State == core.Disconnected && p.Coordinator < 0 && p.bootstrapAgain(node) {
		return
	}
	for c := range core.JoinConn {
		if p.wantsConnection(c) && !p.Conns[c].Unavailable(p.Now) {
			p.main.dialed = true
			p.Connect(c)
		}
	}
}

// bootstrapAgain makes the next connection to any broker wait a moment, after one that was lost or refused. It reports
// whether that lasts.
func (p *librdkafka) bootstrapAgain(node *core.Connection) bool {
	if !p.main.dialed {
		return false
	}
	node.Failed, node.RetryAt = true, node.UsedAt.Add(rdBootstrapPause)
	return p.Now < node.RetryAt
}

// wantsConnection reports whether a connection is to be opened as soon as that may be.
func (p *librdkafka) wantsConnection(c core.Conn) bool {
	return p.Conns[c].State == core.Disconnected && (c == core.NodeConn || p.Coordinator >= 0)
}

// nextConnect returns when a connection may be opened again.
func (p *librdkafka) nextConnect() clock.Time {
	at := clock.Never
	for c := range core.JoinConn {
		if p.wantsConnection(c) {
			at = min(at, max(p.Conns[c].RetryAt, p.main.servedAt.Add(1)))
		}
	}
	return at
}

// serveCoordinator advances the coordinator's state machine, and in its last state the membership's.
// librdkafka: rd_kafka_cgrp_serve.
func (p *librdkafka) serveCoordinator() {
	m := &p.main
	connected := p.Conns[core.CoordinatorConn].State == core.Ready
	if m.coordinator == rdCoordinatorUp && !connected {
		p.Record(trace.Event{Kind: trace.CoordinatorLost, Member: p.MemberID, Text: "the connection to the coordinator is lost"})
		m.coordinator = rdQueryCoordinator
		if m.join == rdWaitMetadata {
			p.rejoin(rdRefusal(wire.JoinGroup, wire.NetworkException)) // with the metadata for the assignor
		}
	}
	if m.coordinator == rdWaitTransport && connected {
		m.coordinator, m.reconnected = rdCoordinatorUp, true
	}
	switch m.coordinator {
	case rdQueryCoordinator, rdWaitTransport:
		if p.Now >= p.queryDue() {
			p.queryForCoordinator()
		}
	case rdCoordinatorUp:
		p.commitDeferred()
		p.serveJoin()
	}
	p.expireDeferred()
}

// queryDue returns when the coordinator is asked for again.
func (p *librdkafka) queryDue() clock.Time {
	m := &p.main
	switch {
	case p.anyUsable() == core.NumConns:
		return clock.Never
	case m.coordinator == rdQueryCoordinator && !m.queried:
		return m.servedAt
	case m.coordinator == rdQueryCoordinator:
		return m.queriedAt.Add(rdQueryInterval)
	case m.coordinator == rdWaitTransport:
		return m.queriedAt.Add(rdTransportInterval)
	}
	return clock.Never
}

// anyUsable returns a connection that is established, NumConns when there is none.
// librdkafka: rd_kafka_broker_any_usable.
func (p *librdkafka) anyUsable() core.Conn {
	for c := range core.JoinConn {
		if p.Conns[c].State == core.Ready {
			return c
		}
	}
	return core.NumConns
}

// queryForCoordinator asks a broker who coordinates the group. librdkafka: rd_kafka_cgrp_coord_query.
func (p *librdkafka) queryForCoordinator() {
	c := p.anyUsable()
	if c == core.NumConns {
		p.main.queried = false
		return
	}
	p.Send(c, p.FindRequest(), p.Plan.Config.RequestTimeout)
	p.main.queried, p.main.queriedAt = true, p.Now
	if p.main.coordinator == rdQueryCoordinator {
		p.main.coordinator = rdWaitCoordinator
	}
}

// coordinatorFound handles the answer. An error is not answered at once: the next query comes after its interval.
// librdkafka: rd_kafka_cgrp_handle_FindCoordinator, rd_kafka_cgrp_coord_update.
func (p *librdkafka) coordinatorFound(r wire.Response) {
	m := &p.main
	if r.Err != wire.None {
		if m.coordinator == rdWaitCoordinator {
			m.coordinator = rdQueryCoordinator
		}
		return
	}
	found := r.Body.(*wire.FindCoordinatorResponse).Broker
	if found == p.Coordinator && m.coordinator >= rdWaitTransport {
		return
	}
	if found != p.Coordinator {
		p.Disconnect(core.CoordinatorConn)
		p.Conns[core.CoordinatorConn].Failed, p.Conns[core.CoordinatorConn].Failures = false, 0
	}
	m.coordinator = rdWaitTransport
	p.TakeCoordinator(found)
}

// coordinatorDead forgets the coordinator and asks for another one. librdkafka: rd_kafka_cgrp_coord_dead.
func (p *librdkafka) coordinatorDead(why string) {
	p.ForgetCoordinator(why)
	p.Disconnect(core.CoordinatorConn)
	p.main.coordinator = rdQueryCoordinator
	p.queryForCoordinator()
}

// Answered handles the answer to a request.
func (p *librdkafka) Answered(sent core.PendingRequest, r wire.Response) {
	switch sent.API {
	case wire.JoinGroup:
		p.joinAnswered(sent, r)
	case wire.SyncGroup:
		p.syncAnswered(sent, r)
	case wire.Heartbeat:
		p.heartbeatAnswered(sent, r.Err)
	case wire.OffsetCommit:
		p.commitAnswered(sent, core.CommitError(r))
	case wire.OffsetFetch:
		p.positionsAnswered(sent, r)
	case wire.FindCoordinator:
		p.coordinatorFound(r)
	case wire.LeaveGroup:
		if p.main.leaving == sent.Ticket {
			p.main.leaving = 0
		}
	}
}
