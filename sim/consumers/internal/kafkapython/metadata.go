package kafkapython

import (
	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/python"
)

// bootstraps begins the life of the client: it learns of the brokers on a connection of its own, then asks for the
// topics on the one that it will fetch on.
func (p *kafkaPython) bootstraps() {
	p.bootstrapped = p.Now.Add(python.BootstrapCost)
	p.Connect(core.NodeConn)
	p.asksForMetadata()
}

// asksForMetadata lets the process learn now of topics that are newer than the last refresh.
func (p *kafkaPython) asksForMetadata() { python.RefreshBehind(&p.Client, p.poll.fetchAt) }

// TopicsChanged tells that the cluster has these topics from now on. The process learns of it by its next refresh.
func (p *kafkaPython) TopicsChanged(now clock.Time, topics map[string]assignors.Topic) {
	p.Now = now
	python.LearnsLater(&p.Client, topics, p.poll.fetchAt)
	if p.poll.fetching {
		p.poll.wait.Until = min(p.poll.wait.Until, max(p.NextMetadata(), p.Now))
	}
}

// noticeChanges lets a member rejoin because of what has changed. kafka-python: ConsumerCoordinator.need_rejoin.
func (p *kafkaPython) noticeChanges() {
	if p.Refresh(); p.rejoinNeeded {
		return
	}
	if reason := p.TakeNews(); reason != "" {
		p.requestRejoin(reason)
	}
}
