package incident

import (
	"maps"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/sim/metrics"
)

// Processes and groups have lifetimes. A client that starts is a new process, and a group that was deleted or expired
// begins again at generation 1. No wait is measured across such a boundary.

// abandon ends the rebalances whose end was not logged, at their last record.
func (g *group) abandon() {
	g.course.abandon()
	if v := g.view; v != nil {
		v.abandon()
		for _, c := range v.order {
			v.forgetWait(g, c)
		}
	}
}

func (c *course) abandon() {
	if c.rebalancing() {
		if next := c.expected(); next != c.generation { // the join phase probably ended, so the next generation is no gap
			c.generation, c.unsure = next, true
		}
		c.end(metrics.Abandoned, c.last, true)
		c.lose(c.last)
	}
}

func (v *view) abandon() {
	v.course.abandon()
	v.wantsAt, v.started = logs.NoTime, NumCauseKinds
}

func (v *view) forgetWait(g *group, c *client) {
	v.finish(g, c)
	c.Asked, c.notices, c.told, c.notified = 0, 0, logs.NoTime, logs.NoTime
}

// recreated forgets the members of an earlier group with the same name.
func (g *group) recreated(at logs.Instant) {
	for _, id := range slices.Sorted(maps.Keys(g.live)) {
		if m := g.live[id]; m.Joined == logs.NoTime || at.Sub(m.Joined) > prompt {
			g.gone.add(m.Member, g.room)
			g.remove(m)
		}
	}
	g.members, g.leader = len(g.live), ""
}

// hasMembers reports whether the log shows that the group has members now.
func (g *group) hasMembers() bool {
	state := g.course.state
	return state != Empty && state != Dead && !g.assumed
}

// hasOthers reports whether another client than c is known to be a member, or to be joining.
func (v *view) hasOthers(c *client) bool {
	return slices.ContainsFunc(v.order, func(o *client) bool {
		return o != c && (o.generation != logs.Unknown || o.join.Sent != logs.NoTime)
	})
}

// ends handles the end of a client's process, which the start of the next one may be the only sign of.
func (v *view) ends(g *group, c *client) {
	wasActive := c.generation != logs.Unknown || c.join.Sent != logs.NoTime || c.Asked > 0
	v.forgetWait(g, c)
	v.attribute(g, c)
	c.generation, c.established, c.evicted, c.found = logs.Unknown, false, false, logs.NoTime
	c.standing, c.starting = standing{left: c.standing.left}, c.previous == logs.ClientStarted
	if wasActive && !v.hasOthers(c) {
		v.abandon()
		v.emptied = true
	}
}

// startsProcess reports whether a line shows a new process. A running consumer also logs that it subscribes, but only a
// new one then looks up the coordinator.
func startsProcess(previous, this logs.Kind, text string, library logs.Library) bool {
	switch library {
	case logs.Java, logs.KafkaPython, logs.Aiokafka:
		return previous == logs.ClientStarted && this == logs.CoordinatorFound
	case logs.Sarama, logs.KafkaJS: // the line is also that of a producer, or of a consumer's retry
		return false
	}
	return this == logs.ClientStarted && text == ""
}

// restartedGenerations handles a client that joins a generation no higher than the group's last: the group was created
// again. A slow client's line about an old generation follows that generation within seconds.
func (v *view) restartedGenerations(c *client, generation int32, at logs.Instant) {
	o := &v.course
	if generation < 0 || generation > o.generation || elapsed(v.advanced, at) < longWait {
		return
	}
	answersWait := o.now != nil && c.join.Sent >= o.now.At && c.Instance == ""
	if answersWait || c.generation > generation || c.generation == logs.Unknown && generation < o.generation {
		o.generation = generation - 1
		for _, other := range v.order {
			other.generation = logs.Unknown
		}
	}
}

// startedFor returns the cause of the rebalance with which a new process joins, or NumCauseKinds if a broker logs it.
func (g *group) startedFor(c *client, at logs.Instant) CauseKind {
	left := func(o *client) bool {
		return o.Name == c.Name && o.left != logs.NoTime && at.Sub(o.left) <= restartWithin
	}
	sameInstance := func(o *client) bool { return c.Instance != "" && o.Instance == c.Instance && o.left != logs.NoTime }
	wasMember := func(o *client) bool { return o != c && o.established && o.generation != logs.Unknown } // in an earlier episode
	switch {
	case g.brokered():
		return NumCauseKinds
	case slices.ContainsFunc(g.view.order, left):
		if c.Member == "" && !c.returnCounted { // otherwise noteReturn counts it
			g.causes.returned, c.returnCounted = g.causes.returned+1, true
		}
		return Restarts
	case slices.ContainsFunc(g.view.order, sameInstance): // that is a restart, however long it took
		if !c.returnCounted {
			g.causes.staticReplaced, c.returnCounted = g.causes.staticReplaced+1, true
		}
		return Restarts
	case g.view.hasOthers(c) && (g.view.course.completed > 0 || slices.ContainsFunc(g.view.order, wasMember)):
		return NewMembers
	}
	return Startup
}

// identity returns a client with only what outlasts a quiet period.
func (c *client) identity() client {
	next := newClient(c.Name)
	next.Library, next.Member, next.Instance, next.Assignor = c.Library, c.Member, c.Instance, c.Assignor
	next.source, next.generation, next.established, next.lastJoin, next.owned = c.source, c.generation, true, c.lastJoin, c.owned
	return *next
}

// longestSilentWait is how long a client can wait for a rebalance without a line, before its process counts as ended.
const longestSilentWait = 2 * time.Hour
