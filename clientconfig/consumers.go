package clientconfig

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"simulate/sim/scenario"
)

// Ambiguous is the error for files with several consumers, if the options do not select exactly one.
type Ambiguous struct {
	Consumers []string // values for Options.Consumer
	err       error
}

func (a *Ambiguous) Error() string { return a.err.Error() }
func (a *Ambiguous) Unwrap() error { return a.err }

// candidate is a consumer or a workload that can be selected.
type candidate struct {
	name, group string
	squashed    string // the name, as it is compared
	at          entry
	declared    bool          // by a framework, not by the application's own keys
	code        *codeConsumer // the first place in code that defines it, or nil
}

const (
	defaultName   = "default"
	maxCandidates = 200
)

// choose returns the index of the candidate that the options select, or else fallback. It consumes the part of the
// selector that it used: "shop/orders" selects a workload, and then a consumer in it.
func (m *merger) choose(all []candidate, fallback int) (int, error) {
	first, rest, _ := strings.Cut(m.Consumer, "/")
	wanted := squash(first)
	for pass, match := range []func(candidate) bool{
		func(c candidate) bool { return first != "" && c.squashed == wanted },
		func(c candidate) bool { return c.group != "" && c.group == cmp.Or(m.Consumer, m.Group) },
	} {
		if i := slices.IndexFunc(all, match); i >= 0 && !slices.ContainsFunc(all[i+1:], match) {
			if pass == 0 {
				m.Consumer = rest
			}
			return i, nil
		}
	}
	if fallback >= 0 {
		return fallback, nil
	}
	problem := fmt.Sprintf("found %d consumers", len(all))
	if m.Consumer != "" {
		problem = scenario.Quote(m.Consumer) + " does not select one consumer"
	}
	a := &Ambiguous{}
	var listed []string
	for _, c := range all {
		about := c.at.place()
		if c.group != "" && c.group != c.name && !hasPlaceholder(c.group) && !m.fromSecret(&c.at) {
			about = "group " + scenario.Brief(c.group) + ", " + about
		}
		a.Consumers, listed = append(a.Consumers, c.name), append(listed, scenario.Brief(c.name)+" ("+about+")")
	}
	text := fmt.Sprintf("%s; select one with %s: %s", problem, m.option("consumer"), strings.Join(listed, ", "))
	a.err = scenario.NewErrors(m.config.Name, []scenario.Mistake{{Text: text}})
	return 0, a
}

var (
	outputBinding     = regexp.MustCompile(`(?i)(^|[-_.])out([-_.]\d+)?$|output|outbound|producer`)
	producerOfBinding = regexp.MustCompile(`\.bindings\.([^.]+)\.producer\.`)
	inputBinding      = regexp.MustCompile(`(?i)(^|[-_.])in([-_.]\d+)?$|input|inbound|consumer`)
	otherTransport    = regexp.MustCompile(`(?i)rabbit|amqp|mqtt|jms|pulsar|memory|http|camel|rocket|pubsub|kinesis|solace`)
)

