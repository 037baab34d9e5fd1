package lint

import (
	"slices"
	"strings"

	"simulate/sim/assignors"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

const (
	sticky            = "sticky"
	cooperativeSticky = "cooperative-sticky"
)

// common returns the assignors that are in both lists, in the order of the first.
func common(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(name string) bool { return !slices.Contains(b, name) })
}

// chosen returns the assignor that a group agrees on when all of its fleets run: of those that everybody lists, the
// one that most members name first. "" when there is none.
// Kafka: ClassicGroup.selectProtocol.
func (v *view) chosen(g group) string {
	if v.converted(g) {
		return v.serverAssignor(g)
	}
	candidates := v.Fleets[g.fleets[0]].Plan.Config.Assignors
	for _, i := range g.fleets {
		candidates = common(candidates, v.Fleets[i].Plan.Config.Assignors)
	}
	best, most := "", 0
	for _, candidate := range candidates {
		votes := 0
		for _, i := range g.fleets {
			f := &v.Fleets[i]
			if common(f.Plan.Config.Assignors, candidates)[0] == candidate {
				votes += f.Count * f.Plan.Consumers()
			}
		}
		if votes > most {
			best, most = candidate, votes
		}
	}
	return best
}

// stickyGroup reports whether a group agrees on one of the assignors that remember.
func (v *view) stickyGroup(g group) bool {
	chosen := v.chosen(g)
	return chosen == sticky || chosen == cooperativeSticky
}

// kind is whose protocol a client speaks. A group takes members of one kind only.
func kind(client string) string {
	if p, _ := consumers.FindProfile(client); p.Framework == consumers.Streams || p.Framework == consumers.KafkaConnect {
		return p.Framework
	}
	return "consumer"
}

func frameworkSharesGroup(v *view) {
	for _, g := range v.groups {
		first := &v.Fleets[g.fleets[0]]
		for _, i := range g.fleets[1:] {
			f := &v.Fleets[i]
			if kind(f.Plan.Client) == kind(first.Plan.Client) {
				continue
			}
			v.report(fleetKey(i, "group"), cure{instead: "give each application its own group"},
				"%s (client %s) and %s (client %s) share group %s. Streams and Connect use their own protocols, so the "+
					"second to join gets INCONSISTENT_GROUP_PROTOCOL. A run does not show this, because it simulates both with "+
					"cooperative-sticky",
				f.Name, f.Plan.Client, first.Name, first.Plan.Client, g.name)
		}
	}
}

func noCommonAssignor(v *view) {
	for _, g := range v.groups {
		for n, i := range g.fleets {
			f := &v.Fleets[i]
			mine, others := f.Plan.Config.Assignors, v.agreed(g.fleets[:n], f)
			if f.Plan.Config.ConsumerProtocol || len(others) == 0 || len(common(mine, others)) > 0 {
				continue
			}
			v.report(fleetKey(i, "config."+strategy), oneOfTheirs(f, others),
				"%s lists %s, but the other members of group %s share only %s. Without a common assignor, the second to "+
					"join gets INCONSISTENT_GROUP_PROTOCOL", f.Name, strings.Join(mine, ", "), g.name, strings.Join(others, ", "))
		}
	}
}

// oneOfTheirs says to list an assignor of the others, beside those that the fleet lists if its client takes both.
func oneOfTheirs(f *scenario.Fleet, others []string) cure {
	c := cure{instead: "add an assignor that the other members list"}
	profile, _ := consumers.FindProfile(f.Plan.Client)
	mine := f.Plan.Config.Assignors
	for _, name := range others {
		a, has := profile.Assignor(name)
		if !has {
			continue
		}
		list := append(slices.Clone(mine), name)
		if profile.OneProtocol && a.Cooperative != assignors.Cooperative(mine) {
			list = []string{name}
		}
		c.set = "fleet." + f.Name + ".config." + strategy + "=" + strings.Join(list, ",")
		break
	}
	return c
}

// agreed returns the assignors that all of the fleets list that run together with f.
func (v *view) agreed(fleets []int, f *scenario.Fleet) []string {
	var all []string
	for _, i := range fleets {
		other := &v.Fleets[i]
		if meet := max(f.StartAt, other.StartAt); v.goneBy(meet, f) || v.goneBy(meet, other) || other.Plan.Config.ConsumerProtocol {
			continue
		}
		if all == nil {
			all = other.Plan.Config.Assignors
		}
		if both := common(all, other.Plan.Config.Assignors); len(both) > 0 {
			all = both
		}
	}
	return all
}

// assignorSteps says how a running fleet gets from one list of assignors to another that shares none with it.
func assignorSteps(f *scenario.Fleet, from, to []string) string {
	mixes := slices.Contains(from, cooperativeSticky) != slices.Contains(to, cooperativeSticky)
	if profile := profileOf(&f.Plan); profile.OneProtocol && mixes {
		return "stop every consumer, then start them with the new assignor; " + profile.Name + " cannot list an eager and a cooperative one"
	}
	return "do two rolling restarts: first list both assignors, then remove the old one"
}

