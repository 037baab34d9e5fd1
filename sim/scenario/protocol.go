package scenario

import (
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
	remoteAssignorKey = "group.remote.assignor"
	brokerRegexKey    = "broker-regex"
	assignorsKey      = "group.consumer.assignors"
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
		{key: "group.consumer.migration.policy", means: "directions in which a group with members may change its protocol", words: []string{"bidirectional", "upgrade", "downgrade", "disabled"}, text: func(c *consumerBroker) *string { return &c.MigrationPolicy }},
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
	return "remove this line, and set it on the group: kafka-configs.sh --alter --entity-type groups --entity-name GROUP --add-config consumer." + key + "=MS"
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

// protocol reads group.protocol and what depends on it, after the other settings of the table.
func (l *loader) protocol(t *table, client string, c *consumers.Config) {
	if t.has(protocolKey) {
		name := t.text(protocolKey, wire.ClassicProtocol)
		c.ConsumerProtocol = strings.EqualFold(name, wire.ConsumerProtocol)
		if !c.ConsumerProtocol && !strings.EqualFold(name, wire.ClassicProtocol) {
			l.wrong(t.at(protocolKey), "group.protocol is %s; write classic or consumer", quote(name))
		}
	}
	if !c.ConsumerProtocol {
		c.RemoteAssignor = ""
		l.consumerOnly = appendGiven(l.consumerOnly, t, remoteAssignorKey)
		return
	}
	profile, _ := consumers.FindProfile(client)
	if !profile.HasConsumerProtocol() {
		l.wrong(t.at(protocolKey), "group.protocol consumer is not available for client %s; use classic, or one of %s", client, consumerClients())
		return
	}
	for _, key := range sortedKeys(replacements) {
		switch {
		case !t.has(key):
		case l.flags[t.at(protocolKey)] != "" && l.flags[t.at(key)] == "": // a flag tries the protocol on a classic scenario
			l.classicOnly = append(l.classicOnly, key)
		case !profile.ToleratesClassicSettings:
			l.wrongKey(t.at(key), "%s refuses %s with group.protocol=consumer; %s", clientCalled(profile), key, l.replacement(t, key))
		case key != strategy:
			l.classicOnly = append(l.classicOnly, key)
		case c.Assignors[0] == "roundrobin":
			l.wrong(t.at(key), "the broker has no roundrobin assignor; %s", l.replacement(t, key))
		case c.Assignors[0] == "range":
			c.RemoteAssignor = "range"
		}
	}
	c.Assignors = slices.Clone(profile.Config.Assignors)
	c.RemoteAssignor = t.text(remoteAssignorKey, c.RemoteAssignor)
	if t.has(remoteAssignorKey) && !l.bad[t.at(remoteAssignorKey)] && !slices.Contains(serverAssignors, c.RemoteAssignor) {
		l.wrong(t.at(remoteAssignorKey), "group.remote.assignor is %s; write uniform or range", quote(c.RemoteAssignor))
	}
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
	either := func(key, other string) string {
		if t.has(key) {
			return t.at(key)
		}
		return t.at(other)
	}
	for _, b := range boundedSettings {
		f, key := b.fields(c), prefix+b.name
		if bound := "group.consumer.min." + b.name; *f[0] < *f[1] {
			l.wrong(either(key, bound), "%s is %s, below the broker's minimum of %s; also lower %s in [broker]", key, metrics.Duration(*f[0]), metrics.Duration(*f[1]), bound)
		}
		if bound := "group.consumer.max." + b.name; *f[0] > *f[2] {
			l.wrong(either(key, bound), "%s is %s, above the broker's maximum of %s; also raise %s in [broker]", key, metrics.Duration(*f[0]), metrics.Duration(*f[2]), bound)
		}
	}
	if heartbeat, session := prefix+"heartbeat.interval.ms", prefix+"session.timeout.ms"; c.HeartbeatInterval >= c.SessionTimeout {
		l.wrong(either(heartbeat, session), "%s (%s) must be less than %s (%s)", heartbeat, metrics.Duration(c.HeartbeatInterval), session, metrics.Duration(c.SessionTimeout))
	}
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