// candidates lists the consumers that the entries configure.
func (m *merger) candidates(entries []entry) (all []candidate) {
	excluded, disabled := map[string]bool{}, map[string]bool{}
	for _, e := range entries {
		if e.key == transportKey && e.left == nil && e.scope != "" {
			excluded[e.scope] = otherTransport.MatchString(e.value)
		} else if found := producerOfBinding.FindStringSubmatch(e.spelled); found != nil && !inputSuffix.MatchString(found[1]) {
			disabled[found[1]] = !inputBinding.MatchString(found[1])
		} else if e.key == enabledKey && e.left == nil {
			disabled[e.scope] = strings.EqualFold(e.value, "false")
		}
	}
	for _, e := range entries {
		isGroup, declared := (e.key == groupKey || e.key == applicationKey) && !e.isUnknown(), e.rule != &ownRule
		output := strings.HasPrefix(e.rule.prefix, stream) && !inputSuffix.MatchString(e.scope) && (outputBinding.MatchString(e.scope) ||
			(e.key == topicsKey || e.key == transportKey) && !inputBinding.MatchString(e.scope) && m.marks&streamsBinder == 0)
		unused := e.left != nil || e.rule == &factRule || excluded[e.scope] || disabled[e.scope] || output
		if unused || !isGroup && (!declared || e.scope == "") || len(all) == maxCandidates {
			continue
		}
		name := cmp.Or(e.scope, defaultName)
		squashed := squash(name)
		i := slices.IndexFunc(all, func(c candidate) bool { return c.squashed == squashed })
		if i < 0 {
			i, all = len(all), append(all, candidate{name: name, squashed: squashed, at: e})
		}
		if c := &all[i]; isGroup && (c.group == "" || overrides(&e, &c.at)) {
			c.group, c.at = strings.TrimSpace(e.value), e
		}
		all[i].declared, all[i].code = all[i].declared || declared, cmp.Or(all[i].code, e.code)
	}
	// Beside channels or bindings, the unnamed settings are only their defaults.
	if slices.ContainsFunc(all, func(c candidate) bool { return c.declared && c.name != defaultName && !isolated(c.name) }) {
		all = slices.DeleteFunc(all, func(c candidate) bool {
			return c.name == defaultName && c.code == nil && c.at.rule.reach != defaultOnly
		})
	}
	return all
}

func isolated(scope string) bool { return scope == streamsScope || scope == sinkScope }

// owns reports whether an entry applies to the consumer.
func (c *candidate) owns(e *entry) bool {
	switch {
	case squash(cmp.Or(e.scope, defaultName)) == c.squashed:
		return true
	case e.key == groupKey && c.code != nil && c.code.ownGroup:
		return false
	case e.scope == "" && c.code != nil && c.code.listener && e.rule.reach == defaultOnly:
		return true
	case e.scope != "":
		return e.rule == &ownRule && strings.HasPrefix(c.name, e.scope+".")
	case !c.declared:
		return e.key != groupKey && e.key != applicationKey
	}
	return e.rule.reach == everyClient || e.rule.reach == allConsumers && !isolated(c.name)
}

// preferred returns the candidate that needs no selector, or -1.
func (m *merger) preferred(all []candidate) int {
	declared := func(c candidate) bool { return c.declared }
	first := slices.IndexFunc(all, declared)
	switch {
	case m.Consumer != "":
		return -1
	case len(all) == 1:
		return 0
	case first >= 0 && !slices.ContainsFunc(all[first+1:], declared):
		return first
	}
	name := defaultName
	if m.code != nil { // no listener is more important than another
		return -1
	} else if strings.HasPrefix(m.Client, "streams") {
		name = streamsScope
	} else if m.marks&connector != 0 {
		name = sinkScope
	}
	return slices.IndexFunc(all, func(c candidate) bool { return c.declared && c.name == name })
}

// selectConsumer marks the entries of all other consumers, and adds what the framework implies.
func (m *merger) selectConsumer(entries []entry, all []candidate) ([]entry, error) {
	entries, all = m.joinChannels(entries, all)
	chosen := candidate{name: defaultName, squashed: defaultName}
	if len(all) > 0 {
		i, err := m.choose(all, m.preferred(all))
		if err != nil {
			return nil, err
		}
		chosen, m.Consumer = all[i], ""
	}
	for i := 0; i < len(all) && len(all) > 1; i++ {
		m.config.Consumers = append(m.config.Consumers, all[i].name)
	}
	m.selected, m.config.selector, m.config.declared = chosen.code, chosen.name, chosen.declared
	m.noteOtherMembers(chosen, all)
	entries = slices.DeleteFunc(entries, func(e entry) bool { return e.inCode() && !chosen.owns(&e) })
	binder := last(entries, func(e *entry) bool { return e.key == transportKey && chosen.owns(e) })
	for i := range entries {
		e := &entries[i]
		if e.left != nil {
			continue
		}
		if b := binderEnvironment.FindStringSubmatch(e.spelled); b != nil && binder != nil && b[1] != binder.value {
			e.left = &Left{Reason: NotSelected, Why: "it belongs to another binder"}
		}
		if chosen.owns(e) {
			continue
		}
		switch other := slices.IndexFunc(all, func(c candidate) bool { return c.owns(e) }); {
		case other >= 0:
			e.left = &Left{Reason: NotSelected, Why: fmt.Sprintf("it belongs to consumer %s; select that with %s", scenario.Quote(all[other].name), m.option("consumer"))}
		case e.key == topicsKey && (e.rule != &ownRule || !consumedName.MatchString(squash(e.spelled))):
			e.left = noEffect
		case e.rule != &ownRule:
			e.left = &Left{Reason: NotModelled, Why: "it does not apply to consumer " + scenario.Quote(chosen.name)}
		case len(all) > 1 && !strings.HasPrefix(e.scope, chosen.name+"."), !groupLike.MatchString(squash(e.key)) && e.key != topicsKey && len(all) > 0:
			e.left = &Left{Reason: Unknown, Why: "the file does not show which client it belongs to"}
		default:
			e.note = assumedNote
		}
	}
	m.leaveIneffective(entries, chosen)
	entries = append(entries, m.implied(entries, chosen)...)
	return slices.DeleteFunc(entries, func(e entry) bool {
		return slices.Contains([]string{nameKey, transportKey, enabledKey, consumerKey}, e.key)
	}), nil
}

