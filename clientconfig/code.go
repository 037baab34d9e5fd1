package clientconfig

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// This file merges the consumers that source code defines with the configuration.

// codeConsumer is a @KafkaListener, or a place in code that configures a consumer.
type codeConsumer struct {
	at       entry // has the key consumerKey
	settings []entry
	client   string // from the file's imports; "" if they show none
	listener bool
	ownGroup bool // its group is unknown, and is not the configuration's

	// The code builds these without Spring Boot's properties.
	ownConsumerFactory, ownContainerFactory bool
}

const (
	sourceFormat Format = "source"

	consumerKey   = "consumer" // marks a consumer in code, which may have no known setting
	unknownInCode = "set here, value unknown"
	byName        = "*" // starts a placeholder that stands for any key with that ending
	confluentJS   = "@confluentinc/kafka-javascript"
)

var (
	codeRule     = rule{framework: "code"}
	listenerRule = rule{framework: "code", weight: 1} // an attribute of @KafkaListener overrides the factory
)

func (e *entry) inCode() bool { return e.code != nil }

// isUnknown reports whether code sets a value that only the running program knows.
func (e *entry) isUnknown() bool { return e.inCode() && hasPlaceholder(e.value) }

// reaches reports whether the code that sets a default shows that it also gets an entry's value.
func (e *entry) reaches(fallback *entry) bool {
	mentions := func(name string) bool { return bytes.Contains(fallback.file.text, []byte(name)) }
	switch {
	case e.inCode():
		return e.doubt == ""
	case e.rule.framework == "spring":
		return mentions("buildConsumerProperties")
	}
	return e.rule.framework == plainKeys && mentions(filepath.Base(e.file.name))
}

// rulesOut reports whether production lacks the profiles of a bean. The files often activate only a developer's profile.
func (m *merger) rulesOut(profile string) bool {
	known := len(m.Profiles) > 0 || slices.Contains(m.active, "prod") || slices.Contains(m.active, "production")
	mayBeProduction := func(name string) bool { return !environment.MatchString(name) || name == "docker" }
	return !matches(profile, m.active) && (known || !slices.ContainsFunc(splitList(profile), mayBeProduction))
}

func (m *merger) codeEntries() (all []entry) {
	for _, c := range m.code {
		all = append(append(all, c.at), c.settings...)
	}
	for i := range all {
		if e := &all[i]; e.profile != "" && m.rulesOut(e.profile) {
			e.inactive = m.notActive(e.profile)
		}
	}
	return all
}

// scopeCode gives the resolved entries of each consumer in code the scope of its group. Consumers of one group are joined.
func (m *merger) scopeCode(entries []entry) []entry {
	own := map[*codeConsumer][]entry{}
	entries = slices.DeleteFunc(entries, func(e entry) bool {
		if e.inCode() {
			own[e.code] = append(own[e.code], e)
		}
		return e.inCode()
	})
	configured := m.candidates(entries)
	unclaimed, open := slices.Clone(configured), 0
	for _, c := range m.code {
		if g := winner(own[c], groupKey, applicationKey); g == nil || g.isUnknown() {
			open++
		} else {
			unclaimed = slices.DeleteFunc(unclaimed, func(o candidate) bool { return o.group == g.value })
		}
	}
	var scopes []string
	members := map[string][][]entry{}
	for _, c := range m.code {
		group := winner(own[c], groupKey, applicationKey)
		names, isUnknown := []string{m.nameByFile(c)}, group != nil && group.isUnknown()
		switch {
		case group != nil && !group.isUnknown() && !m.fromSecret(group):
			names = []string{group.value}
			if i := slices.IndexFunc(configured, func(o candidate) bool { return o.group == group.value }); i >= 0 {
				names = []string{configured[i].name}
			}
		case c.listener && (group == nil || group.rule == &codeRule):
			names = []string{defaultName}
		case !c.listener && open == 1 && len(unclaimed) > 0: // it gets its group from the configuration
			names = nil
			for _, o := range unclaimed {
				names = append(names, o.name)
			}
		case len(m.code) == 1:
			names = []string{defaultName}
		case isUnknown:
			c.ownGroup = true
		}
		if isUnknown && group.rule == &listenerRule { // the factory's group does not stand in for the listener's
			c.ownGroup, own[c] = true, slices.DeleteFunc(own[c], func(e entry) bool { return e.key == groupKey && e.rule == &codeRule })
		}
		for _, name := range names {
			if members[name] == nil {
				scopes = append(scopes, name)
			}
			members[name] = append(members[name], own[c])
		}
	}
	bootConcurrency := last(entries, func(e *entry) bool { return e.key == concurrency && e.rule.reach == defaultOnly })
	for _, scope := range scopes {
		entries = append(entries, joinMembers(scope, members[scope], bootConcurrency)...)
	}
	return entries
}

