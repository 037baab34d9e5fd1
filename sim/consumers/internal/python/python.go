// Package python holds what the two Python clients share: aiokafka began as kafka-python.
package python

import (
	"strings"
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// What a consumer of kafka-python 3.0.12 spends on things that are neither network nor configuration: medians over the
// recorded runs. aiokafka, of which there are none, takes the same.
const (
	BootstrapCost = 30 * time.Millisecond // KafkaConsumer() -> FindCoordinator: bootstrap on a connection of its own
	JoinCost      = 3 * time.Millisecond  // MEMBER_ID_REQUIRED -> JoinGroup with the id
	FollowerCost  = 3 * time.Millisecond  // JoinGroup answer -> a follower's SyncGroup
	LeadCost      = 4 * time.Millisecond  // JoinGroup answer -> the leader's SyncGroup
	WakeCost      = 1 * time.Millisecond  // the heartbeat's sleep lasts that much longer than asked for
)

// Subscription is what the assignors of both write: neither the generation nor, but for
// cooperative-sticky, what is owned, and that as it was assigned last, even if it is lost since.
// kafka-python: RangePartitionAssignor.metadata, StickyPartitionAssignor.metadata, CooperativeStickyAssignor.metadata.
func Subscription(p *core.Client, assignor string) (assignors.Subscription, int16) {
	s := assignors.Subscription{Topics: p.Subscription.Topics, Generation: wire.NoGeneration}
	switch assignor {
	case "cooperative-sticky":
		s.Owned = p.Memory.Owned
		return s, 1
	case "sticky":
		s.UserData = p.Memory.UserData(assignor)
	}
	return s, 0
}

// Commit is the commit that a join waits for, or the end.
type Commit struct {
	core.AwaitedCommit
	RetryAt clock.Time
}

// Awaits is what the heartbeat coroutine waits for when it does not sleep.
type Awaits uint8

const (
	AwaitsNothing Awaits = iota
	AwaitsHeartbeat
	AwaitsLookup
	AwaitsLeave
)

// Error returns their name of an exception that Java calls name.
func Error(name string) string { return strings.TrimSuffix(name, "Exception") + "Error" }

// The metadata are refreshed metadata.max.age.ms after the answer to the last request for them, on the connection that
// the consumer fetches on, where every answer comes behind that to the Fetch in flight.
// kafka-python: ClusterMetadata.ttl; aiokafka: AIOKafkaClient._md_synchronizer.

// RefreshBehind asks for the metadata, behind the Fetch in flight of those that began at fetchAt.
func RefreshBehind(p *core.Client, fetchAt clock.Time) {
	m := &p.Metadata
	m.Refreshed = behindFetch(p, p.Now, fetchAt)
	m.Hasten(m.Refreshed)
}

// behindFetch returns when something is answered that is asked for at t.
func behindFetch(p *core.Client, t, fetchAt clock.Time) clock.Time {
	if behind := t.Sub(fetchAt) % core.FetchCycle; p.HasPositions() && behind > 0 {
		return t.Add(core.FetchCycle - behind)
	}
	return t
}

// LearnsLater notes the topics that the cluster has from now on: the next refresh will show them, which comes sooner
// when something that is fetched is not there any more.
func LearnsLater(p *core.Client, topics map[string]assignors.Topic, fetchAt clock.Time) {
	m := &p.Metadata
	m.Show(p.Now) // a frozen process looks at that later
	for m.Refreshed <= p.Now {
		m.Refreshed = behindFetch(p, m.Refreshed.Add(p.Plan.Config.MetadataMaxAge), fetchAt)
	}
	due := m.Refreshed
	if p.MissesIn(topics) || p.Misses(m.Topics) && !p.Misses(topics) {
		due = min(due, p.Now.Add(p.Plan.Config.RetryBackoff))
	}
	m.Learn(topics, due)
}