// isChannel reports whether a candidate is a channel of Quarkus or a binding of Spring Cloud Stream.
func (c *candidate) isChannel() bool {
	prefix := c.at.rule.prefix
	return c.name != defaultName && c.at.rule.client != "streams" && (strings.HasPrefix(prefix, "mp.messaging.") || strings.HasPrefix(prefix, stream))
}

// joinChannels makes one consumer of the channels of a group, if the selector names that group or there is no other.
func (m *merger) joinChannels(entries []entry, all []candidate) ([]entry, []candidate) {
	group := cmp.Or(m.Consumer, m.Group)
	if m.Consumer == "" && len(all) > 0 && !slices.ContainsFunc(all, func(c candidate) bool { return c.group != all[0].group }) {
		group = all[0].group
	}
	channels := slices.DeleteFunc(slices.Clone(all), func(c candidate) bool { return !c.isChannel() || c.group != group })
	isName := slices.ContainsFunc(all, func(c candidate) bool { return m.Consumer != "" && c.squashed == squash(m.Consumer) })
	if group == "" || len(channels) < 2 || isName {
		return entries, all
	}
	var members [][]entry
	for _, c := range channels {
		isOwn := func(e entry) bool { return squash(e.scope) == c.squashed && e.left == nil }
		own := slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return !isOwn(e) })
		if winner(own, topicsKey) == nil && c.at.rule.framework == "quarkus" {
			topic := c.at
			topic.key, topic.value = topicsKey, c.name
			own = append(own, topic)
		}
		if len(own) > 0 {
			members, entries = append(members, own), slices.DeleteFunc(entries, isOwn)
		}
	}
	inherited := last(entries, func(e *entry) bool { return e.key == concurrency && channels[0].owns(e) })
	entries = append(entries, joinMembers(group, members, inherited)...)
	return entries, m.candidates(entries)
}

// noteOtherMembers warns if the selected channel is only a part of its group.
func (m *merger) noteOtherMembers(chosen candidate, all []candidate) {
	for _, c := range all {
		if c.name != chosen.name && c.group == chosen.group && c.group != "" && c.isChannel() && chosen.isChannel() && m.service.directory == "" {
			m.note(&c.at, "%s is in the same group and is left out; to include it, give the group to %s", scenario.Quote(c.name), m.option("consumer"))
		}
	}
}

