package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/remedy"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// read returns the topics that a group subscribes to, in alphabetical order.
func (v *view) read(g group) []string {
	var all []string
	for _, i := range g.fleets {
		all = append(all, v.topics[v.Fleets[i].Name]...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// partitions returns how many partitions a topic has when it has the most; 0 when it never exists.
func (v *view) partitions(topic string) int {
	most := 0
	for _, t := range v.Topics {
		if t.Name == topic {
			most = t.Partitions
		}
	}
	for _, e := range v.Events {
		if e.Topic == topic {
			most = max(most, e.Count)
		}
	}
	return most
}

// differ reports whether the fleets of a group subscribe to different topics.
func (v *view) differ(g group) bool {
	return slices.ContainsFunc(g.fleets[1:], func(i int) bool { return v.differs(i, g.fleets[0]) })
}

func (v *view) differs(i, j int) bool {
	a, b := slices.Clone(v.topics[v.Fleets[i].Name]), slices.Clone(v.topics[v.Fleets[j].Name])
	slices.Sort(a)
	slices.Sort(b)
	return !slices.Equal(a, b)
}

// growth is a group when it gets more members: all of its fleets together at the start, or one by a scale event.
type growth struct {
	group
	members int    // of the whole group then
	fleet   int    // how many of them are in the fleet that grows
	path    string // of the key that says so
	to      string // the --set KEY of it
}

// growths returns the sizes that groups grow to, in the order of time.
func (v *view) growths() []growth {
	var all []growth
	size := v.startingSizes()
	for _, g := range v.groups {
		last := g.fleets[len(g.fleets)-1]
		f := &v.Fleets[last]
		all = append(all, growth{g, v.sizeOf(g, size), f.Count, fleetKey(last, "count"), "fleet." + f.Name + ".count"})
	}
	for _, i := range v.EventOrder() {
		e := &v.Events[i]
		if e.Do != scenario.Scale {
			continue
		}
		for _, at := range v.fleetsOf(e.Who) {
			f := &v.Fleets[at]
			grows := e.To > size[f.Name]
			size[f.Name] = e.To
			if g := v.groupOf(f); grows {
				all = append(all, growth{g, v.sizeOf(g, size), e.To, eventKey(i, "to"), fmt.Sprintf("event.%d.to", i+1)})
			}
		}
	}
	return all
}

// scaleUps returns the sizes that the scripted demand of autoscalers calls for.
func (v *view) scaleUps() (all []growth) {
	for i := range v.Fleets {
		f, size := &v.Fleets[i], v.startingSizes()
		if f.Autoscaler == nil {
			continue
		}
		for _, d := range f.Autoscaler.Demand {
			size[f.Name] = max(size[f.Name], min(f.Autoscaler.Max, d.Percent/100))
		}
		if g := v.groupOf(f); size[f.Name] > f.Count {
			all = append(all, growth{g, v.sizeOf(g, size), size[f.Name], fleetKey(i, "autoscaler"), "fleet." + f.Name + ".autoscaler.max"})
		}
	}
	return all
}

// startingSizes returns the number of processes of each fleet before any event.
func (v *view) startingSizes() map[string]int {
	size := map[string]int{}
	for i := range v.Fleets {
		size[v.Fleets[i].Name] = v.Fleets[i].Count
	}
	return size
}

func (v *view) groupOf(f *scenario.Fleet) group {
	return v.groups[slices.IndexFunc(v.groups, func(g group) bool { return g.name == f.Plan.Group })]
}

func (v *view) sizeOf(g group, size map[string]int) int {
	members := 0
	for _, i := range g.fleets {
		members += size[v.Fleets[i].Name] * v.Fleets[i].Plan.Consumers()
	}
	return members
}

func (v *view) partitionsOf(g group) (n int) {
	for _, topic := range v.read(g) {
		n += v.partitions(topic)
	}
	return n
}

func moreMembersThanPartitions(v *view) {
	for _, g := range v.growths() {
		partitions := v.partitionsOf(g.group)
		surplus := g.members - partitions
		if partitions == 0 || surplus <= 0 {
			continue
		}
		c := cure{instead: "run no more members than partitions"}
		threaded := slices.ContainsFunc(g.fleets, func(i int) bool { return v.Fleets[i].Plan.Consumers() > 1 })
		if v.busyConsumers(&v.Fleets[g.fleets[0]].Plan) >= float64(partitions) {
			c.instead = "add partitions, because the load needs more active members"
		} else if g.fleet > surplus && !threaded {
			c.set = g.to + "=" + strconv.Itoa(g.fleet-surplus)
		}
		v.report(g.path, c, "group %s reaches %s for %s. That leaves %s idle but still part of every rebalance",
			g.name, metrics.Plural(g.members, "member"), metrics.Plural(partitions, "partition"), metrics.Plural(surplus, "member"))
	}
}

// surges returns the sizes that groups reach with the extra pods of a rollout, if they fit their limit without those.
// Without a readiness probe, the old pods stop before the new ones join.
func (v *view) surges() (all []growth) {
	size := v.startingSizes()
	for _, i := range v.EventOrder() {
		e := &v.Events[i]
		for _, at := range v.fleetsOf(e.Who) {
			f := &v.Fleets[at]
			if e.Do == scenario.Scale {
				size[f.Name] = e.To
			}
			if overlaps := renamesPods(e) && f.Pod.Readiness > 0 && !replacesAllAtOnce(e, f); !overlaps {
				continue
			}
			g := v.groupOf(f)
			_, limit := v.maxSize(g)
			if members := v.sizeOf(g, size); members <= limit {
				extra := e.MaxSurge.Of(size[f.Name], true) * f.Plan.Consumers()
				all = append(all, growth{group: g, members: members + extra, path: eventKey(i, "max-surge")})
			}
		}
	}
	return all
}

// maxSize returns the broker's limit on the members of a group.
func (v *view) maxSize(g group) (key string, limit int) {
	if v.converted(g) {
		return "group.consumer.max.size", v.Broker.Consumer.MaxSize
	}
	return "group.max.size", v.Broker.MaxSize
}

func groupMaxSize(v *view) {
	for _, g := range slices.Concat(v.growths(), v.surges(), v.scaleUps()) {
		if key, limit := v.maxSize(g.group); g.members > limit {
			v.report(g.path, cure{"raise the limit, or run fewer members", "broker." + key + "=" + strconv.Itoa(g.members)},
				"group %s reaches %s, but %s is %d. The last members to join get GROUP_MAX_SIZE_REACHED, and their poll() throws", g.name, metrics.Plural(g.members, "member"), key, limit)
		}
	}
}

func oneGroupDifferentTopics(v *view) {
	for _, g := range v.groups {
		first := g.fleets[0]
		for _, i := range g.fleets[1:] {
			f := &v.Fleets[i]
			if !v.differs(i, first) {
				continue
			}
			key := "topics"
			if f.Plan.Pattern != "" {
				key = "pattern"
			}
			c := cure{instead: "give each application its own group"}
			if !slices.ContainsFunc(v.groups, func(g group) bool { return g.name == f.Name }) {
				c.set = "fleet." + f.Name + ".group=" + f.Name
			}
			v.report(fleetKey(i, key), c,
				"%s reads %s and %s reads %s, but both are in group %s. A membership change in either one rebalances both",
				f.Name, listed(v.topics[f.Name]), v.Fleets[first].Name, listed(v.topics[v.Fleets[first].Name]), g.name)
		}
	}
}

// listed names a few topics.
func listed(topics []string) string {
	const most = 3
	switch {
	case len(topics) == 0:
		return "nothing yet"
	case len(topics) > most:
		return strings.Join(topics[:most], ", ") + " and " + metrics.Plural(len(topics)-most, "other")
	}
	return strings.Join(topics, ", ")
}

// many is from how many members on a start costs noticeably more than it has to.
const many = 3

func initialDelayZero(v *view) {
	if v.Broker.InitialRebalanceDelay > 0 {
		return
	}
	for _, g := range v.groups {
		members := 0
		for _, i := range g.fleets {
			members += v.Fleets[i].Count
		}
		if members >= many && !v.converted(g) {
			v.report("broker.group.initial.rebalance.delay.ms", cure{"use Kafka's default of 3s", "broker.group.initial.rebalance.delay.ms=3s"},
				"without an initial delay, the first of %s forms group %s alone. Later members trigger more rebalances", metrics.Plural(members, "member"), g.name)
		}
	}
}

func startsOutlastInitialDelay(v *view) {
	for i := range v.Fleets {
		f, delay := &v.Fleets[i], v.Broker.InitialRebalanceDelay
		if f.Plan.Config.ConsumerProtocol || f.Count < many || f.StartEvery <= delay || delay == 0 || f.StartEvery > v.Duration {
			continue
		}
		// The delay applies only to an empty group.
		formedBefore := func(peer *scenario.Fleet) bool {
			return peer.Count > 0 && peer.StartAt+time.Duration(peer.Count)*peer.StartEvery+2*delay < f.StartAt && !v.goneBy(f.StartAt, peer)
		}
		if slices.ContainsFunc(remedy.Fleets(v.Scenario, f.Plan.Group), formedBefore) {
			continue
		}
		c := cure{"start members closer together, or raise the delay",
			setTo("broker.group.initial.rebalance.delay.ms", seconds(f.StartEvery)+time.Second)}
		if time.Duration(f.Count-1)*f.StartEvery > f.Plan.RebalanceTimeout() {
			c = cure{instead: "start members closer together; the rebalance timeout limits the delay, so a longer one would not cover them"}
		}
		v.report(fleetKey(i, "start.every"), c,
			"members of %s start %s apart, but group.initial.rebalance.delay.ms is %s. Each of the %d starts may cause its own rebalance",
			f.Name, in(f.StartEvery), in(delay), f.Count)
	}
}

func sameInstantStart(v *view) {
	const several = 10
	for i := range v.Fleets {
		f := &v.Fleets[i]
		if f.Count < several || f.StartEvery > 0 || !f.Plan.Boot.IsConstant() {
			continue
		}
		v.report(fleetKey(i, "count"), cure{"stagger the starts, or use a distribution for boot", "fleet." + f.Name + ".start.every=100ms"},
			"%s of %s start simultaneously, so their heartbeats are synchronized. A shift of 1 ms can change a rebalance's duration by a whole %s", metrics.Plural(f.Count, "member"), f.Name, keyOf(&f.Plan, heartbeat))
	}
}
