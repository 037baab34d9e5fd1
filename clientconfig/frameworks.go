package clientconfig

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"simulate/sim/scenario"
)

// marks say what kind of application the keys belong to.
type marks uint16

const (
	springApp marks = 1 << iota
	quarkusApp
	micronautApp
	connectWorker
	standaloneWorker
	connector
	streamsBinder
	vector
	kafkaFile // a file whose top-level keys are about Kafka
)

// markers match squashed keys.
var markers = map[marks]*regexp.Regexp{
	springApp:        regexp.MustCompile(`^spring(kafka|cloud|application|profiles|datasource|config|main|jpa)`),
	quarkusApp:       regexp.MustCompile(`^(quarkus|mpmessaging)`),
	micronautApp:     regexp.MustCompile(`^micronaut`),
	connectWorker:    regexp.MustCompile(`(config|status)storagetopic$`),
	standaloneWorker: regexp.MustCompile(`offsetstoragefilefilename$`),
	connector:        regexp.MustCompile(`connectorclass$`),
	vector:           regexp.MustCompile(`^sources.+bootstrapservers$`),
	streamsBinder:    regexp.MustCompile(`^springcloudstreamkafkastreams`),
}

// reach says which named consumers inherit a key that has no scope.
type reach uint8

const (
	allConsumers reach = iota // but not Streams or sink tasks
	defaultOnly
	everyClient
)

// Scopes that inherit only the keys that reach every client.
const (
	streamsScope = "streams"
	sinkScope    = "sink-tasks"
)

// rule maps the keys below a prefix.
type rule struct {
	prefix string            // a regular expression in which "." is literal, "-" is optional and NAME is the consumer
	names  map[string]string // the framework's own names, in uniform spelling; nil if Kafka's names follow the prefix
	weight int               // within a framework, the greater weight wins
	scope  string
	reach  reach
	client string
	when   marks // the rule needs this kind of application
	rest   *Left // what other keys below the prefix are; nil passes them to the next rule

	framework string
	pattern   *regexp.Regexp
}

var (
	noEffect   = &Left{Reason: NoEffect}
	ofProducer = &Left{Reason: OfProducer}
	unknown    = &Left{Reason: Unknown}
	unbound    = &Left{Reason: Unknown, Why: "Spring Boot has no such property; Kafka's own names go under spring.kafka.consumer.properties"}
	noNames    = map[string]string{}

	ownRule    = rule{framework: "own"} // keys that the application itself passes on
	loggedRule = rule{framework: "log", client: "java", reach: everyClient}
	factRule   = rule{framework: "deployment", reach: everyClient}
)

const (
	stream    = "spring.cloud.stream."
	plainKeys = "kafka"
)

