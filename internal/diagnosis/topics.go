package diagnosis

import (
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/sim/trace"
)

// fewTopicChanges is how many rebalances one change of a topic causes: the leader's, and one of a member that notices later.
const fewTopicChanges = 2

// addedPartitions warns of a loss that the logs do not show, because the rebalance itself is quick.
const addedPartitions = "If partitions were added, auto.offset.reset=latest skipped the records that reached them before that rebalance."

// TopicChange describes a single change of topic metadata beside a deployment or scaling, or returns "".
func TopicChange(g *incident.Group) string {
	c := first(g.Causes, func(c *incident.Cause) bool { return c.Kind == incident.MetadataChanges })
	if c == nil || clientOf(g).library == logs.Connect || !c.Possible && c.Rebalances > fewTopicChanges {
		return ""
	}
	for i := 1; i < len(g.Rebalances); i++ {
		r := &g.Rebalances[i]
		rejoined := r.Reason == trace.MemberRejoined || r.Reason == trace.LeaderRejoined
		tooLateForSecondRound := r.At.Sub(g.Rebalances[i-1].Until) > incident.DefaultStuckAfter
		if strings.Contains(r.ClientReason, "metadata") {
			return "Topic metadata changed too. " + addedPartitions
		} else if strings.Contains(r.ClientReason, "subscription has changed") {
			return "A subscription changed too, as when a new topic matches a pattern. " + addedPartitions
		} else if rejoined && c.Possible && tooLateForSecondRound {
			return "A member also rejoined by itself, as after a slow revoke callback or a topic change. " + addedPartitions
		}
	}
	return ""
}
