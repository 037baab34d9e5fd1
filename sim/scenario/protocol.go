package scenario

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"simulate/sim/consumers"
	"simulate/sim/coordinator"
	"simulate/sim/metrics"
	"simulate/sim/offsetslog"
	"simulate/sim/wire"
)

// This file reads the settings of the consumer protocol (KIP-848). A scenario that does not use it ignores them.

const (
	protocolKey       = "group.protocol"
	streamsProtocol   = "streams" // KIP-1071
	remoteAssignorKey = "group.remote.assignor"
	brokerRegexKey    = "broker-regex"
	assignorsKey      = "group.consumer.assignors"

	migrationPolicyKey = "group.consumer.migration.policy"
	protocolsKey       = "group.coordinator.rebalance.protocols"
)

var serverAssignors = []string{"uniform", "range"}

// ConsumerBounds are the limits that a broker puts on the settings of consumer groups.
type ConsumerBounds struct {
	MinSessionTimeout, MaxSessionTimeout         time.Duration
	MinHeartbeatInterval, MaxHeartbeatInterval   time.Duration
	MinAssignmentInterval, MaxAssignmentInterval time.Duration
}

// consumerBroker holds all group.consumer.* settings.
type consumerBroker struct {
	coordinator.ConsumerConfig
	ConsumerBounds
}

func defaultConsumerBroker() consumerBroker {
	return consumerBroker{coordinator.Defaults().Consumer, ConsumerBounds{
		45 * time.Second, time.Minute, 5 * time.Second, 15 * time.Second, 0, 15 * time.Second,
	}}
}

// boundedSetting is a duration that the broker sets and bounds, and that a group may override.
type boundedSetting struct {
	name, means string
	least       int64
	fields      func(*consumerBroker) [3]*time.Duration // the value, its minimum and its maximum
}

var boundedSettings = []boundedSetting{
	{"session.timeout.ms", "time without a heartbeat after which a member of a consumer group is removed", 1, func(c *consumerBroker) [3]*time.Duration {
		return [...]*time.Duration{&c.SessionTimeout, &c.MinSessionTimeout, &c.MaxSessionTimeout}
	}},
	{"heartbeat.interval.ms", "interval between the heartbeats of a member of a consumer group", 1, func(c *consumerBroker) [3]*time.Duration {
		return [...]*time.Duration{&c.HeartbeatInterval, &c.MinHeartbeatInterval, &c.MaxHeartbeatInterval}
	}},
	{"assignment.interval.ms", "minimum time between two target assignments of a consumer group", 0, func(c *consumerBroker) [3]*time.Duration {
		return [...]*time.Duration{&c.AssignmentInterval, &c.MinAssignmentInterval, &c.MaxAssignmentInterval}
	}},
}

func (b boundedSetting) setting(prefix, means string, field int) setting[consumerBroker] {
	return setting[consumerBroker]{
		key: prefix + b.name, means: means, least: b.least, most: math.MaxInt32,
		millis: func(c *consumerBroker) *time.Duration { return b.fields(c)[field] },
	}
}

// consumerBrokerSettings belong in [broker], and groupSettings in the [fleet.config] of one of the group's fleets.
var consumerBrokerSettings, groupSettings = func() (broker, group []setting[consumerBroker]) {
	for _, b := range boundedSettings {
		key := "group.consumer." + b.name
		broker = append(broker, b.setting("group.consumer.", b.means, 0),
			b.setting("group.consumer.min.", "minimum of "+key+" and of a group's override", 1),
			b.setting("group.consumer.max.", "maximum of "+key+" and of a group's override", 2))
		group = append(group, b.setting("consumer.", "group configuration that overrides "+key+" for the fleet's group", 0))
	}
	return append(broker, []setting[consumerBroker]{
		{key: "group.consumer.max.size", means: "maximum number of members in a consumer group", least: 1, most: math.MaxInt32, number: func(c *consumerBroker) *int { return &c.MaxSize }},
		{key: assignorsKey, means: "server assignors, separated by commas; the first is the default", text: func(c *consumerBroker) *string { return &c.Assignors }},
		{key: migrationPolicyKey, means: "directions in which a group with members may change its protocol", words: []string{"bidirectional", "upgrade", "downgrade", "disabled"}, text: func(c *consumerBroker) *string { return &c.MigrationPolicy }},
		{key: "group.consumer.regex.refresh.interval.ms", means: "interval at which the broker resolves regex subscriptions again", least: 10_000, most: math.MaxInt32, millis: func(c *consumerBroker) *time.Duration { return &c.RegexRefreshInterval }},
	}...), group
}()

