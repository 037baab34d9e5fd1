package consumergroup

import (
	"errors"
	"maps"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"

	"simulate/sim/trace"
	"simulate/sim/wire"
)

// minRegexIntervalMs is the shortest time between two resolutions of a group's regexes.
const minRegexIntervalMs = 10_000

// matches returns the topics that a regex was last resolved to.
func (g *Group) matches(regex string) []string {
	if r, ok := g.resolved[regex]; ok {
		return r.Topics
	}
	return nil
}

// updateRegex validates a new regex and starts a resolution if one is due.
//
// Kafka: GroupMetadataManager.maybeUpdateRegularExpressions.
func (x *Machine) updateRegex(u *update) *Refusal {
	g, before, after := u.g, u.old.Regex, u.next.Regex
	if after == "" && len(g.regexes) == 0 {
		return nil
	}
	regexes, unseen := g.regexes, after != "" && g.regexes[after] == 0
	if before != after {
		if regexes[before] == 1 {
			x.write(g, RegexRecord, before, nil)
		}
		var invalid *syntax.Error
		if _, err := syntax.Parse(after, syntax.Perl); errors.As(err, &invalid) {
			return Refuse(wire.InvalidRegularExpression, "SubscribedTopicRegex `%s` is not a valid regular expression: %s.", after, invalid.Code)
		}
		regexes = maps.Clone(regexes)
		count(regexes, before, -1)
		count(regexes, after, 1)
		delete(regexes, "")
	}
	if len(regexes) > 0 && x.host.Now().Millis() >= x.nextResolutionMs(g, unseen || len(regexes) != len(g.resolved)) {
		x.resolve(g, slices.Sorted(maps.Keys(regexes)))
	}
	return nil
}

// nextResolutionMs returns the time from which a heartbeat resolves the group's regexes again.
func (x *Machine) nextResolutionMs(g *Group, unresolved bool) int64 {
	var last resolvedRegex
	for _, r := range g.resolved {
		if last.Resolution == nil || g.regexOrder.compare(r.position, last.position) < 0 {
			last = r
		}
	}
	switch {
	case last.Resolution == nil || last.TimestampMs > x.host.Now().Millis(): // the latter is from the log of another run
		return 0
	case unresolved || last.Version < max(x.newTopics, x.host.Topics().created):
		return last.TimestampMs + minRegexIntervalMs + 1
	}
	return last.TimestampMs + max(minRegexIntervalMs, x.host.Config(g.ID).RegexRefreshInterval.Milliseconds()) + 1
}

func (x *Machine) resolve(g *Group, regexes []string) {
	topics := x.host.Topics()
	results := make([]*Resolution, len(regexes))
	for i, regex := range regexes {
		results[i] = &Resolution{topics.matching(regex), topics.version, x.host.Now().Millis()}
	}
	x.emit(g, trace.Event{Kind: trace.RegexResolved, Text: strings.Join(regexes, ", "), Members: int32(len(topics.partitions))})
	x.host.Background(g.ID, func(g *Group) { x.storeResolutions(g, regexes, results) })
}

// matching lists the topics whose whole name matches. Go and Kafka both use RE2 syntax.
func (t *Topics) matching(regex string) []string {
	compiled, err := regexp.Compile(regex)
	if err != nil {
		return nil // only a loaded record can hold an invalid regex, and Kafka ignores it too
	}
	compiled.Longest()
	var names []string
	for id := range t.partitions {
		if name := t.names[id]; compiled.FindString(name) == name {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// storeResolutions bumps the epoch if a result changed. The next heartbeat computes the target.
func (x *Machine) storeResolutions(g *Group, regexes []string, results []*Resolution) {
	s, changed := x.scratch.copyOf(&g.subscriptions), false
	for i, regex := range regexes {
		if g.regexes[regex] == 0 {
			continue
		}
		changed = changed || !slices.Equal(g.matches(regex), results[i].Topics)
		s.addResolution(g.resolved[regex].Resolution, -1)
		s.addResolution(results[i], 1)
		x.write(g, RegexRecord, regex, results[i])
	}
	if hash := x.host.Topics().hash(s); changed || hash != g.epoch.MetadataHash {
		g.refreshedAt = x.bump(g, hash, Cause{Reason: trace.RegexMatched})
	}
	x.commit(g)
}