// springRules follow KafkaProperties of Spring Boot, and the binding and binder properties of Spring Cloud Stream.
var springRules = []rule{
	{prefix: "spring.kafka.properties.", reach: everyClient, rest: unknown},
	{prefix: "spring.kafka.consumer.properties.", weight: 2, rest: unknown},
	{prefix: "spring.kafka.consumer.(?:ssl|security).", names: noNames, rest: noEffect},
	{prefix: "spring.kafka.consumer.concurrency$", names: noNames,
		rest: &Left{Reason: NotModelled, Why: "Spring Boot has no such property; write spring.kafka.listener.concurrency"}},
	{prefix: "spring.kafka.consumer.", weight: 1, rest: unbound, names: map[string]string{
		"groupid": groupKey, "heartbeatinterval": "heartbeat.interval.ms", "maxpollinterval": "max.poll.interval.ms",
		"autocommitinterval": "auto.commit.interval.ms", "enableautocommit": "enable.auto.commit",
		"maxpollrecords": "max.poll.records", "autooffsetreset": resetKey, "topic": topicsKey, "topics": topicsKey,
		"clientid": "", "fetchmaxwait": "fetch.max.wait.ms", "fetchminsize": "", "isolationlevel": "", "keydeserializer": "",
		"valuedeserializer": "", "bootstrapservers": "",
	}},
	{prefix: "spring.kafka.listener.", weight: 1, reach: defaultOnly, rest: noEffect, names: map[string]string{
		"concurrency": concurrency, "polltimeout": pollTimeout, "idlebetweenpolls": idle, "ackmode": "ack-mode",
		"acktime": "ack-time", "ackcount": "ack-count", "immediatestop": "immediate-stop",
	}},
	{prefix: "spring.lifecycle.", reach: defaultOnly, names: map[string]string{"timeoutpershutdownphase": "shutdown-timeout"}},
	{prefix: "spring.kafka.streams.properties.main.consumer.", weight: 4, scope: streamsScope, client: "streams", rest: unknown},
	{prefix: "spring.kafka.streams.properties.consumer.", weight: 3, scope: streamsScope, client: "streams", rest: unknown},
	{prefix: "spring.kafka.streams.properties.", weight: 2, scope: streamsScope, client: "streams", rest: unknown},
	{prefix: "spring.kafka.streams.", weight: 1, scope: streamsScope, client: "streams", names: applicationID, rest: noEffect},
	{prefix: "spring.kafka.producer.", names: noNames, rest: ofProducer},
	{prefix: "spring.kafka.(?:admin|template|ssl|security|jaas|retry|bootstrap-servers|client-id)", names: noNames, rest: noEffect},

	{prefix: stream + "kafka.streams.binder.functions.NAME.configuration.(?:(?:main.)?consumer.)?", weight: 5, client: "streams", rest: unknown},
	{prefix: stream + "kafka.streams.binder.functions.NAME.", weight: 5, client: "streams", names: applicationID},
	{prefix: stream + "kafka.streams.binder.(?:configuration.(?:main.)?consumer|consumer-properties).", weight: 4, client: "streams", rest: unknown},
	{prefix: stream + "kafka.streams.binder.configuration.", weight: 3, client: "streams", rest: unknown},
	{prefix: stream + "kafka.streams.(?:binder|default.consumer).", weight: 3, client: "streams", names: applicationID},
	{prefix: stream + "kafka.streams.bindings.NAME.consumer.", weight: 6, client: "streams", names: applicationID},
	{prefix: stream + "kafka.binder.configuration.", weight: 3, rest: unknown},
	{prefix: stream + "kafka.binder.consumer-properties.", weight: 4, rest: unknown},
	{prefix: stream + "kafka.default.consumer.configuration.", weight: 5, rest: unknown},
	{prefix: stream + "kafka.default.consumer.", weight: 6, names: kafkaBinding},
	{prefix: stream + "kafka.bindings.NAME.consumer.configuration.", weight: 7, rest: unknown},
	{prefix: stream + "kafka.bindings.NAME.consumer.", weight: 8, names: kafkaBinding},
	{prefix: stream + "default.", weight: 5, names: binding},
	{prefix: stream + "bindings.NAME.", weight: 8, names: binding},
	{prefix: stream + `[\w.-]*consumer.(?:max-attempts|back-off)`, names: noNames,
		rest: &Left{Reason: NotModelled, Why: "retries lengthen a batch; include them in the scenario's slowest one"}},
	{prefix: stream + `[\w.-]*producer`, names: noNames, rest: ofProducer},
	{prefix: stream, names: noNames, rest: noEffect},
}

// transportKey is the binder or connector of a channel, which need not be Kafka.
const transportKey = "transport"

// enabledKey switches a channel off.
const enabledKey = "enabled"

var (
	applicationID = map[string]string{"applicationid": applicationKey}
	binding       = map[string]string{"destination": topicsKey, "group": groupKey, "consumer.concurrency": concurrency, "binder": transportKey}
	kafkaBinding  = map[string]string{"startoffset": resetKey, "ackmode": "ack-mode"}
)

var quarkusRules = []rule{
	{prefix: "mp.messaging.incoming.NAME.", weight: 3},
	{prefix: "mp.messaging.incoming.NAME.", weight: 3, rest: noEffect, names: map[string]string{
		"topic": topicsKey, "topics": topicsKey, "concurrency": concurrency, "partitions": concurrency,
		"polltimeout": pollTimeout, "connector": transportKey, "enabled": enabledKey,
	}},
	{prefix: "mp.messaging.outgoing.", names: noNames, rest: ofProducer},
	{prefix: "mp.messaging.connector.smallrye-kafka.", weight: 2, rest: unknown},
	{prefix: "quarkus.kafka-streams.", weight: 3, scope: streamsScope, client: "streams", names: map[string]string{"applicationid": applicationKey, "topics": topicsKey}},
	{prefix: "(?:quarkus.)?kafka-streams.(?:main.)?consumer.", when: quarkusApp, weight: 2, scope: streamsScope, client: "streams"},
	{prefix: "(?:quarkus.)?kafka-streams.", when: quarkusApp, weight: 1, scope: streamsScope, client: "streams"},
	{prefix: "kafka.", when: quarkusApp},
}

