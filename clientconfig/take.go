package clientconfig

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// producerKeys are keys of producers that no consumer has.
var producerKeys = []string{
	"acks", "batch.size", "buffer.memory", "compression.type", "delivery.timeout.ms", "enable.idempotence",
	"key.serializer", "linger.ms", "max.block.ms", "max.in.flight.requests.per.connection", "max.request.size",
	"message.send.max.retries", "partitioner", "partitioner.class", "queue.buffering.max.kbytes",
	"queue.buffering.max.messages", "queue.buffering.max.ms", "request.required.acks", "retries", "transaction.timeout.ms",
	"transactional.id", "value.serializer",
}

var security = regexp.MustCompile(`^(ssl|sasl|security|https)\.|^(ssl|enable\.ssl|enable\.sasl)`)

// securityKey reports whether a key says how a client connects and who it is.
func securityKey(key string) bool { return security.MatchString(key) }

// assumedNote marks a key of the application that may or may not reach the consumer.
const assumedNote, fromConnector = "assumed to reach the consumer", "from the connector's name"

// overrides reports whether e takes precedence over an earlier entry for the same setting.
func overrides(e, earlier *entry) bool {
	rank := func(e *entry) []int {
		r := []int{1, e.rule.weight, 0, 0}
		if e.note == assumedNote {
			r[0] = 0
		} else if e.rule == &ownRule {
			r[2] = len(e.scope)
		}
		if e.argument {
			r[3] = 2
		} else if e.env {
			r[3] = 1
		}
		return r
	}
	ofOneListener := func(e *entry) bool { return e.rule == &ownRule && e.scope != "" && e.note != assumedNote }
	observed := func(e *entry) bool { return e.file.format == Logged || e.file.format == ToolOutput }
	switch own := e.rule == &ownRule; {
	case isDefaultFor(e, earlier), isDefaultFor(earlier, e):
		return isDefaultFor(earlier, e)
	case e.rule.framework == earlier.rule.framework:
		return slices.Compare(rank(e), rank(earlier)) >= 0
	case e.inCode() != earlier.inCode() && !observed(e) && !observed(earlier):
		return e.inCode()
	case e.inCode() != earlier.inCode():
		return observed(e)
	case ofOneListener(e) && earlier.scope == "" && earlier.rule.framework == "spring":
		return true
	case ofOneListener(earlier) && e.scope == "" && e.rule.framework == "spring":
		return false
	case own && earlier.rule.framework != plainKeys:
		return false
	case earlier.rule == &ownRule && e.rule.framework != plainKeys:
		return true
	default:
		return e.layer > earlier.layer || e.layer == earlier.layer && !own
	}
}

// passesOn reports whether the framework hands any Kafka key with the prefix of an entry to the consumer.
func passesOn(e *entry) bool {
	ofFramework := slices.Contains([]string{"quarkus", "micronaut", "alpakka"}, e.rule.framework)
	return (ofFramework || strings.Contains(e.spelled, ".kafka-clients.")) && !e.env && strings.HasSuffix(e.spelled, "."+e.key)
}

// isDefaultFor reports whether code or a framework uses a value only if another entry is absent, against the usual precedence.
// Source: Micronaut's KafkaConsumerProcessor, and the configuration inheritance of Alpakka's ConsumerSettings.
func isDefaultFor(e, other *entry) bool {
	if e.fallback && !other.fallback {
		return other.reaches(e)
	}
	ofMicronaut := e.rule == &listenerRule && (e.spelled == "sessionTimeout" || e.spelled == "heartbeatInterval")
	inheritingBlock := other.rule == &ownRule && other.note != assumedNote && strings.Contains(other.spelled, ".kafka-clients.")
	return ofMicronaut && other.rule.framework == "micronaut" || e.rule.framework == "alpakka" && inheritingBlock
}

