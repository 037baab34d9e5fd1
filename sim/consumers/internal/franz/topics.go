package franz

import (
	"slices"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
)

// franzTopics is what the member consumes, and where it looks for it. It subscribes only to topics that exist.
type franzTopics struct {
	wanted []string       // by name
	using  map[string]int // partitions of the topics that it subscribes to. kgo: groupConsumer.using
	opened clock.Time     // the metadata are refreshed every metadata.max.age.ms from here on
}

// opens is the beginning of the client: the metadata, and when they have one of the topics, the group.
func (p *franz) opens() {
	p.topics.opened, p.Metadata.Refreshed = p.Now, p.Now
	p.topics.using = map[string]int{}
	p.become(franzNeedsTopics, clock.Never)
	p.Connect(core.NodeConn)
	p.findTopics()
}

// TopicsChanged tells that the cluster has these topics from now on. The process learns of it by its next refresh:
// by its ticker, or sooner because it asks anew.
func (p *franz) TopicsChanged(now clock.Time, topics map[string]assignors.Topic) {
	p.Now = now
	m := &p.Metadata
	m.Show(now) // a frozen process looks at that later
	due := core.FirstTick(p.topics.opened, p.Plan.Config.MetadataMaxAge, now.Add(1))
	if m.Refreshed > now {
		due = min(due, m.Refreshed)
	}
	if p.missesTopic() {
		due = min(due, now.Add(franzMinAge))
	}
	m.Learn(topics, due)
}

// missesTopic reports whether a topic that is wanted by name does not exist; kgo asks for it every franzMinAge then.
func (p *franz) missesTopic() bool {
	return slices.ContainsFunc(p.topics.wanted, func(name string) bool { return p.topics.using[name] == 0 })
}

// nextRefresh returns when a refresh will show something new, clock.Never when none will.
func (p *franz) nextRefresh() clock.Time {
	if p.Metadata.Newer == nil || p.manage.stage == franzBoots {
		return clock.Never
	}
	return p.Metadata.Due
}

// refreshSoon asks for the metadata, as kgo does when it has new offsets to begin from.
func (p *franz) refreshSoon() {
	m := &p.Metadata
	m.Refreshed = max(p.Now, m.Refreshed.Add(franzMinAge))
	m.Hasten(m.Refreshed)
}

// findTopics looks what a refresh means for the group: a topic that is new lets any member rejoin, more partitions
// the leader alone. kgo: groupConsumer.findNewAssignments.
func (p *franz) findTopics() {
	p.Refresh()
	if p.Subscription.Pattern == nil {
		before := p.Subscription.Topics
		p.Subscription.Topics = slices.DeleteFunc(slices.Clone(p.topics.wanted), func(name string) bool {
			return p.topics.using[name] == 0 && p.Metadata.Topics[name].Partitions == 0
		})
		p.RecordSubscription(before)
	}
	isNew, grown := p.use()
	switch {
	case p.manage.stage == franzNeedsTopics && len(p.topics.using) > 0:
		p.beginManaging()
	case isNew:
		p.wantsRejoin("rejoining because there are more topics to consume, our interests have changed")
	case p.Leading && grown:
		p.wantsRejoin("rejoining because we are the leader and noticed some topics have new partitions")
	case p.Leading && p.othersChanged():
		p.wantsRejoin("leader detected that partitions on topics another member is consuming have changed, rejoining to trigger rebalance")
	}
}

// use notes how many partitions the topics of the subscription have. It reports whether one is new, or has more than
// before.
func (p *franz) use() (isNew, grown bool) {
	for _, name := range p.Subscription.Topics {
		has := p.Metadata.Topics[name].Partitions
		used, ok := p.topics.using[name]
		isNew = isNew || !ok && has > 0
		grown = grown || ok && has > used
		if has > used {
			p.topics.using[name] = has
		}
	}
	return isNew, grown
}

// othersChanged reports whether a topic that only other members consume has other partitions than the leader's
// assignment knew. kgo: groupExternal.updateLatest.
func (p *franz) othersChanged() bool {
	m := &p.Metadata
	return slices.ContainsFunc(m.Watched, func(name string) bool {
		has := m.Topics[name].Partitions
		return has > 0 && has != m.Snapshot[name].Partitions && !slices.Contains(p.Subscription.Topics, name)
	})
}

func (p *franz) beginManaging() {
	if p.Plan.Config.AutoCommit {
		p.commits.at = p.Now.Add(p.Plan.Config.AutoCommitInterval)
	}
	p.manage.why = "beginning to manage the group lifecycle"
	p.joinAndSync()
}

// Subscribe makes the application consume other topics by name: it adds some and purges others, at once. A pattern is
// an option of the client, which nothing changes later. kgo: AddConsumeTopics, PurgeTopicsFromConsuming.
func (p *franz) Subscribe(to core.Subscription, _ bool) {
	p.Asked.Subscribes = append(p.Asked.Subscribes, to)
}

// consumes carries that out.
func (p *franz) consumes(to core.Subscription) {
	if to.Pattern != "" || p.Subscription.Pattern != nil {
		return
	}
	purged := false
	for _, name := range p.topics.wanted {
		if _, used := p.topics.using[name]; used && !slices.Contains(to.Topics, name) {
			delete(p.topics.using, name)
			purged = true
		}
	}
	p.topics.wanted = slices.Clone(to.Topics)
	if p.manage.stage == franzBoots {
		return
	}
	if purged {
		p.wantsRejoin("topics purged from consuming")
	}
	p.RefreshNow()
	p.findTopics()
}