var micronautRules = []rule{
	{prefix: "kafka.consumers.default.", when: micronautApp, weight: 1, reach: defaultOnly},
	{prefix: "kafka.consumers.NAME.", when: micronautApp, weight: 2},
	{prefix: "kafka.streams.NAME.", when: micronautApp, weight: 2, client: "streams"},
	{prefix: "kafka.streams.NAME.", when: micronautApp, weight: 2, client: "streams", names: applicationID},
	{prefix: "kafka.", when: micronautApp},
}

var alpakkaRules = []rule{
	{prefix: "(?:akka|pekko).kafka.consumer.kafka-clients.", rest: unknown},
	{prefix: "(?:akka|pekko).kafka.consumer.stop-timeout$", names: noNames,
		rest: &Left{Reason: NotModelled, Why: "a stopping consumer keeps its partitions this long; keep it below the pod's grace period"}},
	{prefix: "(?:akka|pekko).kafka.", names: noNames, rest: noEffect},
}

var vectorRules = []rule{
	{prefix: "sources.NAME.librdkafka-options.", when: vector, weight: 1, rest: unknown},
	{prefix: "sources.NAME.", when: vector, rest: noEffect, names: map[string]string{
		"groupid": groupKey, "topics": topicsKey, "sessiontimeoutms": "session.timeout.ms", "autooffsetreset": resetKey,
		"commitintervalms": "auto.commit.interval.ms", "sockettimeoutms": "socket.timeout.ms",
	}},
	{prefix: "sinks.", when: vector, names: noNames, rest: ofProducer},
}

var connectRules = []rule{
	{prefix: "(?:config.)?consumer.override.", weight: 2, scope: sinkScope, rest: unknown},
	{prefix: "(?:config.)?", when: connector, weight: 1, scope: sinkScope, names: map[string]string{"topics": topicsKey, "tasks.max": countKey}},
	{prefix: "(?:connect.|config.)?connect.protocol$", when: connectWorker, names: noNames,
		rest: &Left{Reason: NotModelled, Why: "the simulated worker is always cooperative; an eager one has no rebalance delay"}},
	{prefix: "(?:connect.|config.)?max.poll.interval.ms$", when: connectWorker, names: noNames,
		rest: &Left{Reason: NotModelled, Why: "it does not reach the sink tasks; write consumer.max.poll.interval.ms"}},
	{prefix: "(?:connect.|config.)?max.poll.records$", when: connectWorker, names: noNames,
		rest: &Left{Reason: NotModelled, Why: "it does not reach the sink tasks; write consumer.max.poll.records"}},
	{prefix: "(?:connect.|config.)?consumer.", when: connectWorker, scope: sinkScope},
	{prefix: "(?:connect.|config.)?", when: connectWorker, client: "connect"},
	{prefix: "(?:connect.)?consumer.", when: standaloneWorker, scope: sinkScope},
	{prefix: "(?:connect.)?(?:group|session|heartbeat|rebalance).", when: standaloneWorker, names: noNames,
		rest: &Left{Reason: NotModelled, Why: "a standalone Connect worker joins no group"}},
}

// plainRules read the properties of a consumer or of Streams.
var plainRules = []rule{
	{prefix: "main.consumer.", weight: 2},
	{prefix: "consumer.", weight: 1},
	{prefix: ""},
}

// rules are tried in order.
var rules = slices.Concat(
	compile("spring", "spring", springRules), compile("quarkus", "java", quarkusRules), compile("micronaut", "java", micronautRules),
	compile("alpakka", "java", alpakkaRules), compile("vector", "librdkafka", vectorRules),
	compile("connect", "java", connectRules), compile(plainKeys, "", plainRules),
)

func compile(framework, client string, table []rule) []rule {
	syntax := strings.NewReplacer(`[\w.-]`, `[\w.-]`, ".", `\.`, "-", `[-_.]?`, "NAME", `(.+?)`)
	for i := range table {
		r := &table[i]
		r.framework, r.client = framework, cmp.Or(r.client, client)
		r.pattern = regexp.MustCompile(`(?i)^` + syntax.Replace(r.prefix))
	}
	return table
}

var relaxed = strings.NewReplacer("-", "", "_", "")

// uniform spells a name as Spring's relaxed binding compares it.
func uniform(name string) string { return strings.ToLower(relaxed.Replace(name)) }

// lookup maps the part of a key that follows the prefix. An environment variable cannot tell dots from dashes.
func (r *rule) lookup(rest string, env bool) (key string, ok bool) {
	if r.names == nil {
		return rest, isKafkaKey(rest)
	}
	for name, key := range r.names {
		if name == uniform(rest) || env && squash(name) == squash(rest) {
			return key, true
		}
	}
	return "", false
}