// take converts the winning entry of each setting. It reports whether the files say anything about a consumer.
func (m *merger) take(entries []entry) (relevant bool) {
	winners := map[string]*entry{}
	framework := ""
	for i := range entries {
		e := &entries[i]
		m.recogniseService(e)
		if e.left == nil {
			m.translate(e)
			m.checkBootVersion(e)
		}
		if w := winners[e.key]; e.left == nil && (w == nil || overrides(e, w)) {
			winners[e.key] = e
		}
		if e.left == nil && (e.rule.client != "" || e.inCode() && framework == "") {
			framework = e.rule.framework
		}
	}
	m.keepClassic(winners["group.protocol"], winners[assignorKey])
	for i := range entries {
		e := &entries[i]
		if w := winners[e.key]; e.left == nil && w != e {
			if e.rule == &factRule {
				continue
			}
			e.left = &Left{Reason: Overridden, Why: "by " + w.place()}
			certain := !w.inCode() && (e.rule != &ownRule && w.rule != &ownRule || squash(e.spelled) == squash(w.spelled))
			intended := w.inCode() && (w.rule == &listenerRule || slices.Contains([]string{groupKey, topicsKey, concurrency}, e.key))
			if !certain && !intended && e.value != w.value {
				e.left = &Left{Reason: NotModelled, Why: "the value at " + w.place() + " is used instead"}
			}
			if e.inCode() && e.rule == w.rule && e.value != w.value && !isDefaultFor(e, w) {
				m.assume(w, "the code sets it in several places")
			}
		}
		if e.left == nil {
			e.left = m.one(e)
		}
		m.noteDoubts(e, winners[e.key])
		if e.left != nil {
			m.leave(*e, *e.left)
		} else if e.rule == &ownRule && (framework != "" || e.note == assumedNote || e.key == topicsKey && !consumedName.MatchString(squash(e.spelled))) {
			m.note(e, "%s is assumed to set the consumer's %s", scenario.Brief(e.spelled), e.key)
		}
		relevant = relevant || e.left == nil || e.left.Reason < OfBroker
	}
	m.checkInstanceID(winners[instanceKey])
	m.checkProtocolVersion(winners["group.protocol"])
	if (framework == "quarkus" || framework == "alpakka") && m.config.Client == "java" {
		m.note(nil, "%s keeps polling while records are processed; the simulated Java consumer does not", framework)
	}
	return relevant
}

// noteDoubts records what is unknown or uncertain about an entry. w decides its setting, and may be nil.
func (m *merger) noteDoubts(e, w *entry) {
	observed := w != nil && w.file.format == Logged
	switch {
	case e.left != nil && e.left.Reason == Placeholder && !e.optional() && !observed:
		m.assume(e, e.left.Why)
	case e.left != nil && e == w && e.left.Reason == NotModelled:
		m.assume(e, e.left.Why)
	case e.left != nil:
	case e.doubt != "":
		m.assume(e, e.doubt)
		m.note(e, "%s is assumed: %s", e.key, e.doubt)
	case e.remark != "":
		m.note(e, "%s", e.remark)
	}
}

// translate gives an entry the key that it has for the selected client.
func (m *merger) translate(e *entry) {
	e.value = strings.TrimSpace(e.value) // as Kafka's ConfigDef reads it
	client := m.config.Client
	streams := strings.HasPrefix(client, "streams")
	switch {
	case e.isUnknown() && e.key != instanceKey:
		e.left = &Left{Reason: Placeholder, Why: unknownInCode}
	case e.key == patternKey:
		e.left = &Left{Reason: NotModelled, Why: "copy it to the fleet's pattern, and list the matching topics"}
	case streams && e.key == applicationKey:
		e.key, e.rule = groupKey, &rule{framework: e.rule.framework, weight: e.rule.weight + len(rules)} // above any group.id
	case streams && e.key == concurrency:
		e.key = threadsKey
	case e.key == applicationKey:
		e.left = &Left{Reason: NotModelled, Why: "it is a Kafka Streams property, and the client is " + client}
	case client != "librdkafka":
	case e.key == "auto.commit.interval.ms" && e.value == "0":
		e.key, e.value, e.note = "enable.auto.commit", "false", "disabled by auto.commit.interval.ms = 0"
	case e.key == "metadata.max.age.ms":
		e.left = &Left{Reason: NotModelled, Why: "in librdkafka this is the metadata cache lifetime, not the refresh interval"}
	case e.key == "max.poll.records" && e.inCode() && e.spelled == e.key:
		e.left = &Left{Reason: NotModelled, Why: "it is a Java setting, and librdkafka can refuse to start with it, as version 2.6 does"}
	case e.key == "max.poll.records" && e.inCode():
		e.left = &Left{Reason: NotModelled, Why: "the model polls one message, not the num_messages of consume(). " +
			"The longest batch has to cover a full one"}
	case e.key == "request.timeout.ms":
		e.left = ofProducer
	case renamed[e.key] != "" && !strings.HasPrefix(e.value, "-"):
		e.key, e.note = renamed[e.key], e.key
	}
}