// assignorsLeftBaseline reports linked assignors that the pods of config-baseline cannot share a group with.
func (v *view) assignorsLeftBaseline() {
	for i := range v.Fleets {
		f := &v.Fleets[i]
		recorded, changed := v.baseline(f, "config."+strategy)
		if !changed {
			continue
		}
		was, now := profileOf(&f.Plan).Config.Assignors, clientAssignors(&f.Plan)
		if recorded != "" {
			was = strings.Split(recorded, ",")
		}
		recreated := v.happensTo(f, func(e scenario.Event) bool { return e.Do == scenario.Rollout && replacesAllAtOnce(&e, f) })
		if now != nil && len(common(was, now)) == 0 && !recreated {
			v.report(fleetKey(i, "config."+strategy), cure{instead: assignorSteps(f, was, now) + ". Then update config-baseline"},
				"%s now lists %s, and config-baseline has %s. While pods with the old list run, new pods get "+
					"INCONSISTENT_GROUP_PROTOCOL", f.Name, strings.Join(now, ", "), scenario.Brief(strings.Join(was, ", ")))
		}
	}
}

func oneStepAssignorChange(v *view) {
	v.assignorsLeftBaseline()
	running, next := map[string][]string{}, map[string][]string{}
	for i := range v.Fleets {
		f := &v.Fleets[i]
		running[f.Name], next[f.Name] = clientAssignors(&f.Plan), clientAssignors(&f.Plan)
	}
	for _, i := range v.EventOrder() {
		e := &v.Events[i]
		for _, at := range v.fleetsOf(e.Who) {
			f := &v.Fleets[at]
			comes := next[f.Name]
			if e.Plan != nil {
				comes = clientAssignors(e.Plan)
			}
			switch e.Do {
			case scenario.Configure:
				next[f.Name] = comes
				continue
			case scenario.Restart, scenario.RollingRestart, scenario.Start, scenario.Rollout:
			default:
				continue
			}
			if others := v.stay(e, f, running); others != nil && comes != nil && len(common(others, comes)) == 0 {
				steps := assignorSteps(f, others, comes)
				if slices.Equal(comes, clientAssignors(&f.Plan)) && slices.Equal(comes, running[f.Name]) { // another fleet differs
					steps = "give all members a common assignor, or give each application its own group"
				}
				v.report(v.changeOf(i), cure{instead: steps},
					"%s restarts with %s while other members of group %s list %s. Restarted members get "+
						"INCONSISTENT_GROUP_PROTOCOL until the last old member is gone", f.Name, strings.Join(comes, ", "), f.Plan.Group, strings.Join(others, ", "))
			}
			if whole(e, f) {
				running[f.Name], next[f.Name] = comes, comes
			}
		}
	}
}

// changeOf returns the path of what gives an event's processes other assignors.
func (v *view) changeOf(i int) string {
	if path := eventKey(i, "config."+strategy); v.places.Has(path) {
		return path
	}
	return eventKey(i, "do")
}

// stay returns the assignors that everybody lists who runs while an event starts members of a fleet; nil when nobody
// does, or when they have none in common.
func (v *view) stay(e *scenario.Event, f *scenario.Fleet, running map[string][]string) []string {
	var all []string
	for i := range v.Fleets {
		other := &v.Fleets[i]
		if other.Plan.Group != f.Plan.Group || other.StartAt > e.At || v.goneBy(e.At, other) {
			continue
		}
		atOnce := whole(e, f) && (e.Do != scenario.RollingRestart || e.Batch >= f.Count)
		alone := atOnce || f.Count == 1
		if e.Do == scenario.Rollout {
			alone = replacesAllAtOnce(e, f)
		}
		if other == f && alone {
			continue
		}
		if all == nil {
			all = running[other.Name]
		}
		all = common(all, running[other.Name])
		if len(all) == 0 {
			return nil
		}
	}
	return all
}

func mixedRebalanceProtocols(v *view) {
	for _, g := range v.groups {
		keeps := slices.IndexFunc(g.fleets, func(i int) bool { return assignors.Cooperative(v.Fleets[i].Plan.Config.Assignors) })
		if keeps < 0 || v.converted(g) {
			continue
		}
		for _, i := range g.fleets {
			f := &v.Fleets[i]
			if assignors.Cooperative(f.Plan.Config.Assignors) || !slices.Contains(f.Plan.Config.Assignors, cooperativeSticky) {
				continue
			}
			v.report(fleetKey(i, "config."+strategy), cure{"list only cooperative-sticky once all members support it", "fleet." + f.Name + ".config." + strategy + "=" + cooperativeSticky},
				"%s lists %s, so it is eager and revokes all partitions in each rebalance. %s in the same group is cooperative",
				f.Name, strings.Join(f.Plan.Config.Assignors, ", "), v.Fleets[g.fleets[keeps]].Name)
		}
	}
}