// apply maps an entry, and reports whether the rule covers it.
func (r *rule) apply(e *entry, name string) bool {
	found := r.pattern.FindStringSubmatch(name)
	if found == nil {
		return false
	}
	scope, rest := r.scope, name[len(found[0]):]
	if len(found) > 1 {
		scope = found[1]
	}
	key, ok := r.lookup(rest, e.env)
	for !ok && strings.HasSuffix(r.prefix, "NAME.") && strings.Contains(rest, ".") && (e.env || strings.Count(scope, `"`) == 1) {
		part, more, _ := strings.Cut(rest, ".") // the name has several parts
		scope, rest = scope+"."+part, more
		key, ok = r.lookup(rest, e.env)
	}
	switch {
	case ok && key == "":
		e.left = noEffect
	case ok:
		e.key = key
	case r.rest == nil, r.rest == unbound && ownListener.MatchString(rest):
		return false
	default:
		e.left = explain(rest, *r.rest)
	}
	e.rule, e.scope = r, strings.Trim(scope, `"`)
	return true
}

// commitHints describe unmodelled keys that decide how often offsets are committed, and so the lag and the redeliveries.
var commitHints = map[string]string{
	"processing.guarantee": "transactions are not modelled; with exactly-once, set commit.interval.ms, whose default is then 100. " +
		"A batch or pause above transaction.timeout.ms (10s by default) also causes a rebalance",
	"offset.flush.interval.ms": "to model its lag and redeliveries, use a fleet with tasks-of, and set its auto.commit.interval.ms",
}

// explain refines the reason why a key is not taken.
func explain(key string, left Left) *Left {
	setting, _, _ := settingNamed(key)
	switch kind := scenario.KindOf(key); {
	case left.Reason == OfProducer && !groupLike.MatchString(squash(key)):
	case left.Reason == Unknown && kind == scenario.BrokerKey:
		left = Left{Reason: OfBroker}
	case slices.Contains(producerKeys, key), strings.Contains(key, "producer."):
		left = *ofProducer
	case commitHints[key] != "":
		left = Left{Reason: NotModelled, Why: commitHints[key]}
	case setting != "" && setting != topicsKey:
		left = Left{Reason: Unknown, Setting: setting, Why: cmp.Or(left.Why, "with this spelling or in this place it does not set "+setting)}
	case groupLike.MatchString(squash(key)):
		left.Reason, left.Why = NotModelled, cmp.Or(left.Why, "it is not modelled")
	case kind == scenario.IdleKey, securityKey(key), slices.Contains(librdkafkaKeys, key):
		left = *noEffect
	}
	return &left
}

var (
	binderEnvironment = regexp.MustCompile(`^spring\.cloud\.stream\.binders\.([^.]+)\.environment\.`)
	ownListener       = regexp.MustCompile(`(?i).[-.](group-?id|topics?|topic-?name)$`) // for an annotation to refer to
	inputSuffix       = regexp.MustCompile(`[-.]in[-.]\d+$`)
)

// classify maps every entry that concerns Kafka.
func classify(entries []entry) (found marks) {
	sections, named := map[string]bool{}, map[[2]string]bool{}
	for i := range entries {
		e := &entries[i]
		name := squash(e.spelled)
		for mark, pattern := range markers {
			if found&mark == 0 && pattern.MatchString(name) {
				found |= mark
			}
		}
		if onlyKafka.MatchString(name) {
			sections[parentOf(e.dotted())] = true
		}
		if strings.Contains(name, "group") || strings.Contains(name, "topic") { // together they describe a consumer
			key, prefix, _ := settingNamed(e.dotted())
			named[[2]string{prefix, key}] = true
			sections[prefix] = sections[prefix] || named[[2]string{prefix, groupKey}] && named[[2]string{prefix, topicsKey}]
		}
		if name == "groupid" {
			e.file.marks |= kafkaFile
		}
	}
	for i := range entries {
		if e := &entries[i]; e.rule == nil {
			classifyOne(e, found, sections)
		}
	}
	leaveGroupSettings(entries)
	return found
}

