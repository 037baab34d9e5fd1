package explain

import (
	"cmp"

	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

const groupHeartbeat = "group.consumer.heartbeat.interval.ms"

// consumerRefusals are the broker settings behind the errors of a ConsumerGroupHeartbeat.
var consumerRefusals = map[wire.Err]string{
	wire.GroupMaxSizeReached: "group.consumer.max.size",
	wire.GroupIDNotFound:     "group.consumer.migration.policy",
}

// behindReconciliation returns what made a consumer group leave Stable.
func (c *causes) behindReconciliation(e trace.Event, g *groupCauses, who string) *Step {
	p := c.process(who)
	var s *Step
	switch e.Reason {
	case trace.MemberJoined, trace.MemberRejoined, trace.StaticReplaced, trace.Upgraded:
		s = c.joins(e.Group, who)
	case trace.Left, trace.SessionExpired, trace.RevocationExpired, trace.NotRejoinedInTime, trace.SyncExpired:
		s = g.gone
	case trace.StaticLeft:
		s = cmp.Or(p.left, p.ended)
	case trace.SubscriptionUpdated:
		s = later(p.rejoin, p.lastAct(scenario.Subscribe, scenario.Unsubscribe), p.subscribed)
	case trace.MetadataChanged:
		s = c.topicChange()
	case trace.RegexMatched:
		s = later(g.joined, g.subscribed, c.topicChange())
	case trace.AppendFailed:
		s = c.behindFailedAppend(e, g)
	}
	return cmp.Or(s, later(g.loaded, g.joined, g.gone)) // the vote and the group's type follow its membership
}

// addConsumer gives each rebalance the epoch bumps that happened while it was in progress.
func (g *Group) addConsumer(c *metrics.ConsumerGroup) {
	if c == nil {
		return
	}
	g.native = c.Members
	for _, b := range c.EpochBumps {
		if i := g.lastBy(b.At); i >= 0 && g.Chains[i].Rebalance.At < b.At && b.At <= g.Chains[i].Rebalance.Until {
			g.Chains[i].Bumps = append(g.Chains[i].Bumps, b)
		}
	}
}