func assignorListedTwice(v *view) {
	for _, s := range v.setups(strategy) {
		list := s.plan.Config.Assignors
		once := slices.Compact(slices.Sorted(slices.Values(list)))
		if len(once) == len(list) || v.everybodyListsOnce(list, s.plan.Group) {
			continue
		}
		v.report(s.at(strategy), cure{"list each assignor once", s.to + strategy + "=" + strings.Join(withoutRepeats(list), ",")},
			"%s lists %s. The coordinator counts the duplicate and finds no common assignor. Group %s then answers no "+
				"JoinGroup until the member is gone, or rejects other members with INCONSISTENT_GROUP_PROTOCOL", s.fleet.Name, strings.Join(list, ", "), s.plan.Group)
	}
}

// everybodyListsOnce reports whether a list and all fleets of a group have an assignor in common that none of them
// repeats: its count is right, and the group goes on with it.
// Kafka: ClassicGroup.candidateProtocols.
func (v *view) everybodyListsOnce(list []string, group string) bool {
	return slices.ContainsFunc(list, func(name string) bool {
		once := func(list []string) bool {
			return len(slices.DeleteFunc(slices.Clone(list), func(other string) bool { return other != name })) == 1
		}
		return once(list) && !slices.ContainsFunc(v.Fleets, func(f scenario.Fleet) bool {
			return f.Plan.Group == group && !once(f.Plan.Config.Assignors)
		})
	})
}

func withoutRepeats(list []string) []string {
	var once []string
	for _, name := range list {
		if !slices.Contains(once, name) {
			once = append(once, name)
		}
	}
	return once
}

func rangeLeavesIdle(v *view) {
	for _, g := range v.groups {
		topics, members := v.read(g), 0
		for _, i := range g.fleets {
			members += v.Fleets[i].Count
		}
		largest, all := 0, 0
		for _, topic := range topics {
			n := v.partitions(topic)
			largest, all = max(largest, n), all+n
		}
		if v.chosen(g) != "range" || v.differ(g) || members <= largest || all < members {
			continue
		}
		c := cure{instead: "use another assignor"}
		f := &v.Fleets[g.fleets[0]]
		if len(g.fleets) == 1 && v.converted(g) {
			c.set = "fleet." + f.Name + ".config." + remoteAssignor + "=uniform"
		} else if len(g.fleets) == 1 {
			// A rolling restart needs an assignor that old and new members share, and no change of the rebalance protocol.
			c = cure{"list roundrobin before range", "fleet." + f.Name + ".config." + strategy + "=roundrobin,range"}
		}
		v.report(fleetKey(g.fleets[0], "topics"), c,
			"range assigns each topic separately, which leaves %s of group %s idle. The %s have %d partitions in total, but at most %d each",
			metrics.Plural(members-largest, "member"), g.name, metrics.Plural(len(topics), "topic"), all, largest)
	}
}

func emptySubscription(v *view) {
	for _, g := range v.groups {
		if !v.stickyGroup(g) || len(g.fleets) < 2 {
			continue
		}
		for _, i := range g.fleets {
			f := &v.Fleets[i]
			matches, err := consumers.CompilePattern(f.Plan.Pattern)
			if f.Plan.Pattern == "" || err != nil ||
				slices.ContainsFunc(v.Topics, func(t scenario.Topic) bool { return matches.MatchString(t.Name) }) {
				continue
			}
			v.report(fleetKey(i, "pattern"), cure{instead: "create the topics before the consumers start, or use a separate group"},
				"no topic matches yet, and group %s uses %s. The Java assignor can give members of %s partitions that they do not subscribe to",
				g.name, v.chosen(g), f.Name)
		}
	}
}

func topicRecreatedSmaller(v *view) {
	count := map[string]int{}
	for _, t := range v.Topics {
		count[t.Name] = t.Partitions
	}
	deleted := map[string]bool{}
	for _, i := range v.EventOrder() {
		e := &v.Events[i]
		switch e.Do {
		case scenario.DeleteTopic:
			deleted[e.Topic] = true
		case scenario.Partitions:
			count[e.Topic] = e.Count
		case scenario.CreateTopic:
			if before := count[e.Topic]; deleted[e.Topic] && e.Count < before {
				v.reportSmaller(i, before)
			}
			count[e.Topic], deleted[e.Topic] = e.Count, false
		}
	}
}

func (v *view) reportSmaller(i, before int) {
	e := &v.Events[i]
	for _, g := range v.groups {
		if v.stickyGroup(g) && slices.Contains(v.read(g), e.Topic) {
			v.report(eventKey(i, "count"), cure{instead: "keep the partition count, or stop all consumers first"},
				"topic %s is recreated with %d partitions instead of %d, and group %s uses %s. Claims to the removed "+
					"partitions can make the Java assignor throw, or give one partition to two members", e.Topic, e.Count, before, g.name, v.chosen(g))
		}
	}
}