// leaveGroupSettings sets aside a group's configuration that was put next to group.protocol=consumer. In other files,
// "consumer." is a prefix for the client's own settings.
func leaveGroupSettings(entries []entry) {
	plain, migrated := false, false
	for i := range entries {
		if e := &entries[i]; e.key == "group.protocol" && strings.EqualFold(strings.TrimSpace(e.value), "consumer") {
			plain, migrated = plain || e.spelled == e.key, true
		}
	}
	for i := range entries {
		for _, key := range []string{"consumer.session.timeout.ms", "consumer.heartbeat.interval.ms"} {
			if e := &entries[i]; plain && e.rule != nil && e.spelled == key || migrated && e.left != nil && strings.HasSuffix(e.spelled, key) {
				e.left = &Left{Reason: Unknown, Setting: key, Why: "clients ignore it; set it on the group with kafka-configs.sh"}
			}
		}
	}
}

func classifyOne(e *entry, found marks, sections map[string]bool) {
	name := binderEnvironment.ReplaceAllString(e.dotted(), "")
	// A framework does not pass on top-level keys, and neither does the environment.
	plain := !e.env && (found&(springApp|quarkusApp|micronautApp) == 0 ||
		e.file.format == Properties && !strings.HasPrefix(filepath.Base(e.file.name), "application"))
	for i := range rules {
		if r := &rules[i]; found&r.when == r.when && (plain || r.framework != plainKeys) && r.apply(e, name) {
			if found&streamsBinder != 0 { // all inputs of a function are one application
				e.scope = inputSuffix.ReplaceAllString(e.scope, "")
			}
			return
		}
	}
	if plain && scenario.KindOf(name) == scenario.BrokerKey {
		e.rule, e.left = &ownRule, explain(name, *unknown)
	} else if matchByName(e, name, sections); e.rule == nil && plain && (e.file.format == Properties || e.file.format == Librdkafka) {
		e.rule, e.left = &ownRule, unknown
		if !otherSystem.MatchString(squash(name)) {
			e.left = explain(name, *unknown)
		}
	}
}

var (
	pascalCase   = regexp.MustCompile(`(^|[.:]|__)[A-Z][a-z]+[A-Z]\w*$|__`)
	kafkajsNames = regexp.MustCompile(`(^|\.)(sessionTimeout|heartbeatInterval|rebalanceTimeout|fromBeginning|maxWaitTimeInMs)$|^groupId$`)

	librdkafkaName = regexp.MustCompile(`(^|[^a-z]|lib)rdkafka`)
	librdkafkaOnly = regexp.MustCompile(`^(queued\.(min|max)\.messages|enable\.(auto\.offset\.store|partition\.eof)|ssl\.ca\.location)`)
	javaOnly       = regexp.MustCompile(`deserializer|jaas|truststore|^(max\.poll\.records|fetch\.max\.wait\.ms|default\.api\.timeout\.ms)$`)
)

// forLibrdkafka reports whether a properties file has a key or a name of librdkafka, and no key that only Java takes.
func forLibrdkafka(entries []entry) bool {
	own := func(e entry) bool {
		named := librdkafkaName.MatchString(filepath.Base(e.file.name))
		return e.file.format == Properties && (named || librdkafkaOnly.MatchString(e.spelled))
	}
	java := func(e entry) bool {
		return javaOnly.MatchString(e.spelled) || strings.Contains(e.value, "org.apache.kafka")
	}
	return slices.ContainsFunc(entries, own) && !slices.ContainsFunc(entries, java)
}

// clientOf names the client library that reads the entries, or "" if they do not show it.
func clientOf(entries []entry, found marks) string {
	shown := map[string]bool{"spring": found&springApp != 0, "librdkafka": forLibrdkafka(entries)}
	hasGroup := slices.ContainsFunc(entries, func(e entry) bool { return e.key == groupKey && e.left == nil })
	for _, e := range entries {
		if e.left != nil || e.rule == &factRule || e.inCode() && e.key != applicationKey {
			continue
		}
		shown[e.rule.client] = true
		json := e.file.format == JSON || e.file.format == Librdkafka
		switch {
		case e.key == applicationKey && !hasGroup, e.key == threadsKey:
			shown["streams"] = true
		case e.rule.client != "" || e.key == topicsKey:
		case json && kafkajsNames.MatchString(e.spelled):
			shown["kafkajs"] = true
		case (json || e.env) && pascalCase.MatchString(e.spelled), json && strings.HasSuffix(e.spelled, e.key), renamed[e.key] != "" && json:
			shown["librdkafka"] = true
		case e.file.format == HOCON, e.file.format == Properties:
			shown["java"] = true
		}
	}
	for _, client := range []string{"connect", "streams", "spring", "librdkafka", "kafkajs", "java"} {
		if shown[client] {
			return client
		}
	}
	return ""
}