// asKeys describes settings for the schema and the reference.
func asKeys(settings []setting[consumerBroker]) (keys []key) {
	defaults := defaultConsumerBroker()
	for _, s := range settings {
		keys = append(keys, key{name: s.key, form: s.form, means: s.means, absent: "`" + s.literal(&defaults) + "`"})
	}
	return keys
}

// replacements says what to set instead of each client setting that the consumer protocol takes away.
var replacements = map[string]string{
	"session.timeout.ms":    "the group's consumer.session.timeout.ms, or group.consumer.session.timeout.ms in [broker]",
	"heartbeat.interval.ms": "the group's consumer.heartbeat.interval.ms, or group.consumer.heartbeat.interval.ms in [broker]",
	strategy:                "group.remote.assignor, or group.consumer.assignors in [broker]",
}

// replacement says what to do about such a setting. A client's own file has no place for those of a group or a broker.
func (l *loader) replacement(t *table, key string) string {
	switch _, linked := l.originOf(t.at(key)); {
	case !linked:
		return "set " + replacements[key]
	case key == strategy:
		return "remove this line, and set group.remote.assignor if you need range"
	}
	return "remove this line, and set consumer." + key + " with kafka-configs.sh"
}

// plans lists the plans of all fleets and events.
func (s *Scenario) plans() (all []*consumers.Plan) {
	for i := range s.Fleets {
		all = append(all, &s.Fleets[i].Plan)
	}
	for i := range s.Events {
		if p := s.Events[i].Plan; p != nil {
			all = append(all, p)
		}
	}
	return all
}

// UsesConsumerProtocol reports whether any fleet, event or initial record uses group.protocol=consumer.
func (s *Scenario) UsesConsumerProtocol() bool {
	return slices.ContainsFunc(s.plans(), func(p *consumers.Plan) bool { return p.Config.ConsumerProtocol }) ||
		slices.ContainsFunc(s.Log, func(e offsetslog.Entry) bool {
			_, ok := e.Record.(*coordinator.ConsumerRecord)
			return ok
		})
}

// ConsumerConfig returns the settings that apply to a consumer group: the broker's, with the group's overrides.
func (s *Scenario) ConsumerConfig(group string) coordinator.ConsumerConfig {
	if c, ok := s.GroupConfigs[group]; ok {
		return c
	}
	return s.Broker.Consumer
}

// SyncConsumerPlans copies the group's session timeout and heartbeat interval to every plan that uses the consumer
// protocol. Load does so; call it after changing a loaded scenario's protocol or those settings.
func (s *Scenario) SyncConsumerPlans() {
	for _, p := range s.plans() {
		if c := s.ConsumerConfig(p.Group); p.Config.ConsumerProtocol {
			p.Config.SessionTimeout, p.Config.HeartbeatInterval = c.SessionTimeout, c.HeartbeatInterval
		}
	}
}

// assignorChoice is what a fleet's table says about assignors. A plan holds only the part that its protocol uses, and
// an event that changes the protocol needs the other.
type assignorChoice struct {
	classic []string
	remote  string

	setsProtocol, setsRemote bool
}

// triesProtocol reports whether a flag sets group.protocol over a key that the file wrote for the other protocol.
func (l *loader) triesProtocol(t *table, key string) bool {
	return l.flags[t.at(protocolKey)] != "" && l.flags[t.at(key)] == ""
}