// looksLikeKey matches what is a name of a setting for sure. Where a line is broken that was to be continued, parts of a
// certificate, of a token or of a login module look like keys.
var looksLikeKey = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_-]{0,29}([.\[][A-Za-z0-9_\]-]{1,30})*$`)

// leave lists a key that is not taken.
func (m *merger) leave(e entry, left Left) {
	left.Key, left.File, left.Line = e.spelled, e.file.name, e.lineNumber()
	left.Setting = cmp.Or(left.Setting, e.key)
	switch {
	case e.inCode():
		left.Key = e.key
	case left.Setting != "" || groupLike.MatchString(squash(e.spelled)):
		left.Key = strings.Trim(strconv.Quote(e.spelled), `"`)
	case !looksLikeKey.MatchString(e.spelled) || left.Reason == Unknown && !strings.Contains(e.spelled, "."):
		left.Key = "(key hidden)"
	case left.Reason == Unknown && left.Why == "" && len(m.config.Left) < mostMistakes:
		name := e.dotted()
		if e.rule.pattern != nil {
			name = e.rule.pattern.ReplaceAllString(name, "")
		}
		if hint := scenario.DidYouMean(name, slices.Sorted(maps.Keys(kinds))); hint != "" {
			left.Why = "Kafka has no such setting" + hint
		}
	}
	m.config.Left = append(m.config.Left, left)
}

// fromSecret reports whether a value was copied from a secret, or has swallowed the line of one.
func (m *merger) fromSecret(e *entry) bool {
	if _, err := strconv.Atoi(e.value); err == nil && kinds[e.key] == scenario.MillisKey {
		return false // a timeout may equal the lifetime of a token
	}
	return e.indirect && slices.ContainsFunc(m.secrets, func(s string) bool { return slices.Contains(append(splitList(e.value), e.value), s) }) ||
		strings.ContainsAny(e.value, "=:") && secret.MatchString(e.value)
}

// mostConcurrency bounds how many consumers a process has.
const mostConcurrency = 500

// one takes an entry, or says why not.
func (m *merger) one(e *entry) *Left {
	c, o := m.config, e.origin()
	s := &Setting{Key: e.key, Value: "", File: o.File, Line: o.Line, Column: o.Column, Note: e.note}
	deployment := e.rule == &factRule && !isKafkaKey(e.key) || e.key == topicsKey || e.key == countKey
	always := slices.Contains([]string{groupKey, "group.protocol", "group.remote.assignor", concurrency, threadsKey, pollTimeout}, e.key)
	profile, _ := consumers.FindProfile(c.Client)
	switch {
	case (e.value == "" || e.value == "null") && (kinds[e.key] == scenario.TextKey || e.rule == &ownRule || e.inCode() || e.rule.names != nil):
		return &Left{Reason: NotModelled, Why: "its value is empty"}
	case e.key == instanceKey && !profile.AlwaysDynamic:
		c.Static = s
		return nil
	case e.key == "fetch.max.wait.ms" && profile.OnJava() && longFetch(e.value):
		// Runs ignore it, but tune must keep request.timeout.ms above it.
	case e.key == "fetch.max.wait.ms" && !hasSetting(c.Client, e.key),
		e.key == "default.api.timeout.ms" && profile.Framework == "", slices.Contains(profile.Inert, e.key):
		return noEffect
	case !deployment && !always && !hasSetting(c.Client, e.key):
		return &Left{Reason: NotModelled, Why: "client " + c.Client + " has no such setting"}
	case hasPlaceholder(e.value):
		return &Left{Reason: Placeholder, Why: "its value is set at build or run time"}
	case m.fromSecret(e):
		return &Left{Reason: NotModelled, Why: "its value comes from a secret"}
	case e.key == "client.rack":
		return &Left{Reason: NotModelled, Why: "racks are not modelled"}
	}
	var problem string
	if s.Value, problem = m.convert(e); problem != "" {
		if e.inCode() { // the text may be anything, so it is not quoted
			return &Left{Reason: Placeholder, Why: unknownInCode}
		}
		if e.rule == &ownRule || deployment || e.key == assignorKey || strings.HasPrefix(e.value, "by_duration") {
			return &Left{Reason: NotModelled, Why: problem}
		}
		m.mistakes = append(m.mistakes, e.mistake("%s is %s; %s", e.key, scenario.Quote(e.value), problem))
		m.invalid = append(m.invalid, scenario.LinkedValue{Key: "config." + e.key})
		return nil
	}
	showsWhereKeysGo := e.key == groupKey && (passesOn(e) || e.note == fromConnector)
	if kind := kinds[e.key]; kind == scenario.MillisKey || kind == scenario.NumberKey || kind == scenario.AssignorsKey || showsWhereKeysGo {
		s.Spelled, s.Text = e.prefix+e.spelled, e.value
		from := cmp.Or(e.supplier, e)
		if s.Variable = from.env; from.spelled != e.spelled {
			s.Supplier = from.spelled
		}
		if keyIsVariable := e.env || from.env && s.Supplier == ""; !keyIsVariable {
			s.KeyFile = cmp.Or(e.keyFile, s.File)
		}
		if strings.HasPrefix(e.value, e.written) || strings.HasSuffix(e.note, doubledByClient) { // it may have a placeholder of its own
			s.Text = cmp.Or(e.written, e.value)
		}
	}
	m.placeEdit(e, s)
	switch {
	case e.key == groupKey:
		c.Group = s
	case e.key == membersKey:
		c.Members = s
	case e.key == concurrency, e.key == threadsKey:
		s.Value, c.Concurrency = int64(s.Value.(int)), s
	case e.key == pollTimeout:
		s.Value, c.PollTimeout = s.Millis(), s
	case e.key == idle:
		s.Value, c.Idle = s.Millis(), s
	case deployment:
		c.Deployment = append(c.Deployment, *s)
	case e.key != "group.protocol" || s.Value != "classic":
		c.Settings = append(c.Settings, *s)
	}
	return nil
}