// nameByFile names a consumer after its file, and after the directory too if that is needed to tell it from another.
func (m *merger) nameByFile(c *codeConsumer) string {
	path := c.at.file.name
	name := strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	if slices.ContainsFunc(m.code, func(o *codeConsumer) bool {
		return o.at.file.name != path && filepath.Base(o.at.file.name) == filepath.Base(path)
	}) {
		return filepath.Base(filepath.Dir(path)) + "-" + name
	}
	return name
}

// winner returns the entry that decides one of the keys, or nil.
func winner(entries []entry, keys ...string) (w *entry) {
	for i := range entries {
		if e := &entries[i]; e.left == nil && slices.Contains(keys, e.key) && (w == nil || overrides(e, w)) {
			w = e
		}
	}
	return w
}

// joinMembers makes one consumer of the listeners or channels of a group. It reads all their topics, and its concurrency
// is the sum of theirs. inherited is the concurrency of a member that sets none, or nil.
func joinMembers(scope string, members [][]entry, inherited *entry) (all []entry) {
	var topics, threads *entry
	total, sameTopics := 0, true
	for _, member := range members {
		c := member[0].code
		if c == nil || c.listener {
			own := winner(member, concurrency)
			if own == nil && (c == nil || !c.ownContainerFactory) {
				own = inherited
			}
			n := 1
			if own != nil {
				n, _ = strconv.Atoi(own.value)
			}
			total, threads = total+max(n, 1), cmp.Or(own, threads, &member[0])
		}
		for _, e := range member {
			e.scope = scope
			switch same := slices.IndexFunc(all, func(o entry) bool { return o.key == e.key && o.value == e.value && o.left == e.left }); {
			case e.key == topicsKey && e.left == nil && !hasPlaceholder(e.value) && topics != nil:
				sameTopics, topics.value = sameTopics && topics.value == e.value, topics.value+","+e.value
			case e.key == topicsKey && e.left == nil && !hasPlaceholder(e.value):
				topics = &e
			case e.key == concurrency && len(members) > 1 && !hasPlaceholder(e.value), same >= 0 && e.key != "":
			default:
				differs := func(other []entry) bool {
					w := winner(other, e.key)
					return !onlyNamesGroup(other) && (w == nil || w.value != e.value)
				}
				if bearsOnGroup(e.key) && len(members) > 1 && slices.ContainsFunc(members, differs) {
					e.doubt = "other members of the group have another value"
				}
				all = append(all, e)
			}
		}
	}
	constructed := slices.DeleteFunc(slices.Clone(members), func(member []entry) bool {
		return !member[0].inCode() || member[0].code.listener || onlyNamesGroup(member)
	})
	if group := winner(all, groupKey); group != nil && len(constructed) > 1 {
		group.remark = fmt.Sprintf("%d places create a consumer of this group, but a simulated process has only one; check the number of members", len(constructed))
	}
	if topics != nil {
		if !sameTopics && total > 1 {
			topics.remark = "the group's members read different topics; each simulated member reads all of them"
		}
		all = append(all, *topics)
	}
	if len(members) > 1 && total > 1 {
		sum := *threads
		sum.rule, sum.code, sum.scope, sum.key, sum.value = members[0][0].rule, members[0][0].code, scope, concurrency, strconv.Itoa(total)
		sum.spelled, sum.note = concurrency, "the sum over "+strconv.Itoa(len(members))+" listeners"
		all = append(all, sum)
	}
	return all
}

// onlyNamesGroup reports whether code just passes a group on, as in a settings object.
func onlyNamesGroup(member []entry) bool {
	c := member[0].code
	return c != nil && !c.listener && len(c.settings) == 1
}

// bearsOnGroup reports whether a guess for a setting can change a verdict.
func bearsOnGroup(key string) bool {
	return slices.Contains([]string{
		"session.timeout.ms", "heartbeat.interval.ms", "max.poll.interval.ms", "rebalance.timeout.ms", "request.timeout.ms",
		"max.poll.records", assignorKey, "group.protocol", concurrency, threadsKey, "BlockRebalanceOnPoll",
	}, key)
}

