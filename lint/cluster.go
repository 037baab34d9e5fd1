package lint

import (
	"strconv"
	"strings"
	"time"

	"simulate/sim/consumers"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

func illegalTopic(v *view) {
	check := func(path, who string, topics []string) {
		for j, topic := range topics {
			at := path
			if element := path + "[" + strconv.Itoa(j) + "]"; v.places.Has(element) {
				at = element
			}
			if !consumers.IsLegalTopic(topic) {
				v.report(at, cure{instead: "use at most 249 letters, digits, dots, _ and -"},
					"%q is not a valid topic name, but %s subscribes to it. The leader gets INVALID_TOPIC_EXCEPTION and cannot "+
						"assign partitions to any member", topic, who)
			}
		}
	}
	for i := range v.Fleets {
		check(fleetKey(i, "topics"), v.Fleets[i].Name, v.Fleets[i].Plan.Topics)
	}
	for i := range v.Events {
		if e := &v.Events[i]; e.Do == scenario.Subscribe {
			check(eventKey(i, "topics"), named(e.Who), e.Topics)
		}
	}
}

// named words whom an event acts on.
func named(who []scenario.Selector) string {
	var names []string
	for _, s := range who {
		switch s.Kind {
		case scenario.ByLeader:
			names = append(names, "the leader of "+s.Name)
		case scenario.ByAny:
			names = append(names, "any of "+s.Name)
		default:
			names = append(names, s.Name)
		}
	}
	return strings.Join(names, ", ")
}

func assignmentLongerThanTimeouts(v *view) {
	for i := range v.Events {
		e := &v.Events[i]
		if e.Do != scenario.SlowAssign && e.Do != scenario.FreezeInAssign {
			continue
		}
		need := rare(e.For)
		for _, at := range v.fleetsOf(e.Who) {
			f := &v.Fleets[at]
			c := f.Plan.Config
			switch {
			case c.ConsumerProtocol: // the broker assigns
			case need >= c.SessionTimeout:
				remove := map[scenario.Verb]string{scenario.SlowAssign: "speed up the assignor", scenario.FreezeInAssign: "shorten the pause"}[e.Do]
				fix := cure{instead: remove + ". With a longer session timeout, the whole group waits for it"}
				v.report(eventKey(i, "for"), fix,
					"%s, and the leader sends no heartbeats meanwhile. It is evicted after %s (%s), before it can send the assignment",
					lasts("the assignment", e.For), sessionTimeout, in(c.SessionTimeout))
			case need >= c.RequestTimeout:
				v.report(eventKey(i, "for"), cure{"raise the request timeout above the assignment time", fleetSet(f, requestTimeout, seconds(need)+time.Second)},
					"%s. The followers' SyncGroup requests time out after %s (%s). They rejoin, and the assignment is discarded",
					lasts("the assignment", e.For), requestTimeout, in(c.RequestTimeout))
			}
		}
	}
}

func appendSlowerThanCommitTimeout(v *view) {
	limit := v.Broker.CommitTimeout
	check := func(path string, append random.Distribution) {
		if need := rare(append); need >= limit {
			const instead = "speed up writes to the offsets topic; a longer timeout only turns the failures into waits"
			fix := cure{instead, setTo("broker.offsets.commit.timeout.ms", seconds(need)+time.Second)}
			v.report(path, fix.withoutSetIf(path != "brokers.append"), // a passing slowdown is no reason to change the brokers
				"%s, but offsets.commit.timeout.ms is %s. Commits before a rejoin fail, and each failed assignment write starts another rebalance",
				lasts("a write to the offsets topic", append), in(limit))
		}
	}
	check("brokers.append", v.Append)
	for i := range v.Events {
		if e := &v.Events[i]; e.Do == scenario.SlowAppend {
			check(eventKey(i, "append"), e.Append)
		}
	}
}

func onlyBrokerRestarts(v *view) {
	for i := range v.Events {
		if e := &v.Events[i]; e.Do == scenario.BrokerRestart && v.Brokers == 1 {
			v.report(eventKey(i, "do"), cure{"set the broker count to that of your cluster", "brokers.count=3"},
				"the scenario has one broker, so no group has a coordinator during the restart. A larger cluster would fail over")
		}
	}
}