// longFetch reports whether fetch.max.wait.ms is long enough to limit how far tune can lower request.timeout.ms.
func longFetch(value string) bool {
	const harmless = 5 * time.Second
	wait, err := scenario.ParseDuration(value)
	if ms, notNumber := strconv.ParseInt(value, 10, 32); notNumber == nil {
		wait, err = time.Duration(ms)*time.Millisecond, nil
	}
	return err == nil && wait > harmless
}

// recogniseService notes brokers whose host name shows a service with limits of its own. The address is not kept.
func (m *merger) recogniseService(e *entry) {
	const key = "brokers.preset"
	known := slices.ContainsFunc(m.config.Deployment, func(s Setting) bool { return s.Key == key })
	if strings.Contains(e.value, ".servicebus.windows.net") && !known && e.inactive == "" && bootstrapKey.MatchString(squash(e.spelled)) {
		o := e.origin()
		m.config.Deployment = append(m.config.Deployment, Setting{Key: key, Value: scenario.EventHubs, File: o.File, Line: o.Line, Column: o.Column})
	}
}

var bootstrapKey = regexp.MustCompile(`(bootstrapservers?|brokers|brokerlist)$`)

func hasSetting(client, key string) bool {
	c, known := scenario.FindClient(client)
	return !known || slices.ContainsFunc(c.Defaults, func(d scenario.Default) bool { return d.Key == key })
}

// resets are the libraries' words for where a consumer starts. The booleans are those of kafkajs's fromBeginning.
var resets = map[string]string{
	"smallest": "earliest", "earliest": "earliest", "beginning": "earliest", "oldest": "earliest", "true": "earliest",
	"largest": "latest", "latest": "latest", "end": "latest", "newest": "latest", "false": "latest", "error": "none", "none": "none",
}

// enumeratedKeys have few values. Any other text in code is not quoted, because it may be a secret.
var enumeratedKeys = map[string][]string{
	"group.protocol": {"classic", "consumer", "streams"}, "group.remote.assignor": {"uniform", "range"},
	"ack-mode": {"record", "batch", "time", "count", "count_time", "manual", "manual_immediate"},
}

// dotnetEnums are the enums of Confluent.Kafka, which appsettings.json may give by number.
var dotnetEnums = map[string][]string{
	resetKey: {"latest", "earliest", "error"}, assignorKey: {"range", "roundrobin", "cooperative-sticky"}, "group.protocol": {"classic", "consumer"},
}