// leaveIneffective sets aside keys that apply to the consumer by their place, but that its framework ignores.
func (m *merger) leaveIneffective(entries []entry, c candidate) {
	if c.code != nil {
		leaveBootProperties(entries, c.code)
		if c.code.listener && c.code.ownConsumerFactory {
			m.note(&c.code.at, "this listener's consumer factory does not use Spring Boot's properties, so add new settings in the code")
		}
	}
	ofBinder := func(e *entry) bool { return strings.HasPrefix(e.rule.prefix, stream) }
	tasks := last(entries, func(e *entry) bool { return e.key == countKey && e.scope == sinkScope })
	anonymous := c.declared && c.isChannel() && ofBinder(&c.at) && m.marks&streamsBinder == 0 &&
		last(entries, func(e *entry) bool { return e.key == groupKey && ofBinder(e) }) == nil
	if anonymous {
		m.note(&c.at, "binding %s has no group, so each process joins a random group of its own and reads every record", scenario.Quote(c.name))
	}
	ownBlock := last(entries, func(e *entry) bool { return e.rule.framework == "micronaut" && e.scope != "" })
	for i := range entries {
		switch e := &entries[i]; {
		case e.left != nil:
		case ownBlock != nil && e.rule.framework == "micronaut" && e.rule.reach == defaultOnly:
			e.left = &Left{Reason: NotModelled, Why: "Micronaut uses the consumer's own block instead"}
		case anonymous && e.key == groupKey && e.rule.framework == "spring":
			e.left = &Left{Reason: NotModelled, Why: "the binder ignores it; set the binding's group"}
		case tasks != nil && e.key == countKey && e.rule == &factRule:
			e.left = &Left{Reason: NotModelled, Why: "tasks.max is the number of consumers; each is simulated as a process of its own"}
		}
	}
}

// last returns the last entry that applies and matches, or nil.
func last(entries []entry, match func(*entry) bool) *entry {
	for i := range slices.Backward(entries) {
		if e := &entries[i]; e.left == nil && match(e) {
			return e
		}
	}
	return nil
}

// nameKey is the name of the application or connector, from which frameworks derive the group.
const nameKey = "name"

var applicationNames = []string{"springapplicationname", "quarkusapplicationname", "micronautapplicationname", "name"}

// frameworkDefaults are the consumer settings that a framework changes. Sources: SmallRye's ReactiveKafkaConsumer,
// Alpakka's reference.conf, Connect's Worker.baseConsumerConfigs and the Kafka source of Vector.
var frameworkDefaults = map[string][][2]string{
	"quarkus": {{"enable.auto.commit", "false"}, {"reconnect.backoff.max.ms", "10000"}},
	"alpakka": {{"enable.auto.commit", "false"}},
	sinkScope: {{"enable.auto.commit", "false"}, {resetKey, "earliest"}},
	"vector":  {{"session.timeout.ms", "10000"}},
}

// implied returns the defaults that a framework derives from names.
func (m *merger) implied(entries []entry, c candidate) (all []entry) {
	if !c.declared {
		return nil
	}
	add := func(from entry, key, value, note string) {
		if last(entries, func(e *entry) bool {
			return e.rule != &ownRule && (e.key == key || key == groupKey && e.key == applicationKey)
		}) == nil {
			from.rule, from.key, from.value, from.note = c.at.rule, key, value, note
			all = append(all, from)
		}
	}
	name := last(entries, func(e *entry) bool { return e.key == nameKey })
	switch r := c.at.rule; {
	case r.framework == "micronaut" && c.name != defaultName && r.client != "streams":
		add(c.at, groupKey, c.name, "the consumer's name")
	case strings.HasPrefix(r.prefix, stream) && c.group != "" && m.marks&streamsBinder == 0:
		add(c.at, resetKey, "earliest", "Spring Cloud Stream's default for a named group")
	case name == nil:
	case c.name == sinkScope:
		add(*name, groupKey, "connect-"+name.value, fromConnector)
	case c.name == streamsScope, r.framework == "quarkus":
		add(*name, groupKey, name.value, "the application's name")
	}
	if strings.HasPrefix(c.at.rule.prefix, "mp.messaging.incoming") {
		add(c.at, topicsKey, c.name, "the channel's name")
	}
	owner := c.at.rule.framework
	if c.name == sinkScope {
		owner = sinkScope
	}
	for _, d := range frameworkDefaults[owner] {
		if c.at.rule.client != "streams" {
			all = append(all, withDefault(slices.Clip(entries), c.at, d[0], d[1], "the framework's default")[len(entries):]...)
		}
	}
	return all
}