// protocol reads group.protocol and what depends on it, after the other settings of the table. fleet is the choice of
// the fleet that an event's table changes.
func (l *loader) protocol(t *table, client string, c *consumers.Config, fleet assignorChoice) {
	was, inherited := c.ConsumerProtocol, c.RemoteAssignor
	profile, _ := consumers.FindProfile(client)
	if t.has(protocolKey) {
		name := t.text(protocolKey, wire.ClassicProtocol)
		c.ConsumerProtocol = strings.EqualFold(name, wire.ConsumerProtocol)
		if strings.EqualFold(name, streamsProtocol) && profile.Framework == consumers.Streams {
			l.streamsProtocol = true
		} else if !c.ConsumerProtocol && !strings.EqualFold(name, wire.ClassicProtocol) {
			l.wrong(t.at(protocolKey), "group.protocol is %s; write classic or consumer", quote(name))
		}
	}
	if was && profile.ToleratesClassicSettings && !t.has(strategy) && fleet.classic != nil {
		c.Assignors = slices.Clone(fleet.classic)
	}
	if l.choices == nil {
		l.choices = map[string]assignorChoice{}
	}
	choice := assignorChoice{remote: remoteAssignorIn(t), setsProtocol: t.has(protocolKey), setsRemote: t.has(remoteAssignorKey)}
	if profile.ToleratesClassicSettings {
		choice.classic = c.Assignors
	}
	l.choices[t.path] = choice
	if !c.ConsumerProtocol {
		c.RemoteAssignor = ""
		l.classicRemoteAssignor(t, &profile, inherited)
		return
	}
	if !profile.HasConsumerProtocol() {
		l.wrong(t.at(protocolKey), "group.protocol consumer is not available for client %s; use classic, or one of %s", client, consumerClients())
		return
	}
	if slices.Contains(serverAssignors, fleet.remote) {
		c.RemoteAssignor = fleet.remote
	}
	if profile.ToleratesClassicSettings && !l.balancer(t, c, fleet) {
		c.ConsumerProtocol = false
		return
	}
	for _, key := range sortedKeys(replacements) {
		switch {
		case !t.has(key), key == strategy && profile.ToleratesClassicSettings:
		case profile.ToleratesClassicSettings, l.triesProtocol(t, key):
			l.classicOnly = append(l.classicOnly, key)
		default:
			l.wrongKey(t.at(key), "%s refuses %s with group.protocol=consumer; %s", clientCalled(profile), key, l.replacement(t, key))
		}
	}
	c.Assignors = slices.Clone(profile.Config.Assignors)
	c.RemoteAssignor = t.text(remoteAssignorKey, c.RemoteAssignor)
	if t.has(remoteAssignorKey) && !l.bad[t.at(remoteAssignorKey)] && !slices.Contains(serverAssignors, c.RemoteAssignor) {
		l.wrong(t.at(remoteAssignorKey), "group.remote.assignor is %s; write uniform or range", quote(c.RemoteAssignor))
	}
}

// balancer derives the server assignor from franz-go's first balancer, and reports whether the client uses the consumer
// protocol with it. A group.remote.assignor stands for a change of balancer. franz-go: should848, manage848.
func (l *loader) balancer(t *table, c *consumers.Config, fleet assignorChoice) bool {
	if len(c.Assignors) == 0 { // the event names no fleet, which is reported already
		return true
	}
	switch first := c.Assignors[0]; {
	case first == "roundrobin" && t.has(strategy) && !l.triesProtocol(t, strategy):
		l.wrong(t.at(strategy), "the broker has no roundrobin assignor; %s", l.replacement(t, strategy))
	case t.has(remoteAssignorKey), c.RemoteAssignor != "" && !t.has(strategy):
	case first == "roundrobin":
		c.RemoteAssignor = ""
		l.caveat(Caveat{
			Rule: RuleBalancerStaysClassic, Path: t.at(protocolKey),
			Text:    "franz-go stays on the classic protocol, because its first balancer is roundrobin",
			Instead: "put cooperative-sticky, sticky or range first in " + strategy,
			Set:     eventSet(t.path, strategy+"=cooperative-sticky"),
		})
		return false
	case first == "range":
		c.RemoteAssignor = first
	case c.RemoteAssignor != "" || slices.Index(fleet.classic, "range") == 0 || slices.Index(fleet.classic, "roundrobin") == 0:
		c.RemoteAssignor = "uniform" // a formatted event has no balancer, and must not inherit the fleet's
	}
	return true
}

func consumerClients() string {
	var names []string
	for _, p := range consumers.Profiles() {
		if p.HasConsumerProtocol() {
			names = append(names, p.Name)
		}
	}
	return strings.Join(names, ", ")
}

func appendGiven(keys []string, t *table, key string) []string {
	if t.has(key) {
		return append(keys, key)
	}
	return keys
}