// convert returns the typed value of an entry, or what is wrong with it.
func (m *merger) convert(e *entry) (value any, problem string) {
	text := e.value
	n, err := strconv.Atoi(text)
	if names := dotnetEnums[e.key]; err == nil && n >= 0 && n < len(names) && pascalCase.MatchString(e.spelled) {
		text = names[n]
	}
	lower := strings.ToLower(text)
	switch kind := kinds[e.key]; {
	case e.key == topicsKey:
		return topics(text)
	case e.key == resetKey && resets[lower] == "":
		return nil, "only earliest, latest and none are modelled"
	case e.key == resetKey:
		return resets[lower], ""
	case e.inCode() && enumeratedKeys[e.key] != nil && !slices.Contains(enumeratedKeys[e.key], strings.ReplaceAll(lower, "-", "_")):
		return nil, unknownInCode
	case e.key == "ack-mode", e.key == "group.protocol", e.key == "broker.group.consumer.migration.policy":
		return strings.ReplaceAll(lower, "-", "_"), ""
	case kind == scenario.UnknownKey:
		return fact(e.key, text)
	case kind == scenario.MillisKey:
		return m.millis(e)
	case (e.key == concurrency || e.key == threadsKey) && (n < 1 || n > mostConcurrency):
		return nil, fmt.Sprintf("write a number from 1 to %d", mostConcurrency)
	case kind == scenario.NumberKey && err != nil:
		return nil, "write a whole number"
	case kind == scenario.NumberKey:
		return n, ""
	case kind == scenario.TruthKey:
		i := slices.Index([]string{"false", "true", "off", "on", "no", "yes", "0", "1"}, lower)
		if i < 0 || i > 1 && e.rule.framework == plainKeys && e.file.format == Properties {
			return nil, "write true or false"
		}
		return i%2 == 1, ""
	case kind == scenario.AssignorsKey:
		return assignors(text)
	}
	return text, ""
}

func topics(text string) (names []string, problem string) {
	for _, name := range splitList(text) {
		if !scenario.LegalName(name) || len(names) == maxCandidates {
			names = nil
			break
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if names == nil {
		problem = fmt.Sprintf("it is not a list of up to %d topic names", maxCandidates)
	}
	return names, problem
}

// assignors reads names or classes. A list with a custom assignor is not taken, because no other stands for it.
func assignors(text string) (names []string, problem string) {
	for _, given := range splitList(text) {
		name, known := scenario.AssignorName(given)
		if !known {
			name, known = scenario.AssignorName(strings.Replace(squash(given), "cooperative", "cooperative-", 1))
		}
		if !known {
			return nil, "assignor " + scenario.Quote(given) + " is not modelled"
		}
		names = append(names, name)
	}
	if names == nil {
		problem = "its value is empty"
	}
	return names, problem
}

var timeSpan = regexp.MustCompile(`^(\d\d):(\d\d):(\d\d(?:\.\d+)?)$`) // of .NET

// millis reads a time. Kafka takes only milliseconds; a framework's or an application's own key may have a unit.
func (m *merger) millis(e *entry) (ms int64, problem string) {
	text := e.value
	if e.rule == &ownRule {
		text = strings.TrimSuffix(text, ".0")
	}
	n, err := strconv.ParseInt(text, 10, 64)
	switch {
	case e.remark == springDash:
		return 0, springDash
	case e.inCode() && err == nil && (n >= 100 || !e.indirect):
		return n, ""
	case e.rule.names != nil, e.inCode() && strings.HasPrefix(text, "PT"):
		if d, ok := springDuration(text); ok {
			return d.Milliseconds(), ""
		}
	case e.rule != &ownRule && !e.inCode() && err == nil:
		return n, ""
	case e.rule != &ownRule && !e.inCode():
		problem = "Kafka takes a whole number of milliseconds, such as 45000"
		if strings.Contains(text, "#") {
			problem += "; put the comment on its own line"
		} else if strings.ContainsAny(text, `"'`) {
			problem += "; remove the quotes"
		}
		return 0, problem
	case err == nil && e.unit == "" && n < 1000 && m.config.Client != "kafkajs":
		return 0, text + " has no unit, and could be seconds or milliseconds"
	default:
		if err == nil {
			text += cmp.Or(e.unit, "ms")
		}
		if d, err := scenario.ParseDuration(timeSpan.ReplaceAllString(text, "${1}h${2}m${3}s")); err == nil {
			return d.Milliseconds(), ""
		}
	}
	return 0, "write a duration such as 3000, 3s or PT3S"
}