// leaveBootProperties sets aside the properties of Spring Boot that the code's own factories never see.
func leaveBootProperties(entries []entry, c *codeConsumer) {
	for i := range entries {
		e := &entries[i]
		if e.left != nil || e.inCode() || !strings.HasPrefix(e.rule.prefix, "spring.kafka.") {
			continue
		}
		ofContainer := e.rule.reach == defaultOnly
		setInCode := last(entries, func(o *entry) bool { return o.inCode() && o.key == e.key }) != nil
		switch {
		case setInCode, e.key == topicsKey:
		case ofContainer && c.ownContainerFactory:
			e.left = &Left{Reason: NotModelled, Why: "the code builds its own container factory, which does not read it"}
		case !ofContainer && c.ownConsumerFactory:
			e.left = &Left{Reason: NotModelled, Why: "the code builds its own consumer settings, without Spring Boot's"}
		}
	}
}

// guessClient names the client by the language and the spelling of its settings, or returns "".
func (c *codeConsumer) guessClient() string {
	dotted := slices.ContainsFunc(c.settings, func(e entry) bool { return e.spelled == e.key && strings.Contains(e.key, ".") })
	switch extension := strings.ToLower(filepath.Ext(c.at.file.name)); {
	case extension == ".java", extension == ".kt", extension == ".scala":
		return "java"
	case extension == ".cs", dotted:
		return "librdkafka"
	case extension != ".py" && extension != ".go":
		return "kafkajs"
	}
	return ""
}

const doubledByClient = "doubled by the client"

// adaptConfluentJS translates the kafkajs options of Confluent's JavaScript client, which runs on librdkafka.
// Source: confluent-kafka-javascript, lib/kafkajs/_consumer.js.
func adaptConfluentJS(entries []entry, at entry) []entry {
	const poll, note = "max.poll.interval.ms", "the default of " + confluentJS
	for i := range entries {
		e := &entries[i]
		if e.key != "rebalance.timeout.ms" && e.key != poll {
			continue
		}
		e.key = poll
		if ms, err := strconv.ParseInt(e.value, 10, 32); err == nil {
			e.written, e.value, e.note = e.value, strconv.FormatInt(2*ms, 10), doubledByClient
			e.remark = confluentJS + " doubles this value to get " + poll + "; set half of any advised value"
		}
	}
	entries = withDefault(entries, at, "session.timeout.ms", "30000", note)
	if withPoll := withDefault(entries, at, poll, "600000", note); len(withPoll) > len(entries) {
		entries = withPoll
		e := &entries[len(entries)-1]
		e.spelled, e.written, e.note = poll, "300000", "the default, "+doubledByClient
	}
	return withDefault(entries, at, assignorKey, "roundrobin", note)
}

// withDefault adds a library's default where it differs from the model's, unless the files set the key.
func withDefault(entries []entry, at entry, key, value, note string) []entry {
	if last(entries, func(e *entry) bool { return e.key == key && !hasPlaceholder(e.value) }) != nil {
		return entries
	}
	return append(entries, entry{file: at.file, offset: at.offset, line: at.line, rule: &defaultRule, key: key, value: value, note: note})
}

var defaultRule = rule{framework: "library"}

// assume records that a setting is a guess.
func (m *merger) assume(e *entry, why string) {
	c, o := m.config, e.origin()
	known := slices.ContainsFunc(c.Assumed, func(s Setting) bool { return s.Key == e.key })
	if bearsOnGroup(e.key) && !known && (hasSetting(c.Client, e.key) || e.key == "group.protocol") {
		c.Assumed = append(c.Assumed, Setting{Key: e.key, Value: "", File: o.File, Line: o.Line, Column: o.Column, Note: why})
	}
}

// matchingKey returns the squashed name of the one configuration key that a field such as consumer.groupId is bound to.
// It returns "" if there is none, and false if there are several.
func (p *placeholders) matchingKey(field string) (name string, ok bool) {
	if whole := squash(field); p.values[whole] != nil {
		return whole, true
	}
	for _, ending := range []string{field, field[strings.LastIndexByte(field, '.')+1:]} {
		var found []string
		specific, suffix := len(word.FindAllString(ending, 2)) > 1, squash(ending)
		for name, entries := range p.values {
			before, matches := strings.CutSuffix(name, suffix)
			if e := entries[len(entries)-1]; matches && !isSecret(e.spelled) && !otherSystem.MatchString(name) && !otherKafka.MatchString(before) &&
				(e.key == p.open[0].key || specific && (e.rule != nil || aboutKafka.MatchString(name))) {
				found = append(found, name)
			}
		}
		if consumed := slices.DeleteFunc(slices.Clone(found), func(name string) bool { return !consumedName.MatchString(name) }); len(consumed) == 1 {
			found = consumed
		}
		if len(found) > 0 {
			return found[0], len(found) == 1
		}
	}
	return "", true
}