// consumerGroups reads the settings of the broker and of the groups, once the fleets and events are known.
func (l *loader) consumerGroups(s *Scenario, broker *table, fleets []*table) {
	c, used := defaultConsumerBroker(), s.UsesConsumerProtocol()
	read := func(t *table, settings []setting[consumerBroker], into *consumerBroker) {
		for _, setting := range settings {
			if v, ok := t.get(setting.key); ok && used {
				setting.read(t, v, into)
			} else {
				l.consumerOnly = appendGiven(l.consumerOnly, t, setting.key)
			}
		}
	}
	if used && s.Broker.Kafka == "3" {
		l.wrong("kafka", `the consumer protocol needs Kafka 4; set kafka = "4", or use group.protocol classic`)
	}
	read(broker, consumerBrokerSettings, &c)
	l.checkBrokerProtocols(broker, used)
	if !used {
		l.checkUnusedTimers(broker)
	}
	c.Assignors = l.serverAssignors(broker, c.Assignors)
	l.checkBounds(broker, "group.consumer.", &c)
	s.Broker.Consumer, s.ConsumerBounds = c.ConsumerConfig, c.ConsumerBounds
	given := map[[2]string]string{} // by group and key
	for i, fleet := range fleets {
		if l.bad[fleet.at("config")] {
			continue
		}
		group, config := s.Fleets[i].Plan.Group, fleet.sub("config", "[fleet.config]", fleetConfigKeys)
		c.ConsumerConfig = s.ConsumerConfig(group)
		read(config, groupSettings, &c)
		for _, setting := range groupSettings {
			if !config.has(setting.key) {
				continue
			}
			at, value := [2]string{group, setting.key}, setting.literal(&c)
			if other, ok := given[at]; ok && other != value {
				l.wrong(config.at(setting.key), "%s is %s in another fleet of group %s; a group has one value", setting.key, other, group)
			}
			given[at] = value
		}
		if c.ConsumerConfig != s.ConsumerConfig(group) {
			l.checkBounds(config, "consumer.", &c)
			if s.GroupConfigs == nil {
				s.GroupConfigs = map[string]coordinator.ConsumerConfig{}
			}
			s.GroupConfigs[group] = c.ConsumerConfig
		}
	}
	s.SyncConsumerPlans()
	l.checkCoPartitioning(s)
	l.checkRollbacks(s)
}

func (l *loader) serverAssignors(broker *table, text string) string {
	names := strings.Split(text, ",")
	for i, name := range names {
		class := strings.TrimPrefix(strings.TrimSpace(name), "org.apache.kafka.coordinator.group.assignor.")
		if names[i] = strings.ToLower(strings.TrimSuffix(class, "Assignor")); !slices.Contains(serverAssignors, names[i]) {
			l.wrong(broker.at(assignorsKey), "unknown server assignor %s; write uniform, range or both", quote(name))
		}
	}
	return strings.Join(names, ",")
}

// checkBounds refuses what a broker refuses, at startup or in a group configuration.
func (l *loader) checkBounds(t *table, prefix string, c *consumerBroker) {
	for _, v := range boundViolations(t, prefix, c) {
		switch _, linked := l.originOf(v.path); {
		case v.fix == "":
			l.wrong(v.path, "%s", v.text)
		case linked:
			l.wrong(v.path, "%s; %s", v.text, v.fix)
		default:
			l.wrong(v.path, "%s; %s in [broker]", v.text, v.fix)
		}
	}
}

// violation is a timer that a broker refuses. fix names the bound to move, if there is one.
type violation struct{ path, text, fix string }

func boundViolations(t *table, prefix string, c *consumerBroker) (all []violation) {
	add := func(key, other, fix, format string, args ...any) {
		if !t.has(key) {
			key = other
		}
		all = append(all, violation{t.at(key), fmt.Sprintf(format, args...), fix})
	}
	for _, b := range boundedSettings {
		f, key := b.fields(c), prefix+b.name
		if bound := "group.consumer.min." + b.name; *f[0] < *f[1] {
			add(key, bound, "also lower "+bound, "%s is %s, below the broker's minimum of %s", key, metrics.Duration(*f[0]), metrics.Duration(*f[1]))
		}
		if bound := "group.consumer.max." + b.name; *f[0] > *f[2] {
			add(key, bound, "also raise "+bound, "%s is %s, above the broker's maximum of %s", key, metrics.Duration(*f[0]), metrics.Duration(*f[2]))
		}
	}
	if heartbeat, session := prefix+"heartbeat.interval.ms", prefix+"session.timeout.ms"; c.HeartbeatInterval >= c.SessionTimeout {
		add(heartbeat, session, "", "%s (%s) must be less than %s (%s)", heartbeat, metrics.Duration(c.HeartbeatInterval), session, metrics.Duration(c.SessionTimeout))
	}
	return all
}

// config writes the settings of a plan. A scenario without the consumer protocol does not mention it.
func (w *writer) config(p *consumers.Plan) {
	settings := settingsOf(p.Client)
	if w.consumerProtocol {
		w.pair(protocolKey, literal(p.Config.Protocol()))
	}
	if p.Config.ConsumerProtocol {
		settings = slices.DeleteFunc(slices.Clone(settings), func(s setting[consumers.Config]) bool { return replacements[s.key] != "" })
		if p.Config.RemoteAssignor != "" {
			w.pair(remoteAssignorKey, literal(p.Config.RemoteAssignor))
		}
	}
	writeSettings(w, settings, &p.Config)
}

func (w *writer) groupConfig(s *Scenario, group string) {
	if c, ok := s.GroupConfigs[group]; ok {
		writeSettings(w, groupSettings, &consumerBroker{ConsumerConfig: c})
	}
}
